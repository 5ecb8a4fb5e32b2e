import { AsyncLocalStorage } from 'node:async_hooks';
import type * as OpenTelemetry from '@opentelemetry/api';
import { type CloudEvent, randomBytes, timerSource } from './event.js';
// oxlint-disable-next-line import/default -- the rule does not know `export =`
import loadOpenTelemetry from './opentelemetry.cjs';
import { isError } from './realms.js';
import { describeError } from './thrown.js';

/** The API of OpenTelemetry, if the service has installed it. It does nothing until the service starts an SDK. */
const api = loadOpenTelemetry() as typeof OpenTelemetry | undefined;

export const findOpenTelemetry = (): typeof OpenTelemetry | undefined => api;

// https://www.w3.org/TR/trace-context/#traceparent-header; later versions may add fields at the end.
const traceparentPattern = /^(?!ff)[\da-f]{2}-(?!0{32})([\da-f]{32})-(?!0{16})([\da-f]{16})-([\da-f]{2})(?=-|$)/;

const requests = new AsyncLocalStorage<{ traceparent: string | undefined }>();

/** Runs `work` in the trace of a request. If its `traceparent` is missing or malformed, its first event starts a new trace. */
export const inTrace = <T>(traceparent: string, work: () => T): T =>
  requests.run({ traceparent: traceparentPattern.exec(traceparent)?.[0] }, work);

const scope = '@ordermill/eventing';

/** Undefined while no SDK runs. */
const findTracer = (): OpenTelemetry.Tracer | undefined => {
  const provider: TracerProvider | undefined = api?.trace.getTracerProvider();
  return provider?.getDelegateTracer ? provider.getDelegateTracer(scope) : provider?.getTracer(scope);
};

/** Whether an SDK of OpenTelemetry runs in this process. */
export const isTracing = (): boolean => findTracer() !== undefined;

/** The API's own provider has `getDelegateTracer`, which returns undefined until an SDK registers. */
type TracerProvider = OpenTelemetry.TracerProvider & {
  getDelegateTracer?(name: string): OpenTelemetry.Tracer | undefined;
};

/** The `traceparent` of the current span, of the event that is being handled, of the current request, or of a new trace. */
export const currentTrace = (handled?: CloudEvent): string => {
  const span = api?.trace.getActiveSpan();
  if (span) return traceparentOf(span);
  if (handled?.traceparent) return handled.traceparent;
  const request = requests.getStore();
  if (!request) return startTrace();
  request.traceparent ??= startTrace();
  return request.traceparent;
};

/** Marks a `traceparent` that was made without an SDK. No span has this id and no sampler was asked, so it is never used as a parent. */
const noSpanId = '0000000000000001';

/** With an SDK, the trace begins with a real span, so that the application's sampler decides about it. */
const startTrace = (): string => {
  const root = startSpan('create event', { kind: 'PRODUCER', parent: undefined, attributes: {} });
  root?.end();
  return root?.traceparent ?? `00-${randomBytes(16).toString('hex')}-${noSpanId}-01`;
};

const traceparentOf = (span: OpenTelemetry.Span): string => {
  const { traceId, spanId, traceFlags } = span.spanContext();
  // The lowest bit of the flags says whether the trace is sampled.
  return `00-${traceId}-${spanId}-0${traceFlags & 1}`;
};

type Attributes = Readonly<Record<string, string | number>>;

interface SpanOptions {
  readonly kind: 'SERVER' | 'PRODUCER' | 'CONSUMER' | 'INTERNAL';
  /** A `traceparent`. Without a valid one the span starts a new trace. */
  readonly parent: string | undefined;
  readonly attributes: Attributes;
}

export interface RunningSpan {
  readonly traceparent: string;
  /** Spans and events that `work` creates belong to this span. */
  run<T>(work: () => T): T;
  rename(name: string): void;
  end(result?: { readonly attributes?: Attributes; readonly error?: unknown }): void;
}

/** Starts a span of OpenTelemetry. Returns undefined while no SDK runs. */
export const startSpan = (name: string, { kind, parent = '', attributes }: SpanOptions): RunningSpan | undefined => {
  const tracer = findTracer();
  if (!api || !tracer) return undefined;
  const { context, ROOT_CONTEXT, SpanKind, SpanStatusCode, trace } = api;
  const [, traceId, spanId, flags] = traceparentPattern.exec(parent) ?? [];
  const above =
    traceId && spanId && spanId !== noSpanId
      ? trace.setSpanContext(ROOT_CONTEXT, { traceId, spanId, traceFlags: Number(`0x${flags}`) & 1, isRemote: true })
      : ROOT_CONTEXT;
  const span = tracer.startSpan(name, { kind: SpanKind[kind], attributes }, above);
  return {
    traceparent: traceparentOf(span),
    run: (work) => context.with(trace.setSpan(above, span), work),
    rename: (better) => void span.updateName(better),
    end: ({ attributes: more = {}, error } = {}) => {
      span.setAttributes(more);
      if (error !== undefined) {
        span.setAttribute('error.type', isError(error) ? error.name : describeError(error).error);
        span.setStatus({ code: SpanStatusCode.ERROR, message: isError(error) ? error.message : describeError(error).error });
      }
      span.end();
    },
  };
};

/** Attributes that identify an event in spans. */
const attributesOf = ({ id, source, type, subject, correlationid }: CloudEvent): Attributes => ({
  'cloudevents.event_id': id,
  'cloudevents.event_source': source,
  'cloudevents.event_type': type,
  'cloudevents.event_subject': subject,
  'messaging.message.id': id,
  'messaging.message.conversation_id': correlationid,
});

/** Runs `publish` in a span that ends with the confirm of RabbitMQ. */
export const inPublishSpan = async (
  event: CloudEvent,
  { exchange, routingKey }: { readonly exchange: string; readonly routingKey: string },
  publish: () => Promise<void>,
): Promise<void> => {
  if (!isTracing()) return publish();
  const destination = `${exchange}:${routingKey}`;
  const attributes = {
    ...attributesOf(event),
    'messaging.system': 'rabbitmq',
    'messaging.operation.name': 'publish',
    'messaging.operation.type': 'send',
    'messaging.destination.name': destination,
    'messaging.rabbitmq.destination.routing_key': routingKey,
  };
  const span = startSpan(`publish ${destination}`, { kind: 'PRODUCER', parent: event.traceparent, attributes });
  try {
    await publish();
    span?.end();
  } catch (error) {
    span?.end({ error });
    throw error;
  }
};

/** `consumer` is `SERVICE` or `SERVICE.NAME`. */
export const startHandlingSpan = (consumer: string, event: CloudEvent): RunningSpan | undefined => {
  if (!isTracing()) return undefined;
  const { type, traceparent: parent } = event;
  const attributes = { ...attributesOf(event), 'ordermill.service': consumer.split('.', 1)[0] ?? consumer };
  if (event.source === timerSource) return startSpan(`timer ${type}`, { kind: 'INTERNAL', parent, attributes });
  const operation = {
    'messaging.system': 'ordermill',
    'messaging.operation.name': 'process',
    'messaging.operation.type': 'process',
    'messaging.destination.name': type,
    'messaging.consumer.group.name': consumer,
  };
  return startSpan(`process ${type}`, { kind: 'CONSUMER', parent, attributes: { ...attributes, ...operation } });
};
