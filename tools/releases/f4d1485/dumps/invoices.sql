-- {"writtenAtMs":1798705136589,"lastTransactionId":772}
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


SET default_tablespace = '';

SET default_table_access_method = heap;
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
    appended_at timestamp with time zone DEFAULT now() NOT NULL
);
ALTER TABLE eventing.event_log ALTER COLUMN "position" ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME eventing.event_log_position_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);
CREATE TABLE eventing.inbox (
    source text NOT NULL,
    id text NOT NULL,
    service text NOT NULL,
    handled_at timestamp with time zone DEFAULT now() NOT NULL,
    event_time timestamp with time zone,
    tries integer
);
CREATE TABLE eventing.relays (
    service text NOT NULL,
    last pg_snapshot NOT NULL,
    next pg_snapshot NOT NULL,
    "position" bigint NOT NULL,
    leader text,
    leader_until timestamp with time zone
);
CREATE TABLE eventing.schema_versions (
    version integer NOT NULL,
    applied_at timestamp with time zone DEFAULT now() NOT NULL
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
INSERT INTO eventing.dead_letters OVERRIDING SYSTEM VALUE VALUES
	(1, '3a9e05f6-8571-41a8-a983-25fcba7dd95a', 'billing', '{"specversion":"1.0","id":"01a2cb2e-4363-7e9c-8248-215f9387a365","source":"/billing","type":"invoice.created","subject":"parked","time":"2026-12-31T08:18:56.483Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/invoice.created/v1","data":{},"correlationid":"01a2cb2e-4363-7cab-9dd6-4aee13c68cc3","sequence":"0000000002","actor":"billing","traceparent":"00-2f7539a0dff844c52fc664ce4d6a5b98-56f7e5ac7d7c713a-01"}', 'invoice.created', 'parked', '01a2cb2e-4363-7e9c-8248-215f9387a365', 'rejected', 'PermanentError: parked', 'PermanentError: parked
    at file:///packages/chaos/dist/test/releases/library-services.js:30:19
    at process.processTicksAndRejections (node:internal/process/task_queues:95:5)
    at async Eventing.handle (file:///.artifacts/release-nfTLH6/packages/eventing/dist/src/eventing.js:228:13)
    at async file:///.artifacts/release-nfTLH6/packages/eventing/dist/src/postgres/transaction-inbox.js:64:21
    at async file:///.artifacts/release-nfTLH6/packages/eventing/dist/src/pg.js:7:24
    at async withClient (file:///.artifacts/release-nfTLH6/packages/eventing/dist/src/pg.js:32:16)
    at async TransactionInbox.handleOnce (file:///.artifacts/release-nfTLH6/packages/eventing/dist/src/postgres/transaction-inbox.js:62:13)
    at async TransactionInbox.once (file:///.artifacts/release-nfTLH6/packages/eventing/dist/src/postgres/transaction-inbox.js:31:13)
    at async whenStored (file:///.artifacts/release-nfTLH6/packages/eventing/dist/src/processor.js:138:20)
    at async tryEvent (file:///.artifacts/release-nfTLH6/packages/eventing/dist/src/processor.js:56:23)', 1, '2026-12-31 08:18:56.504+00', '2026-12-31 08:18:56.505484+00');
INSERT INTO eventing.event_log OVERRIDING SYSTEM VALUE VALUES
	(1, '758', 'billing', NULL, NULL, '01a2cb2e-4356-77c7-94e9-e1f4de585330', 'invoice.created', 1, 'handled', '2026-12-31 08:18:56.47+00', '{}', '{"actor": "billing", "source": "/billing", "traceparent": "00-a031106f87f85ff353e13f80cd1a868e-7dc0dc6b1f19b23d-01", "correlationid": "01a2cb2e-4356-75bd-b840-7cf81d82348f"}', false, '2026-12-31 08:18:56.469071+00'),
	(2, '759', 'billing', NULL, NULL, '01a2cb2e-4363-7e9c-8248-215f9387a365', 'invoice.created', 1, 'parked', '2026-12-31 08:18:56.483+00', '{}', '{"actor": "billing", "source": "/billing", "traceparent": "00-2f7539a0dff844c52fc664ce4d6a5b98-56f7e5ac7d7c713a-01", "correlationid": "01a2cb2e-4363-7cab-9dd6-4aee13c68cc3"}', false, '2026-12-31 08:18:56.480147+00'),
	(3, '765', 'billing', NULL, NULL, '01a2cb2e-4384-7fd0-a8cf-f1c8e0ec97ae', 'invoice.created', 1, 'retried', '2026-12-31 08:18:56.516+00', '{}', '{"actor": "billing", "source": "/billing", "traceparent": "00-9f9b2fce81f0ab1fa965b97c5a5777ee-7682656a55ee45d3-01", "correlationid": "01a2cb2e-4384-7c36-b335-a861189e61fa"}', false, '2026-12-31 08:18:56.514358+00'),
	(4, '770', 'billing', NULL, NULL, '01a2cb2e-43a9-7955-be40-736f506506fb', 'invoice.created', 1, 'unpublished', '2026-12-31 08:18:56.553+00', '{}', '{"actor": "billing", "source": "/billing", "traceparent": "00-d00e5b55976076f20d4bf631c37a570f-9ee63ac435ef9e97-01", "correlationid": "01a2cb2e-43a9-769c-a397-e1486b52652c"}', false, '2026-12-31 08:18:56.553288+00');
INSERT INTO eventing.inbox VALUES
	('/billing', '01a2cb2e-4356-77c7-94e9-e1f4de585330', 'billing', '2026-12-31 08:18:56.480186+00', '2026-12-31 08:18:56.47+00', 1);
INSERT INTO eventing.relays VALUES
	('billing', '760:760:', '760:760:', 0, NULL, NULL);
INSERT INTO eventing.schema_versions VALUES
	(1, '2026-12-31 08:18:56.387526+00');
INSERT INTO eventing.timers VALUES
	('timer', 'billing', '01a2cb2e-43ac-7e5d-bee1-224ff3591ddc', '2026-12-31 08:18:56.556+00', 'invoice.due', 'timer', '{}', '{"traceparent": "00-4058b1720c22e12c31356c9b761d2d83-fa4a8dc74030ef97-01", "correlationid": "01a2cb2e-43ac-78d4-8902-02c6f0fea3c8"}', NULL, 0, NULL);

INSERT INTO public.effects VALUES
	('handled', 'f4d1485', 1);
SELECT pg_catalog.setval('eventing.dead_letters_id_seq', 1, true);
SELECT pg_catalog.setval('eventing.event_log_position_seq', 4, true);
SELECT pg_catalog.setval('public.effects_position_seq', 5, true);
ALTER TABLE ONLY eventing.dead_letters
    ADD CONSTRAINT dead_letters_letter_id_key UNIQUE (letter_id);
ALTER TABLE ONLY eventing.dead_letters
    ADD CONSTRAINT dead_letters_pkey PRIMARY KEY (id);
ALTER TABLE ONLY eventing.event_log
    ADD CONSTRAINT event_log_pkey PRIMARY KEY ("position");
ALTER TABLE ONLY eventing.event_log
    ADD CONSTRAINT event_log_stream_version UNIQUE (stream, version);
ALTER TABLE ONLY eventing.inbox
    ADD CONSTRAINT inbox_message PRIMARY KEY (source, id, service);
ALTER TABLE ONLY eventing.relays
    ADD CONSTRAINT relays_pkey PRIMARY KEY (service);
ALTER TABLE ONLY eventing.schema_versions
    ADD CONSTRAINT schema_versions_pkey PRIMARY KEY (version);
ALTER TABLE ONLY eventing.timers
    ADD CONSTRAINT timers_key PRIMARY KEY (key, service);
ALTER TABLE ONLY eventing.tries
    ADD CONSTRAINT tries_body PRIMARY KEY (body_hash, service);
CREATE INDEX dead_letters_parked_at ON eventing.dead_letters USING btree (parked_at, letter_id);
CREATE INDEX event_log_appended_at ON eventing.event_log USING brin (appended_at) WITH (autosummarize='on');
CREATE INDEX event_log_expiring ON eventing.event_log USING btree (appended_at) WHERE (stream IS NULL);
CREATE INDEX event_log_transaction ON eventing.event_log USING btree (transaction_id, "position");
CREATE INDEX inbox_handled_at ON eventing.inbox USING btree (handled_at);
CREATE INDEX timers_due ON eventing.timers USING btree (due);
CREATE INDEX timers_subject ON eventing.timers USING btree (subject);
