import pLimit from 'p-limit';
import type { PoolClient } from 'pg';
import { type Job, PgBoss, type WorkOptions } from 'pg-boss';
import {
  batchSize,
  concurrency,
  type Contender,
  handleOnce,
  handleOnceWithTypeOrm,
  type Message,
  openDataSource,
  poolSize,
  type Setup,
  waits,
  write,
} from './contender.js';

/** The workers fetch more jobs than may run at once, as Ordermill does, so that no slot is idle while a worker waits for the rest of its batch. */
const workersForRate = {
  batch: { localConcurrency: 2, batchSize },
  single: { localConcurrency: 2, batchSize },
  io: { localConcurrency: 4, batchSize },
  tail: { localConcurrency: 20, batchSize },
};

/** A worker waits for its whole batch, and each notification wakes all workers. So only slow handlers get more workers. */
const workersForDelay = {
  batch: { localConcurrency: 2, batchSize },
  single: { localConcurrency: 1, batchSize: 10 },
  io: { localConcurrency: 4, batchSize: concurrency / 4 },
  tail: { localConcurrency: 20, batchSize: concurrency / 20 },
};

/** A stored backlog fills every batch, so it pays to fetch more. */
const workersForBacklog = {
  ...workersForRate,
  batch: { localConcurrency: 4, batchSize },
  single: { localConcurrency: 2, batchSize: 500 },
};

const chooseWorkers = ({ handler, hasBacklog, isSaturated }: Setup): Pick<WorkOptions, 'localConcurrency' | 'batchSize'> => {
  if (hasBacklog) return workersForBacklog[handler];
  return isSaturated ? workersForRate[handler] : workersForDelay[handler];
};

const start = ({ databaseUrl }: Setup, useListenNotify: boolean): Promise<PgBoss> =>
  new PgBoss({ connectionString: databaseUrl, max: poolSize, useListenNotify, supervise: false, schedule: false })
    .on('error', (error) => process.emitWarning(error.message))
    .start();

const messagesOf = (jobs: readonly Job<Message>[]): readonly Message[] => jobs.map(({ data }) => data);

/** Without a pause after a full batch. Notifications shorten the delay, but they slow down the producers. */
export const contender: Contender = {
  consume: async (setup, pool) => {
    const notify = !setup.isSaturated;
    const boss = await start(setup, notify);
    await boss.createQueue(setup.name, { notify, policy: setup.ordered ? 'key_strict_fifo' : 'standard' });
    const polling = { burstWhenBatchFull: true, pollingIntervalSeconds: 0.5, notifyPollingIntervalSeconds: 0.5 };
    const limit = pLimit(setup.slots ?? (waits(setup) ? concurrency : Infinity));
    const dataSource = setup.client === 'typeorm' ? await openDataSource(setup) : undefined;
    const handle = (message: Message): Promise<void> =>
      dataSource ? handleOnceWithTypeOrm(dataSource, message) : handleOnce(setup, pool, message);
    const options = {
      ...chooseWorkers(setup),
      ...polling,
      ...(setup.feature === 'group' && { groupConcurrency: 1 }),
    };
    if (setup.handler === 'batch')
      // The effects commit with the completion of their jobs, so they need no record of their own.
      await boss.work(setup.name, { ...options, transactional: true }, async (jobs: Job<Message>[], tx) => {
        await write({ query: (text, values) => tx.executeSql(text, values) }, messagesOf(jobs));
      });
    else
      await boss.work<Message>(setup.name, options, async (jobs) => {
        await Promise.all(messagesOf(jobs).map((message) => limit(handle, message)));
      });
    return async () => {
      await boss.stop();
      await dataSource?.destroy();
    };
  },

  produce: async (setup) => {
    const boss = await start(setup, false);
    const within = (tx: PoolClient) => ({ db: { executeSql: (text: string, values?: unknown[]) => tx.query(text, values) } });
    const groupOf = ({ subject }: Message) => setup.feature === 'group' && { group: { id: subject } };
    return {
      add: (tx, message) =>
        boss.send(setup.name, message, {
          ...within(tx),
          ...groupOf(message),
          ...(setup.ordered && { singletonKey: message.subject }),
        }),
      addAll: (tx, messages) =>
        boss.insert(
          setup.name,
          messages.map((data) => ({ data, ...groupOf(data) })),
          within(tx),
        ),
      stop: () => boss.stop({ graceful: false }),
    };
  },
};
