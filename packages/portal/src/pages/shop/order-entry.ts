// What an admin types to enter an order for a customer, and the request that it becomes.
import type { OrderResponse, ShippingAddress } from '@ordermill/contracts';
import type { OrderDraft } from '../../api/orders.js';
import { oneLine } from '../../format/address.js';
import type { DescribingField, Item } from '../../format/items.js';
import { isZero } from '../../format/money.js';
import { readAmount, readQuantity, totalOf, type Typed } from '../../format/typed-numbers.js';
import { buildMetadata, checkKey, copyMetadata, type MetadataRow } from './metadata-entry.js';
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
  readonly metadata: readonly MetadataRow[];
}

export type AddressEntry = Readonly<Record<keyof ShippingAddress, string>>;

export const emptyAddress: AddressEntry = {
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

export interface OrderEntry {
  /** Without an id, this is a new customer. */
  readonly customer: Readonly<Record<keyof NonNullable<OrderDraft['customer']>, string>>;
  readonly shippingAddress: AddressEntry;
  /** Null while the form does not show its fields. */
  readonly billingAddress: AddressEntry | null;
  readonly items: readonly ItemEntry[];
  readonly currency: string;
  readonly reference: string;
  readonly description: string;
  readonly paymentMode: OrderDraft['paymentMode'];
  /** The id of the order that this order replaces. */
  readonly replaces?: string;
  /** What was copied from an earlier order with the customer's email. */
  readonly copied?: Recipient | undefined;
}

type Recipient = Pick<OrderEntry, 'customer' | 'shippingAddress' | 'billingAddress'>;

export const emptyItem = (key: number): ItemEntry => ({
  key,
  name: '',
  sku: '',
  kind: 'goods',
  price: '',
  quantity: '1',
  metadata: [],
});

export const emptyEntry = (currency: string): OrderEntry => ({
  customer: { id: '', name: '', email: '' },
  shippingAddress: emptyAddress,
  billingAddress: null,
  items: [emptyItem(0)],
  currency,
  reference: '',
  description: '',
  paymentMode: 'manual',
});

/** The customer and the addresses of an earlier order. */
const copyRecipient = (order: OrderResponse): Recipient => {
  const { userId, customer, shippingAddress, billingAddress } = order;
  const name = oneLine(customer?.name ?? shippingAddress?.name ?? billingAddress?.name);
  return {
    customer: { id: userId, name, email: customer?.email ?? '' },
    shippingAddress: shippingAddress ? copyAddress(shippingAddress) : emptyAddress,
    billingAddress: billingAddress ? copyAddress(billingAddress) : null,
  };
};

/** Takes the customer's id from an earlier order, and the name and addresses unless the admin has typed them. */
export const adoptCustomer = (entry: OrderEntry, earlier: OrderResponse): OrderEntry => {
  const copied = copyRecipient(earlier);
  return {
    ...entry,
    copied,
    customer: { ...copied.customer, name: entry.customer.name.trim() || copied.customer.name },
    shippingAddress: isEmptyAddress(entry.shippingAddress) ? copied.shippingAddress : entry.shippingAddress,
    billingAddress: entry.billingAddress ?? copied.billingAddress,
  };
};

/** Another email may be another person's, so what was copied for the previous email goes, unless the admin has edited it. */
export const changeEmail = (entry: OrderEntry, email: string): OrderEntry => {
  const { customer, shippingAddress, billingAddress, copied } = entry;
  const keepIfTyped = (field: 'id' | 'name'): string => (customer[field] === copied?.customer[field] ? '' : customer[field]);
  return {
    ...entry,
    copied: undefined,
    customer: { id: keepIfTyped('id'), name: keepIfTyped('name'), email },
    shippingAddress: shippingAddress === copied?.shippingAddress ? emptyAddress : shippingAddress,
    billingAddress: billingAddress === copied?.billingAddress ? null : billingAddress,
  };
};

const copyAddress = (address: ShippingAddress): AddressEntry => {
  const copy = { ...emptyAddress };
  for (const name of Object.keys(copy) as (keyof AddressEntry)[]) copy[name] = oneLine(address[name]);
  return copy;
};

const copyItem = ({ name, sku, metadata }: Item): Pick<ItemEntry, DescribingField> => ({
  name: oneLine(name),
  sku: sku ?? '',
  metadata: copyMetadata(metadata),
});

/** A free order with the pieces of one parcel, or without `parcelNumber` with all pieces that have left. */
export const prefillReplacement = (order: OrderResponse, parcelNumber?: number): OrderEntry => {
  const parcels = (order.parcels ?? []).filter(({ number }) => parcelNumber === undefined || number === parcelNumber);
  const quantities = new Map<number, number>();
  for (const { line, quantity } of parcels.flatMap(({ lines }) => lines))
    quantities.set(line, (quantities.get(line) ?? 0) + quantity);
  const items = order.items.flatMap((item, line) =>
    quantities.has(line) ? [{ ...emptyItem(line), ...copyItem(item), price: '0', quantity: String(quantities.get(line)) }] : [],
  );
  // An order that has only an amount names its goods in the description.
  const described = { ...emptyItem(0), name: oneLine(order.description), price: '0' };
  // Each field is listed, so that a new field must be copied or left out on purpose. The order's own metadata is left out, because
  // storefronts keep their ids there, and would mistake the replacement for the original.
  return {
    ...copyRecipient(order),
    items: items.length > 0 ? items : [described],
    currency: order.currency,
    reference: '',
    description: '',
    paymentMode: 'manual',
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

export const isEmptyAddress = (address: AddressEntry): boolean => Object.values(address).every(isBlank);

/** An empty address is left out, and an address without a name gets the customer's name. */
const buildAddress = (address: AddressEntry | null, customerName: string): AddressEntry | null => {
  if (!address || isEmptyAddress(address)) return null;
  return isBlank(address.name) ? { ...address, name: customerName } : address;
};

/** The errors to show, by the paths that the server uses too. The server checks lengths and the email. */
export const checkEntry = (entry: OrderEntry): Readonly<Record<string, string>> => {
  const { customer, items, currency } = entry;
  const problems: Record<string, string> = {};
  const requireText = (path: string, text: string): void => {
    if (isBlank(text)) problems[path] = 'Fill this in';
  };
  if (isBlank(customer.id)) requireText('customer.name', customer.name);
  for (const path of ['shippingAddress', 'billingAddress'] as const) {
    const address = buildAddress(entry[path], customer.name);
    if (!address) continue;
    for (const name of ['name', 'line1', 'city', 'country'] as const) requireText(`${path}.${name}`, address[name]);
  }
  for (const [index, item] of items.entries()) {
    requireText(`items.${index}.name`, item.name);
    const price = readPrice(item, currency);
    if (price.problem !== undefined) problems[`items.${index}.price`] = price.problem;
    const quantity = readQuantity(item.quantity);
    if (quantity.problem !== undefined) problems[`items.${index}.quantity`] = quantity.problem;
    for (const [position, row] of item.metadata.entries()) {
      const problem = checkKey(row, item.metadata);
      if (problem !== undefined) problems[`items.${index}.metadataKeys.${position}`] = problem;
    }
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

// These types have no optional fields, so the compiler objects when the API gains a field that the form does not send.
type EnteredOrder = Required<Omit<OrderDraft, 'amount' | 'voucherCode'>>;
type EnteredItem = Required<NonNullable<OrderDraft['items']>[number]>;

/** The request for an entry that has passed `checkEntry`. */
export const buildDraft = (entry: OrderEntry, newCustomerId: string): EnteredOrder => {
  const { customer, shippingAddress, billingAddress, items, currency, reference, description, paymentMode, replaces } = entry;
  return {
    customer: { ...customer, id: customer.id.trim() || newCustomerId },
    shippingAddress: buildAddress(shippingAddress, customer.name),
    billingAddress: buildAddress(billingAddress, customer.name),
    items: items.map((item): EnteredItem => ({
      name: item.name,
      sku: item.sku,
      kind: kindsInRequest[item.kind],
      price: (isDiscountKind(item.kind) ? '-' : '') + (readPrice(item, currency).value ?? item.price),
      quantity: readQuantity(item.quantity).value ?? 0,
      metadata: buildMetadata(item.metadata),
    })),
    currency,
    description: description.trim(),
    paymentMode,
    ...(replaces === undefined ? { reference: reference.trim() || null, metadata: null } : replacementLink(replaces)),
  };
};
