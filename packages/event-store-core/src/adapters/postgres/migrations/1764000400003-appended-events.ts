import type { MigrationInterface, QueryRunner } from 'typeorm';

/** The audit log also records who appended an event; such an entry has no dead letter. */
export class AppendedEvents1764000400003 implements MigrationInterface {
  readonly name = 'AppendedEvents1764000400003';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query('alter table eventing.operations alter column letter_id drop not null');
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query('delete from eventing.operations where letter_id is null');
    await runner.query('alter table eventing.operations alter column letter_id set not null');
  }
}
