// A console of 0.8.0 can share a consumer's record during an update. These are the fields that only it uses, and that its types have released.
export interface EarlierRecord {
  /** No longer used, but a console of 0.8.0 needs this list to exist. */
  readonly unseen: readonly number[];
  readonly samples?: readonly Sample[];
  readonly deliveredUntil?: number;
  readonly lists?: string;
  readonly watchedAt?: number;
}

export interface EarlierEntry {
  readonly returned?: 'never' | 'unknown' | 'yes';
}

interface Sample extends Readonly<Record<'at' | 'deliveredUntil' | 'waiting' | 'unlisted' | 'deadLetters', number>> {
  readonly retries: readonly { readonly delay: number; readonly count: number }[];
}

/**
 * If a record has `samples` or `lists`, a console of 0.8.0 has checked it last. Instances of 0.8.0 may have run then, and they do not record
 * their retries, so the record is marked as having unrecorded retries until now.
 */
export const takeOverRecord = <Stored extends EarlierRecord>({ samples, lists, ...record }: Stored) =>
  samples === undefined && lists === undefined ? record : { ...record, unrecordedUntil: 'now' as const };
