import type { MigrationInterface, QueryRunner } from 'typeorm';

/** Shows operators when the archive stored each event. Other services have these columns in their inbox. */
export class HandledMessages1764000400004 implements MigrationInterface {
  readonly name = 'HandledMessages1764000400004';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`
      create view eventing.handled_messages as
      select source, id, 'event-store' as service, archived_at as handled_at, time as event_time, tries from archive`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query('drop view eventing.handled_messages');
  }
}
