import { messageOf } from '@ordermill/eventing/internal';
import type { ServiceDatabase } from '../database/service-database.js';
import type { Broker } from '../queues/broker.js';
import { InProcessBroker } from '../queues/in-process.js';
import { RabbitMqBroker } from '../rabbitmq/broker.js';
import { Comparison } from './comparison.js';
import { ConsumerView } from './consumer-view.js';
import { KeptEvents } from './kept-events.js';
import { checkWitnesses, listMissing, type PermanentLog, readPermanentLog } from './log-witnesses.js';
import { checksUntilLost, type MissingEvents } from './missing-events.js';
import { MissingEventsStore } from './missing-events-store.js';
import { type Publisher, reaches, readPublisher, readSubscription } from './subscription.js';

interface LossCheckerOptions {
  readonly databases: readonly ServiceDatabase[];
  readonly broker: Broker | undefined;
  /** See `Application`. */
  readonly keepsLog?: ((service: string) => boolean) | undefined;
  readonly namespace: string;
  readonly readOnly?: boolean | undefined;
  /** The time between two checks. A shorter time than the default is safe only for a system that is idle. */
  readonly intervalMs?: number;
}

/** What a check needs to know of a service as a publisher. */
interface Source {
  readonly publisher: Publisher | undefined;
  readonly log: PermanentLog | undefined;
}

const defaultIntervalMs = 20_000;

/** Checks all consumers for lost events in the background, and stores what each of them lacks. */
export class LossChecker {
  /** By service: why its checks fail, and how many in a row have failed. */
  failures: ReadonlyMap<string, { readonly reason: string; readonly checks: number }> = new Map();
  private readonly stores = new Map<string, MissingEventsStore>();
  private readonly kept = new KeptEvents();
  private readonly intervalMs: number;
  private timer: NodeJS.Timeout | undefined;
  private checking: Promise<void> | undefined;

  constructor(readonly options: LossCheckerOptions) {
    this.intervalMs = options.intervalMs ?? defaultIntervalMs;
  }

  start(): void {
    this.timer ??= setInterval(() => void this.check(), this.intervalMs).unref();
  }

  /** A check that is running ends when the databases are closed. */
  stop(): void {
    clearInterval(this.timer);
  }

  /** Checks every consumer once, or joins the check that is running. Never rejects: see `failures`. */
  check(): Promise<void> {
    this.checking ??= this.checkAll().finally(() => {
      this.checking = undefined;
    });
    return this.checking;
  }

  /** Whether so many checks of a service have failed that a loss could have gone unnoticed. */
  isFailing(service: string): boolean {
    return (this.failures.get(service)?.checks ?? 0) >= checksUntilLost;
  }

  async storesOf(database: ServiceDatabase): Promise<readonly MissingEventsStore[]> {
    return (await database.consumers()).map(({ consumer }) => {
      const store = this.stores.get(consumer) ?? new MissingEventsStore(database, consumer, this.options.readOnly ?? false);
      this.stores.set(consumer, store);
      return store;
    });
  }

  /** A failure of one database or consumer must not hide the losses of the others. */
  private async checkAll(): Promise<void> {
    const failures = new Map<string, { reason: string; checks: number }>();
    const noteFailure =
      ({ service }: ServiceDatabase) =>
      (error: unknown): never[] => {
        failures.set(service, { reason: messageOf(error), checks: (this.failures.get(service)?.checks ?? 0) + 1 });
        return [];
      };
    const { databases } = this.options;
    const sources = (
      await Promise.all(databases.map((database) => this.readSource(database).catch(noteFailure(database))))
    ).flat();
    const checkService = async (database: ServiceDatabase): Promise<void> => {
      const running = new Set((await database.instances()).flatMap(({ consumers }) => Object.keys(consumers)));
      for (const store of await this.storesOf(database)) {
        await this.checkLogs(store, sources).catch(noteFailure(database));
        await this.checkInbox(store, sources, running.has(store.consumer)).catch(noteFailure(database));
      }
    };
    const readable = databases.filter(({ service }) => !failures.has(service));
    await Promise.all(readable.map((database) => checkService(database).catch(noteFailure(database))));
    this.failures = failures;
  }

  private async readSource(database: ServiceDatabase): Promise<Source> {
    const { service } = database;
    const publisher = await readPublisher(database, this.options.namespace);
    const log = this.options.keepsLog?.(service) ? await readPermanentLog(database) : undefined;
    return { publisher, log };
  }

  /** Checks that the consumer's inbox has every event that was published to it. If another console saves the record first, its result counts. */
  private async checkInbox(store: MissingEventsStore, sources: readonly Source[], isRunning: boolean): Promise<void> {
    const subscription = await readSubscription(store.database, store.consumer, this.options.namespace);
    if (!subscription) return;
    const usesRabbitMq = subscription.transport === 'rabbitmq';
    const broker = usesRabbitMq && this.options.broker instanceof RabbitMqBroker ? this.options.broker : undefined;
    if (usesRabbitMq && !broker) return;
    // A stopped consumer on RabbitMQ still gets bookmarks, so that the check can follow it through its backlog later.
    if (!usesRabbitMq && !isRunning) return;

    const isOneProcess = this.options.broker instanceof InProcessBroker;
    const publishers = sources
      .flatMap(({ publisher }) => publisher ?? [])
      .filter((each) => reaches(each, subscription, isOneProcess));
    // Consoles skip a record that was just checked, so one that can read no publisher must not save it and make another console skip its check.
    if (publishers.length === 0) return;
    const loaded = await store.load();
    const comparison = new Comparison(new ConsumerView(subscription, publishers, broker), loaded.account, this.intervalMs);
    const missing = await comparison.run();
    if (!(await store.save(loaded, missing)) || this.options.readOnly) return;
    for (const { database } of publishers)
      if (!this.options.keepsLog?.(database.service)) await this.kept.keep(database, subscription, missing.entries);
  }

  /** Checks that the publishers' logs still have the newest events that the consumer has handled. */
  private async checkLogs(store: MissingEventsStore, sources: readonly Source[]): Promise<void> {
    const logs = sources.flatMap(({ log }) => log ?? []).filter(({ database }) => database !== store.database);
    if (logs.length === 0) return;
    const loaded = await store.load();
    let { account: missing } = loaded;
    for (const log of logs) {
      const { service } = log.database;
      const previous = missing.witnesses[service];
      const witnesses = await checkWitnesses(store, log, previous);
      // If witnesses have gone or come back, the publisher has another database. Its positions mean other events, so the comparison starts again.
      if (listMissing(witnesses).length !== listMissing(previous).length) missing = withoutPublisher(missing, service);
      missing = { ...missing, witnesses: { ...missing.witnesses, [service]: witnesses } };
    }
    await store.save(loaded, missing);
  }
}

const withoutPublisher = (missing: MissingEvents, service: string): MissingEvents => {
  const { [service]: _cursor, ...cursors } = missing.cursors;
  const { [service]: _trail, ...trails } = missing.trails ?? {};
  return { ...missing, cursors, trails, entries: missing.entries.filter(({ publisher }) => publisher !== service) };
};
