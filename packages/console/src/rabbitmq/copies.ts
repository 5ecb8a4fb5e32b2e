import { once } from 'node:events';
import { isError } from '@ordermill/kernel';
import type { Options } from 'amqplib';
import { withConnection } from './connection.js';

export interface Copy {
  readonly body: Buffer;
  readonly options: Options.Publish;
}

const confirmTimeoutMs = 10_000;

/**
 * Sends copies to a queue and calls `onConfirmed` for each one that RabbitMQ has stored. Rejects unless all are stored within 10 seconds. Uses
 * its own connection, because RabbitMQ stops reading from publishers when it is short of memory.
 */
export const sendCopies = <Item extends Copy>(
  urls: readonly string[],
  queue: string,
  all: readonly Item[],
  onConfirmed: (one: Item) => void,
): Promise<void> =>
  withConnection(urls, async (model) => {
    const channel = await model.createConfirmChannel();
    let isReturned = false;
    let refusal: unknown;
    channel.on('error', (error) => {
      refusal = error;
    });
    // If the queue is missing, RabbitMQ returns the message, and then confirms it all the same.
    channel.on('return', () => {
      isReturned = true;
    });
    const send = (one: Item): Promise<void> =>
      new Promise((resolve, reject) => {
        const { body, options } = one;
        channel.publish('', queue, body, { ...options, mandatory: true }, (error: unknown) => {
          if (error) return reject(isError(refusal) ? refusal : new Error('RabbitMQ did not confirm the copy', { cause: error }));
          if (isReturned) return reject(new Error(`RabbitMQ has no queue "${queue}"`));
          onConfirmed(one);
          resolve();
        });
      });
    const timeout = once(AbortSignal.timeout(confirmTimeoutMs), 'abort').then(() => {
      throw new Error('RabbitMQ did not confirm every copy in time');
    });
    const sendAll = async (copies: readonly Item[]): Promise<void> => {
      const sent = copies.map(send);
      await Promise.race([Promise.allSettled(sent), timeout]);
      await Promise.all(sent);
    };
    // When RabbitMQ is short of memory, it confirms nothing, but stores the messages later, after this call has failed. Sending the first copy
    // alone limits that to one duplicate.
    await sendAll(all.slice(0, 1));
    await sendAll(all.slice(1));
  });
