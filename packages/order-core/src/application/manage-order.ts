import type { OrderNote } from '@ordermill/contracts';
import { backOfficeOperations, parcelOperations } from '@ordermill/contracts/internal';
import type { Clock } from '@ordermill/kernel';
import { givenAddress } from '../domain/address.js';
import type { CustomerCorrection } from '../domain/customer.js';
import { decide, type OrderChange } from '../domain/decide.js';
import { expectNotErased, expectVersion, type Lines, type Order } from '../domain/order.js';
import { awaitsSending, unsentItemsOf } from '../domain/pieces.js';
import { givenDetails } from '../domain/placement.js';
import { type MoneyState, moneyStateOf } from '../domain/refunds.js';
import { checkArguments } from './constructor-arguments.js';
import type { Notes, PaymentSummaries } from './ports/history.js';
import type { OrderToShip, PolicyCaller } from './ports/order-policy.js';
import { type OrderRepository, readOrder } from './ports/repositories.js';
import {
  type AddressInput,
  type NumberedRequest,
  type OptionalText,
  type OrderRequest,
  parseNumberedRequest,
  parseRequest,
} from './requests.js';

interface WithNote {
  /** Only admins see it, in the history. Each call adds it, even a repeat that changes nothing else. */
  readonly note?: OptionalText;
}

interface WithRefund {
  /** By default the customer gets back what they paid for the pieces. It may be 0. More than is left of the payment rejects with `refund_exceeds_captured`. */
  readonly refund?: string | number | null | undefined;
}

export interface ChangeAddressInput extends OrderRequest, AddressInput {}

export interface ChangeCustomerInput extends OrderRequest, Omit<CustomerCorrection, 'billingAddress'> {
  readonly billingAddress?: AddressInput | null | undefined;
}

export interface HoldOrderInput extends OrderRequest, WithNote {}

export interface ReleaseOrderInput extends OrderRequest, WithNote {
  /** True also skips the pending approvals. */
  readonly approvals?: boolean | undefined;
}

export interface CancelItemsInput extends OrderRequest, WithNote, WithRefund {
  readonly lines: Lines;
}

export interface OpenReturnInput extends OrderRequest {
  readonly lines: Lines;
  /** It is published, and the customer can read it. */
  readonly reason?: OptionalText;
}

export interface ReceiveReturnInput extends NumberedRequest, WithNote, WithRefund {
  /** By default all pieces of the return. */
  readonly lines?: Lines | undefined;
}

export interface CancelReturnInput extends NumberedRequest, WithNote {}

export interface AddNoteInput extends Omit<OrderRequest, 'ifVersions'> {
  readonly text: string;
}

/**
 * What a merchant does with an order: correct its address or customer, hold and release it, cancel items, take returns, and write notes.
 * Each method validates its input as its route does, and rejects with a DomainError.
 *
 * @example
 * await shop.get(orderModule, ManageOrder).hold({ orderId, requestedBy: 'support', note: 'Check the address.' });
 */
export class ManageOrder {
  constructor(
    private readonly orders: OrderRepository,
    private readonly notes: Notes,
    private readonly clock: Clock,
    private readonly payments: PaymentSummaries,
    private readonly policy: PolicyCaller,
  ) {
    checkArguments('ManageOrder', {
      OrderRepository: orders,
      Notes: notes,
      Clock: clock,
      PaymentSummaries: payments,
      GuardedOrderPolicy: policy,
    });
  }

  async changeAddress(input: ChangeAddressInput): Promise<Order> {
    const { request, body } = parseRequest(backOfficeOperations.changeOrderAddress, input);
    const shippingAddress = givenAddress(body);
    const order = await readOrder(this.orders, request.orderId);
    // If nothing is left to send, the policy is not asked, so that the caller gets `order_not_changeable`.
    if (awaitsSending(order)) await this.policy.askAboutAddress(shippingAddress, toOrderToShip({ ...order, shippingAddress }));
    return this.change(request, { type: 'change-address', shippingAddress });
  }

  /** Corrects the email, the name or the billing address in this order. The id of the customer stays. */
  async changeCustomer(input: ChangeCustomerInput): Promise<Order> {
    const { request, body } = parseRequest(backOfficeOperations.changeOrderCustomer, input);
    return this.change(request, { type: 'change-customer', ...body });
  }

  /** Your code and the admins share one hold, so either can release it. */
  async hold(input: HoldOrderInput): Promise<Order> {
    const { request, body } = parseRequest(backOfficeOperations.holdOrder, input);
    return this.change(request, { type: 'hold-by-admin' }, body.note);
  }

  /** Ends the hold of any admin, or of a lost dispute. */
  async release(input: ReleaseOrderInput): Promise<Order> {
    const { request, body } = parseRequest(backOfficeOperations.releaseOrder, input);
    return this.change(request, { type: 'release-by-admin', approvals: body.approvals }, body.note);
  }

  /** A repeat cancels and refunds further pieces, unless you give `ifVersions`. */
  async cancelItems(input: CancelItemsInput): Promise<Order> {
    const { request, body } = parseRequest(parcelOperations.cancelOrderItems, input);
    const { lines, refund, note } = body;
    const money = await this.moneyOf(request.orderId);
    return this.change(request, { type: 'cancel-items', lines, refund, ...money }, note);
  }

  /** The new return is the last in `returns`. A repeat opens another return, unless you give `ifVersions`. */
  async openReturn(input: OpenReturnInput): Promise<Order> {
    const { request, body } = parseRequest(parcelOperations.openReturn, input);
    const { lines, reason = null } = body;
    return this.change(request, { type: 'open-return', lines, reason: reason === '' ? null : reason });
  }

  /** Closes the return and refunds it. A repeat rejects with `return_closed`. */
  async receiveReturn(input: ReceiveReturnInput): Promise<Order> {
    const { request, number, body } = parseNumberedRequest(parcelOperations.receiveReturn, input);
    const { lines, refund, note } = body;
    const money = await this.moneyOf(request.orderId);
    return this.change(request, { type: 'receive-return', number, lines, refund, ...money }, note);
  }

  async cancelReturn(input: CancelReturnInput): Promise<Order> {
    const { request, number, body } = parseNumberedRequest(parcelOperations.cancelReturn, input);
    return this.change(request, { type: 'cancel-return', number }, body.note);
  }

  async addNote(input: AddNoteInput): Promise<OrderNote> {
    const { request, body } = parseRequest(backOfficeOperations.addOrderNote, input);
    const { orderId, requestedBy: author } = request;
    const note = { orderId, text: body.text, author, createdAt: this.clock.now().toISOString() };
    await this.notes.add(note, async () => expectNotErased(await readOrder(this.orders, orderId)));
    return note;
  }

  private async moneyOf(orderId: string): Promise<MoneyState> {
    const order = await readOrder(this.orders, orderId);
    return moneyStateOf(order, (await this.payments.of([order])).get(orderId));
  }

  /** Stores the change together with its note, if it has one. */
  private change(request: OrderRequest, change: OrderChange, text?: OptionalText): Promise<Order> {
    const { orderId, requestedBy: actor, ifVersions } = request;
    const at = this.clock.now().toISOString();
    const work = (): Promise<Order> =>
      this.orders.change(orderId, (order) => {
        if (order && text) expectNotErased(order);
        const events = decide({ actor, at, ...change }, order);
        if (events.length > 0) expectVersion(order, ifVersions);
        return events;
      });
    return text ? this.notes.add({ orderId, text, author: actor, createdAt: at }, work) : work();
  }
}

const toOrderToShip = (order: Order): OrderToShip => {
  const { id, userId, amount, currency, description, paymentMode, voucherCode } = order;
  const items = unsentItemsOf(order);
  return { id, userId, amount, currency, description, paymentMode, voucherCode, items, ...givenDetails(order) };
};
