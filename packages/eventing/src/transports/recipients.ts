import type { Queryable } from '../core/database-client.js';
import type { CloudEvent } from '../core/event.js';
import type { EventBus } from '../core/ports.js';
import { matchesTopic } from '../core/topics.js';
import { InvalidValue } from '../core/validation.js';
import { isUnclaimed } from '../postgres/claim-loop.js';
import { firstJobs } from '../postgres/stored-messages.js';
import type { PostgresBus } from './postgres/bus.js';
import type { RoutedMessage } from './routed-message.js';

// The way to one consumer, for replays. It is the way that new events take, so an ordered consumer gets both in one order.

/** What a database knows of a consumer. */
export interface Recipient {
  /** `SERVICE` or `SERVICE.NAME`. */
  readonly consumer: string;
  readonly namespace: string;
  readonly patterns: readonly string[];
  readonly exchange: string | null;
  readonly inboxMs: number | null;
  /** Its queue in this database. */
  readonly queue: { readonly ordered: boolean; readonly hasBroker: boolean } | null;
}

/** The consumers that have run with this database, or have a queue in it. By default all. */
export const listRecipients = async (database: Queryable, only?: string): Promise<readonly Recipient[]> => {
  const rows = await database.query<{ recipient: string }>({
    text: `select json_build_object('consumer', consumer, 'namespace', coalesce(consumers.namespace, queues.namespace),
               'patterns', coalesce(nullif(consumers.patterns, '[]'), to_jsonb(queues.patterns), '[]'), 'exchange', exchange, 'inboxMs', inbox_ms,
               'queue', case when queues.id is not null then json_build_object('ordered', queues.ordered, 'hasBroker', has_broker) end
             )::text as recipient
           from eventing.consumers full join eventing.queues using (consumer)
           where consumer = coalesce($1::text, consumer) order by consumer limit 5000`,
    values: [only ?? null],
  });
  return rows.map(({ recipient }) => JSON.parse(recipient) as Recipient);
};

export const unknownConsumer = (name: string, known: readonly Recipient[]): InvalidValue => {
  const names = known.slice(0, 50).map(({ consumer }) => consumer);
  return new InvalidValue(
    `to: there is no consumer "${name}" that gets events of this service. Start it first. Consumers of this database: ${names.join(', ') || 'none'}`,
  );
};

/** Throws InvalidValue unless a pattern matches the type or the routing key. */
export const checkHandlers = (consumer: string, patterns: readonly string[], type: string, routingKey = type): void => {
  if (patterns.some((pattern) => matchesTopic(pattern, type) || matchesTopic(pattern, routingKey))) return;
  throw new InvalidValue(`types: ${consumer} has no handler for "${type}". It receives: ${patterns.join(', ') || 'no events'}`);
};

export interface Addressed {
  readonly event: CloudEvent;
  readonly message: RoutedMessage;
}

export interface Route {
  /** Messages that wait for a free place, as far as this process can see them. */
  readonly waiting: number;
  /** Undefined when they are not known here. */
  readonly patterns: readonly string[] | undefined;
  /** Each promise resolves when its message is stored, or in process when it is handled. `again`: they may have been sent before. */
  send(messages: readonly Addressed[], again: boolean): readonly Promise<void>[];
}

/** A service's ways to send. */
export interface Sender {
  readonly database: Queryable;
  readonly namespace: string;
  readonly bus: EventBus;
  /** Fills the queues in the database. It can be `bus` itself. */
  readonly tables?: PostgresBus | undefined;
}

/**
 * Looks at the queue of a consumer. Without one, it resolves with whether the database knows the consumer. `unconfirmed` counts the
 * caller's own messages: in process, those that the consumer has taken ahead are in no queue.
 */
export const findRoute = async (
  { database, namespace, bus, tables }: Sender,
  consumer: string,
  unconfirmed: number,
): Promise<Route | 'absent' | 'unknown'> => {
  const recipient = (await listRecipients(database, consumer)).find((one) => one.namespace === namespace);
  const queue = recipient?.queue;
  if (tables && queue && (bus === tables || !queue.hasBroker)) {
    const send: Route['send'] = (messages) => {
      const storing = tables.store(messages.map((one) => ({ ...one, queues: [{ consumer, ordered: queue.ordered }] })));
      return messages.map(() => storing);
    };
    return { waiting: await countStored(database, consumer), patterns: recipient.patterns, send };
  }
  const direct = await bus.findQueue?.(consumer);
  if (!direct) return recipient && bus !== tables ? 'absent' : 'unknown';
  const stored = recipient ? await countStored(database, consumer) : 0;
  return {
    waiting: stored + Math.max(direct.waiting, unconfirmed - (direct.delayed ?? 0)),
    patterns: recipient?.patterns ?? direct.patterns,
    send: (messages, again) => messages.map(({ event, message }) => direct.send(message, event.subject, again)),
  };
};

/** Counts the first few thousand messages of the tables that are due and have no place. */
const countStored = async (database: Queryable, consumer: string): Promise<number> => {
  const [row] = await database.query<{ waiting: number | string }>({
    text: `select ((select count(*) from ${firstJobs(`consumer = $1::text and due <= now() and ${isUnclaimed}`, 2_000)}) + (
             select coalesce(sum(events), 0) from (
               select tail - head + (claim is null)::integer as events from eventing.held_subjects
               where consumer = $1::text and error is null and (claim is not null or due <= now()) limit 2000) held))::float8 as waiting`,
    values: [consumer],
  });
  return Number(row?.waiting ?? 0);
};
