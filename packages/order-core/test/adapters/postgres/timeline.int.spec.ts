import { type CloudEvent, dataSchemaOf, InProcessEventBus, readEvents } from '@ordermill/eventing/event-sourcing';
import { InMemoryDeadLetterStore, openTestDatabase } from '@ordermill/testbed/eventing';
import { wireService } from '@ordermill/service-kit/internal';
import { expect } from 'chai';
import { OrderRepository } from '../../../src/application/ports/repositories.js';
import { ReadOrders } from '../../../src/application/read-orders.js';
import { decide } from '../../../src/domain/decide.js';
import { isOnHold } from '../../../src/domain/holds.js';
import { orderModule } from '../../../src/order.module.js';

const orderId = '00000000-0000-4000-8000-000000000001';
const at = '2026-01-01T00:00:00.000Z';
const money = { userId: 'ada', amount: '1.20', currency: 'EUR' };

const event = (type: string, data: object): CloudEvent<never> => ({
  specversion: '1.0',
  id: `${type} of a partner`,
  source: `/${type.split('.')[0] ?? ''}`,
  type,
  subject: orderId,
  time: '2026-01-01T00:00:01.000Z',
  datacontenttype: 'application/json',
  dataschema: dataSchemaOf(type, orderModule.catalog[type]?.version ?? 1),
  data: data as never,
  correlationid: 'flow',
  sequence: '0000000007',
});

const decision = { policy: 'always', reason: 'why not', seed: null };
const confirmed = event('payment.confirmed', { ...money, decision, attemptId: null, reference: null });
const issued = event('voucher.issued', { ...money, code: 'C', expiresAt: '2027-01-01T00:00:00Z' });

describe('The timeline of an order', () => {
  let server: Awaited<ReturnType<typeof openTestDatabase>>;
  let orders: OrderRepository;
  let history: ReadOrders;
  let deliver: (...events: readonly CloudEvent<never>[]) => Promise<unknown>;
  beforeEach(async () => {
    server = await openTestDatabase(orderModule);
    const settings = {
      DISPATCH_DELAY_MS: 1_000,
      DELIVERY_DELAY_MS: 2_000,
      ORDER_PLACEMENT: 'customer',
      FULFILMENT: 'timer',
      ORDER_APPROVALS: [],
    } as const;
    const get = wireService(orderModule, settings, server.unitOfWork, new InProcessEventBus(new InMemoryDeadLetterStore()));
    orders = get(OrderRepository);
    history = get(ReadOrders);
    const { handlers } = orderModule.adapters(get);
    deliver = (...events) => server.unitOfWork.once(events, async (each) => handlers[each.type]?.(each as CloudEvent<never>));
  });
  afterEach(() => server.database.close());

  const place = () => {
    const placement = { ...money, description: '', items: [], paymentMode: 'auto', voucherCode: null, discount: '0.00' } as const;
    return orders.change(orderId, (order) => decide({ type: 'place', placement, approvers: [], actor: 'ada', at }, order));
  };
  const read = async () => (await history.history({ orderId, userId: 'ada' })).data;
  const types = async () => (await read()).map(({ type }) => type);
  const rows = () =>
    server.database.query<{ stream: string; type: string; internal: boolean }>({
      text: 'select stream, type, internal from eventing.event_log order by position',
    });

  it('shows events of other services unchanged, and the events that they caused', async () => {
    await place();
    const [created] = await read();
    await deliver({ ...confirmed, actor: 'a policy', ...(created ? { causationid: created.id } : {}) });
    expect(created).to.deep.include({ type: 'order.created', source: '/order', version: 1, actor: 'ada', causationId: null });
    const [, paid, order] = await read();
    expect(paid).to.deep.equal({
      id: 'payment.confirmed of a partner',
      type: 'payment.confirmed',
      source: '/payment',
      time: confirmed.time,
      version: 7,
      actor: 'a policy',
      causationId: created?.id,
      data: confirmed.data,
    });
    expect(order).to.deep.include({ type: 'order.confirmed', version: 2, actor: 'order', causationId: paid?.id });
  });

  it('keeps an event that arrives before the order, and does not publish it again', async () => {
    await deliver(issued);
    await place();
    expect(await types()).to.deep.equal(['order.created', 'voucher.issued']);
    expect((await rows())[0]).to.deep.equal({ stream: `timeline-${orderId}`, type: 'voucher.issued', internal: true });
  });

  it('shows an event once when it is delivered twice, and does not count it as a version of the order', async () => {
    await place();
    await deliver(confirmed, confirmed, issued);
    await deliver(confirmed);
    await deliver(issued);
    expect(await types()).to.have.members(['order.created', 'payment.confirmed', 'order.confirmed', 'voucher.issued']);
    expect(await orders.change(orderId, () => [])).to.include({ status: 'confirmed', version: 2 });
  });

  it('shows an event once when it is delivered again after the inbox has deleted its record', async () => {
    await place();
    await deliver(confirmed, issued);
    await server.database.query({ text: 'delete from eventing.inbox' });
    await deliver(confirmed, issued);
    expect(await types()).to.have.members(['order.created', 'payment.confirmed', 'order.confirmed', 'voucher.issued']);
  });

  it('does not show an event whose handler failed', async () => {
    await place();
    const wrong = { ...confirmed, data: { ...(confirmed.data as object), amount: '9.99' } as never };
    expect(await deliver(wrong).catch((error: unknown) => error)).to.include({ code: 'payment_mismatch' });
    expect(await types()).to.deep.equal(['order.created']);
  });

  it('shows events of an old version in the newest version', async () => {
    await place();
    await server.database.query({
      text: `update eventing.event_log set schema_version = 1, data = data - 'voucherCode' where type = 'order.created'`,
    });
    expect((await read())[0]?.data).to.deep.include({ voucherCode: null });
  });

  for (const arrival of ['345', '354', '543', '3465', '6345'])
    it(`follows the newest event of a dispute that opens again, when versions arrive as ${arrival}`, async () => {
      const dispute = { ...money, disputeId: 'du_1' };
      const opened = event('payment.disputed', { ...dispute, reason: 'fraudulent' });
      const won = event('payment.dispute-closed', { ...dispute, outcome: 'won', reversed: false });
      await place();
      for (const sequence of arrival) await deliver({ ...('35'.includes(sequence) ? opened : won), id: sequence, sequence });
      expect(isOnHold(await orders.change(orderId, () => []))).to.equal(!arrival.includes('6'));
    });

  it('shows at most 1,000 events', async () => {
    await place();
    const many = Array.from({ length: 1_050 }, (_, index) => ({ ...issued, id: `${index}`, sequence: '9'.repeat(40) }));
    await deliver(...many);
    const shown = await read();
    expect(shown).to.have.length(1_000);
    expect(shown.every(({ version }) => Number.isSafeInteger(version))).to.equal(true);
  });

  it('leaves out large data after a mebibyte, and still shows every event', async () => {
    await place();
    const large = (id: string) => ({ ...issued, id, data: { ...(issued.data as object), code: 'C'.repeat(600_000) } as never });
    await deliver(large('first'), large('second'), large('third'), issued);
    await server.database.query({
      text: `insert into eventing.event_log (stream, id, type, schema_version, subject, time, data, metadata, internal)
             select 'approvals-' || subject, id || ' answer', 'stock.order-rejected', 1, subject, time,
               jsonb_build_object('reason', data -> 'code'), metadata, true
             from eventing.event_log where id in ('first', 'second', 'third') order by position`,
    });
    const shown = await read();
    expect(shown).to.have.length(8);
    expect(
      shown.filter((entry) => 'dataOmitted' in entry).map(({ id, data, dataOmitted }) => ({ id, data, dataOmitted })),
    ).to.have.deep.members([
      { id: 'third', data: {}, dataOmitted: true },
      { id: 'third answer', data: {}, dataOmitted: true },
    ]);
    expect(shown.find(({ id }) => id === issued.id)?.data).to.deep.equal(issued.data);

    const whole = await readEvents(server.database, orderModule.catalog, [`timeline-${orderId}`], 10);
    expect(whole.find(({ id }) => id === 'third')?.data)
      .to.have.property('code')
      .with.length(600_000);
  });

  it('is visible to the owner of the order only', async () => {
    const refusal = (userId: string) => history.history({ orderId, userId }).catch((error: unknown) => error);
    expect(await refusal('ada')).to.include({ code: 'order_not_found' });
    await place();
    expect(await refusal('eve')).to.include({ code: 'order_not_found' });
  });
});
