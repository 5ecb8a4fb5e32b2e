-- {"writtenAtMs":1798705236246,"lastTransactionId":2047,"notes":{"delivered":["01a2cb2f-bcfb-781b-b819-7e4b8290c21e","01a2cb2f-bd24-7ef2-a22c-0d150e34a52f"],"sent":"01a2cb2f-c234-7781-b459-95f6d2f4f473","unpaid":"01a2cb2f-c24d-7202-9dee-7cab77b48380","parked":"01a2cb2f-c264-7ad1-ba80-d33a7a8f00c1","retried":"01a2cb2f-c33c-753d-bf6e-70ff76109a11","before":{"id":"01a2cb2f-c234-7781-b459-95f6d2f4f473","userId":"ada","amount":"207.00","currency":"EUR","description":"test","items":[],"status":"sent","cancelReason":null,"paymentMode":"auto","voucherCode":null,"discount":"0.00","createdAt":"2026-12-31T08:20:34.484Z","updatedAt":"2026-12-31T08:20:34.611Z","version":3}}}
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
    error text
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
	('b1b79f9a-6606-4ee5-918d-c3605b67d8608c1f32a6-7768-4751-90d4-12902a066112');



INSERT INTO eventing.lag_samples VALUES
	('2026-12-31 08:20:30+00', 0, 0, 0, 0, 0);


INSERT INTO eventing.relays VALUES
	('event-store', '1:1:', '1:1:', 0, 'b41c230a-ac0a-494c-8867-db67a8055486 pid:[4026531836] 14886 d55525cf-d8e7-459b-b9dc-c4b05cb29c0f', '2026-12-31 08:20:39.671317+00');
INSERT INTO eventing.schema_versions VALUES
	(1, '2026-12-31 08:20:32.198617+00'),
	(2, '2026-12-31 08:20:32.198617+00');
INSERT INTO eventing.streams VALUES
	('posted', NULL, NULL);


INSERT INTO public.archive OVERRIDING SYSTEM VALUE VALUES
	(1, '01a2cb2f-bd01-7de4-a6fc-35b12fbc8fcb', '/order', 'order.created', '01a2cb2f-bcfb-781b-b819-7e4b8290c21e', '2026-12-31 08:20:33.147+00', '2026-12-31 08:20:33.189376+00', '{"time":"2026-12-31T08:20:33.147Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/order.created/v2","correlationid":"01a2cb2f-bd00-79d4-a416-9a49818a31e9","sequence":"0000000001","subject":"01a2cb2f-bcfb-781b-b819-7e4b8290c21e","data":{"items":[{"name":"mug","price":"69.00","quantity":3}],"amount":"207.00","userId":"ada","currency":"EUR","discount":"0.00","description":"test","paymentMode":"auto","voucherCode":null},"specversion":"1.0","id":"01a2cb2f-bd01-7de4-a6fc-35b12fbc8fcb","source":"/order","type":"order.created","actor":"ada","traceparent":"00-67357f98dc11f84284ad83e5b5e96cca-a6bea018f6f574e4-01"}', 1),
	(2, '01a2cb2f-bd1f-7767-9377-e5247356b41f', '/payment', 'payment.requested', '01a2cb2f-bcfb-781b-b819-7e4b8290c21e', '2026-12-31 08:20:33.181+00', '2026-12-31 08:20:33.24397+00', '{"time":"2026-12-31T08:20:33.181Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/payment.requested/v1","correlationid":"01a2cb2f-bd00-79d4-a416-9a49818a31e9","sequence":"0000000001","subject":"01a2cb2f-bcfb-781b-b819-7e4b8290c21e","data":{"amount":"207.00","userId":"ada","currency":"EUR","expiresAt":null,"paymentMode":"auto"},"specversion":"1.0","id":"01a2cb2f-bd1f-7767-9377-e5247356b41f","source":"/payment","type":"payment.requested","causationid":"01a2cb2f-bd01-7de4-a6fc-35b12fbc8fcb","actor":"payment","traceparent":"00-67357f98dc11f84284ad83e5b5e96cca-a6bea018f6f574e4-01"}', 1),
	(3, '01a2cb2f-bd1f-7c13-8b7a-fc94983d3c25', '/payment', 'payment.confirmed', '01a2cb2f-bcfb-781b-b819-7e4b8290c21e', '2026-12-31 08:20:33.181+00', '2026-12-31 08:20:33.24397+00', '{"time":"2026-12-31T08:20:33.181Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/payment.confirmed/v2","correlationid":"01a2cb2f-bd00-79d4-a416-9a49818a31e9","sequence":"0000000002","subject":"01a2cb2f-bcfb-781b-b819-7e4b8290c21e","data":{"amount":"207.00","userId":"ada","currency":"EUR","decision":{"seed":null,"policy":"description","reason":"the description starts with \"test\""},"attemptId":null,"reference":null},"specversion":"1.0","id":"01a2cb2f-bd1f-7c13-8b7a-fc94983d3c25","source":"/payment","type":"payment.confirmed","causationid":"01a2cb2f-bd01-7de4-a6fc-35b12fbc8fcb","actor":"payment","traceparent":"00-67357f98dc11f84284ad83e5b5e96cca-a6bea018f6f574e4-01"}', 1),
	(4, '01a2cb2f-bd25-7772-91c2-76bad0e3b2ff', '/order', 'order.created', '01a2cb2f-bd24-7ef2-a22c-0d150e34a52f', '2026-12-31 08:20:33.188+00', '2026-12-31 08:20:33.266175+00', '{"time":"2026-12-31T08:20:33.188Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/order.created/v2","correlationid":"01a2cb2f-bd25-76dd-9e02-c5e06adaaf44","sequence":"0000000001","subject":"01a2cb2f-bd24-7ef2-a22c-0d150e34a52f","data":{"items":[],"amount":"207.00","userId":"ada","currency":"EUR","discount":"0.00","description":"test","paymentMode":"auto","voucherCode":null},"specversion":"1.0","id":"01a2cb2f-bd25-7772-91c2-76bad0e3b2ff","source":"/order","type":"order.created","actor":"ada","traceparent":"00-c8127adf9aeb2accf7ea39ecc7ec2616-f454a38e5d568a30-01"}', 1),
	(5, '01a2cb2f-bd70-7803-a21f-55e1ed5709f3', '/payment', 'payment.requested', '01a2cb2f-bd24-7ef2-a22c-0d150e34a52f', '2026-12-31 08:20:33.264+00', '2026-12-31 08:20:33.295026+00', '{"time":"2026-12-31T08:20:33.264Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/payment.requested/v1","correlationid":"01a2cb2f-bd25-76dd-9e02-c5e06adaaf44","sequence":"0000000001","subject":"01a2cb2f-bd24-7ef2-a22c-0d150e34a52f","data":{"amount":"207.00","userId":"ada","currency":"EUR","expiresAt":null,"paymentMode":"auto"},"specversion":"1.0","id":"01a2cb2f-bd70-7803-a21f-55e1ed5709f3","source":"/payment","type":"payment.requested","causationid":"01a2cb2f-bd25-7772-91c2-76bad0e3b2ff","actor":"payment","traceparent":"00-c8127adf9aeb2accf7ea39ecc7ec2616-f454a38e5d568a30-01"}', 1),
	(6, '01a2cb2f-bd70-79c2-8016-47c007810bfb', '/payment', 'payment.confirmed', '01a2cb2f-bd24-7ef2-a22c-0d150e34a52f', '2026-12-31 08:20:33.264+00', '2026-12-31 08:20:33.295026+00', '{"time":"2026-12-31T08:20:33.264Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/payment.confirmed/v2","correlationid":"01a2cb2f-bd25-76dd-9e02-c5e06adaaf44","sequence":"0000000002","subject":"01a2cb2f-bd24-7ef2-a22c-0d150e34a52f","data":{"amount":"207.00","userId":"ada","currency":"EUR","decision":{"seed":null,"policy":"description","reason":"the description starts with \"test\""},"attemptId":null,"reference":null},"specversion":"1.0","id":"01a2cb2f-bd70-79c2-8016-47c007810bfb","source":"/payment","type":"payment.confirmed","causationid":"01a2cb2f-bd25-7772-91c2-76bad0e3b2ff","actor":"payment","traceparent":"00-c8127adf9aeb2accf7ea39ecc7ec2616-f454a38e5d568a30-01"}', 1),
	(7, '01a2cb2f-bd59-721e-b584-32e886a41adf', '/order', 'order.confirmed', '01a2cb2f-bcfb-781b-b819-7e4b8290c21e', '2026-12-31 08:20:33.24+00', '2026-12-31 08:20:33.309467+00', '{"time":"2026-12-31T08:20:33.240Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/order.confirmed/v1","correlationid":"01a2cb2f-bd00-79d4-a416-9a49818a31e9","sequence":"0000000002","subject":"01a2cb2f-bcfb-781b-b819-7e4b8290c21e","data":{"amount":"207.00","userId":"ada","currency":"EUR"},"specversion":"1.0","id":"01a2cb2f-bd59-721e-b584-32e886a41adf","source":"/order","type":"order.confirmed","causationid":"01a2cb2f-bd1f-7c13-8b7a-fc94983d3c25","actor":"order","traceparent":"00-67357f98dc11f84284ad83e5b5e96cca-a6bea018f6f574e4-01"}', 1),
	(8, '01a2cb2f-bd8e-7512-99c1-f1a015b35b8c', '/order', 'order.confirmed', '01a2cb2f-bd24-7ef2-a22c-0d150e34a52f', '2026-12-31 08:20:33.294+00', '2026-12-31 08:20:33.337419+00', '{"time":"2026-12-31T08:20:33.294Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/order.confirmed/v1","correlationid":"01a2cb2f-bd25-76dd-9e02-c5e06adaaf44","sequence":"0000000002","subject":"01a2cb2f-bd24-7ef2-a22c-0d150e34a52f","data":{"amount":"207.00","userId":"ada","currency":"EUR"},"specversion":"1.0","id":"01a2cb2f-bd8e-7512-99c1-f1a015b35b8c","source":"/order","type":"order.confirmed","causationid":"01a2cb2f-bd70-79c2-8016-47c007810bfb","actor":"order","traceparent":"00-c8127adf9aeb2accf7ea39ecc7ec2616-f454a38e5d568a30-01"}', 1),
	(9, '01a2cb2f-bd95-7146-a3bc-0bbf29343676', '/order', 'order.sent', '01a2cb2f-bcfb-781b-b819-7e4b8290c21e', '2026-12-31 08:20:33.299+00', '2026-12-31 08:20:33.337419+00', '{"time":"2026-12-31T08:20:33.299Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/order.sent/v1","correlationid":"01a2cb2f-bd00-79d4-a416-9a49818a31e9","sequence":"0000000003","subject":"01a2cb2f-bcfb-781b-b819-7e4b8290c21e","data":{"amount":"207.00","userId":"ada","currency":"EUR","discount":"0.00"},"specversion":"1.0","id":"01a2cb2f-bd95-7146-a3bc-0bbf29343676","source":"/order","type":"order.sent","causationid":"01a2cb2f-bd59-721e-b584-32e886a41adf","actor":"order","traceparent":"00-67357f98dc11f84284ad83e5b5e96cca-a6bea018f6f574e4-01"}', 1),
	(10, '01a2cb2f-bdb6-7ff7-9f72-2072266f87c1', '/order', 'order.sent', '01a2cb2f-bd24-7ef2-a22c-0d150e34a52f', '2026-12-31 08:20:33.334+00', '2026-12-31 08:20:33.395388+00', '{"time":"2026-12-31T08:20:33.334Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/order.sent/v1","correlationid":"01a2cb2f-bd25-76dd-9e02-c5e06adaaf44","sequence":"0000000003","subject":"01a2cb2f-bd24-7ef2-a22c-0d150e34a52f","data":{"amount":"207.00","userId":"ada","currency":"EUR","discount":"0.00"},"specversion":"1.0","id":"01a2cb2f-bdb6-7ff7-9f72-2072266f87c1","source":"/order","type":"order.sent","causationid":"01a2cb2f-bd8e-7512-99c1-f1a015b35b8c","actor":"order","traceparent":"00-c8127adf9aeb2accf7ea39ecc7ec2616-f454a38e5d568a30-01"}', 1),
	(11, '01a2cb2f-bdc0-7204-8a5b-6a481b1a8786', '/voucher', 'voucher.issued', '01a2cb2f-bcfb-781b-b819-7e4b8290c21e', '2026-12-31 08:20:33.343+00', '2026-12-31 08:20:33.395388+00', '{"time":"2026-12-31T08:20:33.343Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/voucher.issued/v2","correlationid":"01a2cb2f-bd00-79d4-a416-9a49818a31e9","sequence":"0000000001","subject":"01a2cb2f-bcfb-781b-b819-7e4b8290c21e","data":{"code":"AGMY-KDGD-F5N2","amount":"5.00","locked":true,"userId":"ada","currency":"EUR","expiresAt":"2027-03-31T08:20:33.343Z"},"specversion":"1.0","id":"01a2cb2f-bdc0-7204-8a5b-6a481b1a8786","source":"/voucher","type":"voucher.issued","causationid":"01a2cb2f-bd95-7146-a3bc-0bbf29343676","actor":"voucher","traceparent":"00-67357f98dc11f84284ad83e5b5e96cca-a6bea018f6f574e4-01"}', 1),
	(12, '01a2cb2f-bdf2-749e-ae0a-d99419f1fa29', '/voucher', 'voucher.issued', '01a2cb2f-bd24-7ef2-a22c-0d150e34a52f', '2026-12-31 08:20:33.394+00', '2026-12-31 08:20:33.441363+00', '{"time":"2026-12-31T08:20:33.394Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/voucher.issued/v2","correlationid":"01a2cb2f-bd25-76dd-9e02-c5e06adaaf44","sequence":"0000000001","subject":"01a2cb2f-bd24-7ef2-a22c-0d150e34a52f","data":{"code":"A8DW-9JQW-Q56Q","amount":"5.00","locked":true,"userId":"ada","currency":"EUR","expiresAt":"2027-03-31T08:20:33.394Z"},"specversion":"1.0","id":"01a2cb2f-bdf2-749e-ae0a-d99419f1fa29","source":"/voucher","type":"voucher.issued","causationid":"01a2cb2f-bdb6-7ff7-9f72-2072266f87c1","actor":"voucher","traceparent":"00-c8127adf9aeb2accf7ea39ecc7ec2616-f454a38e5d568a30-01"}', 1),
	(13, '01a2cb2f-c1d4-7aa8-bdcc-7553f6a2b6e5', '/order', 'order.delivered', '01a2cb2f-bcfb-781b-b819-7e4b8290c21e', '2026-12-31 08:20:34.387+00', '2026-12-31 08:20:34.41202+00', '{"time":"2026-12-31T08:20:34.387Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/order.delivered/v1","correlationid":"01a2cb2f-bd00-79d4-a416-9a49818a31e9","sequence":"0000000004","subject":"01a2cb2f-bcfb-781b-b819-7e4b8290c21e","data":{"amount":"207.00","userId":"ada","currency":"EUR"},"specversion":"1.0","id":"01a2cb2f-c1d4-7aa8-bdcc-7553f6a2b6e5","source":"/order","type":"order.delivered","causationid":"01a2cb2f-bd95-7146-a3bc-0bbf29343676","actor":"order","traceparent":"00-67357f98dc11f84284ad83e5b5e96cca-a6bea018f6f574e4-01"}', 1),
	(14, '01a2cb2f-c1d4-7fcb-b7b0-61f8b9ca6c44', '/order', 'order.delivered', '01a2cb2f-bd24-7ef2-a22c-0d150e34a52f', '2026-12-31 08:20:34.388+00', '2026-12-31 08:20:34.41202+00', '{"time":"2026-12-31T08:20:34.388Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/order.delivered/v1","correlationid":"01a2cb2f-bd25-76dd-9e02-c5e06adaaf44","sequence":"0000000004","subject":"01a2cb2f-bd24-7ef2-a22c-0d150e34a52f","data":{"amount":"207.00","userId":"ada","currency":"EUR"},"specversion":"1.0","id":"01a2cb2f-c1d4-7fcb-b7b0-61f8b9ca6c44","source":"/order","type":"order.delivered","causationid":"01a2cb2f-bdb6-7ff7-9f72-2072266f87c1","actor":"order","traceparent":"00-c8127adf9aeb2accf7ea39ecc7ec2616-f454a38e5d568a30-01"}', 1),
	(15, '01a2cb2f-c234-73f2-956d-49dcd3eb9c50', '/order', 'order.created', '01a2cb2f-c234-7781-b459-95f6d2f4f473', '2026-12-31 08:20:34.484+00', '2026-12-31 08:20:34.513008+00', '{"time":"2026-12-31T08:20:34.484Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/order.created/v2","correlationid":"01a2cb2f-c234-7208-b9c0-8115da604467","sequence":"0000000001","subject":"01a2cb2f-c234-7781-b459-95f6d2f4f473","data":{"items":[],"amount":"207.00","userId":"ada","currency":"EUR","discount":"0.00","description":"test","paymentMode":"auto","voucherCode":null},"specversion":"1.0","id":"01a2cb2f-c234-73f2-956d-49dcd3eb9c50","source":"/order","type":"order.created","actor":"ada","traceparent":"00-762960be14fb979e04b8f19a4859e6a4-1984a2ea368b3459-01"}', 1),
	(16, '01a2cb2f-c24e-7ffb-9616-9a9840f022de', '/order', 'order.created', '01a2cb2f-c24d-7202-9dee-7cab77b48380', '2026-12-31 08:20:34.509+00', '2026-12-31 08:20:34.530845+00', '{"time":"2026-12-31T08:20:34.509Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/order.created/v2","correlationid":"01a2cb2f-c24d-72bf-9964-c15a31929e33","sequence":"0000000001","subject":"01a2cb2f-c24d-7202-9dee-7cab77b48380","data":{"items":[],"amount":"207.00","userId":"ada","currency":"EUR","discount":"0.00","description":"test","paymentMode":"manual","voucherCode":null},"specversion":"1.0","id":"01a2cb2f-c24e-7ffb-9616-9a9840f022de","source":"/order","type":"order.created","actor":"ada","traceparent":"00-5557da35c912c9604ddf3b8485380bed-a655c200e748a7ab-01"}', 1),
	(17, '01a2cb2f-c250-7410-905b-d2c2eb330e2e', '/payment', 'payment.requested', '01a2cb2f-c234-7781-b459-95f6d2f4f473', '2026-12-31 08:20:34.511+00', '2026-12-31 08:20:34.560321+00', '{"time":"2026-12-31T08:20:34.511Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/payment.requested/v1","correlationid":"01a2cb2f-c234-7208-b9c0-8115da604467","sequence":"0000000001","subject":"01a2cb2f-c234-7781-b459-95f6d2f4f473","data":{"amount":"207.00","userId":"ada","currency":"EUR","expiresAt":null,"paymentMode":"auto"},"specversion":"1.0","id":"01a2cb2f-c250-7410-905b-d2c2eb330e2e","source":"/payment","type":"payment.requested","causationid":"01a2cb2f-c234-73f2-956d-49dcd3eb9c50","actor":"payment","traceparent":"00-762960be14fb979e04b8f19a4859e6a4-1984a2ea368b3459-01"}', 1),
	(18, '01a2cb2f-c250-7dc1-8b96-f4ae8bb5cc59', '/payment', 'payment.confirmed', '01a2cb2f-c234-7781-b459-95f6d2f4f473', '2026-12-31 08:20:34.511+00', '2026-12-31 08:20:34.560321+00', '{"time":"2026-12-31T08:20:34.511Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/payment.confirmed/v2","correlationid":"01a2cb2f-c234-7208-b9c0-8115da604467","sequence":"0000000002","subject":"01a2cb2f-c234-7781-b459-95f6d2f4f473","data":{"amount":"207.00","userId":"ada","currency":"EUR","decision":{"seed":null,"policy":"description","reason":"the description starts with \"test\""},"attemptId":null,"reference":null},"specversion":"1.0","id":"01a2cb2f-c250-7dc1-8b96-f4ae8bb5cc59","source":"/payment","type":"payment.confirmed","causationid":"01a2cb2f-c234-73f2-956d-49dcd3eb9c50","actor":"payment","traceparent":"00-762960be14fb979e04b8f19a4859e6a4-1984a2ea368b3459-01"}', 1),
	(19, '01a2cb2f-c264-7aed-8543-9bdee964701c', '/order', 'order.created', '01a2cb2f-c264-7ad1-ba80-d33a7a8f00c1', '2026-12-31 08:20:34.532+00', '2026-12-31 08:20:34.570371+00', '{"time":"2026-12-31T08:20:34.532Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/order.created/v2","correlationid":"01a2cb2f-c264-7af1-9032-e0bf41c78a0a","sequence":"0000000001","subject":"01a2cb2f-c264-7ad1-ba80-d33a7a8f00c1","data":{"items":[],"amount":"209.00","userId":"ada","currency":"EUR","discount":"0.00","description":"test","paymentMode":"auto","voucherCode":null},"specversion":"1.0","id":"01a2cb2f-c264-7aed-8543-9bdee964701c","source":"/order","type":"order.created","actor":"ada","traceparent":"00-a6cd87767e06d32a3b3dbab556e85237-31024318e5d5ea05-01"}', 1),
	(20, '01a2cb2f-c27f-7f5b-ac75-7264475b3138', '/order', 'order.confirmed', '01a2cb2f-c234-7781-b459-95f6d2f4f473', '2026-12-31 08:20:34.559+00', '2026-12-31 08:20:34.622515+00', '{"time":"2026-12-31T08:20:34.559Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/order.confirmed/v1","correlationid":"01a2cb2f-c234-7208-b9c0-8115da604467","sequence":"0000000002","subject":"01a2cb2f-c234-7781-b459-95f6d2f4f473","data":{"amount":"207.00","userId":"ada","currency":"EUR"},"specversion":"1.0","id":"01a2cb2f-c27f-7f5b-ac75-7264475b3138","source":"/order","type":"order.confirmed","causationid":"01a2cb2f-c250-7dc1-8b96-f4ae8bb5cc59","actor":"order","traceparent":"00-762960be14fb979e04b8f19a4859e6a4-1984a2ea368b3459-01"}', 1),
	(21, '01a2cb2f-c271-746b-8086-0b89dd7ec8d4', '/payment', 'payment.requested', '01a2cb2f-c24d-7202-9dee-7cab77b48380', '2026-12-31 08:20:34.544+00', '2026-12-31 08:20:34.622515+00', '{"time":"2026-12-31T08:20:34.544Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/payment.requested/v1","correlationid":"01a2cb2f-c24d-72bf-9964-c15a31929e33","sequence":"0000000001","subject":"01a2cb2f-c24d-7202-9dee-7cab77b48380","data":{"amount":"207.00","userId":"ada","currency":"EUR","expiresAt":"2027-01-01T08:20:34.544Z","paymentMode":"manual"},"specversion":"1.0","id":"01a2cb2f-c271-746b-8086-0b89dd7ec8d4","source":"/payment","type":"payment.requested","causationid":"01a2cb2f-c24e-7ffb-9616-9a9840f022de","actor":"payment","traceparent":"00-5557da35c912c9604ddf3b8485380bed-a655c200e748a7ab-01"}', 1),
	(22, '01a2cb2f-c2b3-7565-bea8-cb66cd8ef1f2', '/order', 'order.sent', '01a2cb2f-c234-7781-b459-95f6d2f4f473', '2026-12-31 08:20:34.611+00', '2026-12-31 08:20:34.648813+00', '{"time":"2026-12-31T08:20:34.611Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/order.sent/v1","correlationid":"01a2cb2f-c234-7208-b9c0-8115da604467","sequence":"0000000003","subject":"01a2cb2f-c234-7781-b459-95f6d2f4f473","data":{"amount":"207.00","userId":"ada","currency":"EUR","discount":"0.00"},"specversion":"1.0","id":"01a2cb2f-c2b3-7565-bea8-cb66cd8ef1f2","source":"/order","type":"order.sent","causationid":"01a2cb2f-c27f-7f5b-ac75-7264475b3138","actor":"order","traceparent":"00-762960be14fb979e04b8f19a4859e6a4-1984a2ea368b3459-01"}', 1),
	(23, '01a2cb2f-c2df-7f49-9add-814ef706b004', '/voucher', 'voucher.issued', '01a2cb2f-c234-7781-b459-95f6d2f4f473', '2026-12-31 08:20:34.655+00', '2026-12-31 08:20:34.681572+00', '{"time":"2026-12-31T08:20:34.655Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/voucher.issued/v2","correlationid":"01a2cb2f-c234-7208-b9c0-8115da604467","sequence":"0000000001","subject":"01a2cb2f-c234-7781-b459-95f6d2f4f473","data":{"code":"HCRD-AWEB-GT6B","amount":"5.00","locked":true,"userId":"ada","currency":"EUR","expiresAt":"2027-03-31T08:20:34.655Z"},"specversion":"1.0","id":"01a2cb2f-c2df-7f49-9add-814ef706b004","source":"/voucher","type":"voucher.issued","causationid":"01a2cb2f-c2b3-7565-bea8-cb66cd8ef1f2","actor":"voucher","traceparent":"00-762960be14fb979e04b8f19a4859e6a4-1984a2ea368b3459-01"}', 1),
	(24, '01a2cb2f-c33c-76d3-8f6c-006c1d6f799a', '/order', 'order.created', '01a2cb2f-c33c-753d-bf6e-70ff76109a11', '2026-12-31 08:20:34.748+00', '2026-12-31 08:20:34.763548+00', '{"time":"2026-12-31T08:20:34.748Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/order.created/v2","correlationid":"01a2cb2f-c33c-7d1e-9508-68fb730ceeba","sequence":"0000000001","subject":"01a2cb2f-c33c-753d-bf6e-70ff76109a11","data":{"items":[],"amount":"208.00","userId":"ada","currency":"EUR","discount":"0.00","description":"test","paymentMode":"auto","voucherCode":null},"specversion":"1.0","id":"01a2cb2f-c33c-76d3-8f6c-006c1d6f799a","source":"/order","type":"order.created","actor":"ada","traceparent":"00-32774be6672476e7c79398f20fec0d3d-f6c85bbb4e2b25d2-01"}', 1);
INSERT INTO public.migrations VALUES
	(1, 1764000000020, 'ServiceTables1764000000020'),
	(2, 1764000000021, 'Streams1764000000021'),
	(3, 1764000000022, 'ResponsesByTime1764000000022'),
	(4, 1764000400000, 'Archive1764000400000'),
	(5, 1764000400001, 'Replays1764000400001'),
	(6, 1764000400002, 'Receipts1764000400002'),
	(7, 1764000400003, 'AppendedEvents1764000400003'),
	(8, 1764000400004, 'HandledMessages1764000400004');

SELECT pg_catalog.setval('eventing.dead_letters_id_seq', 1, false);
SELECT pg_catalog.setval('eventing.event_log_position_seq', 1, false);
SELECT pg_catalog.setval('public.archive_position_seq', 24, true);
SELECT pg_catalog.setval('public.migrations_id_seq', 8, true);
ALTER TABLE ONLY eventing.answers
    ADD CONSTRAINT answers_pkey PRIMARY KEY (id);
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
ALTER TABLE ONLY eventing.lag_samples
    ADD CONSTRAINT lag_samples_pkey PRIMARY KEY (at);
ALTER TABLE ONLY eventing.operations
    ADD CONSTRAINT operations_pkey PRIMARY KEY (id);
ALTER TABLE ONLY eventing.rebuilds
    ADD CONSTRAINT rebuilds_pkey PRIMARY KEY (projection);
ALTER TABLE ONLY eventing.relays
    ADD CONSTRAINT relays_pkey PRIMARY KEY (service);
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
CREATE INDEX inbox_handled_at ON eventing.inbox USING btree (handled_at);
CREATE INDEX operations_at ON eventing.operations USING btree (at, id);
CREATE INDEX operations_event_id ON eventing.operations USING btree (event_id);
CREATE INDEX timers_due ON eventing.timers USING btree (service, due);
CREATE INDEX timers_subject ON eventing.timers USING btree (subject);
CREATE INDEX archive_archived_at ON public.archive USING brin (archived_at) WITH (autosummarize='on');
CREATE INDEX archive_subject ON public.archive USING btree (subject, "position");
CREATE INDEX archive_time ON public.archive USING btree ("time", "position");
CREATE INDEX archive_type ON public.archive USING btree (type, "position");
CREATE INDEX replays_open ON public.replays USING btree (id) WHERE (status = ANY (ARRAY['waiting'::text, 'running'::text]));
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
    error text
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
	('0272c131-2379-4775-9917-d3fcd13d0ca45a808466-4c7c-458f-950b-e2b958d0ffa9');







INSERT INTO eventing.schema_versions VALUES
	(1, '2026-12-31 08:20:32.919738+00'),
	(2, '2026-12-31 08:20:32.919738+00');



INSERT INTO public.migrations VALUES
	(1, 1764000000020, 'ServiceTables1764000000020'),
	(2, 1764000000021, 'Streams1764000000021'),
	(3, 1764000000022, 'ResponsesByTime1764000000022'),
	(4, 1764000300000, 'Sessions1764000300000');



SELECT pg_catalog.setval('eventing.dead_letters_id_seq', 1, false);
SELECT pg_catalog.setval('eventing.event_log_position_seq', 1, false);
SELECT pg_catalog.setval('public.migrations_id_seq', 4, true);
ALTER TABLE ONLY eventing.answers
    ADD CONSTRAINT answers_pkey PRIMARY KEY (id);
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
ALTER TABLE ONLY eventing.lag_samples
    ADD CONSTRAINT lag_samples_pkey PRIMARY KEY (at);
ALTER TABLE ONLY eventing.operations
    ADD CONSTRAINT operations_pkey PRIMARY KEY (id);
ALTER TABLE ONLY eventing.rebuilds
    ADD CONSTRAINT rebuilds_pkey PRIMARY KEY (projection);
ALTER TABLE ONLY eventing.relays
    ADD CONSTRAINT relays_pkey PRIMARY KEY (service);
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
CREATE INDEX inbox_handled_at ON eventing.inbox USING btree (handled_at);
CREATE INDEX operations_at ON eventing.operations USING btree (at, id);
CREATE INDEX operations_event_id ON eventing.operations USING btree (event_id);
CREATE INDEX timers_due ON eventing.timers USING btree (service, due);
CREATE INDEX timers_subject ON eventing.timers USING btree (subject);
CREATE INDEX sessions_by_use ON public.sessions USING btree (used_at);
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
    error text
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
    version integer NOT NULL
);
ALTER TABLE ONLY public.migrations ALTER COLUMN id SET DEFAULT nextval('public.migrations_id_seq'::regclass);
INSERT INTO eventing.answers VALUES
	('GwLXsiE7D9DiSB8qQPa0rM-w98h8AxC5ZgAQdwI4bCU', '29NGzfCZGWtp973zPXTYFNO7zM8X5averhKe9ZFtWrI', 201, '{"ETag": "\"1\"", "Location": "/api/orders/01a2cb2f-c88a-7e1e-b545-e210a5f98024", "Content-Type": "application/json; charset=utf-8"}', '{"id":"01a2cb2f-c88a-7e1e-b545-e210a5f98024","userId":"ada","amount":"210.00","currency":"EUR","description":"test","items":[],"status":"created","cancelReason":null,"paymentMode":"auto","voucherCode":null,"discount":"0.00","createdAt":"2026-12-31T08:20:36.106Z","updatedAt":"2026-12-31T08:20:36.106Z","version":1}', '2026-12-31 08:20:36.108018+00');
INSERT INTO eventing.answers_secret VALUES
	('b9db0ba4-da0e-4dcb-941e-51930709feeb947eab5d-21a3-4fb9-8ee3-1980fcecc237');

INSERT INTO eventing.event_log OVERRIDING SYSTEM VALUE VALUES
	(1, '1964', 'order', 'order-01a2cb2f-bcfb-781b-b819-7e4b8290c21e', 1, '01a2cb2f-bd01-7de4-a6fc-35b12fbc8fcb', 'order.created', 2, '01a2cb2f-bcfb-781b-b819-7e4b8290c21e', '2026-12-31 08:20:33.147+00', '{"items": [{"name": "mug", "price": "69.00", "quantity": 3}], "amount": "207.00", "userId": "ada", "currency": "EUR", "discount": "0.00", "description": "test", "paymentMode": "auto", "voucherCode": null}', '{"actor": "ada", "source": "/order", "traceparent": "00-67357f98dc11f84284ad83e5b5e96cca-a6bea018f6f574e4-01", "correlationid": "01a2cb2f-bd00-79d4-a416-9a49818a31e9"}', false, '2026-12-31 08:20:33.155987+00'),
	(2, '1967', 'order', 'order-01a2cb2f-bd24-7ef2-a22c-0d150e34a52f', 1, '01a2cb2f-bd25-7772-91c2-76bad0e3b2ff', 'order.created', 2, '01a2cb2f-bd24-7ef2-a22c-0d150e34a52f', '2026-12-31 08:20:33.188+00', '{"items": [], "amount": "207.00", "userId": "ada", "currency": "EUR", "discount": "0.00", "description": "test", "paymentMode": "auto", "voucherCode": null}', '{"actor": "ada", "source": "/order", "traceparent": "00-c8127adf9aeb2accf7ea39ecc7ec2616-f454a38e5d568a30-01", "correlationid": "01a2cb2f-bd25-76dd-9e02-c5e06adaaf44"}', false, '2026-12-31 08:20:33.193611+00'),
	(5, '1972', 'order', 'order-01a2cb2f-bcfb-781b-b819-7e4b8290c21e', 2, '01a2cb2f-bd59-721e-b584-32e886a41adf', 'order.confirmed', 1, '01a2cb2f-bcfb-781b-b819-7e4b8290c21e', '2026-12-31 08:20:33.24+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR"}', '{"actor": "order", "source": "/order", "causationid": "01a2cb2f-bd1f-7c13-8b7a-fc94983d3c25", "traceparent": "00-67357f98dc11f84284ad83e5b5e96cca-a6bea018f6f574e4-01", "correlationid": "01a2cb2f-bd00-79d4-a416-9a49818a31e9"}', false, '2026-12-31 08:20:33.264685+00'),
	(3, '1972', 'order', 'timeline-01a2cb2f-bcfb-781b-b819-7e4b8290c21e', NULL, '01a2cb2f-bd1f-7767-9377-e5247356b41f', 'payment.requested', 1, '01a2cb2f-bcfb-781b-b819-7e4b8290c21e', '2026-12-31 08:20:33.181+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "expiresAt": null, "paymentMode": "auto"}', '{"actor": "payment", "source": "/payment", "sequence": "0000000001", "causationid": "01a2cb2f-bd01-7de4-a6fc-35b12fbc8fcb", "traceparent": "00-67357f98dc11f84284ad83e5b5e96cca-a6bea018f6f574e4-01", "correlationid": "01a2cb2f-bd00-79d4-a416-9a49818a31e9"}', true, '2026-12-31 08:20:33.264685+00'),
	(4, '1972', 'order', 'timeline-01a2cb2f-bcfb-781b-b819-7e4b8290c21e', NULL, '01a2cb2f-bd1f-7c13-8b7a-fc94983d3c25', 'payment.confirmed', 2, '01a2cb2f-bcfb-781b-b819-7e4b8290c21e', '2026-12-31 08:20:33.181+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "decision": {"seed": null, "policy": "description", "reason": "the description starts with \"test\""}, "attemptId": null, "reference": null}', '{"actor": "payment", "source": "/payment", "sequence": "0000000002", "causationid": "01a2cb2f-bd01-7de4-a6fc-35b12fbc8fcb", "traceparent": "00-67357f98dc11f84284ad83e5b5e96cca-a6bea018f6f574e4-01", "correlationid": "01a2cb2f-bd00-79d4-a416-9a49818a31e9"}', true, '2026-12-31 08:20:33.264685+00'),
	(9, '1978', 'order', 'order-01a2cb2f-bcfb-781b-b819-7e4b8290c21e', 3, '01a2cb2f-bd95-7146-a3bc-0bbf29343676', 'order.sent', 1, '01a2cb2f-bcfb-781b-b819-7e4b8290c21e', '2026-12-31 08:20:33.299+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "discount": "0.00"}', '{"actor": "order", "source": "/order", "causationid": "01a2cb2f-bd59-721e-b584-32e886a41adf", "traceparent": "00-67357f98dc11f84284ad83e5b5e96cca-a6bea018f6f574e4-01", "correlationid": "01a2cb2f-bd00-79d4-a416-9a49818a31e9"}', false, '2026-12-31 08:20:33.302832+00'),
	(8, '1978', 'order', 'order-01a2cb2f-bd24-7ef2-a22c-0d150e34a52f', 2, '01a2cb2f-bd8e-7512-99c1-f1a015b35b8c', 'order.confirmed', 1, '01a2cb2f-bd24-7ef2-a22c-0d150e34a52f', '2026-12-31 08:20:33.294+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR"}', '{"actor": "order", "source": "/order", "causationid": "01a2cb2f-bd70-79c2-8016-47c007810bfb", "traceparent": "00-c8127adf9aeb2accf7ea39ecc7ec2616-f454a38e5d568a30-01", "correlationid": "01a2cb2f-bd25-76dd-9e02-c5e06adaaf44"}', false, '2026-12-31 08:20:33.302832+00'),
	(6, '1978', 'order', 'timeline-01a2cb2f-bd24-7ef2-a22c-0d150e34a52f', NULL, '01a2cb2f-bd70-7803-a21f-55e1ed5709f3', 'payment.requested', 1, '01a2cb2f-bd24-7ef2-a22c-0d150e34a52f', '2026-12-31 08:20:33.264+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "expiresAt": null, "paymentMode": "auto"}', '{"actor": "payment", "source": "/payment", "sequence": "0000000001", "causationid": "01a2cb2f-bd25-7772-91c2-76bad0e3b2ff", "traceparent": "00-c8127adf9aeb2accf7ea39ecc7ec2616-f454a38e5d568a30-01", "correlationid": "01a2cb2f-bd25-76dd-9e02-c5e06adaaf44"}', true, '2026-12-31 08:20:33.302832+00'),
	(7, '1978', 'order', 'timeline-01a2cb2f-bd24-7ef2-a22c-0d150e34a52f', NULL, '01a2cb2f-bd70-79c2-8016-47c007810bfb', 'payment.confirmed', 2, '01a2cb2f-bd24-7ef2-a22c-0d150e34a52f', '2026-12-31 08:20:33.264+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "decision": {"seed": null, "policy": "description", "reason": "the description starts with \"test\""}, "attemptId": null, "reference": null}', '{"actor": "payment", "source": "/payment", "sequence": "0000000002", "causationid": "01a2cb2f-bd25-7772-91c2-76bad0e3b2ff", "traceparent": "00-c8127adf9aeb2accf7ea39ecc7ec2616-f454a38e5d568a30-01", "correlationid": "01a2cb2f-bd25-76dd-9e02-c5e06adaaf44"}', true, '2026-12-31 08:20:33.302832+00'),
	(10, '1983', 'order', 'order-01a2cb2f-bd24-7ef2-a22c-0d150e34a52f', 3, '01a2cb2f-bdb6-7ff7-9f72-2072266f87c1', 'order.sent', 1, '01a2cb2f-bd24-7ef2-a22c-0d150e34a52f', '2026-12-31 08:20:33.334+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "discount": "0.00"}', '{"actor": "order", "source": "/order", "causationid": "01a2cb2f-bd8e-7512-99c1-f1a015b35b8c", "traceparent": "00-c8127adf9aeb2accf7ea39ecc7ec2616-f454a38e5d568a30-01", "correlationid": "01a2cb2f-bd25-76dd-9e02-c5e06adaaf44"}', false, '2026-12-31 08:20:33.351298+00'),
	(11, '1989', 'order', 'timeline-01a2cb2f-bcfb-781b-b819-7e4b8290c21e', NULL, '01a2cb2f-bdc0-7204-8a5b-6a481b1a8786', 'voucher.issued', 2, '01a2cb2f-bcfb-781b-b819-7e4b8290c21e', '2026-12-31 08:20:33.343+00', '{"code": "AGMY-KDGD-F5N2", "amount": "5.00", "locked": true, "userId": "ada", "currency": "EUR", "expiresAt": "2027-03-31T08:20:33.343Z"}', '{"actor": "voucher", "source": "/voucher", "sequence": "0000000001", "causationid": "01a2cb2f-bd95-7146-a3bc-0bbf29343676", "traceparent": "00-67357f98dc11f84284ad83e5b5e96cca-a6bea018f6f574e4-01", "correlationid": "01a2cb2f-bd00-79d4-a416-9a49818a31e9"}', true, '2026-12-31 08:20:33.413365+00'),
	(12, '1993', 'order', 'timeline-01a2cb2f-bd24-7ef2-a22c-0d150e34a52f', NULL, '01a2cb2f-bdf2-749e-ae0a-d99419f1fa29', 'voucher.issued', 2, '01a2cb2f-bd24-7ef2-a22c-0d150e34a52f', '2026-12-31 08:20:33.394+00', '{"code": "A8DW-9JQW-Q56Q", "amount": "5.00", "locked": true, "userId": "ada", "currency": "EUR", "expiresAt": "2027-03-31T08:20:33.394Z"}', '{"actor": "voucher", "source": "/voucher", "sequence": "0000000001", "causationid": "01a2cb2f-bdb6-7ff7-9f72-2072266f87c1", "traceparent": "00-c8127adf9aeb2accf7ea39ecc7ec2616-f454a38e5d568a30-01", "correlationid": "01a2cb2f-bd25-76dd-9e02-c5e06adaaf44"}', true, '2026-12-31 08:20:33.444167+00'),
	(13, '1998', 'order', 'order-01a2cb2f-bcfb-781b-b819-7e4b8290c21e', 4, '01a2cb2f-c1d4-7aa8-bdcc-7553f6a2b6e5', 'order.delivered', 1, '01a2cb2f-bcfb-781b-b819-7e4b8290c21e', '2026-12-31 08:20:34.387+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR"}', '{"actor": "order", "source": "/order", "causationid": "01a2cb2f-bd95-7146-a3bc-0bbf29343676", "traceparent": "00-67357f98dc11f84284ad83e5b5e96cca-a6bea018f6f574e4-01", "correlationid": "01a2cb2f-bd00-79d4-a416-9a49818a31e9"}', false, '2026-12-31 08:20:34.389052+00'),
	(14, '1998', 'order', 'order-01a2cb2f-bd24-7ef2-a22c-0d150e34a52f', 4, '01a2cb2f-c1d4-7fcb-b7b0-61f8b9ca6c44', 'order.delivered', 1, '01a2cb2f-bd24-7ef2-a22c-0d150e34a52f', '2026-12-31 08:20:34.388+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR"}', '{"actor": "order", "source": "/order", "causationid": "01a2cb2f-bdb6-7ff7-9f72-2072266f87c1", "traceparent": "00-c8127adf9aeb2accf7ea39ecc7ec2616-f454a38e5d568a30-01", "correlationid": "01a2cb2f-bd25-76dd-9e02-c5e06adaaf44"}', false, '2026-12-31 08:20:34.389052+00'),
	(15, '2003', 'order', 'order-01a2cb2f-c234-7781-b459-95f6d2f4f473', 1, '01a2cb2f-c234-73f2-956d-49dcd3eb9c50', 'order.created', 2, '01a2cb2f-c234-7781-b459-95f6d2f4f473', '2026-12-31 08:20:34.484+00', '{"items": [], "amount": "207.00", "userId": "ada", "currency": "EUR", "discount": "0.00", "description": "test", "paymentMode": "auto", "voucherCode": null}', '{"actor": "ada", "source": "/order", "traceparent": "00-762960be14fb979e04b8f19a4859e6a4-1984a2ea368b3459-01", "correlationid": "01a2cb2f-c234-7208-b9c0-8115da604467"}', false, '2026-12-31 08:20:34.49017+00'),
	(16, '2004', 'order', 'order-01a2cb2f-c24d-7202-9dee-7cab77b48380', 1, '01a2cb2f-c24e-7ffb-9616-9a9840f022de', 'order.created', 2, '01a2cb2f-c24d-7202-9dee-7cab77b48380', '2026-12-31 08:20:34.509+00', '{"items": [], "amount": "207.00", "userId": "ada", "currency": "EUR", "discount": "0.00", "description": "test", "paymentMode": "manual", "voucherCode": null}', '{"actor": "ada", "source": "/order", "traceparent": "00-5557da35c912c9604ddf3b8485380bed-a655c200e748a7ab-01", "correlationid": "01a2cb2f-c24d-72bf-9964-c15a31929e33"}', false, '2026-12-31 08:20:34.511362+00'),
	(17, '2009', 'order', 'order-01a2cb2f-c264-7ad1-ba80-d33a7a8f00c1', 1, '01a2cb2f-c264-7aed-8543-9bdee964701c', 'order.created', 2, '01a2cb2f-c264-7ad1-ba80-d33a7a8f00c1', '2026-12-31 08:20:34.532+00', '{"items": [], "amount": "209.00", "userId": "ada", "currency": "EUR", "discount": "0.00", "description": "test", "paymentMode": "auto", "voucherCode": null}', '{"actor": "ada", "source": "/order", "traceparent": "00-a6cd87767e06d32a3b3dbab556e85237-31024318e5d5ea05-01", "correlationid": "01a2cb2f-c264-7af1-9032-e0bf41c78a0a"}', false, '2026-12-31 08:20:34.541995+00'),
	(20, '2014', 'order', 'order-01a2cb2f-c234-7781-b459-95f6d2f4f473', 2, '01a2cb2f-c27f-7f5b-ac75-7264475b3138', 'order.confirmed', 1, '01a2cb2f-c234-7781-b459-95f6d2f4f473', '2026-12-31 08:20:34.559+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR"}', '{"actor": "order", "source": "/order", "causationid": "01a2cb2f-c250-7dc1-8b96-f4ae8bb5cc59", "traceparent": "00-762960be14fb979e04b8f19a4859e6a4-1984a2ea368b3459-01", "correlationid": "01a2cb2f-c234-7208-b9c0-8115da604467"}', false, '2026-12-31 08:20:34.566388+00'),
	(18, '2014', 'order', 'timeline-01a2cb2f-c234-7781-b459-95f6d2f4f473', NULL, '01a2cb2f-c250-7410-905b-d2c2eb330e2e', 'payment.requested', 1, '01a2cb2f-c234-7781-b459-95f6d2f4f473', '2026-12-31 08:20:34.511+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "expiresAt": null, "paymentMode": "auto"}', '{"actor": "payment", "source": "/payment", "sequence": "0000000001", "causationid": "01a2cb2f-c234-73f2-956d-49dcd3eb9c50", "traceparent": "00-762960be14fb979e04b8f19a4859e6a4-1984a2ea368b3459-01", "correlationid": "01a2cb2f-c234-7208-b9c0-8115da604467"}', true, '2026-12-31 08:20:34.566388+00'),
	(19, '2014', 'order', 'timeline-01a2cb2f-c234-7781-b459-95f6d2f4f473', NULL, '01a2cb2f-c250-7dc1-8b96-f4ae8bb5cc59', 'payment.confirmed', 2, '01a2cb2f-c234-7781-b459-95f6d2f4f473', '2026-12-31 08:20:34.511+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "decision": {"seed": null, "policy": "description", "reason": "the description starts with \"test\""}, "attemptId": null, "reference": null}', '{"actor": "payment", "source": "/payment", "sequence": "0000000002", "causationid": "01a2cb2f-c234-73f2-956d-49dcd3eb9c50", "traceparent": "00-762960be14fb979e04b8f19a4859e6a4-1984a2ea368b3459-01", "correlationid": "01a2cb2f-c234-7208-b9c0-8115da604467"}', true, '2026-12-31 08:20:34.566388+00'),
	(21, '2019', 'order', 'order-01a2cb2f-c234-7781-b459-95f6d2f4f473', 3, '01a2cb2f-c2b3-7565-bea8-cb66cd8ef1f2', 'order.sent', 1, '01a2cb2f-c234-7781-b459-95f6d2f4f473', '2026-12-31 08:20:34.611+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "discount": "0.00"}', '{"actor": "order", "source": "/order", "causationid": "01a2cb2f-c27f-7f5b-ac75-7264475b3138", "traceparent": "00-762960be14fb979e04b8f19a4859e6a4-1984a2ea368b3459-01", "correlationid": "01a2cb2f-c234-7208-b9c0-8115da604467"}', false, '2026-12-31 08:20:34.612511+00'),
	(22, '2022', 'order', 'timeline-01a2cb2f-c24d-7202-9dee-7cab77b48380', NULL, '01a2cb2f-c271-746b-8086-0b89dd7ec8d4', 'payment.requested', 1, '01a2cb2f-c24d-7202-9dee-7cab77b48380', '2026-12-31 08:20:34.544+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "expiresAt": "2027-01-01T08:20:34.544Z", "paymentMode": "manual"}', '{"actor": "payment", "source": "/payment", "sequence": "0000000001", "causationid": "01a2cb2f-c24e-7ffb-9616-9a9840f022de", "traceparent": "00-5557da35c912c9604ddf3b8485380bed-a655c200e748a7ab-01", "correlationid": "01a2cb2f-c24d-72bf-9964-c15a31929e33"}', true, '2026-12-31 08:20:34.6248+00'),
	(23, '2029', 'order', 'timeline-01a2cb2f-c234-7781-b459-95f6d2f4f473', NULL, '01a2cb2f-c2df-7f49-9add-814ef706b004', 'voucher.issued', 2, '01a2cb2f-c234-7781-b459-95f6d2f4f473', '2026-12-31 08:20:34.655+00', '{"code": "HCRD-AWEB-GT6B", "amount": "5.00", "locked": true, "userId": "ada", "currency": "EUR", "expiresAt": "2027-03-31T08:20:34.655Z"}', '{"actor": "voucher", "source": "/voucher", "sequence": "0000000001", "causationid": "01a2cb2f-c2b3-7565-bea8-cb66cd8ef1f2", "traceparent": "00-762960be14fb979e04b8f19a4859e6a4-1984a2ea368b3459-01", "correlationid": "01a2cb2f-c234-7208-b9c0-8115da604467"}', true, '2026-12-31 08:20:34.685468+00'),
	(24, '2033', 'order', 'order-01a2cb2f-c33c-753d-bf6e-70ff76109a11', 1, '01a2cb2f-c33c-76d3-8f6c-006c1d6f799a', 'order.created', 2, '01a2cb2f-c33c-753d-bf6e-70ff76109a11', '2026-12-31 08:20:34.748+00', '{"items": [], "amount": "208.00", "userId": "ada", "currency": "EUR", "discount": "0.00", "description": "test", "paymentMode": "auto", "voucherCode": null}', '{"actor": "ada", "source": "/order", "traceparent": "00-32774be6672476e7c79398f20fec0d3d-f6c85bbb4e2b25d2-01", "correlationid": "01a2cb2f-c33c-7d1e-9508-68fb730ceeba"}', false, '2026-12-31 08:20:34.748858+00'),
	(25, '2044', 'order', 'order-01a2cb2f-c88a-7e1e-b545-e210a5f98024', 1, '01a2cb2f-c88a-79bc-a1b6-d2afac148b25', 'order.created', 2, '01a2cb2f-c88a-7e1e-b545-e210a5f98024', '2026-12-31 08:20:36.106+00', '{"items": [], "amount": "210.00", "userId": "ada", "currency": "EUR", "discount": "0.00", "description": "test", "paymentMode": "auto", "voucherCode": null}', '{"actor": "ada", "source": "/order", "traceparent": "00-78ce1a06abe4af8d591c0e9b435c510b-340367981e760b49-01", "correlationid": "01a2cb2f-c88a-713f-8d0c-7280893b6352"}', false, '2026-12-31 08:20:36.108018+00');
INSERT INTO eventing.inbox VALUES
	('/payment', '01a2cb2f-bd1f-7767-9377-e5247356b41f', 'order', '2026-12-31 08:20:33.264685+00', '2026-12-31 08:20:33.181+00', 1),
	('/payment', '01a2cb2f-bd1f-7c13-8b7a-fc94983d3c25', 'order', '2026-12-31 08:20:33.264685+00', '2026-12-31 08:20:33.181+00', 1),
	('/payment', '01a2cb2f-bd70-7803-a21f-55e1ed5709f3', 'order', '2026-12-31 08:20:33.302832+00', '2026-12-31 08:20:33.264+00', 1),
	('/payment', '01a2cb2f-bd70-79c2-8016-47c007810bfb', 'order', '2026-12-31 08:20:33.302832+00', '2026-12-31 08:20:33.264+00', 1),
	('/voucher', '01a2cb2f-bdc0-7204-8a5b-6a481b1a8786', 'order', '2026-12-31 08:20:33.413365+00', '2026-12-31 08:20:33.343+00', 1),
	('/voucher', '01a2cb2f-bdf2-749e-ae0a-d99419f1fa29', 'order', '2026-12-31 08:20:33.444167+00', '2026-12-31 08:20:33.394+00', 1),
	('/payment', '01a2cb2f-c250-7410-905b-d2c2eb330e2e', 'order', '2026-12-31 08:20:34.566388+00', '2026-12-31 08:20:34.511+00', 1),
	('/payment', '01a2cb2f-c250-7dc1-8b96-f4ae8bb5cc59', 'order', '2026-12-31 08:20:34.566388+00', '2026-12-31 08:20:34.511+00', 1),
	('/payment', '01a2cb2f-c271-746b-8086-0b89dd7ec8d4', 'order', '2026-12-31 08:20:34.6248+00', '2026-12-31 08:20:34.544+00', 1),
	('/voucher', '01a2cb2f-c2df-7f49-9add-814ef706b004', 'order', '2026-12-31 08:20:34.685468+00', '2026-12-31 08:20:34.655+00', 1);
INSERT INTO eventing.lag_samples VALUES
	('2026-12-31 08:20:30+00', 0, 0, 0, 0, 0);


INSERT INTO eventing.relays VALUES
	('order', '2031:2031:', '2031:2031:', 0, 'b41c230a-ac0a-494c-8867-db67a8055486 pid:[4026531836] 14886 561248ce-5b85-4997-a21c-e8a239a116f5', '2026-12-31 08:20:39.756479+00');
INSERT INTO eventing.schema_versions VALUES
	(1, '2026-12-31 08:20:32.196757+00'),
	(2, '2026-12-31 08:20:32.196757+00');
INSERT INTO eventing.streams VALUES
	('order', 'order', 'orders'),
	('timeline', NULL, NULL);
INSERT INTO eventing.timers VALUES
	('delivery-01a2cb2f-c234-7781-b459-95f6d2f4f473', 'order', '01a2cb2f-c2b3-7ba1-b161-8765ef443e8d', '2026-12-31 09:20:34.611+00', 'order.delivery-due', '01a2cb2f-c234-7781-b459-95f6d2f4f473', NULL, '{"causationid": "01a2cb2f-c2b3-7565-bea8-cb66cd8ef1f2", "traceparent": "00-762960be14fb979e04b8f19a4859e6a4-1984a2ea368b3459-01", "correlationid": "01a2cb2f-c234-7208-b9c0-8115da604467"}', NULL, 0, NULL);

INSERT INTO public.migrations VALUES
	(1, 1764000000020, 'ServiceTables1764000000020'),
	(2, 1764000000021, 'Streams1764000000021'),
	(3, 1764000000022, 'ResponsesByTime1764000000022'),
	(4, 1764000100000, 'Orders1764000100000'),
	(5, 1764000100001, 'OrdersOfEveryone1764000100001');
INSERT INTO public.orders VALUES
	('01a2cb2f-bcfb-781b-b819-7e4b8290c21e', 'ada', 207.00, 'EUR', 'test', '[{"name": "mug", "price": "69.00", "quantity": 3}]', 'delivered', NULL, 'auto', NULL, 0.00, '2026-12-31 08:20:33.147+00', '2026-12-31 08:20:34.387+00', 4),
	('01a2cb2f-bd24-7ef2-a22c-0d150e34a52f', 'ada', 207.00, 'EUR', 'test', '[]', 'delivered', NULL, 'auto', NULL, 0.00, '2026-12-31 08:20:33.188+00', '2026-12-31 08:20:34.388+00', 4),
	('01a2cb2f-c24d-7202-9dee-7cab77b48380', 'ada', 207.00, 'EUR', 'test', '[]', 'created', NULL, 'manual', NULL, 0.00, '2026-12-31 08:20:34.509+00', '2026-12-31 08:20:34.509+00', 1),
	('01a2cb2f-c264-7ad1-ba80-d33a7a8f00c1', 'ada', 209.00, 'EUR', 'test', '[]', 'created', NULL, 'auto', NULL, 0.00, '2026-12-31 08:20:34.532+00', '2026-12-31 08:20:34.532+00', 1),
	('01a2cb2f-c234-7781-b459-95f6d2f4f473', 'ada', 207.00, 'EUR', 'test', '[]', 'sent', NULL, 'auto', NULL, 0.00, '2026-12-31 08:20:34.484+00', '2026-12-31 08:20:34.611+00', 3),
	('01a2cb2f-c33c-753d-bf6e-70ff76109a11', 'ada', 208.00, 'EUR', 'test', '[]', 'created', NULL, 'auto', NULL, 0.00, '2026-12-31 08:20:34.748+00', '2026-12-31 08:20:34.748+00', 1),
	('01a2cb2f-c88a-7e1e-b545-e210a5f98024', 'ada', 210.00, 'EUR', 'test', '[]', 'created', NULL, 'auto', NULL, 0.00, '2026-12-31 08:20:36.106+00', '2026-12-31 08:20:36.106+00', 1);
SELECT pg_catalog.setval('eventing.dead_letters_id_seq', 1, false);
SELECT pg_catalog.setval('eventing.event_log_position_seq', 25, true);
SELECT pg_catalog.setval('public.migrations_id_seq', 5, true);
ALTER TABLE ONLY eventing.answers
    ADD CONSTRAINT answers_pkey PRIMARY KEY (id);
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
ALTER TABLE ONLY eventing.lag_samples
    ADD CONSTRAINT lag_samples_pkey PRIMARY KEY (at);
ALTER TABLE ONLY eventing.operations
    ADD CONSTRAINT operations_pkey PRIMARY KEY (id);
ALTER TABLE ONLY eventing.rebuilds
    ADD CONSTRAINT rebuilds_pkey PRIMARY KEY (projection);
ALTER TABLE ONLY eventing.relays
    ADD CONSTRAINT relays_pkey PRIMARY KEY (service);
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
CREATE INDEX inbox_handled_at ON eventing.inbox USING btree (handled_at);
CREATE INDEX operations_at ON eventing.operations USING btree (at, id);
CREATE INDEX operations_event_id ON eventing.operations USING btree (event_id);
CREATE INDEX timers_due ON eventing.timers USING btree (service, due);
CREATE INDEX timers_subject ON eventing.timers USING btree (subject);
CREATE INDEX orders_by_number ON public.orders USING btree ("right"((id)::text, 8), created_at DESC, id DESC);
CREATE INDEX orders_by_status ON public.orders USING btree (status, created_at DESC, id DESC);
CREATE INDEX orders_by_time ON public.orders USING btree (created_at DESC, id DESC);
CREATE INDEX orders_of_user ON public.orders USING btree (user_id, created_at DESC, id DESC);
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
    error text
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
    version integer NOT NULL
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
	('0dc4a73d-0b77-4cac-8bb2-37dd5f22b48c4118a59d-8f6b-4101-9c6c-9fbf2fc9c135');
INSERT INTO eventing.dead_letters OVERRIDING SYSTEM VALUE VALUES
	(1, '34a8e35b-6536-4cb4-8d36-3d305c3fcbde', 'payment', '{"specversion":"1.0","id":"01a2cb2f-c264-7aed-8543-9bdee964701c","source":"/order","type":"order.created","subject":"01a2cb2f-c264-7ad1-ba80-d33a7a8f00c1","time":"2026-12-31T08:20:34.532Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/order.created/v2","data":{"items":[],"amount":"209.00","userId":"ada","currency":"EUR","discount":"0.00","description":"test","paymentMode":"auto","voucherCode":null},"correlationid":"01a2cb2f-c264-7af1-9032-e0bf41c78a0a","sequence":"0000000001","actor":"ada","traceparent":"00-a6cd87767e06d32a3b3dbab556e85237-31024318e5d5ea05-01"}', 'order.created', '01a2cb2f-c264-7ad1-ba80-d33a7a8f00c1', '01a2cb2f-c264-7aed-8543-9bdee964701c', 'rejected', 'DomainError: text with characters that cannot be stored', 'DomainError: text with characters that cannot be stored
    at translateError (file:///.artifacts/release-KZhQrk/packages/eventing/dist/src/event-sourcing/database.js:181:16)
    at Database.query (file:///.artifacts/release-KZhQrk/packages/eventing/dist/src/event-sourcing/database.js:76:19)
    at process.processTicksAndRejections (node:internal/process/task_queues:95:5)
    at async Committer.write (file:///.artifacts/release-KZhQrk/packages/eventing/dist/src/event-sourcing/transaction.js:84:13)
    at async Committer.work (file:///.artifacts/release-KZhQrk/packages/eventing/dist/src/event-sourcing/transaction.js:79:13)
caused by error: character_not_in_repertoire
    at /node_modules/pg/lib/client.js:694:17
    at process.processTicksAndRejections (node:internal/process/task_queues:95:5)
    at async Database.query (file:///.artifacts/release-KZhQrk/packages/eventing/dist/src/event-sourcing/database.js:71:21)
    at async Committer.write (file:///.artifacts/release-KZhQrk/packages/eventing/dist/src/event-sourcing/transaction.js:84:13)
    at async Committer.work (file:///.artifacts/release-KZhQrk/packages/eventing/dist/src/event-sourcing/transaction.js:79:13)', 1, '2026-12-31 08:20:34.637+00', '2026-12-31 08:20:34.641362+00');
INSERT INTO eventing.event_log OVERRIDING SYSTEM VALUE VALUES
	(1, '1968', 'payment', 'payment-01a2cb2f-bcfb-781b-b819-7e4b8290c21e', 1, '01a2cb2f-bd1f-7767-9377-e5247356b41f', 'payment.requested', 1, '01a2cb2f-bcfb-781b-b819-7e4b8290c21e', '2026-12-31 08:20:33.181+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "expiresAt": null, "paymentMode": "auto"}', '{"actor": "payment", "source": "/payment", "causationid": "01a2cb2f-bd01-7de4-a6fc-35b12fbc8fcb", "traceparent": "00-67357f98dc11f84284ad83e5b5e96cca-a6bea018f6f574e4-01", "correlationid": "01a2cb2f-bd00-79d4-a416-9a49818a31e9"}', false, '2026-12-31 08:20:33.193789+00'),
	(2, '1968', 'payment', 'payment-01a2cb2f-bcfb-781b-b819-7e4b8290c21e', 2, '01a2cb2f-bd1f-7c13-8b7a-fc94983d3c25', 'payment.confirmed', 2, '01a2cb2f-bcfb-781b-b819-7e4b8290c21e', '2026-12-31 08:20:33.181+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "decision": {"seed": null, "policy": "description", "reason": "the description starts with \"test\""}, "attemptId": null, "reference": null}', '{"actor": "payment", "source": "/payment", "causationid": "01a2cb2f-bd01-7de4-a6fc-35b12fbc8fcb", "traceparent": "00-67357f98dc11f84284ad83e5b5e96cca-a6bea018f6f574e4-01", "correlationid": "01a2cb2f-bd00-79d4-a416-9a49818a31e9"}', false, '2026-12-31 08:20:33.193789+00'),
	(3, '1973', 'payment', 'payment-01a2cb2f-bd24-7ef2-a22c-0d150e34a52f', 1, '01a2cb2f-bd70-7803-a21f-55e1ed5709f3', 'payment.requested', 1, '01a2cb2f-bd24-7ef2-a22c-0d150e34a52f', '2026-12-31 08:20:33.264+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "expiresAt": null, "paymentMode": "auto"}', '{"actor": "payment", "source": "/payment", "causationid": "01a2cb2f-bd25-7772-91c2-76bad0e3b2ff", "traceparent": "00-c8127adf9aeb2accf7ea39ecc7ec2616-f454a38e5d568a30-01", "correlationid": "01a2cb2f-bd25-76dd-9e02-c5e06adaaf44"}', false, '2026-12-31 08:20:33.270088+00'),
	(4, '1973', 'payment', 'payment-01a2cb2f-bd24-7ef2-a22c-0d150e34a52f', 2, '01a2cb2f-bd70-79c2-8016-47c007810bfb', 'payment.confirmed', 2, '01a2cb2f-bd24-7ef2-a22c-0d150e34a52f', '2026-12-31 08:20:33.264+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "decision": {"seed": null, "policy": "description", "reason": "the description starts with \"test\""}, "attemptId": null, "reference": null}', '{"actor": "payment", "source": "/payment", "causationid": "01a2cb2f-bd25-7772-91c2-76bad0e3b2ff", "traceparent": "00-c8127adf9aeb2accf7ea39ecc7ec2616-f454a38e5d568a30-01", "correlationid": "01a2cb2f-bd25-76dd-9e02-c5e06adaaf44"}', false, '2026-12-31 08:20:33.270088+00'),
	(5, '2007', 'payment', 'payment-01a2cb2f-c234-7781-b459-95f6d2f4f473', 1, '01a2cb2f-c250-7410-905b-d2c2eb330e2e', 'payment.requested', 1, '01a2cb2f-c234-7781-b459-95f6d2f4f473', '2026-12-31 08:20:34.511+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "expiresAt": null, "paymentMode": "auto"}', '{"actor": "payment", "source": "/payment", "causationid": "01a2cb2f-c234-73f2-956d-49dcd3eb9c50", "traceparent": "00-762960be14fb979e04b8f19a4859e6a4-1984a2ea368b3459-01", "correlationid": "01a2cb2f-c234-7208-b9c0-8115da604467"}', false, '2026-12-31 08:20:34.524517+00'),
	(6, '2007', 'payment', 'payment-01a2cb2f-c234-7781-b459-95f6d2f4f473', 2, '01a2cb2f-c250-7dc1-8b96-f4ae8bb5cc59', 'payment.confirmed', 2, '01a2cb2f-c234-7781-b459-95f6d2f4f473', '2026-12-31 08:20:34.511+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "decision": {"seed": null, "policy": "description", "reason": "the description starts with \"test\""}, "attemptId": null, "reference": null}', '{"actor": "payment", "source": "/payment", "causationid": "01a2cb2f-c234-73f2-956d-49dcd3eb9c50", "traceparent": "00-762960be14fb979e04b8f19a4859e6a4-1984a2ea368b3459-01", "correlationid": "01a2cb2f-c234-7208-b9c0-8115da604467"}', false, '2026-12-31 08:20:34.524517+00'),
	(7, '2012', 'payment', 'payment-01a2cb2f-c24d-7202-9dee-7cab77b48380', 1, '01a2cb2f-c271-746b-8086-0b89dd7ec8d4', 'payment.requested', 1, '01a2cb2f-c24d-7202-9dee-7cab77b48380', '2026-12-31 08:20:34.544+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "expiresAt": "2027-01-01T08:20:34.544Z", "paymentMode": "manual"}', '{"actor": "payment", "source": "/payment", "causationid": "01a2cb2f-c24e-7ffb-9616-9a9840f022de", "traceparent": "00-5557da35c912c9604ddf3b8485380bed-a655c200e748a7ab-01", "correlationid": "01a2cb2f-c24d-72bf-9964-c15a31929e33"}', false, '2026-12-31 08:20:34.550691+00');
INSERT INTO eventing.inbox VALUES
	('/order', '01a2cb2f-bd01-7de4-a6fc-35b12fbc8fcb', 'payment', '2026-12-31 08:20:33.193789+00', '2026-12-31 08:20:33.147+00', 1),
	('/order', '01a2cb2f-bd25-7772-91c2-76bad0e3b2ff', 'payment', '2026-12-31 08:20:33.270088+00', '2026-12-31 08:20:33.188+00', 1),
	('/order', '01a2cb2f-c234-73f2-956d-49dcd3eb9c50', 'payment', '2026-12-31 08:20:34.524517+00', '2026-12-31 08:20:34.484+00', 1),
	('/order', '01a2cb2f-c24e-7ffb-9616-9a9840f022de', 'payment', '2026-12-31 08:20:34.550691+00', '2026-12-31 08:20:34.509+00', 1);
INSERT INTO eventing.lag_samples VALUES
	('2026-12-31 08:20:30+00', 0, 0, 0, 0, 0);


INSERT INTO eventing.relays VALUES
	('payment', '2018:2018:', '2018:2018:', 0, 'b41c230a-ac0a-494c-8867-db67a8055486 pid:[4026531836] 14886 d620b89f-80f7-496e-9648-cf77721b5059', '2026-12-31 08:20:39.684974+00');
INSERT INTO eventing.schema_versions VALUES
	(1, '2026-12-31 08:20:32.207824+00'),
	(2, '2026-12-31 08:20:32.207824+00');
INSERT INTO eventing.streams VALUES
	('payment', 'payment', 'payments');
INSERT INTO eventing.timers VALUES
	('expiry-01a2cb2f-c24d-7202-9dee-7cab77b48380', 'payment', '01a2cb2f-c271-7859-9c46-722f9d258f82', '2027-01-01 08:20:34.544+00', 'payment.expiry-due', '01a2cb2f-c24d-7202-9dee-7cab77b48380', NULL, '{"causationid": "01a2cb2f-c271-746b-8086-0b89dd7ec8d4", "traceparent": "00-5557da35c912c9604ddf3b8485380bed-a655c200e748a7ab-01", "correlationid": "01a2cb2f-c24d-72bf-9964-c15a31929e33"}', NULL, 0, NULL);

INSERT INTO public.migrations VALUES
	(1, 1764000000020, 'ServiceTables1764000000020'),
	(2, 1764000000021, 'Streams1764000000021'),
	(3, 1764000000022, 'ResponsesByTime1764000000022'),
	(4, 1764000200000, 'Payments1764000200000'),
	(5, 1764000200001, 'SimulatedGateway1764000200001');
INSERT INTO public.payments VALUES
	('01a2cb2f-bcfb-781b-b819-7e4b8290c21e', 'ada', 207.00, 'EUR', 'confirmed', 'the description starts with "test"', 'description', '[{"id": null, "card": null, "number": 1, "reason": "the description starts with \"test\"", "status": "succeeded", "createdAt": "2026-12-31T08:20:33.181Z"}]', '[]', '2026-12-31 08:20:33.181+00', '2026-12-31 08:20:33.181+00', 2),
	('01a2cb2f-bd24-7ef2-a22c-0d150e34a52f', 'ada', 207.00, 'EUR', 'confirmed', 'the description starts with "test"', 'description', '[{"id": null, "card": null, "number": 1, "reason": "the description starts with \"test\"", "status": "succeeded", "createdAt": "2026-12-31T08:20:33.264Z"}]', '[]', '2026-12-31 08:20:33.264+00', '2026-12-31 08:20:33.264+00', 2),
	('01a2cb2f-c234-7781-b459-95f6d2f4f473', 'ada', 207.00, 'EUR', 'confirmed', 'the description starts with "test"', 'description', '[{"id": null, "card": null, "number": 1, "reason": "the description starts with \"test\"", "status": "succeeded", "createdAt": "2026-12-31T08:20:34.511Z"}]', '[]', '2026-12-31 08:20:34.511+00', '2026-12-31 08:20:34.511+00', 2),
	('01a2cb2f-c24d-7202-9dee-7cab77b48380', 'ada', 207.00, 'EUR', 'pending', NULL, NULL, '[]', '[]', '2026-12-31 08:20:34.544+00', '2026-12-31 08:20:34.544+00', 1);


SELECT pg_catalog.setval('eventing.dead_letters_id_seq', 1, true);
SELECT pg_catalog.setval('eventing.event_log_position_seq', 21, true);
SELECT pg_catalog.setval('public.attempts', 6, true);
SELECT pg_catalog.setval('public.migrations_id_seq', 5, true);
ALTER TABLE ONLY eventing.answers
    ADD CONSTRAINT answers_pkey PRIMARY KEY (id);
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
ALTER TABLE ONLY eventing.lag_samples
    ADD CONSTRAINT lag_samples_pkey PRIMARY KEY (at);
ALTER TABLE ONLY eventing.operations
    ADD CONSTRAINT operations_pkey PRIMARY KEY (id);
ALTER TABLE ONLY eventing.rebuilds
    ADD CONSTRAINT rebuilds_pkey PRIMARY KEY (projection);
ALTER TABLE ONLY eventing.relays
    ADD CONSTRAINT relays_pkey PRIMARY KEY (service);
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
ALTER TABLE ONLY public.simulated_refunds
    ADD CONSTRAINT simulated_refunds_pkey PRIMARY KEY (refund_id);
CREATE INDEX answers_answered_at ON eventing.answers USING btree (answered_at);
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
CREATE INDEX payments_of_user ON public.payments USING btree (user_id, created_at DESC, order_id DESC);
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
    error text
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
	('fa7b4481-9c2c-4224-876d-02b724e3abc188f67d76-41c8-4576-b511-3b0f60d3bc53');

INSERT INTO eventing.event_log OVERRIDING SYSTEM VALUE VALUES
	(1, '1985', 'voucher', 'voucher-01a2cb2f-bcfb-781b-b819-7e4b8290c21e', 1, '01a2cb2f-bdc0-7204-8a5b-6a481b1a8786', 'voucher.issued', 2, '01a2cb2f-bcfb-781b-b819-7e4b8290c21e', '2026-12-31 08:20:33.343+00', '{"code": "AGMY-KDGD-F5N2", "amount": "5.00", "locked": true, "userId": "ada", "currency": "EUR", "expiresAt": "2027-03-31T08:20:33.343Z"}', '{"actor": "voucher", "source": "/voucher", "causationid": "01a2cb2f-bd95-7146-a3bc-0bbf29343676", "traceparent": "00-67357f98dc11f84284ad83e5b5e96cca-a6bea018f6f574e4-01", "correlationid": "01a2cb2f-bd00-79d4-a416-9a49818a31e9"}', false, '2026-12-31 08:20:33.359339+00'),
	(2, '1988', 'voucher', 'voucher-01a2cb2f-bd24-7ef2-a22c-0d150e34a52f', 1, '01a2cb2f-bdf2-749e-ae0a-d99419f1fa29', 'voucher.issued', 2, '01a2cb2f-bd24-7ef2-a22c-0d150e34a52f', '2026-12-31 08:20:33.394+00', '{"code": "A8DW-9JQW-Q56Q", "amount": "5.00", "locked": true, "userId": "ada", "currency": "EUR", "expiresAt": "2027-03-31T08:20:33.394Z"}', '{"actor": "voucher", "source": "/voucher", "causationid": "01a2cb2f-bdb6-7ff7-9f72-2072266f87c1", "traceparent": "00-c8127adf9aeb2accf7ea39ecc7ec2616-f454a38e5d568a30-01", "correlationid": "01a2cb2f-bd25-76dd-9e02-c5e06adaaf44"}', false, '2026-12-31 08:20:33.407706+00'),
	(3, '2000', 'voucher', 'voucher-01a2cb2f-bcfb-781b-b819-7e4b8290c21e', 2, '01a2cb2f-c1e8-7db3-b6d2-2ced1000c4e4', 'voucher.unlocked', 1, '01a2cb2f-bcfb-781b-b819-7e4b8290c21e', '2026-12-31 08:20:34.408+00', '{"reason": "order_delivered"}', '{"actor": "voucher", "source": "/voucher", "causationid": "01a2cb2f-c1d4-7aa8-bdcc-7553f6a2b6e5", "traceparent": "00-67357f98dc11f84284ad83e5b5e96cca-a6bea018f6f574e4-01", "correlationid": "01a2cb2f-bd00-79d4-a416-9a49818a31e9"}', true, '2026-12-31 08:20:34.415618+00'),
	(4, '2000', 'voucher', 'voucher-01a2cb2f-bd24-7ef2-a22c-0d150e34a52f', 2, '01a2cb2f-c1e8-7e6e-9584-672bb3914f3d', 'voucher.unlocked', 1, '01a2cb2f-bd24-7ef2-a22c-0d150e34a52f', '2026-12-31 08:20:34.408+00', '{"reason": "order_delivered"}', '{"actor": "voucher", "source": "/voucher", "causationid": "01a2cb2f-c1d4-7fcb-b7b0-61f8b9ca6c44", "traceparent": "00-c8127adf9aeb2accf7ea39ecc7ec2616-f454a38e5d568a30-01", "correlationid": "01a2cb2f-bd25-76dd-9e02-c5e06adaaf44"}', true, '2026-12-31 08:20:34.415618+00'),
	(5, '2026', 'voucher', 'voucher-01a2cb2f-c234-7781-b459-95f6d2f4f473', 1, '01a2cb2f-c2df-7f49-9add-814ef706b004', 'voucher.issued', 2, '01a2cb2f-c234-7781-b459-95f6d2f4f473', '2026-12-31 08:20:34.655+00', '{"code": "HCRD-AWEB-GT6B", "amount": "5.00", "locked": true, "userId": "ada", "currency": "EUR", "expiresAt": "2027-03-31T08:20:34.655Z"}', '{"actor": "voucher", "source": "/voucher", "causationid": "01a2cb2f-c2b3-7565-bea8-cb66cd8ef1f2", "traceparent": "00-762960be14fb979e04b8f19a4859e6a4-1984a2ea368b3459-01", "correlationid": "01a2cb2f-c234-7208-b9c0-8115da604467"}', false, '2026-12-31 08:20:34.656714+00');
INSERT INTO eventing.inbox VALUES
	('/order', '01a2cb2f-bd01-7de4-a6fc-35b12fbc8fcb', 'voucher', '2026-12-31 08:20:33.192579+00', '2026-12-31 08:20:33.147+00', 1),
	('/order', '01a2cb2f-bd25-7772-91c2-76bad0e3b2ff', 'voucher', '2026-12-31 08:20:33.270564+00', '2026-12-31 08:20:33.188+00', 1),
	('/order', '01a2cb2f-bd95-7146-a3bc-0bbf29343676', 'voucher', '2026-12-31 08:20:33.359339+00', '2026-12-31 08:20:33.299+00', 1),
	('/order', '01a2cb2f-bdb6-7ff7-9f72-2072266f87c1', 'voucher', '2026-12-31 08:20:33.407706+00', '2026-12-31 08:20:33.334+00', 1),
	('/order', '01a2cb2f-c1d4-7aa8-bdcc-7553f6a2b6e5', 'voucher', '2026-12-31 08:20:34.415618+00', '2026-12-31 08:20:34.387+00', 1),
	('/order', '01a2cb2f-c1d4-7fcb-b7b0-61f8b9ca6c44', 'voucher', '2026-12-31 08:20:34.415618+00', '2026-12-31 08:20:34.388+00', 1),
	('/order', '01a2cb2f-c234-73f2-956d-49dcd3eb9c50', 'voucher', '2026-12-31 08:20:34.523811+00', '2026-12-31 08:20:34.484+00', 1),
	('/order', '01a2cb2f-c24e-7ffb-9616-9a9840f022de', 'voucher', '2026-12-31 08:20:34.557387+00', '2026-12-31 08:20:34.509+00', 1),
	('/order', '01a2cb2f-c264-7aed-8543-9bdee964701c', 'voucher', '2026-12-31 08:20:34.570857+00', '2026-12-31 08:20:34.532+00', 1),
	('/order', '01a2cb2f-c2b3-7565-bea8-cb66cd8ef1f2', 'voucher', '2026-12-31 08:20:34.656714+00', '2026-12-31 08:20:34.611+00', 1),
	('/order', '01a2cb2f-c33c-76d3-8f6c-006c1d6f799a', 'voucher', '2026-12-31 08:20:34.774172+00', '2026-12-31 08:20:34.748+00', 1);
INSERT INTO eventing.lag_samples VALUES
	('2026-12-31 08:20:30+00', 0, 0, 0, 0, 0);


INSERT INTO eventing.relays VALUES
	('voucher', '2028:2028:', '2028:2028:', 0, 'b41c230a-ac0a-494c-8867-db67a8055486 pid:[4026531836] 14886 f4f0c393-13d9-4194-8f29-8de4a45a37c6', '2026-12-31 08:20:39.741633+00');
INSERT INTO eventing.schema_versions VALUES
	(1, '2026-12-31 08:20:32.208078+00'),
	(2, '2026-12-31 08:20:32.208078+00');
INSERT INTO eventing.streams VALUES
	('voucher', 'voucher', 'vouchers'),
	('redemption', NULL, NULL);
INSERT INTO eventing.timers VALUES
	('expiry-01a2cb2f-bcfb-781b-b819-7e4b8290c21e', 'voucher', '01a2cb2f-bdc0-749d-8122-68790ef6ac12', '2027-03-31 08:20:33.343+00', 'voucher.expiry-due', '01a2cb2f-bcfb-781b-b819-7e4b8290c21e', NULL, '{"causationid": "01a2cb2f-bdc0-7204-8a5b-6a481b1a8786", "traceparent": "00-67357f98dc11f84284ad83e5b5e96cca-a6bea018f6f574e4-01", "correlationid": "01a2cb2f-bd00-79d4-a416-9a49818a31e9"}', NULL, 0, NULL),
	('expiry-01a2cb2f-bd24-7ef2-a22c-0d150e34a52f', 'voucher', '01a2cb2f-bdf2-7460-9f5d-c55183f04761', '2027-03-31 08:20:33.394+00', 'voucher.expiry-due', '01a2cb2f-bd24-7ef2-a22c-0d150e34a52f', NULL, '{"causationid": "01a2cb2f-bdf2-749e-ae0a-d99419f1fa29", "traceparent": "00-c8127adf9aeb2accf7ea39ecc7ec2616-f454a38e5d568a30-01", "correlationid": "01a2cb2f-bd25-76dd-9e02-c5e06adaaf44"}', NULL, 0, NULL),
	('expiry-01a2cb2f-c234-7781-b459-95f6d2f4f473', 'voucher', '01a2cb2f-c2df-7ac0-a9fd-073b1d027d21', '2027-03-31 08:20:34.655+00', 'voucher.expiry-due', '01a2cb2f-c234-7781-b459-95f6d2f4f473', NULL, '{"causationid": "01a2cb2f-c2df-7f49-9add-814ef706b004", "traceparent": "00-762960be14fb979e04b8f19a4859e6a4-1984a2ea368b3459-01", "correlationid": "01a2cb2f-c234-7208-b9c0-8115da604467"}', NULL, 0, NULL);

INSERT INTO public.migrations VALUES
	(1, 1764000000020, 'ServiceTables1764000000020'),
	(2, 1764000000021, 'Streams1764000000021'),
	(3, 1764000000022, 'ResponsesByTime1764000000022'),
	(4, 1764000300000, 'Vouchers1764000300000'),
	(5, 1764000300001, 'LockedVouchers1764000300001');
INSERT INTO public.vouchers VALUES
	('01a2cb2f-bcfb-781b-b819-7e4b8290c21e', 'AGMY-KDGD-F5N2', 'ada', 5.00, 'EUR', 'issued', '2027-03-31 08:20:33.343+00', '2026-12-31 08:20:33.343+00', '2026-12-31 08:20:34.408+00', 2, false),
	('01a2cb2f-bd24-7ef2-a22c-0d150e34a52f', 'A8DW-9JQW-Q56Q', 'ada', 5.00, 'EUR', 'issued', '2027-03-31 08:20:33.394+00', '2026-12-31 08:20:33.394+00', '2026-12-31 08:20:34.408+00', 2, false),
	('01a2cb2f-c234-7781-b459-95f6d2f4f473', 'HCRD-AWEB-GT6B', 'ada', 5.00, 'EUR', 'issued', '2027-03-31 08:20:34.655+00', '2026-12-31 08:20:34.655+00', '2026-12-31 08:20:34.655+00', 1, true);
SELECT pg_catalog.setval('eventing.dead_letters_id_seq', 1, false);
SELECT pg_catalog.setval('eventing.event_log_position_seq', 5, true);
SELECT pg_catalog.setval('public.migrations_id_seq', 5, true);
ALTER TABLE ONLY eventing.answers
    ADD CONSTRAINT answers_pkey PRIMARY KEY (id);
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
ALTER TABLE ONLY eventing.lag_samples
    ADD CONSTRAINT lag_samples_pkey PRIMARY KEY (at);
ALTER TABLE ONLY eventing.operations
    ADD CONSTRAINT operations_pkey PRIMARY KEY (id);
ALTER TABLE ONLY eventing.rebuilds
    ADD CONSTRAINT rebuilds_pkey PRIMARY KEY (projection);
ALTER TABLE ONLY eventing.relays
    ADD CONSTRAINT relays_pkey PRIMARY KEY (service);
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
CREATE INDEX inbox_handled_at ON eventing.inbox USING btree (handled_at);
CREATE INDEX operations_at ON eventing.operations USING btree (at, id);
CREATE INDEX operations_event_id ON eventing.operations USING btree (event_id);
CREATE INDEX timers_due ON eventing.timers USING btree (service, due);
CREATE INDEX timers_subject ON eventing.timers USING btree (subject);
CREATE INDEX vouchers_of_user ON public.vouchers USING btree (user_id, created_at DESC, order_id DESC);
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
