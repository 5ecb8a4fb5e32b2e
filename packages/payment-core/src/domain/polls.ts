// When to read a provider's state again. Webhooks can be lost, so whatever is in progress is polled.
import { payableForMs } from './collecting/checkout.js';
import { waitEndOf } from './collecting/processing.js';
import { hasChargeback, type StoredPayment } from './payment.js';
import { mayBePaidByGateway } from './refunds/refund.js';
import { refundsOf } from './refunds/stored-refunds.js';

/** When to ask the gateway again; undefined if nothing is in progress. */
export type NextRead = (payment: StoredPayment, now: Date) => Date | undefined;

/** Most changes come soon after the start, so a pause is a quarter of the age of what is read, within these limits. Gateways ration reads. */
const pauseMs = {
  page: { shortest: 15_000, longest: 6 * 3_600_000 },
  refund: { shortest: 600_000, longest: 86_400_000 },
  dispute: { shortest: 3_600_000, longest: 86_400_000 },
};

const pauseFor = (kind: keyof typeof pauseMs, startedAt: string, now: Date): number => {
  const ageMs = now.getTime() - Date.parse(startedAt);
  return Math.min(Math.max(ageMs / 4, pauseMs[kind].shortest), pauseMs[kind].longest);
};

export const nextPageRead: NextRead = (payment, now) => {
  const { checkout, processingSince } = payment;
  if (!checkout) return undefined;
  const waitEnd = waitEndOf(checkout);
  const remainingMs = waitEnd ? Math.max(0, Date.parse(waitEnd) - now.getTime()) : payableForMs(payment, now.getTime());
  const pause = Math.min(pauseFor('page', processingSince ?? checkout.startedAt, now), remainingMs);
  return new Date(now.getTime() + pause);
};

export const nextLeftPageRead: NextRead = ({ leftPages = [] }, now) => {
  const newest = leftPages.at(-1);
  return newest && new Date(now.getTime() + pauseFor('page', newest.startedAt, now));
};

export const nextReportRead: NextRead = (payment, now) => {
  const disputes = (payment.disputes ?? []).filter(({ status }) => status === 'open');
  const refunds = refundsOf(payment).filter(mayBePaidByGateway);
  const pauses = [
    ...disputes.map(({ createdAt }) => pauseFor('dispute', createdAt, now)),
    // During a chargeback, refunds wait for its end.
    ...(hasChargeback(payment) ? [] : refunds).map(({ createdAt }) => pauseFor('refund', createdAt, now)),
  ];
  return pauses.length > 0 ? new Date(now.getTime() + Math.min(...pauses)) : undefined;
};
