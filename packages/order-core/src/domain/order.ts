import type {
  CancellationResponse,
  EventOf,
  LineQuantity,
  OrderDetails,
  OrderItem,
  OrderStatus,
  PaymentMode,
  ReturnResponse,
  Shipment,
} from '@ordermill/contracts';
import { isPseudonym } from '@ordermill/contracts/internal';
import { DomainError } from '@ordermill/kernel';

export type OrderEvent = EventOf<
  | 'order.created'
  | 'order.discounted'
  | 'order.confirmed'
  | 'order.held'
  | 'order.released'
  | 'order.address-changed'
  | 'order.customer-changed'
  | 'order.sent'
  | 'order.found-unpaid'
  | 'order.shipment-changed'
  | 'order.delivered'
  | 'order.cancelled'
  | 'order.items-cancelled'
  | 'order.parcel-sent'
  | 'order.parcel-tracking-changed'
  | 'order.parcel-delivered'
  | 'order.return-opened'
  | 'order.return-received'
  | 'order.return-cancelled'
>;

export interface Order extends Readonly<OrderDetails>, Milestones {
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
  // A hold that is no dispute is stored under a reserved id, as in `{ admin: 'open', 'approval:fraud': 'closed' }`. See `stored-holds.ts`.
  /** These three fields store holds of every kind. Use `onHold`, `holdReason` and `pendingApprovals` of `ReadOrders.describe` instead. */
  readonly disputes?: Readonly<Record<string, 'open' | 'closed'>>;
  readonly disputeVersions?: Readonly<Record<string, number>>;
  readonly lostDisputes?: readonly string[];
  /** Absent for an order that was sent as a whole. `parcelsOf` covers both cases. */
  readonly parcels?: readonly Parcel[];
  readonly cancellations?: readonly Cancellation[];
  readonly returns?: readonly Return[];
  /**
   * The price that remains of the order, stored only if it is less than the charge minus all refunds. For example, if a mug of 30.00 is cancelled
   * from an unpaid order of 100.00, nothing is refunded, but only 70.00 remain. Like `disputeVersions`, it serves decisions and is not in the view.
   */
  readonly kept?: string;
  readonly createdAt: string;
  readonly updatedAt: string;
  readonly version: number;
}

/** When things happened to an order. Each is absent until then. */
export interface Milestones {
  readonly sentAt?: string;
  readonly deliveredAt?: string;
  /** The version of the newest change of the address. */
  readonly addressVersion?: number;
  /** The version of the newest parcel or cancellation of items. */
  readonly itemsVersion?: number;
}

/** What keeps the pieces that have not left from being sent. */
export type Hold =
  | { readonly kind: 'admin' }
  | { readonly kind: 'approval'; readonly approver: string }
  /** The payment was withdrawn. `paymentVersion` is the version of the payment when it was last withdrawn or paid. */
  | { readonly kind: 'payment'; readonly paymentVersion?: number | undefined }
  | {
      readonly kind: 'dispute';
      readonly disputeId: string;
      /** The version of the payment at the newest known change of the dispute. */
      readonly paymentVersion?: number | undefined;
      /** The hold of a lost dispute stays open until an admin releases the order. */
      readonly isLost?: boolean;
    };

/** An order remembers the holds that have ended, because the opening of a dispute may arrive after its end. */
export type HoldState = Hold & { readonly isOpen: boolean };

export type Lines = readonly LineQuantity[];

export interface Parcel {
  readonly number: number;
  readonly lines: Lines;
  readonly shipment: Shipment | null;
  readonly sentAt: string;
  readonly deliveredAt: string | null;
  /** The tracking data that corrections have replaced. Each has the key `shipment`, by which an erasure finds it. */
  readonly formerTracking?: readonly { readonly shipment: Shipment | null }[];
}

export type Cancellation = Readonly<CancellationResponse>;

export type Return = Readonly<ReturnResponse>;

/** Undefined until the order is placed. */
export type OrderState = Order | undefined;

/** Must be pure, because it runs again after a conflict with another change of the order. */
export type Decision = (order: OrderState) => readonly OrderEvent[];

/** Who gives a command, and when. */
export interface Origin {
  readonly at: string;
  readonly actor: string;
}

/** The data that every event of an order begins with. */
export type Basics = Pick<Order, 'userId' | 'amount' | 'currency'>;

export const basicsOf = ({ userId, amount, currency }: Basics): Basics => ({ userId, amount, currency });

export const orderNotFound = (): DomainError => new DomainError('not-found', 'order_not_found', 'There is no such order.');

/** Call it before an order gets personal data. */
export const expectNotErased = ({ userId }: Order): void => {
  if (isPseudonym(userId))
    throw new DomainError(
      'conflict',
      'order_erased',
      'The customer was erased. The order takes no name, email, tracking data, address, note or reason for a return.',
    );
};

/** Throws `version_mismatch` if versions are given and the order has another. */
export const expectVersion = (order: OrderState, ifVersions: readonly number[] | undefined): void => {
  if (order && ifVersions?.includes(order.version) === false)
    throw new DomainError(
      'precondition-failed',
      'version_mismatch',
      `The order has changed: it is at version ${order.version}, which is not in If-Match.`,
    );
};
