-- {"writtenAtMs":1798705246441,"lastTransactionId":2217,"notes":{"delivered":["01a2cb2f-e41a-73cc-9e18-c7a7dfb2a4d9","01a2cb2f-e4a9-7287-9a51-9e9b396a159c"],"sent":"01a2cb2f-ea20-7113-8d4e-fed9f18cfeea","unpaid":"01a2cb2f-ea3a-78d1-8880-02624187ef2b","parked":"01a2cb2f-ea5a-7c0a-9e52-a94705a4f579","retried":"01a2cb2f-eb20-786c-97ec-e98ce602b60c","before":{"id":"01a2cb2f-ea20-7113-8d4e-fed9f18cfeea","userId":"ada","amount":"207.00","currency":"EUR","description":"test","items":[],"status":"sent","cancelReason":null,"paymentMode":"auto","voucherCode":null,"discount":"0.00","customer":null,"shippingAddress":null,"reference":null,"metadata":null,"shipment":null,"onHold":false,"createdAt":"2026-12-31T08:20:44.704Z","updatedAt":"2026-12-31T08:20:44.786Z","version":3}}}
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
CREATE TABLE eventing.consumers (
    consumer text NOT NULL,
    service text NOT NULL,
    namespace text NOT NULL,
    patterns jsonb NOT NULL,
    delays jsonb NOT NULL,
    ordered boolean NOT NULL,
    exchange text,
    started_at timestamp with time zone DEFAULT now() NOT NULL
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
    parked_at timestamp with time zone DEFAULT now() NOT NULL
);
ALTER TABLE eventing.dead_letters ALTER COLUMN id ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME eventing.dead_letters_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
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
    letter_id uuid
);
CREATE TABLE eventing.inbox (
    source text NOT NULL,
    id text NOT NULL,
    service text DEFAULT 'event-store'::text NOT NULL,
    handled_at timestamp with time zone DEFAULT now() NOT NULL,
    event_time timestamp with time zone,
    tries integer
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
	('602d7cb7-b990-46f5-8265-3f464f8f16eab81cc194-43df-4f8b-9d5a-b340c00c9c6f');
INSERT INTO eventing.consumers VALUES
	('event-store', 'event-store', 'ordermill', '["#"]', '[1000, 10000, 60000]', false, NULL, '2026-12-31 08:20:42.480407+00');










INSERT INTO eventing.relays VALUES
	('event-store', '2110:2110:', '2110:2110:', 0, 'b41c230a-ac0a-494c-8867-db67a8055486 pid:[4026531836] 15352 10c74737-c49c-4d22-8ba3-1aafb70e12f1', '2026-12-31 08:20:51.068419+00', '{"last": {"newest": "0", "origin": "2026-12-31T08:18:56.121404Z", "snapshot": "2110:2110:"}, "next": {"newest": "0", "origin": "2026-12-31T08:18:56.121404Z", "snapshot": "2110:2110:"}}');
INSERT INTO eventing.samples VALUES
	('event-store', '2026-12-31 08:20:30+00', 'event-store', 0, 0, 0, 0, 0, 0),
	('event-store', '2026-12-31 08:20:45+00', 'event-store', 0, 0, 0, 0, 0, 0);
INSERT INTO eventing.schema_versions VALUES
	(1, '2026-12-31 08:20:41.968166+00', '2026-12-31 08:18:56.121404+00'),
	(2, '2026-12-31 08:20:41.968166+00', '2026-12-31 08:18:56.121404+00'),
	(3, '2026-12-31 08:20:41.968166+00', '2026-12-31 08:18:56.121404+00');
INSERT INTO eventing.streams VALUES
	('posted', NULL, NULL);


INSERT INTO public.archive OVERRIDING SYSTEM VALUE VALUES
	(1, '01a2cb2f-e41c-78b9-8c73-8b16b9caf2b7', '/order', 'order.created', '01a2cb2f-e41a-73cc-9e18-c7a7dfb2a4d9', '2026-12-31 08:20:43.162+00', '2026-12-31 08:20:43.290608+00', '{"time":"2026-12-31T08:20:43.162Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/order.created/v2","correlationid":"01a2cb2f-e41b-7f16-b294-0d99e279152f","sequence":"0000000001","subject":"01a2cb2f-e41a-73cc-9e18-c7a7dfb2a4d9","data":{"items":[{"name":"mug","price":"69.00","quantity":3}],"amount":"207.00","userId":"ada","currency":"EUR","discount":"0.00","description":"test","paymentMode":"auto","voucherCode":null},"specversion":"1.0","id":"01a2cb2f-e41c-78b9-8c73-8b16b9caf2b7","source":"/order","type":"order.created","actor":"ada","traceparent":"00-877fd55d765c19ecdc07e0305fa1c602-3c7b8185ee5fdfcf-01"}', 1),
	(2, '01a2cb2f-e498-7a4c-8212-36049861b7a1', '/payment', 'payment.requested', '01a2cb2f-e41a-73cc-9e18-c7a7dfb2a4d9', '2026-12-31 08:20:43.287+00', '2026-12-31 08:20:43.348471+00', '{"time":"2026-12-31T08:20:43.287Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/payment.requested/v1","correlationid":"01a2cb2f-e41b-7f16-b294-0d99e279152f","sequence":"0000000001","subject":"01a2cb2f-e41a-73cc-9e18-c7a7dfb2a4d9","data":{"amount":"207.00","userId":"ada","currency":"EUR","expiresAt":null,"paymentMode":"auto"},"specversion":"1.0","id":"01a2cb2f-e498-7a4c-8212-36049861b7a1","source":"/payment","type":"payment.requested","causationid":"01a2cb2f-e41c-78b9-8c73-8b16b9caf2b7","actor":"payment","traceparent":"00-877fd55d765c19ecdc07e0305fa1c602-3c7b8185ee5fdfcf-01"}', 1),
	(3, '01a2cb2f-e498-7920-898d-61bd7fea3a09', '/payment', 'payment.confirmed', '01a2cb2f-e41a-73cc-9e18-c7a7dfb2a4d9', '2026-12-31 08:20:43.287+00', '2026-12-31 08:20:43.348471+00', '{"time":"2026-12-31T08:20:43.287Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/payment.confirmed/v2","correlationid":"01a2cb2f-e41b-7f16-b294-0d99e279152f","sequence":"0000000002","subject":"01a2cb2f-e41a-73cc-9e18-c7a7dfb2a4d9","data":{"amount":"207.00","userId":"ada","currency":"EUR","decision":{"seed":null,"policy":"description","reason":"the description starts with \"test\""},"attemptId":null,"reference":null},"specversion":"1.0","id":"01a2cb2f-e498-7920-898d-61bd7fea3a09","source":"/payment","type":"payment.confirmed","causationid":"01a2cb2f-e41c-78b9-8c73-8b16b9caf2b7","actor":"payment","traceparent":"00-877fd55d765c19ecdc07e0305fa1c602-3c7b8185ee5fdfcf-01"}', 1),
	(4, '01a2cb2f-e4a9-7c92-8a3f-e3737e5a94c5', '/order', 'order.created', '01a2cb2f-e4a9-7287-9a51-9e9b396a159c', '2026-12-31 08:20:43.305+00', '2026-12-31 08:20:43.348471+00', '{"time":"2026-12-31T08:20:43.305Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/order.created/v2","correlationid":"01a2cb2f-e4a9-74b3-9baa-d13c21f958e6","sequence":"0000000001","subject":"01a2cb2f-e4a9-7287-9a51-9e9b396a159c","data":{"items":[],"amount":"207.00","userId":"ada","currency":"EUR","discount":"0.00","description":"test","paymentMode":"auto","voucherCode":null},"specversion":"1.0","id":"01a2cb2f-e4a9-7c92-8a3f-e3737e5a94c5","source":"/order","type":"order.created","actor":"ada","traceparent":"00-ad8d481729efea935abf94c257cdbb07-c3307add030d8dbc-01"}', 1),
	(5, '01a2cb2f-e4d3-7767-b9f1-c654d6e07df8', '/order', 'order.confirmed', '01a2cb2f-e41a-73cc-9e18-c7a7dfb2a4d9', '2026-12-31 08:20:43.346+00', '2026-12-31 08:20:43.402842+00', '{"time":"2026-12-31T08:20:43.346Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/order.confirmed/v1","correlationid":"01a2cb2f-e41b-7f16-b294-0d99e279152f","sequence":"0000000002","subject":"01a2cb2f-e41a-73cc-9e18-c7a7dfb2a4d9","data":{"amount":"207.00","userId":"ada","currency":"EUR"},"specversion":"1.0","id":"01a2cb2f-e4d3-7767-b9f1-c654d6e07df8","source":"/order","type":"order.confirmed","causationid":"01a2cb2f-e498-7920-898d-61bd7fea3a09","actor":"order","traceparent":"00-877fd55d765c19ecdc07e0305fa1c602-3c7b8185ee5fdfcf-01"}', 1),
	(6, '01a2cb2f-e4d5-7471-a6b0-a85f946a79c2', '/payment', 'payment.requested', '01a2cb2f-e4a9-7287-9a51-9e9b396a159c', '2026-12-31 08:20:43.349+00', '2026-12-31 08:20:43.419459+00', '{"time":"2026-12-31T08:20:43.349Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/payment.requested/v1","correlationid":"01a2cb2f-e4a9-74b3-9baa-d13c21f958e6","sequence":"0000000001","subject":"01a2cb2f-e4a9-7287-9a51-9e9b396a159c","data":{"amount":"207.00","userId":"ada","currency":"EUR","expiresAt":null,"paymentMode":"auto"},"specversion":"1.0","id":"01a2cb2f-e4d5-7471-a6b0-a85f946a79c2","source":"/payment","type":"payment.requested","causationid":"01a2cb2f-e4a9-7c92-8a3f-e3737e5a94c5","actor":"payment","traceparent":"00-ad8d481729efea935abf94c257cdbb07-c3307add030d8dbc-01"}', 1),
	(7, '01a2cb2f-e4d5-7eac-be6b-80a35fa59633', '/payment', 'payment.confirmed', '01a2cb2f-e4a9-7287-9a51-9e9b396a159c', '2026-12-31 08:20:43.349+00', '2026-12-31 08:20:43.419459+00', '{"time":"2026-12-31T08:20:43.349Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/payment.confirmed/v2","correlationid":"01a2cb2f-e4a9-74b3-9baa-d13c21f958e6","sequence":"0000000002","subject":"01a2cb2f-e4a9-7287-9a51-9e9b396a159c","data":{"amount":"207.00","userId":"ada","currency":"EUR","decision":{"seed":null,"policy":"description","reason":"the description starts with \"test\""},"attemptId":null,"reference":null},"specversion":"1.0","id":"01a2cb2f-e4d5-7eac-be6b-80a35fa59633","source":"/payment","type":"payment.confirmed","causationid":"01a2cb2f-e4a9-7c92-8a3f-e3737e5a94c5","actor":"payment","traceparent":"00-ad8d481729efea935abf94c257cdbb07-c3307add030d8dbc-01"}', 1),
	(8, '01a2cb2f-e508-7920-9d76-29bb877c1fb2', '/order', 'order.sent', '01a2cb2f-e41a-73cc-9e18-c7a7dfb2a4d9', '2026-12-31 08:20:43.4+00', '2026-12-31 08:20:43.465632+00', '{"time":"2026-12-31T08:20:43.400Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/order.sent/v1","correlationid":"01a2cb2f-e41b-7f16-b294-0d99e279152f","sequence":"0000000003","subject":"01a2cb2f-e41a-73cc-9e18-c7a7dfb2a4d9","data":{"amount":"207.00","userId":"ada","currency":"EUR","discount":"0.00"},"specversion":"1.0","id":"01a2cb2f-e508-7920-9d76-29bb877c1fb2","source":"/order","type":"order.sent","causationid":"01a2cb2f-e4d3-7767-b9f1-c654d6e07df8","actor":"order","traceparent":"00-877fd55d765c19ecdc07e0305fa1c602-3c7b8185ee5fdfcf-01"}', 1),
	(9, '01a2cb2f-e51a-7c54-9c13-3baa741266f0', '/order', 'order.confirmed', '01a2cb2f-e4a9-7287-9a51-9e9b396a159c', '2026-12-31 08:20:43.418+00', '2026-12-31 08:20:43.465632+00', '{"time":"2026-12-31T08:20:43.418Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/order.confirmed/v1","correlationid":"01a2cb2f-e4a9-74b3-9baa-d13c21f958e6","sequence":"0000000002","subject":"01a2cb2f-e4a9-7287-9a51-9e9b396a159c","data":{"amount":"207.00","userId":"ada","currency":"EUR"},"specversion":"1.0","id":"01a2cb2f-e51a-7c54-9c13-3baa741266f0","source":"/order","type":"order.confirmed","causationid":"01a2cb2f-e4d5-7eac-be6b-80a35fa59633","actor":"order","traceparent":"00-ad8d481729efea935abf94c257cdbb07-c3307add030d8dbc-01"}', 1),
	(10, '01a2cb2f-e546-74f2-bfd6-e517efdf09eb', '/voucher', 'voucher.issued', '01a2cb2f-e41a-73cc-9e18-c7a7dfb2a4d9', '2026-12-31 08:20:43.461+00', '2026-12-31 08:20:43.547854+00', '{"time":"2026-12-31T08:20:43.461Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/voucher.issued/v2","correlationid":"01a2cb2f-e41b-7f16-b294-0d99e279152f","sequence":"0000000001","subject":"01a2cb2f-e41a-73cc-9e18-c7a7dfb2a4d9","data":{"code":"DWQ5-XWMN-W8JQ","amount":"5.00","locked":true,"userId":"ada","currency":"EUR","expiresAt":"2027-03-31T08:20:43.461Z"},"specversion":"1.0","id":"01a2cb2f-e546-74f2-bfd6-e517efdf09eb","source":"/voucher","type":"voucher.issued","causationid":"01a2cb2f-e508-7920-9d76-29bb877c1fb2","actor":"voucher","traceparent":"00-877fd55d765c19ecdc07e0305fa1c602-3c7b8185ee5fdfcf-01"}', 1),
	(11, '01a2cb2f-e55e-7074-976e-c8413897f86b', '/order', 'order.sent', '01a2cb2f-e4a9-7287-9a51-9e9b396a159c', '2026-12-31 08:20:43.486+00', '2026-12-31 08:20:43.562795+00', '{"time":"2026-12-31T08:20:43.486Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/order.sent/v1","correlationid":"01a2cb2f-e4a9-74b3-9baa-d13c21f958e6","sequence":"0000000003","subject":"01a2cb2f-e4a9-7287-9a51-9e9b396a159c","data":{"amount":"207.00","userId":"ada","currency":"EUR","discount":"0.00"},"specversion":"1.0","id":"01a2cb2f-e55e-7074-976e-c8413897f86b","source":"/order","type":"order.sent","causationid":"01a2cb2f-e51a-7c54-9c13-3baa741266f0","actor":"order","traceparent":"00-ad8d481729efea935abf94c257cdbb07-c3307add030d8dbc-01"}', 1),
	(12, '01a2cb2f-e5a4-7e7d-be40-a5142f4df0cf', '/voucher', 'voucher.issued', '01a2cb2f-e4a9-7287-9a51-9e9b396a159c', '2026-12-31 08:20:43.556+00', '2026-12-31 08:20:43.584346+00', '{"time":"2026-12-31T08:20:43.556Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/voucher.issued/v2","correlationid":"01a2cb2f-e4a9-74b3-9baa-d13c21f958e6","sequence":"0000000001","subject":"01a2cb2f-e4a9-7287-9a51-9e9b396a159c","data":{"code":"7EKP-CJWY-87SC","amount":"5.00","locked":true,"userId":"ada","currency":"EUR","expiresAt":"2027-03-31T08:20:43.556Z"},"specversion":"1.0","id":"01a2cb2f-e5a4-7e7d-be40-a5142f4df0cf","source":"/voucher","type":"voucher.issued","causationid":"01a2cb2f-e55e-7074-976e-c8413897f86b","actor":"voucher","traceparent":"00-ad8d481729efea935abf94c257cdbb07-c3307add030d8dbc-01"}', 1),
	(13, '01a2cb2f-e992-706b-9c60-d60c4a49b7f4', '/order', 'order.delivered', '01a2cb2f-e41a-73cc-9e18-c7a7dfb2a4d9', '2026-12-31 08:20:44.562+00', '2026-12-31 08:20:44.597359+00', '{"time":"2026-12-31T08:20:44.562Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/order.delivered/v1","correlationid":"01a2cb2f-e41b-7f16-b294-0d99e279152f","sequence":"0000000004","subject":"01a2cb2f-e41a-73cc-9e18-c7a7dfb2a4d9","data":{"amount":"207.00","userId":"ada","currency":"EUR"},"specversion":"1.0","id":"01a2cb2f-e992-706b-9c60-d60c4a49b7f4","source":"/order","type":"order.delivered","causationid":"01a2cb2f-e508-7920-9d76-29bb877c1fb2","actor":"order","traceparent":"00-877fd55d765c19ecdc07e0305fa1c602-3c7b8185ee5fdfcf-01"}', 1),
	(14, '01a2cb2f-e992-74e2-927a-9f0ddbc98ab6', '/order', 'order.delivered', '01a2cb2f-e4a9-7287-9a51-9e9b396a159c', '2026-12-31 08:20:44.562+00', '2026-12-31 08:20:44.597359+00', '{"time":"2026-12-31T08:20:44.562Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/order.delivered/v1","correlationid":"01a2cb2f-e4a9-74b3-9baa-d13c21f958e6","sequence":"0000000004","subject":"01a2cb2f-e4a9-7287-9a51-9e9b396a159c","data":{"amount":"207.00","userId":"ada","currency":"EUR"},"specversion":"1.0","id":"01a2cb2f-e992-74e2-927a-9f0ddbc98ab6","source":"/order","type":"order.delivered","causationid":"01a2cb2f-e55e-7074-976e-c8413897f86b","actor":"order","traceparent":"00-ad8d481729efea935abf94c257cdbb07-c3307add030d8dbc-01"}', 1),
	(15, '01a2cb2f-ea20-7326-baf1-b3ec3a16f689', '/order', 'order.created', '01a2cb2f-ea20-7113-8d4e-fed9f18cfeea', '2026-12-31 08:20:44.704+00', '2026-12-31 08:20:44.718259+00', '{"time":"2026-12-31T08:20:44.704Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/order.created/v2","correlationid":"01a2cb2f-ea20-753d-813b-7182d0d2ece5","sequence":"0000000001","subject":"01a2cb2f-ea20-7113-8d4e-fed9f18cfeea","data":{"items":[],"amount":"207.00","userId":"ada","currency":"EUR","discount":"0.00","description":"test","paymentMode":"auto","voucherCode":null},"specversion":"1.0","id":"01a2cb2f-ea20-7326-baf1-b3ec3a16f689","source":"/order","type":"order.created","actor":"ada","traceparent":"00-6b2623466704bb1cbd7139a96693155a-9a07df2cba64c85a-01"}', 1),
	(16, '01a2cb2f-ea2b-7ece-9860-10db4492a07e', '/payment', 'payment.requested', '01a2cb2f-ea20-7113-8d4e-fed9f18cfeea', '2026-12-31 08:20:44.715+00', '2026-12-31 08:20:44.745261+00', '{"time":"2026-12-31T08:20:44.715Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/payment.requested/v1","correlationid":"01a2cb2f-ea20-753d-813b-7182d0d2ece5","sequence":"0000000001","subject":"01a2cb2f-ea20-7113-8d4e-fed9f18cfeea","data":{"amount":"207.00","userId":"ada","currency":"EUR","expiresAt":null,"paymentMode":"auto"},"specversion":"1.0","id":"01a2cb2f-ea2b-7ece-9860-10db4492a07e","source":"/payment","type":"payment.requested","causationid":"01a2cb2f-ea20-7326-baf1-b3ec3a16f689","actor":"payment","traceparent":"00-6b2623466704bb1cbd7139a96693155a-9a07df2cba64c85a-01"}', 1),
	(17, '01a2cb2f-ea2b-742d-97c9-53e6b515602e', '/payment', 'payment.confirmed', '01a2cb2f-ea20-7113-8d4e-fed9f18cfeea', '2026-12-31 08:20:44.715+00', '2026-12-31 08:20:44.745261+00', '{"time":"2026-12-31T08:20:44.715Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/payment.confirmed/v2","correlationid":"01a2cb2f-ea20-753d-813b-7182d0d2ece5","sequence":"0000000002","subject":"01a2cb2f-ea20-7113-8d4e-fed9f18cfeea","data":{"amount":"207.00","userId":"ada","currency":"EUR","decision":{"seed":null,"policy":"description","reason":"the description starts with \"test\""},"attemptId":null,"reference":null},"specversion":"1.0","id":"01a2cb2f-ea2b-742d-97c9-53e6b515602e","source":"/payment","type":"payment.confirmed","causationid":"01a2cb2f-ea20-7326-baf1-b3ec3a16f689","actor":"payment","traceparent":"00-6b2623466704bb1cbd7139a96693155a-9a07df2cba64c85a-01"}', 1),
	(18, '01a2cb2f-ea3a-7541-907a-19df57d58979', '/order', 'order.created', '01a2cb2f-ea3a-78d1-8880-02624187ef2b', '2026-12-31 08:20:44.73+00', '2026-12-31 08:20:44.753394+00', '{"time":"2026-12-31T08:20:44.730Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/order.created/v2","correlationid":"01a2cb2f-ea3a-79aa-b03f-8926f9a4f8a4","sequence":"0000000001","subject":"01a2cb2f-ea3a-78d1-8880-02624187ef2b","data":{"items":[],"amount":"207.00","userId":"ada","currency":"EUR","discount":"0.00","description":"test","paymentMode":"manual","voucherCode":null},"specversion":"1.0","id":"01a2cb2f-ea3a-7541-907a-19df57d58979","source":"/order","type":"order.created","actor":"ada","traceparent":"00-f121bc945c926bb114c4179b828e35e5-48e984c14599153b-01"}', 1),
	(19, '01a2cb2f-ea44-7da4-9afe-f86e428dd1f9', '/order', 'order.confirmed', '01a2cb2f-ea20-7113-8d4e-fed9f18cfeea', '2026-12-31 08:20:44.74+00', '2026-12-31 08:20:44.777922+00', '{"time":"2026-12-31T08:20:44.740Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/order.confirmed/v1","correlationid":"01a2cb2f-ea20-753d-813b-7182d0d2ece5","sequence":"0000000002","subject":"01a2cb2f-ea20-7113-8d4e-fed9f18cfeea","data":{"amount":"207.00","userId":"ada","currency":"EUR"},"specversion":"1.0","id":"01a2cb2f-ea44-7da4-9afe-f86e428dd1f9","source":"/order","type":"order.confirmed","causationid":"01a2cb2f-ea2b-742d-97c9-53e6b515602e","actor":"order","traceparent":"00-6b2623466704bb1cbd7139a96693155a-9a07df2cba64c85a-01"}', 1),
	(20, '01a2cb2f-ea5a-7db8-bafb-109fb703164e', '/order', 'order.created', '01a2cb2f-ea5a-7c0a-9e52-a94705a4f579', '2026-12-31 08:20:44.762+00', '2026-12-31 08:20:44.803879+00', '{"time":"2026-12-31T08:20:44.762Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/order.created/v2","correlationid":"01a2cb2f-ea5a-707b-b06c-a2e33b227c19","sequence":"0000000001","subject":"01a2cb2f-ea5a-7c0a-9e52-a94705a4f579","data":{"items":[],"amount":"209.00","userId":"ada","currency":"EUR","discount":"0.00","description":"test","paymentMode":"auto","voucherCode":null},"specversion":"1.0","id":"01a2cb2f-ea5a-7db8-bafb-109fb703164e","source":"/order","type":"order.created","actor":"ada","traceparent":"00-60f2b0b37ade4936d220313d0aa1dcba-3244556ff27741cb-01"}', 1),
	(21, '01a2cb2f-ea50-7f9f-a078-1397089492fe', '/payment', 'payment.requested', '01a2cb2f-ea3a-78d1-8880-02624187ef2b', '2026-12-31 08:20:44.751+00', '2026-12-31 08:20:44.818305+00', '{"time":"2026-12-31T08:20:44.751Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/payment.requested/v1","correlationid":"01a2cb2f-ea3a-79aa-b03f-8926f9a4f8a4","sequence":"0000000001","subject":"01a2cb2f-ea3a-78d1-8880-02624187ef2b","data":{"amount":"207.00","userId":"ada","currency":"EUR","expiresAt":"2027-01-01T08:20:44.751Z","paymentMode":"manual"},"specversion":"1.0","id":"01a2cb2f-ea50-7f9f-a078-1397089492fe","source":"/payment","type":"payment.requested","causationid":"01a2cb2f-ea3a-7541-907a-19df57d58979","actor":"payment","traceparent":"00-f121bc945c926bb114c4179b828e35e5-48e984c14599153b-01"}', 1),
	(22, '01a2cb2f-ea72-7073-ae45-822f4558321b', '/order', 'order.sent', '01a2cb2f-ea20-7113-8d4e-fed9f18cfeea', '2026-12-31 08:20:44.786+00', '2026-12-31 08:20:44.841156+00', '{"time":"2026-12-31T08:20:44.786Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/order.sent/v1","correlationid":"01a2cb2f-ea20-753d-813b-7182d0d2ece5","sequence":"0000000003","subject":"01a2cb2f-ea20-7113-8d4e-fed9f18cfeea","data":{"amount":"207.00","userId":"ada","currency":"EUR","discount":"0.00"},"specversion":"1.0","id":"01a2cb2f-ea72-7073-ae45-822f4558321b","source":"/order","type":"order.sent","causationid":"01a2cb2f-ea44-7da4-9afe-f86e428dd1f9","actor":"order","traceparent":"00-6b2623466704bb1cbd7139a96693155a-9a07df2cba64c85a-01"}', 1),
	(23, '01a2cb2f-eaa1-790c-9f4e-471a0efd3e12', '/voucher', 'voucher.issued', '01a2cb2f-ea20-7113-8d4e-fed9f18cfeea', '2026-12-31 08:20:44.83+00', '2026-12-31 08:20:44.878587+00', '{"time":"2026-12-31T08:20:44.830Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/voucher.issued/v2","correlationid":"01a2cb2f-ea20-753d-813b-7182d0d2ece5","sequence":"0000000001","subject":"01a2cb2f-ea20-7113-8d4e-fed9f18cfeea","data":{"code":"XRXD-PQG9-PQPD","amount":"5.00","locked":true,"userId":"ada","currency":"EUR","expiresAt":"2027-03-31T08:20:44.830Z"},"specversion":"1.0","id":"01a2cb2f-eaa1-790c-9f4e-471a0efd3e12","source":"/voucher","type":"voucher.issued","causationid":"01a2cb2f-ea72-7073-ae45-822f4558321b","actor":"voucher","traceparent":"00-6b2623466704bb1cbd7139a96693155a-9a07df2cba64c85a-01"}', 1),
	(24, '01a2cb2f-eb20-7eff-9f05-f91e612102f5', '/order', 'order.created', '01a2cb2f-eb20-786c-97ec-e98ce602b60c', '2026-12-31 08:20:44.96+00', '2026-12-31 08:20:44.980023+00', '{"time":"2026-12-31T08:20:44.960Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/order.created/v2","correlationid":"01a2cb2f-eb20-7044-9cd5-1705c82d13b4","sequence":"0000000001","subject":"01a2cb2f-eb20-786c-97ec-e98ce602b60c","data":{"items":[],"amount":"208.00","userId":"ada","currency":"EUR","discount":"0.00","description":"test","paymentMode":"auto","voucherCode":null},"specversion":"1.0","id":"01a2cb2f-eb20-7eff-9f05-f91e612102f5","source":"/order","type":"order.created","actor":"ada","traceparent":"00-2990825dad93d94281ba94f80ed12eb4-1ee144b3690d9d30-01"}', 1);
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
SELECT pg_catalog.setval('public.archive_position_seq', 24, true);
SELECT pg_catalog.setval('public.migrations_id_seq', 9, true);
ALTER TABLE ONLY eventing.answers
    ADD CONSTRAINT answers_pkey PRIMARY KEY (id);
ALTER TABLE ONLY eventing.consumers
    ADD CONSTRAINT consumers_pkey PRIMARY KEY (consumer);
ALTER TABLE ONLY eventing.dead_letters
    ADD CONSTRAINT dead_letters_letter_id_key UNIQUE (letter_id);
ALTER TABLE ONLY eventing.dead_letters
    ADD CONSTRAINT dead_letters_pkey PRIMARY KEY (id);
ALTER TABLE ONLY eventing.event_log
    ADD CONSTRAINT event_log_pkey PRIMARY KEY ("position");
ALTER TABLE ONLY eventing.event_log
    ADD CONSTRAINT event_log_stream_version UNIQUE (stream, version);
ALTER TABLE ONLY eventing.held_events
    ADD CONSTRAINT held_events_pkey PRIMARY KEY (subject_id, "position");
ALTER TABLE ONLY eventing.held_subjects
    ADD CONSTRAINT held_subjects_key UNIQUE (consumer, source, subject);
ALTER TABLE ONLY eventing.held_subjects
    ADD CONSTRAINT held_subjects_pkey PRIMARY KEY (id);
ALTER TABLE ONLY eventing.inbox
    ADD CONSTRAINT inbox_message PRIMARY KEY (source, id, service);
ALTER TABLE ONLY eventing.lag_samples
    ADD CONSTRAINT lag_samples_pkey PRIMARY KEY (at);
ALTER TABLE ONLY eventing.operations
    ADD CONSTRAINT operations_pkey PRIMARY KEY (id);
ALTER TABLE ONLY eventing.rebuilds
    ADD CONSTRAINT rebuilds_pkey PRIMARY KEY (projection);
ALTER TABLE ONLY eventing.refused_events
    ADD CONSTRAINT refused_events_pkey PRIMARY KEY ("position");
ALTER TABLE ONLY eventing.refused_subjects
    ADD CONSTRAINT refused_subjects_pkey PRIMARY KEY (service, subject);
ALTER TABLE ONLY eventing.relays
    ADD CONSTRAINT relays_pkey PRIMARY KEY (service);
ALTER TABLE ONLY eventing.samples
    ADD CONSTRAINT samples_pkey PRIMARY KEY (consumer, at);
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
CREATE INDEX held_subjects_due ON eventing.held_subjects USING btree (consumer, due);
CREATE INDEX held_subjects_failed ON eventing.held_subjects USING btree (consumer, letter_id) WHERE (error IS NOT NULL);
CREATE INDEX inbox_handled_at ON eventing.inbox USING btree (handled_at);
CREATE INDEX operations_at ON eventing.operations USING btree (at, id);
CREATE INDEX operations_event_id ON eventing.operations USING btree (event_id);
CREATE INDEX refused_events_subject ON eventing.refused_events USING btree (service, subject, "position");
CREATE INDEX refused_subjects_due ON eventing.refused_subjects USING btree (service, due);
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
CREATE TABLE eventing.consumers (
    consumer text NOT NULL,
    service text NOT NULL,
    namespace text NOT NULL,
    patterns jsonb NOT NULL,
    delays jsonb NOT NULL,
    ordered boolean NOT NULL,
    exchange text,
    started_at timestamp with time zone DEFAULT now() NOT NULL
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
    parked_at timestamp with time zone DEFAULT now() NOT NULL
);
ALTER TABLE eventing.dead_letters ALTER COLUMN id ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME eventing.dead_letters_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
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
    letter_id uuid
);
CREATE TABLE eventing.inbox (
    source text NOT NULL,
    id text NOT NULL,
    service text DEFAULT 'gateway'::text NOT NULL,
    handled_at timestamp with time zone DEFAULT now() NOT NULL,
    event_time timestamp with time zone,
    tries integer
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
	('79498c3f-3ed7-42b6-ac85-30e4476e192398936d8b-7d4b-4214-a05a-b72c9263a944');













INSERT INTO eventing.schema_versions VALUES
	(1, '2026-12-31 08:20:42.889577+00', '2026-12-31 08:18:56.121404+00'),
	(2, '2026-12-31 08:20:42.889577+00', '2026-12-31 08:18:56.121404+00'),
	(3, '2026-12-31 08:20:42.889577+00', '2026-12-31 08:18:56.121404+00');



INSERT INTO public.migrations VALUES
	(1, 1764000000020, 'ServiceTables1764000000020'),
	(2, 1764000000021, 'Streams1764000000021'),
	(3, 1764000000022, 'ResponsesByTime1764000000022'),
	(4, 1764000000023, 'RebuildOrigin1764000000023'),
	(5, 1764000300000, 'Sessions1764000300000');



SELECT pg_catalog.setval('eventing.dead_letters_id_seq', 1, false);
SELECT pg_catalog.setval('eventing.event_log_position_seq', 1, false);
SELECT pg_catalog.setval('public.migrations_id_seq', 5, true);
ALTER TABLE ONLY eventing.answers
    ADD CONSTRAINT answers_pkey PRIMARY KEY (id);
ALTER TABLE ONLY eventing.consumers
    ADD CONSTRAINT consumers_pkey PRIMARY KEY (consumer);
ALTER TABLE ONLY eventing.dead_letters
    ADD CONSTRAINT dead_letters_letter_id_key UNIQUE (letter_id);
ALTER TABLE ONLY eventing.dead_letters
    ADD CONSTRAINT dead_letters_pkey PRIMARY KEY (id);
ALTER TABLE ONLY eventing.event_log
    ADD CONSTRAINT event_log_pkey PRIMARY KEY ("position");
ALTER TABLE ONLY eventing.event_log
    ADD CONSTRAINT event_log_stream_version UNIQUE (stream, version);
ALTER TABLE ONLY eventing.held_events
    ADD CONSTRAINT held_events_pkey PRIMARY KEY (subject_id, "position");
ALTER TABLE ONLY eventing.held_subjects
    ADD CONSTRAINT held_subjects_key UNIQUE (consumer, source, subject);
ALTER TABLE ONLY eventing.held_subjects
    ADD CONSTRAINT held_subjects_pkey PRIMARY KEY (id);
ALTER TABLE ONLY eventing.inbox
    ADD CONSTRAINT inbox_message PRIMARY KEY (source, id, service);
ALTER TABLE ONLY eventing.lag_samples
    ADD CONSTRAINT lag_samples_pkey PRIMARY KEY (at);
ALTER TABLE ONLY eventing.operations
    ADD CONSTRAINT operations_pkey PRIMARY KEY (id);
ALTER TABLE ONLY eventing.rebuilds
    ADD CONSTRAINT rebuilds_pkey PRIMARY KEY (projection);
ALTER TABLE ONLY eventing.refused_events
    ADD CONSTRAINT refused_events_pkey PRIMARY KEY ("position");
ALTER TABLE ONLY eventing.refused_subjects
    ADD CONSTRAINT refused_subjects_pkey PRIMARY KEY (service, subject);
ALTER TABLE ONLY eventing.relays
    ADD CONSTRAINT relays_pkey PRIMARY KEY (service);
ALTER TABLE ONLY eventing.samples
    ADD CONSTRAINT samples_pkey PRIMARY KEY (consumer, at);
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
CREATE INDEX held_subjects_due ON eventing.held_subjects USING btree (consumer, due);
CREATE INDEX held_subjects_failed ON eventing.held_subjects USING btree (consumer, letter_id) WHERE (error IS NOT NULL);
CREATE INDEX inbox_handled_at ON eventing.inbox USING btree (handled_at);
CREATE INDEX operations_at ON eventing.operations USING btree (at, id);
CREATE INDEX operations_event_id ON eventing.operations USING btree (event_id);
CREATE INDEX refused_events_subject ON eventing.refused_events USING btree (service, subject, "position");
CREATE INDEX refused_subjects_due ON eventing.refused_subjects USING btree (service, due);
CREATE INDEX samples_at ON eventing.samples USING btree (at);
CREATE INDEX timers_due ON eventing.timers USING btree (service, due);
CREATE INDEX timers_subject ON eventing.timers USING btree (subject);
CREATE INDEX sessions_by_use ON public.sessions USING btree (used_at);
CREATE TRIGGER check_positions BEFORE INSERT ON eventing.event_log FOR EACH STATEMENT WHEN ((current_setting('eventing.positions'::text, true) IS DISTINCT FROM 'checked'::text)) EXECUTE FUNCTION eventing.check_positions();
CREATE TRIGGER keep_refused BEFORE DELETE ON eventing.event_log FOR EACH ROW EXECUTE FUNCTION eventing.keep_refused();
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
CREATE TABLE eventing.consumers (
    consumer text NOT NULL,
    service text NOT NULL,
    namespace text NOT NULL,
    patterns jsonb NOT NULL,
    delays jsonb NOT NULL,
    ordered boolean NOT NULL,
    exchange text,
    started_at timestamp with time zone DEFAULT now() NOT NULL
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
    parked_at timestamp with time zone DEFAULT now() NOT NULL
);
ALTER TABLE eventing.dead_letters ALTER COLUMN id ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME eventing.dead_letters_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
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
    letter_id uuid
);
CREATE TABLE eventing.inbox (
    source text NOT NULL,
    id text NOT NULL,
    service text DEFAULT 'order'::text NOT NULL,
    handled_at timestamp with time zone DEFAULT now() NOT NULL,
    event_time timestamp with time zone,
    tries integer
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
    search_name text
);
ALTER TABLE ONLY public.migrations ALTER COLUMN id SET DEFAULT nextval('public.migrations_id_seq'::regclass);
INSERT INTO eventing.answers VALUES
	('GwLXsiE7D9DiSB8qQPa0rM-w98h8AxC5ZgAQdwI4bCU', 'r22BHKcmYJrzkQnvgeBkT7RbBIAMuXvGmmFYZ6GivF4', 201, '{"ETag": "\"1\"", "Location": "/api/orders/01a2cb2f-effe-7a7f-a5e3-9618852b11ff", "Content-Type": "application/json; charset=utf-8"}', '{"id":"01a2cb2f-effe-7a7f-a5e3-9618852b11ff","userId":"ada","amount":"210.00","currency":"EUR","description":"test","items":[],"status":"created","cancelReason":null,"paymentMode":"auto","voucherCode":null,"discount":"0.00","customer":null,"shippingAddress":null,"reference":null,"metadata":null,"shipment":null,"onHold":false,"createdAt":"2026-12-31T08:20:46.206Z","updatedAt":"2026-12-31T08:20:46.206Z","version":1}', '2026-12-31 08:20:46.207961+00');
INSERT INTO eventing.answers_secret VALUES
	('e3ebd49c-5736-43e2-81fd-61b9c0e9d9cffa4e61bb-ae2e-4753-892f-0897a7848810');
INSERT INTO eventing.consumers VALUES
	('order', 'order', 'ordermill', '["payment.requested", "payment.confirmed", "payment.declined", "payment.refunded", "payment.reversed", "payment.disputed", "payment.dispute-closed", "payment.voided", "voucher.issued", "voucher.redeemed", "voucher.rejected", "voucher.released", "voucher.revoked", "voucher.expired"]', '[1000, 10000, 60000]', false, NULL, '2026-12-31 08:20:42.454326+00');

INSERT INTO eventing.event_log OVERRIDING SYSTEM VALUE VALUES
	(1, '2126', 'order', 'order-01a2cb2f-e41a-73cc-9e18-c7a7dfb2a4d9', 1, '01a2cb2f-e41c-78b9-8c73-8b16b9caf2b7', 'order.created', 2, '01a2cb2f-e41a-73cc-9e18-c7a7dfb2a4d9', '2026-12-31 08:20:43.162+00', '{"items": [{"name": "mug", "price": "69.00", "quantity": 3}], "amount": "207.00", "userId": "ada", "currency": "EUR", "discount": "0.00", "description": "test", "paymentMode": "auto", "voucherCode": null}', '{"actor": "ada", "source": "/order", "traceparent": "00-877fd55d765c19ecdc07e0305fa1c602-3c7b8185ee5fdfcf-01", "correlationid": "01a2cb2f-e41b-7f16-b294-0d99e279152f"}', false, '2026-12-31 08:20:43.16692+00', '2026-12-31 08:18:56.121404+00'),
	(2, '2130', 'order', 'order-01a2cb2f-e4a9-7287-9a51-9e9b396a159c', 1, '01a2cb2f-e4a9-7c92-8a3f-e3737e5a94c5', 'order.created', 2, '01a2cb2f-e4a9-7287-9a51-9e9b396a159c', '2026-12-31 08:20:43.305+00', '{"items": [], "amount": "207.00", "userId": "ada", "currency": "EUR", "discount": "0.00", "description": "test", "paymentMode": "auto", "voucherCode": null}', '{"actor": "ada", "source": "/order", "traceparent": "00-ad8d481729efea935abf94c257cdbb07-c3307add030d8dbc-01", "correlationid": "01a2cb2f-e4a9-74b3-9baa-d13c21f958e6"}', false, '2026-12-31 08:20:43.310494+00', '2026-12-31 08:18:56.121404+00'),
	(5, '2133', 'order', 'order-01a2cb2f-e41a-73cc-9e18-c7a7dfb2a4d9', 2, '01a2cb2f-e4d3-7767-b9f1-c654d6e07df8', 'order.confirmed', 1, '01a2cb2f-e41a-73cc-9e18-c7a7dfb2a4d9', '2026-12-31 08:20:43.346+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR"}', '{"actor": "order", "source": "/order", "causationid": "01a2cb2f-e498-7920-898d-61bd7fea3a09", "traceparent": "00-877fd55d765c19ecdc07e0305fa1c602-3c7b8185ee5fdfcf-01", "correlationid": "01a2cb2f-e41b-7f16-b294-0d99e279152f"}', false, '2026-12-31 08:20:43.356771+00', '2026-12-31 08:18:56.121404+00'),
	(3, '2133', 'order', 'timeline-01a2cb2f-e41a-73cc-9e18-c7a7dfb2a4d9', NULL, '01a2cb2f-e498-7a4c-8212-36049861b7a1', 'payment.requested', 1, '01a2cb2f-e41a-73cc-9e18-c7a7dfb2a4d9', '2026-12-31 08:20:43.287+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "expiresAt": null, "paymentMode": "auto"}', '{"actor": "payment", "source": "/payment", "sequence": "0000000001", "causationid": "01a2cb2f-e41c-78b9-8c73-8b16b9caf2b7", "traceparent": "00-877fd55d765c19ecdc07e0305fa1c602-3c7b8185ee5fdfcf-01", "correlationid": "01a2cb2f-e41b-7f16-b294-0d99e279152f"}', true, '2026-12-31 08:20:43.356771+00', '2026-12-31 08:18:56.121404+00'),
	(4, '2133', 'order', 'timeline-01a2cb2f-e41a-73cc-9e18-c7a7dfb2a4d9', NULL, '01a2cb2f-e498-7920-898d-61bd7fea3a09', 'payment.confirmed', 2, '01a2cb2f-e41a-73cc-9e18-c7a7dfb2a4d9', '2026-12-31 08:20:43.287+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "decision": {"seed": null, "policy": "description", "reason": "the description starts with \"test\""}, "attemptId": null, "reference": null}', '{"actor": "payment", "source": "/payment", "sequence": "0000000002", "causationid": "01a2cb2f-e41c-78b9-8c73-8b16b9caf2b7", "traceparent": "00-877fd55d765c19ecdc07e0305fa1c602-3c7b8185ee5fdfcf-01", "correlationid": "01a2cb2f-e41b-7f16-b294-0d99e279152f"}', true, '2026-12-31 08:20:43.356771+00', '2026-12-31 08:18:56.121404+00'),
	(6, '2139', 'order', 'order-01a2cb2f-e41a-73cc-9e18-c7a7dfb2a4d9', 3, '01a2cb2f-e508-7920-9d76-29bb877c1fb2', 'order.sent', 1, '01a2cb2f-e41a-73cc-9e18-c7a7dfb2a4d9', '2026-12-31 08:20:43.4+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "discount": "0.00"}', '{"actor": "order", "source": "/order", "causationid": "01a2cb2f-e4d3-7767-b9f1-c654d6e07df8", "traceparent": "00-877fd55d765c19ecdc07e0305fa1c602-3c7b8185ee5fdfcf-01", "correlationid": "01a2cb2f-e41b-7f16-b294-0d99e279152f"}', false, '2026-12-31 08:20:43.406376+00', '2026-12-31 08:18:56.121404+00'),
	(9, '2141', 'order', 'order-01a2cb2f-e4a9-7287-9a51-9e9b396a159c', 2, '01a2cb2f-e51a-7c54-9c13-3baa741266f0', 'order.confirmed', 1, '01a2cb2f-e4a9-7287-9a51-9e9b396a159c', '2026-12-31 08:20:43.418+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR"}', '{"actor": "order", "source": "/order", "causationid": "01a2cb2f-e4d5-7eac-be6b-80a35fa59633", "traceparent": "00-ad8d481729efea935abf94c257cdbb07-c3307add030d8dbc-01", "correlationid": "01a2cb2f-e4a9-74b3-9baa-d13c21f958e6"}', false, '2026-12-31 08:20:43.423785+00', '2026-12-31 08:18:56.121404+00'),
	(7, '2141', 'order', 'timeline-01a2cb2f-e4a9-7287-9a51-9e9b396a159c', NULL, '01a2cb2f-e4d5-7471-a6b0-a85f946a79c2', 'payment.requested', 1, '01a2cb2f-e4a9-7287-9a51-9e9b396a159c', '2026-12-31 08:20:43.349+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "expiresAt": null, "paymentMode": "auto"}', '{"actor": "payment", "source": "/payment", "sequence": "0000000001", "causationid": "01a2cb2f-e4a9-7c92-8a3f-e3737e5a94c5", "traceparent": "00-ad8d481729efea935abf94c257cdbb07-c3307add030d8dbc-01", "correlationid": "01a2cb2f-e4a9-74b3-9baa-d13c21f958e6"}', true, '2026-12-31 08:20:43.423785+00', '2026-12-31 08:18:56.121404+00'),
	(8, '2141', 'order', 'timeline-01a2cb2f-e4a9-7287-9a51-9e9b396a159c', NULL, '01a2cb2f-e4d5-7eac-be6b-80a35fa59633', 'payment.confirmed', 2, '01a2cb2f-e4a9-7287-9a51-9e9b396a159c', '2026-12-31 08:20:43.349+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "decision": {"seed": null, "policy": "description", "reason": "the description starts with \"test\""}, "attemptId": null, "reference": null}', '{"actor": "payment", "source": "/payment", "sequence": "0000000002", "causationid": "01a2cb2f-e4a9-7c92-8a3f-e3737e5a94c5", "traceparent": "00-ad8d481729efea935abf94c257cdbb07-c3307add030d8dbc-01", "correlationid": "01a2cb2f-e4a9-74b3-9baa-d13c21f958e6"}', true, '2026-12-31 08:20:43.423785+00', '2026-12-31 08:18:56.121404+00'),
	(10, '2147', 'order', 'order-01a2cb2f-e4a9-7287-9a51-9e9b396a159c', 3, '01a2cb2f-e55e-7074-976e-c8413897f86b', 'order.sent', 1, '01a2cb2f-e4a9-7287-9a51-9e9b396a159c', '2026-12-31 08:20:43.486+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "discount": "0.00"}', '{"actor": "order", "source": "/order", "causationid": "01a2cb2f-e51a-7c54-9c13-3baa741266f0", "traceparent": "00-ad8d481729efea935abf94c257cdbb07-c3307add030d8dbc-01", "correlationid": "01a2cb2f-e4a9-74b3-9baa-d13c21f958e6"}', false, '2026-12-31 08:20:43.495096+00', '2026-12-31 08:18:56.121404+00'),
	(11, '2150', 'order', 'timeline-01a2cb2f-e41a-73cc-9e18-c7a7dfb2a4d9', NULL, '01a2cb2f-e546-74f2-bfd6-e517efdf09eb', 'voucher.issued', 2, '01a2cb2f-e41a-73cc-9e18-c7a7dfb2a4d9', '2026-12-31 08:20:43.461+00', '{"code": "DWQ5-XWMN-W8JQ", "amount": "5.00", "locked": true, "userId": "ada", "currency": "EUR", "expiresAt": "2027-03-31T08:20:43.461Z"}', '{"actor": "voucher", "source": "/voucher", "sequence": "0000000001", "causationid": "01a2cb2f-e508-7920-9d76-29bb877c1fb2", "traceparent": "00-877fd55d765c19ecdc07e0305fa1c602-3c7b8185ee5fdfcf-01", "correlationid": "01a2cb2f-e41b-7f16-b294-0d99e279152f"}', true, '2026-12-31 08:20:43.557378+00', '2026-12-31 08:18:56.121404+00'),
	(12, '2155', 'order', 'timeline-01a2cb2f-e4a9-7287-9a51-9e9b396a159c', NULL, '01a2cb2f-e5a4-7e7d-be40-a5142f4df0cf', 'voucher.issued', 2, '01a2cb2f-e4a9-7287-9a51-9e9b396a159c', '2026-12-31 08:20:43.556+00', '{"code": "7EKP-CJWY-87SC", "amount": "5.00", "locked": true, "userId": "ada", "currency": "EUR", "expiresAt": "2027-03-31T08:20:43.556Z"}', '{"actor": "voucher", "source": "/voucher", "sequence": "0000000001", "causationid": "01a2cb2f-e55e-7074-976e-c8413897f86b", "traceparent": "00-ad8d481729efea935abf94c257cdbb07-c3307add030d8dbc-01", "correlationid": "01a2cb2f-e4a9-74b3-9baa-d13c21f958e6"}', true, '2026-12-31 08:20:43.588347+00', '2026-12-31 08:18:56.121404+00'),
	(13, '2162', 'order', 'order-01a2cb2f-e41a-73cc-9e18-c7a7dfb2a4d9', 4, '01a2cb2f-e992-706b-9c60-d60c4a49b7f4', 'order.delivered', 1, '01a2cb2f-e41a-73cc-9e18-c7a7dfb2a4d9', '2026-12-31 08:20:44.562+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR"}', '{"actor": "order", "source": "/order", "causationid": "01a2cb2f-e508-7920-9d76-29bb877c1fb2", "traceparent": "00-877fd55d765c19ecdc07e0305fa1c602-3c7b8185ee5fdfcf-01", "correlationid": "01a2cb2f-e41b-7f16-b294-0d99e279152f"}', false, '2026-12-31 08:20:44.563767+00', '2026-12-31 08:18:56.121404+00'),
	(14, '2162', 'order', 'order-01a2cb2f-e4a9-7287-9a51-9e9b396a159c', 4, '01a2cb2f-e992-74e2-927a-9f0ddbc98ab6', 'order.delivered', 1, '01a2cb2f-e4a9-7287-9a51-9e9b396a159c', '2026-12-31 08:20:44.562+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR"}', '{"actor": "order", "source": "/order", "causationid": "01a2cb2f-e55e-7074-976e-c8413897f86b", "traceparent": "00-ad8d481729efea935abf94c257cdbb07-c3307add030d8dbc-01", "correlationid": "01a2cb2f-e4a9-74b3-9baa-d13c21f958e6"}', false, '2026-12-31 08:20:44.563767+00', '2026-12-31 08:18:56.121404+00'),
	(15, '2167', 'order', 'order-01a2cb2f-ea20-7113-8d4e-fed9f18cfeea', 1, '01a2cb2f-ea20-7326-baf1-b3ec3a16f689', 'order.created', 2, '01a2cb2f-ea20-7113-8d4e-fed9f18cfeea', '2026-12-31 08:20:44.704+00', '{"items": [], "amount": "207.00", "userId": "ada", "currency": "EUR", "discount": "0.00", "description": "test", "paymentMode": "auto", "voucherCode": null}', '{"actor": "ada", "source": "/order", "traceparent": "00-6b2623466704bb1cbd7139a96693155a-9a07df2cba64c85a-01", "correlationid": "01a2cb2f-ea20-753d-813b-7182d0d2ece5"}', false, '2026-12-31 08:20:44.71037+00', '2026-12-31 08:18:56.121404+00'),
	(23, '2195', 'order', 'timeline-01a2cb2f-ea20-7113-8d4e-fed9f18cfeea', NULL, '01a2cb2f-eaa1-790c-9f4e-471a0efd3e12', 'voucher.issued', 2, '01a2cb2f-ea20-7113-8d4e-fed9f18cfeea', '2026-12-31 08:20:44.83+00', '{"code": "XRXD-PQG9-PQPD", "amount": "5.00", "locked": true, "userId": "ada", "currency": "EUR", "expiresAt": "2027-03-31T08:20:44.830Z"}', '{"actor": "voucher", "source": "/voucher", "sequence": "0000000001", "causationid": "01a2cb2f-ea72-7073-ae45-822f4558321b", "traceparent": "00-6b2623466704bb1cbd7139a96693155a-9a07df2cba64c85a-01", "correlationid": "01a2cb2f-ea20-753d-813b-7182d0d2ece5"}', true, '2026-12-31 08:20:44.893797+00', '2026-12-31 08:18:56.121404+00'),
	(16, '2171', 'order', 'order-01a2cb2f-ea3a-78d1-8880-02624187ef2b', 1, '01a2cb2f-ea3a-7541-907a-19df57d58979', 'order.created', 2, '01a2cb2f-ea3a-78d1-8880-02624187ef2b', '2026-12-31 08:20:44.73+00', '{"items": [], "amount": "207.00", "userId": "ada", "currency": "EUR", "discount": "0.00", "description": "test", "paymentMode": "manual", "voucherCode": null}', '{"actor": "ada", "source": "/order", "traceparent": "00-f121bc945c926bb114c4179b828e35e5-48e984c14599153b-01", "correlationid": "01a2cb2f-ea3a-79aa-b03f-8926f9a4f8a4"}', false, '2026-12-31 08:20:44.73373+00', '2026-12-31 08:18:56.121404+00'),
	(19, '2175', 'order', 'order-01a2cb2f-ea20-7113-8d4e-fed9f18cfeea', 2, '01a2cb2f-ea44-7da4-9afe-f86e428dd1f9', 'order.confirmed', 1, '01a2cb2f-ea20-7113-8d4e-fed9f18cfeea', '2026-12-31 08:20:44.74+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR"}', '{"actor": "order", "source": "/order", "causationid": "01a2cb2f-ea2b-742d-97c9-53e6b515602e", "traceparent": "00-6b2623466704bb1cbd7139a96693155a-9a07df2cba64c85a-01", "correlationid": "01a2cb2f-ea20-753d-813b-7182d0d2ece5"}', false, '2026-12-31 08:20:44.751228+00', '2026-12-31 08:18:56.121404+00'),
	(17, '2175', 'order', 'timeline-01a2cb2f-ea20-7113-8d4e-fed9f18cfeea', NULL, '01a2cb2f-ea2b-7ece-9860-10db4492a07e', 'payment.requested', 1, '01a2cb2f-ea20-7113-8d4e-fed9f18cfeea', '2026-12-31 08:20:44.715+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "expiresAt": null, "paymentMode": "auto"}', '{"actor": "payment", "source": "/payment", "sequence": "0000000001", "causationid": "01a2cb2f-ea20-7326-baf1-b3ec3a16f689", "traceparent": "00-6b2623466704bb1cbd7139a96693155a-9a07df2cba64c85a-01", "correlationid": "01a2cb2f-ea20-753d-813b-7182d0d2ece5"}', true, '2026-12-31 08:20:44.751228+00', '2026-12-31 08:18:56.121404+00'),
	(18, '2175', 'order', 'timeline-01a2cb2f-ea20-7113-8d4e-fed9f18cfeea', NULL, '01a2cb2f-ea2b-742d-97c9-53e6b515602e', 'payment.confirmed', 2, '01a2cb2f-ea20-7113-8d4e-fed9f18cfeea', '2026-12-31 08:20:44.715+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "decision": {"seed": null, "policy": "description", "reason": "the description starts with \"test\""}, "attemptId": null, "reference": null}', '{"actor": "payment", "source": "/payment", "sequence": "0000000002", "causationid": "01a2cb2f-ea20-7326-baf1-b3ec3a16f689", "traceparent": "00-6b2623466704bb1cbd7139a96693155a-9a07df2cba64c85a-01", "correlationid": "01a2cb2f-ea20-753d-813b-7182d0d2ece5"}', true, '2026-12-31 08:20:44.751228+00', '2026-12-31 08:18:56.121404+00'),
	(20, '2178', 'order', 'order-01a2cb2f-ea5a-7c0a-9e52-a94705a4f579', 1, '01a2cb2f-ea5a-7db8-bafb-109fb703164e', 'order.created', 2, '01a2cb2f-ea5a-7c0a-9e52-a94705a4f579', '2026-12-31 08:20:44.762+00', '{"items": [], "amount": "209.00", "userId": "ada", "currency": "EUR", "discount": "0.00", "description": "test", "paymentMode": "auto", "voucherCode": null}', '{"actor": "ada", "source": "/order", "traceparent": "00-60f2b0b37ade4936d220313d0aa1dcba-3244556ff27741cb-01", "correlationid": "01a2cb2f-ea5a-707b-b06c-a2e33b227c19"}', false, '2026-12-31 08:20:44.766425+00', '2026-12-31 08:18:56.121404+00'),
	(21, '2183', 'order', 'order-01a2cb2f-ea20-7113-8d4e-fed9f18cfeea', 3, '01a2cb2f-ea72-7073-ae45-822f4558321b', 'order.sent', 1, '01a2cb2f-ea20-7113-8d4e-fed9f18cfeea', '2026-12-31 08:20:44.786+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "discount": "0.00"}', '{"actor": "order", "source": "/order", "causationid": "01a2cb2f-ea44-7da4-9afe-f86e428dd1f9", "traceparent": "00-6b2623466704bb1cbd7139a96693155a-9a07df2cba64c85a-01", "correlationid": "01a2cb2f-ea20-753d-813b-7182d0d2ece5"}', false, '2026-12-31 08:20:44.805376+00', '2026-12-31 08:18:56.121404+00'),
	(22, '2186', 'order', 'timeline-01a2cb2f-ea3a-78d1-8880-02624187ef2b', NULL, '01a2cb2f-ea50-7f9f-a078-1397089492fe', 'payment.requested', 1, '01a2cb2f-ea3a-78d1-8880-02624187ef2b', '2026-12-31 08:20:44.751+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "expiresAt": "2027-01-01T08:20:44.751Z", "paymentMode": "manual"}', '{"actor": "payment", "source": "/payment", "sequence": "0000000001", "causationid": "01a2cb2f-ea3a-7541-907a-19df57d58979", "traceparent": "00-f121bc945c926bb114c4179b828e35e5-48e984c14599153b-01", "correlationid": "01a2cb2f-ea3a-79aa-b03f-8926f9a4f8a4"}', true, '2026-12-31 08:20:44.814926+00', '2026-12-31 08:18:56.121404+00'),
	(24, '2197', 'order', 'order-01a2cb2f-eb20-786c-97ec-e98ce602b60c', 1, '01a2cb2f-eb20-7eff-9f05-f91e612102f5', 'order.created', 2, '01a2cb2f-eb20-786c-97ec-e98ce602b60c', '2026-12-31 08:20:44.96+00', '{"items": [], "amount": "208.00", "userId": "ada", "currency": "EUR", "discount": "0.00", "description": "test", "paymentMode": "auto", "voucherCode": null}', '{"actor": "ada", "source": "/order", "traceparent": "00-2990825dad93d94281ba94f80ed12eb4-1ee144b3690d9d30-01", "correlationid": "01a2cb2f-eb20-7044-9cd5-1705c82d13b4"}', false, '2026-12-31 08:20:44.961382+00', '2026-12-31 08:18:56.121404+00'),
	(25, '2214', 'order', 'order-01a2cb2f-effe-7a7f-a5e3-9618852b11ff', 1, '01a2cb2f-efff-7042-bed1-4016be081d27', 'order.created', 2, '01a2cb2f-effe-7a7f-a5e3-9618852b11ff', '2026-12-31 08:20:46.206+00', '{"items": [], "amount": "210.00", "userId": "ada", "currency": "EUR", "discount": "0.00", "description": "test", "paymentMode": "auto", "voucherCode": null}', '{"actor": "ada", "source": "/order", "traceparent": "00-94cb89ff0138adf9dd4cccf063a409e0-e533e78f927409e1-01", "correlationid": "01a2cb2f-efff-7409-968c-41bfa5b9702c"}', false, '2026-12-31 08:20:46.207961+00', '2026-12-31 08:18:56.121404+00');


INSERT INTO eventing.inbox VALUES
	('/payment', '01a2cb2f-e498-7920-898d-61bd7fea3a09', 'order', '2026-12-31 08:20:43.356771+00', '2026-12-31 08:20:43.287+00', 1),
	('/payment', '01a2cb2f-e498-7a4c-8212-36049861b7a1', 'order', '2026-12-31 08:20:43.356771+00', '2026-12-31 08:20:43.287+00', 1),
	('/payment', '01a2cb2f-e4d5-7471-a6b0-a85f946a79c2', 'order', '2026-12-31 08:20:43.423785+00', '2026-12-31 08:20:43.349+00', 1),
	('/payment', '01a2cb2f-e4d5-7eac-be6b-80a35fa59633', 'order', '2026-12-31 08:20:43.423785+00', '2026-12-31 08:20:43.349+00', 1),
	('/voucher', '01a2cb2f-e546-74f2-bfd6-e517efdf09eb', 'order', '2026-12-31 08:20:43.557378+00', '2026-12-31 08:20:43.461+00', 1),
	('/voucher', '01a2cb2f-e5a4-7e7d-be40-a5142f4df0cf', 'order', '2026-12-31 08:20:43.588347+00', '2026-12-31 08:20:43.556+00', 1),
	('/payment', '01a2cb2f-ea2b-742d-97c9-53e6b515602e', 'order', '2026-12-31 08:20:44.751228+00', '2026-12-31 08:20:44.715+00', 1),
	('/payment', '01a2cb2f-ea2b-7ece-9860-10db4492a07e', 'order', '2026-12-31 08:20:44.751228+00', '2026-12-31 08:20:44.715+00', 1),
	('/payment', '01a2cb2f-ea50-7f9f-a078-1397089492fe', 'order', '2026-12-31 08:20:44.814926+00', '2026-12-31 08:20:44.751+00', 1),
	('/voucher', '01a2cb2f-eaa1-790c-9f4e-471a0efd3e12', 'order', '2026-12-31 08:20:44.893797+00', '2026-12-31 08:20:44.83+00', 1);





INSERT INTO eventing.relays VALUES
	('order', '2196:2196:', '2196:2196:', 0, 'b41c230a-ac0a-494c-8867-db67a8055486 pid:[4026531836] 15352 7dacfaff-2175-4ea5-badd-0c8d31435809', '2026-12-31 08:20:49.973864+00', '{"last": {"newest": "23", "origin": "2026-12-31T08:18:56.121404Z", "snapshot": "2196:2196:"}, "next": {"newest": "23", "origin": "2026-12-31T08:18:56.121404Z", "snapshot": "2196:2196:"}}');
INSERT INTO eventing.samples VALUES
	('order', '2026-12-31 08:20:30+00', 'order', 0, 0, 0, 0, 0, 0),
	('order', '2026-12-31 08:20:45+00', 'order', 1, 0.053831, 0, 0, 0, 0);
INSERT INTO eventing.schema_versions VALUES
	(1, '2026-12-31 08:20:41.967999+00', '2026-12-31 08:18:56.121404+00'),
	(2, '2026-12-31 08:20:41.967999+00', '2026-12-31 08:18:56.121404+00'),
	(3, '2026-12-31 08:20:41.967999+00', '2026-12-31 08:18:56.121404+00');
INSERT INTO eventing.streams VALUES
	('order', 'order', 'orders'),
	('timeline', NULL, NULL);
INSERT INTO eventing.timers VALUES
	('delivery-01a2cb2f-ea20-7113-8d4e-fed9f18cfeea', 'order', '01a2cb2f-ea72-7c4f-b679-22d8aa9fd87e', '2026-12-31 09:20:44.786+00', 'order.delivery-due', '01a2cb2f-ea20-7113-8d4e-fed9f18cfeea', NULL, '{"causationid": "01a2cb2f-ea72-7073-ae45-822f4558321b", "traceparent": "00-6b2623466704bb1cbd7139a96693155a-9a07df2cba64c85a-01", "correlationid": "01a2cb2f-ea20-753d-813b-7182d0d2ece5"}', NULL, 0, NULL);

INSERT INTO public.migrations VALUES
	(1, 1764000000020, 'ServiceTables1764000000020'),
	(2, 1764000000021, 'Streams1764000000021'),
	(3, 1764000000022, 'ResponsesByTime1764000000022'),
	(4, 1764000000023, 'RebuildOrigin1764000000023'),
	(5, 1764000100000, 'Orders1764000100000'),
	(6, 1764000100001, 'OrdersOfEveryone1764000100001'),
	(7, 1764000100002, 'OrderDetails1764000100002');
INSERT INTO public.orders VALUES
	('01a2cb2f-e41a-73cc-9e18-c7a7dfb2a4d9', 'ada', 207.00, 'EUR', 'test', '[{"name": "mug", "price": "69.00", "quantity": 3}]', 'delivered', NULL, 'auto', NULL, 0.00, '2026-12-31 08:20:43.162+00', '2026-12-31 08:20:44.562+00', 4, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('01a2cb2f-e4a9-7287-9a51-9e9b396a159c', 'ada', 207.00, 'EUR', 'test', '[]', 'delivered', NULL, 'auto', NULL, 0.00, '2026-12-31 08:20:43.305+00', '2026-12-31 08:20:44.562+00', 4, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('01a2cb2f-ea3a-78d1-8880-02624187ef2b', 'ada', 207.00, 'EUR', 'test', '[]', 'created', NULL, 'manual', NULL, 0.00, '2026-12-31 08:20:44.73+00', '2026-12-31 08:20:44.73+00', 1, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('01a2cb2f-ea5a-7c0a-9e52-a94705a4f579', 'ada', 209.00, 'EUR', 'test', '[]', 'created', NULL, 'auto', NULL, 0.00, '2026-12-31 08:20:44.762+00', '2026-12-31 08:20:44.762+00', 1, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('01a2cb2f-ea20-7113-8d4e-fed9f18cfeea', 'ada', 207.00, 'EUR', 'test', '[]', 'sent', NULL, 'auto', NULL, 0.00, '2026-12-31 08:20:44.704+00', '2026-12-31 08:20:44.786+00', 3, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('01a2cb2f-eb20-786c-97ec-e98ce602b60c', 'ada', 208.00, 'EUR', 'test', '[]', 'created', NULL, 'auto', NULL, 0.00, '2026-12-31 08:20:44.96+00', '2026-12-31 08:20:44.96+00', 1, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL),
	('01a2cb2f-effe-7a7f-a5e3-9618852b11ff', 'ada', 210.00, 'EUR', 'test', '[]', 'created', NULL, 'auto', NULL, 0.00, '2026-12-31 08:20:46.206+00', '2026-12-31 08:20:46.206+00', 1, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL, NULL);
SELECT pg_catalog.setval('eventing.dead_letters_id_seq', 1, false);
SELECT pg_catalog.setval('eventing.event_log_position_seq', 25, true);
SELECT pg_catalog.setval('public.migrations_id_seq', 7, true);
ALTER TABLE ONLY eventing.answers
    ADD CONSTRAINT answers_pkey PRIMARY KEY (id);
ALTER TABLE ONLY eventing.consumers
    ADD CONSTRAINT consumers_pkey PRIMARY KEY (consumer);
ALTER TABLE ONLY eventing.dead_letters
    ADD CONSTRAINT dead_letters_letter_id_key UNIQUE (letter_id);
ALTER TABLE ONLY eventing.dead_letters
    ADD CONSTRAINT dead_letters_pkey PRIMARY KEY (id);
ALTER TABLE ONLY eventing.event_log
    ADD CONSTRAINT event_log_pkey PRIMARY KEY ("position");
ALTER TABLE ONLY eventing.event_log
    ADD CONSTRAINT event_log_stream_version UNIQUE (stream, version);
ALTER TABLE ONLY eventing.held_events
    ADD CONSTRAINT held_events_pkey PRIMARY KEY (subject_id, "position");
ALTER TABLE ONLY eventing.held_subjects
    ADD CONSTRAINT held_subjects_key UNIQUE (consumer, source, subject);
ALTER TABLE ONLY eventing.held_subjects
    ADD CONSTRAINT held_subjects_pkey PRIMARY KEY (id);
ALTER TABLE ONLY eventing.inbox
    ADD CONSTRAINT inbox_message PRIMARY KEY (source, id, service);
ALTER TABLE ONLY eventing.lag_samples
    ADD CONSTRAINT lag_samples_pkey PRIMARY KEY (at);
ALTER TABLE ONLY eventing.operations
    ADD CONSTRAINT operations_pkey PRIMARY KEY (id);
ALTER TABLE ONLY eventing.rebuilds
    ADD CONSTRAINT rebuilds_pkey PRIMARY KEY (projection);
ALTER TABLE ONLY eventing.refused_events
    ADD CONSTRAINT refused_events_pkey PRIMARY KEY ("position");
ALTER TABLE ONLY eventing.refused_subjects
    ADD CONSTRAINT refused_subjects_pkey PRIMARY KEY (service, subject);
ALTER TABLE ONLY eventing.relays
    ADD CONSTRAINT relays_pkey PRIMARY KEY (service);
ALTER TABLE ONLY eventing.samples
    ADD CONSTRAINT samples_pkey PRIMARY KEY (consumer, at);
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
ALTER TABLE ONLY public.orders
    ADD CONSTRAINT orders_pkey PRIMARY KEY (id);
CREATE INDEX answers_answered_at ON eventing.answers USING btree (answered_at);
CREATE INDEX dead_letters_parked_at ON eventing.dead_letters USING btree (parked_at, letter_id);
CREATE INDEX event_log_appended_at ON eventing.event_log USING brin (appended_at) WITH (autosummarize='on');
CREATE INDEX event_log_expiring ON eventing.event_log USING btree (appended_at) WHERE (stream IS NULL);
CREATE INDEX event_log_subject ON eventing.event_log USING btree (subject) WHERE (stream IS NULL);
CREATE INDEX event_log_transaction ON eventing.event_log USING btree (transaction_id, "position");
CREATE INDEX held_subjects_due ON eventing.held_subjects USING btree (consumer, due);
CREATE INDEX held_subjects_failed ON eventing.held_subjects USING btree (consumer, letter_id) WHERE (error IS NOT NULL);
CREATE INDEX inbox_handled_at ON eventing.inbox USING btree (handled_at);
CREATE INDEX operations_at ON eventing.operations USING btree (at, id);
CREATE INDEX operations_event_id ON eventing.operations USING btree (event_id);
CREATE INDEX refused_events_subject ON eventing.refused_events USING btree (service, subject, "position");
CREATE INDEX refused_subjects_due ON eventing.refused_subjects USING btree (service, due);
CREATE INDEX samples_at ON eventing.samples USING btree (at);
CREATE INDEX timers_due ON eventing.timers USING btree (service, due);
CREATE INDEX timers_subject ON eventing.timers USING btree (subject);
CREATE INDEX orders_by_email ON public.orders USING btree (search_email text_pattern_ops) WHERE (search_email IS NOT NULL);
CREATE INDEX orders_by_name ON public.orders USING btree (search_name text_pattern_ops) WHERE (search_name IS NOT NULL);
CREATE INDEX orders_by_number ON public.orders USING btree ("right"((id)::text, 8), created_at DESC, id DESC);
CREATE INDEX orders_by_reference ON public.orders USING btree (search_reference text_pattern_ops) WHERE (search_reference IS NOT NULL);
CREATE INDEX orders_by_status ON public.orders USING btree (status, created_at DESC, id DESC);
CREATE INDEX orders_by_time ON public.orders USING btree (created_at DESC, id DESC);
CREATE INDEX orders_of_user ON public.orders USING btree (user_id, created_at DESC, id DESC);
CREATE TRIGGER check_positions BEFORE INSERT ON eventing.event_log FOR EACH STATEMENT WHEN ((current_setting('eventing.positions'::text, true) IS DISTINCT FROM 'checked'::text)) EXECUTE FUNCTION eventing.check_positions();
CREATE TRIGGER keep_refused BEFORE DELETE ON eventing.event_log FOR EACH ROW EXECUTE FUNCTION eventing.keep_refused();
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
CREATE TABLE eventing.consumers (
    consumer text NOT NULL,
    service text NOT NULL,
    namespace text NOT NULL,
    patterns jsonb NOT NULL,
    delays jsonb NOT NULL,
    ordered boolean NOT NULL,
    exchange text,
    started_at timestamp with time zone DEFAULT now() NOT NULL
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
    parked_at timestamp with time zone DEFAULT now() NOT NULL
);
ALTER TABLE eventing.dead_letters ALTER COLUMN id ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME eventing.dead_letters_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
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
    letter_id uuid
);
CREATE TABLE eventing.inbox (
    source text NOT NULL,
    id text NOT NULL,
    service text DEFAULT 'payment'::text NOT NULL,
    handled_at timestamp with time zone DEFAULT now() NOT NULL,
    event_time timestamp with time zone,
    tries integer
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
	('92abbc91-be7f-45df-a34a-e8699dc7411032027580-f977-481a-999b-6ebf608cac42');
INSERT INTO eventing.consumers VALUES
	('payment', 'payment', 'ordermill', '["order.created", "order.discounted", "order.cancelled", "payment.refunded"]', '[1000, 10000, 60000]', false, NULL, '2026-12-31 08:20:42.413506+00');
INSERT INTO eventing.dead_letters OVERRIDING SYSTEM VALUE VALUES
	(1, 'ef949cdc-5caf-4d65-a721-31174d358917', 'payment', '{"specversion":"1.0","id":"01a2cb2f-ea5a-7db8-bafb-109fb703164e","source":"/order","type":"order.created","subject":"01a2cb2f-ea5a-7c0a-9e52-a94705a4f579","time":"2026-12-31T08:20:44.762Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/order.created/v2","data":{"items":[],"amount":"209.00","userId":"ada","currency":"EUR","discount":"0.00","description":"test","paymentMode":"auto","voucherCode":null},"correlationid":"01a2cb2f-ea5a-707b-b06c-a2e33b227c19","sequence":"0000000001","actor":"ada","traceparent":"00-60f2b0b37ade4936d220313d0aa1dcba-3244556ff27741cb-01"}', 'order.created', '01a2cb2f-ea5a-7c0a-9e52-a94705a4f579', '01a2cb2f-ea5a-7db8-bafb-109fb703164e', 'rejected', 'DomainError: text with characters that cannot be stored', 'DomainError: text with characters that cannot be stored
    at translateError (file:///.artifacts/release-obZgRD/packages/eventing/dist/src/event-sourcing/database.js:189:16)
    at Database.query (file:///.artifacts/release-obZgRD/packages/eventing/dist/src/event-sourcing/database.js:82:19)
    at process.processTicksAndRejections (node:internal/process/task_queues:95:5)
    at async Committer.write (file:///.artifacts/release-obZgRD/packages/eventing/dist/src/event-sourcing/transaction.js:84:13)
    at async Committer.work (file:///.artifacts/release-obZgRD/packages/eventing/dist/src/event-sourcing/transaction.js:79:13)
caused by error: character_not_in_repertoire
    at /node_modules/pg/lib/client.js:694:17
    at process.processTicksAndRejections (node:internal/process/task_queues:95:5)
    at async Database.query (file:///.artifacts/release-obZgRD/packages/eventing/dist/src/event-sourcing/database.js:77:21)
    at async Committer.write (file:///.artifacts/release-obZgRD/packages/eventing/dist/src/event-sourcing/transaction.js:84:13)
    at async Committer.work (file:///.artifacts/release-obZgRD/packages/eventing/dist/src/event-sourcing/transaction.js:79:13)', 1, '2026-12-31 08:20:44.823+00', '2026-12-31 08:20:44.826549+00');
INSERT INTO eventing.event_log OVERRIDING SYSTEM VALUE VALUES
	(1, '2129', 'payment', 'payment-01a2cb2f-e41a-73cc-9e18-c7a7dfb2a4d9', 1, '01a2cb2f-e498-7a4c-8212-36049861b7a1', 'payment.requested', 1, '01a2cb2f-e41a-73cc-9e18-c7a7dfb2a4d9', '2026-12-31 08:20:43.287+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "expiresAt": null, "paymentMode": "auto"}', '{"actor": "payment", "source": "/payment", "causationid": "01a2cb2f-e41c-78b9-8c73-8b16b9caf2b7", "traceparent": "00-877fd55d765c19ecdc07e0305fa1c602-3c7b8185ee5fdfcf-01", "correlationid": "01a2cb2f-e41b-7f16-b294-0d99e279152f"}', false, '2026-12-31 08:20:43.294358+00', '2026-12-31 08:18:56.121404+00'),
	(2, '2129', 'payment', 'payment-01a2cb2f-e41a-73cc-9e18-c7a7dfb2a4d9', 2, '01a2cb2f-e498-7920-898d-61bd7fea3a09', 'payment.confirmed', 2, '01a2cb2f-e41a-73cc-9e18-c7a7dfb2a4d9', '2026-12-31 08:20:43.287+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "decision": {"seed": null, "policy": "description", "reason": "the description starts with \"test\""}, "attemptId": null, "reference": null}', '{"actor": "payment", "source": "/payment", "causationid": "01a2cb2f-e41c-78b9-8c73-8b16b9caf2b7", "traceparent": "00-877fd55d765c19ecdc07e0305fa1c602-3c7b8185ee5fdfcf-01", "correlationid": "01a2cb2f-e41b-7f16-b294-0d99e279152f"}', false, '2026-12-31 08:20:43.294358+00', '2026-12-31 08:18:56.121404+00'),
	(3, '2134', 'payment', 'payment-01a2cb2f-e4a9-7287-9a51-9e9b396a159c', 1, '01a2cb2f-e4d5-7471-a6b0-a85f946a79c2', 'payment.requested', 1, '01a2cb2f-e4a9-7287-9a51-9e9b396a159c', '2026-12-31 08:20:43.349+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "expiresAt": null, "paymentMode": "auto"}', '{"actor": "payment", "source": "/payment", "causationid": "01a2cb2f-e4a9-7c92-8a3f-e3737e5a94c5", "traceparent": "00-ad8d481729efea935abf94c257cdbb07-c3307add030d8dbc-01", "correlationid": "01a2cb2f-e4a9-74b3-9baa-d13c21f958e6"}', false, '2026-12-31 08:20:43.360248+00', '2026-12-31 08:18:56.121404+00'),
	(4, '2134', 'payment', 'payment-01a2cb2f-e4a9-7287-9a51-9e9b396a159c', 2, '01a2cb2f-e4d5-7eac-be6b-80a35fa59633', 'payment.confirmed', 2, '01a2cb2f-e4a9-7287-9a51-9e9b396a159c', '2026-12-31 08:20:43.349+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "decision": {"seed": null, "policy": "description", "reason": "the description starts with \"test\""}, "attemptId": null, "reference": null}', '{"actor": "payment", "source": "/payment", "causationid": "01a2cb2f-e4a9-7c92-8a3f-e3737e5a94c5", "traceparent": "00-ad8d481729efea935abf94c257cdbb07-c3307add030d8dbc-01", "correlationid": "01a2cb2f-e4a9-74b3-9baa-d13c21f958e6"}', false, '2026-12-31 08:20:43.360248+00', '2026-12-31 08:18:56.121404+00'),
	(5, '2168', 'payment', 'payment-01a2cb2f-ea20-7113-8d4e-fed9f18cfeea', 1, '01a2cb2f-ea2b-7ece-9860-10db4492a07e', 'payment.requested', 1, '01a2cb2f-ea20-7113-8d4e-fed9f18cfeea', '2026-12-31 08:20:44.715+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "expiresAt": null, "paymentMode": "auto"}', '{"actor": "payment", "source": "/payment", "causationid": "01a2cb2f-ea20-7326-baf1-b3ec3a16f689", "traceparent": "00-6b2623466704bb1cbd7139a96693155a-9a07df2cba64c85a-01", "correlationid": "01a2cb2f-ea20-753d-813b-7182d0d2ece5"}', false, '2026-12-31 08:20:44.716887+00', '2026-12-31 08:18:56.121404+00'),
	(6, '2168', 'payment', 'payment-01a2cb2f-ea20-7113-8d4e-fed9f18cfeea', 2, '01a2cb2f-ea2b-742d-97c9-53e6b515602e', 'payment.confirmed', 2, '01a2cb2f-ea20-7113-8d4e-fed9f18cfeea', '2026-12-31 08:20:44.715+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "decision": {"seed": null, "policy": "description", "reason": "the description starts with \"test\""}, "attemptId": null, "reference": null}', '{"actor": "payment", "source": "/payment", "causationid": "01a2cb2f-ea20-7326-baf1-b3ec3a16f689", "traceparent": "00-6b2623466704bb1cbd7139a96693155a-9a07df2cba64c85a-01", "correlationid": "01a2cb2f-ea20-753d-813b-7182d0d2ece5"}', false, '2026-12-31 08:20:44.716887+00', '2026-12-31 08:18:56.121404+00'),
	(7, '2176', 'payment', 'payment-01a2cb2f-ea3a-78d1-8880-02624187ef2b', 1, '01a2cb2f-ea50-7f9f-a078-1397089492fe', 'payment.requested', 1, '01a2cb2f-ea3a-78d1-8880-02624187ef2b', '2026-12-31 08:20:44.751+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "expiresAt": "2027-01-01T08:20:44.751Z", "paymentMode": "manual"}', '{"actor": "payment", "source": "/payment", "causationid": "01a2cb2f-ea3a-7541-907a-19df57d58979", "traceparent": "00-f121bc945c926bb114c4179b828e35e5-48e984c14599153b-01", "correlationid": "01a2cb2f-ea3a-79aa-b03f-8926f9a4f8a4"}', false, '2026-12-31 08:20:44.753254+00', '2026-12-31 08:18:56.121404+00');


INSERT INTO eventing.inbox VALUES
	('/order', '01a2cb2f-e41c-78b9-8c73-8b16b9caf2b7', 'payment', '2026-12-31 08:20:43.294358+00', '2026-12-31 08:20:43.162+00', 1),
	('/order', '01a2cb2f-e4a9-7c92-8a3f-e3737e5a94c5', 'payment', '2026-12-31 08:20:43.360248+00', '2026-12-31 08:20:43.305+00', 1),
	('/order', '01a2cb2f-ea20-7326-baf1-b3ec3a16f689', 'payment', '2026-12-31 08:20:44.716887+00', '2026-12-31 08:20:44.704+00', 1),
	('/order', '01a2cb2f-ea3a-7541-907a-19df57d58979', 'payment', '2026-12-31 08:20:44.753254+00', '2026-12-31 08:20:44.73+00', 1);





INSERT INTO eventing.relays VALUES
	('payment', '2181:2181:', '2181:2181:', 0, 'b41c230a-ac0a-494c-8867-db67a8055486 pid:[4026531836] 15352 c9791d53-7f12-41c9-9179-cf7ad3379092', '2026-12-31 08:20:49.879408+00', '{"last": {"newest": "7", "origin": "2026-12-31T08:18:56.121404Z", "snapshot": "2181:2181:"}, "next": {"newest": "7", "origin": "2026-12-31T08:18:56.121404Z", "snapshot": "2181:2181:"}}');
INSERT INTO eventing.samples VALUES
	('payment', '2026-12-31 08:20:30+00', 'payment', 0, 0, 0, 0, 0, 0),
	('payment', '2026-12-31 08:20:45+00', 'payment', 0, 0, 0, 2, 1, 0);
INSERT INTO eventing.schema_versions VALUES
	(1, '2026-12-31 08:20:41.9676+00', '2026-12-31 08:18:56.121404+00'),
	(2, '2026-12-31 08:20:41.9676+00', '2026-12-31 08:18:56.121404+00'),
	(3, '2026-12-31 08:20:41.9676+00', '2026-12-31 08:18:56.121404+00');
INSERT INTO eventing.streams VALUES
	('payment', 'payment', 'payments');
INSERT INTO eventing.timers VALUES
	('expiry-01a2cb2f-ea3a-78d1-8880-02624187ef2b', 'payment', '01a2cb2f-ea50-7da7-b3f0-5d394434169d', '2027-01-01 08:20:44.751+00', 'payment.expiry-due', '01a2cb2f-ea3a-78d1-8880-02624187ef2b', NULL, '{"causationid": "01a2cb2f-ea50-7f9f-a078-1397089492fe", "traceparent": "00-f121bc945c926bb114c4179b828e35e5-48e984c14599153b-01", "correlationid": "01a2cb2f-ea3a-79aa-b03f-8926f9a4f8a4"}', NULL, 0, NULL);

INSERT INTO public.migrations VALUES
	(1, 1764000000020, 'ServiceTables1764000000020'),
	(2, 1764000000021, 'Streams1764000000021'),
	(3, 1764000000022, 'ResponsesByTime1764000000022'),
	(4, 1764000000023, 'RebuildOrigin1764000000023'),
	(5, 1764000200000, 'Payments1764000200000'),
	(6, 1764000200001, 'SimulatedGateway1764000200001'),
	(7, 1764000200002, 'CheckoutsAndDisputes1764000200002');
INSERT INTO public.payments VALUES
	('01a2cb2f-e41a-73cc-9e18-c7a7dfb2a4d9', 'ada', 207.00, 'EUR', 'confirmed', 'the description starts with "test"', 'description', '[{"id": null, "card": null, "number": 1, "reason": "the description starts with \"test\"", "status": "succeeded", "createdAt": "2026-12-31T08:20:43.287Z"}]', '[]', '2026-12-31 08:20:43.287+00', '2026-12-31 08:20:43.287+00', 2, '[]', NULL),
	('01a2cb2f-e4a9-7287-9a51-9e9b396a159c', 'ada', 207.00, 'EUR', 'confirmed', 'the description starts with "test"', 'description', '[{"id": null, "card": null, "number": 1, "reason": "the description starts with \"test\"", "status": "succeeded", "createdAt": "2026-12-31T08:20:43.349Z"}]', '[]', '2026-12-31 08:20:43.349+00', '2026-12-31 08:20:43.349+00', 2, '[]', NULL),
	('01a2cb2f-ea20-7113-8d4e-fed9f18cfeea', 'ada', 207.00, 'EUR', 'confirmed', 'the description starts with "test"', 'description', '[{"id": null, "card": null, "number": 1, "reason": "the description starts with \"test\"", "status": "succeeded", "createdAt": "2026-12-31T08:20:44.715Z"}]', '[]', '2026-12-31 08:20:44.715+00', '2026-12-31 08:20:44.715+00', 2, '[]', NULL),
	('01a2cb2f-ea3a-78d1-8880-02624187ef2b', 'ada', 207.00, 'EUR', 'pending', NULL, NULL, '[]', '[]', '2026-12-31 08:20:44.751+00', '2026-12-31 08:20:44.751+00', 1, '[]', NULL);



SELECT pg_catalog.setval('eventing.dead_letters_id_seq', 1, true);
SELECT pg_catalog.setval('eventing.event_log_position_seq', 21, true);
SELECT pg_catalog.setval('public.attempts', 6, true);
SELECT pg_catalog.setval('public.migrations_id_seq', 7, true);
ALTER TABLE ONLY eventing.answers
    ADD CONSTRAINT answers_pkey PRIMARY KEY (id);
ALTER TABLE ONLY eventing.consumers
    ADD CONSTRAINT consumers_pkey PRIMARY KEY (consumer);
ALTER TABLE ONLY eventing.dead_letters
    ADD CONSTRAINT dead_letters_letter_id_key UNIQUE (letter_id);
ALTER TABLE ONLY eventing.dead_letters
    ADD CONSTRAINT dead_letters_pkey PRIMARY KEY (id);
ALTER TABLE ONLY eventing.event_log
    ADD CONSTRAINT event_log_pkey PRIMARY KEY ("position");
ALTER TABLE ONLY eventing.event_log
    ADD CONSTRAINT event_log_stream_version UNIQUE (stream, version);
ALTER TABLE ONLY eventing.held_events
    ADD CONSTRAINT held_events_pkey PRIMARY KEY (subject_id, "position");
ALTER TABLE ONLY eventing.held_subjects
    ADD CONSTRAINT held_subjects_key UNIQUE (consumer, source, subject);
ALTER TABLE ONLY eventing.held_subjects
    ADD CONSTRAINT held_subjects_pkey PRIMARY KEY (id);
ALTER TABLE ONLY eventing.inbox
    ADD CONSTRAINT inbox_message PRIMARY KEY (source, id, service);
ALTER TABLE ONLY eventing.lag_samples
    ADD CONSTRAINT lag_samples_pkey PRIMARY KEY (at);
ALTER TABLE ONLY eventing.operations
    ADD CONSTRAINT operations_pkey PRIMARY KEY (id);
ALTER TABLE ONLY eventing.rebuilds
    ADD CONSTRAINT rebuilds_pkey PRIMARY KEY (projection);
ALTER TABLE ONLY eventing.refused_events
    ADD CONSTRAINT refused_events_pkey PRIMARY KEY ("position");
ALTER TABLE ONLY eventing.refused_subjects
    ADD CONSTRAINT refused_subjects_pkey PRIMARY KEY (service, subject);
ALTER TABLE ONLY eventing.relays
    ADD CONSTRAINT relays_pkey PRIMARY KEY (service);
ALTER TABLE ONLY eventing.samples
    ADD CONSTRAINT samples_pkey PRIMARY KEY (consumer, at);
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
ALTER TABLE ONLY public.payments
    ADD CONSTRAINT payments_pkey PRIMARY KEY (order_id);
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
CREATE INDEX event_log_subject ON eventing.event_log USING btree (subject) WHERE (stream IS NULL);
CREATE INDEX event_log_transaction ON eventing.event_log USING btree (transaction_id, "position");
CREATE INDEX held_subjects_due ON eventing.held_subjects USING btree (consumer, due);
CREATE INDEX held_subjects_failed ON eventing.held_subjects USING btree (consumer, letter_id) WHERE (error IS NOT NULL);
CREATE INDEX inbox_handled_at ON eventing.inbox USING btree (handled_at);
CREATE INDEX operations_at ON eventing.operations USING btree (at, id);
CREATE INDEX operations_event_id ON eventing.operations USING btree (event_id);
CREATE INDEX refused_events_subject ON eventing.refused_events USING btree (service, subject, "position");
CREATE INDEX refused_subjects_due ON eventing.refused_subjects USING btree (service, due);
CREATE INDEX samples_at ON eventing.samples USING btree (at);
CREATE INDEX timers_due ON eventing.timers USING btree (service, due);
CREATE INDEX timers_subject ON eventing.timers USING btree (subject);
CREATE INDEX payments_needing_attention ON public.payments USING btree (created_at) WHERE ((refunds @> '[{"status": "failed"}]'::jsonb) OR (disputes @> '[{"status": "open"}]'::jsonb));
CREATE INDEX payments_of_user ON public.payments USING btree (user_id, created_at DESC, order_id DESC);
CREATE TRIGGER check_positions BEFORE INSERT ON eventing.event_log FOR EACH STATEMENT WHEN ((current_setting('eventing.positions'::text, true) IS DISTINCT FROM 'checked'::text)) EXECUTE FUNCTION eventing.check_positions();
CREATE TRIGGER keep_refused BEFORE DELETE ON eventing.event_log FOR EACH ROW EXECUTE FUNCTION eventing.keep_refused();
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
CREATE TABLE eventing.consumers (
    consumer text NOT NULL,
    service text NOT NULL,
    namespace text NOT NULL,
    patterns jsonb NOT NULL,
    delays jsonb NOT NULL,
    ordered boolean NOT NULL,
    exchange text,
    started_at timestamp with time zone DEFAULT now() NOT NULL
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
    parked_at timestamp with time zone DEFAULT now() NOT NULL
);
ALTER TABLE eventing.dead_letters ALTER COLUMN id ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME eventing.dead_letters_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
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
    letter_id uuid
);
CREATE TABLE eventing.inbox (
    source text NOT NULL,
    id text NOT NULL,
    service text DEFAULT 'voucher'::text NOT NULL,
    handled_at timestamp with time zone DEFAULT now() NOT NULL,
    event_time timestamp with time zone,
    tries integer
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
	('41989080-2c55-4e11-9543-39e863443ab7a410af1a-d856-420d-907b-90265b06fe6e');
INSERT INTO eventing.consumers VALUES
	('voucher', 'voucher', 'ordermill', '["order.created", "order.sent", "order.delivered", "order.cancelled", "payment.reversed"]', '[1000, 10000, 60000]', false, NULL, '2026-12-31 08:20:42.345287+00');

INSERT INTO eventing.event_log OVERRIDING SYSTEM VALUE VALUES
	(1, '2145', 'voucher', 'voucher-01a2cb2f-e41a-73cc-9e18-c7a7dfb2a4d9', 1, '01a2cb2f-e546-74f2-bfd6-e517efdf09eb', 'voucher.issued', 2, '01a2cb2f-e41a-73cc-9e18-c7a7dfb2a4d9', '2026-12-31 08:20:43.461+00', '{"code": "DWQ5-XWMN-W8JQ", "amount": "5.00", "locked": true, "userId": "ada", "currency": "EUR", "expiresAt": "2027-03-31T08:20:43.461Z"}', '{"actor": "voucher", "source": "/voucher", "causationid": "01a2cb2f-e508-7920-9d76-29bb877c1fb2", "traceparent": "00-877fd55d765c19ecdc07e0305fa1c602-3c7b8185ee5fdfcf-01", "correlationid": "01a2cb2f-e41b-7f16-b294-0d99e279152f"}', false, '2026-12-31 08:20:43.487621+00', '2026-12-31 08:18:56.121404+00'),
	(2, '2152', 'voucher', 'voucher-01a2cb2f-e4a9-7287-9a51-9e9b396a159c', 1, '01a2cb2f-e5a4-7e7d-be40-a5142f4df0cf', 'voucher.issued', 2, '01a2cb2f-e4a9-7287-9a51-9e9b396a159c', '2026-12-31 08:20:43.556+00', '{"code": "7EKP-CJWY-87SC", "amount": "5.00", "locked": true, "userId": "ada", "currency": "EUR", "expiresAt": "2027-03-31T08:20:43.556Z"}', '{"actor": "voucher", "source": "/voucher", "causationid": "01a2cb2f-e55e-7074-976e-c8413897f86b", "traceparent": "00-ad8d481729efea935abf94c257cdbb07-c3307add030d8dbc-01", "correlationid": "01a2cb2f-e4a9-74b3-9baa-d13c21f958e6"}', false, '2026-12-31 08:20:43.565329+00', '2026-12-31 08:18:56.121404+00'),
	(3, '2163', 'voucher', 'voucher-01a2cb2f-e41a-73cc-9e18-c7a7dfb2a4d9', 2, '01a2cb2f-e9ad-7690-b107-4d94760de361', 'voucher.unlocked', 1, '01a2cb2f-e41a-73cc-9e18-c7a7dfb2a4d9', '2026-12-31 08:20:44.581+00', '{"reason": "order_delivered"}', '{"actor": "voucher", "source": "/voucher", "causationid": "01a2cb2f-e992-706b-9c60-d60c4a49b7f4", "traceparent": "00-877fd55d765c19ecdc07e0305fa1c602-3c7b8185ee5fdfcf-01", "correlationid": "01a2cb2f-e41b-7f16-b294-0d99e279152f"}', true, '2026-12-31 08:20:44.590938+00', '2026-12-31 08:18:56.121404+00'),
	(4, '2163', 'voucher', 'voucher-01a2cb2f-e4a9-7287-9a51-9e9b396a159c', 2, '01a2cb2f-e9ad-7aea-9f0e-8fe3e84bdf57', 'voucher.unlocked', 1, '01a2cb2f-e4a9-7287-9a51-9e9b396a159c', '2026-12-31 08:20:44.581+00', '{"reason": "order_delivered"}', '{"actor": "voucher", "source": "/voucher", "causationid": "01a2cb2f-e992-74e2-927a-9f0ddbc98ab6", "traceparent": "00-ad8d481729efea935abf94c257cdbb07-c3307add030d8dbc-01", "correlationid": "01a2cb2f-e4a9-74b3-9baa-d13c21f958e6"}', true, '2026-12-31 08:20:44.590938+00', '2026-12-31 08:18:56.121404+00'),
	(5, '2190', 'voucher', 'voucher-01a2cb2f-ea20-7113-8d4e-fed9f18cfeea', 1, '01a2cb2f-eaa1-790c-9f4e-471a0efd3e12', 'voucher.issued', 2, '01a2cb2f-ea20-7113-8d4e-fed9f18cfeea', '2026-12-31 08:20:44.83+00', '{"code": "XRXD-PQG9-PQPD", "amount": "5.00", "locked": true, "userId": "ada", "currency": "EUR", "expiresAt": "2027-03-31T08:20:44.830Z"}', '{"actor": "voucher", "source": "/voucher", "causationid": "01a2cb2f-ea72-7073-ae45-822f4558321b", "traceparent": "00-6b2623466704bb1cbd7139a96693155a-9a07df2cba64c85a-01", "correlationid": "01a2cb2f-ea20-753d-813b-7182d0d2ece5"}', false, '2026-12-31 08:20:44.840495+00', '2026-12-31 08:18:56.121404+00');


INSERT INTO eventing.inbox VALUES
	('/order', '01a2cb2f-e41c-78b9-8c73-8b16b9caf2b7', 'voucher', '2026-12-31 08:20:43.299759+00', '2026-12-31 08:20:43.162+00', 1),
	('/order', '01a2cb2f-e4a9-7c92-8a3f-e3737e5a94c5', 'voucher', '2026-12-31 08:20:43.360788+00', '2026-12-31 08:20:43.305+00', 1),
	('/order', '01a2cb2f-e508-7920-9d76-29bb877c1fb2', 'voucher', '2026-12-31 08:20:43.487621+00', '2026-12-31 08:20:43.4+00', 1),
	('/order', '01a2cb2f-e55e-7074-976e-c8413897f86b', 'voucher', '2026-12-31 08:20:43.565329+00', '2026-12-31 08:20:43.486+00', 1),
	('/order', '01a2cb2f-e992-706b-9c60-d60c4a49b7f4', 'voucher', '2026-12-31 08:20:44.590938+00', '2026-12-31 08:20:44.562+00', 1),
	('/order', '01a2cb2f-e992-74e2-927a-9f0ddbc98ab6', 'voucher', '2026-12-31 08:20:44.590938+00', '2026-12-31 08:20:44.562+00', 1),
	('/order', '01a2cb2f-ea20-7326-baf1-b3ec3a16f689', 'voucher', '2026-12-31 08:20:44.721162+00', '2026-12-31 08:20:44.704+00', 1),
	('/order', '01a2cb2f-ea3a-7541-907a-19df57d58979', 'voucher', '2026-12-31 08:20:44.759706+00', '2026-12-31 08:20:44.73+00', 1),
	('/order', '01a2cb2f-ea5a-7db8-bafb-109fb703164e', 'voucher', '2026-12-31 08:20:44.813353+00', '2026-12-31 08:20:44.762+00', 1),
	('/order', '01a2cb2f-ea72-7073-ae45-822f4558321b', 'voucher', '2026-12-31 08:20:44.840495+00', '2026-12-31 08:20:44.786+00', 1),
	('/order', '01a2cb2f-eb20-7eff-9f05-f91e612102f5', 'voucher', '2026-12-31 08:20:44.986364+00', '2026-12-31 08:20:44.96+00', 1);





INSERT INTO eventing.relays VALUES
	('voucher', '2192:2192:', '2192:2192:', 0, 'b41c230a-ac0a-494c-8867-db67a8055486 pid:[4026531836] 15352 3c92558d-314d-4f81-9c78-0fefdd0b8de7', '2026-12-31 08:20:50.054065+00', '{"last": {"newest": "5", "origin": "2026-12-31T08:18:56.121404Z", "snapshot": "2192:2192:"}, "next": {"newest": "5", "origin": "2026-12-31T08:18:56.121404Z", "snapshot": "2192:2192:"}}');
INSERT INTO eventing.samples VALUES
	('voucher', '2026-12-31 08:20:30+00', 'voucher', 0, 0, 0, 0, 0, 0),
	('voucher', '2026-12-31 08:20:45+00', 'voucher', 1, 0.173207, 0, 0, 0, 0);
INSERT INTO eventing.schema_versions VALUES
	(1, '2026-12-31 08:20:41.977641+00', '2026-12-31 08:18:56.121404+00'),
	(2, '2026-12-31 08:20:41.977641+00', '2026-12-31 08:18:56.121404+00'),
	(3, '2026-12-31 08:20:41.977641+00', '2026-12-31 08:18:56.121404+00');
INSERT INTO eventing.streams VALUES
	('voucher', 'voucher', 'vouchers'),
	('redemption', NULL, NULL);
INSERT INTO eventing.timers VALUES
	('expiry-01a2cb2f-e41a-73cc-9e18-c7a7dfb2a4d9', 'voucher', '01a2cb2f-e546-7cc4-b755-491341af49fd', '2027-03-31 08:20:43.461+00', 'voucher.expiry-due', '01a2cb2f-e41a-73cc-9e18-c7a7dfb2a4d9', NULL, '{"causationid": "01a2cb2f-e546-74f2-bfd6-e517efdf09eb", "traceparent": "00-877fd55d765c19ecdc07e0305fa1c602-3c7b8185ee5fdfcf-01", "correlationid": "01a2cb2f-e41b-7f16-b294-0d99e279152f"}', NULL, 0, NULL),
	('expiry-01a2cb2f-e4a9-7287-9a51-9e9b396a159c', 'voucher', '01a2cb2f-e5a4-79b7-85c8-af8056d7e5ec', '2027-03-31 08:20:43.556+00', 'voucher.expiry-due', '01a2cb2f-e4a9-7287-9a51-9e9b396a159c', NULL, '{"causationid": "01a2cb2f-e5a4-7e7d-be40-a5142f4df0cf", "traceparent": "00-ad8d481729efea935abf94c257cdbb07-c3307add030d8dbc-01", "correlationid": "01a2cb2f-e4a9-74b3-9baa-d13c21f958e6"}', NULL, 0, NULL),
	('expiry-01a2cb2f-ea20-7113-8d4e-fed9f18cfeea', 'voucher', '01a2cb2f-eaa1-7afc-84db-449c17a6338e', '2027-03-31 08:20:44.83+00', 'voucher.expiry-due', '01a2cb2f-ea20-7113-8d4e-fed9f18cfeea', NULL, '{"causationid": "01a2cb2f-eaa1-790c-9f4e-471a0efd3e12", "traceparent": "00-6b2623466704bb1cbd7139a96693155a-9a07df2cba64c85a-01", "correlationid": "01a2cb2f-ea20-753d-813b-7182d0d2ece5"}', NULL, 0, NULL);

INSERT INTO public.migrations VALUES
	(1, 1764000000020, 'ServiceTables1764000000020'),
	(2, 1764000000021, 'Streams1764000000021'),
	(3, 1764000000022, 'ResponsesByTime1764000000022'),
	(4, 1764000000023, 'RebuildOrigin1764000000023'),
	(5, 1764000300000, 'Vouchers1764000300000'),
	(6, 1764000300001, 'LockedVouchers1764000300001');
INSERT INTO public.vouchers VALUES
	('01a2cb2f-e41a-73cc-9e18-c7a7dfb2a4d9', 'DWQ5-XWMN-W8JQ', 'ada', 5.00, 'EUR', 'issued', '2027-03-31 08:20:43.461+00', '2026-12-31 08:20:43.461+00', '2026-12-31 08:20:44.581+00', 2, false),
	('01a2cb2f-e4a9-7287-9a51-9e9b396a159c', '7EKP-CJWY-87SC', 'ada', 5.00, 'EUR', 'issued', '2027-03-31 08:20:43.556+00', '2026-12-31 08:20:43.556+00', '2026-12-31 08:20:44.581+00', 2, false),
	('01a2cb2f-ea20-7113-8d4e-fed9f18cfeea', 'XRXD-PQG9-PQPD', 'ada', 5.00, 'EUR', 'issued', '2027-03-31 08:20:44.83+00', '2026-12-31 08:20:44.83+00', '2026-12-31 08:20:44.83+00', 1, true);
SELECT pg_catalog.setval('eventing.dead_letters_id_seq', 1, false);
SELECT pg_catalog.setval('eventing.event_log_position_seq', 5, true);
SELECT pg_catalog.setval('public.migrations_id_seq', 6, true);
ALTER TABLE ONLY eventing.answers
    ADD CONSTRAINT answers_pkey PRIMARY KEY (id);
ALTER TABLE ONLY eventing.consumers
    ADD CONSTRAINT consumers_pkey PRIMARY KEY (consumer);
ALTER TABLE ONLY eventing.dead_letters
    ADD CONSTRAINT dead_letters_letter_id_key UNIQUE (letter_id);
ALTER TABLE ONLY eventing.dead_letters
    ADD CONSTRAINT dead_letters_pkey PRIMARY KEY (id);
ALTER TABLE ONLY eventing.event_log
    ADD CONSTRAINT event_log_pkey PRIMARY KEY ("position");
ALTER TABLE ONLY eventing.event_log
    ADD CONSTRAINT event_log_stream_version UNIQUE (stream, version);
ALTER TABLE ONLY eventing.held_events
    ADD CONSTRAINT held_events_pkey PRIMARY KEY (subject_id, "position");
ALTER TABLE ONLY eventing.held_subjects
    ADD CONSTRAINT held_subjects_key UNIQUE (consumer, source, subject);
ALTER TABLE ONLY eventing.held_subjects
    ADD CONSTRAINT held_subjects_pkey PRIMARY KEY (id);
ALTER TABLE ONLY eventing.inbox
    ADD CONSTRAINT inbox_message PRIMARY KEY (source, id, service);
ALTER TABLE ONLY eventing.lag_samples
    ADD CONSTRAINT lag_samples_pkey PRIMARY KEY (at);
ALTER TABLE ONLY eventing.operations
    ADD CONSTRAINT operations_pkey PRIMARY KEY (id);
ALTER TABLE ONLY eventing.rebuilds
    ADD CONSTRAINT rebuilds_pkey PRIMARY KEY (projection);
ALTER TABLE ONLY eventing.refused_events
    ADD CONSTRAINT refused_events_pkey PRIMARY KEY ("position");
ALTER TABLE ONLY eventing.refused_subjects
    ADD CONSTRAINT refused_subjects_pkey PRIMARY KEY (service, subject);
ALTER TABLE ONLY eventing.relays
    ADD CONSTRAINT relays_pkey PRIMARY KEY (service);
ALTER TABLE ONLY eventing.samples
    ADD CONSTRAINT samples_pkey PRIMARY KEY (consumer, at);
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
CREATE INDEX held_subjects_due ON eventing.held_subjects USING btree (consumer, due);
CREATE INDEX held_subjects_failed ON eventing.held_subjects USING btree (consumer, letter_id) WHERE (error IS NOT NULL);
CREATE INDEX inbox_handled_at ON eventing.inbox USING btree (handled_at);
CREATE INDEX operations_at ON eventing.operations USING btree (at, id);
CREATE INDEX operations_event_id ON eventing.operations USING btree (event_id);
CREATE INDEX refused_events_subject ON eventing.refused_events USING btree (service, subject, "position");
CREATE INDEX refused_subjects_due ON eventing.refused_subjects USING btree (service, due);
CREATE INDEX samples_at ON eventing.samples USING btree (at);
CREATE INDEX timers_due ON eventing.timers USING btree (service, due);
CREATE INDEX timers_subject ON eventing.timers USING btree (subject);
CREATE INDEX vouchers_of_user ON public.vouchers USING btree (user_id, created_at DESC, order_id DESC);
CREATE TRIGGER check_positions BEFORE INSERT ON eventing.event_log FOR EACH STATEMENT WHEN ((current_setting('eventing.positions'::text, true) IS DISTINCT FROM 'checked'::text)) EXECUTE FUNCTION eventing.check_positions();
CREATE TRIGGER keep_refused BEFORE DELETE ON eventing.event_log FOR EACH ROW EXECUTE FUNCTION eventing.keep_refused();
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
