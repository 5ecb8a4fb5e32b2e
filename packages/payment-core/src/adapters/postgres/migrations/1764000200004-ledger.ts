import type { MigrationInterface, QueryRunner } from 'typeorm';

/** The ledger and the cases are read from the log and the view, so they need only indexes. */
export class Ledger1764000200004 implements MigrationInterface {
  readonly name = 'Ledger1764000200004';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`
      create index event_log_ledger on eventing.event_log (time, position)
      where type in ('payment.confirmed', 'payment.surplus-received', 'payment.refunded', 'payment.refund-failed',
        'payment.disputed', 'payment.dispute-closed')`);
    await runner.query(`create index payments_with_disputes on payments (created_at) where disputes <> '[]'`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query('drop index payments_with_disputes, eventing.event_log_ledger');
  }
}
