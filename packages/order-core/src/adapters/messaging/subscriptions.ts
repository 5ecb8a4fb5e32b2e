import type { CloudEvent, Handlers } from '@ordermill/eventing/event-sourcing';
import type { Resolve } from '@ordermill/service-kit';
import type { Subscriptions } from '@ordermill/service-kit/internal';
import { FollowDispute } from '../../application/follow-dispute.js';
import { FollowPayment } from '../../application/follow-payment.js';
import { FollowVoucher } from '../../application/follow-voucher.js';
import { TimelineRecorder } from '../../application/ports/history.js';

/** Handles events of the payment and voucher services, and records each for the history of the order. */
export const orderSubscriptions = (get: Resolve): Handlers => {
  const payment = get(FollowPayment);
  const dispute = get(FollowDispute);
  const voucher = get(FollowVoucher);
  const timeline = get(TimelineRecorder);
  const handlers: Subscriptions<'order'> = {
    'payment.requested': onlyRecorded,
    // Money that is paid again after a lost dispute does not change the order.
    'payment.confirmed': ({ subject, data }) => (data.repayment ? onlyRecorded() : payment.confirmed(subject, data)),
    'payment.confirmation-withdrawn': ({ subject, sequence, data }) => payment.withdrawn(subject, data, versionIn(sequence)),
    'payment.reconfirmed': ({ subject, sequence }) => payment.reconfirmed(subject, versionIn(sequence)),
    'payment.declined': ({ subject }) => payment.declined(subject),
    'payment.refunded': onlyRecorded,
    'payment.refund-failed': onlyRecorded,
    'payment.reversed': ({ subject }) => payment.fullyRefunded(subject),
    'payment.disputed': ({ subject, sequence, data }) => dispute.opened(subject, data.disputeId, versionIn(sequence)),
    'payment.dispute-closed': ({ subject, sequence, data }) => dispute.closed(subject, data, versionIn(sequence)),
    'payment.voided': ({ subject, data }) => payment.voided(subject, data.reason),
    'voucher.issued': onlyRecorded,
    'voucher.redeemed': ({ subject, data }) => voucher.redeemed(subject, data),
    'voucher.rejected': ({ subject, data }) => voucher.rejected(subject, data.reason),
    'voucher.released': onlyRecorded,
    'voucher.revoked': onlyRecorded,
    'voucher.expired': onlyRecorded,
  };
  const recorded = Object.entries<Handlers[string]>(handlers).map(([type, handle]) => {
    const recordAndHandle = async (event: CloudEvent<never>): Promise<void> => {
      await timeline.record(event);
      await handle(event);
    };
    return [type, recordAndHandle];
  });
  return Object.fromEntries(recorded) as Handlers;
};

const versionIn = (sequence: string): number => Math.min(Number(sequence), Number.MAX_SAFE_INTEGER);

const onlyRecorded = (): Promise<void> => Promise.resolve();
