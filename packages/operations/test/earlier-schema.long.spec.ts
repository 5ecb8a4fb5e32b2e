import type { JourneyResponse, StatusResponse } from '@ordermill/contracts/library';
import { parseCommand, runCommand, schemaVersions } from '@ordermill/eventing/internal';
import { createEmptyDatabase } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import pg from 'pg';
import { openShopConsole, type ShopConsole } from './support.js';

/** A database with version 2 of the schema, and rows as that version stored them. */
const createOldDatabase = async (): Promise<string> => {
  const url = await createEmptyDatabase();
  const client = new pg.Client(url);
  await client.connect();
  await client.query(`
    create schema eventing;
    create table eventing.schema_versions as select generate_series(1, 2) as version, now() as applied_at;
    ${schemaVersions.slice(0, 2).flat().join(';')};
    insert into eventing.event_log (service, id, type, schema_version, subject, time, data, metadata)
      values ('billing', 'e1', 'invoice.sent', 1, 'A-1', now() , '{}', '{"source":"/billing","correlationid":"e1"}');
    insert into eventing.inbox (source, id, service) values ('/billing', 'e1', 'payment'), ('/billing', 'e0', 'order');
    insert into eventing.dead_letters (service, body, reason, error, stack, tries) values ('billing', 'x', 'rejected', 'no', '', 1);
    insert into eventing.operations (id, at, actor, action) values (gen_random_uuid(), now(), 'ann', 'erase')`);
  await client.end();
  return url;
};

const migrate = async (url: string): Promise<void> => {
  const ignore = (): void => undefined;
  await runCommand(parseCommand(['migrate']), { env: { DATABASE_URL: url }, print: ignore, warn: ignore });
};

describe('The console on a database with an earlier schema', () => {
  let ops: ShopConsole;
  let old: string;
  let close: (() => Promise<void>) | undefined;

  before(async () => {
    old = await createOldDatabase();
    const current = await createOldDatabase();
    await migrate(current);
    ops = await openShopConsole({ databases: { billing: old, depot: current }, broker: 'none' });
    ({ close } = ops);
  });
  after(() => close?.());

  const advice = /^The database of billing has version 2 of the schema eventing, but version 12 is needed\..* migrate$/;

  it('has one problem for it, which says to migrate, beside the state of the other services', async () => {
    const { services, problems } = (await ops.call<StatusResponse>('GET', '/status')).body;
    const own = problems.filter(({ service }) => service === 'billing');
    expect(own.map(({ code }) => code)).to.deep.equal(['schema_incomplete']);
    expect(own[0]?.message).to.match(advice);
    expect(services.map(({ service, unpublished }) => [service, unpublished])).to.deep.equal([
      ['billing', null],
      ['depot', 0],
    ]);
  });

  it('names it in every list, instead of showing it as empty', async () => {
    const lists = ['consumers', 'held-subjects', 'refused-events', 'dead-letters', 'timers', 'schedules', 'sagas', 'projections'];
    for (const list of [...lists, 'queues', 'relay', 'activity', 'audit', 'retries'])
      expect((await ops.call('GET', `/${list}`)).body['unavailable'], list).to.deep.equal(['billing']);
    expect(await ops.call('GET', '/journeys/A-1')).to.include({ status: 503 });
  });

  it('says to migrate when a request is about it alone', async () => {
    for (const [method, path] of [
      ['GET', '/timers?service=billing'],
      ['POST', '/consumers/billing/pause'],
    ] as const) {
      const { status, body } = await ops.call(method, path);
      expect(status, path).to.equal(503);
      expect(body['detail'], path).to.match(advice);
    }
  });

  it('reads it as soon as it is migrated', async () => {
    await migrate(old);
    expect((await ops.list('/relay'))[0]).to.include({ service: 'billing', pending: 1 });
  });
});

describe('The console on a database that was migrated from version 2 of the schema', () => {
  let ops: ShopConsole;
  let close: (() => Promise<void>) | undefined;

  before(async () => {
    const url = await createOldDatabase();
    await migrate(url);
    ops = await openShopConsole({ databases: { billing: url, order: url, payment: url }, broker: 'none' });
    ({ close } = ops);
  });
  after(() => close?.());

  it('reads its journeys and its audit log', async () => {
    const { events } = (await ops.call<JourneyResponse>('GET', '/journeys/A-1')).body;
    expect(events[0]?.deliveries[0]).to.include({ service: 'payment', status: 'handled' });
    expect((await ops.list('/audit')).at(-1)).to.include({ action: 'erase', letterId: '' });
  });

  it('shows its dead letter, and keeps it because no instance would take it', async () => {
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
    expect(await ops.call('DELETE', `/dead-letters/${letter?.id}`)).to.include({ status: 204 });
    expect(await ops.call('DELETE', `/dead-letters/${letter?.id}`)).to.include({ status: 404 });
  });
});
