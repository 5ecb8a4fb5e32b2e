import type { TypeOrmUnitOfWork } from '@ordermill/service-kit';
import { In } from 'typeorm';
import type { Adjustment, StockRepository } from '../application/ports.js';
import type { OrderReservation } from '../domain/reservation.js';
import type { StockLevels } from '../domain/stock.js';
import { Reservation, Stock, StoredAdjustment } from './entities.js';

export class TypeOrmStockRepository implements StockRepository {
  constructor(private readonly unitOfWork: TypeOrmUnitOfWork) {}

  async readAvailable(sku: string): Promise<number> {
    const stock = await this.unitOfWork.manager.findOneBy(Stock, { sku });
    return stock?.available ?? 0;
  }

  async lock(skus: readonly string[]): Promise<StockLevels> {
    // All transactions lock their rows in the same order, so two orders cannot deadlock.
    const rows = await this.unitOfWork.manager.find(Stock, {
      where: { sku: In(skus) },
      order: { sku: 'ASC' },
      lock: { mode: 'pessimistic_write' },
    });
    return new Map(rows.map(({ sku, available }) => [sku, available]));
  }

  async save(stock: StockLevels): Promise<void> {
    for (const [sku, available] of stock) await this.unitOfWork.manager.update(Stock, { sku }, { available });
  }

  async addSku(sku: string): Promise<void> {
    await this.unitOfWork.manager.createQueryBuilder().insert().into(Stock).values({ sku, available: 0 }).orIgnore().execute();
  }

  async findAdjustment(id: string): Promise<Adjustment | undefined> {
    return (await this.unitOfWork.manager.findOneBy(StoredAdjustment, { id })) ?? undefined;
  }

  async saveAdjustment(adjustment: Adjustment): Promise<void> {
    await this.unitOfWork.manager.insert(StoredAdjustment, { ...adjustment });
  }

  async deleteAdjustment(id: string): Promise<void> {
    await this.unitOfWork.manager.delete(StoredAdjustment, { id });
  }

  async readReservation(orderId: string): Promise<OrderReservation> {
    return (await this.unitOfWork.manager.findOneBy(Reservation, { orderId })) ?? { pieces: [], changes: [] };
  }

  async saveReservation(orderId: string, { pieces, changes }: OrderReservation): Promise<void> {
    await this.unitOfWork.manager.upsert(Reservation, { orderId, pieces, changes }, ['orderId']);
  }
}
