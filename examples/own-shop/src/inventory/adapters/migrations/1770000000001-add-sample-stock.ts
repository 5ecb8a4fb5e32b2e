import type { MigrationInterface, QueryRunner } from 'typeorm';

/** Lets a new project sell the goods of the example's price list at once. A shop in production starts without stock. */
export class AddSampleStock1770000000001 implements MigrationInterface {
  readonly name = 'AddSampleStock1770000000001';

  async up(runner: Pick<QueryRunner, 'query'>): Promise<void> {
    if (process.env.NODE_ENV?.trim().toLowerCase() === 'production') return;
    await runner.query(`
      insert into stock (sku, available) values ('MUG', 10), ('TEA', 10), ('TEAPOT', 10), ('VASE', 10)
      on conflict do nothing`);
  }

  async down(): Promise<void> {
    // The rows stay, because they may count real goods by now.
  }
}
