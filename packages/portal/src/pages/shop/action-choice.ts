// What staff can do with an order in its state, and which of these actions is its next step.
import type { OrderResponse, PaymentResponse, Refund, ReturnResponse } from '@ordermill/contracts';
import { isOnCredit, isZero, refundableOf } from '../../format/money.js';
import { awaitsMoney, isManual, wouldOvercharge } from '../../format/payments.js';
import { isInParcels } from '../../format/pieces.js';
import { awaitsOnlyApprovals, isErased, isPartlySent, notCancellable } from '../../format/words.js';
import { piecesToCancel, piecesToReturn } from './changeable-pieces.js';
import { isNothingPaid } from './refund-suggestion.js';
import { canWithdraw } from './withdrawal.js';

export interface Situation {
  readonly order: OrderResponse;
  /** Undefined while it loads, and for the warehouse. */
  readonly payment: PaymentResponse | undefined;
  readonly isAdmin: boolean;
  /** Whether orders wait for staff to send them. Otherwise, a timer sends each order as a whole. */
  readonly sendsParcels: boolean;
}

/** The names are in the order of the menu. */
const actions = [
  'send',
  'printSlip',
  'deliver',
  'editTracking',
  'sendAgain',
  'release',
  'hold',
  'skipApprovals',
  'openReturn',
  'receiveReturn',
  'recordPayment',
  'recordLatePayment',
  'recordRepayment',
  'paymentLink',
  'refund',
  'recordRefund',
  'recordSurplus',
  'withdrawPayment',
  'cancelItems',
  'cancel',
] as const;

export type Action = (typeof actions)[number];

const warehouseActions: ReadonlySet<Action> = new Set(['send', 'printSlip', 'deliver', 'editTracking']);

/** The first of these that is possible is the main action. None of them gives money away or skips a check. */
const nextSteps: readonly Action[] = ['release', 'send', 'receiveReturn', 'recordRefund', 'deliver', 'recordPayment'];

export interface ActionChoice {
  /** Undefined if the order needs nothing from the reader. */
  readonly main: Action | undefined;
  readonly more: readonly Action[];
}

export const chooseActions = (situation: Situation): ActionChoice => {
  const isPossible = findPossibleActions(situation);
  const offered = actions.filter((action) => isPossible[action] && (situation.isAdmin || warehouseActions.has(action)));
  // Goods whose money has all gone back should leave only as a gift, so the page does not suggest it.
  const suggested = isNothingPaid(situation.order) ? offered.filter((action) => action !== 'send') : offered;
  // While a payment is being processed, the next step is to wait.
  const steps = situation.payment?.processingSince ? nextSteps.filter((action) => action !== 'recordPayment') : nextSteps;
  const main = steps.find((action) => suggested.includes(action));
  return { main, more: offered.filter((action) => action !== main) };
};

const findPossibleActions = ({ order, payment, sendsParcels }: Situation): Readonly<Record<Action, boolean>> => {
  const isCancelled = order.status === 'cancelled';
  const hasLeftWhole = canFollowUp(order) && !isInParcels(order);
  const isUnpaid = payment !== undefined && isRecordable(payment);
  return {
    send: isReadyToSend(order) && (sendsParcels || !isPartlySent(order)),
    printSlip: isReadyToSend(order),
    deliver: order.status === 'sent' && !isPartlySent(order),
    editTracking: hasLeftWhole,
    sendAgain: hasLeftWhole,
    // An open dispute holds the order until it ends.
    release: order.holdReason === 'admin' || order.holdReason === 'dispute_lost',
    hold: isOpen(order) && !order.holdReason,
    // The request ends every hold, so it is offered only after the other holds have been released.
    skipApprovals: awaitsOnlyApprovals(order),
    openReturn: !isCancelled && piecesToReturn(order).length > 0,
    receiveReturn: firstOpenReturn(order) !== undefined,
    recordPayment: isUnpaid && !isCancelled,
    recordLatePayment: isUnpaid && isCancelled,
    recordRepayment: payment?.repayable !== undefined,
    paymentLink: awaitsMoney(order, payment) && !wouldOvercharge(order),
    refund: payment !== undefined && !isZero(moneyToRefund(payment)),
    recordRefund: firstManualRefund(payment) !== undefined,
    recordSurplus: payment !== undefined,
    withdrawPayment: canWithdraw(payment),
    cancelItems: isPaidAndOpen(order) && piecesToCancel(order).length > 0,
    cancel: notCancellable(order) === null,
  };
};

const isPaidAndOpen = (order: OrderResponse): boolean => order.status === 'confirmed' || isPartlySent(order);

/** Whether the order is not cancelled, and its last piece has not left. */
export const isOpen = (order: OrderResponse): boolean => order.status === 'created' || isPaidAndOpen(order);

export const isReadyToSend = (order: OrderResponse): boolean => isPaidAndOpen(order) && !order.onHold;

/** Whether a parcel has left that can be tracked or sent again. An erased order takes no tracking data, and its customer no new order. */
export const canFollowUp = ({ status, userId }: OrderResponse): boolean =>
  (status === 'sent' || status === 'delivered') && !isErased(userId);

export const firstOpenReturn = ({ returns }: OrderResponse): ReturnResponse | undefined =>
  returns?.find(({ status }) => status === 'open');

/** The first refund that an admin has to transfer. */
export const firstManualRefund = (payment: PaymentResponse | undefined): Refund | undefined =>
  payment?.refunds.find((refund) => refund.status === 'failed' && isManual(refund));

const isRecordable = (payment: PaymentResponse): boolean => {
  const isUnpaid = payment.status === 'confirmed' ? isOnCredit(payment) : payment.status !== 'refunded';
  return isUnpaid && !isZero(refundableOf(payment));
};

export const moneyToRefund = (payment: PaymentResponse): string => {
  // A refunded payment has money again when a lost dispute is won later.
  const hasMoney = (payment.status === 'confirmed' || payment.status === 'refunded') && !isOnCredit(payment);
  return hasMoney ? refundableOf(payment) : '0';
};
