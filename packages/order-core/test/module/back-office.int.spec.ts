import { Readable } from 'node:stream';
import type { OrderDetails, OrderItem, OrderListQuery, ShippingAddress } from '@ordermill/contracts';
import { type CloudEvent, dataSchemaOf, InProcessEventBus, newId } from '@ordermill/eventing/event-sourcing';
import { InMemoryDeadLetterStore, openTestDatabase } from '@ordermill/testbed/eventing';
import type { Resolve } from '@ordermill/service-kit';
import { wireService } from '@ordermill/service-kit/internal';
import { expect } from 'chai';
import { orderTable } from '../../src/adapters/http/exports.js';
import { orderData } from '../../src/adapters/postgres/operations.js';
import { OrderKeys } from '../../src/adapters/postgres/search/order-keys.js';
import { FollowPayment } from '../../src/application/follow-payment.js';
import { CancelOrder } from '../../src/application/cancel-order.js';
import { FulfilOrder } from '../../src/application/fulfil-order.js';
import { ManageOrder } from '../../src/application/manage-order.js';
import { OrderSteps } from '../../src/application/order-steps.js';
import { PlaceOrder, type PlaceOrderInput } from '../../src/application/place-order.js';
import { PaymentSummaries } from '../../src/application/ports/history.js';
import { OrderQueries, OrderRepository } from '../../src/application/ports/repositories.js';
import { ReadOrders } from '../../src/application/read-orders.js';
import { toResponse } from '../../src/application/response.js';
import { holdReasonOf } from '../../src/domain/holds.js';
import type { Order } from '../../src/domain/order.js';
import { orderModule } from '../../src/order.module.js';

const money = { userId: 'ada', amount: '100.00', currency: 'EUR' };
const address = { name: 'Ada', line1: '1 Mill Lane', line2: null, city: 'Leeds', region: null, postalCode: null, country: 'GB' };

const byAdmin = (orderId: string) => ({ orderId, requestedBy: 'admin' });
const byDepot = (orderId: string) => ({ orderId, requestedBy: 'depot' });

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
  let warehouse: FulfilOrder;
  before(async () => {
    server = await openTestDatabase(orderModule);
    const settings = orderModule.settings.parse({});
    const bus = new InProcessEventBus(new InMemoryDeadLetterStore());
    get = wireService(orderModule, settings, server.unitOfWork, bus);
    warehouse = wireService(orderModule, { ...settings, FULFILMENT: 'manual' }, server.unitOfWork, bus)(FulfilOrder);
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
  const sendByTimer = (id: string): Promise<Order> => get(OrderSteps).take(id, { type: 'send' });
  const stored = async (id: string): Promise<Order> => (await get(OrderQueries).find(id)) ?? expect.fail(id);
  const failure = (work: Promise<unknown>): Promise<unknown> => work.catch((error: unknown) => error);
  const query = (text: string, ...values: readonly unknown[]) => server.database.query({ text, values });
  const found = async (filters: Partial<OrderListQuery>, userId?: string): Promise<readonly string[]> =>
    (await get(OrderQueries).list(userId, { limit: 100, ...filters })).data.map(({ id }) => id);

  it('holds an order after a lost dispute that leaves money, however the events arrive', async () => {
    const check = async (steps: readonly Step[]): Promise<void> => {
      const id = await place(steps);
      expect(await sendByTimer(id)).to.include({ status: 'confirmed' });
      expect(await failure(get(FulfilOrder).send(byDepot(id)))).to.include({ code: 'order_not_sendable' });
      expect(holdReasonOf(await stored(id))).to.equal('dispute_lost');
    };
    await Promise.all(ordersOf([paid, disputed, taken, closed({})]).map(check));
  });

  it('sends it after an admin has released it, and not during the dispute', async () => {
    const id = await place([paid, disputed]);
    expect(await failure(get(ManageOrder).release({ ...byAdmin(id), note: 'Too early.' }))).to.include({
      code: 'payment_disputed',
    });
    await deliver(id, taken, closed({}));
    await query('delete from eventing.timers');
    await get(ManageOrder).release({ ...byAdmin(id), note: 'Send it anyway.' });
    expect(await query('select type from eventing.timers')).to.deep.equal([{ type: 'order.dispatch-due' }]);
    await deliver(id, disputed, closed({}));
    expect(await sendByTimer(id)).to.include({ status: 'sent' });
    const { data } = await get(ReadOrders).history({ orderId: id, userId: 'ada' }, true);
    expect(data.filter(({ type }) => type === 'order.noted').map((note) => note.data)).to.deep.equal([
      { text: 'Send it anyway.' },
    ]);
  });

  it('cancels an order whose dispute took all, and releases one whose dispute took only a surplus payment', async () => {
    expect(await stored(await place([paid, disputed, closed({ reversed: true })]))).to.include({ status: 'cancelled' });
    const id = await place([paid, disputed, closed({ surplus: true })]);
    expect(await sendByTimer(id)).to.include({ status: 'sent' });
  });

  it('holds an order at the start that an earlier release let go after a lost dispute, and only once', async () => {
    const start = () => orderModule.adapters(get).prepare?.();
    const won = await place([paid, disputed, closed({ outcome: 'won' })]);
    const lostSurplus = await place([paid, disputed, closed({ surplus: true })]);
    const id = await place([paid, disputed, closed({ outcome: 'won' })]);
    await query(`update eventing.event_log set data = data || '{"outcome": "lost"}' where subject = $1 and data ? 'outcome'`, id);
    await start();
    expect(await sendByTimer(id)).to.include({ status: 'confirmed' });
    expect(holdReasonOf(await stored(id))).to.equal('dispute_lost');

    await get(ManageOrder).release(byAdmin(id));
    await start();
    for (const each of [id, won, lostSurplus]) expect(await sendByTimer(each)).to.include({ status: 'sent' });
  });

  it('keeps the hold of an admin through a payment and a won dispute', async () => {
    const id = await place([]);
    const { version } = await get(ManageOrder).hold(byAdmin(id));
    expect(await get(ManageOrder).hold(byAdmin(id))).to.include({ version });
    await deliver(id, paid, disputed, closed({ outcome: 'won' }));
    expect(holdReasonOf(await sendByTimer(id))).to.equal('admin');
    await get(ManageOrder).release(byAdmin(id));
    expect(await sendByTimer(id)).to.include({ status: 'sent' });
    expect(await failure(get(ManageOrder).hold(byAdmin(id)))).to.include({ code: 'order_not_changeable' });
  });

  it('either holds or sends an order when both happen at once', async () => {
    const id = await place([paid]);
    const results = await Promise.allSettled([get(FulfilOrder).send(byDepot(id)), get(ManageOrder).hold(byAdmin(id))]);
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
    const { columns, pages } = orderTable(Readable.from([orders]), get(PaymentSummaries), 'Pacific/Kiritimati');
    const rows = [];
    for await (const page of pages) rows.push(...page);
    expect(rows.map((row) => columns['unpaidInvoice']?.(row))).to.deep.equal(
      ['100.00', '95.00', '0.00', '0.00', '0.00'].map((amount) => ({ amount })),
    );
    expect(Object.keys(columns).slice(31, 34)).to.deep.equal(['items', 'day', 'trackingNumbers']);
    expect(columns['day']?.([{ ...open, createdAt: '2026-11-21T10:00:00.000Z' }, undefined])).to.equal('2026-11-22');
  });

  // `Required` makes the compiler ask for every new field, and the test then follows its <text>.
  it('returns and exports every field of the details, the addresses and the items', async () => {
    const addressOf = (kind: string): Required<ShippingAddress> => ({
      name: `<${kind} name>`,
      company: `<${kind} company>`,
      line1: `<${kind} line1>`,
      line2: `<${kind} line2>`,
      postalCode: `<${kind} postalCode>`,
      city: `<${kind} city>`,
      region: `<${kind} region>`,
      phone: `<${kind} phone>`,
      country: 'DE',
    });
    const details: Required<OrderDetails> = {
      customer: { id: '<id>', name: '<name>', email: '<all@example.org>' },
      shippingAddress: addressOf('shipping'),
      billingAddress: addressOf('billing'),
      reference: '<reference>',
      metadata: { channel: '<order metadata>' },
    };
    const item: Required<Omit<OrderItem, 'isDiscount'>> = {
      name: '<item>',
      price: '100.00',
      quantity: 1,
      sku: '<sku>',
      kind: 'fee',
      metadata: { ink: '<ink>', engraving: '<engraving>' },
    };
    const order = await stored(await place([], { ...details, items: [item, { name: 'Box', price: 0 }] }));
    const response = toResponse(order, undefined);
    expect(response).to.deep.include(details);
    expect(response.items[0]).to.deep.include(item);

    const { columns } = orderTable(Readable.from([]), get(PaymentSummaries), undefined);
    const row = JSON.stringify(Object.values(columns).map((column) => column([order, undefined])));
    const texts = JSON.stringify([details, item]).match(/<.+?>/g) ?? [];
    expect(
      texts.filter((text) => !row.includes(text)),
      'not exported',
    ).to.deep.equal(['<order metadata>', '<sku>']);
    expect(columns['itemMetadata']?.([order, undefined])).to.equal('1 × <item> (ink: <ink>; engraving: <engraving>)');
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

  it('knows of an open dispute, and counts a loss that was won later as no refund, without changing the status back', async () => {
    const id = await place([paid, disputed]);
    const summary = async () => (await get(PaymentSummaries).of([{ id, currency: 'EUR' }])).get(id);
    expect(await summary()).to.include({ status: 'confirmed', disputed: true, hasOwnChanges: true });
    const won: Step = ['dispute-closed', 6, { disputeId: 'du_1', outcome: 'won', reversed: true }];
    await deliver(id, won, ['refunded', 4, { refundId: 'du_1', amount: '100.00' }], closed({ reversed: true }));
    expect(await summary())
      .to.include({ status: 'refunded', refunded: '0.00' })
      .and.not.have.property('disputed');
  });

  it('finds an order by any word of a name, by tracking number and by payment id, but not by a replaced address', async () => {
    const customer = { id: 'c', name: 'Zoë Maria Müller-O’Neil', email: null };
    const id = await place([['confirmed', 2, { ...paid[2], reference: 'pi_Zoe' }]], {
      customer,
      shippingAddress: { ...address, name: 'Wrong' },
    });
    expect(await found({ search: 'wrong' })).to.deep.equal([id]);
    await get(ManageOrder).changeAddress({ ...byAdmin(id), ...address, name: 'Karl Groß', company: 'Acme Ltd' });
    await get(FulfilOrder).send({ ...byDepot(id), trackingNumber: '1Z 999' });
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

  it('finds an order by postal code, phone number, SKU and voucher code, however they are spaced', async () => {
    const id = await place([], {
      items: [{ name: 'Mug', price: '100.00', sku: 'MUG-77 b' }],
      shippingAddress: { ...address, postalCode: 'LS7 4AP', phone: '+44 113 496 0077' },
      billingAddress: { ...address, postalCode: '101 77' },
      voucherCode: '7GKQ-M2XW-94TB',
    });
    for (const search of [
      'ls74ap',
      'LS7  4AP',
      '10177',
      '0113 4960077',
      '+441134960077',
      'mug77b',
      'MUG 77-B',
      '“7gkq m2xw94tb”',
    ])
      expect(await found({ search }), search).to.deep.equal([id]);
    for (const search of ['LS7', 'MUG-77']) expect(await found({ search }), search).to.deep.equal([]);
  });

  it('rewrites the keys of all orders in steps when they are outdated, but not after an erasure', async () => {
    const id = await place([], { shippingAddress: { ...address, postalCode: 'LS8 1AA' } });
    const keys = get(OrderKeys);
    await keys.catchUp();
    // These ids are lower than all others, so the rewrite reaches them last.
    await query(
      `insert into orders (id, user_id, amount, currency, description, items, status, payment_mode, discount, created_at, updated_at, version)
       select lpad(n::text, 32, '0')::uuid, 'stored', 1, 'EUR', '', jsonb_build_array(jsonb_build_object('name', 'x', 'price', '1', 'quantity', 1, 'sku', 'OLD-' || n)),
         'created', 'auto', 0, now(), now(), 1
       from generate_series(1, 600) n`,
    );
    await query(`delete from order_keys where id = $1 and key = '#LS81AA'`, id);
    for (const statement of orderData.beforeErase ?? []) await query(statement);
    expect(await found({ search: 'LS8 1AA' })).to.deep.equal([]);

    await query('update order_keys_turn set turn = turn + 1');
    expect(await found({ search: 'LS8 1AA' })).to.deep.equal([id]);
    expect(await found({ search: 'OLD-1' })).to.deep.equal([]);
    const replica = new OrderKeys(server.database, get(PaymentSummaries));
    replica.start((error) => expect.fail(String(error)));
    await replica.drain();
    expect(await query(`select count(*)::integer from order_keys where key like '#OLD%'`)).to.deep.equal([{ count: 600 }]);
    expect(await query('select rewrite_from_v2 from order_keys_turn')).to.deep.equal([{ rewrite_from_v2: null }]);
    await query(
      `with gone as (delete from orders where user_id = 'stored' returning id) delete from order_keys where id in (select id from gone)`,
    );
  });

  it('corrects the email and the name of a customer, and finds the order only by the new values', async () => {
    const id = await place([paid], { customer: { id: 'c7', name: 'Xavier Typo', email: 'typo@example.org' } });
    const correct = (values: object) => get(ManageOrder).changeCustomer({ ...byAdmin(id), ...values });
    expect(await found({ search: 'typo@example.org' })).to.deep.equal([id]);
    await correct({ email: ' right@example.org ' });
    expect((await stored(id)).customer).to.deep.equal({ id: 'c7', name: 'Xavier Typo', email: 'right@example.org' });
    const { version } = await correct({ name: 'Xavier Wright' });
    for (const search of ['right@example.org', 'wright', 'c7']) expect(await found({ search }), search).to.deep.equal([id]);
    for (const search of ['typo@example.org', 'typo']) expect(await found({ search }), search).to.deep.equal([]);
    expect(await correct({ name: 'Xavier Wright', ifVersions: [1] })).to.include({ version });
    expect(await failure(correct({ name: 'Other', ifVersions: [1] }))).to.include({ code: 'version_mismatch' });
    for (const values of [{}, { email: 'nobody' }, { id: 'c8', name: 'Other' }])
      expect(await failure(correct(values))).to.include({ code: 'invalid_request' });
    expect((await correct({ email: '' })).customer).to.deep.equal({ id: 'c7', name: 'Xavier Wright', email: null });
  });

  it('adds, corrects and removes a billing address after the goods have left, and finds the order by its names', async () => {
    const customer = { id: 'c9', name: 'Buyer', email: 'buyer@example.org' };
    const id = await place([paid], { customer, shippingAddress: address });
    await get(FulfilOrder).send(byDepot(id));
    const correct = (values: object) => get(ManageOrder).changeCustomer({ ...byAdmin(id), ...values });
    await correct({ billingAddress: { ...address, company: 'Misspelt' } });
    expect(await found({ search: 'misspelt' })).to.deep.equal([id]);
    const billingAddress = { ...address, name: 'Bookkeeper', company: 'Quill Ltd' };
    const { version } = await correct({ billingAddress });
    expect(await correct({ billingAddress: { ...billingAddress, phone: '' } })).to.include({ version });
    expect(await stored(id))
      .to.deep.include({ customer, billingAddress, shippingAddress: address })
      .and.not.have.property('addressVersion');
    await correct({ name: 'Other Buyer' });
    for (const search of ['bookk', 'quill']) expect(await found({ search }), search).to.deep.equal([id]);
    await correct({ billingAddress: null });
    expect(await stored(id)).not.to.have.property('billingAddress');
    for (const search of ['misspelt', 'quill']) expect(await found({ search }), search).to.deep.equal([]);
  });

  it('names the original order when a free replacement is to be refunded', async () => {
    const original = await place([]);
    const items = [{ name: 'Mug', price: 0, quantity: 2 }];
    const id = await place([], { amount: 0, items, mayDiscount: true, metadata: { replaces: original } });
    await get(FollowPayment).confirmed(id, { amount: '0.00', currency: 'EUR' });
    const error = await failure(
      get(ManageOrder).cancelItems({ ...byAdmin(id), lines: [{ line: 0, quantity: 1 }], refund: '30.00' }),
    );
    expect(error).to.include({ kind: 'unprocessable', code: 'refund_not_allowed' });
    expect(String(error)).to.contain(`#${original.slice(-8).toUpperCase()} (${original})`);
  });

  it('takes one of two addresses for the same version, and takes that one again', async () => {
    const id = await place([paid], { shippingAddress: address });
    const { version } = await stored(id);
    const save = (line1: string) =>
      failure(get(ManageOrder).changeAddress({ ...byAdmin(id), ...address, line1, ifVersions: [version] }));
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
      const change = get(ManageOrder).changeAddress({ ...byAdmin(id), ...address, name });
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

  it('discards the keys that a replica read before an erasure', async () => {
    const id = await place([], { shippingAddress: { ...address, name: 'Zoe' } });
    const erase = async () => {
      for (const statement of orderData.beforeErase ?? []) await query(statement);
      await query('update orders set shipping_address = null where id = $1', id);
    };
    let erasing: Promise<void> | undefined;
    const payments = get(PaymentSummaries);
    // The replica asks for the payments between reading the orders and writing their keys.
    const replica = new OrderKeys(server.database, {
      of: (orders) => (erasing ??= erase()).then(() => payments.of(orders)),
    });
    await replica.catchUp();
    expect(await query('select key from order_keys where id = $1', id)).to.deep.equal([{ key: '' }]);
  });

  it('takes no personal data for an erased order, but repeats its steps', async () => {
    const userId = `erased-${newId()}`;
    const id = await place([paid], { userId });
    const shipment = { carrier: null, trackingNumber: 'PX1', trackingUrl: null };
    const [ship, manage] = [get(FulfilOrder), get(ManageOrder)];
    const refused = [
      ship.send({ ...byDepot(id), ...shipment }),
      manage.changeAddress({ ...byAdmin(id), ...address }),
      manage.changeCustomer({ ...byAdmin(id), name: 'Zoe' }),
      manage.hold({ ...byAdmin(id), note: 'Zoe called.' }),
      manage.release({ ...byAdmin(id), note: 'Zoe called.' }),
      manage.addNote({ ...byAdmin(id), text: 'Zoe called.' }),
    ];
    for (const error of await Promise.all(refused.map(failure))) expect(error).to.include({ code: 'order_erased' });
    await ship.send(byDepot(id));
    expect(await failure(ship.deliver({ ...byDepot(id), ...shipment }))).to.include({ code: 'order_erased' });
    expect(await get(OrderRepository).read(id)).to.include({ status: 'sent', version: 3 });
    const again = place([], { customer: { id: userId, name: 'Zoe', email: null } });
    expect(await failure(again)).to.have.nested.property('errors[0].path', 'customer.id');
  });

  it('validates the input of a call as its route does', async () => {
    const orderId = await place([paid]);
    const [manage, fulfil, read] = [get(ManageOrder), get(FulfilOrder), get(ReadOrders)];
    const request = byAdmin(orderId);
    const refused = {
      orderId: read.find({ orderId: 'nonsense' }),
      limit: read.list({ limit: 0 }),
      // Without it, sending would be taken for the step of a timer, which fails silently.
      requestedBy: fulfil.send({ orderId } as never),
      trackingUrl: fulfil.send({ ...request, trackingUrl: 'post.example.org' }),
      country: manage.changeAddress({ ...request, ...address, country: 'England' }),
      'lines.0.quantity': manage.cancelItems({ ...request, lines: [{ line: 0, quantity: -1 }] }),
      number: manage.receiveReturn({ ...request, number: 0 }),
      text: manage.addNote({ ...request, text: ' ' }),
    };
    const errors = await Promise.all(Object.values(refused).map(failure));
    for (const [index, path] of Object.keys(refused).entries())
      expect(errors[index], path).to.nested.include({ code: 'invalid_request', 'errors[0].path': path });
  });

  it('reads and sends an order with only the required fields, and its id in any case', async () => {
    const id = await place([paid], { userId: 'reader' });
    const [fulfil, read] = [get(FulfilOrder), get(ReadOrders)];
    await fulfil.send({ orderId: id.toUpperCase(), requestedBy: 'depot', trackingNumber: ' PX1 ' });
    expect(await read.describe(await read.find({ orderId: id }))).to.deep.nested.include({
      status: 'sent',
      shipment: { carrier: null, trackingNumber: 'PX1', trackingUrl: null },
      'payment.status': 'confirmed',
    });
    expect((await read.list({ userId: 'reader', onHold: false })).data).to.have.nested.property('[0].id', id);
    expect(await failure(read.find({ orderId: id, userId: 'eve' }))).to.include({ code: 'order_not_found' });
  });

  describe('with parcels', () => {
    const items = [{ name: 'mug', price: '25.00', quantity: 4 }];
    const lines = [{ line: 0, quantity: 1 }];
    const sendOne = (id: string, trackingNumber: string | null = null) =>
      warehouse.sendParcel({ ...byDepot(id), lines, trackingNumber });

    it('reads from the view what the stream says', async () => {
      const orderId = await place([paid], { items });
      const request = byAdmin(orderId);
      await get(ManageOrder).changeAddress({ ...byAdmin(orderId), ...address });
      await get(ManageOrder).cancelItems({ ...request, lines });
      await sendOne(orderId);
      await get(ManageOrder).openReturn({ ...request, lines, reason: 'Chipped' });
      await get(ManageOrder).receiveReturn({ ...request, number: 1 });
      await warehouse.sendParcel(byDepot(orderId));
      const order = await warehouse.deliver(byDepot(orderId));
      expect(order).to.include({ addressVersion: 3, itemsVersion: 9 });
      expect(await stored(orderId)).to.deep.equal(order);
    });

    it('lists by fulfilment, also with holds and by the tracking number of any parcel', async () => {
      const userId = 'parcels';
      const next = () => place([paid], { items, userId });
      const [unsent, dropped, partly, held, whole, recalled] = [
        await next(),
        await next(),
        await next(),
        await next(),
        await next(),
        await next(),
      ];
      for (const id of [partly, held]) await sendOne(id);
      await get(ManageOrder).changeAddress({ ...byAdmin(partly), ...address, name: 'Una Partridge' });
      await sendOne(partly, 'SECOND-2');
      await deliver(held, disputed);
      for (const id of [whole, recalled]) await warehouse.send(byDepot(id));
      for (const orderId of [dropped, recalled]) await get(CancelOrder).execute({ orderId });
      const own = (filters: Partial<OrderListQuery>) => found({ sort: 'oldest', ...filters }, userId);
      expect(await own({ fulfilment: 'none' })).to.deep.equal([unsent, dropped]);
      expect(await own({ fulfilment: 'partial' })).to.deep.equal([partly, held]);
      expect(await own({ fulfilment: 'complete', onHold: false })).to.deep.equal([whole, recalled]);
      expect(await own({ fulfilment: 'partial', onHold: false })).to.deep.equal([partly]);
      expect(await own({ onHold: true })).to.deep.equal([held]);
      for (const search of ['second 2', 'partri', `Order #${partly.slice(-8)}`])
        expect(await found({ search, fulfilment: 'partial' }), search).to.deep.equal([partly]);
      expect(toResponse(await stored(recalled), undefined).parcels).to.have.length(1);
    });

    it('finds and exports a corrected tracking number in place of the old one', async () => {
      const orderId = await place([paid], { items });
      for (const trackingNumber of ['FIRST-1', null, 'WRONG-3']) await sendOne(orderId, trackingNumber);
      const order = await get(FulfilOrder).changeTracking({ ...byAdmin(orderId), number: 3, trackingNumber: ' RIGHT-3 ' });
      expect(await stored(orderId)).to.deep.equal(order);
      expect([await found({ search: 'right 3' }), await found({ search: 'wrong 3' })]).to.deep.equal([[orderId], []]);
      const { columns } = orderTable(Readable.from([]), get(PaymentSummaries), undefined);
      const cells = ['trackingNumber', 'trackingNumbers'].map((heading) => columns[heading]?.([order, undefined]));
      expect(cells).to.deep.equal(['FIRST-1', 'FIRST-1 | RIGHT-3']);
    });

    it('lists the orders with an open return, with every other filter and in pages', async () => {
      const userId = 'returns';
      const withReturn = async (name: string): Promise<string> => {
        const orderId = await place([paid], { items, userId, shippingAddress: { ...address, name } });
        await sendOne(orderId);
        await get(ManageOrder).openReturn({ ...byAdmin(orderId), lines });
        return orderId;
      };
      const first = await withReturn('Rita Returner');
      const received = await withReturn('Rita Returner');
      const reopened = await withReturn('Otto Other');
      await place([paid], { items, userId });
      await get(ManageOrder).receiveReturn({ ...byAdmin(received), number: 1 });
      await get(ManageOrder).cancelReturn({ ...byAdmin(reopened), number: 1 });
      await get(ManageOrder).openReturn({ ...byAdmin(reopened), lines });
      await get(ManageOrder).hold(byAdmin(reopened));
      await warehouse.sendParcel(byDepot(first));
      await warehouse.deliver(byDepot(first));

      const cases: readonly (readonly [Partial<OrderListQuery>, readonly string[]])[] = [
        [{}, [reopened, first]],
        [{ sort: 'oldest' }, [first, reopened]],
        [{ status: 'delivered' }, [first]],
        [{ fulfilment: 'partial' }, [reopened]],
        [{ fulfilment: 'complete' }, [first]],
        [{ onHold: true }, [reopened]],
        [{ paymentStatus: 'refunded' }, []],
        [{ number: first.slice(-8) }, [first]],
        [{ search: 'retu' }, [first]],
        [{ search: userId }, [reopened, first]],
        [{ search: `Order #${reopened.slice(-8)}` }, [reopened]],
        [{ search: first.toUpperCase() }, [first]],
        [{ search: received }, []],
        [{ search: '?' }, []],
      ];
      for (const [filters, expected] of cases)
        expect(await found({ returns: 'open', ...filters }, userId), JSON.stringify(filters)).to.deep.equal(expected);
      expect(await found({ returns: 'open' }, 'nobody')).to.deep.equal([]);
      const { nextCursor } = await get(ReadOrders).list({ returns: 'open', limit: 1 });
      expect(await found({ returns: 'open', cursor: nextCursor ?? '' }, userId)).to.deep.equal([first]);
    });

    it('holds the rest after a lost dispute, and cancels it when no money remains', async () => {
      const [lost, allLost, refunded] = [
        await place([paid], { items }),
        await place([paid], { items }),
        await place([paid], { items }),
      ];
      for (const id of [lost, allLost, refunded]) await sendOne(id);
      await deliver(lost, disputed, taken, closed({}));
      expect(await failure(sendOne(lost))).to.include({ code: 'order_not_sendable' });
      await deliver(allLost, closed({ reversed: true }), disputed);
      await deliver(refunded, ['reversed', 3, { reason: 'requested' }], ['reversed', 3, { reason: 'requested' }]);
      for (const id of [allLost, refunded])
        expect(toResponse(await stored(id), undefined)).to.nested.include({
          status: 'sent',
          fulfilment: 'complete',
          onHold: false,
          'items[0].cancelled': 3,
        });
    });

    it('refunds the rest when the shop cancels a partly sent order, and nothing more when it repeats the call', async () => {
      const orderId = await place([paid], { items });
      await sendOne(orderId);
      const order = await get(CancelOrder).execute({ orderId });
      expect(order).to.nested.include({ status: 'sent', 'cancellations[0].refund': '75.00' });
      expect(await get(CancelOrder).execute({ orderId })).to.deep.equal(order);
    });

    it('refunds nothing for the rest of an order on credit, which only a voided payment cancels', async () => {
      const orderId = await place([['confirmed', 2, { decision: { policy: 'credit-limit' } }]], { items });
      await sendOne(orderId);
      expect(await failure(get(CancelOrder).execute({ orderId }))).to.include({ code: 'payment_not_captured' });
      await deliver(orderId, ['voided', 3, { reason: 'payment_expired' }]);
      expect(await stored(orderId)).to.nested.include({ status: 'sent', 'cancellations[0].refund': '0.00' });
    });

    it('says what a small refund leaves out only while a lost dispute has returned money', async () => {
      const orderId = await place([paid], { items });
      const cancelOne = () => get(ManageOrder).cancelItems({ ...byAdmin(orderId), lines, refund: '0.50' });
      await deliver(orderId, disputed, taken, closed({}));
      await cancelOne();
      await deliver(orderId, ['dispute-closed', 9, { ...closed({})[2], outcome: 'won' }]);
      await cancelOne();
      const text = `select data ->> 'covered' as covered from eventing.event_log where subject = $1 and type = 'order.items-cancelled' order by version`;
      expect(await query(text, orderId)).to.deep.equal([{ covered: '24.50' }, { covered: null }]);
    });

    it('refunds items on credit only when the invoice is paid', async () => {
      const orderId = await place([['confirmed', 2, { decision: { policy: 'credit-limit' } }]], { items });
      const cancelOne = () => get(ManageOrder).cancelItems({ ...byAdmin(orderId), lines });
      expect(await failure(cancelOne())).to.include({ code: 'payment_not_captured' });
      await deliver(orderId, ['confirmed', 3, { decision: { policy: 'external' }, reference: 'transfer 1' }]);
      expect(await cancelOne()).to.have.nested.property('cancellations[0].refund', '25.00');
    });

    it('refuses parcels while timers send the orders, and a reason for an erased order', async () => {
      const orderId = await place([paid], { items, userId: `erased-${newId()}` });
      expect(await failure(get(FulfilOrder).sendParcel(byDepot(orderId)))).to.include({ code: 'fulfilment_not_manual' });
      expect(await failure(sendOne(orderId, 'PX1'))).to.include({ code: 'order_erased' });
      await warehouse.send(byDepot(orderId));
      const open = (reason: string) => get(ManageOrder).openReturn({ ...byAdmin(orderId), lines, reason });
      expect(await failure(open('Zoe has two.'))).to.include({ code: 'order_erased' });
      expect(await open('')).to.have.nested.property('returns[0].reason', null);
    });

    it('gives the last piece to only one of a parcel and a cancellation', async () => {
      const orderId = await place([paid], { items });
      await warehouse.sendParcel({ ...byDepot(orderId), lines: [{ line: 0, quantity: 3 }] });
      const results = await Promise.allSettled([sendOne(orderId), get(ManageOrder).cancelItems({ ...byAdmin(orderId), lines })]);
      expect(results.map(({ status }) => status)).to.have.members(['fulfilled', 'rejected']);
    });
  });
});
