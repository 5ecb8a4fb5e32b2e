import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import { until } from '@ordermill/testbed';
import { expect } from 'chai';
import { atEnd, cleanUp } from '../../support/clean-up.js';
import { skipWithoutBroker, startSystem, type TestSystem, tokens } from '../../support/system.js';

interface Span {
  readonly traceId: string;
  readonly spanId: string;
  readonly parentSpanId?: string;
  readonly links?: readonly { readonly traceId: string }[];
  readonly name: string;
  readonly service: string;
}

/** The parts of an OTLP request that the test reads. */
interface ExportRequest {
  readonly resourceSpans: readonly {
    readonly resource: {
      readonly attributes: readonly { readonly key: string; readonly value: { readonly stringValue?: string } }[];
    };
    readonly scopeSpans: readonly { readonly spans: readonly Omit<Span, 'service'>[] }[];
  }[];
}

/** Receives traces in OTLP over HTTP, as JSON. */
const startCollector = async () => {
  const spans: Span[] = [];
  const server = createServer((request, response) => {
    void json(request).then((body) => {
      for (const { resource, scopeSpans } of (body as ExportRequest).resourceSpans) {
        const service = resource.attributes.find(({ key }) => key === 'service.name')?.value.stringValue ?? '';
        spans.push(...scopeSpans.flatMap((scope) => scope.spans.map((span) => ({ ...span, service }))));
      }
      response.setHeader('Content-Type', 'application/json').end('{}');
    });
  });
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  atEnd(async () => {
    server.closeAllConnections();
    server.close();
  });
  return { spans, url: `http://127.0.0.1:${(server.address() as AddressInfo).port}` };
};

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
  let system: TestSystem;
  let spans: readonly Span[];

  before(async function () {
    skipWithoutBroker(this);
    system = await startSystem({
      prepare: async () => {
        const collector = await startCollector();
        spans = collector.spans;
        const exporter = { OTEL_EXPORTER_OTLP_ENDPOINT: collector.url, OTEL_EXPORTER_OTLP_PROTOCOL: 'http/json' };
        return { all: { ...exporter, OTEL_BSP_SCHEDULE_DELAY: '50' } };
      },
    });
  });
  after(cleanUp);

  it('has each request, publication, handler and timer below its cause', async () => {
    await system.client.place({ amount: 207, description: 'test' });
    const ofOrder = (): readonly Span[] => {
      const traceId = spans.find(({ name }) => name === 'POST /api/orders')?.traceId;
      return spans.filter((span) => span.traceId === traceId);
    };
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
