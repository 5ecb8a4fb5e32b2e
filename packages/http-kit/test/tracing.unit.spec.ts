import { context, diag, propagation, trace } from '@opentelemetry/api';
import { InMemorySpanExporter, NodeTracerProvider, SimpleSpanProcessor } from '@opentelemetry/sdk-trace-node';
import { startSpan } from '@ordermill/eventing/internal';
import { expect } from 'chai';
import { startTracing } from '../src/tracing.js';
import { recordedLog } from './support/serve.js';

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
});
