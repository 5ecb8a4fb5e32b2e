import type { LineQuantity, OrderItem } from '@ordermill/contracts';
import { findShortage, type Pieces, putBack, splitReservation, takeOut } from '../domain/stock.js';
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

  /** Puts the pieces of these lines back. Without lines, it puts back all that the order still has. */
  async release(orderId: string, lines?: readonly LineQuantity[]): Promise<void> {
    const reserved = await this.stock.readReservation(orderId);
    const { freed, kept } = splitReservation(reserved, lines ?? reserved);
    if (freed.length === 0) return;
    const levels = await this.stock.lock(freed.map(({ sku }) => sku));
    await this.stock.save(putBack(freed, levels));
    await this.stock.saveReservation(orderId, kept);
  }
}

/** Postage, fees and discounts are lines of an order too, and may have a SKU. */
const listGoods = (items: readonly OrderItem[]): readonly Pieces[] =>
  items.flatMap(({ sku, quantity, kind, isDiscount }, line) => (sku && !kind && !isDiscount ? [{ line, sku, quantity }] : []));
