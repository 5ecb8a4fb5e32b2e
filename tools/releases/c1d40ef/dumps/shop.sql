-- {"writtenAtMs":1798705196209,"lastTransactionId":1744,"notes":{"delivered":["01a2cb2f-1813-712a-959a-0d369d90013d","01a2cb2f-1a4d-754e-b000-15fcd37b2774"],"sent":"01a2cb2f-2454-7190-b7c5-bbaeb2de1a60","unpaid":"01a2cb2f-247b-7615-a7ff-f2a3c8e592f0","parked":"01a2cb2f-24c5-734c-a92f-8fd4c7d8944a","retried":"01a2cb2f-26d0-7419-9b81-a5c561f67c9a","before":{"id":"01a2cb2f-2454-7190-b7c5-bbaeb2de1a60","userId":"ada","amount":"207.00","currency":"EUR","description":"test","items":[],"status":"sent","cancelReason":null,"paymentMode":"auto","voucherCode":null,"discount":"0.00","createdAt":"2026-12-31T08:19:54.068Z","updatedAt":"2026-12-31T08:19:54.292Z","version":3}}}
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
CREATE TABLE eventing.dead_letters (
    id bigint NOT NULL,
    service text NOT NULL,
    body bytea NOT NULL,
    reason text NOT NULL,
    error text NOT NULL,
    stack text NOT NULL,
    tries integer NOT NULL,
    parked_at timestamp with time zone DEFAULT now() NOT NULL,
    letter_id uuid DEFAULT gen_random_uuid() NOT NULL,
    type text,
    subject text,
    event_id text,
    first_failed_at timestamp with time zone DEFAULT now() NOT NULL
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
    stream text NOT NULL,
    version integer NOT NULL,
    id text NOT NULL,
    type text NOT NULL,
    schema_version integer NOT NULL,
    subject text NOT NULL,
    "time" timestamp with time zone NOT NULL,
    data jsonb NOT NULL,
    metadata jsonb NOT NULL,
    internal boolean NOT NULL,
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
    handled_at timestamp with time zone DEFAULT now() NOT NULL,
    event_time timestamp with time zone,
    tries integer
);
CREATE TABLE eventing.lag_samples (
    at timestamp with time zone NOT NULL,
    pending integer NOT NULL,
    lag_seconds double precision NOT NULL,
    waiting integer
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
CREATE TABLE eventing.relay_checkpoint (
    only_row boolean DEFAULT true NOT NULL,
    transaction_id xid8 NOT NULL,
    "position" bigint NOT NULL,
    CONSTRAINT relay_checkpoint_only_row_check CHECK (only_row)
);
CREATE TABLE eventing.timers (
    key text NOT NULL,
    id uuid NOT NULL,
    due timestamp with time zone NOT NULL,
    type text NOT NULL,
    subject text NOT NULL,
    metadata jsonb NOT NULL,
    claimed_until timestamp with time zone,
    rounds integer DEFAULT 0 NOT NULL,
    error text
);
CREATE TABLE eventing.tries (
    body_hash text NOT NULL,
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




INSERT INTO eventing.lag_samples VALUES
	('2026-12-31 08:19:45+00', 0, 0, 0);


INSERT INTO eventing.relay_checkpoint VALUES
	(true, '0', 0);


INSERT INTO public.archive OVERRIDING SYSTEM VALUE VALUES
	(1, '01a2cb2f-1892-713b-bb9b-9526b2c024bc', '/order', 'order.created', '01a2cb2f-1813-712a-959a-0d369d90013d', '2026-12-31 08:19:50.931+00', '2026-12-31 08:19:51.398535+00', '{"time":"2026-12-31T08:19:50.931Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/order.created/v2","correlationid":"01a2cb2f-1892-713b-bb9b-9314ee0a259f","sequence":"0000000001","specversion":"1.0","id":"01a2cb2f-1892-713b-bb9b-9526b2c024bc","source":"/order","type":"order.created","subject":"01a2cb2f-1813-712a-959a-0d369d90013d","data":{"items":[{"name":"mug","price":"69.00","quantity":3}],"amount":"207.00","userId":"ada","currency":"EUR","discount":"0.00","description":"test","paymentMode":"auto","voucherCode":null},"actor":"ada"}', 1),
	(2, '01a2cb2f-1a2c-77c1-be43-937ae4937770', '/payment', 'payment.requested', '01a2cb2f-1813-712a-959a-0d369d90013d', '2026-12-31 08:19:51.466+00', '2026-12-31 08:19:51.679471+00', '{"time":"2026-12-31T08:19:51.466Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/payment.requested/v1","correlationid":"01a2cb2f-1892-713b-bb9b-9314ee0a259f","sequence":"0000000001","specversion":"1.0","id":"01a2cb2f-1a2c-77c1-be43-937ae4937770","source":"/payment","type":"payment.requested","subject":"01a2cb2f-1813-712a-959a-0d369d90013d","data":{"amount":"207.00","userId":"ada","currency":"EUR","expiresAt":null,"paymentMode":"auto"},"causationid":"01a2cb2f-1892-713b-bb9b-9526b2c024bc","actor":"payment"}', 1),
	(3, '01a2cb2f-1a2c-77c1-be43-97b2f4d66026', '/payment', 'payment.confirmed', '01a2cb2f-1813-712a-959a-0d369d90013d', '2026-12-31 08:19:51.466+00', '2026-12-31 08:19:51.679471+00', '{"time":"2026-12-31T08:19:51.466Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/payment.confirmed/v2","correlationid":"01a2cb2f-1892-713b-bb9b-9314ee0a259f","sequence":"0000000002","specversion":"1.0","id":"01a2cb2f-1a2c-77c1-be43-97b2f4d66026","source":"/payment","type":"payment.confirmed","subject":"01a2cb2f-1813-712a-959a-0d369d90013d","data":{"amount":"207.00","userId":"ada","currency":"EUR","decision":{"seed":null,"policy":"description","reason":"the description starts with \"test\""},"attemptId":null,"reference":null},"causationid":"01a2cb2f-1892-713b-bb9b-9526b2c024bc","actor":"payment"}', 1),
	(4, '01a2cb2f-1a82-74f4-814c-fe0a32de0c3b', '/order', 'order.created', '01a2cb2f-1a4d-754e-b000-15fcd37b2774', '2026-12-31 08:19:51.5+00', '2026-12-31 08:19:51.817233+00', '{"time":"2026-12-31T08:19:51.500Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/order.created/v2","correlationid":"01a2cb2f-1a82-74f4-814c-fa22c871b6f9","sequence":"0000000001","specversion":"1.0","id":"01a2cb2f-1a82-74f4-814c-fe0a32de0c3b","source":"/order","type":"order.created","subject":"01a2cb2f-1a4d-754e-b000-15fcd37b2774","data":{"items":[],"amount":"207.00","userId":"ada","currency":"EUR","discount":"0.00","description":"test","paymentMode":"auto","voucherCode":null},"actor":"ada"}', 1),
	(5, '01a2cb2f-1b56-708d-bea1-e96ee7e9bbb5', '/order', 'order.confirmed', '01a2cb2f-1813-712a-959a-0d369d90013d', '2026-12-31 08:19:51.765+00', '2026-12-31 08:19:52.076464+00', '{"time":"2026-12-31T08:19:51.765Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/order.confirmed/v1","correlationid":"01a2cb2f-1892-713b-bb9b-9314ee0a259f","sequence":"0000000002","specversion":"1.0","id":"01a2cb2f-1b56-708d-bea1-e96ee7e9bbb5","source":"/order","type":"order.confirmed","subject":"01a2cb2f-1813-712a-959a-0d369d90013d","data":{"amount":"207.00","userId":"ada","currency":"EUR"},"causationid":"01a2cb2f-1a2c-77c1-be43-97b2f4d66026","actor":"order"}', 1),
	(6, '01a2cb2f-1ce2-7434-b0d4-cec7739514a5', '/payment', 'payment.requested', '01a2cb2f-1a4d-754e-b000-15fcd37b2774', '2026-12-31 08:19:52.162+00', '2026-12-31 08:19:52.31632+00', '{"time":"2026-12-31T08:19:52.162Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/payment.requested/v1","correlationid":"01a2cb2f-1a82-74f4-814c-fa22c871b6f9","sequence":"0000000001","specversion":"1.0","id":"01a2cb2f-1ce2-7434-b0d4-cec7739514a5","source":"/payment","type":"payment.requested","subject":"01a2cb2f-1a4d-754e-b000-15fcd37b2774","data":{"amount":"207.00","userId":"ada","currency":"EUR","expiresAt":null,"paymentMode":"auto"},"causationid":"01a2cb2f-1a82-74f4-814c-fe0a32de0c3b","actor":"payment"}', 1),
	(7, '01a2cb2f-1ce2-7434-b0d4-d1fbe932ab3b', '/payment', 'payment.confirmed', '01a2cb2f-1a4d-754e-b000-15fcd37b2774', '2026-12-31 08:19:52.162+00', '2026-12-31 08:19:52.31632+00', '{"time":"2026-12-31T08:19:52.162Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/payment.confirmed/v2","correlationid":"01a2cb2f-1a82-74f4-814c-fa22c871b6f9","sequence":"0000000002","specversion":"1.0","id":"01a2cb2f-1ce2-7434-b0d4-d1fbe932ab3b","source":"/payment","type":"payment.confirmed","subject":"01a2cb2f-1a4d-754e-b000-15fcd37b2774","data":{"amount":"207.00","userId":"ada","currency":"EUR","decision":{"seed":null,"policy":"description","reason":"the description starts with \"test\""},"attemptId":null,"reference":null},"causationid":"01a2cb2f-1a82-74f4-814c-fe0a32de0c3b","actor":"payment"}', 1),
	(8, '01a2cb2f-1d1c-761a-a0e5-bafa4ede0d32', '/order', 'order.sent', '01a2cb2f-1813-712a-959a-0d369d90013d', '2026-12-31 08:19:52.194+00', '2026-12-31 08:19:52.508164+00', '{"time":"2026-12-31T08:19:52.194Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/order.sent/v1","correlationid":"01a2cb2f-1892-713b-bb9b-9314ee0a259f","sequence":"0000000003","specversion":"1.0","id":"01a2cb2f-1d1c-761a-a0e5-bafa4ede0d32","source":"/order","type":"order.sent","subject":"01a2cb2f-1813-712a-959a-0d369d90013d","data":{"amount":"207.00","userId":"ada","currency":"EUR","discount":"0.00"},"causationid":"01a2cb2f-1b56-708d-bea1-e96ee7e9bbb5","actor":"order"}', 1),
	(9, '01a2cb2f-1e13-7021-bbab-98f255900dc9', '/order', 'order.confirmed', '01a2cb2f-1a4d-754e-b000-15fcd37b2774', '2026-12-31 08:19:52.467+00', '2026-12-31 08:19:52.726587+00', '{"time":"2026-12-31T08:19:52.467Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/order.confirmed/v1","correlationid":"01a2cb2f-1a82-74f4-814c-fa22c871b6f9","sequence":"0000000002","specversion":"1.0","id":"01a2cb2f-1e13-7021-bbab-98f255900dc9","source":"/order","type":"order.confirmed","subject":"01a2cb2f-1a4d-754e-b000-15fcd37b2774","data":{"amount":"207.00","userId":"ada","currency":"EUR"},"causationid":"01a2cb2f-1ce2-7434-b0d4-d1fbe932ab3b","actor":"order"}', 1),
	(10, '01a2cb2f-1f39-76b2-92e1-b2bb594e5b23', '/voucher', 'voucher.issued', '01a2cb2f-1813-712a-959a-0d369d90013d', '2026-12-31 08:19:52.618+00', '2026-12-31 08:19:53.098797+00', '{"time":"2026-12-31T08:19:52.618Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/voucher.issued/v1","correlationid":"01a2cb2f-1892-713b-bb9b-9314ee0a259f","sequence":"0000000001","specversion":"1.0","id":"01a2cb2f-1f39-76b2-92e1-b2bb594e5b23","source":"/voucher","type":"voucher.issued","subject":"01a2cb2f-1813-712a-959a-0d369d90013d","data":{"code":"YXMS-6BHM-TJG3","amount":"5.00","userId":"ada","currency":"EUR","expiresAt":"2027-03-31T08:19:52.618Z"},"causationid":"01a2cb2f-1d1c-761a-a0e5-bafa4ede0d32","actor":"voucher"}', 1),
	(11, '01a2cb2f-2026-7125-97b9-99e7ca82c702', '/order', 'order.sent', '01a2cb2f-1a4d-754e-b000-15fcd37b2774', '2026-12-31 08:19:52.757+00', '2026-12-31 08:19:53.128432+00', '{"time":"2026-12-31T08:19:52.757Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/order.sent/v1","correlationid":"01a2cb2f-1a82-74f4-814c-fa22c871b6f9","sequence":"0000000003","specversion":"1.0","id":"01a2cb2f-2026-7125-97b9-99e7ca82c702","source":"/order","type":"order.sent","subject":"01a2cb2f-1a4d-754e-b000-15fcd37b2774","data":{"amount":"207.00","userId":"ada","currency":"EUR","discount":"0.00"},"causationid":"01a2cb2f-1e13-7021-bbab-98f255900dc9","actor":"order"}', 1),
	(12, '01a2cb2f-2103-7405-8e1e-f238939b1b65', '/voucher', 'voucher.issued', '01a2cb2f-1a4d-754e-b000-15fcd37b2774', '2026-12-31 08:19:53.209+00', '2026-12-31 08:19:53.375493+00', '{"time":"2026-12-31T08:19:53.209Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/voucher.issued/v1","correlationid":"01a2cb2f-1a82-74f4-814c-fa22c871b6f9","sequence":"0000000001","specversion":"1.0","id":"01a2cb2f-2103-7405-8e1e-f238939b1b65","source":"/voucher","type":"voucher.issued","subject":"01a2cb2f-1a4d-754e-b000-15fcd37b2774","data":{"code":"Q96S-SSFN-KT3N","amount":"5.00","userId":"ada","currency":"EUR","expiresAt":"2027-03-31T08:19:53.209Z"},"causationid":"01a2cb2f-2026-7125-97b9-99e7ca82c702","actor":"voucher"}', 1),
	(13, '01a2cb2f-2268-75c5-86c8-7cbf742a7113', '/order', 'order.delivered', '01a2cb2f-1813-712a-959a-0d369d90013d', '2026-12-31 08:19:53.541+00', '2026-12-31 08:19:53.667018+00', '{"time":"2026-12-31T08:19:53.541Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/order.delivered/v1","correlationid":"01a2cb2f-1892-713b-bb9b-9314ee0a259f","sequence":"0000000004","specversion":"1.0","id":"01a2cb2f-2268-75c5-86c8-7cbf742a7113","source":"/order","type":"order.delivered","subject":"01a2cb2f-1813-712a-959a-0d369d90013d","data":{"amount":"207.00","userId":"ada","currency":"EUR"},"causationid":"01a2cb2f-1d1c-761a-a0e5-bafa4ede0d32","actor":"order"}', 1),
	(14, '01a2cb2f-2268-75c5-86c8-826e58db80b1', '/order', 'order.delivered', '01a2cb2f-1a4d-754e-b000-15fcd37b2774', '2026-12-31 08:19:53.541+00', '2026-12-31 08:19:53.667018+00', '{"time":"2026-12-31T08:19:53.541Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/order.delivered/v1","correlationid":"01a2cb2f-1a82-74f4-814c-fa22c871b6f9","sequence":"0000000004","specversion":"1.0","id":"01a2cb2f-2268-75c5-86c8-826e58db80b1","source":"/order","type":"order.delivered","subject":"01a2cb2f-1a4d-754e-b000-15fcd37b2774","data":{"amount":"207.00","userId":"ada","currency":"EUR"},"causationid":"01a2cb2f-2026-7125-97b9-99e7ca82c702","actor":"order"}', 1),
	(15, '01a2cb2f-2457-71f6-8dca-1ce91b536f20', '/order', 'order.created', '01a2cb2f-2454-7190-b7c5-bbaeb2de1a60', '2026-12-31 08:19:54.068+00', '2026-12-31 08:19:54.088928+00', '{"time":"2026-12-31T08:19:54.068Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/order.created/v2","correlationid":"01a2cb2f-2457-71f6-8dca-19bf836c0ab9","sequence":"0000000001","specversion":"1.0","id":"01a2cb2f-2457-71f6-8dca-1ce91b536f20","source":"/order","type":"order.created","subject":"01a2cb2f-2454-7190-b7c5-bbaeb2de1a60","data":{"items":[],"amount":"207.00","userId":"ada","currency":"EUR","discount":"0.00","description":"test","paymentMode":"auto","voucherCode":null},"actor":"ada"}', 1),
	(16, '01a2cb2f-2471-715a-af0a-46cae4098c6e', '/payment', 'payment.requested', '01a2cb2f-2454-7190-b7c5-bbaeb2de1a60', '2026-12-31 08:19:54.097+00', '2026-12-31 08:19:54.170894+00', '{"time":"2026-12-31T08:19:54.097Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/payment.requested/v1","correlationid":"01a2cb2f-2457-71f6-8dca-19bf836c0ab9","sequence":"0000000001","specversion":"1.0","id":"01a2cb2f-2471-715a-af0a-46cae4098c6e","source":"/payment","type":"payment.requested","subject":"01a2cb2f-2454-7190-b7c5-bbaeb2de1a60","data":{"amount":"207.00","userId":"ada","currency":"EUR","expiresAt":null,"paymentMode":"auto"},"causationid":"01a2cb2f-2457-71f6-8dca-1ce91b536f20","actor":"payment"}', 1),
	(17, '01a2cb2f-2471-715a-af0a-4bd52628a8dc', '/payment', 'payment.confirmed', '01a2cb2f-2454-7190-b7c5-bbaeb2de1a60', '2026-12-31 08:19:54.097+00', '2026-12-31 08:19:54.170894+00', '{"time":"2026-12-31T08:19:54.097Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/payment.confirmed/v2","correlationid":"01a2cb2f-2457-71f6-8dca-19bf836c0ab9","sequence":"0000000002","specversion":"1.0","id":"01a2cb2f-2471-715a-af0a-4bd52628a8dc","source":"/payment","type":"payment.confirmed","subject":"01a2cb2f-2454-7190-b7c5-bbaeb2de1a60","data":{"amount":"207.00","userId":"ada","currency":"EUR","decision":{"seed":null,"policy":"description","reason":"the description starts with \"test\""},"attemptId":null,"reference":null},"causationid":"01a2cb2f-2457-71f6-8dca-1ce91b536f20","actor":"payment"}', 1),
	(18, '01a2cb2f-249a-7609-9da9-79633d529358', '/order', 'order.created', '01a2cb2f-247b-7615-a7ff-f2a3c8e592f0', '2026-12-31 08:19:54.107+00', '2026-12-31 08:19:54.19124+00', '{"time":"2026-12-31T08:19:54.107Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/order.created/v2","correlationid":"01a2cb2f-2499-7256-9dcf-4d522e2f0f1f","sequence":"0000000001","specversion":"1.0","id":"01a2cb2f-249a-7609-9da9-79633d529358","source":"/order","type":"order.created","subject":"01a2cb2f-247b-7615-a7ff-f2a3c8e592f0","data":{"items":[],"amount":"207.00","userId":"ada","currency":"EUR","discount":"0.00","description":"test","paymentMode":"manual","voucherCode":null},"actor":"ada"}', 1),
	(19, '01a2cb2f-24ed-7469-96bc-88c41dce8e1d', '/payment', 'payment.requested', '01a2cb2f-247b-7615-a7ff-f2a3c8e592f0', '2026-12-31 08:19:54.22+00', '2026-12-31 08:19:54.286759+00', '{"time":"2026-12-31T08:19:54.220Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/payment.requested/v1","correlationid":"01a2cb2f-2499-7256-9dcf-4d522e2f0f1f","sequence":"0000000001","specversion":"1.0","id":"01a2cb2f-24ed-7469-96bc-88c41dce8e1d","source":"/payment","type":"payment.requested","subject":"01a2cb2f-247b-7615-a7ff-f2a3c8e592f0","data":{"amount":"207.00","userId":"ada","currency":"EUR","expiresAt":"2027-01-01T08:19:54.220Z","paymentMode":"manual"},"causationid":"01a2cb2f-249a-7609-9da9-79633d529358","actor":"payment"}', 1),
	(20, '01a2cb2f-24d0-7087-ab8e-cffafaf2febf', '/order', 'order.created', '01a2cb2f-24c5-734c-a92f-8fd4c7d8944a', '2026-12-31 08:19:54.181+00', '2026-12-31 08:19:54.286759+00', '{"time":"2026-12-31T08:19:54.181Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/order.created/v2","correlationid":"01a2cb2f-24d0-7087-ab8e-c85678d9f091","sequence":"0000000001","specversion":"1.0","id":"01a2cb2f-24d0-7087-ab8e-cffafaf2febf","source":"/order","type":"order.created","subject":"01a2cb2f-24c5-734c-a92f-8fd4c7d8944a","data":{"items":[],"amount":"209.00","userId":"ada","currency":"EUR","discount":"0.00","description":"test","paymentMode":"auto","voucherCode":null},"actor":"ada"}', 1),
	(21, '01a2cb2f-24d1-76e6-873a-56cf750c2a93', '/order', 'order.confirmed', '01a2cb2f-2454-7190-b7c5-bbaeb2de1a60', '2026-12-31 08:19:54.193+00', '2026-12-31 08:19:54.286759+00', '{"time":"2026-12-31T08:19:54.193Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/order.confirmed/v1","correlationid":"01a2cb2f-2457-71f6-8dca-19bf836c0ab9","sequence":"0000000002","specversion":"1.0","id":"01a2cb2f-24d1-76e6-873a-56cf750c2a93","source":"/order","type":"order.confirmed","subject":"01a2cb2f-2454-7190-b7c5-bbaeb2de1a60","data":{"amount":"207.00","userId":"ada","currency":"EUR"},"causationid":"01a2cb2f-2471-715a-af0a-4bd52628a8dc","actor":"order"}', 1),
	(22, '01a2cb2f-2543-70d4-8407-fd866facdac7', '/order', 'order.sent', '01a2cb2f-2454-7190-b7c5-bbaeb2de1a60', '2026-12-31 08:19:54.292+00', '2026-12-31 08:19:54.415812+00', '{"time":"2026-12-31T08:19:54.292Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/order.sent/v1","correlationid":"01a2cb2f-2457-71f6-8dca-19bf836c0ab9","sequence":"0000000003","specversion":"1.0","id":"01a2cb2f-2543-70d4-8407-fd866facdac7","source":"/order","type":"order.sent","subject":"01a2cb2f-2454-7190-b7c5-bbaeb2de1a60","data":{"amount":"207.00","userId":"ada","currency":"EUR","discount":"0.00"},"causationid":"01a2cb2f-24d1-76e6-873a-56cf750c2a93","actor":"order"}', 1),
	(23, '01a2cb2f-25ce-7189-bbaf-8cb0dc056be3', '/voucher', 'voucher.issued', '01a2cb2f-2454-7190-b7c5-bbaeb2de1a60', '2026-12-31 08:19:54.436+00', '2026-12-31 08:19:54.478703+00', '{"time":"2026-12-31T08:19:54.436Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/voucher.issued/v1","correlationid":"01a2cb2f-2457-71f6-8dca-19bf836c0ab9","sequence":"0000000001","specversion":"1.0","id":"01a2cb2f-25ce-7189-bbaf-8cb0dc056be3","source":"/voucher","type":"voucher.issued","subject":"01a2cb2f-2454-7190-b7c5-bbaeb2de1a60","data":{"code":"22GB-4QM9-5TPV","amount":"5.00","userId":"ada","currency":"EUR","expiresAt":"2027-03-31T08:19:54.436Z"},"causationid":"01a2cb2f-2543-70d4-8407-fd866facdac7","actor":"voucher"}', 1),
	(24, '01a2cb2f-26d5-77ce-87fe-847c4c37f0c0', '/order', 'order.created', '01a2cb2f-26d0-7419-9b81-a5c561f67c9a', '2026-12-31 08:19:54.704+00', '2026-12-31 08:19:54.732734+00', '{"time":"2026-12-31T08:19:54.704Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/order.created/v2","correlationid":"01a2cb2f-26d5-77ce-87fe-8042d9baf1f1","sequence":"0000000001","specversion":"1.0","id":"01a2cb2f-26d5-77ce-87fe-847c4c37f0c0","source":"/order","type":"order.created","subject":"01a2cb2f-26d0-7419-9b81-a5c561f67c9a","data":{"items":[],"amount":"208.00","userId":"ada","currency":"EUR","discount":"0.00","description":"test","paymentMode":"auto","voucherCode":null},"actor":"ada"}', 1);
INSERT INTO public.migrations VALUES
	(1, 1764000000000, 'EventLog1764000000000'),
	(2, 1764000000001, 'InboxAndTimers1764000000001'),
	(3, 1764000000002, 'TriesAndRetention1764000000002'),
	(4, 1764000000003, 'Operations1764000000003'),
	(5, 1764000000004, 'RecordedEvents1764000000004'),
	(6, 1764000000005, 'Rebuilds1764000000005'),
	(7, 1764000000006, 'Answers1764000000006'),
	(8, 1764000000007, 'Activity1764000000007'),
	(9, 1764000000008, 'Journeys1764000000008'),
	(10, 1764000400000, 'Archive1764000400000'),
	(11, 1764000400001, 'Replays1764000400001'),
	(12, 1764000400002, 'Receipts1764000400002');

SELECT pg_catalog.setval('eventing.dead_letters_id_seq', 1, false);
SELECT pg_catalog.setval('eventing.event_log_position_seq', 1, false);
SELECT pg_catalog.setval('public.archive_position_seq', 24, true);
SELECT pg_catalog.setval('public.migrations_id_seq', 12, true);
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
    ADD CONSTRAINT inbox_message PRIMARY KEY (source, id);
ALTER TABLE ONLY eventing.lag_samples
    ADD CONSTRAINT lag_samples_pkey PRIMARY KEY (at);
ALTER TABLE ONLY eventing.operations
    ADD CONSTRAINT operations_pkey PRIMARY KEY (id);
ALTER TABLE ONLY eventing.rebuilds
    ADD CONSTRAINT rebuilds_pkey PRIMARY KEY (projection);
ALTER TABLE ONLY eventing.relay_checkpoint
    ADD CONSTRAINT relay_checkpoint_pkey PRIMARY KEY (only_row);
ALTER TABLE ONLY eventing.timers
    ADD CONSTRAINT timers_pkey PRIMARY KEY (key);
ALTER TABLE ONLY eventing.tries
    ADD CONSTRAINT tries_pkey PRIMARY KEY (body_hash);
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
CREATE INDEX event_log_transaction ON eventing.event_log USING btree (transaction_id, "position");
CREATE INDEX inbox_handled_at ON eventing.inbox USING brin (handled_at) WITH (autosummarize='on');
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
CREATE TABLE eventing.dead_letters (
    id bigint NOT NULL,
    service text NOT NULL,
    body bytea NOT NULL,
    reason text NOT NULL,
    error text NOT NULL,
    stack text NOT NULL,
    tries integer NOT NULL,
    parked_at timestamp with time zone DEFAULT now() NOT NULL,
    letter_id uuid DEFAULT gen_random_uuid() NOT NULL,
    type text,
    subject text,
    event_id text,
    first_failed_at timestamp with time zone DEFAULT now() NOT NULL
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
    stream text NOT NULL,
    version integer NOT NULL,
    id text NOT NULL,
    type text NOT NULL,
    schema_version integer NOT NULL,
    subject text NOT NULL,
    "time" timestamp with time zone NOT NULL,
    data jsonb NOT NULL,
    metadata jsonb NOT NULL,
    internal boolean NOT NULL,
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
    handled_at timestamp with time zone DEFAULT now() NOT NULL,
    event_time timestamp with time zone,
    tries integer
);
CREATE TABLE eventing.lag_samples (
    at timestamp with time zone NOT NULL,
    pending integer NOT NULL,
    lag_seconds double precision NOT NULL,
    waiting integer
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
CREATE TABLE eventing.relay_checkpoint (
    only_row boolean DEFAULT true NOT NULL,
    transaction_id xid8 NOT NULL,
    "position" bigint NOT NULL,
    CONSTRAINT relay_checkpoint_only_row_check CHECK (only_row)
);
CREATE TABLE eventing.timers (
    key text NOT NULL,
    id uuid NOT NULL,
    due timestamp with time zone NOT NULL,
    type text NOT NULL,
    subject text NOT NULL,
    metadata jsonb NOT NULL,
    claimed_until timestamp with time zone,
    rounds integer DEFAULT 0 NOT NULL,
    error text
);
CREATE TABLE eventing.tries (
    body_hash text NOT NULL,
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







INSERT INTO eventing.relay_checkpoint VALUES
	(true, '0', 0);


INSERT INTO public.migrations VALUES
	(1, 1764000000000, 'EventLog1764000000000'),
	(2, 1764000000001, 'InboxAndTimers1764000000001'),
	(3, 1764000000002, 'TriesAndRetention1764000000002'),
	(4, 1764000000003, 'Operations1764000000003'),
	(5, 1764000000004, 'RecordedEvents1764000000004'),
	(6, 1764000000005, 'Rebuilds1764000000005'),
	(7, 1764000000006, 'Answers1764000000006'),
	(8, 1764000000007, 'Activity1764000000007'),
	(9, 1764000000008, 'Journeys1764000000008'),
	(10, 1764000300000, 'Sessions1764000300000');



SELECT pg_catalog.setval('eventing.dead_letters_id_seq', 1, false);
SELECT pg_catalog.setval('eventing.event_log_position_seq', 1, false);
SELECT pg_catalog.setval('public.migrations_id_seq', 10, true);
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
    ADD CONSTRAINT inbox_message PRIMARY KEY (source, id);
ALTER TABLE ONLY eventing.lag_samples
    ADD CONSTRAINT lag_samples_pkey PRIMARY KEY (at);
ALTER TABLE ONLY eventing.operations
    ADD CONSTRAINT operations_pkey PRIMARY KEY (id);
ALTER TABLE ONLY eventing.rebuilds
    ADD CONSTRAINT rebuilds_pkey PRIMARY KEY (projection);
ALTER TABLE ONLY eventing.relay_checkpoint
    ADD CONSTRAINT relay_checkpoint_pkey PRIMARY KEY (only_row);
ALTER TABLE ONLY eventing.timers
    ADD CONSTRAINT timers_pkey PRIMARY KEY (key);
ALTER TABLE ONLY eventing.tries
    ADD CONSTRAINT tries_pkey PRIMARY KEY (body_hash);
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
CREATE INDEX event_log_transaction ON eventing.event_log USING btree (transaction_id, "position");
CREATE INDEX inbox_handled_at ON eventing.inbox USING brin (handled_at) WITH (autosummarize='on');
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
CREATE TABLE eventing.dead_letters (
    id bigint NOT NULL,
    service text NOT NULL,
    body bytea NOT NULL,
    reason text NOT NULL,
    error text NOT NULL,
    stack text NOT NULL,
    tries integer NOT NULL,
    parked_at timestamp with time zone DEFAULT now() NOT NULL,
    letter_id uuid DEFAULT gen_random_uuid() NOT NULL,
    type text,
    subject text,
    event_id text,
    first_failed_at timestamp with time zone DEFAULT now() NOT NULL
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
    stream text NOT NULL,
    version integer NOT NULL,
    id text NOT NULL,
    type text NOT NULL,
    schema_version integer NOT NULL,
    subject text NOT NULL,
    "time" timestamp with time zone NOT NULL,
    data jsonb NOT NULL,
    metadata jsonb NOT NULL,
    internal boolean NOT NULL,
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
    handled_at timestamp with time zone DEFAULT now() NOT NULL,
    event_time timestamp with time zone,
    tries integer
);
CREATE TABLE eventing.lag_samples (
    at timestamp with time zone NOT NULL,
    pending integer NOT NULL,
    lag_seconds double precision NOT NULL,
    waiting integer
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
CREATE TABLE eventing.relay_checkpoint (
    only_row boolean DEFAULT true NOT NULL,
    transaction_id xid8 NOT NULL,
    "position" bigint NOT NULL,
    CONSTRAINT relay_checkpoint_only_row_check CHECK (only_row)
);
CREATE TABLE eventing.timers (
    key text NOT NULL,
    id uuid NOT NULL,
    due timestamp with time zone NOT NULL,
    type text NOT NULL,
    subject text NOT NULL,
    metadata jsonb NOT NULL,
    claimed_until timestamp with time zone,
    rounds integer DEFAULT 0 NOT NULL,
    error text
);
CREATE TABLE eventing.tries (
    body_hash text NOT NULL,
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
	('GwLXsiE7D9DiSB8qQPa0rM-w98h8AxC5ZgAQdwI4bCU', 'OutQjWgLlhlzJpSdgg-68NDhNDhz0GGXwd_GxT-DdPA', 201, '{"ETag": "\"1\"", "Location": "/api/orders/01a2cb2f-2b42-72cc-8367-b5d2dcee1d1f", "Content-Type": "application/json; charset=utf-8"}', '{"id":"01a2cb2f-2b42-72cc-8367-b5d2dcee1d1f","userId":"ada","amount":"210.00","currency":"EUR","description":"test","items":[],"status":"created","cancelReason":null,"paymentMode":"auto","voucherCode":null,"discount":"0.00","createdAt":"2026-12-31T08:19:55.842Z","updatedAt":"2026-12-31T08:19:55.842Z","version":1}', '2026-12-31 08:19:55.85341+00');

INSERT INTO eventing.event_log OVERRIDING SYSTEM VALUE VALUES
	(1, '1657', 'order-01a2cb2f-1813-712a-959a-0d369d90013d', 1, '01a2cb2f-1892-713b-bb9b-9526b2c024bc', 'order.created', 2, '01a2cb2f-1813-712a-959a-0d369d90013d', '2026-12-31 08:19:50.931+00', '{"items": [{"name": "mug", "price": "69.00", "quantity": 3}], "amount": "207.00", "userId": "ada", "currency": "EUR", "discount": "0.00", "description": "test", "paymentMode": "auto", "voucherCode": null}', '{"actor": "ada", "source": "/order", "correlationid": "01a2cb2f-1892-713b-bb9b-9314ee0a259f"}', false, '2026-12-31 08:19:51.067048+00'),
	(2, '1661', 'order-01a2cb2f-1a4d-754e-b000-15fcd37b2774', 1, '01a2cb2f-1a82-74f4-814c-fe0a32de0c3b', 'order.created', 2, '01a2cb2f-1a4d-754e-b000-15fcd37b2774', '2026-12-31 08:19:51.5+00', '{"items": [], "amount": "207.00", "userId": "ada", "currency": "EUR", "discount": "0.00", "description": "test", "paymentMode": "auto", "voucherCode": null}', '{"actor": "ada", "source": "/order", "correlationid": "01a2cb2f-1a82-74f4-814c-fa22c871b6f9"}', false, '2026-12-31 08:19:51.560768+00'),
	(3, '1664', 'timeline-01a2cb2f-1813-712a-959a-0d369d90013d', 1, '01a2cb2f-1a2c-77c1-be43-937ae4937770', 'payment.requested', 1, '01a2cb2f-1813-712a-959a-0d369d90013d', '2026-12-31 08:19:51.466+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "expiresAt": null, "paymentMode": "auto"}', '{"actor": "payment", "source": "/payment", "sequence": "0000000001", "causationid": "01a2cb2f-1892-713b-bb9b-9526b2c024bc", "correlationid": "01a2cb2f-1892-713b-bb9b-9314ee0a259f"}', true, '2026-12-31 08:19:51.769166+00'),
	(4, '1664', 'timeline-01a2cb2f-1813-712a-959a-0d369d90013d', 2, '01a2cb2f-1a2c-77c1-be43-97b2f4d66026', 'payment.confirmed', 2, '01a2cb2f-1813-712a-959a-0d369d90013d', '2026-12-31 08:19:51.466+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "decision": {"seed": null, "policy": "description", "reason": "the description starts with \"test\""}, "attemptId": null, "reference": null}', '{"actor": "payment", "source": "/payment", "sequence": "0000000002", "causationid": "01a2cb2f-1892-713b-bb9b-9526b2c024bc", "correlationid": "01a2cb2f-1892-713b-bb9b-9314ee0a259f"}', true, '2026-12-31 08:19:51.769166+00'),
	(5, '1664', 'order-01a2cb2f-1813-712a-959a-0d369d90013d', 2, '01a2cb2f-1b56-708d-bea1-e96ee7e9bbb5', 'order.confirmed', 1, '01a2cb2f-1813-712a-959a-0d369d90013d', '2026-12-31 08:19:51.765+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR"}', '{"actor": "order", "source": "/order", "causationid": "01a2cb2f-1a2c-77c1-be43-97b2f4d66026", "correlationid": "01a2cb2f-1892-713b-bb9b-9314ee0a259f"}', false, '2026-12-31 08:19:51.769166+00'),
	(6, '1671', 'order-01a2cb2f-1813-712a-959a-0d369d90013d', 3, '01a2cb2f-1d1c-761a-a0e5-bafa4ede0d32', 'order.sent', 1, '01a2cb2f-1813-712a-959a-0d369d90013d', '2026-12-31 08:19:52.194+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "discount": "0.00"}', '{"actor": "order", "source": "/order", "causationid": "01a2cb2f-1b56-708d-bea1-e96ee7e9bbb5", "correlationid": "01a2cb2f-1892-713b-bb9b-9314ee0a259f"}', false, '2026-12-31 08:19:52.221363+00'),
	(7, '1676', 'timeline-01a2cb2f-1a4d-754e-b000-15fcd37b2774', 1, '01a2cb2f-1ce2-7434-b0d4-cec7739514a5', 'payment.requested', 1, '01a2cb2f-1a4d-754e-b000-15fcd37b2774', '2026-12-31 08:19:52.162+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "expiresAt": null, "paymentMode": "auto"}', '{"actor": "payment", "source": "/payment", "sequence": "0000000001", "causationid": "01a2cb2f-1a82-74f4-814c-fe0a32de0c3b", "correlationid": "01a2cb2f-1a82-74f4-814c-fa22c871b6f9"}', true, '2026-12-31 08:19:52.469939+00'),
	(8, '1676', 'timeline-01a2cb2f-1a4d-754e-b000-15fcd37b2774', 2, '01a2cb2f-1ce2-7434-b0d4-d1fbe932ab3b', 'payment.confirmed', 2, '01a2cb2f-1a4d-754e-b000-15fcd37b2774', '2026-12-31 08:19:52.162+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "decision": {"seed": null, "policy": "description", "reason": "the description starts with \"test\""}, "attemptId": null, "reference": null}', '{"actor": "payment", "source": "/payment", "sequence": "0000000002", "causationid": "01a2cb2f-1a82-74f4-814c-fe0a32de0c3b", "correlationid": "01a2cb2f-1a82-74f4-814c-fa22c871b6f9"}', true, '2026-12-31 08:19:52.469939+00'),
	(9, '1676', 'order-01a2cb2f-1a4d-754e-b000-15fcd37b2774', 2, '01a2cb2f-1e13-7021-bbab-98f255900dc9', 'order.confirmed', 1, '01a2cb2f-1a4d-754e-b000-15fcd37b2774', '2026-12-31 08:19:52.467+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR"}', '{"actor": "order", "source": "/order", "causationid": "01a2cb2f-1ce2-7434-b0d4-d1fbe932ab3b", "correlationid": "01a2cb2f-1a82-74f4-814c-fa22c871b6f9"}', false, '2026-12-31 08:19:52.469939+00'),
	(10, '1682', 'order-01a2cb2f-1a4d-754e-b000-15fcd37b2774', 3, '01a2cb2f-2026-7125-97b9-99e7ca82c702', 'order.sent', 1, '01a2cb2f-1a4d-754e-b000-15fcd37b2774', '2026-12-31 08:19:52.757+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "discount": "0.00"}', '{"actor": "order", "source": "/order", "causationid": "01a2cb2f-1e13-7021-bbab-98f255900dc9", "correlationid": "01a2cb2f-1a82-74f4-814c-fa22c871b6f9"}', false, '2026-12-31 08:19:53.000174+00'),
	(11, '1688', 'timeline-01a2cb2f-1813-712a-959a-0d369d90013d', 3, '01a2cb2f-1f39-76b2-92e1-b2bb594e5b23', 'voucher.issued', 1, '01a2cb2f-1813-712a-959a-0d369d90013d', '2026-12-31 08:19:52.618+00', '{"code": "YXMS-6BHM-TJG3", "amount": "5.00", "userId": "ada", "currency": "EUR", "expiresAt": "2027-03-31T08:19:52.618Z"}', '{"actor": "voucher", "source": "/voucher", "sequence": "0000000001", "causationid": "01a2cb2f-1d1c-761a-a0e5-bafa4ede0d32", "correlationid": "01a2cb2f-1892-713b-bb9b-9314ee0a259f"}', true, '2026-12-31 08:19:53.201935+00'),
	(12, '1694', 'timeline-01a2cb2f-1a4d-754e-b000-15fcd37b2774', 3, '01a2cb2f-2103-7405-8e1e-f238939b1b65', 'voucher.issued', 1, '01a2cb2f-1a4d-754e-b000-15fcd37b2774', '2026-12-31 08:19:53.209+00', '{"code": "Q96S-SSFN-KT3N", "amount": "5.00", "userId": "ada", "currency": "EUR", "expiresAt": "2027-03-31T08:19:53.209Z"}', '{"actor": "voucher", "source": "/voucher", "sequence": "0000000001", "causationid": "01a2cb2f-2026-7125-97b9-99e7ca82c702", "correlationid": "01a2cb2f-1a82-74f4-814c-fa22c871b6f9"}', true, '2026-12-31 08:19:53.398603+00'),
	(13, '1698', 'order-01a2cb2f-1813-712a-959a-0d369d90013d', 4, '01a2cb2f-2268-75c5-86c8-7cbf742a7113', 'order.delivered', 1, '01a2cb2f-1813-712a-959a-0d369d90013d', '2026-12-31 08:19:53.541+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR"}', '{"actor": "order", "source": "/order", "causationid": "01a2cb2f-1d1c-761a-a0e5-bafa4ede0d32", "correlationid": "01a2cb2f-1892-713b-bb9b-9314ee0a259f"}', false, '2026-12-31 08:19:53.577797+00'),
	(14, '1698', 'order-01a2cb2f-1a4d-754e-b000-15fcd37b2774', 4, '01a2cb2f-2268-75c5-86c8-826e58db80b1', 'order.delivered', 1, '01a2cb2f-1a4d-754e-b000-15fcd37b2774', '2026-12-31 08:19:53.541+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR"}', '{"actor": "order", "source": "/order", "causationid": "01a2cb2f-2026-7125-97b9-99e7ca82c702", "correlationid": "01a2cb2f-1a82-74f4-814c-fa22c871b6f9"}', false, '2026-12-31 08:19:53.577797+00'),
	(15, '1702', 'order-01a2cb2f-2454-7190-b7c5-bbaeb2de1a60', 1, '01a2cb2f-2457-71f6-8dca-1ce91b536f20', 'order.created', 2, '01a2cb2f-2454-7190-b7c5-bbaeb2de1a60', '2026-12-31 08:19:54.068+00', '{"items": [], "amount": "207.00", "userId": "ada", "currency": "EUR", "discount": "0.00", "description": "test", "paymentMode": "auto", "voucherCode": null}', '{"actor": "ada", "source": "/order", "correlationid": "01a2cb2f-2457-71f6-8dca-19bf836c0ab9"}', false, '2026-12-31 08:19:54.071985+00'),
	(16, '1706', 'order-01a2cb2f-247b-7615-a7ff-f2a3c8e592f0', 1, '01a2cb2f-249a-7609-9da9-79633d529358', 'order.created', 2, '01a2cb2f-247b-7615-a7ff-f2a3c8e592f0', '2026-12-31 08:19:54.107+00', '{"items": [], "amount": "207.00", "userId": "ada", "currency": "EUR", "discount": "0.00", "description": "test", "paymentMode": "manual", "voucherCode": null}', '{"actor": "ada", "source": "/order", "correlationid": "01a2cb2f-2499-7256-9dcf-4d522e2f0f1f"}', false, '2026-12-31 08:19:54.13939+00'),
	(17, '1710', 'order-01a2cb2f-24c5-734c-a92f-8fd4c7d8944a', 1, '01a2cb2f-24d0-7087-ab8e-cffafaf2febf', 'order.created', 2, '01a2cb2f-24c5-734c-a92f-8fd4c7d8944a', '2026-12-31 08:19:54.181+00', '{"items": [], "amount": "209.00", "userId": "ada", "currency": "EUR", "discount": "0.00", "description": "test", "paymentMode": "auto", "voucherCode": null}', '{"actor": "ada", "source": "/order", "correlationid": "01a2cb2f-24d0-7087-ab8e-c85678d9f091"}', false, '2026-12-31 08:19:54.200914+00'),
	(21, '1720', 'timeline-01a2cb2f-247b-7615-a7ff-f2a3c8e592f0', 1, '01a2cb2f-24ed-7469-96bc-88c41dce8e1d', 'payment.requested', 1, '01a2cb2f-247b-7615-a7ff-f2a3c8e592f0', '2026-12-31 08:19:54.22+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "expiresAt": "2027-01-01T08:19:54.220Z", "paymentMode": "manual"}', '{"actor": "payment", "source": "/payment", "sequence": "0000000001", "causationid": "01a2cb2f-249a-7609-9da9-79633d529358", "correlationid": "01a2cb2f-2499-7256-9dcf-4d522e2f0f1f"}', true, '2026-12-31 08:19:54.309524+00'),
	(18, '1711', 'timeline-01a2cb2f-2454-7190-b7c5-bbaeb2de1a60', 1, '01a2cb2f-2471-715a-af0a-46cae4098c6e', 'payment.requested', 1, '01a2cb2f-2454-7190-b7c5-bbaeb2de1a60', '2026-12-31 08:19:54.097+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "expiresAt": null, "paymentMode": "auto"}', '{"actor": "payment", "source": "/payment", "sequence": "0000000001", "causationid": "01a2cb2f-2457-71f6-8dca-1ce91b536f20", "correlationid": "01a2cb2f-2457-71f6-8dca-19bf836c0ab9"}', true, '2026-12-31 08:19:54.202186+00'),
	(19, '1711', 'timeline-01a2cb2f-2454-7190-b7c5-bbaeb2de1a60', 2, '01a2cb2f-2471-715a-af0a-4bd52628a8dc', 'payment.confirmed', 2, '01a2cb2f-2454-7190-b7c5-bbaeb2de1a60', '2026-12-31 08:19:54.097+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "decision": {"seed": null, "policy": "description", "reason": "the description starts with \"test\""}, "attemptId": null, "reference": null}', '{"actor": "payment", "source": "/payment", "sequence": "0000000002", "causationid": "01a2cb2f-2457-71f6-8dca-1ce91b536f20", "correlationid": "01a2cb2f-2457-71f6-8dca-19bf836c0ab9"}', true, '2026-12-31 08:19:54.202186+00'),
	(20, '1711', 'order-01a2cb2f-2454-7190-b7c5-bbaeb2de1a60', 2, '01a2cb2f-24d1-76e6-873a-56cf750c2a93', 'order.confirmed', 1, '01a2cb2f-2454-7190-b7c5-bbaeb2de1a60', '2026-12-31 08:19:54.193+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR"}', '{"actor": "order", "source": "/order", "causationid": "01a2cb2f-2471-715a-af0a-4bd52628a8dc", "correlationid": "01a2cb2f-2457-71f6-8dca-19bf836c0ab9"}', false, '2026-12-31 08:19:54.202186+00'),
	(22, '1721', 'order-01a2cb2f-2454-7190-b7c5-bbaeb2de1a60', 3, '01a2cb2f-2543-70d4-8407-fd866facdac7', 'order.sent', 1, '01a2cb2f-2454-7190-b7c5-bbaeb2de1a60', '2026-12-31 08:19:54.292+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "discount": "0.00"}', '{"actor": "order", "source": "/order", "causationid": "01a2cb2f-24d1-76e6-873a-56cf750c2a93", "correlationid": "01a2cb2f-2457-71f6-8dca-19bf836c0ab9"}', false, '2026-12-31 08:19:54.311658+00'),
	(23, '1728', 'timeline-01a2cb2f-2454-7190-b7c5-bbaeb2de1a60', 3, '01a2cb2f-25ce-7189-bbaf-8cb0dc056be3', 'voucher.issued', 1, '01a2cb2f-2454-7190-b7c5-bbaeb2de1a60', '2026-12-31 08:19:54.436+00', '{"code": "22GB-4QM9-5TPV", "amount": "5.00", "userId": "ada", "currency": "EUR", "expiresAt": "2027-03-31T08:19:54.436Z"}', '{"actor": "voucher", "source": "/voucher", "sequence": "0000000001", "causationid": "01a2cb2f-2543-70d4-8407-fd866facdac7", "correlationid": "01a2cb2f-2457-71f6-8dca-19bf836c0ab9"}', true, '2026-12-31 08:19:54.55412+00'),
	(24, '1732', 'order-01a2cb2f-26d0-7419-9b81-a5c561f67c9a', 1, '01a2cb2f-26d5-77ce-87fe-847c4c37f0c0', 'order.created', 2, '01a2cb2f-26d0-7419-9b81-a5c561f67c9a', '2026-12-31 08:19:54.704+00', '{"items": [], "amount": "208.00", "userId": "ada", "currency": "EUR", "discount": "0.00", "description": "test", "paymentMode": "auto", "voucherCode": null}', '{"actor": "ada", "source": "/order", "correlationid": "01a2cb2f-26d5-77ce-87fe-8042d9baf1f1"}', false, '2026-12-31 08:19:54.709985+00'),
	(25, '1741', 'order-01a2cb2f-2b42-72cc-8367-b5d2dcee1d1f', 1, '01a2cb2f-2b43-7285-abe0-9ab2a4e5df4f', 'order.created', 2, '01a2cb2f-2b42-72cc-8367-b5d2dcee1d1f', '2026-12-31 08:19:55.842+00', '{"items": [], "amount": "210.00", "userId": "ada", "currency": "EUR", "discount": "0.00", "description": "test", "paymentMode": "auto", "voucherCode": null}', '{"actor": "ada", "source": "/order", "correlationid": "01a2cb2f-2b43-7285-abe0-97737a2c76d1"}', false, '2026-12-31 08:19:55.85341+00');
INSERT INTO eventing.inbox VALUES
	('/payment', '01a2cb2f-1a2c-77c1-be43-937ae4937770', '2026-12-31 08:19:51.769166+00', '2026-12-31 08:19:51.466+00', 1),
	('/payment', '01a2cb2f-1a2c-77c1-be43-97b2f4d66026', '2026-12-31 08:19:51.769166+00', '2026-12-31 08:19:51.466+00', 1),
	('/timers', '01a2cb2f-1b56-708d-bea1-ec116d3e97e2', '2026-12-31 08:19:52.221363+00', '2026-12-31 08:19:51.765+00', 1),
	('/payment', '01a2cb2f-1ce2-7434-b0d4-cec7739514a5', '2026-12-31 08:19:52.469939+00', '2026-12-31 08:19:52.162+00', 1),
	('/payment', '01a2cb2f-1ce2-7434-b0d4-d1fbe932ab3b', '2026-12-31 08:19:52.469939+00', '2026-12-31 08:19:52.162+00', 1),
	('/timers', '01a2cb2f-1e14-70da-b66e-91b00daa1758', '2026-12-31 08:19:53.000174+00', '2026-12-31 08:19:52.467+00', 1),
	('/voucher', '01a2cb2f-1f39-76b2-92e1-b2bb594e5b23', '2026-12-31 08:19:53.201935+00', '2026-12-31 08:19:52.618+00', 1),
	('/voucher', '01a2cb2f-2103-7405-8e1e-f238939b1b65', '2026-12-31 08:19:53.398603+00', '2026-12-31 08:19:53.209+00', 1),
	('/timers', '01a2cb2f-1d1c-761a-a0e5-be00bfa948f7', '2026-12-31 08:19:53.577797+00', '2026-12-31 08:19:52.194+00', 1),
	('/timers', '01a2cb2f-2027-731d-b1ae-15a092af071d', '2026-12-31 08:19:53.577797+00', '2026-12-31 08:19:52.757+00', 1),
	('/payment', '01a2cb2f-2471-715a-af0a-46cae4098c6e', '2026-12-31 08:19:54.202186+00', '2026-12-31 08:19:54.097+00', 1),
	('/payment', '01a2cb2f-2471-715a-af0a-4bd52628a8dc', '2026-12-31 08:19:54.202186+00', '2026-12-31 08:19:54.097+00', 1),
	('/payment', '01a2cb2f-24ed-7469-96bc-88c41dce8e1d', '2026-12-31 08:19:54.309524+00', '2026-12-31 08:19:54.22+00', 1),
	('/timers', '01a2cb2f-24d1-76e6-873a-5b6a268e652a', '2026-12-31 08:19:54.311658+00', '2026-12-31 08:19:54.193+00', 1),
	('/voucher', '01a2cb2f-25ce-7189-bbaf-8cb0dc056be3', '2026-12-31 08:19:54.55412+00', '2026-12-31 08:19:54.436+00', 1);
INSERT INTO eventing.lag_samples VALUES
	('2026-12-31 08:19:45+00', 0, 0, 0);


INSERT INTO eventing.relay_checkpoint VALUES
	(true, '1728', 23);
INSERT INTO eventing.timers VALUES
	('delivery-01a2cb2f-2454-7190-b7c5-bbaeb2de1a60', '01a2cb2f-2544-734b-956f-283af94aa535', '2026-12-31 09:19:54.292+00', 'order.delivery-due', '01a2cb2f-2454-7190-b7c5-bbaeb2de1a60', '{"causationid": "01a2cb2f-2543-70d4-8407-fd866facdac7", "correlationid": "01a2cb2f-2457-71f6-8dca-19bf836c0ab9"}', NULL, 0, NULL);

INSERT INTO public.migrations VALUES
	(1, 1764000000000, 'EventLog1764000000000'),
	(2, 1764000000001, 'InboxAndTimers1764000000001'),
	(3, 1764000000002, 'TriesAndRetention1764000000002'),
	(4, 1764000000003, 'Operations1764000000003'),
	(5, 1764000000004, 'RecordedEvents1764000000004'),
	(6, 1764000000005, 'Rebuilds1764000000005'),
	(7, 1764000000006, 'Answers1764000000006'),
	(8, 1764000000007, 'Activity1764000000007'),
	(9, 1764000000008, 'Journeys1764000000008'),
	(10, 1764000100000, 'Orders1764000100000');
INSERT INTO public.orders VALUES
	('01a2cb2f-1813-712a-959a-0d369d90013d', 'ada', 207.00, 'EUR', 'test', '[{"name": "mug", "price": "69.00", "quantity": 3}]', 'delivered', NULL, 'auto', NULL, 0.00, '2026-12-31 08:19:50.931+00', '2026-12-31 08:19:53.541+00', 4),
	('01a2cb2f-1a4d-754e-b000-15fcd37b2774', 'ada', 207.00, 'EUR', 'test', '[]', 'delivered', NULL, 'auto', NULL, 0.00, '2026-12-31 08:19:51.5+00', '2026-12-31 08:19:53.541+00', 4),
	('01a2cb2f-247b-7615-a7ff-f2a3c8e592f0', 'ada', 207.00, 'EUR', 'test', '[]', 'created', NULL, 'manual', NULL, 0.00, '2026-12-31 08:19:54.107+00', '2026-12-31 08:19:54.107+00', 1),
	('01a2cb2f-24c5-734c-a92f-8fd4c7d8944a', 'ada', 209.00, 'EUR', 'test', '[]', 'created', NULL, 'auto', NULL, 0.00, '2026-12-31 08:19:54.181+00', '2026-12-31 08:19:54.181+00', 1),
	('01a2cb2f-2454-7190-b7c5-bbaeb2de1a60', 'ada', 207.00, 'EUR', 'test', '[]', 'sent', NULL, 'auto', NULL, 0.00, '2026-12-31 08:19:54.068+00', '2026-12-31 08:19:54.292+00', 3),
	('01a2cb2f-26d0-7419-9b81-a5c561f67c9a', 'ada', 208.00, 'EUR', 'test', '[]', 'created', NULL, 'auto', NULL, 0.00, '2026-12-31 08:19:54.704+00', '2026-12-31 08:19:54.704+00', 1),
	('01a2cb2f-2b42-72cc-8367-b5d2dcee1d1f', 'ada', 210.00, 'EUR', 'test', '[]', 'created', NULL, 'auto', NULL, 0.00, '2026-12-31 08:19:55.842+00', '2026-12-31 08:19:55.842+00', 1);
SELECT pg_catalog.setval('eventing.dead_letters_id_seq', 1, false);
SELECT pg_catalog.setval('eventing.event_log_position_seq', 25, true);
SELECT pg_catalog.setval('public.migrations_id_seq', 10, true);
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
    ADD CONSTRAINT inbox_message PRIMARY KEY (source, id);
ALTER TABLE ONLY eventing.lag_samples
    ADD CONSTRAINT lag_samples_pkey PRIMARY KEY (at);
ALTER TABLE ONLY eventing.operations
    ADD CONSTRAINT operations_pkey PRIMARY KEY (id);
ALTER TABLE ONLY eventing.rebuilds
    ADD CONSTRAINT rebuilds_pkey PRIMARY KEY (projection);
ALTER TABLE ONLY eventing.relay_checkpoint
    ADD CONSTRAINT relay_checkpoint_pkey PRIMARY KEY (only_row);
ALTER TABLE ONLY eventing.timers
    ADD CONSTRAINT timers_pkey PRIMARY KEY (key);
ALTER TABLE ONLY eventing.tries
    ADD CONSTRAINT tries_pkey PRIMARY KEY (body_hash);
ALTER TABLE ONLY public.migrations
    ADD CONSTRAINT "PK_8c82d7f526340ab734260ea46be" PRIMARY KEY (id);
ALTER TABLE ONLY public.orders
    ADD CONSTRAINT orders_pkey PRIMARY KEY (id);
CREATE INDEX answers_answered_at ON eventing.answers USING brin (answered_at) WITH (autosummarize='on');
CREATE INDEX dead_letters_parked_at ON eventing.dead_letters USING btree (parked_at, letter_id);
CREATE INDEX event_log_appended_at ON eventing.event_log USING brin (appended_at) WITH (autosummarize='on');
CREATE INDEX event_log_transaction ON eventing.event_log USING btree (transaction_id, "position");
CREATE INDEX inbox_handled_at ON eventing.inbox USING brin (handled_at) WITH (autosummarize='on');
CREATE INDEX operations_at ON eventing.operations USING btree (at, id);
CREATE INDEX operations_event_id ON eventing.operations USING btree (event_id);
CREATE INDEX timers_due ON eventing.timers USING btree (due);
CREATE INDEX timers_subject ON eventing.timers USING btree (subject);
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
CREATE TABLE eventing.dead_letters (
    id bigint NOT NULL,
    service text NOT NULL,
    body bytea NOT NULL,
    reason text NOT NULL,
    error text NOT NULL,
    stack text NOT NULL,
    tries integer NOT NULL,
    parked_at timestamp with time zone DEFAULT now() NOT NULL,
    letter_id uuid DEFAULT gen_random_uuid() NOT NULL,
    type text,
    subject text,
    event_id text,
    first_failed_at timestamp with time zone DEFAULT now() NOT NULL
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
    stream text NOT NULL,
    version integer NOT NULL,
    id text NOT NULL,
    type text NOT NULL,
    schema_version integer NOT NULL,
    subject text NOT NULL,
    "time" timestamp with time zone NOT NULL,
    data jsonb NOT NULL,
    metadata jsonb NOT NULL,
    internal boolean NOT NULL,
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
    handled_at timestamp with time zone DEFAULT now() NOT NULL,
    event_time timestamp with time zone,
    tries integer
);
CREATE TABLE eventing.lag_samples (
    at timestamp with time zone NOT NULL,
    pending integer NOT NULL,
    lag_seconds double precision NOT NULL,
    waiting integer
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
CREATE TABLE eventing.relay_checkpoint (
    only_row boolean DEFAULT true NOT NULL,
    transaction_id xid8 NOT NULL,
    "position" bigint NOT NULL,
    CONSTRAINT relay_checkpoint_only_row_check CHECK (only_row)
);
CREATE TABLE eventing.timers (
    key text NOT NULL,
    id uuid NOT NULL,
    due timestamp with time zone NOT NULL,
    type text NOT NULL,
    subject text NOT NULL,
    metadata jsonb NOT NULL,
    claimed_until timestamp with time zone,
    rounds integer DEFAULT 0 NOT NULL,
    error text
);
CREATE TABLE eventing.tries (
    body_hash text NOT NULL,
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

INSERT INTO eventing.dead_letters OVERRIDING SYSTEM VALUE VALUES
	(1, 'payment', '{"specversion":"1.0","id":"01a2cb2f-24d0-7087-ab8e-cffafaf2febf","source":"/order","type":"order.created","subject":"01a2cb2f-24c5-734c-a92f-8fd4c7d8944a","time":"2026-12-31T08:19:54.181Z","datacontenttype":"application/json","dataschema":"https://ordermill.dev/schemas/order.created/v2","data":{"items":[],"amount":"209.00","userId":"ada","currency":"EUR","discount":"0.00","description":"test","paymentMode":"auto","voucherCode":null},"correlationid":"01a2cb2f-24d0-7087-ab8e-c85678d9f091","sequence":"0000000001","actor":"ada"}', 'rejected', 'DomainError: text with characters that cannot be stored', 'DomainError: text with characters that cannot be stored
    at translateError (file:///.artifacts/release-QOpnOW/packages/eventing/dist/src/postgres/errors.js:23:16)
    at Database.query (file:///.artifacts/release-QOpnOW/packages/eventing/dist/src/postgres/database.js:48:19)
    at process.processTicksAndRejections (node:internal/process/task_queues:95:5)
    at async PostgresUnitOfWork.commit (file:///.artifacts/release-QOpnOW/packages/eventing/dist/src/postgres/unit-of-work.js:136:9)
    at async PostgresUnitOfWork.run (file:///.artifacts/release-QOpnOW/packages/eventing/dist/src/postgres/unit-of-work.js:43:17)
    at async whenStored (file:///.artifacts/release-QOpnOW/packages/eventing/dist/src/processor.js:115:13)
    at async tryEvent (file:///.artifacts/release-QOpnOW/packages/eventing/dist/src/processor.js:47:23)
    at async processBatch (file:///.artifacts/release-QOpnOW/packages/eventing/dist/src/processor.js:91:54)
    at async Object.process (file:///.artifacts/release-QOpnOW/packages/service-kit/dist/src/metrics/messages.js:15:21)
    at async InProcessConsumer.process (file:///.artifacts/release-QOpnOW/packages/eventing/dist/src/in-process/consumer.js:40:20)
caused by error: character_not_in_repertoire
    at /node_modules/pg-pool/index.js:45:11
    at process.processTicksAndRejections (node:internal/process/task_queues:95:5)
    at async Database.query (file:///.artifacts/release-QOpnOW/packages/eventing/dist/src/postgres/database.js:45:21)
    at async PostgresUnitOfWork.commit (file:///.artifacts/release-QOpnOW/packages/eventing/dist/src/postgres/unit-of-work.js:136:9)
    at async PostgresUnitOfWork.run (file:///.artifacts/release-QOpnOW/packages/eventing/dist/src/postgres/unit-of-work.js:43:17)
    at async whenStored (file:///.artifacts/release-QOpnOW/packages/eventing/dist/src/processor.js:115:13)
    at async tryEvent (file:///.artifacts/release-QOpnOW/packages/eventing/dist/src/processor.js:47:23)
    at async processBatch (file:///.artifacts/release-QOpnOW/packages/eventing/dist/src/processor.js:91:54)
    at async Object.process (file:///.artifacts/release-QOpnOW/packages/service-kit/dist/src/metrics/messages.js:15:21)
    at async InProcessConsumer.process (file:///.artifacts/release-QOpnOW/packages/eventing/dist/src/in-process/consumer.js:40:20)', 1, '2026-12-31 08:19:54.563+00', '01a2cb2f-2643-73a7-bb1f-527db740d06a', 'order.created', '01a2cb2f-24c5-734c-a92f-8fd4c7d8944a', '01a2cb2f-24d0-7087-ab8e-cffafaf2febf', '2026-12-31 08:19:54.559+00');
INSERT INTO eventing.event_log OVERRIDING SYSTEM VALUE VALUES
	(1, '1660', 'payment-01a2cb2f-1813-712a-959a-0d369d90013d', 1, '01a2cb2f-1a2c-77c1-be43-937ae4937770', 'payment.requested', 1, '01a2cb2f-1813-712a-959a-0d369d90013d', '2026-12-31 08:19:51.466+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "expiresAt": null, "paymentMode": "auto"}', '{"actor": "payment", "source": "/payment", "causationid": "01a2cb2f-1892-713b-bb9b-9526b2c024bc", "correlationid": "01a2cb2f-1892-713b-bb9b-9314ee0a259f"}', false, '2026-12-31 08:19:51.470278+00'),
	(2, '1660', 'payment-01a2cb2f-1813-712a-959a-0d369d90013d', 2, '01a2cb2f-1a2c-77c1-be43-97b2f4d66026', 'payment.confirmed', 2, '01a2cb2f-1813-712a-959a-0d369d90013d', '2026-12-31 08:19:51.466+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "decision": {"seed": null, "policy": "description", "reason": "the description starts with \"test\""}, "attemptId": null, "reference": null}', '{"actor": "payment", "source": "/payment", "causationid": "01a2cb2f-1892-713b-bb9b-9526b2c024bc", "correlationid": "01a2cb2f-1892-713b-bb9b-9314ee0a259f"}', false, '2026-12-31 08:19:51.470278+00'),
	(3, '1670', 'payment-01a2cb2f-1a4d-754e-b000-15fcd37b2774', 1, '01a2cb2f-1ce2-7434-b0d4-cec7739514a5', 'payment.requested', 1, '01a2cb2f-1a4d-754e-b000-15fcd37b2774', '2026-12-31 08:19:52.162+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "expiresAt": null, "paymentMode": "auto"}', '{"actor": "payment", "source": "/payment", "causationid": "01a2cb2f-1a82-74f4-814c-fe0a32de0c3b", "correlationid": "01a2cb2f-1a82-74f4-814c-fa22c871b6f9"}', false, '2026-12-31 08:19:52.163201+00'),
	(4, '1670', 'payment-01a2cb2f-1a4d-754e-b000-15fcd37b2774', 2, '01a2cb2f-1ce2-7434-b0d4-d1fbe932ab3b', 'payment.confirmed', 2, '01a2cb2f-1a4d-754e-b000-15fcd37b2774', '2026-12-31 08:19:52.162+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "decision": {"seed": null, "policy": "description", "reason": "the description starts with \"test\""}, "attemptId": null, "reference": null}', '{"actor": "payment", "source": "/payment", "causationid": "01a2cb2f-1a82-74f4-814c-fe0a32de0c3b", "correlationid": "01a2cb2f-1a82-74f4-814c-fa22c871b6f9"}', false, '2026-12-31 08:19:52.163201+00'),
	(5, '1704', 'payment-01a2cb2f-2454-7190-b7c5-bbaeb2de1a60', 1, '01a2cb2f-2471-715a-af0a-46cae4098c6e', 'payment.requested', 1, '01a2cb2f-2454-7190-b7c5-bbaeb2de1a60', '2026-12-31 08:19:54.097+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "expiresAt": null, "paymentMode": "auto"}', '{"actor": "payment", "source": "/payment", "causationid": "01a2cb2f-2457-71f6-8dca-1ce91b536f20", "correlationid": "01a2cb2f-2457-71f6-8dca-19bf836c0ab9"}', false, '2026-12-31 08:19:54.101384+00'),
	(6, '1704', 'payment-01a2cb2f-2454-7190-b7c5-bbaeb2de1a60', 2, '01a2cb2f-2471-715a-af0a-4bd52628a8dc', 'payment.confirmed', 2, '01a2cb2f-2454-7190-b7c5-bbaeb2de1a60', '2026-12-31 08:19:54.097+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "decision": {"seed": null, "policy": "description", "reason": "the description starts with \"test\""}, "attemptId": null, "reference": null}', '{"actor": "payment", "source": "/payment", "causationid": "01a2cb2f-2457-71f6-8dca-1ce91b536f20", "correlationid": "01a2cb2f-2457-71f6-8dca-19bf836c0ab9"}', false, '2026-12-31 08:19:54.101384+00'),
	(7, '1712', 'payment-01a2cb2f-247b-7615-a7ff-f2a3c8e592f0', 1, '01a2cb2f-24ed-7469-96bc-88c41dce8e1d', 'payment.requested', 1, '01a2cb2f-247b-7615-a7ff-f2a3c8e592f0', '2026-12-31 08:19:54.22+00', '{"amount": "207.00", "userId": "ada", "currency": "EUR", "expiresAt": "2027-01-01T08:19:54.220Z", "paymentMode": "manual"}', '{"actor": "payment", "source": "/payment", "causationid": "01a2cb2f-249a-7609-9da9-79633d529358", "correlationid": "01a2cb2f-2499-7256-9dcf-4d522e2f0f1f"}', false, '2026-12-31 08:19:54.222385+00');
INSERT INTO eventing.inbox VALUES
	('/order', '01a2cb2f-1892-713b-bb9b-9526b2c024bc', '2026-12-31 08:19:51.470278+00', '2026-12-31 08:19:50.931+00', 1),
	('/order', '01a2cb2f-1a82-74f4-814c-fe0a32de0c3b', '2026-12-31 08:19:52.163201+00', '2026-12-31 08:19:51.5+00', 1),
	('/order', '01a2cb2f-1b56-708d-bea1-e96ee7e9bbb5', '2026-12-31 08:19:52.349355+00', '2026-12-31 08:19:51.765+00', 1),
	('/order', '01a2cb2f-1e13-7021-bbab-98f255900dc9', '2026-12-31 08:19:53.030362+00', '2026-12-31 08:19:52.467+00', 1),
	('/order', '01a2cb2f-2457-71f6-8dca-1ce91b536f20', '2026-12-31 08:19:54.101384+00', '2026-12-31 08:19:54.068+00', 1),
	('/order', '01a2cb2f-249a-7609-9da9-79633d529358', '2026-12-31 08:19:54.222385+00', '2026-12-31 08:19:54.107+00', 1),
	('/order', '01a2cb2f-24d1-76e6-873a-56cf750c2a93', '2026-12-31 08:19:54.475899+00', '2026-12-31 08:19:54.193+00', 1);
INSERT INTO eventing.lag_samples VALUES
	('2026-12-31 08:19:45+00', 0, 0, 0);


INSERT INTO eventing.relay_checkpoint VALUES
	(true, '1712', 7);
INSERT INTO eventing.timers VALUES
	('expiry-01a2cb2f-247b-7615-a7ff-f2a3c8e592f0', '01a2cb2f-24ed-7469-96bc-8f2d4410bcac', '2027-01-01 08:19:54.22+00', 'payment.expiry-due', '01a2cb2f-247b-7615-a7ff-f2a3c8e592f0', '{"causationid": "01a2cb2f-24ed-7469-96bc-88c41dce8e1d", "correlationid": "01a2cb2f-2499-7256-9dcf-4d522e2f0f1f"}', NULL, 0, NULL);

INSERT INTO public.migrations VALUES
	(1, 1764000000000, 'EventLog1764000000000'),
	(2, 1764000000001, 'InboxAndTimers1764000000001'),
	(3, 1764000000002, 'TriesAndRetention1764000000002'),
	(4, 1764000000003, 'Operations1764000000003'),
	(5, 1764000000004, 'RecordedEvents1764000000004'),
	(6, 1764000000005, 'Rebuilds1764000000005'),
	(7, 1764000000006, 'Answers1764000000006'),
	(8, 1764000000007, 'Activity1764000000007'),
	(9, 1764000000008, 'Journeys1764000000008'),
	(10, 1764000200000, 'Payments1764000200000'),
	(11, 1764000200001, 'SimulatedGateway1764000200001');
INSERT INTO public.payments VALUES
	('01a2cb2f-1813-712a-959a-0d369d90013d', 'ada', 207.00, 'EUR', 'confirmed', 'the description starts with "test"', 'description', '[{"id": null, "card": null, "number": 1, "reason": "the description starts with \"test\"", "status": "succeeded", "createdAt": "2026-12-31T08:19:51.466Z"}]', '[]', '2026-12-31 08:19:51.466+00', '2026-12-31 08:19:51.466+00', 2),
	('01a2cb2f-1a4d-754e-b000-15fcd37b2774', 'ada', 207.00, 'EUR', 'confirmed', 'the description starts with "test"', 'description', '[{"id": null, "card": null, "number": 1, "reason": "the description starts with \"test\"", "status": "succeeded", "createdAt": "2026-12-31T08:19:52.162Z"}]', '[]', '2026-12-31 08:19:52.162+00', '2026-12-31 08:19:52.162+00', 2),
	('01a2cb2f-2454-7190-b7c5-bbaeb2de1a60', 'ada', 207.00, 'EUR', 'confirmed', 'the description starts with "test"', 'description', '[{"id": null, "card": null, "number": 1, "reason": "the description starts with \"test\"", "status": "succeeded", "createdAt": "2026-12-31T08:19:54.097Z"}]', '[]', '2026-12-31 08:19:54.097+00', '2026-12-31 08:19:54.097+00', 2),
	('01a2cb2f-247b-7615-a7ff-f2a3c8e592f0', 'ada', 207.00, 'EUR', 'pending', NULL, NULL, '[]', '[]', '2026-12-31 08:19:54.22+00', '2026-12-31 08:19:54.22+00', 1);


SELECT pg_catalog.setval('eventing.dead_letters_id_seq', 1, true);
SELECT pg_catalog.setval('eventing.event_log_position_seq', 14, true);
SELECT pg_catalog.setval('public.attempts', 5, true);
SELECT pg_catalog.setval('public.migrations_id_seq', 11, true);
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
    ADD CONSTRAINT inbox_message PRIMARY KEY (source, id);
ALTER TABLE ONLY eventing.lag_samples
    ADD CONSTRAINT lag_samples_pkey PRIMARY KEY (at);
ALTER TABLE ONLY eventing.operations
    ADD CONSTRAINT operations_pkey PRIMARY KEY (id);
ALTER TABLE ONLY eventing.rebuilds
    ADD CONSTRAINT rebuilds_pkey PRIMARY KEY (projection);
ALTER TABLE ONLY eventing.relay_checkpoint
    ADD CONSTRAINT relay_checkpoint_pkey PRIMARY KEY (only_row);
ALTER TABLE ONLY eventing.timers
    ADD CONSTRAINT timers_pkey PRIMARY KEY (key);
ALTER TABLE ONLY eventing.tries
    ADD CONSTRAINT tries_pkey PRIMARY KEY (body_hash);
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
CREATE INDEX event_log_transaction ON eventing.event_log USING btree (transaction_id, "position");
CREATE INDEX inbox_handled_at ON eventing.inbox USING brin (handled_at) WITH (autosummarize='on');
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
CREATE TABLE eventing.dead_letters (
    id bigint NOT NULL,
    service text NOT NULL,
    body bytea NOT NULL,
    reason text NOT NULL,
    error text NOT NULL,
    stack text NOT NULL,
    tries integer NOT NULL,
    parked_at timestamp with time zone DEFAULT now() NOT NULL,
    letter_id uuid DEFAULT gen_random_uuid() NOT NULL,
    type text,
    subject text,
    event_id text,
    first_failed_at timestamp with time zone DEFAULT now() NOT NULL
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
    stream text NOT NULL,
    version integer NOT NULL,
    id text NOT NULL,
    type text NOT NULL,
    schema_version integer NOT NULL,
    subject text NOT NULL,
    "time" timestamp with time zone NOT NULL,
    data jsonb NOT NULL,
    metadata jsonb NOT NULL,
    internal boolean NOT NULL,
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
    handled_at timestamp with time zone DEFAULT now() NOT NULL,
    event_time timestamp with time zone,
    tries integer
);
CREATE TABLE eventing.lag_samples (
    at timestamp with time zone NOT NULL,
    pending integer NOT NULL,
    lag_seconds double precision NOT NULL,
    waiting integer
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
CREATE TABLE eventing.relay_checkpoint (
    only_row boolean DEFAULT true NOT NULL,
    transaction_id xid8 NOT NULL,
    "position" bigint NOT NULL,
    CONSTRAINT relay_checkpoint_only_row_check CHECK (only_row)
);
CREATE TABLE eventing.timers (
    key text NOT NULL,
    id uuid NOT NULL,
    due timestamp with time zone NOT NULL,
    type text NOT NULL,
    subject text NOT NULL,
    metadata jsonb NOT NULL,
    claimed_until timestamp with time zone,
    rounds integer DEFAULT 0 NOT NULL,
    error text
);
CREATE TABLE eventing.tries (
    body_hash text NOT NULL,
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
    version integer NOT NULL
);
ALTER TABLE ONLY public.migrations ALTER COLUMN id SET DEFAULT nextval('public.migrations_id_seq'::regclass);


INSERT INTO eventing.event_log OVERRIDING SYSTEM VALUE VALUES
	(1, '1681', 'voucher-01a2cb2f-1813-712a-959a-0d369d90013d', 1, '01a2cb2f-1f39-76b2-92e1-b2bb594e5b23', 'voucher.issued', 1, '01a2cb2f-1813-712a-959a-0d369d90013d', '2026-12-31 08:19:52.618+00', '{"code": "YXMS-6BHM-TJG3", "amount": "5.00", "userId": "ada", "currency": "EUR", "expiresAt": "2027-03-31T08:19:52.618Z"}', '{"actor": "voucher", "source": "/voucher", "causationid": "01a2cb2f-1d1c-761a-a0e5-bafa4ede0d32", "correlationid": "01a2cb2f-1892-713b-bb9b-9314ee0a259f"}', false, '2026-12-31 08:19:52.795805+00'),
	(2, '1689', 'voucher-01a2cb2f-1a4d-754e-b000-15fcd37b2774', 1, '01a2cb2f-2103-7405-8e1e-f238939b1b65', 'voucher.issued', 1, '01a2cb2f-1a4d-754e-b000-15fcd37b2774', '2026-12-31 08:19:53.209+00', '{"code": "Q96S-SSFN-KT3N", "amount": "5.00", "userId": "ada", "currency": "EUR", "expiresAt": "2027-03-31T08:19:53.209Z"}', '{"actor": "voucher", "source": "/voucher", "causationid": "01a2cb2f-2026-7125-97b9-99e7ca82c702", "correlationid": "01a2cb2f-1a82-74f4-814c-fa22c871b6f9"}', false, '2026-12-31 08:19:53.221544+00'),
	(3, '1725', 'voucher-01a2cb2f-2454-7190-b7c5-bbaeb2de1a60', 1, '01a2cb2f-25ce-7189-bbaf-8cb0dc056be3', 'voucher.issued', 1, '01a2cb2f-2454-7190-b7c5-bbaeb2de1a60', '2026-12-31 08:19:54.436+00', '{"code": "22GB-4QM9-5TPV", "amount": "5.00", "userId": "ada", "currency": "EUR", "expiresAt": "2027-03-31T08:19:54.436Z"}', '{"actor": "voucher", "source": "/voucher", "causationid": "01a2cb2f-2543-70d4-8407-fd866facdac7", "correlationid": "01a2cb2f-2457-71f6-8dca-19bf836c0ab9"}', false, '2026-12-31 08:19:54.449412+00');
INSERT INTO eventing.inbox VALUES
	('/order', '01a2cb2f-1892-713b-bb9b-9526b2c024bc', '2026-12-31 08:19:51.447973+00', '2026-12-31 08:19:50.931+00', 1),
	('/order', '01a2cb2f-1a82-74f4-814c-fe0a32de0c3b', '2026-12-31 08:19:52.041279+00', '2026-12-31 08:19:51.5+00', 1),
	('/order', '01a2cb2f-1d1c-761a-a0e5-bafa4ede0d32', '2026-12-31 08:19:52.795805+00', '2026-12-31 08:19:52.194+00', 1),
	('/order', '01a2cb2f-2026-7125-97b9-99e7ca82c702', '2026-12-31 08:19:53.221544+00', '2026-12-31 08:19:52.757+00', 1),
	('/order', '01a2cb2f-2457-71f6-8dca-1ce91b536f20', '2026-12-31 08:19:54.107579+00', '2026-12-31 08:19:54.068+00', 1),
	('/order', '01a2cb2f-249a-7609-9da9-79633d529358', '2026-12-31 08:19:54.223696+00', '2026-12-31 08:19:54.107+00', 1),
	('/order', '01a2cb2f-24d0-7087-ab8e-cffafaf2febf', '2026-12-31 08:19:54.29966+00', '2026-12-31 08:19:54.181+00', 1),
	('/order', '01a2cb2f-2543-70d4-8407-fd866facdac7', '2026-12-31 08:19:54.449412+00', '2026-12-31 08:19:54.292+00', 1),
	('/order', '01a2cb2f-26d5-77ce-87fe-847c4c37f0c0', '2026-12-31 08:19:54.734916+00', '2026-12-31 08:19:54.704+00', 1);
INSERT INTO eventing.lag_samples VALUES
	('2026-12-31 08:19:45+00', 0, 0, 0);


INSERT INTO eventing.relay_checkpoint VALUES
	(true, '1725', 3);
INSERT INTO eventing.timers VALUES
	('expiry-01a2cb2f-1813-712a-959a-0d369d90013d', '01a2cb2f-1f5a-7697-8941-9a09393bbcbd', '2027-03-31 08:19:52.618+00', 'voucher.expiry-due', '01a2cb2f-1813-712a-959a-0d369d90013d', '{"causationid": "01a2cb2f-1f39-76b2-92e1-b2bb594e5b23", "correlationid": "01a2cb2f-1892-713b-bb9b-9314ee0a259f"}', NULL, 0, NULL),
	('expiry-01a2cb2f-1a4d-754e-b000-15fcd37b2774', '01a2cb2f-2103-7405-8e1e-f5a22732caba', '2027-03-31 08:19:53.209+00', 'voucher.expiry-due', '01a2cb2f-1a4d-754e-b000-15fcd37b2774', '{"causationid": "01a2cb2f-2103-7405-8e1e-f238939b1b65", "correlationid": "01a2cb2f-1a82-74f4-814c-fa22c871b6f9"}', NULL, 0, NULL),
	('expiry-01a2cb2f-2454-7190-b7c5-bbaeb2de1a60', '01a2cb2f-25ce-7189-bbaf-9273c0764fbd', '2027-03-31 08:19:54.436+00', 'voucher.expiry-due', '01a2cb2f-2454-7190-b7c5-bbaeb2de1a60', '{"causationid": "01a2cb2f-25ce-7189-bbaf-8cb0dc056be3", "correlationid": "01a2cb2f-2457-71f6-8dca-19bf836c0ab9"}', NULL, 0, NULL);

INSERT INTO public.migrations VALUES
	(1, 1764000000000, 'EventLog1764000000000'),
	(2, 1764000000001, 'InboxAndTimers1764000000001'),
	(3, 1764000000002, 'TriesAndRetention1764000000002'),
	(4, 1764000000003, 'Operations1764000000003'),
	(5, 1764000000004, 'RecordedEvents1764000000004'),
	(6, 1764000000005, 'Rebuilds1764000000005'),
	(7, 1764000000006, 'Answers1764000000006'),
	(8, 1764000000007, 'Activity1764000000007'),
	(9, 1764000000008, 'Journeys1764000000008'),
	(10, 1764000300000, 'Vouchers1764000300000');
INSERT INTO public.vouchers VALUES
	('01a2cb2f-1813-712a-959a-0d369d90013d', 'YXMS-6BHM-TJG3', 'ada', 5.00, 'EUR', 'issued', '2027-03-31 08:19:52.618+00', '2026-12-31 08:19:52.618+00', '2026-12-31 08:19:52.618+00', 1),
	('01a2cb2f-1a4d-754e-b000-15fcd37b2774', 'Q96S-SSFN-KT3N', 'ada', 5.00, 'EUR', 'issued', '2027-03-31 08:19:53.209+00', '2026-12-31 08:19:53.209+00', '2026-12-31 08:19:53.209+00', 1),
	('01a2cb2f-2454-7190-b7c5-bbaeb2de1a60', '22GB-4QM9-5TPV', 'ada', 5.00, 'EUR', 'issued', '2027-03-31 08:19:54.436+00', '2026-12-31 08:19:54.436+00', '2026-12-31 08:19:54.436+00', 1);
SELECT pg_catalog.setval('eventing.dead_letters_id_seq', 1, false);
SELECT pg_catalog.setval('eventing.event_log_position_seq', 3, true);
SELECT pg_catalog.setval('public.migrations_id_seq', 10, true);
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
    ADD CONSTRAINT inbox_message PRIMARY KEY (source, id);
ALTER TABLE ONLY eventing.lag_samples
    ADD CONSTRAINT lag_samples_pkey PRIMARY KEY (at);
ALTER TABLE ONLY eventing.operations
    ADD CONSTRAINT operations_pkey PRIMARY KEY (id);
ALTER TABLE ONLY eventing.rebuilds
    ADD CONSTRAINT rebuilds_pkey PRIMARY KEY (projection);
ALTER TABLE ONLY eventing.relay_checkpoint
    ADD CONSTRAINT relay_checkpoint_pkey PRIMARY KEY (only_row);
ALTER TABLE ONLY eventing.timers
    ADD CONSTRAINT timers_pkey PRIMARY KEY (key);
ALTER TABLE ONLY eventing.tries
    ADD CONSTRAINT tries_pkey PRIMARY KEY (body_hash);
ALTER TABLE ONLY public.migrations
    ADD CONSTRAINT "PK_8c82d7f526340ab734260ea46be" PRIMARY KEY (id);
ALTER TABLE ONLY public.vouchers
    ADD CONSTRAINT vouchers_code UNIQUE (code);
ALTER TABLE ONLY public.vouchers
    ADD CONSTRAINT vouchers_pkey PRIMARY KEY (order_id);
CREATE INDEX answers_answered_at ON eventing.answers USING brin (answered_at) WITH (autosummarize='on');
CREATE INDEX dead_letters_parked_at ON eventing.dead_letters USING btree (parked_at, letter_id);
CREATE INDEX event_log_appended_at ON eventing.event_log USING brin (appended_at) WITH (autosummarize='on');
CREATE INDEX event_log_transaction ON eventing.event_log USING btree (transaction_id, "position");
CREATE INDEX inbox_handled_at ON eventing.inbox USING brin (handled_at) WITH (autosummarize='on');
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
