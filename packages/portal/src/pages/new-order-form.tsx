import '@mantine/core/styles/Fieldset.css';
import '@mantine/core/styles/Radio.css';
import '@mantine/core/styles/ScrollArea.css';
import {
  Alert,
  Autocomplete,
  Box,
  Button,
  Fieldset,
  Group,
  Radio,
  Select,
  Stack,
  Text,
  Textarea,
  TextInput,
} from '@mantine/core';
import { type FormErrors, useForm, type UseFormReturnType } from '@mantine/form';
import type { OrderResponse } from '@ordermill/contracts';
import { useQuery } from '@tanstack/react-query';
import type { RefObject } from 'react';
import { type OrderDraft, redeemableQuery, type usePlaceOrder } from '../api/orders.js';
import { useOrderPolicy, usePaymentPolicy } from '../api/policies.js';
import { ApiProblem, isUnknown } from '../api/request.js';
import { useSession } from '../api/session.js';
import { DialogFooter, NoAnswer, useFirstFocus } from '../components/dialog.js';
import { Icon, RemoveButton } from '../components/icons.js';
import { SegmentedControl } from '../components/segmented-control.js';
import { Money } from '../components/values.js';
import { currencyCodes, currencyLabel, matchingCurrencies, readCurrency } from '../format/currencies.js';
import { dateOnly } from '../format/dates.js';
import { isZero, lessVoucher, showMoney } from '../format/money.js';
import { priceProblem, readAmount, readQuantity, totalOf } from '../format/typed-numbers.js';

interface ItemValues {
  readonly key: string;
  readonly name: string;
  readonly sku: string;
  readonly price: string;
  readonly quantity: string;
}

export interface OrderFormValues {
  readonly kind: 'amount' | 'items';
  readonly amount: string;
  readonly items: ItemValues[];
  readonly typedCurrency: string;
  /** The last currency that `typedCurrency` has named. */
  readonly currency: string;
  readonly description: string;
  readonly voucherCode: string | null;
  readonly paymentMode: 'auto' | 'manual';
}

interface NewOrderFormProps {
  /** Stays the same while the dialog is closed, so that the dialog still knows of a lost answer when it opens again. */
  readonly placing: ReturnType<typeof usePlaceOrder>;
  /** The input, kept while the dialog is closed. */
  readonly input: RefObject<OrderFormValues | undefined>;
  readonly onPlaced: (order: OrderResponse) => void;
  readonly onCancel: () => void;
}

/** Waits for the order policy, which decides the first field. Orders can be placed without the payment service, so its policy may come later. */
export const NewOrderForm = (props: NewOrderFormProps) => {
  const orderPolicy = useOrderPolicy();
  const paymentPolicy = usePaymentPolicy();
  if (orderPolicy.isFirstLoad) return <p role="status">Loading…</p>;
  return <OrderForm {...props} orderPolicy={orderPolicy} paymentPolicy={paymentPolicy} />;
};

interface OrderFormProps extends NewOrderFormProps {
  readonly orderPolicy: ReturnType<typeof useOrderPolicy>;
  readonly paymentPolicy: string | undefined;
}

const OrderForm = ({ placing, input, onPlaced, onCancel, orderPolicy, paymentPolicy }: OrderFormProps) => {
  const { mutate: place, isPending, error } = placing;
  const { mode } = useSession();
  const first = useFirstFocus();
  const form = useForm<OrderFormValues>({
    initialValues: input.current ?? emptyOrder(orderPolicy.isCustom ? 'items' : 'amount', mode === 'static' ? 'auto' : 'manual'),
    onValuesChange: (values) => {
      input.current = values;
    },
    validate: problemsIn,
  });
  const submit = (values: OrderFormValues): void =>
    place(draftOf(values), {
      onSuccess: onPlaced,
      onError: (problem) => problem instanceof ApiProblem && form.setErrors(problem.fields),
    });
  const showFirstError = (errors: FormErrors): void => {
    placing.reset(); // an earlier error of the server
    form.getInputNode(Object.keys(errors)[0] ?? '')?.focus();
  };

  if (isUnknown(error)) return <NoAnswer action={placing} onRetry={() => submit(form.values)} />;
  return (
    <form noValidate onSubmit={form.onSubmit(submit, showFirstError)}>
      <Stack>
        {orderPolicy.description && (
          <Alert role="note" color="gray" style={{ whiteSpace: 'pre-line' }}>
            {orderPolicy.description}
          </Alert>
        )}
        <SegmentedControl
          aria-label="How to price the order"
          fullWidth
          data={[
            { value: 'amount', label: 'One amount' },
            { value: 'items', label: 'Line items' },
          ]}
          value={form.values.kind}
          onChange={(value) => form.setFieldValue('kind', value)}
        />
        <AmountFields form={form} first={first} />
        {form.values.kind === 'items' && <ItemFields form={form} first={first} />}
        <Textarea
          label="Description"
          placeholder="What is it for?"
          autosize
          minRows={2}
          maxRows={5}
          {...form.getInputProps('description')}
        />
        <VoucherField form={form} />
        {/* With the policy `card`, orders of both payment modes wait for the customer. */}
        {paymentPolicy === 'card' ? (
          <Text size="sm">You pay in the next step.</Text>
        ) : (
          <PaymentField form={form} policy={paymentPolicy} />
        )}
        <DialogFooter>
          {error && (
            <Alert w="100%" color="red" title="The order was not placed" role="alert">
              {error.message}
            </Alert>
          )}
          <Total values={form.values} />
          <Group gap="sm">
            <Button variant="default" disabled={isPending} onClick={onCancel}>
              Cancel
            </Button>
            <Button type="submit" loading={isPending}>
              Place order
            </Button>
          </Group>
        </DialogFooter>
      </Stack>
    </form>
  );
};

let lastItem = 0;

const emptyItem = (): ItemValues => ({ key: `item-${++lastItem}`, name: '', sku: '', price: '', quantity: '1' });

const emptyOrder = (kind: OrderFormValues['kind'], paymentMode: OrderFormValues['paymentMode']): OrderFormValues => ({
  kind,
  amount: '',
  items: [emptyItem()],
  typedCurrency: currencyLabel('EUR'),
  currency: 'EUR',
  description: '',
  voucherCode: null,
  paymentMode,
});

const lengthProblem = (text: string, most: number): string | null =>
  Array.from(text.trim()).length > most ? `Use at most ${most} characters` : null;

/** Errors by field path. The server uses the same paths. */
const problemsIn = ({ kind, amount, items, typedCurrency, currency, description }: OrderFormValues): Record<string, string> => {
  const prices: [path: string, problem: string | null][] =
    kind === 'amount'
      ? [['amount', priceProblem(amount, currency)]]
      : items.flatMap(({ name, sku, price, quantity }, index) => [
          [`items.${index}.name`, name.trim() === '' ? 'Enter a name' : lengthProblem(name, 200)],
          [`items.${index}.sku`, lengthProblem(sku, 200)],
          [`items.${index}.price`, readAmount(price, currency).problem ?? null],
          [`items.${index}.quantity`, readQuantity(quantity).problem ?? null],
        ]);
  const all = [
    ...prices,
    ['typedCurrency', readCurrency(typedCurrency) ? null : 'Choose a currency from the list'],
    ['description', lengthProblem(description, 500)],
  ];
  return Object.fromEntries(all.filter((entry): entry is [string, string] => entry[1] !== null));
};

const draftOf = ({ kind, amount, items, description, currency, voucherCode, paymentMode }: OrderFormValues): OrderDraft => ({
  ...(kind === 'amount'
    ? { amount: readAmount(amount, currency).value }
    : {
        items: items.map(({ name, sku, price, quantity }) => ({
          name: name.trim(),
          ...(sku.trim() !== '' && { sku: sku.trim() }),
          price: readAmount(price, currency).value ?? price,
          quantity: readQuantity(quantity).value ?? 0,
        })),
      }),
  description: description.trim(),
  currency,
  voucherCode,
  paymentMode,
});

interface FieldProps {
  readonly form: UseFormReturnType<OrderFormValues>;
}

interface PriceFieldProps extends FieldProps {
  /** For the field that gets the focus when the form opens. */
  readonly first: RefObject<HTMLInputElement | null>;
}

const AmountFields = ({ form, first }: PriceFieldProps) => (
  <Group align="flex-start" grow wrap="nowrap">
    {form.values.kind === 'amount' && (
      <TextInput
        label="Amount"
        placeholder="0.00"
        inputMode="decimal"
        autoComplete="off"
        required
        data-autofocus
        ref={first}
        {...form.getInputProps('amount')}
      />
    )}
    <CurrencyField form={form} />
  </Group>
);

/** Text that names no currency stays, and is an error. A Select would put the old currency back without a word. */
const CurrencyField = ({ form }: FieldProps) => {
  const { typedCurrency, currency } = form.values;
  const label = currencyLabel(currency);
  const change = (typed: string): void => {
    const named = readCurrency(typed) ?? currency;
    form.setValues({ typedCurrency: typed, currency: named, ...(named !== currency && { voucherCode: null }) });
  };
  return (
    <Autocomplete
      label="Currency"
      required
      data={(typedCurrency === label ? currencyCodes : matchingCurrencies(typedCurrency)).map(currencyLabel)}
      filter={({ options }) => options}
      maxDropdownHeight={240}
      {...form.getInputProps('typedCurrency')}
      onChange={change}
      onFocus={({ currentTarget }) => currentTarget.select()}
      onBlur={() => readCurrency(typedCurrency) && form.setFieldValue('typedCurrency', label)}
      // While the user types, Enter chooses the first match. It never places the order.
      selectFirstOptionOnChange={typedCurrency !== label}
      onKeyDown={(event) => event.key === 'Enter' && event.preventDefault()}
    />
  );
};

const ItemFields = ({ form, first }: PriceFieldProps) => {
  const { items } = form.values;
  return (
    <Fieldset legend="Items" variant="unstyled" styles={{ legend: { fontWeight: 600 } }}>
      {items.map(({ key }, index) => (
        <Group key={key} role="group" aria-label={`Item ${index + 1}`} align="flex-start" gap="xs" mb="sm">
          <TextInput
            label="Name"
            flex="3 1 180px"
            required
            data-autofocus={index === 0 || undefined}
            ref={index === 0 ? first : undefined}
            {...form.getInputProps(`items.${index}.name`)}
          />
          <TextInput label="SKU" flex="1 1 100px" autoComplete="off" {...form.getInputProps(`items.${index}.sku`)} />
          <TextInput
            label="Price"
            flex="1 1 90px"
            placeholder="0.00"
            inputMode="decimal"
            required
            {...form.getInputProps(`items.${index}.price`)}
          />
          <TextInput
            label="Quantity"
            flex="1 1 90px"
            inputMode="numeric"
            required
            {...form.getInputProps(`items.${index}.quantity`)}
          />
          <RemoveButton
            aria-label={`Remove item ${index + 1}`}
            disabled={items.length === 1}
            onClick={() => form.removeListItem('items', index)}
          />
        </Group>
      ))}
      <Button
        variant="light"
        size="compact-sm"
        leftSection={<Icon name="plus" size={15} />}
        disabled={items.length >= 1_000}
        onClick={() => form.insertListItem('items', emptyItem())}
      >
        Add item
      </Button>
    </Fieldset>
  );
};

/** Offers the vouchers that this order can redeem. */
const VoucherField = ({ form }: FieldProps) => {
  // No event tells the page when a voucher can be used.
  const { data, isPending, error } = useQuery({ ...redeemableQuery, refetchInterval: 5_000 });
  const { currency, voucherCode } = form.values;
  const usable = (data?.data ?? []).filter(
    (voucher) => !voucher.locked && voucher.currency === currency && Date.parse(voucher.expiresAt) > Date.now(),
  );
  const placeholder = (): string => {
    if (isPending) return 'Loading your vouchers…';
    if (error) return 'Your vouchers could not be loaded';
    return usable.length > 0 ? 'None' : `You have no voucher in ${currency}`;
  };
  const options = usable.map(({ code, amount, expiresAt }) => ({
    value: code,
    label: `${showMoney(amount, currency)} off · ${code} · until ${dateOnly(expiresAt)}`,
  }));
  // It was used or has expired since it was chosen.
  if (data && voucherCode !== null && !usable.some(({ code }) => code === voucherCode))
    options.push({ value: voucherCode, label: `${voucherCode} · can no longer be used` });
  return (
    <Select
      label="Voucher"
      placeholder={placeholder()}
      data={options}
      disabled={options.length === 0}
      clearable
      clearButtonProps={{ 'aria-label': 'Use no voucher' }}
      {...form.getInputProps('voucherCode')}
    />
  );
};

/** What "Pay automatically" does, by the name of the payment policy. */
const policyHints: ReadonlyMap<string, string> = new Map([
  ['description', 'In development, “test…” as the description is paid, “xxx…” is declined, and others are decided at random'],
  ['parity', 'In development, an even total without cents is paid, and others are declined'],
  ['random', 'In development, orders are paid or declined at random'],
  ['always', 'The order is confirmed at once'],
  ['credit-limit', 'On credit, if the order is within your credit limit'],
]);

const PaymentField = ({ form, policy = '' }: FieldProps & { readonly policy: string | undefined }) => (
  <Radio.Group label="Payment" {...form.getInputProps('paymentMode')}>
    <Group mt={6} align="flex-start">
      <Radio
        flex="1 1 220px"
        value="auto"
        label="Pay automatically"
        description={policyHints.get(policy) ?? 'At once, if the shop allows it'}
      />
      <Radio flex="1 1 220px" value="manual" label="Pay in the next step" description="The order waits for your payment" />
    </Group>
  </Radio.Group>
);

/** The exact total of the current input, less the voucher. */
const Total = ({ values }: { readonly values: OrderFormValues }) => {
  const { kind, amount, items, currency, voucherCode } = values;
  const voucher = useQuery(redeemableQuery).data?.data.find(({ code }) => code === voucherCode);
  const lines = kind === 'amount' ? [{ price: amount, quantity: '1' }] : items;
  const sum = totalOf(
    lines.map(({ price, quantity }) => ({ price, quantity: readQuantity(quantity).value ?? 0 })),
    currency,
  );
  const total = sum !== null && voucher ? lessVoucher(sum, voucher.amount, currency) : sum;
  const lost = sum !== null && !isZero(sum) && voucher ? lessVoucher(voucher.amount, sum, currency) : '0';
  return (
    <Box component="output" aria-label="Total">
      <Text size="sm" c="dimmed">
        {voucher ? `Total with ${showMoney(voucher.amount, currency)} voucher` : 'Total'}
      </Text>
      <Text size="xl" fw={700}>
        {total === null ? 'Too large' : <Money amount={total} currency={currency} />}
      </Text>
      {!isZero(lost) && <Text size="sm">The other {showMoney(lost, currency)} of the voucher will be lost.</Text>}
    </Box>
  );
};
