import type { LineQuantity, OrderItem } from '@ordermill/contracts';
import { findShortage, type Pieces, putBack, splitReservation, takeOut, withSkus } from '../domain/stock.js';
import type { OrderVerdicts, StockRepository } from './ports.js';

/** Takes an order's pieces out of the stock, and puts them back if the customer does not keep them. */
export class Reservations {
  constructor(
    private readonly stock: StockRepository,
    private readonly verdicts: OrderVerdicts,
  ) {}

  /** Reserves all pieces and approves the order, or reserves none and rejects it. Items without a SKU need no stock. */
  async reserve(orderId: string, items: readonly OrderItem[]): Promise<void> {
    const wanted = listGoods(items);
    const levels = await this.stock.lock(wanted.map(({ sku }) => sku));
    const shortage = findShortage(wanted, levels);
    if (shortage !== undefined) return this.verdicts.reject(orderId, `${shortage} is out of stock.`);
    await this.stock.save(takeOut(wanted, levels));
    await this.stock.saveReservation(orderId, wanted);
    await this.verdicts.approve(orderId);
  }

  /** Ends the reservation of all pieces, unless the order is sent in parcels, which name their own pieces. */
  async markOrderSent(orderId: string, { inParcels }: { readonly inParcels?: boolean }): Promise<void> {
    if (!inParcels) await this.markSent(orderId, await this.stock.readReservation(orderId));
  }

  /** Ends the reservation of pieces that have left, so that a later cancellation does not offer them for sale again. */
  async markSent(orderId: string, lines: readonly LineQuantity[]): Promise<void> {
    const { kept } = splitReservation(await this.stock.readReservation(orderId), lines);
    await this.stock.saveReservation(orderId, kept);
  }

  /** Puts the cancelled pieces of these lines back. Without lines, it puts back all pieces that have not been sent. */
  async release(orderId: string, lines?: readonly LineQuantity[]): Promise<void> {
    const reserved = await this.stock.readReservation(orderId);
    const { named, kept } = splitReservation(reserved, lines ?? reserved);
    await this.restock(named);
    await this.stock.saveReservation(orderId, kept);
  }

  async receiveReturn(orderId: string, lines: readonly LineQuantity[]): Promise<void> {
    await this.restock(withSkus(lines, await this.stock.readReservation(orderId)));
  }

  private async restock(pieces: readonly Pieces[]): Promise<void> {
    const levels = await this.stock.lock(pieces.map(({ sku }) => sku));
    await this.stock.save(putBack(pieces, levels));
  }
}

/** Postage, fees and discounts are lines of an order too, and may have a SKU. */
const listGoods = (items: readonly OrderItem[]): readonly Pieces[] =>
  items.flatMap(({ sku, quantity, kind, isDiscount }, line) => (sku && !kind && !isDiscount ? [{ line, sku, quantity }] : []));
