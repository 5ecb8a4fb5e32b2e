import { once } from 'node:events';
import { isError } from '@ordermill/kernel';
import type { Options } from 'amqplib';
import { withConnection } from './connection.js';

export interface Copy {
  readonly body: Buffer;
  readonly options: Options.Publish;
}

const longestConfirmMs = 10_000;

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
    channel.on('error', (error) => (refusal = error));
    channel.on('return', () => (isReturned = true)); // comes before the confirm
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
    const late = once(AbortSignal.timeout(longestConfirmMs), 'abort').then(() => {
      throw new Error('RabbitMQ did not confirm every copy in time');
    });
    const sendAll = async (copies: readonly Item[]): Promise<void> => {
      const sent = copies.map(send);
      await Promise.race([Promise.allSettled(sent), late]);
      await Promise.all(sent);
    };
    // The first one alone: if RabbitMQ is short of memory, it stores what was sent when it has memory again.
    await sendAll(all.slice(0, 1));
    await sendAll(all.slice(1));
  });
