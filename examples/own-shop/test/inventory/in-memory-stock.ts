import type { Adjustment, StockRepository } from '../../src/inventory/application/ports.js';
import type { OrderReservation } from '../../src/inventory/domain/reservation.js';
import type { StockLevels } from '../../src/inventory/domain/stock.js';

export class InMemoryStock implements StockRepository {
  private readonly levels: Map<string, number>;
  private readonly reservations = new Map<string, OrderReservation>();
  private readonly adjustments = new Map<string, Adjustment>();

  constructor(levels: Readonly<Record<string, number>>) {
    this.levels = new Map(Object.entries(levels));
  }

  get available(): Record<string, number> {
    return Object.fromEntries(this.levels);
  }

  async readAvailable(sku: string): Promise<number> {
    return this.levels.get(sku) ?? 0;
  }

  async lock(skus: readonly string[]): Promise<StockLevels> {
    return new Map([...this.levels].filter(([sku]) => skus.includes(sku)));
  }

  async save(stock: StockLevels): Promise<void> {
    for (const [sku, available] of stock) this.levels.set(sku, available);
  }

  async addSku(sku: string): Promise<void> {
    if (!this.levels.has(sku)) this.levels.set(sku, 0);
  }

  async findAdjustment(id: string): Promise<Adjustment | undefined> {
    return this.adjustments.get(id);
  }

  async saveAdjustment(adjustment: Adjustment): Promise<void> {
    this.adjustments.set(adjustment.id, adjustment);
  }

  async deleteAdjustment(id: string): Promise<void> {
    this.adjustments.delete(id);
  }

  async readReservation(orderId: string): Promise<OrderReservation> {
    return this.reservations.get(orderId) ?? { pieces: [], changes: [] };
  }

  async saveReservation(orderId: string, reservation: OrderReservation): Promise<void> {
    this.reservations.set(orderId, reservation);
  }
}
