import type { MigrationInterface, QueryRunner } from 'typeorm';

/** Searches use `order_keys`. The `search_*` columns stay, because 0.4.0 still writes them, although it never reads them. */
export class NoSearchIndexes1764000100008 implements MigrationInterface {
  readonly name = 'NoSearchIndexes1764000100008';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query('drop index if exists orders_by_reference, orders_by_email, orders_by_name');
  }

  async down(runner: QueryRunner): Promise<void> {
    for (const field of ['reference', 'email', 'name'])
      await runner.query(
        `create index orders_by_${field} on orders (search_${field} text_pattern_ops) where search_${field} is not null`,
      );
  }
}
