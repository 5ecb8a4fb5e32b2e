import type { MigrationInterface, QueryRunner } from 'typeorm';

/** Until 0.11.0, an erasure kept the references that admins had typed. */
export class ErasedReferences1764000400005 implements MigrationInterface {
  readonly name = 'ErasedReferences1764000400005';

  async up(runner: QueryRunner): Promise<void> {
    // Events are matched as text, because PostgreSQL's JSON operators reject some escapes that the column accepts.
    await runner.query(String.raw`
      update archive
      set event = regexp_replace(event::text, '("reference": ?"|"received elsewhere: )(?:[^"\\]|\\.)*"', '\1erased"', 'g')::json
      where type in ('payment.confirmed', 'payment.confirmation-withdrawn')
        and event::text ~ '"userId": ?"erased-[0-9a-f-]{36}"'
        and (type = 'payment.confirmation-withdrawn' or event::text ~ '"received elsewhere: ')`);
  }

  /** An erasure cannot be undone. */
  async down(): Promise<void> {}
}
