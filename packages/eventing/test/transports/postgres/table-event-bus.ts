import { batched } from '../../../src/core/collections.js';
import type { Queryable } from '../../../src/core/database-client.js';
import type { CloudEvent } from '../../../src/core/event.js';
import { EventBus, RefusedEvent, type Subscription } from '../../../src/core/ports.js';
import { ClaimLoop } from '../../../src/queue/claim-loop.js';
import { countWaiting } from '../../../src/queue/counts.js';
import { eventsTable } from '../../../src/queue/events.js';
import { QueueReader } from '../../../src/queue/reader.js';
import { PostgresBus } from '../../../src/transports/postgres/bus.js';
import { bindQueues, readQueues } from '../../../src/transports/postgres/queues.js';
import { type RoutedMessage, routedMessageOf } from '../../../src/transports/routed-message.js';

/** Joins the writer and the reader of the queues in PostgreSQL, as the runtime does, so that the conformance suite can run on them. */
export class TableEventBus extends EventBus {
  private readonly tables: PostgresBus;
  private readonly loop: ClaimLoop;
  private readonly readers = new Map<QueueReader, string>();
  private isClosed = false;

  constructor(private readonly options: { database: Queryable; namespace: string; onError: (error: unknown) => void }) {
    super();
    this.tables = new PostgresBus(options);
    this.loop = new ClaimLoop(options.database, options.onError);
    this.tables.onCopied = (consumers) => {
      for (const [reader, consumer] of this.readers) if (consumers.has(consumer)) reader.expect();
    };
  }

  override async publish(event: CloudEvent) {
    this.checkOpen();
    const copied = await this.copy(event);
    if (copied instanceof RefusedEvent) throw copied;
  }

  override async send(service: string, event: CloudEvent) {
    this.checkOpen();
    const queue = await this.store({ service, event });
    if (!queue) throw new Error(`${service} has no queue`);
  }

  override async waiting(service: string) {
    const { database, namespace } = this.options;
    if (!(await readQueues(database, namespace)).some(({ consumer }) => consumer === service))
      throw new Error(`${service} has no queue`);
    return (await countWaiting(database, [service]))[0] ?? 0;
  }

  override async subscribe({ service: consumer, patterns, process, batchSize }: Subscription) {
    const { database, namespace, onError } = this.options;
    this.checkOpen();
    await bindQueues(database, [{ consumer, patterns }], { namespace, hasBroker: false, isOwn: true });
    const capacity = () => batchSize;
    const reader = new QueueReader({ database, table: eventsTable, consumer, loop: this.loop, process, capacity, onError });
    this.readers.set(reader, consumer);
    reader.start();
    const receiver = {
      attached: true,
      park: () => Promise.reject(new Error('A reader stores its own dead letters')),
      limit: () => undefined,
      problems: () => [],
      drain: () => {
        receiver.attached = false;
        return reader.drain();
      },
    };
    return receiver;
  }

  override async close() {
    this.isClosed = true;
    await Promise.all([...this.readers.keys()].map((reader) => reader.drain()));
  }

  private readonly copy = batched(async (events: readonly CloudEvent[]) => (await this.tables.copy(events)) ?? []);

  private readonly store = batched(async (sent: readonly { service: string; event: CloudEvent }[]) => {
    const { database, namespace } = this.options;
    const queues = await readQueues(database, namespace);
    const copies = sent.map(({ service, event }) => ({
      event,
      message: routedMessageOf(event, `${namespace}.events`) as RoutedMessage,
      queues: queues.filter(({ consumer }) => consumer === service),
    }));
    await this.tables.store(copies);
    return copies.map((copy) => copy.queues[0]);
  });

  private checkOpen() {
    if (this.isClosed) throw new Error('the bus is closed');
  }
}
