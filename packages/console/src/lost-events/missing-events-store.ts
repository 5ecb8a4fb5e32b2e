import { randomUUID } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import { withoutAccess } from '../database/errors.js';
import type { ServiceDatabase } from '../database/service-database.js';
import { type Entry, type MissingEvents, nothingMissing } from './missing-events.js';

export interface Loaded {
  /** The consumer's record, which the column `account` holds. */
  readonly account: MissingEvents;
  /** The revision of the stored row from which the record stems, or null if there was no row. */
  readonly revision: string | null;
}

/**
 * Keeps the record of a consumer's missing events in the consumer's database, so that it outlasts the console and is restored together with the inbox. A console
 * that may only read continues from the stored record in memory, until another console stores a newer one.
 *
 * The entries of dead letters can be many and rarely change, so they have a row of their own, named `CONSUMER dead letters`.
 */
export class MissingEventsStore {
  private known: Loaded = { account: nothingMissing, revision: null };
  /** The JSON in the row of the dead letters. */
  private storedLetters: string | undefined;

  constructor(
    readonly database: ServiceDatabase,
    readonly consumer: string,
    private readonly readOnly: boolean,
  ) {}

  /** A record can be large, so the statement returns it only if its revision differs from the one in memory. */
  async load(): Promise<Loaded> {
    const { known } = this;
    const [row] = await this.database
      .query<{ revision: string; account: StoredRecord | null; letters: Entry[] | null }>({
        text: `select revision, case when revision is distinct from $2::uuid then account end as account, (
                 select account from eventing.consumer_accounts
                 where consumer = $1 || ' dead letters' and main.revision is distinct from $2::uuid) as letters
               from eventing.consumer_accounts main where consumer = $1`,
        values: [this.consumer, known.revision],
      })
      .catch(withoutAccess);
    const revision = row?.revision ?? null;
    // If this store saved a record during the query, that record is newer than the row.
    const wasSavedMeanwhile = this.known !== known;
    if (revision !== known.revision && !wasSavedMeanwhile) {
      const record = markUnrecordedRetries(row?.account ?? nothingMissing);
      this.known = { revision, account: { ...record, entries: [...(row?.letters ?? []), ...record.entries] } };
      this.storedLetters = row && JSON.stringify(row.letters ?? []);
    }
    return this.known;
  }

  /** Resolves with false, and saves nothing, if the record has changed since it was loaded. */
  async save(loaded: Loaded, account: MissingEvents): Promise<boolean> {
    if (isDeepStrictEqual(loaded.account, account)) return true;
    if (this.readOnly || !(await mayWriteAccounts(this.database))) {
      if (this.known !== loaded) return false;
      this.known = { ...loaded, account };
      return true;
    }
    const revision = randomUUID();
    const others = { ...account, entries: account.entries.filter((entry) => !isLetter(entry)) };
    const letters = JSON.stringify(account.entries.filter(isLetter));
    const saved = await this.database.query({
      text: `with saved as (
               insert into eventing.consumer_accounts (consumer, revision, account) values ($1, $2, $3)
               on conflict (consumer) do update set revision = excluded.revision, account = excluded.account
               where consumer_accounts.revision = $4 returning 1),
             letters as (
               insert into eventing.consumer_accounts select $1 || ' dead letters', $2, $5::json from saved where $5::json is not null
               on conflict (consumer) do update set revision = excluded.revision, account = excluded.account)
             select from saved`,
      values: [this.consumer, revision, JSON.stringify(others), loaded.revision, letters === this.storedLetters ? null : letters],
    });
    if (saved.length === 0) return false;
    this.known = { revision, account };
    this.storedLetters = letters;
    return true;
  }

  /** Applies a change to the newest record. */
  async update(change: (account: MissingEvents) => MissingEvents): Promise<void> {
    let loaded = await this.load();
    while (!(await this.save(loaded, change(loaded.account)))) loaded = await this.load();
  }
}

export const mayWriteAccounts = async (database: ServiceDatabase): Promise<boolean> => {
  const rows = await database.query({
    text: `select 1 from unnest(array['select', 'insert', 'update']) privilege
           having bool_and(has_table_privilege('eventing.consumer_accounts', privilege))
             and current_setting('transaction_read_only') = 'off'`,
  });
  return rows.length > 0;
};

const isLetter = ({ state }: Entry): boolean => state === 'dead letter';

type StoredRecord = MissingEvents & { readonly samples?: unknown; readonly lists?: unknown };

/**
 * A record with `samples` or `lists` was stored by release 0.8.0, whose instances did not record their retries. Such retries may still wait
 * in RabbitMQ, so the record is marked as having unrecorded retries until now.
 */
const markUnrecordedRetries = ({ samples, lists, ...record }: StoredRecord): MissingEvents =>
  samples === undefined && lists === undefined ? record : { ...record, unrecordedUntil: 'now' };
