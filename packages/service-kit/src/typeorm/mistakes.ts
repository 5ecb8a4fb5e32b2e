// Finds the mistakes in an added service that would otherwise show only when an event or a request arrives.
import { catalog } from '@ordermill/contracts';
import { approvalEventsOf } from '@ordermill/contracts/internal';
import { type EventSchemas, matchesTopic } from '@ordermill/eventing';
import type { Database } from '@ordermill/eventing/event-sourcing';
import type { HostedConsumer } from '@ordermill/eventing/internal';
import { ExplainedError, type Logger } from '@ordermill/http-kit';
import { approvalQueue } from '../config/subscribers.js';

/** Throws for a table or column of an entity that no migration has created, and for a column that would hold wrong times. */
export const checkTables = async (service: string, database: Database): Promise<void> => {
  for (const { name, schema, tableName, columns } of database.dataSource.entityMetadatas) {
    const existing = await database.query<{ name: string; isZoneless: boolean }>({
      text: `select attname as name, atttypid in ('timestamp'::regtype, 'timestamp[]'::regtype) as "isZoneless" from pg_attribute
             where attrelid = to_regclass(concat_ws('.', quote_ident($1), quote_ident($2))) and not attisdropped`,
      values: [schema ?? null, tableName],
    });
    const advice = `of the entity ${name} does not exist. Correct the name, or add a migration that creates it`;
    if (existing.length === 0) throw new ExplainedError(`${service}: the table "${tableName}" ${advice}`);
    const stored = columns.filter(({ isVirtualProperty }) => !isVirtualProperty);
    const missing = stored.find(({ databaseName }) => !existing.some((column) => column.name === databaseName));
    if (missing) throw new ExplainedError(`${service}: the column "${missing.databaseName}" ${advice}`);
    const zoneless = existing.find(
      (column) => column.isZoneless && stored.some(({ databaseName }) => databaseName === column.name),
    );
    if (zoneless) await checkTimeZone(database, `${service}: the column "${zoneless.name}" of the entity ${name}`);
  }
};

/**
 * PostgreSQL writes `now()` into a `timestamp` in its own time zone, but Node reads and writes such a column in the zone of the process.
 * A zone can have several names, so this compares the offsets on each day of the past year.
 */
const checkTimeZone = async (database: Database, column: string): Promise<void> => {
  const days = await database.query<{ zone: string; day: Date; minutes: number }>({
    text: `select current_setting('TimeZone') as zone, day, (extract(timezone from day) / 60)::integer as minutes
           from generate_series(now() - interval '1 year', now(), interval '1 day') day`,
  });
  const differing = days.find(({ day, minutes }) => minutes !== -day.getTimezoneOffset());
  if (!differing) return;
  throw new ExplainedError(
    `${column} is a timestamp without a time zone, so its times would be wrong: the database has the zone ${differing.zone}, and this ` +
      `process has another. Give the column the type 'timestamptz', with a migration that runs ALTER COLUMN … TYPE timestamptz, or set TZ=${differing.zone}`,
  );
};

/** Throws for a handler that no event would ever reach, and for an approving service that cannot take its queue. */
export const prepareConsumers = (service: string, consumers: readonly HostedConsumer[], isApprover: boolean): void => {
  const orders = consumers.find(({ name }) => name === `${service}.${approvalQueue.consumer}`);
  // The order service binds all events of orders to this queue, whether or not they have handlers.
  orders?.ignore(approvalQueue.pattern);
  const takesOrders = orders?.patterns.some((pattern) => matchesTopic(pattern, 'order.created'));
  if (isApprover && !(takesOrders && orders?.options.ordered))
    throw new ExplainedError(
      `${service} is listed in ORDER_APPROVALS, so it needs eventing.consumer('orders', { ordered: true }).on('order.created', …)`,
    );
  for (const { name, patterns, options } of consumers) {
    if (options.exchange !== undefined || options.decode) continue;
    const misspelt = patterns.find(isUnknownShopEvent);
    if (misspelt !== undefined)
      throw new ExplainedError(`${name} has a handler for "${misspelt}", but the shop has no such event. Correct the type`);
  }
};

const isUnknownShopEvent = (pattern: string): boolean => {
  const types = Object.keys(catalog);
  const isOfShop = types.some((type) => type.split('.')[0] === pattern.split('.')[0]);
  return isOfShop && pattern.includes('.') && !types.some((type) => matchesTopic(pattern, type));
};

/** Returns a check that warns once for each published type that the service does not declare, because a misspelt type reaches nobody. */
export const warnAboutUndeclaredTypes = (
  service: string,
  events: EventSchemas | undefined,
  log: Logger,
): ((type: string) => void) => {
  const verdicts = Object.values(approvalEventsOf(service)).map(({ type }) => type);
  const known = new Set<string>([...verdicts, ...Object.keys(events ?? {})]);
  return (type) => {
    if (known.has(type)) return;
    known.add(type);
    log.warn({ type }, 'the service publishes a type that its events do not list. Correct the type, or add its schema');
  };
};
