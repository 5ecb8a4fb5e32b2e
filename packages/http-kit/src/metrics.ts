import Router, { type RouterContext } from '@koa/router';
import { eventingMetrics, onDuration, readMetrics } from '@ordermill/eventing/internal';
import type { ParameterizedContext } from 'koa';
import { collectDefaultMetrics, Counter, Gauge, Histogram, register } from 'prom-client';
import type { PrincipalState } from './authentication.js';
import type { RequestState } from './log.js';

// The default, 10 ms, takes a quarter of the CPU time of an idle service. The reported lag includes this interval.
collectDefaultMetrics({ eventLoopMonitoringPrecision: 50 });

/** `/metrics`: all metrics of this process, in the text format of Prometheus. */
export const metricsRoutes = () =>
  new Router<PrincipalState>({ sensitive: true })
    .get('/metrics', async (ctx) => {
      ctx.set('Cache-Control', 'no-store');
      ctx.type = register.contentType;
      await updateMetrics();
      ctx.body = await register.metrics();
    })
    .routes();

const requestDurations = new Histogram({
  name: 'http_request_duration_seconds',
  help: 'Time from a request to the end of its response; route is the pattern that matched, if any',
  labelNames: ['service', 'method', 'route', 'status'],
  buckets: [0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10],
});

// Clients can send any method, and every label value costs memory.
const knownMethods: ReadonlySet<string> = new Set(['GET', 'HEAD', 'POST', 'PUT', 'PATCH', 'DELETE', 'OPTIONS']);

export const methodOf = ({ method }: MeasuredContext): string => (knownMethods.has(method) ? method : 'other');

/** The pattern of the route that matched, or an empty text. */
export const routeOf = ({ matched }: MeasuredContext): string =>
  String(matched?.findLast(({ methods }) => methods.length > 0)?.path ?? '');

export type MeasuredContext = ParameterizedContext<RequestState, Partial<Pick<RouterContext, 'matched'>>>;

export const requestMetrics =
  (service: string) =>
  (ctx: MeasuredContext, next: () => Promise<unknown>): Promise<unknown> => {
    const stop = requestDurations.startTimer({ service, method: methodOf(ctx) });
    ctx.res.once('close', () => {
      stop({ route: routeOf(ctx), status: ctx.res.statusCode });
    });
    return next();
  };

const labelNames = ['service', 'consumer', 'outcome', 'code', 'schedule'];
const batchDurations = new Histogram({ ...eventingMetrics.histogram, labelNames });
onDuration((labels, seconds) => batchDurations.observe(labels, seconds));

const counters = new Map(
  Object.entries(eventingMetrics.counters).map(([name, help]) => [name, new Counter({ name, help, labelNames })]),
);
const gauges = new Map(
  Object.entries(eventingMetrics.gauges).map(([name, help]) => [name, new Gauge({ name, help, labelNames })]),
);

const connections = new Gauge({
  name: 'ordermill_pool_connections',
  help: 'Database connections of this process: used or idle',
  labelNames: ['service', 'state'],
});
const waitingQueries = new Gauge({
  name: 'ordermill_pool_waiting',
  help: 'Queries that wait for a database connection',
  labelNames: ['service'],
});

type Pool = Readonly<Record<'totalCount' | 'idleCount' | 'waitingCount', number>>;

const pools = new Map<string, Pool>();

/** Adds the pool of a service to the metrics of this process. The returned function removes it. */
export const addPoolMetrics = (service: string, pool: Pool): (() => void) => {
  pools.set(service, pool);
  return () => void pools.delete(service);
};

const updateMetrics = async (): Promise<void> => {
  const readings = await readMetrics();
  for (const metric of [...counters.values(), ...gauges.values(), connections, waitingQueries]) metric.reset();
  for (const { name, labels, value } of readings) {
    counters.get(name)?.inc(labels, value);
    gauges.get(name)?.set(labels, value);
  }
  for (const [service, { totalCount, idleCount, waitingCount }] of pools) {
    connections.set({ service, state: 'used' }, totalCount - idleCount);
    connections.set({ service, state: 'idle' }, idleCount);
    waitingQueries.set({ service }, waitingCount);
  }
};
