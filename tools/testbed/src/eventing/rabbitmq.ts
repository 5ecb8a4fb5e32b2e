import { setTimeout as sleep } from 'node:timers/promises';
import { type ConfirmChannel, connect } from 'amqplib';
import type { TcpProxy } from './tcp-proxy.js';

/** The URL of a broker behind a proxy. */
export const urlThrough = ({ port }: TcpProxy, { url }: { readonly url: string }): string => {
  const through = new URL(url);
  through.port = String(port);
  return through.href;
};

/** Runs `work` on a new confirm channel, without eventing. */
export const withChannel = async <Result>(url: string, work: (channel: ConfirmChannel) => Promise<Result>): Promise<Result> => {
  const model = await connect(url);
  model.on('error', () => undefined); // its channels reject
  try {
    return await work(await model.createConfirmChannel());
  } finally {
    await model.close();
  }
};

const pollMs = 10;

/** Waits until a queue exists and has at least `count` messages. */
export const untilWaiting = async (url: string, queue: string, count: number): Promise<void> => {
  const enough = (): Promise<boolean> =>
    withChannel(url, async (channel) => {
      channel.on('error', () => undefined);
      return (await channel.checkQueue(queue)).messageCount >= count;
    }).catch(() => false);
  while (!(await enough())) await sleep(pollMs);
};
