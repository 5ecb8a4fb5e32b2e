import type { ShippingAddress } from '@ordermill/contracts';
import type { ReactNode } from 'react';
import { useChangeAddress } from '../../api/fulfilment.js';
import { listCountries } from '../../format/countries.js';
import { orderName } from '../../format/words.js';
import type { OrderProps } from '../order-view.js';
import { type Field, FormDialog, required, useAsOpened } from './form-dialog.js';

export const addressFields: readonly Field<keyof ShippingAddress>[] = [
  { name: 'name', label: 'Name', check: required },
  { name: 'company', label: 'Company' },
  { name: 'line1', label: 'Street and number', check: required },
  { name: 'line2', label: 'Second line' },
  { name: 'postalCode', label: 'Postal code', kind: 'short' },
  { name: 'city', label: 'City', kind: 'short', check: required },
  { name: 'region', label: 'Region', kind: 'short' },
  { name: 'country', label: 'Country', flex: '1 1 200px', choices: listCountries(), check: required },
  { name: 'phone', label: 'Phone', flex: '1 1 200px' },
];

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
