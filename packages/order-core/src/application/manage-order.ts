import type { OrderNote, ShippingAddress } from '@ordermill/contracts';
import type { Clock } from '@ordermill/kernel';
import { decide, expectNotErased, expectVersion, givenAddress, type Order, type OrderChange } from '../domain/order.js';
import type { Notes, OrderRepository } from './ports.js';

/** What a merchant does with an order: correct its address, hold it, release it, and write notes. */
export class ManageOrder {
  constructor(
    private readonly orders: OrderRepository,
    private readonly notes: Notes,
    private readonly clock: Clock,
  ) {}

  /** With `ifVersions`, it does not overwrite a change that the caller has not seen. A repeat succeeds at any version. */
  changeAddress(orderId: string, actor: string, address: ShippingAddress, ifVersions?: readonly number[]): Promise<Order> {
    const at = this.clock.now().toISOString();
    return this.orders.change(orderId, (order) => {
      const events = decide({ type: 'change-address', shippingAddress: givenAddress(address), actor, at }, order);
      if (events.length > 0) expectVersion(order, ifVersions);
      return events;
    });
  }

  hold(orderId: string, actor: string, note?: string | null): Promise<Order> {
    return this.change(orderId, actor, { type: 'hold-by-admin' }, note);
  }

  release(orderId: string, actor: string, note?: string | null): Promise<Order> {
    return this.change(orderId, actor, { type: 'release-by-admin' }, note);
  }

  async addNote(orderId: string, author: string, text: string): Promise<OrderNote> {
    const note = { orderId, text, author, createdAt: this.clock.now().toISOString() };
    await this.notes.add(note, async () => expectNotErased(await this.orders.change(orderId, () => [])));
    return note;
  }

  private change(orderId: string, actor: string, change: OrderChange, text?: string | null): Promise<Order> {
    const at = this.clock.now().toISOString();
    const work = (): Promise<Order> =>
      this.orders.change(orderId, (order) => {
        if (order && text) expectNotErased(order);
        return decide({ actor, at, ...change }, order);
      });
    return text ? this.notes.add({ orderId, text, author: actor, createdAt: at }, work) : work();
  }
}
