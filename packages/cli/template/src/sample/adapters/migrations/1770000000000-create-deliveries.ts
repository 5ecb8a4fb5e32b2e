import type { MigrationInterface, QueryRunner } from 'typeorm';

export class CreateDeliveries1770000000000 implements MigrationInterface {
  async up(runner: QueryRunner): Promise<void> {
    await runner.query('create table sample_deliveries (order_id uuid primary key, user_id text not null)');
    await runner.query('create index sample_deliveries_by_user on sample_deliveries (user_id)');
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query('drop table sample_deliveries');
  }
}
