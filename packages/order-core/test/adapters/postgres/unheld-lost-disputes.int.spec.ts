import { type CloudEvent, Database, dataSchemaOf, newId } from '@ordermill/eventing/event-sourcing';
import { type EmbeddedServices, startServices } from '@ordermill/service-kit';
import { eventually } from '@ordermill/testbed';
import { createEmptyDatabase } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import pg from 'pg';
import { OrderSteps } from '../../../src/application/order-steps.js';
import { TimelineRecorder } from '../../../src/application/ports/history.js';
import { orderModule, PlaceOrder, ReadOrders } from '../../../src/index.js';

const money = { userId: 'ada', amount: '100.00', currency: 'EUR' };

const paymentEvent = (type: string, subject: string, sequence: number, data: object): CloudEvent => ({
  specversion: '1.0',
  id: newId(),
  source: '/payment',
  type,
  subject,
  time: new Date().toISOString(),
  datacontenttype: 'application/json',
  dataschema: dataSchemaOf(type, orderModule.catalog[type]?.version ?? 1),
  data: { ...money, ...data },
  correlationid: subject,
  sequence: String(sequence),
});

describe('An order that an earlier release let go after its dispute', () => {
  let shop: EmbeddedServices;
  afterEach(() => shop.stop());

  const storeReleasedOrder = async (outcome: 'won' | 'lost'): Promise<string> => {
    const { id } = await shop.get(orderModule, PlaceOrder).execute(money);
    const steps = shop.get(orderModule, OrderSteps);
    await steps.take(id, { type: 'confirm', paid: money });
    await steps.take(id, { type: 'hold', disputeId: 'du_1', paymentVersion: 3 });
    await steps.take(id, { type: 'release', disputeId: 'du_1', paymentVersion: 4 });
    const timeline = shop.get(orderModule, TimelineRecorder);
    await timeline.record(paymentEvent('payment.confirmed', id, 2, { decision: { policy: 'card' }, reference: 'pi_1' }));
    await timeline.record(paymentEvent('payment.dispute-closed', id, 4, { disputeId: 'du_1', outcome, reversed: false }));
    return id;
  };

  it('is held before its overdue timer can send it, if the dispute was lost', async () => {
    const url = await createEmptyDatabase();
    const services = [{ module: orderModule, database: url }];
    const start = (env: Record<string, string>) => startServices({ services, authenticate: () => undefined, env });
    shop = await start({ DISPATCH_DELAY_MS: '600000' });
    const lost = await storeReleasedOrder('lost');
    const won = await storeReleasedOrder('won');
    await shop.stop();
    const client = new pg.Client(url);
    await client.connect();
    await client.query(`update eventing.timers set due = now() - interval '1 hour'`);
    await client.end();

    shop = await start({ DELIVERY_DELAY_MS: '600000' });
    const database = shop.get(orderModule, Database);
    const dispatches = `select from eventing.timers where type = 'order.dispatch-due'`;
    await eventually(async () => expect(await database.query({ text: dispatches })).to.deep.equal([]));

    const orders = shop.get(orderModule, ReadOrders);
    expect(await orders.find({ orderId: won })).to.include({ status: 'sent' });
    expect(await orders.describe(await orders.find({ orderId: lost }))).to.include({
      status: 'confirmed',
      holdReason: 'dispute_lost',
    });
  });
});
