import type { OrderHistory, OrderResponse, Page, PaymentTotal, Problem, VoucherResponse } from '@ordermill/contracts';
import { mainOf, startProgram, until } from '@ordermill/testbed';
import { expect } from 'chai';
import { cleanUp } from '../support/clean-up.js';
import { type Client, clientOf } from '../support/client.js';
import { withDatabase } from '../support/histories.js';
import { listenAt } from '../support/live-updates.js';
import { sharedPostgres, startStandalone, tokens } from '../support/system.js';

const newKey = async (name: string, role: string): Promise<{ readonly key: string; readonly entry: string }> => {
  const { exited, stdout } = startProgram(mainOf('cli'), {}, ['keys', 'new', name, role]);
  expect(await exited).to.equal(0);
  const [, key = '', entry = ''] = /Key: +(omk_\w+)\nEntry: +(\S+)\n/.exec(stdout()) ?? expect.fail(stdout());
  return { key, entry };
};

const bodyOf = async <Body = OrderResponse>(response: Promise<Response>): Promise<Body> =>
  (await (await response).json()) as Body;
const codeOf = async (response: Promise<Response>): Promise<string> => (await bodyOf<Problem>(response)).code;

const post = (client: Client, path: string, body: object = {}): Promise<Response> =>
  client.call(path, { method: 'POST', body: JSON.stringify(body) });
const cancel = (client: Client, id: string): Promise<Response> => client.call(`/api/orders/${id}`, { method: 'DELETE' });

describe('A shop with a storefront and a warehouse', () => {
  let url: string;
  let databaseUrl: string;
  let storefront: Client;
  let warehouse: Client;
  let customer: Client;
  let admin: Client;
  let packer: Client;

  before(async () => {
    const [shopKey, depotKey] = await Promise.all([newKey('shop', 'storefront'), newKey('depot', 'Warehouse')]);
    databaseUrl = await sharedPostgres();
    const rules = { ORDER_PLACEMENT: 'storefront', FULFILMENT: 'manual', PAYMENT_POLICY: 'always' };
    ({ url, client: customer } = await startStandalone({
      ...rules,
      DATABASE_URL: databaseUrl,
      AUTH_STATIC_TOKENS: `${tokens.user}=demo,${tokens.admin}=admin:admin,packerstoken=pat:warehouse`,
      API_KEYS: `${shopKey.entry},${depotKey.entry}`,
    }));
    storefront = clientOf(url, shopKey.key);
    warehouse = clientOf(url, depotKey.key);
    admin = clientOf(url, tokens.admin);
    packer = clientOf(url, 'packerstoken');
  });
  after(cleanUp);

  const paidOrder = async (more: object = {}): Promise<string> => {
    const { id } = await storefront.place({ amount: 150, customer: { id: 'demo' }, ...more });
    expect(await storefront.reaching(id, new Set(['confirmed', 'cancelled']))).to.include({ status: 'confirmed' });
    return id;
  };
  const step = (id: string, name: 'send' | 'deliver', shipment?: object): Promise<Response> =>
    post(warehouse, `/api/orders/${id}/${name}`, shipment);
  const voucherOf = async (id: string, status: VoucherResponse['status']): Promise<string> => {
    const [voucher] = await until(
      () => customer.vouchersOf(id),
      ([first]) => first?.status === status && !first.locked,
    );
    return voucher?.code ?? '';
  };

  it('keeps the details of an order, which belongs to its customer', async () => {
    const address = { name: 'Ada', line1: '1 Mill Lane', city: 'Leeds' };
    const placed = await storefront.place({
      items: [
        { name: 'tea', sku: 'T-1', price: 3, metadata: { taxRate: '7' } },
        { name: 'sample', price: 0 },
      ],
      paymentMode: 'manual',
      customer: { id: 'demo', email: 'ada@example.org' },
      shippingAddress: { ...address, line2: '', country: 'gb' },
      billingAddress: { ...address, company: 'Mill Ltd', country: 'ie' },
      reference: 'R-1',
      metadata: { gift: 'yes' },
    });
    const untouched = { kind: 'goods', sent: 0, cancelled: 0, returned: 0 };
    expect(placed).to.deep.include({
      userId: 'demo',
      items: [
        { name: 'tea', sku: 'T-1', metadata: { taxRate: '7' }, price: '3.00', quantity: 1, ...untouched, netAmount: '3.00' },
        { name: 'sample', sku: null, metadata: null, price: '0.00', quantity: 1, ...untouched, netAmount: '0.00' },
      ],
      customer: { id: 'demo', email: 'ada@example.org', name: null },
      shippingAddress: { ...address, line2: null, region: null, postalCode: null, country: 'GB', company: null, phone: null },
      billingAddress: {
        ...address,
        line2: null,
        region: null,
        postalCode: null,
        country: 'IE',
        company: 'Mill Ltd',
        phone: null,
      },
      reference: 'R-1',
      metadata: { gift: 'yes' },
      shipment: null,
    });
    for (const reader of [customer, storefront, warehouse])
      expect({ ...(await reader.order(placed.id)), payment: null }).to.deep.equal(placed);
    const { data } = await bodyOf<OrderHistory>(customer.call(`/api/orders/${placed.id}/history`));
    expect(data[0]).to.include({ type: 'order.created', actor: 'key:shop' });
    expect(data[0]?.data).to.nested.include({ 'billingAddress.company': 'Mill Ltd', 'items[0].metadata.taxRate': '7' });
  });

  it('shows the warehouse only the events of the order itself', async () => {
    const id = await paidOrder();
    const typesFor = async (client: Client): Promise<readonly string[]> =>
      (await bodyOf<OrderHistory>(client.call(`/api/orders/${id}/history`))).data.map(({ type }) => type);
    expect(await typesFor(storefront)).to.include('payment.confirmed');
    expect(await typesFor(warehouse)).to.deep.equal(['order.created', 'order.confirmed']);
  });

  it('gives each role only its own rights', async () => {
    const id = await paidOrder();
    const forbidden = [
      customer.post({ amount: '0.50' }),
      customer.call('/api/orders?search=ada'),
      warehouse.post({ amount: 1, customer: { id: 'demo' } }),
      cancel(warehouse, id),
      ...[customer, warehouse].map((client) => client.call('/api/vouchers?userId=ann')),
      ...[customer, storefront, warehouse, packer].flatMap((client) => [
        client.call('/api/vouchers/all'),
        client.call('/api/vouchers/totals'),
      ]),
      ...[customer, storefront].flatMap((client) => [
        post(client, `/api/orders/${id}/send`),
        post(client, `/api/orders/${id}/deliver`),
      ]),
      ...[storefront, warehouse].flatMap((client) => [
        post(client, `/api/payments/${id}/refunds`),
        client.call('/api/ops/queues'),
        client.call('/api/events'),
      ]),
    ];
    expect(await Promise.all(forbidden.map(codeOf))).to.deep.equal(forbidden.map(() => 'forbidden'));
    expect(await bodyOf(storefront.post({ amount: 1 }))).to.have.nested.property('errors[0].path', 'customer');
    expect(await bodyOf(cancel(storefront, id))).to.include({ cancelReason: 'cancelled_by_user' });
    expect(await codeOf(step(id, 'send'))).to.equal('order_not_sendable');
  });

  it('sends and delivers once, and replaces a shipment', async () => {
    const id = await paidOrder();
    const { updates } = await listenAt(url, tokens.user);
    expect(await codeOf(step(id, 'deliver'))).to.equal('order_not_deliverable');
    expect(await codeOf(step(id, 'send', { trackingUrl: 'data:text/html,x' }))).to.equal('invalid_request');
    const first = { carrier: 'Post', trackingNumber: 'PX1', trackingUrl: 'https://post.example.org/PX1' };
    const repeats = [
      ...(await Promise.all([1, 2, 3].map(() => bodyOf(step(id, 'send', first))))),
      await bodyOf(step(id, 'send')),
    ];
    for (const order of repeats) expect(order).to.deep.include({ status: 'sent', shipment: first, version: 3 });
    const end = { status: 'delivered', shipment: { carrier: null, trackingNumber: 'PX2', trackingUrl: null }, version: 5 };
    for (const name of ['deliver', 'deliver', 'send'] as const)
      expect(await bodyOf(step(id, name, { trackingNumber: 'PX2' }))).to.deep.include(end);
    const changed = await until(() => updates.find(({ type }) => type === 'order.shipment-changed'), Boolean);
    expect(changed).to.include({ status: 'sent', version: 4 });
  });

  it('lets only an admin cancel a sent order', async () => {
    const id = await paidOrder();
    await step(id, 'send');
    for (const client of [customer, storefront]) expect(await codeOf(cancel(client, id))).to.equal('order_not_cancellable');
    expect(await bodyOf(cancel(admin, id))).to.include({ status: 'cancelled' });
  });

  it('lets no stored timer send or deliver', async () => {
    const [confirmed, sent] = [await paidOrder(), await paidOrder()];
    await step(sent, 'send');
    await withDatabase(databaseUrl, 'order', async (database) => {
      await database.query(
        `insert into eventing.timers (service, key, id, due, type, subject, metadata)
         select 'order', step || '-' || id, gen_random_uuid(), now(), 'order.' || step || '-due', id, jsonb_build_object('correlationid', id)
         from (values ('dispatch', $1), ('delivery', $2)) step (step, id)`,
        [confirmed, sent],
      );
      await until(
        () => database.query(`select from eventing.timers where service = 'order'`),
        ({ rowCount }) => rowCount === 0,
      );
    });
    expect([(await admin.order(confirmed)).status, (await admin.order(sent)).status]).to.deep.equal(['confirmed', 'sent']);
  });

  it('finds an order by number, reference, email or the start of the name', async () => {
    const id = await paidOrder({
      customer: { id: 'storefront:7', name: 'Özlem Groß', email: 'OG@example.org' },
      reference: 'Web-77',
    });
    const found = async (search: string): Promise<readonly string[]> => {
      const { data } = await bodyOf<Page<OrderResponse>>(
        warehouse.call(`/api/orders?all=true&search=${encodeURIComponent(search)}`),
      );
      return data.map((order) => order.id);
    };
    for (const text of [
      `# ${id.slice(-8).toUpperCase()}`,
      id,
      `Order #${id.slice(-8).toUpperCase()}`,
      'Someone <og@example.org>',
      'WEB–77',
      ' og@EXAMPLE.org',
      'öz',
      'ozlem',
      'O\u0308ZLEM  GROSS',
      'storefront:7',
    ])
      expect(await found(text), text).to.deep.equal([id]);
    for (const text of ['%', '_z', '\\', "'", 'zlem', 'Web-7']) expect(await found(text), text).to.deep.equal([]);
    const { exited, stdout } = startProgram(mainOf('cli'), {}, [
      'orders',
      '--search',
      'öz',
      '--url',
      url,
      '--token',
      tokens.admin,
    ]);
    await exited;
    expect(stdout().match(/[\da-f-]{36}.*/g)).to.deep.equal([`${id}  Özlem Groß <OG@example.org>`]);
  });

  it('takes discounts and free replacements', async () => {
    const tea = { name: 'tea', price: 12, quantity: 2 };
    const id = await paidOrder({ amount: 19, items: [tea, { name: 'coupon', price: '−5' }] });
    expect(await customer.order(id)).to.nested.include({
      amount: '19.00',
      'items[1].price': '-5.00',
      'payment.status': 'confirmed',
    });
    const { data } = await bodyOf<OrderHistory>(customer.call(`/api/orders/${id}/history`));
    expect(data[0]?.data).to.nested.include({ 'items[1].price': '5.00', 'items[1].isDiscount': true });
    await paidOrder({ amount: 0, items: [tea, { name: 'replacement', price: -24 }], paymentMode: 'manual' });
    const below = storefront.post({ items: [tea, { name: 'coupon', price: -25 }], customer: { id: 'demo' } });
    expect(await bodyOf(below)).to.have.nested.property('errors[0].path', 'items');
  });

  it('lets the storefront correct an address until the order is sent, and only admins hold it', async () => {
    const id = await paidOrder();
    const address = { name: 'Ada', company: 'Mill Ltd', phone: '+44 113', line1: '2 Mill Lane', city: 'Leeds', country: 'GB' };
    const change = (client: Client): Promise<Response> => post(client, `/api/orders/${id}/address`, address);
    expect((await bodyOf(change(storefront))).shippingAddress).to.include(address);
    expect(await bodyOf(change(admin))).to.include({ version: 3 });
    const forbidden = [
      ...[customer, warehouse].map(change),
      ...['hold', 'release', 'notes'].map((action) => post(storefront, `/api/orders/${id}/${action}`)),
      storefront.call('/api/orders/export'),
    ];
    expect(await Promise.all(forbidden.map(codeOf))).to.deep.equal(forbidden.map(() => 'forbidden'));
    await step(id, 'send');
    expect(await codeOf(change(admin))).to.equal('order_not_changeable');
  });

  it('lets the storefront and admins correct the customer, also of a delivered order', async () => {
    const id = await paidOrder();
    for (const name of ['send', 'deliver'] as const) await step(id, name);
    const correct = (client: Client, body: object): Promise<Response> => post(client, `/api/orders/${id}/customer`, body);
    await correct(storefront, { email: 'ada@example.com' });
    const order = await bodyOf(correct(admin, { name: 'Ada King' }));
    expect(order.customer).to.deep.equal({ id: order.userId, email: 'ada@example.com', name: 'Ada King' });
    for (const client of [customer, warehouse]) expect(await codeOf(correct(client, { name: 'Eve' }))).to.equal('forbidden');
  });

  it('names the known fields, and points to the documents from an unknown path', async () => {
    expect(await (await admin.post({ total: 1 })).text()).to.contain('The known fields are: amount, items, ');
    for (const path of ['/api', '/order/', '/api/orders/1/nothing', '/api/ops/nothing'])
      expect(await (await admin.call(path)).text(), path).to.contain('described at /docs');
  });

  it('shows notes with their authors only to admins', async () => {
    const id = await paidOrder();
    await post(admin, `/api/orders/${id}/hold`, { note: 'secret 1' });
    expect(await post(admin, `/api/orders/${id}/notes`, { text: 'secret 2' })).to.have.property('status', 201);
    await post(admin, `/api/payments/${id}/refunds`, { amount: 5, note: 'secret 3' });
    await until(
      () => customer.order(id),
      ({ payment }) => payment?.refunded === '5.00',
    );
    const headers = { Authorization: `Bearer ${tokens.user}`, 'If-None-Match': '"3"', 'Cache-Control': 'max-age=0' };
    const revalidated = await fetch(`${url}/api/orders/${id}`, { headers });
    expect([revalidated.status, revalidated.headers.get('ETag')]).to.deep.equal([200, '"3"']);
    const history = await bodyOf<OrderHistory>(admin.call(`/api/orders/${id}/history`));
    const notes = history.data.filter(({ type }) => type.endsWith('noted')).map(({ actor, data }) => [actor, data['text']]);
    expect(notes).to.deep.equal([1, 2, 3].map((number) => ['admin', `secret ${number}`]));
    const readers = [admin, packer, warehouse, storefront, customer];
    expect(await Promise.all(readers.map(async (reader) => (await reader.order(id)).hasNote))).to.deep.equal([
      true,
      true,
      null,
      null,
      null,
    ]);
    const others = [customer, storefront, warehouse, packer].map((client) => client.call(`/api/orders/${id}/history`));
    for (const answer of [...others, admin.call(`/api/events?subject=${id}`)])
      expect(await (await answer).text())
        .to.include('order.created')
        .and.not.include('secret');
  });

  it('exports orders whose sums equal the totals', async () => {
    const name = '=HYPERLINK(1)';
    const kept = await paidOrder({ currency: 'CHF', amount: '10.50', customer: { id: 'demo', name } });
    const returned = await paidOrder({ currency: 'CHF', amount: 20 });
    await storefront.place({ currency: 'CHF', amount: 40, customer: { id: 'demo', name }, paymentMode: 'manual' });
    await post(admin, `/api/payments/${returned}/refunds`, { amount: '2.25' });
    await until(
      () => admin.order(returned),
      ({ payment }) => payment?.refunded === '2.25',
    );
    const response = await admin.call('/api/orders/export?sort=oldest');
    expect(response.headers.get('Content-Type')).to.equal('text/csv; charset=utf-8');
    const file = Buffer.from(await response.arrayBuffer()).toString();
    expect(file[0]).to.equal('\uFEFF');
    const [head = [], ...rows] = file.split('\r\n').map((line) => line.split(','));
    const column = (title: string) => rows.filter((row) => row.includes('CHF')).map((row) => row[head.indexOf(title)]);
    expect([column('id')[0], column('customerName')[0]]).to.deep.equal([kept, `'${name}`]);
    expect([column('received'), column('refunded')]).to.deep.equal([
      ['10.50', '20.00', '0.00'],
      ['0.00', '2.25', '0.00'],
    ]);
    const [from, to] = [-1, 1].map((days) => new Date(Date.now() + days * 86_400_000).toISOString().slice(0, 10));
    const { data } = await bodyOf<{ data: PaymentTotal[] }>(admin.call(`/api/payments/totals?from=${from}&to=${to}`));
    const sumOf = (field: 'received' | 'refunded'): number =>
      data.filter(({ currency }) => currency === 'CHF').reduce((sum, day) => sum + Number(day[field]), 0);
    expect([sumOf('received'), sumOf('refunded')]).to.deep.equal([30.5, 2.25]);
  });

  it('settles order and vouchers after a full refund', async () => {
    const earning = await paidOrder();
    await step(earning, 'send');
    await step(earning, 'deliver');
    const code = await voucherOf(earning, 'issued');
    const typed = code.replaceAll('-', ' ').toLowerCase();
    expect(await bodyOf(storefront.call(`/api/vouchers/${typed}`))).to.include({ code });
    expect(await codeOf(storefront.call(`/api/vouchers/${code}?userId=ann`))).to.equal('voucher_not_found');
    expect(await bodyOf(storefront.call('/api/vouchers?userId=demo'))).to.have.nested.property('data[0].code', code);

    const redeeming = await paidOrder({ voucherCode: typed });
    expect(await bodyOf(storefront.call(`/api/vouchers/${code}`))).to.include({ usedBy: redeeming });
    await post(admin, `/api/payments/${redeeming}/refunds`);
    expect(await admin.reaching(redeeming)).to.include({ cancelReason: 'payment_refunded', discount: '5.00' });
    await voucherOf(earning, 'issued');
    expect(await bodyOf(storefront.call(`/api/vouchers/${code}`))).to.include({ usedBy: null });
    await post(admin, `/api/payments/${earning}/refunds`);
    await voucherOf(earning, 'revoked');
    expect(await admin.order(earning)).to.include({ status: 'delivered' });
  });

  const mugs = [
    { name: 'mug', price: 50, quantity: 3 },
    { name: 'postage', price: 4, kind: ' Shipping' },
  ];
  const lines = [{ line: 0, quantity: 1 }];

  it('gives each step on a part of an order to its roles, once, and at the version that the caller has seen', async () => {
    const id = await paidOrder({ amount: 154, items: mugs });
    const steps = [
      ['cancellations', { lines, note: 'Sold out.' }, admin, [storefront, warehouse], 201],
      ['parcels', { lines, trackingNumber: 'PX1' }, warehouse, [storefront], 201],
      ['parcels/1/tracking', { trackingNumber: 'PX2' }, warehouse, [storefront], 200],
      ['parcels/1/deliver', {}, warehouse, [storefront], 200],
      ['returns', { lines }, storefront, [warehouse], 201],
      ['returns/1/cancel', {}, admin, [storefront, warehouse], 200],
      ['returns', { lines, reason: 'Chipped' }, admin, [], 201],
      ['returns/2/receive', { refund: ' 46.00 ' }, admin, [storefront, warehouse], 200],
    ] as const;
    for (const [index, [action, body, allowed, others, status]] of steps.entries()) {
      const path = `/api/orders/${id}/${action}`;
      const send = (version: number) =>
        allowed.call(path, {
          method: 'POST',
          body: JSON.stringify(body),
          headers: { 'If-Match': `"${version}"`, 'Idempotency-Key': `${id} ${index}` },
        });
      for (const other of [customer, ...others]) expect(await codeOf(post(other, path, body)), action).to.equal('forbidden');
      const { version } = await admin.order(id);
      expect(await codeOf(send(version - 1)), action).to.equal('version_mismatch');
      const [first, repeat] = [await send(version), await send(version)];
      expect([first.status, repeat.status], action).to.deep.equal([status, status]);
      const answer = await allowed.order(id);
      for (const each of [first, repeat])
        expect(await each.json(), action).to.deep.include({ version: answer.version, hasNote: answer.hasNote });
    }
    const refused = [step(id, 'send'), step(id, 'deliver'), ...[admin, storefront, customer].map((client) => cancel(client, id))];
    expect(await Promise.all(refused.map(codeOf))).to.deep.equal(refused.map(() => 'partly_sent'));
    expect(await bodyOf(post(admin, `/api/orders/${id}/parcels`, { lines: [...lines, ...lines] }))).to.have.nested.property(
      'errors[0].path',
      'lines',
    );
    const { data } = await bodyOf<Page<OrderResponse>>(packer.call('/api/orders?all=true&fulfilment=partial'));
    expect(data.map(({ items, hasNote }) => [items.map(({ kind }) => kind), hasNote])).to.deep.equal([
      [['goods', 'shipping'], true],
    ]);
    expect(data[0]?.items[0]).to.include({ sent: 1, cancelled: 1, returned: 1, netAmount: '150.00' });
  });

  it('does not send an order that has changed since its slip was printed', async () => {
    const id = await paidOrder({ amount: 154, items: mugs });
    const { version } = await warehouse.order(id);
    expect(await bodyOf(post(admin, `/api/orders/${id}/cancellations`, { lines }))).to.include({
      itemsVersion: version + 1,
      addressVersion: 1,
    });
    expect(
      await codeOf(warehouse.call(`/api/orders/${id}/send`, { method: 'POST', headers: { 'If-Match': `"${version}"` } })),
    ).to.equal('version_mismatch');
  });

  it('gives back the voucher of an order whose goods have all come back, and revokes one that a return undercuts', async () => {
    const takeBack = async (id: string, quantity: number): Promise<void> => {
      await post(storefront, `/api/orders/${id}/returns`, { lines: [{ line: 0, quantity }] });
      await post(admin, `/api/orders/${id}/returns/1/receive`);
    };
    const earning = await paidOrder({ amount: 154, items: mugs });
    await step(earning, 'send');
    await step(earning, 'deliver');
    const redeeming = await paidOrder({ amount: 154, items: mugs, voucherCode: await voucherOf(earning, 'issued') });
    await step(redeeming, 'send');
    await takeBack(redeeming, 3);
    expect(await admin.order(redeeming)).to.have.nested.property('returns[0].refund', '145.00');
    await voucherOf(earning, 'issued');
    await takeBack(earning, 2);
    await voucherOf(earning, 'revoked');
  });

  it('takes an order of 1,000 items', async () => {
    const items = Array.from({ length: 1_000 }, (_, index) => ({ name: `${index}`.padEnd(200, 'x'), price: '0.15' }));
    expect((await warehouse.order(await paidOrder({ items }))).items).to.have.length(1_000);
  });
});
