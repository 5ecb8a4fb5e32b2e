import type { MigrationInterface, QueryRunner } from 'typeorm';

/** The ids of orders, which a granted voucher must not take. Most orders leave no other trace in this database. */
export class KnownOrders1764000300002 implements MigrationInterface {
  readonly name = 'KnownOrders1764000300002';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query('create table known_orders (id text collate "C" primary key)');
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query('drop table known_orders');
  }
}
