import { setTimeout as sleep } from 'node:timers/promises';
import { adviseCommand } from '../core/advice.js';
import { withDeadline } from '../core/background.js';
import { serviceOf } from '../core/consumer-names.js';
import type { EventBus, Problem } from '../core/ports.js';
import type { ServiceLog } from '../outbox/log.js';
import { readInstances } from '../postgres/instances.js';
import { listPauses } from '../postgres/pauses.js';
import { firstRows } from '../postgres/sql.js';
import { queueTables, readWaitingMs } from '../queue/counts.js';
import { consumersWithTimers } from '../queue/stored-timers.js';
import { readQueues } from '../transports/postgres/queues.js';

/** Longer than a deploy's gap, and than the 9 seconds of a crashed process's claim. */
const abandonedAfterMs = 15_000;
const brokerTimeoutMs = 1_000;
const recountAfterMs = 300;
const rememberMissingQueueMs = 60_000;

/** Finds events that are waiting for a consumer that no instance runs. It may be a renamed consumer of this service, or belong to a subscriber. */
export class MissingConsumers {
  /** When the broker last reported each queue as missing. Asking about a missing queue logs an error on the broker, so this is rarely repeated. */
  private readonly withoutQueue = new Map<string, number>();

  constructor(
    private readonly log: Pick<ServiceLog, 'database' | 'service'>,
    private readonly namespace: string,
    /** The consumers that run in this instance. */
    private readonly running: readonly string[] = [],
    private readonly bus?: EventBus,
  ) {}

  async problems(): Promise<readonly Problem[]> {
    const { database, service } = this.log;
    const known = await database.query<{ consumer: string; queues: number | string }>({
      text: `select consumer, count(*) filter (where has_queue)::integer as queues from (
               (select consumer, patterns <> '[]' as has_queue from eventing.consumers
                where service = $1::text and namespace = $2::text order by started_at desc limit 100)
               union all select consumer, true from eventing.queues where split_part(consumer, '.', 1) = $1::text and namespace = $2::text
               union all select consumer, false from (${consumersWithTimers}) timers where split_part(consumer, '.', 1) = $1::text) known
             group by consumer`,
      values: [service, this.namespace],
    });
    const instances = await readInstances(database, this.namespace);
    const paused = (await listPauses(database)).map(({ consumer }) => consumer);
    // A running instance counts as present even if it is not consuming, which happens while it has older events in the database.
    const handling = instances.flatMap(({ consumers }) => Object.keys(consumers).filter((name) => consumers[name]?.length));
    const present = new Set([...this.running, ...paused, ...handling]);
    const absent = known.map(({ consumer }) => consumer).filter((consumer) => !present.has(consumer));
    const unread = await this.findUnreadQueues(present);
    const stored = new Set([...(await this.withAbandonedWork(absent)), ...unread]);
    const problems = [...absent, ...unread].map(async (consumer) => {
      const queue = `${this.namespace}.${consumer}`;
      const advice =
        'Start an instance that has this consumer, and keep it running until they are handled. If a new consumer has the same handlers, it may have handled some already.';
      if (stored.has(consumer))
        return `Events are waiting in the database for the consumer ${consumer}, which no instance runs. ${advice} If it is gone for good, run: ${adviseCommand(`consumers remove ${consumer}`)}`;
      const hasQueue = known.some((one) => one.consumer === consumer && Number(one.queues) > 0);
      if (!hasQueue) return undefined;
      // Check twice, because a consumer briefly detaches from its queue when it changes its prefetch.
      const waiting =
        (await this.countInQueue(consumer)) && (await sleep(recountAfterMs).then(() => this.countInQueue(consumer)));
      if (waiting === 0) return undefined;
      return `Events in the queue ${queue}: ${waiting}. No instance runs their consumer. ${advice} If it is gone for good, delete the queue.`;
    });
    return (await Promise.all(problems)).flatMap((message) => (message ? { code: 'consumer_missing', message } : []));
  }

  /**
   * Finds the queues of other services that nobody reads, and that hold events of this service. It looks at the newest 1,000
   * events of each.
   */
  private async findUnreadQueues(read: ReadonlySet<string>): Promise<readonly string[]> {
    const { database, service } = this.log;
    const queues = (await readQueues(database, this.namespace)).map(({ consumer }) => consumer);
    const unread = await this.withAbandonedWork(
      queues.filter((consumer) => serviceOf(consumer) !== service && !read.has(consumer)),
    );
    const events = 'select service as publisher from eventing.jobs where consumer = $1::text and key is null order by due desc';
    const subjects = 'select substr(source, 2) from eventing.held_subjects where consumer = $1::text order by due desc';
    // 0.2.0 does not store the publisher of an event, so every service reports such a queue.
    const text = `select 1 as found from ((${firstRows(events, 1_000)}) union all (${firstRows(subjects, 1_000)})) stored
                  where coalesce(publisher = $2::text, true) limit 1`;
    const filled: string[] = [];
    for (const consumer of unread)
      if ((await database.query({ text, values: [consumer, service] })).length > 0) filled.push(consumer);
    return filled;
  }

  private async withAbandonedWork(consumers: readonly string[]): Promise<readonly string[]> {
    const waiting = consumers.length > 0 ? await readWaitingMs(this.log.database, queueTables, consumers) : [];
    return consumers.filter((_, index) => Object.values(waiting[index] ?? {}).some((ms) => (ms ?? 0) >= abandonedAfterMs));
  }

  /** Counts the messages in a consumer's queue on the broker. The count is 0 if somebody reads the queue, or if the broker cannot tell. */
  private async countInQueue(consumer: string): Promise<number> {
    const isGone = performance.now() - (this.withoutQueue.get(consumer) ?? -Infinity) < rememberMissingQueueMs;
    if (isGone || !this.bus?.consumersOf || !this.bus.connected) return 0;
    const queue = await withDeadline(this.bus.consumersOf(consumer), brokerTimeoutMs, () => undefined).catch(
      () => void this.withoutQueue.set(consumer, performance.now()),
    );
    return queue?.consumers === 0 ? queue.waiting : 0;
  }
}
