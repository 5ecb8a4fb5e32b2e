// The record of one consumer: the published events that its inbox lacks, and where each of them was last seen. verdict.ts decides which are
// lost. A console of 0.7.0 can share the stored record, and does not write the optional fields.
import type { Checkpoint } from '@ordermill/eventing/internal';

/** All times are in milliseconds since 1970. */
export interface MissingEvents {
  /** How far each publisher's log has been compared with the inbox. */
  readonly cursors: Readonly<Record<string, Checkpoint>>;
  readonly entries: readonly Entry[];
  /** The time of the last conclusive check, which keeps a console of 0.7.0 from judging again at once. */
  readonly judgedAt: number;
  /** For each recent check, the messages in retry queues plus those that instances did not list. The verdict uses `samples` instead. */
  readonly unseen: readonly number[];
  /** What the recent conclusive checks have counted, oldest first. */
  readonly samples?: readonly Sample[];
  /** Every message that was in the consumer's queue at this time has been delivered. */
  readonly deliveredUntil?: number;
  /** Identifies the instances' lists of returned messages, as the last check found them. See watch.ts. */
  readonly lists?: string;
  /** When a check last compared the entries with those lists. */
  readonly watchedAt?: number;
  /** Before this time, an instance may have returned a message without a check noticing it. */
  readonly disturbedAt?: number;
  /** The length of the dead-letter queue when the console last tried to read it, and how many of its letters it could not read. */
  readonly letters: { readonly length: number; readonly unread: number };
  /** By publisher. See log-witnesses.ts. */
  readonly witnesses: Readonly<Record<string, Witnesses>>;
}

export interface Sample {
  readonly at: number;
  readonly deliveredUntil: number;
  /** The messages that waited for a slot. */
  readonly waiting: number;
  /** The retry queues that were not empty. */
  readonly retries: readonly { readonly delay: number; readonly count: number }[];
  /** The messages that instances held beyond those that they listed. */
  readonly unlisted: number;
  /** The length of the dead-letter queue on RabbitMQ. */
  readonly deadLetters: number;
}

/** An event is stored by its position, not by its id or subject, so a record has no personal data. */
export interface Entry {
  readonly publisher: string;
  readonly position: string;
  /** The event's time, in milliseconds since 1970. */
  readonly time: number;
  /** A `dead letter` is on RabbitMQ. A `suspect` was found nowhere, but not yet often enough to be `lost`. */
  readonly state: 'in flight' | 'stored' | 'dead letter' | 'suspect' | 'lost' | 'resent';
  /** How many conclusive checks have found it in this state, up to `maxChecks`. For a suspect, they count once it has left the queue. */
  readonly checks: number;
  /** When it entered its current state, or was last listed as returned. */
  readonly since?: number;
  /**
   * Whether the event was queued again after its first delivery. `never`: the instances' lists show that it was not. `unknown`: the lists have a gap.
   * `yes`: it was retried, stored, dead-lettered or reported as lost, and so may arrive out of order. See watch.ts.
   */
  readonly returned?: 'never' | 'unknown' | 'yes';
}

export interface Witnesses {
  /** The positions of handled events in the publisher's log, by event id. Null if the log lacks the event. */
  readonly positions: Readonly<Record<string, string | null>>;
  /** When the publisher last started, in milliseconds since 1970. */
  readonly startedAt: number;
  /** An operator has accepted that the log lacks events from before this time. */
  readonly acceptedAt: number;
}

export const nothingMissing: MissingEvents = {
  cursors: {},
  entries: [],
  judgedAt: 0,
  unseen: [],
  letters: { length: 0, unread: 0 },
  witnesses: {},
};

/**
 * Queues, instances and tables cannot be read at the same instant, so one check can miss an event that is moving between them. Six checks
 * also outlast the time in which RabbitMQ takes its messages back from a frozen instance.
 */
export const checksUntilLost = 6;

export const maxChecks = 2 * checksUntilLost;

/** The comparison waits while a record has this many entries, which limits its memory and the work of a check. */
export const maxEntries = 50_000;

export interface Sighting {
  /** `stored` means in the consumer's database, as a job or a dead letter. `returned` means that an instance has just given it back to RabbitMQ. */
  readonly place: 'in flight' | 'stored' | 'returned' | 'nowhere';
  /** Whether its first delivery is over, if there was one. */
  readonly hasLeftQueue: boolean;
  /** A check is conclusive only if the consumer is attached, and every instance says which messages it has. */
  readonly isConclusive: boolean;
  /** Whether the publisher is replaying events to the consumer, or has only just done so. */
  readonly isReplaying: boolean;
}

export const afterSighting = (entry: Entry, { place, hasLeftQueue, isConclusive, isReplaying }: Sighting): Entry => {
  if (place === 'returned' && entry.state !== 'dead letter') return { ...withState(entry, 'suspect'), returned: 'yes' };
  const state = place === 'in flight' || place === 'stored' ? place : stateWhenNotFound(entry, isReplaying);
  if (state !== entry.state) return withState(entry, state);
  if (state === 'suspect' && !hasLeftQueue) return { ...entry, checks: 0 };
  return isConclusive ? { ...entry, checks: Math.min(entry.checks + 1, maxChecks) } : entry;
};

const stateWhenNotFound = ({ state }: Entry, isReplaying: boolean): Entry['state'] => {
  if (state === 'resent') return isReplaying ? 'resent' : 'lost';
  return state === 'lost' || state === 'dead letter' ? state : 'suspect';
};

export const afterReadingLetters = (entry: Entry, isLetter: boolean): Entry => {
  if (isLetter && entry.state !== 'stored') return withState(entry, 'dead letter');
  return entry.state === 'dead letter' ? withState(entry, 'suspect') : entry;
};

const withState = (entry: Entry, state: Entry['state']): Entry => {
  const changed = { ...entry, state, checks: 0, since: Date.now() };
  return state === 'suspect' || state === 'in flight' ? changed : { ...changed, returned: 'yes' };
};

/** Gives some entries of a record another state. */
export const markEntries = (missing: MissingEvents, chosen: readonly Entry[], state: Entry['state']): MissingEvents => {
  const keys = new Set(chosen.map(keyOf));
  return { ...missing, entries: missing.entries.map((entry) => (keys.has(keyOf(entry)) ? withState(entry, state) : entry)) };
};

export const keyOf = ({ publisher, position }: Pick<Entry, 'publisher' | 'position'>): string => `${publisher} ${position}`;

/** A loss stays a problem until the events have arrived, not only until they were sent again. */
export const isLost = ({ state }: Entry): boolean => state === 'lost' || state === 'resent';
