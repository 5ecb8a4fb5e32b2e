import type { MigrationInterface, QueryRunner } from 'typeorm';

export class SlowPayments1764000200010 implements MigrationInterface {
  readonly name = 'SlowPayments1764000200010';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(
      'alter table payments add processing_since timestamptz, add processing_version integer, add undecided_since timestamptz',
    );
    // The list of cases reads this index.
    await runner.query('create index payments_undecided on payments (undecided_since) where undecided_since is not null');
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query('alter table payments drop processing_since, drop processing_version, drop undecided_since');
  }
}
