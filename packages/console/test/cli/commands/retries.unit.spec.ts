import { expect } from 'chai';
import { useFakeApi } from '../../support/api.js';

describe('ordermill retries', () => {
  const api = useFakeApi();

  it('lists the retries of a consumer with the first line of each error', async () => {
    const times = { firstFailedAt: '2026-01-02T00:30:00.000Z', due: '2026-01-02T01:30:00.000Z' };
    const retry = { consumer: 'billing.mail', type: 'invoice.sent', deliveries: 2, ...times };
    const data = [
      { ...retry, eventId: 'a', subject: 'A-1', error: 'Error: no address\nsecond line' },
      { ...retry, eventId: 'b', subject: null, error: null },
    ];
    api.answerWith([200, { data, nextCursor: null }]);
    const { stdout } = await api.ordermill(['retries', 'list', '--consumer', 'billing.mail']);
    expect(api.requests[0]?.line).to.equal('GET /api/ops/retries?consumer=billing.mail&limit=50');
    expect(stdout).to.match(/^billing.mail +a +invoice.sent +A-1 +2 +2026-01-02 01:30:00Z +Error: no address/m);
    expect(stdout)
      .to.match(/^billing.mail +b +invoice.sent +- +2 /m)
      .and.not.include('second line');
  });
});
