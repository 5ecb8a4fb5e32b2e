import { Alert, Anchor, Box, Button, Group, Skeleton, Stack, Text } from '@mantine/core';
import { useDebouncedValue } from '@mantine/hooks';
import type { OrderResponse } from '@ordermill/contracts';
import { useQuery } from '@tanstack/react-query';
import { type KeyboardEvent, type ReactNode, type SyntheticEvent, useEffect, useRef, useState } from 'react';
import { Link, useNavigate, useSearchParams } from 'react-router';
import { orderQuery, usePlaceOrder } from '../../api/orders.js';
import { ApiProblem, isUnknown } from '../../api/request.js';
import { shopOrdersQuery } from '../../api/shop.js';
import { NoAnswer } from '../../components/dialog.js';
import { Icon, RemoveButton } from '../../components/icons.js';
import { useLeaveQuestion } from '../../components/leave-question.js';
import { Failure } from '../../components/message.js';
import { PageHeader, Panel } from '../../components/page.js';
import { toast } from '../../components/toasts.js';
import { Money } from '../../components/values.js';
import { currencyCodes, currencyLabel } from '../../format/currencies.js';
import { isZero } from '../../format/money.js';
import { orderName } from '../../format/words.js';
import { SelectField } from '../ops/parts.js';
import { addressFields } from './change-address.js';
import { type Field, FieldInput, RequiredLegend } from './form-dialog.js';
import { MetadataFields } from './metadata-fields.js';
import {
  adoptCustomer,
  buildDraft,
  changeEmail,
  checkEntry,
  emptyAddress,
  emptyEntry,
  emptyItem,
  entryTotal,
  isEmptyAddress,
  type ItemEntry,
  type ItemKind,
  itemKinds,
  type OrderEntry,
  prefillReplacement,
} from './order-entry.js';
import { ReplacementLinks } from './send-again.js';
import { customerName } from './words.js';

/** The form in which an admin enters an order for a customer. With `?replaces=`, it starts as a free replacement of that order. */
export const EnterOrderPage = (): ReactNode => {
  const [parameters] = useSearchParams();
  const replaces = parameters.get('replaces');
  const parcel = Number(parameters.get('parcel')) || undefined;
  return replaces ? <Replacement key={`${replaces} ${parcel}`} id={replaces} parcel={parcel} /> : <NewOrder />;
};

/** Starts with the currency of the shop's latest order. */
const NewOrder = (): ReactNode => {
  const latest = useQuery({ ...shopOrdersQuery({ limit: '1' }), refetchInterval: false, retry: false });
  return (
    <>
      <PageHeader title="Enter an order" above={<Back to="/shop/orders">Orders</Back>} />
      {latest.isFetched ? <OrderForm start={emptyEntry(latest.data?.data[0]?.currency ?? 'EUR')} /> : <Skeleton height={420} />}
    </>
  );
};

const Replacement = ({ id, parcel }: { readonly id: string; readonly parcel: number | undefined }): ReactNode => {
  const { data: order, error, refetch } = useQuery(orderQuery(id));
  if (!order)
    return error ? <Failure what="The order" error={error} onRetry={() => void refetch()} /> : <Skeleton height={420} />;
  return (
    <>
      <PageHeader
        title={`Send ${parcel ? `parcel ${parcel} of ` : ''}${orderName(order)} again`}
        above={<Back to={`/shop/orders/${order.id}`}>{orderName(order)}</Back>}
        below="This places a new, free order. Check the address, and remove the pieces that the customer has."
      />
      <ReplacementLinks order={order} />
      <OrderForm start={prefillReplacement(order, parcel)} />
    </>
  );
};

const Back = ({ to, children }: { readonly to: string; readonly children: string }): ReactNode => (
  <Anchor component={Link} to={to} size="sm" c="dimmed">
    ← Back to {children}
  </Anchor>
);

interface PartProps {
  readonly entry: OrderEntry;
  readonly change: (change: Partial<OrderEntry>) => void;
  /** The error to show at the field with this path in the request. */
  readonly errorAt: (path: string, label: string) => string | undefined;
}

const OrderForm = ({ start }: { readonly start: OrderEntry }): ReactNode => {
  const [first] = useState(start);
  const [entry, setEntry] = useState(first);
  const [attempts, setAttempts] = useState(0);
  const placing = usePlaceOrder();
  const navigate = useNavigate();
  const form = useRef<HTMLFormElement>(null);
  const problems = attempts > 0 ? checkEntry(entry) : {};
  const refused = placing.error instanceof ApiProblem ? placing.error.fields : {};

  useLeaveQuestion(() => entry !== first && !isUnknown(placing.error) && 'Leave, and discard this order?');
  useEffect(() => {
    if (attempts > 0 || placing.error) form.current?.querySelector<HTMLElement>('[aria-invalid=true]')?.focus();
  }, [attempts, placing.error]);

  const placed = (order: OrderResponse): void => {
    toast(`Order ${orderName(order)} is placed for ${customerName(order)}.`);
    void navigate(`/shop/orders/${order.id}`, { replace: true });
    window.scrollTo(0, 0);
  };
  const place = (): void => {
    const newCustomerId = `storefront:entered-${crypto.getRandomValues(new BigUint64Array(1)).join('')}`;
    placing.mutate(buildDraft(entry, newCustomerId), { onSuccess: placed });
  };
  const submit = (event: SyntheticEvent): void => {
    event.preventDefault();
    setAttempts(attempts + 1);
    const isValid = Object.keys(checkEntry(entry)).length === 0;
    if (isValid && !placing.isPending) place();
  };
  const part: PartProps = {
    entry,
    change: (change) => setEntry({ ...entry, ...change }),
    errorAt: (path, label) => problems[path] ?? (refused[path] && `${label} ${refused[path]}`),
  };
  if (isUnknown(placing.error)) return <NoAnswer action={placing} onRetry={place} />;
  return (
    <form ref={form} onSubmit={submit} noValidate>
      <Stack onKeyDown={ignoreEnterInFields}>
        <Group align="flex-start">
          <Stack flex="1 1 340px" miw={0}>
            <CustomerFields {...part} />
            {entry.replaces === undefined && <DetailFields {...part} />}
          </Stack>
          <Stack flex="1 1 340px" miw={0}>
            <AddressFields {...part} />
            <BillingFields {...part} />
          </Stack>
        </Group>
        <ItemFields {...part} />
        <RequiredLegend />
        {placing.error && (
          <Alert color="red" role="alert" title="The order was not placed">
            {placing.error.message}
          </Alert>
        )}
        <Group justify="space-between" align="flex-end">
          <Total entry={entry} />
          <Button type="submit" loading={placing.isPending}>
            Place order
          </Button>
        </Group>
      </Stack>
    </form>
  );
};

/** A scanner ends an SKU with Enter, and on a phone people press it to close the keyboard. Neither should place the order. */
const ignoreEnterInFields = (event: KeyboardEvent): void => {
  if (event.key === 'Enter' && event.target instanceof HTMLInputElement) event.preventDefault();
};

interface FieldsProps<Name extends string> extends Pick<PartProps, 'errorAt'> {
  /** What precedes the names of the fields in the request, such as `customer.`. */
  readonly prefix: string;
  readonly fields: readonly Field<Name>[];
  readonly values: Readonly<Record<Name, string>>;
  readonly onChange: (name: Name, text: string) => void;
}

const Fields = <Name extends string>({ prefix, fields, values, errorAt, onChange }: FieldsProps<Name>): ReactNode =>
  fields.map((field) => (
    <FieldInput
      key={field.name}
      field={field}
      value={values[field.name]}
      error={errorAt(prefix + field.name, field.label)}
      onChange={(text) => onChange(field.name, text)}
    />
  ));

const customerFields = (isNew: boolean): readonly Field<keyof OrderEntry['customer']>[] => [
  { name: 'email', label: 'Email' },
  { name: 'name', label: 'Name', isRequired: isNew },
  { name: 'id', label: 'Customer id', description: 'As on their earlier orders. Leave it empty for a new customer.' },
];

const CustomerFields = ({ entry, change, errorAt }: PartProps): ReactNode => {
  const { customer, shippingAddress } = entry;
  const earlier = useEarlierOrder(customer.email);
  return (
    <Panel title="Customer">
      <Group gap="sm" align="flex-start">
        <Fields
          prefix="customer."
          fields={customerFields(customer.id.trim() === '')}
          values={customer}
          errorAt={errorAt}
          onChange={(name, text) =>
            change(name === 'email' ? changeEmail(entry, text) : { customer: { ...customer, [name]: text } })
          }
        />
      </Group>
      {earlier && earlier.userId !== customer.id.trim() && (
        <Group role="status" gap="xs" mt="sm">
          <Text size="sm">{customerName(earlier)} has ordered with this email.</Text>
          <Button variant="light" size="compact-sm" onClick={() => change(adoptCustomer(entry, earlier))}>
            {isEmptyAddress(shippingAddress) ? 'Use their id and address' : 'Use their id'}
          </Button>
        </Group>
      )}
    </Panel>
  );
};

/** The latest order with this email. Vouchers and erasure go by the customer's id, so one person should not get a second id. */
const useEarlierOrder = (typed: string): OrderResponse | undefined => {
  const [email] = useDebouncedValue(typed.trim().toLowerCase(), 300);
  const { data } = useQuery({ ...shopOrdersQuery({ search: email }), enabled: email.includes('@'), refetchInterval: false });
  return data?.data.find(({ customer }) => customer?.email?.toLowerCase() === typed.trim().toLowerCase());
};

const AddressFields = (part: PartProps): ReactNode => (
  <Panel title="Address">
    <Text size="sm" c="dimmed" mb="xs">
      Leave the whole address empty if nothing is to be sent.
    </Text>
    <AddressInputs {...part} path="shippingAddress" nameLabel="Recipient" />
  </Panel>
);

const BillingFields = (part: PartProps): ReactNode => {
  const isShown = part.entry.billingAddress !== null;
  const toggle = (
    <Button variant="default" size="compact-sm" onClick={() => part.change({ billingAddress: isShown ? null : emptyAddress })}>
      {isShown ? 'Remove billing address' : 'Add billing address'}
    </Button>
  );
  return (
    <Panel title="Billing" aside={toggle}>
      {isShown ? (
        <AddressInputs {...part} path="billingAddress" nameLabel="Bill to" />
      ) : (
        <Text size="sm" c="dimmed">
          No separate billing address.
        </Text>
      )}
    </Panel>
  );
};

interface AddressInputsProps extends PartProps {
  readonly path: 'shippingAddress' | 'billingAddress';
  readonly nameLabel: string;
}

const AddressInputs = ({ entry, change, errorAt, path, nameLabel }: AddressInputsProps): ReactNode => {
  const address = entry[path] ?? emptyAddress;
  const nameField = { name: 'name', label: nameLabel, description: 'Leave it empty if this is the customer.' } as const;
  return (
    <Group gap="sm" align="flex-start">
      <Fields
        prefix={`${path}.`}
        fields={addressFields.map((field) => (field.name === 'name' ? nameField : field))}
        values={address}
        errorAt={errorAt}
        onChange={(name, text) => change({ [path]: { ...address, [name]: text } })}
      />
    </Group>
  );
};

const detailFields: readonly Field<'reference' | 'description'>[] = [
  { name: 'reference', label: 'Reference', description: 'Your own order number.' },
  { name: 'description', label: 'Description', description: 'Printed on the slip.' },
];

const DetailFields = ({ entry, change, errorAt }: PartProps): ReactNode => (
  <Panel title="Details">
    <Group gap="sm" align="flex-start">
      <Fields
        prefix=""
        fields={detailFields}
        values={entry}
        errorAt={errorAt}
        onChange={(name, text) => change({ [name]: text })}
      />
      <SelectField
        label="Currency"
        flex="1 1 130px"
        data={currencyCodes.map((code) => ({ value: code, label: currencyLabel(code) }))}
        value={entry.currency}
        onChange={(value) => change({ currency: value })}
      />
      <SelectField
        label="Payment"
        flex="1 1 200px"
        data={[
          { value: 'manual', label: 'Wait for the money' },
          { value: 'auto', label: 'Apply the payment policy' },
        ]}
        value={entry.paymentMode}
        onChange={(value) => change({ paymentMode: value as OrderEntry['paymentMode'] })}
      />
    </Group>
  </Panel>
);

const lineBelow = { borderBottom: '1px solid var(--mantine-color-default-border)' };

const kindChoices = Object.entries(itemKinds).map(([value, label]) => ({ value, label }));

const ItemFields = ({ entry: { items, currency }, change, errorAt }: PartProps): ReactNode => {
  const changeItem = (key: number, changed: Partial<ItemEntry>): void =>
    change({ items: items.map((item) => (item.key === key ? { ...item, ...changed } : item)) });
  const fields: readonly Field<'name' | 'sku' | 'price' | 'quantity'>[] = [
    { name: 'name', label: 'Item', flex: '4 1 240px', isRequired: true },
    { name: 'sku', label: 'SKU', flex: '1 1 100px' },
    { name: 'price', label: `Price in ${currency}`, kind: 'amount', flex: '1 1 100px', isRequired: true },
    { name: 'quantity', label: 'Quantity', kind: 'amount', flex: '1 1 80px', isRequired: true },
  ];
  const problem = errorAt('items', 'The items');
  return (
    <Panel title="Items">
      <Stack>
        {items.map((item, index) => (
          <Group
            key={item.key}
            role="group"
            aria-label={`Line ${index + 1}`}
            align="flex-start"
            gap="xs"
            pb="md"
            style={lineBelow}
          >
            <Fields
              prefix={`items.${index}.`}
              fields={fields}
              values={item}
              errorAt={errorAt}
              onChange={(name, text) => changeItem(item.key, { [name]: text })}
            />
            <SelectField
              label="Kind"
              flex="1 1 130px"
              data={kindChoices}
              value={item.kind}
              onChange={(value) => changeItem(item.key, { kind: value as ItemKind })}
            />
            <RemoveButton
              aria-label={`Remove line ${index + 1}`}
              disabled={items.length === 1}
              onClick={() => change({ items: items.filter((other) => other !== item) })}
            />
            <MetadataFields
              rows={item.metadata}
              errorAt={(path, label) => errorAt(`items.${index}.${path}`, label)}
              onChange={(metadata) => changeItem(item.key, { metadata })}
            />
          </Group>
        ))}
        {problem && (
          <Text role="alert" size="sm" c="var(--mantine-color-error)">
            {problem}
          </Text>
        )}
        <div>
          <Button
            variant="light"
            size="compact-sm"
            leftSection={<Icon name="plus" size={15} />}
            onClick={() => change({ items: [...items, emptyItem((items.at(-1)?.key ?? 0) + 1)] })}
          >
            Add line
          </Button>
        </div>
      </Stack>
    </Panel>
  );
};

const Total = ({ entry }: { readonly entry: OrderEntry }): ReactNode => {
  const total = entryTotal(entry);
  const isPriced = entry.items.every(({ price }) => price.trim() !== '');
  return (
    <Box component="output" aria-label="Total" flex="1 1 200px">
      <Text size="xl" fw={700}>
        Total {total === null ? 'too large' : <Money amount={total} currency={entry.currency} />}
      </Text>
      <Text size="sm" c="dimmed">
        {total !== null && isZero(total) && isPriced ? 'There is nothing to pay.' : aboutPayment[entry.paymentMode]}
      </Text>
    </Box>
  );
};

const aboutPayment = {
  manual: 'Record the transfer when it arrives. An order that is not paid in time, by default within a day, is cancelled.',
  auto: 'PAYMENT_POLICY decides, as for other orders. With a credit limit, the order is confirmed on credit or declined.',
} as const;
