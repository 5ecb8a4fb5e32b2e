-- {"writtenAtMs":1798705281325,"lastTransactionId":2571,"notes":{"delivered":["01a2cb30-6b73-7084-ba4e-4fc27a66c84c","01a2cb30-6c87-7c2a-9acb-2ed4d250bfb5"],"sent":"01a2cb30-7072-7999-af42-88999098ecd5","unpaid":"01a2cb30-7090-7fcb-a46f-bebbf497300b","parked":"01a2cb30-70ae-7308-9010-4951f0fc2023","retried":"01a2cb30-7288-7686-bbaa-b522c4c3a0a6","before":{"id":"01a2cb30-7072-7999-af42-88999098ecd5","userId":"ada","amount":"207.00","currency":"EUR","description":"test","items":[],"status":"sent","cancelReason":null,"paymentMode":"auto","voucherCode":null,"discount":"0.00","customer":null,"shippingAddress":null,"reference":null,"metadata":null,"shipment":null,"onHold":false,"holdReason":null,"payment":{"status":"confirmed","refunded":"0.00"},"fulfilment":"complete","parcels":[{"number":1,"status":"sent","lines":[],"carrier":null,"trackingNumber":null,"trackingUrl":null,"sentAt":"2026-12-31T08:21:19.211Z","deliveredAt":null}],"cancellations":[],"returns":[],"addressVersion":1,"itemsVersion":1,"hasNote":false,"createdAt":"2026-12-31T08:21:19.090Z","updatedAt":"2026-12-31T08:21:19.211Z","version":3}}}
\connect ordermill_event-store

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
CREATE TABLE eventing.answers (
    id text NOT NULL,
    fingerprint text NOT NULL,
    status integer NOT NULL,
    headers jsonb NOT NULL,
    body text NOT NULL,
    answered_at timestamp with time zone DEFAULT now() NOT NULL
);
CREATE TABLE eventing.answers_secret (
    secret text
);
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
    service text DEFAULT 'event-store'::text NOT NULL,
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
CREATE TABLE public.archive (
    "position" bigint NOT NULL,
    id text NOT NULL,
    source text NOT NULL,
    type text NOT NULL,
    subject text NOT NULL,
    "time" timestamp with time zone NOT NULL,
    archived_at timestamp with time zone DEFAULT now() NOT NULL,
    event json NOT NULL,
    tries integer
);
CREATE VIEW eventing.handled_messages AS
 SELECT source,
    id,
    'event-store'::text AS service,
    archived_at AS handled_at,
    "time" AS event_time,
    tries
   FROM public.archive;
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
    service text DEFAULT 'event-store'::text NOT NULL,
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
CREATE TABLE eventing.lag_samples (
    at timestamp with time zone NOT NULL,
    pending integer NOT NULL,
    lag_seconds double precision NOT NULL,
    waiting integer,
    failed integer DEFAULT 0 NOT NULL,
    dead_letters integer DEFAULT 0 NOT NULL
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
CREATE TABLE eventing.rebuilds (
    projection text NOT NULL,
    id uuid NOT NULL,
    status text NOT NULL,
    requested_by text NOT NULL,
    requested_at timestamp with time zone DEFAULT now() NOT NULL,
    started_at timestamp with time zone,
    finished_at timestamp with time zone,
    built_to text DEFAULT ''::text NOT NULL,
    followed pg_snapshot,
    events_read bigint DEFAULT 0 NOT NULL,
    events_total bigint DEFAULT 0 NOT NULL,
    streams bigint DEFAULT 0 NOT NULL,
    working_ms bigint DEFAULT 0 NOT NULL,
    error text,
    origin timestamp with time zone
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
CREATE TABLE eventing.streams (
    category text NOT NULL,
    projection text,
    view text
);
CREATE TABLE eventing.timers (
    key text NOT NULL,
    service text DEFAULT 'event-store'::text NOT NULL,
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
    service text DEFAULT 'event-store'::text NOT NULL,
    tries integer NOT NULL,
    last_at timestamp with time zone DEFAULT now() NOT NULL
);
ALTER TABLE public.archive ALTER COLUMN "position" ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME public.archive_position_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);
CREATE TABLE public.migrations (
    id integer NOT NULL,
    "timestamp" bigint NOT NULL,
    name character varying NOT NULL
);
CREATE SEQUENCE public.migrations_id_seq
    AS integer
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1;
ALTER SEQUENCE public.migrations_id_seq OWNED BY public.migrations.id;
CREATE TABLE public.replays (
    id uuid NOT NULL,
    service text NOT NULL,
    types text[] NOT NULL,
    subject text,
    from_position bigint NOT NULL,
    to_position bigint NOT NULL,
    "position" bigint NOT NULL,
    status text NOT NULL,
    sent bigint DEFAULT 0 NOT NULL,
    total bigint NOT NULL,
    error text,
    actor text NOT NULL,
    claim uuid,
    claimed_until timestamp with time zone,
    created_at timestamp(3) with time zone NOT NULL,
    finished_at timestamp(3) with time zone
);
ALTER TABLE ONLY public.migrations ALTER COLUMN id SET DEFAULT nextval('public.migrations_id_seq'::regclass);

INSERT INTO eventing.answers_secret VALUES
	('3cf4135c-ebe0-47b2-997a-f0e2e53155fee47fe884-86ca-4a30-b084-4c2cef34eac5');

INSERT INTO eventing.consumers VALUES
	('event-store', 'event-store', 'ordermill', '["#"]', '[1000, 10000, 60000]', false, NULL, '2026-12-31 08:21:15.871529+00', 2592000000, 0);







INSERT INTO eventing.instances VALUES
	('b41c230a-ac0a-494c-8867-db67a8055486 pid:[4026531836] 16826 b8914eab-36ad-445e-bcc5-262bb71412ff', 'event-store', 'ordermill', '5eb88178-c326-4504-8520-1629656721e4', 'own', '{"event-store": ["#"]}', '{"event-store": []}', '2026-12-31 08:21:16.775561+00', '2026-12-31 08:21:16.775561+00', '[]');












INSERT INTO eventing.relays VALUES
	('event-store', '2464:2464:', '2464:2464:', 0, 'b41c230a-ac0a-494c-8867-db67a8055486 pid:[4026531836] 16826 b8914eab-36ad-445e-bcc5-262bb71412ff', '2026-12-31 08:21:25.301379+00', '{"last": {"newest": "0", "origin": "2026-12-31T08:18:56.121404Z", "snapshot": "2464:2464:"}, "next": {"newest": "0", "origin": "2026-12-31T08:18:56.121404Z", "snapshot": "2464:2464:"}}');



INSERT INTO eventing.samples VALUES
	('event-store', '2026-12-31 08:21:15+00', 'event-store', 0, 0, 0, 0, 0, 0);

INSERT INTO eventing.schema_versions VALUES
	(1, '2026-12-31 08:21:14.690463+00', '2026-12-31 08:18:56.121404+00'),
	(2, '2026-12-31 08:21:14.690463+00', '2026-12-31 08:18:56.121404+00'),
	(3, '2026-12-31 08:21:14.690463+00', '2026-12-31 08:18:56.121404+00'),
	(4, '2026-12-31 08:21:14.690463+00', '2026-12-31 08:18:56.121404+00'),
	(5, '2026-12-31 08:21:14.690463+00', '2026-12-31 08:18:56.121404+00'),
	(6, '2026-12-31 08:21:14.690463+00', '2026-12-31 08:18:56.121404+00');
INSERT INTO eventing.streams VALUES
	('posted', NULL, NULL);


INSERT INTO public.archive OVERRIDING SYSTEM VALUE VALUES
	(1, '01a2cb30-6b7c-7eca-bf9f-b39e4d1b4b5d', '/order', 'order.created', '01a2cb30-6b73-7084-ba4e-4fc27a66c84c', '2026-12-31 08:21:17.811+00', '2026-12-31 08:21:18.033394+00', '{"time":"2026-12-31T08:21:17.811Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/order.created/v2","correlationid":"01a2cb30-6b7b-7c19-a89e-68bf6ec3bf43","sequence":"0000000001","subject":"01a2cb30-6b73-7084-ba4e-4fc27a66c84c","data":{"items":[{"name":"mug","price":"69.00","quantity":3}],"amount":"207.00","userId":"ada","currency":"EUR","discount":"0.00","description":"test","paymentMode":"auto","voucherCode":null},"specversion":"1.0","id":"01a2cb30-6b7c-7eca-bf9f-b39e4d1b4b5d","source":"/order","type":"order.created","actor":"ada","traceparent":"00-daae1654ef21ee6ca5e26dee169cda02-2e3867806dfe02a4-01"}', 1),
	(2, '01a2cb30-6c58-740a-b287-73b98bc91959', '/payment', 'payment.requested', '01a2cb30-6b73-7084-ba4e-4fc27a66c84c', '2026-12-31 08:21:18.032+00', '2026-12-31 08:21:18.242655+00', '{"time":"2026-12-31T08:21:18.032Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/payment.requested/v1","correlationid":"01a2cb30-6b7b-7c19-a89e-68bf6ec3bf43","sequence":"0000000001","subject":"01a2cb30-6b73-7084-ba4e-4fc27a66c84c","data":{"amount":"207.00","userId":"ada","currency":"EUR","expiresAt":null,"paymentMode":"auto"},"specversion":"1.0","id":"01a2cb30-6c58-740a-b287-73b98bc91959","source":"/payment","type":"payment.requested","causationid":"01a2cb30-6b7c-7eca-bf9f-b39e4d1b4b5d","actor":"payment","traceparent":"00-daae1654ef21ee6ca5e26dee169cda02-2e3867806dfe02a4-01"}', 1),
	(3, '01a2cb30-6c58-7dff-8e71-f8ca93d2b5dc', '/payment', 'payment.confirmed', '01a2cb30-6b73-7084-ba4e-4fc27a66c84c', '2026-12-31 08:21:18.032+00', '2026-12-31 08:21:18.242655+00', '{"time":"2026-12-31T08:21:18.032Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/payment.confirmed/v2","correlationid":"01a2cb30-6b7b-7c19-a89e-68bf6ec3bf43","sequence":"0000000002","subject":"01a2cb30-6b73-7084-ba4e-4fc27a66c84c","data":{"amount":"207.00","userId":"ada","currency":"EUR","decision":{"seed":null,"policy":"description","reason":"the description starts with \"test\""},"attemptId":null,"reference":null},"specversion":"1.0","id":"01a2cb30-6c58-7dff-8e71-f8ca93d2b5dc","source":"/payment","type":"payment.confirmed","causationid":"01a2cb30-6b7c-7eca-bf9f-b39e4d1b4b5d","actor":"payment","traceparent":"00-daae1654ef21ee6ca5e26dee169cda02-2e3867806dfe02a4-01"}', 1),
	(4, '01a2cb30-6c87-7c1c-bfcf-d451fa34afe6', '/order', 'order.created', '01a2cb30-6c87-7c2a-9acb-2ed4d250bfb5', '2026-12-31 08:21:18.087+00', '2026-12-31 08:21:18.242655+00', '{"time":"2026-12-31T08:21:18.087Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/order.created/v2","correlationid":"01a2cb30-6c87-777f-9bdb-ff6000e64ab6","sequence":"0000000001","subject":"01a2cb30-6c87-7c2a-9acb-2ed4d250bfb5","data":{"items":[],"amount":"207.00","userId":"ada","currency":"EUR","discount":"0.00","description":"test","paymentMode":"auto","voucherCode":null},"specversion":"1.0","id":"01a2cb30-6c87-7c1c-bfcf-d451fa34afe6","source":"/order","type":"order.created","actor":"ada","traceparent":"00-e1d477508ddda27474af3a763f508c57-f7bd19ae732d449d-01"}', 1),
	(5, '01a2cb30-6d38-70e7-a6c2-8b2f7fe13b1f', '/payment', 'payment.requested', '01a2cb30-6c87-7c2a-9acb-2ed4d250bfb5', '2026-12-31 08:21:18.264+00', '2026-12-31 08:21:18.465366+00', '{"time":"2026-12-31T08:21:18.264Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/payment.requested/v1","correlationid":"01a2cb30-6c87-777f-9bdb-ff6000e64ab6","sequence":"0000000001","subject":"01a2cb30-6c87-7c2a-9acb-2ed4d250bfb5","data":{"amount":"207.00","userId":"ada","currency":"EUR","expiresAt":null,"paymentMode":"auto"},"specversion":"1.0","id":"01a2cb30-6d38-70e7-a6c2-8b2f7fe13b1f","source":"/payment","type":"payment.requested","causationid":"01a2cb30-6c87-7c1c-bfcf-d451fa34afe6","actor":"payment","traceparent":"00-e1d477508ddda27474af3a763f508c57-f7bd19ae732d449d-01"}', 1),
	(6, '01a2cb30-6d38-7520-95dd-de145773b6ee', '/payment', 'payment.confirmed', '01a2cb30-6c87-7c2a-9acb-2ed4d250bfb5', '2026-12-31 08:21:18.264+00', '2026-12-31 08:21:18.465366+00', '{"time":"2026-12-31T08:21:18.264Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/payment.confirmed/v2","correlationid":"01a2cb30-6c87-777f-9bdb-ff6000e64ab6","sequence":"0000000002","subject":"01a2cb30-6c87-7c2a-9acb-2ed4d250bfb5","data":{"amount":"207.00","userId":"ada","currency":"EUR","decision":{"seed":null,"policy":"description","reason":"the description starts with \"test\""},"attemptId":null,"reference":null},"specversion":"1.0","id":"01a2cb30-6d38-7520-95dd-de145773b6ee","source":"/payment","type":"payment.confirmed","causationid":"01a2cb30-6c87-7c1c-bfcf-d451fa34afe6","actor":"payment","traceparent":"00-e1d477508ddda27474af3a763f508c57-f7bd19ae732d449d-01"}', 1),
	(7, '01a2cb30-6d1e-76a8-b5a1-149e0795dae4', '/order', 'order.confirmed', '01a2cb30-6b73-7084-ba4e-4fc27a66c84c', '2026-12-31 08:21:18.237+00', '2026-12-31 08:21:18.695211+00', '{"time":"2026-12-31T08:21:18.237Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/order.confirmed/v1","correlationid":"01a2cb30-6b7b-7c19-a89e-68bf6ec3bf43","sequence":"0000000002","subject":"01a2cb30-6b73-7084-ba4e-4fc27a66c84c","data":{"amount":"207.00","userId":"ada","currency":"EUR"},"specversion":"1.0","id":"01a2cb30-6d1e-76a8-b5a1-149e0795dae4","source":"/order","type":"order.confirmed","causationid":"01a2cb30-6c58-7dff-8e71-f8ca93d2b5dc","actor":"order","traceparent":"00-daae1654ef21ee6ca5e26dee169cda02-2e3867806dfe02a4-01"}', 1),
	(8, '01a2cb30-6de7-7f11-8ea0-9c9360668434', '/order', 'order.confirmed', '01a2cb30-6c87-7c2a-9acb-2ed4d250bfb5', '2026-12-31 08:21:18.439+00', '2026-12-31 08:21:18.758948+00', '{"time":"2026-12-31T08:21:18.439Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/order.confirmed/v1","correlationid":"01a2cb30-6c87-777f-9bdb-ff6000e64ab6","sequence":"0000000002","subject":"01a2cb30-6c87-7c2a-9acb-2ed4d250bfb5","data":{"amount":"207.00","userId":"ada","currency":"EUR"},"specversion":"1.0","id":"01a2cb30-6de7-7f11-8ea0-9c9360668434","source":"/order","type":"order.confirmed","causationid":"01a2cb30-6d38-7520-95dd-de145773b6ee","actor":"order","traceparent":"00-e1d477508ddda27474af3a763f508c57-f7bd19ae732d449d-01"}', 1),
	(9, '01a2cb30-6e0a-77f2-9e7a-b7b8cc5ff668', '/order', 'order.sent', '01a2cb30-6b73-7084-ba4e-4fc27a66c84c', '2026-12-31 08:21:18.474+00', '2026-12-31 08:21:18.782188+00', '{"time":"2026-12-31T08:21:18.474Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/order.sent/v1","correlationid":"01a2cb30-6b7b-7c19-a89e-68bf6ec3bf43","sequence":"0000000003","subject":"01a2cb30-6b73-7084-ba4e-4fc27a66c84c","data":{"amount":"207.00","userId":"ada","currency":"EUR","discount":"0.00"},"specversion":"1.0","id":"01a2cb30-6e0a-77f2-9e7a-b7b8cc5ff668","source":"/order","type":"order.sent","causationid":"01a2cb30-6d1e-76a8-b5a1-149e0795dae4","actor":"order","traceparent":"00-daae1654ef21ee6ca5e26dee169cda02-2e3867806dfe02a4-01"}', 1),
	(10, '01a2cb30-6f1c-74c8-aa59-e7e05e8e5a03', '/order', 'order.sent', '01a2cb30-6c87-7c2a-9acb-2ed4d250bfb5', '2026-12-31 08:21:18.747+00', '2026-12-31 08:21:18.800256+00', '{"time":"2026-12-31T08:21:18.747Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/order.sent/v1","correlationid":"01a2cb30-6c87-777f-9bdb-ff6000e64ab6","sequence":"0000000003","subject":"01a2cb30-6c87-7c2a-9acb-2ed4d250bfb5","data":{"amount":"207.00","userId":"ada","currency":"EUR","discount":"0.00"},"specversion":"1.0","id":"01a2cb30-6f1c-74c8-aa59-e7e05e8e5a03","source":"/order","type":"order.sent","causationid":"01a2cb30-6de7-7f11-8ea0-9c9360668434","actor":"order","traceparent":"00-e1d477508ddda27474af3a763f508c57-f7bd19ae732d449d-01"}', 1),
	(11, '01a2cb30-6f30-7d7c-9483-c896175da6a5', '/voucher', 'voucher.issued', '01a2cb30-6b73-7084-ba4e-4fc27a66c84c', '2026-12-31 08:21:18.767+00', '2026-12-31 08:21:18.844402+00', '{"time":"2026-12-31T08:21:18.767Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/voucher.issued/v2","correlationid":"01a2cb30-6b7b-7c19-a89e-68bf6ec3bf43","sequence":"0000000001","subject":"01a2cb30-6b73-7084-ba4e-4fc27a66c84c","data":{"code":"NGY7-MJJG-8B7A","amount":"5.00","locked":true,"userId":"ada","currency":"EUR","expiresAt":"2027-03-31T08:21:18.767Z"},"specversion":"1.0","id":"01a2cb30-6f30-7d7c-9483-c896175da6a5","source":"/voucher","type":"voucher.issued","causationid":"01a2cb30-6e0a-77f2-9e7a-b7b8cc5ff668","actor":"voucher","traceparent":"00-daae1654ef21ee6ca5e26dee169cda02-2e3867806dfe02a4-01"}', 1),
	(22, '01a2cb30-70eb-733e-bfdb-41ca4c309e42', '/order', 'order.sent', '01a2cb30-7072-7999-af42-88999098ecd5', '2026-12-31 08:21:19.211+00', '2026-12-31 08:21:19.356915+00', '{"time":"2026-12-31T08:21:19.211Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/order.sent/v1","correlationid":"01a2cb30-7072-74f2-ad1c-80052819593a","sequence":"0000000003","subject":"01a2cb30-7072-7999-af42-88999098ecd5","data":{"amount":"207.00","userId":"ada","currency":"EUR","discount":"0.00"},"specversion":"1.0","id":"01a2cb30-70eb-733e-bfdb-41ca4c309e42","source":"/order","type":"order.sent","causationid":"01a2cb30-70af-7c67-afc4-e7e290aa184e","actor":"order","traceparent":"00-c809ca45610826c508b7e5302f10a5f4-6dfb5569cc295a47-01"}', 1),
	(23, '01a2cb30-717b-78ae-9c58-fdf493d440dc', '/voucher', 'voucher.issued', '01a2cb30-7072-7999-af42-88999098ecd5', '2026-12-31 08:21:19.355+00', '2026-12-31 08:21:19.474609+00', '{"time":"2026-12-31T08:21:19.355Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/voucher.issued/v2","correlationid":"01a2cb30-7072-74f2-ad1c-80052819593a","sequence":"0000000001","subject":"01a2cb30-7072-7999-af42-88999098ecd5","data":{"code":"CMXC-XGEH-3DRF","amount":"5.00","locked":true,"userId":"ada","currency":"EUR","expiresAt":"2027-03-31T08:21:19.355Z"},"specversion":"1.0","id":"01a2cb30-717b-78ae-9c58-fdf493d440dc","source":"/voucher","type":"voucher.issued","causationid":"01a2cb30-70eb-733e-bfdb-41ca4c309e42","actor":"voucher","traceparent":"00-c809ca45610826c508b7e5302f10a5f4-6dfb5569cc295a47-01"}', 1),
	(24, '01a2cb30-728d-7d25-8a9f-760bd7593aa6', '/order', 'order.created', '01a2cb30-7288-7686-bbaa-b522c4c3a0a6', '2026-12-31 08:21:19.624+00', '2026-12-31 08:21:19.654414+00', '{"time":"2026-12-31T08:21:19.624Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/order.created/v2","correlationid":"01a2cb30-728c-7cbf-b66b-f3f05ffe38c6","sequence":"0000000001","subject":"01a2cb30-7288-7686-bbaa-b522c4c3a0a6","data":{"items":[],"amount":"208.00","userId":"ada","currency":"EUR","discount":"0.00","description":"test","paymentMode":"auto","voucherCode":null},"specversion":"1.0","id":"01a2cb30-728d-7d25-8a9f-760bd7593aa6","source":"/order","type":"order.created","actor":"ada","traceparent":"00-0fbded952f8507668c726c82ff7ba302-bf9020885c76dc05-01"}', 1),
	(12, '01a2cb30-6f68-7849-a286-0a9f4abf0fcb', '/voucher', 'voucher.issued', '01a2cb30-6c87-7c2a-9acb-2ed4d250bfb5', '2026-12-31 08:21:18.823+00', '2026-12-31 08:21:18.865074+00', '{"time":"2026-12-31T08:21:18.823Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/voucher.issued/v2","correlationid":"01a2cb30-6c87-777f-9bdb-ff6000e64ab6","sequence":"0000000001","subject":"01a2cb30-6c87-7c2a-9acb-2ed4d250bfb5","data":{"code":"F39Q-T4BY-CMHX","amount":"5.00","locked":true,"userId":"ada","currency":"EUR","expiresAt":"2027-03-31T08:21:18.823Z"},"specversion":"1.0","id":"01a2cb30-6f68-7849-a286-0a9f4abf0fcb","source":"/voucher","type":"voucher.issued","causationid":"01a2cb30-6f1c-74c8-aa59-e7e05e8e5a03","actor":"voucher","traceparent":"00-e1d477508ddda27474af3a763f508c57-f7bd19ae732d449d-01"}', 1),
	(13, '01a2cb30-6ff0-7fea-aaf2-f07a170a76f6', '/order', 'order.delivered', '01a2cb30-6b73-7084-ba4e-4fc27a66c84c', '2026-12-31 08:21:18.959+00', '2026-12-31 08:21:19.018894+00', '{"time":"2026-12-31T08:21:18.959Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/order.delivered/v1","correlationid":"01a2cb30-6b7b-7c19-a89e-68bf6ec3bf43","sequence":"0000000004","subject":"01a2cb30-6b73-7084-ba4e-4fc27a66c84c","data":{"amount":"207.00","userId":"ada","currency":"EUR"},"specversion":"1.0","id":"01a2cb30-6ff0-7fea-aaf2-f07a170a76f6","source":"/order","type":"order.delivered","causationid":"01a2cb30-6e0a-77f2-9e7a-b7b8cc5ff668","actor":"order","traceparent":"00-daae1654ef21ee6ca5e26dee169cda02-2e3867806dfe02a4-01"}', 1),
	(14, '01a2cb30-6ff0-7899-9a5a-b0d015b0fb41', '/order', 'order.delivered', '01a2cb30-6c87-7c2a-9acb-2ed4d250bfb5', '2026-12-31 08:21:18.959+00', '2026-12-31 08:21:19.018894+00', '{"time":"2026-12-31T08:21:18.959Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/order.delivered/v1","correlationid":"01a2cb30-6c87-777f-9bdb-ff6000e64ab6","sequence":"0000000004","subject":"01a2cb30-6c87-7c2a-9acb-2ed4d250bfb5","data":{"amount":"207.00","userId":"ada","currency":"EUR"},"specversion":"1.0","id":"01a2cb30-6ff0-7899-9a5a-b0d015b0fb41","source":"/order","type":"order.delivered","causationid":"01a2cb30-6f1c-74c8-aa59-e7e05e8e5a03","actor":"order","traceparent":"00-e1d477508ddda27474af3a763f508c57-f7bd19ae732d449d-01"}', 1),
	(15, '01a2cb30-7072-7aac-a5fe-54e674f029e1', '/order', 'order.created', '01a2cb30-7072-7999-af42-88999098ecd5', '2026-12-31 08:21:19.09+00', '2026-12-31 08:21:19.116227+00', '{"time":"2026-12-31T08:21:19.090Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/order.created/v2","correlationid":"01a2cb30-7072-74f2-ad1c-80052819593a","sequence":"0000000001","subject":"01a2cb30-7072-7999-af42-88999098ecd5","data":{"items":[],"amount":"207.00","userId":"ada","currency":"EUR","discount":"0.00","description":"test","paymentMode":"auto","voucherCode":null},"specversion":"1.0","id":"01a2cb30-7072-7aac-a5fe-54e674f029e1","source":"/order","type":"order.created","actor":"ada","traceparent":"00-c809ca45610826c508b7e5302f10a5f4-6dfb5569cc295a47-01"}', 1),
	(16, '01a2cb30-708c-71bd-ad74-f5f37fb6e2c3', '/payment', 'payment.requested', '01a2cb30-7072-7999-af42-88999098ecd5', '2026-12-31 08:21:19.116+00', '2026-12-31 08:21:19.152634+00', '{"time":"2026-12-31T08:21:19.116Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/payment.requested/v1","correlationid":"01a2cb30-7072-74f2-ad1c-80052819593a","sequence":"0000000001","subject":"01a2cb30-7072-7999-af42-88999098ecd5","data":{"amount":"207.00","userId":"ada","currency":"EUR","expiresAt":null,"paymentMode":"auto"},"specversion":"1.0","id":"01a2cb30-708c-71bd-ad74-f5f37fb6e2c3","source":"/payment","type":"payment.requested","causationid":"01a2cb30-7072-7aac-a5fe-54e674f029e1","actor":"payment","traceparent":"00-c809ca45610826c508b7e5302f10a5f4-6dfb5569cc295a47-01"}', 1),
	(17, '01a2cb30-708c-7a2a-8fdf-49d7d3fb00ef', '/payment', 'payment.confirmed', '01a2cb30-7072-7999-af42-88999098ecd5', '2026-12-31 08:21:19.116+00', '2026-12-31 08:21:19.152634+00', '{"time":"2026-12-31T08:21:19.116Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/payment.confirmed/v2","correlationid":"01a2cb30-7072-74f2-ad1c-80052819593a","sequence":"0000000002","subject":"01a2cb30-7072-7999-af42-88999098ecd5","data":{"amount":"207.00","userId":"ada","currency":"EUR","decision":{"seed":null,"policy":"description","reason":"the description starts with \"test\""},"attemptId":null,"reference":null},"specversion":"1.0","id":"01a2cb30-708c-7a2a-8fdf-49d7d3fb00ef","source":"/payment","type":"payment.confirmed","causationid":"01a2cb30-7072-7aac-a5fe-54e674f029e1","actor":"payment","traceparent":"00-c809ca45610826c508b7e5302f10a5f4-6dfb5569cc295a47-01"}', 1),
	(18, '01a2cb30-7090-7d5d-bfba-a89a5e6c1b20', '/order', 'order.created', '01a2cb30-7090-7fcb-a46f-bebbf497300b', '2026-12-31 08:21:19.12+00', '2026-12-31 08:21:19.152634+00', '{"time":"2026-12-31T08:21:19.120Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/order.created/v2","correlationid":"01a2cb30-7090-7b50-bb02-8ff3d7cee0f7","sequence":"0000000001","subject":"01a2cb30-7090-7fcb-a46f-bebbf497300b","data":{"items":[],"amount":"207.00","userId":"ada","currency":"EUR","discount":"0.00","description":"test","paymentMode":"manual","voucherCode":null},"specversion":"1.0","id":"01a2cb30-7090-7d5d-bfba-a89a5e6c1b20","source":"/order","type":"order.created","actor":"ada","traceparent":"00-625debbafd27b2cd63dcbaa5696ba184-67aa393306fbbad5-01"}', 1),
	(19, '01a2cb30-70b1-73ce-ab76-e74b62ad3baf', '/payment', 'payment.requested', '01a2cb30-7090-7fcb-a46f-bebbf497300b', '2026-12-31 08:21:19.153+00', '2026-12-31 08:21:19.163679+00', '{"time":"2026-12-31T08:21:19.153Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/payment.requested/v1","correlationid":"01a2cb30-7090-7b50-bb02-8ff3d7cee0f7","sequence":"0000000001","subject":"01a2cb30-7090-7fcb-a46f-bebbf497300b","data":{"amount":"207.00","userId":"ada","currency":"EUR","expiresAt":"2027-01-01T08:21:19.153Z","paymentMode":"manual"},"specversion":"1.0","id":"01a2cb30-70b1-73ce-ab76-e74b62ad3baf","source":"/payment","type":"payment.requested","causationid":"01a2cb30-7090-7d5d-bfba-a89a5e6c1b20","actor":"payment","traceparent":"00-625debbafd27b2cd63dcbaa5696ba184-67aa393306fbbad5-01"}', 1),
	(20, '01a2cb30-70ae-7f71-af93-8f2538ac8813', '/order', 'order.created', '01a2cb30-70ae-7308-9010-4951f0fc2023', '2026-12-31 08:21:19.15+00', '2026-12-31 08:21:19.237783+00', '{"time":"2026-12-31T08:21:19.150Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/order.created/v2","correlationid":"01a2cb30-70ae-701e-8d10-1465052609b2","sequence":"0000000001","subject":"01a2cb30-70ae-7308-9010-4951f0fc2023","data":{"items":[],"amount":"209.00","userId":"ada","currency":"EUR","discount":"0.00","description":"test","paymentMode":"auto","voucherCode":null},"specversion":"1.0","id":"01a2cb30-70ae-7f71-af93-8f2538ac8813","source":"/order","type":"order.created","actor":"ada","traceparent":"00-a77e80cace18d7786132fe295d340f5c-5fca1a75cd7ac2fc-01"}', 1),
	(21, '01a2cb30-70af-7c67-afc4-e7e290aa184e', '/order', 'order.confirmed', '01a2cb30-7072-7999-af42-88999098ecd5', '2026-12-31 08:21:19.151+00', '2026-12-31 08:21:19.237783+00', '{"time":"2026-12-31T08:21:19.151Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/order.confirmed/v1","correlationid":"01a2cb30-7072-74f2-ad1c-80052819593a","sequence":"0000000002","subject":"01a2cb30-7072-7999-af42-88999098ecd5","data":{"amount":"207.00","userId":"ada","currency":"EUR"},"specversion":"1.0","id":"01a2cb30-70af-7c67-afc4-e7e290aa184e","source":"/order","type":"order.confirmed","causationid":"01a2cb30-708c-7a2a-8fdf-49d7d3fb00ef","actor":"order","traceparent":"00-c809ca45610826c508b7e5302f10a5f4-6dfb5569cc295a47-01"}', 1);
INSERT INTO public.migrations VALUES
	(1, 1764000000020, 'ServiceTables1764000000020'),
	(2, 1764000000021, 'Streams1764000000021'),
	(3, 1764000000022, 'ResponsesByTime1764000000022'),
	(4, 1764000000023, 'RebuildOrigin1764000000023'),
	(5, 1764000400000, 'Archive1764000400000'),
	(6, 1764000400001, 'Replays1764000400001'),
	(7, 1764000400002, 'Receipts1764000400002'),
	(8, 1764000400003, 'AppendedEvents1764000400003'),
	(9, 1764000400004, 'HandledMessages1764000400004');

SELECT pg_catalog.setval('eventing.dead_letters_id_seq', 1, false);
SELECT pg_catalog.setval('eventing.event_log_position_seq', 1, false);
SELECT pg_catalog.setval('eventing.saga_events_position_seq', 1, false);
SELECT pg_catalog.setval('public.archive_position_seq', 24, true);
SELECT pg_catalog.setval('public.migrations_id_seq', 9, true);
ALTER TABLE ONLY eventing.answers
    ADD CONSTRAINT answers_pkey PRIMARY KEY (id);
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
ALTER TABLE ONLY eventing.lag_samples
    ADD CONSTRAINT lag_samples_pkey PRIMARY KEY (at);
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
ALTER TABLE ONLY eventing.rebuilds
    ADD CONSTRAINT rebuilds_pkey PRIMARY KEY (projection);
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
ALTER TABLE ONLY eventing.streams
    ADD CONSTRAINT streams_pkey PRIMARY KEY (category);
ALTER TABLE ONLY eventing.streams
    ADD CONSTRAINT streams_projection_key UNIQUE (projection);
ALTER TABLE ONLY eventing.timers
    ADD CONSTRAINT timers_key PRIMARY KEY (key, service);
ALTER TABLE ONLY eventing.tries
    ADD CONSTRAINT tries_body PRIMARY KEY (body_hash, service);
ALTER TABLE ONLY public.migrations
    ADD CONSTRAINT "PK_8c82d7f526340ab734260ea46be" PRIMARY KEY (id);
ALTER TABLE ONLY public.archive
    ADD CONSTRAINT archive_pkey PRIMARY KEY ("position");
ALTER TABLE ONLY public.archive
    ADD CONSTRAINT archive_source_id UNIQUE (source, id);
ALTER TABLE ONLY public.replays
    ADD CONSTRAINT replays_pkey PRIMARY KEY (id);
CREATE INDEX answers_answered_at ON eventing.answers USING btree (answered_at);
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
CREATE INDEX archive_archived_at ON public.archive USING brin (archived_at) WITH (autosummarize='on');
CREATE INDEX archive_subject ON public.archive USING btree (subject, "position");
CREATE INDEX archive_time ON public.archive USING btree ("time", "position");
CREATE INDEX archive_type ON public.archive USING btree (type, "position");
CREATE INDEX replays_open ON public.replays USING btree (id) WHERE (status = ANY (ARRAY['waiting'::text, 'running'::text]));
CREATE TRIGGER check_positions BEFORE INSERT ON eventing.event_log FOR EACH STATEMENT WHEN ((current_setting('eventing.positions'::text, true) IS DISTINCT FROM 'checked'::text)) EXECUTE FUNCTION eventing.check_positions();
CREATE TRIGGER keep_refused BEFORE DELETE ON eventing.event_log FOR EACH ROW EXECUTE FUNCTION eventing.keep_refused();
ALTER TABLE ONLY eventing.saga_events
    ADD CONSTRAINT saga_events_consumer_subject_fkey FOREIGN KEY (consumer, subject) REFERENCES eventing.sagas(consumer, subject) ON DELETE CASCADE;
\connect ordermill_gateway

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
CREATE TABLE eventing.answers (
    id text NOT NULL,
    fingerprint text NOT NULL,
    status integer NOT NULL,
    headers jsonb NOT NULL,
    body text NOT NULL,
    answered_at timestamp with time zone DEFAULT now() NOT NULL
);
CREATE TABLE eventing.answers_secret (
    secret text
);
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
    service text DEFAULT 'gateway'::text NOT NULL,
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
    service text DEFAULT 'gateway'::text NOT NULL,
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
CREATE TABLE eventing.lag_samples (
    at timestamp with time zone NOT NULL,
    pending integer NOT NULL,
    lag_seconds double precision NOT NULL,
    waiting integer,
    failed integer DEFAULT 0 NOT NULL,
    dead_letters integer DEFAULT 0 NOT NULL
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
CREATE TABLE eventing.rebuilds (
    projection text NOT NULL,
    id uuid NOT NULL,
    status text NOT NULL,
    requested_by text NOT NULL,
    requested_at timestamp with time zone DEFAULT now() NOT NULL,
    started_at timestamp with time zone,
    finished_at timestamp with time zone,
    built_to text DEFAULT ''::text NOT NULL,
    followed pg_snapshot,
    events_read bigint DEFAULT 0 NOT NULL,
    events_total bigint DEFAULT 0 NOT NULL,
    streams bigint DEFAULT 0 NOT NULL,
    working_ms bigint DEFAULT 0 NOT NULL,
    error text,
    origin timestamp with time zone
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
CREATE TABLE eventing.streams (
    category text NOT NULL,
    projection text,
    view text
);
CREATE TABLE eventing.timers (
    key text NOT NULL,
    service text DEFAULT 'gateway'::text NOT NULL,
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
    service text DEFAULT 'gateway'::text NOT NULL,
    tries integer NOT NULL,
    last_at timestamp with time zone DEFAULT now() NOT NULL
);
CREATE TABLE public.migrations (
    id integer NOT NULL,
    "timestamp" bigint NOT NULL,
    name character varying NOT NULL
);
CREATE SEQUENCE public.migrations_id_seq
    AS integer
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1;
ALTER SEQUENCE public.migrations_id_seq OWNED BY public.migrations.id;
CREATE UNLOGGED TABLE public.rate_limits (
    key character varying(255) NOT NULL,
    points integer DEFAULT 0 NOT NULL,
    expire bigint
);
CREATE TABLE public.sessions (
    id_digest bytea NOT NULL,
    user_id text NOT NULL,
    name text NOT NULL,
    role text,
    tokens bytea,
    tokens_version integer DEFAULT 1 NOT NULL,
    tokens_expire_at timestamp(3) with time zone,
    refreshing_until timestamp(3) with time zone,
    created_at timestamp(3) with time zone NOT NULL,
    used_at timestamp(3) with time zone NOT NULL
);
CREATE TABLE public.sign_ins (
    state_digest bytea NOT NULL,
    browser_digest bytea NOT NULL,
    nonce text NOT NULL,
    code_verifier text NOT NULL,
    return_to text NOT NULL,
    expires_at timestamp(3) with time zone NOT NULL
);
ALTER TABLE ONLY public.migrations ALTER COLUMN id SET DEFAULT nextval('public.migrations_id_seq'::regclass);

INSERT INTO eventing.answers_secret VALUES
	('9ea1d2d1-7982-4ce0-9057-d3e30d200e2aca53a10f-ee54-410d-8564-c056f347c545');




























INSERT INTO eventing.schema_versions VALUES
	(1, '2026-12-31 08:21:17.045897+00', '2026-12-31 08:18:56.121404+00'),
	(2, '2026-12-31 08:21:17.045897+00', '2026-12-31 08:18:56.121404+00'),
	(3, '2026-12-31 08:21:17.045897+00', '2026-12-31 08:18:56.121404+00'),
	(4, '2026-12-31 08:21:17.045897+00', '2026-12-31 08:18:56.121404+00'),
	(5, '2026-12-31 08:21:17.045897+00', '2026-12-31 08:18:56.121404+00'),
	(6, '2026-12-31 08:21:17.045897+00', '2026-12-31 08:18:56.121404+00');



INSERT INTO public.migrations VALUES
	(1, 1764000000020, 'ServiceTables1764000000020'),
	(2, 1764000000021, 'Streams1764000000021'),
	(3, 1764000000022, 'ResponsesByTime1764000000022'),
	(4, 1764000000023, 'RebuildOrigin1764000000023'),
	(5, 1764000300000, 'Sessions1764000300000');



SELECT pg_catalog.setval('eventing.dead_letters_id_seq', 1, false);
SELECT pg_catalog.setval('eventing.event_log_position_seq', 1, false);
SELECT pg_catalog.setval('eventing.saga_events_position_seq', 1, false);
SELECT pg_catalog.setval('public.migrations_id_seq', 5, true);
ALTER TABLE ONLY eventing.answers
    ADD CONSTRAINT answers_pkey PRIMARY KEY (id);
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
ALTER TABLE ONLY eventing.lag_samples
    ADD CONSTRAINT lag_samples_pkey PRIMARY KEY (at);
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
ALTER TABLE ONLY eventing.rebuilds
    ADD CONSTRAINT rebuilds_pkey PRIMARY KEY (projection);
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
ALTER TABLE ONLY eventing.streams
    ADD CONSTRAINT streams_pkey PRIMARY KEY (category);
ALTER TABLE ONLY eventing.streams
    ADD CONSTRAINT streams_projection_key UNIQUE (projection);
ALTER TABLE ONLY eventing.timers
    ADD CONSTRAINT timers_key PRIMARY KEY (key, service);
ALTER TABLE ONLY eventing.tries
    ADD CONSTRAINT tries_body PRIMARY KEY (body_hash, service);
ALTER TABLE ONLY public.migrations
    ADD CONSTRAINT "PK_8c82d7f526340ab734260ea46be" PRIMARY KEY (id);
ALTER TABLE ONLY public.rate_limits
    ADD CONSTRAINT rate_limits_pkey PRIMARY KEY (key);
ALTER TABLE ONLY public.sessions
    ADD CONSTRAINT sessions_pkey PRIMARY KEY (id_digest);
ALTER TABLE ONLY public.sign_ins
    ADD CONSTRAINT sign_ins_pkey PRIMARY KEY (state_digest);
CREATE INDEX answers_answered_at ON eventing.answers USING btree (answered_at);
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
CREATE INDEX sessions_by_use ON public.sessions USING btree (used_at);
CREATE TRIGGER check_positions BEFORE INSERT ON eventing.event_log FOR EACH STATEMENT WHEN ((current_setting('eventing.positions'::text, true) IS DISTINCT FROM 'checked'::text)) EXECUTE FUNCTION eventing.check_positions();
CREATE TRIGGER keep_refused BEFORE DELETE ON eventing.event_log FOR EACH ROW EXECUTE FUNCTION eventing.keep_refused();
ALTER TABLE ONLY eventing.saga_events
    ADD CONSTRAINT saga_events_consumer_subject_fkey FOREIGN KEY (consumer, subject) REFERENCES eventing.sagas(consumer, subject) ON DELETE CASCADE;
\connect ordermill_order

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
CREATE FUNCTION public.note_order_changes() RETURNS trigger
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO '$user', 'public'
    AS $$
      begin
        insert into order_changes (id) select distinct subject from written
        where starts_with(stream, 'order-') or (version is null and stream is not null and starts_with(type, 'payment.'));
        return null;
      end $$;


SET default_tablespace = '';

SET default_table_access_method = heap;
CREATE TABLE eventing.answers (
    id text NOT NULL,
    fingerprint text NOT NULL,
    status integer NOT NULL,
    headers jsonb NOT NULL,
    body text NOT NULL,
    answered_at timestamp with time zone DEFAULT now() NOT NULL
);
CREATE TABLE eventing.answers_secret (
    secret text
);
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
    service text DEFAULT 'order'::text NOT NULL,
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
    service text DEFAULT 'order'::text NOT NULL,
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
CREATE TABLE eventing.lag_samples (
    at timestamp with time zone NOT NULL,
    pending integer NOT NULL,
    lag_seconds double precision NOT NULL,
    waiting integer,
    failed integer DEFAULT 0 NOT NULL,
    dead_letters integer DEFAULT 0 NOT NULL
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
CREATE TABLE eventing.rebuilds (
    projection text NOT NULL,
    id uuid NOT NULL,
    status text NOT NULL,
    requested_by text NOT NULL,
    requested_at timestamp with time zone DEFAULT now() NOT NULL,
    started_at timestamp with time zone,
    finished_at timestamp with time zone,
    built_to text DEFAULT ''::text NOT NULL,
    followed pg_snapshot,
    events_read bigint DEFAULT 0 NOT NULL,
    events_total bigint DEFAULT 0 NOT NULL,
    streams bigint DEFAULT 0 NOT NULL,
    working_ms bigint DEFAULT 0 NOT NULL,
    error text,
    origin timestamp with time zone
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
CREATE TABLE eventing.streams (
    category text NOT NULL,
    projection text,
    view text
);
CREATE TABLE eventing.timers (
    key text NOT NULL,
    service text DEFAULT 'order'::text NOT NULL,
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
    service text DEFAULT 'order'::text NOT NULL,
    tries integer NOT NULL,
    last_at timestamp with time zone DEFAULT now() NOT NULL
);
CREATE TABLE public.migrations (
    id integer NOT NULL,
    "timestamp" bigint NOT NULL,
    name character varying NOT NULL
);
CREATE SEQUENCE public.migrations_id_seq
    AS integer
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1;
ALTER SEQUENCE public.migrations_id_seq OWNED BY public.migrations.id;
CREATE TABLE public.order_changes (
    "position" bigint NOT NULL,
    id text NOT NULL
);
ALTER TABLE public.order_changes ALTER COLUMN "position" ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME public.order_changes_position_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);
CREATE TABLE public.order_keys (
    id uuid NOT NULL,
    key text NOT NULL COLLATE pg_catalog."C",
    state text NOT NULL COLLATE pg_catalog."C",
    created_at timestamp(3) with time zone NOT NULL
);
CREATE TABLE public.order_keys_turn (
    only_row boolean DEFAULT true NOT NULL,
    turn bigint NOT NULL
);
CREATE TABLE public.orders (
    id uuid NOT NULL,
    user_id text NOT NULL,
    amount numeric NOT NULL,
    currency text NOT NULL,
    description text NOT NULL,
    items jsonb NOT NULL,
    status text NOT NULL,
    cancel_reason text,
    payment_mode text NOT NULL,
    voucher_code text,
    discount numeric NOT NULL,
    created_at timestamp(3) with time zone NOT NULL,
    updated_at timestamp(3) with time zone NOT NULL,
    version integer NOT NULL,
    customer jsonb,
    shipping_address jsonb,
    reference text,
    metadata jsonb,
    shipment jsonb,
    disputes jsonb,
    search_reference text,
    search_email text,
    search_name text,
    lost_disputes jsonb,
    parcels jsonb,
    cancellations jsonb,
    returns jsonb,
    partly_sent boolean
);
ALTER TABLE ONLY public.migrations ALTER COLUMN id SET DEFAULT nextval('public.migrations_id_seq'::regclass);
INSERT INTO eventing.answers VALUES
	('GwLXsiE7D9DiSB8qQPa0rM-w98h8AxC5ZgAQdwI4bCU', '6ZUpnU0k_l4cIby5IpdGuESxwYxTpE7UUQC0HnZ9CqE', 201, '{"ETag": "\"1\"", "Location": "/api/orders/01a2cb30-7789-7e72-8e04-b7f92cfcddd2", "Content-Type": "application/json; charset=utf-8"}', '{"id":"01a2cb30-7789-7e72-8e04-b7f92cfcddd2","userId":"ada","amount":"210.00","currency":"EUR","description":"test","items":[],"status":"created","cancelReason":null,"paymentMode":"auto","voucherCode":null,"discount":"0.00","customer":null,"shippingAddress":null,"reference":null,"metadata":null,"shipment":null,"onHold":false,"holdReason":null,"payment":null,"fulfilment":"none","parcels":[],"cancellations":[],"returns":[],"addressVersion":1,"itemsVersion":1,"hasNote":false,"createdAt":"2026-12-31T08:21:20.905Z","updatedAt":"2026-12-31T08:21:20.905Z","version":1}', '2026-12-31 08:21:20.90741+00');
INSERT INTO eventing.answers_secret VALUES
	('586faa4a-01f3-4226-b580-382fb25094ef66842256-2234-4afe-b135-9de6dd4bf7d3');

INSERT INTO eventing.consumers VALUES
	('order', 'order', 'ordermill', '["payment.requested", "payment.confirmed", "payment.declined", "payment.refunded", "payment.refund-failed", "payment.reversed", "payment.disputed", "payment.dispute-closed", "payment.voided", "voucher.issued", "voucher.redeemed", "voucher.rejected", "voucher.released", "voucher.revoked", "voucher.expired"]', '[1000, 10000, 60000]', false, NULL, '2026-12-31 08:21:16.085933+00', 2592000000, 0);


INSERT INTO eventing.event_log OVERRIDING SYSTEM VALUE VALUES
	(1, '2481', 'order', 'order-01a2cb30-6b73-7084-ba4e-4fc27a66c84c', 1, '01a2cb30-6b7c-7eca-bf9f-b39e4d1b4b5d', 'order.created', 2, '01a2cb30-6b73-7084-ba4e-4fc27a66c84c', '2026-12-31 08:21:17.811+00', '{"items": [{"name": "mug", "price": "69.00", "quantity": 3}], "amount": "207.00", "userId": "ada", "currency": "EUR", "discount": "0.00", "description": "test", "paymentMode": "auto", "voucherCode": null}', '{"actor": "ada", "source": "/order", "traceparent": "00-daae1654ef21ee6ca5e26dee169cda02-2e3867806dfe02a4-01", "correlationid": "01a2cb30-6b7b-7c19-a89e-68bf6ec3bf43"}', false, '2026-12-31 08:21:17.832889+00', '2026-12-31 08:18:56.121404+00'),
	(2, '2485', 'order', 'order-01a2cb30-6c87-7c2a-9acb-2ed4d250bfb5', 1, '01a2cb30-6c87-7c1c-bfcf-d451fa34afe6', 'order.created', 2, '01a2cb30-6c87-7c2a-9acb-2ed4d250bfb5', '2026-12-31 08:21:18.087+00', '{"items": [], "amount": "207.00", "userId": "ada", "currency": "EUR", "discount": "0.00", "description": "test", "paymentMode": "auto", "voucherCode": null}', '{"actor": "ada", "source": "/order", "traceparent": "00-e1d477508ddda27474af3a763f508c57-f7bd19ae732d449d-01", "correlationid": "01a2cb30-6c87-777f-9bdb-ff6000e64ab6"}', false, '2026-12-31 08:21:18.089363+00', '2026-12-31 08:18:56.121404+00'),
	(5, '2491', 'order', 'order-01a2cb30-6b73-7084-ba4e-4fc27a66c84c', 2, '01a2cb30-6d1e-76a8-b5a1-149e0795dae4', 'order.confirmed', 1, '01a2cb30-6b73-7084-ba4e-4fc27a66c84c', '2026-12-31 08:21:18.237+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR"}', '{"actor": "order", "source": "/order", "causationid": "01a2cb30-6c58-7dff-8e71-f8ca93d2b5dc", "traceparent": "00-daae1654ef21ee6ca5e26dee169cda02-2e3867806dfe02a4-01", "correlationid": "01a2cb30-6b7b-7c19-a89e-68bf6ec3bf43"}', false, '2026-12-31 08:21:18.3056+00', '2026-12-31 08:18:56.121404+00'),
	(3, '2491', 'order', 'timeline-01a2cb30-6b73-7084-ba4e-4fc27a66c84c', NULL, '01a2cb30-6c58-740a-b287-73b98bc91959', 'payment.requested', 1, '01a2cb30-6b73-7084-ba4e-4fc27a66c84c', '2026-12-31 08:21:18.032+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "expiresAt": null, "paymentMode": "auto"}', '{"actor": "payment", "source": "/payment", "sequence": "0000000001", "causationid": "01a2cb30-6b7c-7eca-bf9f-b39e4d1b4b5d", "traceparent": "00-daae1654ef21ee6ca5e26dee169cda02-2e3867806dfe02a4-01", "correlationid": "01a2cb30-6b7b-7c19-a89e-68bf6ec3bf43"}', true, '2026-12-31 08:21:18.3056+00', '2026-12-31 08:18:56.121404+00'),
	(4, '2491', 'order', 'timeline-01a2cb30-6b73-7084-ba4e-4fc27a66c84c', NULL, '01a2cb30-6c58-7dff-8e71-f8ca93d2b5dc', 'payment.confirmed', 2, '01a2cb30-6b73-7084-ba4e-4fc27a66c84c', '2026-12-31 08:21:18.032+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "decision": {"seed": null, "policy": "description", "reason": "the description starts with \"test\""}, "attemptId": null, "reference": null}', '{"actor": "payment", "source": "/payment", "sequence": "0000000002", "causationid": "01a2cb30-6b7c-7eca-bf9f-b39e4d1b4b5d", "traceparent": "00-daae1654ef21ee6ca5e26dee169cda02-2e3867806dfe02a4-01", "correlationid": "01a2cb30-6b7b-7c19-a89e-68bf6ec3bf43"}', true, '2026-12-31 08:21:18.3056+00', '2026-12-31 08:18:56.121404+00'),
	(8, '2492', 'order', 'order-01a2cb30-6c87-7c2a-9acb-2ed4d250bfb5', 2, '01a2cb30-6de7-7f11-8ea0-9c9360668434', 'order.confirmed', 1, '01a2cb30-6c87-7c2a-9acb-2ed4d250bfb5', '2026-12-31 08:21:18.439+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR"}', '{"actor": "order", "source": "/order", "causationid": "01a2cb30-6d38-7520-95dd-de145773b6ee", "traceparent": "00-e1d477508ddda27474af3a763f508c57-f7bd19ae732d449d-01", "correlationid": "01a2cb30-6c87-777f-9bdb-ff6000e64ab6"}', false, '2026-12-31 08:21:18.458978+00', '2026-12-31 08:18:56.121404+00'),
	(6, '2492', 'order', 'timeline-01a2cb30-6c87-7c2a-9acb-2ed4d250bfb5', NULL, '01a2cb30-6d38-70e7-a6c2-8b2f7fe13b1f', 'payment.requested', 1, '01a2cb30-6c87-7c2a-9acb-2ed4d250bfb5', '2026-12-31 08:21:18.264+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "expiresAt": null, "paymentMode": "auto"}', '{"actor": "payment", "source": "/payment", "sequence": "0000000001", "causationid": "01a2cb30-6c87-7c1c-bfcf-d451fa34afe6", "traceparent": "00-e1d477508ddda27474af3a763f508c57-f7bd19ae732d449d-01", "correlationid": "01a2cb30-6c87-777f-9bdb-ff6000e64ab6"}', true, '2026-12-31 08:21:18.458978+00', '2026-12-31 08:18:56.121404+00'),
	(7, '2492', 'order', 'timeline-01a2cb30-6c87-7c2a-9acb-2ed4d250bfb5', NULL, '01a2cb30-6d38-7520-95dd-de145773b6ee', 'payment.confirmed', 2, '01a2cb30-6c87-7c2a-9acb-2ed4d250bfb5', '2026-12-31 08:21:18.264+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "decision": {"seed": null, "policy": "description", "reason": "the description starts with \"test\""}, "attemptId": null, "reference": null}', '{"actor": "payment", "source": "/payment", "sequence": "0000000002", "causationid": "01a2cb30-6c87-7c1c-bfcf-d451fa34afe6", "traceparent": "00-e1d477508ddda27474af3a763f508c57-f7bd19ae732d449d-01", "correlationid": "01a2cb30-6c87-777f-9bdb-ff6000e64ab6"}', true, '2026-12-31 08:21:18.458978+00', '2026-12-31 08:18:56.121404+00'),
	(9, '2499', 'order', 'order-01a2cb30-6b73-7084-ba4e-4fc27a66c84c', 3, '01a2cb30-6e0a-77f2-9e7a-b7b8cc5ff668', 'order.sent', 1, '01a2cb30-6b73-7084-ba4e-4fc27a66c84c', '2026-12-31 08:21:18.474+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "discount": "0.00"}', '{"actor": "order", "source": "/order", "causationid": "01a2cb30-6d1e-76a8-b5a1-149e0795dae4", "traceparent": "00-daae1654ef21ee6ca5e26dee169cda02-2e3867806dfe02a4-01", "correlationid": "01a2cb30-6b7b-7c19-a89e-68bf6ec3bf43"}', false, '2026-12-31 08:21:18.689187+00', '2026-12-31 08:18:56.121404+00'),
	(10, '2504', 'order', 'order-01a2cb30-6c87-7c2a-9acb-2ed4d250bfb5', 3, '01a2cb30-6f1c-74c8-aa59-e7e05e8e5a03', 'order.sent', 1, '01a2cb30-6c87-7c2a-9acb-2ed4d250bfb5', '2026-12-31 08:21:18.747+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "discount": "0.00"}', '{"actor": "order", "source": "/order", "causationid": "01a2cb30-6de7-7f11-8ea0-9c9360668434", "traceparent": "00-e1d477508ddda27474af3a763f508c57-f7bd19ae732d449d-01", "correlationid": "01a2cb30-6c87-777f-9bdb-ff6000e64ab6"}', false, '2026-12-31 08:21:18.751755+00', '2026-12-31 08:18:56.121404+00'),
	(11, '2512', 'order', 'timeline-01a2cb30-6b73-7084-ba4e-4fc27a66c84c', NULL, '01a2cb30-6f30-7d7c-9483-c896175da6a5', 'voucher.issued', 2, '01a2cb30-6b73-7084-ba4e-4fc27a66c84c', '2026-12-31 08:21:18.767+00', '{"code": "NGY7-MJJG-8B7A", "amount": "5.00", "locked": true, "userId": "ada", "currency": "EUR", "expiresAt": "2027-03-31T08:21:18.767Z"}', '{"actor": "voucher", "source": "/voucher", "sequence": "0000000001", "causationid": "01a2cb30-6e0a-77f2-9e7a-b7b8cc5ff668", "traceparent": "00-daae1654ef21ee6ca5e26dee169cda02-2e3867806dfe02a4-01", "correlationid": "01a2cb30-6b7b-7c19-a89e-68bf6ec3bf43"}', true, '2026-12-31 08:21:18.851101+00', '2026-12-31 08:18:56.121404+00'),
	(12, '2516', 'order', 'timeline-01a2cb30-6c87-7c2a-9acb-2ed4d250bfb5', NULL, '01a2cb30-6f68-7849-a286-0a9f4abf0fcb', 'voucher.issued', 2, '01a2cb30-6c87-7c2a-9acb-2ed4d250bfb5', '2026-12-31 08:21:18.823+00', '{"code": "F39Q-T4BY-CMHX", "amount": "5.00", "locked": true, "userId": "ada", "currency": "EUR", "expiresAt": "2027-03-31T08:21:18.823Z"}', '{"actor": "voucher", "source": "/voucher", "sequence": "0000000001", "causationid": "01a2cb30-6f1c-74c8-aa59-e7e05e8e5a03", "traceparent": "00-e1d477508ddda27474af3a763f508c57-f7bd19ae732d449d-01", "correlationid": "01a2cb30-6c87-777f-9bdb-ff6000e64ab6"}', true, '2026-12-31 08:21:18.871432+00', '2026-12-31 08:18:56.121404+00'),
	(13, '2521', 'order', 'order-01a2cb30-6b73-7084-ba4e-4fc27a66c84c', 4, '01a2cb30-6ff0-7fea-aaf2-f07a170a76f6', 'order.delivered', 1, '01a2cb30-6b73-7084-ba4e-4fc27a66c84c', '2026-12-31 08:21:18.959+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR"}', '{"actor": "order", "source": "/order", "causationid": "01a2cb30-6e0a-77f2-9e7a-b7b8cc5ff668", "traceparent": "00-daae1654ef21ee6ca5e26dee169cda02-2e3867806dfe02a4-01", "correlationid": "01a2cb30-6b7b-7c19-a89e-68bf6ec3bf43"}', false, '2026-12-31 08:21:18.970658+00', '2026-12-31 08:18:56.121404+00'),
	(14, '2521', 'order', 'order-01a2cb30-6c87-7c2a-9acb-2ed4d250bfb5', 4, '01a2cb30-6ff0-7899-9a5a-b0d015b0fb41', 'order.delivered', 1, '01a2cb30-6c87-7c2a-9acb-2ed4d250bfb5', '2026-12-31 08:21:18.959+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR"}', '{"actor": "order", "source": "/order", "causationid": "01a2cb30-6f1c-74c8-aa59-e7e05e8e5a03", "traceparent": "00-e1d477508ddda27474af3a763f508c57-f7bd19ae732d449d-01", "correlationid": "01a2cb30-6c87-777f-9bdb-ff6000e64ab6"}', false, '2026-12-31 08:21:18.970658+00', '2026-12-31 08:18:56.121404+00'),
	(15, '2527', 'order', 'order-01a2cb30-7072-7999-af42-88999098ecd5', 1, '01a2cb30-7072-7aac-a5fe-54e674f029e1', 'order.created', 2, '01a2cb30-7072-7999-af42-88999098ecd5', '2026-12-31 08:21:19.09+00', '{"items": [], "amount": "207.00", "userId": "ada", "currency": "EUR", "discount": "0.00", "description": "test", "paymentMode": "auto", "voucherCode": null}', '{"actor": "ada", "source": "/order", "traceparent": "00-c809ca45610826c508b7e5302f10a5f4-6dfb5569cc295a47-01", "correlationid": "01a2cb30-7072-74f2-ad1c-80052819593a"}', false, '2026-12-31 08:21:19.091702+00', '2026-12-31 08:18:56.121404+00'),
	(16, '2530', 'order', 'order-01a2cb30-7090-7fcb-a46f-bebbf497300b', 1, '01a2cb30-7090-7d5d-bfba-a89a5e6c1b20', 'order.created', 2, '01a2cb30-7090-7fcb-a46f-bebbf497300b', '2026-12-31 08:21:19.12+00', '{"items": [], "amount": "207.00", "userId": "ada", "currency": "EUR", "discount": "0.00", "description": "test", "paymentMode": "manual", "voucherCode": null}', '{"actor": "ada", "source": "/order", "traceparent": "00-625debbafd27b2cd63dcbaa5696ba184-67aa393306fbbad5-01", "correlationid": "01a2cb30-7090-7b50-bb02-8ff3d7cee0f7"}', false, '2026-12-31 08:21:19.122833+00', '2026-12-31 08:18:56.121404+00'),
	(20, '2536', 'order', 'order-01a2cb30-7072-7999-af42-88999098ecd5', 2, '01a2cb30-70af-7c67-afc4-e7e290aa184e', 'order.confirmed', 1, '01a2cb30-7072-7999-af42-88999098ecd5', '2026-12-31 08:21:19.151+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR"}', '{"actor": "order", "source": "/order", "causationid": "01a2cb30-708c-7a2a-8fdf-49d7d3fb00ef", "traceparent": "00-c809ca45610826c508b7e5302f10a5f4-6dfb5569cc295a47-01", "correlationid": "01a2cb30-7072-74f2-ad1c-80052819593a"}', false, '2026-12-31 08:21:19.155654+00', '2026-12-31 08:18:56.121404+00'),
	(17, '2536', 'order', 'order-01a2cb30-70ae-7308-9010-4951f0fc2023', 1, '01a2cb30-70ae-7f71-af93-8f2538ac8813', 'order.created', 2, '01a2cb30-70ae-7308-9010-4951f0fc2023', '2026-12-31 08:21:19.15+00', '{"items": [], "amount": "209.00", "userId": "ada", "currency": "EUR", "discount": "0.00", "description": "test", "paymentMode": "auto", "voucherCode": null}', '{"actor": "ada", "source": "/order", "traceparent": "00-a77e80cace18d7786132fe295d340f5c-5fca1a75cd7ac2fc-01", "correlationid": "01a2cb30-70ae-701e-8d10-1465052609b2"}', false, '2026-12-31 08:21:19.155654+00', '2026-12-31 08:18:56.121404+00'),
	(18, '2536', 'order', 'timeline-01a2cb30-7072-7999-af42-88999098ecd5', NULL, '01a2cb30-708c-71bd-ad74-f5f37fb6e2c3', 'payment.requested', 1, '01a2cb30-7072-7999-af42-88999098ecd5', '2026-12-31 08:21:19.116+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "expiresAt": null, "paymentMode": "auto"}', '{"actor": "payment", "source": "/payment", "sequence": "0000000001", "causationid": "01a2cb30-7072-7aac-a5fe-54e674f029e1", "traceparent": "00-c809ca45610826c508b7e5302f10a5f4-6dfb5569cc295a47-01", "correlationid": "01a2cb30-7072-74f2-ad1c-80052819593a"}', true, '2026-12-31 08:21:19.155654+00', '2026-12-31 08:18:56.121404+00'),
	(19, '2536', 'order', 'timeline-01a2cb30-7072-7999-af42-88999098ecd5', NULL, '01a2cb30-708c-7a2a-8fdf-49d7d3fb00ef', 'payment.confirmed', 2, '01a2cb30-7072-7999-af42-88999098ecd5', '2026-12-31 08:21:19.116+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "decision": {"seed": null, "policy": "description", "reason": "the description starts with \"test\""}, "attemptId": null, "reference": null}', '{"actor": "payment", "source": "/payment", "sequence": "0000000002", "causationid": "01a2cb30-7072-7aac-a5fe-54e674f029e1", "traceparent": "00-c809ca45610826c508b7e5302f10a5f4-6dfb5569cc295a47-01", "correlationid": "01a2cb30-7072-74f2-ad1c-80052819593a"}', true, '2026-12-31 08:21:19.155654+00', '2026-12-31 08:18:56.121404+00'),
	(23, '2552', 'order', 'timeline-01a2cb30-7072-7999-af42-88999098ecd5', NULL, '01a2cb30-717b-78ae-9c58-fdf493d440dc', 'voucher.issued', 2, '01a2cb30-7072-7999-af42-88999098ecd5', '2026-12-31 08:21:19.355+00', '{"code": "CMXC-XGEH-3DRF", "amount": "5.00", "locked": true, "userId": "ada", "currency": "EUR", "expiresAt": "2027-03-31T08:21:19.355Z"}', '{"actor": "voucher", "source": "/voucher", "sequence": "0000000001", "causationid": "01a2cb30-70eb-733e-bfdb-41ca4c309e42", "traceparent": "00-c809ca45610826c508b7e5302f10a5f4-6dfb5569cc295a47-01", "correlationid": "01a2cb30-7072-74f2-ad1c-80052819593a"}', true, '2026-12-31 08:21:19.487654+00', '2026-12-31 08:18:56.121404+00'),
	(21, '2539', 'order', 'timeline-01a2cb30-7090-7fcb-a46f-bebbf497300b', NULL, '01a2cb30-70b1-73ce-ab76-e74b62ad3baf', 'payment.requested', 1, '01a2cb30-7090-7fcb-a46f-bebbf497300b', '2026-12-31 08:21:19.153+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "expiresAt": "2027-01-01T08:21:19.153Z", "paymentMode": "manual"}', '{"actor": "payment", "source": "/payment", "sequence": "0000000001", "causationid": "01a2cb30-7090-7d5d-bfba-a89a5e6c1b20", "traceparent": "00-625debbafd27b2cd63dcbaa5696ba184-67aa393306fbbad5-01", "correlationid": "01a2cb30-7090-7b50-bb02-8ff3d7cee0f7"}', true, '2026-12-31 08:21:19.202784+00', '2026-12-31 08:18:56.121404+00'),
	(22, '2542', 'order', 'order-01a2cb30-7072-7999-af42-88999098ecd5', 3, '01a2cb30-70eb-733e-bfdb-41ca4c309e42', 'order.sent', 1, '01a2cb30-7072-7999-af42-88999098ecd5', '2026-12-31 08:21:19.211+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "discount": "0.00"}', '{"actor": "order", "source": "/order", "causationid": "01a2cb30-70af-7c67-afc4-e7e290aa184e", "traceparent": "00-c809ca45610826c508b7e5302f10a5f4-6dfb5569cc295a47-01", "correlationid": "01a2cb30-7072-74f2-ad1c-80052819593a"}', false, '2026-12-31 08:21:19.248975+00', '2026-12-31 08:18:56.121404+00'),
	(24, '2556', 'order', 'order-01a2cb30-7288-7686-bbaa-b522c4c3a0a6', 1, '01a2cb30-728d-7d25-8a9f-760bd7593aa6', 'order.created', 2, '01a2cb30-7288-7686-bbaa-b522c4c3a0a6', '2026-12-31 08:21:19.624+00', '{"items": [], "amount": "208.00", "userId": "ada", "currency": "EUR", "discount": "0.00", "description": "test", "paymentMode": "auto", "voucherCode": null}', '{"actor": "ada", "source": "/order", "traceparent": "00-0fbded952f8507668c726c82ff7ba302-bf9020885c76dc05-01", "correlationid": "01a2cb30-728c-7cbf-b66b-f3f05ffe38c6"}', false, '2026-12-31 08:21:19.62964+00', '2026-12-31 08:18:56.121404+00'),
	(25, '2568', 'order', 'order-01a2cb30-7789-7e72-8e04-b7f92cfcddd2', 1, '01a2cb30-778a-744e-bc54-43162cd1e997', 'order.created', 2, '01a2cb30-7789-7e72-8e04-b7f92cfcddd2', '2026-12-31 08:21:20.905+00', '{"items": [], "amount": "210.00", "userId": "ada", "currency": "EUR", "discount": "0.00", "description": "test", "paymentMode": "auto", "voucherCode": null}', '{"actor": "ada", "source": "/order", "traceparent": "00-224c5edf56155623bbb496d6d51e14fa-cd55e3547183a629-01", "correlationid": "01a2cb30-778a-70ce-9e54-d8e6dacfaaa0"}', false, '2026-12-31 08:21:20.90741+00', '2026-12-31 08:18:56.121404+00');
INSERT INTO eventing.fired_timers VALUES
	('01a2cb30-6b73-7084-ba4e-4fc27a66c84c', '01a2cb30-6d1f-75c5-9d90-6c71c46fdba8', 'order', 'dispatch-01a2cb30-6b73-7084-ba4e-4fc27a66c84c', 'order.dispatch-due', '2026-12-31 08:21:18.689187+00'),
	('01a2cb30-6c87-7c2a-9acb-2ed4d250bfb5', '01a2cb30-6de7-7248-903d-dcedbab557db', 'order', 'dispatch-01a2cb30-6c87-7c2a-9acb-2ed4d250bfb5', 'order.dispatch-due', '2026-12-31 08:21:18.751755+00'),
	('01a2cb30-6b73-7084-ba4e-4fc27a66c84c', '01a2cb30-6e0a-7542-8639-26378a3dc8d5', 'order', 'delivery-01a2cb30-6b73-7084-ba4e-4fc27a66c84c', 'order.delivery-due', '2026-12-31 08:21:18.970658+00'),
	('01a2cb30-6c87-7c2a-9acb-2ed4d250bfb5', '01a2cb30-6f1c-7050-81ea-bd1d3cd925f9', 'order', 'delivery-01a2cb30-6c87-7c2a-9acb-2ed4d250bfb5', 'order.delivery-due', '2026-12-31 08:21:18.970658+00'),
	('01a2cb30-7072-7999-af42-88999098ecd5', '01a2cb30-70af-7ce5-bf01-7a2f119a5ea6', 'order', 'dispatch-01a2cb30-7072-7999-af42-88999098ecd5', 'order.dispatch-due', '2026-12-31 08:21:19.248975+00');


INSERT INTO eventing.inbox VALUES
	('/payment', '01a2cb30-6c58-740a-b287-73b98bc91959', 'order', '2026-12-31 08:21:18.3056+00', '2026-12-31 08:21:18.032+00', 1),
	('/payment', '01a2cb30-6c58-7dff-8e71-f8ca93d2b5dc', 'order', '2026-12-31 08:21:18.3056+00', '2026-12-31 08:21:18.032+00', 1),
	('/payment', '01a2cb30-6d38-70e7-a6c2-8b2f7fe13b1f', 'order', '2026-12-31 08:21:18.458978+00', '2026-12-31 08:21:18.264+00', 1),
	('/payment', '01a2cb30-6d38-7520-95dd-de145773b6ee', 'order', '2026-12-31 08:21:18.458978+00', '2026-12-31 08:21:18.264+00', 1),
	('/voucher', '01a2cb30-6f30-7d7c-9483-c896175da6a5', 'order', '2026-12-31 08:21:18.851101+00', '2026-12-31 08:21:18.767+00', 1),
	('/voucher', '01a2cb30-6f68-7849-a286-0a9f4abf0fcb', 'order', '2026-12-31 08:21:18.871432+00', '2026-12-31 08:21:18.823+00', 1),
	('/payment', '01a2cb30-708c-71bd-ad74-f5f37fb6e2c3', 'order', '2026-12-31 08:21:19.155654+00', '2026-12-31 08:21:19.116+00', 1),
	('/payment', '01a2cb30-708c-7a2a-8fdf-49d7d3fb00ef', 'order', '2026-12-31 08:21:19.155654+00', '2026-12-31 08:21:19.116+00', 1),
	('/payment', '01a2cb30-70b1-73ce-ab76-e74b62ad3baf', 'order', '2026-12-31 08:21:19.202784+00', '2026-12-31 08:21:19.153+00', 1),
	('/voucher', '01a2cb30-717b-78ae-9c58-fdf493d440dc', 'order', '2026-12-31 08:21:19.487654+00', '2026-12-31 08:21:19.355+00', 1);
INSERT INTO eventing.instances VALUES
	('b41c230a-ac0a-494c-8867-db67a8055486 pid:[4026531836] 16826 5338e0a5-1fc3-4d5b-a8e8-ddea716f234d', 'order', 'ordermill', '5eb88178-c326-4504-8520-1629656721e4', 'own', '{"order": ["payment.requested", "payment.confirmed", "payment.declined", "payment.refunded", "payment.refund-failed", "payment.reversed", "payment.disputed", "payment.dispute-closed", "payment.voided", "voucher.issued", "voucher.redeemed", "voucher.rejected", "voucher.released", "voucher.revoked", "voucher.expired"]}', '{"order": []}', '2026-12-31 08:21:16.676415+00', '2026-12-31 08:21:16.676415+00', '[]');












INSERT INTO eventing.relays VALUES
	('order', '2553:2553:', '2553:2553:', 0, 'b41c230a-ac0a-494c-8867-db67a8055486 pid:[4026531836] 16826 5338e0a5-1fc3-4d5b-a8e8-ddea716f234d', '2026-12-31 08:21:24.612949+00', '{"last": {"newest": "23", "origin": "2026-12-31T08:18:56.121404Z", "snapshot": "2553:2553:"}, "next": {"newest": "23", "origin": "2026-12-31T08:18:56.121404Z", "snapshot": "2553:2553:"}}');



INSERT INTO eventing.samples VALUES
	('order', '2026-12-31 08:21:15+00', 'order', 0, 0, 0, 0, 0, 0);

INSERT INTO eventing.schema_versions VALUES
	(1, '2026-12-31 08:21:14.684317+00', '2026-12-31 08:18:56.121404+00'),
	(2, '2026-12-31 08:21:14.684317+00', '2026-12-31 08:18:56.121404+00'),
	(3, '2026-12-31 08:21:14.684317+00', '2026-12-31 08:18:56.121404+00'),
	(4, '2026-12-31 08:21:14.684317+00', '2026-12-31 08:18:56.121404+00'),
	(5, '2026-12-31 08:21:14.684317+00', '2026-12-31 08:18:56.121404+00'),
	(6, '2026-12-31 08:21:14.684317+00', '2026-12-31 08:18:56.121404+00');
INSERT INTO eventing.streams VALUES
	('order', 'order', 'orders'),
	('timeline', NULL, NULL),
	('recorded', NULL, NULL),
	('notes', NULL, NULL);
INSERT INTO eventing.timers VALUES
	('delivery-01a2cb30-7072-7999-af42-88999098ecd5', 'order', '01a2cb30-70eb-7c07-823e-1ebefeb87023', '2026-12-31 09:21:19.211+00', 'order.delivery-due', '01a2cb30-7072-7999-af42-88999098ecd5', NULL, '{"causationid": "01a2cb30-70eb-733e-bfdb-41ca4c309e42", "traceparent": "00-c809ca45610826c508b7e5302f10a5f4-6dfb5569cc295a47-01", "correlationid": "01a2cb30-7072-74f2-ad1c-80052819593a"}', NULL, 0, NULL, NULL);

INSERT INTO public.migrations VALUES
	(1, 1764000000020, 'ServiceTables1764000000020'),
	(2, 1764000000021, 'Streams1764000000021'),
	(3, 1764000000022, 'ResponsesByTime1764000000022'),
	(4, 1764000000023, 'RebuildOrigin1764000000023'),
	(5, 1764000100000, 'Orders1764000100000'),
	(6, 1764000100001, 'OrdersOfEveryone1764000100001'),
	(7, 1764000100002, 'OrderDetails1764000100002'),
	(8, 1764000100003, 'OrderKeys1764000100003'),
	(9, 1764000100004, 'KeysOfStoredOrders1764000100004'),
	(10, 1764000100005, 'LostDisputes1764000100005'),
	(11, 1764000100006, 'Parcels1764000100006');
INSERT INTO public.order_changes OVERRIDING SYSTEM VALUE VALUES
	(16, '01a2cb30-7789-7e72-8e04-b7f92cfcddd2');
INSERT INTO public.order_keys VALUES
	('01a2cb30-6b73-7084-ba4e-4fc27a66c84c', '', 'delivered confirmed', '2026-12-31 08:21:17.811+00'),
	('01a2cb30-6c87-7c2a-9acb-2ed4d250bfb5', '', 'delivered confirmed', '2026-12-31 08:21:18.087+00'),
	('01a2cb30-7072-7999-af42-88999098ecd5', '', 'sent confirmed', '2026-12-31 08:21:19.09+00'),
	('01a2cb30-7090-7fcb-a46f-bebbf497300b', '', 'created pending', '2026-12-31 08:21:19.12+00'),
	('01a2cb30-70ae-7308-9010-4951f0fc2023', '', 'created none', '2026-12-31 08:21:19.15+00'),
	('01a2cb30-7288-7686-bbaa-b522c4c3a0a6', '', 'created none', '2026-12-31 08:21:19.624+00');
INSERT INTO public.order_keys_turn VALUES
	(true, 2);
INSERT INTO public.orders VALUES
	('01a2cb30-6b73-7084-ba4e-4fc27a66c84c', 'ada', 207.00, 'EUR', 'test', '[{"name": "mug", "price": "69.00", "quantity": 3}]', 'delivered', NULL, 'auto', NULL, 0.00, '2026-12-31 08:21:17.811+00', '2026-12-31 08:21:18.959+00', 4, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('01a2cb30-6c87-7c2a-9acb-2ed4d250bfb5', 'ada', 207.00, 'EUR', 'test', '[]', 'delivered', NULL, 'auto', NULL, 0.00, '2026-12-31 08:21:18.087+00', '2026-12-31 08:21:18.959+00', 4, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('01a2cb30-7090-7fcb-a46f-bebbf497300b', 'ada', 207.00, 'EUR', 'test', '[]', 'created', NULL, 'manual', NULL, 0.00, '2026-12-31 08:21:19.12+00', '2026-12-31 08:21:19.12+00', 1, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('01a2cb30-70ae-7308-9010-4951f0fc2023', 'ada', 209.00, 'EUR', 'test', '[]', 'created', NULL, 'auto', NULL, 0.00, '2026-12-31 08:21:19.15+00', '2026-12-31 08:21:19.15+00', 1, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('01a2cb30-7072-7999-af42-88999098ecd5', 'ada', 207.00, 'EUR', 'test', '[]', 'sent', NULL, 'auto', NULL, 0.00, '2026-12-31 08:21:19.09+00', '2026-12-31 08:21:19.211+00', 3, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('01a2cb30-7288-7686-bbaa-b522c4c3a0a6', 'ada', 208.00, 'EUR', 'test', '[]', 'created', NULL, 'auto', NULL, 0.00, '2026-12-31 08:21:19.624+00', '2026-12-31 08:21:19.624+00', 1, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('01a2cb30-7789-7e72-8e04-b7f92cfcddd2', 'ada', 210.00, 'EUR', 'test', '[]', 'created', NULL, 'auto', NULL, 0.00, '2026-12-31 08:21:20.905+00', '2026-12-31 08:21:20.905+00', 1, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
SELECT pg_catalog.setval('eventing.dead_letters_id_seq', 1, false);
SELECT pg_catalog.setval('eventing.event_log_position_seq', 25, true);
SELECT pg_catalog.setval('eventing.saga_events_position_seq', 1, false);
SELECT pg_catalog.setval('public.migrations_id_seq', 11, true);
SELECT pg_catalog.setval('public.order_changes_position_seq', 16, true);
ALTER TABLE ONLY eventing.answers
    ADD CONSTRAINT answers_pkey PRIMARY KEY (id);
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
ALTER TABLE ONLY eventing.lag_samples
    ADD CONSTRAINT lag_samples_pkey PRIMARY KEY (at);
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
ALTER TABLE ONLY eventing.rebuilds
    ADD CONSTRAINT rebuilds_pkey PRIMARY KEY (projection);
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
ALTER TABLE ONLY eventing.streams
    ADD CONSTRAINT streams_pkey PRIMARY KEY (category);
ALTER TABLE ONLY eventing.streams
    ADD CONSTRAINT streams_projection_key UNIQUE (projection);
ALTER TABLE ONLY eventing.timers
    ADD CONSTRAINT timers_key PRIMARY KEY (key, service);
ALTER TABLE ONLY eventing.tries
    ADD CONSTRAINT tries_body PRIMARY KEY (body_hash, service);
ALTER TABLE ONLY public.migrations
    ADD CONSTRAINT "PK_8c82d7f526340ab734260ea46be" PRIMARY KEY (id);
ALTER TABLE ONLY public.order_changes
    ADD CONSTRAINT order_changes_pkey PRIMARY KEY ("position");
ALTER TABLE ONLY public.order_keys
    ADD CONSTRAINT order_keys_pkey PRIMARY KEY (id, key);
ALTER TABLE ONLY public.order_keys_turn
    ADD CONSTRAINT order_keys_turn_pkey PRIMARY KEY (only_row);
ALTER TABLE ONLY public.orders
    ADD CONSTRAINT orders_pkey PRIMARY KEY (id);
CREATE INDEX answers_answered_at ON eventing.answers USING btree (answered_at);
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
CREATE INDEX order_keys_in_order ON public.order_keys USING btree (key, state, created_at, id);
CREATE INDEX orders_by_email ON public.orders USING btree (search_email text_pattern_ops) WHERE (search_email IS NOT NULL);
CREATE INDEX orders_by_name ON public.orders USING btree (search_name text_pattern_ops) WHERE (search_name IS NOT NULL);
CREATE INDEX orders_by_number ON public.orders USING btree ("right"((id)::text, 8), created_at DESC, id DESC);
CREATE INDEX orders_by_reference ON public.orders USING btree (search_reference text_pattern_ops) WHERE (search_reference IS NOT NULL);
CREATE INDEX orders_by_status ON public.orders USING btree (status, created_at DESC, id DESC);
CREATE INDEX orders_by_time ON public.orders USING btree (created_at DESC, id DESC);
CREATE INDEX orders_of_user ON public.orders USING btree (user_id, created_at DESC, id DESC);
CREATE INDEX orders_partly_sent ON public.orders USING btree (created_at DESC, id DESC) WHERE partly_sent;
CREATE TRIGGER check_positions BEFORE INSERT ON eventing.event_log FOR EACH STATEMENT WHEN ((current_setting('eventing.positions'::text, true) IS DISTINCT FROM 'checked'::text)) EXECUTE FUNCTION eventing.check_positions();
CREATE TRIGGER keep_refused BEFORE DELETE ON eventing.event_log FOR EACH ROW EXECUTE FUNCTION eventing.keep_refused();
CREATE TRIGGER order_changes_on_insert AFTER INSERT ON eventing.event_log REFERENCING NEW TABLE AS written FOR EACH STATEMENT EXECUTE FUNCTION public.note_order_changes();
CREATE TRIGGER order_changes_on_update AFTER UPDATE ON eventing.event_log REFERENCING NEW TABLE AS written FOR EACH STATEMENT EXECUTE FUNCTION public.note_order_changes();
ALTER TABLE ONLY eventing.saga_events
    ADD CONSTRAINT saga_events_consumer_subject_fkey FOREIGN KEY (consumer, subject) REFERENCES eventing.sagas(consumer, subject) ON DELETE CASCADE;
\connect ordermill_payment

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
CREATE TABLE eventing.answers (
    id text NOT NULL,
    fingerprint text NOT NULL,
    status integer NOT NULL,
    headers jsonb NOT NULL,
    body text NOT NULL,
    answered_at timestamp with time zone DEFAULT now() NOT NULL
);
CREATE TABLE eventing.answers_secret (
    secret text
);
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
    service text DEFAULT 'payment'::text NOT NULL,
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
    service text DEFAULT 'payment'::text NOT NULL,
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
CREATE TABLE eventing.lag_samples (
    at timestamp with time zone NOT NULL,
    pending integer NOT NULL,
    lag_seconds double precision NOT NULL,
    waiting integer,
    failed integer DEFAULT 0 NOT NULL,
    dead_letters integer DEFAULT 0 NOT NULL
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
CREATE TABLE eventing.rebuilds (
    projection text NOT NULL,
    id uuid NOT NULL,
    status text NOT NULL,
    requested_by text NOT NULL,
    requested_at timestamp with time zone DEFAULT now() NOT NULL,
    started_at timestamp with time zone,
    finished_at timestamp with time zone,
    built_to text DEFAULT ''::text NOT NULL,
    followed pg_snapshot,
    events_read bigint DEFAULT 0 NOT NULL,
    events_total bigint DEFAULT 0 NOT NULL,
    streams bigint DEFAULT 0 NOT NULL,
    working_ms bigint DEFAULT 0 NOT NULL,
    error text,
    origin timestamp with time zone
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
CREATE TABLE eventing.streams (
    category text NOT NULL,
    projection text,
    view text
);
CREATE TABLE eventing.timers (
    key text NOT NULL,
    service text DEFAULT 'payment'::text NOT NULL,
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
    service text DEFAULT 'payment'::text NOT NULL,
    tries integer NOT NULL,
    last_at timestamp with time zone DEFAULT now() NOT NULL
);
CREATE SEQUENCE public.attempts
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1;
CREATE TABLE public.gateway_refusals (
    request text NOT NULL,
    status integer NOT NULL,
    refused_at timestamp with time zone DEFAULT now() NOT NULL
);
CREATE TABLE public.migrations (
    id integer NOT NULL,
    "timestamp" bigint NOT NULL,
    name character varying NOT NULL
);
CREATE SEQUENCE public.migrations_id_seq
    AS integer
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1;
ALTER SEQUENCE public.migrations_id_seq OWNED BY public.migrations.id;
CREATE TABLE public.payments (
    order_id uuid NOT NULL,
    user_id text NOT NULL,
    amount numeric NOT NULL,
    currency text NOT NULL,
    status text NOT NULL,
    reason text,
    policy text,
    attempts jsonb NOT NULL,
    refunds jsonb NOT NULL,
    created_at timestamp(3) with time zone NOT NULL,
    updated_at timestamp(3) with time zone NOT NULL,
    version integer NOT NULL,
    disputes jsonb DEFAULT '[]'::jsonb NOT NULL,
    waived numeric
);
CREATE TABLE public.refund_notes (
    order_id uuid NOT NULL,
    refund_id text NOT NULL,
    note text NOT NULL,
    noted_by text NOT NULL
);
CREATE TABLE public.simulated_charges (
    attempt_id text NOT NULL,
    order_id uuid NOT NULL,
    amount numeric NOT NULL,
    currency text NOT NULL,
    reference text,
    code text,
    booked_at timestamp with time zone DEFAULT now() NOT NULL
);
CREATE TABLE public.simulated_checkouts (
    id text NOT NULL,
    order_id uuid NOT NULL,
    amount numeric NOT NULL,
    currency text NOT NULL,
    return_url text NOT NULL,
    expires_at timestamp with time zone NOT NULL,
    reference text
);
CREATE TABLE public.simulated_refunds (
    refund_id text NOT NULL,
    reference text NOT NULL,
    amount numeric NOT NULL,
    currency text NOT NULL,
    tries integer NOT NULL,
    booked_at timestamp with time zone DEFAULT now() NOT NULL
);
ALTER TABLE ONLY public.migrations ALTER COLUMN id SET DEFAULT nextval('public.migrations_id_seq'::regclass);

INSERT INTO eventing.answers_secret VALUES
	('5df0b31d-43d6-40e4-9314-159f2b67a586ce546e38-a3a5-44fc-bfe1-ad1794049c37');

INSERT INTO eventing.consumers VALUES
	('payment', 'payment', 'ordermill', '["order.created", "order.discounted", "order.cancelled", "order.items-cancelled", "order.return-received", "payment.refunded"]', '[1000, 10000, 60000]', false, NULL, '2026-12-31 08:21:15.918663+00', 2592000000, 0);
INSERT INTO eventing.dead_letters OVERRIDING SYSTEM VALUE VALUES
	(1, '636db173-7006-46c3-9c43-5b68e3ccc614', 'payment', '{"specversion":"1.0","id":"01a2cb30-70ae-7f71-af93-8f2538ac8813","source":"/order","type":"order.created","subject":"01a2cb30-70ae-7308-9010-4951f0fc2023","time":"2026-12-31T08:21:19.150Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/order.created/v2","data":{"items":[],"amount":"209.00","userId":"ada","currency":"EUR","discount":"0.00","description":"test","paymentMode":"auto","voucherCode":null},"correlationid":"01a2cb30-70ae-701e-8d10-1465052609b2","sequence":"0000000001","actor":"ada","traceparent":"00-a77e80cace18d7786132fe295d340f5c-5fca1a75cd7ac2fc-01"}', 'order.created', '01a2cb30-70ae-7308-9010-4951f0fc2023', '01a2cb30-70ae-7f71-af93-8f2538ac8813', 'rejected', 'DomainError: text with characters that cannot be stored', 'DomainError: text with characters that cannot be stored
    at translateError (file:///.artifacts/release-7yUJJC/packages/eventing/dist/src/event-sourcing/database-errors.js:28:16)
    at Database.query (file:///.artifacts/release-7yUJJC/packages/eventing/dist/src/event-sourcing/database.js:82:28)
    at process.processTicksAndRejections (node:internal/process/task_queues:95:5)
    at async Committer.write (file:///.artifacts/release-7yUJJC/packages/eventing/dist/src/event-sourcing/transaction.js:86:13)
    at async Committer.work (file:///.artifacts/release-7yUJJC/packages/eventing/dist/src/event-sourcing/transaction.js:81:13)
caused by error: character_not_in_repertoire
    at /node_modules/pg/lib/client.js:694:17
    at process.processTicksAndRejections (node:internal/process/task_queues:95:5)
    at async Database.query (file:///.artifacts/release-7yUJJC/packages/eventing/dist/src/event-sourcing/database.js:77:21)
    at async Committer.write (file:///.artifacts/release-7yUJJC/packages/eventing/dist/src/event-sourcing/transaction.js:86:13)
    at async Committer.work (file:///.artifacts/release-7yUJJC/packages/eventing/dist/src/event-sourcing/transaction.js:81:13)', 1, '2026-12-31 08:21:19.315+00', '2026-12-31 08:21:19.335865+00', '{"envelope":{"exchange":"ordermill.events","routingKey":"order.created","properties":{"persistent":true,"contentType":"application/cloudevents+json","messageId":"01a2cb30-70ae-7f71-af93-8f2538ac8813","type":"order.created","correlationId":"01a2cb30-70ae-701e-8d10-1465052609b2","timestamp":1798705279}}}');

INSERT INTO eventing.event_log OVERRIDING SYSTEM VALUE VALUES
	(1, '2484', 'payment', 'payment-01a2cb30-6b73-7084-ba4e-4fc27a66c84c', 1, '01a2cb30-6c58-740a-b287-73b98bc91959', 'payment.requested', 1, '01a2cb30-6b73-7084-ba4e-4fc27a66c84c', '2026-12-31 08:21:18.032+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "expiresAt": null, "paymentMode": "auto"}', '{"actor": "payment", "source": "/payment", "causationid": "01a2cb30-6b7c-7eca-bf9f-b39e4d1b4b5d", "traceparent": "00-daae1654ef21ee6ca5e26dee169cda02-2e3867806dfe02a4-01", "correlationid": "01a2cb30-6b7b-7c19-a89e-68bf6ec3bf43"}', false, '2026-12-31 08:21:18.064596+00', '2026-12-31 08:18:56.121404+00'),
	(2, '2484', 'payment', 'payment-01a2cb30-6b73-7084-ba4e-4fc27a66c84c', 2, '01a2cb30-6c58-7dff-8e71-f8ca93d2b5dc', 'payment.confirmed', 2, '01a2cb30-6b73-7084-ba4e-4fc27a66c84c', '2026-12-31 08:21:18.032+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "decision": {"seed": null, "policy": "description", "reason": "the description starts with \"test\""}, "attemptId": null, "reference": null}', '{"actor": "payment", "source": "/payment", "causationid": "01a2cb30-6b7c-7eca-bf9f-b39e4d1b4b5d", "traceparent": "00-daae1654ef21ee6ca5e26dee169cda02-2e3867806dfe02a4-01", "correlationid": "01a2cb30-6b7b-7c19-a89e-68bf6ec3bf43"}', false, '2026-12-31 08:21:18.064596+00', '2026-12-31 08:18:56.121404+00'),
	(3, '2490', 'payment', 'payment-01a2cb30-6c87-7c2a-9acb-2ed4d250bfb5', 1, '01a2cb30-6d38-70e7-a6c2-8b2f7fe13b1f', 'payment.requested', 1, '01a2cb30-6c87-7c2a-9acb-2ed4d250bfb5', '2026-12-31 08:21:18.264+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "expiresAt": null, "paymentMode": "auto"}', '{"actor": "payment", "source": "/payment", "causationid": "01a2cb30-6c87-7c1c-bfcf-d451fa34afe6", "traceparent": "00-e1d477508ddda27474af3a763f508c57-f7bd19ae732d449d-01", "correlationid": "01a2cb30-6c87-777f-9bdb-ff6000e64ab6"}', false, '2026-12-31 08:21:18.314411+00', '2026-12-31 08:18:56.121404+00'),
	(4, '2490', 'payment', 'payment-01a2cb30-6c87-7c2a-9acb-2ed4d250bfb5', 2, '01a2cb30-6d38-7520-95dd-de145773b6ee', 'payment.confirmed', 2, '01a2cb30-6c87-7c2a-9acb-2ed4d250bfb5', '2026-12-31 08:21:18.264+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "decision": {"seed": null, "policy": "description", "reason": "the description starts with \"test\""}, "attemptId": null, "reference": null}', '{"actor": "payment", "source": "/payment", "causationid": "01a2cb30-6c87-7c1c-bfcf-d451fa34afe6", "traceparent": "00-e1d477508ddda27474af3a763f508c57-f7bd19ae732d449d-01", "correlationid": "01a2cb30-6c87-777f-9bdb-ff6000e64ab6"}', false, '2026-12-31 08:21:18.314411+00', '2026-12-31 08:18:56.121404+00'),
	(5, '2531', 'payment', 'payment-01a2cb30-7072-7999-af42-88999098ecd5', 1, '01a2cb30-708c-71bd-ad74-f5f37fb6e2c3', 'payment.requested', 1, '01a2cb30-7072-7999-af42-88999098ecd5', '2026-12-31 08:21:19.116+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "expiresAt": null, "paymentMode": "auto"}', '{"actor": "payment", "source": "/payment", "causationid": "01a2cb30-7072-7aac-a5fe-54e674f029e1", "traceparent": "00-c809ca45610826c508b7e5302f10a5f4-6dfb5569cc295a47-01", "correlationid": "01a2cb30-7072-74f2-ad1c-80052819593a"}', false, '2026-12-31 08:21:19.121768+00', '2026-12-31 08:18:56.121404+00'),
	(6, '2531', 'payment', 'payment-01a2cb30-7072-7999-af42-88999098ecd5', 2, '01a2cb30-708c-7a2a-8fdf-49d7d3fb00ef', 'payment.confirmed', 2, '01a2cb30-7072-7999-af42-88999098ecd5', '2026-12-31 08:21:19.116+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "decision": {"seed": null, "policy": "description", "reason": "the description starts with \"test\""}, "attemptId": null, "reference": null}', '{"actor": "payment", "source": "/payment", "causationid": "01a2cb30-7072-7aac-a5fe-54e674f029e1", "traceparent": "00-c809ca45610826c508b7e5302f10a5f4-6dfb5569cc295a47-01", "correlationid": "01a2cb30-7072-74f2-ad1c-80052819593a"}', false, '2026-12-31 08:21:19.121768+00', '2026-12-31 08:18:56.121404+00'),
	(7, '2534', 'payment', 'payment-01a2cb30-7090-7fcb-a46f-bebbf497300b', 1, '01a2cb30-70b1-73ce-ab76-e74b62ad3baf', 'payment.requested', 1, '01a2cb30-7090-7fcb-a46f-bebbf497300b', '2026-12-31 08:21:19.153+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "expiresAt": "2027-01-01T08:21:19.153Z", "paymentMode": "manual"}', '{"actor": "payment", "source": "/payment", "causationid": "01a2cb30-7090-7d5d-bfba-a89a5e6c1b20", "traceparent": "00-625debbafd27b2cd63dcbaa5696ba184-67aa393306fbbad5-01", "correlationid": "01a2cb30-7090-7b50-bb02-8ff3d7cee0f7"}', false, '2026-12-31 08:21:19.155859+00', '2026-12-31 08:18:56.121404+00');



INSERT INTO eventing.inbox VALUES
	('/order', '01a2cb30-6b7c-7eca-bf9f-b39e4d1b4b5d', 'payment', '2026-12-31 08:21:18.064596+00', '2026-12-31 08:21:17.811+00', 1),
	('/order', '01a2cb30-6c87-7c1c-bfcf-d451fa34afe6', 'payment', '2026-12-31 08:21:18.314411+00', '2026-12-31 08:21:18.087+00', 1),
	('/order', '01a2cb30-7072-7aac-a5fe-54e674f029e1', 'payment', '2026-12-31 08:21:19.121768+00', '2026-12-31 08:21:19.09+00', 1),
	('/order', '01a2cb30-7090-7d5d-bfba-a89a5e6c1b20', 'payment', '2026-12-31 08:21:19.155859+00', '2026-12-31 08:21:19.12+00', 1);
INSERT INTO eventing.instances VALUES
	('b41c230a-ac0a-494c-8867-db67a8055486 pid:[4026531836] 16826 ac7ea49c-2b8c-4aa7-90c9-4da9e002708e', 'payment', 'ordermill', '5eb88178-c326-4504-8520-1629656721e4', 'own', '{"payment": ["order.created", "order.discounted", "order.cancelled", "order.items-cancelled", "order.return-received", "payment.refunded"]}', '{"payment": []}', '2026-12-31 08:21:16.672759+00', '2026-12-31 08:21:16.672759+00', '[]');












INSERT INTO eventing.relays VALUES
	('payment', '2535:2535:', '2535:2535:', 0, 'b41c230a-ac0a-494c-8867-db67a8055486 pid:[4026531836] 16826 ac7ea49c-2b8c-4aa7-90c9-4da9e002708e', '2026-12-31 08:21:24.430217+00', '{"last": {"newest": "7", "origin": "2026-12-31T08:18:56.121404Z", "snapshot": "2535:2535:"}, "next": {"newest": "7", "origin": "2026-12-31T08:18:56.121404Z", "snapshot": "2535:2535:"}}');



INSERT INTO eventing.samples VALUES
	('payment', '2026-12-31 08:21:15+00', 'payment', 0, 0, 0, 0, 0, 0);

INSERT INTO eventing.schema_versions VALUES
	(1, '2026-12-31 08:21:14.697788+00', '2026-12-31 08:18:56.121404+00'),
	(2, '2026-12-31 08:21:14.697788+00', '2026-12-31 08:18:56.121404+00'),
	(3, '2026-12-31 08:21:14.697788+00', '2026-12-31 08:18:56.121404+00'),
	(4, '2026-12-31 08:21:14.697788+00', '2026-12-31 08:18:56.121404+00'),
	(5, '2026-12-31 08:21:14.697788+00', '2026-12-31 08:18:56.121404+00'),
	(6, '2026-12-31 08:21:14.697788+00', '2026-12-31 08:18:56.121404+00');
INSERT INTO eventing.streams VALUES
	('payment', 'payment', 'payments');
INSERT INTO eventing.timers VALUES
	('expiry-01a2cb30-7090-7fcb-a46f-bebbf497300b', 'payment', '01a2cb30-70b1-7b08-b354-fd9af4229b68', '2027-01-01 08:21:19.153+00', 'payment.expiry-due', '01a2cb30-7090-7fcb-a46f-bebbf497300b', NULL, '{"causationid": "01a2cb30-70b1-73ce-ab76-e74b62ad3baf", "traceparent": "00-625debbafd27b2cd63dcbaa5696ba184-67aa393306fbbad5-01", "correlationid": "01a2cb30-7090-7b50-bb02-8ff3d7cee0f7"}', NULL, 0, NULL, NULL);


INSERT INTO public.migrations VALUES
	(1, 1764000000020, 'ServiceTables1764000000020'),
	(2, 1764000000021, 'Streams1764000000021'),
	(3, 1764000000022, 'ResponsesByTime1764000000022'),
	(4, 1764000000023, 'RebuildOrigin1764000000023'),
	(5, 1764000200000, 'Payments1764000200000'),
	(6, 1764000200001, 'SimulatedGateway1764000200001'),
	(7, 1764000200002, 'CheckoutsAndDisputes1764000200002'),
	(8, 1764000200003, 'BackOffice1764000200003'),
	(9, 1764000200004, 'Ledger1764000200004');
INSERT INTO public.payments VALUES
	('01a2cb30-6b73-7084-ba4e-4fc27a66c84c', 'ada', 207.00, 'EUR', 'confirmed', 'the description starts with "test"', 'description', '[{"id": null, "card": null, "number": 1, "reason": "the description starts with \"test\"", "status": "succeeded", "createdAt": "2026-12-31T08:21:18.032Z"}]', '[]', '2026-12-31 08:21:18.032+00', '2026-12-31 08:21:18.032+00', 2, '[]', NULL),
	('01a2cb30-6c87-7c2a-9acb-2ed4d250bfb5', 'ada', 207.00, 'EUR', 'confirmed', 'the description starts with "test"', 'description', '[{"id": null, "card": null, "number": 1, "reason": "the description starts with \"test\"", "status": "succeeded", "createdAt": "2026-12-31T08:21:18.264Z"}]', '[]', '2026-12-31 08:21:18.264+00', '2026-12-31 08:21:18.264+00', 2, '[]', NULL),
	('01a2cb30-7072-7999-af42-88999098ecd5', 'ada', 207.00, 'EUR', 'confirmed', 'the description starts with "test"', 'description', '[{"id": null, "card": null, "number": 1, "reason": "the description starts with \"test\"", "status": "succeeded", "createdAt": "2026-12-31T08:21:19.116Z"}]', '[]', '2026-12-31 08:21:19.116+00', '2026-12-31 08:21:19.116+00', 2, '[]', NULL),
	('01a2cb30-7090-7fcb-a46f-bebbf497300b', 'ada', 207.00, 'EUR', 'pending', NULL, NULL, '[]', '[]', '2026-12-31 08:21:19.153+00', '2026-12-31 08:21:19.153+00', 1, '[]', NULL);




SELECT pg_catalog.setval('eventing.dead_letters_id_seq', 1, true);
SELECT pg_catalog.setval('eventing.event_log_position_seq', 21, true);
SELECT pg_catalog.setval('eventing.saga_events_position_seq', 1, false);
SELECT pg_catalog.setval('public.attempts', 6, true);
SELECT pg_catalog.setval('public.migrations_id_seq', 9, true);
ALTER TABLE ONLY eventing.answers
    ADD CONSTRAINT answers_pkey PRIMARY KEY (id);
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
ALTER TABLE ONLY eventing.lag_samples
    ADD CONSTRAINT lag_samples_pkey PRIMARY KEY (at);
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
ALTER TABLE ONLY eventing.rebuilds
    ADD CONSTRAINT rebuilds_pkey PRIMARY KEY (projection);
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
ALTER TABLE ONLY eventing.streams
    ADD CONSTRAINT streams_pkey PRIMARY KEY (category);
ALTER TABLE ONLY eventing.streams
    ADD CONSTRAINT streams_projection_key UNIQUE (projection);
ALTER TABLE ONLY eventing.timers
    ADD CONSTRAINT timers_key PRIMARY KEY (key, service);
ALTER TABLE ONLY eventing.tries
    ADD CONSTRAINT tries_body PRIMARY KEY (body_hash, service);
ALTER TABLE ONLY public.migrations
    ADD CONSTRAINT "PK_8c82d7f526340ab734260ea46be" PRIMARY KEY (id);
ALTER TABLE ONLY public.gateway_refusals
    ADD CONSTRAINT gateway_refusals_pkey PRIMARY KEY (request);
ALTER TABLE ONLY public.payments
    ADD CONSTRAINT payments_pkey PRIMARY KEY (order_id);
ALTER TABLE ONLY public.refund_notes
    ADD CONSTRAINT refund_notes_pkey PRIMARY KEY (order_id, refund_id);
ALTER TABLE ONLY public.simulated_charges
    ADD CONSTRAINT simulated_charges_pkey PRIMARY KEY (attempt_id);
ALTER TABLE ONLY public.simulated_checkouts
    ADD CONSTRAINT simulated_checkouts_pkey PRIMARY KEY (id);
ALTER TABLE ONLY public.simulated_refunds
    ADD CONSTRAINT simulated_refunds_pkey PRIMARY KEY (refund_id);
CREATE INDEX answers_answered_at ON eventing.answers USING btree (answered_at);
CREATE INDEX dead_letters_parked_at ON eventing.dead_letters USING btree (parked_at, letter_id);
CREATE INDEX event_log_appended_at ON eventing.event_log USING brin (appended_at) WITH (autosummarize='on');
CREATE INDEX event_log_expiring ON eventing.event_log USING btree (appended_at) WHERE (stream IS NULL);
CREATE INDEX event_log_ledger ON eventing.event_log USING btree ("time", "position") WHERE (type = ANY (ARRAY['payment.confirmed'::text, 'payment.surplus-received'::text, 'payment.refunded'::text, 'payment.refund-failed'::text, 'payment.disputed'::text, 'payment.dispute-closed'::text]));
CREATE INDEX event_log_money ON eventing.event_log USING btree ("time") WHERE (type = ANY (ARRAY['payment.confirmed'::text, 'payment.refunded'::text]));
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
CREATE INDEX payments_needing_attention ON public.payments USING btree (created_at) WHERE ((refunds @> '[{"status": "failed"}]'::jsonb) OR (disputes @> '[{"status": "open"}]'::jsonb));
CREATE INDEX payments_of_user ON public.payments USING btree (user_id, created_at DESC, order_id DESC);
CREATE INDEX payments_with_disputes ON public.payments USING btree (created_at) WHERE (disputes <> '[]'::jsonb);
CREATE TRIGGER check_positions BEFORE INSERT ON eventing.event_log FOR EACH STATEMENT WHEN ((current_setting('eventing.positions'::text, true) IS DISTINCT FROM 'checked'::text)) EXECUTE FUNCTION eventing.check_positions();
CREATE TRIGGER keep_refused BEFORE DELETE ON eventing.event_log FOR EACH ROW EXECUTE FUNCTION eventing.keep_refused();
ALTER TABLE ONLY eventing.saga_events
    ADD CONSTRAINT saga_events_consumer_subject_fkey FOREIGN KEY (consumer, subject) REFERENCES eventing.sagas(consumer, subject) ON DELETE CASCADE;
\connect ordermill_voucher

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
CREATE TABLE eventing.answers (
    id text NOT NULL,
    fingerprint text NOT NULL,
    status integer NOT NULL,
    headers jsonb NOT NULL,
    body text NOT NULL,
    answered_at timestamp with time zone DEFAULT now() NOT NULL
);
CREATE TABLE eventing.answers_secret (
    secret text
);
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
    service text DEFAULT 'voucher'::text NOT NULL,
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
    service text DEFAULT 'voucher'::text NOT NULL,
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
CREATE TABLE eventing.lag_samples (
    at timestamp with time zone NOT NULL,
    pending integer NOT NULL,
    lag_seconds double precision NOT NULL,
    waiting integer,
    failed integer DEFAULT 0 NOT NULL,
    dead_letters integer DEFAULT 0 NOT NULL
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
CREATE TABLE eventing.rebuilds (
    projection text NOT NULL,
    id uuid NOT NULL,
    status text NOT NULL,
    requested_by text NOT NULL,
    requested_at timestamp with time zone DEFAULT now() NOT NULL,
    started_at timestamp with time zone,
    finished_at timestamp with time zone,
    built_to text DEFAULT ''::text NOT NULL,
    followed pg_snapshot,
    events_read bigint DEFAULT 0 NOT NULL,
    events_total bigint DEFAULT 0 NOT NULL,
    streams bigint DEFAULT 0 NOT NULL,
    working_ms bigint DEFAULT 0 NOT NULL,
    error text,
    origin timestamp with time zone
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
CREATE TABLE eventing.streams (
    category text NOT NULL,
    projection text,
    view text
);
CREATE TABLE eventing.timers (
    key text NOT NULL,
    service text DEFAULT 'voucher'::text NOT NULL,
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
    service text DEFAULT 'voucher'::text NOT NULL,
    tries integer NOT NULL,
    last_at timestamp with time zone DEFAULT now() NOT NULL
);
CREATE TABLE public.migrations (
    id integer NOT NULL,
    "timestamp" bigint NOT NULL,
    name character varying NOT NULL
);
CREATE SEQUENCE public.migrations_id_seq
    AS integer
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1;
ALTER SEQUENCE public.migrations_id_seq OWNED BY public.migrations.id;
CREATE TABLE public.vouchers (
    order_id uuid NOT NULL,
    code text NOT NULL,
    user_id text NOT NULL,
    amount numeric NOT NULL,
    currency text NOT NULL,
    status text NOT NULL,
    expires_at timestamp(3) with time zone NOT NULL,
    created_at timestamp(3) with time zone NOT NULL,
    updated_at timestamp(3) with time zone NOT NULL,
    version integer NOT NULL,
    locked boolean DEFAULT false NOT NULL
);
ALTER TABLE ONLY public.migrations ALTER COLUMN id SET DEFAULT nextval('public.migrations_id_seq'::regclass);

INSERT INTO eventing.answers_secret VALUES
	('12a08a7f-fb33-4c77-8f3c-0bcfd245c7b1e7b309cd-dd5c-4946-aefa-3c422c44fdcf');

INSERT INTO eventing.consumers VALUES
	('voucher', 'voucher', 'ordermill', '["order.created", "order.sent", "order.delivered", "order.cancelled", "order.items-cancelled", "order.return-received", "payment.reversed"]', '[1000, 10000, 60000]', false, NULL, '2026-12-31 08:21:15.771373+00', 2592000000, 0);


INSERT INTO eventing.event_log OVERRIDING SYSTEM VALUE VALUES
	(1, '2507', 'voucher', 'voucher-01a2cb30-6b73-7084-ba4e-4fc27a66c84c', 1, '01a2cb30-6f30-7d7c-9483-c896175da6a5', 'voucher.issued', 2, '01a2cb30-6b73-7084-ba4e-4fc27a66c84c', '2026-12-31 08:21:18.767+00', '{"code": "NGY7-MJJG-8B7A", "amount": "5.00", "locked": true, "userId": "ada", "currency": "EUR", "expiresAt": "2027-03-31T08:21:18.767Z"}', '{"actor": "voucher", "source": "/voucher", "causationid": "01a2cb30-6e0a-77f2-9e7a-b7b8cc5ff668", "traceparent": "00-daae1654ef21ee6ca5e26dee169cda02-2e3867806dfe02a4-01", "correlationid": "01a2cb30-6b7b-7c19-a89e-68bf6ec3bf43"}', false, '2026-12-31 08:21:18.77907+00', '2026-12-31 08:18:56.121404+00'),
	(2, '2510', 'voucher', 'voucher-01a2cb30-6c87-7c2a-9acb-2ed4d250bfb5', 1, '01a2cb30-6f68-7849-a286-0a9f4abf0fcb', 'voucher.issued', 2, '01a2cb30-6c87-7c2a-9acb-2ed4d250bfb5', '2026-12-31 08:21:18.823+00', '{"code": "F39Q-T4BY-CMHX", "amount": "5.00", "locked": true, "userId": "ada", "currency": "EUR", "expiresAt": "2027-03-31T08:21:18.823Z"}', '{"actor": "voucher", "source": "/voucher", "causationid": "01a2cb30-6f1c-74c8-aa59-e7e05e8e5a03", "traceparent": "00-e1d477508ddda27474af3a763f508c57-f7bd19ae732d449d-01", "correlationid": "01a2cb30-6c87-777f-9bdb-ff6000e64ab6"}', false, '2026-12-31 08:21:18.83234+00', '2026-12-31 08:18:56.121404+00'),
	(3, '2524', 'voucher', 'voucher-01a2cb30-6b73-7084-ba4e-4fc27a66c84c', 2, '01a2cb30-702a-7184-99da-016751295778', 'voucher.unlocked', 1, '01a2cb30-6b73-7084-ba4e-4fc27a66c84c', '2026-12-31 08:21:19.014+00', '{"reason": "order_delivered"}', '{"actor": "voucher", "source": "/voucher", "causationid": "01a2cb30-6ff0-7fea-aaf2-f07a170a76f6", "traceparent": "00-daae1654ef21ee6ca5e26dee169cda02-2e3867806dfe02a4-01", "correlationid": "01a2cb30-6b7b-7c19-a89e-68bf6ec3bf43"}', true, '2026-12-31 08:21:19.033941+00', '2026-12-31 08:18:56.121404+00'),
	(4, '2524', 'voucher', 'voucher-01a2cb30-6c87-7c2a-9acb-2ed4d250bfb5', 2, '01a2cb30-702a-7d02-a337-160b33db595b', 'voucher.unlocked', 1, '01a2cb30-6c87-7c2a-9acb-2ed4d250bfb5', '2026-12-31 08:21:19.014+00', '{"reason": "order_delivered"}', '{"actor": "voucher", "source": "/voucher", "causationid": "01a2cb30-6ff0-7899-9a5a-b0d015b0fb41", "traceparent": "00-e1d477508ddda27474af3a763f508c57-f7bd19ae732d449d-01", "correlationid": "01a2cb30-6c87-777f-9bdb-ff6000e64ab6"}', true, '2026-12-31 08:21:19.033941+00', '2026-12-31 08:18:56.121404+00'),
	(5, '2550', 'voucher', 'voucher-01a2cb30-7072-7999-af42-88999098ecd5', 1, '01a2cb30-717b-78ae-9c58-fdf493d440dc', 'voucher.issued', 2, '01a2cb30-7072-7999-af42-88999098ecd5', '2026-12-31 08:21:19.355+00', '{"code": "CMXC-XGEH-3DRF", "amount": "5.00", "locked": true, "userId": "ada", "currency": "EUR", "expiresAt": "2027-03-31T08:21:19.355Z"}', '{"actor": "voucher", "source": "/voucher", "causationid": "01a2cb30-70eb-733e-bfdb-41ca4c309e42", "traceparent": "00-c809ca45610826c508b7e5302f10a5f4-6dfb5569cc295a47-01", "correlationid": "01a2cb30-7072-74f2-ad1c-80052819593a"}', false, '2026-12-31 08:21:19.425462+00', '2026-12-31 08:18:56.121404+00');



INSERT INTO eventing.inbox VALUES
	('/order', '01a2cb30-6b7c-7eca-bf9f-b39e4d1b4b5d', 'voucher', '2026-12-31 08:21:18.063544+00', '2026-12-31 08:21:17.811+00', 1),
	('/order', '01a2cb30-6c87-7c1c-bfcf-d451fa34afe6', 'voucher', '2026-12-31 08:21:18.305857+00', '2026-12-31 08:21:18.087+00', 1),
	('/order', '01a2cb30-6e0a-77f2-9e7a-b7b8cc5ff668', 'voucher', '2026-12-31 08:21:18.77907+00', '2026-12-31 08:21:18.474+00', 1),
	('/order', '01a2cb30-6f1c-74c8-aa59-e7e05e8e5a03', 'voucher', '2026-12-31 08:21:18.83234+00', '2026-12-31 08:21:18.747+00', 1),
	('/order', '01a2cb30-6ff0-7899-9a5a-b0d015b0fb41', 'voucher', '2026-12-31 08:21:19.033941+00', '2026-12-31 08:21:18.959+00', 1),
	('/order', '01a2cb30-6ff0-7fea-aaf2-f07a170a76f6', 'voucher', '2026-12-31 08:21:19.033941+00', '2026-12-31 08:21:18.959+00', 1),
	('/order', '01a2cb30-7072-7aac-a5fe-54e674f029e1', 'voucher', '2026-12-31 08:21:19.117808+00', '2026-12-31 08:21:19.09+00', 1),
	('/order', '01a2cb30-7090-7d5d-bfba-a89a5e6c1b20', 'voucher', '2026-12-31 08:21:19.157697+00', '2026-12-31 08:21:19.12+00', 1),
	('/order', '01a2cb30-70ae-7f71-af93-8f2538ac8813', 'voucher', '2026-12-31 08:21:19.264385+00', '2026-12-31 08:21:19.15+00', 1),
	('/order', '01a2cb30-70eb-733e-bfdb-41ca4c309e42', 'voucher', '2026-12-31 08:21:19.425462+00', '2026-12-31 08:21:19.211+00', 1),
	('/order', '01a2cb30-728d-7d25-8a9f-760bd7593aa6', 'voucher', '2026-12-31 08:21:19.655875+00', '2026-12-31 08:21:19.624+00', 1);
INSERT INTO eventing.instances VALUES
	('b41c230a-ac0a-494c-8867-db67a8055486 pid:[4026531836] 16826 622423f6-53c1-4fa3-9d5f-fed18281ed43', 'voucher', 'ordermill', '5eb88178-c326-4504-8520-1629656721e4', 'own', '{"voucher": ["order.created", "order.sent", "order.delivered", "order.cancelled", "order.items-cancelled", "order.return-received", "payment.reversed"]}', '{"voucher": []}', '2026-12-31 08:21:16.683266+00', '2026-12-31 08:21:16.683266+00', '[]');












INSERT INTO eventing.relays VALUES
	('voucher', '2551:2551:', '2551:2551:', 0, 'b41c230a-ac0a-494c-8867-db67a8055486 pid:[4026531836] 16826 622423f6-53c1-4fa3-9d5f-fed18281ed43', '2026-12-31 08:21:24.528777+00', '{"last": {"newest": "5", "origin": "2026-12-31T08:18:56.121404Z", "snapshot": "2551:2551:"}, "next": {"newest": "5", "origin": "2026-12-31T08:18:56.121404Z", "snapshot": "2551:2551:"}}');



INSERT INTO eventing.samples VALUES
	('voucher', '2026-12-31 08:21:15+00', 'voucher', 0, 0, 0, 0, 0, 0);

INSERT INTO eventing.schema_versions VALUES
	(1, '2026-12-31 08:21:14.663515+00', '2026-12-31 08:18:56.121404+00'),
	(2, '2026-12-31 08:21:14.663515+00', '2026-12-31 08:18:56.121404+00'),
	(3, '2026-12-31 08:21:14.663515+00', '2026-12-31 08:18:56.121404+00'),
	(4, '2026-12-31 08:21:14.663515+00', '2026-12-31 08:18:56.121404+00'),
	(5, '2026-12-31 08:21:14.663515+00', '2026-12-31 08:18:56.121404+00'),
	(6, '2026-12-31 08:21:14.663515+00', '2026-12-31 08:18:56.121404+00');
INSERT INTO eventing.streams VALUES
	('voucher', 'voucher', 'vouchers'),
	('redemption', NULL, NULL);
INSERT INTO eventing.timers VALUES
	('expiry-01a2cb30-6b73-7084-ba4e-4fc27a66c84c', 'voucher', '01a2cb30-6f31-7e41-a69a-84ba95d589e3', '2027-03-31 08:21:18.767+00', 'voucher.expiry-due', '01a2cb30-6b73-7084-ba4e-4fc27a66c84c', NULL, '{"causationid": "01a2cb30-6f30-7d7c-9483-c896175da6a5", "traceparent": "00-daae1654ef21ee6ca5e26dee169cda02-2e3867806dfe02a4-01", "correlationid": "01a2cb30-6b7b-7c19-a89e-68bf6ec3bf43"}', NULL, 0, NULL, NULL),
	('expiry-01a2cb30-6c87-7c2a-9acb-2ed4d250bfb5', 'voucher', '01a2cb30-6f68-7964-961a-72f3609ccec1', '2027-03-31 08:21:18.823+00', 'voucher.expiry-due', '01a2cb30-6c87-7c2a-9acb-2ed4d250bfb5', NULL, '{"causationid": "01a2cb30-6f68-7849-a286-0a9f4abf0fcb", "traceparent": "00-e1d477508ddda27474af3a763f508c57-f7bd19ae732d449d-01", "correlationid": "01a2cb30-6c87-777f-9bdb-ff6000e64ab6"}', NULL, 0, NULL, NULL),
	('expiry-01a2cb30-7072-7999-af42-88999098ecd5', 'voucher', '01a2cb30-717b-7c36-914f-41711eac7433', '2027-03-31 08:21:19.355+00', 'voucher.expiry-due', '01a2cb30-7072-7999-af42-88999098ecd5', NULL, '{"causationid": "01a2cb30-717b-78ae-9c58-fdf493d440dc", "traceparent": "00-c809ca45610826c508b7e5302f10a5f4-6dfb5569cc295a47-01", "correlationid": "01a2cb30-7072-74f2-ad1c-80052819593a"}', NULL, 0, NULL, NULL);

INSERT INTO public.migrations VALUES
	(1, 1764000000020, 'ServiceTables1764000000020'),
	(2, 1764000000021, 'Streams1764000000021'),
	(3, 1764000000022, 'ResponsesByTime1764000000022'),
	(4, 1764000000023, 'RebuildOrigin1764000000023'),
	(5, 1764000300000, 'Vouchers1764000300000'),
	(6, 1764000300001, 'LockedVouchers1764000300001');
INSERT INTO public.vouchers VALUES
	('01a2cb30-6b73-7084-ba4e-4fc27a66c84c', 'NGY7-MJJG-8B7A', 'ada', 5.00, 'EUR', 'issued', '2027-03-31 08:21:18.767+00', '2026-12-31 08:21:18.767+00', '2026-12-31 08:21:19.014+00', 2, false),
	('01a2cb30-6c87-7c2a-9acb-2ed4d250bfb5', 'F39Q-T4BY-CMHX', 'ada', 5.00, 'EUR', 'issued', '2027-03-31 08:21:18.823+00', '2026-12-31 08:21:18.823+00', '2026-12-31 08:21:19.014+00', 2, false),
	('01a2cb30-7072-7999-af42-88999098ecd5', 'CMXC-XGEH-3DRF', 'ada', 5.00, 'EUR', 'issued', '2027-03-31 08:21:19.355+00', '2026-12-31 08:21:19.355+00', '2026-12-31 08:21:19.355+00', 1, true);
SELECT pg_catalog.setval('eventing.dead_letters_id_seq', 1, false);
SELECT pg_catalog.setval('eventing.event_log_position_seq', 5, true);
SELECT pg_catalog.setval('eventing.saga_events_position_seq', 1, false);
SELECT pg_catalog.setval('public.migrations_id_seq', 6, true);
ALTER TABLE ONLY eventing.answers
    ADD CONSTRAINT answers_pkey PRIMARY KEY (id);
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
ALTER TABLE ONLY eventing.lag_samples
    ADD CONSTRAINT lag_samples_pkey PRIMARY KEY (at);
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
ALTER TABLE ONLY eventing.rebuilds
    ADD CONSTRAINT rebuilds_pkey PRIMARY KEY (projection);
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
ALTER TABLE ONLY eventing.streams
    ADD CONSTRAINT streams_pkey PRIMARY KEY (category);
ALTER TABLE ONLY eventing.streams
    ADD CONSTRAINT streams_projection_key UNIQUE (projection);
ALTER TABLE ONLY eventing.timers
    ADD CONSTRAINT timers_key PRIMARY KEY (key, service);
ALTER TABLE ONLY eventing.tries
    ADD CONSTRAINT tries_body PRIMARY KEY (body_hash, service);
ALTER TABLE ONLY public.migrations
    ADD CONSTRAINT "PK_8c82d7f526340ab734260ea46be" PRIMARY KEY (id);
ALTER TABLE ONLY public.vouchers
    ADD CONSTRAINT vouchers_code UNIQUE (code);
ALTER TABLE ONLY public.vouchers
    ADD CONSTRAINT vouchers_pkey PRIMARY KEY (order_id);
CREATE INDEX answers_answered_at ON eventing.answers USING btree (answered_at);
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
CREATE INDEX vouchers_of_user ON public.vouchers USING btree (user_id, created_at DESC, order_id DESC);
CREATE TRIGGER check_positions BEFORE INSERT ON eventing.event_log FOR EACH STATEMENT WHEN ((current_setting('eventing.positions'::text, true) IS DISTINCT FROM 'checked'::text)) EXECUTE FUNCTION eventing.check_positions();
CREATE TRIGGER keep_refused BEFORE DELETE ON eventing.event_log FOR EACH ROW EXECUTE FUNCTION eventing.keep_refused();
ALTER TABLE ONLY eventing.saga_events
    ADD CONSTRAINT saga_events_consumer_subject_fkey FOREIGN KEY (consumer, subject) REFERENCES eventing.sagas(consumer, subject) ON DELETE CASCADE;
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
