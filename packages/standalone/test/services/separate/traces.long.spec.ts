import { until } from '@ordermill/testbed';
import { expect } from 'chai';
import { cleanUp } from '../../support/clean-up.js';
import { withDatabase } from '../../support/histories.js';
import { skipWithoutBroker, tokens } from '../../support/system.js';
import { type ObservedSystem, type Span, startObservedSystem } from './system.js';

/** One line for each span, below its parent and indented. */
const treeOf = (spans: readonly Span[], parent = '', indent = ''): readonly string[] =>
  spans
    .filter(({ parentSpanId = '' }) => parentSpanId === parent)
    .map(({ spanId, service, name }) => [`${indent}${service}: ${name}`, ...treeOf(spans, spanId, `${indent}  `)].join('\n'))
    .sort();

const expected = `
gateway: POST
  order: POST /api/orders
    order: publish ordermill.events:order.created
    payment: process order.created
      order: process payment.confirmed
        order: publish ordermill.events:order.confirmed
        order: timer order.dispatch-due
          order: publish ordermill.events:order.sent
          order: timer order.delivery-due
            order: publish ordermill.events:order.delivered
            voucher: process order.delivered
          voucher: process order.sent
            order: process voucher.issued
            voucher: publish ordermill.events:voucher.issued
      order: process payment.requested
      payment: publish ordermill.events:payment.confirmed
      payment: publish ordermill.events:payment.requested
    voucher: process order.created`;

describe('The trace of an order', () => {
  let system: ObservedSystem;
  let spans: readonly Span[];

  before(async function () {
    skipWithoutBroker(this);
    system = await startObservedSystem();
    ({ spans } = system);
  });
  after(cleanUp);

  it('has each request, publication, handler and timer below its cause', async () => {
    const { id } = await system.client.place({ amount: 207, description: 'test' });
    const { rows } = await withDatabase(system.databaseUrl, 'order', (database) =>
      database.query<{ traceparent: string }>(
        `select metadata ->> 'traceparent' as traceparent from eventing.event_log where subject = $1 and type = 'order.created'`,
        [id],
      ),
    );
    const ofOrder = (): readonly Span[] => spans.filter(({ traceId }) => rows[0]?.traceparent.includes(traceId));
    const found = await until(ofOrder, ({ length }) => length >= expected.trim().split('\n').length);
    expect(treeOf(found)).to.deep.equal([expected.trim()]);
  });

  it('is linked from the traces of a card payment and of a cancellation', async () => {
    const { client } = system;
    const traceId = '4bf92f3577b34da6a3ce929d0e0e4736';
    const place = async (): Promise<string> => {
      const response = await fetch(`${system.url}/api/orders`, {
        method: 'POST',
        headers: {
          Authorization: tokens.user,
          'Content-Type': 'application/json',
          traceparent: `00-${traceId}-00f067aa0ba902b7-01`,
        },
        body: JSON.stringify({ amount: 20, paymentMode: 'manual' }),
      });
      return ((await response.json()) as { id: string }).id;
    };
    const [paid, cancelled] = [await place(), await place()];
    await until(
      () => client.call(`/api/payments/${paid}`),
      ({ ok }) => ok,
    );
    const body = JSON.stringify({ creditCardDetails: { number: '4242424242424242', cvt: '123', expiry: '12/2099' } });
    await client.call(`/api/payments/pay/${paid}`, { method: 'POST', body });
    await system.restart('order'); // so that it reads the first trace from the database
    await until(
      () => client.call(`/api/orders/${cancelled}`, { method: 'DELETE' }),
      ({ ok }) => ok,
    );
    for (const request of ['POST /api/payments/pay/', 'DELETE /api/orders/']) {
      const span = await until(() => spans.find(({ name }) => name.startsWith(request)), Boolean);
      expect(
        span?.links?.map((link) => link.traceId),
        request,
      ).to.deep.equal([traceId]);
    }
  });
});
