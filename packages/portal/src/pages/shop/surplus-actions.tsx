// Money that arrived although it was not due, such as a second, late or wrong transfer.
import type { PaymentResponse, Refund } from '@ordermill/contracts';
import type { ReactNode } from 'react';
import { useRecordSurplus, useWithdrawSurplus } from '../../api/shop.js';
import type { OpenerProps } from '../../components/dialog.js';
import { refundMoney } from '../../format/payments.js';
import { priceProblem, readAmount } from '../../format/typed-numbers.js';
import { orderName } from '../../format/words.js';
import type { OrderProps } from '../order-view.js';
import { FormDialog, referenceField, useAsOpened } from './form-dialog.js';

interface RecordSurplusProps extends OrderProps, OpenerProps {
  readonly payment: PaymentResponse;
}

export const RecordSurplus = ({ order, payment: current, opener }: RecordSurplusProps): ReactNode => {
  const [payment, onOpen] = useAsOpened(current);
  const { currency } = payment;
  return (
    <FormDialog
      opener={opener}
      title="Record money that was not due"
      fields={[
        { name: 'amount', label: `Amount in ${currency}`, kind: 'amount', check: (text) => priceProblem(text, currency) },
        referenceField,
      ]}
      act="Record and open refund"
      failed="Nothing new was recorded"
      onOpen={onOpen}
      action={useRecordSurplus(payment)}
      toBody={({ amount, reference }) => ({ amount: readAmount(amount, currency).value ?? amount, reference })}
      done={() => `The money is recorded for order ${orderName(order)}, and its refund is open.`}
    >
      Do this for a second, late or wrong transfer. It does not pay the order. It enters the ledger, and a refund opens: return
      the money, then record it as paid.
    </FormDialog>
  );
};

export const WithdrawSurplus = ({ order, refund }: OrderProps & { readonly refund: Refund }): ReactNode => {
  const money = refundMoney(refund, order);
  return (
    <FormDialog
      label="Withdraw…"
      title="Withdraw this money?"
      act={`Withdraw ${money}`}
      leave="Keep it"
      isHarmful
      failed="The money was not withdrawn"
      action={useWithdrawSurplus(order.id, refund.id)}
      toBody={() => ({})}
      done={() => `The ${money} and their refund are withdrawn.`}
    >
      Do this only if you recorded the {money} by mistake, such as with a wrong amount or for another order. The refund is
      removed, and the ledger gets a correcting entry.
    </FormDialog>
  );
};
