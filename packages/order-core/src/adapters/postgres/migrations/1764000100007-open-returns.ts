import type { MigrationInterface, QueryRunner } from 'typeorm';

/** The index depends only on `returns`, so it also covers the returns that instances of 0.3.0 open and close. */
export class OpenReturns1764000100007 implements MigrationInterface {
  readonly name = 'OpenReturns1764000100007';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(
      `create index orders_with_open_return on orders (created_at desc, id desc) where returns @> '[{"status": "open"}]'`,
    );
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query('drop index orders_with_open_return');
  }
}
