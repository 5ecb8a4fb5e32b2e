import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { bootstrap } from '../build/bootstrap.mjs';
import { readArguments } from '../shared/arguments.mjs';
import { fail, root } from '../shared/checkout.mjs';
import { onInterrupt } from '../shared/processes.mjs';

const SUITES = {
  fast: 'from 16 producers to a handler that only inserts',
  plain: 'the same with one transaction for each message',
  io: 'the handler first waits 100 ms',
  tail: 'every 100th handler waits 2 s',
  'tail-delay': 'the delay of the other messages, at 40 per second',
  delay: 'from the commit to the handler, at 20 messages per second',
  wake: 'that delay from a process that does not lead, also after 5 idle seconds',
  snapshot: 'fast, while a snapshot stays open for three minutes',
  ordered: 'in the order of 1,000 subjects',
  backlog: 'waiting messages, ten times as many, and a million',
  held: 'an ordered consumer that holds 100,000 events',
  timers: '10,000 and 100,000 timers that are due at once',
  fairness: "a new tenant's wait behind 100 and 100,000 jobs of another",
  jobs: 'workers with and without group, priorityBy and trackJobs, against pg-boss',
  drain: 'a backlog in RabbitMQ, against amqplib with the same transaction',
  distant: 'jobs and drain, with every answer of the database a millisecond late',
  survivors: "the bytes per job and per order that outlive V8's young generation",
  shop: 'a storefront and a warehouse at the gateway',
  replicas: 'the delay of an order in a quiet shop, with one and two replicas',
  lifecycle: 'from POST /api/orders to the delivered order and its voucher',
  place: 'POST /api/orders alone',
  publish: 'events to RabbitMQ, confirmed',
  consume: 'messages from RabbitMQ, checked and acknowledged',
  relay: 'events from the log to RabbitMQ',
  transaction: 'what publish(tx) adds to a transaction',
  handle: 'a message that changes a row and causes an event',
  sagas: 'a step of a saga, also beside a million ended ones',
  growth: 'the same work after 30,000 orders',
  account: 'a check for lost events, beside 100,000 and a million old events',
  'back-office': "To send and a day's ledger, with 10,000 orders and with a million",
  idle: 'services without work, and the start of the standalone',
  'first-start': 'npm start in a new clone, with empty caches',
};

const usage = `Measures Ordermill against hand-written code and other libraries, side by side.

Usage: npm run bench -- [SUITE...] [--rounds N] [--size N] [--long] [--last-release] [--pooler] [--json FILE] [--write]

  --rounds N      rounds of each suite (default 5); jobs, drain and distant run three short rounds for each
  --size N        orders or messages per round (default: each suite has its own)
  --long          growth: also measure after ten times as many orders
  --last-release  shop, replicas, jobs, drain, fairness, survivors: also run the last release, and compare
  --pooler        shop, replicas: also run behind PgBouncer, and compare
  --json FILE     write the results to FILE
  --write         replace the results of these suites in docs/benchmarks.md or tools/bench/README.md,
                  without the comparisons of --last-release and --pooler
  --help          show this

${Object.entries(SUITES)
  .map(([name, meaning]) => `  ${name.padEnd(11)}  ${meaning}`)
  .join('\n')}

Starts RabbitMQ and PostgreSQL on free ports, and stops them at the end.`;

const whole = (name, value) => {
  if (value !== undefined && !/^[1-9]\d{0,7}$/.test(value))
    fail(`--${name} must be a whole number from 1, not "${value}"\n\n${usage}`);
  return value && Number(value);
};

const readOptions = () => {
  const { values, positionals } = readArguments(usage, {
    allowPositionals: true,
    options: {
      rounds: { type: 'string', default: '5' },
      size: { type: 'string' },
      long: { type: 'boolean', default: false },
      'last-release': { type: 'boolean', default: false },
      pooler: { type: 'boolean', default: false },
      json: { type: 'string' },
      write: { type: 'boolean', default: false },
    },
  });
  for (const name of positionals)
    if (!Object.hasOwn(SUITES, name)) fail(`"${name}" is not a suite. Suites: ${Object.keys(SUITES).join(', ')}\n\n${usage}`);
  const names = positionals.length > 0 ? positionals : Object.keys(SUITES);
  const lastRelease = values['last-release'];
  return { ...values, names, lastRelease, rounds: whole('rounds', values.rounds), size: whole('size', values.size) };
};

const writeDocuments = async (update) => {
  const { formatText } = await import('../shared/format.mjs');
  for (const page of ['docs/benchmarks.md', 'tools/bench/README.md']) {
    const filepath = join(root, page);
    const text = update(readFileSync(filepath, 'utf8'));
    writeFileSync(filepath, await formatText(filepath, text));
  }
};

const main = async () => {
  const { json, write, names, ...options } = readOptions();
  const ignoreInterrupts = onInterrupt(130);
  await bootstrap();
  const { forgetShopSettings } = await import('../shared/shop-settings.mjs');
  forgetShopSettings();
  const { hasBlock, runSuites, suites, updateDocument } = await import('../../tools/bench/dist/src/index.js');
  const stopping = new AbortController();
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => stopping.abort());
  ignoreInterrupts();
  try {
    const chosen = Object.fromEntries(names.map((name) => [name, suites[name]]));
    const report = await runSuites(chosen, { ...options, print: console.log, signal: stopping.signal });
    console.log(`\n${report.conditions}`);
    if (json) writeFileSync(json, `${JSON.stringify(report, undefined, 2)}\n`);
    const resultsFor = (text) => report.results.filter(({ suite }) => hasBlock(text, suite));
    if (write) await writeDocuments((text) => updateDocument(text, { ...report, results: resultsFor(text) }));
    process.exit(report.results.some(({ error }) => error !== undefined) ? 1 : 0);
  } catch (error) {
    if (stopping.signal.aborted) process.exit(130);
    console.error(error);
    process.exit(1);
  }
};

await main();
