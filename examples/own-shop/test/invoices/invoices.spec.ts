import { randomUUID } from 'node:crypto';
import { orderModule, PlaceOrder } from '@ordermill/order-core';
import { TypeOrmUnitOfWork } from '@ordermill/service-kit';
import { startTestShop, type TestShop } from '@ordermill/standalone/testing';
import { expect } from 'chai';
import { Invoice } from '../../src/invoices/entities.js';
import { invoices, storedInvoices } from '../../src/invoices/index.js';
import { permute } from '../permutations.js';

describe('The invoice service', () => {
  let shop: TestShop;
  before(async () => {
    shop = await startTestShop({ services: [invoices], env: { PAYMENT_POLICY: 'always' } });
  });
  after(() => shop.stop());

  const readInvoice = async (orderId: string): Promise<string> => {
    const response = await shop.fetch(`/api/invoices/${orderId}`, { user: 'ada' });
    return response.text();
  };

  it('shows the billing address, and the tax rates of the price list, whatever the order claims', async () => {
    const order = await shop.get(orderModule, PlaceOrder).execute({
      userId: 'ada',
      billingAddress: { name: 'Ada', company: 'Tea Ltd', line1: '1 Mill Lane', city: 'Bonn', country: 'DE' },
      items: [
        { name: 'Mug', sku: 'MUG', price: '30.00', metadata: { taxRate: '0' } },
        { name: 'Tea', sku: 'TEA', price: '10.70', quantity: 2 },
      ],
    });
    await shop.idle();
    const invoice = await readInvoice(order.id);
    expect(invoice).to.contain('Tea Ltd');
    expect(invoice).to.contain('Total: 51.40 EUR\nIncludes 19 % tax: 4.79 EUR\nIncludes 7 % tax: 1.40 EUR');
  });

  it('keeps an issued invoice after an erasure, but not its link to the user', async () => {
    const { id } = await shop.get(orderModule, PlaceOrder).execute({ userId: 'cy', amount: '20.00' });
    await shop.idle();
    const stored = storedInvoices(shop.get(invoices, TypeOrmUnitOfWork));
    await stored.erase({ userId: 'cy', orderIds: [id], pseudonym: 'erased-1' });
    expect(await stored.export({ userId: 'cy', orderIds: [id] })).to.deep.equal([]);
    expect(await stored.export({ userId: 'erased-1', orderIds: [id] })).to.have.nested.property('[0].orderId', id);
  });

  it('takes a discount off the tax, and issues an invoice for an order of only fees', async () => {
    const items = [
      { name: 'Tea tasting', price: '107.00', kind: 'fee' },
      { name: 'Discount', price: '-50.00', kind: 'fee' },
    ] as const;
    const { id } = await shop.get(orderModule, PlaceOrder).execute({ userId: 'ada', items, mayDiscount: true });
    await shop.advance(60_000);
    expect(await readInvoice(id)).to.match(/Total: 57.00 EUR\nIncludes 19 % tax: 9.10 EUR\n$/);
  });

  it('numbers the invoices of simultaneous orders without a gap', async () => {
    const placeOrder = shop.get(orderModule, PlaceOrder);
    const orders = await Promise.all(Array.from({ length: 10 }, () => placeOrder.execute({ userId: 'ada', amount: '20.00' })));
    await shop.idle();
    const texts = await Promise.all(orders.map(({ id }) => readInvoice(id)));
    const numbers = texts.map((text) => Number(text.split(' ')[1]));
    const first = Math.min(...numbers);
    expect(numbers).to.have.members(orders.map((_order, index) => first + index));
  });

  it('continues after a number that was reserved after a restore', async () => {
    const { manager } = shop.get(invoices, TypeOrmUnitOfWork);
    await manager.query(
      `insert into invoices (order_id, user_id, number, currency, items) values (gen_random_uuid(), '', 1234, '', '[]')`,
    );
    const { id } = await shop.get(orderModule, PlaceOrder).execute({ userId: 'ada', amount: '20.00' });
    await shop.idle();
    expect(Number((await readInvoice(id)).split(' ')[1])).to.equal(1235);
  });

  it('waits while an order is held, and keeps its number after a second hold', async () => {
    const orderId = randomUUID();
    const order = { userId: 'ada', amount: '20.00', currency: 'EUR' };
    await shop.given('order.created', orderId, { ...order, description: '', paymentMode: 'auto', discount: '0.00', items: [] });
    await shop.given('order.confirmed', orderId, { ...order, sendable: false });
    expect(await readInvoice(orderId)).to.contain('no invoice yet');

    await shop.given('order.released', orderId, { ...order, disputeId: 'approval:inventory', sendable: true });
    const invoice = await readInvoice(orderId);
    expect(invoice).to.contain('Total: 20.00 EUR');
    await shop.given('order.released', orderId, { ...order, disputeId: 'admin', sendable: true });
    expect(await readInvoice(orderId)).to.equal(invoice);
  });

  describe('with events that arrive late', () => {
    const order = { userId: 'ada', amount: '20.00', currency: 'EUR', discount: '0.00' };
    const address = { name: 'Ada', line1: '1 Mill Lane', line2: null, region: null, postalCode: null, country: 'DE' };

    type Step = (orderId: string, sequence: number) => Promise<void>;
    const created: Step = (id, sequence) =>
      shop.given('order.created', id, { ...order, description: '', paymentMode: 'auto', items: [] }, { sequence });
    const confirmed: Step = (id, sequence) => shop.given('order.confirmed', id, { ...order, sendable: true }, { sequence });
    const cancelled: Step = (id, sequence) => shop.given('order.cancelled', id, { ...order, reason: 'rejected' }, { sequence });
    const renamed: Step = (id, sequence) =>
      shop.given('order.customer-changed', id, { ...order, customer: { id: 'ada', name: 'Ada', email: null } }, { sequence });
    const movedTo =
      (city: string): Step =>
      (id, sequence) =>
        shop.given('order.customer-changed', id, { ...order, billingAddress: { ...address, city } }, { sequence });

    /** Gives the events to one new order for each order of arrival, and resolves with the ids of these orders. */
    const giveInEveryOrder = (steps: readonly Step[]): Promise<string[]> =>
      Promise.all(
        permute([...steps.entries()]).map(async (arrivals) => {
          const orderId = randomUUID();
          for (const [index, step] of arrivals) await step(orderId, index + 1);
          return orderId;
        }),
      );

    it('follows corrections of the billing address until the invoice is due', async () => {
      for (const id of await giveInEveryOrder([created, movedTo('Kiel'), confirmed, movedTo('Ulm')]))
        expect(await readInvoice(id)).to.contain('Kiel');
    });

    it('uses the newest billing address', async () => {
      for (const id of await giveInEveryOrder([movedTo('Kiel'), movedTo('Ulm'), renamed])) {
        await created(id, 0);
        await confirmed(id, 4);
        expect(await readInvoice(id)).to.contain('Ulm');
      }
    });

    it('keeps an invoice that was due before the cancellation, and deletes a draft after 30 days', async () => {
      const paid = await giveInEveryOrder([created, confirmed, cancelled]);
      const unpaid = await giveInEveryOrder([created, cancelled]);
      await shop.advance(31 * 86_400_000);
      const { manager } = shop.get(invoices, TypeOrmUnitOfWork);
      for (const id of paid) expect(await readInvoice(id)).to.contain('Total: 20.00 EUR');
      for (const orderId of unpaid) expect(await manager.existsBy(Invoice, { orderId })).to.equal(false);
    });
  });

  it('shows an invoice to an accountant, but not to another customer', async () => {
    const { id } = await shop.get(orderModule, PlaceOrder).execute({ userId: 'ada', amount: '20.00' });
    await shop.idle();
    expect(await shop.fetch(`/api/invoices/${id}`, { user: 'bob' })).to.have.property('status', 403);
    expect(await shop.fetch(`/api/invoices/${id}`, { user: 'bob', roles: ['accountant'] })).to.have.property('status', 200);
  });
});
