import type { MigrationInterface, QueryRunner } from 'typeorm';

export class AddReservationChanges1770000000002 implements MigrationInterface {
  readonly name = 'AddReservationChanges1770000000002';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`alter table reservations add changes jsonb not null default '[]'`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query('alter table reservations drop changes');
  }
}
