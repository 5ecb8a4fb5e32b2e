// Money that arrived outside the gateway and was not due: a second, late or wrong transfer. It never pays the order, and an admin returns it.
import { DomainError, formatMoney, invalidField, parseMoney } from '@ordermill/kernel';
import type { EventMetadata, PaymentEvent } from '../events.js';
import { type Capture, capturesOf, conflict, type StoredPayment } from '../payment.js';
import { allows, type Refund } from '../refunds/refund.js';
import { notStopped } from '../refunds/stopped-refunds.js';
import { getRefund, isOfManualSurplus, refundsOf } from '../refunds/stored-refunds.js';
import { isSameReference, plainReference, referenceToStore, type TypedReference } from '../typed-references.js';

export interface Surplus extends TypedReference {
  readonly refundId: string;
  readonly amount: string | number;
}

/** Records the money once per reference, and opens its refund. Throws DomainError if the reference stands for another amount. */
export const recordSurplus = (payment: StoredPayment, surplus: Surplus, metadata: EventMetadata): readonly PaymentEvent[] => {
  const { currency } = payment;
  const { refundId } = surplus;
  if (plainReference(surplus.reference) === '') throw invalidField('reference', 'must not be empty');
  const amount = formatMoney(parseMoney(surplus.amount, currency));
  const known = findMoney(allMoneyOf(payment), surplus);
  if (known?.amount === amount && known.currency === currency) return [];
  if (known) throw referenceUsed(known);
  const reference = referenceToStore(payment, surplus);
  return [
    { type: 'payment.surplus-received', ...metadata, data: { attemptId: refundId, reference, amount, currency, manual: true } },
    {
      type: 'payment.refund-requested',
      ...metadata,
      data: { refundId, amount, reason: 'not_due', surplus: { reference, currency }, manual: true },
    },
  ];
};

export const referenceUsed = ({ amount, currency }: Pick<Capture, 'amount' | 'currency'>): DomainError =>
  conflict(
    'reference_used',
    `This reference is recorded already, with ${amount} ${currency}. Record further money as a surplus, with a reference of its own.`,
  );

/** Takes back a surplus that an admin recorded by mistake. Throws DomainError for any other refund, and once the money was returned. */
export const withdrawSurplus = (payment: StoredPayment, typedId: string, metadata: EventMetadata): readonly PaymentEvent[] => {
  const refundId = typedId.toLowerCase();
  if (!isOfManualSurplus(payment, refundId))
    throw new DomainError('not-found', 'refund_not_found', 'No surplus that an admin recorded has a refund with this id.');
  if (payment.manualSurpluses?.[refundId] === 'withdrawn') return [];
  const refund = getRefund(payment, refundId);
  if (!allows(refund, 'discard')) throw notStopped(refund);
  const data = { refundId, ...moneyOf(refund) };
  return [{ type: 'payment.surplus-withdrawn', ...metadata, data }];
};

/** Throws DomainError if money with this reference is recorded as a surplus, so that it cannot also pay the order. */
export const expectNoSurplus = (payment: StoredPayment, typed: TypedReference): void => {
  if (findMoney(manualSurplusesOf(payment), typed))
    throw conflict(
      'reference_used',
      'This reference is recorded as a surplus. If that money pays the order, withdraw the surplus first.',
    );
};

const findMoney = (all: readonly Capture[], typed: TypedReference): Capture | undefined =>
  all.find(({ reference }) => isSameReference(reference, typed));

/** The money that an admin has recorded for the order. A repayment follows only a provider's charge, so there is never more than one. */
export const receiptOf = (payment: StoredPayment): Capture | undefined => {
  const { receipt, receiptAmount = payment.amount, repayment, currency } = payment;
  if (repayment) return { reference: repayment.reference, amount: repayment.amount, currency };
  return receipt === null ? undefined : { reference: receipt, amount: receiptAmount, currency };
};

const allMoneyOf = (payment: StoredPayment): readonly Capture[] => {
  const receipt = receiptOf(payment);
  return [...(receipt ? [receipt] : []), ...capturesOf(payment), ...manualSurplusesOf(payment)];
};

const manualSurplusesOf = (payment: StoredPayment): readonly Capture[] =>
  refundsOf(payment)
    .filter(({ kind }) => kind === 'manual-surplus')
    .map(moneyOf);

const moneyOf = ({ charge, amount }: Refund): Capture => ({
  reference: charge.reference ?? '',
  amount,
  currency: charge.currency,
});
