import { toRecords, upsertRows } from '@ordermill/eventing/internal';
import pg from 'pg';
import type { EntityMetadata } from 'typeorm';
import { findLostColumns } from './lost-columns.js';
import type { RebuildConnection } from './rebuild-connection.js';
import { type Difference, listDifferences, listGrantees, type Stage } from './table-differences.js';
import { readTableParts, type TablePart } from './table-parts.js';

// While `lockLive` waits for its lock, all new queries on the table wait behind it.
const maxLockWaitMs = 100;

/** A check constraint that marks our copies. We discard a copy without the mark, because other roles may be able to read it. */
const unfinished = 'ordermill_unfinished';

const missingRight = '42501';

/**
 * A copy of the table of a view, filled by a rebuild until it replaces the live table. It replaces that table only if the catalog shows no
 * difference between them, so whatever a team or its host has set on the table is either kept or refused.
 */
export class ShadowTable {
  readonly live: string;
  readonly name: string;

  constructor(
    private readonly client: RebuildConnection,
    private readonly view: EntityMetadata,
    private readonly formerColumns: readonly string[] = [],
  ) {
    const schema = view.schema === undefined ? '' : `${pg.escapeIdentifier(view.schema)}.`;
    this.live = schema + pg.escapeIdentifier(view.tableName);
    this.name = schema + pg.escapeIdentifier(`${view.tableName}_rebuild`);
  }

  /** Creates an empty copy that only its owner can read. Rejects if the swap would lose something. Needs a transaction. */
  async create(): Promise<void> {
    const original = await this.readReplaceable();
    await this.refuseLostColumns();
    const method = findTable(original)?.properties['relam'] as string | null | undefined;
    await this.drop();
    await this.client.query(`create table ${this.name} (like ${this.live} including all) ${method ? `using ${method}` : ''}`);
    await this.copyProperties(original, 'start');

    // A rehearsal of the swap finds out what this role cannot copy, before any work is done.
    await this.client.query('savepoint rehearsal');
    await this.copyProperties(original, 'swap');
    const lost = await this.compareWith(original);
    if (lost.length > 0) throw this.refuse(lost);
    await this.client.query('rollback to savepoint rehearsal');

    await this.hide();
    await this.client.query(`alter table ${this.name} add constraint ${unfinished} check (true)`);
  }

  async drop(): Promise<void> {
    await this.client.query(`drop table if exists ${this.name}`);
  }

  /** Whether the copy exists, is one of ours, and no migration has changed the live table since. */
  async fits(): Promise<boolean> {
    const copy = await readTableParts(this.client, this.name);
    const rest = copy.filter(({ name }) => name !== unfinished);
    if (rest.length === copy.length) return false;
    return listDifferences(await this.readReplaceable(), rest).every(({ fix }) => fix?.stage === 'swap');
  }

  async analyze(): Promise<void> {
    await this.client.query(`analyze ${this.name}`);
  }

  /** SQL that stores rows, with the value of its only parameter. */
  put(rows: readonly object[]): { readonly text: string; readonly value: string } {
    return { text: upsertRows(this.view, '$1::jsonb', this.name), value: JSON.stringify(toRecords(this.view, rows)) };
  }

  /** Locks the live table until the transaction ends; rejects with 55P03 when another transaction holds it for long. */
  async lockLive(): Promise<void> {
    await this.client.query(`set local lock_timeout = '${maxLockWaitMs}ms'`);
    await this.client.query(`lock table ${this.live} in access exclusive mode`);
    // GRANT and REVOKE ignore that lock. This statement changes no privilege, but it locks the catalog rows that they would update.
    await this.client.query(`revoke grant option for all on ${this.live} from public`);
  }

  /** Needs the lock of `lockLive`. */
  async replaceLive(): Promise<void> {
    const original = await this.readReplaceable();
    await this.client.query(`alter table ${this.name} drop constraint ${unfinished}`);
    await this.copyProperties(original, 'swap');
    const copy = await readTableParts(this.client, this.name);
    const changed = listDifferences(original, copy);
    if (changed.length > 0)
      throw new Error(`a migration has changed ${this.live} meanwhile (${listLabels(changed)}): rebuild it again`);
    // A column that was empty at the start may have been filled since.
    await this.refuseLostColumns();

    const renames = original
      .filter(({ kind }) => kind === 'table' || kind === 'index' || kind === 'statistics')
      .map(({ kind, key, name }) => `alter ${kind} ${copy.find((part) => part.key === key)?.identity} rename to ${name}`);
    await this.client.query([`drop table ${this.live}`, ...renames].join('; '));
  }

  /** Reads the live table. Rejects if other objects or subscribers depend on that very table. */
  private async readReplaceable(): Promise<readonly TablePart[]> {
    const parts = await readTableParts(this.client, this.live);
    const dependents = parts.filter(({ kind }) => kind === 'dependent');
    if (dependents.length > 0) throw this.refuse(dependents);

    const { rows } = await this.client.query<{ publications: string | null; slots: string | null }>(selectReplication, [
      this.live,
    ]);
    const { publications, slots } = rows[0] ?? {};
    if (publications && slots)
      throw new Error(
        `${this.live} is in the publication ${publications}, whose subscribers would miss the rebuilt rows. ` +
          `Take the table out of the publication, or drop the replication slot ${slots}`,
      );
    return parts;
  }

  private async refuseLostColumns(): Promise<void> {
    const known = [...this.view.columns.map(({ databaseName }) => databaseName), ...this.formerColumns];
    const lost = await findLostColumns(this.client, this.live, known);
    if (lost.length > 0)
      throw new Error(
        `${this.live} has columns that are not part of the view, and whose values a rebuild would lose: ${lost.join(', ')}. ` +
          'Move the values to a table of your own, and drop these columns',
      );
  }

  private async compareWith(original: readonly TablePart[]): Promise<readonly Difference[]> {
    return listDifferences(original, await readTableParts(this.client, this.name));
  }

  private async copyProperties(original: readonly TablePart[], stage: Stage): Promise<void> {
    for (const { label, fix } of await this.compareWith(original)) {
      if (fix?.stage !== stage) continue;
      try {
        await this.client.query(fix.statement);
      } catch (error) {
        if (!(error instanceof pg.DatabaseError && error.code === missingRight)) throw error;
        throw this.refuse([{ label: `${label} (${error.message})` }]);
      }
    }
  }

  /** Undoes default privileges. Row-level security, which the owner bypasses, also covers a later `grant … on all tables`. */
  private async hide(): Promise<void> {
    const table = findTable(await readTableParts(this.client, this.name));
    const others = table ? listGrantees(table).filter((role) => role !== table.properties['relowner']) : [];
    if (others.length > 0) await this.client.query(`revoke all on ${this.name} from ${others.join(', ')} cascade`);
    await this.client.query(`alter table ${this.name} enable row level security, no force row level security`);
  }

  private refuse(lost: readonly { readonly label: string }[]): Error {
    return new Error(`${this.live} has objects that a new table would lose: ${listLabels(lost)}`);
  }
}

const findTable = (parts: readonly TablePart[]): TablePart | undefined => parts.find(({ kind }) => kind === 'table');

const listLabels = (items: readonly { readonly label: string }[]): string => items.map(({ label }) => label).join(', ');

/** Every subscriber has a logical slot, but PostgreSQL does not record which publications a slot reads, so any slot of the database counts. */
const selectReplication = `
  select (select string_agg(pubname, ', ' order by pubname) from pg_publication_tables
          where format('%I.%I', schemaname, tablename) = (pg_identify_object('pg_class'::regclass, to_regclass($1), 0)).identity) as publications,
         (select string_agg(slot_name, ', ' order by slot_name) from pg_replication_slots where database = current_database()) as slots`;
