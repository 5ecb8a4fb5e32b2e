import type { PoolClient } from 'pg';
import { PgBoss } from 'pg-boss';
import {
  batchSize,
  concurrency,
  type Contender,
  handleOnce,
  type Message,
  poolSize,
  type Setup,
  writeOnce,
} from './contender.js';

// A worker waits for its whole batch, and each notification wakes all workers. So slow handlers get more workers with smaller batches.
const workers = {
  batch: { localConcurrency: 2, batchSize },
  single: { localConcurrency: 1, batchSize: 10 },
  io: { localConcurrency: 10, batchSize: concurrency / 10 },
  tail: { localConcurrency: 20, batchSize: concurrency / 20 },
};

const start = ({ databaseUrl }: Setup, useListenNotify: boolean): Promise<PgBoss> =>
  new PgBoss({ connectionString: databaseUrl, max: poolSize, useListenNotify, supervise: false, schedule: false })
    .on('error', (error) => process.emitWarning(error.message))
    .start();

/** With notifications, and without a pause after a full batch. */
export const contender: Contender = {
  consume: async (setup, pool) => {
    const boss = await start(setup, true);
    await boss.createQueue(setup.name, { notify: true, policy: setup.ordered ? 'key_strict_fifo' : 'standard' });
    const polling = { burstWhenBatchFull: true, pollingIntervalSeconds: 0.5, notifyPollingIntervalSeconds: 0.5 };
    const groups = setup.feature === 'group' && { groupConcurrency: 1, ...(setup.handler === 'single' && workers.batch) };
    await boss.work<Message>(setup.name, { ...workers[setup.handler], ...polling, ...groups }, async (jobs) => {
      const messages = jobs.map(({ data }) => data);
      if (setup.handler === 'batch') await writeOnce(pool, messages);
      else await Promise.all(messages.map((message) => handleOnce(setup, pool, message)));
    });
    return () => boss.stop();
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
