import type { MigrationInterface, QueryRunner } from 'typeorm';

export class Withdrawals1764000200006 implements MigrationInterface {
  readonly name = 'Withdrawals1764000200006';

  async up(runner: QueryRunner): Promise<void> {
    // The new index has one more type, and serves the queries of 0.4.0 too. Dropping comes first, so that the lock on the log is never upgraded.
    await runner.query('drop index eventing.event_log_ledger');
    await runner.query(`
      create index event_log_ledger on eventing.event_log (time, position)
      where type in ('payment.confirmed', 'payment.confirmation-withdrawn', 'payment.surplus-received', 'payment.surplus-withdrawn',
        'payment.refunded', 'payment.refund-failed', 'payment.disputed', 'payment.dispute-closed')`);
    await runner.query('alter table payments add withdrawal jsonb');
    await runner.query(`create index payments_sent_unpaid on payments (created_at) where withdrawal @> '{"case":"open"}'`);
  }

  /** The ledger's index stays, because the earlier migrations and 0.4.0 work with it. */
  async down(runner: QueryRunner): Promise<void> {
    await runner.query('alter table payments drop withdrawal');
  }
}
