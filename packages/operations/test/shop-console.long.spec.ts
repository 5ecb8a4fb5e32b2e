import { randomUUID } from 'node:crypto';
import { ServiceDatabase } from '@ordermill/console/internal';
import type { TimerResponse } from '@ordermill/contracts/library';
import { createEventing, type Eventing } from '@ordermill/eventing';
import { fromPg } from '@ordermill/eventing/pg';
import { createEmptyDatabase } from '@ordermill/testbed/eventing';
import { freePort } from '@ordermill/testbed';
import { expect } from 'chai';
import pg from 'pg';
import { expectAllHandled } from '../src/shop/erasure-checks.js';
import { eraseIn } from '../src/shop/erasure-sql.js';
import { exportUser } from '../src/shop/user-export.js';
import { openShopConsole, type ShopConsole } from './support.js';

describe('The console with the additions for the shop', () => {
  let url: string;
  let unreachableUrl: string;
  let pool: pg.Pool;
  let ops: ShopConsole;
  let otherNamespace: ShopConsole;
  let voucher: Eventing<pg.PoolClient>;

  const startVoucher = async (): Promise<void> => {
    // createEventing refuses the name of a service of the shop in the default namespace.
    voucher = createEventing({ service: 'voucher', namespace: 'acme', database: fromPg(pool), broker: 'postgres' });
    for (const type of ['order.sent', 'voucher.expired', 'club.joined']) voucher.on(type, () => undefined);
    await voucher.start();
  };

  before(async () => {
    url = await createEmptyDatabase();
    unreachableUrl = `postgres://127.0.0.1:${await freePort()}/none`;
    pool = new pg.Pool({ connectionString: url });
    // A table that has only its name in common with the orders of the shop.
    await pool.query('create table orders (id integer)');
    // The service creates its tables. It stops again, so that due timers stay in the table.
    await startVoucher();
    await voucher.stop();
    ops = await openShopConsole({
      databases: { voucher: url, payment: unreachableUrl, billing: await createEmptyDatabase() },
      broker: 'postgres',
    });
    otherNamespace = await openShopConsole({ databases: { order: url }, broker: 'postgres', namespace: 'acme' });
  });
  afterEach(() => voucher.stop());
  afterEach(() => pool.query('truncate eventing.dead_letters, eventing.operations, eventing.letter_errors, eventing.timers'));
  after(() => Promise.all([ops.close(), otherNamespace.close(), pool.end()]));

  it('cancels no timer of the shop, and runs one before its time only after a failure', async () => {
    await pool.query({
      text: `insert into eventing.timers (key, id, due, type, subject, metadata, rounds, service)
             select key, gen_random_uuid(), due, 'voucher.expiry-due', 'a', '{}', rounds, 'voucher' from (values
               ('waiting', now() + interval '1 day', 0), ('failed', now() + interval '1 day', 1), ('stopped', 'infinity', 0)) timer (key, due, rounds)`,
    });
    const change = (act: string, key: string) => ops.call('POST', `/timers/${act}`, { consumer: 'voucher', key });
    for (const key of ['waiting', 'failed', 'stopped'])
      expect((await change('cancel', key)).body, key).to.include({ code: 'timer_protected' });
    expect((await change('run', 'waiting')).body).to.include({ code: 'timer_protected' });
    for (const key of ['failed', 'stopped']) expect(await change('run', key), key).to.include({ status: 204 });
    const { data, totals } = (await ops.call<{ data: TimerResponse[]; totals: unknown }>('GET', '/timers?service=voucher')).body;
    expect(data.map((timer) => timer.protected)).to.deep.equal([true, true, true]);
    expect(totals).to.have.nested.property('[0].overdue', 2);
    expect((await ops.call('GET', '/audit')).body['data']).to.have.length(2);
  });

  /** Stores a dead letter of the voucher service. `redrive` sends it again with other fields, and resolves with the status and the code. */
  const storeDeadLetter = async (type: string, data: object) => {
    const event = {
      specversion: '1.0',
      id: randomUUID(),
      source: `/${type.split('.')[0]}`,
      type,
      subject: randomUUID(),
      time: new Date().toISOString(),
      datacontenttype: 'application/json',
      dataschema: `https://ordermill.dev/schemas/${type}/v1`,
      data,
      correlationid: randomUUID(),
      sequence: '1',
    };
    await pool.query(
      `insert into eventing.dead_letters (service, body, reason, error, stack, tries) values ('voucher', $1, 'rejected', 'no', '', 1)`,
      [Buffer.from(JSON.stringify(event))],
    );
    const [letter] = await ops.list<{ id: string }>('/dead-letters?service=voucher');
    const redrive = async (changes: object) => {
      const { status, body } = await ops.call('POST', `/dead-letters/${letter?.id}/redrive`, { body: { ...event, ...changes } });
      return [status, body['code']];
    };
    return { redrive };
  };

  it('redrives an edited event only if it fits the catalog and keeps its identity', async () => {
    await startVoucher();
    const data = { userId: 'ada', amount: '1.00', currency: 'EUR', discount: '0.00' };
    const { redrive } = await storeDeadLetter('order.sent', data);
    const noEvent = { specversion: undefined, id: undefined, type: undefined };
    for (const changes of [noEvent, { data: { n: 'one' } }, { type: 'payment.requested' }, { type: 'club.left' }])
      expect(await redrive(changes)).to.deep.equal([400, 'invalid_event']);
    for (const identity of [{ id: randomUUID() }, { subject: randomUUID() }, { actor: 'payment' }])
      expect(await redrive(identity)).to.deep.equal([403, 'source_reserved']);
    expect(await redrive({ data: { ...data, amount: '42.00' } })).to.deep.equal([200, undefined]);
  });

  it('redrives an edited event for a handler that the built-in service does not have', async () => {
    await startVoucher();
    const ofShop = await storeDeadLetter('voucher.expired', {});
    expect(await ofShop.redrive({ data: { code: 5 } })).to.deep.equal([400, 'invalid_event']);
    const data = { code: 'ABCD-EFGH-JKMN', userId: 'ada', amount: '5.00', currency: 'EUR' };
    expect(await ofShop.redrive({ data })).to.deep.equal([200, undefined]);

    const ofTeam = await storeDeadLetter('club.joined', { points: 'ten' });
    expect(await ofTeam.redrive({ data: { points: 10 } })).to.deep.equal([200, undefined]);
  });

  it('does not look for orders in the tables of other services', async () => {
    // The text may be a subject of the services that are down.
    expect((await ops.call('GET', '/journeys/cbf837c7')).body['detail']).to.match(/^No answer from payment, billing\./);
  });

  it('looks for no order numbers and erases no users in another namespace', async () => {
    expect((await otherNamespace.call('GET', '/journeys/CBF837C7')).body).to.include({ code: 'order_not_found' });
    expect(await otherNamespace.call('DELETE', '/users/ann')).to.include({ status: 404 });
  });

  it('keeps running when a user is exported while a database is down and another one is not configured', async () => {
    const order = new ServiceDatabase('order', unreachableUrl);
    const failure = await exportUser('ann', [order]).catch((error: unknown) => error);
    expect(failure).to.have.property('message', 'The database of payment is not configured.');
    await order.relay().catch(() => undefined); // by now the query of the export has failed too
    await order.close();
  });

  it('names the retry that blocks an erasure, and when it is due', async () => {
    await pool.query(`
      insert into eventing.event_log (id, type, schema_version, subject, time, data, metadata, service)
        values ('sent', 'order.sent', 1, 'C-1', now(), '{}', '{"source": "/order"}', 'order');
      insert into eventing.jobs (consumer, due, rounds, error, event_id, type, subject, body, envelope)
        values ('voucher', '2099-01-02 03:04:05Z', 1, 'down', 'sent', 'order.sent', 'C-1', '', '{}')`);
    const database = new ServiceDatabase('voucher', url);
    const sources = { databases: [database], broker: undefined, letterStores: [], inboxMs: 86_400_000 };
    const refusal = await expectAllHandled(['C-1'], sources).catch(String);
    await database.close();
    await pool.query(`delete from eventing.jobs; delete from eventing.event_log where id = 'sent'`);
    expect(refusal).to.include('waits to retry them: order.sent of C-1. The last retry is due at 2099-01-02 03:04:05 UTC.');
  });

  it('erases the error of a redriven dead letter with its order', async () => {
    await pool.query(`insert into eventing.letter_errors (id, consumer, subject, extensions, error)
                      select gen_random_uuid(), 'voucher', subject, '{}', 'no address' from unnest(array['B-1', 'B-2']) subject`);
    const database = new ServiceDatabase('voucher', url);
    await eraseIn(database, { userId: 'ann', pseudonym: 'erased', ids: ['B-1'] }, undefined);
    await database.close();
    expect((await pool.query('select subject from eventing.letter_errors')).rows).to.deep.equal([{ subject: 'B-2' }]);
  });
});
