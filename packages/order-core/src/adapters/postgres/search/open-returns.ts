import type { OrderListQuery } from '@ordermill/contracts';
import type { Candidates } from '@ordermill/eventing/event-sourcing';
import { keyOfAll, matchesSearch, orderFiltersOf, statesOf } from './candidates.js';

/**
 * Finds a page of the orders that have an open return. Few orders have one, however large the shop is, so the query reads them from their
 * own index and checks each against the other filters.
 */
export const candidatesWithOpenReturn =
  (query: OrderListQuery): Candidates =>
  (parameter, page) => {
    const { status, search, paymentStatus, onHold } = query;
    const filters = orderFiltersOf(query, parameter);
    if (status !== undefined) filters.push(`status = ${parameter(status)}`);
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
