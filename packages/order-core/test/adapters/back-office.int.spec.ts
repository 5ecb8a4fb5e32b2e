import { Readable } from 'node:stream';
import { text as textOf } from 'node:stream/consumers';
import type { OrderListQuery } from '@ordermill/contracts';
import { type CloudEvent, dataSchemaOf, InProcessEventBus, newId } from '@ordermill/eventing/event-sourcing';
import { InMemoryDeadLetterStore, openTestDatabase } from '@ordermill/eventing/testing';
import { type Resolve, wireService } from '@ordermill/service-kit';
import { expect } from 'chai';
import { csvOf } from '../../src/adapters/export.js';
import { OrderKeys } from '../../src/adapters/keys/order-keys.js';
import { AdvanceOrder } from '../../src/application/advance-order.js';
import { ManageOrder } from '../../src/application/manage-order.js';
import { PlaceOrder, type PlaceOrderInput } from '../../src/application/place-order.js';
import { OrderQueries, OrderRepository, PaymentSummaries } from '../../src/application/ports.js';
import { ReadOrders } from '../../src/application/read-orders.js';
import { holdReasonOf, type Order } from '../../src/domain/order.js';
import { orderModule } from '../../src/order.module.js';

const money = { userId: 'ada', amount: '100.00', currency: 'EUR' };
const address = { name: 'Ada', line1: '1 Mill Lane', line2: null, city: 'Leeds', region: null, postalCode: null, country: 'GB' };

type Step = readonly [type: string, sequence: number, data?: object];

const paid: Step = ['confirmed', 2, { decision: { policy: 'card' }, reference: 'pi_1' }];
const disputed: Step = ['disputed', 3, { disputeId: 'du_1' }];
const taken: Step = ['refunded', 4, { refundId: 'du_1', amount: '99.20', reason: 'dispute_lost' }];
const closed = (data: object): Step => ['dispute-closed', 5, { disputeId: 'du_1', outcome: 'lost', reversed: false, ...data }];

const ordersOf = <Item>(items: readonly Item[]): readonly (readonly Item[])[] =>
  items.length === 0 ? [[]] : items.flatMap((item, index) => ordersOf(items.toSpliced(index, 1)).map((rest) => [item, ...rest]));

describe('The back office of orders', () => {
  let server: Awaited<ReturnType<typeof openTestDatabase>>;
  let get: Resolve;
  before(async () => {
    server = await openTestDatabase(orderModule);
    const settings = { DISPATCH_DELAY_MS: 1_000, DELIVERY_DELAY_MS: 2_000 };
    get = wireService(orderModule, settings, server.unitOfWork, new InProcessEventBus(new InMemoryDeadLetterStore()));
  });
  after(() => server.database.close());

  const deliver = async (subject: string, ...steps: readonly Step[]): Promise<void> => {
    const { handlers } = orderModule.adapters(get);
    for (const [name, sequence, data] of steps) {
      const type = `payment.${name}`;
      const event: CloudEvent<never> = {
        specversion: '1.0',
        id: newId(),
        source: '/payment',
        type,
        subject,
        time: new Date().toISOString(),
        datacontenttype: 'application/json',
        dataschema: dataSchemaOf(type, orderModule.catalog[type]?.version ?? 1),
        data: { ...money, ...data } as never,
        correlationid: 'flow',
        sequence: String(sequence),
      };
      await server.unitOfWork.once([event], async () => handlers[type]?.(event));
    }
  };
  const place = async (steps: readonly Step[], more: Partial<PlaceOrderInput> = {}): Promise<string> => {
    const { id } = await get(PlaceOrder).execute({ ...money, description: '', paymentMode: 'auto', voucherCode: null, ...more });
    await deliver(id, ...steps);
    return id;
  };
  const stored = async (id: string): Promise<Order> => (await get(OrderQueries).find(id)) ?? expect.fail(id);
  const failure = (work: Promise<unknown>): Promise<unknown> => work.catch((error: unknown) => error);
  const query = (text: string, ...values: readonly unknown[]) => server.database.query({ text, values });
  const found = async (filters: Partial<OrderListQuery>, userId?: string): Promise<readonly string[]> =>
    (await get(OrderQueries).list(userId, { limit: 100, ...filters })).data.map(({ id }) => id);

  it('holds an order after a lost dispute that leaves money, however the events arrive', async () => {
    const check = async (steps: readonly Step[]): Promise<void> => {
      const id = await place(steps);
      expect(await get(AdvanceOrder).send(id)).to.include({ status: 'confirmed' });
      expect(await failure(get(AdvanceOrder).send(id, 'depot'))).to.include({ code: 'order_not_sendable' });
      expect(holdReasonOf(await stored(id))).to.equal('dispute_lost');
    };
    await Promise.all(ordersOf([paid, disputed, taken, closed({})]).map(check));
  });

  it('sends it after an admin has released it, and not during the dispute', async () => {
    const id = await place([paid, disputed]);
    expect(await failure(get(ManageOrder).release(id, 'admin', 'Too early.'))).to.include({ code: 'payment_disputed' });
    await deliver(id, taken, closed({}));
    await query('delete from eventing.timers');
    await get(ManageOrder).release(id, 'admin', 'Send it anyway.');
    expect(await query('select type from eventing.timers')).to.deep.equal([{ type: 'order.dispatch-due' }]);
    await deliver(id, disputed, closed({}));
    expect(await get(AdvanceOrder).send(id)).to.include({ status: 'sent' });
    const { data } = await get(ReadOrders).history({ orderId: id, userId: 'ada' }, true);
    expect(data.filter(({ type }) => type === 'order.noted').map((note) => note.data)).to.deep.equal([
      { text: 'Send it anyway.' },
    ]);
  });

  it('cancels an order whose dispute took all, and releases one whose dispute took only a surplus payment', async () => {
    expect(await stored(await place([paid, disputed, closed({ reversed: true })]))).to.include({ status: 'cancelled' });
    const id = await place([paid, disputed, closed({ surplus: true })]);
    expect(await get(AdvanceOrder).send(id)).to.include({ status: 'sent' });
  });

  it('does not send an order that an earlier release has released after a lost dispute', async () => {
    const id = await place([paid, disputed, closed({ outcome: 'won' })]);
    await query(`update eventing.event_log set data = data || '{"outcome": "lost"}' where subject = $1 and data ? 'outcome'`, id);
    expect(await get(AdvanceOrder).send(id)).to.include({ status: 'confirmed' });
    expect(holdReasonOf(await stored(id))).to.equal('dispute_lost');
  });

  it('keeps the hold of an admin through a payment and a won dispute', async () => {
    const id = await place([]);
    const { version } = await get(ManageOrder).hold(id, 'admin');
    expect(await get(ManageOrder).hold(id, 'admin')).to.include({ version });
    await deliver(id, paid, disputed, closed({ outcome: 'won' }));
    expect(holdReasonOf(await get(AdvanceOrder).send(id))).to.equal('admin');
    await get(ManageOrder).release(id, 'admin');
    expect(await get(AdvanceOrder).send(id)).to.include({ status: 'sent' });
    expect(await failure(get(ManageOrder).hold(id, 'admin'))).to.include({ code: 'order_not_changeable' });
  });

  it('either holds or sends an order when both happen at once', async () => {
    const id = await place([paid]);
    const results = await Promise.allSettled([get(AdvanceOrder).send(id, 'depot'), get(ManageOrder).hold(id, 'admin')]);
    expect(results.map(({ status }) => status)).to.have.members(['fulfilled', 'rejected']);
  });

  it('counts a refund until it fails, however the events arrive, and hides the failure from the release dc502a1', async () => {
    const refunds: readonly Step[] = [
      ['refunded', 3, { refundId: 'a', amount: '70.00' }],
      ['refunded', 4, { refundId: 'b', amount: '30.00' }],
      ['refund-failed', 6, { refundId: 'a' }],
    ];
    for (const steps of ordersOf(refunds)) {
      const id = await place([...steps, paid, ['refunded', 5, { refundId: 'c', surplus: true }]]);
      const payments = await get(PaymentSummaries).of([{ id, currency: 'EUR' }]);
      expect(payments.get(id)).to.nested.include({ status: 'confirmed', 'moved.received': '100.00', refunded: '30.00' });
      const { data } = await get(ReadOrders).history({ orderId: id, userId: 'ada' });
      expect(data.map(({ type }) => type)).to.include('payment.refund-failed');
    }
    const readByOld = `select from eventing.event_log where stream ~ '^(order|timeline)-' and type in ('payment.refund-failed', 'order.noted')`;
    expect(await query(readByOld)).to.deep.equal([]);
  });

  it('counts no money for an order on credit until its invoice is paid', async () => {
    const id = await place([['confirmed', 2, { decision: { policy: 'credit-limit' } }]]);
    const summary = async () => (await get(PaymentSummaries).of([{ id, currency: 'EUR' }])).get(id);
    await deliver(id, ['refunded', 3, { refundId: 'a', amount: '1.00' }]);
    expect(await summary()).to.deep.include({ onCredit: true, moved: { received: '0.00', refunded: '0.00' } });
    await deliver(id, ['confirmed', 4, { decision: { policy: 'none' } }]);
    expect(await summary())
      .to.deep.include({ moved: { received: '100.00', refunded: '1.00' } })
      .and.not.have.property('onCredit');
  });

  it('exports what is still owed for an order on credit', async () => {
    const onCredit: Step = ['confirmed', 2, { decision: { policy: 'credit-limit' } }];
    const open = await stored(await place([onCredit]));
    const settled = await stored(await place([onCredit, ['confirmed', 3, { decision: { policy: 'elsewhere' } }]]));
    const orders = [
      open,
      { ...open, discount: '5.00' },
      { ...open, status: 'cancelled' },
      settled,
      await stored(await place([])),
    ];
    const file = await textOf(csvOf(Readable.from([orders]), get(PaymentSummaries)));
    const [head = [], ...rows] = file
      .trim()
      .split('\r\n')
      .map((line) => line.split(','));
    expect(rows.map((row) => row[head.indexOf('unpaidInvoice')])).to.deep.equal(['100.00', '95.00', '0.00', '0.00', '0.00']);
  });

  it('knows that a paid invoice changes an order without changing its version', async () => {
    const id = await place([['confirmed', 2, { decision: { policy: 'credit-limit' } }]]);
    const summary = async () => (await get(PaymentSummaries).of([{ id, currency: 'EUR' }])).get(id);
    expect(await summary()).to.include({ hasOwnChanges: false });
    await deliver(id, ['confirmed', 3, { decision: { policy: 'elsewhere' } }]);
    expect(await stored(id)).to.include({ version: 2 });
    expect(await summary()).to.include({ hasOwnChanges: true });
  });

  it('filters by payment and hold at once, in both directions and in pages', async () => {
    const customer = { id: 'filtered', name: 'Filter Test', email: null };
    const ids: string[] = [];
    for (const steps of [[], [paid], [paid, disputed], [paid], [paid]]) ids.push(await place(steps, { customer }));
    const [unpaid = '', first = '', held = '', refunded = '', last = ''] = ids;
    expect(await found({ search: 'filter', onHold: true })).to.deep.equal([held]);
    await deliver(refunded, ['refunded', 3, { refundId: 'a' }]);
    expect(await found({ paymentStatus: 'refunded' })).to.deep.equal([refunded]);
    expect(await found({ paymentStatus: 'refunded' }, 'ada')).to.deep.equal([]);
    expect(await found({ search: 'filter' }, 'ada')).to.deep.equal([]);
    expect(await found({ onHold: false }, 'filtered')).to.deep.equal([last, refunded, first, unpaid]);
    for (const filters of [{}, { search: 'test' }, { paymentStatus: 'confirmed' }] as const) {
      const listed = { ...filters, sort: 'oldest', createdFrom: (await stored(unpaid)).createdAt } as const;
      const { data, nextCursor } = await get(OrderQueries).list(undefined, { ...listed, limit: 2 });
      const all = [...data.map(({ id }) => id), ...(await found({ ...listed, cursor: nextCursor ?? '' }))];
      expect(all.filter((id) => ids.includes(id))).to.deep.equal('paymentStatus' in filters ? [first, held, last] : ids);
    }
  });

  it('finds an order by any word of a name, by tracking number and by payment id, but not by a replaced address', async () => {
    const customer = { id: 'c', name: 'Zoë Maria Müller-O’Neil', email: null };
    const id = await place([['confirmed', 2, { ...paid[2], reference: 'pi_Zoe' }]], {
      customer,
      shippingAddress: { ...address, name: 'Wrong' },
    });
    expect(await found({ search: 'wrong' })).to.deep.equal([id]);
    await get(ManageOrder).changeAddress(id, 'admin', { ...address, name: 'Karl Groß', company: 'Acme Ltd' });
    await get(AdvanceOrder).send(id, 'depot', { carrier: null, trackingNumber: '1Z 999', trackingUrl: null });
    for (const search of [
      'zo',
      'MARIA',
      'muller',
      "o'neil",
      'zoe maria mü',
      'zoe neil',
      'gross',
      'Groß, Karl',
      'acme',
      '1z999',
      'pi_Zoe',
    ])
      expect(await found({ search }), search).to.deep.equal([id]);
    for (const search of ['wrong', 'aria', '1z', '%']) expect(await found({ search }), search).to.deep.equal([]);
  });

  it('takes one of two addresses for the same version, and takes that one again', async () => {
    const id = await place([paid], { shippingAddress: address });
    const { version } = await stored(id);
    const save = (line1: string) => failure(get(ManageOrder).changeAddress(id, 'admin', { ...address, line1 }, [version]));
    const lines = ['2 Mill Lane', '3 Mill Lane'];
    const answers = await Promise.all(lines.map(save));
    const saved = (await stored(id)).shippingAddress?.line1 ?? '';
    expect(answers[1 - lines.indexOf(saved)]).to.include({ code: 'version_mismatch' });
    expect(await save(saved)).to.include({ version: version + 1 });
  });

  it('finds all of many different names with the same start', async () => {
    const ids: string[] = [];
    for (const letter of 'abcdefghijkl')
      ids.push(await place([], { shippingAddress: { ...address, name: `Qu${letter} Qu${letter}x` } }));
    expect(await found({ search: 'qu', sort: 'oldest' })).to.deep.equal(ids);
  });

  it('keeps the newest keys when two replicas write them at once', async () => {
    const other = new OrderKeys(server.database, get(PaymentSummaries));
    const id = await place([]);
    for (const name of ['One', 'Two', 'Three', 'Four']) {
      const change = get(ManageOrder).changeAddress(id, 'admin', { ...address, name });
      await Promise.all([
        other.catchUp(),
        change,
        change.then(() => get(OrderKeys).catchUp()),
        change.then(() => other.catchUp()),
      ]);
      expect(await query(`select key from order_keys where id = $1 and key <> ''`, id)).to.deep.equal([
        { key: `w${name.toUpperCase()}` },
      ]);
    }
  });

  it('takes no personal data for an erased order, but repeats its steps', async () => {
    const userId = `erased-${newId()}`;
    const id = await place([paid], { userId });
    const shipment = { carrier: null, trackingNumber: 'PX1', trackingUrl: null };
    const [advance, manage] = [get(AdvanceOrder), get(ManageOrder)];
    const refused = [
      advance.send(id, 'depot', shipment),
      manage.changeAddress(id, 'admin', address),
      manage.hold(id, 'admin', 'Zoe called.'),
      manage.release(id, 'admin', 'Zoe called.'),
      manage.addNote(id, 'admin', 'Zoe called.'),
    ];
    for (const error of await Promise.all(refused.map(failure))) expect(error).to.include({ code: 'order_erased' });
    await advance.send(id, 'depot');
    expect(await failure(advance.deliver(id, 'depot', shipment))).to.include({ code: 'order_erased' });
    expect(await get(OrderRepository).change(id, () => [])).to.include({ status: 'sent', version: 3 });
    const again = place([], { customer: { id: userId, name: 'Zoe', email: null } });
    expect(await failure(again)).to.have.nested.property('errors[0].path', 'customer.id');
  });
});
