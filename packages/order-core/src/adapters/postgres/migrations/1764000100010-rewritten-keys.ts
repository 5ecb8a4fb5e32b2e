import type { MigrationInterface, QueryRunner } from 'typeorm';

/**
 * Lets the service rewrite the keys of all stored orders in the background, to add postal codes, phone numbers and SKUs. `complete_turn` counts
 * the turns that wrote those keys too, so it falls behind `turn` whenever 0.4.0 writes. `rewrite_from` is the id at which the rewrite continues.
 */
export class RewrittenKeys1764000100010 implements MigrationInterface {
  readonly name = 'RewrittenKeys1764000100010';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query('alter table order_keys_turn add complete_turn bigint not null default -1, add rewrite_from uuid');
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query('alter table order_keys_turn drop complete_turn, drop rewrite_from');
  }
}
