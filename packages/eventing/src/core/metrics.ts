import { findOpenTelemetry } from './tracing.js';

/** The metrics of every service, with their descriptions. All have the label `service`; those of a named consumer also have `consumer`, and those of a schedule `schedule`. */
export const eventingMetrics = {
  counters: {
    ordermill_messages_total: 'Handled messages by outcome: done, retry, park or release',
    ordermill_unrouted_events_total: 'Published events that reached no queue',
  },
  gauges: {
    ordermill_relay_lag_seconds: 'Age of the oldest unpublished event',
    ordermill_relay_pending_events: 'Unpublished events, up to 5,000',
    ordermill_relay_leading: '1 while this process publishes events',
    ordermill_consumer_attached: '1 while messages can arrive',
    ordermill_queue_messages: 'Messages that wait in the queue of the consumer',
    ordermill_queue_retrying_messages: 'Messages that wait in the database for a retry',
    ordermill_queue_postponed_messages: 'Messages that wait because of RetryAfter',
    ordermill_consumer_paused: '1 while the consumer is paused',
    ordermill_held_subjects: 'Subjects of an ordered consumer whose first event has failed',
    ordermill_held_events: 'Events of these subjects',
    ordermill_timers_late_seconds: 'Time since the oldest waiting timer was due',
    ordermill_timers_failing: 'Timers whose last attempt failed',
    ordermill_schedule_next_run_timestamp_seconds: 'Time of the next run, unless the schedule is dormant',
    ordermill_schedule_last_run_timestamp_seconds: 'Planned time of the last run that has ended',
    ordermill_schedule_dormant: '1 while no running instance declares the schedule',
    ordermill_problems: 'Problems that status() lists, by code',
  },
  histogram: { name: 'ordermill_batch_duration_seconds', help: 'Time to handle one message, or one batch of them' },
} as const;

type CounterName = keyof typeof eventingMetrics.counters;
export type GaugeName = keyof typeof eventingMetrics.gauges;
export type Labels = Readonly<Record<string, string>>;

export interface Reading {
  readonly name: CounterName | GaugeName;
  readonly labels: Labels;
  value: number;
}

const counters = new Map<string, Reading>();
const sources = new Set<() => Promise<readonly Reading[]>>();
const listeners: ((labels: Labels, seconds: number) => void)[] = [];
let bound: { readonly provider: unknown; readonly durations: { record(seconds: number, labels: Labels): void } } | undefined;

/** A counter of the process. It is exported from now on, because Prometheus only sees increases after its first scrape. */
export const counterOf = (name: CounterName, labels: Labels): Reading => {
  const key = JSON.stringify([name, labels]);
  const counter = counters.get(key) ?? { name, labels, value: 0 };
  counters.set(key, counter);
  return counter;
};

export const recordDuration = (labels: Labels, seconds: number): void => {
  bound?.durations.record(seconds, labels);
  for (const listener of listeners) listener(labels, seconds);
};

export const onDuration = (listener: (labels: Labels, seconds: number) => void): void => void listeners.push(listener);

/** Adds gauges that are read whenever metrics are collected. The returned function removes them. */
export const addGauges = (read: () => Promise<readonly Reading[]>): (() => void) => {
  sources.add(read);
  return () => void sources.delete(read);
};

/** The counters and gauges of all services of the process. */
export const readMetrics = async (): Promise<readonly Reading[]> => [
  ...(await Promise.all([...sources].map((read) => read()))).flat(),
  ...counters.values(),
];

/** Gives the metrics to the current provider of OpenTelemetry. Call it from time to time: the API does not pass them on to a provider that is registered later. */
export const exportMetrics = (): void => {
  const provider = findOpenTelemetry()?.metrics.getMeterProvider();
  if (!provider || provider === bound?.provider) return;
  const meter = provider.getMeter('@ordermill/eventing');
  const { counters: totals, gauges, histogram } = eventingMetrics;
  const instruments = new Map([
    ...Object.entries(totals).map(([name, description]) => [name, meter.createObservableCounter(name, { description })] as const),
    ...Object.entries(gauges).map(([name, description]) => [name, meter.createObservableGauge(name, { description })] as const),
  ]);
  meter.addBatchObservableCallback(
    async (result) => {
      for (const { name, labels, value } of await readMetrics()) {
        const instrument = instruments.get(name);
        if (instrument) result.observe(instrument, value, labels);
      }
    },
    [...instruments.values()],
  );
  const advice = { explicitBucketBoundaries: [0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10] };
  bound = { provider, durations: meter.createHistogram(histogram.name, { description: histogram.help, advice }) };
};
