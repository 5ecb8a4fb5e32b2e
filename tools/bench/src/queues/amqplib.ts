import { connect, type ConsumeMessage } from 'amqplib';
import pLimit from 'p-limit';
import { consumeInBatches, inBatches } from '../baselines/batches.js';
import { reaches } from '../load.js';
import { batchSize, concurrency, type Contender, handleOnce, type Message, writeOnce } from './contender.js';

/** As many as Ordermill prefetches while its handlers are fast. */
const prefetchOfBacklog = 200;

/** A backlog has the same CloudEvents as Ordermill's. */
const messageOf = ({ content }: ConsumeMessage): Message => {
  const body = JSON.parse(content.toString()) as Message & { readonly data?: Message };
  return body.data ?? body;
};

/** By hand. The producer stores each message in an outbox, publishes it from memory after the commit, and deletes it after the confirm. */
export const contender: Contender = {
  consume: async (setup, pool) => {
    const connection = await connect(setup.brokerUrl, { noDelay: true });
    const channel = await connection.createChannel();
    await channel.assertQueue(setup.name, { arguments: { 'x-queue-type': 'quorum' } });
    if (setup.handler === 'batch') {
      await consumeInBatches(channel, setup.name, batchSize, (batch) => writeOnce(pool, batch.map(messageOf)));
      return () => connection.close();
    }
    const limit = pLimit(setup.slots ?? Infinity);
    await channel.prefetch(setup.hasBacklog ? prefetchOfBacklog : concurrency);
    const handle = async (message: ConsumeMessage): Promise<void> => {
      await handleOnce(setup, pool, messageOf(message));
      channel.ack(message);
    };
    await channel.consume(setup.name, (message) => {
      if (message) void limit(handle, message);
    });
    return async () => {
      // A message whose acknowledgement is not sent would return in the next round.
      await reaches(0, () => Promise.resolve(-limit.activeCount));
      await channel.close();
      await connection.close();
    };
  },

  produce: async ({ name, brokerUrl }, pool) => {
    await pool.query('create table outbox (n integer primary key, body json not null)');
    const connection = await connect(brokerUrl, { noDelay: true });
    const channel = await connection.createConfirmChannel();
    const remove = inBatches<number>(500, 20, (numbers) => pool.query('delete from outbox where n = any($1)', [numbers]));
    return {
      add: (tx, message) => tx.query('insert into outbox values ($1, $2)', [message.n, message]),
      afterCommit: (message) => {
        channel.sendToQueue(name, Buffer.from(JSON.stringify(message)), { persistent: true }, (error) => {
          if (!error) remove(message.n);
        });
      },
      stop: async () => {
        await reaches(1, async () => Number((await pool.query('select from outbox limit 1')).rowCount === 0));
        await connection.close();
      },
    };
  },
};

export const withTransaction: Contender = {
  ...contender,
  consume: (setup, pool) => contender.consume({ ...setup, slots: concurrency }, pool),
};
