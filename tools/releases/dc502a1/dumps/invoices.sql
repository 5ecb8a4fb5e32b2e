-- {"writtenAtMs":1798705137853,"lastTransactionId":815}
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
    service text NOT NULL,
    handled_at timestamp with time zone DEFAULT now() NOT NULL,
    event_time timestamp with time zone,
    tries integer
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
	('billing', 'billing', 'ordermill', '["invoice.*"]', '[1000, 10000, 60000]', false, NULL, '2026-12-31 08:18:57.467882+00');
INSERT INTO eventing.dead_letters OVERRIDING SYSTEM VALUE VALUES
	(1, '45c20560-e407-453b-94a7-c7978c340a4b', 'billing', '{"specversion":"1.0","id":"01a2cb2e-4793-7b07-9247-ec46af115066","source":"/billing","type":"invoice.created","subject":"parked","time":"2026-12-31T08:18:57.555Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/invoice.created/v1","data":{},"correlationid":"01a2cb2e-4793-7cef-864f-8dfd880f3e3c","sequence":"0000000002","actor":"billing","traceparent":"00-5f9e56f3af184d8102eb38dbe9bfb4f3-8bdad3b425b1e38a-01"}', 'invoice.created', 'parked', '01a2cb2e-4793-7b07-9247-ec46af115066', 'rejected', 'PermanentError: parked', 'PermanentError: parked
    at file:///packages/chaos/dist/test/releases/library-services.js:30:19
    at process.processTicksAndRejections (node:internal/process/task_queues:95:5)
    at async file:///.artifacts/release-obZgRD/packages/eventing/dist/src/handlers/consumer-handlers.js:109:17
    at async Attempt.timed (file:///.artifacts/release-obZgRD/packages/eventing/dist/src/core/attempt.js:54:20)
    at async handleEach (file:///.artifacts/release-obZgRD/packages/eventing/dist/src/postgres/inbox.js:22:17)
    at async WatchedTransaction.call (file:///.artifacts/release-obZgRD/packages/eventing/dist/src/postgres/transactions.js:112:20)
    at async file:///.artifacts/release-obZgRD/packages/eventing/dist/src/postgres/transactions.js:78:32
    at async file:///.artifacts/release-obZgRD/packages/eventing/dist/src/clients/pg.js:8:24
    at async withClient (file:///.artifacts/release-obZgRD/packages/eventing/dist/src/clients/pg.js:63:16)
    at async Transactions.run (file:///.artifacts/release-obZgRD/packages/eventing/dist/src/postgres/transactions.js:23:20)', 1, '2026-12-31 08:18:57.6+00', '2026-12-31 08:18:57.6017+00');
INSERT INTO eventing.event_log OVERRIDING SYSTEM VALUE VALUES
	(1, '800', 'billing', NULL, NULL, '01a2cb2e-4789-7ef1-bfb7-0356727d44ab', 'invoice.created', 1, 'handled', '2026-12-31 08:18:57.545+00', '{}', '{"actor": "billing", "source": "/billing", "traceparent": "00-2112474d38047a550fd0414e73e6833f-1ecae3b6a2c02c79-01", "correlationid": "01a2cb2e-4789-77ba-aa92-2c7067471f79"}', false, '2026-12-31 08:18:57.544271+00', '2026-12-31 08:18:56.121404+00'),
	(2, '801', 'billing', NULL, NULL, '01a2cb2e-4793-7b07-9247-ec46af115066', 'invoice.created', 1, 'parked', '2026-12-31 08:18:57.555+00', '{}', '{"actor": "billing", "source": "/billing", "traceparent": "00-5f9e56f3af184d8102eb38dbe9bfb4f3-8bdad3b425b1e38a-01", "correlationid": "01a2cb2e-4793-7cef-864f-8dfd880f3e3c"}', false, '2026-12-31 08:18:57.55499+00', '2026-12-31 08:18:56.121404+00'),
	(3, '806', 'billing', NULL, NULL, '01a2cb2e-47d1-7ef3-8caf-b4c2ee4bf693', 'invoice.created', 1, 'retried', '2026-12-31 08:18:57.617+00', '{}', '{"actor": "billing", "source": "/billing", "traceparent": "00-53451de3f171f737449d84edf556da17-b8e429b8e647de30-01", "correlationid": "01a2cb2e-47d1-793b-bc58-a303528011bd"}', false, '2026-12-31 08:18:57.617007+00', '2026-12-31 08:18:56.121404+00'),
	(4, '813', 'billing', NULL, NULL, '01a2cb2e-4851-77f9-b402-07706f4e8685', 'invoice.created', 1, 'unpublished', '2026-12-31 08:18:57.745+00', '{}', '{"actor": "billing", "source": "/billing", "traceparent": "00-22ba20598f1f44387584d73da9315fb7-67c41c5988ac0ff5-01", "correlationid": "01a2cb2e-4851-718e-8ee6-8e98e516f2f1"}', false, '2026-12-31 08:18:57.74473+00', '2026-12-31 08:18:56.121404+00');


INSERT INTO eventing.inbox VALUES
	('/billing', '01a2cb2e-4789-7ef1-bfb7-0356727d44ab', 'billing', '2026-12-31 08:18:57.575694+00', '2026-12-31 08:18:57.545+00', 1);



INSERT INTO eventing.relays VALUES
	('billing', '803:803:', '803:803:', 0, NULL, NULL, '{"last": {"newest": "2", "origin": "2026-12-31T08:18:56.121404Z", "snapshot": "803:803:"}, "next": {"newest": "2", "origin": "2026-12-31T08:18:56.121404Z", "snapshot": "803:803:"}}');
INSERT INTO eventing.samples VALUES
	('billing', '2026-12-31 08:18:45+00', 'billing', 0, 0, 0, 2, 1, 0);
INSERT INTO eventing.schema_versions VALUES
	(1, '2026-12-31 08:18:57.367061+00', '2026-12-31 08:18:56.121404+00'),
	(2, '2026-12-31 08:18:57.367061+00', '2026-12-31 08:18:56.121404+00'),
	(3, '2026-12-31 08:18:57.367061+00', '2026-12-31 08:18:56.121404+00');
INSERT INTO eventing.timers VALUES
	('timer', 'billing', '01a2cb2e-4862-7d4c-ab44-50a4c4bb4c83', '2026-12-31 08:18:57.762+00', 'invoice.due', 'timer', '{}', '{"traceparent": "00-157118f8937bab692517f33d7a22d3a7-2dd9589355c01467-01", "correlationid": "01a2cb2e-4862-77c5-8500-8ce82d7124ec"}', NULL, 0, NULL);

INSERT INTO public.effects VALUES
	('handled', 'dc502a1', 1);
SELECT pg_catalog.setval('eventing.dead_letters_id_seq', 1, true);
SELECT pg_catalog.setval('eventing.event_log_position_seq', 4, true);
SELECT pg_catalog.setval('public.effects_position_seq', 5, true);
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
ALTER TABLE ONLY eventing.operations
    ADD CONSTRAINT operations_pkey PRIMARY KEY (id);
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
ALTER TABLE ONLY eventing.timers
    ADD CONSTRAINT timers_key PRIMARY KEY (key, service);
ALTER TABLE ONLY eventing.tries
    ADD CONSTRAINT tries_body PRIMARY KEY (body_hash, service);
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
CREATE TRIGGER check_positions BEFORE INSERT ON eventing.event_log FOR EACH STATEMENT WHEN ((current_setting('eventing.positions'::text, true) IS DISTINCT FROM 'checked'::text)) EXECUTE FUNCTION eventing.check_positions();
CREATE TRIGGER keep_refused BEFORE DELETE ON eventing.event_log FOR EACH ROW EXECUTE FUNCTION eventing.keep_refused();
