import type { OrderItem, ShippingAddress } from '@ordermill/contracts';
import { Column, Entity, type MigrationInterface, PrimaryColumn, type QueryRunner, Unique } from 'typeorm';

interface InvoiceItem extends OrderItem {
  /** In percent. It is stored, so that a change to the price list leaves earlier invoices as they are. */
  readonly taxRate: string;
}

/** An invoice is a draft until it has a number. */
@Entity('invoices')
@Unique('invoices_number_key', ['number'])
export class Invoice {
  @PrimaryColumn('uuid', { name: 'order_id' })
  orderId!: string;

  @Column('text', { name: 'user_id' })
  userId!: string;

  @Column('integer', { nullable: true })
  number!: number | null;

  @Column('timestamptz', { name: 'issued_at', nullable: true })
  issuedAt!: Date | null;

  @Column('jsonb', { nullable: true })
  address!: ShippingAddress | null;

  @Column('text')
  currency!: string;

  @Column('jsonb')
  items!: readonly InvoiceItem[];
}

export class CreateInvoices1770000000000 implements MigrationInterface {
  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`
      create table invoices (
        order_id uuid primary key, user_id text not null, number integer unique, issued_at timestamptz,
        address jsonb, currency text not null, items jsonb not null)`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query('drop table invoices');
  }
}
