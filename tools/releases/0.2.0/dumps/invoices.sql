-- {"writtenAtMs":1798705140085,"lastTransactionId":851}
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
	('billing', 'billing', 'ordermill', '["invoice.*"]', '[1000, 10000, 60000]', false, NULL, '2026-12-31 08:18:59.335602+00', 172800000);
INSERT INTO eventing.dead_letters OVERRIDING SYSTEM VALUE VALUES
	(1, '3d66366a-e8af-499c-9b48-d4b6a71019b4', 'billing', '{"specversion":"1.0","id":"01a2cb2e-4fae-76c2-900e-351e17c10f1f","source":"/billing","type":"invoice.created","subject":"parked","time":"2026-12-31T08:18:59.630Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/invoice.created/v1","data":{},"correlationid":"01a2cb2e-4fae-754e-9cec-72260dcb46e5","sequence":"0000000002","actor":"billing","traceparent":"00-033253be3c6c4d67c400e6545216acb7-b2f1a146947a6eed-01"}', 'invoice.created', 'parked', '01a2cb2e-4fae-76c2-900e-351e17c10f1f', 'rejected', 'PermanentError: parked', 'PermanentError: parked
    at Object.handle (file:///packages/chaos/dist/test/releases/library-services.js:30:19)
    at process.processTicksAndRejections (node:internal/process/task_queues:95:5)
    at async Calls.callEach (file:///.artifacts/release-IeLae3/packages/eventing/dist/src/handling/calls.js:92:17)', 1, '2026-12-31 08:18:59.802+00', '2026-12-31 08:18:59.802976+00', '{"envelope":{"exchange":"ordermill.events","routingKey":"invoice.created","properties":{"persistent":true,"contentType":"application/cloudevents+json","messageId":"01a2cb2e-4fae-76c2-900e-351e17c10f1f","type":"invoice.created","correlationId":"01a2cb2e-4fae-754e-9cec-72260dcb46e5","timestamp":1798705139}}}');

INSERT INTO eventing.event_log OVERRIDING SYSTEM VALUE VALUES
	(1, '826', 'billing', NULL, NULL, '01a2cb2e-4f9e-7bce-b96c-26ebdbef2cef', 'invoice.created', 1, 'handled', '2026-12-31 08:18:59.614+00', '{}', '{"actor": "billing", "source": "/billing", "traceparent": "00-41214e35b78e1b2393dfac074921cee6-b1abd8db6e571710-01", "correlationid": "01a2cb2e-4f9e-7d81-8d54-1c65e12243c7"}', false, '2026-12-31 08:18:59.611892+00', '2026-12-31 08:18:56.121404+00'),
	(2, '827', 'billing', NULL, NULL, '01a2cb2e-4fae-76c2-900e-351e17c10f1f', 'invoice.created', 1, 'parked', '2026-12-31 08:18:59.63+00', '{}', '{"actor": "billing", "source": "/billing", "traceparent": "00-033253be3c6c4d67c400e6545216acb7-b2f1a146947a6eed-01", "correlationid": "01a2cb2e-4fae-754e-9cec-72260dcb46e5"}', false, '2026-12-31 08:18:59.627362+00', '2026-12-31 08:18:56.121404+00'),
	(3, '838', 'billing', NULL, NULL, '01a2cb2e-5081-73d5-ad9d-6759f7ea4ea4', 'invoice.created', 1, 'retried', '2026-12-31 08:18:59.841+00', '{}', '{"actor": "billing", "source": "/billing", "traceparent": "00-1502b53a694a58ec983110473c5514e3-b598a8cfe456ce86-01", "correlationid": "01a2cb2e-5081-70dd-bb08-a3a2ca1170e2"}', false, '2026-12-31 08:18:59.840816+00', '2026-12-31 08:18:56.121404+00'),
	(4, '849', 'billing', NULL, NULL, '01a2cb2e-50ff-77ad-aa1a-43af75d2d6ea', 'invoice.created', 1, 'unpublished', '2026-12-31 08:18:59.967+00', '{}', '{"actor": "billing", "source": "/billing", "traceparent": "00-dd23058d1f5a9d9ef1a68e17bac4c5d2-9393ae248492dd9e-01", "correlationid": "01a2cb2e-50ff-742e-b760-5118d3f829a1"}', false, '2026-12-31 08:18:59.967285+00', '2026-12-31 08:18:56.121404+00');



INSERT INTO eventing.inbox VALUES
	('/billing', '01a2cb2e-4f9e-7bce-b96c-26ebdbef2cef', 'billing', '2026-12-31 08:18:59.720975+00', '2026-12-31 08:18:59.614+00', 1);

INSERT INTO eventing.jobs VALUES
	('c928f234-f1df-42e7-b127-6af04ecde529', 'billing', '2026-12-31 08:19:00.859615+00', NULL, NULL, 1, 'Error: retried', '2026-12-31 08:18:59.908615+00', NULL, '01a2cb2e-5081-73d5-ad9d-6759f7ea4ea4', 'invoice.created', 'retried', '{"specversion":"1.0","id":"01a2cb2e-5081-73d5-ad9d-6759f7ea4ea4","source":"/billing","type":"invoice.created","subject":"retried","time":"2026-12-31T08:18:59.841Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/invoice.created/v1","data":{},"correlationid":"01a2cb2e-5081-70dd-bb08-a3a2ca1170e2","sequence":"0000000003","actor":"billing","traceparent":"00-1502b53a694a58ec983110473c5514e3-b598a8cfe456ce86-01"}', '{"envelope":{"exchange":"ordermill.events","routingKey":"invoice.created","properties":{"persistent":true,"contentType":"application/cloudevents+json","messageId":"01a2cb2e-5081-73d5-ad9d-6759f7ea4ea4","type":"invoice.created","correlationId":"01a2cb2e-5081-70dd-bb08-a3a2ca1170e2","timestamp":1798705139}}}', NULL, NULL);


INSERT INTO eventing.queues VALUES
	('billing', '40894e09-f62c-4713-bf3b-f94ce3fca49b', 'ordermill', '{invoice.*}', false, false, 'dfcf3bfd-7042-43f2-bc7d-57709fbab356');



INSERT INTO eventing.relays VALUES
	('billing', '839:839:', '839:839:', 0, NULL, NULL, '{"last": {"newest": "3", "origin": "2026-12-31T08:18:56.121404Z", "snapshot": "839:839:"}, "next": {"newest": "3", "origin": "2026-12-31T08:18:56.121404Z", "snapshot": "839:839:"}}');



INSERT INTO eventing.samples VALUES
	('billing', '2026-12-31 08:18:45+00', 'billing', 0, 0, 0, 2, 1, 0);

INSERT INTO eventing.schema_versions VALUES
	(1, '2026-12-31 08:18:59.070022+00', '2026-12-31 08:18:56.121404+00'),
	(2, '2026-12-31 08:18:59.070022+00', '2026-12-31 08:18:56.121404+00'),
	(3, '2026-12-31 08:18:59.070022+00', '2026-12-31 08:18:56.121404+00'),
	(4, '2026-12-31 08:18:59.070022+00', '2026-12-31 08:18:56.121404+00'),
	(5, '2026-12-31 08:18:59.070022+00', '2026-12-31 08:18:56.121404+00');
INSERT INTO eventing.timers VALUES
	('timer', 'billing', '01a2cb2e-5113-7f71-9aa5-a60e7216eb09', '2026-12-31 08:18:59.986+00', 'invoice.due', 'timer', '{}', '{"traceparent": "00-ee62bf1a8657a40ac0aac4da2dd8e667-7663a4db46260bc1-01", "correlationid": "01a2cb2e-5113-7553-9381-446331e03024"}', NULL, 0, NULL);

INSERT INTO public.effects VALUES
	('handled', '0.2.0', 1);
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
