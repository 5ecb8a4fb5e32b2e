import { diag, DiagLogLevel } from '@opentelemetry/api';
import type { Logger } from 'pino';
import { z } from 'zod';
import { type Environment, readEnvironment } from './environment.js';

const endpoint = 'must be the URL of an OpenTelemetry collector, such as http://localhost:4318';
const settings = z.object({
  OTEL_EXPORTER_OTLP_ENDPOINT: z.url({ protocol: /^https?$/, error: endpoint }).optional(),
  OTEL_SDK_DISABLED: z.string().optional(),
});
const protocolSettings = z.object({
  OTEL_EXPORTER_OTLP_PROTOCOL: z
    .enum(['http/protobuf', 'http/json'], 'must be http/protobuf or http/json')
    .default('http/protobuf'),
});

/**
 * Exports traces if OTEL_EXPORTER_OTLP_ENDPOINT is set. The SDK reads its other variables itself, such as OTEL_TRACES_SAMPLER. The
 * `service` of the log is the name of the service, unless OTEL_SERVICE_NAME is set. The returned function exports the remaining spans.
 */
export const startTracing = async (env: Environment, log: Logger): Promise<() => Promise<void>> => {
  const { OTEL_EXPORTER_OTLP_ENDPOINT: url, OTEL_SDK_DISABLED: disabled = '' } = readEnvironment(env, settings);
  if (url === undefined || disabled.toLowerCase() === 'true') return () => Promise.resolve();
  const { OTEL_EXPORTER_OTLP_PROTOCOL: protocol } = readEnvironment(env, protocolSettings);
  const sdk = await loadSdk(protocol).catch((err: unknown) => {
    const exporter = `@opentelemetry/exporter-trace-otlp-${protocol === 'http/json' ? 'http' : 'proto'}`;
    log.warn({ err }, `traces are not exported: install @opentelemetry/sdk-trace-node, @opentelemetry/resources and ${exporter}`);
  });
  if (!sdk) return () => Promise.resolve();
  const { BatchSpanProcessor, defaultResource, detectResources, envDetector, NodeTracerProvider, OTLPTraceExporter } = sdk;
  const warn = (message: string): void => log.warn({ reason: message }, 'traces could not be exported');
  const ignore = (): void => undefined;
  diag.setLogger({ error: warn, warn, info: ignore, debug: ignore, verbose: ignore }, DiagLogLevel.WARN);
  const name = sdk.resourceFromAttributes({ 'service.name': String(log.bindings()['service'] ?? 'ordermill') });
  const provider = new NodeTracerProvider({
    resource: defaultResource()
      .merge(name)
      .merge(detectResources({ detectors: [envDetector] })),
    spanProcessors: [new BatchSpanProcessor(new OTLPTraceExporter())],
  });
  provider.register();
  return () => provider.shutdown();
};

/** These packages are large, and only programs that export traces install them. */
const loadSdk = async (protocol: 'http/protobuf' | 'http/json') => ({
  ...(await import('@opentelemetry/sdk-trace-node')),
  ...(await import('@opentelemetry/resources')),
  ...(await (protocol === 'http/json'
    ? import('@opentelemetry/exporter-trace-otlp-http')
    : import('@opentelemetry/exporter-trace-otlp-proto'))),
});
