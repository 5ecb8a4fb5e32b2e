-- {"writtenAtMs":1798705167115,"lastTransactionId":1462,"notes":{"transport":{"broker":"postgres","namespace":"acme-159ab7ab"}}}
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
	('converter.convert', 'converter', 'acme-159ab7ab', '["document.uploaded"]', '[1000, 10000, 60000]', false, NULL, '2026-12-31 08:19:24.308926+00', 2592000000, 2592000000),
	('converter.digests', 'converter', 'acme-159ab7ab', '["digest.due"]', '[1000, 10000, 60000]', false, NULL, '2026-12-31 08:19:24.308926+00', 2592000000, 0);


INSERT INTO eventing.event_log OVERRIDING SYSTEM VALUE VALUES
	(1, '1395', 'converter', NULL, NULL, 'done', 'document.uploaded', 1, 'done', '2026-12-31 08:19:24.61+00', '{}', '{"actor": "converter", "source": "/converter", "extensions": {"tenant": "acme", "priority": 0}, "traceparent": "00-e3701256b97557c1d63964a924d732a9-abba839d8179d9ff-01", "correlationid": "01a2cb2e-b142-71a5-92bd-15d54417ce16"}', false, '2026-12-31 08:19:24.607864+00', '2026-12-31 08:18:56.121404+00'),
	(2, '1402', 'converter', NULL, NULL, 'held-low', 'document.uploaded', 1, 'held-low', '2026-12-31 08:19:24.833+00', '{}', '{"actor": "converter", "source": "/converter", "extensions": {"tenant": "acme", "priority": 0}, "traceparent": "00-f15bb142b221a68714c28983710c539f-2481b0b662c80283-01", "correlationid": "01a2cb2e-b221-745f-9a99-0c714baa870e"}', false, '2026-12-31 08:19:24.830699+00', '2026-12-31 08:18:56.121404+00'),
	(3, '1404', 'converter', NULL, NULL, 'held-high', 'document.uploaded', 1, 'held-high', '2026-12-31 08:19:24.85+00', '{}', '{"actor": "converter", "source": "/converter", "extensions": {"tenant": "acme", "priority": 9}, "traceparent": "00-06637f1a0c175986f3593867a0a06653-9ed3e876d9c7962a-01", "correlationid": "01a2cb2e-b232-7ba7-940d-39cf1d5d3207"}', false, '2026-12-31 08:19:24.850152+00', '2026-12-31 08:18:56.121404+00'),
	(4, '1406', 'converter', NULL, NULL, 'held-medium', 'document.uploaded', 1, 'held-medium', '2026-12-31 08:19:24.871+00', '{}', '{"actor": "converter", "source": "/converter", "extensions": {"tenant": "acme", "priority": 5}, "traceparent": "00-94326d6b39606590ba8e03f16fafe1d5-28b9490164c92812-01", "correlationid": "01a2cb2e-b247-78fc-98a4-e610a2eb3603"}', false, '2026-12-31 08:19:24.869983+00', '2026-12-31 08:18:56.121404+00'),
	(5, '1409', 'converter', NULL, NULL, 'held-cancelled', 'document.uploaded', 1, 'held-cancelled', '2026-12-31 08:19:24.885+00', '{}', '{"actor": "converter", "source": "/converter", "extensions": {"tenant": "acme", "priority": 9}, "traceparent": "00-0e6eff648800ad55be864f9bd664f3da-5343bed116d96b49-01", "correlationid": "01a2cb2e-b255-7020-a686-14f0546caae0"}', false, '2026-12-31 08:19:24.882985+00', '2026-12-31 08:18:56.121404+00');
INSERT INTO eventing.fired_timers VALUES
	('acme', '01a2cb2e-b136-7603-8c3f-93f556121999', 'converter.digests', 'digest', 'digest.due', '2026-12-31 08:19:25.017279+00'),
	('acme', '01a2cb2e-b2eb-7afc-98c4-60e9568570bb', 'converter.digests', 'digest', 'digest.due', '2026-12-31 08:19:26.033349+00');


INSERT INTO eventing.inbox VALUES
	('/converter', 'done', 'converter.convert', '2026-12-31 08:19:24.70716+00', '2026-12-31 08:19:24.61+00', 1),
	('/timers', '01a2cb2e-b136-7603-8c3f-93f556121999', 'converter.digests', '2026-12-31 08:19:25.017279+00', '2026-12-31 08:19:25+00', 1),
	('/timers', '01a2cb2e-b2eb-7afc-98c4-60e9568570bb', 'converter.digests', '2026-12-31 08:19:26.033349+00', '2026-12-31 08:19:26+00', 1);

INSERT INTO eventing.job_results VALUES
	('converter.convert', '/converter', 'done', 'done', 1, NULL, '{"version":"0.3.0"}', 'done', '{"tenant": "acme", "priority": 0}', false, '2026-12-31 08:19:24.779033+00'),
	('converter.convert', '/converter', 'held-cancelled', 'cancelled', 0, NULL, NULL, NULL, NULL, true, '2026-12-31 08:19:26.096562+00');
INSERT INTO eventing.jobs VALUES
	('931ba965-0715-4199-87e4-7b2588f955e3', 'converter.convert', '2026-12-31 08:19:26.943642+00', NULL, NULL, 0, NULL, NULL, '{"tries":0,"times":2}', 'held-low', 'document.uploaded', 'held-low', '{"specversion":"1.0","id":"held-low","source":"/converter","type":"document.uploaded","subject":"held-low","time":"2026-12-31T08:19:24.833Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/document.uploaded/v1","data":{},"correlationid":"01a2cb2e-b221-745f-9a99-0c714baa870e","sequence":"0000000002","actor":"converter","traceparent":"00-f15bb142b221a68714c28983710c539f-2481b0b662c80283-01","tenant":"acme","priority":0}', '{"envelope":{"exchange":"acme-159ab7ab.events","routingKey":"document.uploaded","properties":{"persistent":true,"contentType":"application/cloudevents+json","messageId":"held-low","type":"document.uploaded","correlationId":"01a2cb2e-b221-745f-9a99-0c714baa870e","timestamp":1798705164}}}', 'converter', NULL, 0, 'acme', '/converter', NULL),
	('01a2cb2e-b6e2-7427-90a1-d6ae20b19101', 'converter.digests', '2026-12-31 08:19:27+00', NULL, NULL, 0, NULL, NULL, NULL, '01a2cb2e-b6e2-7427-90a1-d6ae20b19101', 'digest.due', 'acme', '{"time":"2026-12-31T08:19:27.000Z","specversion":"1.0","id":"01a2cb2e-b6e2-7427-90a1-d6ae20b19101","source":"/timers","type":"digest.due","subject":"acme","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/digest.due/v1","correlationid":"01a2cb2e-b136-70b9-963a-8bb10031b413","sequence":"0","timerkey":"digest","traceparent":"00-69084492a0ed34adb2ddad05173feb6b-0947a7079e8d2817-01","data":{}}', '{"envelope":{"exchange":"","routingKey":"digest.due","properties":{},"kind":"timer","repeat":{"pattern":"* * * * * *","timeZone":"UTC"}},"under":"3cfd1a66-c849-4b69-be03-36446d3890ed"}', 'converter', 'digest', NULL, NULL, NULL, NULL),
	('9b61a53d-54e3-43cc-9ad7-833ee9cf9cd8', 'converter.convert', '2026-12-31 08:19:26.047897+00', NULL, NULL, 0, NULL, NULL, '{"tries":0,"times":1}', 'held-medium', 'document.uploaded', 'held-medium', '{"specversion":"1.0","id":"held-medium","source":"/converter","type":"document.uploaded","subject":"held-medium","time":"2026-12-31T08:19:24.871Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/document.uploaded/v1","data":{},"correlationid":"01a2cb2e-b247-78fc-98a4-e610a2eb3603","sequence":"0000000004","actor":"converter","traceparent":"00-94326d6b39606590ba8e03f16fafe1d5-28b9490164c92812-01","tenant":"acme","priority":5}', '{"envelope":{"exchange":"acme-159ab7ab.events","routingKey":"document.uploaded","properties":{"persistent":true,"contentType":"application/cloudevents+json","messageId":"held-medium","type":"document.uploaded","correlationId":"01a2cb2e-b247-78fc-98a4-e610a2eb3603","timestamp":1798705164}}}', 'converter', NULL, 5, 'acme', '/converter', NULL),
	('83cf3dc9-d6fd-4b9c-977e-1e75b20ad4e0', 'converter.convert', '2026-12-31 08:19:27.010653+00', NULL, NULL, 0, NULL, NULL, '{"tries":0,"times":2}', 'held-cancelled', 'document.uploaded', 'held-cancelled', '{"specversion":"1.0","id":"held-cancelled","source":"/converter","type":"document.uploaded","subject":"held-cancelled","time":"2026-12-31T08:19:24.885Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/document.uploaded/v1","data":{},"correlationid":"01a2cb2e-b255-7020-a686-14f0546caae0","sequence":"0000000005","actor":"converter","traceparent":"00-0e6eff648800ad55be864f9bd664f3da-5343bed116d96b49-01","tenant":"acme","priority":9}', '{"envelope":{"exchange":"acme-159ab7ab.events","routingKey":"document.uploaded","properties":{"persistent":true,"contentType":"application/cloudevents+json","messageId":"held-cancelled","type":"document.uploaded","correlationId":"01a2cb2e-b255-7020-a686-14f0546caae0","timestamp":1798705164}}}', 'converter', NULL, 9, 'acme', '/converter', NULL),
	('561439c6-8c28-4bb5-8069-a1bd2419caf3', 'converter.convert', '2026-12-31 08:19:26.98954+00', NULL, NULL, 0, NULL, NULL, '{"tries":0,"times":2}', 'held-high', 'document.uploaded', 'held-high', '{"specversion":"1.0","id":"held-high","source":"/converter","type":"document.uploaded","subject":"held-high","time":"2026-12-31T08:19:24.850Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/document.uploaded/v1","data":{},"correlationid":"01a2cb2e-b232-7ba7-940d-39cf1d5d3207","sequence":"0000000003","actor":"converter","traceparent":"00-06637f1a0c175986f3593867a0a06653-9ed3e876d9c7962a-01","tenant":"acme","priority":9}', '{"envelope":{"exchange":"acme-159ab7ab.events","routingKey":"document.uploaded","properties":{"persistent":true,"contentType":"application/cloudevents+json","messageId":"held-high","type":"document.uploaded","correlationId":"01a2cb2e-b232-7ba7-940d-39cf1d5d3207","timestamp":1798705164}}}', 'converter', NULL, 9, 'acme', '/converter', NULL);
INSERT INTO eventing.lanes VALUES
	('converter.convert', 'acme', -1, '2026-12-31 08:19:26.070728+00'),
	('converter.convert', 'acme', 0, '2026-12-31 08:19:26.084787+00'),
	('converter.convert', 'acme', 5, '2026-12-31 08:19:26.084818+00'),
	('converter.convert', 'acme', 9, '2026-12-31 08:19:26.084829+00');



INSERT INTO eventing.queues VALUES
	('converter.convert', 'b6444daf-3d6a-43b7-88cb-0df2acd27d8d', 'acme-159ab7ab', '{document.uploaded}', false, false, '6debb146-a682-4e26-96c0-5951ce800a91'),
	('converter.digests', '51e61a1a-b779-4c93-a609-d90a1d491638', 'acme-159ab7ab', '{digest.due}', false, false, '80b1bcf4-a5ec-4a3e-ad33-c78a2b6c14e9');



INSERT INTO eventing.relays VALUES
	('converter', '1410:1412:1410', '1410:1412:1410', 0, NULL, NULL, '{"last": {"newest": "5", "origin": "2026-12-31T08:18:56.121404Z", "snapshot": "1410:1412:1410"}, "next": {"newest": "5", "origin": "2026-12-31T08:18:56.121404Z", "snapshot": "1410:1412:1410"}}');



INSERT INTO eventing.samples VALUES
	('converter', '2026-12-31 08:19:15+00', 'converter', 0, 0, NULL, 0, 0, 0),
	('converter.convert', '2026-12-31 08:19:15+00', 'converter', 0, 0, 0, 0, 0, 0),
	('converter.digests', '2026-12-31 08:19:15+00', 'converter', 0, 0, 0, 0, 0, 0);

INSERT INTO eventing.schema_versions VALUES
	(1, '2026-12-31 08:19:23.999589+00', '2026-12-31 08:18:56.121404+00'),
	(2, '2026-12-31 08:19:23.999589+00', '2026-12-31 08:18:56.121404+00'),
	(3, '2026-12-31 08:19:23.999589+00', '2026-12-31 08:18:56.121404+00'),
	(4, '2026-12-31 08:19:23.999589+00', '2026-12-31 08:18:56.121404+00'),
	(5, '2026-12-31 08:19:23.999589+00', '2026-12-31 08:18:56.121404+00'),
	(6, '2026-12-31 08:19:23.999589+00', '2026-12-31 08:18:56.121404+00');


INSERT INTO public.effects VALUES
	('done', '0.3.0', 1),
	('run 2026-12-31T08:19:25.000Z', '0.3.0', 2),
	('run 2026-12-31T08:19:26.000Z', '0.3.0', 3);
SELECT pg_catalog.setval('eventing.dead_letters_id_seq', 1, false);
SELECT pg_catalog.setval('eventing.event_log_position_seq', 5, true);
SELECT pg_catalog.setval('eventing.saga_events_position_seq', 1, false);
SELECT pg_catalog.setval('public.effects_position_seq', 3, true);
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
