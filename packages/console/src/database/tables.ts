// How the tables of the schema `eventing` tell the rows of several services apart, and the types for reading them.
import type { Statement } from '@ordermill/eventing/internal';

type Query = <Row extends object>(
  statement: Omit<Statement, 'values'> & { readonly values?: readonly unknown[] },
) => Promise<Row[]>;

/** The part of `ServiceDatabase` that runs statements for one service. */
export interface Tables {
  readonly service: string;
  readonly query: Query;
  readonly queryOptional: Query;
  transaction<Result>(work: (tx: { readonly query: Query }) => Promise<Result>): Promise<Result>;
  isShared(): Promise<boolean>;
}

/** Rows as JSON shows them, but with dates. */
export type Dated<Row, Names extends keyof Row> = Omit<Row, Names> & {
  readonly [Name in Names]: Date | Extract<Row[Name], null>;
};

/** The shop's archive. The view `eventing.handled_messages` and the audit entries without a `letter_id` are its own. */
export const archiveService = 'event-store';

/** SQL: whether a row of the inbox belongs to a consumer of the service. */
export const isOfService = (service: string): string => `split_part(service, '.', 1) = ${service}`;

/**
 * SQL: whether the service owns the database. Several services may share a database, but some tables of an event-sourced service have no column
 * for the service. Their rows belong to the service that is the default value of `event_log.service`, and this reads that default from the
 * catalog. A database with the shared layout has no owner.
 */
export const isOwner = (service: string): string =>
  `exists (select from pg_attrdef join pg_attribute on attrelid = adrelid and attnum = adnum
           where adrelid = 'eventing.event_log'::regclass and attname = 'service'
             and pg_get_expr(adbin, adrelid) = quote_literal(${service}::text) || '::text')`;

/** SQL: an inbox record is that of a handled event. The record of a discarded or erased event has no attempts. */
export const wasHandled = 'tries is distinct from 0';
