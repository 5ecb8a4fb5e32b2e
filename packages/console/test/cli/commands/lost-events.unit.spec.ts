import { expect } from 'chai';
import { useFakeApi } from '../../support/api.js';

describe('ordermill lost-events', () => {
  const api = useFakeApi();
  const route = { consumer: 'payment', publisher: 'order' };
  const event = {
    ...route,
    eventId: 'e-1',
    type: 'order.cancelled',
    subject: 'A-1',
    time: '2026-01-02T00:00:00.000Z',
    status: 'lost',
  };
  const list = {
    data: [event],
    totals: [{ ...route, count: 1_200 }],
    logsBehind: [{ ...route, eventId: 'e-2' }],
    unavailable: [],
  };

  it('lists the oldest events, counts all of them, and names the logs that are behind', async () => {
    api.answerWith([200, list]);
    const { stdout } = await api.ordermill(['lost-events']);
    expect(stdout).to.match(/payment +order.cancelled +A-1 +e-1 +lost/);
    expect(stdout).to.include('payment lacks 1,200 events from order.').and.include('The log of order lacks the event e-2');
  });

  it('does not say that nothing is lost if a service was left out', async () => {
    api.answerWith([200, { data: [], totals: [], logsBehind: [], unavailable: ['voucher'] }]);
    expect(await api.ordermill(['lost-events'])).to.include({ code: 1, stdout: '' });
  });

  it('resends without asking, and fails if a service was left out', async () => {
    api.answerWith([200, list], [200, { resent: 2, unavailable: ['voucher'] }]);
    const { code, stdout, stderr } = await api.ordermill(['lost-events', 'resend', '--consumer', 'payment']);
    expect(api.requests[1]).to.deep.include({ line: 'POST /api/ops/lost-events/resend', body: { consumer: 'payment' } });
    expect(stdout).to.include('Sending 2 events again.');
    expect(stderr).to.include('No answer from voucher').and.not.include('ordered');
    expect(code).to.equal(1);
  });

  it('warns that an ordered consumer gets the events late, before it resends them', async () => {
    api.answerWith([200, { ...list, totals: [{ ...route, count: 1, ordered: true }] }], [500, {}]);
    const { stderr } = await api.ordermill(['lost-events', 'resend']);
    expect(stderr).to.include('payment is an ordered consumer, but events that are resent to it will arrive after newer ones');
  });

  it('prints its advice in the way in which it was called', async () => {
    const calls = [
      [[], { npm_command: 'exec', npm_lifecycle_script: 'ordermill' }, 'npx ordermill'],
      [[], { npm_lifecycle_event: 'ordermill' }, 'npm run -s ordermill --'],
      [['--url', api.url, '--token', 'secret'], {}, `ordermill --url ${api.url}`],
    ] as const;
    for (const [flags, env, expected] of calls) {
      api.answerWith([200, list], [200, { resent: 1, unavailable: [] }]);
      expect((await api.ordermill(['lost-events', 'resend', ...flags], { env })).stdout).to.include(
        `run: ${expected} replays list`,
      );
    }
  });

  it('accepts a loss only after a confirmation', async () => {
    api.answerWith([200, list], [200, { accepted: 1, acceptedLogs: [], unavailable: [] }]);
    expect((await api.ordermill(['lost-events', 'accept'])).stderr).to.include('pass --yes');
    expect((await api.ordermill(['lost-events', 'accept', '--event-id', 'e-1', '--yes'])).stdout).to.include('loss of 1 event.');
    expect(api.requests[1]).to.deep.include({ line: 'POST /api/ops/lost-events/accept', body: { eventId: 'e-1' } });
  });
});
