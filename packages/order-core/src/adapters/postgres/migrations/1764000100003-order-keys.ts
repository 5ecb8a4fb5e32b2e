import type { MigrationInterface, QueryRunner } from 'typeorm';

/** The keys by which lists search and filter, and the orders whose keys are outdated. */
export class OrderKeys1764000100003 implements MigrationInterface {
  readonly name = 'OrderKeys1764000100003';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query(`
      create table order_keys (
        id uuid not null,
        key text collate "C" not null,
        state text collate "C" not null,
        created_at timestamptz(3) not null,
        primary key (id, key)
      )`);
    await runner.query('create index order_keys_in_order on order_keys (key, state, created_at, id)');
    await runner.query('create table order_keys_turn (only_row boolean primary key default true, turn bigint not null)');
    await runner.query('insert into order_keys_turn (turn) values (0)');
    await runner.query('create table order_changes (position bigint generated always as identity primary key, id text not null)');
    // `security definer`: the role that erases users needs no new rights to update the log.
    await runner.query(`
      create function note_order_changes() returns trigger language plpgsql security definer set search_path from current as $$
      begin
        insert into order_changes (id) select distinct subject from written
        where starts_with(stream, 'order-') or (version is null and stream is not null and starts_with(type, 'payment.'));
        return null;
      end $$`);
    for (const action of ['insert', 'update'])
      await runner.query(`
        create trigger order_changes_on_${action} after ${action} on eventing.event_log
        referencing new table as written for each statement execute function note_order_changes()`);
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query('drop function note_order_changes cascade');
    await runner.query('drop table order_keys, order_keys_turn, order_changes');
  }
}

/** A transaction of its own, so that the log is not locked while all orders are read. */
export class KeysOfStoredOrders1764000100004 implements MigrationInterface {
  readonly name = 'KeysOfStoredOrders1764000100004';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query('insert into order_changes (id) select id::text from orders');
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query('delete from order_changes');
  }
}
