// RabbitMQ does not say which messages its consumers hold, so the console could not tell a slow handler from a lost event. Each instance therefore
// lists them with its heartbeat. The list is stored in the JSON column `schedules`, under a key that is no consumer's name, because adding
// a column would lock the table during an update.
import type { Queryable } from '../core/database-client.js';
import type { Returned } from '../core/ports.js';
import { heartbeatMs, isAlive } from '../postgres/instances.js';

const key = 'status: in flight';
const maxListed = 5_000;

export interface InFlight {
  readonly ids: readonly string[];
  /** How many more messages there are. */
  readonly unlisted: number;
  /** One list for each instance. Undefined if an instance has missed a heartbeat, or runs a release before 0.8.0. */
  readonly returned?: readonly Returned[] | undefined;
}

/** The messages of one consumer in one instance. */
export interface ConsumerMessages {
  readonly ids: readonly string[];
  readonly returned: Returned | undefined;
}

/** Other programs can send any id, and jsonb rejects NUL and half of a surrogate pair. */
const isStorable = (id: string): boolean => !/[\0\p{Cs}]/u.test(id);

/** `messages` are by consumer. */
export const describeInFlight = (messages: ReadonlyMap<string, ConsumerMessages>): object => {
  const lists = [...messages].map(([consumer, { ids: all, returned }]): [string, InFlight] => {
    const ids = all.filter(isStorable).slice(0, maxListed);
    const list = { ids, unlisted: all.length - ids.length };
    return [consumer, { ...list, returned: returned && [{ ...returned, ids: returned.ids.filter(isStorable) }] }];
  });
  return lists.length === 0 ? {} : { [key]: Object.fromEntries(lists) };
};

/** Undefined if a running instance of the consumer lists nothing, as releases before schema version 9 do. */
export const readInFlight = async (database: Queryable, consumer: string): Promise<InFlight | undefined> => {
  const rows = await database.query<{ list: string | null; isLate: boolean }>({
    text: `select (schedules -> '${key}' -> $1::text)::text as list, seen_at < now() - interval '${1.5 * heartbeatMs} milliseconds' as "isLate"
           from eventing.instances where consumers -> $1::text <> '[]' and ${isAlive} order by id`,
    values: [consumer],
  });
  const lists = rows.flatMap(({ list }) => (list === null ? [] : [JSON.parse(list) as InFlight]));
  if (lists.length === 0 || lists.length < rows.length) return undefined;
  const returned = lists.flatMap((list) => list.returned ?? []);
  const isComplete = returned.length === rows.length && !rows.some(({ isLate }) => isLate);
  return {
    ids: lists.flatMap(({ ids }) => ids),
    unlisted: lists.reduce((sum, { unlisted }) => sum + unlisted, 0),
    returned: isComplete ? returned : undefined,
  };
};
