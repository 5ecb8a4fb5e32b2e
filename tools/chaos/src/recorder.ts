import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { withChannel } from '@ordermill/testbed/eventing';
import { connect, type ConsumeMessage } from 'amqplib';
import { z } from 'zod';

const text = z.string();
const publishedEvent = z.object({ id: text, source: text, type: text, subject: text, sequence: text, data: z.unknown() });

/** An event as it was published. */
export type PublishedEvent = z.infer<typeof publishedEvent>;

const recorderQueue = 'chaos.recorder';
const exchange = 'ordermill.events';
const pauseMs = 250;

/** Records everything that is published, with a durable queue of its own. It reconnects after every fault of the broker. */
export class Recorder {
  /** Events in the order of their arrival, with repeats. */
  readonly events: PublishedEvent[] = [];
  repeats = 0;
  private readonly known = new Set<string>();
  private readonly stopping = new AbortController();
  private readonly running: Promise<void>;

  private constructor(
    private readonly url: string,
    private readonly onEvent: (event: PublishedEvent) => void,
  ) {
    this.running = this.run();
  }

  /** Resolves when the queue is bound: all events that are published later are recorded. `onEvent` is called once for each event. */
  static async start(url: string, onEvent: (event: PublishedEvent) => void = () => undefined): Promise<Recorder> {
    await withChannel(url, async (channel) => {
      await channel.assertExchange(exchange, 'topic', { durable: true });
      await channel.assertQueue(recorderQueue, { durable: true, arguments: { 'x-queue-type': 'quorum' } });
      await channel.bindQueue(recorderQueue, exchange, '#');
    });
    return new Recorder(url, onEvent);
  }

  async stop(): Promise<void> {
    this.stopping.abort();
    await this.running;
  }

  private async run(): Promise<void> {
    const { signal } = this.stopping;
    while (!signal.aborted) {
      await this.listen().catch(() => undefined); // the faults stop the broker on purpose
      await sleep(pauseMs, undefined, { signal }).catch(() => undefined);
    }
  }

  private async listen(): Promise<void> {
    const connection = await connect(this.url, { timeout: 5_000 });
    connection.on('error', () => undefined);
    const closed = once(connection, 'close').catch(() => undefined); // rejects after an error
    const channel = await connection.createChannel();
    channel.on('error', () => undefined);
    await channel.prefetch(500);
    await channel.consume(recorderQueue, (message) => {
      if (!message) return;
      this.record(message);
      channel.ack(message);
    });
    await Promise.race([closed, once(channel, 'close'), once(this.stopping.signal, 'abort')]);
    await Promise.race([connection.close(), closed, sleep(1_000, undefined, { ref: false })]);
  }

  private record({ content }: ConsumeMessage): void {
    const parsed = publishedEvent.safeParse(asJson(content));
    if (!parsed.success) return;
    const event = parsed.data;
    const key = `${event.source} ${event.id}`;
    this.events.push(event);
    if (this.known.has(key)) return void (this.repeats += 1);
    this.known.add(key);
    this.onEvent(event);
  }
}

const asJson = (content: Buffer): unknown => {
  try {
    return JSON.parse(content.toString());
  } catch {
    return undefined;
  }
};
