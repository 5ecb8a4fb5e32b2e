-- {"writtenAtMs":1798705151539,"lastTransactionId":966}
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
	('depot.labels', 'depot', 'ordermill', '["parcel.packed"]', '[1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000]', false, NULL, '2026-12-31 08:19:11.046885+00'),
	('depot.stock', 'depot', 'ordermill', '["stock.*"]', '[1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000, 1000]', true, NULL, '2026-12-31 08:19:11.046885+00');

INSERT INTO eventing.event_log OVERRIDING SYSTEM VALUE VALUES
	(1, '957', 'depot', NULL, NULL, '01a2cb2e-7d61-7dcc-a489-c2ba42c09d80', 'stock.counted', 1, 'tea', '2026-12-31 08:19:11.329+00', '{"n": 1}', '{"actor": "depot", "source": "/depot", "traceparent": "00-7c019d24ca636fd402ec3cf401f1fce4-7c9f598958b34c09-01", "correlationid": "01a2cb2e-7d61-7a46-87b3-213d731efffc"}', false, '2026-12-31 08:19:11.327428+00', '2026-12-31 08:18:56.121404+00'),
	(2, '957', 'depot', NULL, NULL, '01a2cb2e-7d61-724e-92a9-40953305ad87', 'stock.counted', 1, 'tea', '2026-12-31 08:19:11.329+00', '{"n": 2}', '{"actor": "depot", "source": "/depot", "traceparent": "00-7c019d24ca636fd402ec3cf401f1fce4-7c9f598958b34c09-01", "correlationid": "01a2cb2e-7d61-7a46-87b3-213d731efffc"}', false, '2026-12-31 08:19:11.327428+00', '2026-12-31 08:18:56.121404+00'),
	(3, '957', 'depot', NULL, NULL, '01a2cb2e-7d62-7236-9fbd-4335193ae852', 'stock.counted', 1, 'tea', '2026-12-31 08:19:11.329+00', '{"n": 3}', '{"actor": "depot", "source": "/depot", "traceparent": "00-7c019d24ca636fd402ec3cf401f1fce4-7c9f598958b34c09-01", "correlationid": "01a2cb2e-7d61-7a46-87b3-213d731efffc"}', false, '2026-12-31 08:19:11.327428+00', '2026-12-31 08:18:56.121404+00'),
	(4, '957', 'depot', NULL, NULL, '01a2cb2e-7d62-7070-91e5-6726c60db8d2', 'parcel.packed', 1, 'tea', '2026-12-31 08:19:11.329+00', '{}', '{"actor": "depot", "source": "/depot", "traceparent": "00-7c019d24ca636fd402ec3cf401f1fce4-7c9f598958b34c09-01", "correlationid": "01a2cb2e-7d61-7a46-87b3-213d731efffc"}', false, '2026-12-31 08:19:11.327428+00', '2026-12-31 08:18:56.121404+00');
INSERT INTO eventing.held_events VALUES
	('6300514e-2cc6-441f-a48c-4d9e328c0825', 1, '01a2cb2e-7d61-7dcc-a489-c2ba42c09d80', 'stock.counted', '{"specversion":"1.0","id":"01a2cb2e-7d61-7dcc-a489-c2ba42c09d80","source":"/depot","type":"stock.counted","subject":"tea","time":"2026-12-31T08:19:11.329Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/stock.counted/v1","data":{"n":1},"correlationid":"01a2cb2e-7d61-7a46-87b3-213d731efffc","sequence":"0000000001","actor":"depot","traceparent":"00-7c019d24ca636fd402ec3cf401f1fce4-7c9f598958b34c09-01"}', '{"envelope":{"exchange":"ordermill.events","routingKey":"stock.counted","properties":{"persistent":true,"contentType":"application/cloudevents+json","messageId":"01a2cb2e-7d61-7dcc-a489-c2ba42c09d80","type":"stock.counted","correlationId":"01a2cb2e-7d61-7a46-87b3-213d731efffc","timestamp":1798705151}}}'),
	('6300514e-2cc6-441f-a48c-4d9e328c0825', 2, '01a2cb2e-7d61-724e-92a9-40953305ad87', 'stock.counted', '{"specversion":"1.0","id":"01a2cb2e-7d61-724e-92a9-40953305ad87","source":"/depot","type":"stock.counted","subject":"tea","time":"2026-12-31T08:19:11.329Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/stock.counted/v1","data":{"n":2},"correlationid":"01a2cb2e-7d61-7a46-87b3-213d731efffc","sequence":"0000000002","actor":"depot","traceparent":"00-7c019d24ca636fd402ec3cf401f1fce4-7c9f598958b34c09-01"}', '{"envelope":{"exchange":"ordermill.events","routingKey":"stock.counted","properties":{"persistent":true,"contentType":"application/cloudevents+json","messageId":"01a2cb2e-7d61-724e-92a9-40953305ad87","type":"stock.counted","correlationId":"01a2cb2e-7d61-7a46-87b3-213d731efffc","timestamp":1798705151}}}'),
	('6300514e-2cc6-441f-a48c-4d9e328c0825', 3, '01a2cb2e-7d62-7236-9fbd-4335193ae852', 'stock.counted', '{"specversion":"1.0","id":"01a2cb2e-7d62-7236-9fbd-4335193ae852","source":"/depot","type":"stock.counted","subject":"tea","time":"2026-12-31T08:19:11.329Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/stock.counted/v1","data":{"n":3},"correlationid":"01a2cb2e-7d61-7a46-87b3-213d731efffc","sequence":"0000000003","actor":"depot","traceparent":"00-7c019d24ca636fd402ec3cf401f1fce4-7c9f598958b34c09-01"}', '{"envelope":{"exchange":"ordermill.events","routingKey":"stock.counted","properties":{"persistent":true,"contentType":"application/cloudevents+json","messageId":"01a2cb2e-7d62-7236-9fbd-4335193ae852","type":"stock.counted","correlationId":"01a2cb2e-7d61-7a46-87b3-213d731efffc","timestamp":1798705151}}}');
INSERT INTO eventing.held_subjects VALUES
	('6300514e-2cc6-441f-a48c-4d9e328c0825', 'depot.stock', '/depot', 'tea', 1, 3, '2026-12-31 08:19:12.242465+00', NULL, 1, 'Error: a bug of the old version', '2026-12-31 08:19:11.421465+00', NULL);
INSERT INTO eventing.inbox VALUES
	('/depot', '01a2cb2e-7d62-7070-91e5-6726c60db8d2 parcel.packed 0', 'depot.labels', '2026-12-31 08:19:11.409144+00', '2026-12-31 08:19:11.329+00', 1);



INSERT INTO eventing.relays VALUES
	('depot', '957:957:', '958:958:', 3, NULL, NULL, '{"last": {"newest": "0", "origin": "2026-12-31T08:18:56.121404Z", "snapshot": "957:957:"}, "next": {"newest": "4", "origin": "2026-12-31T08:18:56.121404Z", "snapshot": "958:958:"}}');
INSERT INTO eventing.samples VALUES
	('depot', '2026-12-31 08:19:00+00', 'depot', 0, 0, NULL, 0, 0, 0),
	('depot.labels', '2026-12-31 08:19:00+00', 'depot', 0, 0, 0, 1, 0, 0),
	('depot.stock', '2026-12-31 08:19:00+00', 'depot', 0, 0, 0, 1, 0, 0);
INSERT INTO eventing.schema_versions VALUES
	(1, '2026-12-31 08:19:10.836623+00', '2026-12-31 08:18:56.121404+00'),
	(2, '2026-12-31 08:19:10.836623+00', '2026-12-31 08:18:56.121404+00'),
	(3, '2026-12-31 08:19:10.836623+00', '2026-12-31 08:18:56.121404+00');


INSERT INTO public.effects VALUES
	('first handler', 'dc502a1', 2);
SELECT pg_catalog.setval('eventing.dead_letters_id_seq', 1, false);
SELECT pg_catalog.setval('eventing.event_log_position_seq', 4, true);
SELECT pg_catalog.setval('public.effects_position_seq', 3, true);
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
