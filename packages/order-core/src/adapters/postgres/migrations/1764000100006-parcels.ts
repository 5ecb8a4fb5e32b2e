import type { MigrationInterface, QueryRunner } from 'typeorm';

/** The columns stay null for an order that is sent as a whole, so stored orders and instances of 0.2.0 need no change. */
export class Parcels1764000100006 implements MigrationInterface {
  readonly name = 'Parcels1764000100006';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(
      'alter table orders add parcels jsonb, add cancellations jsonb, add returns jsonb, add partly_sent boolean',
    );
    await runner.query('create index orders_partly_sent on orders (created_at desc, id desc) where partly_sent');
    // Without statistics of the new column, PostgreSQL would expect half of all orders to be partly sent.
    await runner.query('analyze orders (partly_sent)');
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query('alter table orders drop parcels, drop cancellations, drop returns, drop partly_sent');
  }
}
