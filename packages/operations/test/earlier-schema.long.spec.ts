import { auditEntry, type JourneyResponse, type SystemProblem } from '@ordermill/contracts';
import { schemaVersions } from '@ordermill/eventing/internal';
import { createEmptyDatabase } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import pg from 'pg';
import { operationsOptions } from '../src/index.js';
import { openShopConsole, type ShopConsole } from './support.js';

describe('The console on a database with version 2 of the schema', () => {
  let ops: ShopConsole;
  let url: string;
  let close: (() => Promise<void>) | undefined;

  before(async () => {
    url = await createEmptyDatabase();
    const client = new pg.Client(url);
    await client.connect();
    await client.query(`
      create schema eventing;
      create table eventing.schema_versions as select generate_series(1, 2) as version;
      ${schemaVersions.slice(0, 2).flat().join(';')};
      insert into eventing.event_log (service, id, type, schema_version, subject, time, data, metadata)
        values ('billing', 'e1', 'invoice.sent', 1, 'A-1', now() , '{}', '{"source":"/billing","correlationid":"e1"}');
      insert into eventing.inbox (source, id, service) values ('/billing', 'e1', 'payment'), ('/billing', 'e0', 'order');
      insert into eventing.operations (id, at, actor, action) values (gen_random_uuid(), now(), 'ann', 'erase')`);
    await client.end();
    const settings = operationsOptions({ NODE_ENV: 'production', FULFILMENT: 'manual' });
    ops = await openShopConsole({ databases: { billing: url, order: url, payment: url }, broker: 'none', ...settings });
    ({ close } = ops);
  });
  after(() => close?.());

  it('reads all lists, and journeys', async () => {
    for (const list of [
      'consumers',
      'held-subjects',
      'refused-events',
      'dead-letters',
      'timers',
      'schedules',
      'sagas',
      'projections',
    ])
      expect(await ops.list(`/${list}`), list).to.deep.equal([]);
    expect((await ops.list('/relay'))[0]).to.include({ service: 'billing', pending: 1 });
    expect(await ops.list('/activity')).to.have.length(3);
    const { events } = (await ops.call<JourneyResponse>('GET', '/journeys/A-1')).body;
    expect(events[0]?.deliveries[0]).to.include({ service: 'payment', status: 'handled' });
    expect(await ops.call('DELETE', '/dead-letters/billing.00000000-0000-4000-8000-000000000000')).to.include({ status: 404 });
  });

  it('shows a dead letter of the table, and keeps it because no instance would take it', async () => {
    const client = new pg.Client(url);
    await client.connect();
    await client.query(
      `insert into eventing.dead_letters (service, body, reason, error, stack, tries) values ('billing', 'x', 'rejected', 'no', '', 1)`,
    );
    await client.end();
    const [letter] = await ops.list<{ id: string }>('/dead-letters');
    expect(await ops.list('/queues')).to.deep.include({
      service: 'billing',
      queue: 'billing.dlq',
      role: 'dead letters',
      ready: 1,
      consumers: 0,
      inDatabase: true,
    });
    expect((await ops.call('POST', `/dead-letters/${letter?.id}/redrive`)).body).to.include({ code: 'consumer_not_running' });
    expect((await ops.call('POST', '/consumers/billing/pause')).body).to.include({ code: 'consumer_not_running' });
    expect(await ops.call('DELETE', `/dead-letters/${letter?.id}`)).to.include({ status: 204 });
  });

  it('warns of each setting of the shop that is not set in production', async () => {
    const warnings = (await ops.list<SystemProblem>('/problems')).filter(({ severity }) => severity === 'warning');
    expect(warnings.map(({ message }) => /[A-Z_]{5,}/.exec(message)?.[0])).to.deep.equal(['ORDER_PLACEMENT', 'CARD_ENTRY']);
  });

  it('answers a text as letterId, and its schema reads the null of an earlier release', async () => {
    const entry = (await ops.list('/audit')).at(-1);
    expect(entry).to.include({ action: 'erase', letterId: '' });
    expect(auditEntry.parse({ ...entry, letterId: null })).to.deep.equal(entry);
  });
});

describe('The console on a database with version 5 of the schema', () => {
  it('lists the queues, although instances do not record their start', async () => {
    const url = await createEmptyDatabase();
    const client = new pg.Client(url);
    await client.connect();
    await client.query(`
      create schema eventing;
      create table eventing.schema_versions as select generate_series(1, 5) as version, now() as applied_at;
      ${schemaVersions.slice(0, 5).flat().join(';')}`);
    await client.end();
    const ops = await openShopConsole({ databases: { billing: url }, broker: 'none' });
    const { body } = await ops.call('GET', '/queues');
    await ops.close();
    expect(body).to.deep.include({ unavailable: [] });
  });
});
