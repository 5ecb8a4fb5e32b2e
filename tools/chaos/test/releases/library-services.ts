import { createRequire } from 'node:module';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type * as Library from '@ordermill/eventing';
import type * as Pg from '@ordermill/eventing/pg';
import { unpackRelease } from '@ordermill/testbed';
import pg from 'pg';

export const current = 'this version';

const instances = new Map<pg.Pool, { readonly stop: () => Promise<void> }[]>();

/** Runs `work` with a new pool. Afterwards it stops every service that this file has started on the pool. */
export const withPool = async <Result>(connectionString: string, work: (pool: pg.Pool) => Promise<Result>): Promise<Result> => {
  const pool = new pg.Pool({ connectionString, max: 20 });
  const started: { readonly stop: () => Promise<void> }[] = [];
  instances.set(pool, started);
  try {
    return await work(pool);
  } finally {
    await Promise.all(started.map((instance) => instance.stop()));
    await pool.end();
  }
};

const load = (version: string, entry: string): Promise<unknown> =>
  import(
    version === current ? entry : pathToFileURL(createRequire(join(unpackRelease(version), 'program.js')).resolve(entry)).href
  );

/** The library of this checkout, or that of a release. */
export const libraryOf = async (version: string): Promise<typeof Library & typeof Pg> => ({
  ...((await load(version, '@ordermill/eventing')) as typeof Library),
  ...((await load(version, '@ordermill/eventing/pg')) as typeof Pg),
});

/** Starts a service that handles its own events, and that needs only what the first `createEventing` had. */
export const startBilling = async (
  version: string,
  pool: pg.Pool,
  broker: string | undefined,
  { hasBugs = false, inboxMs = 0 } = {},
) => {
  const { createEventing, PermanentError, fromPg } = await libraryOf(version);
  const database = fromPg(pool);
  const errors: unknown[] = [];
  const eventing = createEventing({
    service: 'billing',
    database,
    broker,
    ...(inboxMs > 0 && { retention: { inboxMs } }),
    onError: (error) => void errors.push(error),
  });
  eventing.on('invoice.*', async ({ subject }, tx) => {
    await tx.query('insert into effects values ($1, $2)', [subject, version]);
    if (hasBugs && subject === 'parked') throw new PermanentError('parked');
    if (hasBugs && subject === 'retried') throw new Error('retried');
  });
  instances.get(pool)?.push(eventing);
  await eventing.start();
  return {
    eventing,
    errors,
    publish: (subject: string, type = 'invoice.created') =>
      database.transaction((tx) => eventing.publish(tx, { type, subject, data: {} })),
    schedule: (subject: string) =>
      database.transaction((tx) =>
        eventing.schedule(tx, { key: subject, at: new Date(), type: 'invoice.due', subject, data: {} }),
      ),
  };
};

/** Starts an ordered consumer, and a consumer with two handlers that commit separately. */
export const startDepot = async (pool: pg.Pool, broker: string | undefined): Promise<void> => {
  const { createEventing, fromPg } = await libraryOf(current);
  const eventing = createEventing({ service: 'depot', database: fromPg(pool), broker, onError: () => undefined });
  const write = (tx: pg.PoolClient, name: string) => tx.query('insert into effects values ($1, $2)', [name, current]);
  const retry = { attempts: 1, delays: Array.from({ length: 100 }, () => 1_000) };
  eventing
    .consumer('stock', { ordered: true, retry })
    .on('stock.*', ({ data }, tx) => write(tx, `stock ${(data as { n: number }).n}`));
  const labels = eventing.consumer('labels', { transaction: false, retry });
  for (const name of ['first handler', 'second handler'])
    labels.on('parcel.packed', (_, { transaction }) => transaction((tx) => write(tx, name)));
  instances.get(pool)?.push(eventing);
  await eventing.start();
};

/** Work whose name starts with `prefix` fails in every instance. `failed` has the names that did. */
export interface Hold {
  prefix: string | undefined;
  readonly failed: Set<string>;
}

export interface Transport {
  readonly broker: string;
  readonly namespace: string;
}

const heldError = 'held on purpose';
/** Enough retries for held work to outlast an update on a busy machine. */
const retry = { attempts: 1, delays: Array.from({ length: 100 }, () => 1_000) };

/** Starts a service with every kind of waiting work. Each piece of work has a name, which its handler writes to `effects`. */
export const startWorker = async (version: string, pool: pg.Pool, { broker, namespace }: Transport, hold: Hold) => {
  const { createEventing, fromPg, RetryAfter } = await libraryOf(version);
  const database = fromPg(pool);
  const errors: string[] = [];
  const onError = (error: unknown): void => {
    const cause = error instanceof Error && error.cause instanceof Error ? ` (${error.cause.message})` : '';
    if (!String(error).includes(heldError)) errors.push(`${version}: ${String(error)}${cause}`);
  };
  const eventing = createEventing({ service: 'worker', namespace, database, broker, retry, onError });

  const record = async (tx: pg.PoolClient, name: string): Promise<void> => {
    await tx.query('insert into effects values ($1, $2)', [name, version]);
    if (hold.prefix === undefined || !name.startsWith(hold.prefix)) return;
    hold.failed.add(name);
    throw name.includes('postponed') ? new RetryAfter(1_000) : new Error(heldError);
  };
  const handle = ({ data }: { data: unknown }, tx: pg.PoolClient) => record(tx, (data as { name: string }).name);
  eventing.on('invoice.*', handle);
  eventing.consumer('stock', { ordered: true, retry }).on('stock.*', handle);
  eventing.consumer('mail', { retry }).on('mail.*', handle);
  eventing
    .consumer('clock', { retry })
    .cron('tick', { pattern: '* * * * * *', missed: 'all' }, ({ time }, tx) => record(tx, `run ${time}`));
  eventing
    .saga('trip', { steps: ['booking'], retry })
    .start('trip.requested', ({ subject }, begin) => {
      begin('booking', {}).deadline(subject.endsWith('deadline') ? 0 : 3_600_000);
    })
    .on('booking', 'trip.booked', (_, saga) => record(saga.tx, saga.done().subject))
    .onDeadline((saga) => record(saga.tx, saga.fail('too slow').subject));

  const publish = async (type: string, name: string, subject = name): Promise<string> => {
    await database.transaction((tx) => eventing.publish(tx, { type, subject, data: { name } }));
    return name;
  };
  const schedule = async (name: string, consumer?: 'mail', { key = name, inMs = 0 } = {}): Promise<string> => {
    const timer = { key, inMs, type: `${consumer ?? 'invoice'}.due`, subject: key, data: { name } };
    await database.transaction((tx) => eventing.schedule(tx, { ...timer, ...(consumer && { consumer }) }));
    return name;
  };
  const cancel = (key: string) => database.transaction((tx) => eventing.cancel(tx, key));

  /** Adds one piece of each kind of work that needs no second step, and returns their names. */
  const addWork = async (prefix: string): Promise<readonly string[]> => [
    await publish('invoice.created', `${prefix} event`),
    await publish('invoice.created', `${prefix} postponed event`),
    await publish('mail.requested', `${prefix} event of a consumer`),
    await publish('stock.counted', `${prefix} ordered event`, 'tea'),
    await publish('stock.counted', `${prefix} postponed ordered event`, 'coffee'),
    await schedule(`${prefix} timer`),
    await schedule(`${prefix} postponed timer`),
    await schedule(`${prefix} timer of a consumer`, 'mail'),
    await schedule(`${prefix} postponed timer of a consumer`, 'mail'),
    await publish('trip.requested', `${prefix} deadline`),
  ];

  instances.get(pool)?.push(eventing);
  await eventing.start();
  // The first instance creates its queues on two connections at once. If one consumes from a queue that the other is still creating,
  // RabbitMQ 3.10 closes the connection with an internal error. The start then reports the interrupted steps, and repeats them.
  if (errors.some((error) => error.includes('541 (INTERNAL-ERROR)'))) errors.length = 0;
  return { eventing, errors, publish, schedule, cancel, addWork };
};

export type Worker = Awaited<ReturnType<typeof startWorker>>;

/** Starts a job queue with groups, priorities and tracked jobs. It postpones the jobs that `hold` names, and writes the others to `effects`. */
export const startJobQueue = async (version: string, pool: pg.Pool, transport: Transport, hold: Hold) => {
  const { createEventing, fromPg, RetryAfter } = await libraryOf(version);
  const database = fromPg(pool);
  const eventing = createEventing({ service: 'converter', database, ...transport });
  const record = (tx: pg.PoolClient, name: string) => tx.query('insert into effects values ($1, $2)', [name, version]);
  let running = 0;
  eventing
    .consumer('convert', { concurrency: 5, group: { by: 'tenant', concurrency: 1 }, priorityBy: 'priority', trackJobs: true })
    .on('document.uploaded', async ({ subject }, tx) => {
      if (hold.prefix !== undefined && subject.startsWith(hold.prefix)) {
        hold.failed.add(subject);
        throw new RetryAfter(1_000);
      }
      running += 1;
      await record(tx, running > 1 ? `${subject} exceeded the limit of its group` : subject);
      await tx.query('select pg_sleep(0.05)');
      running -= 1;
      return { version };
    });
  eventing.consumer('digests').on('digest.due', ({ time }, tx) => record(tx, `run ${time}`));
  instances.get(pool)?.push(eventing);
  await eventing.start();

  const digest = { key: 'digest', consumer: 'digests', type: 'digest.due', subject: 'acme', data: {} };
  return {
    eventing,
    addJob: (eventId: string, priority = 0) =>
      database.transaction((tx) =>
        eventing.publish(tx, {
          type: 'document.uploaded',
          subject: eventId,
          eventId,
          data: {},
          extensions: { tenant: 'acme', priority },
        }),
      ),
    cancelJob: (eventId: string) => database.transaction((tx) => eventing.cancelJob(tx, { consumer: 'convert', eventId })),
    awaitJob: (eventId: string) => eventing.getJob({ consumer: 'convert', eventId, waitMs: 60_000 }),
    setRepeatingTimer: () => database.transaction((tx) => eventing.schedule(tx, { ...digest, cron: { pattern: '* * * * * *' } })),
  };
};
