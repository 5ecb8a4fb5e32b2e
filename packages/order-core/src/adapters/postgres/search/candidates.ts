import { type OrderListQuery, orderStatus, paymentStatus } from '@ordermill/contracts';
import type { Candidates } from '@ordermill/eventing/event-sourcing';
import { hasFulfilment } from '../order-view.js';
import { idsFor, keysFor } from './search-keys.js';

/** Every order has this key, so a list without a search can read `order_keys` too. */
export const keyOfAll = '';

/** Combines everything that a list can filter by into one value, such as `confirmed confirmed held`, so that one index serves all filters. */
export const stateOf = (status: string, payment: string | undefined, onHold: boolean): string =>
  `${status} ${payment ?? 'none'}${onHold ? ' held' : ''}`;

/** Lists every state that passes the filters of a query. */
export const statesOf = (
  query: Pick<OrderListQuery, 'status' | 'paymentStatus' | 'onHold' | 'fulfilment'>,
): readonly string[] => {
  const wanted = query.status ? [query.status] : orderStatus.options;
  const statuses = query.fulfilment === 'none' ? wanted.filter((status) => status !== 'sent' && status !== 'delivered') : wanted;
  const payments = query.paymentStatus ? [query.paymentStatus] : [undefined, ...paymentStatus.options];
  const states: string[] = [];
  for (const status of statuses) {
    const canBeOnHold = status !== 'delivered' && status !== 'cancelled';
    for (const payment of payments) {
      if (query.onHold !== true) states.push(stateOf(status, payment, false));
      if (query.onHold !== false && canBeOnHold) states.push(stateOf(status, payment, true));
    }
  }
  return states;
};

/** Whether the query needs `order_keys`, because the indexes of `orders` cannot answer it. */
export const needsKeys = (query: OrderListQuery): boolean =>
  Boolean(query.search) || query.paymentStatus !== undefined || query.onHold !== undefined || listsAllUnsent(query);

const listsAllUnsent = ({ fulfilment, userId, number }: OrderListQuery): boolean =>
  fulfilment === 'none' && userId === undefined && number === undefined;

/**
 * Finds the orders of one page in `order_keys`. It reads at most one page for each pair of a key and a state, and merges these pages, so the
 * work does not grow with the number of orders. docs/adr/0019-orders-are-searched-by-keys.md explains the table.
 */
export const candidatesOf =
  (query: OrderListQuery): Candidates =>
  (parameter, page) =>
    new CandidateQuery(query, parameter, page).toSql();

/** If more keys than this begin with the typed text, the remaining keys are read as one range. */
const maxPrefixKeys = 8;

/** Sorts after every other character, so it ends the range of the keys that begin with a prefix. */
const lastCharacter = '\u{10FFFF}';

/**
 * Each method returns a statement that selects `created_at` and `id` for one page of orders. `offset 0` and the scalar subqueries keep
 * PostgreSQL from turning a lookup into a join, whose plan would depend on statistics.
 */
class CandidateQuery {
  /** SQL for the array of states that pass the filters. */
  private readonly states: string;
  private readonly orderFilters: readonly string[];

  /** `page` ends a `where` clause with the period, the cursor, the order and the limit. */
  constructor(
    private readonly query: OrderListQuery,
    private readonly parameter: (value: unknown) => string,
    private readonly page: string,
  ) {
    this.states = `${parameter(statesOf(query))}::text[]`;
    this.orderFilters = orderFiltersOf(query, parameter);
  }

  toSql(): string {
    const { search, fulfilment } = this.query;
    if (!search) return this.listWithoutSearch();
    if (fulfilment === 'partial') return this.searchPartlySentOrders(search);
    return this.searchAllOrders(search);
  }

  private listWithoutSearch(): string {
    if (this.orderFilters.length > 0 && !listsAllUnsent(this.query)) return this.readOrders(this.orderFilters);
    return this.mergePages([this.readKeys(`select '${keyOfAll}'::text`)]);
  }

  /** Few orders are partly sent, while a common name can be in any number of other orders. So this checks each partly sent order. */
  private searchPartlySentOrders(search: string): string {
    return this.readOrders([...this.orderFilters, matchesSearch(search, this.parameter)]);
  }

  /** Merges the orders that have an exact key, those that have the text as an id, and those with a key that begins with the text. */
  private searchAllOrders(search: string): string {
    const { exact, prefix } = keysFor(search);
    const pages = [this.readKeys(`select unnest(${this.parameter(exact)}::text[])`)];
    for (const id of parseIds(search)) pages.push(this.readOrdersWithId(id));
    if (prefix === undefined) return this.mergePages(pages);

    const start = this.parameter(prefix);
    const end = this.parameter(prefix + lastCharacter);
    // `prefix_key` jumps through the index from one distinct key to the next, and yields null when no further key has the prefix.
    const firstKeys = this.readKeys('select key from prefix_key where key is not null');
    const remainingKeys = `
      select distinct created_at, id
      from (
        select created_at, id, state from order_keys
        where key > (select key from prefix_key where position = ${maxPrefixKeys}) and key < ${end}
        offset 0) entry
      where state = any(${this.states}) and ${this.entryPassesOrderFilters()} and ${this.page}`;
    return `
      with recursive prefix_key (key, position) as (
        select (select key from order_keys where key >= ${start} and key < ${end} order by key limit 1), 1
        union all
        select (select key from order_keys where key > prefix_key.key and key < ${end} order by key limit 1), position + 1
        from prefix_key
        where key is not null and position < ${maxPrefixKeys})
      ${this.mergePages([...pages, firstKeys, remainingKeys])}`;
  }

  /** Reads one page from the index of `order_keys` for each allowed state and each key that the statement `keys` selects. */
  private readKeys(keys: string): string {
    return `
      select found.*
      from (${keys}) wanted (key)
      cross join unnest(${this.states}) allowed (state)
      cross join lateral (
        select created_at, id from order_keys entry
        where key = wanted.key and state = allowed.state and ${this.entryPassesOrderFilters()} and ${this.page}) found`;
  }

  /** Reads one page from `orders`, and looks up the state of each order that meets the conditions. */
  private readOrders(conditions: readonly string[]): string {
    return `
      select created_at, id from orders
      where ${conditions.join(' and ')}
        and (select state from order_keys where id = orders.id and key = '${keyOfAll}') = any(${this.states})
        and ${this.page}`;
  }

  /**
   * First asks the column's index whether any order has the value. If one storefront places all orders, the statistics know only one user, and
   * PostgreSQL would otherwise read every order by time just to find that no other user exists.
   */
  private readOrdersWithId({ column, value }: SearchedId): string {
    const wanted = this.parameter(value);
    const isInIndex = `(select ${column} from orders where ${column} >= ${wanted} order by ${column} limit 1) = ${wanted}`;
    return this.readOrders([...this.orderFilters, `${column} = ${wanted}`, isInIndex]);
  }

  private mergePages(pages: readonly string[]): string {
    const union = pages.map((page) => `(${page})`).join(' union ');
    return `select * from (${union}) merged where ${this.page}`;
  }

  /** Returns a condition on a row of `order_keys` that is named `entry`. */
  private entryPassesOrderFilters(): string {
    if (this.orderFilters.length === 0) return 'true';
    return `(select ${this.orderFilters.join(' and ')} from orders where id = entry.id)`;
  }
}

/** The filters that are not part of a state, as conditions on a row of `orders`. */
export const orderFiltersOf = (
  { userId, number, fulfilment }: OrderListQuery,
  parameter: (value: unknown) => string,
): string[] => {
  const filters: string[] = [];
  if (userId !== undefined) filters.push(`user_id = ${parameter(userId)}`);
  if (number !== undefined) filters.push(`right(id::text, 8) = ${parameter(number)}`);
  if (fulfilment !== undefined) filters.push(hasFulfilment[fulfilment]);
  return filters;
};

/** Returns a condition on a row of `orders`. It looks up the keys of each order, so it suits only lists of few orders. */
export const matchesSearch = (search: string, parameter: (value: unknown) => string): string => {
  const { exact, prefix } = keysFor(search);
  const keyMatches = [`key = any(${parameter(exact)}::text[])`];
  if (prefix !== undefined) keyMatches.push(`starts_with(key, ${parameter(prefix)})`);

  const hasMatchingKey = `
    exists (
      select from (select key from order_keys where id = orders.id offset 0) own
      where ${keyMatches.join(' or ')})`;
  const matches = [hasMatchingKey];
  for (const { column, value } of parseIds(search)) matches.push(`${column} = ${parameter(value)}`);
  return `(${matches.join(' or ')})`;
};

interface SearchedId {
  /** SQL for an indexed column or expression of `orders`. */
  readonly column: string;
  readonly value: string;
}

/** Returns the ids that the typed text could be: a user's id, an order's short number, or an order's id. */
const parseIds = (search: string): readonly SearchedId[] => {
  const { number: orderNumber, id: orderId } = idsFor(search);
  const ids: SearchedId[] = [{ column: 'user_id', value: search }];
  if (orderNumber !== undefined) ids.push({ column: 'right(id::text, 8)', value: orderNumber });
  if (orderId !== undefined) ids.push({ column: 'id', value: orderId });
  return ids;
};
