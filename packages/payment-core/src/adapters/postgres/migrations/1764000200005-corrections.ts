import type { MigrationInterface, QueryRunner } from 'typeorm';

export class Corrections1764000200005 implements MigrationInterface {
  readonly name = 'Corrections1764000200005';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query('create table order_references (order_id uuid primary key, reference text not null)');
    await runner.query(`
      create table unknown_payments (
        reference text primary key,
        order_id uuid not null,
        amount numeric not null,
        remaining numeric not null,
        currency text not null,
        found_at timestamptz not null default now()
      )`);
    await runner.query('create index unknown_payments_by_order on unknown_payments (order_id)');
    await runner.query(`
      create table gateway_sweeps (
        key_hash text primary key,
        turn bigint not null,
        since timestamptz not null,
        handled text[] not null default '{}'
      )`);
    // The new index has one more type, and serves the queries of 0.3.0 too. Dropping comes first, so that the lock on the log is never upgraded.
    await runner.query('drop index eventing.event_log_ledger');
    await runner.query(`
      create index event_log_ledger on eventing.event_log (time, position)
      where type in ('payment.confirmed', 'payment.surplus-received', 'payment.surplus-withdrawn', 'payment.refunded',
        'payment.refund-failed', 'payment.disputed', 'payment.dispute-closed')`);
    await runner.query(
      `create index payments_with_pending_refunds on payments (created_at) where refunds @> '[{"status":"pending"}]'`,
    );
  }

  /** The ledger's index stays, because the earlier migrations and 0.3.0 work with it. */
  async down(runner: QueryRunner): Promise<void> {
    await runner.query('drop index payments_with_pending_refunds');
    await runner.query('drop table gateway_sweeps, unknown_payments, order_references');
  }
}
