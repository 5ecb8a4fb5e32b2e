// Vouchers that the shop gives to a customer, such as for a late delivery.
import { Anchor, Checkbox, Stack, Text } from '@mantine/core';
import { useDebouncedValue } from '@mantine/hooks';
import type { GrantVoucherBody, OrderResponse, VoucherResponse } from '@ordermill/contracts';
import { useQuery } from '@tanstack/react-query';
import { type ReactNode, useState } from 'react';
import { customerOrdersQuery, useGrantVoucher, useRevokeVoucher } from '../../api/shop.js';
import { currencyCodes, currencyLabel } from '../../format/currencies.js';
import { dateOnly } from '../../format/dates.js';
import { showMoney } from '../../format/money.js';
import { priceProblem, readAmount } from '../../format/typed-numbers.js';
import { isErased } from '../../format/words.js';
import type { OrderProps } from '../order-view.js';
import { CustomerChoice, type CustomerSearch, useCustomerSearch } from './customer-choice.js';
import { type Field, FieldInput, FormDialog, required } from './form-dialog.js';

const expiryField: Field<'expiresAt'> = {
  name: 'expiresAt',
  label: 'Valid until',
  description: 'To the end of this day. Leave it empty for the shop’s usual period.',
  kind: 'date',
};

const buildGrant = (
  userId: string,
  { amount, currency, expiresAt }: Record<'amount' | 'currency' | 'expiresAt', string>,
): GrantVoucherBody => ({
  userId,
  amount: readAmount(amount, currency).value ?? amount,
  currency,
  ...(expiresAt !== '' && { expiresAt: new Date(`${expiresAt}T23:59:59`).toISOString() }),
});

export const GrantVoucher = ({ order: { userId, currency, customer } }: OrderProps): ReactNode => (
  <FormDialog
    label="Give voucher…"
    isOffered={!isErased(userId)}
    title="Give a voucher"
    fields={[
      { name: 'amount', label: `Value in ${currency}`, kind: 'amount', check: (text) => priceProblem(text, currency) },
      expiryField,
    ]}
    act="Give voucher"
    failed="The voucher was not given"
    action={useGrantVoucher()}
    toBody={(values) => buildGrant(userId, { ...values, currency })}
    done={describeGranted}
  >
    {customer?.name ?? 'The customer'} can use it at once, for one order in {currency}; any rest is lost. It stays valid if this
    order is cancelled or refunded.
  </FormDialog>
);

/** `suggestCustomer` gives the text with which the form opens. */
export const GrantVoucherToAnyone = ({ suggestCustomer }: { readonly suggestCustomer: () => string }): ReactNode => {
  const [typed, setTyped] = useState('');
  const [isConfirmed, setConfirmed] = useState(false);
  const [wantsUnknownId, setWantsUnknownId] = useState(false);
  const text = typed.trim();
  const [settledText] = useDebouncedValue(text, 300);
  // While the admin types, nobody is chosen.
  const search = useCustomerSearch(settledText === text ? text : '');
  const chosen = findMeantCustomer(text, search);
  const isUnknown = search.customers !== undefined && !chosen;
  // The name of a listed customer is rarely meant as an id, and a voucher for such an id would reach nobody.
  const mustChoose = isUnknown && search.customers.length > 0 && !wantsUnknownId;
  const shopCurrency = useQuery(customerOrdersQuery({ limit: '1' })).data?.data[0]?.currency;
  const changeCustomer = (changed: string): void => {
    setTyped(changed);
    setConfirmed(false);
    setWantsUnknownId(false);
  };
  return (
    <FormDialog
      label="Give voucher…"
      button={{ variant: 'filled' }}
      title="Give a voucher"
      fields={[
        {
          name: 'amount',
          label: 'Value',
          kind: 'amount',
          flex: '1 1 100px',
          check: (value, { currency }) => (currency ? priceProblem(value, currency) : required(value)),
        },
        {
          name: 'currency',
          label: 'Currency',
          flex: '2 1 160px',
          suggestion: chosen?.currency ?? shopCurrency ?? '',
          choices: currencyCodes.map((code) => ({ value: code, label: currencyLabel(code) })),
          check: required,
        },
        expiryField,
      ]}
      act="Give voucher"
      failed="The voucher was not given"
      isPossible={() => chosen !== undefined || (isUnknown && isConfirmed)}
      onOpen={() => changeCustomer(suggestCustomer())}
      action={useGrantVoucher()}
      toBody={(values) => buildGrant(chosen?.userId ?? text, values)}
      done={describeGranted}
    >
      <Stack gap="sm">
        The customer can use it at once, for one order in its currency; any rest is lost.
        <FieldInput field={customerField} value={typed} error={undefined} onChange={changeCustomer} />
        {text !== '' && <CustomerChoice search={search} chosenId={chosen?.userId} onChoose={changeCustomer} />}
        {mustChoose && (
          <Text size="sm">
            Choose the customer who gets the voucher.{' '}
            <Anchor component="button" type="button" inherit underline="always" onClick={() => setWantsUnknownId(true)}>
              Use an id that has not ordered yet
            </Anchor>
          </Text>
        )}
        {isUnknown && !mustChoose && (
          <Checkbox
            // It replaces the link, which had the focus.
            autoFocus={wantsUnknownId}
            label={`No customer with the id “${text}” has ordered. Give the voucher to exactly this id anyway.`}
            style={{ overflowWrap: 'anywhere' }}
            checked={isConfirmed}
            onChange={({ currentTarget }) => setConfirmed(currentTarget.checked)}
          />
        )}
      </Stack>
    </FormDialog>
  );
};

const customerField: Field<'userId'> = { name: 'userId', label: 'Customer id, name or email', flex: 'none', isRequired: true };

/** An id, or an email that only one customer has, needs no click. A name does, because the search also finds similar names. */
const findMeantCustomer = (text: string, { customers = [], hasMore }: CustomerSearch): OrderResponse | undefined => {
  const withEmail = customers.filter(({ customer }) => customer?.email?.toLowerCase() === text.toLowerCase());
  return customers.find(({ userId }) => userId === text) ?? (withEmail.length === 1 && !hasMore ? withEmail[0] : undefined);
};

const describeGranted = ({ code, expiresAt }: Pick<VoucherResponse, 'code' | 'expiresAt'>): string =>
  `The voucher ${code} can be used until ${dateOnly(expiresAt)}.`;

export const RevokeVoucher = ({ voucher }: { readonly voucher: VoucherResponse }): ReactNode => {
  const { code, amount, currency, status } = voucher;
  return (
    <FormDialog
      label="Revoke…"
      isOffered={status === 'issued'}
      title="Revoke this voucher?"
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
