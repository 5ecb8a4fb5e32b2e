import { type DatabaseClient, readCommitted, type Statement } from '../core/database-client.js';
import { isError } from '../core/realms.js';
import { jobsSchema } from './jobs-schema.js';
import { functionStatements, readStatements } from './sql-functions.js';
import { version7 } from './version-7.js';

/** Runs one statement of an open transaction. */
export type Execute = <Row extends object>(statement: Statement) => Promise<Row[]>;

/** What operators did. Event-sourced services of earlier releases created this table too, and dropped it when they reverted. */
const createOperations = [
  `create table if not exists eventing.operations (
      id uuid primary key,
      at timestamptz not null,
      actor text not null,
      action text not null,
      letter_id text,
      event_id text,
      event_type text
    )`,
  'create index if not exists operations_at on eventing.operations (at, id)',
  'create index if not exists operations_event_id on eventing.operations (event_id)',
];

/**
 * Locks tables for a migration. Every writer waits behind a request for this lock. So while a long transaction
 * or a dump uses the last of the tables, the request is withdrawn and repeated, for about 40 seconds. No request waits longer than the session's own
 * `lock_timeout`, because writers with the same limit would fail behind it.
 */
const lockTables = (...tables: readonly string[]): string => `do $$
    declare
      usual text := current_setting('lock_timeout');
      most integer := (select nullif(setting::integer, 0) from pg_settings where name = 'lock_timeout');
      ms integer;
    begin
      foreach ms in array array[250, 500, 1000, 2000, 4000, 8000, 8000, 8000] loop
        begin
          perform set_config('lock_timeout', least(ms, most)::text, true);
          lock table ${tables.join(', ')};
          perform set_config('lock_timeout', usual, true);
          return;
        exception when lock_not_available or deadlock_detected then
          perform pg_sleep(1);
        end;
      end loop;
      raise 'The migration cannot lock ${tables.at(-1)}, because a long transaction or a dump uses it. Try again when that has ended.'
        using errcode = 'lock_not_available';
    end $$`;

/** The first key of the advisory locks that tie the transactions of handlers to their instance. It is part of schema version 6. */
export const instanceLock = 1_868_000_006;

/**
 * The statements of each version of the schema, oldest first. A version that was released never changes: add another.
 * Every table names the service of a row, because services may share a database.
 */
export const schemaVersions: readonly (readonly string[])[] = [
  [
    // The log is the outbox. `transaction_id` tells which snapshots show a row, see log-cursor.ts.
    `create table eventing.event_log (
      position bigint generated always as identity primary key,
      transaction_id xid8 not null default pg_current_xact_id(),
      service text not null,
      stream text,
      version integer,
      id text not null,
      type text not null,
      schema_version integer not null,
      subject text not null,
      time timestamptz not null,
      data jsonb not null,
      metadata jsonb not null,
      internal boolean not null default false,
      appended_at timestamptz not null default now(),
      constraint event_log_stream_version unique (stream, version)
    )`,
    'create index event_log_transaction on eventing.event_log (transaction_id, position)',
    'create index event_log_appended_at on eventing.event_log using brin (appended_at) with (autosummarize = on)',
    // Events without a stream are deleted after they were published.
    'create index event_log_expiring on eventing.event_log (appended_at) where stream is null',
    // The checkpoint of each service's relay, and the lease of the process that publishes.
    `create table eventing.relays (
      service text primary key,
      last pg_snapshot not null,
      next pg_snapshot not null,
      position bigint not null,
      leader text,
      leader_until timestamptz
    )`,
    `create table eventing.inbox (
      source text not null,
      id text not null,
      service text not null,
      handled_at timestamptz not null default now(),
      event_time timestamptz,
      tries integer,
      constraint inbox_message primary key (source, id, service)
    )`,
    'create index inbox_handled_at on eventing.inbox (handled_at)',
    `create table eventing.timers (
      key text not null,
      service text not null,
      id uuid not null,
      due timestamptz not null,
      type text not null,
      subject text not null,
      data jsonb,
      metadata jsonb not null,
      claimed_until timestamptz,
      rounds integer not null default 0,
      error text,
      constraint timers_key primary key (key, service)
    )`,
    'create index timers_due on eventing.timers (due)',
    'create index timers_subject on eventing.timers (subject)',
    `create table eventing.tries (
      body_hash text not null,
      service text not null,
      tries integer not null,
      last_at timestamptz not null default now(),
      constraint tries_body primary key (body_hash, service)
    )`,
    `create table eventing.dead_letters (
      id bigint generated always as identity primary key,
      letter_id uuid not null default gen_random_uuid() unique,
      service text not null,
      body bytea not null,
      type text,
      subject text,
      event_id text,
      reason text not null,
      error text not null,
      stack text not null,
      tries integer not null,
      first_failed_at timestamptz not null default now(),
      parked_at timestamptz not null default now()
    )`,
    'create index dead_letters_parked_at on eventing.dead_letters (parked_at, letter_id)',
  ],
  [
    ...createOperations,
    // Finds the events of an order that have no stream.
    'create index event_log_subject on eventing.event_log (subject) where stream is null',
    // The first version had an index without the service, so each service also read due timers of the others.
    'drop index if exists eventing.timers_due',
    'create index timers_due on eventing.timers (service, due)',
  ],
  [
    // In the order in which a running relay locks them.
    lockTables('eventing.relays', 'eventing.event_log'),
    // The consumers of each service, for operators. `consumer` is SERVICE or SERVICE.NAME, like `service` in inbox, tries and dead_letters.
    `create table eventing.consumers (
      consumer text primary key,
      service text not null,
      namespace text not null,
      patterns jsonb not null,
      delays jsonb not null,
      ordered boolean not null,
      exchange text,
      started_at timestamptz not null default now()
    )`,
    // One row for each consumer and 15 seconds. The row whose consumer is SERVICE has the figures of the relay.
    `create table eventing.samples (
      consumer text not null,
      at timestamptz not null,
      service text not null,
      pending integer not null,
      lag_seconds float8 not null,
      waiting integer,
      failed integer not null,
      dead_letters integer not null,
      unrouted integer not null,
      primary key (consumer, at)
    )`,
    'create index samples_at on eventing.samples (at)',
    // The queue of an ordered consumer, see queue/ordered.ts. A subject has a row while it has events, at the positions `head` to `tail`.
    `create table eventing.held_subjects (
      id uuid primary key default gen_random_uuid(),
      consumer text not null,
      source text not null,
      subject text not null,
      head bigint not null default 1,
      tail bigint not null,
      due timestamptz not null default now(),
      claim uuid,
      rounds integer not null default 0,
      error text,
      first_failed_at timestamptz,
      letter_id uuid,
      constraint held_subjects_key unique (consumer, source, subject)
    )`,
    'create index held_subjects_due on eventing.held_subjects (consumer, due)',
    'create index held_subjects_failed on eventing.held_subjects (consumer, letter_id) where error is not null',
    `create table eventing.held_events (
      subject_id uuid not null,
      position bigint not null,
      event_id text not null,
      type text not null,
      body bytea not null,
      envelope text not null,
      primary key (subject_id, position)
    )`,
    ...createOperations,
    'alter table eventing.operations alter column letter_id drop not null',
    // See log-mark.ts. Existing rows keep a null origin, and are not rewritten.
    'alter table eventing.relays add column marks jsonb',
    'alter table eventing.event_log add column origin timestamptz',
    'alter table eventing.event_log alter column origin set default pg_postmaster_start_time()',
    // The origin of cursors that clients got from earlier releases.
    'alter table eventing.schema_versions add column origin timestamptz default pg_postmaster_start_time()',
    // Logical replication does not copy sequences. So each session checks once, before its first event, that positions go on growing. In a
    // serializable transaction, reading the log conflicts with other writers: there it is enough that a relay has run on this server.
    `create function eventing.check_positions() returns trigger language plpgsql security definer set search_path = pg_catalog, pg_temp as $$
    declare
      newest bigint := (select max((marks #>> '{next,newest}')::bigint) from eventing.relays);
    begin
      if current_setting('transaction_isolation') <> 'serializable'
        or not exists (select from eventing.relays where (marks #>> '{next,origin}')::timestamptz = pg_postmaster_start_time()) then
        newest := greatest(newest, (select max(position) from eventing.event_log));
      end if;
      if newest > (select last_value - (not is_called)::integer from eventing.event_log_position_seq) then
        perform pg_advisory_xact_lock(1868000005);
        perform setval('eventing.event_log_position_seq', newest) from eventing.event_log_position_seq
        where newest > last_value - (not is_called)::integer;
      end if;
      perform set_config('eventing.positions', 'checked', false);
      return null;
    end $$`,
    `create trigger check_positions before insert on eventing.event_log for each statement
      when (current_setting('eventing.positions', true) is distinct from 'checked') execute function eventing.check_positions()`,
    // Subjects whose first unpublished event the broker has refused, and the positions of their events. See relay-refusals.ts.
    `create table eventing.refused_subjects (
      service text not null,
      subject text not null,
      error text not null,
      attempts integer not null,
      refused_at timestamptz not null default now(),
      due timestamptz not null,
      primary key (service, subject)
    )`,
    'create index refused_subjects_due on eventing.refused_subjects (service, due)',
    `create table eventing.refused_events (
      position bigint primary key,
      service text not null,
      subject text not null
    )`,
    'create index refused_events_subject on eventing.refused_events (service, subject, position)',
    // The checkpoint has passed refused events, so the retention of schema version 2 takes them for published.
    `create function eventing.keep_refused() returns trigger language plpgsql security definer set search_path = pg_catalog, pg_temp as $$
    begin
      if exists (select from eventing.refused_events where position = old.position) then return null; end if;
      return old;
    end $$`,
    'create trigger keep_refused before delete on eventing.event_log for each row execute function eventing.keep_refused()',
  ],
  [
    // Subscriptions to the events of this database, see transports/postgres/queues.ts. Not in eventing.consumers, which version 3 overwrites.
    `create table eventing.queues (
      consumer text primary key,
      id uuid not null default gen_random_uuid(),
      namespace text not null,
      patterns text[] not null,
      ordered boolean not null,
      has_broker boolean not null,
      revision uuid not null default gen_random_uuid()
    )`,
    // Messages that wait for one consumer, see queue/events.ts. A claim changes no column of an index.
    `create table eventing.jobs (
      id uuid primary key default gen_random_uuid(),
      consumer text not null,
      due timestamptz not null default now(),
      claim uuid,
      claimed_until timestamptz,
      rounds integer not null default 0,
      error text,
      first_failed_at timestamptz,
      postponed text,
      event_id text not null,
      type text not null,
      subject text not null,
      body bytea not null,
      envelope text not null,
      service text,
      key text
    )`,
    'create index jobs_due on eventing.jobs (consumer, due, id) where key is null',
    // Timers of named consumers, see queue/timers.ts.
    'create unique index jobs_key on eventing.jobs (key, service) where key is not null',
    'create index jobs_timers_due on eventing.jobs (consumer, due, id) where key is not null',
    'create index jobs_timers_subject on eventing.jobs (subject) where key is not null',
    // For journeys, see queue/timers.ts.
    `create table eventing.fired_timers (
      subject text not null,
      id uuid not null,
      consumer text not null,
      key text not null,
      type text not null,
      fired_at timestamptz not null default now(),
      primary key (subject, id)
    )`,
    'create index fired_timers_fired_at on eventing.fired_timers (fired_at)',
    // See cron/schedule-rows.ts.
    `create table eventing.schedules (
      consumer text not null,
      name text not null,
      service text not null,
      pattern text not null,
      time_zone text not null,
      missed text not null,
      declared_at timestamptz not null default now(),
      next_run timestamptz not null,
      runs timestamptz[] not null default '{}',
      claim uuid,
      claimed_until timestamptz,
      retry_at timestamptz,
      postponed text,
      rounds integer not null default 0,
      error text,
      first_failed_at timestamptz,
      last_run timestamptz,
      last_ended_at timestamptz,
      last_error text,
      primary key (consumer, name)
    )`,
    // The running instances of services, see presence.ts.
    `create table eventing.instances (
      id text primary key,
      service text not null,
      namespace text not null,
      process text not null,
      transport text not null,
      consumers jsonb not null,
      schedules jsonb not null default '{}',
      seen_at timestamptz not null default now()
    )`,
    'alter table eventing.dead_letters add column envelope text',
    'alter table eventing.held_subjects add column postponed text',
    // A row whose time has passed means nothing.
    `create table eventing.pauses (
      consumer text primary key,
      since timestamptz not null default now(),
      until timestamptz not null
    )`,
    // The calls that count towards the rate limit of a consumer, see rates.ts.
    `create table eventing.rates (
      consumer text primary key,
      slots jsonb not null,
      used_at timestamptz not null default now()
    )`,
  ],
  [
    // One row for each subject of a saga, see sagas/saga-rows.ts. `since` is when the present step began.
    `create table eventing.sagas (
      consumer text not null,
      subject text not null,
      step text not null,
      since timestamptz not null,
      started_at timestamptz,
      ended_at timestamptz,
      state jsonb not null default '{}',
      undo jsonb not null default '[]',
      reason text,
      deadline timestamptz,
      deadline_id text,
      metadata jsonb not null default '{}',
      history jsonb not null default '[]',
      has_events boolean not null default false,
      ignored integer not null default 0,
      primary key (consumer, subject)
    )`,
    // Has all rows. Without the condition, PostgreSQL may search it for one subject of a saga that its statistics do not know yet.
    `create index sagas_step on eventing.sagas (consumer, step, since, subject) where step <> ''`,
    'create index sagas_ended_at on eventing.sagas (ended_at) where ended_at is not null',
    'create index sagas_not_started on eventing.sagas (since) where started_at is null',
    // Events that have come too early, see sagas/early-events.ts.
    `create table eventing.saga_events (
      consumer text not null,
      subject text not null,
      id uuid not null,
      position bigint generated always as identity,
      event_id text not null,
      type text not null,
      body text not null,
      is_offered boolean not null default false,
      stored_at timestamptz not null default now(),
      primary key (consumer, subject, id),
      foreign key (consumer, subject) references eventing.sagas on delete cascade
    )`,
    'create index saga_events_stored_at on eventing.saga_events (stored_at)',
    // Only tests write its one row, see moved-time.ts.
    'create table eventing.clock (id boolean primary key default true check (id), offset_ms bigint not null)',
    // See replays/replay-rows.ts.
    `create table eventing.replays (
      id uuid primary key default gen_random_uuid(),
      service text not null,
      consumer text not null,
      types text[] not null,
      since timestamptz not null,
      position bigint not null,
      last bigint not null,
      inbox_ms float8,
      sent bigint not null default 0,
      total bigint not null,
      oldest timestamptz,
      deleted_until timestamptz,
      claim uuid,
      claimed_until timestamptz,
      error text,
      outcome text,
      actor text not null,
      created_at timestamptz not null default now(),
      finished_at timestamptz
    )`,
    'create index replays_open on eventing.replays (service, consumer, created_at, id) where outcome is null',
    'alter table eventing.consumers add column inbox_ms float8',
    // The newest event of each service that retention has deleted. Earlier releases kept no record: they have deleted up to the oldest that is left.
    'create table eventing.deleted_events (service text primary key, until timestamptz not null)',
    `insert into eventing.deleted_events
      select service, coalesce((select min(appended_at) from eventing.event_log where stream is null), now()) from eventing.relays
      where (select is_called from eventing.event_log_position_seq) and not exists (select from eventing.event_log where position = 1)
        and not exists (select from (select stream from eventing.event_log order by position limit 1) first where stream is not null)`,
  ],
  [
    lockTables('eventing.instances', 'eventing.consumers', 'eventing.jobs', 'eventing.timers'),
    'alter table eventing.timers add column claim uuid',
    // `ordered` lists the instance's ordered consumers. It is null for an instance of 0.2.0.
    'alter table eventing.instances add column started_at timestamptz not null default now(), add column ordered jsonb',
    // Finds the timers of named consumers by their keys. If the statistics say that eventing.jobs has no timers, a plain query would read all of
    // another index on timers instead. Only the index of the key has this order, and sorting is disabled.
    `create function eventing.find_timer_ids(of_keys text[]) returns uuid[]
    language plpgsql stable set enable_sort = off set enable_seqscan = off set jit = off set plan_cache_mode = force_generic_plan as $$
    begin
      return array(select id from eventing.jobs where key = any (of_keys) order by key);
    end $$`,
    // Locks the key of a timer until the transaction ends, and deletes the timer. An insert waits for every open transaction that has inserted
    // the same key, even if that transaction has deleted its row again. Each statement of the function sees what the earlier ones waited for.
    `create function eventing.take_timer_key(of_service text, of_key text, from_timers boolean, from_jobs boolean) returns boolean
    language plpgsql set enable_seqscan = off set jit = off as $$
    declare
      was_free boolean;
      was_deleted boolean := false;
    begin
      insert into eventing.timers (key, service, id, due, type, subject, metadata)
      values (of_key, of_service, '00000000-0000-0000-0000-000000000000', '9999-12-31', '', '', '{}')
      on conflict (key, service) do update set rounds = 0 where false;
      was_free := found;
      if was_free or from_timers then
        delete from eventing.timers where key = of_key and coalesce(service = of_service, false);
        was_deleted := not was_free;
      end if;
      if from_jobs then
        delete from eventing.jobs where id = any (array(select unnest(eventing.find_timer_ids(array[of_key]))))
          and coalesce(service = of_service, false);
        was_deleted := was_deleted or found;
      end if;
      return was_deleted;
    end $$`,
    // Adds inbox records in one order, which prevents deadlocks. It does not wait long for a record that another transaction holds, because the
    // host of that transaction may have vanished. The advisory lock shows in pg_locks which instance a transaction belongs to.
    `create function eventing.add_to_inbox(of_consumer text, of_instance text, records json) returns table (added_source text, added_id text)
    language plpgsql set lock_timeout = '250ms' set plan_cache_mode = force_generic_plan as $$
    begin
      perform pg_advisory_xact_lock_shared(${instanceLock}, hashtext(of_instance));
      return query
        insert into eventing.inbox (service, source, id, event_time, tries)
        select of_consumer, source, id, to_timestamp(time / 1000), tries
        from json_to_recordset(records) as record (source text, id text, time float8, tries integer) order by source, id
        on conflict do nothing returning source, id;
    end $$`,
    // The functions have the rights of their caller, so every role that can use the tables may call them.
    'grant execute on function eventing.find_timer_ids, eventing.take_timer_key, eventing.add_to_inbox to public',
    // Earlier releases deleted inbox records without a note, so their retention setting is all that is known. See replays/replay-inbox.ts.
    `insert into eventing.deleted_events
      select 'earlier inbox:' || consumer, now() - coalesce(inbox_ms * interval '1 millisecond', interval '30 days') from eventing.consumers`,
    ...jobsSchema,
    // The errors of redriven dead letters, for journeys. `id` is that of the redrive in eventing.operations. An error can quote its event, so it
    // is kept apart from that permanent log, in rows that expire and that `erase` finds.
    `create table eventing.letter_errors (
      id uuid primary key,
      consumer text not null,
      subject text,
      extensions jsonb not null,
      error text not null,
      redriven_at timestamptz not null default now()
    )`,
    'create index letter_errors_redriven_at on eventing.letter_errors (redriven_at)',
  ],
  version7,
  readStatements('version-8.sql'),
];

/** The version of the schema in a database; 0 when there is none. */
export const readSchemaVersion = async (run: Execute): Promise<number> => {
  // to_regclass() does not always see a schema that another connection has created after an earlier call.
  const [found] = await run<{ tables: number | string }>({
    text: `select count(*)::integer as tables from pg_catalog.pg_class join pg_catalog.pg_namespace on pg_namespace.oid = relnamespace
           where nspname = 'eventing' and relname = 'schema_versions'`,
  });
  if (Number(found?.tables ?? 0) === 0) return 0;
  const [row] = await run<{ version: number | string }>({
    text: 'select coalesce(max(version), 0) as version from eventing.schema_versions',
  });
  return Number(row?.version ?? 0);
};

// Any constant: all processes must use the same.
const migrationLock = 1_868_000_004;

/**
 * Brings the schema to the newest version in the transaction of `run`, and restores the functions and triggers that it has lost. Processes that
 * start together wait for each other.
 */
export const migrateSchema = async (run: Execute): Promise<void> => {
  await run({ text: `select pg_advisory_xact_lock(${migrationLock})::text as locked` });
  const current = await readSchemaVersion(run);
  if (current >= schemaVersions.length) {
    const missing = await findMissing(run);
    if (canRestore(current, missing)) await runAtOnce(run, statementsToRestore(missing));
    return;
  }
  const schemas = await run({ text: `select 1 as found from pg_catalog.pg_namespace where nspname = 'eventing'` });
  // Even if the schema exists, the statement needs a right that its owner may not have.
  const statements = statementsAfter(current).filter((text) => text !== createSchema || schemas.length === 0);
  await runAtOnce(run, statements);
};

/**
 * Runs statements in two round trips, because Prisma ends a transaction after five seconds. Most clients send only one statement at a time, and
 * `do` takes no parameters, so the list travels in a setting. That also keeps it out of the errors of clients that quote their statement.
 */
const runAtOnce = async (run: Execute, statements: readonly string[]): Promise<void> => {
  await run({
    text: `select length(set_config('eventing.migration', $1::text, true))::text as size`,
    values: [JSON.stringify(statements)],
  });
  await run({
    text: `do $$
           declare
             statement text;
           begin
             for statement in select json_array_elements_text(current_setting('eventing.migration')::json) loop
               execute statement;
             end loop;
           end $$`,
  }).catch(explainFailedMigration);
};

const createSchema = 'create schema if not exists eventing';
const createVersions = `create table if not exists eventing.schema_versions (version integer primary key, applied_at timestamptz not null default now())`;

/** Brings the schema to the newest version in a transaction of the service's client. */
export const migrateDatabase = <Tx>(database: DatabaseClient<Tx>): Promise<void> =>
  database.transaction(async (tx) => {
    await database.queryIn(tx, readCommitted);
    await migrateSchema((statement) => database.queryIn(tx, statement));
  });

/** The statements that bring a schema of this version to the newest. */
export const statementsAfter = (current: number): readonly string[] => [
  ...(current === 0 ? [createSchema, createVersions] : []),
  ...schemaVersions.slice(current).flat(),
  ...functionStatements(),
  `insert into eventing.schema_versions (version) select generate_series(${current + 1}, ${schemaVersions.length})`,
  ...readStatements('hand-over.sql'),
];

const damaged = (what: string, options?: ErrorOptions): Error =>
  new Error(
    `The schema eventing is damaged: ${what}. A schema tool may have changed it. Restore it from a backup, or compare it with: npx @ordermill/eventing sql`,
    options,
  );

/** What a statement creates, such as `table eventing.inbox` or `trigger keep_refused`. */
const objectCreatedBy = (statement: string): string | undefined => {
  const [, kind, name] =
    /^create (?:or replace |constraint )?(table|type|function|trigger) (?:if not exists )?([\w.]+)/.exec(statement) ?? [];
  return name && `${kind} ${name}`;
};

/** The tables, types, functions and triggers of the newest version that the database lacks. */
const findMissing = async (run: Execute): Promise<readonly string[]> => {
  const rows = await run<{ name: string }>({
    text: `with own as (select oid from pg_catalog.pg_namespace where nspname = 'eventing')
           select case relkind when 'c' then 'type' else 'table' end || ' eventing.' || relname::text as name
           from pg_catalog.pg_class join own on own.oid = relnamespace
           union all
           select 'function eventing.' || proname::text from pg_catalog.pg_proc join own on own.oid = pronamespace
           union all
           select 'trigger ' || tgname::text
           from pg_catalog.pg_trigger join pg_catalog.pg_class on pg_class.oid = tgrelid join own on own.oid = relnamespace`,
  });
  const missing = new Set([...schemaVersions.flat(), ...functionStatements()].flatMap((text) => objectCreatedBy(text) ?? []));
  for (const { name } of rows) missing.delete(name);
  return [...missing];
};

/** Functions and triggers hold no data. But this release does not know their text in a newer version of the schema. */
const canRestore = (version: number, missing: readonly string[]): boolean =>
  version === schemaVersions.length && missing.length > 0 && missing.every((name) => /^(function|trigger) /.test(name));

const statementsToRestore = (missing: readonly string[]): readonly string[] => {
  const triggers = schemaVersions
    .flat()
    .filter((text) => missing.some((name) => name.startsWith('trigger ') && name === objectCreatedBy(text)));
  const locks = triggers.flatMap((text) => / on (eventing\.\w+)/.exec(text)?.[1] ?? []).map((table) => lockTables(table));
  return [...functionStatements(), ...locks, ...triggers, ...readStatements('hand-over.sql')];
};

/** Whether `migrateSchema` has something to do for a database with this version. */
export const needsMigration = async (run: Execute, version: number): Promise<boolean> =>
  version < schemaVersions.length || canRestore(version, await findMissing(run));

/** Rejects when a schema of the newest version, or of a newer one, lacks a table, a type, a function or a trigger. */
export const checkSchema = async (run: Execute, version: number): Promise<void> => {
  const missing = await findMissing(run);
  if (canRestore(version, missing))
    throw new Error(
      `The schema eventing is damaged: it lacks ${missing.join(', ')}. To restore what is missing, run: npx @ordermill/eventing migrate`,
    );
  if (missing.length > 0) throw damaged(`it lacks ${missing.join(', ')}`);
};

// Some clients hide the message of PostgreSQL in the cause.
const messagesOf = (error: unknown): string => (isError(error) ? `${error.message}\n${String(error.cause)}` : '');

const explainFailedMigration = (cause: unknown): never => {
  const [notOwned] = /must be owner of \w+ [\w.]+/.exec(messagesOf(cause)) ?? [];
  if (notOwned)
    throw new Error(
      `This role cannot migrate the schema eventing: it ${notOwned}. As the role that ran the earlier migrations, run: npx @ordermill/eventing migrate`,
      { cause },
    );
  const [what] = /(relation|column|function) ".*" (already exists|does not exist)/.exec(messagesOf(cause)) ?? [];
  throw what ? damaged(`${what}, which does not fit eventing.schema_versions`, { cause }) : cause;
};

/** Throws the error of one of the library's own statements. Explains a missing table or column. */
export const explainMissingSchema = (cause: unknown): never => {
  const messages = messagesOf(cause);
  if (messages.startsWith('The schema eventing')) throw cause;
  const [, table] = /relation "(eventing\.\w+)" does not exist/.exec(messages) ?? [];
  if (table)
    throw new Error(
      `The schema eventing does not exist yet, or has lost the table ${table}. Call start() first, or run: npx @ordermill/eventing migrate`,
      { cause },
    );
  if (
    /schema "eventing" does not exist|function eventing\.\w+\(.*\) does not exist|column "claim" of relation "timers"/.test(
      messages,
    )
  )
    throw new Error(
      'The schema eventing does not exist yet, or is older than this version needs. Call start() first, or run: npx @ordermill/eventing migrate',
      { cause },
    );
  const [column] = /column \S+ (of relation \S+ )?does not exist/.exec(messages) ?? [];
  throw column ? damaged(column, { cause }) : cause;
};
