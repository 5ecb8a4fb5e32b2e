import { adviseCommand } from '../core/advice.js';
import { damaged } from './schema-errors.js';
import { type Execute, schemaVersions } from './schema.js';
import { functionStatements, readStatements } from './sql-functions.js';

interface SchemaObject {
  readonly kind: 'table' | 'type' | 'function' | 'trigger';
  readonly name: string;
}

/** Such as `table eventing.inbox` or `trigger check_positions`. */
const describe = ({ kind, name }: SchemaObject): string => `${kind} ${name}`;

/** This release works without them, so that the next release can drop them. */
const unused = [
  'table eventing.lanes',
  'function eventing.claim_from_lanes',
  'function eventing.forward_lane',
  'trigger forward_lane',
  'function eventing.keep_refused',
  'trigger keep_refused',
];

/** Rejects when a schema of the newest version, or of a newer one, lacks a table, a type, a function or a trigger. */
export const checkSchema = async (run: Execute, version: number): Promise<void> =>
  throwIfDamaged(version, await findMissing(run));

/** Like `checkSchema`, with the result of `findMissing`. */
export const throwIfDamaged = (version: number, missing: readonly SchemaObject[]): void => {
  const names = missing.map(describe).join(', ');
  if (canRestore(version, missing))
    throw new Error(
      `The schema eventing is damaged: it lacks ${names}. To restore what is missing, run: ${adviseCommand('migrate')}`,
    );
  if (missing.length > 0) throw damaged(`it lacks ${names}`);
};

/** The tables, types, functions and triggers of the newest version that the database lacks. */
export const findMissing = async (run: Execute): Promise<readonly SchemaObject[]> => {
  const existing = await run<SchemaObject>({
    text: `with own as (select oid from pg_catalog.pg_namespace where nspname = 'eventing')
           select case relkind when 'c' then 'type' else 'table' end as kind, 'eventing.' || relname::text as name
           from pg_catalog.pg_class join own on own.oid = relnamespace
           union all
           select 'function' as kind, 'eventing.' || proname::text as name from pg_catalog.pg_proc join own on own.oid = pronamespace
           union all
           select 'trigger' as kind, tgname::text as name
           from pg_catalog.pg_trigger join pg_catalog.pg_class on pg_class.oid = tgrelid join own on own.oid = relnamespace`,
  });
  const expected = [...schemaVersions.flat(), ...functionStatements()].flatMap((text) => objectCreatedBy(text) ?? []);
  const missing = new Map(expected.map((object) => [describe(object), object]));
  for (const name of [...existing.map(describe), ...unused]) missing.delete(name);
  return [...missing.values()];
};

/** Functions and triggers hold no data, so they can be created again, unless the schema is newer than this release knows. */
export const canRestore = (version: number, missing: readonly SchemaObject[]): boolean =>
  version === schemaVersions.length &&
  missing.length > 0 &&
  missing.every(({ kind }) => kind === 'function' || kind === 'trigger');

export const statementsToRestore = (missing: readonly SchemaObject[]): readonly string[] => {
  const triggers = schemaVersions.flat().filter((text) => {
    const created = objectCreatedBy(text);
    return created?.kind === 'trigger' && missing.some(({ kind, name }) => kind === 'trigger' && name === created.name);
  });
  const locks = triggers.flatMap((text) => / on (eventing\.\w+)/.exec(text)?.[1] ?? []).map(lockTable);
  return [...functionStatements(), ...locks, ...triggers, ...readStatements('hand-over.sql')];
};

const objectCreatedBy = (statement: string): SchemaObject | undefined => {
  const [, kind, name] =
    /^create (?:or replace |constraint )?(table|type|function|trigger) (?:if not exists )?([\w.]+)/.exec(statement) ?? [];
  return name ? { kind: kind as SchemaObject['kind'], name } : undefined;
};

/**
 * Locks a table as the migrations do. Every writer waits behind a request for this lock. So while a long transaction
 * or a dump uses the table, the request is withdrawn and repeated, for about 40 seconds. No request waits longer than the session's own
 * `lock_timeout`, because writers with the same limit would fail behind it.
 */
const lockTable = (table: string): string => `do $$
    declare
      usual text := current_setting('lock_timeout');
      most integer := (select nullif(setting::integer, 0) from pg_settings where name = 'lock_timeout');
      ms integer;
    begin
      foreach ms in array array[250, 500, 1000, 2000, 4000, 8000, 8000, 8000] loop
        begin
          perform set_config('lock_timeout', least(ms, most)::text, true);
          lock table ${table};
          perform set_config('lock_timeout', usual, true);
          return;
        exception when lock_not_available or deadlock_detected then
          perform pg_sleep(1);
        end;
      end loop;
      raise 'The migration cannot lock ${table}, because a long transaction or a dump uses it. Try again when that has ended.'
        using errcode = 'lock_not_available';
    end $$`;
