import { eventually, lastRelease, unpackRelease, until } from '@ordermill/testbed';
import { expect } from 'chai';
import { createSharedDatabase, withServiceDatabase } from '../../src/stored-state.js';
import type { Scenario, ServerUrls } from './dumps.js';
import { type Shop, startShop, untilStatus } from './shop.js';

export const card = { creditCardDetails: { number: '4242424242424242', cvt: '123', expiry: '12/2099' } };
export const mugs = [{ name: 'mug', price: 69, quantity: 3 }];

// Payments of 208 fail and are retried. Payments of 209 fail with an error that is not retried.
const failWhen = (condition: string): string => `
  create sequence attempts;
  create function fail() returns trigger language plpgsql as $$
  begin
    if new.data ->> 'amount' = '208.00' then raise exception 'attempt %', nextval('attempts'); end if;
    if new.data ->> 'amount' = '209.00' then raise character_not_in_repertoire; end if;
    return new;
  end $$;
  create trigger failure before insert on eventing.event_log for each row when (${condition}) execute function fail()`;

/** Orders that are delivered, sent, unpaid, dead-lettered and being retried, and one whose event is not published yet. */
const leaveOrders = async (servers: ServerUrls, DATABASE_LAYOUT: 'separate' | 'shared') => {
  const env = { DATABASE_URL: servers.databaseUrl, DATABASE_LAYOUT, AMQP_URL: servers.brokerUrl ?? '' };
  const old = await startShop(unpackRelease(lastRelease), { ...env, DELIVERY_DELAY_MS: '3600000' });
  const delivered = await deliverOrders(servers, old);
  await query(servers, 'payment', failWhen(DATABASE_LAYOUT === 'shared' ? `new.service = 'payment'` : 'true'));
  const [sent, unpaid, parked] = [
    await old.place({}),
    await old.place({ paymentMode: 'manual' }),
    await old.place({ amount: 209 }),
  ];
  await untilStatus(old, `/api/orders/${sent}`, 'sent');
  await untilStatus(old, `/api/payments/${unpaid}`, 'pending');
  await eventually(async () => expect((await old.call('/api/ops/dead-letters')).body.data).to.have.length(1));
  const { body: before } = await old.call(`/api/orders/${sent}`);
  const retried = await old.place({ amount: 208 });
  await untilFound(servers, 'payment', 'select from attempts where last_value > 3');
  await killDuring(servers, old, 'order', 'order.created', () =>
    old.call('/api/orders', { amount: 210, description: 'test' }, 'key'),
  );
  await query(servers, 'payment', 'drop function fail cascade');
  return { delivered, sent, unpaid, parked, retried, before };
};

export interface ShopScenario extends Scenario<Awaited<ReturnType<typeof leaveOrders>>> {
  readonly layout: 'separate' | 'shared';
}

export const unfinishedOrders: ShopScenario = {
  name: 'shop',
  layout: 'separate',
  leave: (servers) => leaveOrders(servers, 'separate'),
};

/** The same orders in one database. */
export const unfinishedSharedOrders: ShopScenario = {
  name: 'shared-shop',
  layout: 'shared',
  leave: async (servers) => leaveOrders({ ...servers, databaseUrl: await createSharedDatabase(servers.databaseUrl) }, 'shared'),
};

/** A further dump of one database, which a commit before 0.8.0 wrote. */
export const earlySharedOrders: ShopScenario = { name: 'early-shared-shop', layout: 'shared' };

export const query = <Row extends object>({ databaseUrl }: ServerUrls, service: string, sql: string): Promise<readonly Row[]> =>
  withServiceDatabase(databaseUrl, service, async (client) => (await client.query<Row>(sql)).rows);

export const untilFound = (servers: ServerUrls, service: string, sql: string) =>
  until(
    () => query(servers, service, sql),
    (rows) => rows.length > 0,
    { goal: `${service} has a row for: ${sql}` },
  );

/** Kills the shop while the statement of a request waits. The statement then commits an event that no process has published. */
const killDuring = (servers: ServerUrls, shop: Shop, service: string, type: string, request: () => Promise<unknown>) =>
  withServiceDatabase(servers.databaseUrl, service, async (client) => {
    await client.query(`
        select pg_advisory_lock(1);
        create function hold() returns trigger language plpgsql set lock_timeout = 0 as $$
          begin perform pg_advisory_xact_lock(1); return new; end $$;
        create trigger hold before insert on eventing.event_log for each row when (new.type = '${type}') execute function hold()`);
    const answered = Promise.allSettled([request()]);
    await untilFound(servers, service, `select from pg_locks where locktype = 'advisory' and objid = 1 and not granted`);
    await shop.end('SIGKILL');
    await answered;
    await client.query('select pg_advisory_unlock(1); drop function hold cascade');
  });

export const skipDeliveryDelay = (servers: ServerUrls) =>
  query(servers, 'order', `update eventing.timers set due = due - interval '1 hour'`);

/** Has the shop deliver an order of three mugs and an order without items, and issue their vouchers. */
const deliverOrders = async (servers: ServerUrls, shop: Shop) => {
  const ids = [await shop.place({ items: mugs }), await shop.place({})] as const;
  for (const id of ids) await untilStatus(shop, `/api/orders/${id}`, 'sent');
  await skipDeliveryDelay(servers);
  for (const id of ids) await untilStatus(shop, `/api/orders/${id}`, 'delivered');
  await eventually(async () => expect((await shop.call('/api/vouchers')).body.data).to.have.length(2));
  return ids;
};
