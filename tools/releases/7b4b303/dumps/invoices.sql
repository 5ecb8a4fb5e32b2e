-- {"writtenAtMs":1798705136994,"lastTransactionId":792}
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
CREATE TABLE eventing.operations (
    id uuid NOT NULL,
    at timestamp with time zone NOT NULL,
    actor text NOT NULL,
    action text NOT NULL,
    letter_id text,
    event_id text,
    event_type text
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
	(1, 'a60befe0-1405-4de1-a676-bf820a0d65c0', 'billing', '{"specversion":"1.0","id":"01a2cb2e-451c-7804-a038-5dbaddcdc0fb","source":"/billing","type":"invoice.created","subject":"parked","time":"2026-12-31T08:18:56.924Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/invoice.created/v1","data":{},"correlationid":"01a2cb2e-451c-7112-af99-4eb82df516cb","sequence":"0000000002","actor":"billing","traceparent":"00-2adafa125a895c8e94a2a7fca87581ac-f4395f98f7cb9c42-01"}', 'invoice.created', 'parked', '01a2cb2e-451c-7804-a038-5dbaddcdc0fb', 'rejected', 'PermanentError: parked', 'PermanentError: parked
    at file:///packages/chaos/dist/test/releases/library-services.js:30:19
    at process.processTicksAndRejections (node:internal/process/task_queues:95:5)
    at async EventHandlers.handle (file:///.artifacts/release-KZhQrk/packages/eventing/dist/src/event-handlers.js:46:13)
    at async file:///.artifacts/release-KZhQrk/packages/eventing/dist/src/postgres/inbox.js:76:21
    at async file:///.artifacts/release-KZhQrk/packages/eventing/dist/src/pg.js:7:24
    at async withClient (file:///.artifacts/release-KZhQrk/packages/eventing/dist/src/pg.js:32:16)
    at async TransactionInbox.handleOnce (file:///.artifacts/release-KZhQrk/packages/eventing/dist/src/postgres/inbox.js:70:13)
    at async TransactionInbox.once (file:///.artifacts/release-KZhQrk/packages/eventing/dist/src/postgres/inbox.js:36:13)
    at async repeatDuringOutage (file:///.artifacts/release-KZhQrk/packages/eventing/dist/src/processor.js:164:20)
    at async tryEvent (file:///.artifacts/release-KZhQrk/packages/eventing/dist/src/processor.js:74:23)', 1, '2026-12-31 08:18:56.938+00', '2026-12-31 08:18:56.939707+00');
INSERT INTO eventing.event_log OVERRIDING SYSTEM VALUE VALUES
	(1, '778', 'billing', NULL, NULL, '01a2cb2e-4513-7bb7-b514-304311e87636', 'invoice.created', 1, 'handled', '2026-12-31 08:18:56.915+00', '{}', '{"actor": "billing", "source": "/billing", "traceparent": "00-9a6b3ff0425be6bb10357ffd499ca020-aa0da7540636f7f6-01", "correlationid": "01a2cb2e-4513-7bc0-9810-fb177dd6932d"}', false, '2026-12-31 08:18:56.914443+00'),
	(2, '780', 'billing', NULL, NULL, '01a2cb2e-451c-7804-a038-5dbaddcdc0fb', 'invoice.created', 1, 'parked', '2026-12-31 08:18:56.924+00', '{}', '{"actor": "billing", "source": "/billing", "traceparent": "00-2adafa125a895c8e94a2a7fca87581ac-f4395f98f7cb9c42-01", "correlationid": "01a2cb2e-451c-7112-af99-4eb82df516cb"}', false, '2026-12-31 08:18:56.921463+00'),
	(3, '784', 'billing', NULL, NULL, '01a2cb2e-4532-7bcf-9836-6f1f0daefc6d', 'invoice.created', 1, 'retried', '2026-12-31 08:18:56.946+00', '{}', '{"actor": "billing", "source": "/billing", "traceparent": "00-f23e437d10156a3ad5eb168b94a45ac4-2cdd1677205551c6-01", "correlationid": "01a2cb2e-4532-78a4-8bf5-9cd6e8cb24a7"}', false, '2026-12-31 08:18:56.94635+00'),
	(4, '790', 'billing', NULL, NULL, '01a2cb2e-4543-7389-a12c-1424cc9234c2', 'invoice.created', 1, 'unpublished', '2026-12-31 08:18:56.963+00', '{}', '{"actor": "billing", "source": "/billing", "traceparent": "00-80309c67cac18d10a612f1051d2035bd-40cb2f8965949ee4-01", "correlationid": "01a2cb2e-4543-7084-a825-130f815a1417"}', false, '2026-12-31 08:18:56.963408+00');
INSERT INTO eventing.inbox VALUES
	('/billing', '01a2cb2e-4513-7bb7-b514-304311e87636', 'billing', '2026-12-31 08:18:56.924394+00', '2026-12-31 08:18:56.915+00', 1);

INSERT INTO eventing.relays VALUES
	('billing', '781:781:', '781:781:', 0, NULL, NULL);
INSERT INTO eventing.schema_versions VALUES
	(1, '2026-12-31 08:18:56.859123+00'),
	(2, '2026-12-31 08:18:56.859123+00');
INSERT INTO eventing.timers VALUES
	('timer', 'billing', '01a2cb2e-4547-7ef9-8e72-7ef2b6201ef9', '2026-12-31 08:18:56.966+00', 'invoice.due', 'timer', '{}', '{"traceparent": "00-678dd2db7b0374a9e14f942b4320800b-f5f5b6d52a297f9a-01", "correlationid": "01a2cb2e-4547-769a-83e3-b9147a832216"}', NULL, 0, NULL);

INSERT INTO public.effects VALUES
	('handled', '7b4b303', 1);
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
ALTER TABLE ONLY eventing.operations
    ADD CONSTRAINT operations_pkey PRIMARY KEY (id);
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
CREATE INDEX event_log_subject ON eventing.event_log USING btree (subject) WHERE (stream IS NULL);
CREATE INDEX event_log_transaction ON eventing.event_log USING btree (transaction_id, "position");
CREATE INDEX inbox_handled_at ON eventing.inbox USING btree (handled_at);
CREATE INDEX operations_at ON eventing.operations USING btree (at, id);
CREATE INDEX operations_event_id ON eventing.operations USING btree (event_id);
CREATE INDEX timers_due ON eventing.timers USING btree (service, due);
CREATE INDEX timers_subject ON eventing.timers USING btree (subject);
