-- {"writtenAtMs":1798705143175,"lastTransactionId":884}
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
	('billing', 'billing', 'ordermill', '["invoice.*"]', '[1000, 10000, 60000]', false, NULL, '2026-12-31 08:19:02.255281+00', 2592000000, 0);
INSERT INTO eventing.dead_letters OVERRIDING SYSTEM VALUE VALUES
	(1, 'eadcf018-5fd9-493c-bb40-e981ee45aec4', 'billing', '{"specversion":"1.0","id":"01a2cb2e-5b55-7905-b21a-15d96763b530","source":"/billing","type":"invoice.created","subject":"parked","time":"2026-12-31T08:19:02.613Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/invoice.created/v1","data":{},"correlationid":"01a2cb2e-5b50-7c53-9723-eef2dec7f0b6","sequence":"0000000002","actor":"billing","traceparent":"00-693d127c1b3cd07157d4fdbc8b933c18-484c0e51d3d6ed7f-01"}', 'invoice.created', 'parked', '01a2cb2e-5b55-7905-b21a-15d96763b530', 'rejected', 'PermanentError: parked', 'PermanentError: parked
    at Object.handle (file:///packages/chaos/dist/test/releases/library-services.js:30:19)
    at process.processTicksAndRejections (node:internal/process/task_queues:95:5)
    at async Calls.callEach (file:///.artifacts/release-7yUJJC/packages/eventing/dist/src/engine/calls.js:93:32)', 1, '2026-12-31 08:19:02.811+00', '2026-12-31 08:19:02.813967+00', '{"envelope":{"exchange":"ordermill.events","routingKey":"invoice.created","properties":{"persistent":true,"contentType":"application/cloudevents+json","messageId":"01a2cb2e-5b55-7905-b21a-15d96763b530","type":"invoice.created","correlationId":"01a2cb2e-5b50-7c53-9723-eef2dec7f0b6","timestamp":1798705142}}}');

INSERT INTO eventing.event_log OVERRIDING SYSTEM VALUE VALUES
	(1, '862', 'billing', NULL, NULL, '01a2cb2e-5b2b-742f-bf5f-af698fc2f8f4', 'invoice.created', 1, 'handled', '2026-12-31 08:19:02.571+00', '{}', '{"actor": "billing", "source": "/billing", "traceparent": "00-cf288ee376c1213529b6a9acb2b140e9-892a4d48df6b324e-01", "correlationid": "01a2cb2e-5b2b-7ef6-99ef-bd60f8100c44"}', false, '2026-12-31 08:19:02.565044+00', '2026-12-31 08:18:56.121404+00'),
	(2, '864', 'billing', NULL, NULL, '01a2cb2e-5b55-7905-b21a-15d96763b530', 'invoice.created', 1, 'parked', '2026-12-31 08:19:02.613+00', '{}', '{"actor": "billing", "source": "/billing", "traceparent": "00-693d127c1b3cd07157d4fdbc8b933c18-484c0e51d3d6ed7f-01", "correlationid": "01a2cb2e-5b50-7c53-9723-eef2dec7f0b6"}', false, '2026-12-31 08:19:02.605283+00', '2026-12-31 08:18:56.121404+00'),
	(3, '872', 'billing', NULL, NULL, '01a2cb2e-5c54-7cb6-a3ec-7a7c072a3584', 'invoice.created', 1, 'retried', '2026-12-31 08:19:02.868+00', '{}', '{"actor": "billing", "source": "/billing", "traceparent": "00-927464efd790066e28b11206dad86f0d-0c233f75d8cfc0a1-01", "correlationid": "01a2cb2e-5c54-7b74-baa7-43f48c936dd0"}', false, '2026-12-31 08:19:02.866164+00', '2026-12-31 08:18:56.121404+00'),
	(4, '882', 'billing', NULL, NULL, '01a2cb2e-5d0e-7634-b9ee-35cc2caadc01', 'invoice.created', 1, 'unpublished', '2026-12-31 08:19:03.054+00', '{}', '{"actor": "billing", "source": "/billing", "traceparent": "00-488d4a33fc4976eb7d1b253f45ad922f-01e1fce16cdbf9c0-01", "correlationid": "01a2cb2e-5d0e-711c-a6a9-e74665a6f07c"}', false, '2026-12-31 08:19:03.054032+00', '2026-12-31 08:18:56.121404+00');



INSERT INTO eventing.inbox VALUES
	('/billing', '01a2cb2e-5b2b-742f-bf5f-af698fc2f8f4', 'billing', '2026-12-31 08:19:02.708313+00', '2026-12-31 08:19:02.571+00', 1);


INSERT INTO eventing.jobs VALUES
	('0ef37f81-7484-467a-aae2-ef8154fd098f', 'billing', '2026-12-31 08:19:03.827326+00', NULL, NULL, 1, 'Error: retried', '2026-12-31 08:19:02.984326+00', '{"tries":0,"times":0,"attempts":3}', '01a2cb2e-5c54-7cb6-a3ec-7a7c072a3584', 'invoice.created', 'retried', '{"specversion":"1.0","id":"01a2cb2e-5c54-7cb6-a3ec-7a7c072a3584","source":"/billing","type":"invoice.created","subject":"retried","time":"2026-12-31T08:19:02.868Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/invoice.created/v1","data":{},"correlationid":"01a2cb2e-5c54-7b74-baa7-43f48c936dd0","sequence":"0000000003","actor":"billing","traceparent":"00-927464efd790066e28b11206dad86f0d-0c233f75d8cfc0a1-01"}', '{"envelope":{"exchange":"ordermill.events","routingKey":"invoice.created","properties":{"persistent":true,"contentType":"application/cloudevents+json","messageId":"01a2cb2e-5c54-7cb6-a3ec-7a7c072a3584","type":"invoice.created","correlationId":"01a2cb2e-5c54-7b74-baa7-43f48c936dd0","timestamp":1798705142}}}', 'billing', NULL, NULL, NULL, NULL, NULL);




INSERT INTO eventing.queues VALUES
	('billing', 'ec38dbdd-cbb1-4410-8f7f-b5548891975d', 'ordermill', '{invoice.*}', false, false, '28f630a9-2bbd-4076-bb77-a5588ec1e570');



INSERT INTO eventing.relays VALUES
	('billing', '873:873:', '873:873:', 0, NULL, NULL, '{"last": {"newest": "3", "origin": "2026-12-31T08:18:56.121404Z", "snapshot": "873:873:"}, "next": {"newest": "3", "origin": "2026-12-31T08:18:56.121404Z", "snapshot": "873:873:"}}');



INSERT INTO eventing.samples VALUES
	('billing', '2026-12-31 08:19:00+00', 'billing', 0, 0, 0, 2, 1, 0);

INSERT INTO eventing.schema_versions VALUES
	(1, '2026-12-31 08:19:01.590279+00', '2026-12-31 08:18:56.121404+00'),
	(2, '2026-12-31 08:19:01.590279+00', '2026-12-31 08:18:56.121404+00'),
	(3, '2026-12-31 08:19:01.590279+00', '2026-12-31 08:18:56.121404+00'),
	(4, '2026-12-31 08:19:01.590279+00', '2026-12-31 08:18:56.121404+00'),
	(5, '2026-12-31 08:19:01.590279+00', '2026-12-31 08:18:56.121404+00'),
	(6, '2026-12-31 08:19:01.590279+00', '2026-12-31 08:18:56.121404+00');
INSERT INTO eventing.timers VALUES
	('timer', 'billing', '01a2cb2e-5d24-736c-afa5-6e31d4c80c49', '2026-12-31 08:19:03.072+00', 'invoice.due', 'timer', '{}', '{"time": "2026-12-31T08:19:03.072Z", "traceparent": "00-445c27753d4bb95e03843c935abab259-c591caca5aab9db1-01", "correlationid": "01a2cb2e-5d24-7267-8106-7aebf7dcf586"}', NULL, 0, NULL, NULL);

INSERT INTO public.effects VALUES
	('handled', '0.3.0', 1);
SELECT pg_catalog.setval('eventing.dead_letters_id_seq', 1, true);
SELECT pg_catalog.setval('eventing.event_log_position_seq', 4, true);
SELECT pg_catalog.setval('eventing.saga_events_position_seq', 1, false);
SELECT pg_catalog.setval('public.effects_position_seq', 5, true);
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
