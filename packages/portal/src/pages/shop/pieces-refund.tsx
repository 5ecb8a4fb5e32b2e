// The refund in the dialogs that cancel items and receive returns.
import { Table, Text } from '@mantine/core';
import type { LineQuantity, OrderResponse, PaymentResponse } from '@ordermill/contracts';
import { compareMoney, formatMoney, parseMoney } from '@ordermill/kernel';
import type { ReactNode } from 'react';
import type { RefundedPieces } from '../../api/fulfilment.js';
import { Money } from '../../components/values.js';
import { findRepayment, isOnCredit, isZero, lessVoucher, refundableOf, showMoney } from '../../format/money.js';
import { hasChargeback, isPaidElsewhere, repaymentRefundAdvice } from '../../format/payments.js';
import { readAmount } from '../../format/typed-numbers.js';
import { Notice } from '../ops/parts.js';
import { type Field, withNote } from './form-dialog.js';
import { OrderLink } from './order-link.js';
import { otherRefundsOf, type RefundSuggestion, suggestRefund } from './refund-suggestion.js';
import { replacedOrderId } from './replacements.js';

interface PiecesRefund {
  readonly explanation: ReactNode;
  readonly field: Field<'refund'>;
  readonly toBody: (values: Readonly<Record<'refund' | 'note', string>>) => RefundedPieces;
}

/** `payment` is undefined while the payment service does not answer. The order service then refuses a refund that is too large. */
export const piecesRefund = (
  order: OrderResponse,
  payment: PaymentResponse | undefined,
  lines: readonly LineQuantity[],
): PiecesRefund => {
  const { currency } = order;
  if (isZero(lessVoucher(order.amount, order.discount, currency))) return withoutRefund(order, lines);
  const suggestion = suggestRefund(order, lines);
  const compare = (a: string, b: string): number => compareMoney(parseMoney(a, currency), parseMoney(b, currency));
  const money = (minor: number): string => showMoney(formatMoney({ minor, currency }), currency);
  const isUnpaid = order.payment?.onCredit === true || order.payment?.withdrawn === true || isOnCredit(payment);
  const left = isUnpaid ? formatMoney({ minor: 0, currency }) : payment && refundableOf(payment);
  const limit = left !== undefined && compare(left, suggestion.total) < 0 ? left : undefined;
  const check = (text: string): string | null => {
    const { value, problem } = readAmount(text, currency);
    if (problem !== undefined) return problem;
    return left !== undefined && compare(value, left) > 0 ? `At most ${showMoney(left, currency)} can be refunded` : null;
  };
  const describe = (text: string): string => {
    const difference = compare(readAmount(text, currency).value ?? suggestion.total, suggestion.total);
    if (difference === 0) return 'Change it to add or deduct postage. It may be 0.';
    return `This is ${money(Math.abs(difference))} ${difference < 0 ? 'less' : 'more'} than suggested.`;
  };
  const warnings = [
    ...(isUnpaid ? [order.payment?.onCredit || isOnCredit(payment) ? unpaidInvoice : withdrawnPayment] : []),
    ...(!isUnpaid && limit !== undefined ? [`Only ${showMoney(limit, currency)} of the payment is left to refund.`] : []),
    ...warningsOf(order, payment),
  ];
  return {
    explanation: lines.length > 0 && (
      <Explanation
        title={isUnpaid ? 'Value of these pieces' : 'Suggested refund'}
        suggestion={suggestion}
        currency={currency}
        warnings={warnings}
      />
    ),
    field: {
      name: 'refund',
      label: `Refund in ${currency}`,
      kind: 'amount',
      suggestion: limit ?? suggestion.total,
      description: isUnpaid ? () => 'Nothing is paid, so this must be 0.' : describe,
      check,
    },
    // Always the amount that the admin has read.
    toBody: ({ refund, note }) => ({ lines, refund: readAmount(refund, currency).value ?? refund, ...withNote(note) }),
  };
};

/** The API refuses a refund for an order that cost nothing. */
const withoutRefund = (order: OrderResponse, lines: readonly LineQuantity[]): PiecesRefund => {
  const originalId = replacedOrderId(order);
  return {
    explanation: (
      <Notice color="blue" role="note" mt="md">
        {isZero(order.amount) ? 'This order was free' : 'A voucher paid this whole order'}, so nothing is refunded.
        {originalId && (
          <>
            {' '}
            To give money back, refund the original order <OrderLink id={originalId} />.
          </>
        )}
      </Notice>
    ),
    field: { name: 'refund', label: 'Refund', isOffered: false },
    toBody: ({ note }) => ({ lines, ...withNote(note) }),
  };
};

const unpaidInvoice =
  'The invoice of this order is not paid, so nothing can be refunded. Send the customer a corrected invoice. When you record their transfer, you can enter the smaller amount.';

const withdrawnPayment =
  'The payment was withdrawn, so nothing can be refunded. The customer can then pay the smaller amount by transfer or in cash, but not online.';

const warningsOf = (order: OrderResponse, payment: PaymentResponse | undefined): readonly string[] => {
  const earlier = otherRefundsOf(order);
  return [
    !isZero(earlier) &&
      `${showMoney(earlier, order.currency)} went back to the customer earlier. If that was for these pieces, deduct it.`,
    isPaidElsewhere(payment) && 'This opens a refund. Return the money yourself, then record it as paid.',
    findRepayment(payment?.attempts) !== undefined && repaymentRefundAdvice,
    hasChargeback(payment) && 'The refund waits until the dispute ends.',
  ].filter((warning) => warning !== false);
};

interface ExplanationProps {
  readonly title: string;
  readonly suggestion: RefundSuggestion;
  readonly currency: string;
  readonly warnings: readonly string[];
}

const Explanation = ({ title, suggestion: { lines, total }, currency, warnings }: ExplanationProps): ReactNode => (
  <>
    <Table aria-label={title} horizontalSpacing={0} mt="md">
      <Table.Tbody>
        {lines.map(({ line, title: name, amount, explanation }) => (
          <Table.Tr key={line} style={{ verticalAlign: 'top' }}>
            <Table.Td style={{ overflowWrap: 'anywhere' }}>
              {name}
              <Text size="xs" c="dimmed">
                {explanation}
              </Text>
            </Table.Td>
            <Table.Td ta="right" pl="md">
              <Money amount={amount} currency={currency} />
            </Table.Td>
          </Table.Tr>
        ))}
        <Table.Tr fw={700}>
          <Table.Th scope="row">{title}</Table.Th>
          <Table.Td ta="right">
            <Money amount={total} currency={currency} />
          </Table.Td>
        </Table.Tr>
      </Table.Tbody>
    </Table>
    {warnings.length > 0 && (
      <Notice color="yellow" role="status" mt="sm">
        {warnings.join(' ')}
      </Notice>
    )}
  </>
);
