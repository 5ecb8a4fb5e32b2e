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
 * SQL: whether the service owns the database. Services may share one, and tables that only event-sourced services have do not name the service of a
 * row: they belong to the default service of the log. A database with the shared layout has no owner.
 */
export const isOwner = (service: string): string =>
  `exists (select from pg_attrdef join pg_attribute on attrelid = adrelid and attnum = adnum
           where adrelid = 'eventing.event_log'::regclass and attname = 'service'
             and pg_get_expr(adbin, adrelid) = quote_literal(${service}::text) || '::text')`;
