// Questions about refunds in their stored shape. Prefer `refundsOf` with `state`, `charge`, `requestId` and `refusals`, `mayBePaidByGateway`,
// `beginsAtGateway(kindOf(data))` and `wasRemoved`. This file goes when its last caller does.
import type { Refund } from '@ordermill/contracts';
import { hasChargeback, type StoredPayment } from '../payment.js';
import { beginsAtGateway, failures } from './refund.js';
import { kindOf, requestIdOf } from './stored-refunds.js';

const uncertainFailures: ReadonlySet<unknown> = new Set([failures.unknown, failures.notReported, failures.providerGone]);

export const mayStillBePaid = ({ status, failureReason }: Refund): boolean =>
  status === 'pending' || uncertainFailures.has(failureReason);

export const isForeign = (refund: Pick<Refund, 'reason'>): boolean => beginsAtGateway(kindOf(refund));

/** The refunds in the state `requested`. */
export const refundsToSend = (payment: StoredPayment): readonly Refund[] =>
  hasChargeback(payment)
    ? []
    : payment.refunds.filter((refund) => refund.status === 'pending' && requestIdOf(payment, refund) !== undefined);
