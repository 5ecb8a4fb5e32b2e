import { type EventKey, findCheckpointBefore, readEventKeys, readPublishedKeys } from '@ordermill/eventing/internal';
import type { RabbitMqBroker } from '../rabbitmq/broker.js';
import {
  type MissingEvents,
  afterReadingLetters,
  afterSighting,
  checksUntilLost,
  type Entry,
  isLost,
  keyOf,
  markEntries,
  maxEntries,
  type Sighting,
} from './missing-events.js';
import { findBeginning, isExpected, isRemembered, type Publisher, type Subscription } from './subscription.js';
import { addSample, countRetries, findNewLosses, findUndecided } from './verdict.js';
import { continueWatch, isWatchedFromStart, type Lists, readLists } from './watch.js';
import { findLastDelivery, keepUnhandled, readTraffic, searchTables, type Traffic } from './whereabouts.js';

interface ComparisonOptions {
  readonly subscription: Subscription;
  /** The publishers that reach the consumer and can be read now. The entries of all others stay as they are. */
  readonly publishers: readonly Publisher[];
  /** Undefined for a consumer that does not use RabbitMQ. */
  readonly broker: RabbitMqBroker | undefined;
  /** The time between two checks of one console. */
  readonly intervalMs: number;
}

/** What one check has read of the broker and the instances. */
interface Check extends Pick<Sighting, 'isConclusive'> {
  readonly traffic: Traffic;
  readonly lists: Lists;
}

/** With more waiting messages than this, a check that cannot be conclusive is not worth its load on the database. */
const maxWaiting = 1_000;
/** Events that wait in a table are safe from the broker. So a record forgets those beyond this number, and a backlog there cannot fill it. */
const maxStored = 10_000;
/** How long one check reads the log of one publisher. The next check continues there. */
const maxReadMs = 5_000;

/** One check of one consumer: the logs of its publishers minus its inbox. */
export class Comparison {
  /** The event ids of the entries that this check has looked for, by `keyOf`. */
  private readonly eventIds = new Map<string, string>();

  constructor(private readonly options: ComparisonOptions) {}

  /** Adds new events last, because the length of the queue says nothing about events that were published after it was read. */
  async run(stored: MissingEvents): Promise<MissingEvents> {
    const { subscription, publishers, broker, intervalMs } = this.options;
    const lists = await readLists(subscription);
    let missing = continueWatch(stored, lists, publishers);
    if (missing.entries.length > 0) {
      const traffic = await readTraffic(subscription, broker);
      // Several consoles must not judge much sooner than one.
      const isDue = Math.abs(traffic.at - (missing.samples?.at(-1)?.at ?? 0)) >= 0.75 * intervalMs;
      const isConclusive = isDue && traffic.isAttached && lists.isKnown;
      if (!isConclusive && traffic.waiting > maxWaiting) return stored;
      missing = await this.judgeEntries(missing, { traffic, lists, isConclusive });
    }
    for (const publisher of publishers) missing = await this.addNewEvents(missing, publisher, lists);
    // The record of a consumer that lacks nothing does not change by itself, so an idle system writes nothing.
    return missing.entries.length > 0 ? { ...missing, watchedAt: lists.readAt } : { ...missing, samples: [] };
  }

  private async judgeEntries(stored: MissingEvents, check: Check): Promise<MissingEvents> {
    const { publishers, intervalMs } = this.options;
    const { traffic, lists } = check;
    let missing = traffic.isEmpty ? { ...stored, deliveredUntil: traffic.at } : stored;
    for (const publisher of publishers) missing = await this.lookForEntries(missing, publisher, check);
    // A console that reads none of the publishers must not use up the turn of one that does.
    if (!check.isConclusive || this.eventIds.size === 0) return missing;

    const { at, waiting, retries, deadLetters } = traffic;
    const { unlisted } = lists;
    const { deliveredUntil = 0 } = missing;
    missing = addSample(missing, { at, waiting, retries, deadLetters, unlisted, deliveredUntil }, intervalMs);
    const unseen = [...missing.unseen, countRetries(traffic) + unlisted].slice(-checksUntilLost);
    missing = { ...missing, judgedAt: at, unseen };
    // Each read counts as a delivery of every dead letter, so the queue is read only before an alarm, or if letters may have left it.
    const isAlarmNear =
      this.findLosses(missing).length > 0 ||
      (findUndecided(missing).length > 0 && traffic.deadLetters !== missing.letters.length);
    if (isAlarmNear || haveLettersChanged(missing, traffic)) missing = await this.lookInDeadLetters(missing, traffic);
    return markEntries(missing, this.findLosses(missing), 'lost');
  }

  /** Leaves out the entries of publishers that are down, because they may have been handled since they were last looked for. */
  private findLosses(missing: MissingEvents): readonly Entry[] {
    const entries = missing.entries.filter((entry) => this.eventIds.has(keyOf(entry)));
    return findNewLosses({ ...missing, entries }, this.options.intervalMs);
  }

  /** Removes the entries that were handled or dropped, or can no longer be judged, and notes where the others are. */
  private async lookForEntries(
    stored: MissingEvents,
    publisher: Publisher,
    { lists, isConclusive }: Check,
  ): Promise<MissingEvents> {
    const { subscription } = this.options;
    const { database } = publisher;
    const own = new Map(
      stored.entries.filter((entry) => entry.publisher === database.service).map((entry) => [entry.position, entry]),
    );
    if (own.size === 0) return stored;

    const logged = await readEventKeys(database, database.service, [...own.keys()]);
    // A deploy that changes a route does not end a loss that was already reported.
    const lost = new Set([...own.values()].filter(isLost).map(({ position }) => position));
    const expected = logged.filter((event) =>
      lost.has(event.position) ? isRemembered(event, subscription) : isExpected(event, publisher, subscription),
    );
    const unhandled = await keepUnhandled(subscription, expected);
    const handled = without(expected, unhandled);
    const missing = await this.noteDeliveries(stored, publisher, handled);
    const entries = missing.entries.filter((entry) => entry.publisher !== database.service);
    if (unhandled.length === 0) return { ...missing, entries };

    const tables = await searchTables(subscription, publisher, unhandled);
    const isReplaying = lost.size > 0 && (await isSendingAgain(publisher, subscription));
    // A retry does not show how far the consumer has come.
    const head = handled.find(({ position }) => own.get(position)?.returned !== 'yes');
    const overtaken = head && findOvertaken(expected, head);
    let storedCount = 0;
    for (const event of unhandled) {
      const { position, id, time } = event;
      const entry = own.get(position);
      // After a restore of the publisher, the position can belong to another event.
      if (entry?.time !== time || tables.dropped.has(position)) continue;
      const place = tables.stored.has(position) ? 'stored' : findInLists(id, lists);
      if (place === 'stored') storedCount += 1;
      if (place === 'stored' && storedCount > maxStored) continue;

      // If no handled event shows the consumer's progress, the earlier answer stays: a suspect has checks only once it has left the queue.
      const isOvertaken = overtaken ? overtaken.has(position) : entry.checks > 0;
      const hasLeftQueue = isOvertaken || (entry.since ?? Infinity) < (missing.deliveredUntil ?? 0);
      this.eventIds.set(keyOf(entry), id);
      entries.push(afterSighting(entry, { place, hasLeftQueue, isConclusive, isReplaying }));
    }
    return { ...missing, entries };
  }

  /** The queue delivers in order. So once an event is handled, every message that was queued before the event was appended has been delivered too. */
  private async noteDeliveries(
    missing: MissingEvents,
    publisher: Publisher,
    handled: readonly EventKey[],
  ): Promise<MissingEvents> {
    if (missing.entries.length === 0) return missing;
    const appendedAt = await findLastDelivery(this.options.subscription, handled);
    return { ...missing, deliveredUntil: Math.max(missing.deliveredUntil ?? 0, appendedAt - publisher.clockOffsetMs) };
  }

  private async lookInDeadLetters(missing: MissingEvents, { deadLetters: length }: Traffic): Promise<MissingEvents> {
    const { broker, subscription } = this.options;
    // It also reads a queue that looks empty, because another console's read hides the letters for a moment.
    const letterIds = await broker?.deadLetters.readEventIds(subscription.consumer);
    // An entry whose publisher is down becomes a suspect, and is looked for again later.
    const isLetter = (entry: Entry): boolean => letterIds?.has(this.eventIds.get(keyOf(entry)) ?? '') === true;
    const entries = missing.entries.map((entry) => afterReadingLetters(entry, isLetter(entry)));
    return { ...missing, entries, letters: { length, unread: letterIds ? 0 : length } };
  }

  private async addNewEvents(stored: MissingEvents, publisher: Publisher, lists: Lists): Promise<MissingEvents> {
    let missing = stored;
    const { subscription } = this.options;
    const { database } = publisher;
    const { service } = database;
    const patterns = subscription.bindings.map(({ pattern }) => pattern);
    const entries = new Map(missing.entries.map((entry) => [keyOf(entry), entry]));
    let cursor = Object.hasOwn(missing.cursors, service) ? missing.cursors[service] : undefined;
    cursor ??= await findCheckpointBefore(database, findBeginning(publisher, subscription));
    // Events that follow one that still waits have not been delivered either, however late they are found.
    const newest = missing.entries.findLast((entry) => entry.publisher === service);
    const isBehindBacklog = newest?.returned === 'never' && newest.checks === 0;

    const deadline = performance.now() + maxReadMs;
    while (entries.size < maxEntries && performance.now() < deadline) {
      const page = await readPublishedKeys(database, { service, patterns, after: cursor });
      const expected = page.events.filter((event) => isExpected(event, publisher, subscription));
      const unhandled = await keepUnhandled(subscription, expected);
      missing = await this.noteDeliveries(missing, publisher, without(expected, unhandled));
      for (const event of unhandled) {
        const { position, id, time } = event;
        let returned: Entry['returned'] = 'unknown';
        if (lists.returned.has(id)) returned = 'yes';
        else if (isBehindBacklog || isWatchedFromStart(event, publisher, missing, lists)) returned = 'never';
        const entry: Entry = { publisher: service, position, time, state: 'suspect', checks: 0, since: Date.now(), returned };
        entries.set(keyOf(entry), entry);
      }
      cursor = page.reached;
      if (!cursor.next) break;
    }
    return { ...missing, entries: [...entries.values()], cursors: { ...missing.cursors, [service]: cursor } };
  }
}

const without = (events: readonly EventKey[], others: readonly EventKey[]): readonly EventKey[] => {
  const excluded = new Set(others);
  return events.filter((event) => !excluded.has(event));
};

const findInLists = (eventId: string, { returned, inFlight }: Lists): Sighting['place'] => {
  if (returned.has(eventId)) return 'returned';
  return inFlight.has(eventId) ? 'in flight' : 'nowhere';
};

/**
 * The positions of the events that were published before `head`, the oldest event that the consumer has just handled. The relay follows the order
 * of commits, so the events of a transaction that overlaps with the head's may still be in the queue. The events of a transaction share their
 * `appendedAt`.
 */
const findOvertaken = (events: readonly EventKey[], head: EventKey): ReadonlySet<string> => {
  const index = events.indexOf(head);
  const overlapping = new Set(events.slice(index).map(({ appendedAt }) => appendedAt));
  const earlier = events
    .slice(0, index)
    .filter(({ appendedAt }) => appendedAt === head.appendedAt || !overlapping.has(appendedAt));
  return new Set(earlier.map(({ position }) => position));
};

const haveLettersChanged = (missing: MissingEvents, { deadLetters }: Traffic): boolean => {
  const reliesOnLetters =
    missing.letters.unread > 0 || missing.entries.some((entry) => entry.state === 'dead letter' || isLost(entry));
  return reliesOnLetters && deadLetters !== missing.letters.length;
};

/** The events of a replay that has just ended get two minutes to arrive, before they can be resent again. */
const isSendingAgain = async ({ database }: Publisher, { consumer }: Subscription): Promise<boolean> => {
  const rows = await database.query({
    text: `select 1 from eventing.replays where service = $1 and consumer = $2
           and (outcome is null or (outcome = 'done' and finished_at > now() - interval '2 minutes')) limit 1`,
    values: [database.service, consumer],
  });
  return rows.length > 0;
};
