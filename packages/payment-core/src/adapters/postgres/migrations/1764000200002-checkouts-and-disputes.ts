import type { MigrationInterface, QueryRunner } from 'typeorm';

export class CheckoutsAndDisputes1764000200002 implements MigrationInterface {
  readonly name = 'CheckoutsAndDisputes1764000200002';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`alter table payments add disputes jsonb not null default '[]', add waived numeric`);
    await runner.query(`
      create index payments_needing_attention on payments (created_at)
      where refunds @> '[{"status":"failed"}]' or disputes @> '[{"status":"open"}]'`);
    await runner.query(`
      create table simulated_checkouts (
        id text primary key,
        order_id uuid not null,
        amount numeric not null,
        currency text not null,
        return_url text not null,
        expires_at timestamptz not null,
        reference text
      )`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query('drop table simulated_checkouts');
    await runner.query('alter table payments drop disputes, drop waived');
  }
}
