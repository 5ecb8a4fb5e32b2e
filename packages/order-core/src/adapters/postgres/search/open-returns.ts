import type { OrderListQuery } from '@ordermill/contracts';
import type { Candidates } from '@ordermill/eventing/event-sourcing';
import { keyOfAll, statesOf } from './candidates.js';
import { hasFulfilment } from '../order-view.js';
import { idsFor, keysFor } from './search-keys.js';

/**
 * Finds a page of the orders that have an open return. Few orders have one, however large the shop is, so the query reads them from their
 * own index and checks each against the other filters.
 */
export const candidatesWithOpenReturn =
  (query: OrderListQuery): Candidates =>
  (parameter, page) => {
    const { userId, number, status, fulfilment, search, paymentStatus, onHold } = query;
    const filters: string[] = [];
    if (userId !== undefined) filters.push(`user_id = ${parameter(userId)}`);
    if (number !== undefined) filters.push(`right(id::text, 8) = ${parameter(number)}`);
    if (status !== undefined) filters.push(`status = ${parameter(status)}`);
    if (fulfilment !== undefined) filters.push(hasFulfilment[fulfilment]);
    if (paymentStatus !== undefined || onHold !== undefined) {
      const states = parameter(statesOf(query));
      filters.push(`(select state from order_keys where id = orders.id and key = '${keyOfAll}') = any(${states}::text[])`);
    }
    if (search) filters.push(matchesSearch(search, parameter));
    // `offset 0` keeps PostgreSQL from choosing the index of another filter, which could match any number of orders.
    return `
      select created_at, id
      from (select * from orders where returns @> '[{"status": "open"}]' offset 0) orders
      where ${[...filters, page].join(' and ')}`;
  };

const matchesSearch = (search: string, parameter: (value: unknown) => string): string => {
  const { exact, prefix = null } = keysFor(search);
  const { number = null, id = null } = idsFor(search);
  return `(
    user_id = ${parameter(search)} or right(id::text, 8) = ${parameter(number)} or id = ${parameter(id)}
    or exists (
      select from (select key from order_keys where id = orders.id offset 0) own
      where key = any(${parameter(exact)}::text[]) or starts_with(key, ${parameter(prefix)})))`;
};
