// AMQP cannot browse a queue. So a reader receives all messages without acknowledging them, and then closes its channel, which returns them to
// the queue. Meanwhile nobody else can see them, so readers take turns.
import { setTimeout as sleep } from 'node:timers/promises';
import { closeChannel, RenewableChannel, withDeadline } from '@ordermill/eventing/internal';
import type { Channel, ChannelModel, ConsumeMessage, Replies } from 'amqplib';
import type { QueueStatus } from '../queues/broker.js';
import { BrokerUnavailable, busy, lock, replyCodes, unlessReply, withConnection } from './connection.js';
import type { DeliveryLimit, Purpose } from './delivery-limit.js';

export interface QueueReader {
  /** Visits all waiting messages, oldest first. They stay in the queue, but other consumers cannot receive them until the reader ends. */
  readonly each: (visit: (message: ConsumeMessage) => void) => Promise<void>;
  /** Deletes a visited message when the reader ends. */
  remove(message: ConsumeMessage): void;
}

const milliseconds = { noMessage: 10_000, settle: 100, return: 15_000, recount: 10_000, poll: 25 };
const maxPrefetch = 65_535;

/** How many messages the readers of this process hide, by queue. RabbitMQ does not count them as ready. */
export const hiddenCounts = new Map<string, number>();

/**
 * Reads a queue on its own connection. Resolves as soon as `work` is done, without waiting for the cleanup, which is why it creates its own
 * promise. The messages return to the queue a moment later, also after a crash.
 * Rejects with a DomainError `broker_unavailable`, `dead_letters_limited`, or `dead_letters_busy` when others read the queue for long.
 */
export const readQueue = <Result>(
  urls: readonly string[],
  limit: DeliveryLimit,
  purpose: Purpose,
  work: (reader: QueueReader) => Promise<Result>,
): Promise<Result> =>
  new Promise((resolve, reject) => {
    withConnection(urls, async (model) => {
      const { queue } = limit;
      const isLocked = await lock(model, `${queue}.operator`);
      if (!isLocked) await takeTurn(model, queue);
      const counted = (await countsOf(model, queue))?.messageCount;
      if (counted !== 0 || purpose === 'background') await limit.check(model, purpose);
      const channel = await model.createChannel();
      channel.on('error', () => undefined);
      // The count is missing if the account may not ask for it, and is 0 while a quorum queue has no leader, as after a restart. In both cases
      // this takes the first message with `get`, which waits for the leader and says how many messages follow.
      const first = counted ? false : await channel.get(queue);
      const messageCount = first ? first.fields.messageCount + 1 : (counted ?? 0);
      hiddenCounts.set(queue, messageCount);
      const removed = new Set<ConsumeMessage>();
      // Once a message is near its delivery limit, it and all later messages are replaced by copies, so that they keep their order.
      const toRenew: ConsumeMessage[] = [];
      const each: QueueReader['each'] = (visit) => {
        const show = (message: ConsumeMessage): void => {
          if (toRenew.length > 0 || limit.isNear(message)) toRenew.push(message);
          visit(message);
        };
        if (first) show({ ...first, fields: { ...first.fields, consumerTag: '' } });
        return visitAll(channel, queue, messageCount - (first ? 1 : 0), show);
      };
      const settle = async (): Promise<void> => {
        const renewed = await limit.renew(toRenew.filter((message) => !removed.has(message)));
        await acknowledge(channel, [...removed, ...renewed]);
        if (removed.size + renewed.length === 0) return;
        // Acknowledgements get no reply, so this sends a request that does. RabbitMQ answers it after it has handled them.
        await (counted === undefined ? channel.get(queue) : channel.checkQueue(queue)).catch((error: unknown) => {
          throw new BrokerUnavailable(error);
        });
      };
      try {
        const result = work({ each, remove: (message) => void removed.add(message) });
        // Messages must be renewed and removed even if `work` has failed.
        await result.then(settle, settle);
        resolve(await result);
      } finally {
        await closeChannel(channel);
        hiddenCounts.set(queue, messageCount - removed.size);
        await untilReturned(model, queue, messageCount - removed.size).finally(() => hiddenCounts.delete(queue));
      }
    }).catch(reject);
  });

/** Undefined when the account may not ask: some versions of RabbitMQ need the configure right for it. Rejects when the queue is missing. */
export const countsOf = async (model: ChannelModel, queue: string): Promise<Replies.AssertQueue | undefined> => {
  const channel = new RenewableChannel(model);
  const counts = await channel.run((open) => open.checkQueue(queue)).catch(unlessReply(replyCodes.accessRefused));
  await channel.close();
  return counts;
};

export type NamedQueue = Pick<QueueStatus, 'queue' | 'role'>;

/**
 * Counts queues that look empty, because RabbitMQ also answers 0 for a queue without a leader, and while another console reads it. Leaves out
 * the queues that could not be counted in time.
 */
export const recount = async (urls: readonly string[], queues: readonly NamedQueue[]): Promise<ReadonlyMap<string, number>> => {
  const counts = new Map<string, number>();
  const deadline = performance.now() + milliseconds.recount;
  const countTogether = (some: readonly NamedQueue[]): Promise<unknown> =>
    withConnection(urls, (model) => {
      const counting = some.map(async (one) => counts.set(one.queue, await countInTurn(model, one)));
      return withDeadline(Promise.all(counting), Math.max(0, deadline - performance.now()), () => undefined);
    });
  // An account may have few connections, so the queues share one. But the failure of one queue can end it, and the others then need their own.
  const countRest = () => Promise.allSettled(queues.filter(({ queue }) => !counts.has(queue)).map((one) => countTogether([one])));
  if (queues.length > 0) await countTogether(queues).catch(countRest);
  return counts;
};

/** Asks for a message only if the queue still looks empty, because deliveries count towards a delivery limit. `get` waits for the leader. */
const countInTurn = async (model: ChannelModel, { queue, role }: NamedQueue): Promise<number> => {
  const isReadByConsoles = role === 'dead letters';
  const isLocked = isReadByConsoles && (await lock(model, `${queue}.operator`));
  const channel = new RenewableChannel(model);
  let count = (await countsOf(model, queue))?.messageCount ?? 0;
  // The queue of an ordered consumer refuses `get` as locked. That answer comes from its leader too.
  const unlessRefused = unlessReply(replyCodes.accessRefused, replyCodes.resourceLocked);
  const first = count === 0 && (await channel.run((open) => open.get(queue)).catch(unlessRefused));
  if (first) {
    count = first.fields.messageCount + 1;
    await channel.close();
    if (isReadByConsoles) await untilReturned(model, queue, count);
  }
  if (isLocked) await channel.run((open) => open.deleteQueue(`${queue}.operator`));
  await channel.close();
  return count;
};

/** The queues that this process reads without a lock. */
const unlocked = new Set<string>();

/** For an account that may not create the lock. Waits until no other reader is seen, and keeps the turn until the connection closes. */
const takeTurn = async (model: ChannelModel, queue: string): Promise<void> => {
  const closed = new Promise((resolve) => model.once('close', resolve));
  const deadline = performance.now() + milliseconds.return;
  while ((await countsOf(model, queue))?.consumerCount || unlocked.has(queue)) {
    if (performance.now() > deadline) throw busy();
    await sleep(milliseconds.settle);
  }
  unlocked.add(queue);
  void closed.then(() => unlocked.delete(queue));
};

/**
 * If the messages are the first ones that were delivered, one acknowledgement covers them all. Otherwise each needs its own, and this then waits
 * a moment, because a quorum queue takes only 32 acknowledgements at a time from a channel, and loses the rest when the channel closes:
 * https://github.com/rabbitmq/rabbitmq-server/blob/v3.10.0/deps/rabbit/src/rabbit_fifo_client.erl (SOFT_LIMIT)
 */
const acknowledge = async (channel: Channel, messages: readonly ConsumeMessage[]): Promise<void> => {
  const last = messages.toSorted((a, b) => a.fields.deliveryTag - b.fields.deliveryTag).at(-1);
  if (!last) return;
  const areTheFirst = last.fields.deliveryTag === messages.length; // delivery tags count from 1
  if (areTheFirst) return channel.ack(last, true);
  for (const message of messages) channel.ack(message);
  await sleep(milliseconds.settle + messages.length);
};

const visitAll = async (
  channel: Channel,
  queue: string,
  count: number,
  visit: (message: ConsumeMessage) => void,
): Promise<void> => {
  if (count === 0) return;
  // Without a prefetch, a consumer of a quorum queue gets at most 2,000 messages.
  await channel.prefetch(maxPrefetch);
  let seen = 0;
  await new Promise<void>((resolve, reject) => {
    // Another consumer, which did not take the lock, may hold some of the messages.
    const timeout = setTimeout(() => end(busy()), milliseconds.noMessage);
    const end = (error?: Error): void => {
      clearTimeout(timeout);
      if (error) reject(error);
      else resolve();
    };
    const show = (message: ConsumeMessage | null): void => {
      if (!message) return end(new Error(`the queue ${queue} was deleted`));
      timeout.refresh();
      seen += 1;
      if (seen > count) return; // arrived meanwhile
      visit(message);
      if (seen === count) end();
      else if (seen % maxPrefetch === 0) consume(); // this consumer is full, so another one gets the rest
    };
    const consume = (): void => void channel.consume(queue, show).catch(end);
    channel.once('close', () => end(new Error('the channel was closed')));
    consume();
  });
};

/** Waits until the messages have returned to the queue, so that the next reader sees all of them. */
const untilReturned = async (model: ChannelModel, queue: string, count: number): Promise<void> => {
  const deadline = performance.now() + milliseconds.return;
  if (count === 0) return;
  while (performance.now() < deadline) {
    const counts = await countsOf(model, queue);
    // An account that may not count them can only wait for as long as it usually takes.
    if (!counts) return sleep(milliseconds.settle + count / 10);
    if (counts.messageCount >= count) return;
    await sleep(milliseconds.poll);
  }
};
