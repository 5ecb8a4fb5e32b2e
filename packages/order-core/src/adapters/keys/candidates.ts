import { type OrderListQuery, orderNumberIn, orderStatus, paymentStatus, uuidParam } from '@ordermill/contracts';
import type { Candidates } from '@ordermill/eventing/event-sourcing';
import { hasFulfilment } from '../order-view.js';
import { keysFor, unwrapped } from '../search.js';

/** Every order has this key. */
export const keyOfAll = '';

/** All that a list can filter by, as one value. */
export const stateOf = (status: string, payment: string | undefined, onHold: boolean): string =>
  `${status} ${payment ?? 'none'}${onHold ? ' held' : ''}`;

/** Whether the indexes of the view are not enough for this query. */
export const needsKeys = ({ search, paymentStatus: payment, onHold }: OrderListQuery): boolean =>
  Boolean(search) || payment !== undefined || onHold !== undefined;

/** Beyond this number of different words with the typed start, the rest of them are read as one range. */
const mostWords = 8;

/**
 * Finds a page in `order_keys`. It reads at most one page for each pair of a key and a state, and merges them. So the work does not grow with
 * the number of orders, and needs no statistics.
 */
export const candidatesOf =
  (query: OrderListQuery): Candidates =>
  (parameter, page) => {
    const { userId, number, search, fulfilment } = query;
    const states = `${parameter(statesOf(query))}::text[]`;
    const own = [
      ...(userId === undefined ? [] : [`user_id = ${parameter(userId)}`]),
      ...(number === undefined ? [] : [`right(id::text, 8) = ${parameter(number)}`]),
      ...(fulfilment === undefined ? [] : [hasFulfilment[fulfilment]]),
    ];
    const ofOrders = (conditions: readonly string[]): string => `
      select created_at, id from orders where ${conditions.join(' and ')}
        and (select state from order_keys where id = orders.id and key = '${keyOfAll}') = any(${states}) and ${page}`;
    const isOwn = own.length > 0 ? `(select ${own.join(' and ')} from orders where id = entry.id)` : 'true';
    const ofKeys = (keys: string): string => `
      select found.* from (${keys}) wanted (key) cross join unnest(${states}) allowed (state) cross join lateral (
        select created_at, id from order_keys entry where key = wanted.key and state = allowed.state and ${isOwn} and ${page}) found`;
    const merged = (sources: readonly string[]): string => `select * from ((${sources.join(') union (')})) merged where ${page}`;
    if (!search) return own.length > 0 ? ofOrders(own) : merged([ofKeys(`select '${keyOfAll}'::text`)]);

    const { exact, prefix } = keysFor(search);
    const bare = unwrapped(search);
    const ids = [
      ['user_id', search],
      ['right(id::text, 8)', orderNumberIn(bare)],
      ['id', uuidParam.safeParse(bare.replaceAll(/\p{Dash}/gu, '-')).data],
    ] as const;
    if (fulfilment === 'partial') {
      // Few orders are partly sent, while a common name can be in any number of others. So each of the few is checked.
      const isKey = `key = any(${parameter(exact)}::text[])${prefix === undefined ? '' : ` or starts_with(key, ${parameter(prefix)})`}`;
      const matches = [
        `exists (select from (select key from order_keys where id = orders.id offset 0) own where ${isKey})`,
        ...ids.flatMap(([column, value]) => (value === undefined ? [] : [`${column} = ${parameter(value)}`])),
      ];
      return ofOrders([...own, `(${matches.join(' or ')})`]);
    }
    const sources = [
      ofKeys(`select unnest(${parameter(exact)}::text[])`),
      ...ids.flatMap(([column, value]) => (value === undefined ? [] : [ofOrders([...own, equals(column, parameter(value))])])),
    ];
    if (prefix === undefined) return merged(sources);

    const [first, end] = [parameter(prefix), parameter(`${prefix}\u{10FFFF}`)];
    const next = (condition: string): string =>
      `(select key from order_keys where key ${condition} and key < ${end} order by key limit 1)`;
    const rest = `
      select distinct created_at, id from (
        select created_at, id, state from order_keys where key > (select key from word where place = ${mostWords}) and key < ${end} offset 0) entry
      where state = any(${states}) and ${isOwn} and ${page}`;
    return `
      with recursive word (key, place) as (
        select ${next(`>= ${first}`)}, 1
        union all select ${next('> word.key')}, place + 1 from word where key is not null and place < ${mostWords})
      ${merged([...sources, ofKeys('select key from word where key is not null'), rest])}`;
  };

/** SQL. It first asks the column's index. Where one storefront places all orders, PostgreSQL would read them all to find no other user. */
const equals = (column: string, value: string): string =>
  `${column} = ${value} and (select ${column} from orders where ${column} >= ${value} order by 1 limit 1) = ${value}`;

export const statesOf = (query: Pick<OrderListQuery, 'status' | 'paymentStatus' | 'onHold'>): readonly string[] =>
  (query.status ? [query.status] : orderStatus.options).flatMap((status) => {
    const holds = status === 'delivered' || status === 'cancelled' ? [false] : [false, true];
    return (query.paymentStatus ? [query.paymentStatus] : [undefined, ...paymentStatus.options]).flatMap((payment) =>
      holds.filter((onHold) => onHold === (query.onHold ?? onHold)).map((onHold) => stateOf(status, payment, onHold)),
    );
  });
