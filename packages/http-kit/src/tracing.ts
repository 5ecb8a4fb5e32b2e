import { diag, DiagLogLevel } from '@opentelemetry/api';
import { isTracing } from '@ordermill/eventing/internal';
import type { Logger } from 'pino';
import { z } from 'zod';
import { type Environment, readEnvironment } from './environment.js';

const endpoint = (example: string): z.ZodOptional<z.ZodURL> =>
  z.url({ protocol: /^https?$/, error: `must be the URL of an OpenTelemetry collector, such as ${example}` }).optional();
const settings = z.object({
  OTEL_EXPORTER_OTLP_ENDPOINT: endpoint('http://localhost:4318'),
  OTEL_EXPORTER_OTLP_TRACES_ENDPOINT: endpoint('http://localhost:4318/v1/traces'),
  OTEL_TRACES_EXPORTER: z.string().toLowerCase().default('otlp'),
  OTEL_SDK_DISABLED: z.string().toLowerCase().optional(),
});
const protocols = z.enum(['http/protobuf', 'http/json'], 'must be http/protobuf or http/json');
const protocolSettings = z.object({ OTEL_EXPORTER_OTLP_PROTOCOL: protocols.default('http/protobuf') });
const traceProtocolSettings = z.object({ OTEL_EXPORTER_OTLP_TRACES_PROTOCOL: protocols.optional() });

type Protocol = z.output<typeof protocols>;
type StopTracing = () => Promise<void>;

const nothingToStop: StopTracing = () => Promise.resolve();

/**
 * Exports traces if an OTLP endpoint is set, unless the application has started an SDK of its own, which then gets our spans. The SDK
 * reads its other variables itself, such as OTEL_TRACES_SAMPLER. The `service` of the log is the name of the service, unless OTEL_SERVICE_NAME is
 * set. The returned function exports the remaining spans.
 */
export const startTracing = async (env: Environment, log: Logger): Promise<StopTracing> => {
  if (isTracing()) return nothingToStop;
  const { OTEL_TRACES_EXPORTER: exporter, OTEL_SDK_DISABLED: disabled, ...endpoints } = readEnvironment(env, settings);
  const url = endpoints.OTEL_EXPORTER_OTLP_TRACES_ENDPOINT ?? endpoints.OTEL_EXPORTER_OTLP_ENDPOINT;
  if (disabled === 'true' || exporter === 'none') return nothingToStop;
  if (exporter !== 'otlp') log.warn({ exporter }, 'OTEL_TRACES_EXPORTER is ignored, because only otlp and none are supported');
  if (url === undefined) return nothingToStop;
  // The general protocol may be grpc, for other programs, so it is checked only if it applies.
  const protocol =
    readEnvironment(env, traceProtocolSettings).OTEL_EXPORTER_OTLP_TRACES_PROTOCOL ??
    readEnvironment(env, protocolSettings).OTEL_EXPORTER_OTLP_PROTOCOL;
  try {
    return await startSdk(protocol, log);
  } catch (err) {
    log.warn({ err }, adviseInstall(protocol));
    return nothingToStop;
  }
};

/** Rejects if a package is missing, or has a version with other exports. The packages are large, so only programs that export traces install them. */
const startSdk = async (protocol: Protocol, log: Logger): Promise<StopTracing> => {
  const { BatchSpanProcessor, NodeTracerProvider } = await import('@opentelemetry/sdk-trace-node');
  const { defaultResource, detectResources, envDetector, resourceFromAttributes } = await import('@opentelemetry/resources');
  const { OTLPTraceExporter } = await (protocol === 'http/json'
    ? import('@opentelemetry/exporter-trace-otlp-http')
    : import('@opentelemetry/exporter-trace-otlp-proto'));
  const name = resourceFromAttributes({ 'service.name': String(log.bindings()['service'] ?? 'ordermill') });
  const warn = (message: string): void => log.warn({ reason: message }, 'traces could not be exported');
  const ignore = (): void => undefined;
  diag.setLogger({ error: warn, warn, info: ignore, debug: ignore, verbose: ignore }, DiagLogLevel.WARN);
  const provider = new NodeTracerProvider({
    resource: defaultResource()
      .merge(name)
      .merge(detectResources({ detectors: [envDetector] })),
    spanProcessors: [new BatchSpanProcessor(new OTLPTraceExporter())],
  });
  provider.register();
  return () => provider.shutdown();
};

/** Names versions, because the latest ones conflict: SDK 3 has no `sdk-trace-node`, and needs a newer API and Node 22. */
const adviseInstall = (protocol: Protocol): string => {
  const exporter = `exporter-trace-otlp-${protocol === 'http/json' ? 'http' : 'proto'}@0.223`;
  const packages = ['api@1.9', 'sdk-trace-node@2', 'resources@2', exporter].map((name) => `@opentelemetry/${name}`);
  return (
    'traces are not exported, because version 2 of the OpenTelemetry SDK is not installed. If your application has another version, start ' +
    `that SDK before the service. Otherwise run: npm install ${packages.join(' ')}`
  );
};
