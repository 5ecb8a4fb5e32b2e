import type { MigrationInterface, QueryRunner } from 'typeorm';

/** Vouchers issued before this migration can be redeemed at once: the delivery of their orders was not recorded. */
export class LockedVouchers1764000300001 implements MigrationInterface {
  readonly name = 'LockedVouchers1764000300001';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query('alter table vouchers add column locked boolean not null default false');
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query('alter table vouchers drop column locked');
  }
}
