import type { OrderNote, ShippingAddress } from '@ordermill/contracts';
import type { Clock } from '@ordermill/kernel';
import { decide, expectNotErased, expectVersion, type Lines, type Order, type OrderChange } from '../domain/order.js';
import { givenAddress } from '../domain/placement.js';
import type { Refund } from '../domain/refunds.js';
import type { Notes, OrderRepository, PaymentSummaries } from './ports.js';

export interface ChangeRequest {
  readonly orderId: string;
  readonly actor: string;
  readonly note?: string | null | undefined;
  /** With these, it does not overwrite a change that the caller has not seen. A repeat that changes nothing succeeds at any version. */
  readonly ifVersions?: readonly number[] | undefined;
}

type NamedRefund = Pick<Refund, 'refund'>;

/** What a merchant does with an order: correct its address, hold and release it, cancel items, take returns, and write notes. */
export class ManageOrder {
  constructor(
    private readonly orders: OrderRepository,
    private readonly notes: Notes,
    private readonly clock: Clock,
    private readonly payments: PaymentSummaries,
  ) {}

  changeAddress(orderId: string, actor: string, address: ShippingAddress, ifVersions?: readonly number[]): Promise<Order> {
    return this.change({ orderId, actor, ifVersions }, { type: 'change-address', shippingAddress: givenAddress(address) });
  }

  hold(orderId: string, actor: string, note?: string | null): Promise<Order> {
    return this.change({ orderId, actor, note }, { type: 'hold-by-admin' });
  }

  release(orderId: string, actor: string, note?: string | null): Promise<Order> {
    return this.change({ orderId, actor, note }, { type: 'release-by-admin' });
  }

  async cancelItems(request: ChangeRequest, { lines, refund }: NamedRefund & { readonly lines: Lines }): Promise<Order> {
    return this.change(request, { type: 'cancel-items', lines, refund, ...(await this.moneyOf(request.orderId)) });
  }

  openReturn(request: ChangeRequest, lines: Lines, reason?: string | null): Promise<Order> {
    return this.change(request, { type: 'open-return', lines, reason: reason === '' ? null : (reason ?? null) });
  }

  async receiveReturn(
    request: ChangeRequest,
    number: number,
    { lines, refund }: NamedRefund & { readonly lines?: Lines | undefined },
  ): Promise<Order> {
    return this.change(request, { type: 'receive-return', number, lines, refund, ...(await this.moneyOf(request.orderId)) });
  }

  cancelReturn(request: ChangeRequest, number: number): Promise<Order> {
    return this.change(request, { type: 'cancel-return', number });
  }

  async addNote(orderId: string, author: string, text: string): Promise<OrderNote> {
    const note = { orderId, text, author, createdAt: this.clock.now().toISOString() };
    await this.notes.add(note, async () => expectNotErased(await this.read(orderId)));
    return note;
  }

  /** A paid order never becomes unpaid, so `isPaid` is safe to use in a later decision. */
  private async moneyOf(orderId: string): Promise<Omit<Refund, 'refund'>> {
    const order = await this.read(orderId);
    const payment = (await this.payments.of([order])).get(orderId);
    return { isPaid: order.status !== 'created' && !payment?.onCredit, isCovered: payment?.hasLoss ?? false };
  }

  private read(orderId: string): Promise<Order> {
    return this.orders.change(orderId, () => []);
  }

  private change({ orderId, actor, note: text, ifVersions }: ChangeRequest, change: OrderChange): Promise<Order> {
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
