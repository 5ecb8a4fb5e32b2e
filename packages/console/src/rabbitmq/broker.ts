import type { Problem } from '@ordermill/eventing';
import { defaultRetryPolicy, hasReplyCode, queuesOf, withDeadline } from '@ordermill/eventing/internal';
import type { Broker, QueueStatus } from '../queues/broker.js';
import { replyCodes, withConnection } from './connection.js';
import { RabbitMqDeadLetters } from './dead-letters.js';
import { PublishProbe } from './publish-probe.js';
import { countsOf, hiddenCounts } from './queue-reader.js';

const countedForMs = 30_000;
const confirmTimeoutMs = 10_000;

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

  /** Leaves out missing queues, unless their consumer is `running`. An account that may not ask for lengths counts only dead letters. */
  async queues(
    services: readonly string[],
    delays?: ReadonlyMap<string, readonly number[]>,
    running: readonly string[] = [],
  ): Promise<ReadonlyMap<string, readonly QueueStatus[]>> {
    const found = await this.readQueues(services, delays, { mayReadLetters: true, running });
    const confirmed = [...found].map(async ([service, queues]) => {
      return [service, await Promise.all(queues.map((queue) => this.confirmEmpty(service, queue)))] as const;
    });
    return new Map(await Promise.all(confirmed));
  }

  /** As `queues` for one running consumer, but it never reads a message, and leaves out the queues whose lengths it may not ask for. */
  async lengths(consumer: string, delays: readonly number[]): Promise<readonly QueueStatus[]> {
    const running = [consumer];
    const found = await this.readQueues(running, new Map([[consumer, delays]]), { mayReadLetters: false, running });
    return found.get(consumer) ?? [];
  }

  private readQueues(
    services: readonly string[],
    delays: ReadonlyMap<string, readonly number[]> | undefined,
    { mayReadLetters, running }: { readonly mayReadLetters: boolean; readonly running: readonly string[] },
  ): ReturnType<Broker['queues']> {
    return withConnection(this.urls, async (model) => {
      const statusOf = async (service: string, queue: string, role: QueueStatus['role']): Promise<QueueStatus | undefined> => {
        const counts = await countsOf(model, queue);
        if (counts) {
          const ready = Math.max(counts.messageCount, hiddenCounts.get(queue) ?? 0);
          return { queue, role, ready, consumers: counts.consumerCount };
        }
        if (role !== 'dead letters' || !mayReadLetters) return undefined;
        return { queue, role, ready: await this.countLetters(service), consumers: 0 };
      };
      const found = new Map<string, readonly QueueStatus[]>();
      for (const service of services) {
        const queues = queuesOf(this.namespace, service, new Set(delays?.get(service) ?? defaultRetryPolicy.delays));
        const read = queues.map(({ name, role }) =>
          statusOf(service, name, role).catch((error: unknown) => {
            if (!hasReplyCode(error, replyCodes.notFound)) throw error;
            // A deploy can change the retry delays, so a missing retry queue means nothing.
            const isNeeded = running.includes(service) && role !== 'retry';
            return isNeeded ? { queue: name, role, ready: 0, consumers: 0, unknown: true } : undefined;
          }),
        );
        const statuses = (await Promise.all(read)).filter((status) => status !== undefined);
        found.set(service, statuses);
      }
      return found;
    });
  }

  /** RabbitMQ also answers 0 for a queue without a leader, and while another console reads it. Only a read shows that it is empty. */
  private async confirmEmpty(service: string, status: QueueStatus): Promise<QueueStatus> {
    if (status.role !== 'dead letters' || status.unknown) return status;
    // A kept count that disagrees with RabbitMQ is out of date.
    if (this.counted.get(service)?.count !== status.ready) this.counted.delete(service);
    if (status.ready > 0) return status;
    const ready = await withDeadline(this.countLetters(service), confirmTimeoutMs, () => undefined).catch(() => undefined);
    return ready === undefined ? { ...status, unknown: true } : { ...status, ready };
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
