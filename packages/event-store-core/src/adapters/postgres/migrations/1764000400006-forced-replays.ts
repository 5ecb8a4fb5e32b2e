import type { MigrationInterface, QueryRunner } from 'typeorm';

export class ForcedReplays1764000400006 implements MigrationInterface {
  readonly name = 'ForcedReplays1764000400006';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query('alter table replays add column if not exists is_forced boolean not null default false');
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query('alter table replays drop column is_forced');
  }
}
