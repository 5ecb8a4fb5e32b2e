import { Group } from '@mantine/core';
import type { ShippingAddress } from '@ordermill/contracts';
import type { ReactNode } from 'react';
import { useChangeAddress, useChangeBillingAddress } from '../../api/fulfilment.js';
import { listCountries } from '../../format/countries.js';
import { isErased, orderName } from '../../format/words.js';
import type { OrderProps } from '../order-view.js';
import { type Field, FormDialog, required, useAsOpened } from './form-dialog.js';

const fieldsByName: { readonly [Name in keyof Required<ShippingAddress>]: Field<Name> } = {
  name: { name: 'name', label: 'Name', check: required },
  company: { name: 'company', label: 'Company' },
  line1: { name: 'line1', label: 'Street and number', check: required },
  line2: { name: 'line2', label: 'Second line' },
  postalCode: { name: 'postalCode', label: 'Postal code', kind: 'short' },
  city: { name: 'city', label: 'City', kind: 'short', check: required },
  region: { name: 'region', label: 'Region', kind: 'short' },
  country: { name: 'country', label: 'Country', flex: '1 1 200px', choices: listCountries(), check: required },
  phone: { name: 'phone', label: 'Phone', flex: '1 1 200px' },
};

export const addressFields: readonly Field<keyof ShippingAddress>[] = Object.values(fieldsByName);

export const ChangeAddress = ({ order: current }: OrderProps): ReactNode => {
  const [order, onOpen] = useAsOpened(current);
  const address: Partial<ShippingAddress> = order.shippingAddress ?? { name: order.customer?.name ?? '' };
  return (
    <FormDialog
      label={current.shippingAddress ? 'Correct address…' : 'Add address…'}
      button={{ size: 'compact-sm' }}
      title={`Address of ${orderName(order)}`}
      size="lg"
      fields={addressFields.map((field) => ({ ...field, value: address[field.name] }))}
      act="Save address"
      failed="The address was not changed"
      onOpen={onOpen}
      action={useChangeAddress(order)}
      toBody={(values) => values}
      done={() => 'The address is saved.'}
    >
      If you have printed the slip or a label already, print it again. The old slip will no longer scan.
    </FormDialog>
  );
};

export const ChangeBillingAddress = ({ order: current }: OrderProps): ReactNode => {
  const [order, onOpen] = useAsOpened(current);
  const action = useChangeBillingAddress(order);
  const address: Partial<ShippingAddress> = order.billingAddress ?? { name: order.customer?.name ?? '' };
  return (
    <Group gap="xs">
      <FormDialog
        label={current.billingAddress ? 'Correct…' : 'Add billing address…'}
        isOffered={!isErased(current.userId)}
        button={{ size: 'compact-sm' }}
        title={`Billing address of ${orderName(order)}`}
        size="lg"
        fields={addressFields.map((field) => ({
          ...field,
          name: `billingAddress.${field.name}` as const,
          value: address[field.name],
        }))}
        act="Save address"
        failed="The billing address was not changed"
        onOpen={onOpen}
        action={action}
        toBody={(values) => ({
          billingAddress: Object.fromEntries(addressFields.map(({ name }) => [name, values[`billingAddress.${name}`]])),
        })}
        done={() => 'The billing address is saved.'}
      >
        {aboutInvoices}
      </FormDialog>
      <FormDialog
        label="Remove…"
        isOffered={Boolean(current.billingAddress)}
        button={{ size: 'compact-sm' }}
        title={`Remove the billing address of ${orderName(order)}?`}
        act="Remove address"
        isHarmful
        failed="The billing address was not removed"
        onOpen={onOpen}
        action={action}
        toBody={() => ({ billingAddress: null })}
        done={() => 'The billing address is removed.'}
      >
        {aboutInvoices}
      </FormDialog>
    </Group>
  );
};

const aboutInvoices = 'This changes only this order. If you have issued an invoice already, correct the invoice too.';
