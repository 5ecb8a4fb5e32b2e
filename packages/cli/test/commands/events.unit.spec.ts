import { expect } from 'chai';
import { useFakeApi } from '../support/api.js';

const id = '01a1fcaa-8b52-7417-a60b-52b7150fb667';

const event = (position: number) => ({
  position,
  specversion: '1.0',
  id: `e${position}`,
  source: '/order',
  type: 'order.sent',
  subject: 's',
  time: '2026-11-21T08:00:00.000Z',
  datacontenttype: 'application/json',
  dataschema: '',
  data: {},
  correlationid: 'c',
  sequence: '1',
});

const replay = (status: string, sent: number) => ({
  id,
  service: 'voucher',
  types: ['order.sent'],
  subject: null,
  from: 0,
  to: 9,
  status,
  sent,
  total: 4,
  error: null,
  actor: 'admin',
  createdAt: '2026-11-21T08:00:00.000Z',
  finishedAt: null,
});

describe('ordermill events', () => {
  const api = useFakeApi();
  const events = (args: readonly string[], interrupt = new AbortController()) =>
    api.ordermill(['events', ...args], { interrupt });

  it('lists page by page under one head, and says how to continue', async () => {
    api.answerWith([200, { data: [event(3), event(5)], nextAfter: 5 }], [200, { data: [event(7)], nextAfter: 7 }]);
    const { stdout, stderr } = await events(['list', '--type', 'order.sent', '--after', '2', '--limit', '3']);
    expect(api.lines).to.deep.equal([
      'GET /api/events?type=order.sent&after=2&limit=3',
      'GET /api/events?type=order.sent&after=5&limit=1',
    ]);
    expect(stdout.split('\n').map((line) => line.slice(0, 8).trim())).to.deep.equal(['POSITION', '3', '5', '7', '']);
    expect(stderr).to.equal('ordermill: There are more events: pass --after 7.\n');
  });

  it('asks for the largest pages', async () => {
    api.answerWith([200, { data: [], nextAfter: null }]);
    expect((await events(['list', '--limit', '4000'])).stdout).to.equal('No events.\n');
    expect(api.lines).to.deep.equal(['GET /api/events?after=0&limit=1000']);
  });

  it('follows new events until it is interrupted, also while the API restarts', async () => {
    const interrupt = new AbortController();
    const next = { ...event(4), data: { text: '\u0085' } };
    const pages = [[event(3)], [], [next]];
    api.answer = () => {
      if (api.requests.length === 2 || api.requests.length === 3) return [503, { detail: 'Starting.' }];
      const data = pages.shift();
      if (!data) interrupt.abort();
      return [200, { data: data ?? [], nextAfter: null }];
    };
    const { code, stdout, stderr } = await events(['list', '--follow', '--json'], interrupt);
    expect([code, stderr]).to.deep.equal([130, 'ordermill: Starting. (503) Trying again.\n']);
    expect(api.lines.map((line) => /after=(\d+)/.exec(line)?.[1])).to.deep.equal(['0', '3', '3', '3', '3', '4']);
    const listed = stdout.trim().split('\n');
    expect(listed.map((line): unknown => JSON.parse(line))).to.deep.equal([event(3), next]);
  });

  it('starts a replay', async () => {
    api.answerWith([202, replay('waiting', 0)]);
    expect(await events(['replay', 'voucher'])).to.include({ code: 0, stdout: `Replay ${id} sends 4 events to voucher.\n` });
    expect(api.lines).to.deep.equal(['POST /api/events/replays']);
  });

  it('says what --force does, and passes it on', async () => {
    api.answerWith([202, replay('waiting', 0)]);
    expect((await events(['replay', 'voucher', '--force'])).stderr).to.contain('dead letters were discarded are handled too');
    expect(api.requests[0]?.body).to.deep.equal({ service: 'voucher', force: true });
  });

  it('follows a replay to its end while the event store restarts', async () => {
    api.answerWith(
      [202, replay('waiting', 0)],
      [200, replay('running', 2)],
      [503, { detail: 'No answer.' }],
      [200, replay('done', 4)],
    );
    const args = ['replay', 'voucher', '--type', 'order.sent', '--type', 'order.created', '--from', '0', '--to', '9', '--follow'];
    const { code, stdout, progress } = await events(args);
    expect([code, stdout]).to.deep.equal([0, 'Sent 4 of 4 events to voucher.\n']);
    expect(api.requests[0]?.body).to.deep.equal({ service: 'voucher', types: ['order.sent', 'order.created'], from: 0, to: 9 });
    expect(api.lines.slice(1)).to.deep.equal(Array.from({ length: 3 }, () => `GET /api/events/replays/${id}`));
    expect(progress.at(-1)).to.include('2/4 No answer. (503)');
  });

  it('fails when the replay was cancelled or does not exist any more', async () => {
    api.answerWith([202, replay('waiting', 0)], [200, replay('cancelled', 1)]);
    expect(await events(['replay', 'voucher', '--follow'])).to.include({
      code: 1,
      stdout: 'Sent 1 of 4 events to voucher.\n',
      stderr: 'ordermill: The replay was cancelled.\n',
    });
    api.answerWith([202, replay('waiting', 0)], [404, { detail: 'There is no replay with this id.' }]);
    expect(await events(['replay', 'voucher', '--follow'])).to.include({
      code: 1,
      stderr: 'ordermill: There is no replay with this id. (404)\n',
    });
  });

  it('does not stop the replay when it is interrupted', async () => {
    const interrupt = new AbortController();
    api.answer = ({ line }) => {
      if (line.startsWith('POST')) return [202, replay('waiting', 0)];
      interrupt.abort();
      return [200, replay('running', 2)];
    };
    const { code, stderr } = await events(['replay', 'voucher', '--follow'], interrupt);
    expect([code, stderr]).to.deep.equal([
      130,
      `ordermill: The replay continues. To stop it: ordermill events cancel-replay ${id}\n`,
    ]);
    expect(api.lines.some((line) => line.startsWith('DELETE'))).to.equal(false);
  });

  it('cancels a replay', async () => {
    api.answerWith([200, replay('cancelled', 1)]);
    expect(await events(['cancel-replay', id])).to.include({
      code: 0,
      stdout: `Stopped the replay ${id} after 1 of 4 events.\n`,
    });
    expect(api.lines).to.deep.equal([`DELETE /api/events/replays/${id}`]);
  });
});
