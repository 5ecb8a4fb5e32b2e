import { randomUUID } from 'node:crypto';
import { Database, type Migration } from '@ordermill/eventing/event-sourcing';
import { createEmptyDatabase } from '@ordermill/testbed/eventing';
import { gatewaySchema } from '@ordermill/gateway';
import { orderModule, PlaceOrder } from '@ordermill/order-core';
import { createLogger, defineTypeOrmService } from '@ordermill/service-kit';
import { openDatabase } from '@ordermill/service-kit/internal';
import { expect } from 'chai';
import sinon from 'sinon';
import { EntitySchema, type MigrationInterface, type QueryRunner } from 'typeorm';
import { findChangesInProject } from '../../src/project/schema-changes.js';
import { startTestShop, type TestShop } from '../../src/testing/index.js';

const env = { DATABASE_LAYOUT: 'shared', PAYMENT_POLICY: 'always' };

class Items1770000000000 implements MigrationInterface {
  up = (runner: QueryRunner) => runner.query('create table items (id text primary key)');
  down = (runner: QueryRunner) => runner.query('drop table items');
}

const withTable = (name: string, tableName: string, migrations: Migration[] = []) => {
  const entity = new EntitySchema({ name: 'Row', tableName, columns: { id: { type: 'text', primary: true } } });
  return defineTypeOrmService({ name, entities: [entity], migrations, adapters: () => undefined });
};

const mail = defineTypeOrmService({
  name: 'mail',
  adapters: (_get, eventing) => {
    eventing.on('order.delivered', ({ data }) => {
      if (data.userId === 'eve') throw new Error('no address');
    });
  },
});

const failureOf = (work: Promise<unknown>) => work.then(() => 'it did not fail', String);

describe("A project's tools with DATABASE_LAYOUT=shared", () => {
  let shop: TestShop;
  before(async () => {
    shop = await startTestShop({ env, services: [mail] });
  });
  after(() => shop.stop());
  afterEach(() => sinon.restore());

  it('run a test shop in one database', async () => {
    await shop.get(orderModule, PlaceOrder).execute({ userId: 'ada', amount: '200.00' });
    await shop.advance(60_000);
    expect(shop.events('voucher.issued')).to.have.length(1);
    const rows = await shop
      .get(orderModule, Database)
      .query({ text: 'select distinct service from eventing.event_log order by 1' });
    expect(rows).to.deep.equal([{ service: 'order' }, { service: 'payment' }, { service: 'voucher' }]);
  });

  it('report a failed handler once', async () => {
    await shop.given('order.delivered', randomUUID(), { userId: 'eve', amount: '20.00', currency: 'EUR' });
    expect(await failureOf(shop.idle())).to.match(/mail could not handle order.delivered for [\w-]+: .*no address$/);
  });

  it('know every built-in table before a first start creates any', async () => {
    const database = shop.get(orderModule, Database);
    const tables = await database.query<{ name: string }>({
      text: `select name from eventing.name_owners where kind = 'table' and not starts_with(name, 'ordermill_') order by 1`,
    });
    const databaseUrl = await createEmptyDatabase();
    const name = new URL(databaseUrl).pathname.slice(1);
    const own = await Database.open({ url: databaseUrl, name, entities: [], migrations: [] });
    for (const table of tables) await own.query({ text: `create table ${table.name} ()` });
    await own.close();

    const options = { databaseUrl, log: createLogger('silent'), stopping: new AbortController().signal };
    const failure = await failureOf(openDatabase(gatewaySchema, { ...options, env: { ...env, DATABASE_PREFIX: 'unused' } }));
    expect(/needs: (.*?)\./.exec(failure)?.[1]?.split(', ')).to.have.members(tables.map((table) => table.name));
  });

  it("refuse a test shop with a table of the gateway's", async () => {
    const failure = await failureOf(startTestShop({ env, services: [withTable('logins', 'sessions')] }));
    expect(failure).to.match(/gateway and logins .* "sessions"/);
  });

  it("generate no migration for another service's table", async () => {
    sinon.stub(process, 'env').value({ ...process.env, ...env });
    const project = [
      withTable('stock', 'items', [Items1770000000000]),
      withTable('gifts', 'items'),
      withTable('mail', 'letters'),
    ] as const;
    expect(await failureOf(findChangesInProject(project[1], project))).to.match(/stock and gifts .* "items"/);
    const { up } = await findChangesInProject(project[2], project.slice(1));
    expect(up.join()).to.match(/^CREATE TABLE "letters"[^;]*$/);
  });
});
