import { defaultRetryPolicy, hasReplyCode, queuesOf } from '@ordermill/eventing/internal';
import type { Broker, QueueStatus } from '../queues/broker.js';
import { type BrokerProblem, replyCodes, withConnection } from './connection.js';
import { RabbitMqDeadLetters } from './dead-letters.js';
import { PublishProbe } from './publish-probe.js';
import { countsOf, hiddenCounts, recount } from './queue-reader.js';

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
  checkPublishing(closing: AbortSignal): Promise<BrokerProblem | undefined> {
    return this.probe.check(closing);
  }

  /** Leaves out missing queues, unless their consumer is `running`. An account that may not ask for lengths counts only dead letters. */
  async queues(
    services: readonly string[],
    delays?: ReadonlyMap<string, readonly number[]>,
    running: readonly string[] = [],
  ): Promise<ReadonlyMap<string, readonly QueueStatus[]>> {
    const found = await this.readQueues(services, delays, { mayReadLetters: true, running });
    const doubtful = this.chooseDoubtful([...found.values()].flat());
    const counts = await recount(this.urls, doubtful);
    for (const [queue, count] of counts) this.counted.set(queue, { at: Date.now(), count });
    const confirm = (status: QueueStatus): QueueStatus => {
      const ready = doubtful.includes(status) ? counts.get(status.queue) : status.ready;
      return ready === undefined ? { ...status, unknown: true } : { ...status, ready };
    };
    return new Map([...found].map(([service, queues]) => [service, queues.map(confirm)]));
  }

  /** For each of these running consumers that lacks a queue, the name of one such queue. */
  async findMissing(running: readonly string[]): Promise<readonly { readonly service: string; readonly queue: string }[]> {
    if (running.length === 0) return [];
    const found = await this.readQueues(running, new Map(running.map((name) => [name, []])), { mayReadLetters: false, running });
    return [...found].flatMap(([service, queues]) => {
      const missing = queues.findLast(({ unknown }) => unknown);
      return missing ? [{ service, queue: missing.queue }] : [];
    });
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
        return { queue, role, ready: await this.countLetters(service, queue), consumers: 0 };
      };
      const found = new Map<string, readonly QueueStatus[]>();
      for (const service of services) {
        const queues = queuesOf(this.namespace, service, new Set(delays?.get(service) ?? defaultRetryPolicy.delays));
        const read = queues.map(({ name, role }) =>
          statusOf(service, name, role).catch((error: unknown) => {
            if (!hasReplyCode(error, replyCodes.notFound)) throw error;
            // A deploy can change the retry delays, so a missing retry queue is no problem.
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

  /** The queues that look empty, unless that was confirmed just now. */
  private chooseDoubtful(statuses: readonly QueueStatus[]): readonly QueueStatus[] {
    const doubtful: QueueStatus[] = [];
    for (const status of statuses) {
      const { queue, role, ready, consumers, unknown } = status;
      if (unknown || this.recentCountOf(queue) === ready) continue;
      this.counted.delete(queue);
      // Only a leader reports consumers. But a consumer of dead letters is another console, which hides them while it reads.
      if (ready === 0 && (consumers === 0 || role === 'dead letters')) doubtful.push(status);
    }
    return doubtful;
  }

  private recentCountOf(queue: string): number | undefined {
    const last = this.counted.get(queue);
    return last && Date.now() - last.at < countedForMs ? last.count : undefined;
  }

  /** Counting by reading is a delivery of every letter, so a count is kept for 30 seconds. */
  private async countLetters(service: string, queue: string): Promise<number> {
    const recent = this.recentCountOf(queue);
    if (recent !== undefined) return recent;
    let count = 0;
    await this.deadLetters.read(service, () => {
      count += 1;
    });
    this.counted.set(queue, { at: Date.now(), count });
    return count;
  }
}
