import type { MigrationInterface, QueryRunner } from 'typeorm';

/**
 * Lets the service add billing names and voucher codes to the keys of stored orders. The columns work like `complete_turn` and `rewrite_from`,
 * which 0.5.0 still uses. If both releases shared `rewrite_from`, each step of 0.5.0 would restart the rewrite, and it would never end.
 */
export class BillingAndVoucherKeys1764000100011 implements MigrationInterface {
  readonly name = 'BillingAndVoucherKeys1764000100011';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query('alter table order_keys_turn add complete_turn_v2 bigint not null default -1, add rewrite_from_v2 uuid');
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query('alter table order_keys_turn drop complete_turn_v2, drop rewrite_from_v2');
  }
}
