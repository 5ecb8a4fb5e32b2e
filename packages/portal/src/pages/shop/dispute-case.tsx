import '@mantine/core/styles/Radio.css';
import type { Dispute, OrderResponse, PaymentCase, PaymentResponse } from '@ordermill/contracts';
import { Group, Radio, Stack } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import { type ReactNode, useState } from 'react';
import { casesQuery, type DisputeOutcome, useCloseCase } from '../../api/books.js';
import { SteadyRows } from '../../components/steady-rows.js';
import { findRepayment, isZero, showMoney } from '../../format/money.js';
import { isPaidElsewhere } from '../../format/payments.js';
import { orderName } from '../../format/words.js';
import { Notice } from '../ops/parts.js';
import type { PaidOrder } from '../payment-actions.js';
import { hasLostGoods } from './changeable-pieces.js';
import { FormDialog } from './form-dialog.js';
import { RecordRepayment, WithdrawPayment } from './money-actions.js';
import { canWithdraw } from './withdrawal.js';

interface CaseWords {
  readonly title: string;
  readonly explain: (money: string, order: OrderResponse, payment: PaymentResponse) => string;
}

/** The cases that an admin can close, by their `direction` if they have one, and otherwise by their `reason`. */
const closableCases: ReadonlyMap<string | null, CaseWords> = new Map([
  [
    'paid_twice',
    {
      title: 'The customer may have been paid twice',
      explain: (money: string) =>
        `This payment has both a refund and a chargeback. If they were for the same thing, the customer got ${money} twice: appeal at the payment gateway, or ask the customer for the money. Otherwise, close the case.`,
    },
  ],
  [
    'won_after_loss',
    {
      title: 'A lost dispute was won later',
      explain: (money: string, order: OrderResponse, payment: PaymentResponse) => {
        if (findRepayment(payment.attempts))
          return `You have the ${money} again, and the customer has also paid a second time. Refund that amount, or close the case if a refund already covers it.`;
        return hasLostGoods(order)
          ? `You have the money again, so the customer may be owed up to ${money} for goods that they do not have. Refund what you owe, or close the case.`
          : `You have the ${money} again. Nothing of this order was cancelled or returned, so you can close the case, unless you had promised the customer a refund.`;
      },
    },
  ],
  [
    'dispute_lost',
    {
      title: 'A chargeback was lost',
      explain: (money: string) =>
        `The customer’s bank has taken back ${money}. If the customer has the goods, appeal at the payment gateway or ask them to pay again. If you no longer expect the money, close the case.`,
    },
  ],
  [
    'holds_too_much',
    {
      title: 'You hold too much for this order',
      explain: (money: string) =>
        `${money} should have gone back to the customer, and no refund is under way for it. Refund it, or close the case to accept the difference.`,
    },
  ],
  [
    'holds_too_little',
    {
      title: 'You hold too little for this order',
      explain: (money: string, _order: OrderResponse, payment: PaymentResponse) =>
        isPaidShort(payment)
          ? explainShortPayment(money, payment)
          : `${money} more has gone back to the customer than was due, as when a refund is paid twice. Check the refunds at the payment gateway, and settle it with the customer. Then close the case to accept the difference.`,
    },
  ],
  [
    'undecided',
    {
      title: 'A payment has neither arrived nor failed',
      explain: (money: string) =>
        `The payment gateway is still processing ${money}, and the order no longer waits for it. Look the payment up there. If it arrives for a cancelled or paid order, it is refunded. If you no longer expect it, close the case.`,
    },
  ],
  [
    'sent_unpaid',
    {
      title: 'Goods have left unpaid',
      explain: (money: string) =>
        `The payment of ${money} was withdrawn after goods had left. Ask the customer to pay for what they keep, and record the money when it arrives. If you no longer expect it, close the case.`,
    },
  ],
]);

const isPaidShort = (payment: PaymentResponse): boolean => isPaidElsewhere(payment) && !isZero(payment.waived ?? '0');

const explainShortPayment = (money: string, payment: PaymentResponse): string => {
  const remedy = canWithdraw(payment)
    ? 'If you mistyped the amount, or when the rest arrives, withdraw the payment and record the whole sum. Otherwise,'
    : 'The payment has a refund, so it cannot be withdrawn. Settle it with the customer, and';
  return `You have ${money} less than the kept goods cost. ${remedy} close the case to accept the difference.`;
};

const wordsOf = ({ direction, reason }: PaymentCase): CaseWords | undefined => closableCases.get(direction ?? reason);

/** Undefined for a stopped refund or an open dispute. */
export const closableCaseTitle = (found: PaymentCase): string | undefined => wordsOf(found)?.title;

/** The cases of an order that an admin can close. */
export const DisputeCases = ({ order, payment }: PaidOrder): ReactNode => {
  const cases = useQuery({ ...casesQuery, enabled: payment !== undefined }).data?.data ?? [];
  if (!payment) return null;
  const showCase = (each: PaymentCase): ReactNode => {
    const words = each.orderId === order.id && wordsOf(each);
    return words && <DisputeCase key={`${each.id} ${each.reason}`} order={order} payment={payment} found={each} words={words} />;
  };
  return <SteadyRows data={cases}>{(shown) => shown.map(showCase)}</SteadyRows>;
};

interface DisputeCaseProps {
  readonly order: OrderResponse;
  readonly payment: PaymentResponse;
  readonly found: PaymentCase;
  readonly words: CaseWords;
}

const DisputeCase = ({
  order,
  payment,
  found: { id, kind, amount, currency, direction },
  words,
}: DisputeCaseProps): ReactNode => (
  <Notice color="yellow" title={words.title} role="status" mb="lg">
    {words.explain(showMoney(amount, currency), order, payment)}
    <Group gap="xs" mt="xs">
      {kind === 'dispute' && payment.repayable && <RecordRepayment order={order} payment={payment} />}
      {direction === 'holds_too_little' && isPaidShort(payment) && canWithdraw(payment) && (
        <WithdrawPayment order={order} payment={payment} />
      )}
      <FormDialog
        label="Close case…"
        title="Close this case?"
        act="Close case"
        failed="The case was not closed"
        action={useCloseCase(order.id, id)}
        toBody={() => (direction ? { amount } : {})}
        done={() => `The case of order ${orderName(order)} is closed.`}
      >
        This moves no money, and changes nothing at the payment gateway.
      </FormDialog>
    </Group>
  </Notice>
);

interface RecordOutcomeProps {
  readonly order: OrderResponse;
  readonly dispute: Dispute;
}

/** Only the payment service can tell whether the provider still reports an open dispute, and it refuses the outcome if so. */
export const RecordOutcome = ({ order, dispute }: RecordOutcomeProps): ReactNode => {
  const [outcome, setOutcome] = useState<DisputeOutcome | null>(null);
  const money = showMoney(dispute.amount, order.currency);
  return (
    <FormDialog
      label="Record outcome…"
      title="Record the outcome of this dispute"
      act="Record outcome"
      failed="The outcome was not recorded"
      onOpen={() => setOutcome(null)}
      action={useCloseCase(order.id, dispute.id)}
      isPossible={() => outcome !== null}
      toBody={() => (outcome ? { outcome } : {})}
      done={() => `The dispute of order ${orderName(order)} is recorded as ${outcome}.`}
    >
      Do this only if the payment provider no longer reports the dispute, for example because the shop has changed its provider.
      Look up the outcome there first, because you cannot undo this.
      <Radio.Group label="Outcome" mt="sm" value={outcome} onChange={(value) => setOutcome(value === 'won' ? 'won' : 'lost')}>
        <Stack gap="xs" mt="xs">
          <Radio value="won" label="Won" description="You keep the money, and refunds that wait for the dispute continue." />
          <Radio value="lost" label="Lost" description={`The bank has taken ${money}, which the ledger books as a chargeback.`} />
        </Stack>
      </Radio.Group>
    </FormDialog>
  );
};
