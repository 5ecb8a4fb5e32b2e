import type { Queryable } from '../../core/database-client.js';
import type { CloudEvent } from '../../core/event.js';
import { gathered } from '../../core/gathered.js';
import { EventBus, type Receiver, RefusedEvent, type Subscription } from '../../core/ports.js';
import { matchesTopic } from '../../core/topics.js';
import type { Parameter } from '../../outbox/log-mark.js';
import { readBacklogs } from '../../postgres/backlogs.js';
import { ClaimLoop } from '../../postgres/claim-loop.js';
import { type Job, Jobs } from '../../postgres/jobs.js';
import { TableQueue } from '../../postgres/table-queue.js';
import type { RabbitMqOptions } from '../rabbitmq/bus.js';
import { type RoutedMessage, routedMessageOf } from '../routed-message.js';
import { type Copy, type Fence, storeCopies } from './copies.js';
import { bindQueues, type Queue, readQueues, revisionOfQueues } from './queues.js';

interface PostgresBusOptions extends Pick<RabbitMqOptions, 'encode' | 'onUnrouted'> {
  readonly database: Queryable;
  readonly namespace: string;
  /** The service publishes to RabbitMQ. Then this fills only the queues of consumers that have not changed to it yet. */
  readonly isBesideBroker?: boolean;
  readonly onError: (error: unknown) => void;
}

/** For each event: why it cannot be published, or the ids of the queues that have got it. */
export type Copied = RefusedEvent | readonly string[];

/** The bus in the tables of one database. An event is copied to the queue of each consumer whose patterns match. */
export class PostgresBus extends EventBus {
  /** Called with the consumers that have got messages. */
  onCopied: ((consumers: ReadonlySet<string>) => void) | undefined;
  private readonly exchange: string;
  private known: { readonly revision: string | undefined; readonly queues: readonly Queue[] } | undefined;
  private readonly receivers = new Map<TableQueue<Job>, string>();
  private readonly loop: ClaimLoop;
  private isClosed = false;

  constructor(readonly options: PostgresBusOptions) {
    super();
    this.exchange = `${options.namespace}.events`;
    this.loop = new ClaimLoop(options.database, options.onError);
  }

  /** SQL. The relay reads it together with a page of the log, so it knows every queue that is older than an event. */
  readonly revision = (parameter: Parameter): string => revisionOfQueues(this.options.namespace, parameter);

  /**
   * Stores events in one transaction with an update of the caller. `fenceOf` learns whether an event is refused; later events of its subject are
   * then refused too. Resolves with undefined when the fence has failed. Beside a broker, it runs no statement while no queue needs a copy.
   */
  async copy(
    events: readonly CloudEvent[],
    revision?: string,
    fenceOf?: (isWhole: boolean) => Fence,
  ): Promise<readonly Copied[] | undefined> {
    const { database, isBesideBroker = false, encode, onUnrouted } = this.options;
    const queues = (await this.queuesAt(revision)).filter(({ hasBroker }) => !(isBesideBroker && hasBroker));
    if (isBesideBroker && queues.length === 0) return [];
    const refusals = new Map<string, RefusedEvent>();
    const routed = events.map((event) => {
      const message = refusals.get(event.subject) ?? routedMessageOf(event, this.exchange, encode);
      if (!(message instanceof RefusedEvent)) return { event, message, queues: this.matching(queues, message) };
      refusals.set(event.subject, message);
      return message;
    });
    const copies = routed.filter((copy): copy is Exclude<typeof copy, RefusedEvent> => !(copy instanceof RefusedEvent));
    const isNeeded = !isBesideBroker || copies.some((copy) => copy.queues.length > 0);
    if (isNeeded && !(await storeCopies(database, copies, fenceOf?.(refusals.size === 0)))) return undefined;
    this.announce(copies);
    if (!isBesideBroker) for (const copy of copies) if (copy.queues.length === 0) onUnrouted?.(copy.event);
    return routed.map((copy) => (copy instanceof RefusedEvent ? copy : copy.queues.map(({ id }) => id)));
  }

  override async publish(event: CloudEvent): Promise<void> {
    this.checkOpen();
    const copied = await this.copyOne(event);
    if (copied instanceof RefusedEvent) throw copied;
  }

  override async send(service: string, event: CloudEvent): Promise<void> {
    this.checkOpen();
    if (!(await this.sendOne({ service, event }))) throw noQueue(service);
  }

  /** Adds messages to the queues that the caller has chosen. */
  async store(copies: readonly Copy[]): Promise<void> {
    if (copies.length > 0) await storeCopies(this.options.database, copies);
    this.announce(copies);
  }

  override async waiting(service: string): Promise<number> {
    if (!(await this.queuesAt()).some(({ consumer }) => consumer === service)) throw noQueue(service);
    const [backlog] = await readBacklogs(this.options.database, [service]);
    return backlog?.waiting ?? 0;
  }

  /** Reads in batches. The consumers of a `Runtime` read their tables themselves, whatever their bus. */
  override async subscribe({ service: consumer, patterns, process, batchSize }: Subscription): Promise<Receiver> {
    const { database, namespace, onError } = this.options;
    this.checkOpen();
    await bindQueues(database, [{ consumer, patterns }], { namespace, hasBroker: false, isStart: true });
    const queue = new TableQueue(new Jobs(database, consumer), { loop: this.loop, process, capacity: () => batchSize, onError });
    this.receivers.set(queue, consumer);
    queue.start();
    return queue;
  }

  override async close(): Promise<void> {
    this.isClosed = true;
    await Promise.all([...this.receivers.keys()].map((queue) => queue.drain()));
  }

  private readonly copyOne = gathered(async (events: readonly CloudEvent[]) => (await this.copy(events)) ?? []);

  private readonly sendOne = gathered(async (sent: readonly { readonly service: string; readonly event: CloudEvent }[]) => {
    const queues = await this.queuesAt();
    const copies = sent.map(({ service, event }) => ({
      event,
      message: routedMessageOf(event, this.exchange) as RoutedMessage,
      queues: queues.filter(({ consumer }) => consumer === service),
    }));
    await this.store(copies);
    return copies.map((copy) => copy.queues.length > 0);
  });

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

  private announce(copies: readonly Copy[]): void {
    const consumers = new Set(copies.flatMap(({ queues }) => queues.map(({ consumer }) => consumer)));
    for (const [queue, consumer] of this.receivers) if (consumers.has(consumer)) queue.expect();
    if (consumers.size > 0) this.onCopied?.(consumers);
  }

  private checkOpen(): void {
    if (this.isClosed) throw new Error('the bus is closed');
  }
}

const noQueue = (service: string): Error => new Error(`${service} has no queue in this database`);
