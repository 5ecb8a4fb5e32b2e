import type { MigrationInterface, QueryRunner } from 'typeorm';

export class LostDisputes1764000100005 implements MigrationInterface {
  readonly name = 'LostDisputes1764000100005';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query('alter table orders add lost_disputes jsonb');
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query('alter table orders drop lost_disputes');
  }
}
