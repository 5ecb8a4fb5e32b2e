import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { context, diag, propagation, trace } from '@opentelemetry/api';
import {
  AlwaysOffSampler,
  AlwaysOnSampler,
  InMemorySpanExporter,
  NodeTracerProvider,
  ParentBasedSampler,
  type Sampler,
  SimpleSpanProcessor,
} from '@opentelemetry/sdk-trace-node';
import { currentTrace } from '@ordermill/eventing/event-sourcing';
import { inTrace, isTracing, startSpan } from '@ordermill/eventing/internal';
import { expect } from 'chai';
import { startTracing } from '../src/tracing.js';
import { recordedLog } from './support/serve.js';

const handle = (parent: string | undefined): void => startSpan('process', { kind: 'CONSUMER', parent, attributes: {} })?.end();

describe('Tracing', () => {
  afterEach(() => {
    for (const api of [diag, context, propagation, trace]) api.disable();
  });

  it('leaves the export to an SDK that the application has started, whatever its protocol', async () => {
    const exporter = new InMemorySpanExporter();
    new NodeTracerProvider({ spanProcessors: [new SimpleSpanProcessor(exporter)] }).register();
    const { log, lines } = recordedLog();
    const env = { OTEL_EXPORTER_OTLP_ENDPOINT: 'http://localhost:4317', OTEL_EXPORTER_OTLP_PROTOCOL: 'grpc' };

    const stop = await startTracing(env, log);
    startSpan('GET', { kind: 'SERVER', parent: undefined, attributes: {} })?.end();
    await stop();

    expect(exporter.getFinishedSpans().map(({ name }) => name)).to.deep.equal(['GET']);
    expect(lines).to.deep.equal([]);
  });

  it('prefers the endpoint and the protocol for traces to the general ones', async () => {
    const received: string[] = [];
    const collector = createServer((request, response) => {
      received.push(`${request.url} ${request.headers['content-type']}`);
      response.setHeader('Connection', 'close').end();
    }).listen(0, '127.0.0.1');
    await once(collector, 'listening');
    // The exporter reads its endpoint from the process.
    process.env['OTEL_EXPORTER_OTLP_TRACES_ENDPOINT'] = `http://127.0.0.1:${(collector.address() as AddressInfo).port}/spans`;
    try {
      const env = { ...process.env, OTEL_EXPORTER_OTLP_PROTOCOL: 'grpc', OTEL_EXPORTER_OTLP_TRACES_PROTOCOL: 'http/json' };
      const stop = await startTracing(env, recordedLog().log);
      handle(undefined);
      await stop();
    } finally {
      delete process.env['OTEL_EXPORTER_OTLP_TRACES_ENDPOINT'];
      collector.close();
    }
    expect(received).to.deep.equal(['/spans application/json']);
  });

  it('exports nothing with OTEL_TRACES_EXPORTER=none, and warns about an exporter that it lacks', async () => {
    const { log, lines } = recordedLog();
    await startTracing({ OTEL_EXPORTER_OTLP_ENDPOINT: 'http://localhost:4318', OTEL_TRACES_EXPORTER: 'None' }, log);
    await startTracing({ OTEL_TRACES_EXPORTER: 'zipkin' }, log);
    expect(isTracing()).to.equal(false);
    expect(lines).to.have.length(1);
    expect(lines[0]).to.include({ exporter: 'zipkin' });
  });

  describe('of an event that is published outside any span', () => {
    const startSdk = (root: Sampler): InMemorySpanExporter => {
      const exporter = new InMemorySpanExporter();
      const sampler = new ParentBasedSampler({ root });
      new NodeTracerProvider({ sampler, spanProcessors: [new SimpleSpanProcessor(exporter)] }).register();
      return exporter;
    };

    it("follows the sampler, also if the event's publisher had no SDK", () => {
      const withoutSdk = currentTrace();
      const exporter = startSdk(new AlwaysOffSampler());
      for (const parent of [withoutSdk, currentTrace(), inTrace('', currentTrace)]) handle(parent);
      expect(exporter.getFinishedSpans()).to.have.length(0);
    });

    it('has only parents that are exported', () => {
      const withoutSdk = currentTrace();
      const exporter = startSdk(new AlwaysOnSampler());
      inTrace('', () => 'a request without events');
      handle(currentTrace());
      handle(withoutSdk);
      const spans = exporter.getFinishedSpans();
      expect(spans.map(({ name, parentSpanContext }) => [name, parentSpanContext?.spanId])).to.deep.equal([
        ['create event', undefined],
        ['process', spans[0]?.spanContext().spanId],
        ['process', undefined],
      ]);
    });
  });
});
