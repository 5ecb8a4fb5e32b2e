// Each instance lists the messages that it has given back to RabbitMQ within the last minute. If the checks have read these lists without a gap since
// an event was published, and none of them named the event, then it is in no retry queue.
import { type EventKey, readInFlight } from '@ordermill/eventing/internal';
import type { MissingEvents, Entry } from './missing-events.js';
import type { Publisher, Subscription } from './subscription.js';

/** A list covers 60 seconds, and can be 15 seconds old when it is read. */
const maxGapMs = 45_000;

/** What the instances of a consumer say about their messages. */
export interface Lists {
  readonly readAt: number;
  /** Whether every instance says which messages it has. */
  readonly isKnown: boolean;
  readonly inFlight: ReadonlySet<string>;
  readonly unlisted: number;
  readonly returned: ReadonlySet<string>;
  /** Changes when an instance starts or stops, or when its list overflows. Undefined if a list is missing. */
  readonly identity: string | undefined;
}

export const readLists = async ({ database, consumer, transport, startedAt }: Subscription): Promise<Lists> => {
  const readAt = Date.now();
  // The other transports give nothing back, because they keep an event in the database until it is handled.
  const found = transport === 'rabbitmq' ? await readInFlight(database, consumer) : { ids: [], unlisted: 0, returned: [] };
  return {
    readAt,
    isKnown: found !== undefined,
    inFlight: new Set(found?.ids),
    unlisted: found?.unlisted ?? 0,
    returned: new Set(found?.returned?.flatMap(({ ids }) => ids)),
    // The time of the last start reveals an instance that came and went between two checks.
    identity: found?.returned && [startedAt, ...found.returned.map(({ listId }) => listId)].join(),
  };
};

/**
 * Notes which events may have been returned unnoticed: all of them after a gap in the lists, and those whose publisher does not answer, because
 * this check cannot compare them with the lists.
 */
export const continueWatch = (
  missing: MissingEvents,
  { readAt, identity }: Lists,
  publishers: readonly Publisher[],
): MissingEvents => {
  const hasGap = missing.entries.length > 0 && readAt - (missing.watchedAt ?? 0) > maxGapMs;
  const isDisturbed = hasGap || identity === undefined || identity !== missing.lists;
  const readable = new Set(publishers.map(({ database }) => database.service));
  const entries = missing.entries.map((entry): Entry => {
    const { since = readAt, returned = 'unknown', state, checks } = entry;
    // An instance cannot return an event that had left the queue, and that no instance held, two checks ago.
    const wasGone = state === 'suspect' && checks >= 2;
    const isUncertain = returned === 'never' && !wasGone && (isDisturbed || !readable.has(entry.publisher));
    return { ...entry, since, returned: isUncertain ? 'unknown' : returned };
  });
  return isDisturbed ? { ...missing, entries, lists: identity ?? '', disturbedAt: readAt } : { ...missing, entries };
};

/** Whether the lists cover the whole life of an event that a check has only just found. */
export const isWatchedFromStart = (event: EventKey, publisher: Publisher, missing: MissingEvents, { readAt }: Lists): boolean => {
  const { disturbedAt = 0 } = missing;
  return event.appendedAt - publisher.clockOffsetMs > Math.max(disturbedAt, readAt - maxGapMs);
};
