import type { MigrationInterface, QueryRunner } from 'typeorm';

/** Until 0.11.0, an erasure kept the references that admins had typed. The search keys follow the log through its trigger. */
export class ErasedReferences1764000100012 implements MigrationInterface {
  readonly name = 'ErasedReferences1764000100012';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`
      update eventing.event_log
      set data = jsonb_set(data || '{"reference": "erased"}', '{decision,reason}', '"received elsewhere: erased"')
      where stream = any(array(
          select category || id from orders, unnest(array['timeline-', 'recorded-']) category where user_id ~ '^erased-[0-9a-f-]{36}$'))
        and (type = 'payment.confirmation-withdrawn' or (type = 'payment.confirmed' and data ->> 'attemptId' is null))
        and data ->> 'reference' is not null`);
  }

  /** An erasure cannot be undone. */
  async down(): Promise<void> {}
}
