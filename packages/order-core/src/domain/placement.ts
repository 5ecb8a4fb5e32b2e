import type { EventOf, OrderDetails } from '@ordermill/contracts';
import { DomainError, formatMoney, parseMoney, subtractMoney } from '@ordermill/kernel';
import { givenAddress } from './address.js';
import { holdForApprovals } from './approvals.js';
import { isOnHold } from './holds.js';
import { basicsOf, type Order, type OrderEvent, type OrderState, type Origin } from './order.js';
import { hasUnsentGoods } from './pieces.js';

// An order from its placement until it is paid.

export type Placement = Pick<
  Order,
  'userId' | 'amount' | 'currency' | 'description' | 'items' | 'paymentMode' | 'voucherCode' | 'discount' | keyof OrderDetails
>;

export type Paid = Pick<Order, 'amount' | 'currency'>;

export interface NewOrder {
  readonly placement: Placement;
  /** The services that must approve the order before it is sent. */
  readonly approvers: readonly string[];
}

/** Creates the order, and holds it for its approvals. Placing an order again changes nothing. */
export const place = (
  { at: time, actor, placement: { items, ...placement }, approvers }: Origin & NewOrder,
  order: OrderState,
): readonly OrderEvent[] => {
  if (order) return [];
  const placed: EventOf<'order.created'> = { type: 'order.created', time, actor, data: { ...placement, items: [...items] } };
  return [placed, ...holdForApprovals(placed, approvers)];
};

export interface Discount {
  readonly voucherCode: string;
  /** The value of the voucher, but at most the amount of the order. */
  readonly discount: string;
}

export const applyDiscount = (command: Origin & Discount, order: Order): readonly OrderEvent[] =>
  awaitsVoucher(order, command.voucherCode) ? [discounted(command, order)] : [];

export const confirm = ({ at: time, actor, paid }: Origin & { readonly paid: Paid }, order: Order): readonly OrderEvent[] => {
  expectPaid(paid, order);
  if (order.status !== 'created') return [];
  const sendable = hasUnsentGoods(order) && !isOnHold(order);
  return [{ type: 'order.confirmed', time, actor, data: { ...basicsOf(order), sendable } }];
};

/** The payment of an order with a voucher waits until the voucher service has accepted the voucher. */
const awaitsVoucher = ({ status, voucherCode, discount, currency }: Order, code: string): boolean =>
  status === 'created' && voucherCode?.toUpperCase() === code.toUpperCase() && parseMoney(discount, currency).minor === 0;

const discounted = (
  { at: time, actor, voucherCode, discount }: Origin & Discount,
  { userId, amount, currency, description, paymentMode, customer }: Order,
): OrderEvent => ({
  type: 'order.discounted',
  time,
  actor,
  data: { userId, amount, currency, description, paymentMode, voucherCode, discount, ...(customer && { customer }) },
});

/** The payment must be exactly the amount less the discount. */
const expectPaid = (paid: Paid, { amount, discount, currency }: Order): void => {
  const due = subtractMoney(parseMoney(amount, currency), parseMoney(discount, currency));
  if (paid.currency === currency && parseMoney(paid.amount, currency).minor === due.minor) return;
  const message = `${paid.amount} ${paid.currency} was paid, but the order costs ${formatMoney(due)} ${currency}`;
  throw new DomainError('unprocessable', 'payment_mismatch', message);
};

export const created = ({ data, time }: EventOf<'order.created'>, id: string): Order => ({
  id,
  userId: data.userId,
  amount: data.amount,
  currency: data.currency,
  description: data.description,
  items: data.items,
  status: 'created',
  cancelReason: null,
  paymentMode: data.paymentMode,
  voucherCode: data.voucherCode,
  discount: data.discount,
  createdAt: time,
  updatedAt: time,
  version: 1,
  ...givenDetails(data),
});

/** Leaves out the details that have no value. */
export const givenDetails = ({ customer, shippingAddress, billingAddress, reference, metadata }: OrderDetails): OrderDetails => ({
  ...(customer && { customer }),
  ...(shippingAddress && { shippingAddress: givenAddress(shippingAddress) }),
  ...(billingAddress && { billingAddress: givenAddress(billingAddress) }),
  ...(reference && { reference }),
  ...(metadata && { metadata }),
});
