import type { MigrationInterface, QueryRunner } from 'typeorm';

export class BackOffice1764000200003 implements MigrationInterface {
  readonly name = 'BackOffice1764000200003';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`
      create table refund_notes (
        order_id uuid not null,
        refund_id text not null,
        note text not null,
        noted_by text not null,
        primary key (order_id, refund_id)
      )`);
    await runner.query(`
      create table gateway_refusals (
        request text primary key,
        status integer not null,
        refused_at timestamptz not null default now()
      )`);
    await runner.query(`
      create index event_log_money on eventing.event_log (time) where type in ('payment.confirmed', 'payment.refunded')`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query('drop index eventing.event_log_money');
    await runner.query('drop table gateway_refusals, refund_notes');
  }
}
