import { once } from 'node:events';
import { mkdtemp, readFile, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { createEmptyDatabase } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import pg from 'pg';
import { freePort, ShellCommand, skipWithoutRabbitmq, until } from '../../../src/index.js';
import { sharedBroker, sharedProject } from '../support.js';

const guide = await readFile(new URL('../../../../../../docs/guides/library/consumers.md', import.meta.url), 'utf8');
const files = [...guide.matchAll(/^```js\n\/\/ (\S+)\n([^]*?)^```$/gm)];

/** Added to the guide's worker, to prove that a schedule also takes effect once for each planned time. */
const schedule = `eventing.cron('report', { pattern: '* * * * * *', timeZone: 'Europe/Berlin' }, (event, tx) =>
  tx.query('insert into report select $1, count(*) from account', [event.time]),
);
`;

describe('guide to workers on PostgreSQL', function () {
  this.timeout(900_000); // installing from npm may take long on the first run
  const closing: (() => unknown)[] = [];
  /** The idempotency keys of the requests that the provider has accepted, by recipient. */
  const mails = new Map<string, string[]>();
  const provider = { isHanging: false, hanging: 0, refusals: 0 };
  const accounts: string[] = [];
  let cwd: string;
  let env: NodeJS.ProcessEnv;
  let pool: pg.Pool;
  let brokerUrl: string;

  const start = async (command: string, broker = '') => {
    expect(guide).to.include(`\`${command}\``);
    const port = await freePort();
    const program = new ShellCommand(`exec ${command}`, { cwd, env: { ...env, AMQP_URL: broker, PORT: `${port}` } });
    closing.unshift(() => program.end('SIGKILL'));
    await program.printed('Ready');
    return { program, port };
  };
  const signUp = async ({ port }: { port: number }) => {
    const email = `user-${accounts.length}@example.com`;
    accounts.push(email);
    expect((await fetch(`http://127.0.0.1:${port}`, { method: 'POST', body: email })).status).to.equal(201);
  };
  const count = async (rows: string) => (await pool.query(`select from ${rows}`)).rowCount ?? 0;
  const untilMailed = () =>
    until(
      () => count('account where mails = 0'),
      (rows) => rows === 0,
    );

  before(async function () {
    skipWithoutRabbitmq(this);
    cwd = await mkdtemp(join(await sharedProject(), 'workers-'));
    brokerUrl = (await sharedBroker()).url;
    const port = await freePort();
    const server = createServer((request, response) => {
      void text(request).then(async (email) => {
        if (provider.refusals-- > 0) return response.writeHead(429, { 'Retry-After': '1' }).end();
        mails.set(email, [...(mails.get(email) ?? []), String(request.headers['idempotency-key'])]);
        provider.hanging += Number(provider.isHanging);
        await until(() => !provider.isHanging);
        return response.end();
      });
    }).listen(port, '127.0.0.1');
    await once(server, 'listening');
    closing.unshift(() => server.close().closeAllConnections());
    env = { DATABASE_URL: await createEmptyDatabase(), MAIL_URL: `http://127.0.0.1:${port}` };
    pool = new pg.Pool({ connectionString: env['DATABASE_URL'] });
    closing.unshift(() => pool.end());
    await pool.query('create table report (planned timestamptz, accounts integer)');
    for (const [, file = '', code = ''] of files)
      await writeFile(join(cwd, file), file === 'worker.mjs' ? schedule + code : code);
  });
  after(async () => {
    provider.isHanging = false;
    for (const close of closing) await close();
  });

  it('has every effect once: without workers, with a killed one, and during the change to RabbitMQ', async () => {
    let web = await start('node web.mjs');
    for (let n = 0; n < 10; n += 1) await signUp(web);
    provider.refusals = 1;
    let workers = [await start('node worker.mjs'), await start('node worker.mjs')];
    await untilMailed();
    await until(
      () => count('eventing.jobs'),
      (rows) => rows === 0,
    );
    const command = 'npx @ordermill/eventing consumers';
    expect(guide).to.include(`\`${command}\``);
    await new ShellCommand(command, { cwd, env }).printed(
      'accounts.mail: {"namespace":"acme","patterns":["account.created"],"ordered":false,"broker":"postgres","instances":2,"waiting":0}',
    );

    // Ten calls at once fill the places of both workers.
    provider.isHanging = true;
    for (let n = 0; n < 30; n += 1) await signUp(web);
    await until(
      () => provider.hanging,
      (calls) => calls === 10,
    );
    await workers[0]?.program.end('SIGKILL');
    provider.isHanging = false;
    await untilMailed();
    workers = [...workers.slice(1), await start('node worker.mjs')];

    const load = new AbortController();
    let request = Promise.resolve();
    const signingUp = (async () => {
      while (!load.signal.aborted) await (request = signUp(web)).then(() => sleep(120));
    })();
    const stop = async ({ program }: typeof web) => {
      await program.end('SIGTERM');
      await program.succeeded();
    };
    const changeWorker = async (worker: typeof web | undefined) => {
      await start('node worker.mjs', brokerUrl);
      if (worker) await stop(worker);
    };
    await changeWorker(workers[0]);
    const old = web;
    web = await start('node web.mjs', brokerUrl);
    await request;
    await stop(old);
    await changeWorker(workers[1]);
    await until(
      () => count(`eventing.queues where consumer = 'accounts.mail' and has_broker`),
      (rows) => rows === 1,
    );
    load.abort();
    await signingUp;
    await signUp(web);
    await untilMailed();

    expect(await count('account where mails = 1')).to.equal(accounts.length);
    expect([...mails.keys()]).to.have.members(accounts);
    const repeated = [...mails.values()].filter((keys) => keys.length > 1);
    expect(repeated.map((keys) => [keys.length, new Set(keys).size])).to.deep.equal(Array.from({ length: 5 }, () => [2, 1]));
    expect(await count('report')).to.be.above(5);
    expect(await count('report group by planned having count(*) > 1')).to.equal(0);
    expect(await count('eventing.dead_letters')).to.equal(0);
  });
});
