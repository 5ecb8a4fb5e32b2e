// Finds the mistakes in an added service that would otherwise show only when an event or a request arrives.
import { approvalEventsOf, catalog } from '@ordermill/contracts';
import { type EventSchemas, matchesTopic } from '@ordermill/eventing';
import type { Database } from '@ordermill/eventing/event-sourcing';
import type { HostedConsumer } from '@ordermill/eventing/internal';
import { ExplainedError, type Logger } from '@ordermill/http-kit';
import { approvalQueue } from '../config/subscribers.js';

/** Throws for a table or column of an entity that no migration has created. */
export const checkTables = async (service: string, database: Database): Promise<void> => {
  for (const { name, schema, tableName, columns } of database.dataSource.entityMetadatas) {
    const existing = await database.query<{ name: string }>({
      text: `select attname as name from pg_attribute
             where attrelid = to_regclass(concat_ws('.', quote_ident($1), quote_ident($2))) and not attisdropped`,
      values: [schema ?? null, tableName],
    });
    const advice = `of the entity ${name} does not exist. Correct the name, or add a migration that creates it`;
    if (existing.length === 0) throw new ExplainedError(`${service}: the table "${tableName}" ${advice}`);
    const stored = columns.filter(({ isVirtualProperty }) => !isVirtualProperty);
    const missing = stored.find(({ databaseName }) => !existing.some((column) => column.name === databaseName));
    if (missing) throw new ExplainedError(`${service}: the column "${missing.databaseName}" ${advice}`);
  }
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
