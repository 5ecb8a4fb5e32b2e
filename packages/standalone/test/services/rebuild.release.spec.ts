import { setTimeout as sleep } from 'node:timers/promises';
import { until } from '@ordermill/testbed';
import { expect } from 'chai';
import { cleanUp } from '../support/clean-up.js';
import { skipWithoutBroker, startSystem, type TestSystem } from '../support/system.js';
import { withDatabase } from '../support/histories.js';

interface Progress {
  readonly status: string;
  readonly eventsRead: number;
}

describe('Rebuilt views', () => {
  let system: TestSystem;

  before(async function () {
    skipWithoutBroker(this);
    system = await startSystem();
  });
  after(cleanUp);

  const inOrders = (text: string) =>
    withDatabase(system.databaseUrl, 'order', async (client) => (await client.query<Record<string, unknown>>(text)).rows);
  const place = () => system.client.place({ amount: 207, description: 'test' });
  const textOf = async (path: string): Promise<string> => (await system.client.call(path)).text();
  const rebuild = () => system.ordermill('projections', 'rebuild', 'order', '--follow');
  const progress = async (): Promise<Progress | undefined> => {
    const answer = await system.admin.call('/api/ops/projections?service=order');
    const { data } = (await answer.json()) as { readonly data?: readonly { readonly rebuild: Progress | null }[] };
    return data?.[0]?.rebuild ?? undefined;
  };

  /** Adds events of delivered orders to the log, but not to the view. */
  const fillLog = (orders: number) =>
    inOrders(`
      insert into eventing.event_log (service, stream, version, id, type, schema_version, subject, time, data, metadata, internal, transaction_id)
      select 'order', 'order-' || id, version, gen_random_uuid(), type, schema_version, id, time, data, metadata, true, '3'
      from (select gen_random_uuid()::text as id from generate_series(1, ${orders})) orders cross join
        (select version, type, schema_version, time, data, metadata from eventing.event_log
         where stream = (select stream from eventing.event_log where service = 'order' and type = 'order.delivered' limit 1)) events`);

  it('lose nothing when the service is killed during a rebuild under load', async () => {
    await system.client.reaching((await place()).id);
    await fillLog(10_000);
    const placed: string[] = [];
    const loading = new AbortController();
    const load = Array.from({ length: 4 }, async () => {
      while (!loading.signal.aborted) {
        const order = await place().catch(() => undefined); // refused while the service is away
        if (order) placed.push(order.id);
        else await sleep(50);
      }
    });
    await until(
      () => placed.length,
      (count) => count > 20,
    );
    const followed = rebuild();
    await until(progress, (at) => at?.status === 'building' && at.eventsRead > 5_000);
    await system.kill('order');
    expect(await inOrders('select status from eventing.rebuilds')).to.deep.equal([{ status: 'building' }]);
    await system.restart('order');
    const { code, stderr } = await followed;
    expect(code, stderr).to.equal(0);
    const beforeEnd = placed.length;
    await until(
      () => placed.length,
      (count) => count > beforeEnd + 20,
    );
    loading.abort();
    await Promise.all(load);

    for (const id of placed) expect(await system.client.reaching(id)).to.include({ id, status: 'delivered', version: 4 });
    const [counts] = await inOrders(`
      select (select count(*)::int from orders where id = any ('{${placed.join()}}')) as placed, count(*)::int as orders,
        (select count(*)::int from eventing.event_log where service = 'order' and type = 'order.created') as logged from orders`);
    expect(counts).to.deep.equal({ placed: placed.length, orders: counts?.['logged'], logged: counts?.['logged'] });
    const orders = () =>
      Promise.all(['?limit=100', ...placed.slice(-20).map((id) => `/${id}`)].map((path) => textOf(`/api/orders${path}`)));
    const before = await orders();
    expect((await rebuild()).code).to.equal(0);
    expect(await orders()).to.deep.equal(before);
  });
});
