import { randomUUID } from 'node:crypto';
import type { Queryable } from '../core/database-client.js';
import type { Problem } from '../core/ports.js';
import type { ServiceLog } from '../outbox/log.js';
import { bindQueues, markQueues, type QueueDefinition } from '../transports/postgres/queues.js';

export interface PresenceOptions {
  readonly log: Pick<ServiceLog, 'database' | 'service'>;
  readonly namespace: string;
  /** The name of this instance, which its relay has as a leader. */
  readonly id: string;
  /** `own`: the caller brings its bus, as the shop does. Such an instance only shows that it runs. */
  readonly transport: 'process' | 'postgres' | 'rabbitmq' | 'own';
  readonly consumers: readonly (QueueDefinition & {
    readonly exchange?: string | undefined;
    readonly schedules?: readonly string[] | undefined;
  })[];
  /** Queues of other services. */
  readonly subscribers?: readonly QueueDefinition[] | undefined;
  /** Whether the broker routes events to all consumers. */
  readonly isBound: () => boolean;
  readonly onError: (error: unknown) => void;
}

export interface Instance {
  readonly service: string;
  readonly process: string;
  readonly transport: PresenceOptions['transport'];
  /** Patterns by consumer. */
  readonly consumers: Readonly<Record<string, readonly string[]>>;
  readonly isLeader: boolean;
}

const beatMs = 10_000;
/** SQL: an instance that has missed three beats has ended. */
export const isAlive = `seen_at > now() - interval '${3 * beatMs} milliseconds'`;
const thisProcess = randomUUID();

/** Tells the other instances that this one runs, and keeps the subscriptions of its consumers in the database. */
export class Presence {
  /** The ids of its consumers' queues in the database. */
  queues: ReadonlyMap<string, string> = new Map();
  private timer: NodeJS.Timeout | undefined;
  private beating: Promise<void> | undefined;

  constructor(private readonly options: PresenceOptions) {}

  /** Resolves when every publisher on PostgreSQL fills the queues of the consumers. */
  async begin(): Promise<void> {
    const { log, namespace, transport, subscribers = [] } = this.options;
    if (transport === 'own') return;
    await this.beat(true);
    await bindQueues(log.database, subscribers, { namespace, hasBroker: false, isStart: false });
  }

  start(): void {
    const beat = (): void =>
      void (this.beating ??= this.beat(false)
        .catch(this.options.onError)
        .then(() => (this.beating = undefined)));
    this.timer ??= setInterval(beat, beatMs).unref();
    if (this.options.transport === 'rabbitmq' || this.options.transport === 'own') beat();
  }

  /** Never rejects. A row that stays expires. */
  async drain(): Promise<void> {
    const { log, id } = this.options;
    clearInterval(this.timer);
    await this.beating;
    await Promise.allSettled([log.database.query({ text: 'delete from eventing.instances where id = $1::text', values: [id] })]);
  }

  private async beat(isStart: boolean): Promise<void> {
    const { log, namespace, id, transport, consumers, isBound } = this.options;
    const { database, service } = log;
    const patterns = Object.fromEntries(consumers.map(({ consumer, patterns: own }) => [consumer, own]));
    const schedules = Object.fromEntries(consumers.map(({ consumer, schedules: names = [] }) => [consumer, names]));
    const [row] = await database.query<{ on_postgres: number | string }>({
      text: `with seen as (
               insert into eventing.instances (id, service, namespace, process, transport, consumers, schedules)
               values ($1::text, $2::text, $3::text, $4::text, $5::text, $6::text::jsonb, $7::text::jsonb)
               on conflict (id) do update set seen_at = now()),
             expired as (
               delete from eventing.instances where id in (
                 select id from eventing.instances where id <> $1::text and not ${isAlive} for update skip locked))
             select count(*)::integer as on_postgres from eventing.instances
             where service = $2::text and transport = 'postgres' and ${isAlive}`,
      values: [id, service, namespace, thisProcess, transport, JSON.stringify(patterns), JSON.stringify(schedules)],
    });
    const queues = consumers.filter(
      ({ patterns: own, exchange = `${namespace}.events` }) => own.length > 0 && exchange === `${namespace}.events`,
    );
    if (transport === 'process' || transport === 'own' || queues.length === 0) return;
    await bindQueues(database, queues, { namespace, hasBroker: transport === 'rabbitmq', isStart });
    // While instances of both kinds run, publishers fill the tables, which all of them read.
    const hasChanged = isBound() && Number(row?.on_postgres) === 0;
    const names = queues.map(({ consumer }) => consumer);
    this.queues = await markQueues(database, names, transport === 'postgres' ? false : hasChanged || undefined);
  }
}

/** The instances that run in a namespace, or in any. */
export const readInstances = async (database: Queryable, namespace?: string): Promise<readonly Instance[]> => {
  const rows = await database.query<{ instance: string }>({
    text: `select json_build_object('service', service, 'process', process, 'transport', transport, 'consumers', consumers,
             'isLeader', exists (select from eventing.relays where service = instances.service and leader = instances.id))::text as instance
           from eventing.instances where namespace = coalesce($1::text, namespace) and ${isAlive} limit 1000`,
    values: [namespace ?? null],
  });
  return rows.map(({ instance }) => JSON.parse(instance) as Instance);
};

/** Without a broker, events reach only the handlers of the process that publishes them. Takes the instances of one service. */
export const problemsWithoutBroker = (instances: readonly Instance[]): readonly Problem[] => {
  const leader = instances.find(({ isLeader }) => isLeader);
  if (leader?.transport !== 'process') return [];
  const handlersOf = ({ consumers }: Instance): readonly string[] =>
    Object.entries(consumers).flatMap(([consumer, patterns]) => patterns.map((pattern) => `${pattern} in ${consumer}`));
  const present = new Set(instances.filter(({ process }) => process === leader.process).flatMap(handlersOf));
  const missing = new Set(instances.flatMap(handlersOf).filter((handler) => !present.has(handler)));
  if (missing.size === 0) return [];
  const message = `The process that publishes for ${leader.service} has no broker, so its events miss these handlers of other processes: ${[...missing].slice(0, 10).join(', ')}. Set broker: 'postgres' in all of them.`;
  return [{ code: 'handler_missing', message }];
};
