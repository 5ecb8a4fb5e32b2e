-- {"writtenAtMs":1798705163274,"lastTransactionId":1382,"notes":{"transport":{"broker":"postgres","namespace":"acme-9722f04b"},"heldPrefix":"left for this version","held":["left for this version event","left for this version postponed event","left for this version event of a consumer","left for this version ordered event","left for this version postponed ordered event","left for this version timer","left for this version postponed timer","left for this version timer of a consumer","left for this version postponed timer of a consumer","left for this version deadline"],"early":"early event for this version","unpublished":["unpublished event","unpublished postponed event","unpublished event of a consumer","unpublished ordered event","unpublished postponed ordered event","unpublished timer","unpublished postponed timer","unpublished timer of a consumer","unpublished postponed timer of a consumer","unpublished deadline"]}}
\connect postgres

-- Dumped from database version 18.6
-- Dumped by pg_dump version 18.6

SET statement_timeout = 0;
SET lock_timeout = 0;
SET idle_in_transaction_session_timeout = 0;
SET client_encoding = 'UTF8';
SET standard_conforming_strings = on;
SELECT pg_catalog.set_config('search_path', '', false);
SET check_function_bodies = false;
SET xmloption = content;
SET client_min_messages = warning;
SET row_security = off;
CREATE SCHEMA eventing;
CREATE TYPE eventing.claim_request AS (
	claim uuid,
	lease_ms double precision,
	max_jobs integer,
	max_bytes integer,
	since timestamp with time zone,
	since_id text
);
CREATE TYPE eventing.claimed_job AS (
	key text,
	id text,
	due timestamp with time zone,
	rounds integer,
	state text,
	first_failed_at timestamp with time zone,
	was_claimed boolean,
	body text,
	envelope text
);
CREATE TYPE eventing.held_job AS (
	key text,
	id text,
	claim uuid,
	error text
);
CREATE TYPE eventing.job_change AS (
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
	lease_ms double precision,
	delay_ms double precision,
	is_held boolean,
	letter_id uuid
);
CREATE TYPE eventing.start_report AS (
	group_key text,
	turn uuid,
	ago_ms double precision
);
CREATE TYPE eventing.lane_request AS (
	consumer text,
	is_timers boolean,
	claim uuid,
	lease_ms double precision,
	max_jobs integer,
	max_bytes integer,
	max_per_turn integer,
	max_per_subject integer,
	busy_subjects text[],
	max_running integer,
	spacing_ms double precision,
	reports_starts boolean,
	has_unique_ids boolean,
	freed_groups text[],
	returned_groups text[],
	starts eventing.start_report[]
);
CREATE TYPE eventing.reader AS (
	consumer text,
	only_types text[],
	except_types text[],
	only_redriven_runs boolean
);
CREATE FUNCTION eventing.add_event_to_inbox(of_consumer text, of_instance text, of_source text, of_id text, time_ms double precision, of_tries integer, skips_cancelled boolean) RETURNS boolean
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET lock_timeout TO '250ms'
    AS $$
declare
  -- An assignment is cheaper than PERFORM, which starts a query.
  locked text := pg_advisory_xact_lock_shared(1868000006, hashtext(of_instance));
begin
  if skips_cancelled and eventing.is_cancelled(of_consumer, of_source, of_id) then
    return false;
  end if;
  insert into eventing.inbox (service, source, id, event_time, tries)
  values (of_consumer, of_source, of_id, to_timestamp(time_ms / 1000), of_tries) on conflict do nothing;
  return found;
end $$;
CREATE FUNCTION eventing.add_to_inbox(of_consumer text, of_instance text, records json) RETURNS TABLE(added_source text, added_id text)
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET lock_timeout TO '250ms'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
begin
  perform pg_advisory_xact_lock_shared(1868000006, hashtext(of_instance));
  return query
    insert into eventing.inbox (service, source, id, event_time, tries)
    select of_consumer, source, id, to_timestamp(time / 1000), tries
    from json_to_recordset(records) as record (source text, id text, time float8, tries integer) order by source, id
    on conflict do nothing returning source, id;
end $$;


SET default_tablespace = '';

SET default_table_access_method = heap;
CREATE TABLE eventing.timer_requests (
    key text NOT NULL,
    service text NOT NULL,
    id uuid NOT NULL,
    consumer text,
    due timestamp with time zone NOT NULL,
    type text NOT NULL,
    subject text NOT NULL,
    data jsonb,
    metadata jsonb,
    body bytea,
    envelope text
);
CREATE FUNCTION eventing.apply_timer_request(timer eventing.timer_requests) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
declare
  named_id uuid;
begin
  delete from eventing.timer_requests where key = timer.key and service = timer.service and id = timer.id;
  if not found then
    return;
  end if;

  perform eventing.take_timer_key(timer.service, timer.key, false, false);
  perform from eventing.timers
  where key = timer.key and coalesce(service = timer.service, false)
    and isfinite(due) and (claimed_until is null or starts_with(metadata ->> '_under', claim::text));
  if found then
    return;
  end if;
  named_id := eventing.lock_named_timer(timer.service, timer.key);
  perform from eventing.jobs
  where id = named_id and (claimed_until is null or starts_with(envelope::json ->> 'under', claim::text) or strpos(envelope, '"repeat":{') > 0);
  if found then
    return;
  end if;

  if timer.consumer is null then
    perform eventing.write_default_timer(timer, true);
  else
    perform eventing.write_named_timer(timer, true);
  end if;
end $$;
CREATE FUNCTION eventing.body_of_run(body bytea, run_id uuid, planned_time text) RETURNS bytea
    LANGUAGE sql STABLE
    AS $$
  select convert_to(
    regexp_replace(
      regexp_replace(convert_from(body, 'UTF8'), '(?<=[{,]"id":")[^"]*', run_id::text),
      '(?<=[{,]"time":")[^"]*', planned_time),
    'UTF8')
$$;
CREATE FUNCTION eventing.cancel_timer(of_service text, of_key text) RETURNS boolean
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
declare
  was_requested boolean := eventing.withdraw_timer_requests(of_service, of_key);
  was_deleted boolean := eventing.take_timer_key(of_service, of_key, true, true);
begin
  return was_requested or was_deleted;
end $$;
CREATE FUNCTION eventing.check_positions() RETURNS trigger
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
begin
  perform eventing.repair_positions();
  perform set_config('eventing.positions', 'checked', false);
  return null;
end $$;
CREATE FUNCTION eventing.claim_events(reader eventing.reader, request eventing.claim_request) RETURNS SETOF eventing.claimed_job
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET plan_cache_mode TO 'force_generic_plan'
    SET enable_seqscan TO 'off'
    SET enable_sort TO 'off'
    SET jit TO 'off'
    AS $$
declare
  since_id uuid := request.since_id;
  job record;
  claimed_ids uuid[];
  bytes bigint := 0;
begin
  for job in
    select id, due, rounds, postponed, first_failed_at, claimed_until, body, envelope from eventing.jobs
    where consumer = reader.consumer and key is null and (due, id) >= (request.since, since_id) and due <= now()
      and (claimed_until is null or claimed_until < now())
      and (reader.only_redriven_runs is null or (type = subject and service is null))
    order by due, id limit request.max_jobs for update skip locked
  loop
    return next row(job.id::text, job.id::text, job.due, job.rounds, job.postponed, job.first_failed_at, job.claimed_until is not null,
      encode(job.body, 'base64'), job.envelope);
    claimed_ids := claimed_ids || job.id;
    bytes := bytes + octet_length(job.body);
    exit when bytes >= request.max_bytes;
  end loop;

  update eventing.jobs set claim = request.claim, claimed_until = now() + request.lease_ms * interval '1 ms' where id = any (claimed_ids);

  return next eventing.next_due_at((
    select due from eventing.jobs
    where consumer = reader.consumer and key is null and due > now() and due < now() + interval '2 s'
    order by due limit 1));
end $$;
CREATE FUNCTION eventing.claim_from_lanes(of_consumer text, of_priorities integer[], woken text[], new_claim uuid, claim_ms double precision, most integer, most_bytes integer, per_turn integer, most_running integer, spacing_ms double precision) RETURNS text
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
declare
  request eventing.lane_request;
  result text;
begin
  request.consumer := of_consumer;
  request.is_timers := 10 = any (of_priorities);
  request.claim := new_claim;
  request.lease_ms := claim_ms;
  request.max_jobs := most;
  request.max_bytes := most_bytes;
  request.max_per_turn := per_turn;
  request.max_per_subject := most;
  request.busy_subjects := '{}';
  request.max_running := most_running;
  request.spacing_ms := claim_from_lanes.spacing_ms;
  request.reports_starts := false;
  request.has_unique_ids := false;
  request.freed_groups := '{}';
  request.returned_groups := woken;
  request.starts := '{}';
  result := eventing.claim_lanes(request);
  insert into eventing.lanes (consumer, group_key, priority, due) values (of_consumer, '', of_priorities[1], 'epoch') on conflict do nothing;
  return result;
end $$;
CREATE FUNCTION eventing.claim_lanes(request eventing.lane_request) RETURNS text
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET plan_cache_mode TO 'force_generic_plan'
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    SET enable_sort TO 'off'
    SET jit TO 'off'
    AS $$
declare
  cursors eventing.lane_cursors := eventing.lock_lanes(request.consumer, '{}');
  moment timestamptz := cursors.locked_at;
  is_limited boolean := request.max_running is not null or request.spacing_ms is not null;
  of_priority smallint;
  lane eventing.group_lanes;
  obstacle record;
  taken record;
  -- The jobs of all turns are claimed by one update at the end, which is much cheaper than one for each.
  claimed_rows tid[] := '{}';
  claimed_ids uuid[] := '{}';
  claimed_turns uuid[] := '{}';
  reclaimed_ids uuid[] := '{}';
  claimed_subjects text[] := '{}';
  claimed_events bigint[] := '{}';
  turns_by_id jsonb;
  bytes bigint := 0;
  idle_visits integer := 0;
  has_yielded boolean := false;
  skipping_lanes integer := 0;
  has_more boolean := false;
begin
  perform eventing.record_starts(request, moment);
  perform eventing.wake_lanes(request, cursors.priorities, moment);

  <<priorities>>
  foreach of_priority in array cursors.priorities loop
    continue when (of_priority = 10) <> request.is_timers;
    loop
      has_more := cardinality(claimed_ids) >= request.max_jobs or bytes >= request.max_bytes or idle_visits >= 1000;
      exit priorities when has_more;

      moment := greatest(clock_timestamp(), moment + interval '1 microsecond');
      select * into lane from eventing.group_lanes
      where consumer = request.consumer and priority = of_priority and isfinite(due) and due between cursors.reached[of_priority] and moment
      order by due limit 1;
      cursors.reached[of_priority] := coalesce(lane.due, moment);
      exit when not found;

      -- A lane that this claim has visited already is up to date, and lists jobs whose rows are not claimed yet.
      if lane.written_at <= cursors.locked_at and lane.running <> '{}' then
        lane := eventing.refresh_lane(lane, moment);
      end if;

      if is_limited then
        obstacle := eventing.find_obstacle(request, cursors, lane, moment);
        if obstacle.until is not null then
          has_yielded := has_yielded or obstacle.is_rival;
          idle_visits := idle_visits + 1;
          lane.due := obstacle.until;
          lane.waits_for := 'limit';
          perform eventing.store_lane(lane, moment);
          continue;
        end if;
      end if;

      taken := eventing.take_turn(request, lane, moment,
        least(request.max_per_turn, request.max_jobs - cardinality(claimed_ids)), request.max_bytes - bytes, claimed_ids, claimed_subjects, claimed_events,
        skipping_lanes);
      if taken.skipped > 0 then
        skipping_lanes := skipping_lanes + 1;
      end if;
      if taken.ids = '{}' then
        idle_visits := idle_visits + 1;
        continue;
      end if;
      claimed_rows := claimed_rows || taken.row_ids;
      claimed_ids := claimed_ids || taken.ids;
      claimed_turns := claimed_turns || array_fill(taken.ids[1], array[cardinality(taken.ids)]);
      reclaimed_ids := reclaimed_ids || taken.reclaimed_ids;
      claimed_subjects := claimed_subjects || taken.subjects;
      claimed_events := claimed_events || taken.events;
      bytes := bytes + taken.bytes;
      if request.spacing_ms is not null then
        perform eventing.reserve_start(request, lane.group_key, taken.ids[1], moment);
      end if;
    end loop;
  end loop;

  turns_by_id := jsonb_object(claimed_ids::text[], claimed_turns::text[]);
  -- A row that was changed or locked meanwhile is not claimed, and its lane finds it again when the claim would have expired.
  update eventing.jobs
  set claim = request.claim, claimed_until = moment + request.lease_ms * interval '1 ms', turn = (turns_by_id ->> id::text)::uuid
  where ctid = any (array(select ctid from eventing.jobs where ctid = any (claimed_rows) for update skip locked));

  update eventing.lane_cursors set reached = cursors.reached where consumer = cursors.consumer and version = cursors.version;
  return json_build_object('claimed', claimed_ids, 'reclaimed', reclaimed_ids, 'hasYielded', has_yielded, 'hasSkipped', skipping_lanes > 0,
    'nextMs', case when has_more then 0
      else ceil(extract(epoch from eventing.first_due_lanes(request.consumer, request.is_timers) - clock_timestamp()) * 1000) end);
end $$;
CREATE FUNCTION eventing.claim_named_timers(reader eventing.reader, request eventing.claim_request) RETURNS SETOF eventing.claimed_job
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET plan_cache_mode TO 'force_generic_plan'
    SET enable_seqscan TO 'off'
    SET enable_sort TO 'off'
    SET jit TO 'off'
    AS $$
declare
  since_id uuid := request.since_id;
  timer record;
  claimed_ids uuid[];
  bytes bigint := 0;
begin
  for timer in
    select key, id, due, rounds, postponed, first_failed_at, claimed_until, body, envelope from eventing.jobs
    where consumer = reader.consumer and key is not null and (due, id) >= (request.since, since_id) and due <= now()
      and (claimed_until is null or claimed_until < now())
    order by due, id limit request.max_jobs for update skip locked
  loop
    return next row(timer.key, timer.id::text, timer.due, timer.rounds, timer.postponed, timer.first_failed_at, timer.claimed_until is not null,
      encode(timer.body, 'base64'), timer.envelope);
    claimed_ids := claimed_ids || timer.id;
    bytes := bytes + octet_length(timer.body);
    exit when bytes >= request.max_bytes;
  end loop;

  update eventing.jobs set claim = request.claim, claimed_until = now() + request.lease_ms * interval '1 ms' where id = any (claimed_ids);

  return next eventing.next_due_at((
    select due from eventing.jobs
    where consumer = reader.consumer and key is not null and due > now() and due < now() + interval '2 s'
    order by due limit 1));
end $$;
CREATE FUNCTION eventing.claim_ordered(reader eventing.reader, request eventing.claim_request) RETURNS SETOF eventing.claimed_job
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET plan_cache_mode TO 'force_generic_plan'
    SET enable_seqscan TO 'off'
    SET enable_sort TO 'off'
    SET jit TO 'off'
    AS $$
declare
  held record;
  event record;
  bytes bigint := 0;
begin
  for held in
    select id, head, due, rounds, postponed, first_failed_at, claim from eventing.held_subjects
    where consumer = reader.consumer and due between request.since and now()
    order by due limit request.max_jobs for update skip locked
  loop
    update eventing.held_subjects set claim = request.claim, due = now() + request.lease_ms * interval '1 ms' where id = held.id;
    select body, envelope into event from eventing.held_events where subject_id = held.id and position = held.head;
    return next row(held.id::text, held.head::text, held.due, held.rounds, held.postponed, held.first_failed_at, held.claim is not null,
      encode(event.body, 'base64'), event.envelope);
    bytes := bytes + coalesce(octet_length(event.body), 0);
    exit when bytes >= request.max_bytes;
  end loop;

  return next eventing.next_due_at((
    select due from eventing.held_subjects
    where consumer = reader.consumer and due > now() and due < now() + interval '2 s'
    order by due limit 1));
end $$;
CREATE FUNCTION eventing.claim_runs(reader eventing.reader, request eventing.claim_request) RETURNS SETOF eventing.claimed_job
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET jit TO 'off'
    AS $$
declare
  schedule eventing.schedules;
begin
  for schedule in
    select * from eventing.schedules
    where consumer = reader.consumer and name = any (reader.only_types) and cardinality(runs) > 0 and coalesce(retry_at, runs[1]) <= now()
      and (claimed_until is null or claimed_until < now())
    order by coalesce(retry_at, runs[1]), name collate "C" limit request.max_jobs for update skip locked
  loop
    update eventing.schedules set claim = request.claim, claimed_until = now() + request.lease_ms * interval '1 ms'
    where consumer = schedule.consumer and name = schedule.name;
    return next row(schedule.name, (extract(epoch from schedule.runs[1]) * 1000)::bigint::text, coalesce(schedule.retry_at, schedule.runs[1]),
      schedule.rounds, schedule.postponed, schedule.first_failed_at, schedule.claimed_until is not null, null::text, null::text);
  end loop;

  return next eventing.next_due_at((
    select min(due) from eventing.schedules, coalesce(retry_at, runs[1], next_run) due
    where consumer = reader.consumer and name = any (reader.only_types) and due > now() and due < now() + interval '2 s'));
end $$;
CREATE FUNCTION eventing.claim_timers(reader eventing.reader, request eventing.claim_request) RETURNS SETOF eventing.claimed_job
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET plan_cache_mode TO 'force_generic_plan'
    SET enable_seqscan TO 'off'
    SET enable_sort TO 'off'
    SET jit TO 'off'
    AS $$
declare
  timer record;
  bytes bigint := 0;
begin
  for timer in
    select key, id, due, rounds, claimed_until, type, subject, data, metadata from eventing.timers
    where service = reader.consumer and due between request.since and now() and (claimed_until is null or claimed_until < now())
      and (reader.only_types is null or type = any (reader.only_types))
      and (reader.except_types is null or type <> all (reader.except_types))
    order by due limit request.max_jobs for update skip locked
  loop
    update eventing.timers set claim = request.claim, claimed_until = now() + request.lease_ms * interval '1 ms'
    where key = timer.key and id = timer.id;
    return next row(timer.key, timer.id::text, timer.due, timer.rounds, timer.metadata ->> '_postponed', null::timestamptz,
      timer.claimed_until is not null, timer.data::text,
      json_build_object('type', timer.type, 'subject', timer.subject, 'metadata', timer.metadata - '_postponed' - '_under')::text);
    bytes := bytes + coalesce(octet_length(timer.data::text), 0);
    exit when bytes >= request.max_bytes;
  end loop;

  return next eventing.next_due_at((
    select due from eventing.timers
    where service = reader.consumer and due > now() and due < now() + interval '2 s'
      and (reader.only_types is null or type = any (reader.only_types))
      and (reader.except_types is null or type <> all (reader.except_types))
    order by due limit 1));
end $$;
CREATE FUNCTION eventing.defer_events(of_consumer text, changes eventing.job_change[]) RETURNS SETOF boolean
    LANGUAGE sql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
  select eventing.defer_job(change) from unnest(changes) change
$$;
CREATE FUNCTION eventing.defer_job(change eventing.job_change) RETURNS boolean
    LANGUAGE plpgsql
    SET plan_cache_mode TO 'force_generic_plan'
    SET enable_seqscan TO 'off'
    SET enable_sort TO 'off'
    SET jit TO 'off'
    AS $$
begin
  update eventing.jobs
  set rounds = greatest(rounds, change.new_rounds),
    error = case when not change.clears_error then coalesce(change.error, error) end,
    postponed = case when rounds <= change.rounds then change.state else postponed end,
    first_failed_at = coalesce(first_failed_at, case when change.error is not null then now() end)
  where id = change.id::uuid and (claim = change.claim or rounds < change.new_rounds);
  if not found then
    return false;
  end if;

  update eventing.jobs
  set claim = change.new_claim,
    claimed_until = now() + change.lease_ms * interval '1 ms',
    due = coalesce(now() + change.delay_ms * interval '1 ms', due),
    turn = case when change.new_claim is not null then turn end
  where id = change.id::uuid and (claim is null or claim = change.claim or change.ends_any_claim);
  return found;
end $$;
CREATE FUNCTION eventing.defer_named_timers(of_consumer text, changes eventing.job_change[]) RETURNS SETOF boolean
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET plan_cache_mode TO 'force_generic_plan'
    SET enable_seqscan TO 'off'
    SET enable_sort TO 'off'
    SET jit TO 'off'
    AS $$
declare
  change eventing.job_change;
begin
  foreach change in array changes loop
    perform from eventing.jobs where id = change.id::uuid for update skip locked;
    if found then
      return next eventing.defer_job(change);
    else
      return next false;
    end if;
  end loop;
end $$;
CREATE FUNCTION eventing.defer_ordered(of_consumer text, changes eventing.job_change[]) RETURNS SETOF boolean
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET plan_cache_mode TO 'force_generic_plan'
    SET enable_seqscan TO 'off'
    SET enable_sort TO 'off'
    SET jit TO 'off'
    AS $$
declare
  change eventing.job_change;
begin
  perform eventing.lock_subjects(array(select key::uuid from unnest(changes)));
  foreach change in array changes loop
    update eventing.held_subjects
    set rounds = greatest(rounds, change.new_rounds),
      error = case when not change.clears_error then coalesce(change.error, error) end,
      postponed = case when rounds <= change.rounds then change.state else postponed end,
      first_failed_at = coalesce(first_failed_at, case when change.error is not null then now() end)
    where id = change.key::uuid and (claim = change.claim or (rounds < change.new_rounds and head = change.id::bigint));
    if not found then
      return next false;
      continue;
    end if;

    update eventing.held_subjects
    set claim = change.new_claim,
      due = case when change.is_held then 'infinity' else coalesce(now() + change.delay_ms * interval '1 ms', now()) end,
      letter_id = change.letter_id
    where id = change.key::uuid and (claim is null or claim = change.claim or change.ends_any_claim);
    return next found;
  end loop;
end $$;
CREATE FUNCTION eventing.defer_runs(of_consumer text, changes eventing.job_change[]) RETURNS SETOF boolean
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET jit TO 'off'
    AS $$
declare
  change eventing.job_change;
begin
  perform eventing.lock_schedules(of_consumer, array(select key from unnest(changes)));
  foreach change in array changes loop
    update eventing.schedules
    set rounds = greatest(rounds, change.new_rounds),
      error = case when not change.clears_error then coalesce(change.error, error) end,
      postponed = case when rounds <= change.rounds then change.state else postponed end,
      first_failed_at = coalesce(first_failed_at, case when change.error is not null then now() end)
    where consumer = of_consumer and name = change.key
      and (claim = change.claim or (rounds < change.new_rounds and (extract(epoch from runs[1]) * 1000)::bigint = change.id::bigint));
    if not found then
      return next false;
      continue;
    end if;

    update eventing.schedules
    set claim = change.new_claim,
      claimed_until = now() + change.lease_ms * interval '1 ms',
      retry_at = coalesce(now() + change.delay_ms * interval '1 ms', retry_at)
    where consumer = of_consumer and name = change.key and (claim is null or claim = change.claim or change.ends_any_claim);
    return next found;
  end loop;
end $$;
CREATE FUNCTION eventing.defer_timers(of_consumer text, changes eventing.job_change[]) RETURNS SETOF boolean
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET plan_cache_mode TO 'force_generic_plan'
    SET enable_seqscan TO 'off'
    SET enable_sort TO 'off'
    SET jit TO 'off'
    AS $$
declare
  change eventing.job_change;
  planned timestamptz;
  new_metadata jsonb;
  stored_rounds integer;
begin
  foreach change in array changes loop
    select due + coalesce((select offset_ms from eventing.clock), 0) * interval '1 ms', metadata, rounds
    into planned, new_metadata, stored_rounds from eventing.timers
    where key = change.key and id = change.id::uuid and (claim = change.claim or rounds < change.new_rounds) for update skip locked;
    if not found then
      return next false;
      continue;
    end if;

    -- Event-sourced services store no planned time, so it is saved before the column due changes.
    new_metadata := jsonb_build_object('time', to_char(planned at time zone 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.MS"Z"')) || new_metadata;
    if stored_rounds <= change.rounds then
      new_metadata := (new_metadata - '_postponed') || jsonb_strip_nulls(jsonb_build_object('_postponed', change.state::jsonb));
    end if;
    update eventing.timers
    set rounds = greatest(rounds, change.new_rounds),
      error = case when not change.clears_error then coalesce(change.error, error) end,
      metadata = new_metadata
    where key = change.key and id = change.id::uuid;

    update eventing.timers
    set claim = change.new_claim,
      claimed_until = now() + change.lease_ms * interval '1 ms',
      due = case when change.is_held then 'infinity' else coalesce(now() + change.delay_ms * interval '1 ms', due) end
    where key = change.key and id = change.id::uuid and (claim is null or claim = change.claim or change.ends_any_claim);
    return next found;
  end loop;
end $$;
CREATE TABLE eventing.jobs (
    id uuid DEFAULT gen_random_uuid() NOT NULL,
    consumer text NOT NULL,
    due timestamp with time zone DEFAULT now() NOT NULL,
    claim uuid,
    claimed_until timestamp with time zone,
    rounds integer DEFAULT 0 NOT NULL,
    error text,
    first_failed_at timestamp with time zone,
    postponed text,
    event_id text NOT NULL,
    type text NOT NULL,
    subject text NOT NULL,
    body bytea NOT NULL,
    envelope text NOT NULL,
    service text,
    key text,
    priority smallint,
    group_key text,
    source text,
    turn uuid
);
CREATE FUNCTION eventing.end_of_rate_limit(job eventing.jobs) RETURNS timestamp with time zone
    LANGUAGE sql STABLE
    AS $$
  select nullif(not_before, 'infinity') from eventing.group_rates
  where consumer = job.consumer and group_key = job.group_key order by written_at desc limit 1
$$;
CREATE FUNCTION eventing.envelope_under(envelope text, note text) RETURNS text
    LANGUAGE sql IMMUTABLE
    AS $_$
  select regexp_replace(envelope, '(,"under":"[^"]*")?[}]$', '') || coalesce(',"under":"' || note || '"', '') || '}'
$_$;
CREATE FUNCTION eventing.find_default_timers(of_keys text[], of_ids text[]) RETURNS TABLE(timer_id text, timer_key text, timer_subject text, timer_claim uuid, is_repeating boolean)
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
begin
  return query
    select wanted, key, subject, claim, false
    from eventing.timers,
      unnest(array[id::text, case when starts_with(metadata ->> '_under', claim::text) then split_part(metadata ->> '_under', ' ', 2) end]) wanted
    where key = any (of_keys) and wanted = any (of_ids);
end $$;
CREATE FUNCTION eventing.find_named_timers(of_keys text[], of_ids text[]) RETURNS TABLE(timer_id text, timer_key text, timer_subject text, timer_claim uuid, is_repeating boolean)
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
declare
  row_ids uuid[] := eventing.find_timer_ids(of_keys);
begin
  return query
    select wanted, key, subject, claim, wanted = id::text and strpos(envelope, '"repeat":{') > 0
    from eventing.jobs,
      unnest(array[id::text, case when starts_with(envelope::json ->> 'under', claim::text) then split_part(envelope::json ->> 'under', ' ', 2) end]) wanted
    where id = any (row_ids) and wanted = any (of_ids);
end $$;
CREATE FUNCTION eventing.find_next_start(request eventing.lane_request, of_group text, running_turns uuid[], first_claim_ends timestamp with time zone, moment timestamp with time zone) RETURNS timestamp with time zone
    LANGUAGE plpgsql
    AS $$
declare
  spacing interval := request.spacing_ms * interval '1 ms';
  rate eventing.group_rates;
begin
  select * into rate from eventing.group_rates where consumer = request.consumer and group_key = of_group order by written_at desc limit 1;
  if rate.not_before = 'infinity' and rate.turn = any (running_turns) then
    return first_claim_ends;
  end if;

  -- The turn has ended without a report, so it may have started just now. A late report corrects this.
  if rate.not_before = 'infinity' then
    perform eventing.store_rate(request.consumer, of_group, moment + spacing, rate.turn, moment);
    return moment + spacing;
  end if;

  -- A deploy may have relaxed the limit since the row was written.
  rate.not_before := least(rate.not_before, rate.written_at + spacing);
  return case when rate.not_before > moment then rate.not_before end;
end $$;
CREATE TABLE eventing.group_lanes (
    consumer text NOT NULL,
    group_key text NOT NULL,
    priority smallint NOT NULL,
    written_at timestamp with time zone NOT NULL,
    due timestamp with time zone NOT NULL,
    waits_for text,
    since timestamp with time zone NOT NULL,
    since_id uuid DEFAULT '00000000-0000-0000-0000-000000000000'::uuid NOT NULL,
    checked_at timestamp with time zone DEFAULT now() NOT NULL,
    last_turn_at timestamp with time zone DEFAULT '-infinity'::timestamp with time zone NOT NULL,
    running text[] DEFAULT '{}'::text[] NOT NULL,
    turns uuid[] DEFAULT '{}'::uuid[] NOT NULL,
    first_claim_ends timestamp with time zone
);
CREATE TABLE eventing.lane_cursors (
    consumer text NOT NULL,
    version bigint NOT NULL,
    locked_at timestamp with time zone DEFAULT now() NOT NULL,
    priorities smallint[] DEFAULT '{}'::smallint[] NOT NULL,
    reached timestamp with time zone[] DEFAULT array_fill('-infinity'::timestamp with time zone, ARRAY[11], ARRAY[0]) NOT NULL
);
CREATE FUNCTION eventing.find_obstacle(request eventing.lane_request, cursors eventing.lane_cursors, lane eventing.group_lanes, moment timestamp with time zone, OUT until timestamp with time zone, OUT is_rival boolean) RETURNS record
    LANGUAGE plpgsql
    AS $$
declare
  other eventing.group_lanes;
  turns uuid[] := lane.turns;
  first_claim_ends timestamptz := lane.first_claim_ends;
  own_last_turn timestamptz := lane.last_turn_at;
  rival_last_turn timestamptz := '-infinity';
  rival eventing.group_lanes;
  urgent eventing.group_lanes;
begin
  is_rival := false;
  if cardinality(cursors.priorities) > 1 then
    for other in select * from eventing.lanes_of_group(lane.consumer, lane.group_key, array_remove(cursors.priorities, lane.priority)) loop
      if other.written_at <= cursors.locked_at and other.running <> '{}' then
        other := eventing.refresh_lane(other, moment);
      end if;
      turns := turns || other.turns;
      first_claim_ends := least(first_claim_ends, other.first_claim_ends);
      if (other.priority = 10) = (lane.priority = 10) then
        own_last_turn := greatest(own_last_turn, other.last_turn_at);
        if other.priority > lane.priority and (other.due <= moment or other.waits_for = 'limit') then
          urgent := other;
        end if;
      else
        rival_last_turn := greatest(rival_last_turn, other.last_turn_at);
        -- A lane that has been due for longer has no worker with a free slot.
        if other.due between moment - interval '3 s' and moment or (other.due > moment and other.waits_for = 'limit') then
          rival := other;
        end if;
      end if;
    end loop;
  end if;

  -- A slow claim may have read that time a while ago, and a lane that is stored with a past time could lie behind the cursor forever.
  first_claim_ends := greatest(first_claim_ends, moment + interval '100 ms');
  if request.spacing_ms is not null then
    until := eventing.find_next_start(request, lane.group_key, turns, first_claim_ends, moment);
  end if;
  if until is null and cardinality(turns) >= request.max_running then
    until := first_claim_ends;
  end if;
  if until is not null then
    return;
  end if;

  -- The group has room, which goes to its more urgent jobs first. Timers and events take turns for the last of it, and timers begin.
  if rival.due is not null and (request.spacing_ms is not null or cardinality(turns) = request.max_running - 1) then
    is_rival := rival_last_turn < own_last_turn or (rival_last_turn = own_last_turn and rival.priority = 10);
  end if;
  if is_rival then
    urgent := rival;
  end if;
  if urgent.due > moment then
    urgent.due := moment;
    perform eventing.store_lane(urgent, moment);
  end if;
  if urgent.due is not null then
    until := moment + interval '50 ms';
  end if;
end $$;
CREATE FUNCTION eventing.find_timer_ids(of_keys text[]) RETURNS uuid[]
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_sort TO 'off'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
begin
  return array(select id from eventing.jobs where key = any (of_keys) order by key);
end $$;
CREATE FUNCTION eventing.find_unsorted(of_consumer text, is_timers boolean, since timestamp with time zone, since_id uuid) RETURNS TABLE(job_id uuid, job_due timestamp with time zone, job_body text, job_envelope text)
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET plan_cache_mode TO 'force_generic_plan'
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    SET enable_sort TO 'off'
    SET jit TO 'off'
    AS $$
declare
  max_passed constant integer := 10000;
  max_jobs constant integer := 500;
  max_bytes constant integer := 4 * 1024 * 1024;
  job record;
  jobs integer := 0;
  bytes bigint := 0;
begin
  for job in
    select * from (
      select *, row_number() over () = max_passed as is_last from (
        (select id, due, priority, body, envelope from eventing.jobs
         where not is_timers and consumer = of_consumer and key is null and (due, id) >= (since, since_id) and due <= now()
         order by due, id limit max_passed)
        union all
        (select id, due, priority, body, envelope from eventing.jobs
         where is_timers and consumer = of_consumer and key is not null and (due, id) >= (since, since_id) and due <= now()
         order by due, id limit max_passed)) ahead) numbered
    where priority is null or is_last
  loop
    if job.priority is null then
      return query values (job.id, job.due, encode(job.body, 'base64'), job.envelope);
      jobs := jobs + 1;
      bytes := bytes + octet_length(job.body);
    end if;
    if job.is_last or jobs >= max_jobs or bytes >= max_bytes then
      return query values (job.id, job.due, null::text, null::text);
      return;
    end if;
  end loop;
  return query values (null::uuid, eventing.first_due_unsorted(of_consumer, is_timers, now() + interval '1 microsecond'), null::text, null::text);
end $$;
CREATE FUNCTION eventing.finish_events(of_consumer text, held eventing.held_job[]) RETURNS SETOF eventing.held_job
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET plan_cache_mode TO 'force_generic_plan'
    SET enable_seqscan TO 'off'
    SET enable_sort TO 'off'
    SET jit TO 'off'
    AS $$
declare
  same_claim record;
begin
  for same_claim in select claim, array_agg(id::uuid) as ids from unnest(held) group by claim loop
    return query
      delete from eventing.jobs where id = any (same_claim.ids) and claim = same_claim.claim
      returning id::text, id::text, claim, null::text;
  end loop;
end $$;
CREATE FUNCTION eventing.finish_named_timers(of_consumer text, held eventing.held_job[]) RETURNS SETOF eventing.held_job
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET plan_cache_mode TO 'force_generic_plan'
    SET enable_seqscan TO 'off'
    SET enable_sort TO 'off'
    SET jit TO 'off'
    AS $$
declare
  job eventing.held_job;
  timer record;
begin
  foreach job in array held loop
    delete from eventing.jobs
    where id = (select id from eventing.jobs where id = job.id::uuid and claim = job.claim for update skip locked)
    returning subject, id, consumer, key, type into timer;
    continue when not found;

    insert into eventing.fired_timers (subject, id, consumer, key, type)
    values (timer.subject, timer.id, timer.consumer, timer.key, timer.type) on conflict do nothing;
    return next job;
  end loop;
end $$;
CREATE FUNCTION eventing.finish_ordered(of_consumer text, held eventing.held_job[]) RETURNS SETOF eventing.held_job
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET plan_cache_mode TO 'force_generic_plan'
    SET enable_seqscan TO 'off'
    SET enable_sort TO 'off'
    SET jit TO 'off'
    AS $$
declare
  job eventing.held_job;
  finished_position bigint;
begin
  perform eventing.lock_subjects(array(select key::uuid from unnest(held)));
  foreach job in array held loop
    update eventing.held_subjects
    set head = head + 1, due = now(), claim = null, rounds = 0, error = null, first_failed_at = null, letter_id = null, postponed = null
    where id = job.key::uuid and claim = job.claim and head < tail
    returning head - 1 into finished_position;
    if not found then
      delete from eventing.held_subjects where id = job.key::uuid and claim = job.claim returning head into finished_position;
    end if;
    continue when not found;

    delete from eventing.held_events where subject_id = job.key::uuid and position = finished_position;
    return next job;
  end loop;
end $$;
CREATE FUNCTION eventing.finish_runs(of_consumer text, held eventing.held_job[]) RETURNS SETOF eventing.held_job
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET jit TO 'off'
    AS $$
declare
  job eventing.held_job;
begin
  perform eventing.lock_schedules(of_consumer, array(select key from unnest(held)));
  foreach job in array held loop
    update eventing.schedules
    set claim = null, claimed_until = null, retry_at = null, runs = runs[2:], rounds = 0, error = null, first_failed_at = null, postponed = null,
      last_run = runs[1], last_ended_at = now(), last_error = left(job.error, 2000)
    where consumer = of_consumer and name = job.key and claim = job.claim;
    if found then
      return next job;
    end if;
  end loop;
end $$;
CREATE FUNCTION eventing.fire_default_timer(of_key text, of_id uuid, of_subject text, of_claim uuid, may_be_replaced boolean) RETURNS boolean
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
declare
  timer record;
begin
  delete from eventing.timers where key = of_key and coalesce(id = of_id, false) returning service, type into timer;
  if found then
    insert into eventing.fired_timers (subject, id, consumer, key, type)
    values (of_subject, of_id, timer.service, of_key, timer.type) on conflict do nothing;
    return true;
  end if;
  if may_be_replaced then
    -- No later step settles a timer of the default consumer, so its successor is released here.
    update eventing.timers set claim = null, claimed_until = null where key = of_key and claim = of_claim and claimed_until is not null;
    if found then
      return true;
    end if;
  end if;
  return exists (select from eventing.fired_timers where subject = of_subject and id = of_id);
end $$;
CREATE FUNCTION eventing.fire_named_timer(of_key text, of_id uuid, of_subject text, of_claim uuid, may_be_replaced boolean, keeps_row boolean) RETURNS boolean
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
declare
  timer record;
  row_ids uuid[];
begin
  if keeps_row then
    select consumer, type into timer from eventing.jobs where id = of_id for update;
  else
    delete from eventing.jobs where id = of_id returning consumer, type into timer;
  end if;
  if found then
    insert into eventing.fired_timers (subject, id, consumer, key, type)
    values (of_subject, of_id, timer.consumer, of_key, timer.type) on conflict do nothing;
    return true;
  end if;
  if may_be_replaced then
    row_ids := eventing.find_timer_ids(array[of_key]);
    if exists (select from eventing.jobs where id = any (row_ids) and claim = of_claim and claimed_until is not null) then
      -- From now on, find_named_timers no longer finds the timer that has fired.
      update eventing.jobs set envelope = replace(envelope, ' ' || of_id::text, '')
      where id = any (row_ids) and strpos(envelope, ' ' || of_id::text) > 0;
      return true;
    end if;
  end if;
  return exists (select from eventing.fired_timers where subject = of_subject and id = of_id);
end $$;
CREATE FUNCTION eventing.first_due_events(reader eventing.reader, since timestamp with time zone) RETURNS timestamp with time zone
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET plan_cache_mode TO 'force_generic_plan'
    SET enable_seqscan TO 'off'
    SET enable_sort TO 'off'
    SET jit TO 'off'
    AS $$
begin
  return (
    select due from eventing.jobs
    where consumer = reader.consumer and key is null and due >= since and due < now() + interval '2 s'
      and (claimed_until is null or claimed_until < now())
      and (reader.only_redriven_runs is null or (type = subject and service is null))
    order by due limit 1);
end $$;
CREATE FUNCTION eventing.first_due_lanes(of_consumer text, is_timers boolean) RETURNS timestamp with time zone
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET plan_cache_mode TO 'force_generic_plan'
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    SET enable_sort TO 'off'
    SET jit TO 'off'
    AS $$
declare
  cursors eventing.lane_cursors;
begin
  select * into cursors from eventing.lane_cursors where consumer = of_consumer order by version desc limit 1;
  return (
    select min(lane.due) from unnest(cursors.priorities) wanted, lateral (
      select due from eventing.group_lanes
      where consumer = of_consumer and priority = wanted and isfinite(due)
        and due >= least(cursors.reached[wanted], now()) and due < now() + interval '2 s'
      order by due limit 1) lane
    where (wanted = 10) = is_timers);
end $$;
CREATE FUNCTION eventing.first_due_named_timers(reader eventing.reader, since timestamp with time zone) RETURNS timestamp with time zone
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET plan_cache_mode TO 'force_generic_plan'
    SET enable_seqscan TO 'off'
    SET enable_sort TO 'off'
    SET jit TO 'off'
    AS $$
begin
  return (
    select due from eventing.jobs
    where consumer = reader.consumer and key is not null and due >= since and due < now() + interval '2 s'
      and (claimed_until is null or claimed_until < now())
    order by due limit 1);
end $$;
CREATE FUNCTION eventing.first_due_ordered(reader eventing.reader, since timestamp with time zone) RETURNS timestamp with time zone
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET plan_cache_mode TO 'force_generic_plan'
    SET enable_seqscan TO 'off'
    SET enable_sort TO 'off'
    SET jit TO 'off'
    AS $$
begin
  return (
    select due from eventing.held_subjects
    where consumer = reader.consumer and due >= since and due < now() + interval '2 s'
    order by due limit 1);
end $$;
CREATE FUNCTION eventing.first_due_runs(reader eventing.reader, since timestamp with time zone) RETURNS timestamp with time zone
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET jit TO 'off'
    AS $$
begin
  return (
    select min(due) from eventing.schedules, coalesce(retry_at, runs[1], next_run) due
    where consumer = reader.consumer and name = any (reader.only_types) and due < now() + interval '2 s'
      and (claimed_until is null or claimed_until < now()));
end $$;
CREATE FUNCTION eventing.first_due_timers(reader eventing.reader, since timestamp with time zone) RETURNS timestamp with time zone
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET plan_cache_mode TO 'force_generic_plan'
    SET enable_seqscan TO 'off'
    SET enable_sort TO 'off'
    SET jit TO 'off'
    AS $$
begin
  return (
    select due from eventing.timers
    where service = reader.consumer and due >= since and due < now() + interval '2 s' and (claimed_until is null or claimed_until < now())
      and (reader.only_types is null or type = any (reader.only_types))
      and (reader.except_types is null or type <> all (reader.except_types))
    order by due limit 1);
end $$;
CREATE FUNCTION eventing.first_due_unsorted(of_consumer text, is_timers boolean, since timestamp with time zone) RETURNS timestamp with time zone
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET plan_cache_mode TO 'force_generic_plan'
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    SET enable_sort TO 'off'
    SET jit TO 'off'
    AS $$
begin
  if is_timers then
    return (
      select due from eventing.jobs
      where consumer = of_consumer and key is not null and priority is null and due >= since and due < now() + interval '2 s'
      order by due limit 1);
  end if;
  return (
    select due from eventing.jobs
    where consumer = of_consumer and key is null and priority is null and due >= since and due < now() + interval '2 s'
    order by due limit 1);
end $$;
CREATE FUNCTION eventing.forget_failed_job(of_source text, of_id text, of_type text) RETURNS boolean
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
begin
  if not (has_table_privilege('eventing.job_results', 'delete') and has_table_privilege('eventing.consumers', 'select')) then
    return false;
  end if;
  delete from eventing.job_results
  where event_id = of_id and source = of_source and state = 'failed'
    and (select eventing.matches_patterns(patterns, of_type) from eventing.consumers where consumer = job_results.consumer);
  return found;
end $$;
CREATE FUNCTION eventing.forward_lane() RETURNS trigger
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
begin
  perform eventing.open_lanes(new.consumer, array[new.group_key], array[new.priority], array[new.due]);
  return null;
end $$;
CREATE FUNCTION eventing.has_attributes(body bytea, attributes jsonb) RETURNS boolean
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
begin
  begin
    return convert_from(body, 'UTF8')::jsonb @> attributes;
  exception when data_exception then
    return regexp_replace(convert_from(body, 'UTF8'), '(' || repeat(chr(92), 2) || 'u)(0000|[dD][89a-fA-F]..)', chr(92) || '1fffd', 'g')::jsonb
      @> attributes;
  end;
exception when data_exception or statement_too_complex then
  return false;
end $$;
CREATE FUNCTION eventing.has_open_events(of_consumer text, is_paused boolean, max_rounds integer) RETURNS boolean
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET plan_cache_mode TO 'force_generic_plan'
    SET enable_seqscan TO 'off'
    SET enable_sort TO 'off'
    SET jit TO 'off'
    AS $$
begin
  return exists (
    select from eventing.jobs
    where consumer = of_consumer and key is null and isfinite(due) and (
      claimed_until > now()
      or (not is_paused and due <= now())
      or (not is_paused and error is not null and (max_rounds is null or rounds between 1 and max_rounds))));
end $$;
CREATE FUNCTION eventing.has_open_named_timers(of_consumer text, is_paused boolean, max_rounds integer) RETURNS boolean
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET plan_cache_mode TO 'force_generic_plan'
    SET enable_seqscan TO 'off'
    SET enable_sort TO 'off'
    SET jit TO 'off'
    AS $$
begin
  return exists (
    select from eventing.jobs
    where consumer = of_consumer and key is not null and isfinite(due)
      and (claimed_until > now() or (not is_paused and (due <= now() or error is not null))));
end $$;
CREATE FUNCTION eventing.has_open_ordered(of_consumer text, is_paused boolean, max_rounds integer) RETURNS boolean
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET plan_cache_mode TO 'force_generic_plan'
    SET enable_seqscan TO 'off'
    SET enable_sort TO 'off'
    SET jit TO 'off'
    AS $$
begin
  return exists (
    select from eventing.held_subjects
    where consumer = of_consumer and isfinite(due)
      and ((claim is not null and due > now()) or (not is_paused and (due <= now() or error is not null))));
end $$;
CREATE FUNCTION eventing.has_open_runs(of_consumer text, is_paused boolean, max_rounds integer) RETURNS boolean
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET jit TO 'off'
    AS $$
begin
  return exists (
    select from eventing.schedules, coalesce(retry_at, runs[1], next_run) due
    where consumer = of_consumer and isfinite(due) and eventing.is_declared(schedules)
      and (claimed_until > now() or (not is_paused and (due <= now() or error is not null))));
end $$;
CREATE FUNCTION eventing.has_open_timers(of_consumer text, is_paused boolean, max_rounds integer) RETURNS boolean
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET plan_cache_mode TO 'force_generic_plan'
    SET enable_seqscan TO 'off'
    SET enable_sort TO 'off'
    SET jit TO 'off'
    AS $$
begin
  return eventing.is_handled_live(of_consumer) and exists (
    select from eventing.timers
    where service = of_consumer and isfinite(due) and (
      claimed_until > now()
      or (not is_paused and due <= now())
      or (not is_paused and error is not null and rounds between 1 and max_rounds)));
end $$;
CREATE FUNCTION eventing.is_cancelled(of_consumer text, of_source text, of_id text) RETURNS boolean
    LANGUAGE plpgsql STABLE
    SET enable_seqscan TO 'off'
    AS $$
declare
  known_state text;
begin
  select state into known_state from eventing.job_results where event_id = of_id and source = of_source and consumer = of_consumer;
  return known_state is not distinct from 'cancelled';
end $$;
CREATE TABLE eventing.schedules (
    consumer text NOT NULL,
    name text NOT NULL,
    service text NOT NULL,
    pattern text NOT NULL,
    time_zone text NOT NULL,
    missed text NOT NULL,
    declared_at timestamp with time zone DEFAULT now() NOT NULL,
    next_run timestamp with time zone NOT NULL,
    runs timestamp with time zone[] DEFAULT '{}'::timestamp with time zone[] NOT NULL,
    claim uuid,
    claimed_until timestamp with time zone,
    retry_at timestamp with time zone,
    postponed text,
    rounds integer DEFAULT 0 NOT NULL,
    error text,
    first_failed_at timestamp with time zone,
    last_run timestamp with time zone,
    last_ended_at timestamp with time zone,
    last_error text
);
CREATE FUNCTION eventing.is_declared(schedule eventing.schedules) RETURNS boolean
    LANGUAGE sql STABLE
    AS $$
  select exists (
    select from eventing.instances where schedules -> schedule.consumer @> to_jsonb(schedule.name) and seen_at > now() - interval '30 s')
$$;
CREATE FUNCTION eventing.is_handled_live(of_consumer text) RETURNS boolean
    LANGUAGE sql STABLE
    AS $$
  select exists (select from eventing.instances where consumers -> of_consumer <> '[]' and seen_at > now() - interval '30 s')
$$;
CREATE FUNCTION eventing.is_request_trigger_on() RETURNS boolean
    LANGUAGE plpgsql STABLE
    AS $$
begin
  return exists (
    select from pg_trigger
    where tgrelid = 'eventing.timer_requests'::regclass and tgname = 'on_timer_request'
      and tgenabled::text in ('A', case current_setting('session_replication_role') when 'replica' then 'R' else 'O' end));
end $$;
CREATE FUNCTION eventing.keep_refused() RETURNS trigger
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
begin
  if exists (select from eventing.refused_events where position = old.position) then
    return null;
  end if;
  return old;
end $$;
CREATE FUNCTION eventing.lanes_of_group(of_consumer text, of_group text, priorities smallint[]) RETURNS SETOF eventing.group_lanes
    LANGUAGE sql STABLE
    AS $$
  select lane.* from unnest(priorities) wanted, lateral (
    select * from eventing.group_lanes where consumer = of_consumer and group_key = of_group and priority = wanted
    order by written_at desc limit 1) lane
$$;
CREATE FUNCTION eventing.lock_lanes(of_consumer text, new_priorities smallint[]) RETURNS eventing.lane_cursors
    LANGUAGE plpgsql
    AS $$
declare
  cursors eventing.lane_cursors;
begin
  perform pg_advisory_xact_lock(1868000007, hashtext(of_consumer));
  select * into cursors from eventing.lane_cursors where consumer = of_consumer order by version desc limit 1;
  if not found then
    -- Version 0 stays, so that a statement which cannot see these rows yet fails here too.
    insert into eventing.lane_cursors (consumer, version) values (of_consumer, 0), (of_consumer, 1) on conflict do nothing;
    select * into cursors from eventing.lane_cursors where consumer = of_consumer and version = 1;
  end if;

  -- The server's clock was set back, or a failover has brought another clock.
  if clock_timestamp() < any (cursors.reached) then
    cursors.reached := array_fill(timestamptz '-infinity', array[11], array[0]);
  end if;
  if not cursors.priorities @> new_priorities then
    cursors.priorities := array(select priority from generate_series(10, 0, -1) priority where priority = any (cursors.priorities || new_priorities));
  end if;
  update eventing.lane_cursors
  set version = version + 1, locked_at = clock_timestamp(), priorities = cursors.priorities, reached = cursors.reached
  where consumer = of_consumer and version = cursors.version
  returning * into cursors;
  return cursors;
end $$;
CREATE FUNCTION eventing.lock_named_timer(of_service text, of_key text) RETURNS uuid
    LANGUAGE plpgsql
    SET enable_sort TO 'off'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
begin
  return (select id from eventing.jobs where key = any (array[of_key]) and coalesce(service = of_service, false) order by key for update);
end $$;
CREATE FUNCTION eventing.lock_schedules(of_consumer text, names text[]) RETURNS void
    LANGUAGE plpgsql
    SET jit TO 'off'
    AS $$
begin
  perform from eventing.schedules where consumer = of_consumer and name = any (names) order by name for update;
end $$;
CREATE FUNCTION eventing.lock_subjects(ids uuid[]) RETURNS void
    LANGUAGE plpgsql
    SET plan_cache_mode TO 'force_generic_plan'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
begin
  perform from eventing.held_subjects where id = any (ids) order by source, subject for update;
end $$;
CREATE FUNCTION eventing.lock_timer_requests(of_service text, of_key text) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
begin
  insert into eventing.timer_requests (key, service, id, due, type, subject)
  values (of_key, of_service, '00000000-0000-0000-0000-000000000000', '9999-12-31', '', '') on conflict do nothing;
  if found then
    delete from eventing.timer_requests where key = of_key and service = of_service;
  end if;
end $$;
CREATE FUNCTION eventing.matches_patterns(patterns jsonb, type text) RETURNS boolean
    LANGUAGE sql IMMUTABLE
    AS $_$
  select exists (
    select from jsonb_array_elements_text(patterns) pattern
    where '.' || type ~ ('^' || (
      select string_agg(
        case word
          when '#' then '([.][^.]*)*'
          when '*' then '[.][^.]*'
          else '[.]' || regexp_replace(word, '[][' || repeat(chr(92), 2) || '^$|?*+(){}]', repeat(chr(92), 3) || '&', 'g') end,
        '' order by place)
      from unnest(string_to_array(pattern, '.')) with ordinality words (word, place)) || '$'))
$_$;
CREATE FUNCTION eventing.next_due_at(due timestamp with time zone) RETURNS eventing.claimed_job
    LANGUAGE sql IMMUTABLE
    AS $$
  select row(null, null, due, null, null, null, null, null, null)::eventing.claimed_job
$$;
CREATE FUNCTION eventing.next_visit(moment timestamp with time zone, skipping_lanes integer) RETURNS timestamp with time zone
    LANGUAGE sql STABLE
    AS $$
  select to_timestamp(ceil(extract(epoch from moment + interval '50 ms' + skipping_lanes * interval '10 ms') * 4) / 4)
$$;
CREATE FUNCTION eventing.next_work_events(reader eventing.reader, max_rounds integer) RETURNS timestamp with time zone
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET plan_cache_mode TO 'force_generic_plan'
    SET enable_seqscan TO 'off'
    SET enable_sort TO 'off'
    SET jit TO 'off'
    AS $$
begin
  return (
    select min(greatest(due, eventing.end_of_rate_limit(jobs)))
    from eventing.jobs
    where consumer = reader.consumer and key is null
      and (reader.only_redriven_runs is null or (type = subject and service is null))
      and (due <= now() or error is null or max_rounds is null or rounds between 1 and max_rounds));
end $$;
CREATE FUNCTION eventing.next_work_named_timers(reader eventing.reader, max_rounds integer) RETURNS timestamp with time zone
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET plan_cache_mode TO 'force_generic_plan'
    SET enable_seqscan TO 'off'
    SET enable_sort TO 'off'
    SET jit TO 'off'
    AS $$
begin
  return (
    select min(greatest(due, eventing.end_of_rate_limit(jobs)))
    from eventing.jobs where consumer = reader.consumer and key is not null);
end $$;
CREATE FUNCTION eventing.next_work_ordered(reader eventing.reader, max_rounds integer) RETURNS timestamp with time zone
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET plan_cache_mode TO 'force_generic_plan'
    SET enable_seqscan TO 'off'
    SET enable_sort TO 'off'
    SET jit TO 'off'
    AS $$
begin
  return (select min(case when claim is null then due else now() end) from eventing.held_subjects where consumer = reader.consumer);
end $$;
CREATE FUNCTION eventing.next_work_runs(reader eventing.reader, max_rounds integer) RETURNS timestamp with time zone
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET jit TO 'off'
    AS $$
begin
  return (
    select min(coalesce(retry_at, runs[1], next_run)) from eventing.schedules
    where consumer = reader.consumer and name = any (reader.only_types));
end $$;
CREATE FUNCTION eventing.next_work_timers(reader eventing.reader, max_rounds integer) RETURNS timestamp with time zone
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET plan_cache_mode TO 'force_generic_plan'
    SET enable_seqscan TO 'off'
    SET enable_sort TO 'off'
    SET jit TO 'off'
    AS $$
begin
  return (
    select min(due) from eventing.timers
    where service = reader.consumer and (due <= now() or error is null or rounds between 1 and max_rounds));
end $$;
CREATE FUNCTION eventing.on_timer_request() RETURNS trigger
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
begin
  perform eventing.apply_timer_request(new);
  return null;
end $$;
CREATE FUNCTION eventing.open_lanes(of_consumer text, groups text[], priorities smallint[], dues timestamp with time zone[]) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET plan_cache_mode TO 'force_generic_plan'
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    SET enable_sort TO 'off'
    SET jit TO 'off'
    AS $$
declare
  locked_at timestamptz := (eventing.lock_lanes(of_consumer, priorities)).locked_at;
  moment timestamptz := locked_at;
  opened record;
  lane eventing.group_lanes;
begin
  for opened in select * from unnest(groups, priorities, dues) as opened (group_key, priority, first_due) loop
    moment := moment + interval '1 microsecond';
    select * into lane from eventing.group_lanes
    where consumer = of_consumer and group_key = opened.group_key and priority = opened.priority order by written_at desc limit 1;
    if not found then
      insert into eventing.group_lanes (consumer, group_key, priority, written_at, due, since)
      values (of_consumer, opened.group_key, opened.priority, locked_at, moment, opened.first_due);
    elsif lane.due > moment or lane.since >= opened.first_due then
      lane.due := least(lane.due, moment);
      if lane.since >= opened.first_due then
        lane.since := opened.first_due;
        lane.since_id := '00000000-0000-0000-0000-000000000000';
      end if;
      perform eventing.store_lane(lane, locked_at);
    end if;
  end loop;
end $$;
CREATE FUNCTION eventing.record_jobs(of_consumer text, new_state text, jobs json) RETURNS text
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET lock_timeout TO '250ms'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
declare
  max_steps constant integer := 40;
  recorded integer;
begin
  for step in 1..max_steps loop
    -- Reading pg_locks is slow, and nobody can have waited long for a young transaction.
    if clock_timestamp() - now() > current_setting('deadlock_timeout')::interval - interval '500 milliseconds' then
      perform from pg_catalog.pg_locks
      where locktype = 'advisory' and classid = 1868000011 and objsubid = 2
        and objid in (select (hashtext(of_consumer || ' ' || (job ->> 'id')) & 1023)::oid from json_array_elements(jobs) job)
        and database = (select oid from pg_catalog.pg_database where datname = current_database())
        and cardinality(pg_blocking_pids(pid)) > 0;
      if found then
        raise 'a transaction that cancels the job is waiting for a lock' using errcode = 'lock_not_available';
      end if;
    end if;
    begin
      insert into eventing.job_results as known (consumer, state, ended_at, source, event_id, attempt, error, result, subject, extensions)
      select of_consumer, new_state, clock_timestamp(), job.*
      from json_to_recordset(jobs) as job (source text, id text, attempt integer, error text, result text, subject text, extensions jsonb)
      order by id, source
      on conflict (event_id, source, consumer) do update
      set state = excluded.state, ended_at = excluded.ended_at, attempt = excluded.attempt, error = excluded.error, result = excluded.result,
        subject = coalesce(excluded.subject, known.subject), extensions = coalesce(excluded.extensions, known.extensions)
      where known.state not in ('done', 'cancelled');
      get diagnostics recorded = row_count;
      exit;
    exception when lock_not_available then
      if step = max_steps then
        raise;
      end if;
    end;
  end loop;

  if recorded = json_array_length(jobs) then
    return 'recorded';
  elsif json_array_length(eventing.without_cancelled_jobs(of_consumer, jobs)) < json_array_length(jobs) then
    return 'cancelled';
  end if;
  return 'done';
end $$;
CREATE FUNCTION eventing.record_starts(request eventing.lane_request, moment timestamp with time zone) RETURNS void
    LANGUAGE plpgsql
    AS $$
declare
  report eventing.start_report;
  reserved_turn uuid;
begin
  foreach report in array request.starts loop
    select turn into reserved_turn from eventing.group_rates
    where consumer = request.consumer and group_key = report.group_key order by written_at desc limit 1;
    if reserved_turn = report.turn then
      perform eventing.store_rate(request.consumer, report.group_key,
        moment + coalesce(request.spacing_ms - report.ago_ms, 0) * interval '1 ms', null, moment);
    end if;
  end loop;
end $$;
CREATE FUNCTION eventing.refresh_lane(INOUT lane eventing.group_lanes, moment timestamp with time zone) RETURNS eventing.group_lanes
    LANGUAGE plpgsql STABLE
    AS $$
declare
  ids uuid[];
  first_returned timestamptz;
begin
  -- A timer that is set again while it runs gets a new id, and keeps its claim.
  if lane.priority = 10 then
    ids := eventing.find_timer_ids(lane.running);
  else
    ids := lane.running;
  end if;

  select coalesce(array_agg(coalesce(key, id::text)) filter (where claimed_until >= moment), '{}'),
    coalesce(array_agg(distinct turn) filter (where claimed_until >= moment and turn is not null), '{}'),
    min(greatest(claimed_until, moment + interval '100 ms')) filter (where claimed_until >= moment),
    min(due) filter (where claimed_until is null or claimed_until < moment)
  into lane.running, lane.turns, lane.first_claim_ends, first_returned
  from eventing.jobs where id = any (ids) and coalesce(consumer = lane.consumer, false);

  if first_returned <= lane.since then
    lane.since := first_returned;
    lane.since_id := '00000000-0000-0000-0000-000000000000';
  end if;
end $$;
CREATE FUNCTION eventing.release_claimed_job(of_id uuid) RETURNS boolean
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
declare
  job eventing.jobs;
  of_source text;
  is_skipped boolean;
begin
  select * into job from eventing.jobs where id = of_id;
  if job.key is null then
    of_source := coalesce(job.source, '/' || job.service, substring(encode(job.body, 'escape') from '"source":"([^"]*)"'));
  else
    of_source := '/timers';
  end if;
  is_skipped := eventing.skip_event(job.consumer, of_source, job.event_id);
  if is_skipped and job.claimed_until < now() then
    return true;
  end if;
  if job.key is not null and strpos(job.envelope, '"repeat":{') > 0 then
    update eventing.jobs set envelope = regexp_replace(envelope, ',"repeat":[{][^}]*[}]', '') where id = job.id;
  end if;
  return false;
end $$;
CREATE FUNCTION eventing.release_logged_event(of_service text, of_source text, of_id text, of_type text, of_subject text, is_published boolean) RETURNS boolean
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
declare
  is_running boolean;
begin
  select bool_or(not eventing.skip_event(consumer, of_source, of_id)) into is_running
  from eventing.consumers
  where service = of_service and exchange is null
    and not (is_published and exists (select from eventing.queues where consumer = consumers.consumer and not has_broker))
    and not exists (
      select from eventing.sagas where consumer = consumers.consumer and subject = of_subject and started_at is not null and ended_at is null)
    and eventing.matches_patterns(patterns, of_type);
  return is_published and is_running is not true;
end $$;
CREATE FUNCTION eventing.release_named_timers(of_consumer text, held eventing.held_job[]) RETURNS SETOF timestamp with time zone
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET plan_cache_mode TO 'force_generic_plan'
    SET enable_seqscan TO 'off'
    SET enable_sort TO 'off'
    SET jit TO 'off'
    AS $$
declare
  job eventing.held_job;
  ids uuid[];
  successor_due timestamptz;
begin
  foreach job in array held loop
    ids := eventing.find_timer_ids(array[job.key]);
    update eventing.jobs set claim = null, claimed_until = null
    where id = (select id from eventing.jobs where id = any (ids) and claim = job.claim and id <> job.id::uuid for update skip locked)
    returning due into successor_due;
    if found then
      return next successor_due;
      continue;
    end if;

    -- The timer may have been set again since its id was read.
    ids := eventing.find_timer_ids(array[job.key]);
    perform from eventing.jobs where id = any (ids) and claim = job.claim;
    return next case when not found then timestamptz 'infinity' end;
  end loop;
end $$;
CREATE FUNCTION eventing.release_timers(of_consumer text, held eventing.held_job[]) RETURNS SETOF timestamp with time zone
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET plan_cache_mode TO 'force_generic_plan'
    SET enable_seqscan TO 'off'
    SET enable_sort TO 'off'
    SET jit TO 'off'
    AS $$
declare
  job eventing.held_job;
  successor_due timestamptz;
begin
  foreach job in array held loop
    select due into successor_due from eventing.timers
    where key = job.key and claim = job.claim and id <> job.id::uuid for update skip locked;
    if found then
      update eventing.timers set claim = null, claimed_until = null where key = job.key and claim = job.claim;
      return next successor_due;
      continue;
    end if;

    perform from eventing.timers where key = job.key and claim = job.claim;
    return next case when not found then timestamptz 'infinity' end;
  end loop;
end $$;
CREATE FUNCTION eventing.renew_events(of_consumer text, held eventing.held_job[], lease_ms double precision) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET plan_cache_mode TO 'force_generic_plan'
    SET enable_seqscan TO 'off'
    SET enable_sort TO 'off'
    SET jit TO 'off'
    AS $$
declare
  job eventing.held_job;
begin
  foreach job in array held loop
    update eventing.jobs set claimed_until = now() + lease_ms * interval '1 ms'
    where id = (select id from eventing.jobs where id = job.id::uuid and claim = job.claim for update skip locked);
  end loop;
end $$;
CREATE FUNCTION eventing.renew_named_timers(of_consumer text, held eventing.held_job[], lease_ms double precision) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET plan_cache_mode TO 'force_generic_plan'
    SET enable_seqscan TO 'off'
    SET enable_sort TO 'off'
    SET jit TO 'off'
    AS $$
declare
  job eventing.held_job;
  ids uuid[];
begin
  foreach job in array held loop
    ids := eventing.find_timer_ids(array[job.key]);
    update eventing.jobs set claimed_until = now() + lease_ms * interval '1 ms'
    where id = (select id from eventing.jobs where id = any (ids) and claim = job.claim for update skip locked);
  end loop;
end $$;
CREATE FUNCTION eventing.renew_ordered(of_consumer text, held eventing.held_job[], lease_ms double precision) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET plan_cache_mode TO 'force_generic_plan'
    SET enable_seqscan TO 'off'
    SET enable_sort TO 'off'
    SET jit TO 'off'
    AS $$
declare
  job eventing.held_job;
begin
  perform eventing.lock_subjects(array(select key::uuid from unnest(held)));
  foreach job in array held loop
    update eventing.held_subjects set due = now() + lease_ms * interval '1 ms' where id = job.key::uuid and claim = job.claim;
  end loop;
end $$;
CREATE FUNCTION eventing.renew_runs(of_consumer text, held eventing.held_job[], lease_ms double precision) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET jit TO 'off'
    AS $$
declare
  job eventing.held_job;
begin
  perform eventing.lock_schedules(of_consumer, array(select key from unnest(held)));
  foreach job in array held loop
    update eventing.schedules set claimed_until = now() + lease_ms * interval '1 ms'
    where consumer = of_consumer and name = job.key and claim = job.claim;
  end loop;
end $$;
CREATE FUNCTION eventing.renew_timers(of_consumer text, held eventing.held_job[], lease_ms double precision) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET plan_cache_mode TO 'force_generic_plan'
    SET enable_seqscan TO 'off'
    SET enable_sort TO 'off'
    SET jit TO 'off'
    AS $$
declare
  job eventing.held_job;
begin
  foreach job in array held loop
    perform from eventing.timers where key = job.key and claim = job.claim and claimed_until is not null for update skip locked;
    continue when not found;
    update eventing.timers set claimed_until = now() + lease_ms * interval '1 ms' where key = job.key and claim = job.claim;
  end loop;
end $$;
CREATE FUNCTION eventing.repair_positions() RETURNS void
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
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
end $$;
CREATE FUNCTION eventing.replace_run(of_id uuid, next_id uuid, due_ms double precision, planned_time text) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
declare
  timer record;
begin
  select consumer, subject, key, type into timer from eventing.jobs where id = of_id and strpos(envelope, '"repeat":{') > 0 for update;
  if not found then
    return;
  end if;
  if next_id = of_id then
    update eventing.jobs set due = to_timestamp(due_ms / 1000), body = eventing.body_of_run(body, of_id, planned_time) where id = of_id;
    return;
  end if;
  update eventing.jobs
  set id = next_id, event_id = next_id::text, due = to_timestamp(due_ms / 1000), body = eventing.body_of_run(body, next_id, planned_time),
    envelope = eventing.envelope_under(envelope, claim::text), rounds = 0, error = null, first_failed_at = null, postponed = null, priority = null
  where id = of_id;
  insert into eventing.fired_timers (subject, id, consumer, key, type)
  values (timer.subject, of_id, timer.consumer, timer.key, timer.type) on conflict do nothing;
end $$;
CREATE FUNCTION eventing.reserve_start(request eventing.lane_request, of_group text, turn uuid, moment timestamp with time zone) RETURNS void
    LANGUAGE plpgsql
    AS $$
begin
  if request.reports_starts then
    perform eventing.store_rate(request.consumer, of_group, 'infinity', turn, moment);
  else
    perform eventing.store_rate(request.consumer, of_group, moment + request.spacing_ms * interval '1 ms', null, moment);
  end if;
end $$;
CREATE FUNCTION eventing.set_timer(of_service text, of_key text, of_consumer text, new_id uuid, at_ms double precision, in_ms double precision, offset_ms double precision, new_type text, new_subject text, new_data text, attributes text, new_envelope text, keeps_existing boolean) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
declare
  timer eventing.timer_requests;
  planned_time text;
begin
  timer.key := of_key;
  timer.service := of_service;
  timer.id := new_id;
  timer.consumer := of_consumer;
  timer.due := to_timestamp(coalesce(floor(extract(epoch from statement_timestamp()) * 1000) + ceil(in_ms), at_ms) / 1000);
  timer.type := new_type;
  timer.subject := new_subject;
  planned_time := to_char((timer.due + offset_ms * interval '1 millisecond') at time zone 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.MS"Z"');
  if of_consumer is null then
    timer.data := new_data::jsonb;
    timer.metadata := attributes::jsonb || jsonb_build_object('time', planned_time);
  else
    timer.body := convert_to('{"time":"' || planned_time || '",' || substr(attributes, 2), 'UTF8');
    timer.envelope := new_envelope;
  end if;

  if keeps_existing then
    insert into eventing.timer_requests select timer.* on conflict do nothing;
    -- Seed scripts turn triggers off. Nothing would then apply the request at the commit, so it is applied now.
    if not eventing.is_request_trigger_on() then
      perform eventing.apply_timer_request(timer);
    end if;
    return;
  end if;
  perform eventing.withdraw_timer_requests(of_service, of_key);
  if of_consumer is null then
    perform eventing.write_default_timer(timer, false);
  else
    perform eventing.write_named_timer(timer, false);
  end if;
end $$;
CREATE FUNCTION eventing.skip_event(of_consumer text, of_source text, of_id text) RETURNS boolean
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET lock_timeout TO '10ms'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
begin
  if of_source is null or exists (select from eventing.inbox where source = of_source and id = of_id and service = of_consumer) then
    return true;
  end if;
  begin
    insert into eventing.inbox (service, source, id, tries) values (of_consumer, of_source, of_id, 0) on conflict do nothing;
    if found then
      insert into eventing.inbox (service, source, id, tries) values (of_consumer, of_source, of_id || ' erased', 0) on conflict do nothing;
    end if;
    return true;
  exception when lock_not_available then
    return false;
  end;
end $$;
CREATE FUNCTION eventing.sort_jobs(of_consumer text, lanes jsonb) RETURNS void
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET plan_cache_mode TO 'force_generic_plan'
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    SET jit TO 'off'
    AS $$
declare
  ids uuid[] := array(select jsonb_object_keys(lanes)::uuid);
  groups text[];
  priorities smallint[];
  dues timestamptz[];
begin
  with sorted as (
    update eventing.jobs
    set priority = (lanes -> id::text ->> 'priority')::smallint, group_key = lanes -> id::text ->> 'group', source = lanes -> id::text ->> 'source'
    where ctid = any (array(select ctid from eventing.jobs where id = any (ids) and priority is null for update skip locked))
    returning priority, group_key, due)
  select array_agg(group_key), array_agg(priority), array_agg(first_due) into groups, priorities, dues
  from (select group_key, priority, min(due) as first_due from sorted group by group_key, priority order by first_due) lane;
  if groups is not null then
    perform eventing.open_lanes(of_consumer, groups, priorities, dues);
  end if;
end $$;
CREATE FUNCTION eventing.store_lane(lane eventing.group_lanes, moment timestamp with time zone) RETURNS void
    LANGUAGE plpgsql
    AS $$
begin
  update eventing.group_lanes
  set written_at = moment, due = least(lane.due, moment + interval '1 minute'), waits_for = lane.waits_for,
    since = lane.since, since_id = lane.since_id, checked_at = lane.checked_at, last_turn_at = lane.last_turn_at,
    running = lane.running, turns = lane.turns, first_claim_ends = lane.first_claim_ends
  where consumer = lane.consumer and group_key = lane.group_key and priority = lane.priority and written_at = lane.written_at;
end $$;
CREATE FUNCTION eventing.store_rate(of_consumer text, of_group text, new_not_before timestamp with time zone, new_turn uuid, moment timestamp with time zone) RETURNS void
    LANGUAGE plpgsql
    AS $$
begin
  update eventing.group_rates set written_at = moment, not_before = new_not_before, turn = new_turn
  where ctid = (select ctid from eventing.group_rates where consumer = of_consumer and group_key = of_group order by written_at desc limit 1);
  if not found then
    insert into eventing.group_rates (consumer, group_key, written_at, not_before, turn)
    values (of_consumer, of_group, moment, new_not_before, new_turn);
  end if;
end $$;
CREATE FUNCTION eventing.take_timer_key(of_service text, of_key text, from_timers boolean, from_jobs boolean) RETURNS boolean
    LANGUAGE plpgsql
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
declare
  was_free boolean;
  was_deleted boolean := false;
  named_id uuid;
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
    named_id := eventing.lock_named_timer(of_service, of_key);
    delete from eventing.jobs where id = named_id;
    was_deleted := was_deleted or found;
  end if;
  return was_deleted;
end $$;
CREATE FUNCTION eventing.take_turn(request eventing.lane_request, lane eventing.group_lanes, moment timestamp with time zone, max_jobs integer, max_bytes bigint, claimed_ids uuid[], claimed_subjects text[], claimed_events bigint[], skipping_lanes integer, OUT row_ids tid[], OUT ids uuid[], OUT reclaimed_ids uuid[], OUT subjects text[], OUT events bigint[], OUT bytes bigint, OUT skipped integer) RETURNS record
    LANGUAGE plpgsql
    AS $$
declare
  is_check_due boolean := lane.checked_at not between moment - interval '59 s' and moment;
  -- Once per minute, the search looks back for a job that became due behind the lane's cursor.
  look_from timestamptz := case when is_check_due then lane.since - interval '2 minutes' else lane.since end;
  look_from_id uuid := lane.since_id;
  job record;
  names text[] := '{}';
  next_due timestamptz;
  can_start boolean;
begin
  row_ids := '{}';
  ids := '{}';
  reclaimed_ids := '{}';
  subjects := '{}';
  events := '{}';
  bytes := 0;
  skipped := 0;
  for job in
    select ctid, id, coalesce(key, id::text) as name, due, subject, source, event_id, hashtextextended(concat(source, ' ', event_id), 0) as event,
      turn, claimed_until, octet_length(body) as size
    from eventing.jobs
    where consumer = lane.consumer and priority = lane.priority and group_key = lane.group_key and (due, id) >= (look_from, look_from_id)
    order by due, id
  loop
    if job.due > moment or cardinality(ids) >= max_jobs or bytes >= max_bytes then
      next_due := greatest(job.due, moment);
      exit;
    end if;
    if skipped = 0 then
      lane.since := job.due;
      lane.since_id := job.id;
    end if;

    continue when job.id = any (claimed_ids);

    if job.claimed_until >= moment then
      -- An instance without these options may have claimed the job, or its worker has renewed a claim that had expired.
      if job.name <> all (lane.running) then
        lane.running := lane.running || job.name;
        lane.turns := array_remove(array_remove(lane.turns, job.turn) || job.turn, null);
        lane.first_claim_ends := least(lane.first_claim_ends, greatest(job.claimed_until, moment + interval '100 ms'));
      end if;
      continue;
    end if;

    can_start := job.subject <> all (request.busy_subjects);
    if can_start and request.max_per_subject < request.max_jobs then
      can_start := cardinality(array_positions(claimed_subjects, job.subject)) + cardinality(array_positions(subjects, job.subject))
        < request.max_per_subject;
    end if;
    if can_start and request.has_unique_ids then
      perform from eventing.jobs where event_id = job.event_id and source is not null
        and coalesce(consumer = lane.consumer and source = job.source and claimed_until >= moment, false) limit 1;
      can_start := not found and job.event <> all (claimed_events) and job.event <> all (events);
    end if;
    -- A user's transaction can lock a timer for a long time, and that must not hold up the other timers of its lane.
    if can_start and request.is_timers then
      perform from eventing.jobs where ctid = job.ctid for update skip locked;
      can_start := found;
    end if;
    if not can_start then
      skipped := skipped + 1;
      exit when skipped >= 200;
      continue;
    end if;

    row_ids := row_ids || job.ctid;
    ids := ids || job.id;
    names := names || job.name;
    subjects := subjects || job.subject;
    events := events || job.event;
    bytes := bytes + job.size;
    if job.claimed_until is not null then
      reclaimed_ids := reclaimed_ids || job.id;
    end if;
  end loop;

  if ids <> '{}' then
    lane.running := lane.running || names;
    lane.turns := lane.turns || ids[1];
    lane.last_turn_at := moment;
    lane.first_claim_ends := least(lane.first_claim_ends, moment + request.lease_ms * interval '1 ms');
  end if;
  lane.waits_for := case when skipped > 0 then 'subject' end;
  lane.due := least(next_due, lane.first_claim_ends, case when skipped > 0 then eventing.next_visit(moment, skipping_lanes) end);

  -- An empty lane stays until its check, because a lane that came and went with each job would leave a growing number of dead rows to search.
  if is_check_due then
    lane.checked_at := moment;
    if lane.due is null then
      select due, id into lane.since, lane.since_id from eventing.jobs
      where consumer = lane.consumer and priority = lane.priority and group_key = lane.group_key order by due, id limit 1;
      if not found then
        delete from eventing.group_lanes
        where consumer = lane.consumer and group_key = lane.group_key and priority = lane.priority and written_at = lane.written_at;
        return;
      end if;
      lane.due := moment;
    end if;
  end if;
  lane.due := coalesce(lane.due, lane.checked_at + interval '1 minute');
  perform eventing.store_lane(lane, moment);
end $$;
CREATE FUNCTION eventing.waiting_since_events(of_consumer text) RETURNS timestamp with time zone
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET plan_cache_mode TO 'force_generic_plan'
    SET enable_seqscan TO 'off'
    SET enable_sort TO 'off'
    SET jit TO 'off'
    AS $$
begin
  return (
    select greatest(due, claimed_until) from eventing.jobs
    where consumer = of_consumer and key is null and due <= now() and (claimed_until is null or claimed_until < now())
    order by due limit 1);
end $$;
CREATE FUNCTION eventing.waiting_since_named_timers(of_consumer text) RETURNS timestamp with time zone
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET plan_cache_mode TO 'force_generic_plan'
    SET enable_seqscan TO 'off'
    SET enable_sort TO 'off'
    SET jit TO 'off'
    AS $$
begin
  return (
    select greatest(due, claimed_until) from eventing.jobs
    where consumer = of_consumer and key is not null and due <= now() and (claimed_until is null or claimed_until < now())
    order by due limit 1);
end $$;
CREATE FUNCTION eventing.waiting_since_ordered(of_consumer text) RETURNS timestamp with time zone
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET plan_cache_mode TO 'force_generic_plan'
    SET enable_seqscan TO 'off'
    SET enable_sort TO 'off'
    SET jit TO 'off'
    AS $$
begin
  return (select due from eventing.held_subjects where consumer = of_consumer and due <= now() order by due limit 1);
end $$;
CREATE FUNCTION eventing.waiting_since_runs(of_consumer text) RETURNS timestamp with time zone
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET jit TO 'off'
    AS $$
begin
  return (
    select greatest(due, claimed_until) from eventing.schedules, coalesce(retry_at, runs[1], next_run) due
    where consumer = of_consumer and due <= now() and (claimed_until is null or claimed_until < now()) and eventing.is_declared(schedules)
    order by due limit 1);
end $$;
CREATE FUNCTION eventing.waiting_since_timers(of_consumer text) RETURNS timestamp with time zone
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET plan_cache_mode TO 'force_generic_plan'
    SET enable_seqscan TO 'off'
    SET enable_sort TO 'off'
    SET jit TO 'off'
    AS $$
begin
  return (
    select greatest(due, claimed_until) from eventing.timers
    where service = of_consumer and due <= now() and (claimed_until is null or claimed_until < now())
      and (select eventing.is_handled_live(of_consumer))
    order by due limit 1);
end $$;
CREATE FUNCTION eventing.wake_lanes(request eventing.lane_request, priorities smallint[], moment timestamp with time zone) RETURNS void
    LANGUAGE plpgsql
    AS $$
declare
  lane eventing.group_lanes;
begin
  for lane in
    select waiting.* from unnest(request.freed_groups || request.returned_groups) woken,
      eventing.lanes_of_group(request.consumer, woken, priorities) waiting
    where waiting.due > moment and (waiting.waits_for is not null or (waiting.running <> '{}' and woken = any (request.returned_groups)))
  loop
    lane.due := moment;
    perform eventing.store_lane(lane, moment);
  end loop;
end $$;
CREATE FUNCTION eventing.withdraw_timer_requests(of_service text, of_key text) RETURNS boolean
    LANGUAGE plpgsql
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
begin
  perform eventing.lock_timer_requests(of_service, of_key);
  delete from eventing.timer_requests where key = of_key and service = of_service;
  return found;
end $$;
CREATE FUNCTION eventing.without_cancelled_jobs(of_consumer text, records json) RETURNS json
    LANGUAGE plpgsql STABLE
    SET search_path TO 'pg_catalog', 'pg_temp'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
begin
  -- OFFSET 0 makes PostgreSQL look up each job, also without statistics.
  return (
    select coalesce(json_agg(job), '[]') from json_array_elements(records) job
    where not exists (
      select from eventing.job_results
      where event_id = job ->> 'id' and source = job ->> 'source' and consumer = of_consumer and state = 'cancelled' offset 0));
end $$;
CREATE FUNCTION eventing.write_default_timer(timer eventing.timer_requests, keeps_claimed boolean) RETURNS void
    LANGUAGE plpgsql
    AS $$
begin
  -- The row itself locks the key.
  insert into eventing.timers (key, service, id, due, type, subject, data, metadata)
  values (timer.key, timer.service, timer.id, timer.due, timer.type, timer.subject, timer.data, timer.metadata)
  on conflict (key, service) do update
  set id = excluded.id, due = excluded.due, type = excluded.type, subject = excluded.subject, data = excluded.data, rounds = 0, error = null,
    claim = case when keeps_claimed then timers.claim end,
    claimed_until = case when keeps_claimed then timers.claimed_until end,
    metadata = case
      when keeps_claimed and timers.claim is not null then excluded.metadata || jsonb_build_object('_under', timers.claim::text || ' ' || timers.id::text)
      else excluded.metadata end;
  perform eventing.take_timer_key(timer.service, timer.key, false, true);
end $$;
CREATE FUNCTION eventing.write_named_timer(timer eventing.timer_requests, keeps_claimed boolean) RETURNS void
    LANGUAGE plpgsql
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $_$
declare
  named_id uuid;
begin
  perform eventing.take_timer_key(timer.service, timer.key, true, false);

  -- A repeating timer with the same pattern and zone keeps its present run, which may be due, running or waiting for a retry.
  if strpos(timer.envelope, '"repeat":{') > 0 then
    named_id := eventing.lock_named_timer(timer.service, timer.key);
    update eventing.jobs
    set consumer = timer.consumer, type = timer.type, subject = timer.subject, priority = null,
      body = eventing.body_of_run(timer.body, id, substring(convert_from(body, 'UTF8') from '"time":"([^"]*)"')),
      envelope = left(timer.envelope, -1) || coalesce(substring(envelope from '(,"under":"[^"]*")[}]$'), '') || '}'
    where id = named_id and (consumer = timer.consumer or claim is null)
      and envelope::jsonb #> '{envelope,repeat}' = timer.envelope::jsonb #> '{envelope,repeat}';
    if found then
      return;
    end if;
  end if;

  insert into eventing.jobs (key, service, consumer, id, event_id, due, type, subject, body, envelope)
  values (timer.key, timer.service, timer.consumer, timer.id, timer.id::text, timer.due, timer.type, timer.subject, timer.body, timer.envelope)
  on conflict (key, service) where key is not null do update
  set consumer = excluded.consumer, id = excluded.id, event_id = excluded.event_id, due = excluded.due, type = excluded.type,
    subject = excluded.subject, body = excluded.body, rounds = 0, error = null, first_failed_at = null, postponed = null, priority = null,
    envelope = eventing.envelope_under(excluded.envelope, jobs.claim::text || case when keeps_claimed then ' ' || jobs.id::text else '' end);
end $_$;
CREATE TABLE eventing.clock (
    id boolean DEFAULT true NOT NULL,
    offset_ms bigint NOT NULL,
    CONSTRAINT clock_id_check CHECK (id)
);
CREATE TABLE eventing.consumers (
    consumer text NOT NULL,
    service text NOT NULL,
    namespace text NOT NULL,
    patterns jsonb NOT NULL,
    delays jsonb NOT NULL,
    ordered boolean NOT NULL,
    exchange text,
    started_at timestamp with time zone DEFAULT now() NOT NULL,
    inbox_ms double precision,
    results_ms double precision
);
CREATE TABLE eventing.dead_letters (
    id bigint NOT NULL,
    letter_id uuid DEFAULT gen_random_uuid() NOT NULL,
    service text NOT NULL,
    body bytea NOT NULL,
    type text,
    subject text,
    event_id text,
    reason text NOT NULL,
    error text NOT NULL,
    stack text NOT NULL,
    tries integer NOT NULL,
    first_failed_at timestamp with time zone DEFAULT now() NOT NULL,
    parked_at timestamp with time zone DEFAULT now() NOT NULL,
    envelope text
);
ALTER TABLE eventing.dead_letters ALTER COLUMN id ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME eventing.dead_letters_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);
CREATE TABLE eventing.deleted_events (
    service text NOT NULL,
    until timestamp with time zone NOT NULL
);
CREATE TABLE eventing.event_log (
    "position" bigint NOT NULL,
    transaction_id xid8 DEFAULT pg_current_xact_id() NOT NULL,
    service text NOT NULL,
    stream text,
    version integer,
    id text NOT NULL,
    type text NOT NULL,
    schema_version integer NOT NULL,
    subject text NOT NULL,
    "time" timestamp with time zone NOT NULL,
    data jsonb NOT NULL,
    metadata jsonb NOT NULL,
    internal boolean DEFAULT false NOT NULL,
    appended_at timestamp with time zone DEFAULT now() NOT NULL,
    origin timestamp with time zone DEFAULT pg_postmaster_start_time()
);
ALTER TABLE eventing.event_log ALTER COLUMN "position" ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME eventing.event_log_position_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);
CREATE TABLE eventing.fired_timers (
    subject text NOT NULL,
    id uuid NOT NULL,
    consumer text NOT NULL,
    key text NOT NULL,
    type text NOT NULL,
    fired_at timestamp with time zone DEFAULT now() NOT NULL
);
CREATE TABLE eventing.group_rates (
    consumer text NOT NULL,
    group_key text NOT NULL,
    written_at timestamp with time zone NOT NULL,
    not_before timestamp with time zone NOT NULL,
    turn uuid
);
CREATE TABLE eventing.held_events (
    subject_id uuid NOT NULL,
    "position" bigint NOT NULL,
    event_id text NOT NULL,
    type text NOT NULL,
    body bytea NOT NULL,
    envelope text NOT NULL
);
CREATE TABLE eventing.held_subjects (
    id uuid DEFAULT gen_random_uuid() NOT NULL,
    consumer text NOT NULL,
    source text NOT NULL,
    subject text NOT NULL,
    head bigint DEFAULT 1 NOT NULL,
    tail bigint NOT NULL,
    due timestamp with time zone DEFAULT now() NOT NULL,
    claim uuid,
    rounds integer DEFAULT 0 NOT NULL,
    error text,
    first_failed_at timestamp with time zone,
    letter_id uuid,
    postponed text
);
CREATE TABLE eventing.inbox (
    source text NOT NULL,
    id text NOT NULL,
    service text NOT NULL,
    handled_at timestamp with time zone DEFAULT now() NOT NULL,
    event_time timestamp with time zone,
    tries integer
);
CREATE TABLE eventing.instances (
    id text NOT NULL,
    service text NOT NULL,
    namespace text NOT NULL,
    process text NOT NULL,
    transport text NOT NULL,
    consumers jsonb NOT NULL,
    schedules jsonb DEFAULT '{}'::jsonb NOT NULL,
    seen_at timestamp with time zone DEFAULT now() NOT NULL,
    started_at timestamp with time zone DEFAULT now() NOT NULL,
    ordered jsonb
);
CREATE TABLE eventing.job_results (
    consumer text NOT NULL,
    source text NOT NULL,
    event_id text NOT NULL,
    state text NOT NULL,
    attempt integer DEFAULT 0 NOT NULL,
    error text,
    result text,
    subject text,
    extensions jsonb,
    is_new_cancellation boolean DEFAULT false NOT NULL,
    ended_at timestamp with time zone DEFAULT now() NOT NULL
);
CREATE TABLE eventing.lanes (
    consumer text NOT NULL,
    group_key text NOT NULL,
    priority smallint NOT NULL,
    due timestamp with time zone NOT NULL
);
CREATE TABLE eventing.letter_errors (
    id uuid NOT NULL,
    consumer text NOT NULL,
    subject text,
    extensions jsonb NOT NULL,
    error text NOT NULL,
    redriven_at timestamp with time zone DEFAULT now() NOT NULL
);
CREATE TABLE eventing.operations (
    id uuid NOT NULL,
    at timestamp with time zone NOT NULL,
    actor text NOT NULL,
    action text NOT NULL,
    letter_id text,
    event_id text,
    event_type text
);
CREATE TABLE eventing.pauses (
    consumer text NOT NULL,
    since timestamp with time zone DEFAULT now() NOT NULL,
    until timestamp with time zone NOT NULL
);
CREATE TABLE eventing.queues (
    consumer text NOT NULL,
    id uuid DEFAULT gen_random_uuid() NOT NULL,
    namespace text NOT NULL,
    patterns text[] NOT NULL,
    ordered boolean NOT NULL,
    has_broker boolean NOT NULL,
    revision uuid DEFAULT gen_random_uuid() NOT NULL
);
CREATE TABLE eventing.rates (
    consumer text NOT NULL,
    slots jsonb NOT NULL,
    used_at timestamp with time zone DEFAULT now() NOT NULL
);
CREATE TABLE eventing.refused_events (
    "position" bigint NOT NULL,
    service text NOT NULL,
    subject text NOT NULL
);
CREATE TABLE eventing.refused_subjects (
    service text NOT NULL,
    subject text NOT NULL,
    error text NOT NULL,
    attempts integer NOT NULL,
    refused_at timestamp with time zone DEFAULT now() NOT NULL,
    due timestamp with time zone NOT NULL
);
CREATE TABLE eventing.relays (
    service text NOT NULL,
    last pg_snapshot NOT NULL,
    next pg_snapshot NOT NULL,
    "position" bigint NOT NULL,
    leader text,
    leader_until timestamp with time zone,
    marks jsonb
);
CREATE TABLE eventing.replays (
    id uuid DEFAULT gen_random_uuid() NOT NULL,
    service text NOT NULL,
    consumer text NOT NULL,
    types text[] NOT NULL,
    since timestamp with time zone NOT NULL,
    "position" bigint NOT NULL,
    last bigint NOT NULL,
    inbox_ms double precision,
    sent bigint DEFAULT 0 NOT NULL,
    total bigint NOT NULL,
    oldest timestamp with time zone,
    deleted_until timestamp with time zone,
    claim uuid,
    claimed_until timestamp with time zone,
    error text,
    outcome text,
    actor text NOT NULL,
    created_at timestamp with time zone DEFAULT now() NOT NULL,
    finished_at timestamp with time zone
);
CREATE TABLE eventing.saga_events (
    consumer text NOT NULL,
    subject text NOT NULL,
    id uuid NOT NULL,
    "position" bigint NOT NULL,
    event_id text NOT NULL,
    type text NOT NULL,
    body text NOT NULL,
    is_offered boolean DEFAULT false NOT NULL,
    stored_at timestamp with time zone DEFAULT now() NOT NULL
);
ALTER TABLE eventing.saga_events ALTER COLUMN "position" ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME eventing.saga_events_position_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);
CREATE TABLE eventing.sagas (
    consumer text NOT NULL,
    subject text NOT NULL,
    step text NOT NULL,
    since timestamp with time zone NOT NULL,
    started_at timestamp with time zone,
    ended_at timestamp with time zone,
    state jsonb DEFAULT '{}'::jsonb NOT NULL,
    undo jsonb DEFAULT '[]'::jsonb NOT NULL,
    reason text,
    deadline timestamp with time zone,
    deadline_id text,
    metadata jsonb DEFAULT '{}'::jsonb NOT NULL,
    history jsonb DEFAULT '[]'::jsonb NOT NULL,
    has_events boolean DEFAULT false NOT NULL,
    ignored integer DEFAULT 0 NOT NULL
);
CREATE TABLE eventing.samples (
    consumer text NOT NULL,
    at timestamp with time zone NOT NULL,
    service text NOT NULL,
    pending integer NOT NULL,
    lag_seconds double precision NOT NULL,
    waiting integer,
    failed integer NOT NULL,
    dead_letters integer NOT NULL,
    unrouted integer NOT NULL
);
CREATE TABLE eventing.schema_versions (
    version integer NOT NULL,
    applied_at timestamp with time zone DEFAULT now() NOT NULL,
    origin timestamp with time zone DEFAULT pg_postmaster_start_time()
);
CREATE TABLE eventing.timers (
    key text NOT NULL,
    service text NOT NULL,
    id uuid NOT NULL,
    due timestamp with time zone NOT NULL,
    type text NOT NULL,
    subject text NOT NULL,
    data jsonb,
    metadata jsonb NOT NULL,
    claimed_until timestamp with time zone,
    rounds integer DEFAULT 0 NOT NULL,
    error text,
    claim uuid
);
CREATE TABLE eventing.tries (
    body_hash text NOT NULL,
    service text NOT NULL,
    tries integer NOT NULL,
    last_at timestamp with time zone DEFAULT now() NOT NULL
);
CREATE TABLE public.effects (
    subject text,
    version text,
    "position" integer NOT NULL
);
CREATE SEQUENCE public.effects_position_seq
    AS integer
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1;
ALTER SEQUENCE public.effects_position_seq OWNED BY public.effects."position";
ALTER TABLE ONLY public.effects ALTER COLUMN "position" SET DEFAULT nextval('public.effects_position_seq'::regclass);

INSERT INTO eventing.consumers VALUES
	('worker', 'worker', 'acme-9722f04b', '["invoice.*"]', '[1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000]', false, NULL, '2026-12-31 08:19:21.827874+00', 2592000000, 0),
	('worker.clock', 'worker', 'acme-9722f04b', '[]', '[1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000]', false, NULL, '2026-12-31 08:19:21.827874+00', 2592000000, 0),
	('worker.mail', 'worker', 'acme-9722f04b', '["mail.*"]', '[1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000]', false, NULL, '2026-12-31 08:19:21.827874+00', 2592000000, 0),
	('worker.stock', 'worker', 'acme-9722f04b', '["stock.*"]', '[1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000]', true, NULL, '2026-12-31 08:19:21.827874+00', 2592000000, 0),
	('worker.trip', 'worker', 'acme-9722f04b', '["trip.requested", "trip.booked"]', '[1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000]', false, NULL, '2026-12-31 08:19:21.827874+00', 2592000000, 0);


INSERT INTO eventing.event_log OVERRIDING SYSTEM VALUE VALUES
	(1, '1303', 'worker', NULL, NULL, '01a2cb2e-a7b2-71a4-a5df-ce536cdd3a4c', 'invoice.created', 1, 'left for this version event', '2026-12-31 08:19:22.162+00', '{"name": "left for this version event"}', '{"actor": "worker", "source": "/worker", "traceparent": "00-87cc43385c4026b2374e227ac5bce9e8-dfcc9d7dc42a759f-01", "correlationid": "01a2cb2e-a7b2-7604-b155-c14b2ff3c5d3"}', false, '2026-12-31 08:19:22.135272+00', '2026-12-31 08:18:56.121404+00'),
	(2, '1306', 'worker', NULL, NULL, '01a2cb2e-a815-7c0f-a835-fca47ff401a4', 'invoice.created', 1, 'left for this version postponed event', '2026-12-31 08:19:22.261+00', '{"name": "left for this version postponed event"}', '{"actor": "worker", "source": "/worker", "traceparent": "00-dca6ee6adebbc91ca739e1bb71214b3d-5d0b6eee76e3f827-01", "correlationid": "01a2cb2e-a815-7714-a5a0-161a73edd561"}', false, '2026-12-31 08:19:22.257121+00', '2026-12-31 08:18:56.121404+00'),
	(3, '1308', 'worker', NULL, NULL, '01a2cb2e-a82a-7ed4-ad02-d243f2747b0e', 'mail.requested', 1, 'left for this version event of a consumer', '2026-12-31 08:19:22.282+00', '{"name": "left for this version event of a consumer"}', '{"actor": "worker", "source": "/worker", "traceparent": "00-66526d21f09425c5a7fa6e44dbd77965-fe7f63a05189343f-01", "correlationid": "01a2cb2e-a82a-7411-b5d5-b08fb5b89f0e"}', false, '2026-12-31 08:19:22.281966+00', '2026-12-31 08:18:56.121404+00'),
	(4, '1312', 'worker', NULL, NULL, '01a2cb2e-a844-714b-9808-c9d641913766', 'stock.counted', 1, 'tea', '2026-12-31 08:19:22.308+00', '{"name": "left for this version ordered event"}', '{"actor": "worker", "source": "/worker", "traceparent": "00-9c81ebc110fc76613a1ec2b56e133e61-97b6d3ad7550638c-01", "correlationid": "01a2cb2e-a844-7ace-b88b-b5c0c7083d5b"}', false, '2026-12-31 08:19:22.307876+00', '2026-12-31 08:18:56.121404+00'),
	(5, '1314', 'worker', NULL, NULL, '01a2cb2e-a854-7220-801c-92c2d5a445e3', 'stock.counted', 1, 'coffee', '2026-12-31 08:19:22.324+00', '{"name": "left for this version postponed ordered event"}', '{"actor": "worker", "source": "/worker", "traceparent": "00-229712ba0268b50207265a3cc8ecf912-fb5c3ba1877ba1a6-01", "correlationid": "01a2cb2e-a854-7367-a6ee-808f34a16d38"}', false, '2026-12-31 08:19:22.324255+00', '2026-12-31 08:18:56.121404+00'),
	(6, '1343', 'worker', NULL, NULL, '01a2cb2e-a8f8-7abd-8282-be18730f600f', 'trip.requested', 1, 'left for this version deadline', '2026-12-31 08:19:22.488+00', '{"name": "left for this version deadline"}', '{"actor": "worker", "source": "/worker", "traceparent": "00-d60a796c616dd866cd2500946d9972a2-5f799ff4bd87ddc6-01", "correlationid": "01a2cb2e-a8f8-73c7-a0a6-55a64f2ec592"}', false, '2026-12-31 08:19:22.474193+00', '2026-12-31 08:18:56.121404+00'),
	(7, '1346', 'worker', NULL, NULL, '01a2cb2e-a908-7c7a-8537-a08ba91a9972', 'trip.booked', 1, 'early event for this version', '2026-12-31 08:19:22.504+00', '{"name": "early event for this version"}', '{"actor": "worker", "source": "/worker", "traceparent": "00-5a8e5ee3e81c94cefa8c793172940578-995b94bf9ce5db58-01", "correlationid": "01a2cb2e-a908-7ff6-8472-04ff891f729f"}', false, '2026-12-31 08:19:22.50413+00', '2026-12-31 08:18:56.121404+00'),
	(8, '1372', 'worker', NULL, NULL, '01a2cb2e-ab4c-7330-b641-581732b3c8d8', 'invoice.created', 1, 'unpublished event', '2026-12-31 08:19:23.084+00', '{"name": "unpublished event"}', '{"actor": "worker", "source": "/worker", "traceparent": "00-133247f76e905916ffe52ae04a085120-360a6445d71ad970-01", "correlationid": "01a2cb2e-ab4c-798c-bc50-d7640fbc5a8b"}', false, '2026-12-31 08:19:23.078285+00', '2026-12-31 08:18:56.121404+00'),
	(9, '1373', 'worker', NULL, NULL, '01a2cb2e-ab58-7c39-9eb4-8a1426763fdf', 'invoice.created', 1, 'unpublished postponed event', '2026-12-31 08:19:23.096+00', '{"name": "unpublished postponed event"}', '{"actor": "worker", "source": "/worker", "traceparent": "00-248537d5de8ee3b9786e60bf445fb4fa-78bacccd9908ee74-01", "correlationid": "01a2cb2e-ab58-746b-a9db-117c888169c3"}', false, '2026-12-31 08:19:23.0962+00', '2026-12-31 08:18:56.121404+00'),
	(10, '1374', 'worker', NULL, NULL, '01a2cb2e-ab61-710b-ac7a-f05628e376c7', 'mail.requested', 1, 'unpublished event of a consumer', '2026-12-31 08:19:23.105+00', '{"name": "unpublished event of a consumer"}', '{"actor": "worker", "source": "/worker", "traceparent": "00-23f5f5425e8ba5cd080fe28526681c0f-8fe1bf9cc01cb6fe-01", "correlationid": "01a2cb2e-ab61-74ed-a73b-9b2e556fe093"}', false, '2026-12-31 08:19:23.103869+00', '2026-12-31 08:18:56.121404+00'),
	(11, '1375', 'worker', NULL, NULL, '01a2cb2e-ab70-70f4-ad34-ff93d3880dee', 'stock.counted', 1, 'tea', '2026-12-31 08:19:23.12+00', '{"name": "unpublished ordered event"}', '{"actor": "worker", "source": "/worker", "traceparent": "00-c356806860f3242499b071e50b2285f9-0dd051aef7e92ff8-01", "correlationid": "01a2cb2e-ab70-7e36-8f2d-378d5236e9ca"}', false, '2026-12-31 08:19:23.117807+00', '2026-12-31 08:18:56.121404+00'),
	(12, '1376', 'worker', NULL, NULL, '01a2cb2e-ab76-7947-bba9-d76ad58a196f', 'stock.counted', 1, 'coffee', '2026-12-31 08:19:23.126+00', '{"name": "unpublished postponed ordered event"}', '{"actor": "worker", "source": "/worker", "traceparent": "00-30ed7a3d41a46d97199fdfbed4bfc551-3d32afa3c582bc3f-01", "correlationid": "01a2cb2e-ab76-7894-bbf5-33c1dbd44f44"}', false, '2026-12-31 08:19:23.126537+00', '2026-12-31 08:18:56.121404+00'),
	(13, '1381', 'worker', NULL, NULL, '01a2cb2e-abba-7e91-a8f8-e54431aecb98', 'trip.requested', 1, 'unpublished deadline', '2026-12-31 08:19:23.194+00', '{"name": "unpublished deadline"}', '{"actor": "worker", "source": "/worker", "traceparent": "00-6ff0ca8e60631ac21cd5e64ec47d7dd7-ff13ecd03f7917c8-01", "correlationid": "01a2cb2e-abba-7631-b395-f9db3df916b6"}', false, '2026-12-31 08:19:23.191322+00', '2026-12-31 08:18:56.121404+00');



INSERT INTO eventing.held_events VALUES
	('cfeb9254-4eb9-438f-a01a-ddc324b6319e', 1, '01a2cb2e-a844-714b-9808-c9d641913766', 'stock.counted', '{"specversion":"1.0","id":"01a2cb2e-a844-714b-9808-c9d641913766","source":"/worker","type":"stock.counted","subject":"tea","time":"2026-12-31T08:19:22.308Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/stock.counted/v1","data":{"name":"left for this version ordered event"},"correlationid":"01a2cb2e-a844-7ace-b88b-b5c0c7083d5b","sequence":"0000000004","actor":"worker","traceparent":"00-9c81ebc110fc76613a1ec2b56e133e61-97b6d3ad7550638c-01"}', '{"envelope":{"exchange":"acme-9722f04b.events","routingKey":"stock.counted","properties":{"persistent":true,"contentType":"application/cloudevents+json","messageId":"01a2cb2e-a844-714b-9808-c9d641913766","type":"stock.counted","correlationId":"01a2cb2e-a844-7ace-b88b-b5c0c7083d5b","timestamp":1798705162}}}'),
	('f1a9c412-73b8-41d4-a241-7e6c1ebfe0d0', 1, '01a2cb2e-a854-7220-801c-92c2d5a445e3', 'stock.counted', '{"specversion":"1.0","id":"01a2cb2e-a854-7220-801c-92c2d5a445e3","source":"/worker","type":"stock.counted","subject":"coffee","time":"2026-12-31T08:19:22.324Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/stock.counted/v1","data":{"name":"left for this version postponed ordered event"},"correlationid":"01a2cb2e-a854-7367-a6ee-808f34a16d38","sequence":"0000000005","actor":"worker","traceparent":"00-229712ba0268b50207265a3cc8ecf912-fb5c3ba1877ba1a6-01"}', '{"envelope":{"exchange":"acme-9722f04b.events","routingKey":"stock.counted","properties":{"persistent":true,"contentType":"application/cloudevents+json","messageId":"01a2cb2e-a854-7220-801c-92c2d5a445e3","type":"stock.counted","correlationId":"01a2cb2e-a854-7367-a6ee-808f34a16d38","timestamp":1798705162}}}');
INSERT INTO eventing.held_subjects VALUES
	('cfeb9254-4eb9-438f-a01a-ddc324b6319e', 'worker.stock', '/worker', 'tea', 1, 1, '2026-12-31 08:19:23.610946+00', NULL, 1, 'Error: held on purpose', '2026-12-31 08:19:22.421946+00', NULL, '{"tries":0,"times":0,"attempts":1}'),
	('f1a9c412-73b8-41d4-a241-7e6c1ebfe0d0', 'worker.stock', '/worker', 'coffee', 1, 1, '2026-12-31 08:19:23.443602+00', NULL, 0, NULL, NULL, NULL, '{"tries":0,"times":1}');
INSERT INTO eventing.inbox VALUES
	('/schedules', '3bcc4e5b-158d-8b18-8154-ef127da917b5', 'worker.clock', '2026-12-31 08:19:22.234509+00', '2026-12-31 08:19:22+00', 1),
	('/worker', '01a2cb2e-a8f8-7abd-8282-be18730f600f', 'worker.trip', '2026-12-31 08:19:22.542922+00', '2026-12-31 08:19:22.488+00', 1),
	('/worker', '01a2cb2e-a908-7c7a-8537-a08ba91a9972', 'worker.trip', '2026-12-31 08:19:22.543534+00', '2026-12-31 08:19:22.504+00', 1),
	('/schedules', '4aa930a1-79cd-8833-8b7b-a3061e01a6db', 'worker.clock', '2026-12-31 08:19:23.024633+00', '2026-12-31 08:19:23+00', 1);


INSERT INTO eventing.jobs VALUES
	('01a2cb2e-aba9-7993-ab8b-08172e15d242', 'worker.mail', '2026-12-31 08:19:23.183+00', NULL, NULL, 0, NULL, NULL, NULL, '01a2cb2e-aba9-7993-ab8b-08172e15d242', 'mail.due', 'unpublished postponed timer of a consumer', '{"time":"2026-12-31T08:19:23.183Z","specversion":"1.0","id":"01a2cb2e-aba9-7993-ab8b-08172e15d242","source":"/timers","type":"mail.due","subject":"unpublished postponed timer of a consumer","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/mail.due/v1","correlationid":"01a2cb2e-aba9-779b-89d6-bfbd02def378","sequence":"0","timerkey":"unpublished postponed timer of a consumer","traceparent":"00-8a5efb857537202e1c8d69db4e64fdf1-51984e8dc01deb7d-01","data":{"name":"unpublished postponed timer of a consumer"}}', '{"envelope":{"exchange":"","routingKey":"mail.due","properties":{},"kind":"timer"}}', 'worker', 'unpublished postponed timer of a consumer', NULL, NULL, NULL, NULL),
	('1f4b7ef1-03c8-415a-8cdd-c66bcecd0ca1', 'worker', '2026-12-31 08:19:23.365242+00', NULL, NULL, 0, NULL, NULL, '{"tries":0,"times":1}', '01a2cb2e-a815-7c0f-a835-fca47ff401a4', 'invoice.created', 'left for this version postponed event', '{"specversion":"1.0","id":"01a2cb2e-a815-7c0f-a835-fca47ff401a4","source":"/worker","type":"invoice.created","subject":"left for this version postponed event","time":"2026-12-31T08:19:22.261Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/invoice.created/v1","data":{"name":"left for this version postponed event"},"correlationid":"01a2cb2e-a815-7714-a5a0-161a73edd561","sequence":"0000000002","actor":"worker","traceparent":"00-dca6ee6adebbc91ca739e1bb71214b3d-5d0b6eee76e3f827-01"}', '{"envelope":{"exchange":"acme-9722f04b.events","routingKey":"invoice.created","properties":{"persistent":true,"contentType":"application/cloudevents+json","messageId":"01a2cb2e-a815-7c0f-a835-fca47ff401a4","type":"invoice.created","correlationId":"01a2cb2e-a815-7714-a5a0-161a73edd561","timestamp":1798705162}}}', 'worker', NULL, NULL, NULL, NULL, NULL),
	('0a68e55d-f2fb-4fc2-8e28-3bf8fb31cf39', 'worker', '2026-12-31 08:19:23.304846+00', NULL, NULL, 1, 'Error: held on purpose', '2026-12-31 08:19:22.312846+00', '{"tries":0,"times":0,"attempts":1}', '01a2cb2e-a7b2-71a4-a5df-ce536cdd3a4c', 'invoice.created', 'left for this version event', '{"specversion":"1.0","id":"01a2cb2e-a7b2-71a4-a5df-ce536cdd3a4c","source":"/worker","type":"invoice.created","subject":"left for this version event","time":"2026-12-31T08:19:22.162Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/invoice.created/v1","data":{"name":"left for this version event"},"correlationid":"01a2cb2e-a7b2-7604-b155-c14b2ff3c5d3","sequence":"0000000001","actor":"worker","traceparent":"00-87cc43385c4026b2374e227ac5bce9e8-dfcc9d7dc42a759f-01"}', '{"envelope":{"exchange":"acme-9722f04b.events","routingKey":"invoice.created","properties":{"persistent":true,"contentType":"application/cloudevents+json","messageId":"01a2cb2e-a7b2-71a4-a5df-ce536cdd3a4c","type":"invoice.created","correlationId":"01a2cb2e-a7b2-7604-b155-c14b2ff3c5d3","timestamp":1798705162}}}', 'worker', NULL, NULL, NULL, NULL, NULL),
	('01a2cb2e-a8d3-725c-b0bd-deb2ef055ede', 'worker.mail', '2026-12-31 08:19:23.521146+00', NULL, NULL, 0, NULL, NULL, '{"tries":0,"times":1}', '01a2cb2e-a8d3-725c-b0bd-deb2ef055ede', 'mail.due', 'left for this version postponed timer of a consumer', '{"time":"2026-12-31T08:19:22.458Z","specversion":"1.0","id":"01a2cb2e-a8d3-725c-b0bd-deb2ef055ede","source":"/timers","type":"mail.due","subject":"left for this version postponed timer of a consumer","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/mail.due/v1","correlationid":"01a2cb2e-a8d3-74ca-8f2f-9ad50455f115","sequence":"0","timerkey":"left for this version postponed timer of a consumer","traceparent":"00-3a769d9e15b2a0ecb03e50a4b6dea7ef-a2804aefba771f83-01","data":{"name":"left for this version postponed timer of a consumer"}}', '{"envelope":{"exchange":"","routingKey":"mail.due","properties":{},"kind":"timer"}}', 'worker', 'left for this version postponed timer of a consumer', NULL, NULL, NULL, NULL),
	('fcfb90a0-efc3-47ea-a693-dcb8a17c957c', 'worker.mail', '2026-12-31 08:19:23.49024+00', NULL, NULL, 1, 'Error: held on purpose', '2026-12-31 08:19:22.37324+00', '{"tries":0,"times":0,"attempts":1}', '01a2cb2e-a82a-7ed4-ad02-d243f2747b0e', 'mail.requested', 'left for this version event of a consumer', '{"specversion":"1.0","id":"01a2cb2e-a82a-7ed4-ad02-d243f2747b0e","source":"/worker","type":"mail.requested","subject":"left for this version event of a consumer","time":"2026-12-31T08:19:22.282Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/mail.requested/v1","data":{"name":"left for this version event of a consumer"},"correlationid":"01a2cb2e-a82a-7411-b5d5-b08fb5b89f0e","sequence":"0000000003","actor":"worker","traceparent":"00-66526d21f09425c5a7fa6e44dbd77965-fe7f63a05189343f-01"}', '{"envelope":{"exchange":"acme-9722f04b.events","routingKey":"mail.requested","properties":{"persistent":true,"contentType":"application/cloudevents+json","messageId":"01a2cb2e-a82a-7ed4-ad02-d243f2747b0e","type":"mail.requested","correlationId":"01a2cb2e-a82a-7411-b5d5-b08fb5b89f0e","timestamp":1798705162}}}', 'worker', NULL, NULL, NULL, NULL, NULL),
	('01a2cb2e-a92a-7dc6-90d4-47d6d6c9ff2d', 'worker.mail', '2027-01-01 08:19:22.543+00', NULL, NULL, 0, NULL, NULL, NULL, '01a2cb2e-a92a-7dc6-90d4-47d6d6c9ff2d', 'mail.due', 'cancelled in mail by this version', '{"time":"2027-01-01T08:19:22.543Z","specversion":"1.0","id":"01a2cb2e-a92a-7dc6-90d4-47d6d6c9ff2d","source":"/timers","type":"mail.due","subject":"cancelled in mail by this version","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/mail.due/v1","correlationid":"01a2cb2e-a92a-79ed-815d-1a798459c4c4","sequence":"0","timerkey":"cancelled in mail by this version","traceparent":"00-bbcfa2be703d285390b354f0e2784f9c-8d35e88477ff7d57-01","data":{"name":"must not fire"}}', '{"envelope":{"exchange":"","routingKey":"mail.due","properties":{},"kind":"timer"}}', 'worker', 'cancelled in mail by this version', NULL, NULL, NULL, NULL),
	('01a2cb2e-a93a-706e-ae4a-cb73f106459f', 'worker.mail', '2027-01-01 08:19:22.557+00', NULL, NULL, 0, NULL, NULL, NULL, '01a2cb2e-a93a-706e-ae4a-cb73f106459f', 'mail.due', 'replaced in mail by this version', '{"time":"2027-01-01T08:19:22.557Z","specversion":"1.0","id":"01a2cb2e-a93a-706e-ae4a-cb73f106459f","source":"/timers","type":"mail.due","subject":"replaced in mail by this version","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/mail.due/v1","correlationid":"01a2cb2e-a93a-7ff0-98c7-ae7c7b0e7794","sequence":"0","timerkey":"replaced in mail by this version","traceparent":"00-7c1c33bbf136856d5b437762ad1718ac-cec5e21b5618b370-01","data":{"name":"must not fire"}}', '{"envelope":{"exchange":"","routingKey":"mail.due","properties":{},"kind":"timer"}}', 'worker', 'replaced in mail by this version', NULL, NULL, NULL, NULL),
	('01a2cb2e-a8a7-7de5-a40b-6bed6225ade7', 'worker.mail', '2026-12-31 08:19:23.635065+00', NULL, NULL, 1, 'Error: held on purpose', '2026-12-31 08:19:22.536065+00', '{"tries":0,"times":0,"attempts":1}', '01a2cb2e-a8a7-7de5-a40b-6bed6225ade7', 'mail.due', 'left for this version timer of a consumer', '{"time":"2026-12-31T08:19:22.431Z","specversion":"1.0","id":"01a2cb2e-a8a7-7de5-a40b-6bed6225ade7","source":"/timers","type":"mail.due","subject":"left for this version timer of a consumer","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/mail.due/v1","correlationid":"01a2cb2e-a8a7-7cb9-b771-6b37cc4a2775","sequence":"0","timerkey":"left for this version timer of a consumer","traceparent":"00-d9fbf1b71b9df8718029b5135b4734dc-4f19fb6c6130286a-01","data":{"name":"left for this version timer of a consumer"}}', '{"envelope":{"exchange":"","routingKey":"mail.due","properties":{},"kind":"timer"}}', 'worker', 'left for this version timer of a consumer', NULL, NULL, NULL, NULL),
	('01a2cb2e-a944-728b-9284-2a410f743b33', 'worker.mail', '2027-01-01 08:19:22.564+00', NULL, NULL, 0, NULL, NULL, NULL, '01a2cb2e-a944-728b-9284-2a410f743b33', 'mail.due', 'moved in mail by this version', '{"time":"2027-01-01T08:19:22.564Z","specversion":"1.0","id":"01a2cb2e-a944-728b-9284-2a410f743b33","source":"/timers","type":"mail.due","subject":"moved in mail by this version","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/mail.due/v1","correlationid":"01a2cb2e-a944-74c1-a266-cc21d159ccac","sequence":"0","timerkey":"moved in mail by this version","traceparent":"00-6c1169cbe896afbb58e18ebf0b858107-f95c44331e84a5e7-01","data":{"name":"must not fire"}}', '{"envelope":{"exchange":"","routingKey":"mail.due","properties":{},"kind":"timer"}}', 'worker', 'moved in mail by this version', NULL, NULL, NULL, NULL),
	('01a2cb2e-ab95-73ca-bcf8-f6a6601b6d41', 'worker.mail', '2026-12-31 08:19:23.163+00', NULL, NULL, 0, NULL, NULL, NULL, '01a2cb2e-ab95-73ca-bcf8-f6a6601b6d41', 'mail.due', 'unpublished timer of a consumer', '{"time":"2026-12-31T08:19:23.163Z","specversion":"1.0","id":"01a2cb2e-ab95-73ca-bcf8-f6a6601b6d41","source":"/timers","type":"mail.due","subject":"unpublished timer of a consumer","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/mail.due/v1","correlationid":"01a2cb2e-ab95-76b5-9630-3f207629b0e0","sequence":"0","timerkey":"unpublished timer of a consumer","traceparent":"00-fb14ac99e947cd9cd6e3f43587ae3613-8a98fe6badfeae37-01","data":{"name":"unpublished timer of a consumer"}}', '{"envelope":{"exchange":"","routingKey":"mail.due","properties":{},"kind":"timer"}}', 'worker', 'unpublished timer of a consumer', NULL, NULL, NULL, NULL),
	('01a2cb2e-a939-7be1-abd9-f8487033d87a', 'worker.trip', '2026-12-31 08:19:23.664953+00', NULL, NULL, 1, 'Error: held on purpose', '2026-12-31 08:19:22.632953+00', '{"tries":0,"times":0,"attempts":1}', '01a2cb2e-a939-7be1-abd9-f8487033d87a', 'saga.deadline', 'left for this version deadline', '{"time":"2026-12-31T08:19:22.555Z","specversion":"1.0","id":"01a2cb2e-a939-7be1-abd9-f8487033d87a","source":"/timers","type":"saga.deadline","subject":"left for this version deadline","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/saga.deadline/v1","correlationid":"01a2cb2e-a8f8-73c7-a0a6-55a64f2ec592","sequence":"0","timerkey":"saga:trip:deadline:left for this version deadline","causationid":"01a2cb2e-a8f8-7abd-8282-be18730f600f","traceparent":"00-d60a796c616dd866cd2500946d9972a2-5f799ff4bd87ddc6-01","eventid":"01a2cb2e-a939-7e36-9c06-993f7aacc52c","data":{}}', '{"envelope":{"exchange":"","routingKey":"saga.deadline","properties":{},"kind":"timer"}}', 'worker', 'saga:trip:deadline:left for this version deadline', NULL, NULL, NULL, NULL);





INSERT INTO eventing.queues VALUES
	('worker', '1f1c4b8b-90c5-4225-b444-c7051ac4071f', 'acme-9722f04b', '{invoice.*}', false, false, 'd5cfa70e-d508-48dd-9205-0ab5b18147c9'),
	('worker.mail', '750b2a9f-d195-41fc-9d38-977958ebe80f', 'acme-9722f04b', '{mail.*}', false, false, '1590b3fb-a987-4ae7-8649-e6818b628683'),
	('worker.stock', 'c814fbc0-8603-4e87-b7e5-3242868846da', 'acme-9722f04b', '{stock.*}', true, false, 'd6ccbb23-3ad9-4488-8973-c15a5ac5de77'),
	('worker.trip', '9c4ac669-93d0-429b-8fac-52b37a4281cc', 'acme-9722f04b', '{trip.requested,trip.booked}', false, false, '64be4fe0-113e-4ac9-b093-420e5b5771a7');



INSERT INTO eventing.relays VALUES
	('worker', '1347:1347:', '1347:1347:', 0, NULL, NULL, '{"last": {"newest": "7", "origin": "2026-12-31T08:18:56.121404Z", "snapshot": "1347:1347:"}, "next": {"newest": "7", "origin": "2026-12-31T08:18:56.121404Z", "snapshot": "1347:1347:"}}');

INSERT INTO eventing.saga_events OVERRIDING SYSTEM VALUE VALUES
	('worker.trip', 'early event for this version', 'd74de7a6-c1b6-0683-cf86-a7eb70476ea4', 1, '01a2cb2e-a908-7c7a-8537-a08ba91a9972', 'trip.booked', '{"time":"2026-12-31T08:19:22.504Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/trip.booked/v1","correlationid":"01a2cb2e-a908-7ff6-8472-04ff891f729f","sequence":"0000000007","subject":"early event for this version","data":{"name":"early event for this version"},"specversion":"1.0","id":"01a2cb2e-a908-7c7a-8537-a08ba91a9972","source":"/worker","type":"trip.booked","actor":"worker","traceparent":"00-5a8e5ee3e81c94cefa8c793172940578-995b94bf9ce5db58-01"}', false, '2026-12-31 08:19:22.543534+00');
INSERT INTO eventing.sagas VALUES
	('worker.trip', 'early event for this version', 'not started', '2026-12-31 08:19:22.57+00', NULL, NULL, '{}', '[]', NULL, NULL, NULL, '{}', '[]', true, 0),
	('worker.trip', 'left for this version deadline', 'booking', '2026-12-31 08:19:22.572+00', '2026-12-31 08:19:22.572+00', NULL, '{}', '[]', NULL, '2026-12-31 08:19:22.553+00', '01a2cb2e-a939-7e36-9c06-993f7aacc52c', '{"correlationid": "01a2cb2e-a8f8-73c7-a0a6-55a64f2ec592"}', '[{"at": "2026-12-31T08:19:22.570Z", "step": "booking", "type": "trip.requested", "eventId": "01a2cb2e-a8f8-7abd-8282-be18730f600f"}]', false, 0);
INSERT INTO eventing.samples VALUES
	('worker.clock', '2026-12-31 08:19:15+00', 'worker', 0, 0, 0, 0, 0, 0),
	('worker', '2026-12-31 08:19:15+00', 'worker', 0, 0, 0, 1, 0, 0),
	('worker.mail', '2026-12-31 08:19:15+00', 'worker', 0, 0, 0, 2, 0, 0),
	('worker.stock', '2026-12-31 08:19:15+00', 'worker', 0, 0, 0, 1, 0, 0),
	('worker.trip', '2026-12-31 08:19:15+00', 'worker', 0, 0, 0, 1, 0, 0);
INSERT INTO eventing.schedules VALUES
	('worker.clock', 'tick', 'worker', '* * * * * *', 'UTC', 'all', '2026-12-31 08:19:21.821311+00', '2026-12-31 08:19:24+00', '{}', NULL, NULL, NULL, NULL, 0, NULL, NULL, '2026-12-31 08:19:23+00', '2026-12-31 08:19:23.035256+00', NULL);
INSERT INTO eventing.schema_versions VALUES
	(1, '2026-12-31 08:19:21.252151+00', '2026-12-31 08:18:56.121404+00'),
	(2, '2026-12-31 08:19:21.252151+00', '2026-12-31 08:18:56.121404+00'),
	(3, '2026-12-31 08:19:21.252151+00', '2026-12-31 08:18:56.121404+00'),
	(4, '2026-12-31 08:19:21.252151+00', '2026-12-31 08:18:56.121404+00'),
	(5, '2026-12-31 08:19:21.252151+00', '2026-12-31 08:18:56.121404+00'),
	(6, '2026-12-31 08:19:21.252151+00', '2026-12-31 08:18:56.121404+00'),
	(7, '2026-12-31 08:19:21.252151+00', '2026-12-31 08:18:56.121404+00'),
	(8, '2026-12-31 08:19:21.252151+00', '2026-12-31 08:18:56.121404+00');

INSERT INTO eventing.timers VALUES
	('left for this version timer', 'worker', '01a2cb2e-a865-742f-8fcf-413ea4554590', '2026-12-31 08:19:23.471701+00', 'invoice.due', 'left for this version timer', '{"name": "left for this version timer"}', '{"time": "2026-12-31T08:19:22.354Z", "_postponed": {"times": 0, "tries": 0, "attempts": 1}, "traceparent": "00-5591fab9f6bcccc0e063a87fb586af34-d82239d66e8a2ad1-01", "correlationid": "01a2cb2e-a867-7adc-a268-bdbd21fa16a9"}', NULL, 1, 'Error: held on purpose', NULL),
	('left for this version postponed timer', 'worker', '01a2cb2e-a89a-77d5-adbc-bb7441afc27b', '2026-12-31 08:19:23.509284+00', 'invoice.due', 'left for this version postponed timer', '{"name": "left for this version postponed timer"}', '{"time": "2026-12-31T08:19:22.396Z", "_postponed": {"times": 1, "tries": 0}, "traceparent": "00-a55d25ec40e7fa1224d84f80aa18f3da-1ad9231c7f1bcaca-01", "correlationid": "01a2cb2e-a89a-773c-a06f-6d047d81f4b5"}', NULL, 0, NULL, NULL),
	('cancelled in undefined by this version', 'worker', '01a2cb2e-a91b-725c-a7ee-3e291e479dc1', '2027-01-01 08:19:22.53+00', 'invoice.due', 'cancelled in undefined by this version', '{"name": "must not fire"}', '{"time": "2027-01-01T08:19:22.530Z", "traceparent": "00-f5b6bb9d4b9370b33f99a3600b666b35-0888d48506267b07-01", "correlationid": "01a2cb2e-a91b-71b7-a324-d8a7746d40f0"}', NULL, 0, NULL, NULL),
	('replaced in undefined by this version', 'worker', '01a2cb2e-a933-705d-880d-d9d04f6939c5', '2027-01-01 08:19:22.548+00', 'invoice.due', 'replaced in undefined by this version', '{"name": "must not fire"}', '{"time": "2027-01-01T08:19:22.548Z", "traceparent": "00-f1b201062d29aad7286684cc74cd3171-1a6ff33a1f80abbf-01", "correlationid": "01a2cb2e-a933-7a54-a818-83c577b70455"}', NULL, 0, NULL, NULL),
	('moved in undefined by this version', 'worker', '01a2cb2e-a93f-7d65-9c3c-283aa1efba33', '2027-01-01 08:19:22.56+00', 'invoice.due', 'moved in undefined by this version', '{"name": "must not fire"}', '{"time": "2027-01-01T08:19:22.560Z", "traceparent": "00-d3b4320c77f4bdc315ff06085a75e104-a437b4cb8387fda8-01", "correlationid": "01a2cb2e-a93f-7bc9-babb-d2b0000fb7d2"}', NULL, 0, NULL, NULL),
	('unpublished timer', 'worker', '01a2cb2e-ab7f-7e94-8f24-6e7ed23d0ba3', '2026-12-31 08:19:23.136+00', 'invoice.due', 'unpublished timer', '{"name": "unpublished timer"}', '{"time": "2026-12-31T08:19:23.136Z", "traceparent": "00-1cecda7c4e4ae20aaccc4ed5dd30edf3-214376a7c252bbd0-01", "correlationid": "01a2cb2e-ab7f-79bc-8a9b-392685f2f348"}', NULL, 0, NULL, NULL),
	('unpublished postponed timer', 'worker', '01a2cb2e-ab8f-7b9c-82aa-10e17fb5fd5e', '2026-12-31 08:19:23.152+00', 'invoice.due', 'unpublished postponed timer', '{"name": "unpublished postponed timer"}', '{"time": "2026-12-31T08:19:23.152Z", "traceparent": "00-33b617b465af810cbafecf0dde3c1c06-f6b72e930de84ac0-01", "correlationid": "01a2cb2e-ab8f-7961-9224-84556707f7f7"}', NULL, 0, NULL, NULL);

INSERT INTO public.effects VALUES
	('run 2026-12-31T08:19:22.000Z', '0.5.0', 1),
	('run 2026-12-31T08:19:23.000Z', '0.5.0', 12);
SELECT pg_catalog.setval('eventing.dead_letters_id_seq', 1, false);
SELECT pg_catalog.setval('eventing.event_log_position_seq', 13, true);
SELECT pg_catalog.setval('eventing.saga_events_position_seq', 1, true);
SELECT pg_catalog.setval('public.effects_position_seq', 12, true);
ALTER TABLE ONLY eventing.clock
    ADD CONSTRAINT clock_pkey PRIMARY KEY (id);
ALTER TABLE ONLY eventing.consumers
    ADD CONSTRAINT consumers_pkey PRIMARY KEY (consumer);
ALTER TABLE ONLY eventing.dead_letters
    ADD CONSTRAINT dead_letters_letter_id_key UNIQUE (letter_id);
ALTER TABLE ONLY eventing.dead_letters
    ADD CONSTRAINT dead_letters_pkey PRIMARY KEY (id);
ALTER TABLE ONLY eventing.deleted_events
    ADD CONSTRAINT deleted_events_pkey PRIMARY KEY (service);
ALTER TABLE ONLY eventing.event_log
    ADD CONSTRAINT event_log_pkey PRIMARY KEY ("position");
ALTER TABLE ONLY eventing.event_log
    ADD CONSTRAINT event_log_stream_version UNIQUE (stream, version);
ALTER TABLE ONLY eventing.fired_timers
    ADD CONSTRAINT fired_timers_pkey PRIMARY KEY (subject, id);
ALTER TABLE ONLY eventing.group_lanes
    ADD CONSTRAINT group_lanes_pkey PRIMARY KEY (consumer, group_key, priority, written_at);
ALTER TABLE ONLY eventing.group_rates
    ADD CONSTRAINT group_rates_pkey PRIMARY KEY (consumer, group_key, written_at);
ALTER TABLE ONLY eventing.held_events
    ADD CONSTRAINT held_events_pkey PRIMARY KEY (subject_id, "position");
ALTER TABLE ONLY eventing.held_subjects
    ADD CONSTRAINT held_subjects_key UNIQUE (consumer, source, subject);
ALTER TABLE ONLY eventing.held_subjects
    ADD CONSTRAINT held_subjects_pkey PRIMARY KEY (id);
ALTER TABLE ONLY eventing.inbox
    ADD CONSTRAINT inbox_message PRIMARY KEY (source, id, service);
ALTER TABLE ONLY eventing.instances
    ADD CONSTRAINT instances_pkey PRIMARY KEY (id);
ALTER TABLE ONLY eventing.job_results
    ADD CONSTRAINT job_results_pkey PRIMARY KEY (event_id, source, consumer);
ALTER TABLE ONLY eventing.jobs
    ADD CONSTRAINT jobs_pkey PRIMARY KEY (id);
ALTER TABLE ONLY eventing.lane_cursors
    ADD CONSTRAINT lane_cursors_pkey PRIMARY KEY (consumer, version);
ALTER TABLE ONLY eventing.lanes
    ADD CONSTRAINT lanes_pkey PRIMARY KEY (consumer, group_key, priority);
ALTER TABLE ONLY eventing.letter_errors
    ADD CONSTRAINT letter_errors_pkey PRIMARY KEY (id);
ALTER TABLE ONLY eventing.operations
    ADD CONSTRAINT operations_pkey PRIMARY KEY (id);
ALTER TABLE ONLY eventing.pauses
    ADD CONSTRAINT pauses_pkey PRIMARY KEY (consumer);
ALTER TABLE ONLY eventing.queues
    ADD CONSTRAINT queues_pkey PRIMARY KEY (consumer);
ALTER TABLE ONLY eventing.rates
    ADD CONSTRAINT rates_pkey PRIMARY KEY (consumer);
ALTER TABLE ONLY eventing.refused_events
    ADD CONSTRAINT refused_events_pkey PRIMARY KEY ("position");
ALTER TABLE ONLY eventing.refused_subjects
    ADD CONSTRAINT refused_subjects_pkey PRIMARY KEY (service, subject);
ALTER TABLE ONLY eventing.relays
    ADD CONSTRAINT relays_pkey PRIMARY KEY (service);
ALTER TABLE ONLY eventing.replays
    ADD CONSTRAINT replays_pkey PRIMARY KEY (id);
ALTER TABLE ONLY eventing.saga_events
    ADD CONSTRAINT saga_events_pkey PRIMARY KEY (consumer, subject, id);
ALTER TABLE ONLY eventing.sagas
    ADD CONSTRAINT sagas_pkey PRIMARY KEY (consumer, subject);
ALTER TABLE ONLY eventing.samples
    ADD CONSTRAINT samples_pkey PRIMARY KEY (consumer, at);
ALTER TABLE ONLY eventing.schedules
    ADD CONSTRAINT schedules_pkey PRIMARY KEY (consumer, name);
ALTER TABLE ONLY eventing.schema_versions
    ADD CONSTRAINT schema_versions_pkey PRIMARY KEY (version);
ALTER TABLE ONLY eventing.timer_requests
    ADD CONSTRAINT timer_requests_pkey PRIMARY KEY (key, service);
ALTER TABLE ONLY eventing.timers
    ADD CONSTRAINT timers_key PRIMARY KEY (key, service);
ALTER TABLE ONLY eventing.tries
    ADD CONSTRAINT tries_body PRIMARY KEY (body_hash, service);
CREATE INDEX dead_letters_parked_at ON eventing.dead_letters USING btree (parked_at, letter_id);
CREATE INDEX event_log_appended_at ON eventing.event_log USING brin (appended_at) WITH (autosummarize='on');
CREATE INDEX event_log_expiring ON eventing.event_log USING btree (appended_at) WHERE (stream IS NULL);
CREATE INDEX event_log_subject ON eventing.event_log USING btree (subject) WHERE (stream IS NULL);
CREATE INDEX event_log_transaction ON eventing.event_log USING btree (transaction_id, "position");
CREATE INDEX fired_timers_fired_at ON eventing.fired_timers USING btree (fired_at);
CREATE INDEX group_lanes_due ON eventing.group_lanes USING btree (consumer, priority, due) WHERE isfinite(due);
CREATE INDEX group_rates_not_before ON eventing.group_rates USING btree (not_before);
CREATE INDEX held_events_event ON eventing.held_events USING btree (event_id);
CREATE INDEX held_subjects_due ON eventing.held_subjects USING btree (consumer, due);
CREATE INDEX held_subjects_failed ON eventing.held_subjects USING btree (consumer, letter_id) WHERE (error IS NOT NULL);
CREATE INDEX inbox_handled_at ON eventing.inbox USING btree (handled_at);
CREATE INDEX job_results_cancelled ON eventing.job_results USING btree (consumer) WHERE is_new_cancellation;
CREATE INDEX job_results_ended_at ON eventing.job_results USING btree (ended_at);
CREATE INDEX jobs_due ON eventing.jobs USING btree (consumer, due, id) WHERE (key IS NULL);
CREATE INDEX jobs_event ON eventing.jobs USING btree (event_id) WHERE (source IS NOT NULL);
CREATE UNIQUE INDEX jobs_key ON eventing.jobs USING btree (key, service) WHERE (key IS NOT NULL);
CREATE INDEX jobs_lane ON eventing.jobs USING btree (consumer, priority, group_key, due, id) WHERE (priority IS NOT NULL);
CREATE INDEX jobs_timers_due ON eventing.jobs USING btree (consumer, due, id) WHERE (key IS NOT NULL);
CREATE INDEX jobs_timers_subject ON eventing.jobs USING btree (subject) WHERE (key IS NOT NULL);
CREATE INDEX jobs_turn ON eventing.jobs USING btree (consumer, group_key) WHERE (turn IS NOT NULL);
CREATE INDEX lanes_due ON eventing.lanes USING btree (consumer, priority, due) WHERE isfinite(due);
CREATE INDEX letter_errors_redriven_at ON eventing.letter_errors USING btree (redriven_at);
CREATE INDEX operations_at ON eventing.operations USING btree (at, id);
CREATE INDEX operations_event_id ON eventing.operations USING btree (event_id);
CREATE INDEX refused_events_subject ON eventing.refused_events USING btree (service, subject, "position");
CREATE INDEX refused_subjects_due ON eventing.refused_subjects USING btree (service, due);
CREATE INDEX replays_open ON eventing.replays USING btree (service, consumer, created_at, id) WHERE (outcome IS NULL);
CREATE INDEX saga_events_stored_at ON eventing.saga_events USING btree (stored_at);
CREATE INDEX sagas_ended_at ON eventing.sagas USING btree (ended_at) WHERE (ended_at IS NOT NULL);
CREATE INDEX sagas_not_started ON eventing.sagas USING btree (since) WHERE (started_at IS NULL);
CREATE INDEX sagas_step ON eventing.sagas USING btree (consumer, step, since, subject) WHERE (step <> ''::text);
CREATE INDEX samples_at ON eventing.samples USING btree (at);
CREATE INDEX timers_due ON eventing.timers USING btree (service, due);
CREATE INDEX timers_subject ON eventing.timers USING btree (subject);
CREATE TRIGGER check_positions BEFORE INSERT ON eventing.event_log FOR EACH STATEMENT WHEN ((current_setting('eventing.positions'::text, true) IS DISTINCT FROM 'checked'::text)) EXECUTE FUNCTION eventing.check_positions();
CREATE TRIGGER forward_lane BEFORE INSERT ON eventing.lanes FOR EACH ROW WHEN (((new.priority >= 0) AND (new.due <> '1970-01-01 00:00:00+00'::timestamp with time zone))) EXECUTE FUNCTION eventing.forward_lane();
CREATE TRIGGER keep_refused BEFORE DELETE ON eventing.event_log FOR EACH ROW EXECUTE FUNCTION eventing.keep_refused();
CREATE CONSTRAINT TRIGGER on_timer_request AFTER INSERT ON eventing.timer_requests DEFERRABLE INITIALLY DEFERRED FOR EACH ROW WHEN ((new.id <> '00000000-0000-0000-0000-000000000000'::uuid)) EXECUTE FUNCTION eventing.on_timer_request();
ALTER TABLE ONLY eventing.saga_events
    ADD CONSTRAINT saga_events_consumer_subject_fkey FOREIGN KEY (consumer, subject) REFERENCES eventing.sagas(consumer, subject) ON DELETE CASCADE;
