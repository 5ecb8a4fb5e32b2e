import type {
  EventType,
  OrderResponse,
  OrderStatus,
  PaymentResponse,
  VoucherResponse,
  VoucherStatus,
} from '@ordermill/contracts';

export type Tone = 'neutral' | 'waiting' | 'active' | 'good' | 'bad';

export interface Badge {
  readonly text: string;
  readonly tone: Tone;
}

export const orderStatuses: Readonly<Record<OrderStatus, Badge>> = {
  created: { text: 'Awaiting payment', tone: 'waiting' },
  confirmed: { text: 'Confirmed', tone: 'active' },
  sent: { text: 'Sent', tone: 'active' },
  delivered: { text: 'Delivered', tone: 'good' },
  cancelled: { text: 'Cancelled', tone: 'bad' },
};

export const isPartlySent = ({ fulfilment }: Pick<OrderResponse, 'fulfilment'>): boolean => fulfilment === 'partial';

export const partlySent: Badge = { text: 'Partly sent', tone: 'waiting' };

type Holds = Pick<OrderResponse, 'holdReason' | 'heldUntilPaid' | 'pendingApprovals'>;

/** Whether the order is on hold only because it waits for approvals, which is normal for a new order. */
export const awaitsOnlyApprovals = ({ holdReason, heldUntilPaid, pendingApprovals = [] }: Holds): boolean =>
  !holdReason && !heldUntilPaid && pendingApprovals.length > 0;

type SlowPayment = Pick<PaymentResponse, 'processingSince' | 'instructionsUrl'>;

/** Whether the money of a slow payment is on its way. While it has instructions, such as a payment slip, the customer has yet to act. */
export const isUnderWay = (payment: SlowPayment | undefined): boolean =>
  Boolean(payment?.processingSince) && !payment?.instructionsUrl;

export const orderBadge = (
  order: Holds & Pick<OrderResponse, 'status' | 'onHold' | 'fulfilment'>,
  payment?: SlowPayment,
): Badge => {
  if (awaitsOnlyApprovals(order)) return { text: 'Being checked', tone: 'waiting' };
  if (order.onHold) return { text: 'On hold', tone: 'bad' };
  if (order.status === 'created' && isUnderWay(payment)) return { text: 'Payment processing', tone: 'active' };
  return isPartlySent(order) ? partlySent : orderStatuses[order.status];
};

export const voucherStatuses: Readonly<Record<VoucherStatus, Badge>> = {
  issued: { text: 'Ready', tone: 'good' },
  redeemed: { text: 'Used', tone: 'neutral' },
  expired: { text: 'Expired', tone: 'neutral' },
  revoked: { text: 'Revoked', tone: 'bad' },
};

/** Whether this is the pseudonym that an erasure has put in place of a customer's id. A test keeps it equal to `isPseudonym`. */
export const isErased = (userId: string): boolean => /^erased-[\da-f-]{36}$/.test(userId);

export const voucherBadge = ({ status, locked, userId = '' }: Pick<VoucherResponse, 'status' | 'locked' | 'userId'>): Badge => {
  if (status !== 'issued') return voucherStatuses[status];
  if (isErased(userId)) return { text: 'Unusable', tone: 'neutral' };
  return locked ? { text: 'Not yet usable', tone: 'waiting' } : voucherStatuses.issued;
};

/** The choices of a filter. `all` is the choice without a filter. */
export const choicesOf = (all: string, badges: Readonly<Record<string, Badge>>) => [
  { value: '', label: all },
  ...Object.entries(badges).map(([value, { text }]) => ({ value, label: text })),
];

/** `card_declined` → `Card declined`. */
export const sentence = (code: string): string => {
  const words = code.replaceAll(/[_-]+/g, ' ').trim();
  return words.charAt(0).toUpperCase() + words.slice(1);
};

const reasons: Readonly<Record<string, string>> = {
  payment_declined: 'The payment was declined.',
  payment_expired: 'It was not paid in time.',
  payment_refunded: 'A full refund or a chargeback has ended it.',
  cancelled_by_user: 'You cancelled it.',
  cancelled_by_admin: 'An administrator cancelled it.',
  voucher_rejected: 'The voucher could not be used.',
  rejected: 'The shop could not accept it.',
};

/** `isOwn`: the reader placed the order. */
export const cancelReason = (code: string, isOwn: boolean): string =>
  !isOwn && code === 'cancelled_by_user' ? 'The customer cancelled it.' : (reasons[code] ?? `${sentence(code)}.`);

/** The short number of an order: `#CBF837C7`. A test keeps it equal to `orderNumberOf`. */
export const orderName = ({ id }: Pick<OrderResponse, 'id'>): string => `#${id.slice(-8).toUpperCase()}`;

export const orderTitle = (order: Pick<OrderResponse, 'id' | 'description' | 'items'>): string =>
  order.description.trim() || itemNames(order.items) || `Order ${orderName(order)}`;

const itemsInTitle = 5;

const itemNames = (items: OrderResponse['items']): string => {
  const names = items.slice(0, itemsInTitle).map(({ name }) => name);
  return names.join(', ') + (items.length > itemsInTitle ? ` and ${items.length - itemsInTitle} more` : '');
};

const roleNames = { admin: 'Administrator', warehouse: 'Warehouse' } as const;

export const roleName = (role: keyof typeof roleNames | null): string => (role === null ? 'Customer' : roleNames[role]);

/** Why an order cannot be cancelled, or null when it can. */
export const notCancellable = (
  { status, fulfilment }: Pick<OrderResponse, 'status' | 'fulfilment'>,
  mayCancelSent = true,
): string | null => {
  if (fulfilment === 'partial')
    return `A part of this order has left. ${mayCancelSent ? 'Cancel the items that are left instead.' : 'Ask the shop to cancel the rest.'}`;
  if (status === 'sent' && !mayCancelSent) return 'This order is on its way. Ask the shop to cancel it.';
  if (status === 'delivered') return 'A delivered order cannot be cancelled.';
  return status === 'cancelled' ? 'This order is already cancelled.' : null;
};

export const eventTitles: Readonly<Record<EventType, string>> = {
  'order.created': 'Order placed',
  'order.discounted': 'Discount applied',
  'order.confirmed': 'Order confirmed',
  'order.held': 'Order on hold',
  'order.released': 'Hold ended',
  'order.address-changed': 'Address changed',
  'order.customer-changed': 'Customer details corrected',
  'order.sent': 'Order sent',
  'order.shipment-changed': 'Tracking updated',
  'order.found-unpaid': 'Goods have left unpaid',
  'order.delivered': 'Order delivered',
  'order.cancelled': 'Order cancelled',
  'order.items-cancelled': 'Items cancelled',
  'order.parcel-sent': 'Parcel sent',
  'order.parcel-tracking-changed': 'Parcel tracking updated',
  'order.parcel-delivered': 'Parcel delivered',
  'order.return-opened': 'Return opened',
  'order.return-received': 'Return received',
  'order.return-cancelled': 'Return cancelled',
  'payment.requested': 'Payment requested',
  'payment.confirmed': 'Payment received',
  'payment.confirmation-withdrawn': 'Payment withdrawn',
  'payment.reconfirmed': 'Payment settled',
  'payment.processing-failed': 'Payment failed',
  'payment.declined': 'Payment declined',
  'payment.refunded': 'Payment refunded',
  'payment.refund-failed': 'Refund failed',
  'payment.reversed': 'Full refund started',
  'payment.disputed': 'Payment disputed',
  'payment.dispute-closed': 'Dispute closed',
  'payment.voided': 'Payment closed',
  'voucher.issued': 'Voucher earned',
  'voucher.redeemed': 'Voucher redeemed',
  'voucher.rejected': 'Voucher rejected',
  'voucher.released': 'Voucher returned',
  'voucher.revoked': 'Voucher revoked',
  'voucher.expired': 'Voucher expired',
};

export const isUuid = (text: string): boolean => /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/.test(text);
