// Vouchers that the shop gives to a customer, such as for a late delivery.
import type { VoucherResponse } from '@ordermill/contracts';
import type { ReactNode } from 'react';
import { useGrantVoucher, useRevokeVoucher } from '../../api/shop.js';
import { currencyCodes, currencyLabel } from '../../format/currencies.js';
import { dateOnly } from '../../format/dates.js';
import { showMoney } from '../../format/money.js';
import { priceProblem, readAmount } from '../../format/typed-numbers.js';
import type { OrderProps } from '../order-view.js';
import { FormDialog, required } from './form-dialog.js';

export const GrantVoucher = ({ order: { userId, currency, customer } }: OrderProps): ReactNode => (
  <FormDialog
    label="Give voucher…"
    isOffered={!userId.startsWith('erased-')}
    button={{ size: 'xs' }}
    title="Give a voucher"
    fields={[{ name: 'amount', label: `Value in ${currency}`, kind: 'amount', check: (text) => priceProblem(text, currency) }]}
    act="Give voucher"
    failed="The voucher was not given"
    action={useGrantVoucher()}
    toBody={({ amount }) => ({ userId, amount: readAmount(amount, currency).value ?? amount, currency })}
    done={describeGranted}
  >
    {customer?.name ?? 'The customer'} can use it at once, for one order in {currency}; any rest is lost. It stays valid if this
    order is cancelled or refunded.
  </FormDialog>
);

interface GrantProps {
  /** The form suggests the customer and the currency, and the admin can change both. */
  readonly userId: string | undefined;
  readonly currency: string;
}

export const GrantVoucherToAnyone = (suggested: GrantProps): ReactNode => (
  <FormDialog
    label="Give voucher…"
    button={{ variant: 'filled' }}
    title="Give a voucher"
    fields={[
      {
        name: 'userId',
        label: 'Customer id',
        description: 'As on the customer’s orders, not a name.',
        value: suggested.userId,
        check: required,
      },
      {
        name: 'amount',
        label: 'Value',
        kind: 'amount',
        flex: '1 1 100px',
        check: (text, { currency = suggested.currency }) => priceProblem(text, currency),
      },
      {
        name: 'currency',
        label: 'Currency',
        flex: '2 1 160px',
        value: suggested.currency,
        choices: currencyCodes.map((code) => ({ value: code, label: currencyLabel(code) })),
      },
    ]}
    act="Give voucher"
    failed="The voucher was not given"
    action={useGrantVoucher()}
    toBody={({ userId, amount, currency }) => ({ userId, amount: readAmount(amount, currency).value ?? amount, currency })}
    done={describeGranted}
  >
    The customer can use it at once, for one order in its currency; any rest is lost.
  </FormDialog>
);

const describeGranted = ({ code, expiresAt }: Pick<VoucherResponse, 'code' | 'expiresAt'>): string =>
  `The voucher ${code} can be used until ${dateOnly(expiresAt)}.`;

export const RevokeVoucher = ({ voucher }: { readonly voucher: VoucherResponse }): ReactNode => {
  const { code, amount, currency, status } = voucher;
  return (
    <FormDialog
      label="Revoke…"
      isOffered={status === 'issued'}
      button={{ size: 'xs' }}
      title="Revoke this voucher?"
      fields={[]}
      act="Revoke voucher"
      leave="Keep it"
      isHarmful
      failed="The voucher was not revoked"
      action={useRevokeVoucher(code)}
      toBody={() => ({})}
      done={() => `The voucher ${code} is revoked.`}
    >
      The customer can then no longer use {code}, which is worth {showMoney(amount, currency)}. This cannot be undone.
    </FormDialog>
  );
};
