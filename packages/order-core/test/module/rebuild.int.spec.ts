import { randomUUID } from 'node:crypto';
import type { OrderListQuery } from '@ordermill/contracts';
import { testServerUrl } from '@ordermill/testbed/eventing';
import { createLogger } from '@ordermill/service-kit';
import { createService, inProcessBus, type Service } from '@ordermill/service-kit/internal';
import { eventually } from '@ordermill/testbed';
import { expect } from 'chai';
import { orderModule, OrderQueries, PlaceOrder } from '../../src/index.js';

describe('The search after a rebuild of the orders', () => {
  let service: Service;
  before(async () => {
    const log = createLogger('silent');
    service = await createService(orderModule, {
      env: { AUTH_STATIC_TOKENS: 'user=demo' },
      databaseUrl: testServerUrl(),
      databaseName: `test_${randomUUID().replaceAll('-', '')}`,
      bus: inProcessBus(() => service.database, log),
      log,
      stopping: new AbortController().signal,
    });
  });
  after(async () => {
    await service.drain();
    await service.close();
  });

  const query = (text: string, ...values: readonly unknown[]) => service.database.query({ text, values });
  const place = async (reference: string): Promise<string> => {
    const order = { userId: 'ada', amount: '10.00', currency: 'EUR', description: '', voucherCode: null, reference };
    return (await service.get(PlaceOrder).execute({ ...order, paymentMode: 'manual' })).id;
  };
  const find = async (filters: Partial<OrderListQuery>): Promise<readonly string[]> =>
    (await service.get(OrderQueries).list(undefined, { limit: 1, ...filters })).data.map(({ id }) => id);

  it('finds an order by its corrected values, and leaves no room on a page for removed orders', async () => {
    const corrected = await place('WEB');
    const removed = [await place('WEB'), await place('WEB')];
    await query(`update orders set reference = 'WRONG', created_at = '2020-01-01' where id = $1`, corrected);
    await query('delete from eventing.event_log where subject = any($1)', removed);
    expect(await find({ search: 'WRONG' })).to.deep.equal([corrected]);
    expect(await find({ search: 'WEB' })).to.deep.equal(removed.slice(1));

    await query(
      `insert into eventing.rebuilds (projection, id, status, requested_by) values ('order', $1, 'waiting', 'ann')`,
      randomUUID(),
    );
    service.start();
    await eventually(async () => expect(await query('select status from eventing.rebuilds')).to.deep.equal([{ status: 'done' }]));

    expect(await find({ search: 'WEB' })).to.deep.equal([corrected]);
    expect(await find({ search: 'WRONG' })).to.deep.equal([]);
    expect(await find({ onHold: false, createdFrom: '2021-01-01T00:00:00Z' })).to.deep.equal([corrected]);
  });
});
