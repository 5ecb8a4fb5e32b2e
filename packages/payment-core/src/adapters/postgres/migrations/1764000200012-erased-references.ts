import { pseudonymPattern } from '@ordermill/contracts/internal';
import type { MigrationInterface, QueryRunner } from 'typeorm';
import { eraseTypedReferences } from '../erase-references.js';

const ordersAtOnce = 1_000;

/** Until 0.11.0, an erasure kept the references that admins had typed. */
export class ErasedReferences1764000200012 implements MigrationInterface {
  readonly name = 'ErasedReferences1764000200012';

  async up(runner: QueryRunner): Promise<void> {
    const query = <Row>({ text, values = [] }: { text: string; values?: readonly unknown[] }): Promise<Row[]> =>
      runner.manager.query<Row[]>(text, [...values]);
    const text = 'select order_id::text as id from payments where user_id ~ $1';
    const ids = (await query<{ id: string }>({ text, values: [pseudonymPattern] })).map(({ id }) => id);
    for (let from = 0; from < ids.length; from += ordersAtOnce)
      await eraseTypedReferences({ query }, ids.slice(from, from + ordersAtOnce));
  }

  /** An erasure cannot be undone. */
  async down(): Promise<void> {}
}
