// Releases up to 0.2.0 did not record that a lost dispute had led to the cancellation of the order. After such a loss, the payment cannot tell
// whether the customer has the goods, so a late win leaves the decision to an admin.
import type { StoredDispute, StoredPayment } from '../payment.js';

/** Call it when `dispute` is lost. Only those releases opened disputes without `withdrawn`. */
export const noteEarlierLoss = (payment: StoredPayment, dispute: StoredDispute | undefined): StoredPayment =>
  dispute?.withdrawn === undefined ? { ...payment, mayLackGoods: true } : payment;

/** Whether such a loss took all the money, so that the order may be cancelled. */
export const mayBeCancelledByEarlierLoss = ({ mayLackGoods = false, owesAll = false }: StoredPayment): boolean =>
  mayLackGoods && owesAll;

/** Whether an admin has closed the case of a late win after such a loss, and so may have settled the order's cancellation. */
export const hasSettledEarlierLoss = ({ mayLackGoods = false, disputes = [] }: StoredPayment): boolean =>
  mayLackGoods && disputes.some(({ caseClosedAs }) => caseClosedAs === 'won');
