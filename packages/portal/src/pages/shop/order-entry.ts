// What an admin types to enter an order for a customer, and the request that it becomes.
import type { OrderResponse } from '@ordermill/contracts';
import type { OrderDraft } from '../../api/orders.js';
import { oneLine } from '../../format/address.js';
import { isZero } from '../../format/money.js';
import { readAmount, readQuantity, totalOf, type Typed } from '../../format/typed-numbers.js';
import { replacementLink } from './replacements.js';
import { signedSum } from './sums.js';

export const itemKinds = {
  goods: 'Goods',
  shipping: 'Postage',
  fee: 'Fee',
  discount: 'Discount',
  shippingDiscount: 'Postage discount',
} as const;

export type ItemKind = keyof typeof itemKinds;

export interface ItemEntry {
  readonly key: number;
  readonly name: string;
  readonly sku: string;
  readonly kind: ItemKind;
  readonly price: string;
  readonly quantity: string;
}

export const emptyAddress = {
  name: '',
  company: '',
  line1: '',
  line2: '',
  postalCode: '',
  city: '',
  region: '',
  country: '',
  phone: '',
};

export type AddressEntry = Readonly<typeof emptyAddress>;

export interface OrderEntry {
  /** Without an id, this is a new customer. */
  readonly customer: Readonly<Record<'id' | 'name' | 'email', string>>;
  readonly shippingAddress: AddressEntry;
  readonly items: readonly ItemEntry[];
  readonly currency: string;
  readonly reference: string;
  readonly description: string;
  readonly paymentMode: OrderDraft['paymentMode'];
  /** The id of the order that this order replaces. */
  readonly replaces?: string;
}

export const emptyItem = (key: number): ItemEntry => ({ key, name: '', sku: '', kind: 'goods', price: '', quantity: '1' });

export const emptyEntry = (currency: string): OrderEntry => ({
  customer: { id: '', name: '', email: '' },
  shippingAddress: emptyAddress,
  items: [emptyItem(0)],
  currency,
  reference: '',
  description: '',
  paymentMode: 'manual',
});

/** The customer and the address of an earlier order. */
export const copyRecipient = (order: OrderResponse): Pick<OrderEntry, 'customer' | 'shippingAddress'> => {
  const { userId, customer, shippingAddress } = order;
  const address = { ...emptyAddress };
  for (const name of Object.keys(address) as (keyof AddressEntry)[]) address[name] = oneLine(shippingAddress?.[name]);
  return {
    customer: { id: userId, name: oneLine(customer?.name) || address.name, email: customer?.email ?? '' },
    shippingAddress: address,
  };
};

/** A free order with the pieces of one parcel, or without `parcelNumber` with all pieces that have left. */
export const prefillReplacement = (order: OrderResponse, parcelNumber?: number): OrderEntry => {
  const parcels = (order.parcels ?? []).filter(({ number }) => parcelNumber === undefined || number === parcelNumber);
  const quantities = new Map<number, number>();
  for (const { line, quantity } of parcels.flatMap(({ lines }) => lines))
    quantities.set(line, (quantities.get(line) ?? 0) + quantity);
  const items = order.items.flatMap(({ name, sku }, line) =>
    quantities.has(line)
      ? [{ ...emptyItem(line), name: oneLine(name), sku: sku ?? '', price: '0', quantity: String(quantities.get(line)) }]
      : [],
  );
  // An order that has only an amount names its goods in the description.
  const described = { ...emptyItem(0), name: oneLine(order.description), price: '0' };
  return {
    ...emptyEntry(order.currency),
    ...copyRecipient(order),
    items: items.length > 0 ? items : [described],
    replaces: order.id,
  };
};

const isDiscountKind = (kind: ItemKind): boolean => kind === 'discount' || kind === 'shippingDiscount';

/** A minus before the number, or between a currency symbol and the number. The dash in `12,–` stands for no cents. */
const minusSign = /^(\D*?)[\p{Dash}−]/u;

/** Reads a price without its sign. The kind makes a line a discount, so a minus is optional there and refused elsewhere. */
export const readPrice = ({ kind, price }: Pick<ItemEntry, 'kind' | 'price'>, currency: string): Typed<string> => {
  const amount = readAmount(price.replace(minusSign, '$1'), currency);
  if (amount.problem !== undefined) return amount;
  if (isDiscountKind(kind)) return isZero(amount.value) ? { problem: 'Enter an amount above zero' } : amount;
  return minusSign.test(price) ? { problem: 'For a negative price, choose the kind Discount' } : amount;
};

/** The total of the lines that are valid so far. Null if it is too large to be exact. */
export const entryTotal = ({ items, currency }: OrderEntry): string | null => {
  const sumLines = (ofDiscounts: boolean): string | null => {
    const lines = items
      .filter(({ kind }) => isDiscountKind(kind) === ofDiscounts)
      .map((item) => ({ price: readPrice(item, currency).value ?? '', quantity: readQuantity(item.quantity).value ?? 0 }));
    return totalOf(lines, currency);
  };
  const charges = sumLines(false);
  const discounts = sumLines(true);
  return charges === null || discounts === null ? null : signedSum([charges, `-${discounts}`], currency);
};

const isBlank = (text: string): boolean => text.trim() === '';

const hasAddress = ({ shippingAddress }: OrderEntry): boolean => !Object.values(shippingAddress).every(isBlank);

/** The errors to show, by the paths that the server uses too. The server checks lengths and the email. */
export const checkEntry = (entry: OrderEntry): Readonly<Record<string, string>> => {
  const { customer, shippingAddress, items, currency } = entry;
  const problems: Record<string, string> = {};
  const requireText = (path: string, text: string): void => {
    if (isBlank(text)) problems[path] = 'Fill this in';
  };
  if (isBlank(customer.id)) requireText('customer.name', customer.name);
  if (hasAddress(entry)) {
    requireText('shippingAddress.name', shippingAddress.name + customer.name);
    for (const name of ['line1', 'city', 'country'] as const) requireText(`shippingAddress.${name}`, shippingAddress[name]);
  }
  for (const [index, item] of items.entries()) {
    requireText(`items.${index}.name`, item.name);
    const price = readPrice(item, currency);
    if (price.problem !== undefined) problems[`items.${index}.price`] = price.problem;
    const quantity = readQuantity(item.quantity);
    if (quantity.problem !== undefined) problems[`items.${index}.quantity`] = quantity.problem;
  }
  if (entryTotal(entry)?.startsWith('-')) problems['items'] = 'The discounts are larger than the rest of the order';
  return problems;
};

const kindsInRequest = {
  goods: 'goods',
  shipping: 'shipping',
  fee: 'fee',
  discount: null,
  shippingDiscount: 'shipping',
} as const;

/** The request for an entry that has passed `checkEntry`. */
export const buildDraft = (entry: OrderEntry, newCustomerId: string): OrderDraft => {
  const { customer, shippingAddress, items, currency, reference, description, paymentMode, replaces } = entry;
  const recipient = isBlank(shippingAddress.name) ? customer.name : shippingAddress.name;
  return {
    customer: { ...customer, id: customer.id.trim() || newCustomerId },
    shippingAddress: hasAddress(entry) ? { ...shippingAddress, name: recipient } : null,
    items: items.map((item) => ({
      name: item.name,
      sku: item.sku,
      kind: kindsInRequest[item.kind],
      price: (isDiscountKind(item.kind) ? '-' : '') + (readPrice(item, currency).value ?? item.price),
      quantity: readQuantity(item.quantity).value ?? 0,
    })),
    currency,
    description: description.trim(),
    paymentMode,
    ...(replaces === undefined ? { reference: reference.trim() || null } : replacementLink(replaces)),
  };
};
