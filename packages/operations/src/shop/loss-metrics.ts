import { type LossChecker, readFindings } from '@ordermill/console/internal';
import { withDeadline } from '@ordermill/eventing/internal';
import { Gauge, register } from 'prom-client';

const measured = new Set<LossChecker>();
/** A silent database must not make the whole scrape time out. */
const timeoutMs = 5_000;

register.registerMetric(
  new Gauge({
    name: 'ordermill_lost_events',
    help: 'Events that a consumer never received (problem events_lost), or sampled events that it has handled and their log lacks (log_behind)',
    labelNames: ['consumer', 'problem'],
    registers: [],
    async collect() {
      // Without its database, a consumer has no value. Its service has an alert for that.
      const reading = Promise.all([...measured].map((checker) => readFindings(checker, {}))).catch(() => []);
      const results = await withDeadline(reading, timeoutMs, () => []);
      this.reset();
      for (const { store, lost, unlogged } of results.flatMap(({ findings }) => findings)) {
        this.inc({ consumer: store.consumer, problem: 'events_lost' }, lost.length);
        this.inc({ consumer: store.consumer, problem: 'log_behind' }, unlogged.length);
      }
    },
  }),
);

/** Adds the findings of this checker to the metrics of this process, until `closing` is aborted. */
export const measureLosses = (checker: LossChecker, closing: AbortSignal): void => {
  measured.add(checker);
  closing.addEventListener('abort', () => measured.delete(checker));
};
