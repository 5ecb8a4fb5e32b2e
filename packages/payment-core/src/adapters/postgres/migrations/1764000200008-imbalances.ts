import type { MigrationInterface, QueryRunner } from 'typeorm';

/** Stored payments are not judged here, but at their next change or at a rebuild. */
export class Imbalances1764000200008 implements MigrationInterface {
  readonly name = 'Imbalances1764000200008';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query('alter table payments add imbalance jsonb');
    await runner.query('create index payments_unbalanced on payments (created_at) where imbalance is not null');
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query('alter table payments drop imbalance');
  }
}
