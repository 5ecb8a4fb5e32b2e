import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import type { TcpProxy } from '@ordermill/testbed/eventing';
import { atEnd } from '../../support/clean-up.js';
import { startProxy, startSystem, type TestSystem, type TestSystemOptions } from '../../support/system.js';

interface Observers {
  /** Stands between RabbitMQ and the order, payment and voucher services. */
  readonly broker: TcpProxy;
  /** Stands between PostgreSQL and the payment service. */
  readonly database: TcpProxy;
  readonly spans: readonly Span[];
}

export type ObservedSystem = TestSystem & Observers;

let observers: Observers;

const options: TestSystemOptions = {
  prepare: async ({ brokerUrl, databaseUrl }) => {
    const amqp = await startProxy(brokerUrl);
    const postgres = await startProxy(databaseUrl);
    const { spans, url } = await startCollector();
    observers = { broker: amqp.proxy, database: postgres.proxy, spans };
    const behind = { AMQP_URL: amqp.url };
    return {
      all: { OTEL_EXPORTER_OTLP_ENDPOINT: url, OTEL_EXPORTER_OTLP_PROTOCOL: 'http/json', OTEL_BSP_SCHEDULE_DELAY: '250' },
      order: behind,
      voucher: behind,
      payment: { ...behind, DATABASE_URL: postgres.url },
    };
  },
};

/** The system that the specs of outages and of traces share. */
export const startObservedSystem = async (): Promise<ObservedSystem> => {
  const system = await startSystem(options);
  return { ...system, ...observers };
};

export interface Span {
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
