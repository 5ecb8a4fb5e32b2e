import type { MigrationInterface, QueryRunner } from 'typeorm';

export class BillingAddress1764000100009 implements MigrationInterface {
  readonly name = 'BillingAddress1764000100009';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query('alter table orders add billing_address jsonb');
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query('alter table orders drop billing_address');
  }
}
