import { EntitySchema, type MigrationInterface, type QueryRunner } from 'typeorm';

/** Who gets the mails about an order. An order without an email address has a row too, so that its mails do not wait for one. */
export interface Recipient {
  orderId: string;
  email: string | null;
  name: string | null;
  /** The `sequence` of the last correction of the address, or 0. An expired address has the highest version. */
  version: number;
  isOrderCancelled: boolean;
  isVoucherRevoked: boolean;
}

export const RecipientEntity = new EntitySchema<Recipient>({
  name: 'Recipient',
  tableName: 'recipients',
  columns: {
    orderId: { name: 'order_id', type: 'text', primary: true },
    email: { type: 'text', nullable: true },
    name: { type: 'text', nullable: true },
    version: { type: 'integer', default: 0 },
    isOrderCancelled: { name: 'is_order_cancelled', type: 'boolean', default: false },
    isVoucherRevoked: { name: 'is_voucher_revoked', type: 'boolean', default: false },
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

export class AddCancellations1770000000001 implements MigrationInterface {
  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`
      alter table recipients
        add is_order_cancelled boolean not null default false,
        add is_voucher_revoked boolean not null default false`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query('alter table recipients drop is_order_cancelled, drop is_voucher_revoked');
  }
}

export class AddVersions1770000000002 implements MigrationInterface {
  async up(runner: QueryRunner): Promise<void> {
    await runner.query('alter table recipients add version integer not null default 0');
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query('alter table recipients drop version');
  }
}
