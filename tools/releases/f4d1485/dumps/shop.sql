-- {"writtenAtMs":1798705220243,"lastTransactionId":1900,"notes":{"delivered":["01a2cb2f-77e7-76ef-b50e-f982a4421299","01a2cb2f-7850-71ba-9667-f802eea36618"],"sent":"01a2cb2f-809b-7cc7-bade-27052c545f3e","unpaid":"01a2cb2f-80c3-7a7c-9cd7-eee10cb74239","parked":"01a2cb2f-811f-767c-a6fb-158af1d65b5a","retried":"01a2cb2f-83e7-70e8-88c0-e5436c27123f","before":{"id":"01a2cb2f-809b-7cc7-bade-27052c545f3e","userId":"ada","amount":"207.00","currency":"EUR","description":"test","items":[],"status":"sent","cancelReason":null,"paymentMode":"auto","voucherCode":null,"discount":"0.00","createdAt":"2026-12-31T08:20:17.691Z","updatedAt":"2026-12-31T08:20:18.188Z","version":3}}}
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
    failed integer DEFAULT 0 NOT NULL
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
	('a0483e90-a97e-4e15-ab33-b168db50c4460f1cd4b3-8b69-43a8-805c-cca3665d3b23');



INSERT INTO eventing.lag_samples VALUES
	('2026-12-31 08:20:00+00', 0, 0, 0, 0),
	('2026-12-31 08:20:15+00', 0, 0, 0, 0);


INSERT INTO eventing.relays VALUES
	('event-store', '1:1:', '1:1:', 0, 'b41c230a-ac0a-494c-8867-db67a8055486 pid:[4026531836] 13666 c07661b1-6dfa-46f9-958a-9988e77f5ece', '2026-12-31 08:20:24.23703+00');
INSERT INTO eventing.schema_versions VALUES
	(1, '2026-12-31 08:20:13.235994+00');


INSERT INTO public.archive OVERRIDING SYSTEM VALUE VALUES
	(1, '01a2cb2f-7800-7e69-a1e5-cf0c9650166a', '/order', 'order.created', '01a2cb2f-77e7-76ef-b50e-f982a4421299', '2026-12-31 08:20:15.462+00', '2026-12-31 08:20:15.650431+00', '{"time":"2026-12-31T08:20:15.462Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/order.created/v2","correlationid":"01a2cb2f-7800-7cf6-af6b-e0388dc98f9d","sequence":"0000000001","specversion":"1.0","id":"01a2cb2f-7800-7e69-a1e5-cf0c9650166a","source":"/order","type":"order.created","subject":"01a2cb2f-77e7-76ef-b50e-f982a4421299","data":{"items":[{"name":"mug","price":"69.00","quantity":3}],"amount":"207.00","userId":"ada","currency":"EUR","discount":"0.00","description":"test","paymentMode":"auto","voucherCode":null},"actor":"ada","traceparent":"00-25eeac6dfbbc25b81035f31c9c80e1b0-95ecea88c5e82dc5-01"}', 1),
	(2, '01a2cb2f-789e-72c6-b229-3466109ff43e', '/order', 'order.created', '01a2cb2f-7850-71ba-9667-f802eea36618', '2026-12-31 08:20:15.568+00', '2026-12-31 08:20:15.719516+00', '{"time":"2026-12-31T08:20:15.568Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/order.created/v2","correlationid":"01a2cb2f-789e-71bf-895a-d3d5a22041f3","sequence":"0000000001","specversion":"1.0","id":"01a2cb2f-789e-72c6-b229-3466109ff43e","source":"/order","type":"order.created","subject":"01a2cb2f-7850-71ba-9667-f802eea36618","data":{"items":[],"amount":"207.00","userId":"ada","currency":"EUR","discount":"0.00","description":"test","paymentMode":"auto","voucherCode":null},"actor":"ada","traceparent":"00-aa25448fc58a674353c1d796cbd1ee99-9f8abe48abef1715-01"}', 1),
	(3, '01a2cb2f-78c4-765f-8f26-c833e9df1a9c', '/payment', 'payment.requested', '01a2cb2f-77e7-76ef-b50e-f982a4421299', '2026-12-31 08:20:15.683+00', '2026-12-31 08:20:15.75726+00', '{"time":"2026-12-31T08:20:15.683Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/payment.requested/v1","correlationid":"01a2cb2f-7800-7cf6-af6b-e0388dc98f9d","sequence":"0000000001","specversion":"1.0","id":"01a2cb2f-78c4-765f-8f26-c833e9df1a9c","source":"/payment","type":"payment.requested","subject":"01a2cb2f-77e7-76ef-b50e-f982a4421299","data":{"amount":"207.00","userId":"ada","currency":"EUR","expiresAt":null,"paymentMode":"auto"},"causationid":"01a2cb2f-7800-7e69-a1e5-cf0c9650166a","actor":"payment","traceparent":"00-25eeac6dfbbc25b81035f31c9c80e1b0-95ecea88c5e82dc5-01"}', 1),
	(4, '01a2cb2f-78c4-7ffa-98be-c4e5bed4a0bb', '/payment', 'payment.confirmed', '01a2cb2f-77e7-76ef-b50e-f982a4421299', '2026-12-31 08:20:15.683+00', '2026-12-31 08:20:15.75726+00', '{"time":"2026-12-31T08:20:15.683Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/payment.confirmed/v2","correlationid":"01a2cb2f-7800-7cf6-af6b-e0388dc98f9d","sequence":"0000000002","specversion":"1.0","id":"01a2cb2f-78c4-7ffa-98be-c4e5bed4a0bb","source":"/payment","type":"payment.confirmed","subject":"01a2cb2f-77e7-76ef-b50e-f982a4421299","data":{"amount":"207.00","userId":"ada","currency":"EUR","decision":{"seed":null,"policy":"description","reason":"the description starts with \"test\""},"attemptId":null,"reference":null},"causationid":"01a2cb2f-7800-7e69-a1e5-cf0c9650166a","actor":"payment","traceparent":"00-25eeac6dfbbc25b81035f31c9c80e1b0-95ecea88c5e82dc5-01"}', 1),
	(5, '01a2cb2f-7953-734e-bc27-8ce4dad94a97', '/payment', 'payment.requested', '01a2cb2f-7850-71ba-9667-f802eea36618', '2026-12-31 08:20:15.827+00', '2026-12-31 08:20:15.916633+00', '{"time":"2026-12-31T08:20:15.827Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/payment.requested/v1","correlationid":"01a2cb2f-789e-71bf-895a-d3d5a22041f3","sequence":"0000000001","specversion":"1.0","id":"01a2cb2f-7953-734e-bc27-8ce4dad94a97","source":"/payment","type":"payment.requested","subject":"01a2cb2f-7850-71ba-9667-f802eea36618","data":{"amount":"207.00","userId":"ada","currency":"EUR","expiresAt":null,"paymentMode":"auto"},"causationid":"01a2cb2f-789e-72c6-b229-3466109ff43e","actor":"payment","traceparent":"00-aa25448fc58a674353c1d796cbd1ee99-9f8abe48abef1715-01"}', 1),
	(6, '01a2cb2f-7954-7277-a2e7-51e13320f245', '/payment', 'payment.confirmed', '01a2cb2f-7850-71ba-9667-f802eea36618', '2026-12-31 08:20:15.827+00', '2026-12-31 08:20:15.916633+00', '{"time":"2026-12-31T08:20:15.827Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/payment.confirmed/v2","correlationid":"01a2cb2f-789e-71bf-895a-d3d5a22041f3","sequence":"0000000002","specversion":"1.0","id":"01a2cb2f-7954-7277-a2e7-51e13320f245","source":"/payment","type":"payment.confirmed","subject":"01a2cb2f-7850-71ba-9667-f802eea36618","data":{"amount":"207.00","userId":"ada","currency":"EUR","decision":{"seed":null,"policy":"description","reason":"the description starts with \"test\""},"attemptId":null,"reference":null},"causationid":"01a2cb2f-789e-72c6-b229-3466109ff43e","actor":"payment","traceparent":"00-aa25448fc58a674353c1d796cbd1ee99-9f8abe48abef1715-01"}', 1),
	(7, '01a2cb2f-7960-7241-9069-6091fca03c8a', '/order', 'order.confirmed', '01a2cb2f-77e7-76ef-b50e-f982a4421299', '2026-12-31 08:20:15.84+00', '2026-12-31 08:20:15.993293+00', '{"time":"2026-12-31T08:20:15.840Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/order.confirmed/v1","correlationid":"01a2cb2f-7800-7cf6-af6b-e0388dc98f9d","sequence":"0000000002","specversion":"1.0","id":"01a2cb2f-7960-7241-9069-6091fca03c8a","source":"/order","type":"order.confirmed","subject":"01a2cb2f-77e7-76ef-b50e-f982a4421299","data":{"amount":"207.00","userId":"ada","currency":"EUR"},"causationid":"01a2cb2f-78c4-7ffa-98be-c4e5bed4a0bb","actor":"order","traceparent":"00-25eeac6dfbbc25b81035f31c9c80e1b0-95ecea88c5e82dc5-01"}', 1),
	(8, '01a2cb2f-7a42-7c7c-b63a-7dcda7533dc1', '/order', 'order.confirmed', '01a2cb2f-7850-71ba-9667-f802eea36618', '2026-12-31 08:20:16.066+00', '2026-12-31 08:20:16.17314+00', '{"time":"2026-12-31T08:20:16.066Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/order.confirmed/v1","correlationid":"01a2cb2f-789e-71bf-895a-d3d5a22041f3","sequence":"0000000002","specversion":"1.0","id":"01a2cb2f-7a42-7c7c-b63a-7dcda7533dc1","source":"/order","type":"order.confirmed","subject":"01a2cb2f-7850-71ba-9667-f802eea36618","data":{"amount":"207.00","userId":"ada","currency":"EUR"},"causationid":"01a2cb2f-7954-7277-a2e7-51e13320f245","actor":"order","traceparent":"00-aa25448fc58a674353c1d796cbd1ee99-9f8abe48abef1715-01"}', 1),
	(9, '01a2cb2f-7a86-79e9-90d9-0a08e3fd81ef', '/order', 'order.sent', '01a2cb2f-77e7-76ef-b50e-f982a4421299', '2026-12-31 08:20:16.034+00', '2026-12-31 08:20:16.233631+00', '{"time":"2026-12-31T08:20:16.034Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/order.sent/v1","correlationid":"01a2cb2f-7800-7cf6-af6b-e0388dc98f9d","sequence":"0000000003","specversion":"1.0","id":"01a2cb2f-7a86-79e9-90d9-0a08e3fd81ef","source":"/order","type":"order.sent","subject":"01a2cb2f-77e7-76ef-b50e-f982a4421299","data":{"amount":"207.00","userId":"ada","currency":"EUR","discount":"0.00"},"causationid":"01a2cb2f-7960-7241-9069-6091fca03c8a","actor":"order","traceparent":"00-25eeac6dfbbc25b81035f31c9c80e1b0-95ecea88c5e82dc5-01"}', 1),
	(10, '01a2cb2f-7afd-73cf-8a31-9fa73610168a', '/order', 'order.sent', '01a2cb2f-7850-71ba-9667-f802eea36618', '2026-12-31 08:20:16.243+00', '2026-12-31 08:20:16.311638+00', '{"time":"2026-12-31T08:20:16.243Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/order.sent/v1","correlationid":"01a2cb2f-789e-71bf-895a-d3d5a22041f3","sequence":"0000000003","specversion":"1.0","id":"01a2cb2f-7afd-73cf-8a31-9fa73610168a","source":"/order","type":"order.sent","subject":"01a2cb2f-7850-71ba-9667-f802eea36618","data":{"amount":"207.00","userId":"ada","currency":"EUR","discount":"0.00"},"causationid":"01a2cb2f-7a42-7c7c-b63a-7dcda7533dc1","actor":"order","traceparent":"00-aa25448fc58a674353c1d796cbd1ee99-9f8abe48abef1715-01"}', 1),
	(11, '01a2cb2f-7af4-720d-b61d-1578df2e9072', '/voucher', 'voucher.issued', '01a2cb2f-77e7-76ef-b50e-f982a4421299', '2026-12-31 08:20:16.241+00', '2026-12-31 08:20:16.311638+00', '{"time":"2026-12-31T08:20:16.241Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/voucher.issued/v2","correlationid":"01a2cb2f-7800-7cf6-af6b-e0388dc98f9d","sequence":"0000000001","specversion":"1.0","id":"01a2cb2f-7af4-720d-b61d-1578df2e9072","source":"/voucher","type":"voucher.issued","subject":"01a2cb2f-77e7-76ef-b50e-f982a4421299","data":{"code":"3Y25-S6AE-6DZ9","amount":"5.00","locked":true,"userId":"ada","currency":"EUR","expiresAt":"2027-03-31T08:20:16.241Z"},"causationid":"01a2cb2f-7a86-79e9-90d9-0a08e3fd81ef","actor":"voucher","traceparent":"00-25eeac6dfbbc25b81035f31c9c80e1b0-95ecea88c5e82dc5-01"}', 1),
	(12, '01a2cb2f-7b58-782b-a972-c7c1e299a524', '/voucher', 'voucher.issued', '01a2cb2f-7850-71ba-9667-f802eea36618', '2026-12-31 08:20:16.328+00', '2026-12-31 08:20:16.38472+00', '{"time":"2026-12-31T08:20:16.328Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/voucher.issued/v2","correlationid":"01a2cb2f-789e-71bf-895a-d3d5a22041f3","sequence":"0000000001","specversion":"1.0","id":"01a2cb2f-7b58-782b-a972-c7c1e299a524","source":"/voucher","type":"voucher.issued","subject":"01a2cb2f-7850-71ba-9667-f802eea36618","data":{"code":"8AXT-CPG2-D87A","amount":"5.00","locked":true,"userId":"ada","currency":"EUR","expiresAt":"2027-03-31T08:20:16.328Z"},"causationid":"01a2cb2f-7afd-73cf-8a31-9fa73610168a","actor":"voucher","traceparent":"00-aa25448fc58a674353c1d796cbd1ee99-9f8abe48abef1715-01"}', 1),
	(13, '01a2cb2f-7f5d-7ed1-867e-d425394b0edd', '/order', 'order.delivered', '01a2cb2f-77e7-76ef-b50e-f982a4421299', '2026-12-31 08:20:17.37+00', '2026-12-31 08:20:17.409391+00', '{"time":"2026-12-31T08:20:17.370Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/order.delivered/v1","correlationid":"01a2cb2f-7800-7cf6-af6b-e0388dc98f9d","sequence":"0000000004","specversion":"1.0","id":"01a2cb2f-7f5d-7ed1-867e-d425394b0edd","source":"/order","type":"order.delivered","subject":"01a2cb2f-77e7-76ef-b50e-f982a4421299","data":{"amount":"207.00","userId":"ada","currency":"EUR"},"causationid":"01a2cb2f-7a86-79e9-90d9-0a08e3fd81ef","actor":"order","traceparent":"00-25eeac6dfbbc25b81035f31c9c80e1b0-95ecea88c5e82dc5-01"}', 1),
	(14, '01a2cb2f-7f5d-71da-823a-3e56dda4b9bc', '/order', 'order.delivered', '01a2cb2f-7850-71ba-9667-f802eea36618', '2026-12-31 08:20:17.37+00', '2026-12-31 08:20:17.409391+00', '{"time":"2026-12-31T08:20:17.370Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/order.delivered/v1","correlationid":"01a2cb2f-789e-71bf-895a-d3d5a22041f3","sequence":"0000000004","specversion":"1.0","id":"01a2cb2f-7f5d-71da-823a-3e56dda4b9bc","source":"/order","type":"order.delivered","subject":"01a2cb2f-7850-71ba-9667-f802eea36618","data":{"amount":"207.00","userId":"ada","currency":"EUR"},"causationid":"01a2cb2f-7afd-73cf-8a31-9fa73610168a","actor":"order","traceparent":"00-aa25448fc58a674353c1d796cbd1ee99-9f8abe48abef1715-01"}', 1),
	(15, '01a2cb2f-80a4-71b1-ac8e-0bec40c005a1', '/order', 'order.created', '01a2cb2f-809b-7cc7-bade-27052c545f3e', '2026-12-31 08:20:17.691+00', '2026-12-31 08:20:17.745562+00', '{"time":"2026-12-31T08:20:17.691Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/order.created/v2","correlationid":"01a2cb2f-80a4-7407-b95e-fc9c0c55b6c9","sequence":"0000000001","specversion":"1.0","id":"01a2cb2f-80a4-71b1-ac8e-0bec40c005a1","source":"/order","type":"order.created","subject":"01a2cb2f-809b-7cc7-bade-27052c545f3e","data":{"items":[],"amount":"207.00","userId":"ada","currency":"EUR","discount":"0.00","description":"test","paymentMode":"auto","voucherCode":null},"actor":"ada","traceparent":"00-eea9f128fd2bf9d3a09238778bb91ab4-99b2727dacdd2e1a-01"}', 1),
	(16, '01a2cb2f-80e4-742a-9c75-8e4daad7beb7', '/payment', 'payment.requested', '01a2cb2f-809b-7cc7-bade-27052c545f3e', '2026-12-31 08:20:17.763+00', '2026-12-31 08:20:17.871389+00', '{"time":"2026-12-31T08:20:17.763Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/payment.requested/v1","correlationid":"01a2cb2f-80a4-7407-b95e-fc9c0c55b6c9","sequence":"0000000001","specversion":"1.0","id":"01a2cb2f-80e4-742a-9c75-8e4daad7beb7","source":"/payment","type":"payment.requested","subject":"01a2cb2f-809b-7cc7-bade-27052c545f3e","data":{"amount":"207.00","userId":"ada","currency":"EUR","expiresAt":null,"paymentMode":"auto"},"causationid":"01a2cb2f-80a4-71b1-ac8e-0bec40c005a1","actor":"payment","traceparent":"00-eea9f128fd2bf9d3a09238778bb91ab4-99b2727dacdd2e1a-01"}', 1),
	(17, '01a2cb2f-80e4-75ec-942e-388d86c37576', '/payment', 'payment.confirmed', '01a2cb2f-809b-7cc7-bade-27052c545f3e', '2026-12-31 08:20:17.763+00', '2026-12-31 08:20:17.871389+00', '{"time":"2026-12-31T08:20:17.763Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/payment.confirmed/v2","correlationid":"01a2cb2f-80a4-7407-b95e-fc9c0c55b6c9","sequence":"0000000002","specversion":"1.0","id":"01a2cb2f-80e4-75ec-942e-388d86c37576","source":"/payment","type":"payment.confirmed","subject":"01a2cb2f-809b-7cc7-bade-27052c545f3e","data":{"amount":"207.00","userId":"ada","currency":"EUR","decision":{"seed":null,"policy":"description","reason":"the description starts with \"test\""},"attemptId":null,"reference":null},"causationid":"01a2cb2f-80a4-71b1-ac8e-0bec40c005a1","actor":"payment","traceparent":"00-eea9f128fd2bf9d3a09238778bb91ab4-99b2727dacdd2e1a-01"}', 1),
	(18, '01a2cb2f-80f0-74ec-9c5a-f0e3f8788a79', '/order', 'order.created', '01a2cb2f-80c3-7a7c-9cd7-eee10cb74239', '2026-12-31 08:20:17.731+00', '2026-12-31 08:20:17.871389+00', '{"time":"2026-12-31T08:20:17.731Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/order.created/v2","correlationid":"01a2cb2f-80f0-71fb-a758-879a4b8c37b1","sequence":"0000000001","specversion":"1.0","id":"01a2cb2f-80f0-74ec-9c5a-f0e3f8788a79","source":"/order","type":"order.created","subject":"01a2cb2f-80c3-7a7c-9cd7-eee10cb74239","data":{"items":[],"amount":"207.00","userId":"ada","currency":"EUR","discount":"0.00","description":"test","paymentMode":"manual","voucherCode":null},"actor":"ada","traceparent":"00-14dd5cb41af06ad1aa62655c483a2c3a-21d24a84e8bb1fc9-01"}', 1),
	(19, '01a2cb2f-8139-7476-9f1f-338277ab662c', '/order', 'order.created', '01a2cb2f-811f-767c-a6fb-158af1d65b5a', '2026-12-31 08:20:17.823+00', '2026-12-31 08:20:17.975538+00', '{"time":"2026-12-31T08:20:17.823Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/order.created/v2","correlationid":"01a2cb2f-8139-762a-8462-cfc9690be704","sequence":"0000000001","specversion":"1.0","id":"01a2cb2f-8139-7476-9f1f-338277ab662c","source":"/order","type":"order.created","subject":"01a2cb2f-811f-767c-a6fb-158af1d65b5a","data":{"items":[],"amount":"209.00","userId":"ada","currency":"EUR","discount":"0.00","description":"test","paymentMode":"auto","voucherCode":null},"actor":"ada","traceparent":"00-1019612cb872554b1ef0ac1b83417aca-834b34b02a39aa6f-01"}', 1),
	(20, '01a2cb2f-81a6-781e-9449-09a00e68df77', '/payment', 'payment.requested', '01a2cb2f-80c3-7a7c-9cd7-eee10cb74239', '2026-12-31 08:20:17.958+00', '2026-12-31 08:20:18.046847+00', '{"time":"2026-12-31T08:20:17.958Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/payment.requested/v1","correlationid":"01a2cb2f-80f0-71fb-a758-879a4b8c37b1","sequence":"0000000001","specversion":"1.0","id":"01a2cb2f-81a6-781e-9449-09a00e68df77","source":"/payment","type":"payment.requested","subject":"01a2cb2f-80c3-7a7c-9cd7-eee10cb74239","data":{"amount":"207.00","userId":"ada","currency":"EUR","expiresAt":"2027-01-01T08:20:17.958Z","paymentMode":"manual"},"causationid":"01a2cb2f-80f0-74ec-9c5a-f0e3f8788a79","actor":"payment","traceparent":"00-14dd5cb41af06ad1aa62655c483a2c3a-21d24a84e8bb1fc9-01"}', 1),
	(21, '01a2cb2f-81e8-7343-bf85-86d4a1fffb84', '/order', 'order.confirmed', '01a2cb2f-809b-7cc7-bade-27052c545f3e', '2026-12-31 08:20:18.024+00', '2026-12-31 08:20:18.145153+00', '{"time":"2026-12-31T08:20:18.024Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/order.confirmed/v1","correlationid":"01a2cb2f-80a4-7407-b95e-fc9c0c55b6c9","sequence":"0000000002","specversion":"1.0","id":"01a2cb2f-81e8-7343-bf85-86d4a1fffb84","source":"/order","type":"order.confirmed","subject":"01a2cb2f-809b-7cc7-bade-27052c545f3e","data":{"amount":"207.00","userId":"ada","currency":"EUR"},"causationid":"01a2cb2f-80e4-75ec-942e-388d86c37576","actor":"order","traceparent":"00-eea9f128fd2bf9d3a09238778bb91ab4-99b2727dacdd2e1a-01"}', 1),
	(22, '01a2cb2f-82c5-7af3-91a4-77379040f906', '/order', 'order.sent', '01a2cb2f-809b-7cc7-bade-27052c545f3e', '2026-12-31 08:20:18.188+00', '2026-12-31 08:20:18.322643+00', '{"time":"2026-12-31T08:20:18.188Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/order.sent/v1","correlationid":"01a2cb2f-80a4-7407-b95e-fc9c0c55b6c9","sequence":"0000000003","specversion":"1.0","id":"01a2cb2f-82c5-7af3-91a4-77379040f906","source":"/order","type":"order.sent","subject":"01a2cb2f-809b-7cc7-bade-27052c545f3e","data":{"amount":"207.00","userId":"ada","currency":"EUR","discount":"0.00"},"causationid":"01a2cb2f-81e8-7343-bf85-86d4a1fffb84","actor":"order","traceparent":"00-eea9f128fd2bf9d3a09238778bb91ab4-99b2727dacdd2e1a-01"}', 1),
	(23, '01a2cb2f-831d-7e07-ba53-c508d98661ed', '/voucher', 'voucher.issued', '01a2cb2f-809b-7cc7-bade-27052c545f3e', '2026-12-31 08:20:18.324+00', '2026-12-31 08:20:18.506736+00', '{"time":"2026-12-31T08:20:18.324Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/voucher.issued/v2","correlationid":"01a2cb2f-80a4-7407-b95e-fc9c0c55b6c9","sequence":"0000000001","specversion":"1.0","id":"01a2cb2f-831d-7e07-ba53-c508d98661ed","source":"/voucher","type":"voucher.issued","subject":"01a2cb2f-809b-7cc7-bade-27052c545f3e","data":{"code":"EY8C-M8CD-3H9M","amount":"5.00","locked":true,"userId":"ada","currency":"EUR","expiresAt":"2027-03-31T08:20:18.324Z"},"causationid":"01a2cb2f-82c5-7af3-91a4-77379040f906","actor":"voucher","traceparent":"00-eea9f128fd2bf9d3a09238778bb91ab4-99b2727dacdd2e1a-01"}', 1),
	(24, '01a2cb2f-83eb-7a3b-83fb-43257ad6b0b6', '/order', 'order.created', '01a2cb2f-83e7-70e8-88c0-e5436c27123f', '2026-12-31 08:20:18.535+00', '2026-12-31 08:20:18.618418+00', '{"time":"2026-12-31T08:20:18.535Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/order.created/v2","correlationid":"01a2cb2f-83eb-75f7-9764-8483865ce0d3","sequence":"0000000001","specversion":"1.0","id":"01a2cb2f-83eb-7a3b-83fb-43257ad6b0b6","source":"/order","type":"order.created","subject":"01a2cb2f-83e7-70e8-88c0-e5436c27123f","data":{"items":[],"amount":"208.00","userId":"ada","currency":"EUR","discount":"0.00","description":"test","paymentMode":"auto","voucherCode":null},"actor":"ada","traceparent":"00-539099854b5c833e373354ae248dd7cd-648a16ba225ff123-01"}', 1);
INSERT INTO public.migrations VALUES
	(1, 1764000000020, 'ServiceTables1764000000020'),
	(2, 1764000400000, 'Archive1764000400000'),
	(3, 1764000400001, 'Replays1764000400001'),
	(4, 1764000400002, 'Receipts1764000400002'),
	(5, 1764000400003, 'AppendedEvents1764000400003');

SELECT pg_catalog.setval('eventing.dead_letters_id_seq', 1, false);
SELECT pg_catalog.setval('eventing.event_log_position_seq', 1, false);
SELECT pg_catalog.setval('public.archive_position_seq', 24, true);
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
CREATE INDEX answers_answered_at ON eventing.answers USING brin (answered_at) WITH (autosummarize='on');
CREATE INDEX dead_letters_parked_at ON eventing.dead_letters USING btree (parked_at, letter_id);
CREATE INDEX event_log_appended_at ON eventing.event_log USING brin (appended_at) WITH (autosummarize='on');
CREATE INDEX event_log_expiring ON eventing.event_log USING btree (appended_at) WHERE (stream IS NULL);
CREATE INDEX event_log_transaction ON eventing.event_log USING btree (transaction_id, "position");
CREATE INDEX inbox_handled_at ON eventing.inbox USING btree (handled_at);
CREATE INDEX operations_at ON eventing.operations USING btree (at, id);
CREATE INDEX operations_event_id ON eventing.operations USING btree (event_id);
CREATE INDEX timers_due ON eventing.timers USING btree (due);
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
    failed integer DEFAULT 0 NOT NULL
);
CREATE TABLE eventing.operations (
    id uuid NOT NULL,
    at timestamp with time zone NOT NULL,
    actor text NOT NULL,
    action text NOT NULL,
    letter_id text NOT NULL,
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
	('8113ad59-a91a-4bb6-a14d-8a8fb5cf1a2d432c2683-41f7-4c57-88db-afd9502668b1');







INSERT INTO eventing.schema_versions VALUES
	(1, '2026-12-31 08:20:14.74572+00');


INSERT INTO public.migrations VALUES
	(1, 1764000000020, 'ServiceTables1764000000020'),
	(2, 1764000300000, 'Sessions1764000300000');



SELECT pg_catalog.setval('eventing.dead_letters_id_seq', 1, false);
SELECT pg_catalog.setval('eventing.event_log_position_seq', 1, false);
SELECT pg_catalog.setval('public.migrations_id_seq', 2, true);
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
CREATE INDEX answers_answered_at ON eventing.answers USING brin (answered_at) WITH (autosummarize='on');
CREATE INDEX dead_letters_parked_at ON eventing.dead_letters USING btree (parked_at, letter_id);
CREATE INDEX event_log_appended_at ON eventing.event_log USING brin (appended_at) WITH (autosummarize='on');
CREATE INDEX event_log_expiring ON eventing.event_log USING btree (appended_at) WHERE (stream IS NULL);
CREATE INDEX event_log_transaction ON eventing.event_log USING btree (transaction_id, "position");
CREATE INDEX inbox_handled_at ON eventing.inbox USING btree (handled_at);
CREATE INDEX operations_at ON eventing.operations USING btree (at, id);
CREATE INDEX operations_event_id ON eventing.operations USING btree (event_id);
CREATE INDEX timers_due ON eventing.timers USING btree (due);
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
    failed integer DEFAULT 0 NOT NULL
);
CREATE TABLE eventing.operations (
    id uuid NOT NULL,
    at timestamp with time zone NOT NULL,
    actor text NOT NULL,
    action text NOT NULL,
    letter_id text NOT NULL,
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
	('GwLXsiE7D9DiSB8qQPa0rM-w98h8AxC5ZgAQdwI4bCU', 'VZ1zyjpcNKKxU41-_WX_tNuxBvP28tETr8JAgj_4Ylc', 201, '{"ETag": "\"1\"", "Location": "/api/orders/01a2cb2f-8941-7df7-9929-db8c9af802c4", "Content-Type": "application/json; charset=utf-8"}', '{"id":"01a2cb2f-8941-7df7-9929-db8c9af802c4","userId":"ada","amount":"210.00","currency":"EUR","description":"test","items":[],"status":"created","cancelReason":null,"paymentMode":"auto","voucherCode":null,"discount":"0.00","createdAt":"2026-12-31T08:20:19.905Z","updatedAt":"2026-12-31T08:20:19.905Z","version":1}', '2026-12-31 08:20:19.941648+00');
INSERT INTO eventing.answers_secret VALUES
	('ef6a4559-bb4f-4c27-a411-0a6f4b6116fdfe72dce3-4851-4086-90a8-54de2c0cbb92');

INSERT INTO eventing.event_log OVERRIDING SYSTEM VALUE VALUES
	(1, '1801', 'order', 'order-01a2cb2f-77e7-76ef-b50e-f982a4421299', 1, '01a2cb2f-7800-7e69-a1e5-cf0c9650166a', 'order.created', 2, '01a2cb2f-77e7-76ef-b50e-f982a4421299', '2026-12-31 08:20:15.462+00', '{"items": [{"name": "mug", "price": "69.00", "quantity": 3}], "amount": "207.00", "userId": "ada", "currency": "EUR", "discount": "0.00", "description": "test", "paymentMode": "auto", "voucherCode": null}', '{"actor": "ada", "source": "/order", "traceparent": "00-25eeac6dfbbc25b81035f31c9c80e1b0-95ecea88c5e82dc5-01", "correlationid": "01a2cb2f-7800-7cf6-af6b-e0388dc98f9d"}', false, '2026-12-31 08:20:15.503382+00'),
	(2, '1802', 'order', 'order-01a2cb2f-7850-71ba-9667-f802eea36618', 1, '01a2cb2f-789e-72c6-b229-3466109ff43e', 'order.created', 2, '01a2cb2f-7850-71ba-9667-f802eea36618', '2026-12-31 08:20:15.568+00', '{"items": [], "amount": "207.00", "userId": "ada", "currency": "EUR", "discount": "0.00", "description": "test", "paymentMode": "auto", "voucherCode": null}', '{"actor": "ada", "source": "/order", "traceparent": "00-aa25448fc58a674353c1d796cbd1ee99-9f8abe48abef1715-01", "correlationid": "01a2cb2f-789e-71bf-895a-d3d5a22041f3"}', false, '2026-12-31 08:20:15.649365+00'),
	(5, '1811', 'order', 'order-01a2cb2f-77e7-76ef-b50e-f982a4421299', 2, '01a2cb2f-7960-7241-9069-6091fca03c8a', 'order.confirmed', 1, '01a2cb2f-77e7-76ef-b50e-f982a4421299', '2026-12-31 08:20:15.84+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR"}', '{"actor": "order", "source": "/order", "causationid": "01a2cb2f-78c4-7ffa-98be-c4e5bed4a0bb", "traceparent": "00-25eeac6dfbbc25b81035f31c9c80e1b0-95ecea88c5e82dc5-01", "correlationid": "01a2cb2f-7800-7cf6-af6b-e0388dc98f9d"}', false, '2026-12-31 08:20:15.842464+00'),
	(3, '1811', 'order', 'timeline-01a2cb2f-77e7-76ef-b50e-f982a4421299', NULL, '01a2cb2f-78c4-765f-8f26-c833e9df1a9c', 'payment.requested', 1, '01a2cb2f-77e7-76ef-b50e-f982a4421299', '2026-12-31 08:20:15.683+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "expiresAt": null, "paymentMode": "auto"}', '{"actor": "payment", "source": "/payment", "sequence": "0000000001", "causationid": "01a2cb2f-7800-7e69-a1e5-cf0c9650166a", "traceparent": "00-25eeac6dfbbc25b81035f31c9c80e1b0-95ecea88c5e82dc5-01", "correlationid": "01a2cb2f-7800-7cf6-af6b-e0388dc98f9d"}', true, '2026-12-31 08:20:15.842464+00'),
	(4, '1811', 'order', 'timeline-01a2cb2f-77e7-76ef-b50e-f982a4421299', NULL, '01a2cb2f-78c4-7ffa-98be-c4e5bed4a0bb', 'payment.confirmed', 2, '01a2cb2f-77e7-76ef-b50e-f982a4421299', '2026-12-31 08:20:15.683+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "decision": {"seed": null, "policy": "description", "reason": "the description starts with \"test\""}, "attemptId": null, "reference": null}', '{"actor": "payment", "source": "/payment", "sequence": "0000000002", "causationid": "01a2cb2f-7800-7e69-a1e5-cf0c9650166a", "traceparent": "00-25eeac6dfbbc25b81035f31c9c80e1b0-95ecea88c5e82dc5-01", "correlationid": "01a2cb2f-7800-7cf6-af6b-e0388dc98f9d"}', true, '2026-12-31 08:20:15.842464+00'),
	(8, '1820', 'order', 'order-01a2cb2f-7850-71ba-9667-f802eea36618', 2, '01a2cb2f-7a42-7c7c-b63a-7dcda7533dc1', 'order.confirmed', 1, '01a2cb2f-7850-71ba-9667-f802eea36618', '2026-12-31 08:20:16.066+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR"}', '{"actor": "order", "source": "/order", "causationid": "01a2cb2f-7954-7277-a2e7-51e13320f245", "traceparent": "00-aa25448fc58a674353c1d796cbd1ee99-9f8abe48abef1715-01", "correlationid": "01a2cb2f-789e-71bf-895a-d3d5a22041f3"}', false, '2026-12-31 08:20:16.067025+00'),
	(6, '1820', 'order', 'timeline-01a2cb2f-7850-71ba-9667-f802eea36618', NULL, '01a2cb2f-7953-734e-bc27-8ce4dad94a97', 'payment.requested', 1, '01a2cb2f-7850-71ba-9667-f802eea36618', '2026-12-31 08:20:15.827+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "expiresAt": null, "paymentMode": "auto"}', '{"actor": "payment", "source": "/payment", "sequence": "0000000001", "causationid": "01a2cb2f-789e-72c6-b229-3466109ff43e", "traceparent": "00-aa25448fc58a674353c1d796cbd1ee99-9f8abe48abef1715-01", "correlationid": "01a2cb2f-789e-71bf-895a-d3d5a22041f3"}', true, '2026-12-31 08:20:16.067025+00'),
	(7, '1820', 'order', 'timeline-01a2cb2f-7850-71ba-9667-f802eea36618', NULL, '01a2cb2f-7954-7277-a2e7-51e13320f245', 'payment.confirmed', 2, '01a2cb2f-7850-71ba-9667-f802eea36618', '2026-12-31 08:20:15.827+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "decision": {"seed": null, "policy": "description", "reason": "the description starts with \"test\""}, "attemptId": null, "reference": null}', '{"actor": "payment", "source": "/payment", "sequence": "0000000002", "causationid": "01a2cb2f-789e-72c6-b229-3466109ff43e", "traceparent": "00-aa25448fc58a674353c1d796cbd1ee99-9f8abe48abef1715-01", "correlationid": "01a2cb2f-789e-71bf-895a-d3d5a22041f3"}', true, '2026-12-31 08:20:16.067025+00'),
	(9, '1823', 'order', 'order-01a2cb2f-77e7-76ef-b50e-f982a4421299', 3, '01a2cb2f-7a86-79e9-90d9-0a08e3fd81ef', 'order.sent', 1, '01a2cb2f-77e7-76ef-b50e-f982a4421299', '2026-12-31 08:20:16.034+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "discount": "0.00"}', '{"actor": "order", "source": "/order", "causationid": "01a2cb2f-7960-7241-9069-6091fca03c8a", "traceparent": "00-25eeac6dfbbc25b81035f31c9c80e1b0-95ecea88c5e82dc5-01", "correlationid": "01a2cb2f-7800-7cf6-af6b-e0388dc98f9d"}', false, '2026-12-31 08:20:16.139098+00'),
	(10, '1831', 'order', 'order-01a2cb2f-7850-71ba-9667-f802eea36618', 3, '01a2cb2f-7afd-73cf-8a31-9fa73610168a', 'order.sent', 1, '01a2cb2f-7850-71ba-9667-f802eea36618', '2026-12-31 08:20:16.243+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "discount": "0.00"}', '{"actor": "order", "source": "/order", "causationid": "01a2cb2f-7a42-7c7c-b63a-7dcda7533dc1", "traceparent": "00-aa25448fc58a674353c1d796cbd1ee99-9f8abe48abef1715-01", "correlationid": "01a2cb2f-789e-71bf-895a-d3d5a22041f3"}', false, '2026-12-31 08:20:16.254863+00'),
	(11, '1835', 'order', 'timeline-01a2cb2f-77e7-76ef-b50e-f982a4421299', NULL, '01a2cb2f-7af4-720d-b61d-1578df2e9072', 'voucher.issued', 2, '01a2cb2f-77e7-76ef-b50e-f982a4421299', '2026-12-31 08:20:16.241+00', '{"code": "3Y25-S6AE-6DZ9", "amount": "5.00", "locked": true, "userId": "ada", "currency": "EUR", "expiresAt": "2027-03-31T08:20:16.241Z"}', '{"actor": "voucher", "source": "/voucher", "sequence": "0000000001", "causationid": "01a2cb2f-7a86-79e9-90d9-0a08e3fd81ef", "traceparent": "00-25eeac6dfbbc25b81035f31c9c80e1b0-95ecea88c5e82dc5-01", "correlationid": "01a2cb2f-7800-7cf6-af6b-e0388dc98f9d"}', true, '2026-12-31 08:20:16.345582+00'),
	(12, '1841', 'order', 'timeline-01a2cb2f-7850-71ba-9667-f802eea36618', NULL, '01a2cb2f-7b58-782b-a972-c7c1e299a524', 'voucher.issued', 2, '01a2cb2f-7850-71ba-9667-f802eea36618', '2026-12-31 08:20:16.328+00', '{"code": "8AXT-CPG2-D87A", "amount": "5.00", "locked": true, "userId": "ada", "currency": "EUR", "expiresAt": "2027-03-31T08:20:16.328Z"}', '{"actor": "voucher", "source": "/voucher", "sequence": "0000000001", "causationid": "01a2cb2f-7afd-73cf-8a31-9fa73610168a", "traceparent": "00-aa25448fc58a674353c1d796cbd1ee99-9f8abe48abef1715-01", "correlationid": "01a2cb2f-789e-71bf-895a-d3d5a22041f3"}', true, '2026-12-31 08:20:16.40822+00'),
	(13, '1845', 'order', 'order-01a2cb2f-77e7-76ef-b50e-f982a4421299', 4, '01a2cb2f-7f5d-7ed1-867e-d425394b0edd', 'order.delivered', 1, '01a2cb2f-77e7-76ef-b50e-f982a4421299', '2026-12-31 08:20:17.37+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR"}', '{"actor": "order", "source": "/order", "causationid": "01a2cb2f-7a86-79e9-90d9-0a08e3fd81ef", "traceparent": "00-25eeac6dfbbc25b81035f31c9c80e1b0-95ecea88c5e82dc5-01", "correlationid": "01a2cb2f-7800-7cf6-af6b-e0388dc98f9d"}', false, '2026-12-31 08:20:17.375163+00'),
	(14, '1845', 'order', 'order-01a2cb2f-7850-71ba-9667-f802eea36618', 4, '01a2cb2f-7f5d-71da-823a-3e56dda4b9bc', 'order.delivered', 1, '01a2cb2f-7850-71ba-9667-f802eea36618', '2026-12-31 08:20:17.37+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR"}', '{"actor": "order", "source": "/order", "causationid": "01a2cb2f-7afd-73cf-8a31-9fa73610168a", "traceparent": "00-aa25448fc58a674353c1d796cbd1ee99-9f8abe48abef1715-01", "correlationid": "01a2cb2f-789e-71bf-895a-d3d5a22041f3"}', false, '2026-12-31 08:20:17.375163+00'),
	(15, '1852', 'order', 'order-01a2cb2f-809b-7cc7-bade-27052c545f3e', 1, '01a2cb2f-80a4-71b1-ac8e-0bec40c005a1', 'order.created', 2, '01a2cb2f-809b-7cc7-bade-27052c545f3e', '2026-12-31 08:20:17.691+00', '{"items": [], "amount": "207.00", "userId": "ada", "currency": "EUR", "discount": "0.00", "description": "test", "paymentMode": "auto", "voucherCode": null}', '{"actor": "ada", "source": "/order", "traceparent": "00-eea9f128fd2bf9d3a09238778bb91ab4-99b2727dacdd2e1a-01", "correlationid": "01a2cb2f-80a4-7407-b95e-fc9c0c55b6c9"}', false, '2026-12-31 08:20:17.702855+00'),
	(16, '1856', 'order', 'order-01a2cb2f-80c3-7a7c-9cd7-eee10cb74239', 1, '01a2cb2f-80f0-74ec-9c5a-f0e3f8788a79', 'order.created', 2, '01a2cb2f-80c3-7a7c-9cd7-eee10cb74239', '2026-12-31 08:20:17.731+00', '{"items": [], "amount": "207.00", "userId": "ada", "currency": "EUR", "discount": "0.00", "description": "test", "paymentMode": "manual", "voucherCode": null}', '{"actor": "ada", "source": "/order", "traceparent": "00-14dd5cb41af06ad1aa62655c483a2c3a-21d24a84e8bb1fc9-01", "correlationid": "01a2cb2f-80f0-71fb-a758-879a4b8c37b1"}', false, '2026-12-31 08:20:17.78107+00'),
	(17, '1858', 'order', 'order-01a2cb2f-811f-767c-a6fb-158af1d65b5a', 1, '01a2cb2f-8139-7476-9f1f-338277ab662c', 'order.created', 2, '01a2cb2f-811f-767c-a6fb-158af1d65b5a', '2026-12-31 08:20:17.823+00', '{"items": [], "amount": "209.00", "userId": "ada", "currency": "EUR", "discount": "0.00", "description": "test", "paymentMode": "auto", "voucherCode": null}', '{"actor": "ada", "source": "/order", "traceparent": "00-1019612cb872554b1ef0ac1b83417aca-834b34b02a39aa6f-01", "correlationid": "01a2cb2f-8139-762a-8462-cfc9690be704"}', false, '2026-12-31 08:20:17.857378+00'),
	(20, '1865', 'order', 'order-01a2cb2f-809b-7cc7-bade-27052c545f3e', 2, '01a2cb2f-81e8-7343-bf85-86d4a1fffb84', 'order.confirmed', 1, '01a2cb2f-809b-7cc7-bade-27052c545f3e', '2026-12-31 08:20:18.024+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR"}', '{"actor": "order", "source": "/order", "causationid": "01a2cb2f-80e4-75ec-942e-388d86c37576", "traceparent": "00-eea9f128fd2bf9d3a09238778bb91ab4-99b2727dacdd2e1a-01", "correlationid": "01a2cb2f-80a4-7407-b95e-fc9c0c55b6c9"}', false, '2026-12-31 08:20:18.024947+00'),
	(18, '1865', 'order', 'timeline-01a2cb2f-809b-7cc7-bade-27052c545f3e', NULL, '01a2cb2f-80e4-742a-9c75-8e4daad7beb7', 'payment.requested', 1, '01a2cb2f-809b-7cc7-bade-27052c545f3e', '2026-12-31 08:20:17.763+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "expiresAt": null, "paymentMode": "auto"}', '{"actor": "payment", "source": "/payment", "sequence": "0000000001", "causationid": "01a2cb2f-80a4-71b1-ac8e-0bec40c005a1", "traceparent": "00-eea9f128fd2bf9d3a09238778bb91ab4-99b2727dacdd2e1a-01", "correlationid": "01a2cb2f-80a4-7407-b95e-fc9c0c55b6c9"}', true, '2026-12-31 08:20:18.024947+00'),
	(19, '1865', 'order', 'timeline-01a2cb2f-809b-7cc7-bade-27052c545f3e', NULL, '01a2cb2f-80e4-75ec-942e-388d86c37576', 'payment.confirmed', 2, '01a2cb2f-809b-7cc7-bade-27052c545f3e', '2026-12-31 08:20:17.763+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "decision": {"seed": null, "policy": "description", "reason": "the description starts with \"test\""}, "attemptId": null, "reference": null}', '{"actor": "payment", "source": "/payment", "sequence": "0000000002", "causationid": "01a2cb2f-80a4-71b1-ac8e-0bec40c005a1", "traceparent": "00-eea9f128fd2bf9d3a09238778bb91ab4-99b2727dacdd2e1a-01", "correlationid": "01a2cb2f-80a4-7407-b95e-fc9c0c55b6c9"}', true, '2026-12-31 08:20:18.024947+00'),
	(21, '1873', 'order', 'timeline-01a2cb2f-80c3-7a7c-9cd7-eee10cb74239', NULL, '01a2cb2f-81a6-781e-9449-09a00e68df77', 'payment.requested', 1, '01a2cb2f-80c3-7a7c-9cd7-eee10cb74239', '2026-12-31 08:20:17.958+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "expiresAt": "2027-01-01T08:20:17.958Z", "paymentMode": "manual"}', '{"actor": "payment", "source": "/payment", "sequence": "0000000001", "causationid": "01a2cb2f-80f0-74ec-9c5a-f0e3f8788a79", "traceparent": "00-14dd5cb41af06ad1aa62655c483a2c3a-21d24a84e8bb1fc9-01", "correlationid": "01a2cb2f-80f0-71fb-a758-879a4b8c37b1"}', true, '2026-12-31 08:20:18.225192+00'),
	(22, '1877', 'order', 'order-01a2cb2f-809b-7cc7-bade-27052c545f3e', 3, '01a2cb2f-82c5-7af3-91a4-77379040f906', 'order.sent', 1, '01a2cb2f-809b-7cc7-bade-27052c545f3e', '2026-12-31 08:20:18.188+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "discount": "0.00"}', '{"actor": "order", "source": "/order", "causationid": "01a2cb2f-81e8-7343-bf85-86d4a1fffb84", "traceparent": "00-eea9f128fd2bf9d3a09238778bb91ab4-99b2727dacdd2e1a-01", "correlationid": "01a2cb2f-80a4-7407-b95e-fc9c0c55b6c9"}', false, '2026-12-31 08:20:18.251812+00'),
	(23, '1883', 'order', 'timeline-01a2cb2f-809b-7cc7-bade-27052c545f3e', NULL, '01a2cb2f-831d-7e07-ba53-c508d98661ed', 'voucher.issued', 2, '01a2cb2f-809b-7cc7-bade-27052c545f3e', '2026-12-31 08:20:18.324+00', '{"code": "EY8C-M8CD-3H9M", "amount": "5.00", "locked": true, "userId": "ada", "currency": "EUR", "expiresAt": "2027-03-31T08:20:18.324Z"}', '{"actor": "voucher", "source": "/voucher", "sequence": "0000000001", "causationid": "01a2cb2f-82c5-7af3-91a4-77379040f906", "traceparent": "00-eea9f128fd2bf9d3a09238778bb91ab4-99b2727dacdd2e1a-01", "correlationid": "01a2cb2f-80a4-7407-b95e-fc9c0c55b6c9"}', true, '2026-12-31 08:20:18.516489+00'),
	(24, '1885', 'order', 'order-01a2cb2f-83e7-70e8-88c0-e5436c27123f', 1, '01a2cb2f-83eb-7a3b-83fb-43257ad6b0b6', 'order.created', 2, '01a2cb2f-83e7-70e8-88c0-e5436c27123f', '2026-12-31 08:20:18.535+00', '{"items": [], "amount": "208.00", "userId": "ada", "currency": "EUR", "discount": "0.00", "description": "test", "paymentMode": "auto", "voucherCode": null}', '{"actor": "ada", "source": "/order", "traceparent": "00-539099854b5c833e373354ae248dd7cd-648a16ba225ff123-01", "correlationid": "01a2cb2f-83eb-75f7-9764-8483865ce0d3"}', false, '2026-12-31 08:20:18.540714+00'),
	(25, '1897', 'order', 'order-01a2cb2f-8941-7df7-9929-db8c9af802c4', 1, '01a2cb2f-8961-70e8-b9de-e05e494d6532', 'order.created', 2, '01a2cb2f-8941-7df7-9929-db8c9af802c4', '2026-12-31 08:20:19.905+00', '{"items": [], "amount": "210.00", "userId": "ada", "currency": "EUR", "discount": "0.00", "description": "test", "paymentMode": "auto", "voucherCode": null}', '{"actor": "ada", "source": "/order", "traceparent": "00-1d0d6be96137eb14bcc9031ab127b181-5e9b7ac2a217fa42-01", "correlationid": "01a2cb2f-8961-725e-876b-62503c3c2583"}', false, '2026-12-31 08:20:19.941648+00');
INSERT INTO eventing.inbox VALUES
	('/payment', '01a2cb2f-78c4-765f-8f26-c833e9df1a9c', 'order', '2026-12-31 08:20:15.842464+00', '2026-12-31 08:20:15.683+00', 1),
	('/payment', '01a2cb2f-78c4-7ffa-98be-c4e5bed4a0bb', 'order', '2026-12-31 08:20:15.842464+00', '2026-12-31 08:20:15.683+00', 1),
	('/payment', '01a2cb2f-7953-734e-bc27-8ce4dad94a97', 'order', '2026-12-31 08:20:16.067025+00', '2026-12-31 08:20:15.827+00', 1),
	('/payment', '01a2cb2f-7954-7277-a2e7-51e13320f245', 'order', '2026-12-31 08:20:16.067025+00', '2026-12-31 08:20:15.827+00', 1),
	('/timers', '01a2cb2f-7960-7baf-baab-e7c6fa1d3ade', 'order', '2026-12-31 08:20:16.139098+00', '2026-12-31 08:20:15.84+00', 1),
	('/timers', '01a2cb2f-7a42-7f81-8609-600585a96413', 'order', '2026-12-31 08:20:16.254863+00', '2026-12-31 08:20:16.066+00', 1),
	('/voucher', '01a2cb2f-7af4-720d-b61d-1578df2e9072', 'order', '2026-12-31 08:20:16.345582+00', '2026-12-31 08:20:16.241+00', 1),
	('/voucher', '01a2cb2f-7b58-782b-a972-c7c1e299a524', 'order', '2026-12-31 08:20:16.40822+00', '2026-12-31 08:20:16.328+00', 1),
	('/timers', '01a2cb2f-7a87-780f-a858-2e5a64da925c', 'order', '2026-12-31 08:20:17.375163+00', '2026-12-31 08:20:16.034+00', 1),
	('/timers', '01a2cb2f-7afd-7014-939f-9d879972cc32', 'order', '2026-12-31 08:20:17.375163+00', '2026-12-31 08:20:16.243+00', 1),
	('/payment', '01a2cb2f-80e4-742a-9c75-8e4daad7beb7', 'order', '2026-12-31 08:20:18.024947+00', '2026-12-31 08:20:17.763+00', 1),
	('/payment', '01a2cb2f-80e4-75ec-942e-388d86c37576', 'order', '2026-12-31 08:20:18.024947+00', '2026-12-31 08:20:17.763+00', 1),
	('/payment', '01a2cb2f-81a6-781e-9449-09a00e68df77', 'order', '2026-12-31 08:20:18.225192+00', '2026-12-31 08:20:17.958+00', 1),
	('/timers', '01a2cb2f-81e8-745a-a9e6-68fe687b2229', 'order', '2026-12-31 08:20:18.251812+00', '2026-12-31 08:20:18.024+00', 1),
	('/voucher', '01a2cb2f-831d-7e07-ba53-c508d98661ed', 'order', '2026-12-31 08:20:18.516489+00', '2026-12-31 08:20:18.324+00', 1);
INSERT INTO eventing.lag_samples VALUES
	('2026-12-31 08:20:00+00', 0, 0, 0, 0),
	('2026-12-31 08:20:15+00', 0, 0, 0, 0);


INSERT INTO eventing.relays VALUES
	('order', '1884:1884:', '1884:1884:', 0, 'b41c230a-ac0a-494c-8867-db67a8055486 pid:[4026531836] 13666 ea21da8b-7fd8-4e05-b2d7-f6e7a5135f2e', '2026-12-31 08:20:23.582611+00');
INSERT INTO eventing.schema_versions VALUES
	(1, '2026-12-31 08:20:13.263287+00');
INSERT INTO eventing.timers VALUES
	('delivery-01a2cb2f-809b-7cc7-bade-27052c545f3e', 'order', '01a2cb2f-82c5-7edc-80a3-0f67276e59c5', '2026-12-31 09:20:18.188+00', 'order.delivery-due', '01a2cb2f-809b-7cc7-bade-27052c545f3e', NULL, '{"causationid": "01a2cb2f-82c5-7af3-91a4-77379040f906", "traceparent": "00-eea9f128fd2bf9d3a09238778bb91ab4-99b2727dacdd2e1a-01", "correlationid": "01a2cb2f-80a4-7407-b95e-fc9c0c55b6c9"}', NULL, 0, NULL);

INSERT INTO public.migrations VALUES
	(1, 1764000000020, 'ServiceTables1764000000020'),
	(2, 1764000100000, 'Orders1764000100000'),
	(3, 1764000100001, 'OrdersOfEveryone1764000100001');
INSERT INTO public.orders VALUES
	('01a2cb2f-77e7-76ef-b50e-f982a4421299', 'ada', 207.00, 'EUR', 'test', '[{"name": "mug", "price": "69.00", "quantity": 3}]', 'delivered', NULL, 'auto', NULL, 0.00, '2026-12-31 08:20:15.462+00', '2026-12-31 08:20:17.37+00', 4),
	('01a2cb2f-7850-71ba-9667-f802eea36618', 'ada', 207.00, 'EUR', 'test', '[]', 'delivered', NULL, 'auto', NULL, 0.00, '2026-12-31 08:20:15.568+00', '2026-12-31 08:20:17.37+00', 4),
	('01a2cb2f-80c3-7a7c-9cd7-eee10cb74239', 'ada', 207.00, 'EUR', 'test', '[]', 'created', NULL, 'manual', NULL, 0.00, '2026-12-31 08:20:17.731+00', '2026-12-31 08:20:17.731+00', 1),
	('01a2cb2f-811f-767c-a6fb-158af1d65b5a', 'ada', 209.00, 'EUR', 'test', '[]', 'created', NULL, 'auto', NULL, 0.00, '2026-12-31 08:20:17.823+00', '2026-12-31 08:20:17.823+00', 1),
	('01a2cb2f-809b-7cc7-bade-27052c545f3e', 'ada', 207.00, 'EUR', 'test', '[]', 'sent', NULL, 'auto', NULL, 0.00, '2026-12-31 08:20:17.691+00', '2026-12-31 08:20:18.188+00', 3),
	('01a2cb2f-83e7-70e8-88c0-e5436c27123f', 'ada', 208.00, 'EUR', 'test', '[]', 'created', NULL, 'auto', NULL, 0.00, '2026-12-31 08:20:18.535+00', '2026-12-31 08:20:18.535+00', 1),
	('01a2cb2f-8941-7df7-9929-db8c9af802c4', 'ada', 210.00, 'EUR', 'test', '[]', 'created', NULL, 'auto', NULL, 0.00, '2026-12-31 08:20:19.905+00', '2026-12-31 08:20:19.905+00', 1);
SELECT pg_catalog.setval('eventing.dead_letters_id_seq', 1, false);
SELECT pg_catalog.setval('eventing.event_log_position_seq', 25, true);
SELECT pg_catalog.setval('public.migrations_id_seq', 3, true);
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
ALTER TABLE ONLY eventing.timers
    ADD CONSTRAINT timers_key PRIMARY KEY (key, service);
ALTER TABLE ONLY eventing.tries
    ADD CONSTRAINT tries_body PRIMARY KEY (body_hash, service);
ALTER TABLE ONLY public.migrations
    ADD CONSTRAINT "PK_8c82d7f526340ab734260ea46be" PRIMARY KEY (id);
ALTER TABLE ONLY public.orders
    ADD CONSTRAINT orders_pkey PRIMARY KEY (id);
CREATE INDEX answers_answered_at ON eventing.answers USING brin (answered_at) WITH (autosummarize='on');
CREATE INDEX dead_letters_parked_at ON eventing.dead_letters USING btree (parked_at, letter_id);
CREATE INDEX event_log_appended_at ON eventing.event_log USING brin (appended_at) WITH (autosummarize='on');
CREATE INDEX event_log_expiring ON eventing.event_log USING btree (appended_at) WHERE (stream IS NULL);
CREATE INDEX event_log_transaction ON eventing.event_log USING btree (transaction_id, "position");
CREATE INDEX inbox_handled_at ON eventing.inbox USING btree (handled_at);
CREATE INDEX operations_at ON eventing.operations USING btree (at, id);
CREATE INDEX operations_event_id ON eventing.operations USING btree (event_id);
CREATE INDEX timers_due ON eventing.timers USING btree (due);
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
    failed integer DEFAULT 0 NOT NULL
);
CREATE TABLE eventing.operations (
    id uuid NOT NULL,
    at timestamp with time zone NOT NULL,
    actor text NOT NULL,
    action text NOT NULL,
    letter_id text NOT NULL,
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
	('1f57873d-980e-4f7b-9137-8a7098c689610a507302-f08c-494b-b647-ca50c4800dd6');
INSERT INTO eventing.dead_letters OVERRIDING SYSTEM VALUE VALUES
	(1, 'd6bc0de3-6cdf-4009-ae56-eb6f83172362', 'payment', '{"specversion":"1.0","id":"01a2cb2f-8139-7476-9f1f-338277ab662c","source":"/order","type":"order.created","subject":"01a2cb2f-811f-767c-a6fb-158af1d65b5a","time":"2026-12-31T08:20:17.823Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/order.created/v2","data":{"items":[],"amount":"209.00","userId":"ada","currency":"EUR","discount":"0.00","description":"test","paymentMode":"auto","voucherCode":null},"correlationid":"01a2cb2f-8139-762a-8462-cfc9690be704","sequence":"0000000001","actor":"ada","traceparent":"00-1019612cb872554b1ef0ac1b83417aca-834b34b02a39aa6f-01"}', 'order.created', '01a2cb2f-811f-767c-a6fb-158af1d65b5a', '01a2cb2f-8139-7476-9f1f-338277ab662c', 'rejected', 'DomainError: text with characters that cannot be stored', 'DomainError: text with characters that cannot be stored
    at translateError (file:///.artifacts/release-nfTLH6/packages/eventing/dist/src/event-sourcing/errors.js:22:16)
    at Database.query (file:///.artifacts/release-nfTLH6/packages/eventing/dist/src/event-sourcing/database.js:59:19)
    at process.processTicksAndRejections (node:internal/process/task_queues:95:5)
    at async PostgresUnitOfWork.commit (file:///.artifacts/release-nfTLH6/packages/eventing/dist/src/event-sourcing/unit-of-work.js:173:9)
    at async PostgresUnitOfWork.run (file:///.artifacts/release-nfTLH6/packages/eventing/dist/src/event-sourcing/unit-of-work.js:48:17)
    at async PostgresUnitOfWork.once (file:///.artifacts/release-nfTLH6/packages/eventing/dist/src/event-sourcing/unit-of-work.js:69:17)
    at async whenStored (file:///.artifacts/release-nfTLH6/packages/eventing/dist/src/processor.js:138:20)
    at async tryEvent (file:///.artifacts/release-nfTLH6/packages/eventing/dist/src/processor.js:56:23)
    at async processBatch (file:///.artifacts/release-nfTLH6/packages/eventing/dist/src/processor.js:113:77)
    at async Object.process (file:///.artifacts/release-nfTLH6/packages/service-kit/dist/src/metrics/messages.js:15:21)
caused by error: character_not_in_repertoire
    at /node_modules/pg/lib/client.js:694:17
    at process.processTicksAndRejections (node:internal/process/task_queues:95:5)
    at async Database.query (file:///.artifacts/release-nfTLH6/packages/eventing/dist/src/event-sourcing/database.js:54:21)
    at async PostgresUnitOfWork.commit (file:///.artifacts/release-nfTLH6/packages/eventing/dist/src/event-sourcing/unit-of-work.js:173:9)
    at async PostgresUnitOfWork.run (file:///.artifacts/release-nfTLH6/packages/eventing/dist/src/event-sourcing/unit-of-work.js:48:17)
    at async PostgresUnitOfWork.once (file:///.artifacts/release-nfTLH6/packages/eventing/dist/src/event-sourcing/unit-of-work.js:69:17)
    at async whenStored (file:///.artifacts/release-nfTLH6/packages/eventing/dist/src/processor.js:138:20)
    at async tryEvent (file:///.artifacts/release-nfTLH6/packages/eventing/dist/src/processor.js:56:23)
    at async processBatch (file:///.artifacts/release-nfTLH6/packages/eventing/dist/src/processor.js:113:77)
    at async Object.process (file:///.artifacts/release-nfTLH6/packages/service-kit/dist/src/metrics/messages.js:15:21)', 1, '2026-12-31 08:20:18.162+00', '2026-12-31 08:20:18.164455+00');
INSERT INTO eventing.event_log OVERRIDING SYSTEM VALUE VALUES
	(1, '1805', 'payment', 'payment-01a2cb2f-77e7-76ef-b50e-f982a4421299', 1, '01a2cb2f-78c4-765f-8f26-c833e9df1a9c', 'payment.requested', 1, '01a2cb2f-77e7-76ef-b50e-f982a4421299', '2026-12-31 08:20:15.683+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "expiresAt": null, "paymentMode": "auto"}', '{"actor": "payment", "source": "/payment", "causationid": "01a2cb2f-7800-7e69-a1e5-cf0c9650166a", "traceparent": "00-25eeac6dfbbc25b81035f31c9c80e1b0-95ecea88c5e82dc5-01", "correlationid": "01a2cb2f-7800-7cf6-af6b-e0388dc98f9d"}', false, '2026-12-31 08:20:15.685236+00'),
	(2, '1805', 'payment', 'payment-01a2cb2f-77e7-76ef-b50e-f982a4421299', 2, '01a2cb2f-78c4-7ffa-98be-c4e5bed4a0bb', 'payment.confirmed', 2, '01a2cb2f-77e7-76ef-b50e-f982a4421299', '2026-12-31 08:20:15.683+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "decision": {"seed": null, "policy": "description", "reason": "the description starts with \"test\""}, "attemptId": null, "reference": null}', '{"actor": "payment", "source": "/payment", "causationid": "01a2cb2f-7800-7e69-a1e5-cf0c9650166a", "traceparent": "00-25eeac6dfbbc25b81035f31c9c80e1b0-95ecea88c5e82dc5-01", "correlationid": "01a2cb2f-7800-7cf6-af6b-e0388dc98f9d"}', false, '2026-12-31 08:20:15.685236+00'),
	(3, '1810', 'payment', 'payment-01a2cb2f-7850-71ba-9667-f802eea36618', 1, '01a2cb2f-7953-734e-bc27-8ce4dad94a97', 'payment.requested', 1, '01a2cb2f-7850-71ba-9667-f802eea36618', '2026-12-31 08:20:15.827+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "expiresAt": null, "paymentMode": "auto"}', '{"actor": "payment", "source": "/payment", "causationid": "01a2cb2f-789e-72c6-b229-3466109ff43e", "traceparent": "00-aa25448fc58a674353c1d796cbd1ee99-9f8abe48abef1715-01", "correlationid": "01a2cb2f-789e-71bf-895a-d3d5a22041f3"}', false, '2026-12-31 08:20:15.829156+00'),
	(4, '1810', 'payment', 'payment-01a2cb2f-7850-71ba-9667-f802eea36618', 2, '01a2cb2f-7954-7277-a2e7-51e13320f245', 'payment.confirmed', 2, '01a2cb2f-7850-71ba-9667-f802eea36618', '2026-12-31 08:20:15.827+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "decision": {"seed": null, "policy": "description", "reason": "the description starts with \"test\""}, "attemptId": null, "reference": null}', '{"actor": "payment", "source": "/payment", "causationid": "01a2cb2f-789e-72c6-b229-3466109ff43e", "traceparent": "00-aa25448fc58a674353c1d796cbd1ee99-9f8abe48abef1715-01", "correlationid": "01a2cb2f-789e-71bf-895a-d3d5a22041f3"}', false, '2026-12-31 08:20:15.829156+00'),
	(5, '1855', 'payment', 'payment-01a2cb2f-809b-7cc7-bade-27052c545f3e', 1, '01a2cb2f-80e4-742a-9c75-8e4daad7beb7', 'payment.requested', 1, '01a2cb2f-809b-7cc7-bade-27052c545f3e', '2026-12-31 08:20:17.763+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "expiresAt": null, "paymentMode": "auto"}', '{"actor": "payment", "source": "/payment", "causationid": "01a2cb2f-80a4-71b1-ac8e-0bec40c005a1", "traceparent": "00-eea9f128fd2bf9d3a09238778bb91ab4-99b2727dacdd2e1a-01", "correlationid": "01a2cb2f-80a4-7407-b95e-fc9c0c55b6c9"}', false, '2026-12-31 08:20:17.771338+00'),
	(6, '1855', 'payment', 'payment-01a2cb2f-809b-7cc7-bade-27052c545f3e', 2, '01a2cb2f-80e4-75ec-942e-388d86c37576', 'payment.confirmed', 2, '01a2cb2f-809b-7cc7-bade-27052c545f3e', '2026-12-31 08:20:17.763+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "decision": {"seed": null, "policy": "description", "reason": "the description starts with \"test\""}, "attemptId": null, "reference": null}', '{"actor": "payment", "source": "/payment", "causationid": "01a2cb2f-80a4-71b1-ac8e-0bec40c005a1", "traceparent": "00-eea9f128fd2bf9d3a09238778bb91ab4-99b2727dacdd2e1a-01", "correlationid": "01a2cb2f-80a4-7407-b95e-fc9c0c55b6c9"}', false, '2026-12-31 08:20:17.771338+00'),
	(7, '1862', 'payment', 'payment-01a2cb2f-80c3-7a7c-9cd7-eee10cb74239', 1, '01a2cb2f-81a6-781e-9449-09a00e68df77', 'payment.requested', 1, '01a2cb2f-80c3-7a7c-9cd7-eee10cb74239', '2026-12-31 08:20:17.958+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "expiresAt": "2027-01-01T08:20:17.958Z", "paymentMode": "manual"}', '{"actor": "payment", "source": "/payment", "causationid": "01a2cb2f-80f0-74ec-9c5a-f0e3f8788a79", "traceparent": "00-14dd5cb41af06ad1aa62655c483a2c3a-21d24a84e8bb1fc9-01", "correlationid": "01a2cb2f-80f0-71fb-a758-879a4b8c37b1"}', false, '2026-12-31 08:20:17.963559+00');
INSERT INTO eventing.inbox VALUES
	('/order', '01a2cb2f-7800-7e69-a1e5-cf0c9650166a', 'payment', '2026-12-31 08:20:15.685236+00', '2026-12-31 08:20:15.462+00', 1),
	('/order', '01a2cb2f-789e-72c6-b229-3466109ff43e', 'payment', '2026-12-31 08:20:15.829156+00', '2026-12-31 08:20:15.568+00', 1),
	('/order', '01a2cb2f-7960-7241-9069-6091fca03c8a', 'payment', '2026-12-31 08:20:16.053866+00', '2026-12-31 08:20:15.84+00', 1),
	('/order', '01a2cb2f-7a42-7c7c-b63a-7dcda7533dc1', 'payment', '2026-12-31 08:20:16.22094+00', '2026-12-31 08:20:16.066+00', 1),
	('/order', '01a2cb2f-80a4-71b1-ac8e-0bec40c005a1', 'payment', '2026-12-31 08:20:17.771338+00', '2026-12-31 08:20:17.691+00', 1),
	('/order', '01a2cb2f-80f0-74ec-9c5a-f0e3f8788a79', 'payment', '2026-12-31 08:20:17.963559+00', '2026-12-31 08:20:17.731+00', 1),
	('/order', '01a2cb2f-81e8-7343-bf85-86d4a1fffb84', 'payment', '2026-12-31 08:20:18.261409+00', '2026-12-31 08:20:18.024+00', 1);
INSERT INTO eventing.lag_samples VALUES
	('2026-12-31 08:20:00+00', 0, 0, 0, 0),
	('2026-12-31 08:20:15+00', 0, 0, 0, 0);


INSERT INTO eventing.relays VALUES
	('payment', '1863:1863:', '1863:1863:', 0, 'b41c230a-ac0a-494c-8867-db67a8055486 pid:[4026531836] 13666 e8be3138-6b9c-47a4-bdf7-b727e323a3c3', '2026-12-31 08:20:23.237408+00');
INSERT INTO eventing.schema_versions VALUES
	(1, '2026-12-31 08:20:13.235547+00');
INSERT INTO eventing.timers VALUES
	('expiry-01a2cb2f-80c3-7a7c-9cd7-eee10cb74239', 'payment', '01a2cb2f-81a6-786b-a555-5bcfc2732608', '2027-01-01 08:20:17.958+00', 'payment.expiry-due', '01a2cb2f-80c3-7a7c-9cd7-eee10cb74239', NULL, '{"causationid": "01a2cb2f-81a6-781e-9449-09a00e68df77", "traceparent": "00-14dd5cb41af06ad1aa62655c483a2c3a-21d24a84e8bb1fc9-01", "correlationid": "01a2cb2f-80f0-71fb-a758-879a4b8c37b1"}', NULL, 0, NULL);

INSERT INTO public.migrations VALUES
	(1, 1764000000020, 'ServiceTables1764000000020'),
	(2, 1764000200000, 'Payments1764000200000'),
	(3, 1764000200001, 'SimulatedGateway1764000200001');
INSERT INTO public.payments VALUES
	('01a2cb2f-77e7-76ef-b50e-f982a4421299', 'ada', 207.00, 'EUR', 'confirmed', 'the description starts with "test"', 'description', '[{"id": null, "card": null, "number": 1, "reason": "the description starts with \"test\"", "status": "succeeded", "createdAt": "2026-12-31T08:20:15.683Z"}]', '[]', '2026-12-31 08:20:15.683+00', '2026-12-31 08:20:15.683+00', 2),
	('01a2cb2f-7850-71ba-9667-f802eea36618', 'ada', 207.00, 'EUR', 'confirmed', 'the description starts with "test"', 'description', '[{"id": null, "card": null, "number": 1, "reason": "the description starts with \"test\"", "status": "succeeded", "createdAt": "2026-12-31T08:20:15.827Z"}]', '[]', '2026-12-31 08:20:15.827+00', '2026-12-31 08:20:15.827+00', 2),
	('01a2cb2f-809b-7cc7-bade-27052c545f3e', 'ada', 207.00, 'EUR', 'confirmed', 'the description starts with "test"', 'description', '[{"id": null, "card": null, "number": 1, "reason": "the description starts with \"test\"", "status": "succeeded", "createdAt": "2026-12-31T08:20:17.763Z"}]', '[]', '2026-12-31 08:20:17.763+00', '2026-12-31 08:20:17.763+00', 2),
	('01a2cb2f-80c3-7a7c-9cd7-eee10cb74239', 'ada', 207.00, 'EUR', 'pending', NULL, NULL, '[]', '[]', '2026-12-31 08:20:17.958+00', '2026-12-31 08:20:17.958+00', 1);


SELECT pg_catalog.setval('eventing.dead_letters_id_seq', 1, true);
SELECT pg_catalog.setval('eventing.event_log_position_seq', 21, true);
SELECT pg_catalog.setval('public.attempts', 6, true);
SELECT pg_catalog.setval('public.migrations_id_seq', 3, true);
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
CREATE INDEX answers_answered_at ON eventing.answers USING brin (answered_at) WITH (autosummarize='on');
CREATE INDEX dead_letters_parked_at ON eventing.dead_letters USING btree (parked_at, letter_id);
CREATE INDEX event_log_appended_at ON eventing.event_log USING brin (appended_at) WITH (autosummarize='on');
CREATE INDEX event_log_expiring ON eventing.event_log USING btree (appended_at) WHERE (stream IS NULL);
CREATE INDEX event_log_transaction ON eventing.event_log USING btree (transaction_id, "position");
CREATE INDEX inbox_handled_at ON eventing.inbox USING btree (handled_at);
CREATE INDEX operations_at ON eventing.operations USING btree (at, id);
CREATE INDEX operations_event_id ON eventing.operations USING btree (event_id);
CREATE INDEX timers_due ON eventing.timers USING btree (due);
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
    failed integer DEFAULT 0 NOT NULL
);
CREATE TABLE eventing.operations (
    id uuid NOT NULL,
    at timestamp with time zone NOT NULL,
    actor text NOT NULL,
    action text NOT NULL,
    letter_id text NOT NULL,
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
	('19b66fe0-0420-4c0a-b50c-0c572f539e681dd8fe18-eb57-4c3e-9222-4e92669eecd9');

INSERT INTO eventing.event_log OVERRIDING SYSTEM VALUE VALUES
	(1, '1830', 'voucher', 'voucher-01a2cb2f-77e7-76ef-b50e-f982a4421299', 1, '01a2cb2f-7af4-720d-b61d-1578df2e9072', 'voucher.issued', 2, '01a2cb2f-77e7-76ef-b50e-f982a4421299', '2026-12-31 08:20:16.241+00', '{"code": "3Y25-S6AE-6DZ9", "amount": "5.00", "locked": true, "userId": "ada", "currency": "EUR", "expiresAt": "2027-03-31T08:20:16.241Z"}', '{"actor": "voucher", "source": "/voucher", "causationid": "01a2cb2f-7a86-79e9-90d9-0a08e3fd81ef", "traceparent": "00-25eeac6dfbbc25b81035f31c9c80e1b0-95ecea88c5e82dc5-01", "correlationid": "01a2cb2f-7800-7cf6-af6b-e0388dc98f9d"}', false, '2026-12-31 08:20:16.247043+00'),
	(2, '1836', 'voucher', 'voucher-01a2cb2f-7850-71ba-9667-f802eea36618', 1, '01a2cb2f-7b58-782b-a972-c7c1e299a524', 'voucher.issued', 2, '01a2cb2f-7850-71ba-9667-f802eea36618', '2026-12-31 08:20:16.328+00', '{"code": "8AXT-CPG2-D87A", "amount": "5.00", "locked": true, "userId": "ada", "currency": "EUR", "expiresAt": "2027-03-31T08:20:16.328Z"}', '{"actor": "voucher", "source": "/voucher", "causationid": "01a2cb2f-7afd-73cf-8a31-9fa73610168a", "traceparent": "00-aa25448fc58a674353c1d796cbd1ee99-9f8abe48abef1715-01", "correlationid": "01a2cb2f-789e-71bf-895a-d3d5a22041f3"}', false, '2026-12-31 08:20:16.348308+00'),
	(3, '1847', 'voucher', 'voucher-01a2cb2f-77e7-76ef-b50e-f982a4421299', 2, '01a2cb2f-7fa2-79e0-a810-deaf7b030342', 'voucher.unlocked', 1, '01a2cb2f-77e7-76ef-b50e-f982a4421299', '2026-12-31 08:20:17.408+00', '{"reason": "order_delivered"}', '{"actor": "voucher", "source": "/voucher", "causationid": "01a2cb2f-7f5d-7ed1-867e-d425394b0edd", "traceparent": "00-25eeac6dfbbc25b81035f31c9c80e1b0-95ecea88c5e82dc5-01", "correlationid": "01a2cb2f-7800-7cf6-af6b-e0388dc98f9d"}', true, '2026-12-31 08:20:17.447512+00'),
	(4, '1847', 'voucher', 'voucher-01a2cb2f-7850-71ba-9667-f802eea36618', 2, '01a2cb2f-7fa2-7090-87b4-87215de4eb58', 'voucher.unlocked', 1, '01a2cb2f-7850-71ba-9667-f802eea36618', '2026-12-31 08:20:17.408+00', '{"reason": "order_delivered"}', '{"actor": "voucher", "source": "/voucher", "causationid": "01a2cb2f-7f5d-71da-823a-3e56dda4b9bc", "traceparent": "00-aa25448fc58a674353c1d796cbd1ee99-9f8abe48abef1715-01", "correlationid": "01a2cb2f-789e-71bf-895a-d3d5a22041f3"}', true, '2026-12-31 08:20:17.447512+00'),
	(5, '1880', 'voucher', 'voucher-01a2cb2f-809b-7cc7-bade-27052c545f3e', 1, '01a2cb2f-831d-7e07-ba53-c508d98661ed', 'voucher.issued', 2, '01a2cb2f-809b-7cc7-bade-27052c545f3e', '2026-12-31 08:20:18.324+00', '{"code": "EY8C-M8CD-3H9M", "amount": "5.00", "locked": true, "userId": "ada", "currency": "EUR", "expiresAt": "2027-03-31T08:20:18.324Z"}', '{"actor": "voucher", "source": "/voucher", "causationid": "01a2cb2f-82c5-7af3-91a4-77379040f906", "traceparent": "00-eea9f128fd2bf9d3a09238778bb91ab4-99b2727dacdd2e1a-01", "correlationid": "01a2cb2f-80a4-7407-b95e-fc9c0c55b6c9"}', false, '2026-12-31 08:20:18.341408+00');
INSERT INTO eventing.inbox VALUES
	('/order', '01a2cb2f-7800-7e69-a1e5-cf0c9650166a', 'voucher', '2026-12-31 08:20:15.659446+00', '2026-12-31 08:20:15.462+00', 1),
	('/order', '01a2cb2f-789e-72c6-b229-3466109ff43e', 'voucher', '2026-12-31 08:20:15.742534+00', '2026-12-31 08:20:15.568+00', 1),
	('/order', '01a2cb2f-7a86-79e9-90d9-0a08e3fd81ef', 'voucher', '2026-12-31 08:20:16.247043+00', '2026-12-31 08:20:16.034+00', 1),
	('/order', '01a2cb2f-7afd-73cf-8a31-9fa73610168a', 'voucher', '2026-12-31 08:20:16.348308+00', '2026-12-31 08:20:16.243+00', 1),
	('/order', '01a2cb2f-7f5d-71da-823a-3e56dda4b9bc', 'voucher', '2026-12-31 08:20:17.447512+00', '2026-12-31 08:20:17.37+00', 1),
	('/order', '01a2cb2f-7f5d-7ed1-867e-d425394b0edd', 'voucher', '2026-12-31 08:20:17.447512+00', '2026-12-31 08:20:17.37+00', 1),
	('/order', '01a2cb2f-80a4-71b1-ac8e-0bec40c005a1', 'voucher', '2026-12-31 08:20:17.753037+00', '2026-12-31 08:20:17.691+00', 1),
	('/order', '01a2cb2f-80f0-74ec-9c5a-f0e3f8788a79', 'voucher', '2026-12-31 08:20:17.924578+00', '2026-12-31 08:20:17.731+00', 1),
	('/order', '01a2cb2f-8139-7476-9f1f-338277ab662c', 'voucher', '2026-12-31 08:20:18.052182+00', '2026-12-31 08:20:17.823+00', 1),
	('/order', '01a2cb2f-82c5-7af3-91a4-77379040f906', 'voucher', '2026-12-31 08:20:18.341408+00', '2026-12-31 08:20:18.188+00', 1),
	('/order', '01a2cb2f-83eb-7a3b-83fb-43257ad6b0b6', 'voucher', '2026-12-31 08:20:18.608393+00', '2026-12-31 08:20:18.535+00', 1);
INSERT INTO eventing.lag_samples VALUES
	('2026-12-31 08:20:00+00', 0, 0, 0, 0),
	('2026-12-31 08:20:15+00', 0, 0, 0, 0);


INSERT INTO eventing.relays VALUES
	('voucher', '1881:1881:', '1881:1881:', 0, 'b41c230a-ac0a-494c-8867-db67a8055486 pid:[4026531836] 13666 48b5fedf-cdf8-40fb-ada6-7143d70737db', '2026-12-31 08:20:23.525728+00');
INSERT INTO eventing.schema_versions VALUES
	(1, '2026-12-31 08:20:13.265774+00');
INSERT INTO eventing.timers VALUES
	('expiry-01a2cb2f-77e7-76ef-b50e-f982a4421299', 'voucher', '01a2cb2f-7af5-7a0e-b764-99e425fddc69', '2027-03-31 08:20:16.241+00', 'voucher.expiry-due', '01a2cb2f-77e7-76ef-b50e-f982a4421299', NULL, '{"causationid": "01a2cb2f-7af4-720d-b61d-1578df2e9072", "traceparent": "00-25eeac6dfbbc25b81035f31c9c80e1b0-95ecea88c5e82dc5-01", "correlationid": "01a2cb2f-7800-7cf6-af6b-e0388dc98f9d"}', NULL, 0, NULL),
	('expiry-01a2cb2f-7850-71ba-9667-f802eea36618', 'voucher', '01a2cb2f-7b58-7509-8a9d-3719c48ad614', '2027-03-31 08:20:16.328+00', 'voucher.expiry-due', '01a2cb2f-7850-71ba-9667-f802eea36618', NULL, '{"causationid": "01a2cb2f-7b58-782b-a972-c7c1e299a524", "traceparent": "00-aa25448fc58a674353c1d796cbd1ee99-9f8abe48abef1715-01", "correlationid": "01a2cb2f-789e-71bf-895a-d3d5a22041f3"}', NULL, 0, NULL),
	('expiry-01a2cb2f-809b-7cc7-bade-27052c545f3e', 'voucher', '01a2cb2f-8322-7c49-878f-71a94d415293', '2027-03-31 08:20:18.324+00', 'voucher.expiry-due', '01a2cb2f-809b-7cc7-bade-27052c545f3e', NULL, '{"causationid": "01a2cb2f-831d-7e07-ba53-c508d98661ed", "traceparent": "00-eea9f128fd2bf9d3a09238778bb91ab4-99b2727dacdd2e1a-01", "correlationid": "01a2cb2f-80a4-7407-b95e-fc9c0c55b6c9"}', NULL, 0, NULL);

INSERT INTO public.migrations VALUES
	(1, 1764000000020, 'ServiceTables1764000000020'),
	(2, 1764000300000, 'Vouchers1764000300000'),
	(3, 1764000300001, 'LockedVouchers1764000300001');
INSERT INTO public.vouchers VALUES
	('01a2cb2f-77e7-76ef-b50e-f982a4421299', '3Y25-S6AE-6DZ9', 'ada', 5.00, 'EUR', 'issued', '2027-03-31 08:20:16.241+00', '2026-12-31 08:20:16.241+00', '2026-12-31 08:20:17.408+00', 2, false),
	('01a2cb2f-7850-71ba-9667-f802eea36618', '8AXT-CPG2-D87A', 'ada', 5.00, 'EUR', 'issued', '2027-03-31 08:20:16.328+00', '2026-12-31 08:20:16.328+00', '2026-12-31 08:20:17.408+00', 2, false),
	('01a2cb2f-809b-7cc7-bade-27052c545f3e', 'EY8C-M8CD-3H9M', 'ada', 5.00, 'EUR', 'issued', '2027-03-31 08:20:18.324+00', '2026-12-31 08:20:18.324+00', '2026-12-31 08:20:18.324+00', 1, true);
SELECT pg_catalog.setval('eventing.dead_letters_id_seq', 1, false);
SELECT pg_catalog.setval('eventing.event_log_position_seq', 5, true);
SELECT pg_catalog.setval('public.migrations_id_seq', 3, true);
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
CREATE INDEX answers_answered_at ON eventing.answers USING brin (answered_at) WITH (autosummarize='on');
CREATE INDEX dead_letters_parked_at ON eventing.dead_letters USING btree (parked_at, letter_id);
CREATE INDEX event_log_appended_at ON eventing.event_log USING brin (appended_at) WITH (autosummarize='on');
CREATE INDEX event_log_expiring ON eventing.event_log USING btree (appended_at) WHERE (stream IS NULL);
CREATE INDEX event_log_transaction ON eventing.event_log USING btree (transaction_id, "position");
CREATE INDEX inbox_handled_at ON eventing.inbox USING btree (handled_at);
CREATE INDEX operations_at ON eventing.operations USING btree (at, id);
CREATE INDEX operations_event_id ON eventing.operations USING btree (event_id);
CREATE INDEX timers_due ON eventing.timers USING btree (due);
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
