import {
  type EventOf,
  type HoldReason,
  isPseudonym,
  type OrderDetails,
  type OrderItem,
  type OrderStatus,
  orderStatusAfter,
  type PaymentMode,
  type Shipment,
  type ShippingAddress,
  type ShopSettings,
} from '@ordermill/contracts';
import { DomainError, formatMoney, parseMoney, subtractMoney } from '@ordermill/kernel';

export type OrderEvent = EventOf<
  | 'order.created'
  | 'order.discounted'
  | 'order.confirmed'
  | 'order.held'
  | 'order.released'
  | 'order.address-changed'
  | 'order.sent'
  | 'order.shipment-changed'
  | 'order.delivered'
  | 'order.cancelled'
>;

export interface Order extends Readonly<OrderDetails> {
  readonly id: string;
  readonly userId: string;
  readonly amount: string;
  readonly currency: string;
  readonly description: string;
  readonly items: readonly OrderItem[];
  readonly status: OrderStatus;
  readonly cancelReason: string | null;
  readonly paymentMode: PaymentMode;
  readonly voucherCode: string | null;
  readonly discount: string;
  readonly shipment?: Shipment;
  /** Holds before the order was sent, by the id of the dispute or `adminHold`. Closed ones stay, because their opening may arrive later. */
  readonly disputes?: Readonly<Record<string, 'open' | 'closed'>>;
  /** The version of the payment at the newest known change of each dispute. */
  readonly disputeVersions?: Readonly<Record<string, number>>;
  /** A lost dispute stays open in `disputes` until an admin releases the order. */
  readonly lostDisputes?: readonly string[];
  readonly createdAt: string;
  readonly updatedAt: string;
  readonly version: number;
}

/** Undefined until the order is placed. */
export type OrderState = Order | undefined;

type Placement = Pick<
  Order,
  'userId' | 'amount' | 'currency' | 'description' | 'items' | 'paymentMode' | 'voucherCode' | 'discount' | keyof OrderDetails
>;

export type Paid = Pick<Order, 'amount' | 'currency'>;

/** `lose` is for a lost dispute that leaves a part of the money. */
interface DisputeStep {
  readonly type: 'hold' | 'release' | 'lose';
  readonly disputeId: string;
  readonly paymentVersion: number;
}

/** What a merchant changes before the order is sent. */
export type OrderChange =
  | { readonly type: 'change-address'; readonly shippingAddress: ShippingAddress }
  | { readonly type: 'hold-by-admin' | 'release-by-admin' };

/** A step from payment to delivery. */
export type OrderStep =
  | { readonly type: 'discount'; readonly voucherCode: string; readonly discount: string }
  | { readonly type: 'confirm'; readonly paid: Paid }
  | DisputeStep
  | { readonly type: 'send' | 'deliver'; readonly shipment?: Shipment | undefined };

export type OrderCommand = { readonly at: string; readonly actor: string } & (
  | { readonly type: 'place'; readonly placement: Placement }
  | OrderStep
  | OrderChange
  | { readonly type: 'cancel'; readonly reason: string; readonly detail?: string | undefined }
);

export const decide = (command: OrderCommand, order: OrderState): readonly OrderEvent[] => {
  const { at: time, actor } = command;
  if (command.type === 'place') {
    const { items, ...placement } = command.placement;
    return order ? [] : [{ type: 'order.created', time, actor, data: { ...placement, items: [...items] } }];
  }
  if (!order) throw orderNotFound();
  if ('shippingAddress' in command || ('shipment' in command && command.shipment)) expectNotErased(order);
  const { userId, amount, currency, discount, status, voucherCode } = order;
  switch (command.type) {
    case 'discount':
      return awaitsVoucher(order, command.voucherCode) ? [discounted(command, order)] : [];
    case 'confirm':
      expectPaid(command.paid, order);
      return status === 'created' ? [{ type: 'order.confirmed', time, actor, data: { userId, amount, currency } }] : [];
    case 'hold':
    case 'release':
    case 'lose':
      return awaitsSending(order) ? followDispute(command, order) : [];
    case 'hold-by-admin':
      expectChangeable(order);
      return openHolds(order).includes(adminHold)
        ? []
        : [{ type: 'order.held', time, actor, data: { userId, amount, currency, disputeId: adminHold, reason: 'admin' } }];
    case 'release-by-admin':
      return releaseByAdmin(command, order);
    case 'change-address': {
      const { shippingAddress } = command;
      expectChangeable(order);
      const isSame = addressFields.every(
        (field) => (shippingAddress[field] ?? null) === (order.shippingAddress?.[field] ?? null),
      );
      return isSame ? [] : [{ type: 'order.address-changed', time, actor, data: { userId, amount, currency, shippingAddress } }];
    }
    case 'send': {
      if (status !== 'confirmed') return replaceShipment(command, order);
      const data = { userId, amount, currency, discount, ...(command.shipment && { shipment: command.shipment }) };
      return isOnHold(order) ? [] : [{ type: 'order.sent', time, actor, data }];
    }
    case 'deliver': {
      const replaced = replaceShipment(command, order);
      return status === 'sent'
        ? [...replaced, { type: 'order.delivered', time, actor, data: { userId, amount, currency } }]
        : replaced;
    }
    case 'cancel':
      if (status === 'delivered')
        throw new DomainError(
          'conflict',
          'order_not_cancellable',
          'The order has been delivered and can no longer be cancelled.',
        );
      return status === 'cancelled'
        ? []
        : [
            {
              type: 'order.cancelled',
              time,
              actor,
              data: { userId, amount, currency, discount, voucherCode, reason: command.reason, detail: command.detail ?? null },
            },
          ];
  }
};

export const awaitsSending = ({ status }: Pick<Order, 'status'>): boolean => status === 'created' || status === 'confirmed';

export const isOnHold = (order: Pick<Order, 'status' | 'disputes'>): boolean => openHolds(order).length > 0;

/** An admin's hold is stored as a dispute with this id, so that instances of earlier releases obey it. */
const adminHold = 'admin';

const openHolds = (order: Pick<Order, 'status' | 'disputes'>): readonly string[] =>
  awaitsSending(order) ? Object.entries(order.disputes ?? {}).flatMap(([id, state]) => (state === 'open' ? [id] : [])) : [];

/** Of several holds, the one that is hardest to end. */
export const holdReasonOf = (order: Order): HoldReason | null => {
  const holds = openHolds(order);
  const disputes = holds.filter((id) => id !== adminHold);
  if (disputes.some((id) => !order.lostDisputes?.includes(id))) return 'dispute';
  if (disputes.length > 0) return 'dispute_lost';
  return holds.length > 0 ? 'admin' : null;
};

const followDispute = (
  { type, at: time, actor, disputeId, paymentVersion }: OrderCommand & DisputeStep,
  order: Order,
): readonly OrderEvent[] => {
  // A lost dispute stays lost: only an admin ends its hold, and no late event begins it again.
  if (order.lostDisputes?.includes(disputeId)) return [];
  const { userId, amount, currency } = order;
  const data = { userId, amount, currency, disputeId, paymentVersion };
  if (type === 'lose') return [{ type: 'order.held', time, actor, data: { ...data, reason: 'dispute_lost' } }];
  const known = order.disputeVersions?.[disputeId] ?? -1;
  // Events without a sequence all have version 0.
  const closes = type === 'release' && order.disputes?.[disputeId] === 'open';
  if (paymentVersion < known || (paymentVersion === known && !closes)) return [];
  if (type === 'hold') return [{ type: 'order.held', time, actor, data }];
  const staysHeld = openHolds(order).some((id) => id !== disputeId);
  return [{ type: 'order.released', time, actor, data: { ...data, ...(staysHeld && { onHold: true }) } }];
};

const releaseByAdmin = ({ at: time, actor }: OrderCommand, order: Order): readonly OrderEvent[] => {
  // A repeated release may find the order sent.
  if (order.status === 'cancelled') expectChangeable(order);
  if (holdReasonOf(order) === 'dispute')
    throw new DomainError(
      'conflict',
      'payment_disputed',
      'The payment is disputed. Wait for the end of the dispute, or cancel the order.',
    );
  const { userId, amount, currency, disputeVersions } = order;
  return openHolds(order).map((disputeId, index, { length }) => {
    const data = { userId, amount, currency, disputeId, paymentVersion: disputeVersions?.[disputeId] ?? 0 };
    return { type: 'order.released', time, actor, data: { ...data, ...(index < length - 1 && { onHold: true }) } };
  });
};

const expectChangeable = (order: Order): void => {
  if (!awaitsSending(order))
    throw new DomainError('conflict', 'order_not_changeable', `The order is ${order.status} and can no longer be changed.`);
};

/** Call it before an order gets personal data. */
export const expectNotErased = ({ userId }: Order): void => {
  if (isPseudonym(userId))
    throw new DomainError(
      'conflict',
      'order_erased',
      'The customer was erased. The order takes no tracking data, address or note.',
    );
};

const addressFields = ['name', 'company', 'line1', 'line2', 'city', 'region', 'postalCode', 'country', 'phone'] as const;

const shipmentFields = ['carrier', 'trackingNumber', 'trackingUrl'] as const;

const replaceShipment = (
  { at: time, actor, shipment }: OrderCommand & { readonly type: 'send' | 'deliver' },
  { userId, amount, currency, status, shipment: old }: Order,
): readonly OrderEvent[] => {
  const isNew = shipment !== undefined && shipmentFields.some((field) => shipment[field] !== old?.[field]);
  return isNew && (status === 'sent' || status === 'delivered')
    ? [{ type: 'order.shipment-changed', time, actor, data: { userId, amount, currency, shipment } }]
    : [];
};

/** The payment of an order with a voucher waits until the voucher service has accepted the voucher. */
const awaitsVoucher = ({ status, voucherCode, discount, currency }: Order, code: string): boolean =>
  status === 'created' && voucherCode?.toUpperCase() === code.toUpperCase() && parseMoney(discount, currency).minor === 0;

const discounted = (
  { at: time, actor, voucherCode, discount }: OrderCommand & { readonly type: 'discount' },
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

export const orderNotFound = (): DomainError => new DomainError('not-found', 'order_not_found', 'There is no such order.');

export const evolve = (order: OrderState, event: OrderEvent, id: string): OrderState => {
  if (event.type === 'order.created') return created(event, id);
  if (!order) return undefined;
  return { ...order, ...changeBy(event, order), updatedAt: event.time, version: order.version + 1 };
};

const changeBy = (
  { type, data }: Exclude<OrderEvent, { type: 'order.created' }>,
  { disputes, disputeVersions, lostDisputes = [] }: Order,
): Partial<Order> => {
  switch (type) {
    case 'order.discounted':
      return { discount: data.discount };
    case 'order.held':
    case 'order.released':
      return {
        disputes: { ...disputes, [data.disputeId]: type === 'order.held' ? 'open' : 'closed' },
        disputeVersions: { ...disputeVersions, [data.disputeId]: data.paymentVersion ?? 0 },
        ...(type === 'order.held' && data.reason === 'dispute_lost' && { lostDisputes: [...lostDisputes, data.disputeId] }),
      };
    case 'order.address-changed':
      return data.shippingAddress ? { shippingAddress: data.shippingAddress } : {};
    case 'order.sent':
      return { status: orderStatusAfter[type], ...(data.shipment && { shipment: data.shipment }) };
    case 'order.shipment-changed':
      return data.shipment ? { shipment: data.shipment } : {};
    case 'order.cancelled':
      return { status: orderStatusAfter[type], cancelReason: data.reason };
    case 'order.confirmed':
    case 'order.delivered':
      return { status: orderStatusAfter[type] };
  }
};

const created = ({ data, time }: Extract<OrderEvent, { type: 'order.created' }>, id: string): Order => ({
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
export const givenDetails = ({ customer, shippingAddress, reference, metadata }: OrderDetails): OrderDetails => ({
  ...(customer && { customer }),
  ...(shippingAddress && { shippingAddress: givenAddress(shippingAddress) }),
  ...(reference && { reference }),
  ...(metadata && { metadata }),
});

/** Leaves out `company` and `phone` without a value, as earlier releases did. */
export const givenAddress = (address: ShippingAddress): ShippingAddress => {
  if (address.company !== null && address.phone !== null) return address;
  const { company, phone, ...rest } = address;
  return { ...rest, ...(company && { company }), ...(phone && { phone }) };
};

/** Who places orders, and who sends and delivers them. */
export abstract class ShopRules {
  abstract readonly placement: ShopSettings['orderPlacement'];
  abstract readonly fulfilment: ShopSettings['fulfilment'];
}

/** Milliseconds from confirmed to sent, and from sent to delivered. */
export abstract class FulfilmentDelays {
  abstract readonly dispatch: number;
  abstract readonly delivery: number;
}

/** Throws `version_mismatch` if versions are given and the order has another. */
export const expectVersion = (order: OrderState, ifVersions: readonly number[] | undefined): void => {
  if (order && ifVersions?.includes(order.version) === false)
    throw new DomainError(
      'precondition-failed',
      'version_mismatch',
      `The order has changed: it is at version ${order.version}, which is not in If-Match.`,
    );
};
