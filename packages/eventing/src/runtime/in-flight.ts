// RabbitMQ does not say which messages its consumers hold, so the console could not tell a slow handler from a lost event. Each instance therefore
// lists them with its heartbeat. The list is stored in the JSON column `schedules`, under a key that is no consumer's name, because adding
// a column would lock the table during an update.
import type { Queryable } from '../core/database-client.js';
import { isAlive } from '../postgres/instances.js';

const key = 'status: in flight';
const maxListed = 5_000;

/** What the running instances of a consumer say about their messages. */
export interface InFlight {
  readonly ids: readonly string[];
  /** How many more messages there are. */
  readonly unlisted: number;
  /** Changes when an instance starts, ends, loses its connection or requeues a message. */
  readonly epoch?: string;
  /** Whether every instance has written its retries to eventing.retries. */
  readonly recordsRetries?: boolean;
}

/** The messages of one consumer in one instance. */
export interface ConsumerMessages {
  readonly ids: readonly string[];
  readonly requeues: number;
  readonly recordsRetries: boolean;
}

type StoredList = ConsumerMessages & Pick<InFlight, 'unlisted'>;

/** Other programs can send any id, and jsonb rejects NUL and half of a surrogate pair. */
const isStorable = (id: string): boolean => !/[\0\p{Cs}]/u.test(id);

/** Builds the entry for the column `schedules`. `messages` is keyed by consumer. */
export const describeInFlight = (messages: ReadonlyMap<string, ConsumerMessages>): object => {
  const lists = [...messages].map(([consumer, held]): [string, StoredList] => {
    const ids = held.ids.filter(isStorable).slice(0, maxListed);
    return [consumer, { ...held, ids, unlisted: held.ids.length - ids.length }];
  });
  return lists.length === 0 ? {} : { [key]: Object.fromEntries(lists) };
};

/** Undefined if no instance of the consumer runs, or if one lists nothing. */
export const readInFlight = async (database: Queryable, consumer: string): Promise<InFlight | undefined> => {
  const rows = await database.query<{ id: string; list: string | null }>({
    text: `select id, (schedules -> '${key}' -> $1::text)::text as list
           from eventing.instances where consumers -> $1::text <> '[]' and ${isAlive} order by id`,
    values: [consumer],
  });
  const lists = rows.flatMap(({ id, list }) => (list === null ? [] : [{ id, ...(JSON.parse(list) as StoredList) }]));
  if (lists.length === 0 || lists.length < rows.length) return undefined;
  return {
    ids: lists.flatMap(({ ids }) => ids),
    unlisted: lists.reduce((sum, { unlisted }) => sum + unlisted, 0),
    epoch: lists.map(({ id, requeues }) => `${id} ${requeues}`).join(),
    recordsRetries: lists.every(({ recordsRetries }) => recordsRetries),
  };
};
