import { expect } from 'chai';
import { useFakeApi } from '../support/api.js';

const rebuildOf = (status: string, eventsRead: number, more: object = {}) => ({
  id: 'r1',
  status,
  requestedBy: 'ann',
  requestedAt: '2026-11-21T08:00:00.000Z',
  startedAt: '2026-11-21T08:00:00.100Z',
  finishedAt: /done|failed|cancelled/.test(status) ? '2026-11-21T08:00:09.000Z' : null,
  eventsRead,
  eventsTotal: 4_000,
  streams: eventsRead / 4,
  eventsPerSecond: 12_345,
  error: null,
  ...more,
});
const order = (rebuild: object | null) => ({ service: 'order', name: 'order', category: 'order', view: 'orders', rebuild });

describe('ordermill projections', () => {
  const api = useFakeApi();
  const projections = (args: readonly string[], interrupt = new AbortController()) =>
    api.ordermill(['projections', ...args], { interrupt });

  it('lists projections with their last rebuild', async () => {
    const payment = { ...order(null), service: 'payment', name: 'payment', view: 'payments' };
    api.answerWith([200, { data: [order(rebuildOf('done', 4_000)), payment], unavailable: ['voucher'] }]);
    const { code, stdout, stderr } = await projections(['list']);
    expect([code, stderr]).to.deep.equal([1, 'ordermill: No answer from voucher: the result is incomplete.\n']);
    expect(stdout.split('\n')).to.deep.equal([
      'NAME     SERVICE  VIEW      LAST REBUILD  ENDED AT              EVENTS  TOTAL  PER SECOND  ERROR',
      'order    order    orders    done          2026-11-21 08:00:09Z   4,000  4,000      12,345',
      'payment  payment  payments  -             -                          -      -           -',
      '',
    ]);
  });

  it('starts a rebuild', async () => {
    api.answerWith([202, order(rebuildOf('waiting', 0))]);
    expect(await projections(['rebuild', 'order', '--service', 'order'])).to.include({
      code: 0,
      stdout: 'The order service is rebuilding order.\n',
    });
    expect(api.lines).to.deep.equal(['POST /api/ops/projections/order/rebuild?service=order']);
  });

  it('follows a rebuild to its end while the service restarts', async () => {
    api.answerWith(
      [202, order(rebuildOf('waiting', 0))],
      [200, { data: [order(rebuildOf('building', 1_000))] }],
      [503, { detail: 'No service can be reached.' }],
      [200, { data: [order(rebuildOf('following', 4_000))] }],
      [200, { data: [order(rebuildOf('done', 4_000))] }],
    );
    const { code, stdout, stderr, progress } = await projections(['rebuild', 'order', '--follow']);
    expect(progress).to.include('██████░░░░░░░░░░░░░░░░░░ 1,000/4,000 building, 12,345 events per second');
    expect(progress.some((line) => line.includes('No service can be reached.'))).to.equal(true);
    expect([code, stderr]).to.deep.equal([0, '']);
    expect(stdout).to.equal('Rebuild of order: done, 4,000 events of 1,000 streams, 12,345 events per second.\n');
    expect(api.lines[1]).to.equal('GET /api/ops/projections?service=order');
  });

  for (const [last, reason] of [
    [rebuildOf('failed', 1_000, { error: 'The log is damaged.' }), 'The log is damaged.'],
    [rebuildOf('cancelled', 1_000), 'The rebuild was cancelled: the view is unchanged.'],
    [rebuildOf('building', 1_000, { id: 'r2' }), 'Another rebuild of order has started.'],
  ] as const)
    it(`fails with "${reason}"`, async () => {
      api.answerWith([202, order(rebuildOf('waiting', 0))], [200, { data: [order(last)] }]);
      expect(await projections(['rebuild', 'order', '--follow'])).to.include({ code: 1, stderr: `ordermill: ${reason}\n` });
    });

  it('does not cancel the rebuild when it is interrupted', async () => {
    const interrupt = new AbortController();
    api.answer = ({ line }) => {
      if (line.startsWith('POST')) return [202, order(rebuildOf('waiting', 0))];
      interrupt.abort();
      return [200, { data: [order(rebuildOf('building', 1_000))] }];
    };
    const { code, stderr } = await projections(['rebuild', 'order', '--follow'], interrupt);
    expect(code).to.equal(130);
    expect(stderr).to.equal('ordermill: The rebuild continues. To stop it: ordermill projections cancel order --service order\n');
    expect(api.lines.some((line) => line.startsWith('DELETE'))).to.equal(false);
  });

  it('cancels a rebuild', async () => {
    api.answerWith([200, order(rebuildOf('cancelling', 1_000))]);
    expect(await projections(['cancel', 'order'])).to.include({
      code: 0,
      stdout: 'The order service is cancelling the rebuild of order.\n',
    });
    expect(api.lines).to.deep.equal(['DELETE /api/ops/projections/order/rebuild']);
  });

  it('encodes names in paths', async () => {
    api.answerWith([404, { detail: 'There is no projection with this name.' }]);
    expect(await projections(['rebuild', 'a/b'])).to.include({
      code: 1,
      stderr: 'ordermill: There is no projection with this name. (404)\n',
    });
    expect(api.lines).to.deep.equal(['POST /api/ops/projections/a%2Fb/rebuild']);
  });
});
