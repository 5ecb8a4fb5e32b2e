-- {"writtenAtMs":1798705157356,"lastTransactionId":1190,"notes":{"transport":{"broker":"postgres","namespace":"acme-bab980bb"},"heldPrefix":"left for this version","held":["left for this version event","left for this version postponed event","left for this version event of a consumer","left for this version ordered event","left for this version postponed ordered event","left for this version timer","left for this version postponed timer","left for this version timer of a consumer","left for this version postponed timer of a consumer","left for this version deadline"],"early":"early event for this version","unpublished":["unpublished event","unpublished postponed event","unpublished event of a consumer","unpublished ordered event","unpublished postponed ordered event","unpublished timer","unpublished postponed timer","unpublished timer of a consumer","unpublished postponed timer of a consumer","unpublished deadline"]}}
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
CREATE FUNCTION eventing.add_to_inbox(of_consumer text, of_instance text, records json) RETURNS TABLE(added_source text, added_id text)
    LANGUAGE plpgsql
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
CREATE FUNCTION eventing.check_positions() RETURNS trigger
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
      perform set_config('eventing.positions', 'checked', false);
      return null;
    end $$;
CREATE FUNCTION eventing.claim_from_lanes(of_consumer text, of_priorities integer[], woken text[], new_claim uuid, claim_ms double precision, most integer, most_bytes integer, per_turn integer, most_running integer, spacing_ms double precision) RETURNS text
    LANGUAGE plpgsql
    SET enable_seqscan TO 'off'
    SET enable_bitmapscan TO 'off'
    SET enable_sort TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
    declare
      of_priority smallint;
      of_group text;
      job record;
      moment timestamptz;
      next_turn timestamptz;
      new_turn uuid;
      claimed uuid[] := '{}';
      reclaimed uuid[] := '{}';
      bytes bigint := 0;
      passed integer := 0;
      has_yielded boolean := false;
      is_limited boolean := spacing_ms is not null or most_running is not null;
    begin
      perform pg_advisory_xact_lock(1868000007, hashtext(of_consumer));
      foreach of_group in array woken loop
        update eventing.lanes set due = clock_timestamp()
        where consumer = of_consumer and group_key = of_group and priority >= 0 and due > clock_timestamp();
      end loop;
      <<priorities>>
      foreach of_priority in array of_priorities loop
        loop
          exit priorities when cardinality(claimed) >= most or bytes >= most_bytes or passed >= 1000;
          moment := clock_timestamp();
          select group_key into of_group from eventing.lanes
          where consumer = of_consumer and priority = of_priority and isfinite(due) and due <= moment order by due limit 1;
          exit when not found;
          next_turn := null;
          if spacing_ms is not null then
            select due into next_turn from eventing.lanes where consumer = of_consumer and group_key = of_group and priority = -1 and due > moment;
            -- A deploy has relaxed the limit since the group's last claim.
            if next_turn > moment + spacing_ms * interval '1 millisecond' then
              next_turn := moment + spacing_ms * interval '1 millisecond';
              update eventing.lanes set due = next_turn where consumer = of_consumer and group_key = of_group and priority = -1;
            end if;
          end if;
          if next_turn is null and most_running is not null then
            select min(claimed_until) into next_turn from eventing.jobs
            where consumer = of_consumer and group_key = of_group and turn is not null and claimed_until >= moment
            having count(*) >= most_running and count(distinct turn) >= most_running;
          end if;
          -- Another statement claims the timers. Without this, a group with a backlog would never leave them room under its limits.
          if next_turn is null and of_priority < 10 and is_limited and exists (
            select from eventing.lanes
            where consumer = of_consumer and group_key = of_group and priority = 10 and due between moment - interval '3 seconds' and moment) then
            next_turn := moment + interval '50 milliseconds';
            has_yielded := true;
          end if;
          -- A lane of the same group with a higher priority may still be waiting for the limit, although that has room again.
          if next_turn is null and of_priority < 9 and is_limited then
            update eventing.lanes set due = least(due, moment)
            where consumer = of_consumer and group_key = of_group and priority between of_priority + 1 and 9 and (
              select true from eventing.jobs where consumer = of_consumer and priority = lanes.priority and group_key = of_group
                and due <= moment and (claimed_until is null or claimed_until < moment) order by due, id limit 1);
            if found then next_turn := moment + interval '50 milliseconds'; end if;
          end if;
          new_turn := null;
          if next_turn is null then
            for job in
              select id, claimed_until, octet_length(body) as size from eventing.jobs
              where consumer = of_consumer and priority = of_priority and group_key = of_group and due <= moment and (claimed_until is null or claimed_until < moment)
              order by due, id limit least(per_turn, most - cardinality(claimed)) for update skip locked
            loop
              exit when bytes >= most_bytes;
              new_turn := coalesce(new_turn, job.id);
              update eventing.jobs set claim = new_claim, claimed_until = moment + claim_ms * interval '1 millisecond', turn = new_turn
              where id = job.id;
              claimed := claimed || job.id;
              bytes := bytes + job.size;
              if job.claimed_until is not null then reclaimed := reclaimed || job.id; end if;
            end loop;
          end if;
          if new_turn is not null then
            next_turn := moment + coalesce(spacing_ms, 0) * interval '1 millisecond';
            -- Under REPEATABLE READ, this write also fails a claim that cannot see the group's latest claim.
            if is_limited then
              insert into eventing.lanes values (of_consumer, of_group, -1, next_turn)
              on conflict (consumer, group_key, priority) do update set due = excluded.due;
            end if;
          else
            passed := passed + 1;
            -- The jobs that are due are claimed or locked.
            next_turn := coalesce(next_turn, least(
              (select due from eventing.jobs where consumer = of_consumer and priority = of_priority and group_key = of_group and due > moment order by due limit 1),
              (select min(greatest(claimed_until, moment + interval '100 milliseconds'))
               from (select claimed_until from eventing.jobs where consumer = of_consumer and priority = of_priority and group_key = of_group and due <= moment order by due limit 1000) busy)));
          end if;
          if next_turn is null then
            delete from eventing.lanes where consumer = of_consumer and priority = of_priority and group_key = of_group;
          else
            -- The limit finds jobs that others have made due earlier, such as an operator.
            update eventing.lanes set due = least(next_turn, moment + interval '1 minute') where consumer = of_consumer and priority = of_priority and group_key = of_group;
          end if;
        end loop;
      end loop;
      select min((select due from eventing.lanes where consumer = of_consumer and priority = wanted and isfinite(due) order by due limit 1))
      into next_turn from unnest(of_priorities) wanted;
      return json_build_object('claimed', claimed, 'reclaimed', reclaimed, 'hasYielded', has_yielded,
        'nextMs', ceil(extract(epoch from next_turn - clock_timestamp()) * 1000));
    end $$;
CREATE FUNCTION eventing.find_timer_ids(of_keys text[]) RETURNS uuid[]
    LANGUAGE plpgsql STABLE
    SET enable_sort TO 'off'
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    SET plan_cache_mode TO 'force_generic_plan'
    AS $$
    begin
      return array(select id from eventing.jobs where key = any (of_keys) order by key);
    end $$;
CREATE FUNCTION eventing.has_attributes(body bytea, attributes jsonb) RETURNS boolean
    LANGUAGE plpgsql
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
CREATE FUNCTION eventing.keep_refused() RETURNS trigger
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
    begin
      if exists (select from eventing.refused_events where position = old.position) then return null; end if;
      return old;
    end $$;
CREATE FUNCTION eventing.take_timer_key(of_service text, of_key text, from_timers boolean, from_jobs boolean) RETURNS boolean
    LANGUAGE plpgsql
    SET enable_seqscan TO 'off'
    SET jit TO 'off'
    AS $$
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
    end $$;


SET default_tablespace = '';

SET default_table_access_method = heap;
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
	('worker', 'worker', 'acme-bab980bb', '["invoice.*"]', '[1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000]', false, NULL, '2026-12-31 08:19:15.080612+00', 2592000000, 0),
	('worker.clock', 'worker', 'acme-bab980bb', '[]', '[1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000]', false, NULL, '2026-12-31 08:19:15.080612+00', 2592000000, 0),
	('worker.mail', 'worker', 'acme-bab980bb', '["mail.*"]', '[1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000]', false, NULL, '2026-12-31 08:19:15.080612+00', 2592000000, 0),
	('worker.stock', 'worker', 'acme-bab980bb', '["stock.*"]', '[1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000]', true, NULL, '2026-12-31 08:19:15.080612+00', 2592000000, 0),
	('worker.trip', 'worker', 'acme-bab980bb', '["trip.requested", "trip.booked"]', '[1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000]', false, NULL, '2026-12-31 08:19:15.080612+00', 2592000000, 0);


INSERT INTO eventing.event_log OVERRIDING SYSTEM VALUE VALUES
	(1, '1076', 'worker', NULL, NULL, '01a2cb2e-8d7f-72e8-b41a-d569409bf6d6', 'invoice.created', 1, 'left for this version event', '2026-12-31 08:19:15.455+00', '{"name": "left for this version event"}', '{"actor": "worker", "source": "/worker", "traceparent": "00-611d2e68dd346b2e4f3c395565dc875c-4eb15c430ed818c1-01", "correlationid": "01a2cb2e-8d7f-72a2-87c8-be61c0a18200"}', false, '2026-12-31 08:19:15.445435+00', '2026-12-31 08:18:56.121404+00'),
	(2, '1077', 'worker', NULL, NULL, '01a2cb2e-8db1-7a8c-9b0f-92e7020499df', 'invoice.created', 1, 'left for this version postponed event', '2026-12-31 08:19:15.505+00', '{"name": "left for this version postponed event"}', '{"actor": "worker", "source": "/worker", "traceparent": "00-37f77d0077b3b69b94fef42140b6471c-ff2cd32389a61a64-01", "correlationid": "01a2cb2e-8db1-75bc-99e3-34f4dc3f5fbc"}', false, '2026-12-31 08:19:15.505481+00', '2026-12-31 08:18:56.121404+00'),
	(3, '1078', 'worker', NULL, NULL, '01a2cb2e-8dc1-78b6-9407-27a6609a11af', 'mail.requested', 1, 'left for this version event of a consumer', '2026-12-31 08:19:15.521+00', '{"name": "left for this version event of a consumer"}', '{"actor": "worker", "source": "/worker", "traceparent": "00-dd3f9261c789ff8beb2e79b0fd89a979-3ca92602c4316c2c-01", "correlationid": "01a2cb2e-8dc1-7440-89cb-2dcfe32f3e71"}', false, '2026-12-31 08:19:15.518282+00', '2026-12-31 08:18:56.121404+00'),
	(4, '1081', 'worker', NULL, NULL, '01a2cb2e-8dd8-7723-90dd-09222ef96d8b', 'stock.counted', 1, 'tea', '2026-12-31 08:19:15.544+00', '{"name": "left for this version ordered event"}', '{"actor": "worker", "source": "/worker", "traceparent": "00-ddea7adb632a031e9fa6fc2a9f0c48ee-9ca2acf82b3adf5a-01", "correlationid": "01a2cb2e-8dd8-72e3-8b86-73b7587cdd1e"}', false, '2026-12-31 08:19:15.543285+00', '2026-12-31 08:18:56.121404+00'),
	(5, '1086', 'worker', NULL, NULL, '01a2cb2e-8ded-785b-880f-6fe23f1fc27f', 'stock.counted', 1, 'coffee', '2026-12-31 08:19:15.565+00', '{"name": "left for this version postponed ordered event"}', '{"actor": "worker", "source": "/worker", "traceparent": "00-f342ef21ff861d67a142349ca13b4587-42bc6495d5900cc6-01", "correlationid": "01a2cb2e-8dec-750a-8d60-db390985bbce"}', false, '2026-12-31 08:19:15.558874+00', '2026-12-31 08:18:56.121404+00'),
	(6, '1116', 'worker', NULL, NULL, '01a2cb2e-8ee0-71b8-b470-76490517e5a4', 'trip.requested', 1, 'left for this version deadline', '2026-12-31 08:19:15.808+00', '{"name": "left for this version deadline"}', '{"actor": "worker", "source": "/worker", "traceparent": "00-b33271b1f3c4468ce4210192e11e5af7-bbc98719659e131e-01", "correlationid": "01a2cb2e-8ee0-708e-be2e-c8151d4fc4fb"}', false, '2026-12-31 08:19:15.805118+00', '2026-12-31 08:18:56.121404+00'),
	(7, '1119', 'worker', NULL, NULL, '01a2cb2e-8efb-71ad-abce-ba04869b0172', 'trip.booked', 1, 'early event for this version', '2026-12-31 08:19:15.835+00', '{"name": "early event for this version"}', '{"actor": "worker", "source": "/worker", "traceparent": "00-d66a5dc3d97f401862059d09be8a1594-eefd7687271a5665-01", "correlationid": "01a2cb2e-8efb-7a69-8148-a5ba4392e9dd"}', false, '2026-12-31 08:19:15.825111+00', '2026-12-31 08:18:56.121404+00'),
	(8, '1180', 'worker', NULL, NULL, '01a2cb2e-944a-7ccd-9d9b-4f13d29a1438', 'invoice.created', 1, 'unpublished event', '2026-12-31 08:19:17.194+00', '{"name": "unpublished event"}', '{"actor": "worker", "source": "/worker", "traceparent": "00-ec71df0a20ac15b17269b33306213ddd-00aff6dcb81dcd53-01", "correlationid": "01a2cb2e-9449-7a13-93dd-d430c8485526"}', false, '2026-12-31 08:19:17.192284+00', '2026-12-31 08:18:56.121404+00'),
	(9, '1181', 'worker', NULL, NULL, '01a2cb2e-9453-7891-8816-d1af1000b4a1', 'invoice.created', 1, 'unpublished postponed event', '2026-12-31 08:19:17.203+00', '{"name": "unpublished postponed event"}', '{"actor": "worker", "source": "/worker", "traceparent": "00-e45cfc575c27ca0159b0ad292171c884-67a5a0ef75d8b7dd-01", "correlationid": "01a2cb2e-9453-7537-b704-1b72178f90f8"}', false, '2026-12-31 08:19:17.202493+00', '2026-12-31 08:18:56.121404+00'),
	(10, '1182', 'worker', NULL, NULL, '01a2cb2e-9456-77c6-bddc-db6588c9df5b', 'mail.requested', 1, 'unpublished event of a consumer', '2026-12-31 08:19:17.206+00', '{"name": "unpublished event of a consumer"}', '{"actor": "worker", "source": "/worker", "traceparent": "00-59e0aed01503e3928f3be1d7fcb011d6-831d926c8bc3bca6-01", "correlationid": "01a2cb2e-9456-7b2b-9df4-3bf23c14b524"}', false, '2026-12-31 08:19:17.206255+00', '2026-12-31 08:18:56.121404+00'),
	(11, '1183', 'worker', NULL, NULL, '01a2cb2e-945b-7772-a27b-18af8cbda2c6', 'stock.counted', 1, 'tea', '2026-12-31 08:19:17.211+00', '{"name": "unpublished ordered event"}', '{"actor": "worker", "source": "/worker", "traceparent": "00-8067c4d90de70cca10592ce724ada5de-c7b9e4bdb1500d24-01", "correlationid": "01a2cb2e-945b-70ec-9049-b2c5835c688b"}', false, '2026-12-31 08:19:17.211382+00', '2026-12-31 08:18:56.121404+00'),
	(12, '1184', 'worker', NULL, NULL, '01a2cb2e-9462-7a5b-ab26-ad40f8abc26c', 'stock.counted', 1, 'coffee', '2026-12-31 08:19:17.218+00', '{"name": "unpublished postponed ordered event"}', '{"actor": "worker", "source": "/worker", "traceparent": "00-a8412637253babfbcaab1ca82d136987-36b94d20e2293fd4-01", "correlationid": "01a2cb2e-9462-7024-8ca0-bea757582f0c"}', false, '2026-12-31 08:19:17.218215+00', '2026-12-31 08:18:56.121404+00'),
	(13, '1189', 'worker', NULL, NULL, '01a2cb2e-9497-7da9-9f79-e47393288ddf', 'trip.requested', 1, 'unpublished deadline', '2026-12-31 08:19:17.271+00', '{"name": "unpublished deadline"}', '{"actor": "worker", "source": "/worker", "traceparent": "00-dc84ff8609e27d6a329ac424485fbd1c-e70b4ba9e073c63e-01", "correlationid": "01a2cb2e-9497-7ef1-ab83-f42415277900"}', false, '2026-12-31 08:19:17.27109+00', '2026-12-31 08:18:56.121404+00');

INSERT INTO eventing.held_events VALUES
	('dbbe23cb-f6a3-47b6-bfd3-f0e75264f367', 1, '01a2cb2e-8dd8-7723-90dd-09222ef96d8b', 'stock.counted', '{"specversion":"1.0","id":"01a2cb2e-8dd8-7723-90dd-09222ef96d8b","source":"/worker","type":"stock.counted","subject":"tea","time":"2026-12-31T08:19:15.544Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/stock.counted/v1","data":{"name":"left for this version ordered event"},"correlationid":"01a2cb2e-8dd8-72e3-8b86-73b7587cdd1e","sequence":"0000000004","actor":"worker","traceparent":"00-ddea7adb632a031e9fa6fc2a9f0c48ee-9ca2acf82b3adf5a-01"}', '{"envelope":{"exchange":"acme-bab980bb.events","routingKey":"stock.counted","properties":{"persistent":true,"contentType":"application/cloudevents+json","messageId":"01a2cb2e-8dd8-7723-90dd-09222ef96d8b","type":"stock.counted","correlationId":"01a2cb2e-8dd8-72e3-8b86-73b7587cdd1e","timestamp":1798705155}}}'),
	('9fa5dfca-fdd4-4c53-b1dc-a90242e04219', 1, '01a2cb2e-8ded-785b-880f-6fe23f1fc27f', 'stock.counted', '{"specversion":"1.0","id":"01a2cb2e-8ded-785b-880f-6fe23f1fc27f","source":"/worker","type":"stock.counted","subject":"coffee","time":"2026-12-31T08:19:15.565Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/stock.counted/v1","data":{"name":"left for this version postponed ordered event"},"correlationid":"01a2cb2e-8dec-750a-8d60-db390985bbce","sequence":"0000000005","actor":"worker","traceparent":"00-f342ef21ff861d67a142349ca13b4587-42bc6495d5900cc6-01"}', '{"envelope":{"exchange":"acme-bab980bb.events","routingKey":"stock.counted","properties":{"persistent":true,"contentType":"application/cloudevents+json","messageId":"01a2cb2e-8ded-785b-880f-6fe23f1fc27f","type":"stock.counted","correlationId":"01a2cb2e-8dec-750a-8d60-db390985bbce","timestamp":1798705155}}}');
INSERT INTO eventing.held_subjects VALUES
	('dbbe23cb-f6a3-47b6-bfd3-f0e75264f367', 'worker.stock', '/worker', 'tea', 1, 1, '2026-12-31 08:19:17.794015+00', NULL, 2, 'Error: held on purpose', '2026-12-31 08:19:15.739106+00', NULL, '{"tries":0,"times":0,"attempts":2}'),
	('9fa5dfca-fdd4-4c53-b1dc-a90242e04219', 'worker.stock', '/worker', 'coffee', 1, 1, '2026-12-31 08:19:17.775078+00', NULL, 0, NULL, NULL, NULL, '{"tries":0,"times":2}');
INSERT INTO eventing.inbox VALUES
	('/worker', '01a2cb2e-8ee0-71b8-b470-76490517e5a4', 'worker.trip', '2026-12-31 08:19:15.860497+00', '2026-12-31 08:19:15.808+00', 1),
	('/worker', '01a2cb2e-8efb-71ad-abce-ba04869b0172', 'worker.trip', '2026-12-31 08:19:15.913409+00', '2026-12-31 08:19:15.835+00', 1),
	('/schedules', '73f3b82a-b78f-85b5-8863-50aa8ef83a43', 'worker.clock', '2026-12-31 08:19:16.078967+00', '2026-12-31 08:19:16+00', 1),
	('/schedules', '9559a44a-4ef3-8fb7-8370-19ff11f03588', 'worker.clock', '2026-12-31 08:19:17.046212+00', '2026-12-31 08:19:17+00', 1);


INSERT INTO eventing.jobs VALUES
	('34502920-bd11-4891-971b-fa34b149f8ad', 'worker', '2026-12-31 08:19:17.596036+00', NULL, NULL, 0, NULL, NULL, '{"tries":0,"times":2}', '01a2cb2e-8db1-7a8c-9b0f-92e7020499df', 'invoice.created', 'left for this version postponed event', '{"specversion":"1.0","id":"01a2cb2e-8db1-7a8c-9b0f-92e7020499df","source":"/worker","type":"invoice.created","subject":"left for this version postponed event","time":"2026-12-31T08:19:15.505Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/invoice.created/v1","data":{"name":"left for this version postponed event"},"correlationid":"01a2cb2e-8db1-75bc-99e3-34f4dc3f5fbc","sequence":"0000000002","actor":"worker","traceparent":"00-37f77d0077b3b69b94fef42140b6471c-ff2cd32389a61a64-01"}', '{"envelope":{"exchange":"acme-bab980bb.events","routingKey":"invoice.created","properties":{"persistent":true,"contentType":"application/cloudevents+json","messageId":"01a2cb2e-8db1-7a8c-9b0f-92e7020499df","type":"invoice.created","correlationId":"01a2cb2e-8db1-75bc-99e3-34f4dc3f5fbc","timestamp":1798705155}}}', 'worker', NULL, NULL, NULL, NULL, NULL),
	('8a45eef9-a43c-4a61-ae39-1df4cc938323', 'worker', '2026-12-31 08:19:17.505823+00', NULL, NULL, 2, 'Error: held on purpose', '2026-12-31 08:19:15.559184+00', '{"tries":0,"times":0,"attempts":2}', '01a2cb2e-8d7f-72e8-b41a-d569409bf6d6', 'invoice.created', 'left for this version event', '{"specversion":"1.0","id":"01a2cb2e-8d7f-72e8-b41a-d569409bf6d6","source":"/worker","type":"invoice.created","subject":"left for this version event","time":"2026-12-31T08:19:15.455Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/invoice.created/v1","data":{"name":"left for this version event"},"correlationid":"01a2cb2e-8d7f-72a2-87c8-be61c0a18200","sequence":"0000000001","actor":"worker","traceparent":"00-611d2e68dd346b2e4f3c395565dc875c-4eb15c430ed818c1-01"}', '{"envelope":{"exchange":"acme-bab980bb.events","routingKey":"invoice.created","properties":{"persistent":true,"contentType":"application/cloudevents+json","messageId":"01a2cb2e-8d7f-72e8-b41a-d569409bf6d6","type":"invoice.created","correlationId":"01a2cb2e-8d7f-72a2-87c8-be61c0a18200","timestamp":1798705155}}}', 'worker', NULL, NULL, NULL, NULL, NULL),
	('01a2cb2e-8f31-715e-a9ff-e4ce4592ff83', 'worker.mail', '2027-01-01 08:19:15.897+00', NULL, NULL, 0, NULL, NULL, NULL, '01a2cb2e-8f31-715e-a9ff-e4ce4592ff83', 'mail.due', 'cancelled in mail by this version', '{"time":"2027-01-01T08:19:15.897Z","specversion":"1.0","id":"01a2cb2e-8f31-715e-a9ff-e4ce4592ff83","source":"/timers","type":"mail.due","subject":"cancelled in mail by this version","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/mail.due/v1","correlationid":"01a2cb2e-8f31-7fbb-a209-6f41181b0ad8","sequence":"0","timerkey":"cancelled in mail by this version","traceparent":"00-5d5200db0ad383248e4c47a016921f6e-d7395b6ba9994d16-01","data":{"name":"must not fire"}}', '{"envelope":{"exchange":"","routingKey":"mail.due","properties":{},"kind":"timer"}}', 'worker', 'cancelled in mail by this version', NULL, NULL, NULL, NULL),
	('01a2cb2e-8f23-7ee9-9642-30b88209ef04', 'worker.trip', '2026-12-31 08:19:17.955451+00', NULL, NULL, 2, 'Error: held on purpose', '2026-12-31 08:19:16.076126+00', '{"tries":0,"times":0,"attempts":2}', '01a2cb2e-8f23-7ee9-9642-30b88209ef04', 'saga.deadline', 'left for this version deadline', '{"time":"2026-12-31T08:19:15.878Z","specversion":"1.0","id":"01a2cb2e-8f23-7ee9-9642-30b88209ef04","source":"/timers","type":"saga.deadline","subject":"left for this version deadline","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/saga.deadline/v1","correlationid":"01a2cb2e-8ee0-708e-be2e-c8151d4fc4fb","sequence":"0","timerkey":"saga:trip:deadline:left for this version deadline","causationid":"01a2cb2e-8ee0-71b8-b470-76490517e5a4","traceparent":"00-b33271b1f3c4468ce4210192e11e5af7-bbc98719659e131e-01","eventid":"01a2cb2e-8f23-7593-bea7-83216dd4bf41","data":{}}', '{"envelope":{"exchange":"","routingKey":"saga.deadline","properties":{},"kind":"timer"}}', 'worker', 'saga:trip:deadline:left for this version deadline', NULL, NULL, NULL, NULL),
	('01a2cb2e-8f76-7954-81e2-0a812af21175', 'worker.mail', '2027-01-01 08:19:15.961+00', NULL, NULL, 0, NULL, NULL, NULL, '01a2cb2e-8f76-7954-81e2-0a812af21175', 'mail.due', 'replaced in mail by this version', '{"time":"2027-01-01T08:19:15.961Z","specversion":"1.0","id":"01a2cb2e-8f76-7954-81e2-0a812af21175","source":"/timers","type":"mail.due","subject":"replaced in mail by this version","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/mail.due/v1","correlationid":"01a2cb2e-8f76-7fd8-8ad8-99381ce6d34e","sequence":"0","timerkey":"replaced in mail by this version","traceparent":"00-252bdf7d86e7250330715d1b4561b1bd-200daf555c5f6f79-01","data":{"name":"must not fire"}}', '{"envelope":{"exchange":"","routingKey":"mail.due","properties":{},"kind":"timer"}}', 'worker', 'replaced in mail by this version', NULL, NULL, NULL, NULL),
	('01a2cb2e-8f8e-721f-ada2-0ebca600c29e', 'worker.mail', '2027-01-01 08:19:15.989+00', NULL, NULL, 0, NULL, NULL, NULL, '01a2cb2e-8f8e-721f-ada2-0ebca600c29e', 'mail.due', 'moved in mail by this version', '{"time":"2027-01-01T08:19:15.989Z","specversion":"1.0","id":"01a2cb2e-8f8e-721f-ada2-0ebca600c29e","source":"/timers","type":"mail.due","subject":"moved in mail by this version","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/mail.due/v1","correlationid":"01a2cb2e-8f8e-7a96-b979-026c5a5b7f83","sequence":"0","timerkey":"moved in mail by this version","traceparent":"00-70e50e07925af0797de303421e9ba814-9f8abeb7d7e4507f-01","data":{"name":"must not fire"}}', '{"envelope":{"exchange":"","routingKey":"mail.due","properties":{},"kind":"timer"}}', 'worker', 'moved in mail by this version', NULL, NULL, NULL, NULL),
	('01a2cb2e-8ec9-7d3e-8e57-08eced4ba2aa', 'worker.mail', '2026-12-31 08:19:17.871903+00', NULL, NULL, 0, NULL, NULL, '{"tries":0,"times":2}', '01a2cb2e-8ec9-7d3e-8e57-08eced4ba2aa', 'mail.due', 'left for this version postponed timer of a consumer', '{"time":"2026-12-31T08:19:15.799Z","specversion":"1.0","id":"01a2cb2e-8ec9-7d3e-8e57-08eced4ba2aa","source":"/timers","type":"mail.due","subject":"left for this version postponed timer of a consumer","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/mail.due/v1","correlationid":"01a2cb2e-8ec9-7b0a-bd7b-b9eedc04b394","sequence":"0","timerkey":"left for this version postponed timer of a consumer","traceparent":"00-1c07787cd45a221e63cd23e079bbd72a-eaab2dfb6fc71cd4-01","data":{"name":"left for this version postponed timer of a consumer"}}', '{"envelope":{"exchange":"","routingKey":"mail.due","properties":{},"kind":"timer"}}', 'worker', 'left for this version postponed timer of a consumer', NULL, NULL, NULL, NULL),
	('01a2cb2e-947f-78f8-83e1-c8b7e1ada7be', 'worker.mail', '2026-12-31 08:19:17.252+00', NULL, NULL, 0, NULL, NULL, NULL, '01a2cb2e-947f-78f8-83e1-c8b7e1ada7be', 'mail.due', 'unpublished timer of a consumer', '{"time":"2026-12-31T08:19:17.252Z","specversion":"1.0","id":"01a2cb2e-947f-78f8-83e1-c8b7e1ada7be","source":"/timers","type":"mail.due","subject":"unpublished timer of a consumer","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/mail.due/v1","correlationid":"01a2cb2e-947f-7ab1-9385-290652a09d5e","sequence":"0","timerkey":"unpublished timer of a consumer","traceparent":"00-0470a7a05b9ceda1613e830fd457801c-187529df60c0d7cd-01","data":{"name":"unpublished timer of a consumer"}}', '{"envelope":{"exchange":"","routingKey":"mail.due","properties":{},"kind":"timer"}}', 'worker', 'unpublished timer of a consumer', NULL, NULL, NULL, NULL),
	('01a2cb2e-8ea7-7a10-aefd-00641ff36207', 'worker.mail', '2026-12-31 08:19:18.097302+00', NULL, NULL, 2, 'Error: held on purpose', '2026-12-31 08:19:15.817101+00', '{"tries":0,"times":0,"attempts":2}', '01a2cb2e-8ea7-7a10-aefd-00641ff36207', 'mail.due', 'left for this version timer of a consumer', '{"time":"2026-12-31T08:19:15.770Z","specversion":"1.0","id":"01a2cb2e-8ea7-7a10-aefd-00641ff36207","source":"/timers","type":"mail.due","subject":"left for this version timer of a consumer","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/mail.due/v1","correlationid":"01a2cb2e-8ea7-7aeb-86a9-abe47a7d5189","sequence":"0","timerkey":"left for this version timer of a consumer","traceparent":"00-8713112f69d5327dce67b2a6e41586d9-81118e8d7b7089a1-01","data":{"name":"left for this version timer of a consumer"}}', '{"envelope":{"exchange":"","routingKey":"mail.due","properties":{},"kind":"timer"}}', 'worker', 'left for this version timer of a consumer', NULL, NULL, NULL, NULL),
	('01a2cb2e-948d-7778-a296-2ee6c7148452', 'worker.mail', '2026-12-31 08:19:17.264+00', NULL, NULL, 0, NULL, NULL, NULL, '01a2cb2e-948d-7778-a296-2ee6c7148452', 'mail.due', 'unpublished postponed timer of a consumer', '{"time":"2026-12-31T08:19:17.264Z","specversion":"1.0","id":"01a2cb2e-948d-7778-a296-2ee6c7148452","source":"/timers","type":"mail.due","subject":"unpublished postponed timer of a consumer","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/mail.due/v1","correlationid":"01a2cb2e-948d-7f0a-9938-f70d7742374b","sequence":"0","timerkey":"unpublished postponed timer of a consumer","traceparent":"00-e1fef83f4536f9c934ed07775c528c61-f3627642962f8651-01","data":{"name":"unpublished postponed timer of a consumer"}}', '{"envelope":{"exchange":"","routingKey":"mail.due","properties":{},"kind":"timer"}}', 'worker', 'unpublished postponed timer of a consumer', NULL, NULL, NULL, NULL),
	('984949df-7e6f-4dfe-95e3-00dc7aed9141', 'worker.mail', '2026-12-31 08:19:17.617748+00', NULL, NULL, 2, 'Error: held on purpose', '2026-12-31 08:19:15.634986+00', '{"tries":0,"times":0,"attempts":2}', '01a2cb2e-8dc1-78b6-9407-27a6609a11af', 'mail.requested', 'left for this version event of a consumer', '{"specversion":"1.0","id":"01a2cb2e-8dc1-78b6-9407-27a6609a11af","source":"/worker","type":"mail.requested","subject":"left for this version event of a consumer","time":"2026-12-31T08:19:15.521Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/mail.requested/v1","data":{"name":"left for this version event of a consumer"},"correlationid":"01a2cb2e-8dc1-7440-89cb-2dcfe32f3e71","sequence":"0000000003","actor":"worker","traceparent":"00-dd3f9261c789ff8beb2e79b0fd89a979-3ca92602c4316c2c-01"}', '{"envelope":{"exchange":"acme-bab980bb.events","routingKey":"mail.requested","properties":{"persistent":true,"contentType":"application/cloudevents+json","messageId":"01a2cb2e-8dc1-78b6-9407-27a6609a11af","type":"mail.requested","correlationId":"01a2cb2e-8dc1-7440-89cb-2dcfe32f3e71","timestamp":1798705155}}}', 'worker', NULL, NULL, NULL, NULL, NULL);




INSERT INTO eventing.queues VALUES
	('worker', '51e0332e-1945-4cd6-8895-1c632fa3237c', 'acme-bab980bb', '{invoice.*}', false, false, '916da9e3-44ef-4e5f-bbb0-4f9233d66221'),
	('worker.mail', '89ca31f7-3524-4853-b881-2a3d62f3607b', 'acme-bab980bb', '{mail.*}', false, false, '282cdf9d-ddb1-4596-9cfc-df78189ff858'),
	('worker.stock', '8a35a8c4-c570-4ffb-8f81-99052c97941f', 'acme-bab980bb', '{stock.*}', true, false, '579ab165-56ab-465a-92bb-f1dc2b1e71cf'),
	('worker.trip', '540aa183-3eea-4048-b8dc-b1d399d537ea', 'acme-bab980bb', '{trip.requested,trip.booked}', false, false, '86d6cb92-5789-4a63-9856-aa7547df3692');



INSERT INTO eventing.relays VALUES
	('worker', '1123:1123:', '1123:1123:', 0, NULL, NULL, '{"last": {"newest": "7", "origin": "2026-12-31T08:18:56.121404Z", "snapshot": "1123:1123:"}, "next": {"newest": "7", "origin": "2026-12-31T08:18:56.121404Z", "snapshot": "1123:1123:"}}');

INSERT INTO eventing.saga_events OVERRIDING SYSTEM VALUE VALUES
	('worker.trip', 'early event for this version', '97811099-d84a-6d78-186f-af88db884813', 1, '01a2cb2e-8efb-71ad-abce-ba04869b0172', 'trip.booked', '{"time":"2026-12-31T08:19:15.835Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/trip.booked/v1","correlationid":"01a2cb2e-8efb-7a69-8148-a5ba4392e9dd","sequence":"0000000007","subject":"early event for this version","data":{"name":"early event for this version"},"specversion":"1.0","id":"01a2cb2e-8efb-71ad-abce-ba04869b0172","source":"/worker","type":"trip.booked","actor":"worker","traceparent":"00-d66a5dc3d97f401862059d09be8a1594-eefd7687271a5665-01"}', false, '2026-12-31 08:19:15.913409+00');
INSERT INTO eventing.sagas VALUES
	('worker.trip', 'left for this version deadline', 'booking', '2026-12-31 08:19:15.885+00', '2026-12-31 08:19:15.885+00', NULL, '{}', '[]', NULL, '2026-12-31 08:19:15.875+00', '01a2cb2e-8f23-7593-bea7-83216dd4bf41', '{"correlationid": "01a2cb2e-8ee0-708e-be2e-c8151d4fc4fb"}', '[{"at": "2026-12-31T08:19:15.883Z", "step": "booking", "type": "trip.requested", "eventId": "01a2cb2e-8ee0-71b8-b470-76490517e5a4"}]', false, 0),
	('worker.trip', 'early event for this version', 'not started', '2026-12-31 08:19:15.94+00', NULL, NULL, '{}', '[]', NULL, NULL, NULL, '{}', '[]', true, 0);
INSERT INTO eventing.samples VALUES
	('worker.clock', '2026-12-31 08:19:15+00', 'worker', 0, 0, 0, 0, 0, 0),
	('worker', '2026-12-31 08:19:15+00', 'worker', 0, 0, 0, 2, 0, 0),
	('worker.mail', '2026-12-31 08:19:15+00', 'worker', 0, 0, 0, 4, 0, 0),
	('worker.stock', '2026-12-31 08:19:15+00', 'worker', 0, 0, 0, 2, 0, 0),
	('worker.trip', '2026-12-31 08:19:15+00', 'worker', 0, 0, 0, 2, 0, 0);
INSERT INTO eventing.schedules VALUES
	('worker.clock', 'tick', 'worker', '* * * * * *', 'UTC', 'all', '2026-12-31 08:19:15.072455+00', '2026-12-31 08:19:18+00', '{}', NULL, NULL, NULL, NULL, 0, NULL, NULL, '2026-12-31 08:19:17+00', '2026-12-31 08:19:17.061926+00', NULL);
INSERT INTO eventing.schema_versions VALUES
	(1, '2026-12-31 08:19:14.694177+00', '2026-12-31 08:18:56.121404+00'),
	(2, '2026-12-31 08:19:14.694177+00', '2026-12-31 08:18:56.121404+00'),
	(3, '2026-12-31 08:19:14.694177+00', '2026-12-31 08:18:56.121404+00'),
	(4, '2026-12-31 08:19:14.694177+00', '2026-12-31 08:18:56.121404+00'),
	(5, '2026-12-31 08:19:14.694177+00', '2026-12-31 08:18:56.121404+00'),
	(6, '2026-12-31 08:19:14.694177+00', '2026-12-31 08:18:56.121404+00');
INSERT INTO eventing.timers VALUES
	('cancelled in undefined by this version', 'worker', '01a2cb2e-8f0a-7915-84e7-7329c258e615', '2027-01-01 08:19:15.867+00', 'invoice.due', 'cancelled in undefined by this version', '{"name": "must not fire"}', '{"time": "2027-01-01T08:19:15.867Z", "traceparent": "00-a740a4b810c1e63020ae370418bde3b5-74457b026a077c7a-01", "correlationid": "01a2cb2e-8f0a-7709-84bf-8dc56c41adb6"}', NULL, 0, NULL, NULL),
	('replaced in undefined by this version', 'worker', '01a2cb2e-8f55-76b2-9589-497a0101789e', '2027-01-01 08:19:15.937+00', 'invoice.due', 'replaced in undefined by this version', '{"name": "must not fire"}', '{"time": "2027-01-01T08:19:15.937Z", "traceparent": "00-8e81b4489979306f8a210381a8a4917a-a9efb19058fa5a21-01", "correlationid": "01a2cb2e-8f55-7830-a709-74fbadc2468f"}', NULL, 0, NULL, NULL),
	('moved in undefined by this version', 'worker', '01a2cb2e-8f84-79e8-816a-3b00d9bdc766', '2027-01-01 08:19:15.977+00', 'invoice.due', 'moved in undefined by this version', '{"name": "must not fire"}', '{"time": "2027-01-01T08:19:15.977Z", "traceparent": "00-4f225ee34e53e1857260306734019b94-cd6f70dd4cb2edfe-01", "correlationid": "01a2cb2e-8f84-7129-a90a-a3cb09b603cf"}', NULL, 0, NULL, NULL),
	('left for this version postponed timer', 'worker', '01a2cb2e-8e63-78a0-9fcd-3d13734394b5', '2026-12-31 08:19:17.788136+00', 'invoice.due', 'left for this version postponed timer', '{"name": "left for this version postponed timer"}', '{"time": "2026-12-31T08:19:15.725Z", "_postponed": {"times": 2, "tries": 0}, "traceparent": "00-be4741d5a7cab6b0c0d239ce3845aca8-79b4880e2f27488f-01", "correlationid": "01a2cb2e-8e63-733f-9e8c-d62ed0da3d69"}', NULL, 0, NULL, NULL),
	('left for this version timer', 'worker', '01a2cb2e-8e16-768a-9f7b-6a4e8e2a4a6c', '2026-12-31 08:19:17.900532+00', 'invoice.due', 'left for this version timer', '{"name": "left for this version timer"}', '{"time": "2026-12-31T08:19:15.617Z", "_postponed": {"times": 0, "tries": 0, "attempts": 2}, "traceparent": "00-8ebac942061658ffd5180bbfc64635a3-77205431a5490f64-01", "correlationid": "01a2cb2e-8e16-77e4-bac1-b85cb0783007"}', NULL, 2, 'Error: held on purpose', NULL),
	('unpublished timer', 'worker', '01a2cb2e-9469-7160-8250-0c707e41c9e8', '2026-12-31 08:19:17.228+00', 'invoice.due', 'unpublished timer', '{"name": "unpublished timer"}', '{"time": "2026-12-31T08:19:17.228Z", "traceparent": "00-833b87fab6db6dd254e440162825a30f-cd4aae9e10b6adea-01", "correlationid": "01a2cb2e-9469-7d78-8a5e-800d80afec6f"}', NULL, 0, NULL, NULL),
	('unpublished postponed timer', 'worker', '01a2cb2e-9471-7166-a2f0-f9099c376e2e', '2026-12-31 08:19:17.237+00', 'invoice.due', 'unpublished postponed timer', '{"name": "unpublished postponed timer"}', '{"time": "2026-12-31T08:19:17.237Z", "traceparent": "00-62d5d5f2d57ffa128c8d6e6d9a12e8fa-9358143e791bd512-01", "correlationid": "01a2cb2e-9471-7b5f-b8e0-9e6561bbb7e4"}', NULL, 0, NULL, NULL);

INSERT INTO public.effects VALUES
	('run 2026-12-31T08:19:16.000Z', '0.3.0', 11),
	('run 2026-12-31T08:19:17.000Z', '0.3.0', 22);
SELECT pg_catalog.setval('eventing.dead_letters_id_seq', 1, false);
SELECT pg_catalog.setval('eventing.event_log_position_seq', 13, true);
SELECT pg_catalog.setval('eventing.saga_events_position_seq', 1, true);
SELECT pg_catalog.setval('public.effects_position_seq', 22, true);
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
CREATE TRIGGER keep_refused BEFORE DELETE ON eventing.event_log FOR EACH ROW EXECUTE FUNCTION eventing.keep_refused();
ALTER TABLE ONLY eventing.saga_events
    ADD CONSTRAINT saga_events_consumer_subject_fkey FOREIGN KEY (consumer, subject) REFERENCES eventing.sagas(consumer, subject) ON DELETE CASCADE;
