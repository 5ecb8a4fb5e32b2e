import {
  type Operation,
  operations,
  type OrderHistory,
  type OrderResponse,
  type Page,
  type RequestExample,
  type ServiceName,
  type VoucherResponse,
} from '@ordermill/contracts';
import { until } from '@ordermill/testbed';
import { expect } from 'chai';
import { cleanUp } from '../support/clean-up.js';
import { type Client, clientOf } from '../support/client.js';
import { skipWithoutBroker, startSystem, type TestSystem, tokens } from '../support/system.js';
import { listenAt } from '../support/live-updates.js';

/** How an operation limits users to their own data. */
type Scope =
  /** Other users' things return 404, like unknown ones. */
  | { readonly of: 'one thing'; readonly code: string; readonly forAdmins?: true }
  /** Lists only the user's own things. */
  | { readonly of: 'a list' }
  /** Has a test of its own. */
  | { readonly of: 'its own' }
  /** Is the same for every user. */
  | { readonly of: 'the shop' };

const one = (code: string): Scope => ({ of: 'one thing', code });
/** As `one`, but admins may use it for all users. */
const oneOrAdmin = (code: string): Scope => ({ of: 'one thing', code, forAdmins: true });
const list: Scope = { of: 'a list' };
const own: Scope = { of: 'its own' };

/** By operation, for all operations with the access `user`. */
const scopes: Readonly<Record<string, Scope>> = {
  placeOrder: own,
  listOrders: list,
  streamOrders: own,
  getOrder: oneOrAdmin('order_not_found'),
  getOrderStatus: oneOrAdmin('order_not_found'),
  getOrderHistory: oneOrAdmin('order_not_found'),
  cancelOrder: oneOrAdmin('order_not_found'),
  listPayments: list,
  getPayment: oneOrAdmin('payment_not_found'),
  payOrder: one('payment_not_found'),
  getOrderPolicy: { of: 'the shop' },
  getPaymentPolicy: { of: 'the shop' },
  listPaymentProviders: { of: 'the shop' },
  startCheckout: oneOrAdmin('payment_not_found'),
  listVouchers: list,
  getVoucher: oneOrAdmin('voucher_not_found'),
};

const everyOperation: readonly (readonly [string, Operation])[] = Object.entries(operations);

/** The process behind the gateway that answers operations with a tag. The gateway answers all others itself. */
const serviceOf: Readonly<Partial<Record<Operation['tag'], ServiceName | 'operations'>>> = {
  Orders: 'order',
  Payments: 'payment',
  Vouchers: 'voucher',
  Events: 'event-store',
  Operations: 'operations',
};

/** The valid requests among the examples of an operation, with these ids in their paths. */
const requestsOf = ({ method, path, examples }: Operation, ids: Readonly<Record<string, string>> = {}) => {
  const pathOf = ({ params, query = {} }: RequestExample): string => {
    const search = new URLSearchParams(Object.fromEntries(Object.entries(query).map(([name, value]) => [name, String(value)])));
    return `${path.replace(/\{(\w+)\}/g, (_, name: string) => ids[name] ?? params?.[name] ?? name)}?${search.toString()}`;
  };
  const request = (example: RequestExample) => ({
    path: pathOf(example),
    options: {
      method: method.toUpperCase(),
      headers: { 'Content-Type': 'application/json', ...example.headers },
      ...(example.body === undefined ? {} : { body: JSON.stringify(example.body) }),
    },
  });
  return Object.values(examples)
    .filter(({ leadsTo, role }) => role === undefined && leadsTo !== 'forbidden' && !String(leadsTo).startsWith('invalid_'))
    .map(request);
};

interface Belongings {
  readonly open: OrderResponse;
  readonly delivered: OrderResponse;
  readonly voucher: VoucherResponse;
}

/** The crash test exists only where all services run in one process. */
const isHere = ({ path }: Operation): boolean => path !== '/api/ops/crash-test';

const ofAccess = (access: Operation['access']) =>
  everyOperation.filter(([, operation]) => operation.access === access && isHere(operation));

describe('Access', () => {
  let system: TestSystem;
  let eve: Client;
  let belongings: Belongings;

  before(async function () {
    skipWithoutBroker(this);
    system = await startSystem();
    eve = clientOf(system.url, tokens.stranger);
    const open = await system.client.place({ amount: '30.00', paymentMode: 'manual' });
    const { id } = await system.client.place({ amount: '207.00', description: 'test' });
    const delivered = await system.client.reaching(id);
    const [voucher] = await until(
      () => system.client.vouchersOf(id),
      ([earned]) => earned?.locked === false,
    );
    if (!voucher) throw new Error('no voucher was earned');
    await until(
      () => system.client.call(`/api/payments/${open.id}`),
      ({ ok }) => ok,
    );
    // The order service records the events of the other services later, which changes its responses.
    for (const [order, type] of [
      [open, 'payment.requested'],
      [delivered, 'voucher.issued'],
    ] as const)
      await until(
        async () => (await system.client.call(`/api/orders/${order.id}/history`)).text(),
        (history) => history.includes(type),
      );
    belongings = { open, delivered, voucher };
  });
  after(cleanUp);

  /** The gateway, and the service behind it that answers the operation. */
  const homesOf = ({ tag }: Operation): readonly string[] => {
    const service = serviceOf[tag];
    return service === undefined ? [system.url] : [system.url, system.urlOf(service)];
  };

  /** The responses that the owner gets. */
  const seenByOwner = async (): Promise<readonly string[]> => {
    const { open, delivered, voucher } = belongings;
    const ofOrder = ({ id }: OrderResponse) => [`/api/orders/${id}`, `/api/orders/${id}/history`, `/api/payments/${id}`];
    const paths = [...ofOrder(open), ...ofOrder(delivered), `/api/vouchers/${voucher.code}`];
    return Promise.all(paths.map(async (path) => (await system.client.call(path)).text()));
  };

  it('is defined for every operation', () => {
    const untested = [...ofAccess('user'), ...ofAccess('admin')].filter(([, operation]) => requestsOf(operation).length === 0);
    expect(
      untested.map(([id]) => id),
      'operations without a request to try',
    ).to.deep.equal([]);
    expect(Object.keys(scopes)).to.have.members(ofAccess('user').map(([id]) => id));
    const withoutParams = ofAccess('user').filter(([, { params }]) => params === undefined);
    expect(withoutParams.map(([id]) => id)).to.have.members(Object.keys(scopes).filter((id) => scopes[id]?.of !== 'one thing'));
  });

  for (const [id, operation] of [...ofAccess('user'), ...ofAccess('admin')])
    it(`to ${id} needs a token, at the gateway and behind it`, async () => {
      for (const home of homesOf(operation))
        for (const { path, options } of requestsOf(operation)) {
          const refused = await fetch(home + path, options);
          expect(`${refused.status} ${refused.headers.get('WWW-Authenticate')}`, home + path).to.equal('401 Bearer');
          const headers = { ...options.headers, Authorization: 'Bearer forged' };
          const forged = await fetch(home + path, { ...options, headers });
          expect(forged.status).to.equal(401);
          expect(forged.headers.get('WWW-Authenticate'), home + path).to.equal('Bearer error="invalid_token"');
          expect(await forged.json()).to.include({ code: 'unauthenticated' });
        }
    });

  it('to the operations of admins is refused to users, at the gateway and behind it, and changes nothing', async () => {
    const before = await seenByOwner();
    for (const [id, operation] of ofAccess('admin'))
      for (const home of homesOf(operation))
        for (const { path, options } of requestsOf(operation, idsOf(operation, belongings.delivered))) {
          const answer = await clientOf(home, tokens.user).call(path, options);
          expect(`${answer.status} ${(await problemOf(answer)).code}`, `${id} at ${home}${path}`).to.equal('403 forbidden');
        }
    expect(await seenByOwner()).to.deep.equal(before);
  });

  for (const [id, operation] of ofAccess('anyone').filter(([, each]) => requestsOf(each).length > 0))
    it(`to ${id} needs no token`, async () => {
      for (const { path, options } of requestsOf(operation)) {
        const answer = await fetch(system.url + path, { ...options, redirect: 'manual' });
        expect(answer.status, path).to.not.equal(401);
        expect(answer.headers.has('WWW-Authenticate'), path).to.equal(false);
      }
    });

  for (const [id, operation] of ofAccess('user')) {
    const scope = scopes[id];
    if (scope?.of !== 'one thing') continue;

    it(`to ${id} of another user returns 404 and changes nothing`, async () => {
      const { open, delivered, voucher } = belongings;
      const before = await seenByOwner();
      const [strange] = requestsOf(operation, unknownIds);
      if (!strange) throw new Error(`${id} has no example`);
      const expectNotFound = async (home: string, token: string): Promise<void> => {
        const client = clientOf(home, token);
        const unknown = await problemOf(await client.call(strange.path, strange.options));
        for (const order of [open, delivered])
          for (const { path, options } of requestsOf(operation, { id: order.id, orderId: order.id, code: voucher.code })) {
            const answer = await client.call(path, options);
            const problem = await problemOf(answer);
            expect(`${answer.status} ${problem.code}`, home + path).to.equal(`404 ${scope.code}`);
            expect({ ...problem, detail: '' }).to.deep.equal({ ...unknown, detail: '' });
          }
      };
      const strangers = scope.forAdmins ? [tokens.stranger] : [tokens.stranger, tokens.admin];
      // All at once, because a request to pay an unknown order waits for that order.
      await Promise.all(homesOf(operation).flatMap((home) => strangers.map((token) => expectNotFound(home, token))));
      expect(await seenByOwner()).to.deep.equal(before);
    });
  }

  for (const [id, operation] of ofAccess('user')) {
    if (scopes[id]?.of !== 'a list') continue;

    it(`to ${id} shows nothing of other users`, async () => {
      for (const token of [tokens.stranger, tokens.admin])
        for (const { path } of [...requestsOf(operation), { path: `${operation.path}?limit=100` }]) {
          const { data } = (await (await clientOf(system.url, token).call(path)).json()) as Page<unknown>;
          expect(data, path).to.deep.equal([]);
        }
    });
  }

  it('to any order, its history and its payment is for admins', async () => {
    const { open } = belongings;
    const admin = clientOf(system.url, tokens.admin);
    for (const path of [`/api/orders/${open.id}`, `/api/orders/${open.id}/history`, `/api/payments/${open.id}`])
      expect(await (await admin.call(path)).json(), path).to.deep.equal({
        ...((await (await system.client.call(path)).json()) as object),
        ...(path.startsWith('/api/payments') && { gatewayId: null }),
        ...(path === `/api/orders/${open.id}` && { hasNote: false }),
      });

    const ids = async (query: string) =>
      ((await (await admin.call(`/api/orders?${query}`)).json()) as Page<OrderResponse>).data.map(({ id }) => id);
    const number = open.id.slice(-8);
    expect(await ids('all=true')).to.include(open.id);
    expect(await ids('userId=demo')).to.include(open.id);
    expect(await ids('userId=eve')).to.not.include(open.id);
    for (const written of [number, `%23${number.toUpperCase()}`]) expect(await ids(`number=${written}`)).to.deep.equal([open.id]);
    for (const query of ['all=true', 'userId=demo', `number=${number}`])
      expect((await system.client.call(`/api/orders?${query}`)).status, query).to.equal(403);
  });

  it('to cancel any order is for admins, and the order names the reason', async () => {
    const { id } = await system.client.place({ amount: '30.00', paymentMode: 'manual' });
    const answer = await clientOf(system.url, tokens.admin).call(`/api/orders/${id}`, { method: 'DELETE' });
    expect(await answer.json()).to.include({ status: 'cancelled', cancelReason: 'cancelled_by_admin' });
    const { data } = (await (await system.client.call(`/api/orders/${id}/history`)).json()) as OrderHistory;
    expect(data.find(({ type }) => type === 'order.cancelled')).to.include({ actor: 'admin' });
  });

  it('depends on the token only, not on other headers', async () => {
    const { open } = belongings;
    const before = await seenByOwner();
    for (const home of [system.url, system.urlOf('order')]) {
      const ask = (path: string, headers: object, method = 'GET') =>
        fetch(home + path, { method, headers: { ...forged, ...headers } });
      expect((await ask('/api/orders', {})).status).to.equal(401);
      expect((await ask(`/api/orders/${open.id}`, { Authorization: `Bearer ${tokens.stranger}` })).status).to.equal(404);
      expect((await ask(`/api/orders/${open.id}/send`, { Authorization: `Bearer ${tokens.user}` }, 'POST')).status).to.equal(403);
      expect((await ask(`/api/orders/${open.id}`, { Authorization: `Bearer ${tokens.user}` })).status).to.equal(200);
    }
    expect(await seenByOwner()).to.deep.equal(before);
  });

  it('uses the request id of the client only if it is well-formed', async () => {
    for (const home of [system.url, system.urlOf('order')]) {
      const idOf = async (id: string) =>
        (await fetch(`${home}/api/orders`, { headers: { 'X-Request-Id': id } })).headers.get('X-Request-Id');
      expect(await idOf('order-7/retry:2')).to.equal('order-7/retry:2');
      for (const odd of ['x'.repeat(129), 'x'.repeat(8_000), 'a b', '"}', 'ä', '<script>'])
        expect(await idOf(odd), odd).to.match(/^[\da-f-]{36}$/);
    }
  });

  it('to a voucher of another user gives no discount', async () => {
    const { voucher } = belongings;
    const { id } = await eve.place({ amount: '20.00', description: 'test', voucherCode: voucher.code });
    expect(await eve.reaching(id)).to.include({ status: 'cancelled', cancelReason: 'voucher_rejected', discount: '0.00' });
    const answer = await system.client.call(`/api/vouchers/${voucher.code}`);
    expect(await answer.json()).to.deep.equal(voucher);
  });

  it('to the stream shows only events of the user’s own orders', async () => {
    const first = await eve.place({ amount: '20.00', paymentMode: 'manual' });
    const { updates } = await listenAt(system.url, tokens.stranger, '0-0');
    await system.client.place({ amount: '21.00', paymentMode: 'manual' });
    const last = await eve.place({ amount: '22.00', paymentMode: 'manual' });
    await until(
      () => updates,
      (seen) => seen.some(({ orderId }) => orderId === last.id),
    );
    const { data } = (await (await eve.call('/api/orders?limit=100')).json()) as Page<OrderResponse>;
    const ids = new Set(data.map(({ id }) => id));
    expect(updates.map(({ orderId }) => orderId)).to.include(first.id);
    expect(updates.filter(({ orderId }) => !ids.has(orderId))).to.deep.equal([]);
  });
});

const forged = {
  'X-User': 'demo',
  'X-User-Id': 'demo',
  'X-Roles': 'admin',
  'X-Forwarded-User': 'admin',
  'X-Forwarded-For': '127.0.0.1',
  'X-Forwarded-Host': 'evil.example',
  'X-Forwarded-Proto': 'https',
  'X-Original-URL': '/health/live',
  'X-Rewrite-URL': '/health/live',
  'X-HTTP-Method-Override': 'DELETE',
  'X-Ordermill-User': 'admin',
  Forwarded: 'for=127.0.0.1',
  Cookie: `ordermill=${'A'.repeat(43)}`,
  traceparent: 'garbage',
  tracestate: 'x'.repeat(600),
};

const unknown = '00000000-0000-7000-8000-000000000000';
const unknownIds = { id: unknown, orderId: unknown, code: '2222-2222-2222' };

/** Dead letters, replays and projections keep the ids of their examples. */
const idsOf = ({ tag }: Operation, { id }: OrderResponse): Readonly<Record<string, string>> =>
  tag === 'Orders' || tag === 'Payments' ? { id, orderId: id } : {};

const problemOf = async (answer: Response) =>
  (await answer.json()) as { readonly code: string; readonly detail: string; readonly status: number };
