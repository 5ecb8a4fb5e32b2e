import type { MigrationInterface, QueryRunner } from 'typeorm';

/** Adds the number of attempts to archive an event, and an index for recently archived events. */
export class Receipts1764000400002 implements MigrationInterface {
  readonly name = 'Receipts1764000400002';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query('alter table archive add column tries integer');
    await runner.query('create index archive_archived_at on archive using brin (archived_at) with (autosummarize = on)');
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query('drop index archive_archived_at');
    await runner.query('alter table archive drop column tries');
  }
}
