import type { LineQuantity, OrderItem } from '@ordermill/contracts';
import { DomainError } from '@ordermill/kernel';
import { listTakenPieces, type OrderChange } from '../domain/reservation.js';
import { findShortage, type Pieces, putBack, takeOut } from '../domain/stock.js';
import type { OrderVerdicts, StockRepository } from './ports.js';

/** Takes an order's pieces out of the stock, and puts them back if the customer does not keep them. */
export class Reservations {
  constructor(
    private readonly stock: StockRepository,
    private readonly verdicts: OrderVerdicts,
  ) {}

  /** Reserves all pieces and approves the order, or reserves none and rejects it. Items without a SKU need no stock. */
  async reserve(orderId: string, items: readonly OrderItem[]): Promise<void> {
    const { changes } = await this.stock.readReservation(orderId);
    const reservation = { pieces: listGoods(items), changes };
    const wanted = listTakenPieces(reservation);
    const levels = await this.stock.lock(wanted.map(({ sku }) => sku));
    const shortage = findShortage(wanted, levels);
    if (shortage !== undefined) return this.verdicts.reject(orderId, `${shortage} is out of stock.`);
    await this.stock.save(takeOut(wanted, levels));
    await this.stock.saveReservation(orderId, reservation);
    await this.verdicts.approve(orderId);
  }

  /** Notes that all pieces have left, unless the order is sent in parcels, which name their own pieces. */
  async markOrderSent(orderId: string, { inParcels }: { readonly inParcels?: boolean }): Promise<void> {
    if (!inParcels) await this.record(orderId, { type: 'order-sent' });
  }

  /** Notes that pieces have left, so that a cancellation does not offer them for sale again. */
  markSent(orderId: string, lines: readonly LineQuantity[]): Promise<void> {
    return this.record(orderId, { type: 'pieces-sent', lines });
  }

  /** Puts the cancelled pieces of these lines back. Without lines, it puts back all pieces that have not been sent. */
  release(orderId: string, lines?: readonly LineQuantity[]): Promise<void> {
    return this.record(orderId, lines ? { type: 'pieces-cancelled', lines } : { type: 'order-cancelled' });
  }

  receiveReturn(orderId: string, lines: readonly LineQuantity[]): Promise<void> {
    return this.record(orderId, { type: 'pieces-returned', lines });
  }

  /** Stores a change, and corrects the stock by the difference that it makes. */
  private async record(orderId: string, change: OrderChange): Promise<void> {
    const before = await this.stock.readReservation(orderId);
    const after = { pieces: before.pieces, changes: [...before.changes, change] };
    const levels = putBack(listTakenPieces(before), await this.stock.lock(before.pieces.map(({ sku }) => sku)));
    const taken = listTakenPieces(after);
    // A shipment that arrives after the cancellation takes pieces out again, which may have been sold meanwhile.
    const shortage = findShortage(taken, levels);
    if (shortage !== undefined)
      throw new DomainError(
        'conflict',
        'stock_too_low',
        `More of ${shortage} was sent than is in stock. Adjust the stock, then redrive.`,
      );
    await this.stock.save(takeOut(taken, levels));
    await this.stock.saveReservation(orderId, after);
  }
}

/** Postage, fees and discounts are lines of an order too, and may have a SKU. */
const listGoods = (items: readonly OrderItem[]): readonly Pieces[] =>
  items.flatMap(({ sku, quantity, kind, isDiscount }, line) => (sku && !kind && !isDiscount ? [{ line, sku, quantity }] : []));
