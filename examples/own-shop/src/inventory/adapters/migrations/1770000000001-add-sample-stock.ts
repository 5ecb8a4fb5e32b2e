import type { MigrationInterface, QueryRunner } from 'typeorm';

/** Lets a new project sell the goods of the example's price list at once. Remove this migration before you sell real goods. */
export class AddSampleStock1770000000001 implements MigrationInterface {
  readonly name = 'AddSampleStock1770000000001';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`
      insert into stock (sku, available) values ('MUG', 10), ('TEA', 10), ('TEAPOT', 10), ('VASE', 10)
      on conflict do nothing`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query(`delete from stock where sku in ('MUG', 'TEA', 'TEAPOT', 'VASE')`);
  }
}
