import type { SystemProblem } from '@ordermill/contracts/library';
import { decodeEnvelope } from '@ordermill/eventing/internal';
import type { AppMiddleware } from '@ordermill/http-kit';
import type { AuditRow } from './database/audit-log.js';
import type { ServiceDatabase } from './database/service-database.js';
import type { DeadLetters } from './dead-letters/dead-letters.js';
import type { Cursor } from './http/paging.js';
import type { LossChecker } from './lost-events/loss-checker.js';
import type { Broker } from './queues/broker.js';

/** What the console reads. */
export interface Sources {
  readonly databases: readonly ServiceDatabase[];
  /** Undefined without RabbitMQ and without a bus in this process. */
  readonly broker: Broker | undefined;
  /** Where dead letters can be: the table, and the broker. */
  readonly letterStores: readonly DeadLetters[];
  /** Services delete the record of a handled message after this time. */
  readonly inboxMs: number;
}

export interface KnownEvent {
  readonly type: string;
  readonly source: string;
  readonly data: Readonly<Record<string, unknown>>;
}

/** What the console knows about services beyond their schema `eventing`. @ordermill/operations has it for Ordermill's own services. */
export interface Application {
  /** The subject that a short name stands for. */
  subjectOf(name: string): Promise<string | undefined>;
  /** The subjects of these events, as far as this database can look them up by id. */
  subjectsOf?(database: ServiceDatabase, eventIds: readonly string[]): Promise<readonly { id: string; subject: string }[]>;
  /** Actions of operators that a service records outside the audit log's table, newest first. */
  actionsOf?(database: ServiceDatabase, limit: number, after: Cursor | undefined): Promise<readonly AuditRow[]>;
  /** The order that these events are about. */
  orderIn(events: readonly KnownEvent[]): object | null;
  /** Services that receive a type, also if they have not recorded their consumers. */
  recipientsOf(type: string): readonly string[];
  isInternal(event: KnownEvent): boolean;
  /** Whether a consumer keeps its records of handled events for ever. */
  remembersAll(consumer: string): boolean;
  /** Whether a service never deletes its log, so that it must have every event that consumers have handled from it. */
  readonly keepsLog?: ((service: string) => boolean) | undefined;
  /**
   * Throws UnreadableMessage when the consumer cannot read an edited event, and a DomainError when the edit is forbidden. `patterns` are the
   * consumer's recorded subscriptions, which include handlers that the application does not know.
   */
  checkEdit(consumer: string, original: Uint8Array, edited: Uint8Array, patterns?: readonly string[]): void;
  /** Whether the timers of a service must not be cancelled, or run before their time. */
  protectsTimers(service: string): boolean;
  /** Whether every handler of a service has a timeout, so that a slow one needs no operator. */
  readonly limitsHandlers?: boolean;
  problemsOf(database: ServiceDatabase): Promise<readonly SystemProblem[]>;
}

/** Services of which nothing else is known. No name and no type is special. */
export const anyApplication: Application = {
  subjectOf: () => Promise.resolve(undefined),
  orderIn: () => null,
  recipientsOf: () => [],
  isInternal: () => false,
  remembersAll: () => false,
  checkEdit: (_consumer, _original, edited) => void decodeEnvelope({}, edited),
  protectsTimers: () => false,
  problemsOf: () => Promise.resolve([]),
};

/** Adds knowledge and routes to a console. `expectWritable` throws if the console is read-only; pass it to `mountGuarded`. */
export type Extend = (host: { readonly sources: Sources; readonly namespace: string; readonly expectWritable: () => void }) => {
  readonly application: Application;
  readonly routes: readonly AppMiddleware[];
  /** Called with the checker for lost events, which needs `application` first. */
  readonly onLossChecker?: (checker: LossChecker) => void;
  readonly close: () => void;
};

export const withoutExtension: Extend = () => ({ application: anyApplication, routes: [], close: () => undefined });
