-- {"writtenAtMs":1798705154214,"lastTransactionId":1064,"notes":{"transport":{"broker":"postgres","namespace":"acme-c1ad3ddb"},"heldPrefix":"left for this version","held":["left for this version event","left for this version postponed event","left for this version event of a consumer","left for this version ordered event","left for this version postponed ordered event","left for this version timer","left for this version postponed timer","left for this version timer of a consumer","left for this version postponed timer of a consumer","left for this version deadline"],"early":"early event for this version","unpublished":["unpublished event","unpublished postponed event","unpublished event of a consumer","unpublished ordered event","unpublished postponed ordered event","unpublished timer","unpublished postponed timer","unpublished timer of a consumer","unpublished postponed timer of a consumer","unpublished deadline"]}}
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
    error text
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
	('worker', 'worker', 'acme-c1ad3ddb', '["invoice.*"]', '[1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000]', false, NULL, '2026-12-31 08:19:12.6203+00', 2592000000),
	('worker.clock', 'worker', 'acme-c1ad3ddb', '[]', '[1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000]', false, NULL, '2026-12-31 08:19:12.6203+00', 2592000000),
	('worker.mail', 'worker', 'acme-c1ad3ddb', '["mail.*"]', '[1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000]', false, NULL, '2026-12-31 08:19:12.6203+00', 2592000000),
	('worker.stock', 'worker', 'acme-c1ad3ddb', '["stock.*"]', '[1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000]', true, NULL, '2026-12-31 08:19:12.6203+00', 2592000000),
	('worker.trip', 'worker', 'acme-c1ad3ddb', '["trip.requested", "trip.booked"]', '[1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000]', false, NULL, '2026-12-31 08:19:12.6203+00', 2592000000);


INSERT INTO eventing.event_log OVERRIDING SYSTEM VALUE VALUES
	(1, '978', 'worker', NULL, NULL, '01a2cb2e-843e-750c-8440-693384ad682d', 'invoice.created', 1, 'left for this version event', '2026-12-31 08:19:13.086+00', '{"name": "left for this version event"}', '{"actor": "worker", "source": "/worker", "traceparent": "00-361112d6fdb5491eb8e78e803b63d9b3-95c42e20aedb076e-01", "correlationid": "01a2cb2e-843e-753c-8c6c-1b996436298c"}', false, '2026-12-31 08:19:13.03939+00', '2026-12-31 08:18:56.121404+00'),
	(2, '980', 'worker', NULL, NULL, '01a2cb2e-8469-7ae7-9144-515bb271858f', 'invoice.created', 1, 'left for this version postponed event', '2026-12-31 08:19:13.129+00', '{"name": "left for this version postponed event"}', '{"actor": "worker", "source": "/worker", "traceparent": "00-bfac61bc215003d3b63132baa2de7310-3dba859cbfe98ea6-01", "correlationid": "01a2cb2e-8469-73a6-9e6a-8419af8e02cd"}', false, '2026-12-31 08:19:13.126142+00', '2026-12-31 08:18:56.121404+00'),
	(3, '984', 'worker', NULL, NULL, '01a2cb2e-8496-7a5e-9ee2-6cb3e011ef37', 'mail.requested', 1, 'left for this version event of a consumer', '2026-12-31 08:19:13.174+00', '{"name": "left for this version event of a consumer"}', '{"actor": "worker", "source": "/worker", "traceparent": "00-423323267e3d2e0a8075d658858b885c-1ace85c19cbf52de-01", "correlationid": "01a2cb2e-8496-7cbf-a0ce-02f938ba857b"}', false, '2026-12-31 08:19:13.171509+00', '2026-12-31 08:18:56.121404+00'),
	(4, '986', 'worker', NULL, NULL, '01a2cb2e-84bc-78f0-bb49-ad36cb398531', 'stock.counted', 1, 'tea', '2026-12-31 08:19:13.212+00', '{"name": "left for this version ordered event"}', '{"actor": "worker", "source": "/worker", "traceparent": "00-22bf1f357cd94ece6ce7623bc7a5e971-2cb96bf45dee57a9-01", "correlationid": "01a2cb2e-84bc-75f7-840e-d6e2c6193dd0"}', false, '2026-12-31 08:19:13.211639+00', '2026-12-31 08:18:56.121404+00'),
	(5, '990', 'worker', NULL, NULL, '01a2cb2e-84ce-7040-8153-518bf938ffee', 'stock.counted', 1, 'coffee', '2026-12-31 08:19:13.23+00', '{"name": "left for this version postponed ordered event"}', '{"actor": "worker", "source": "/worker", "traceparent": "00-311ca50b92ada9fae91d561e1bf7547b-8ecfb62ff8ce1ac4-01", "correlationid": "01a2cb2e-84ce-781f-be8c-39e2291d6856"}', false, '2026-12-31 08:19:13.229273+00', '2026-12-31 08:18:56.121404+00'),
	(6, '1024', 'worker', NULL, NULL, '01a2cb2e-8654-7842-b539-6bd5722833d0', 'trip.requested', 1, 'left for this version deadline', '2026-12-31 08:19:13.62+00', '{"name": "left for this version deadline"}', '{"actor": "worker", "source": "/worker", "traceparent": "00-a27edafc4181176b0b7026dd1804ea90-3ae7c7fd2a8aa47e-01", "correlationid": "01a2cb2e-8651-7a4f-bf65-5c519c8a9ed0"}', false, '2026-12-31 08:19:13.616506+00', '2026-12-31 08:18:56.121404+00'),
	(7, '1027', 'worker', NULL, NULL, '01a2cb2e-8667-79d7-a695-0c0b9a2b5f2c', 'trip.booked', 1, 'early event for this version', '2026-12-31 08:19:13.639+00', '{"name": "early event for this version"}', '{"actor": "worker", "source": "/worker", "traceparent": "00-7a14458ce129d833b234a195ac0a70b1-c3475955a127ad93-01", "correlationid": "01a2cb2e-8667-7e13-bff7-a07b2f8194cf"}', false, '2026-12-31 08:19:13.636783+00', '2026-12-31 08:18:56.121404+00'),
	(8, '1054', 'worker', NULL, NULL, '01a2cb2e-8830-745a-bebe-8c694ce66cba', 'invoice.created', 1, 'unpublished event', '2026-12-31 08:19:14.096+00', '{"name": "unpublished event"}', '{"actor": "worker", "source": "/worker", "traceparent": "00-091aee45586513bbea0a515200dc141e-852593f8138cba18-01", "correlationid": "01a2cb2e-8830-7d6a-9622-e92fdad0eb77"}', false, '2026-12-31 08:19:14.095879+00', '2026-12-31 08:18:56.121404+00'),
	(9, '1055', 'worker', NULL, NULL, '01a2cb2e-8838-79fd-8ed2-169d5d759c1e', 'invoice.created', 1, 'unpublished postponed event', '2026-12-31 08:19:14.104+00', '{"name": "unpublished postponed event"}', '{"actor": "worker", "source": "/worker", "traceparent": "00-0b6289b5b6df074f7fce9dd3aeba7606-9bdfcbe8110f5509-01", "correlationid": "01a2cb2e-8838-7a7c-8394-f1e10be018b6"}', false, '2026-12-31 08:19:14.104067+00', '2026-12-31 08:18:56.121404+00'),
	(10, '1056', 'worker', NULL, NULL, '01a2cb2e-883c-74c7-a450-85d76a71f671', 'mail.requested', 1, 'unpublished event of a consumer', '2026-12-31 08:19:14.108+00', '{"name": "unpublished event of a consumer"}', '{"actor": "worker", "source": "/worker", "traceparent": "00-d0a280872f539c5bd39398510ba59d7e-c7de2cda9e4b0efe-01", "correlationid": "01a2cb2e-883c-7f76-8fcc-312c498d234b"}', false, '2026-12-31 08:19:14.107764+00', '2026-12-31 08:18:56.121404+00'),
	(11, '1057', 'worker', NULL, NULL, '01a2cb2e-8840-7d2f-a256-0518721cecbd', 'stock.counted', 1, 'tea', '2026-12-31 08:19:14.112+00', '{"name": "unpublished ordered event"}', '{"actor": "worker", "source": "/worker", "traceparent": "00-d77f7dec43bf37ce39ff2af4f208e6f5-cacad410813eea4d-01", "correlationid": "01a2cb2e-8840-7087-b38a-c31fc963a1a1"}', false, '2026-12-31 08:19:14.112187+00', '2026-12-31 08:18:56.121404+00'),
	(12, '1058', 'worker', NULL, NULL, '01a2cb2e-8844-7503-b377-b865f4bf4ab2', 'stock.counted', 1, 'coffee', '2026-12-31 08:19:14.116+00', '{"name": "unpublished postponed ordered event"}', '{"actor": "worker", "source": "/worker", "traceparent": "00-5fb33bc1171e243d4bcec710979b43e9-559c305cae14feb7-01", "correlationid": "01a2cb2e-8844-7fb7-a54c-b35f45fb4f28"}', false, '2026-12-31 08:19:14.116137+00', '2026-12-31 08:18:56.121404+00'),
	(13, '1063', 'worker', NULL, NULL, '01a2cb2e-885a-7826-b086-5c3ea82eaae8', 'trip.requested', 1, 'unpublished deadline', '2026-12-31 08:19:14.138+00', '{"name": "unpublished deadline"}', '{"actor": "worker", "source": "/worker", "traceparent": "00-2be26d544efbf0a67f89c5617b7e04f3-dd03d82425591da7-01", "correlationid": "01a2cb2e-885a-70cb-bbe9-017e176113ae"}', false, '2026-12-31 08:19:14.138639+00', '2026-12-31 08:18:56.121404+00');

INSERT INTO eventing.held_events VALUES
	('a848aa2b-157c-4701-aa97-775febc40dbb', 1, '01a2cb2e-84ce-7040-8153-518bf938ffee', 'stock.counted', '{"specversion":"1.0","id":"01a2cb2e-84ce-7040-8153-518bf938ffee","source":"/worker","type":"stock.counted","subject":"coffee","time":"2026-12-31T08:19:13.230Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/stock.counted/v1","data":{"name":"left for this version postponed ordered event"},"correlationid":"01a2cb2e-84ce-781f-be8c-39e2291d6856","sequence":"0000000005","actor":"worker","traceparent":"00-311ca50b92ada9fae91d561e1bf7547b-8ecfb62ff8ce1ac4-01"}', '{"envelope":{"exchange":"acme-c1ad3ddb.events","routingKey":"stock.counted","properties":{"persistent":true,"contentType":"application/cloudevents+json","messageId":"01a2cb2e-84ce-7040-8153-518bf938ffee","type":"stock.counted","correlationId":"01a2cb2e-84ce-781f-be8c-39e2291d6856","timestamp":1798705153}}}'),
	('b1050872-8a12-4d73-b981-72bec9a72f18', 1, '01a2cb2e-84bc-78f0-bb49-ad36cb398531', 'stock.counted', '{"specversion":"1.0","id":"01a2cb2e-84bc-78f0-bb49-ad36cb398531","source":"/worker","type":"stock.counted","subject":"tea","time":"2026-12-31T08:19:13.212Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/stock.counted/v1","data":{"name":"left for this version ordered event"},"correlationid":"01a2cb2e-84bc-75f7-840e-d6e2c6193dd0","sequence":"0000000004","actor":"worker","traceparent":"00-22bf1f357cd94ece6ce7623bc7a5e971-2cb96bf45dee57a9-01"}', '{"envelope":{"exchange":"acme-c1ad3ddb.events","routingKey":"stock.counted","properties":{"persistent":true,"contentType":"application/cloudevents+json","messageId":"01a2cb2e-84bc-78f0-bb49-ad36cb398531","type":"stock.counted","correlationId":"01a2cb2e-84bc-75f7-840e-d6e2c6193dd0","timestamp":1798705153}}}');
INSERT INTO eventing.held_subjects VALUES
	('a848aa2b-157c-4701-aa97-775febc40dbb', 'worker.stock', '/worker', 'coffee', 1, 1, '2026-12-31 08:19:14.433413+00', NULL, 0, NULL, NULL, NULL, '{"tries":0,"times":1}'),
	('b1050872-8a12-4d73-b981-72bec9a72f18', 'worker.stock', '/worker', 'tea', 1, 1, '2026-12-31 08:19:14.591068+00', NULL, 1, 'Error: held on purpose', '2026-12-31 08:19:13.470068+00', NULL, NULL);
INSERT INTO eventing.inbox VALUES
	('/schedules', '878a937a-ea72-8c68-8683-722735b81c2f', 'worker.clock', '2026-12-31 08:19:13.160266+00', '2026-12-31 08:19:13+00', 1),
	('/worker', '01a2cb2e-8654-7842-b539-6bd5722833d0', 'worker.trip', '2026-12-31 08:19:13.67155+00', '2026-12-31 08:19:13.62+00', 1),
	('/worker', '01a2cb2e-8667-79d7-a695-0c0b9a2b5f2c', 'worker.trip', '2026-12-31 08:19:13.697448+00', '2026-12-31 08:19:13.639+00', 1),
	('/schedules', 'eba62c3e-7403-8ffc-871c-244b9db6c659', 'worker.clock', '2026-12-31 08:19:14.010674+00', '2026-12-31 08:19:14+00', 1);

INSERT INTO eventing.jobs VALUES
	('737bc4c3-5a83-47b4-83f2-ea01146e55ac', 'worker', '2026-12-31 08:19:14.421726+00', NULL, NULL, 0, NULL, NULL, '{"tries":0,"times":1}', '01a2cb2e-8469-7ae7-9144-515bb271858f', 'invoice.created', 'left for this version postponed event', '{"specversion":"1.0","id":"01a2cb2e-8469-7ae7-9144-515bb271858f","source":"/worker","type":"invoice.created","subject":"left for this version postponed event","time":"2026-12-31T08:19:13.129Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/invoice.created/v1","data":{"name":"left for this version postponed event"},"correlationid":"01a2cb2e-8469-73a6-9e6a-8419af8e02cd","sequence":"0000000002","actor":"worker","traceparent":"00-bfac61bc215003d3b63132baa2de7310-3dba859cbfe98ea6-01"}', '{"envelope":{"exchange":"acme-c1ad3ddb.events","routingKey":"invoice.created","properties":{"persistent":true,"contentType":"application/cloudevents+json","messageId":"01a2cb2e-8469-7ae7-9144-515bb271858f","type":"invoice.created","correlationId":"01a2cb2e-8469-73a6-9e6a-8419af8e02cd","timestamp":1798705153}}}', NULL, NULL),
	('78e3eafd-7a2f-4cd5-b305-7bf32ea9caf7', 'worker', '2026-12-31 08:19:14.417897+00', NULL, NULL, 1, 'Error: held on purpose', '2026-12-31 08:19:13.231897+00', NULL, '01a2cb2e-843e-750c-8440-693384ad682d', 'invoice.created', 'left for this version event', '{"specversion":"1.0","id":"01a2cb2e-843e-750c-8440-693384ad682d","source":"/worker","type":"invoice.created","subject":"left for this version event","time":"2026-12-31T08:19:13.086Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/invoice.created/v1","data":{"name":"left for this version event"},"correlationid":"01a2cb2e-843e-753c-8c6c-1b996436298c","sequence":"0000000001","actor":"worker","traceparent":"00-361112d6fdb5491eb8e78e803b63d9b3-95c42e20aedb076e-01"}', '{"envelope":{"exchange":"acme-c1ad3ddb.events","routingKey":"invoice.created","properties":{"persistent":true,"contentType":"application/cloudevents+json","messageId":"01a2cb2e-843e-750c-8440-693384ad682d","type":"invoice.created","correlationId":"01a2cb2e-843e-753c-8c6c-1b996436298c","timestamp":1798705153}}}', NULL, NULL),
	('01a2cb2e-85e4-7e77-bb46-e2db8c4c7f25', 'worker.mail', '2026-12-31 08:19:14.634874+00', NULL, NULL, 1, 'Error: held on purpose', '2026-12-31 08:19:13.613874+00', NULL, '01a2cb2e-85e4-7e77-bb46-e2db8c4c7f25', 'mail.due', 'left for this version timer of a consumer', '{"time":"2026-12-31T08:19:13.532Z","specversion":"1.0","id":"01a2cb2e-85e4-7e77-bb46-e2db8c4c7f25","source":"/timers","type":"mail.due","subject":"left for this version timer of a consumer","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/mail.due/v1","correlationid":"01a2cb2e-85e4-7e79-a9cd-8caad3f4dc27","sequence":"0","timerkey":"left for this version timer of a consumer","traceparent":"00-52a50c49f624bdb4abd1ecec35ee30dc-7287c5ab3fce0e9c-01","data":{"name":"left for this version timer of a consumer"}}', '{"envelope":{"exchange":"","routingKey":"mail.due","properties":{},"kind":"timer"}}', 'worker', 'left for this version timer of a consumer'),
	('58f6c53f-4616-4ca5-b1db-bed8a8c7a104', 'worker.mail', '2026-12-31 08:19:14.431491+00', NULL, NULL, 1, 'Error: held on purpose', '2026-12-31 08:19:13.398491+00', NULL, '01a2cb2e-8496-7a5e-9ee2-6cb3e011ef37', 'mail.requested', 'left for this version event of a consumer', '{"specversion":"1.0","id":"01a2cb2e-8496-7a5e-9ee2-6cb3e011ef37","source":"/worker","type":"mail.requested","subject":"left for this version event of a consumer","time":"2026-12-31T08:19:13.174Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/mail.requested/v1","data":{"name":"left for this version event of a consumer"},"correlationid":"01a2cb2e-8496-7cbf-a0ce-02f938ba857b","sequence":"0000000003","actor":"worker","traceparent":"00-423323267e3d2e0a8075d658858b885c-1ace85c19cbf52de-01"}', '{"envelope":{"exchange":"acme-c1ad3ddb.events","routingKey":"mail.requested","properties":{"persistent":true,"contentType":"application/cloudevents+json","messageId":"01a2cb2e-8496-7a5e-9ee2-6cb3e011ef37","type":"mail.requested","correlationId":"01a2cb2e-8496-7cbf-a0ce-02f938ba857b","timestamp":1798705153}}}', NULL, NULL),
	('01a2cb2e-8624-7b8a-83b9-1d96671c66fc', 'worker.mail', '2026-12-31 08:19:14.63269+00', NULL, NULL, 0, NULL, NULL, '{"tries":0,"times":1}', '01a2cb2e-8624-7b8a-83b9-1d96671c66fc', 'mail.due', 'left for this version postponed timer of a consumer', '{"time":"2026-12-31T08:19:13.592Z","specversion":"1.0","id":"01a2cb2e-8624-7b8a-83b9-1d96671c66fc","source":"/timers","type":"mail.due","subject":"left for this version postponed timer of a consumer","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/mail.due/v1","correlationid":"01a2cb2e-8624-724d-9937-132c7aba0630","sequence":"0","timerkey":"left for this version postponed timer of a consumer","traceparent":"00-285a2a5f88637d335b0692b15dbdb161-0158905c6691aec4-01","data":{"name":"left for this version postponed timer of a consumer"}}', '{"envelope":{"exchange":"","routingKey":"mail.due","properties":{},"kind":"timer"}}', 'worker', 'left for this version postponed timer of a consumer'),
	('01a2cb2e-8693-7e54-9f6f-8293ac943948', 'worker.trip', '2026-12-31 08:19:14.675039+00', NULL, NULL, 1, 'Error: held on purpose', '2026-12-31 08:19:13.788039+00', NULL, '01a2cb2e-8693-7e54-9f6f-8293ac943948', 'saga.deadline', 'left for this version deadline', '{"time":"2026-12-31T08:19:13.687Z","specversion":"1.0","id":"01a2cb2e-8693-7e54-9f6f-8293ac943948","source":"/timers","type":"saga.deadline","subject":"left for this version deadline","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/saga.deadline/v1","correlationid":"01a2cb2e-8651-7a4f-bf65-5c519c8a9ed0","sequence":"0","timerkey":"saga:trip:deadline:left for this version deadline","causationid":"01a2cb2e-8654-7842-b539-6bd5722833d0","traceparent":"00-a27edafc4181176b0b7026dd1804ea90-3ae7c7fd2a8aa47e-01","eventid":"01a2cb2e-8693-7341-a3ff-6d17670780ab","data":{}}', '{"envelope":{"exchange":"","routingKey":"saga.deadline","properties":{},"kind":"timer"}}', 'worker', 'saga:trip:deadline:left for this version deadline'),
	('01a2cb2e-8851-7522-ab94-47f7bb19f074', 'worker.mail', '2026-12-31 08:19:14.132+00', NULL, NULL, 0, NULL, NULL, NULL, '01a2cb2e-8851-7522-ab94-47f7bb19f074', 'mail.due', 'unpublished timer of a consumer', '{"time":"2026-12-31T08:19:14.132Z","specversion":"1.0","id":"01a2cb2e-8851-7522-ab94-47f7bb19f074","source":"/timers","type":"mail.due","subject":"unpublished timer of a consumer","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/mail.due/v1","correlationid":"01a2cb2e-8851-7af1-a3d9-6e965356a50d","sequence":"0","timerkey":"unpublished timer of a consumer","traceparent":"00-46064ea037956e10fd6aa1d3f3655326-2948a68d9500b93c-01","data":{"name":"unpublished timer of a consumer"}}', '{"envelope":{"exchange":"","routingKey":"mail.due","properties":{},"kind":"timer"}}', 'worker', 'unpublished timer of a consumer'),
	('01a2cb2e-8856-7a95-8087-91347e003366', 'worker.mail', '2026-12-31 08:19:14.137+00', NULL, NULL, 0, NULL, NULL, NULL, '01a2cb2e-8856-7a95-8087-91347e003366', 'mail.due', 'unpublished postponed timer of a consumer', '{"time":"2026-12-31T08:19:14.137Z","specversion":"1.0","id":"01a2cb2e-8856-7a95-8087-91347e003366","source":"/timers","type":"mail.due","subject":"unpublished postponed timer of a consumer","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/mail.due/v1","correlationid":"01a2cb2e-8856-72bf-ac2f-39cc11aac0cd","sequence":"0","timerkey":"unpublished postponed timer of a consumer","traceparent":"00-f6890006b0aa0450dd740bdd22d25657-f250a152c93e2568-01","data":{"name":"unpublished postponed timer of a consumer"}}', '{"envelope":{"exchange":"","routingKey":"mail.due","properties":{},"kind":"timer"}}', 'worker', 'unpublished postponed timer of a consumer'),
	('01a2cb2e-86a2-70c8-b253-3a33013ca6f5', 'worker.mail', '2027-01-01 08:19:13.707+00', NULL, NULL, 0, NULL, NULL, NULL, '01a2cb2e-86a2-70c8-b253-3a33013ca6f5', 'mail.due', 'cancelled in mail by this version', '{"time":"2027-01-01T08:19:13.707Z","specversion":"1.0","id":"01a2cb2e-86a2-70c8-b253-3a33013ca6f5","source":"/timers","type":"mail.due","subject":"cancelled in mail by this version","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/mail.due/v1","correlationid":"01a2cb2e-86a2-7f03-b5a4-d51b0266a4db","sequence":"0","timerkey":"cancelled in mail by this version","traceparent":"00-7df5a919e311af85ee85e84b4ff5071e-48c16f13fcbfc75e-01","data":{"name":"must not fire"}}', '{"envelope":{"exchange":"","routingKey":"mail.due","properties":{},"kind":"timer"}}', 'worker', 'cancelled in mail by this version'),
	('01a2cb2e-86d9-74ec-83cf-8294fc3d9b74', 'worker.mail', '2027-01-01 08:19:13.77+00', NULL, NULL, 0, NULL, NULL, NULL, '01a2cb2e-86d9-74ec-83cf-8294fc3d9b74', 'mail.due', 'replaced in mail by this version', '{"time":"2027-01-01T08:19:13.770Z","specversion":"1.0","id":"01a2cb2e-86d9-74ec-83cf-8294fc3d9b74","source":"/timers","type":"mail.due","subject":"replaced in mail by this version","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/mail.due/v1","correlationid":"01a2cb2e-86d9-7898-956d-6c2ee229264a","sequence":"0","timerkey":"replaced in mail by this version","traceparent":"00-8b1e360b400c9fe3f77d3e37b416c52a-5fcf505cf252c86f-01","data":{"name":"must not fire"}}', '{"envelope":{"exchange":"","routingKey":"mail.due","properties":{},"kind":"timer"}}', 'worker', 'replaced in mail by this version'),
	('01a2cb2e-8718-7c8d-b147-d67085b667c2', 'worker.mail', '2027-01-01 08:19:13.819+00', NULL, NULL, 0, NULL, NULL, NULL, '01a2cb2e-8718-7c8d-b147-d67085b667c2', 'mail.due', 'moved in mail by this version', '{"time":"2027-01-01T08:19:13.819Z","specversion":"1.0","id":"01a2cb2e-8718-7c8d-b147-d67085b667c2","source":"/timers","type":"mail.due","subject":"moved in mail by this version","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/mail.due/v1","correlationid":"01a2cb2e-8718-7e3e-a871-45f294db4f65","sequence":"0","timerkey":"moved in mail by this version","traceparent":"00-8fc5df4bf48930ac8ec4abb8bcce74ee-9f2defd8d5d6680d-01","data":{"name":"must not fire"}}', '{"envelope":{"exchange":"","routingKey":"mail.due","properties":{},"kind":"timer"}}', 'worker', 'moved in mail by this version');


INSERT INTO eventing.queues VALUES
	('worker', '5616c841-e35b-47b5-bfdc-d2b1d3c969dd', 'acme-c1ad3ddb', '{invoice.*}', false, false, 'b170c3b8-1a22-4aea-8363-16806eb9f4cb'),
	('worker.mail', 'ac8a9887-4a12-4ccc-95de-c3719a55153c', 'acme-c1ad3ddb', '{mail.*}', false, false, '921bd162-58eb-4923-b2b1-116b791727e1'),
	('worker.stock', 'accc54b8-e9d6-46fc-be71-cf5e23ba3314', 'acme-c1ad3ddb', '{stock.*}', true, false, 'c8262f12-88c1-46a2-aa57-e9d4d9ffc3c5'),
	('worker.trip', '9050ae32-1aeb-4342-8428-919904a80b88', 'acme-c1ad3ddb', '{trip.requested,trip.booked}', false, false, 'c0adbeb7-8889-42fd-a601-0950ac606593');



INSERT INTO eventing.relays VALUES
	('worker', '1030:1030:', '1030:1030:', 0, NULL, NULL, '{"last": {"newest": "7", "origin": "2026-12-31T08:18:56.121404Z", "snapshot": "1030:1030:"}, "next": {"newest": "7", "origin": "2026-12-31T08:18:56.121404Z", "snapshot": "1030:1030:"}}');

INSERT INTO eventing.saga_events OVERRIDING SYSTEM VALUE VALUES
	('worker.trip', 'early event for this version', '216550d3-7491-25dd-399c-01b454150f26', 1, '01a2cb2e-8667-79d7-a695-0c0b9a2b5f2c', 'trip.booked', '{"time":"2026-12-31T08:19:13.639Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/trip.booked/v1","correlationid":"01a2cb2e-8667-7e13-bff7-a07b2f8194cf","sequence":"0000000007","subject":"early event for this version","data":{"name":"early event for this version"},"specversion":"1.0","id":"01a2cb2e-8667-79d7-a695-0c0b9a2b5f2c","source":"/worker","type":"trip.booked","actor":"worker","traceparent":"00-7a14458ce129d833b234a195ac0a70b1-c3475955a127ad93-01"}', false, '2026-12-31 08:19:13.697448+00');
INSERT INTO eventing.sagas VALUES
	('worker.trip', 'left for this version deadline', 'booking', '2026-12-31 08:19:13.692+00', '2026-12-31 08:19:13.692+00', NULL, '{}', '[]', NULL, '2026-12-31 08:19:13.683+00', '01a2cb2e-8693-7341-a3ff-6d17670780ab', '{"correlationid": "01a2cb2e-8651-7a4f-bf65-5c519c8a9ed0"}', '[{"at": "2026-12-31T08:19:13.690Z", "step": "booking", "type": "trip.requested", "eventId": "01a2cb2e-8654-7842-b539-6bd5722833d0"}]', false, 0),
	('worker.trip', 'early event for this version', 'not started', '2026-12-31 08:19:13.703+00', NULL, NULL, '{}', '[]', NULL, NULL, NULL, '{}', '[]', true, 0);
INSERT INTO eventing.samples VALUES
	('worker.clock', '2026-12-31 08:19:00+00', 'worker', 0, 0, 0, 0, 0, 0),
	('worker', '2026-12-31 08:19:00+00', 'worker', 0, 0, 0, 1, 0, 0),
	('worker.mail', '2026-12-31 08:19:00+00', 'worker', 0, 0, 0, 2, 0, 0),
	('worker.stock', '2026-12-31 08:19:00+00', 'worker', 0, 0, 0, 1, 0, 0),
	('worker.trip', '2026-12-31 08:19:00+00', 'worker', 0, 0, 0, 1, 0, 0);
INSERT INTO eventing.schedules VALUES
	('worker.clock', 'tick', 'worker', '* * * * * *', 'UTC', 'all', '2026-12-31 08:19:12.614729+00', '2026-12-31 08:19:15+00', '{}', NULL, NULL, NULL, NULL, 0, NULL, NULL, '2026-12-31 08:19:14+00', '2026-12-31 08:19:14.020741+00', NULL);
INSERT INTO eventing.schema_versions VALUES
	(1, '2026-12-31 08:19:12.261226+00', '2026-12-31 08:18:56.121404+00'),
	(2, '2026-12-31 08:19:12.261226+00', '2026-12-31 08:18:56.121404+00'),
	(3, '2026-12-31 08:19:12.261226+00', '2026-12-31 08:18:56.121404+00'),
	(4, '2026-12-31 08:19:12.261226+00', '2026-12-31 08:18:56.121404+00'),
	(5, '2026-12-31 08:19:12.261226+00', '2026-12-31 08:18:56.121404+00');
INSERT INTO eventing.timers VALUES
	('left for this version timer', 'worker', '01a2cb2e-8551-7578-8d2e-7d7c5921dba6', '2026-12-31 08:19:14.636028+00', 'invoice.due', 'left for this version timer', '{"name": "left for this version timer"}', '{"traceparent": "00-575fd48268b7ca03ae2e9afc2de9ee2a-60a9807c5297ca87-01", "correlationid": "01a2cb2e-8551-7970-8bb2-9262a0d472d0"}', NULL, 1, 'Error: held on purpose'),
	('left for this version postponed timer', 'worker', '01a2cb2e-8582-7ced-bffe-b3310433520e', '2026-12-31 08:19:14.598349+00', 'invoice.due', 'left for this version postponed timer', '{"name": "left for this version postponed timer"}', '{"_postponed": {"times": 1, "tries": 0}, "traceparent": "00-51a7e22c26f9261558ce0aeaa51fc7ca-e6fea619175da176-01", "correlationid": "01a2cb2e-8582-7590-99e4-492469acbfe7"}', NULL, 0, NULL),
	('cancelled in undefined by this version', 'worker', '01a2cb2e-867b-76c6-814d-a505cef0aca8', '2027-01-01 08:19:13.672+00', 'invoice.due', 'cancelled in undefined by this version', '{"name": "must not fire"}', '{"traceparent": "00-04737b84a157c70c455903251d78d0a1-4b94c3c613269c05-01", "correlationid": "01a2cb2e-867b-72e6-8306-0cdf7f106ff8"}', NULL, 0, NULL),
	('replaced in undefined by this version', 'worker', '01a2cb2e-86cb-7bae-9c2f-96c7fbc3fac1', '2027-01-01 08:19:13.744+00', 'invoice.due', 'replaced in undefined by this version', '{"name": "must not fire"}', '{"traceparent": "00-c09e7b0e8e0b4e7487c441974db91a2c-69c2701cc8b185b3-01", "correlationid": "01a2cb2e-86cb-71f1-b06f-cacf582f5664"}', NULL, 0, NULL),
	('moved in undefined by this version', 'worker', '01a2cb2e-86f4-7320-8586-1e0e169fc3e2', '2027-01-01 08:19:13.796+00', 'invoice.due', 'moved in undefined by this version', '{"name": "must not fire"}', '{"traceparent": "00-38ac6eefbd8cb2f71e6824fa1b8000c6-6f120adeceda7feb-01", "correlationid": "01a2cb2e-86f4-784c-b0ce-a8b7f6123c8f"}', NULL, 0, NULL),
	('unpublished timer', 'worker', '01a2cb2e-8848-77a9-a4b1-43ce7b1c1764', '2026-12-31 08:19:14.123+00', 'invoice.due', 'unpublished timer', '{"name": "unpublished timer"}', '{"traceparent": "00-c02de7563e72279691664595bf62d25c-de59aec6a584730a-01", "correlationid": "01a2cb2e-8848-72f8-a1d6-e3b9ed86bc08"}', NULL, 0, NULL),
	('unpublished postponed timer', 'worker', '01a2cb2e-884d-7920-8343-e94c1cfb4d7a', '2026-12-31 08:19:14.127+00', 'invoice.due', 'unpublished postponed timer', '{"name": "unpublished postponed timer"}', '{"traceparent": "00-20595d2792e9604316a27b70aa6093fd-b29710385e40f960-01", "correlationid": "01a2cb2e-884d-7f2e-b6a1-b1500a464605"}', NULL, 0, NULL);

INSERT INTO public.effects VALUES
	('run 2026-12-31T08:19:13.000Z', '0.2.0', 1),
	('run 2026-12-31T08:19:14.000Z', '0.2.0', 12);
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
CREATE TRIGGER check_positions BEFORE INSERT ON eventing.event_log FOR EACH STATEMENT WHEN ((current_setting('eventing.positions'::text, true) IS DISTINCT FROM 'checked'::text)) EXECUTE FUNCTION eventing.check_positions();
CREATE TRIGGER keep_refused BEFORE DELETE ON eventing.event_log FOR EACH ROW EXECUTE FUNCTION eventing.keep_refused();
ALTER TABLE ONLY eventing.saga_events
    ADD CONSTRAINT saga_events_consumer_subject_fkey FOREIGN KEY (consumer, subject) REFERENCES eventing.sagas(consumer, subject) ON DELETE CASCADE;
