import { Group, Text } from '@mantine/core';
import type { PaymentResponse, Refund } from '@ordermill/contracts';
import type { ReactNode } from 'react';
import { useWithdrawPayment } from '../../api/books.js';
import {
  type PaymentReceipt,
  useConfirmRefund,
  useDiscardRefund,
  useRecordPayment,
  useRefund,
  useRetryRefund,
} from '../../api/shop.js';
import type { OpenerProps } from '../../components/dialog.js';
import { findRepayment, isOnCredit, refundableOf, showMoney } from '../../format/money.js';
import { hasChargeback, isManual, isPaidElsewhere, refundMoney, repaymentRefundAdvice } from '../../format/payments.js';
import { priceProblem, readAmount } from '../../format/typed-numbers.js';
import { orderName, sentence } from '../../format/words.js';
import type { OrderProps } from '../order-view.js';
import { moneyToRefund } from './action-choice.js';
import { type Field, FormDialog, noteField, referenceField, required, useAsOpened, withNote } from './form-dialog.js';
import { openRefundWarning, reducedInvoiceOf } from './refund-suggestion.js';
import { WithdrawSurplus } from './surplus-actions.js';
import { refundOutcome } from './words.js';
import { moneyToWithdraw, withdrawalText } from './withdrawal.js';

interface PaymentProps extends OrderProps, OpenerProps {
  readonly payment: PaymentResponse;
}

/** Records a bank transfer, or other money that came outside the payment gateway. For a cancelled order, this opens its refund. */
export const RecordPayment = ({ order, payment, opener }: PaymentProps): ReactNode => {
  const money = showMoney(payment.amount, payment.currency);
  const isLate = order.status === 'cancelled';
  const { currency } = payment;
  const mayBeReduced = !isLate && (isOnCredit(payment) || order.payment?.withdrawn === true);
  const reduced = mayBeReduced ? reducedInvoiceOf(order, refundableOf(payment)) : undefined;
  const amountField: Field<'amount'> = {
    name: 'amount',
    label: `Amount received in ${currency}`,
    description: `The invoice was ${money} before items were cancelled or returned. If the amount differs from the price of the kept goods, a case opens.`,
    kind: 'amount',
    suggestion: reduced ?? '',
    check: (text) => readAmount(text, currency).problem ?? null,
  };
  return (
    <FormDialog<'reference' | 'amount', PaymentReceipt, PaymentResponse>
      opener={opener}
      title="Record a bank transfer"
      fields={reduced === undefined ? [referenceField] : [amountField, referenceField]}
      act={reduced === undefined ? `Record ${money} as received` : 'Record as received'}
      failed="The payment was not recorded"
      action={useRecordPayment(order.id)}
      toBody={({ reference, amount }) => ({
        reference,
        ...(reduced !== undefined && { amount: readAmount(amount, currency).value ?? amount }),
        ...(isLate && { late: true }),
      })}
      done={(paid) =>
        `${showMoney(refundableOf({ ...paid, refunds: [] }), currency)} for order ${orderName(order)} is recorded as received.${isLate ? ' Its refund is open.' : ''}`
      }
    >
      Do this only when all of the {reduced === undefined ? money : 'corrected invoice'} is in your account. Cash counts too.
      {payment.processingSince && ' Another payment is being processed, and will be refunded if it arrives.'}
      {isLate && ' The order stays cancelled, and a refund opens: return the money, then record it as paid.'}
      {reduced === undefined && ' For any other amount, use “Record money not due” under More actions.'}
    </FormDialog>
  );
};

/** Records the money that a customer has paid again after a lost dispute, such as a debit that came back. */
export const RecordRepayment = ({ opener, ...current }: PaymentProps): ReactNode => {
  const [{ order, payment }, onOpen] = useAsOpened(current);
  const { repayable: amount = '0', currency } = payment;
  const money = showMoney(amount, currency);
  return (
    <FormDialog
      opener={opener}
      label="Record new payment…"
      title="Record a new payment"
      fields={[referenceField]}
      act={`Record ${money} as received`}
      failed="The payment was not recorded"
      onOpen={onOpen}
      action={useRecordPayment(order.id)}
      toBody={({ reference }) => ({ reference, amount })}
      done={() => `${money} for order ${orderName(order)} is recorded as received.`}
    >
      The customer owes {money} after the chargeback. Do this only when all of it is in your account. If you win the dispute after
      all, you owe the customer this money.
    </FormDialog>
  );
};

/** Takes back a transfer or cash payment that was recorded by mistake. */
export const WithdrawPayment = ({ opener, ...current }: PaymentProps): ReactNode => {
  const [{ order, payment }, onOpen] = useAsOpened(current);
  return (
    <FormDialog
      opener={opener}
      label="Withdraw payment…"
      title="Withdraw this payment?"
      act={`Withdraw ${moneyToWithdraw(payment)}`}
      leave="Keep it"
      isHarmful
      failed="The payment was not withdrawn"
      onOpen={onOpen}
      action={useWithdrawPayment(order.id)}
      toBody={() => ({ attempt: findRepayment(payment.attempts)?.number ?? payment.attempts.length })}
      done={() => `The payment of order ${orderName(order)} is withdrawn.`}
    >
      Do this only if you recorded the money on the wrong order or with the wrong amount. {withdrawalText(order, payment)}
    </FormDialog>
  );
};

export const RefundOrder = ({ order, payment, opener }: PaymentProps): ReactNode => {
  const { currency } = order;
  const refundable = moneyToRefund(payment);
  const isRepaid = findRepayment(payment.attempts) !== undefined;
  const [act, explanation] = refundWords(payment);
  const warning = openRefundWarning(payment.refunds, currency);
  return (
    <FormDialog
      opener={opener}
      title="Refund this order"
      fields={[
        {
          name: 'amount',
          label: `Amount in ${currency}`,
          description: `Up to ${showMoney(refundable, currency)}. A full refund cancels an order that was not sent, and revokes the voucher that it earned. If the order used a voucher, the customer gets it back.`,
          kind: 'amount',
          // After a late win, the maximum is both of the customer's payments, of which only one is owed.
          value: isRepaid ? '' : refundable,
          check: (text) => priceProblem(text, currency),
        },
        noteField(order),
      ]}
      act={act}
      failed="Nothing was refunded"
      action={useRefund(order.id)}
      toBody={({ amount, note }) => ({ amount: readAmount(amount, currency).value ?? amount, ...withNote(note) })}
      done={(refund) => refundOutcome(refund, order)}
    >
      {[explanation, isRepaid && repaymentRefundAdvice, warning].filter(Boolean).join(' ')}
    </FormDialog>
  );
};

const refundWords = (payment: PaymentResponse): readonly [act: string, explanation: string] => {
  if (isPaidElsewhere(payment))
    return ['Record as returned', 'This moves no money. Return it yourself first: the customer reads “Refunded” at once.'];
  if (hasChargeback(payment))
    return [
      'Refund after the dispute',
      'The payment has an open chargeback. The refund waits until it ends, and shrinks by what the bank takes.',
    ];
  const hasInquiry = payment.disputes?.some(({ status }) => status === 'open');
  return [
    'Refund',
    hasInquiry ? 'The bank has only asked about this payment, so the refund is sent. A full refund settles the inquiry.' : '',
  ];
};

interface RefundProps extends OrderProps {
  readonly refund: Refund;
}

/** What an admin can do with a refund that has stopped, or that the payment gateway cannot pay. */
export const OpenRefundActions = ({ order, refund }: RefundProps): ReactNode => (
  <>
    <Text size="sm">{advice(refund)}</Text>
    <Group gap="xs" mt="xs">
      <RecordRefund order={order} refund={refund} />
      {!isManual(refund) && <RepeatOrDiscard order={order} refund={refund} />}
      {isManual(refund) && refund.surplus && <WithdrawSurplus order={order} refund={refund} />}
    </Group>
  </>
);

export const RecordRefund = ({ order, refund, opener }: RefundProps & OpenerProps): ReactNode => (
  <FormDialog
    opener={opener}
    label="Record as paid…"
    title="Record this refund as paid?"
    fields={[{ name: 'reference', label: 'Reference', description: 'Such as the id of your bank transfer.', check: required }]}
    act="Record as paid"
    failed="The refund was not recorded"
    action={useConfirmRefund(order.id, refund.id)}
    toBody={(values) => values}
    done={(paid) => refundOutcome(paid, order)}
  >
    This moves no money. Return the {refundMoney(refund, order)} yourself first.
  </FormDialog>
);

const advice = (refund: Refund): string => {
  if (isManual(refund) && refund.surplus) {
    const recordedBy = refund.requestedBy ? `, and recorded by ${refund.requestedBy}` : '';
    return `Received as “${refund.surplus.reference}”${recordedBy}. Return this money yourself, then record it as paid.`;
  }
  if (isManual(refund)) return 'Return this money yourself, then record it as paid.';
  if (refund.failureReason === 'charged_back')
    return 'The chargeback may have paid the customer for the same thing. If it has, and they have not paid again, discard this refund. Otherwise repeat it.';
  if (refund.failureReason === 'outcome_unknown')
    return 'The payment gateway may still pay this refund. Check there before you act.';
  if (refund.failureReason === 'not_reported')
    return 'The payment gateway does not list this refund. Check there whether it was paid or cancelled before you act.';
  if (refund.failureReason === 'provider_gone')
    return 'The shop is no longer connected to the provider that took this money. Look in that provider’s dashboard, make the refund there unless it exists already, and then record it as paid.';
  return `The customer does not have this money. ${sentence(refund.failureReason ?? 'refund_failed')}.`;
};

const RepeatOrDiscard = ({ order, refund }: RefundProps): ReactNode => (
  <>
    <FormDialog
      label="Repeat refund…"
      title="Repeat this refund?"
      act="Repeat refund"
      failed="The refund was not repeated"
      action={useRetryRefund(order.id, refund.id)}
      toBody={() => ({})}
    >
      The payment gateway will try again to return {refundMoney(refund, order)} the way it was paid.
    </FormDialog>
    <FormDialog
      label="Discard refund…"
      isOffered={refund.reason !== 'order_cancelled' && !refund.surplus}
      title="Discard this refund?"
      act="Discard refund"
      failed="The refund was not discarded"
      action={useDiscardRefund(order.id, refund.id)}
      toBody={() => ({})}
    >
      The customer will not get these {refundMoney(refund, order)}. You can refund them again later.
    </FormDialog>
  </>
);
