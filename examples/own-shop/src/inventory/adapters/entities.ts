import { Check, Column, Entity, PrimaryColumn } from 'typeorm';
import type { OrderChange } from '../domain/reservation.js';
import type { Pieces } from '../domain/stock.js';

@Entity('stock')
@Check('stock_available_check', 'available >= 0')
export class Stock {
  @PrimaryColumn('text')
  sku!: string;

  @Column('integer')
  available!: number;
}

@Entity('reservations')
export class Reservation {
  @PrimaryColumn('uuid', { name: 'order_id' })
  orderId!: string;

  @Column('jsonb')
  pieces!: readonly Pieces[];

  @Column('jsonb', { default: [] })
  changes!: readonly OrderChange[];
}

@Entity('adjustments')
export class StoredAdjustment {
  @PrimaryColumn('uuid')
  id!: string;

  @Column('text')
  sku!: string;

  @Column('integer')
  quantity!: number;
}
