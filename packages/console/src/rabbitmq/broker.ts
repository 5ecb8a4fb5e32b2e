import type { Problem } from '@ordermill/eventing';
import { defaultRetryPolicy, queuesOf } from '@ordermill/eventing/internal';
import type { Broker, QueueStatus } from '../queues/broker.js';
import { replyCodes, unlessReply, withConnection } from './connection.js';
import { RabbitMqDeadLetters } from './dead-letters.js';
import { PublishProbe } from './publish-probe.js';
import { countsOf, hiddenCounts } from './queue-reader.js';

const countedForMs = 30_000;

export class RabbitMqBroker implements Broker {
  readonly deadLetters: RabbitMqDeadLetters;
  private readonly probe: PublishProbe;
  private readonly counted = new Map<string, { readonly at: number; readonly count: number }>();

  /** The URLs of one cluster, tried in order. Each call opens a connection and closes it. */
  constructor(
    private readonly urls: readonly string[],
    readonly namespace = 'ordermill',
  ) {
    this.deadLetters = new RabbitMqDeadLetters(urls, namespace);
    this.probe = new PublishProbe(urls, namespace);
  }

  /** Resolves with the reason if RabbitMQ does not accept messages now. Abort `closing` at the end, because a connection may stay open. */
  checkPublishing(closing: AbortSignal): Promise<Problem | undefined> {
    return this.probe.check(closing);
  }

  /** Leaves out queues that do not exist. If the account may not ask for lengths, only dead letters are counted, by reading them. */
  queues(
    services: readonly string[],
    delays?: ReadonlyMap<string, readonly number[]>,
  ): Promise<ReadonlyMap<string, readonly QueueStatus[]>> {
    return this.readQueues(services, delays, { mayReadLetters: true });
  }

  /** As `queues` for one consumer, but it never reads a message, and leaves out the queues whose lengths it may not ask for. */
  async lengths(consumer: string, delays: readonly number[]): Promise<readonly QueueStatus[]> {
    const found = await this.readQueues([consumer], new Map([[consumer, delays]]), { mayReadLetters: false });
    return found.get(consumer) ?? [];
  }

  private readQueues(
    services: readonly string[],
    delays: ReadonlyMap<string, readonly number[]> | undefined,
    { mayReadLetters }: { readonly mayReadLetters: boolean },
  ): ReturnType<Broker['queues']> {
    return withConnection(this.urls, async (model) => {
      const statusOf = async (service: string, queue: string, role: QueueStatus['role']): Promise<QueueStatus | undefined> => {
        const counts = await countsOf(model, queue);
        if (counts)
          return {
            queue,
            role,
            ready: Math.max(counts.messageCount, hiddenCounts.get(queue) ?? 0),
            consumers: counts.consumerCount,
          };
        if (role !== 'dead letters' || !mayReadLetters) return undefined;
        return { queue, role, ready: await this.countLetters(service), consumers: 0 };
      };
      const found = new Map<string, readonly QueueStatus[]>();
      for (const service of services) {
        const queues = queuesOf(this.namespace, service, new Set(delays?.get(service) ?? defaultRetryPolicy.delays));
        const read = queues.map(({ name, role }) => statusOf(service, name, role).catch(unlessReply(replyCodes.notFound)));
        found.set(
          service,
          (await Promise.all(read)).filter((status) => status !== undefined),
        );
      }
      return found;
    });
  }

  /** Counting by reading is a delivery of every letter, so a count is kept for 30 seconds. */
  private async countLetters(service: string): Promise<number> {
    const last = this.counted.get(service);
    if (last && Date.now() - last.at < countedForMs) return last.count;
    let count = 0;
    await this.deadLetters.read(service, () => {
      count += 1;
    });
    this.counted.set(service, { at: Date.now(), count });
    return count;
  }
}
