import { setTimeout as sleep } from 'node:timers/promises';
import { withDeadline } from '../core/background.js';
import type { EventBus, Problem } from '../core/ports.js';
import type { ServiceLog } from '../outbox/log.js';
import { type Backlog, readBacklogs } from '../postgres/backlogs.js';
import { listPauses } from '../postgres/pauses.js';
import { consumersWithTimers } from '../postgres/stored-timers.js';
import { problemsWithoutBroker, readInstances } from './presence.js';

/** A deploy takes a while, and a claim of a process that has ended lasts 9 seconds. */
const milliseconds = { unclaimed: 15_000, broker: 1_000, again: 300, withoutQueue: 60_000 };

/** Finds events that are stored for a consumer of a service that no instance runs, such as after it was renamed. */
export class MissingConsumers {
  /** When the broker last had no queue. Each such question is an error in its log. */
  private readonly withoutQueue = new Map<string, number>();

  constructor(
    private readonly log: ServiceLog,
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
    const instances = (await readInstances(database, this.namespace)).filter((instance) => instance.service === service);
    const paused = (await listPauses(database, service)).map(({ consumer }) => consumer);
    // An instance leaves the queue of the broker alone while it has older events in the database.
    const handling = instances.flatMap(({ consumers }) => Object.keys(consumers).filter((name) => consumers[name]?.length));
    const present = new Set([...this.running, ...paused, ...handling]);
    const others = known.map(({ consumer }) => consumer).filter((consumer) => !present.has(consumer));
    const backlogs = others.length > 0 ? await readBacklogs(database, others) : [];
    const problems = others.map(async (consumer, index) => {
      const queue = `${this.namespace}.${consumer}`;
      const advice =
        'Start an instance that has this consumer, until they are handled. If a new consumer has the same handlers, it may have handled some already.';
      if (await this.hasStoredEvents(consumer, backlogs[index]))
        return `Events wait in the database for the consumer ${consumer}, which no instance runs. ${advice} If it is gone for good, run: npx @ordermill/eventing consumers remove ${consumer}`;
      if (!known.some((one) => one.consumer === consumer && Number(one.queues) > 0)) return undefined;
      // A consumer leaves its queue for a moment when it changes its prefetch.
      const waiting =
        (await this.countInQueue(consumer)) && (await sleep(milliseconds.again).then(() => this.countInQueue(consumer)));
      if (waiting === 0) return undefined;
      return `Events in the queue ${queue}: ${waiting}. No instance runs their consumer. ${advice} If it is gone for good, delete the queue.`;
    });
    const missing = (await Promise.all(problems)).flatMap((message) => (message ? { code: 'consumer_missing', message } : []));
    return [...missing, ...problemsWithoutBroker(instances)];
  }

  private async hasStoredEvents(consumer: string, backlog: Backlog | undefined): Promise<boolean> {
    const { database } = this.log;
    if ((backlog?.unclaimedMs ?? 0) < milliseconds.unclaimed) return false;
    // An instance of schema version 3 shows only by its claims, which end within seconds.
    const text = `select 1 as found from eventing.held_subjects
                  where consumer = $1::text and due > now() and due < now() + interval '10 seconds' and claim is not null limit 1`;
    return (await database.query({ text, values: [consumer] })).length === 0;
  }

  private async countInQueue(consumer: string): Promise<number> {
    const isGone = performance.now() - (this.withoutQueue.get(consumer) ?? -Infinity) < milliseconds.withoutQueue;
    if (isGone || !this.bus?.consumersOf || !this.bus.connected) return 0;
    const queue = await withDeadline(this.bus.consumersOf(consumer), milliseconds.broker, () => undefined).catch(
      () => void this.withoutQueue.set(consumer, performance.now()),
    );
    return queue?.consumers === 0 ? queue.waiting : 0;
  }
}
