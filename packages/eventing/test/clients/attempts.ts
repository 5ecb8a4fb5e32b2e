import { until } from '@ordermill/testbed';
import { testServerUrl } from '@ordermill/testbed/eventing';
import { expectWithin } from '../support/services.js';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect } from 'chai';
import fc from 'fast-check';
import pg from 'pg';
import { listSchedules, runScheduleNow } from '../../src/features/cron/schedule-rows.js';
import { type CloudEvent, createEventing, type DatabaseClient, RetryAfter } from '../../src/index.js';
import { migrateDatabase } from '../../src/postgres/migrate.js';
import { readSaga, requestSagaFailure } from '../../src/features/sagas/stored-sagas.js';
import { yearly, yearlyRun } from '../features/cron/report-schedule.js';
import { endBackends } from '../support/test-log.js';
import { thrownValues } from '../support/thrown-values.js';
import type { Service } from './service.js';
import { failureOf } from './loans.js';

export type Connect = (url: string) => Service<unknown> | Promise<Service<unknown>>;

const tables = `create table note (id integer primary key, text text);
  create table late (id integer unique deferrable initially deferred);
  create sequence commits;
  create table fatal (id integer);
  create function die_once() returns trigger language plpgsql as $$ begin
    if nextval('commits') = 1 then perform pg_terminate_backend(pg_backend_pid()); perform pg_sleep(30); end if; return null; end $$;
  create constraint trigger die_once after insert on fatal deferrable initially deferred for each row execute function die_once()`;

type Hooks = Partial<Record<'beforeBegin' | 'beforeCommit' | 'afterCommit', () => void>>;

/** Runs the service's own code around each transaction, as a plugin or an extension of its client does. */
const withHooks = (database: DatabaseClient, hooks: Hooks): DatabaseClient => ({
  ...database,
  transaction: async (work, options) => {
    hooks.beforeBegin?.();
    const result = await database.transaction(async (tx) => {
      const done = await work(tx);
      hooks.beforeCommit?.();
      return done;
    }, options);
    hooks.afterCommit?.();
    return result;
  },
});

const failInHook = (): never => {
  throw new Error('the hook failed');
};

/** A service with a database and a role of its own. Its first failure that counts makes a dead letter. */
const open = async (connect: Connect, admin: pg.Pool) => {
  const name = `test_${randomUUID().replaceAll('-', '')}`;
  await admin.query(`create role ${name} login password 'secret'`);
  await admin.query(`create database ${name} owner ${name}`);
  const url = Object.assign(new URL(testServerUrl()), { pathname: name });
  const server = new pg.Client(url.href);
  await server.connect();
  await server.query(`set role ${name}; ${tables}; reset role`);
  const service = await connect(Object.assign(url, { username: name, password: 'secret' }).href);
  const errors: string[] = [];
  const onError = (error: unknown) => void errors.push(String(error));
  const hooks: Hooks = {};
  const eventing = createEventing({
    service: 'notes',
    broker: 'memory',
    namespace: name,
    database: withHooks(service.database, hooks),
    onError,
  });
  const column = async (text: string) => (await server.query<[unknown]>({ text, rowMode: 'array' })).rows.flat();
  const letters = () => column('select error from eventing.dead_letters');
  return {
    name,
    service,
    server,
    errors,
    eventing,
    column,
    hooks,
    retry: { attempts: 1, delays: [] },
    notes: () => column('select id from note order by id'),
    dropConnections: () => endBackends(server, 'usename', name),
    /** Publishes an event, and resolves with the errors of the dead letters when it is handled or is one. */
    outcome: async (): Promise<string> => {
      await eventing.start();
      await service.begin((tx) => eventing.publish(tx, { type: 'note.due', subject: 'a', data: {} }));
      await until(
        async () => (await column(`select 1 from eventing.inbox union all select 1 from eventing.dead_letters`)).length > 0,
      );
      return (await letters()).join();
    },
    close: async () => {
      await eventing.stop();
      await service.close();
      await server.end();
    },
  };
};

type Scenario = (system: Awaited<ReturnType<typeof open>>) => Promise<void>;

const counts =
  (handler: (service: Service<unknown>, tx: unknown) => PromiseLike<unknown>, cause: RegExp): Scenario =>
  async ({ eventing, service, retry, outcome, notes }) => {
    let calls = 0;
    eventing.consumer('c', { retry }).on('note.due', async (_, tx) => {
      calls += 1;
      await service.insert(tx, 1);
      await handler(service, tx);
    });
    expect(await outcome()).to.match(cause);
    expect([calls, await notes()]).to.deep.equal([1, []]);
  };

const idles =
  (goesOn: boolean): Scenario =>
  async ({ eventing, service, server, name, column, retry, outcome, dropConnections }) => {
    await migrateDatabase(service.database);
    // Long enough for the library's own transactions on a busy machine.
    await server.query(`alter role ${name} set idle_in_transaction_session_timeout = 3000`);
    await dropConnections();
    await until(() => service.database.query({ text: 'select 1 as one' }).then(Boolean, () => false));
    eventing.consumer('c', { retry }).on('note.due', async (_, tx) => {
      const [backend] = await service.database.queryIn<{ pid: number }>(tx, { text: 'select pg_backend_pid() as pid' });
      await until(async () => (await column(`select 1 from pg_stat_activity where pid = ${backend?.pid}`)).length === 0);
      if (goesOn) await service.insert(tx, 1);
    });
    expect(await outcome()).to.include('idle_in_transaction_session_timeout');
  };

/** The fault begins in a handler without a transaction, and ends when the library has reported it. */
const waitsFor =
  (begin: string, end: string): Scenario =>
  async ({ eventing, service, server, name, errors, retry, outcome, notes, dropConnections }) => {
    let calls = 0;
    eventing.consumer('c', { retry, transaction: false }).on('note.due', async (_, { transaction }) => {
      calls += 1;
      await server.query(`alter role ${name} ${begin}`);
      await dropConnections();
      const mended = until(() => errors.some((error) => /read-only|not permitted to log in|denied access/.test(error))).then(() =>
        server.query(`alter role ${name} ${end}`),
      );
      await Promise.all([transaction(async (tx) => service.insert(tx, 1)), mended]);
    });
    expect([await outcome(), calls, await notes()]).to.deep.equal(['', 1, [1]]);
  };

const losesConnection =
  (goesOn: boolean): Scenario =>
  async ({ eventing, service, retry, outcome, notes, dropConnections }) => {
    let calls = 0;
    eventing.consumer('c', { retry }).on('note.due', async (_, tx) => {
      await service.insert(tx, (calls += 1));
      if (calls === 1) await dropConnections();
      if (goesOn) await service.run(tx, 'select 1');
    });
    expect([await outcome(), await notes()]).to.deep.equal(['', [2]]);
  };

/** Which failures cost an attempt. */
export const scenarios: Readonly<Record<string, Scenario>> = {
  'rolls back and makes a dead letter, whatever a handler, a middleware or a transaction throws': async ({
    eventing,
    service,
    retry,
    column,
    notes,
  }) => {
    const values = fc.sample(thrownValues, { seed: 1, numRuns: 40 });
    const writeAndThrow = async ({ subject }: Pick<CloudEvent, 'subject'>, tx: unknown) => {
      await service.insert(tx, Number(subject));
      throw values[Number(subject)]?.();
    };
    eventing.consumer('handler', { retry }).on('note.due', writeAndThrow);
    eventing
      .consumer('transaction', { retry, transaction: false })
      .on('note.due', (event, { transaction }) => transaction((tx) => writeAndThrow(event, tx)));
    const wrapped = eventing.consumer('middleware', { retry });
    wrapped.use(({ events, tx }, next) => next().then(() => writeAndThrow(events[0], tx)));
    wrapped.on('note.due', () => undefined);
    await eventing.start();
    const events = values.map((_, index) => ({ type: 'note.due', subject: `${index}`, data: {} }));
    await service.begin((tx) => eventing.publish(tx, events));
    await until(async () => (await column('select 1 from eventing.dead_letters')).length === 3 * values.length);

    // Without the engine, the adapter itself must roll back, and reject with the very value.
    for (const [index, make] of values.entries()) {
      const value = make();
      const isSame = await service.database
        .transaction(async (tx) => {
          await service.insert(tx, index);
          throw value;
        })
        .catch((error: unknown) => error === value);
      expect(isSame, `value ${index}`).to.equal(true);
    }
    await service.database.transaction(() => Promise.resolve());
    expect([await notes(), await column('select id from eventing.inbox')]).to.deep.equal([[], []]);
  },
  'counts a constraint that fails at COMMIT': counts(
    (service, tx) => service.run(tx, 'insert into late values (1), (1)'),
    /unique ?constraint/i,
  ),
  'counts an SQL error that the handler has caught': counts(
    (service, tx) => failureOf(service.run(tx, 'select 1 / 0')),
    /a statement in it had failed/,
  ),
  "counts a handler's own ROLLBACK": counts((service, tx) => service.run(tx, 'rollback'), /has ended its transaction/),
  'counts a ROLLBACK that begins another transaction': counts(async (service, tx) => {
    await service.run(tx, 'savepoint own');
    await service.run(tx, 'rollback and chain');
    await service.insert(tx, 2);
  }, /has ended its transaction/),
  'counts a ROLLBACK after which the handler commits another transaction': counts(async (service, tx) => {
    await service.run(tx, 'rollback and chain');
    await service.run(tx, 'commit');
  }, /has ended its transaction/),
  'counts a failure after a helper has sent BEGIN and COMMIT, and keeps none of the work': counts(async (service, tx) => {
    await service.run(tx, 'begin');
    await service.run(tx, 'COMMIT');
    throw new Error('the second half failed');
  }, /the second half failed/),
  'does not count an error before BEGIN, which a refused login would cause too': async ({
    eventing,
    service,
    retry,
    outcome,
    notes,
    hooks,
  }) => {
    eventing.consumer('c', { retry }).on('note.due', (_, tx) => service.insert(tx, 1));
    await migrateDatabase(service.database);
    let failures = 0;
    hooks.beforeBegin = () => {
      if (failures === 3) return;
      failures += 1;
      failInHook();
    };
    expect([await outcome(), await notes(), failures]).to.deep.equal(['', [1], 3]);
  },
  'counts an error of a hook before COMMIT': async (system) => {
    const handler = async (): Promise<void> => void (system.hooks.beforeCommit = failInHook);
    await counts(handler, /the hook failed/)(system);
  },
  'is done when a hook fails after COMMIT': async ({ eventing, service, retry, outcome, notes, errors, column, hooks }) => {
    eventing.consumer('c', { retry }).on('note.due', async (_, tx) => {
      await service.insert(tx, 1);
      hooks.afterCommit = failInHook;
    });
    await outcome();
    await eventing.idle();
    expect([await notes(), await column('select error from eventing.dead_letters')]).to.deep.equal([[1], []]);
    expect(errors).to.deep.equal(['Error: the hook failed']);
  },
  'does not count a ROLLBACK to a savepoint': async ({ eventing, service, retry, outcome, notes }) => {
    eventing.consumer('c', { retry }).on('note.due', async (_, tx) => {
      await service.insert(tx, 1);
      await service.run(tx, 'savepoint chain');
      await service.insert(tx, 2);
      await service.run(tx, 'rollback to chain');
    });
    expect([await outcome(), await notes()]).to.deep.equal(['', [1]]);
  },
  "counts a handler's lost connection to another system": counts(
    () => Promise.reject(Object.assign(new Error('Connection terminated'), { code: 'ECONNRESET' })),
    /Connection terminated/,
  ),
  'counts and names the limit on idle transactions, found by the handler': idles(true),
  'counts and names the limit on idle transactions, found at COMMIT': idles(false),
  'does not count a lost connection that the handler finds': losesConnection(true),
  'does not count a lost connection that is found after the handler': losesConnection(false),
  'does not count a connection that is lost during COMMIT': async ({ eventing, service, retry, outcome, notes }) => {
    let calls = 0;
    eventing.consumer('c', { retry }).on('note.due', async (_, tx) => {
      await service.insert(tx, (calls += 1));
      await service.run(tx, 'insert into fatal values (1)');
    });
    expect([await outcome(), await notes()]).to.deep.equal(['', [2]]);
  },
  'repeats only the transaction while logins are refused': waitsFor('nologin', 'login'),
  'repeats only the transaction until new connections can write': waitsFor(
    'set default_transaction_read_only = on',
    'reset default_transaction_read_only',
  ),
  'postpones an event, pauses, and keeps a rate limit': async ({ eventing, service, retry, outcome, notes }) => {
    const starts: number[] = [];
    const rateLimit = { max: 1, perMs: 200 };
    eventing.consumer('c', { retry, rateLimit }).on('note.due', async (_, tx) => {
      await service.insert(tx, starts.push(performance.now()));
      if (starts.length === 3) return;
      await service.nest(tx, () => Promise.reject(new RetryAfter(10, { pauseConsumer: true })));
    });
    expect([await outcome(), await notes()]).to.deep.equal(['', [3]]);
    expectWithin(rateLimit, starts);
    await eventing.pause('c');
    expect(await eventing.status()).to.deep.include({ paused: ['c'], problems: [] });
    await eventing.resume('c');
  },
  'postpones a timer and an ordered event': async ({ eventing, service, retry, outcome }) => {
    const calls = { timer: 0, ordered: 0 };
    const postponing = (name: keyof typeof calls) => () => {
      if ((calls[name] += 1) < 3) throw new RetryAfter(10);
    };
    eventing.on('note.late', postponing('timer')).consumer('c', { retry, ordered: true }).on('note.due', postponing('ordered'));
    expect(await outcome()).to.equal('');
    await service.begin((tx) => eventing.schedule(tx, { key: 'k', at: new Date(), type: 'note.late', subject: 'a', data: {} }));
    await until(() => calls.timer === 3);
  },
  'cancels the running statement at a timeout, and refuses the next': async (system) => {
    const { eventing, service, name, column, retry, outcome, notes } = system;
    let late: Promise<unknown> | undefined;
    eventing.consumer('c', { retry, timeoutMs: 1_000 }).on('note.due', (_, tx) => {
      late = failureOf(service.run(tx, 'select pg_sleep(600)')).then(() => failureOf(service.insert(tx, 1)));
      return late;
    });
    expect(await outcome()).to.include('timed out');
    await late;
    const sleeping = `select 1 from pg_stat_activity where usename = '${name}' and wait_event = 'PgSleep'`;
    await until(async () => (await column(sleeping)).length === 0);
    expect(await notes()).to.deep.equal([]);
  },
  'keeps the connection of a handler that times out between statements': async (system) => {
    const { eventing, service, column, retry, outcome } = system;
    let pid: number | undefined;
    eventing.consumer('c', { retry, timeoutMs: 3_000 }).on('note.due', async (_, tx, { signal }) => {
      pid = (await service.database.queryIn<{ pid: number }>(tx, { text: 'select pg_backend_pid() as pid' }))[0]?.pid;
      await once(signal, 'abort');
    });
    expect(await outcome()).to.include('timed out');
    expect(await column(`select pid from pg_stat_activity where pid = ${pid}`)).to.deep.equal([pid]);
  },

  'runs a saga with early events, a deadline and a request to fail': async ({ eventing, service, retry, notes, column }) => {
    const sagas = eventing
      .saga('c', { steps: ['one', 'two'], retry, concurrency: 1 })
      .start('note.begun', (_, begin) => begin('one', { text: 'ü "\\' }).undoWith('note.undone', {}).deadline(3_600_000))
      .on('one', 'note.first', (_, saga) => saga.goTo('two', { first_name: 1 }))
      .on('two', 'note.second', (_, saga) => service.insert(saga.deadline(0).tx, 1))
      .onDeadline((saga) => service.insert(saga.tx, 2))
      .on('failed', 'note.late', (_, saga) => service.insert(saga.tx, 3));
    await eventing.start();
    const subject = 'ü "\\';
    const events = ['note.late', 'note.second', 'note.first', 'note.begun'].map((type) => ({ type, subject, data: {} }));
    await service.begin((tx) => eventing.publish(tx, events));
    const reaches = (count: number) =>
      until(async () => {
        expect(await column('select error from eventing.dead_letters')).to.deep.equal([]);
        return (await notes()).length === count;
      });
    await reaches(2);
    expect((await readSaga(service.database, 'notes.c', subject))?.waiting).to.have.length(1);
    expect(await requestSagaFailure(service.database, 'notes.c', subject, 'by hand')).to.equal(true);
    await reaches(3);
    const status = { step: 'failed', state: { text: subject, first_name: 1 }, deadline: null, reason: 'by hand' };
    expect(await sagas.get(subject)).to.deep.equal(status);
    expect((await sagas.list()).data[0]).to.deep.include({ subject, ...status });
    expect(await column(`select subject from eventing.event_log where type = 'note.undone'`)).to.deep.equal([subject]);
  },

  'replays an event with its extensions, and moves the time': async ({ eventing, service, retry, notes, column }) => {
    const seen: unknown[] = [];
    eventing.consumer('c', { retry }).on('note.*', async ({ type, subject, ...event }, tx) => {
      seen.push([type, event['tenant']]);
      if (type === 'note.due') return service.insert(tx, 1);
      return eventing.schedule(tx, { consumer: 'c', key: 'k', inMs: 3_600_000, type: 'note.due', subject, data: {} });
    });
    await eventing.start();
    await service.begin((tx) => eventing.publish(tx, { type: 'note.made', subject: 'a', data: {}, extensions: { tenant: 'ü' } }));
    await eventing.idle();
    await column('delete from eventing.inbox');
    const { sent } = await eventing.replay({ to: 'c', since: new Date(0), types: ['note.*'], force: true });
    await eventing.advance(3_600_000);
    expect([sent, await notes()]).to.deep.equal([1, [1]]);
    expect(seen.map(String)).to.deep.equal(['note.made,ü', 'note.made,ü', 'note.due,']);
  },

  'sets, replaces and cancels timers of a consumer, and runs a schedule': async (system) => {
    const { eventing, service, server, retry, notes, column } = system;
    const set = (tx: unknown, key: string, id: number, inMs = 0) =>
      eventing.schedule(tx, { consumer: 'c', key, inMs, type: 'note.due', subject: 'ü "\\', data: { id } });
    const consumer = eventing.consumer('c', { retry: { ...retry, delays: [1] }, concurrency: 1 });
    consumer.on('note.due', async ({ data: { id } }: CloudEvent<{ id: number }>, tx) => {
      if (id === 0) throw new Error('timer');
      await service.insert(tx, id);
      if (id === 1) await service.begin((other) => set(other, 'a', 2));
    });
    let runs = 0;
    consumer.cron('report', { ...yearly, missed: 'all' }, (_, tx) => {
      runs += 1;
      if (runs === 1) throw new RetryAfter(0);
      return runs <= 3 ? Promise.reject(new Error('run')) : service.insert(tx, 3);
    });
    await eventing.start();
    await server.query('update eventing.schedules set next_run = $1', [yearlyRun(-1)]);
    await service.begin(async (tx) => {
      for (const [key, id, inMs] of [
        ['a', 9, 60_000],
        ['a', 1],
        ['b', 9],
        ['c', 0],
        ['d', 9, 60_000],
      ] as const)
        await set(tx, key, id, inMs);
      expect(await eventing.cancel(tx, 'b')).to.equal(true);
    });
    const waiting = `select 1 from eventing.jobs where key <> 'd' union all select 1 from eventing.schedules where next_run < now() or runs <> '{}'`;
    await until(async () => (await column(waiting)).length === 0);
    expect(await notes()).to.deep.equal([1, 2, 3]);
    expect(await column('select error from eventing.dead_letters order by 1')).to.deep.equal(['Error: run', 'Error: timer']);
    expect(await column('select subject from eventing.jobs where key is not null')).to.deep.equal(['ü "\\']);
    expect((await listSchedules(service.database))[0]).to.include({ state: 'waiting', lastResult: 'succeeded' });
    expect(await runScheduleNow(service.database, 'notes.c', 'unknown')).to.equal(false);
  },
};

/** Prisma ends a transaction after 5 seconds. */
export const outlastsPrisma = counts(() => sleep(5_500), /timeout for this transaction/);

/** Runs a scenario with all clients side by side. */
export const play = async (scenario: Scenario, clients: Readonly<Record<string, Connect>>): Promise<void> => {
  const admin = new pg.Pool({ connectionString: testServerUrl(), max: 2 });
  const failures = await Promise.all(
    Object.entries(clients).map(async ([client, connect]) => {
      const system = await open(connect, admin);
      const failure = await scenario(system).then(
        () => [],
        (error: unknown) => [`${client}: ${String(error)}. Reported: ${system.errors.join('; ')}`],
      );
      await system.close();
      return failure;
    }),
  );
  await admin.end();
  expect(failures.flat(), failures.flat().join('\n')).to.deep.equal([]);
};
