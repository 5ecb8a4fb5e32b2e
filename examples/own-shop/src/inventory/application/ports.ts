import type { OrderReservation } from '../domain/reservation.js';
import type { StockLevels } from '../domain/stock.js';

export interface Adjustment {
  /** The same for every repetition of a request. */
  readonly id: string;
  readonly sku: string;
  readonly quantity: number;
}

export abstract class StockRepository {
  /** Zero for an unknown SKU. */
  abstract readAvailable(sku: string): Promise<number>;
  /** Reads the stock of the known SKUs among these, and keeps others from changing it until the transaction ends. */
  abstract lock(skus: readonly string[]): Promise<StockLevels>;
  abstract save(stock: StockLevels): Promise<void>;
  /** Does nothing if the SKU is known already. */
  abstract addSku(sku: string): Promise<void>;
  abstract findAdjustment(id: string): Promise<Adjustment | undefined>;
  abstract saveAdjustment(adjustment: Adjustment): Promise<void>;
  abstract deleteAdjustment(id: string): Promise<void>;
  /** Has no pieces and no changes if nothing is known of the order. */
  abstract readReservation(orderId: string): Promise<OrderReservation>;
  abstract saveReservation(orderId: string, reservation: OrderReservation): Promise<void>;
}

/** Tells the order service whether an order may be sent. */
export abstract class OrderVerdicts {
  abstract approve(orderId: string): Promise<void>;
  abstract reject(orderId: string, reason: string): Promise<void>;
}

export abstract class Timers {
  abstract expireAdjustment(id: string, inMs: number): Promise<void>;
}
