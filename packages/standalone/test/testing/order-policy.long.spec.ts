import { randomUUID } from 'node:crypto';
import { Clock, DomainError, IdGenerator } from '@ordermill/kernel';
import {
  Approvers,
  GuardedOrderPolicy,
  orderModule,
  OrderPolicy,
  OrderRepository,
  type OrderToCheck,
  type OrderToShip,
  PlaceOrder,
} from '@ordermill/order-core';
import { extendService } from '@ordermill/service-kit';
import { expect } from 'chai';
import { startTestShop, type TestShop } from '../../src/testing/index.js';

const address = { name: 'Ada', line1: '1 Mill Lane', city: 'Bonn', country: 'DE' };
const abroad = { ...address, country: 'US' };
const items = [{ name: 'mug', sku: 'MUG', price: 30, metadata: { engraving: 'A' } }];
const admin = { user: 'staff', roles: ['admin'] };

class OwnPlaceOrder extends PlaceOrder {}

describe('An OrderPolicy', () => {
  let shop: TestShop;
  let checked: OrderToCheck[];
  let shipped: (OrderToShip | undefined)[];
  let check: (order: OrderToCheck) => unknown;

  before(async () => {
    const policy: OrderPolicy = {
      checkOrder: (order) => {
        checked.push(order);
        return check(order) as void;
      },
      checkAddress: ({ country }, order) => {
        shipped.push(order);
        if (country !== 'DE') throw new DomainError('unprocessable', 'country_not_served', 'Only Germany.');
      },
    };
    const orders = extendService(orderModule, {
      wire: ({ value, provide }) => {
        value(OrderPolicy, policy);
        provide(PlaceOrder, OwnPlaceOrder, OrderRepository, IdGenerator, Clock, Approvers, GuardedOrderPolicy);
      },
    });
    shop = await startTestShop({
      services: [orders],
      env: { FULFILMENT: 'manual', PAYMENT_POLICY: 'always', LOG_LEVEL: 'silent' },
    });
  });
  beforeEach(() => {
    checked = [];
    shipped = [];
    check = () => undefined;
  });
  after(() => shop.stop());

  const post = (user: string, json: object = { items }, headers = {}) => shop.fetch('/api/orders', { user, json, headers });
  const ordersOf = async (user: string) =>
    ((await (await shop.fetch('/api/orders', { user })).json()) as { data: unknown[] }).data;

  it('gets the priced order, and who places it', async () => {
    const response = await shop.fetch('/api/orders', { ...admin, json: { items, customer: { id: 'ada' } } });
    const { id } = (await response.json()) as { id: string };
    await post('bob');
    expect(checked[0]).to.deep.include({
      id,
      userId: 'ada',
      placedBy: 'staff',
      isTrusted: true,
      amount: '30.00',
      currency: 'EUR',
    });
    expect(checked[1]).to.deep.include({ isTrusted: false, items: [{ ...items[0], price: '30.00', quantity: 1 }] });
  });

  it('refuses the address of a new order, and one that would replace it', async () => {
    const refused = await post('traveller', { items, shippingAddress: abroad });
    expect(await refused.json()).to.include({ status: 422, code: 'country_not_served', detail: 'Only Germany.' });
    expect(await ordersOf('traveller')).to.deep.equal([]);
    const { id } = (await (await post('traveller', { items, shippingAddress: address, billingAddress: abroad })).json()) as {
      id: string;
    };
    expect((await shop.fetch(`/api/orders/${id}/address`, { ...admin, json: abroad })).status).to.equal(422);
  });

  it('gets with each address the pieces that would go there', async () => {
    const mug = { name: 'mug', price: '30.00', quantity: 3, metadata: { engraving: 'A' } };
    const battery = { name: 'battery', price: '40.00', quantity: 1 };
    const input = { userId: 'mover', items: [battery, mug], shippingAddress: address };
    const { id } = await shop.get(orderModule, PlaceOrder).execute(input);
    await shop.idle();
    const step = async (path: string, json: object) => (await shop.fetch(`/api/orders/${id}/${path}`, { ...admin, json })).status;
    await step('address', { ...address, city: 'Kiel' });
    await step('cancellations', { lines: [{ line: 0, quantity: 1 }] });
    await step('parcels', { lines: [{ line: 1, quantity: 1 }] });
    await step('address', { ...address, city: 'Ulm' });
    await step('parcels', { lines: [{ line: 1, quantity: 2 }] });
    expect(await step('address', abroad)).to.equal(409);
    expect(shipped.map((order) => [order?.id, order?.shippingAddress?.city, order?.items])).to.deep.equal([
      [id, 'Bonn', [battery, mug]],
      [id, 'Kiel', [battery, mug]],
      [id, 'Ulm', [{ ...mug, quantity: 2 }]],
    ]);
  });

  const mistakes: Record<string, (order: OrderToCheck) => unknown> = {
    throws: () => {
      throw new Error('the catalogue is down');
    },
    'returns false': () => Promise.resolve(false),
    'returns its error': () => new DomainError('unprocessable', 'wrong_price', 'Wrong.'),
    'changes a price': (order) => Object.assign(order.items[0] ?? {}, { price: '99.00' }),
  };
  for (const [name, mistake] of Object.entries(mistakes))
    it(`stores nothing if it ${name}, and lets the request be repeated`, async () => {
      const [user, headers] = [randomUUID(), { 'Idempotency-Key': 'one' }];
      check = mistake;
      expect(await (await post(user, { items }, headers)).json()).to.include({ status: 503, code: 'service_unavailable' });
      expect(await ordersOf(user)).to.deep.equal([]);
      check = () => undefined;
      expect((await post(user, { items }, headers)).status).to.equal(201);
    });

  it('delays only its own request when it hangs, and then answers 503', async () => {
    check = ({ userId }) => (userId === 'slow' ? new Promise(() => undefined) : undefined);
    const slow = post('slow', { items }, { 'Idempotency-Key': 'one' });
    expect((await Promise.race([slow, post('quick')])).status).to.equal(201);
    expect((await slow).status).to.equal(503);
  });

  it('is not asked again about an accepted order', async () => {
    const input = { userId: 'ada', orderId: randomUUID(), items };
    for (let repeat = 0; repeat < 2; repeat += 1) {
      await shop.get(orderModule, PlaceOrder).execute(input);
      await post('ada', { items }, { 'Idempotency-Key': 'repeated' });
    }
    expect(checked).to.have.length(2);
  });
});
