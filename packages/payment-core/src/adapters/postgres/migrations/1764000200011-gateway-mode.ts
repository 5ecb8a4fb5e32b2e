import type { MigrationInterface, QueryRunner } from 'typeorm';

export class GatewayMode1764000200011 implements MigrationInterface {
  readonly name = 'GatewayMode1764000200011';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`
      create table gateway_mode (
        is_only_row boolean primary key default true check (is_only_row),
        mode text not null check (mode in ('test', 'live'))
      )`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query('drop table gateway_mode');
  }
}
