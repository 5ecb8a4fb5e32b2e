-- The schema eventing at version 13, for reading. To create or update it, run: npx @ordermill/eventing migrate
--
-- This file is generated from a migrated database, and its comments come from docs/reference/tables-and-headers.md. To regenerate it, run:
-- UPDATE_SCHEMA=true npx mocha packages/eventing/test/postgres/schema.int.spec.ts --grep schema.sql

create schema eventing;

-- The outbox of committed events. Events from `publish` expire after `retention.eventsMs`, but the shop's streams are kept.
create table eventing.event_log (
  position bigint not null generated always as identity,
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
  origin timestamptz default pg_postmaster_start_time(),
  constraint event_log_pkey primary key ("position"),
  constraint event_log_stream_version unique (stream, version)
);
create index event_log_appended_at on eventing.event_log using brin (appended_at) with (autosummarize='on');
create index event_log_expiring on eventing.event_log (appended_at) where (stream is null);
create index event_log_subject on eventing.event_log (subject) where (stream is null);
create index event_log_transaction on eventing.event_log (transaction_id, "position");

-- For each service, how far its log is published, and which instance holds the lease.
create table eventing.relays (
  service text not null,
  last pg_snapshot not null,
  next pg_snapshot not null,
  position bigint not null,
  leader text,
  leader_until timestamptz,
  marks jsonb,
  constraint relays_pkey primary key (service)
);

-- Subjects whose next event RabbitMQ refuses, with the error and the next attempt.
create table eventing.refused_subjects (
  service text not null,
  subject text not null,
  error text not null,
  attempts integer not null,
  refused_at timestamptz not null default now(),
  due timestamptz not null,
  constraint refused_subjects_pkey primary key (service, subject)
);
create index refused_subjects_due on eventing.refused_subjects (service, due);

-- The unpublished events of those subjects.
create table eventing.refused_events (
  position bigint not null,
  service text not null,
  subject text not null,
  constraint refused_events_pkey primary key ("position")
);
create index refused_events_subject on eventing.refused_events (service, subject, "position");

-- The events that each consumer has handled, by `source` and `id`. A handler without a transaction adds its pattern to the `id`. Rows expire
-- after `retention.inboxMs`.
create table eventing.inbox (
  source text not null,
  id text not null,
  service text not null,
  handled_at timestamptz not null default now(),
  event_time timestamptz,
  tries integer,
  constraint inbox_message primary key (source, id, service)
);
create index inbox_handled_at on eventing.inbox (handled_at);

-- Waiting and failed timers without `consumer`. A stopped timer's `due` is `infinity`.
create table eventing.timers (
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
  claim uuid,
  constraint timers_key primary key (key, service)
);
create index timers_due on eventing.timers (service, due);
create index timers_subject on eventing.timers (subject);

-- Attempt counts of messages that may have crashed the process.
create table eventing.tries (
  body_hash text not null,
  service text not null,
  tries integer not null,
  last_at timestamptz not null default now(),
  constraint tries_body primary key (body_hash, service)
);

-- Dead letters that did not come through RabbitMQ.
create table eventing.dead_letters (
  id bigint not null generated always as identity,
  letter_id uuid not null default gen_random_uuid(),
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
  parked_at timestamptz not null default now(),
  envelope text,
  constraint dead_letters_letter_id_key unique (letter_id),
  constraint dead_letters_pkey primary key (id)
);
create index dead_letters_parked_at on eventing.dead_letters (parked_at, letter_id);

-- The patterns of each consumer whose queue is not in memory, and whether it has moved to RabbitMQ.
create table eventing.queues (
  consumer text not null,
  id uuid not null default gen_random_uuid(),
  namespace text not null,
  patterns text[] not null,
  ordered boolean not null,
  has_broker boolean not null,
  revision uuid not null default gen_random_uuid(),
  constraint queues_pkey primary key (consumer)
);

-- Messages waiting in PostgreSQL for a consumer. Rows with a `key` are timers of named consumers. Pending `onDeadLetter` calls have the
-- consumer `NAME notices`.
create table eventing.jobs (
  id uuid not null default gen_random_uuid(),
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
  key text,
  priority smallint,
  group_key text,
  source text,
  turn uuid,
  constraint jobs_pkey primary key (id)
) with (fillfactor=45);
create index jobs_due on eventing.jobs (consumer, due, id) where (key is null);
create index jobs_event on eventing.jobs (event_id) where (source is not null);
create unique index jobs_key on eventing.jobs (key, service) where (key is not null);
create index jobs_lane on eventing.jobs (consumer, priority, group_key, due, id) where (priority is not null);
create index jobs_timers_due on eventing.jobs (consumer, due, id) where (key is not null);
create index jobs_timers_subject on eventing.jobs (subject) where (key is not null);
create index jobs_turn on eventing.jobs (consumer, group_key) where (turn is not null);

-- Unused. Release 0.11.0 needs it to start.
create table eventing.lanes (
  consumer text not null,
  group_key text not null,
  priority smallint not null,
  due timestamptz not null,
  constraint lanes_pkey primary key (consumer, group_key, priority)
);
create index lanes_due on eventing.lanes (consumer, priority, due) where isfinite(due);

-- The next turn and the running jobs of each group and priority that has jobs. Priority 10 holds timers.
create table eventing.group_lanes (
  consumer text not null,
  group_key text not null,
  priority smallint not null,
  written_at timestamptz not null,
  due timestamptz not null,
  waits_for text,
  since timestamptz not null,
  since_id uuid not null default '00000000-0000-0000-0000-000000000000'::uuid,
  checked_at timestamptz not null default now(),
  last_turn_at timestamptz not null default '-infinity'::timestamptz,
  running text[] not null default '{}'::text[],
  turns uuid[] not null default '{}'::uuid[],
  first_claim_ends timestamptz,
  constraint group_lanes_pkey primary key (consumer, group_key, priority, written_at)
);
create index group_lanes_due on eventing.group_lanes (consumer, priority, due) where isfinite(due);

-- When the rate limit of each group allows its next handler call.
create table eventing.group_rates (
  consumer text not null,
  group_key text not null,
  written_at timestamptz not null,
  not_before timestamptz not null,
  turn uuid,
  constraint group_rates_pkey primary key (consumer, group_key, written_at)
);
create index group_rates_not_before on eventing.group_rates (not_before);

-- For each consumer with groups, priorities or tracked jobs: where its claims resume among its lanes.
create table eventing.lane_cursors (
  consumer text not null,
  version bigint not null,
  locked_at timestamptz not null default now(),
  priorities smallint[] not null default '{}'::smallint[],
  reached timestamptz[] not null default array_fill('-infinity'::timestamptz, array[11], array[0]),
  constraint lane_cursors_pkey primary key (consumer, version)
);

-- How each tracked job ended, with its result or error. Rows expire with inbox records, or after `trackJobs.keepMs`.
create table eventing.job_results (
  consumer text not null,
  source text not null,
  event_id text not null,
  state text not null,
  attempt integer not null default 0,
  error text,
  result text,
  subject text,
  extensions jsonb,
  is_new_cancellation boolean not null default false,
  ended_at timestamptz not null default now(),
  constraint job_results_pkey primary key (event_id, source, consumer)
);
create index job_results_cancelled on eventing.job_results (consumer) where is_new_cancellation;
create index job_results_ended_at on eventing.job_results (ended_at);

-- Timers with `ifExists: 'keep'` until their transaction commits. A trigger applies and deletes them, so the table is always empty.
create table eventing.timer_requests (
  key text not null,
  service text not null,
  id uuid not null,
  consumer text,
  due timestamptz not null,
  type text not null,
  subject text not null,
  data jsonb,
  metadata jsonb,
  body bytea,
  envelope text,
  constraint timer_requests_pkey primary key (key, service)
);

-- Paused consumers, and when each pause ends.
create table eventing.pauses (
  consumer text not null,
  since timestamptz not null default now(),
  until timestamptz not null,
  constraint pauses_pkey primary key (consumer)
);

-- Recent calls of each consumer with `rateLimit`.
create table eventing.rates (
  consumer text not null,
  slots jsonb not null,
  used_at timestamptz not null default now(),
  constraint rates_pkey primary key (consumer)
);

-- Each `cron` schedule's definition, pending runs, and next and last run.
create table eventing.schedules (
  consumer text not null,
  name text not null,
  service text not null,
  pattern text not null,
  time_zone text not null,
  missed text not null,
  declared_at timestamptz not null default now(),
  next_run timestamptz not null,
  runs timestamptz[] not null default '{}'::timestamptz[],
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
  constraint schedules_pkey primary key (consumer, name)
);

-- Each saga's step, state, deadline and last 50 transitions. Finished sagas are kept as long as inbox records.
create table eventing.sagas (
  consumer text not null,
  subject text not null,
  step text not null,
  since timestamptz not null,
  started_at timestamptz,
  ended_at timestamptz,
  state jsonb not null default '{}'::jsonb,
  undo jsonb not null default '[]'::jsonb,
  reason text,
  deadline timestamptz,
  deadline_id text,
  metadata jsonb not null default '{}'::jsonb,
  history jsonb not null default '[]'::jsonb,
  has_events boolean not null default false,
  ignored integer not null default 0,
  constraint sagas_pkey primary key (consumer, subject)
);
create index sagas_ended_at on eventing.sagas (ended_at) where (ended_at is not null);
create index sagas_not_started on eventing.sagas (since) where (started_at is null);
create index sagas_step on eventing.sagas (consumer, step, since, subject) where (step <> ''::text);

-- Events waiting for their saga to start or reach a later step.
create table eventing.saga_events (
  consumer text not null,
  subject text not null,
  id uuid not null,
  position bigint not null generated always as identity,
  event_id text not null,
  type text not null,
  body text not null,
  is_offered boolean not null default false,
  stored_at timestamptz not null default now(),
  constraint saga_events_consumer_subject_fkey foreign key (consumer, subject) references eventing.sagas(consumer, subject) on delete cascade,
  constraint saga_events_pkey primary key (consumer, subject, id)
);
create index saga_events_stored_at on eventing.saga_events (stored_at);

-- How far tests have moved time with `advance`.
create table eventing.clock (
  id boolean not null default true,
  offset_ms bigint not null,
  constraint clock_id_check check (id),
  constraint clock_pkey primary key (id)
);

-- Fired timers, for journeys. Kept as long as inbox records.
create table eventing.fired_timers (
  subject text not null,
  id uuid not null,
  consumer text not null,
  key text not null,
  type text not null,
  fired_at timestamptz not null default now(),
  constraint fired_timers_pkey primary key (subject, id)
);
create index fired_timers_fired_at on eventing.fired_timers (fired_at);

-- Replays and their progress. Kept for 30 days after they end.
create table eventing.replays (
  id uuid not null default gen_random_uuid(),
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
  finished_at timestamptz,
  constraint replays_pkey primary key (id)
);
create index replays_open on eventing.replays (service, consumer, created_at, id) where (outcome is null);

-- The time of the newest event that retention deleted for each service. Rows named `inbox:NAME` or `earlier inbox:NAME` track a consumer's
-- inbox records instead.
create table eventing.deleted_events (
  service text not null,
  until timestamptz not null,
  constraint deleted_events_pkey primary key (service)
);

-- Running instances, with their broker, their consumers and the ids of the messages that they hold.
create table eventing.instances (
  id text not null,
  service text not null,
  namespace text not null,
  process text not null,
  transport text not null,
  consumers jsonb not null,
  schedules jsonb not null default '{}'::jsonb,
  seen_at timestamptz not null default now(),
  started_at timestamptz not null default now(),
  ordered jsonb,
  constraint instances_pkey primary key (id)
);

-- Subjects with events waiting in an ordered consumer.
create table eventing.held_subjects (
  id uuid not null default gen_random_uuid(),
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
  postponed text,
  constraint held_subjects_key unique (consumer, source, subject),
  constraint held_subjects_pkey primary key (id)
);
create index held_subjects_due on eventing.held_subjects (consumer, due);
create index held_subjects_failed on eventing.held_subjects (consumer, letter_id) where (error is not null);

-- The waiting events of those subjects.
create table eventing.held_events (
  subject_id uuid not null,
  position bigint not null,
  event_id text not null,
  type text not null,
  body bytea not null,
  envelope text not null,
  constraint held_events_pkey primary key (subject_id, "position")
);
create index held_events_event on eventing.held_events (event_id);

-- Each consumer's patterns and retry delays, as its newest running instance has them, and whether any instance tracks its jobs.
create table eventing.consumers (
  consumer text not null,
  service text not null,
  namespace text not null,
  patterns jsonb not null,
  delays jsonb not null,
  ordered boolean not null,
  exchange text,
  started_at timestamptz not null default now(),
  inbox_ms float8,
  results_ms float8,
  constraint consumers_pkey primary key (consumer)
);

-- One sample per consumer every 15 seconds, for the console's charts.
create table eventing.samples (
  consumer text not null,
  at timestamptz not null,
  service text not null,
  pending integer not null,
  lag_seconds float8 not null,
  waiting integer,
  failed integer not null,
  dead_letters integer not null,
  unrouted integer not null,
  constraint samples_pkey primary key (consumer, at)
);
create index samples_at on eventing.samples (at);

-- The errors of retries on RabbitMQ, and of redriven dead letters. Kept as long as inbox records.
create table eventing.letter_errors (
  id uuid not null,
  consumer text not null,
  subject text,
  extensions jsonb not null,
  error text not null,
  redriven_at timestamptz not null default now(),
  constraint letter_errors_pkey primary key (id)
);
create index letter_errors_redriven_at on eventing.letter_errors (redriven_at);

-- Since when each pattern of a consumer has been bound.
create table eventing.bindings (
  consumer text not null,
  pattern text not null,
  namespace text not null,
  transport text not null,
  delays jsonb not null,
  since timestamptz not null default now(),
  constraint bindings_pkey primary key (consumer, pattern)
);

-- Since when each service has published through its present transport, and which built-in services have shared its process.
create table eventing.publishers (
  service text not null,
  namespace text not null,
  transport text not null,
  since timestamptz not null default now(),
  constraint publishers_pkey primary key (service)
);

-- The ids of events whose waiting copy was erased, so that they do not look lost.
create table eventing.erased_events (
  event_id text not null,
  consumer text not null,
  erased_at timestamptz not null default now(),
  constraint erased_events_pkey primary key (event_id, consumer)
);
create index erased_events_erased_at on eventing.erased_events (erased_at);

-- The events that wait in a retry or dead-letter queue on RabbitMQ, and when they are due, so that they do not look lost.
create table eventing.retries (
  source text not null,
  id text not null,
  service text not null,
  event_type text not null,
  event_time timestamptz not null,
  kind text not null,
  deliveries integer not null,
  first_failed_at timestamptz not null,
  sent_at timestamptz not null,
  due_at timestamp(3) with time zone not null,
  latest_due_at timestamp(3) with time zone not null,
  constraint retries_pkey primary key (source, id, service)
);
create index retries_latest_due_at on eventing.retries (latest_due_at);
create index retries_of_consumer on eventing.retries (service, latest_due_at, source, id);

-- For the console: how far each consumer was checked for lost events, and the positions of those that it lacks, which retention keeps.
create table eventing.consumer_accounts (
  consumer text not null,
  revision uuid not null,
  account json not null,
  constraint consumer_accounts_pkey primary key (consumer)
);

-- The audit log of operators' actions.
create table eventing.operations (
  id uuid not null,
  at timestamptz not null,
  actor text not null,
  action text not null,
  letter_id text,
  event_id text,
  event_type text,
  constraint operations_pkey primary key (id)
);
create index operations_at on eventing.operations (at, id);
create index operations_event_id on eventing.operations (event_id);

-- The applied versions of this schema.
create table eventing.schema_versions (
  version integer not null,
  applied_at timestamptz not null default now(),
  origin timestamptz default pg_postmaster_start_time(),
  constraint schema_versions_pkey primary key (version)
);

-- The arguments and results of the functions.

create type eventing.reader as (
  consumer text,
  only_types text[],
  except_types text[],
  only_redriven_runs boolean
);

create type eventing.claim_request as (
  claim uuid,
  lease_ms float8,
  max_jobs integer,
  max_bytes integer,
  since timestamptz,
  since_id text
);

create type eventing.claimed_job as (
  key text,
  id text,
  due timestamptz,
  rounds integer,
  state text,
  first_failed_at timestamptz,
  was_claimed boolean,
  body text,
  envelope text
);

create type eventing.held_job as (
  key text,
  id text,
  claim uuid,
  error text
);

create type eventing.job_change as (
  key text,
  id text,
  claim uuid,
  rounds integer,
  new_rounds integer,
  error text,
  clears_error boolean,
  state text,
  ends_any_claim boolean,
  new_claim uuid,
  lease_ms float8,
  delay_ms float8,
  is_held boolean,
  letter_id uuid
);

create type eventing.start_report as (
  group_key text,
  turn uuid,
  ago_ms float8
);

create type eventing.lane_request as (
  consumer text,
  is_timers boolean,
  claim uuid,
  lease_ms float8,
  max_jobs integer,
  max_bytes integer,
  max_per_turn integer,
  max_per_subject integer,
  busy_subjects text[],
  max_running integer,
  spacing_ms float8,
  reports_starts boolean,
  has_unique_ids boolean,
  freed_groups text[],
  returned_groups text[],
  starts eventing.start_report[]
);

-- The functions have files of their own, which psql includes here.
\ir src/postgres/functions/erasing.sql
\ir src/postgres/functions/events.sql
\ir src/postgres/functions/group-rates.sql
\ir src/postgres/functions/inbox.sql
\ir src/postgres/functions/lane-sorting.sql
\ir src/postgres/functions/lanes.sql
\ir src/postgres/functions/named-timers.sql
\ir src/postgres/functions/ordered.sql
\ir src/postgres/functions/runs.sql
\ir src/postgres/functions/timer-changes.sql
\ir src/postgres/functions/timers.sql
\ir src/postgres/functions/tracked-jobs.sql
\ir src/postgres/functions/triggers.sql

create trigger check_positions before insert on eventing.event_log for each statement
  when ((current_setting('eventing.positions'::text, true) is distinct from 'checked'::text))
  execute function eventing.check_positions();

create trigger keep_refused before delete on eventing.event_log for each row
  execute function eventing.keep_refused();

create trigger forward_lane before insert on eventing.lanes for each row
  when (((new.priority >= 0) and (new.due <> '1970-01-01 00:00:00+00'::timestamptz)))
  execute function eventing.forward_lane();

create constraint trigger on_timer_request after insert on eventing.timer_requests deferrable initially deferred for each row
  when ((new.id <> '00000000-0000-0000-0000-000000000000'::uuid))
  execute function eventing.on_timer_request();

insert into eventing.schema_versions (version) select generate_series(1, 13);
