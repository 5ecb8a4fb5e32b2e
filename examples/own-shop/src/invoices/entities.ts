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

/** What an event of an order means for its invoice: the invoice is due, or its address was corrected. */
@Entity('invoice_changes')
export class InvoiceChange {
  @PrimaryColumn('uuid', { name: 'order_id' })
  orderId!: string;

  /** The number of the event within its order. */
  @PrimaryColumn('integer')
  sequence!: number;

  @PrimaryColumn('text')
  type!: 'due' | 'address';

  @Column('jsonb', { nullable: true })
  address!: ShippingAddress | null;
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

export class CreateInvoiceChanges1770000000001 implements MigrationInterface {
  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`
      create table invoice_changes (
        order_id uuid, sequence integer, type text, address jsonb, primary key (order_id, sequence, type))`);
    // Without this row, a later correction would change an invoice that has been issued.
    await runner.query(`insert into invoice_changes select order_id, 0, 'due' from invoices where number is not null`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query('drop table invoice_changes');
  }
}
