-- {"writtenAtMs":1798705260555,"lastTransactionId":2392,"notes":{"delivered":["01a2cb30-1c66-76c0-bff3-e3e8c89c4564","01a2cb30-1ccb-745e-b9a1-0752e7f057f8"],"sent":"01a2cb30-203f-79f3-b953-80aeefe57c6b","unpaid":"01a2cb30-204b-7211-9857-3356502b23ce","parked":"01a2cb30-2069-7809-8498-cf37c31adc7f","retried":"01a2cb30-21ae-7efb-9802-322c20cd5f21","before":{"id":"01a2cb30-203f-79f3-b953-80aeefe57c6b","userId":"ada","amount":"207.00","currency":"EUR","description":"test","items":[],"status":"sent","cancelReason":null,"paymentMode":"auto","voucherCode":null,"discount":"0.00","customer":null,"shippingAddress":null,"reference":null,"metadata":null,"shipment":null,"onHold":false,"holdReason":null,"payment":{"status":"confirmed","refunded":"0.00"},"createdAt":"2026-12-31T08:20:58.559Z","updatedAt":"2026-12-31T08:20:58.648Z","version":3}}}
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
CREATE FUNCTION eventing.keep_refused() RETURNS trigger
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
    begin
      if exists (select from eventing.refused_events where position = old.position) then return null; end if;
      return old;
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
    inbox_ms double precision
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
    seen_at timestamp with time zone DEFAULT now() NOT NULL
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
    key text
);
CREATE TABLE eventing.lag_samples (
    at timestamp with time zone NOT NULL,
    pending integer NOT NULL,
    lag_seconds double precision NOT NULL,
    waiting integer,
    failed integer DEFAULT 0 NOT NULL,
    dead_letters integer DEFAULT 0 NOT NULL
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
    error text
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
	('782ada9d-6c81-471c-992f-99f73da49f6afddd7608-e559-4868-89e6-36c7f2ade85e');

INSERT INTO eventing.consumers VALUES
	('event-store', 'event-store', 'ordermill', '["#"]', '[1000, 10000, 60000]', false, NULL, '2026-12-31 08:20:56.429778+00', 2592000000);







INSERT INTO eventing.instances VALUES
	('b41c230a-ac0a-494c-8867-db67a8055486 pid:[4026531836] 16001 56312ec5-7845-48fc-ac4a-cbd16734a329', 'event-store', 'ordermill', '03ee95e4-0889-4432-b3f7-ef57252fe70b', 'own', '{"event-store": ["#"]}', '{"event-store": []}', '2026-12-31 08:20:56.838803+00');









INSERT INTO eventing.relays VALUES
	('event-store', '2284:2284:', '2284:2284:', 0, 'b41c230a-ac0a-494c-8867-db67a8055486 pid:[4026531836] 16001 56312ec5-7845-48fc-ac4a-cbd16734a329', '2026-12-31 08:21:05.281968+00', '{"last": {"newest": "0", "origin": "2026-12-31T08:18:56.121404Z", "snapshot": "2284:2284:"}, "next": {"newest": "0", "origin": "2026-12-31T08:18:56.121404Z", "snapshot": "2284:2284:"}}');



INSERT INTO eventing.samples VALUES
	('event-store', '2026-12-31 08:20:45+00', 'event-store', 0, 0, 0, 0, 0, 0),
	('event-store', '2026-12-31 08:21:00+00', 'event-store', 0, 0, 0, 0, 0, 0);

INSERT INTO eventing.schema_versions VALUES
	(1, '2026-12-31 08:20:55.556076+00', '2026-12-31 08:18:56.121404+00'),
	(2, '2026-12-31 08:20:55.556076+00', '2026-12-31 08:18:56.121404+00'),
	(3, '2026-12-31 08:20:55.556076+00', '2026-12-31 08:18:56.121404+00'),
	(4, '2026-12-31 08:20:55.556076+00', '2026-12-31 08:18:56.121404+00'),
	(5, '2026-12-31 08:20:55.556076+00', '2026-12-31 08:18:56.121404+00');
INSERT INTO eventing.streams VALUES
	('posted', NULL, NULL);


INSERT INTO public.archive OVERRIDING SYSTEM VALUE VALUES
	(1, '01a2cb30-1c71-7169-9cb6-bd96442d6192', '/order', 'order.created', '01a2cb30-1c66-76c0-bff3-e3e8c89c4564', '2026-12-31 08:20:57.574+00', '2026-12-31 08:20:57.703866+00', '{"time":"2026-12-31T08:20:57.574Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/order.created/v2","correlationid":"01a2cb30-1c69-7df3-8e02-47aa3e26e54f","sequence":"0000000001","subject":"01a2cb30-1c66-76c0-bff3-e3e8c89c4564","data":{"items":[{"name":"mug","price":"69.00","quantity":3}],"amount":"207.00","userId":"ada","currency":"EUR","discount":"0.00","description":"test","paymentMode":"auto","voucherCode":null},"specversion":"1.0","id":"01a2cb30-1c71-7169-9cb6-bd96442d6192","source":"/order","type":"order.created","actor":"ada","traceparent":"00-0411fc136fe846a13990407370cc99df-883fc98e341f8300-01"}', 1),
	(2, '01a2cb30-1ccb-741d-982a-23c0486e0ee2', '/order', 'order.created', '01a2cb30-1ccb-745e-b9a1-0752e7f057f8', '2026-12-31 08:20:57.669+00', '2026-12-31 08:20:57.76537+00', '{"time":"2026-12-31T08:20:57.669Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/order.created/v2","correlationid":"01a2cb30-1ccb-7e4a-8ac0-9ccb8566dac7","sequence":"0000000001","subject":"01a2cb30-1ccb-745e-b9a1-0752e7f057f8","data":{"items":[],"amount":"207.00","userId":"ada","currency":"EUR","discount":"0.00","description":"test","paymentMode":"auto","voucherCode":null},"specversion":"1.0","id":"01a2cb30-1ccb-741d-982a-23c0486e0ee2","source":"/order","type":"order.created","actor":"ada","traceparent":"00-02e355988694f0c193cae815924d901d-645598fe9dc3f528-01"}', 1),
	(3, '01a2cb30-1cdf-7001-beb4-f57d96373e3b', '/payment', 'payment.requested', '01a2cb30-1c66-76c0-bff3-e3e8c89c4564', '2026-12-31 08:20:57.694+00', '2026-12-31 08:20:57.789418+00', '{"time":"2026-12-31T08:20:57.694Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/payment.requested/v1","correlationid":"01a2cb30-1c69-7df3-8e02-47aa3e26e54f","sequence":"0000000001","subject":"01a2cb30-1c66-76c0-bff3-e3e8c89c4564","data":{"amount":"207.00","userId":"ada","currency":"EUR","expiresAt":null,"paymentMode":"auto"},"specversion":"1.0","id":"01a2cb30-1cdf-7001-beb4-f57d96373e3b","source":"/payment","type":"payment.requested","causationid":"01a2cb30-1c71-7169-9cb6-bd96442d6192","actor":"payment","traceparent":"00-0411fc136fe846a13990407370cc99df-883fc98e341f8300-01"}', 1),
	(4, '01a2cb30-1ce0-794a-8af9-b91b8b85c1b9', '/payment', 'payment.confirmed', '01a2cb30-1c66-76c0-bff3-e3e8c89c4564', '2026-12-31 08:20:57.694+00', '2026-12-31 08:20:57.789418+00', '{"time":"2026-12-31T08:20:57.694Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/payment.confirmed/v2","correlationid":"01a2cb30-1c69-7df3-8e02-47aa3e26e54f","sequence":"0000000002","subject":"01a2cb30-1c66-76c0-bff3-e3e8c89c4564","data":{"amount":"207.00","userId":"ada","currency":"EUR","decision":{"seed":null,"policy":"description","reason":"the description starts with \"test\""},"attemptId":null,"reference":null},"specversion":"1.0","id":"01a2cb30-1ce0-794a-8af9-b91b8b85c1b9","source":"/payment","type":"payment.confirmed","causationid":"01a2cb30-1c71-7169-9cb6-bd96442d6192","actor":"payment","traceparent":"00-0411fc136fe846a13990407370cc99df-883fc98e341f8300-01"}', 1),
	(5, '01a2cb30-1d20-751e-93c7-9debe8a9c9c7', '/payment', 'payment.requested', '01a2cb30-1ccb-745e-b9a1-0752e7f057f8', '2026-12-31 08:20:57.758+00', '2026-12-31 08:20:57.804703+00', '{"time":"2026-12-31T08:20:57.758Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/payment.requested/v1","correlationid":"01a2cb30-1ccb-7e4a-8ac0-9ccb8566dac7","sequence":"0000000001","subject":"01a2cb30-1ccb-745e-b9a1-0752e7f057f8","data":{"amount":"207.00","userId":"ada","currency":"EUR","expiresAt":null,"paymentMode":"auto"},"specversion":"1.0","id":"01a2cb30-1d20-751e-93c7-9debe8a9c9c7","source":"/payment","type":"payment.requested","causationid":"01a2cb30-1ccb-741d-982a-23c0486e0ee2","actor":"payment","traceparent":"00-02e355988694f0c193cae815924d901d-645598fe9dc3f528-01"}', 1),
	(6, '01a2cb30-1d20-7205-b95a-f70a0550bddb', '/payment', 'payment.confirmed', '01a2cb30-1ccb-745e-b9a1-0752e7f057f8', '2026-12-31 08:20:57.758+00', '2026-12-31 08:20:57.804703+00', '{"time":"2026-12-31T08:20:57.758Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/payment.confirmed/v2","correlationid":"01a2cb30-1ccb-7e4a-8ac0-9ccb8566dac7","sequence":"0000000002","subject":"01a2cb30-1ccb-745e-b9a1-0752e7f057f8","data":{"amount":"207.00","userId":"ada","currency":"EUR","decision":{"seed":null,"policy":"description","reason":"the description starts with \"test\""},"attemptId":null,"reference":null},"specversion":"1.0","id":"01a2cb30-1d20-7205-b95a-f70a0550bddb","source":"/payment","type":"payment.confirmed","causationid":"01a2cb30-1ccb-741d-982a-23c0486e0ee2","actor":"payment","traceparent":"00-02e355988694f0c193cae815924d901d-645598fe9dc3f528-01"}', 1),
	(7, '01a2cb30-1d30-7562-96a3-200ebcd029ab', '/order', 'order.confirmed', '01a2cb30-1c66-76c0-bff3-e3e8c89c4564', '2026-12-31 08:20:57.776+00', '2026-12-31 08:20:57.804703+00', '{"time":"2026-12-31T08:20:57.776Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/order.confirmed/v1","correlationid":"01a2cb30-1c69-7df3-8e02-47aa3e26e54f","sequence":"0000000002","subject":"01a2cb30-1c66-76c0-bff3-e3e8c89c4564","data":{"amount":"207.00","userId":"ada","currency":"EUR"},"specversion":"1.0","id":"01a2cb30-1d30-7562-96a3-200ebcd029ab","source":"/order","type":"order.confirmed","causationid":"01a2cb30-1ce0-794a-8af9-b91b8b85c1b9","actor":"order","traceparent":"00-0411fc136fe846a13990407370cc99df-883fc98e341f8300-01"}', 1),
	(8, '01a2cb30-1d45-71f1-a974-35d84aaa6e30', '/order', 'order.confirmed', '01a2cb30-1ccb-745e-b9a1-0752e7f057f8', '2026-12-31 08:20:57.797+00', '2026-12-31 08:20:57.862645+00', '{"time":"2026-12-31T08:20:57.797Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/order.confirmed/v1","correlationid":"01a2cb30-1ccb-7e4a-8ac0-9ccb8566dac7","sequence":"0000000002","subject":"01a2cb30-1ccb-745e-b9a1-0752e7f057f8","data":{"amount":"207.00","userId":"ada","currency":"EUR"},"specversion":"1.0","id":"01a2cb30-1d45-71f1-a974-35d84aaa6e30","source":"/order","type":"order.confirmed","causationid":"01a2cb30-1d20-7205-b95a-f70a0550bddb","actor":"order","traceparent":"00-02e355988694f0c193cae815924d901d-645598fe9dc3f528-01"}', 1),
	(9, '01a2cb30-1d56-7c34-8360-c57648cc9bc3', '/order', 'order.sent', '01a2cb30-1c66-76c0-bff3-e3e8c89c4564', '2026-12-31 08:20:57.814+00', '2026-12-31 08:20:57.862645+00', '{"time":"2026-12-31T08:20:57.814Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/order.sent/v1","correlationid":"01a2cb30-1c69-7df3-8e02-47aa3e26e54f","sequence":"0000000003","subject":"01a2cb30-1c66-76c0-bff3-e3e8c89c4564","data":{"amount":"207.00","userId":"ada","currency":"EUR","discount":"0.00"},"specversion":"1.0","id":"01a2cb30-1d56-7c34-8360-c57648cc9bc3","source":"/order","type":"order.sent","causationid":"01a2cb30-1d30-7562-96a3-200ebcd029ab","actor":"order","traceparent":"00-0411fc136fe846a13990407370cc99df-883fc98e341f8300-01"}', 1),
	(10, '01a2cb30-1daa-76f6-90e1-cdc58b6a33cd', '/order', 'order.sent', '01a2cb30-1ccb-745e-b9a1-0752e7f057f8', '2026-12-31 08:20:57.898+00', '2026-12-31 08:20:57.923735+00', '{"time":"2026-12-31T08:20:57.898Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/order.sent/v1","correlationid":"01a2cb30-1ccb-7e4a-8ac0-9ccb8566dac7","sequence":"0000000003","subject":"01a2cb30-1ccb-745e-b9a1-0752e7f057f8","data":{"amount":"207.00","userId":"ada","currency":"EUR","discount":"0.00"},"specversion":"1.0","id":"01a2cb30-1daa-76f6-90e1-cdc58b6a33cd","source":"/order","type":"order.sent","causationid":"01a2cb30-1d45-71f1-a974-35d84aaa6e30","actor":"order","traceparent":"00-02e355988694f0c193cae815924d901d-645598fe9dc3f528-01"}', 1),
	(11, '01a2cb30-1d9d-7668-be5f-9a0a245cf8e2', '/voucher', 'voucher.issued', '01a2cb30-1c66-76c0-bff3-e3e8c89c4564', '2026-12-31 08:20:57.867+00', '2026-12-31 08:20:57.936179+00', '{"time":"2026-12-31T08:20:57.867Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/voucher.issued/v2","correlationid":"01a2cb30-1c69-7df3-8e02-47aa3e26e54f","sequence":"0000000001","subject":"01a2cb30-1c66-76c0-bff3-e3e8c89c4564","data":{"code":"EY45-5BZ6-7AT6","amount":"5.00","locked":true,"userId":"ada","currency":"EUR","expiresAt":"2027-03-31T08:20:57.867Z"},"specversion":"1.0","id":"01a2cb30-1d9d-7668-be5f-9a0a245cf8e2","source":"/voucher","type":"voucher.issued","causationid":"01a2cb30-1d56-7c34-8360-c57648cc9bc3","actor":"voucher","traceparent":"00-0411fc136fe846a13990407370cc99df-883fc98e341f8300-01"}', 1),
	(12, '01a2cb30-1dca-78da-87ca-91e1c0480306', '/voucher', 'voucher.issued', '01a2cb30-1ccb-745e-b9a1-0752e7f057f8', '2026-12-31 08:20:57.929+00', '2026-12-31 08:20:57.945917+00', '{"time":"2026-12-31T08:20:57.929Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/voucher.issued/v2","correlationid":"01a2cb30-1ccb-7e4a-8ac0-9ccb8566dac7","sequence":"0000000001","subject":"01a2cb30-1ccb-745e-b9a1-0752e7f057f8","data":{"code":"NPY3-WQM5-PVX3","amount":"5.00","locked":true,"userId":"ada","currency":"EUR","expiresAt":"2027-03-31T08:20:57.929Z"},"specversion":"1.0","id":"01a2cb30-1dca-78da-87ca-91e1c0480306","source":"/voucher","type":"voucher.issued","causationid":"01a2cb30-1daa-76f6-90e1-cdc58b6a33cd","actor":"voucher","traceparent":"00-02e355988694f0c193cae815924d901d-645598fe9dc3f528-01"}', 1),
	(13, '01a2cb30-1fec-7738-a0d0-cadba44d0e6f', '/order', 'order.delivered', '01a2cb30-1c66-76c0-bff3-e3e8c89c4564', '2026-12-31 08:20:58.475+00', '2026-12-31 08:20:58.488178+00', '{"time":"2026-12-31T08:20:58.475Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/order.delivered/v1","correlationid":"01a2cb30-1c69-7df3-8e02-47aa3e26e54f","sequence":"0000000004","subject":"01a2cb30-1c66-76c0-bff3-e3e8c89c4564","data":{"amount":"207.00","userId":"ada","currency":"EUR"},"specversion":"1.0","id":"01a2cb30-1fec-7738-a0d0-cadba44d0e6f","source":"/order","type":"order.delivered","causationid":"01a2cb30-1d56-7c34-8360-c57648cc9bc3","actor":"order","traceparent":"00-0411fc136fe846a13990407370cc99df-883fc98e341f8300-01"}', 1),
	(14, '01a2cb30-1fec-747d-ac9a-382c89f78aa4', '/order', 'order.delivered', '01a2cb30-1ccb-745e-b9a1-0752e7f057f8', '2026-12-31 08:20:58.475+00', '2026-12-31 08:20:58.488178+00', '{"time":"2026-12-31T08:20:58.475Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/order.delivered/v1","correlationid":"01a2cb30-1ccb-7e4a-8ac0-9ccb8566dac7","sequence":"0000000004","subject":"01a2cb30-1ccb-745e-b9a1-0752e7f057f8","data":{"amount":"207.00","userId":"ada","currency":"EUR"},"specversion":"1.0","id":"01a2cb30-1fec-747d-ac9a-382c89f78aa4","source":"/order","type":"order.delivered","causationid":"01a2cb30-1daa-76f6-90e1-cdc58b6a33cd","actor":"order","traceparent":"00-02e355988694f0c193cae815924d901d-645598fe9dc3f528-01"}', 1),
	(15, '01a2cb30-203f-7ea7-8fdf-3d57bc6eb19a', '/order', 'order.created', '01a2cb30-203f-79f3-b953-80aeefe57c6b', '2026-12-31 08:20:58.559+00', '2026-12-31 08:20:58.581407+00', '{"time":"2026-12-31T08:20:58.559Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/order.created/v2","correlationid":"01a2cb30-203f-754d-aeeb-d1e433863cf2","sequence":"0000000001","subject":"01a2cb30-203f-79f3-b953-80aeefe57c6b","data":{"items":[],"amount":"207.00","userId":"ada","currency":"EUR","discount":"0.00","description":"test","paymentMode":"auto","voucherCode":null},"specversion":"1.0","id":"01a2cb30-203f-7ea7-8fdf-3d57bc6eb19a","source":"/order","type":"order.created","actor":"ada","traceparent":"00-84e8fd8b3e256542ddba955235efc241-cee851465d04cf28-01"}', 1),
	(16, '01a2cb30-204b-7d24-924a-8548ae12e082', '/order', 'order.created', '01a2cb30-204b-7211-9857-3356502b23ce', '2026-12-31 08:20:58.571+00', '2026-12-31 08:20:58.596439+00', '{"time":"2026-12-31T08:20:58.571Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/order.created/v2","correlationid":"01a2cb30-204b-7e57-8efe-bede39c97101","sequence":"0000000001","subject":"01a2cb30-204b-7211-9857-3356502b23ce","data":{"items":[],"amount":"207.00","userId":"ada","currency":"EUR","discount":"0.00","description":"test","paymentMode":"manual","voucherCode":null},"specversion":"1.0","id":"01a2cb30-204b-7d24-924a-8548ae12e082","source":"/order","type":"order.created","actor":"ada","traceparent":"00-94b564beade4302c7514497d0d8019c4-6c16bdb0534f5faa-01"}', 1),
	(17, '01a2cb30-2051-7ce4-bebb-56d33fe36768', '/payment', 'payment.requested', '01a2cb30-203f-79f3-b953-80aeefe57c6b', '2026-12-31 08:20:58.577+00', '2026-12-31 08:20:58.608976+00', '{"time":"2026-12-31T08:20:58.577Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/payment.requested/v1","correlationid":"01a2cb30-203f-754d-aeeb-d1e433863cf2","sequence":"0000000001","subject":"01a2cb30-203f-79f3-b953-80aeefe57c6b","data":{"amount":"207.00","userId":"ada","currency":"EUR","expiresAt":null,"paymentMode":"auto"},"specversion":"1.0","id":"01a2cb30-2051-7ce4-bebb-56d33fe36768","source":"/payment","type":"payment.requested","causationid":"01a2cb30-203f-7ea7-8fdf-3d57bc6eb19a","actor":"payment","traceparent":"00-84e8fd8b3e256542ddba955235efc241-cee851465d04cf28-01"}', 1),
	(18, '01a2cb30-2051-71fa-acd4-e7f8c65fbca5', '/payment', 'payment.confirmed', '01a2cb30-203f-79f3-b953-80aeefe57c6b', '2026-12-31 08:20:58.577+00', '2026-12-31 08:20:58.608976+00', '{"time":"2026-12-31T08:20:58.577Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/payment.confirmed/v2","correlationid":"01a2cb30-203f-754d-aeeb-d1e433863cf2","sequence":"0000000002","subject":"01a2cb30-203f-79f3-b953-80aeefe57c6b","data":{"amount":"207.00","userId":"ada","currency":"EUR","decision":{"seed":null,"policy":"description","reason":"the description starts with \"test\""},"attemptId":null,"reference":null},"specversion":"1.0","id":"01a2cb30-2051-71fa-acd4-e7f8c65fbca5","source":"/payment","type":"payment.confirmed","causationid":"01a2cb30-203f-7ea7-8fdf-3d57bc6eb19a","actor":"payment","traceparent":"00-84e8fd8b3e256542ddba955235efc241-cee851465d04cf28-01"}', 1),
	(19, '01a2cb30-2063-7b5c-80c4-c36390b91427', '/payment', 'payment.requested', '01a2cb30-204b-7211-9857-3356502b23ce', '2026-12-31 08:20:58.595+00', '2026-12-31 08:20:58.610496+00', '{"time":"2026-12-31T08:20:58.595Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/payment.requested/v1","correlationid":"01a2cb30-204b-7e57-8efe-bede39c97101","sequence":"0000000001","subject":"01a2cb30-204b-7211-9857-3356502b23ce","data":{"amount":"207.00","userId":"ada","currency":"EUR","expiresAt":"2027-01-01T08:20:58.595Z","paymentMode":"manual"},"specversion":"1.0","id":"01a2cb30-2063-7b5c-80c4-c36390b91427","source":"/payment","type":"payment.requested","causationid":"01a2cb30-204b-7d24-924a-8548ae12e082","actor":"payment","traceparent":"00-94b564beade4302c7514497d0d8019c4-6c16bdb0534f5faa-01"}', 1),
	(20, '01a2cb30-2069-78f2-b4ae-37f47bcd2fc3', '/order', 'order.created', '01a2cb30-2069-7809-8498-cf37c31adc7f', '2026-12-31 08:20:58.601+00', '2026-12-31 08:20:58.646372+00', '{"time":"2026-12-31T08:20:58.601Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/order.created/v2","correlationid":"01a2cb30-2069-7e59-a069-3027bed1f127","sequence":"0000000001","subject":"01a2cb30-2069-7809-8498-cf37c31adc7f","data":{"items":[],"amount":"209.00","userId":"ada","currency":"EUR","discount":"0.00","description":"test","paymentMode":"auto","voucherCode":null},"specversion":"1.0","id":"01a2cb30-2069-78f2-b4ae-37f47bcd2fc3","source":"/order","type":"order.created","actor":"ada","traceparent":"00-da92d22d2b71eb9dbc9cf4af2a3181a9-6e1bd18a90a71fd4-01"}', 1),
	(21, '01a2cb30-206c-7f19-ad20-a17d3f212102', '/order', 'order.confirmed', '01a2cb30-203f-79f3-b953-80aeefe57c6b', '2026-12-31 08:20:58.604+00', '2026-12-31 08:20:58.646372+00', '{"time":"2026-12-31T08:20:58.604Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/order.confirmed/v1","correlationid":"01a2cb30-203f-754d-aeeb-d1e433863cf2","sequence":"0000000002","subject":"01a2cb30-203f-79f3-b953-80aeefe57c6b","data":{"amount":"207.00","userId":"ada","currency":"EUR"},"specversion":"1.0","id":"01a2cb30-206c-7f19-ad20-a17d3f212102","source":"/order","type":"order.confirmed","causationid":"01a2cb30-2051-71fa-acd4-e7f8c65fbca5","actor":"order","traceparent":"00-84e8fd8b3e256542ddba955235efc241-cee851465d04cf28-01"}', 1),
	(22, '01a2cb30-2098-715f-844a-d9deb4f1fa6e', '/order', 'order.sent', '01a2cb30-203f-79f3-b953-80aeefe57c6b', '2026-12-31 08:20:58.648+00', '2026-12-31 08:20:58.722406+00', '{"time":"2026-12-31T08:20:58.648Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/order.sent/v1","correlationid":"01a2cb30-203f-754d-aeeb-d1e433863cf2","sequence":"0000000003","subject":"01a2cb30-203f-79f3-b953-80aeefe57c6b","data":{"amount":"207.00","userId":"ada","currency":"EUR","discount":"0.00"},"specversion":"1.0","id":"01a2cb30-2098-715f-844a-d9deb4f1fa6e","source":"/order","type":"order.sent","causationid":"01a2cb30-206c-7f19-ad20-a17d3f212102","actor":"order","traceparent":"00-84e8fd8b3e256542ddba955235efc241-cee851465d04cf28-01"}', 1),
	(23, '01a2cb30-20e3-764d-aacc-3736aab1b42b', '/voucher', 'voucher.issued', '01a2cb30-203f-79f3-b953-80aeefe57c6b', '2026-12-31 08:20:58.722+00', '2026-12-31 08:20:58.748553+00', '{"time":"2026-12-31T08:20:58.722Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/voucher.issued/v2","correlationid":"01a2cb30-203f-754d-aeeb-d1e433863cf2","sequence":"0000000001","subject":"01a2cb30-203f-79f3-b953-80aeefe57c6b","data":{"code":"97X7-NECY-SPEJ","amount":"5.00","locked":true,"userId":"ada","currency":"EUR","expiresAt":"2027-03-31T08:20:58.722Z"},"specversion":"1.0","id":"01a2cb30-20e3-764d-aacc-3736aab1b42b","source":"/voucher","type":"voucher.issued","causationid":"01a2cb30-2098-715f-844a-d9deb4f1fa6e","actor":"voucher","traceparent":"00-84e8fd8b3e256542ddba955235efc241-cee851465d04cf28-01"}', 1),
	(24, '01a2cb30-21af-7371-a14e-6c2b8a73b43c', '/order', 'order.created', '01a2cb30-21ae-7efb-9802-322c20cd5f21', '2026-12-31 08:20:58.926+00', '2026-12-31 08:20:58.944832+00', '{"time":"2026-12-31T08:20:58.926Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/order.created/v2","correlationid":"01a2cb30-21af-73d8-9f50-384ee194f882","sequence":"0000000001","subject":"01a2cb30-21ae-7efb-9802-322c20cd5f21","data":{"items":[],"amount":"208.00","userId":"ada","currency":"EUR","discount":"0.00","description":"test","paymentMode":"auto","voucherCode":null},"specversion":"1.0","id":"01a2cb30-21af-7371-a14e-6c2b8a73b43c","source":"/order","type":"order.created","actor":"ada","traceparent":"00-3518c54afc5f09e48b00e0fca4b7dc17-82e660a3c0225f2f-01"}', 1);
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
ALTER TABLE ONLY eventing.jobs
    ADD CONSTRAINT jobs_pkey PRIMARY KEY (id);
ALTER TABLE ONLY eventing.lag_samples
    ADD CONSTRAINT lag_samples_pkey PRIMARY KEY (at);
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
CREATE INDEX jobs_due ON eventing.jobs USING btree (consumer, due, id) WHERE (key IS NULL);
CREATE UNIQUE INDEX jobs_key ON eventing.jobs USING btree (key, service) WHERE (key IS NOT NULL);
CREATE INDEX jobs_timers_due ON eventing.jobs USING btree (consumer, due, id) WHERE (key IS NOT NULL);
CREATE INDEX jobs_timers_subject ON eventing.jobs USING btree (subject) WHERE (key IS NOT NULL);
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
CREATE FUNCTION eventing.keep_refused() RETURNS trigger
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
    begin
      if exists (select from eventing.refused_events where position = old.position) then return null; end if;
      return old;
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
    inbox_ms double precision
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
    seen_at timestamp with time zone DEFAULT now() NOT NULL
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
    key text
);
CREATE TABLE eventing.lag_samples (
    at timestamp with time zone NOT NULL,
    pending integer NOT NULL,
    lag_seconds double precision NOT NULL,
    waiting integer,
    failed integer DEFAULT 0 NOT NULL,
    dead_letters integer DEFAULT 0 NOT NULL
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
    error text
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
	('653335d3-b21e-4500-b9a9-c15c0a0e396ac6eaad9f-9df8-4a4f-80e9-98284f37502f');

























INSERT INTO eventing.schema_versions VALUES
	(1, '2026-12-31 08:20:57.162966+00', '2026-12-31 08:18:56.121404+00'),
	(2, '2026-12-31 08:20:57.162966+00', '2026-12-31 08:18:56.121404+00'),
	(3, '2026-12-31 08:20:57.162966+00', '2026-12-31 08:18:56.121404+00'),
	(4, '2026-12-31 08:20:57.162966+00', '2026-12-31 08:18:56.121404+00'),
	(5, '2026-12-31 08:20:57.162966+00', '2026-12-31 08:18:56.121404+00');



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
ALTER TABLE ONLY eventing.jobs
    ADD CONSTRAINT jobs_pkey PRIMARY KEY (id);
ALTER TABLE ONLY eventing.lag_samples
    ADD CONSTRAINT lag_samples_pkey PRIMARY KEY (at);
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
CREATE INDEX jobs_due ON eventing.jobs USING btree (consumer, due, id) WHERE (key IS NULL);
CREATE UNIQUE INDEX jobs_key ON eventing.jobs USING btree (key, service) WHERE (key IS NOT NULL);
CREATE INDEX jobs_timers_due ON eventing.jobs USING btree (consumer, due, id) WHERE (key IS NOT NULL);
CREATE INDEX jobs_timers_subject ON eventing.jobs USING btree (subject) WHERE (key IS NOT NULL);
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
CREATE FUNCTION eventing.keep_refused() RETURNS trigger
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
    begin
      if exists (select from eventing.refused_events where position = old.position) then return null; end if;
      return old;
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
    inbox_ms double precision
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
    seen_at timestamp with time zone DEFAULT now() NOT NULL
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
    key text
);
CREATE TABLE eventing.lag_samples (
    at timestamp with time zone NOT NULL,
    pending integer NOT NULL,
    lag_seconds double precision NOT NULL,
    waiting integer,
    failed integer DEFAULT 0 NOT NULL,
    dead_letters integer DEFAULT 0 NOT NULL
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
    error text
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
    lost_disputes jsonb
);
ALTER TABLE ONLY public.migrations ALTER COLUMN id SET DEFAULT nextval('public.migrations_id_seq'::regclass);
INSERT INTO eventing.answers VALUES
	('GwLXsiE7D9DiSB8qQPa0rM-w98h8AxC5ZgAQdwI4bCU', '-kW1unsIc2FfkqrD-CCNbOPmSxlKurttH8j_aYGKxcg', 201, '{"ETag": "\"1\"", "Location": "/api/orders/01a2cb30-26eb-7b2e-bcc9-28eddca4c97d", "Content-Type": "application/json; charset=utf-8"}', '{"id":"01a2cb30-26eb-7b2e-bcc9-28eddca4c97d","userId":"ada","amount":"210.00","currency":"EUR","description":"test","items":[],"status":"created","cancelReason":null,"paymentMode":"auto","voucherCode":null,"discount":"0.00","customer":null,"shippingAddress":null,"reference":null,"metadata":null,"shipment":null,"onHold":false,"holdReason":null,"payment":null,"createdAt":"2026-12-31T08:21:00.267Z","updatedAt":"2026-12-31T08:21:00.267Z","version":1}', '2026-12-31 08:21:00.271499+00');
INSERT INTO eventing.answers_secret VALUES
	('9a0d2755-7090-4dd9-aaff-c976337c7e1ec179db56-1a82-4f5e-9181-7d41f3953b6e');

INSERT INTO eventing.consumers VALUES
	('order', 'order', 'ordermill', '["payment.requested", "payment.confirmed", "payment.declined", "payment.refunded", "payment.refund-failed", "payment.reversed", "payment.disputed", "payment.dispute-closed", "payment.voided", "voucher.issued", "voucher.redeemed", "voucher.rejected", "voucher.released", "voucher.revoked", "voucher.expired"]', '[1000, 10000, 60000]', false, NULL, '2026-12-31 08:20:56.310195+00', 2592000000);


INSERT INTO eventing.event_log OVERRIDING SYSTEM VALUE VALUES
	(1, '2304', 'order', 'order-01a2cb30-1c66-76c0-bff3-e3e8c89c4564', 1, '01a2cb30-1c71-7169-9cb6-bd96442d6192', 'order.created', 2, '01a2cb30-1c66-76c0-bff3-e3e8c89c4564', '2026-12-31 08:20:57.574+00', '{"items": [{"name": "mug", "price": "69.00", "quantity": 3}], "amount": "207.00", "userId": "ada", "currency": "EUR", "discount": "0.00", "description": "test", "paymentMode": "auto", "voucherCode": null}', '{"actor": "ada", "source": "/order", "traceparent": "00-0411fc136fe846a13990407370cc99df-883fc98e341f8300-01", "correlationid": "01a2cb30-1c69-7df3-8e02-47aa3e26e54f"}', false, '2026-12-31 08:20:57.605365+00', '2026-12-31 08:18:56.121404+00'),
	(2, '2305', 'order', 'order-01a2cb30-1ccb-745e-b9a1-0752e7f057f8', 1, '01a2cb30-1ccb-741d-982a-23c0486e0ee2', 'order.created', 2, '01a2cb30-1ccb-745e-b9a1-0752e7f057f8', '2026-12-31 08:20:57.669+00', '{"items": [], "amount": "207.00", "userId": "ada", "currency": "EUR", "discount": "0.00", "description": "test", "paymentMode": "auto", "voucherCode": null}', '{"actor": "ada", "source": "/order", "traceparent": "00-02e355988694f0c193cae815924d901d-645598fe9dc3f528-01", "correlationid": "01a2cb30-1ccb-7e4a-8ac0-9ccb8566dac7"}', false, '2026-12-31 08:20:57.677386+00', '2026-12-31 08:18:56.121404+00'),
	(5, '2312', 'order', 'order-01a2cb30-1c66-76c0-bff3-e3e8c89c4564', 2, '01a2cb30-1d30-7562-96a3-200ebcd029ab', 'order.confirmed', 1, '01a2cb30-1c66-76c0-bff3-e3e8c89c4564', '2026-12-31 08:20:57.776+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR"}', '{"actor": "order", "source": "/order", "causationid": "01a2cb30-1ce0-794a-8af9-b91b8b85c1b9", "traceparent": "00-0411fc136fe846a13990407370cc99df-883fc98e341f8300-01", "correlationid": "01a2cb30-1c69-7df3-8e02-47aa3e26e54f"}', false, '2026-12-31 08:20:57.780797+00', '2026-12-31 08:18:56.121404+00'),
	(3, '2312', 'order', 'timeline-01a2cb30-1c66-76c0-bff3-e3e8c89c4564', NULL, '01a2cb30-1cdf-7001-beb4-f57d96373e3b', 'payment.requested', 1, '01a2cb30-1c66-76c0-bff3-e3e8c89c4564', '2026-12-31 08:20:57.694+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "expiresAt": null, "paymentMode": "auto"}', '{"actor": "payment", "source": "/payment", "sequence": "0000000001", "causationid": "01a2cb30-1c71-7169-9cb6-bd96442d6192", "traceparent": "00-0411fc136fe846a13990407370cc99df-883fc98e341f8300-01", "correlationid": "01a2cb30-1c69-7df3-8e02-47aa3e26e54f"}', true, '2026-12-31 08:20:57.780797+00', '2026-12-31 08:18:56.121404+00'),
	(4, '2312', 'order', 'timeline-01a2cb30-1c66-76c0-bff3-e3e8c89c4564', NULL, '01a2cb30-1ce0-794a-8af9-b91b8b85c1b9', 'payment.confirmed', 2, '01a2cb30-1c66-76c0-bff3-e3e8c89c4564', '2026-12-31 08:20:57.694+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "decision": {"seed": null, "policy": "description", "reason": "the description starts with \"test\""}, "attemptId": null, "reference": null}', '{"actor": "payment", "source": "/payment", "sequence": "0000000002", "causationid": "01a2cb30-1c71-7169-9cb6-bd96442d6192", "traceparent": "00-0411fc136fe846a13990407370cc99df-883fc98e341f8300-01", "correlationid": "01a2cb30-1c69-7df3-8e02-47aa3e26e54f"}', true, '2026-12-31 08:20:57.780797+00', '2026-12-31 08:18:56.121404+00'),
	(8, '2316', 'order', 'order-01a2cb30-1ccb-745e-b9a1-0752e7f057f8', 2, '01a2cb30-1d45-71f1-a974-35d84aaa6e30', 'order.confirmed', 1, '01a2cb30-1ccb-745e-b9a1-0752e7f057f8', '2026-12-31 08:20:57.797+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR"}', '{"actor": "order", "source": "/order", "causationid": "01a2cb30-1d20-7205-b95a-f70a0550bddb", "traceparent": "00-02e355988694f0c193cae815924d901d-645598fe9dc3f528-01", "correlationid": "01a2cb30-1ccb-7e4a-8ac0-9ccb8566dac7"}', false, '2026-12-31 08:20:57.802355+00', '2026-12-31 08:18:56.121404+00'),
	(6, '2316', 'order', 'timeline-01a2cb30-1ccb-745e-b9a1-0752e7f057f8', NULL, '01a2cb30-1d20-751e-93c7-9debe8a9c9c7', 'payment.requested', 1, '01a2cb30-1ccb-745e-b9a1-0752e7f057f8', '2026-12-31 08:20:57.758+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "expiresAt": null, "paymentMode": "auto"}', '{"actor": "payment", "source": "/payment", "sequence": "0000000001", "causationid": "01a2cb30-1ccb-741d-982a-23c0486e0ee2", "traceparent": "00-02e355988694f0c193cae815924d901d-645598fe9dc3f528-01", "correlationid": "01a2cb30-1ccb-7e4a-8ac0-9ccb8566dac7"}', true, '2026-12-31 08:20:57.802355+00', '2026-12-31 08:18:56.121404+00'),
	(7, '2316', 'order', 'timeline-01a2cb30-1ccb-745e-b9a1-0752e7f057f8', NULL, '01a2cb30-1d20-7205-b95a-f70a0550bddb', 'payment.confirmed', 2, '01a2cb30-1ccb-745e-b9a1-0752e7f057f8', '2026-12-31 08:20:57.758+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "decision": {"seed": null, "policy": "description", "reason": "the description starts with \"test\""}, "attemptId": null, "reference": null}', '{"actor": "payment", "source": "/payment", "sequence": "0000000002", "causationid": "01a2cb30-1ccb-741d-982a-23c0486e0ee2", "traceparent": "00-02e355988694f0c193cae815924d901d-645598fe9dc3f528-01", "correlationid": "01a2cb30-1ccb-7e4a-8ac0-9ccb8566dac7"}', true, '2026-12-31 08:20:57.802355+00', '2026-12-31 08:18:56.121404+00'),
	(9, '2318', 'order', 'order-01a2cb30-1c66-76c0-bff3-e3e8c89c4564', 3, '01a2cb30-1d56-7c34-8360-c57648cc9bc3', 'order.sent', 1, '01a2cb30-1c66-76c0-bff3-e3e8c89c4564', '2026-12-31 08:20:57.814+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "discount": "0.00"}', '{"actor": "order", "source": "/order", "causationid": "01a2cb30-1d30-7562-96a3-200ebcd029ab", "traceparent": "00-0411fc136fe846a13990407370cc99df-883fc98e341f8300-01", "correlationid": "01a2cb30-1c69-7df3-8e02-47aa3e26e54f"}', false, '2026-12-31 08:20:57.827403+00', '2026-12-31 08:18:56.121404+00'),
	(10, '2324', 'order', 'order-01a2cb30-1ccb-745e-b9a1-0752e7f057f8', 3, '01a2cb30-1daa-76f6-90e1-cdc58b6a33cd', 'order.sent', 1, '01a2cb30-1ccb-745e-b9a1-0752e7f057f8', '2026-12-31 08:20:57.898+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "discount": "0.00"}', '{"actor": "order", "source": "/order", "causationid": "01a2cb30-1d45-71f1-a974-35d84aaa6e30", "traceparent": "00-02e355988694f0c193cae815924d901d-645598fe9dc3f528-01", "correlationid": "01a2cb30-1ccb-7e4a-8ac0-9ccb8566dac7"}', false, '2026-12-31 08:20:57.909364+00', '2026-12-31 08:18:56.121404+00'),
	(11, '2329', 'order', 'timeline-01a2cb30-1c66-76c0-bff3-e3e8c89c4564', NULL, '01a2cb30-1d9d-7668-be5f-9a0a245cf8e2', 'voucher.issued', 2, '01a2cb30-1c66-76c0-bff3-e3e8c89c4564', '2026-12-31 08:20:57.867+00', '{"code": "EY45-5BZ6-7AT6", "amount": "5.00", "locked": true, "userId": "ada", "currency": "EUR", "expiresAt": "2027-03-31T08:20:57.867Z"}', '{"actor": "voucher", "source": "/voucher", "sequence": "0000000001", "causationid": "01a2cb30-1d56-7c34-8360-c57648cc9bc3", "traceparent": "00-0411fc136fe846a13990407370cc99df-883fc98e341f8300-01", "correlationid": "01a2cb30-1c69-7df3-8e02-47aa3e26e54f"}', true, '2026-12-31 08:20:57.937443+00', '2026-12-31 08:18:56.121404+00'),
	(12, '2331', 'order', 'timeline-01a2cb30-1ccb-745e-b9a1-0752e7f057f8', NULL, '01a2cb30-1dca-78da-87ca-91e1c0480306', 'voucher.issued', 2, '01a2cb30-1ccb-745e-b9a1-0752e7f057f8', '2026-12-31 08:20:57.929+00', '{"code": "NPY3-WQM5-PVX3", "amount": "5.00", "locked": true, "userId": "ada", "currency": "EUR", "expiresAt": "2027-03-31T08:20:57.929Z"}', '{"actor": "voucher", "source": "/voucher", "sequence": "0000000001", "causationid": "01a2cb30-1daa-76f6-90e1-cdc58b6a33cd", "traceparent": "00-02e355988694f0c193cae815924d901d-645598fe9dc3f528-01", "correlationid": "01a2cb30-1ccb-7e4a-8ac0-9ccb8566dac7"}', true, '2026-12-31 08:20:57.951615+00', '2026-12-31 08:18:56.121404+00'),
	(13, '2337', 'order', 'order-01a2cb30-1c66-76c0-bff3-e3e8c89c4564', 4, '01a2cb30-1fec-7738-a0d0-cadba44d0e6f', 'order.delivered', 1, '01a2cb30-1c66-76c0-bff3-e3e8c89c4564', '2026-12-31 08:20:58.475+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR"}', '{"actor": "order", "source": "/order", "causationid": "01a2cb30-1d56-7c34-8360-c57648cc9bc3", "traceparent": "00-0411fc136fe846a13990407370cc99df-883fc98e341f8300-01", "correlationid": "01a2cb30-1c69-7df3-8e02-47aa3e26e54f"}', false, '2026-12-31 08:20:58.477726+00', '2026-12-31 08:18:56.121404+00'),
	(14, '2337', 'order', 'order-01a2cb30-1ccb-745e-b9a1-0752e7f057f8', 4, '01a2cb30-1fec-747d-ac9a-382c89f78aa4', 'order.delivered', 1, '01a2cb30-1ccb-745e-b9a1-0752e7f057f8', '2026-12-31 08:20:58.475+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR"}', '{"actor": "order", "source": "/order", "causationid": "01a2cb30-1daa-76f6-90e1-cdc58b6a33cd", "traceparent": "00-02e355988694f0c193cae815924d901d-645598fe9dc3f528-01", "correlationid": "01a2cb30-1ccb-7e4a-8ac0-9ccb8566dac7"}', false, '2026-12-31 08:20:58.477726+00', '2026-12-31 08:18:56.121404+00'),
	(15, '2342', 'order', 'order-01a2cb30-203f-79f3-b953-80aeefe57c6b', 1, '01a2cb30-203f-7ea7-8fdf-3d57bc6eb19a', 'order.created', 2, '01a2cb30-203f-79f3-b953-80aeefe57c6b', '2026-12-31 08:20:58.559+00', '{"items": [], "amount": "207.00", "userId": "ada", "currency": "EUR", "discount": "0.00", "description": "test", "paymentMode": "auto", "voucherCode": null}', '{"actor": "ada", "source": "/order", "traceparent": "00-84e8fd8b3e256542ddba955235efc241-cee851465d04cf28-01", "correlationid": "01a2cb30-203f-754d-aeeb-d1e433863cf2"}', false, '2026-12-31 08:20:58.559947+00', '2026-12-31 08:18:56.121404+00'),
	(16, '2343', 'order', 'order-01a2cb30-204b-7211-9857-3356502b23ce', 1, '01a2cb30-204b-7d24-924a-8548ae12e082', 'order.created', 2, '01a2cb30-204b-7211-9857-3356502b23ce', '2026-12-31 08:20:58.571+00', '{"items": [], "amount": "207.00", "userId": "ada", "currency": "EUR", "discount": "0.00", "description": "test", "paymentMode": "manual", "voucherCode": null}', '{"actor": "ada", "source": "/order", "traceparent": "00-94b564beade4302c7514497d0d8019c4-6c16bdb0534f5faa-01", "correlationid": "01a2cb30-204b-7e57-8efe-bede39c97101"}', false, '2026-12-31 08:20:58.571932+00', '2026-12-31 08:18:56.121404+00'),
	(20, '2352', 'order', 'order-01a2cb30-203f-79f3-b953-80aeefe57c6b', 2, '01a2cb30-206c-7f19-ad20-a17d3f212102', 'order.confirmed', 1, '01a2cb30-203f-79f3-b953-80aeefe57c6b', '2026-12-31 08:20:58.604+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR"}', '{"actor": "order", "source": "/order", "causationid": "01a2cb30-2051-71fa-acd4-e7f8c65fbca5", "traceparent": "00-84e8fd8b3e256542ddba955235efc241-cee851465d04cf28-01", "correlationid": "01a2cb30-203f-754d-aeeb-d1e433863cf2"}', false, '2026-12-31 08:20:58.607056+00', '2026-12-31 08:18:56.121404+00'),
	(17, '2352', 'order', 'order-01a2cb30-2069-7809-8498-cf37c31adc7f', 1, '01a2cb30-2069-78f2-b4ae-37f47bcd2fc3', 'order.created', 2, '01a2cb30-2069-7809-8498-cf37c31adc7f', '2026-12-31 08:20:58.601+00', '{"items": [], "amount": "209.00", "userId": "ada", "currency": "EUR", "discount": "0.00", "description": "test", "paymentMode": "auto", "voucherCode": null}', '{"actor": "ada", "source": "/order", "traceparent": "00-da92d22d2b71eb9dbc9cf4af2a3181a9-6e1bd18a90a71fd4-01", "correlationid": "01a2cb30-2069-7e59-a069-3027bed1f127"}', false, '2026-12-31 08:20:58.607056+00', '2026-12-31 08:18:56.121404+00'),
	(18, '2352', 'order', 'timeline-01a2cb30-203f-79f3-b953-80aeefe57c6b', NULL, '01a2cb30-2051-7ce4-bebb-56d33fe36768', 'payment.requested', 1, '01a2cb30-203f-79f3-b953-80aeefe57c6b', '2026-12-31 08:20:58.577+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "expiresAt": null, "paymentMode": "auto"}', '{"actor": "payment", "source": "/payment", "sequence": "0000000001", "causationid": "01a2cb30-203f-7ea7-8fdf-3d57bc6eb19a", "traceparent": "00-84e8fd8b3e256542ddba955235efc241-cee851465d04cf28-01", "correlationid": "01a2cb30-203f-754d-aeeb-d1e433863cf2"}', true, '2026-12-31 08:20:58.607056+00', '2026-12-31 08:18:56.121404+00'),
	(19, '2352', 'order', 'timeline-01a2cb30-203f-79f3-b953-80aeefe57c6b', NULL, '01a2cb30-2051-71fa-acd4-e7f8c65fbca5', 'payment.confirmed', 2, '01a2cb30-203f-79f3-b953-80aeefe57c6b', '2026-12-31 08:20:58.577+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "decision": {"seed": null, "policy": "description", "reason": "the description starts with \"test\""}, "attemptId": null, "reference": null}', '{"actor": "payment", "source": "/payment", "sequence": "0000000002", "causationid": "01a2cb30-203f-7ea7-8fdf-3d57bc6eb19a", "traceparent": "00-84e8fd8b3e256542ddba955235efc241-cee851465d04cf28-01", "correlationid": "01a2cb30-203f-754d-aeeb-d1e433863cf2"}', true, '2026-12-31 08:20:58.607056+00', '2026-12-31 08:18:56.121404+00'),
	(21, '2357', 'order', 'timeline-01a2cb30-204b-7211-9857-3356502b23ce', NULL, '01a2cb30-2063-7b5c-80c4-c36390b91427', 'payment.requested', 1, '01a2cb30-204b-7211-9857-3356502b23ce', '2026-12-31 08:20:58.595+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "expiresAt": "2027-01-01T08:20:58.595Z", "paymentMode": "manual"}', '{"actor": "payment", "source": "/payment", "sequence": "0000000001", "causationid": "01a2cb30-204b-7d24-924a-8548ae12e082", "traceparent": "00-94b564beade4302c7514497d0d8019c4-6c16bdb0534f5faa-01", "correlationid": "01a2cb30-204b-7e57-8efe-bede39c97101"}', true, '2026-12-31 08:20:58.650021+00', '2026-12-31 08:18:56.121404+00'),
	(22, '2360', 'order', 'order-01a2cb30-203f-79f3-b953-80aeefe57c6b', 3, '01a2cb30-2098-715f-844a-d9deb4f1fa6e', 'order.sent', 1, '01a2cb30-203f-79f3-b953-80aeefe57c6b', '2026-12-31 08:20:58.648+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "discount": "0.00"}', '{"actor": "order", "source": "/order", "causationid": "01a2cb30-206c-7f19-ad20-a17d3f212102", "traceparent": "00-84e8fd8b3e256542ddba955235efc241-cee851465d04cf28-01", "correlationid": "01a2cb30-203f-754d-aeeb-d1e433863cf2"}', false, '2026-12-31 08:20:58.685637+00', '2026-12-31 08:18:56.121404+00'),
	(23, '2368', 'order', 'timeline-01a2cb30-203f-79f3-b953-80aeefe57c6b', NULL, '01a2cb30-20e3-764d-aacc-3736aab1b42b', 'voucher.issued', 2, '01a2cb30-203f-79f3-b953-80aeefe57c6b', '2026-12-31 08:20:58.722+00', '{"code": "97X7-NECY-SPEJ", "amount": "5.00", "locked": true, "userId": "ada", "currency": "EUR", "expiresAt": "2027-03-31T08:20:58.722Z"}', '{"actor": "voucher", "source": "/voucher", "sequence": "0000000001", "causationid": "01a2cb30-2098-715f-844a-d9deb4f1fa6e", "traceparent": "00-84e8fd8b3e256542ddba955235efc241-cee851465d04cf28-01", "correlationid": "01a2cb30-203f-754d-aeeb-d1e433863cf2"}', true, '2026-12-31 08:20:58.76361+00', '2026-12-31 08:18:56.121404+00'),
	(24, '2374', 'order', 'order-01a2cb30-21ae-7efb-9802-322c20cd5f21', 1, '01a2cb30-21af-7371-a14e-6c2b8a73b43c', 'order.created', 2, '01a2cb30-21ae-7efb-9802-322c20cd5f21', '2026-12-31 08:20:58.926+00', '{"items": [], "amount": "208.00", "userId": "ada", "currency": "EUR", "discount": "0.00", "description": "test", "paymentMode": "auto", "voucherCode": null}', '{"actor": "ada", "source": "/order", "traceparent": "00-3518c54afc5f09e48b00e0fca4b7dc17-82e660a3c0225f2f-01", "correlationid": "01a2cb30-21af-73d8-9f50-384ee194f882"}', false, '2026-12-31 08:20:58.92916+00', '2026-12-31 08:18:56.121404+00'),
	(25, '2388', 'order', 'order-01a2cb30-26eb-7b2e-bcc9-28eddca4c97d', 1, '01a2cb30-26eb-7dbd-ad56-0e7f51229ad8', 'order.created', 2, '01a2cb30-26eb-7b2e-bcc9-28eddca4c97d', '2026-12-31 08:21:00.267+00', '{"items": [], "amount": "210.00", "userId": "ada", "currency": "EUR", "discount": "0.00", "description": "test", "paymentMode": "auto", "voucherCode": null}', '{"actor": "ada", "source": "/order", "traceparent": "00-375b312a0c1957b4b7ab4738268ba588-e5fc4c943d0f3645-01", "correlationid": "01a2cb30-26eb-7587-ba68-2ef1129ce47b"}', false, '2026-12-31 08:21:00.271499+00', '2026-12-31 08:18:56.121404+00');
INSERT INTO eventing.fired_timers VALUES
	('01a2cb30-1c66-76c0-bff3-e3e8c89c4564', '01a2cb30-1d30-7a3b-8f32-dfcc94b66398', 'order', 'dispatch-01a2cb30-1c66-76c0-bff3-e3e8c89c4564', 'order.dispatch-due', '2026-12-31 08:20:57.827403+00'),
	('01a2cb30-1ccb-745e-b9a1-0752e7f057f8', '01a2cb30-1d45-7509-ab7a-680c954015a7', 'order', 'dispatch-01a2cb30-1ccb-745e-b9a1-0752e7f057f8', 'order.dispatch-due', '2026-12-31 08:20:57.909364+00'),
	('01a2cb30-1c66-76c0-bff3-e3e8c89c4564', '01a2cb30-1d56-7b09-9725-61e5909c889f', 'order', 'delivery-01a2cb30-1c66-76c0-bff3-e3e8c89c4564', 'order.delivery-due', '2026-12-31 08:20:58.477726+00'),
	('01a2cb30-1ccb-745e-b9a1-0752e7f057f8', '01a2cb30-1daa-7406-9bd1-ba3bc03b5c02', 'order', 'delivery-01a2cb30-1ccb-745e-b9a1-0752e7f057f8', 'order.delivery-due', '2026-12-31 08:20:58.477726+00'),
	('01a2cb30-203f-79f3-b953-80aeefe57c6b', '01a2cb30-206c-7438-8f39-2d11383e9ae0', 'order', 'dispatch-01a2cb30-203f-79f3-b953-80aeefe57c6b', 'order.dispatch-due', '2026-12-31 08:20:58.685637+00');


INSERT INTO eventing.inbox VALUES
	('/payment', '01a2cb30-1cdf-7001-beb4-f57d96373e3b', 'order', '2026-12-31 08:20:57.780797+00', '2026-12-31 08:20:57.694+00', 1),
	('/payment', '01a2cb30-1ce0-794a-8af9-b91b8b85c1b9', 'order', '2026-12-31 08:20:57.780797+00', '2026-12-31 08:20:57.694+00', 1),
	('/payment', '01a2cb30-1d20-7205-b95a-f70a0550bddb', 'order', '2026-12-31 08:20:57.802355+00', '2026-12-31 08:20:57.758+00', 1),
	('/payment', '01a2cb30-1d20-751e-93c7-9debe8a9c9c7', 'order', '2026-12-31 08:20:57.802355+00', '2026-12-31 08:20:57.758+00', 1),
	('/voucher', '01a2cb30-1d9d-7668-be5f-9a0a245cf8e2', 'order', '2026-12-31 08:20:57.937443+00', '2026-12-31 08:20:57.867+00', 1),
	('/voucher', '01a2cb30-1dca-78da-87ca-91e1c0480306', 'order', '2026-12-31 08:20:57.951615+00', '2026-12-31 08:20:57.929+00', 1),
	('/payment', '01a2cb30-2051-71fa-acd4-e7f8c65fbca5', 'order', '2026-12-31 08:20:58.607056+00', '2026-12-31 08:20:58.577+00', 1),
	('/payment', '01a2cb30-2051-7ce4-bebb-56d33fe36768', 'order', '2026-12-31 08:20:58.607056+00', '2026-12-31 08:20:58.577+00', 1),
	('/payment', '01a2cb30-2063-7b5c-80c4-c36390b91427', 'order', '2026-12-31 08:20:58.650021+00', '2026-12-31 08:20:58.595+00', 1),
	('/voucher', '01a2cb30-20e3-764d-aacc-3736aab1b42b', 'order', '2026-12-31 08:20:58.76361+00', '2026-12-31 08:20:58.722+00', 1);
INSERT INTO eventing.instances VALUES
	('b41c230a-ac0a-494c-8867-db67a8055486 pid:[4026531836] 16001 60e7e0d5-22e9-42bd-9e7f-b406d977370a', 'order', 'ordermill', '03ee95e4-0889-4432-b3f7-ef57252fe70b', 'own', '{"order": ["payment.requested", "payment.confirmed", "payment.declined", "payment.refunded", "payment.refund-failed", "payment.reversed", "payment.disputed", "payment.dispute-closed", "payment.voided", "voucher.issued", "voucher.redeemed", "voucher.rejected", "voucher.released", "voucher.revoked", "voucher.expired"]}', '{"order": []}', '2026-12-31 08:20:56.877434+00');









INSERT INTO eventing.relays VALUES
	('order', '2369:2369:', '2369:2369:', 0, 'b41c230a-ac0a-494c-8867-db67a8055486 pid:[4026531836] 16001 60e7e0d5-22e9-42bd-9e7f-b406d977370a', '2026-12-31 08:21:03.85346+00', '{"last": {"newest": "23", "origin": "2026-12-31T08:18:56.121404Z", "snapshot": "2369:2369:"}, "next": {"newest": "23", "origin": "2026-12-31T08:18:56.121404Z", "snapshot": "2369:2369:"}}');



INSERT INTO eventing.samples VALUES
	('order', '2026-12-31 08:20:45+00', 'order', 0, 0, 0, 0, 0, 0),
	('order', '2026-12-31 08:21:00+00', 'order', 1, 1.127787, 0, 0, 0, 0);

INSERT INTO eventing.schema_versions VALUES
	(1, '2026-12-31 08:20:55.416764+00', '2026-12-31 08:18:56.121404+00'),
	(2, '2026-12-31 08:20:55.416764+00', '2026-12-31 08:18:56.121404+00'),
	(3, '2026-12-31 08:20:55.416764+00', '2026-12-31 08:18:56.121404+00'),
	(4, '2026-12-31 08:20:55.416764+00', '2026-12-31 08:18:56.121404+00'),
	(5, '2026-12-31 08:20:55.416764+00', '2026-12-31 08:18:56.121404+00');
INSERT INTO eventing.streams VALUES
	('order', 'order', 'orders'),
	('timeline', NULL, NULL),
	('recorded', NULL, NULL),
	('notes', NULL, NULL);
INSERT INTO eventing.timers VALUES
	('delivery-01a2cb30-203f-79f3-b953-80aeefe57c6b', 'order', '01a2cb30-2098-75a1-9faa-2c4c927be925', '2026-12-31 09:20:58.648+00', 'order.delivery-due', '01a2cb30-203f-79f3-b953-80aeefe57c6b', NULL, '{"causationid": "01a2cb30-2098-715f-844a-d9deb4f1fa6e", "traceparent": "00-84e8fd8b3e256542ddba955235efc241-cee851465d04cf28-01", "correlationid": "01a2cb30-203f-754d-aeeb-d1e433863cf2"}', NULL, 0, NULL);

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
	(10, 1764000100005, 'LostDisputes1764000100005');
INSERT INTO public.order_changes OVERRIDING SYSTEM VALUE VALUES
	(15, '01a2cb30-21ae-7efb-9802-322c20cd5f21'),
	(16, '01a2cb30-26eb-7b2e-bcc9-28eddca4c97d');
INSERT INTO public.order_keys VALUES
	('01a2cb30-1c66-76c0-bff3-e3e8c89c4564', '', 'delivered confirmed', '2026-12-31 08:20:57.574+00'),
	('01a2cb30-1ccb-745e-b9a1-0752e7f057f8', '', 'delivered confirmed', '2026-12-31 08:20:57.669+00'),
	('01a2cb30-203f-79f3-b953-80aeefe57c6b', '', 'sent confirmed', '2026-12-31 08:20:58.559+00'),
	('01a2cb30-204b-7211-9857-3356502b23ce', '', 'created pending', '2026-12-31 08:20:58.571+00'),
	('01a2cb30-2069-7809-8498-cf37c31adc7f', '', 'created none', '2026-12-31 08:20:58.601+00');
INSERT INTO public.order_keys_turn VALUES
	(true, 1);
INSERT INTO public.orders VALUES
	('01a2cb30-1c66-76c0-bff3-e3e8c89c4564', 'ada', 207.00, 'EUR', 'test', '[{"name": "mug", "price": "69.00", "quantity": 3}]', 'delivered', NULL, 'auto', NULL, 0.00, '2026-12-31 08:20:57.574+00', '2026-12-31 08:20:58.475+00', 4, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('01a2cb30-1ccb-745e-b9a1-0752e7f057f8', 'ada', 207.00, 'EUR', 'test', '[]', 'delivered', NULL, 'auto', NULL, 0.00, '2026-12-31 08:20:57.669+00', '2026-12-31 08:20:58.475+00', 4, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('01a2cb30-204b-7211-9857-3356502b23ce', 'ada', 207.00, 'EUR', 'test', '[]', 'created', NULL, 'manual', NULL, 0.00, '2026-12-31 08:20:58.571+00', '2026-12-31 08:20:58.571+00', 1, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('01a2cb30-2069-7809-8498-cf37c31adc7f', 'ada', 209.00, 'EUR', 'test', '[]', 'created', NULL, 'auto', NULL, 0.00, '2026-12-31 08:20:58.601+00', '2026-12-31 08:20:58.601+00', 1, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('01a2cb30-203f-79f3-b953-80aeefe57c6b', 'ada', 207.00, 'EUR', 'test', '[]', 'sent', NULL, 'auto', NULL, 0.00, '2026-12-31 08:20:58.559+00', '2026-12-31 08:20:58.648+00', 3, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('01a2cb30-21ae-7efb-9802-322c20cd5f21', 'ada', 208.00, 'EUR', 'test', '[]', 'created', NULL, 'auto', NULL, 0.00, '2026-12-31 08:20:58.926+00', '2026-12-31 08:20:58.926+00', 1, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('01a2cb30-26eb-7b2e-bcc9-28eddca4c97d', 'ada', 210.00, 'EUR', 'test', '[]', 'created', NULL, 'auto', NULL, 0.00, '2026-12-31 08:21:00.267+00', '2026-12-31 08:21:00.267+00', 1, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
SELECT pg_catalog.setval('eventing.dead_letters_id_seq', 1, false);
SELECT pg_catalog.setval('eventing.event_log_position_seq', 25, true);
SELECT pg_catalog.setval('eventing.saga_events_position_seq', 1, false);
SELECT pg_catalog.setval('public.migrations_id_seq', 10, true);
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
ALTER TABLE ONLY eventing.jobs
    ADD CONSTRAINT jobs_pkey PRIMARY KEY (id);
ALTER TABLE ONLY eventing.lag_samples
    ADD CONSTRAINT lag_samples_pkey PRIMARY KEY (at);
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
CREATE INDEX jobs_due ON eventing.jobs USING btree (consumer, due, id) WHERE (key IS NULL);
CREATE UNIQUE INDEX jobs_key ON eventing.jobs USING btree (key, service) WHERE (key IS NOT NULL);
CREATE INDEX jobs_timers_due ON eventing.jobs USING btree (consumer, due, id) WHERE (key IS NOT NULL);
CREATE INDEX jobs_timers_subject ON eventing.jobs USING btree (subject) WHERE (key IS NOT NULL);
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
CREATE FUNCTION eventing.keep_refused() RETURNS trigger
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
    begin
      if exists (select from eventing.refused_events where position = old.position) then return null; end if;
      return old;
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
    inbox_ms double precision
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
    seen_at timestamp with time zone DEFAULT now() NOT NULL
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
    key text
);
CREATE TABLE eventing.lag_samples (
    at timestamp with time zone NOT NULL,
    pending integer NOT NULL,
    lag_seconds double precision NOT NULL,
    waiting integer,
    failed integer DEFAULT 0 NOT NULL,
    dead_letters integer DEFAULT 0 NOT NULL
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
    error text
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
	('3df2e6a8-040f-40fe-9237-dd8d3920fc1b711f560b-f1d5-4334-9b4e-cebf59805919');

INSERT INTO eventing.consumers VALUES
	('payment', 'payment', 'ordermill', '["order.created", "order.discounted", "order.cancelled", "payment.refunded"]', '[1000, 10000, 60000]', false, NULL, '2026-12-31 08:20:56.353896+00', 2592000000);
INSERT INTO eventing.dead_letters OVERRIDING SYSTEM VALUE VALUES
	(1, 'e2ac1965-f5f7-4be3-bf68-147f0efa199e', 'payment', '{"specversion":"1.0","id":"01a2cb30-2069-78f2-b4ae-37f47bcd2fc3","source":"/order","type":"order.created","subject":"01a2cb30-2069-7809-8498-cf37c31adc7f","time":"2026-12-31T08:20:58.601Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/order.created/v2","data":{"items":[],"amount":"209.00","userId":"ada","currency":"EUR","discount":"0.00","description":"test","paymentMode":"auto","voucherCode":null},"correlationid":"01a2cb30-2069-7e59-a069-3027bed1f127","sequence":"0000000001","actor":"ada","traceparent":"00-da92d22d2b71eb9dbc9cf4af2a3181a9-6e1bd18a90a71fd4-01"}', 'order.created', '01a2cb30-2069-7809-8498-cf37c31adc7f', '01a2cb30-2069-78f2-b4ae-37f47bcd2fc3', 'rejected', 'DomainError: text with characters that cannot be stored', 'DomainError: text with characters that cannot be stored
    at translateError (file:///.artifacts/release-IeLae3/packages/eventing/dist/src/event-sourcing/database.js:189:16)
    at Database.query (file:///.artifacts/release-IeLae3/packages/eventing/dist/src/event-sourcing/database.js:82:28)
    at process.processTicksAndRejections (node:internal/process/task_queues:95:5)
    at async Committer.write (file:///.artifacts/release-IeLae3/packages/eventing/dist/src/event-sourcing/transaction.js:85:13)
    at async Committer.work (file:///.artifacts/release-IeLae3/packages/eventing/dist/src/event-sourcing/transaction.js:80:13)
caused by error: character_not_in_repertoire
    at /node_modules/pg/lib/client.js:694:17
    at process.processTicksAndRejections (node:internal/process/task_queues:95:5)
    at async Database.query (file:///.artifacts/release-IeLae3/packages/eventing/dist/src/event-sourcing/database.js:77:21)
    at async Committer.write (file:///.artifacts/release-IeLae3/packages/eventing/dist/src/event-sourcing/transaction.js:85:13)
    at async Committer.work (file:///.artifacts/release-IeLae3/packages/eventing/dist/src/event-sourcing/transaction.js:80:13)', 1, '2026-12-31 08:20:58.672+00', '2026-12-31 08:20:58.681979+00', '{"envelope":{"exchange":"ordermill.events","routingKey":"order.created","properties":{"persistent":true,"contentType":"application/cloudevents+json","messageId":"01a2cb30-2069-78f2-b4ae-37f47bcd2fc3","type":"order.created","correlationId":"01a2cb30-2069-7e59-a069-3027bed1f127","timestamp":1798705258}}}');

INSERT INTO eventing.event_log OVERRIDING SYSTEM VALUE VALUES
	(1, '2308', 'payment', 'payment-01a2cb30-1c66-76c0-bff3-e3e8c89c4564', 1, '01a2cb30-1cdf-7001-beb4-f57d96373e3b', 'payment.requested', 1, '01a2cb30-1c66-76c0-bff3-e3e8c89c4564', '2026-12-31 08:20:57.694+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "expiresAt": null, "paymentMode": "auto"}', '{"actor": "payment", "source": "/payment", "causationid": "01a2cb30-1c71-7169-9cb6-bd96442d6192", "traceparent": "00-0411fc136fe846a13990407370cc99df-883fc98e341f8300-01", "correlationid": "01a2cb30-1c69-7df3-8e02-47aa3e26e54f"}', false, '2026-12-31 08:20:57.713364+00', '2026-12-31 08:18:56.121404+00'),
	(2, '2308', 'payment', 'payment-01a2cb30-1c66-76c0-bff3-e3e8c89c4564', 2, '01a2cb30-1ce0-794a-8af9-b91b8b85c1b9', 'payment.confirmed', 2, '01a2cb30-1c66-76c0-bff3-e3e8c89c4564', '2026-12-31 08:20:57.694+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "decision": {"seed": null, "policy": "description", "reason": "the description starts with \"test\""}, "attemptId": null, "reference": null}', '{"actor": "payment", "source": "/payment", "causationid": "01a2cb30-1c71-7169-9cb6-bd96442d6192", "traceparent": "00-0411fc136fe846a13990407370cc99df-883fc98e341f8300-01", "correlationid": "01a2cb30-1c69-7df3-8e02-47aa3e26e54f"}', false, '2026-12-31 08:20:57.713364+00', '2026-12-31 08:18:56.121404+00'),
	(3, '2310', 'payment', 'payment-01a2cb30-1ccb-745e-b9a1-0752e7f057f8', 1, '01a2cb30-1d20-751e-93c7-9debe8a9c9c7', 'payment.requested', 1, '01a2cb30-1ccb-745e-b9a1-0752e7f057f8', '2026-12-31 08:20:57.758+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "expiresAt": null, "paymentMode": "auto"}', '{"actor": "payment", "source": "/payment", "causationid": "01a2cb30-1ccb-741d-982a-23c0486e0ee2", "traceparent": "00-02e355988694f0c193cae815924d901d-645598fe9dc3f528-01", "correlationid": "01a2cb30-1ccb-7e4a-8ac0-9ccb8566dac7"}', false, '2026-12-31 08:20:57.77047+00', '2026-12-31 08:18:56.121404+00'),
	(4, '2310', 'payment', 'payment-01a2cb30-1ccb-745e-b9a1-0752e7f057f8', 2, '01a2cb30-1d20-7205-b95a-f70a0550bddb', 'payment.confirmed', 2, '01a2cb30-1ccb-745e-b9a1-0752e7f057f8', '2026-12-31 08:20:57.758+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "decision": {"seed": null, "policy": "description", "reason": "the description starts with \"test\""}, "attemptId": null, "reference": null}', '{"actor": "payment", "source": "/payment", "causationid": "01a2cb30-1ccb-741d-982a-23c0486e0ee2", "traceparent": "00-02e355988694f0c193cae815924d901d-645598fe9dc3f528-01", "correlationid": "01a2cb30-1ccb-7e4a-8ac0-9ccb8566dac7"}', false, '2026-12-31 08:20:57.77047+00', '2026-12-31 08:18:56.121404+00'),
	(5, '2345', 'payment', 'payment-01a2cb30-203f-79f3-b953-80aeefe57c6b', 1, '01a2cb30-2051-7ce4-bebb-56d33fe36768', 'payment.requested', 1, '01a2cb30-203f-79f3-b953-80aeefe57c6b', '2026-12-31 08:20:58.577+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "expiresAt": null, "paymentMode": "auto"}', '{"actor": "payment", "source": "/payment", "causationid": "01a2cb30-203f-7ea7-8fdf-3d57bc6eb19a", "traceparent": "00-84e8fd8b3e256542ddba955235efc241-cee851465d04cf28-01", "correlationid": "01a2cb30-203f-754d-aeeb-d1e433863cf2"}', false, '2026-12-31 08:20:58.581369+00', '2026-12-31 08:18:56.121404+00'),
	(6, '2345', 'payment', 'payment-01a2cb30-203f-79f3-b953-80aeefe57c6b', 2, '01a2cb30-2051-71fa-acd4-e7f8c65fbca5', 'payment.confirmed', 2, '01a2cb30-203f-79f3-b953-80aeefe57c6b', '2026-12-31 08:20:58.577+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "decision": {"seed": null, "policy": "description", "reason": "the description starts with \"test\""}, "attemptId": null, "reference": null}', '{"actor": "payment", "source": "/payment", "causationid": "01a2cb30-203f-7ea7-8fdf-3d57bc6eb19a", "traceparent": "00-84e8fd8b3e256542ddba955235efc241-cee851465d04cf28-01", "correlationid": "01a2cb30-203f-754d-aeeb-d1e433863cf2"}', false, '2026-12-31 08:20:58.581369+00', '2026-12-31 08:18:56.121404+00'),
	(7, '2348', 'payment', 'payment-01a2cb30-204b-7211-9857-3356502b23ce', 1, '01a2cb30-2063-7b5c-80c4-c36390b91427', 'payment.requested', 1, '01a2cb30-204b-7211-9857-3356502b23ce', '2026-12-31 08:20:58.595+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "expiresAt": "2027-01-01T08:20:58.595Z", "paymentMode": "manual"}', '{"actor": "payment", "source": "/payment", "causationid": "01a2cb30-204b-7d24-924a-8548ae12e082", "traceparent": "00-94b564beade4302c7514497d0d8019c4-6c16bdb0534f5faa-01", "correlationid": "01a2cb30-204b-7e57-8efe-bede39c97101"}', false, '2026-12-31 08:20:58.602235+00', '2026-12-31 08:18:56.121404+00');



INSERT INTO eventing.inbox VALUES
	('/order', '01a2cb30-1c71-7169-9cb6-bd96442d6192', 'payment', '2026-12-31 08:20:57.713364+00', '2026-12-31 08:20:57.574+00', 1),
	('/order', '01a2cb30-1ccb-741d-982a-23c0486e0ee2', 'payment', '2026-12-31 08:20:57.77047+00', '2026-12-31 08:20:57.669+00', 1),
	('/order', '01a2cb30-203f-7ea7-8fdf-3d57bc6eb19a', 'payment', '2026-12-31 08:20:58.581369+00', '2026-12-31 08:20:58.559+00', 1),
	('/order', '01a2cb30-204b-7d24-924a-8548ae12e082', 'payment', '2026-12-31 08:20:58.602235+00', '2026-12-31 08:20:58.571+00', 1);
INSERT INTO eventing.instances VALUES
	('b41c230a-ac0a-494c-8867-db67a8055486 pid:[4026531836] 16001 4fe3160e-03a3-4f2f-899e-c11d10fd3519', 'payment', 'ordermill', '03ee95e4-0889-4432-b3f7-ef57252fe70b', 'own', '{"payment": ["order.created", "order.discounted", "order.cancelled", "payment.refunded"]}', '{"payment": []}', '2026-12-31 08:20:56.883709+00');









INSERT INTO eventing.relays VALUES
	('payment', '2350:2350:', '2350:2350:', 0, 'b41c230a-ac0a-494c-8867-db67a8055486 pid:[4026531836] 16001 4fe3160e-03a3-4f2f-899e-c11d10fd3519', '2026-12-31 08:21:03.81282+00', '{"last": {"newest": "7", "origin": "2026-12-31T08:18:56.121404Z", "snapshot": "2350:2350:"}, "next": {"newest": "7", "origin": "2026-12-31T08:18:56.121404Z", "snapshot": "2350:2350:"}}');



INSERT INTO eventing.samples VALUES
	('payment', '2026-12-31 08:20:45+00', 'payment', 0, 0, 0, 0, 0, 0),
	('payment', '2026-12-31 08:21:00+00', 'payment', 0, 0, 0, 2, 1, 0);

INSERT INTO eventing.schema_versions VALUES
	(1, '2026-12-31 08:20:55.511238+00', '2026-12-31 08:18:56.121404+00'),
	(2, '2026-12-31 08:20:55.511238+00', '2026-12-31 08:18:56.121404+00'),
	(3, '2026-12-31 08:20:55.511238+00', '2026-12-31 08:18:56.121404+00'),
	(4, '2026-12-31 08:20:55.511238+00', '2026-12-31 08:18:56.121404+00'),
	(5, '2026-12-31 08:20:55.511238+00', '2026-12-31 08:18:56.121404+00');
INSERT INTO eventing.streams VALUES
	('payment', 'payment', 'payments');
INSERT INTO eventing.timers VALUES
	('expiry-01a2cb30-204b-7211-9857-3356502b23ce', 'payment', '01a2cb30-2063-7255-b990-a6fd3aef000b', '2027-01-01 08:20:58.595+00', 'payment.expiry-due', '01a2cb30-204b-7211-9857-3356502b23ce', NULL, '{"causationid": "01a2cb30-2063-7b5c-80c4-c36390b91427", "traceparent": "00-94b564beade4302c7514497d0d8019c4-6c16bdb0534f5faa-01", "correlationid": "01a2cb30-204b-7e57-8efe-bede39c97101"}', NULL, 0, NULL);


INSERT INTO public.migrations VALUES
	(1, 1764000000020, 'ServiceTables1764000000020'),
	(2, 1764000000021, 'Streams1764000000021'),
	(3, 1764000000022, 'ResponsesByTime1764000000022'),
	(4, 1764000000023, 'RebuildOrigin1764000000023'),
	(5, 1764000200000, 'Payments1764000200000'),
	(6, 1764000200001, 'SimulatedGateway1764000200001'),
	(7, 1764000200002, 'CheckoutsAndDisputes1764000200002'),
	(8, 1764000200003, 'BackOffice1764000200003');
INSERT INTO public.payments VALUES
	('01a2cb30-1c66-76c0-bff3-e3e8c89c4564', 'ada', 207.00, 'EUR', 'confirmed', 'the description starts with "test"', 'description', '[{"id": null, "card": null, "number": 1, "reason": "the description starts with \"test\"", "status": "succeeded", "createdAt": "2026-12-31T08:20:57.694Z"}]', '[]', '2026-12-31 08:20:57.694+00', '2026-12-31 08:20:57.694+00', 2, '[]', NULL),
	('01a2cb30-1ccb-745e-b9a1-0752e7f057f8', 'ada', 207.00, 'EUR', 'confirmed', 'the description starts with "test"', 'description', '[{"id": null, "card": null, "number": 1, "reason": "the description starts with \"test\"", "status": "succeeded", "createdAt": "2026-12-31T08:20:57.758Z"}]', '[]', '2026-12-31 08:20:57.758+00', '2026-12-31 08:20:57.758+00', 2, '[]', NULL),
	('01a2cb30-203f-79f3-b953-80aeefe57c6b', 'ada', 207.00, 'EUR', 'confirmed', 'the description starts with "test"', 'description', '[{"id": null, "card": null, "number": 1, "reason": "the description starts with \"test\"", "status": "succeeded", "createdAt": "2026-12-31T08:20:58.577Z"}]', '[]', '2026-12-31 08:20:58.577+00', '2026-12-31 08:20:58.577+00', 2, '[]', NULL),
	('01a2cb30-204b-7211-9857-3356502b23ce', 'ada', 207.00, 'EUR', 'pending', NULL, NULL, '[]', '[]', '2026-12-31 08:20:58.595+00', '2026-12-31 08:20:58.595+00', 1, '[]', NULL);




SELECT pg_catalog.setval('eventing.dead_letters_id_seq', 1, true);
SELECT pg_catalog.setval('eventing.event_log_position_seq', 21, true);
SELECT pg_catalog.setval('eventing.saga_events_position_seq', 1, false);
SELECT pg_catalog.setval('public.attempts', 6, true);
SELECT pg_catalog.setval('public.migrations_id_seq', 8, true);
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
ALTER TABLE ONLY eventing.jobs
    ADD CONSTRAINT jobs_pkey PRIMARY KEY (id);
ALTER TABLE ONLY eventing.lag_samples
    ADD CONSTRAINT lag_samples_pkey PRIMARY KEY (at);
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
CREATE INDEX event_log_money ON eventing.event_log USING btree ("time") WHERE (type = ANY (ARRAY['payment.confirmed'::text, 'payment.refunded'::text]));
CREATE INDEX event_log_subject ON eventing.event_log USING btree (subject) WHERE (stream IS NULL);
CREATE INDEX event_log_transaction ON eventing.event_log USING btree (transaction_id, "position");
CREATE INDEX fired_timers_fired_at ON eventing.fired_timers USING btree (fired_at);
CREATE INDEX held_subjects_due ON eventing.held_subjects USING btree (consumer, due);
CREATE INDEX held_subjects_failed ON eventing.held_subjects USING btree (consumer, letter_id) WHERE (error IS NOT NULL);
CREATE INDEX inbox_handled_at ON eventing.inbox USING btree (handled_at);
CREATE INDEX jobs_due ON eventing.jobs USING btree (consumer, due, id) WHERE (key IS NULL);
CREATE UNIQUE INDEX jobs_key ON eventing.jobs USING btree (key, service) WHERE (key IS NOT NULL);
CREATE INDEX jobs_timers_due ON eventing.jobs USING btree (consumer, due, id) WHERE (key IS NOT NULL);
CREATE INDEX jobs_timers_subject ON eventing.jobs USING btree (subject) WHERE (key IS NOT NULL);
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
CREATE FUNCTION eventing.keep_refused() RETURNS trigger
    LANGUAGE plpgsql SECURITY DEFINER
    SET search_path TO 'pg_catalog', 'pg_temp'
    AS $$
    begin
      if exists (select from eventing.refused_events where position = old.position) then return null; end if;
      return old;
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
    inbox_ms double precision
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
    seen_at timestamp with time zone DEFAULT now() NOT NULL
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
    key text
);
CREATE TABLE eventing.lag_samples (
    at timestamp with time zone NOT NULL,
    pending integer NOT NULL,
    lag_seconds double precision NOT NULL,
    waiting integer,
    failed integer DEFAULT 0 NOT NULL,
    dead_letters integer DEFAULT 0 NOT NULL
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
    error text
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
	('c916bf21-c673-431d-9f01-924debc741e2434326d5-fbf8-43cc-9d73-4255eb40d6c8');

INSERT INTO eventing.consumers VALUES
	('voucher', 'voucher', 'ordermill', '["order.created", "order.sent", "order.delivered", "order.cancelled", "payment.reversed"]', '[1000, 10000, 60000]', false, NULL, '2026-12-31 08:20:56.161088+00', 2592000000);


INSERT INTO eventing.event_log OVERRIDING SYSTEM VALUE VALUES
	(1, '2323', 'voucher', 'voucher-01a2cb30-1c66-76c0-bff3-e3e8c89c4564', 1, '01a2cb30-1d9d-7668-be5f-9a0a245cf8e2', 'voucher.issued', 2, '01a2cb30-1c66-76c0-bff3-e3e8c89c4564', '2026-12-31 08:20:57.867+00', '{"code": "EY45-5BZ6-7AT6", "amount": "5.00", "locked": true, "userId": "ada", "currency": "EUR", "expiresAt": "2027-03-31T08:20:57.867Z"}', '{"actor": "voucher", "source": "/voucher", "causationid": "01a2cb30-1d56-7c34-8360-c57648cc9bc3", "traceparent": "00-0411fc136fe846a13990407370cc99df-883fc98e341f8300-01", "correlationid": "01a2cb30-1c69-7df3-8e02-47aa3e26e54f"}', false, '2026-12-31 08:20:57.90137+00', '2026-12-31 08:18:56.121404+00'),
	(2, '2327', 'voucher', 'voucher-01a2cb30-1ccb-745e-b9a1-0752e7f057f8', 1, '01a2cb30-1dca-78da-87ca-91e1c0480306', 'voucher.issued', 2, '01a2cb30-1ccb-745e-b9a1-0752e7f057f8', '2026-12-31 08:20:57.929+00', '{"code": "NPY3-WQM5-PVX3", "amount": "5.00", "locked": true, "userId": "ada", "currency": "EUR", "expiresAt": "2027-03-31T08:20:57.929Z"}', '{"actor": "voucher", "source": "/voucher", "causationid": "01a2cb30-1daa-76f6-90e1-cdc58b6a33cd", "traceparent": "00-02e355988694f0c193cae815924d901d-645598fe9dc3f528-01", "correlationid": "01a2cb30-1ccb-7e4a-8ac0-9ccb8566dac7"}', false, '2026-12-31 08:20:57.931997+00', '2026-12-31 08:18:56.121404+00'),
	(3, '2339', 'voucher', 'voucher-01a2cb30-1c66-76c0-bff3-e3e8c89c4564', 2, '01a2cb30-1ffa-70f8-8e89-9f9ddc1c88d1', 'voucher.unlocked', 1, '01a2cb30-1c66-76c0-bff3-e3e8c89c4564', '2026-12-31 08:20:58.49+00', '{"reason": "order_delivered"}', '{"actor": "voucher", "source": "/voucher", "causationid": "01a2cb30-1fec-7738-a0d0-cadba44d0e6f", "traceparent": "00-0411fc136fe846a13990407370cc99df-883fc98e341f8300-01", "correlationid": "01a2cb30-1c69-7df3-8e02-47aa3e26e54f"}', true, '2026-12-31 08:20:58.49221+00', '2026-12-31 08:18:56.121404+00'),
	(4, '2339', 'voucher', 'voucher-01a2cb30-1ccb-745e-b9a1-0752e7f057f8', 2, '01a2cb30-1ffa-72bd-a5a7-907ccad37852', 'voucher.unlocked', 1, '01a2cb30-1ccb-745e-b9a1-0752e7f057f8', '2026-12-31 08:20:58.49+00', '{"reason": "order_delivered"}', '{"actor": "voucher", "source": "/voucher", "causationid": "01a2cb30-1fec-747d-ac9a-382c89f78aa4", "traceparent": "00-02e355988694f0c193cae815924d901d-645598fe9dc3f528-01", "correlationid": "01a2cb30-1ccb-7e4a-8ac0-9ccb8566dac7"}', true, '2026-12-31 08:20:58.49221+00', '2026-12-31 08:18:56.121404+00'),
	(5, '2364', 'voucher', 'voucher-01a2cb30-203f-79f3-b953-80aeefe57c6b', 1, '01a2cb30-20e3-764d-aacc-3736aab1b42b', 'voucher.issued', 2, '01a2cb30-203f-79f3-b953-80aeefe57c6b', '2026-12-31 08:20:58.722+00', '{"code": "97X7-NECY-SPEJ", "amount": "5.00", "locked": true, "userId": "ada", "currency": "EUR", "expiresAt": "2027-03-31T08:20:58.722Z"}', '{"actor": "voucher", "source": "/voucher", "causationid": "01a2cb30-2098-715f-844a-d9deb4f1fa6e", "traceparent": "00-84e8fd8b3e256542ddba955235efc241-cee851465d04cf28-01", "correlationid": "01a2cb30-203f-754d-aeeb-d1e433863cf2"}', false, '2026-12-31 08:20:58.725948+00', '2026-12-31 08:18:56.121404+00');



INSERT INTO eventing.inbox VALUES
	('/order', '01a2cb30-1c71-7169-9cb6-bd96442d6192', 'voucher', '2026-12-31 08:20:57.711565+00', '2026-12-31 08:20:57.574+00', 1),
	('/order', '01a2cb30-1ccb-741d-982a-23c0486e0ee2', 'voucher', '2026-12-31 08:20:57.771541+00', '2026-12-31 08:20:57.669+00', 1),
	('/order', '01a2cb30-1d56-7c34-8360-c57648cc9bc3', 'voucher', '2026-12-31 08:20:57.90137+00', '2026-12-31 08:20:57.814+00', 1),
	('/order', '01a2cb30-1daa-76f6-90e1-cdc58b6a33cd', 'voucher', '2026-12-31 08:20:57.931997+00', '2026-12-31 08:20:57.898+00', 1),
	('/order', '01a2cb30-1fec-747d-ac9a-382c89f78aa4', 'voucher', '2026-12-31 08:20:58.49221+00', '2026-12-31 08:20:58.475+00', 1),
	('/order', '01a2cb30-1fec-7738-a0d0-cadba44d0e6f', 'voucher', '2026-12-31 08:20:58.49221+00', '2026-12-31 08:20:58.475+00', 1),
	('/order', '01a2cb30-203f-7ea7-8fdf-3d57bc6eb19a', 'voucher', '2026-12-31 08:20:58.586861+00', '2026-12-31 08:20:58.559+00', 1),
	('/order', '01a2cb30-204b-7d24-924a-8548ae12e082', 'voucher', '2026-12-31 08:20:58.605368+00', '2026-12-31 08:20:58.571+00', 1),
	('/order', '01a2cb30-2069-78f2-b4ae-37f47bcd2fc3', 'voucher', '2026-12-31 08:20:58.661859+00', '2026-12-31 08:20:58.601+00', 1),
	('/order', '01a2cb30-2098-715f-844a-d9deb4f1fa6e', 'voucher', '2026-12-31 08:20:58.725948+00', '2026-12-31 08:20:58.648+00', 1),
	('/order', '01a2cb30-21af-7371-a14e-6c2b8a73b43c', 'voucher', '2026-12-31 08:20:58.951961+00', '2026-12-31 08:20:58.926+00', 1);
INSERT INTO eventing.instances VALUES
	('b41c230a-ac0a-494c-8867-db67a8055486 pid:[4026531836] 16001 cfbdf084-4411-45f9-9d43-ece6a6965cba', 'voucher', 'ordermill', '03ee95e4-0889-4432-b3f7-ef57252fe70b', 'own', '{"voucher": ["order.created", "order.sent", "order.delivered", "order.cancelled", "payment.reversed"]}', '{"voucher": []}', '2026-12-31 08:20:56.84509+00');









INSERT INTO eventing.relays VALUES
	('voucher', '2366:2366:', '2366:2366:', 0, 'b41c230a-ac0a-494c-8867-db67a8055486 pid:[4026531836] 16001 cfbdf084-4411-45f9-9d43-ece6a6965cba', '2026-12-31 08:21:03.805064+00', '{"last": {"newest": "5", "origin": "2026-12-31T08:18:56.121404Z", "snapshot": "2366:2366:"}, "next": {"newest": "5", "origin": "2026-12-31T08:18:56.121404Z", "snapshot": "2366:2366:"}}');



INSERT INTO eventing.samples VALUES
	('voucher', '2026-12-31 08:20:45+00', 'voucher', 0, 0, 0, 0, 0, 0),
	('voucher', '2026-12-31 08:21:00+00', 'voucher', 0, 0, 0, 0, 0, 0);

INSERT INTO eventing.schema_versions VALUES
	(1, '2026-12-31 08:20:55.556992+00', '2026-12-31 08:18:56.121404+00'),
	(2, '2026-12-31 08:20:55.556992+00', '2026-12-31 08:18:56.121404+00'),
	(3, '2026-12-31 08:20:55.556992+00', '2026-12-31 08:18:56.121404+00'),
	(4, '2026-12-31 08:20:55.556992+00', '2026-12-31 08:18:56.121404+00'),
	(5, '2026-12-31 08:20:55.556992+00', '2026-12-31 08:18:56.121404+00');
INSERT INTO eventing.streams VALUES
	('voucher', 'voucher', 'vouchers'),
	('redemption', NULL, NULL);
INSERT INTO eventing.timers VALUES
	('expiry-01a2cb30-1c66-76c0-bff3-e3e8c89c4564', 'voucher', '01a2cb30-1d9d-7b83-8e40-d809b4130703', '2027-03-31 08:20:57.867+00', 'voucher.expiry-due', '01a2cb30-1c66-76c0-bff3-e3e8c89c4564', NULL, '{"causationid": "01a2cb30-1d9d-7668-be5f-9a0a245cf8e2", "traceparent": "00-0411fc136fe846a13990407370cc99df-883fc98e341f8300-01", "correlationid": "01a2cb30-1c69-7df3-8e02-47aa3e26e54f"}', NULL, 0, NULL),
	('expiry-01a2cb30-1ccb-745e-b9a1-0752e7f057f8', 'voucher', '01a2cb30-1dca-76d8-88be-cf95444b4426', '2027-03-31 08:20:57.929+00', 'voucher.expiry-due', '01a2cb30-1ccb-745e-b9a1-0752e7f057f8', NULL, '{"causationid": "01a2cb30-1dca-78da-87ca-91e1c0480306", "traceparent": "00-02e355988694f0c193cae815924d901d-645598fe9dc3f528-01", "correlationid": "01a2cb30-1ccb-7e4a-8ac0-9ccb8566dac7"}', NULL, 0, NULL),
	('expiry-01a2cb30-203f-79f3-b953-80aeefe57c6b', 'voucher', '01a2cb30-20e3-7deb-a901-3df3791f59e1', '2027-03-31 08:20:58.722+00', 'voucher.expiry-due', '01a2cb30-203f-79f3-b953-80aeefe57c6b', NULL, '{"causationid": "01a2cb30-20e3-764d-aacc-3736aab1b42b", "traceparent": "00-84e8fd8b3e256542ddba955235efc241-cee851465d04cf28-01", "correlationid": "01a2cb30-203f-754d-aeeb-d1e433863cf2"}', NULL, 0, NULL);

INSERT INTO public.migrations VALUES
	(1, 1764000000020, 'ServiceTables1764000000020'),
	(2, 1764000000021, 'Streams1764000000021'),
	(3, 1764000000022, 'ResponsesByTime1764000000022'),
	(4, 1764000000023, 'RebuildOrigin1764000000023'),
	(5, 1764000300000, 'Vouchers1764000300000'),
	(6, 1764000300001, 'LockedVouchers1764000300001');
INSERT INTO public.vouchers VALUES
	('01a2cb30-1c66-76c0-bff3-e3e8c89c4564', 'EY45-5BZ6-7AT6', 'ada', 5.00, 'EUR', 'issued', '2027-03-31 08:20:57.867+00', '2026-12-31 08:20:57.867+00', '2026-12-31 08:20:58.49+00', 2, false),
	('01a2cb30-1ccb-745e-b9a1-0752e7f057f8', 'NPY3-WQM5-PVX3', 'ada', 5.00, 'EUR', 'issued', '2027-03-31 08:20:57.929+00', '2026-12-31 08:20:57.929+00', '2026-12-31 08:20:58.49+00', 2, false),
	('01a2cb30-203f-79f3-b953-80aeefe57c6b', '97X7-NECY-SPEJ', 'ada', 5.00, 'EUR', 'issued', '2027-03-31 08:20:58.722+00', '2026-12-31 08:20:58.722+00', '2026-12-31 08:20:58.722+00', 1, true);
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
ALTER TABLE ONLY eventing.jobs
    ADD CONSTRAINT jobs_pkey PRIMARY KEY (id);
ALTER TABLE ONLY eventing.lag_samples
    ADD CONSTRAINT lag_samples_pkey PRIMARY KEY (at);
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
CREATE INDEX jobs_due ON eventing.jobs USING btree (consumer, due, id) WHERE (key IS NULL);
CREATE UNIQUE INDEX jobs_key ON eventing.jobs USING btree (key, service) WHERE (key IS NOT NULL);
CREATE INDEX jobs_timers_due ON eventing.jobs USING btree (consumer, due, id) WHERE (key IS NOT NULL);
CREATE INDEX jobs_timers_subject ON eventing.jobs USING btree (subject) WHERE (key IS NOT NULL);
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
