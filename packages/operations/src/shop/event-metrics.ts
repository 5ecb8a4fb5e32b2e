import { countFailingEvents, type LossChecker, readFindings, type ServiceDatabase } from '@ordermill/console/internal';
import { withDeadline } from '@ordermill/eventing/internal';
import { Gauge, register } from 'prom-client';

const measured = new Set<LossChecker>();
const measuredDatabases = new Set<ServiceDatabase>();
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
        const isUnknown = lost.length === 0 && [...measured].some((checker) => checker.isFailing(store.database.service));
        if (!isUnknown) this.inc({ consumer: store.consumer, problem: 'events_lost' }, lost.length);
        this.inc({ consumer: store.consumer, problem: 'log_behind' }, unlogged.length);
      }
    },
  }),
);

register.registerMetric(
  new Gauge({
    name: 'ordermill_failing_events',
    help: 'Events that first failed over five minutes ago, and still wait for a retry (problem handlers_failing)',
    labelNames: ['consumer'],
    registers: [],
    async collect() {
      const readings = [...measuredDatabases].map((database) =>
        withDeadline(
          countFailingEvents(database).catch(() => []),
          timeoutMs,
          () => [],
        ),
      );
      const counts = (await Promise.all(readings)).flat();
      this.reset();
      for (const { consumer, count } of counts) this.set({ consumer }, count);
    },
  }),
);

/** Adds the failing events of these services to the metrics of this process, until `closing` is aborted. */
export const measureFailingEvents = (databases: readonly ServiceDatabase[], closing: AbortSignal): void => {
  for (const database of databases) {
    measuredDatabases.add(database);
    closing.addEventListener('abort', () => measuredDatabases.delete(database));
  }
};

/** Adds the findings of this checker to the metrics of this process, until `closing` is aborted. */
export const measureLosses = (checker: LossChecker, closing: AbortSignal): void => {
  measured.add(checker);
  closing.addEventListener('abort', () => measured.delete(checker));
};
