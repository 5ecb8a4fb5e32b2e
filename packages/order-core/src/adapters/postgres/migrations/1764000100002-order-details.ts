import type { MigrationInterface, QueryRunner } from 'typeorm';

/** The indexes are partial, so that orders without these details cost no more to write. */
export class OrderDetails1764000100002 implements MigrationInterface {
  readonly name = 'OrderDetails1764000100002';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`
      alter table orders
        add customer jsonb, add shipping_address jsonb, add reference text, add metadata jsonb, add shipment jsonb, add disputes jsonb,
        add search_reference text, add search_email text, add search_name text`);
    for (const field of ['reference', 'email', 'name'])
      await runner.query(
        `create index orders_by_${field} on orders (search_${field} text_pattern_ops) where search_${field} is not null`,
      );
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query(`
      alter table orders
        drop customer, drop shipping_address, drop reference, drop metadata, drop shipment, drop disputes,
        drop search_reference, drop search_email, drop search_name`);
  }
}
