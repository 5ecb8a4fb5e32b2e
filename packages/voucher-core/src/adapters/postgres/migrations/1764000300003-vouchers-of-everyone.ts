import type { MigrationInterface, QueryRunner } from 'typeorm';

/**
 * The index for admins, who list the vouchers of every customer. Writes to vouchers wait while it is built, so a shop with millions of
 * vouchers can create it beforehand with `concurrently`. This migration does not, because a concurrent build waits for every older
 * transaction in the database, such as a backup, and would fail at the connection's lock timeout.
 */
export class VouchersOfEveryone1764000300003 implements MigrationInterface {
  readonly name = 'VouchersOfEveryone1764000300003';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query('create index if not exists vouchers_by_status_and_time on vouchers (status, created_at, order_id)');
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query('drop index vouchers_by_status_and_time');
  }
}
