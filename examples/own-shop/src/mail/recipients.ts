import { EntitySchema, type MigrationInterface, type QueryRunner } from 'typeorm';

/** Who gets the mails about an order. An order without an email address has a row too, so that its mails do not wait for one. */
export interface Recipient {
  orderId: string;
  email: string | null;
  name: string | null;
}

export const RecipientEntity = new EntitySchema<Recipient>({
  name: 'Recipient',
  tableName: 'recipients',
  columns: {
    orderId: { name: 'order_id', type: 'text', primary: true },
    email: { type: 'text', nullable: true },
    name: { type: 'text', nullable: true },
  },
});

export class CreateRecipients1770000000000 implements MigrationInterface {
  async up(runner: QueryRunner): Promise<void> {
    await runner.query('create table recipients (order_id text primary key, email text, name text)');
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query('drop table recipients');
  }
}
