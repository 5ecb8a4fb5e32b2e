import type { SystemProblem } from '@ordermill/contracts';
import { listOpenCases } from '@ordermill/payment-core/operations';
import { Gauge, register } from 'prom-client';
import type { ServiceDatabase } from '../service-database.js';

const mostShown = 50;

/** Stopped refunds and open disputes, oldest first. */
export const paymentProblems = async (database: ServiceDatabase): Promise<readonly SystemProblem[]> => {
  const common = { service: database.service, severity: 'error' } as const;
  const cases = await listOpenCases(database);
  const shown = cases.slice(0, mostShown).map(({ kind, orderId, amount, currency, reason }): SystemProblem => {
    const money = `${amount} ${currency} for order #${orderId.slice(-8).toUpperCase()}`;
    const why = reason === null ? '' : ` (${reason})`;
    return kind === 'refund'
      ? {
          ...common,
          code: 'refund_stopped',
          orderId,
          message: `The refund of ${money} has stopped${why}. On the page of the order, repeat it or record that it was paid in another way.`,
        }
      : {
          ...common,
          code: 'dispute_open',
          orderId,
          message: `The payment of ${money} is disputed${why}. Answer at the payment gateway. Until then the order is not sent, and no refund starts.`,
        };
  });
  if (cases.length <= mostShown) return shown;
  return [
    ...shown,
    { ...common, code: 'more_payments', message: `Further stopped refunds and open disputes: ${cases.length - mostShown}.` },
  ];
};

const measured = new Set<ServiceDatabase>();

register.registerMetric(
  new Gauge({
    name: 'ordermill_payment_cases',
    help: 'Stopped refunds and open disputes, by kind: refund or dispute',
    labelNames: ['kind'],
    registers: [],
    async collect() {
      // Without its database the gauge has no value. The payment service has an alert for that.
      const cases = await Promise.all([...measured].map(listOpenCases)).catch(() => undefined);
      this.reset();
      if (cases?.length)
        for (const kind of ['refund', 'dispute']) this.set({ kind }, cases.flat().filter((each) => each.kind === kind).length);
    },
  }),
);

/** Adds stopped refunds and open disputes to the metrics of this process. The returned function removes them. */
export const measurePayments = (databases: readonly ServiceDatabase[]): (() => void) => {
  const database = databases.find(({ service }) => service === 'payment');
  if (!database) return () => undefined;
  measured.add(database);
  return () => void measured.delete(database);
};
