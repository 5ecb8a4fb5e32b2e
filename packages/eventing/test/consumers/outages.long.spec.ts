import { once } from 'node:events';
import { spawn } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { until } from '@ordermill/testbed';
import { TcpProxy, withChannel } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import pg from 'pg';
import { fromPg } from '../../src/clients/pg.js';
import { JobStore } from '../../src/queue/store.js';
import { defaultTimersTable } from '../../src/queue/timers.js';
import { gate, Services, subjects, writeEffect } from '../support/services.js';
import { brokenSteps, expectWorkOrProblem } from './stalls.js';

const noRetry = { attempts: 1, delays: [] };
type Status = { status(): Promise<{ readonly problems: readonly { code: string; message: string }[] }> };

/** Resolves with the message of a problem once it shows. */
const problemOf = async (eventing: Status, code: string, text = ''): Promise<string> => {
  const isWanted = (problem: { code: string; message: string }) => problem.code === code && problem.message.includes(text);
  const options = { goal: `status() reports ${code} ${text}`, pauseMs: 500 };
  const { problems } = await until(
    () => eventing.status(),
    (status) => status.problems.some(isWanted),
    options,
  );
  return problems.find(isWanted)?.message ?? '';
};

/** They wait for the deadlines of the library, so they run side by side. */
const outages: Record<string, (services: Services) => Promise<void>> = {
  'an instance whose login is refused leaves its events and its ordered queue to another': async (services) => {
    const role = services.namespace;
    await services.pool.query(`create role ${role} login superuser password 'secret'`);
    const connectionString = Object.assign(new URL(services.url), { username: role, password: 'secret' }).href;
    const pool = new pg.Pool({ connectionString }).on('error', () => undefined);
    const open = (database = services.database) => {
      const eventing = services.open({ database, retry: noRetry }).on('thing.*', writeEffect);
      eventing.consumer('stock', { ordered: true, retry: noRetry }).on('stock.*', writeEffect);
      return eventing;
    };
    const [broken, healthy] = [open(fromPg(pool)), open()];
    await broken.start();
    await healthy.start();
    await services.pool.query(`alter role ${role} nologin`);
    await services.pool.query('select pg_terminate_backend(pid) from pg_stat_activity where usename = $1', [role]);
    await services.publish(healthy, subjects(10));
    await services.publish(healthy, ['a1', 'a2', 'a3'], 'stock.counted');
    expect((await services.effects(13)).filter((text) => text.startsWith('a'))).to.deep.equal(['a1', 'a2', 'a3']);
    expect(await problemOf(broken, 'stalled')).to.include('not permitted to log in');
    expect(await broken.status()).to.include({ ready: false, attached: false });
    await services.pool.query(`alter role ${role} login`);
    await healthy.stop();
    await services.publish(broken, ['a4'], 'stock.counted');
    expect(await services.effects(14)).to.have.length(14);
    expect(services.errors.all.join()).not.to.include('dead letter');
    await broken.stop();
    await pool.end();
  },

  'an event whose record keeps failing is put off, shows as stalled, and costs no attempt': async (services) => {
    const attempts: number[] = [];
    const eventing = services.open({ retry: noRetry, concurrency: 1 });
    await eventing.on('thing.*', (event, tx, { attempt }) => (attempts.push(attempt), writeEffect(event, tx))).start();
    await services.pool.query('alter table eventing.inbox add constraint closed check (false)');
    await services.publish(eventing, ['a']);
    const stall = await problemOf(eventing, 'stalled');
    expect(stall, stall).to.include('"closed"');
    expect(services.errors.all.join()).to.include('it will be retried in');
    await services.pool.query('alter table eventing.inbox drop constraint closed');
    await services.effects(1);
    expect(attempts).to.deep.equal([1]);
    await until(async () => (await eventing.status()).problems.length === 0);
  },

  'a timer that no instance can claim shows as stalled': async (services) => {
    const eventing = services.open().on('thing.*', writeEffect);
    await eventing.start();
    await services.pool.query('alter table eventing.timers add constraint unclaimed check (claimed_until is null)');
    const timer = { key: 't', at: new Date(), type: 'thing.due', subject: 't', data: { text: 't' } };
    await services.database.transaction((tx) => eventing.schedule(tx, timer));
    expect(await problemOf(eventing, 'stalled')).to.include('"unclaimed"');
  },

  'a slow handler that keeps losing its connection ends as a dead letter': async (services) => {
    const eventing = services.open({ retry: noRetry });
    await eventing
      .on('thing.*', (_event, tx) => tx.query('select pg_sleep(1.1), pg_terminate_backend(pg_backend_pid())'))
      .start();
    await services.publish(eventing, ['a']);
    expect(await services.deadLetters('shop', 1)).to.deep.equal(['a exhausted']);
  },

  "a statement that outlasts the client's timeout counts, and is cancelled": async (services) => {
    const pool = new pg.Pool({ connectionString: services.url, query_timeout: 4_000 });
    const eventing = services.open({ database: fromPg(pool), retry: noRetry });
    let calls = 0;
    await eventing.on('thing.*', (_event, tx) => ((calls += 1), tx.query('select pg_sleep(600)'))).start();
    await services.publish(eventing, ['a']);
    expect(await services.deadLetters('shop', 1)).to.deep.equal(['a exhausted']);
    expect(calls).to.equal(1);
    const running = `select from pg_stat_activity where datname = current_database() and query = 'select pg_sleep(600)' and state = 'active'`;
    await until(async () => (await services.pool.query(running)).rowCount === 0);
    await eventing.stop();
    await pool.end();
  },

  'the failure of a slow handler that fills the pool counts': async (services) => {
    const pool = new pg.Pool({ connectionString: services.url, max: 1 });
    const [eventing, publisher] = [
      services.open({ database: fromPg(pool), retry: noRetry }),
      services.open({ service: 'other' }),
    ];
    let calls = 0;
    await eventing
      .on('thing.*', (_event, tx) => ((calls += 1), tx.query('select pg_sleep(18), 1 / (0 * random())::integer')))
      .start();
    await publisher.start();
    await services.publish(publisher, ['a']);
    expect(await services.deadLetters('shop', 1)).to.deep.equal(['a exhausted']);
    expect(calls).to.equal(1);
    await eventing.stop();
    await pool.end();
  },

  'an inbox that stays locked shows as stalled': async (services) => {
    const pool = new pg.Pool({ connectionString: services.url, lock_timeout: 200 });
    const eventing = services.open({ database: fromPg(pool) }).on('thing.*', writeEffect);
    await eventing.start();
    await services.database.transaction(async (tx) => {
      await tx.query('lock table eventing.inbox in share mode');
      await services.publish(eventing, ['a']);
      expect(await problemOf(eventing, 'stalled')).to.include('lock timeout');
    });
    expect(await services.effects(1)).to.deep.equal(['a']);
    await eventing.stop();
    await pool.end();
  },

  'stop() ends a transaction() that waits for the database, also after its event was given back': async (services) => {
    const signals: AbortSignal[] = [];
    const eventing = services.open();
    eventing.consumer('labels', { transaction: false }).on('thing.*', async (event, { signal, transaction }) => {
      signals.push(signal);
      await services.pool.query('alter table eventing.inbox rename to away');
      await transaction((tx) => writeEffect(event, tx));
    });
    await eventing.start();
    await services.publish(eventing, ['a']);
    await problemOf(eventing, 'consumer_detached', 'has released');
    await eventing.stop({ timeoutMs: 1_000 });
    expect(signals.map(({ aborted }) => aborted)).to.deep.equal([true]);
  },

  'a batch is split when one of its events ends the connection': async (services) => {
    const eventing = services.open();
    eventing.consumer('search', { concurrency: 1 }).onBatch('thing.*', async (events, tx) => {
      for (const event of events) await writeEffect(event, tx);
      if (events.some(({ subject }) => subject === 'bad')) await tx.query('select pg_terminate_backend(pg_backend_pid())');
    });
    await eventing.start();
    await services.publish(eventing, [...subjects(8), 'bad']);
    expect(await services.effects(8)).to.have.members(subjects(8));
  },

  'a handler whose server has gone without a word runs again, and that costs no attempt': async (services) => {
    const proxy = await TcpProxy.listen(Number(new URL(services.url).port), () => {
      let isSilent = false;
      return {
        async *fromClient(bytes) {
          if (bytes.includes('fail over')) isSilent = true;
          await (isSilent ? gate().opened : undefined);
          yield bytes;
        },
        fromServer: (bytes) => (isSilent ? [] : [bytes]),
      };
    });
    const pool = new pg.Pool({ connectionString: Object.assign(new URL(services.url), { port: proxy.port }).href });
    const attempts: number[] = [];
    const eventing = services.open({ database: fromPg(pool), retry: noRetry }).on('thing.*', async (event, tx, { attempt }) => {
      if (attempts.push(attempt) > 1) return writeEffect(event, tx);
      // The server forgets the transaction, and the client hears nothing of it.
      await tx.query('select 1 / 0').catch(() => undefined);
      return tx.query(`select 'fail over'`);
    });
    await eventing.start();
    await services.publish(eventing, ['a']);
    expect(await services.effects(1)).to.deep.equal(['a']);
    expect(attempts).to.deep.equal([1, 1]);
    await eventing.stop();
    await Promise.all([pool.end(), proxy.close()]);
  },

  'PostgreSQL ends the statement of a timeout when the pool has no connection to cancel it': async (services) => {
    const pool = new pg.Pool({ connectionString: services.url, max: 2 });
    const eventing = services.open({ database: fromPg(pool), retry: noRetry, timeoutMs: 2_000 });
    const requests = gate();
    let waiting: Promise<unknown> | undefined;
    eventing.on('thing.*', async (_event, tx) => {
      await tx.query('select pg_advisory_xact_lock(1)');
      waiting = Promise.all([1, 2, 3].map(() => pool.query('select pg_advisory_xact_lock(1)')));
      requests.open();
      await tx.query('select pg_sleep(600)');
    });
    await eventing.start();
    await services.publish(eventing, ['a']);
    await requests.opened;
    await waiting;
    expect(await services.deadLetters('shop', 1)).to.deep.equal(['a exhausted']);
    await eventing.stop();
    await pool.end();
  },

  'a full dead-letter queue shows as a problem, and other events go on': async (services) => {
    const queue = `${services.namespace}.shop.dlq`;
    const full = { 'x-queue-type': 'classic', 'x-max-length': 0, 'x-overflow': 'reject-publish' };
    await withChannel(services.broker ?? '', (channel) => channel.assertQueue(queue, { arguments: full }));
    const eventing = services.open({ retry: noRetry, concurrency: 1 });
    eventing.on('thing.*', (event, tx) => (event.subject === 'good' ? writeEffect(event, tx) : Promise.reject(new Error('no'))));
    await eventing.start();
    await services.publish(eventing, subjects(10));
    await problemOf(eventing, 'copy_refused', queue);
    await services.publish(eventing, ['good']);
    expect(await services.effects(1)).to.deep.equal(['good']);
  },

  'stop() leaves nothing that keeps the process alive, also when its servers hang': async (services) => {
    const program = fileURLToPath(new URL('../support/stopping-program.js', import.meta.url));
    const env = { DATABASE_URL: services.url, AMQP_URL: services.broker, NAMESPACE: services.namespace };
    const child = spawn(process.execPath, [program], { env, stdio: ['ignore', 'pipe', 'inherit'] });
    const [output] = await Promise.all([child.stdout.toArray(), once(child, 'exit')]);
    expect(output.join('').trim()).to.equal('[]');
  },
};

for (const [step, pattern] of Object.entries(brokenSteps))
  outages[`every kind of consumer continues or shows as stalled while ${step} fails`] = (services) =>
    expectWorkOrProblem(services, pattern);

const runAndClose = async (test: (services: Services) => Promise<void>, services: Services): Promise<void> => {
  try {
    await test(services);
  } finally {
    await services.close();
  }
};

describe('Outages', () => {
  const results = new Map<string, Promise<void>>();
  before(async function () {
    for (const [name, test] of Object.entries(outages)) {
      const services = await Services.create(this, 'on RabbitMQ');
      const result = runAndClose(test, services);
      result.catch(() => undefined); // awaited by its test
      results.set(name, result);
    }
  });
  for (const name of Object.keys(outages)) it(name, () => results.get(name));
});

describe('Timers of createEventing', () => {
  let services: Services;
  beforeEach(async function () {
    services = await Services.create(this);
  });
  afterEach(() => services.close());

  it('are claimed only up to the prefetch, and a claim ends at its limit in bytes', async () => {
    const [begun, end] = [gate(), gate()];
    const eventing = services.open({ concurrency: 1 }).on('thing.*', () => (begun.open(), end.opened));
    await eventing.start();
    await services.pool.query(`insert into eventing.timers (key, service, id, due, type, subject, data, metadata)
      select n, 'shop', gen_random_uuid(), now(), 'thing.' || n, n, json_build_object('text', repeat('x', 1000000)), '{}'
      from generate_series(1, 20) n`);
    await begun.opened;
    const claimed = 'select max(claimed_until)::text as until, count(claimed_until)::integer as count from eventing.timers';
    const read = async () => (await services.pool.query<{ until: string; count: number }>(claimed)).rows[0];
    const first = await read();
    // A renewal comes later than the next search would.
    await until(async () => (await read())?.until !== first?.until);
    expect((await read())?.count).to.equal(2);
    const store = new JobStore({ database: services.database, table: defaultTimersTable, consumer: 'shop' });
    const { jobs } = await store.claim(18, 8 * 1024 * 1024);
    expect(jobs).to.have.length(9);
    await Promise.all(jobs.map((job) => store.defer({ job, state: null })));
    end.open();
    await eventing.idle();
  });
});
