import type { MigrationInterface, QueryRunner } from 'typeorm';

/** Indexes for admins, who list the orders of every customer: all, by status and by short number. */
export class OrdersOfEveryone1764000100001 implements MigrationInterface {
  readonly name = 'OrdersOfEveryone1764000100001';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query('create index orders_by_time on orders (created_at desc, id desc)');
    await runner.query('create index orders_by_status on orders (status, created_at desc, id desc)');
    await runner.query('create index orders_by_number on orders (right(id::text, 8), created_at desc, id desc)');
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query('drop index orders_by_time, orders_by_status, orders_by_number');
  }
}
