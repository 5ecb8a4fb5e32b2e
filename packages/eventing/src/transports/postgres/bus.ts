import { lockTimeout, type Queryable, sqlStateOf } from '../../core/database-client.js';
import type { CloudEvent } from '../../core/event.js';
import { RefusedEvent } from '../../core/ports.js';
import { matchesTopic } from '../../core/topics.js';
import type { Copied, Fence, TableBus } from '../../outbox/table-bus.js';
import type { Parameter } from '../../postgres/sql.js';
import type { RabbitMqOptions } from '../rabbitmq/bus.js';
import { type RoutedMessage, routedMessageOf } from '../routed-message.js';
import { type Copy, storeCopies, type WakeOthers } from './copies.js';
import { type Queue, readQueues, revisionOfQueues } from './queues.js';

interface PostgresBusOptions extends Pick<RabbitMqOptions, 'encode' | 'onUnrouted'> {
  readonly database: Queryable;
  readonly namespace: string;
  /** True if the service publishes to RabbitMQ. This bus then only fills the queues of consumers that have not switched to RabbitMQ yet. */
  readonly isBesideBroker?: boolean;
}

/** The SQLSTATEs with which NOTIFY fails: its lock is taken, the role may not call it, or the server's queue is full. */
const failuresOfNotify = new Set([lockTimeout, '42501', '54000']);
const withoutNotifyMs = 60_000;

/** The bus in the tables of one database. It copies an event to the queue of each consumer whose patterns match, and consumers read those tables. */
export class PostgresBus implements TableBus {
  /** Called with the consumers that received messages. */
  onCopied: ((consumers: ReadonlySet<string>, hasWokenOthers: boolean) => void) | undefined;
  wakeOthers: WakeOthers | undefined;
  private readonly exchange: string;
  private known: { readonly revision: string | undefined; readonly queues: readonly Queue[] } | undefined;
  /** After NOTIFY has failed, statements leave it out until this time, by the clock of `performance.now()`. */
  private mayNotifyAt = 0;

  constructor(readonly options: PostgresBusOptions) {
    this.exchange = `${options.namespace}.events`;
  }

  /** SQL: the revision of the queues. The relay reads it with each page of the log, so it knows every queue that is older than an event. */
  readonly revision = (parameter: Parameter): string => revisionOfQueues(this.options.namespace, parameter);

  /**
   * Copies events to their queues, in one statement with the caller's fence (see `Fence`). If `encode` refuses an event, the
   * later events of its subject are refused too. `fenceOf` learns whether any was refused, because the relay must not move its checkpoint
   * past such an event. Beside a broker, no statement is sent unless a queue needs a copy.
   *
   * Resolves with one of:
   * - one entry per event, in their order: its refusal, or the ids of the queues that received it. This is the usual case.
   * - an empty array, if this bus runs beside a broker and has no queues to fill.
   * - undefined, if the fence has failed, so that nothing was stored.
   */
  async copy(
    events: readonly CloudEvent[],
    revision?: string,
    fenceOf?: (hasNoRefusals: boolean) => Fence,
  ): Promise<readonly Copied[] | undefined> {
    const { isBesideBroker = false, encode, onUnrouted } = this.options;
    const queues = (await this.queuesAt(revision)).filter(({ hasBroker }) => !(isBesideBroker && hasBroker));
    if (isBesideBroker && queues.length === 0) return [];
    const refusalsBySubject = new Map<string, RefusedEvent>();
    const copiesAndRefusals = events.map((event) => {
      const message = refusalsBySubject.get(event.subject) ?? routedMessageOf(event, this.exchange, encode);
      if (!(message instanceof RefusedEvent)) return { event, message, queues: this.matching(queues, message) };
      refusalsBySubject.set(event.subject, message);
      return message;
    });
    const copies = copiesAndRefusals.filter(
      (entry): entry is Exclude<typeof entry, RefusedEvent> => !(entry instanceof RefusedEvent),
    );
    const needsStatement = !isBesideBroker || copies.some((copy) => copy.queues.length > 0);
    if (needsStatement && !(await this.storeAndAnnounce(copies, fenceOf?.(refusalsBySubject.size === 0)))) return undefined;
    if (!isBesideBroker) for (const copy of copies) if (copy.queues.length === 0) onUnrouted?.(copy.event);
    return copiesAndRefusals.map((entry) => (entry instanceof RefusedEvent ? entry : entry.queues.map(({ id }) => id)));
  }

  /** Adds messages to the queues that the caller has chosen. */
  async store(copies: readonly Copy[]): Promise<void> {
    if (copies.length > 0) await this.storeAndAnnounce(copies);
  }

  /** Without a revision, it always asks the database. */
  private async queuesAt(revision?: string): Promise<readonly Queue[]> {
    if (revision !== undefined && revision === this.known?.revision) return this.known.queues;
    const queues = await readQueues(this.options.database, this.options.namespace);
    if (revision !== undefined) this.known = { revision, queues };
    return queues;
  }

  private matching(queues: readonly Queue[], { envelope: { exchange, routingKey } }: RoutedMessage): readonly Queue[] {
    if (exchange !== this.exchange) return [];
    return queues.filter(({ patterns }) => patterns.some((pattern) => matchesTopic(pattern, routingKey)));
  }

  /** Resolves with false if the fence has failed. A failed NOTIFY undoes the whole statement, which is then repeated without NOTIFY. */
  private async storeAndAnnounce(copies: readonly Copy[], fence?: Fence): Promise<boolean> {
    const wake = performance.now() >= this.mayNotifyAt ? this.wakeOthers : undefined;
    try {
      if (!(await storeCopies(this.options.database, copies, fence, wake))) return false;
    } catch (error) {
      if (!wake || !failuresOfNotify.has(sqlStateOf(error))) throw error;
      this.mayNotifyAt = performance.now() + withoutNotifyMs;
      return this.storeAndAnnounce(copies, fence);
    }
    const consumers = new Set(copies.flatMap(({ queues }) => queues.map(({ consumer }) => consumer)));
    if (consumers.size > 0) this.onCopied?.(consumers, wake !== undefined);
    return true;
  }
}
