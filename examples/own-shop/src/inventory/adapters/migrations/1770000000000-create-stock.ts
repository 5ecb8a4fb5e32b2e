import type { MigrationInterface, QueryRunner } from 'typeorm';

export class CreateStock1770000000000 implements MigrationInterface {
  readonly name = 'CreateStock1770000000000';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query('create table stock (sku text primary key, available integer not null check (available >= 0))');
    await runner.query('create table reservations (order_id uuid primary key, pieces jsonb not null)');
    await runner.query('create table adjustments (id uuid primary key, sku text not null, quantity integer not null)');
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query('drop table adjustments, reservations, stock');
  }
}
