import type { FiredTimer, PostgresUnitOfWork } from '@ordermill/eventing/event-sourcing';
import type { Clock } from '@ordermill/kernel';
import { payableForMs } from '../../domain/collecting/checkout.js';
import { hasChargeback, mayStillBePaid, type PaymentState, type StoredPayment } from '../../domain/payment.js';

/** When to ask the gateway again; undefined if nothing is in progress. */
export type NextRead = (payment: StoredPayment, now: Date) => Date | undefined;

/** Most changes come soon after the start, so a pause is a quarter of the age of what is read, within these limits. Gateways ration reads. */
const pauseMs = {
  page: { shortest: 15_000, longest: 600_000 },
  refund: { shortest: 600_000, longest: 86_400_000 },
  dispute: { shortest: 3_600_000, longest: 86_400_000 },
};

const pauseFor = (kind: keyof typeof pauseMs, startedAt: string, now: Date): number => {
  const ageMs = now.getTime() - Date.parse(startedAt);
  return Math.min(Math.max(ageMs / 4, pauseMs[kind].shortest), pauseMs[kind].longest);
};

export const nextPageRead: NextRead = (payment, now) => {
  if (!payment.checkout) return undefined;
  const pause = Math.min(pauseFor('page', payment.checkout.startedAt, now), payableForMs(payment, now.getTime()));
  return new Date(now.getTime() + pause);
};

export const nextLeftPageRead: NextRead = ({ leftPages = [] }, now) => {
  const newest = leftPages.at(-1);
  return newest && new Date(now.getTime() + pauseFor('page', newest.startedAt, now));
};

export const nextReportRead: NextRead = (payment, now) => {
  const disputes = (payment.disputes ?? []).filter(({ status }) => status === 'open');
  const refunds = payment.refunds.filter(mayStillBePaid);
  const pauses = [
    ...disputes.map(({ createdAt }) => pauseFor('dispute', createdAt, now)),
    // During a chargeback, refunds wait for its end.
    ...(hasChargeback(payment) ? [] : refunds).map(({ createdAt }) => pauseFor('refund', createdAt, now)),
  ];
  return pauses.length > 0 ? new Date(now.getTime() + Math.min(...pauses)) : undefined;
};

export const pollKey = (type: string, orderId: string): string => `${type}-${orderId}`;

/** Repeats the timers that read the gateway's state, because webhooks can be lost. A reading without news adds no event to the log. */
export class GatewayPolls {
  constructor(
    private readonly unitOfWork: PostgresUnitOfWork,
    private readonly clock: Clock,
  ) {}

  /** Sets the next timer in the transaction of the one that has fired. */
  async repeat({ type, subject, data }: FiredTimer, payment: PaymentState, nextRead: NextRead): Promise<void> {
    const due = payment && nextRead(payment, this.clock.now());
    if (!due) return;
    // Two keys take turns: this transaction deletes the fired timer, and the timers of a payment must not multiply.
    const first = pollKey(type, subject);
    const key = data.key === first ? `${first}-again` : first;
    await this.unitOfWork.run(async (transaction) => {
      const stream = await this.unitOfWork.stream(transaction, `payment-${subject}`);
      this.unitOfWork.changeTimer(transaction, stream, { set: { key, type, subject, due } });
    });
  }
}
