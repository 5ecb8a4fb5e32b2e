import type { MigrationInterface, QueryRunner } from 'typeorm';

export class EarlierPayments1764000200007 implements MigrationInterface {
  readonly name = 'EarlierPayments1764000200007';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`
      create table earlier_payments_owner (
        is_only_row boolean primary key default true check (is_only_row),
        provider text not null
      )`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query('drop table earlier_payments_owner');
  }
}
