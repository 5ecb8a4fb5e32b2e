// The record of one consumer: how far the check has followed it, and the events up to there that its inbox lacks.
import type { Checkpoint, LogMark } from '@ordermill/eventing/internal';

/** All times are in milliseconds since 1970, by the clock of the consumer's database. */
export interface MissingEvents extends Partial<Progress> {
  /** How far each publisher's log has been compared with the inbox. */
  readonly cursors: Readonly<Record<string, Checkpoint>>;
  readonly entries: readonly Entry[];
  /** The time of the last check that changed the record. */
  readonly judgedAt: number;
  /** The length of the dead-letter queue when the console last tried to read it, and how many of its letters it could not identify. */
  readonly letters: { readonly length: number; readonly unread: number };
  /** By publisher. See log-witnesses.ts. */
  readonly witnesses: Readonly<Record<string, Witnesses>>;
}

/** What the checks have learned of the consumer. A record of 0.8.0 lacks these fields. */
export interface Progress {
  readonly trails: Readonly<Record<string, Trail>>;
  /** The consumer has received everything that was in its queue at this time. */
  readonly passedAt: number;
  /** The last time that an instance came, went, reconnected or requeued, so that any message may have returned to the queue. */
  readonly disturbedAt: number;
  /** Until this time, retries may have gone unrecorded. It is `now` while they still do, and `unknown` before the first check. */
  readonly unrecordedUntil: number | 'now' | 'unknown';
  /** Stands for the instances and their connections at the last check. When it changes, `disturbedAt` is set. */
  readonly epoch: string;
  readonly lastStartAt: number;
  /** The inbox has been searched for the consumer's progress up to this time. */
  readonly handledUntil: number;
}

export const noProgress: Progress = {
  trails: {},
  passedAt: 0,
  disturbedAt: 0,
  unrecordedUntil: 'unknown',
  epoch: '',
  lastStartAt: 0,
  handledUntil: 0,
};

/** How far the consumer has come with the events of one publisher. See log-follower.ts. */
export interface Trail {
  /** The bookmarks that the cursor has not reached, oldest first. */
  readonly bookmarks: readonly Bookmark[];
  /** The highest position that the consumer was seen to handle. */
  readonly furthest: string;
  /** The rows of eventing.retries that were due up to this time have been compared with the inbox. */
  readonly retriesReadUntil: number;
}

/** At the time `at`, the broker had confirmed all events of the log up to `mark`. */
export interface Bookmark {
  readonly at: number;
  readonly mark: LogMark;
}

/** An event is stored by its position, not by its id or subject, so a record has no personal data. */
export interface Entry {
  readonly publisher: string;
  readonly position: string;
  /** The event's time. */
  readonly time: number;
  /** A `suspect` was found nowhere, but is not yet proven to be `lost`. A `stored` event is in a table, and a `dead letter` is on RabbitMQ. */
  readonly state: 'in flight' | 'stored' | 'dead letter' | 'suspect' | 'lost' | 'resent';
  /** How many checks in a row have found it in the same place. For a suspect, how many have found it to be gone. */
  readonly checks: number;
  /** When it entered its state. For a new suspect, a time by which it had been published. */
  readonly since?: number;
  /** For a suspect, how many checks in a row have found that it should have arrived by now. */
  readonly overdueChecks?: number;
  /** Why such a suspect could not be proven lost. findings.ts has a sentence for each reason. */
  readonly doubt?: Doubt;
}

export type Doubt = 'overtaken' | 'hidden retry' | 'unrecorded retry' | 'unidentified messages';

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
  letters: { length: 0, unread: 0 },
  witnesses: {},
};

/**
 * Queues, instances and tables cannot be read at the same instant, so one check can miss an event that is moving between them. Six checks
 * also outlast the time in which RabbitMQ takes its messages back from a frozen instance.
 */
export const checksUntilLost = 6;

/** Four minutes, which is longer than RabbitMQ hides a retry. */
export const checksUntilWarning = 12;

/** The check reads no further while a record has this many entries, which limits its memory and its work. */
export const maxEntries = 50_000;

export const keyOf = ({ publisher, position }: Pick<Entry, 'publisher' | 'position'>): string => `${publisher} ${position}`;

/** A loss stays a problem until the events have arrived, not only until they were sent again. */
export const isLost = ({ state }: Entry): boolean => state === 'lost' || state === 'resent';
