import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect } from 'chai';
import { useFakeApi } from '../../support/api.js';

const letter = (n: number) => ({
  id: `payment.00000000-0000-4000-8000-00000000000${n}`,
  service: 'payment',
  type: 'order.created',
  subject: 's',
  eventId: `e${n}`,
  reason: 'rejected',
  error: 'Error: no\nmore',
  tries: 3,
  firstFailedAt: '2026-11-21T08:00:00.000Z',
  failedAt: `2026-11-21T08:00:0${n}.000Z`,
});
const { id } = letter(1);

const jobId = 'j1';
const job = (status: string, sent: number, more: object = {}) => ({
  id: jobId,
  status,
  startedAt: '2026-11-21T08:00:00.000Z',
  finishedAt: null,
  actor: 'ann',
  total: 83,
  sent,
  failedAgain: 0,
  tooOld: 0,
  error: null,
  ...more,
});

describe('ordermill dead-letters', () => {
  const api = useFakeApi();
  const deadLetters = (args: readonly string[], options?: Parameters<typeof api.ordermill>[1]) =>
    api.ordermill(['dead-letters', ...args], options);
  const bodies = () => api.requests.map(({ body }) => body);

  describe('list', () => {
    it('loads the largest pages until it has enough letters', async () => {
      api.answerWith(
        [200, { data: [letter(3), letter(2)], nextCursor: 'next', unavailable: ['voucher'] }],
        [200, { data: [letter(1)], nextCursor: null }],
      );
      const { code, stdout, stderr } = await deadLetters([
        'list',
        '--service',
        'payment',
        '--error',
        'no way',
        '--limit',
        '10002',
      ]);
      expect(code).to.equal(1);
      expect(api.lines).to.deep.equal([
        'GET /api/ops/dead-letters?service=payment&error=no+way&limit=10000',
        'GET /api/ops/dead-letters?service=payment&error=no+way&limit=10000&cursor=next',
      ]);
      expect(stdout.split('\n').slice(0, 2)).to.deep.equal([
        'ID                                            FAILED AT             TYPE           REASON    TRIES  ERROR',
        'payment.00000000-0000-4000-8000-000000000003  2026-11-21 08:00:03Z  order.created  rejected      3  Error: no',
      ]);
      expect(stderr).to.equal('ordermill: No answer from voucher: the result is incomplete.\n');
    });

    for (const command of ['list', 'groups'])
      it(`does not say that there are none if ${command} could not read them, and says why`, async () => {
        api.answerWith([200, { data: [], nextCursor: null, unavailable: ['payment'], reasons: ['They are locked.'] }]);
        expect(await api.ordermill(['dead-letters', command])).to.include({
          code: 1,
          stdout: '',
          stderr: 'ordermill: No answer from payment: the result is incomplete.\nThey are locked.\n',
        });
      });

    it('prints JSON, and a warning when there are more letters', async () => {
      api.answerWith([200, { data: [letter(3), letter(2)], nextCursor: 'next' }]);
      const { stdout, stderr } = await deadLetters(['list', '--json', '--limit', '2']);
      expect(JSON.parse(stdout)).to.deep.equal({ data: [letter(3), letter(2)], nextCursor: 'next', unavailable: [] });
      expect(stderr).to.equal('ordermill: There are more dead letters: raise --limit.\n');
    });

    it('accepts an age instead of a time', async () => {
      api.answerWith([200, { data: [], nextCursor: null }]);
      const { stdout } = await deadLetters(['list', '--failed-before', '2h', '--failed-after', '2026-01-02T03:04:05+01:00']);
      expect(stdout).to.equal('No dead letters.\n');
      const query = new URLSearchParams(api.lines[0]?.split('?')[1]);
      expect(Date.parse(query.get('failedBefore') ?? '')).to.be.closeTo(Date.now() - 7_200_000, 5_000);
      expect(query.get('failedAfter')).to.equal('2026-01-02T02:04:05.000Z');
    });
  });

  it('groups letters by cause', async () => {
    const { service, type, reason, error, firstFailedAt } = letter(1);
    const group = { service, type, reason, error, count: 4_000, firstFailedAt, lastFailedAt: letter(9).failedAt };
    api.answerWith([200, { data: [group] }]);
    const { stdout } = await deadLetters(['groups', '--text', 'demo', '--subject', 's']);
    expect(api.lines).to.deep.equal(['GET /api/ops/dead-letters/groups?text=demo&subject=s']);
    expect(stdout.split('\n')[1]).to.equal(
      '  4,000  payment  order.created  rejected  2026-11-21 08:00:00Z  2026-11-21 08:00:09Z  Error: no',
    );
  });

  it('shows the error, the stack and the event of a letter', async () => {
    const body = '{"id":"e1"}';
    api.answerWith([200, { ...letter(1), stack: 'Error: no\n    at pay', body, bodyEncoding: 'utf8', event: { id: 'e1' } }]);
    const { stdout } = await deadLetters(['show', id]);
    expect(api.lines).to.deep.equal([`GET /api/ops/dead-letters/${id}`]);
    expect(stdout).to.match(/^id: +payment\.0[^]*Error: no\n {4}at pay\n\n\{\n {2}"id": "e1"\n\}\n$/);
  });

  it('shows a message without its control characters, which could clear the screen', async () => {
    const body = 'a\tb\n\u001B[2Jc';
    api.answerWith([200, { ...letter(1), stack: '', body, bodyEncoding: 'utf8', event: null }]);
    expect((await deadLetters(['show', id])).stdout).to.match(/\na\tb\n\uFFFD\[2Jc\n$/);
  });

  describe('redrive', () => {
    it('starts a job, shows its progress and waits for letters that fail again', async () => {
      api.answerWith(
        [202, job('running', 0, { tooOld: 2 })],
        [200, job('running', 40)],
        [503, { detail: 'No answer from operations.' }],
        [200, job('done', 83)],
        [200, job('done', 83, { failedAgain: 83 })],
      );
      const { code, stdout, stderr, progress } = await deadLetters([
        'redrive',
        '--type',
        'order.created',
        '--rate',
        '50',
        '--force',
      ]);
      expect([code, stdout]).to.deep.equal([0, 'Sent 83 of 83 dead letters, 83 failed again.\n']);
      expect(stderr).to.equal(
        'ordermill: Left out 2 dead letters older than the redrive window: pass --force to send them too.\n',
      );
      expect(api.requests[0]).to.deep.include({
        line: 'POST /api/ops/dead-letters/redrives',
        body: { type: 'order.created', ratePerSecond: 50, force: true },
      });
      expect(new Set(api.lines.slice(1))).to.deep.equal(new Set([`GET /api/ops/dead-letters/redrives/${jobId}`]));
      expect(progress).to.include(`${'█'.repeat(12)}${'░'.repeat(12)} 40/83 sent, 0 failed again`);
      expect(progress.some((line) => line.includes('No answer from operations.'))).to.equal(true);
    });

    it('ends when no letter fails again for some seconds', async () => {
      api.answerWith([202, job('running', 0)], [200, job('done', 83)]);
      const { code, stdout } = await deadLetters(['redrive', '--all', '--json']);
      expect([code, JSON.parse(stdout)]).to.deep.equal([0, job('done', 83)]);
      expect(api.requests[0]?.body).to.deep.equal({ all: true });
    });

    it('stops the job when it is interrupted', async () => {
      const interrupt = new AbortController();
      api.answer = ({ line }) => {
        if (line.startsWith('POST')) return [202, job('running', 0)];
        if (line.startsWith('DELETE')) return [200, job('stopped', 40)];
        interrupt.abort();
        return [200, job('running', 20)];
      };
      const { code, stdout } = await deadLetters(['redrive', '--all'], { interrupt });
      expect(api.lines.at(-1)).to.equal(`DELETE /api/ops/dead-letters/redrives/${jobId}`);
      expect(code).to.equal(130);
      expect(stdout).to.equal('Stopped: sent 40 of 83 dead letters, 0 failed again. The same command sends the rest.\n');
    });

    it('says once why the job waits, apart from the progress bar', async () => {
      const waiting = job('running', 0, { error: 'No instance runs the consumer.' });
      api.answerWith([202, job('running', 0)], [200, waiting], [200, waiting], [200, job('done', 83)]);
      expect(await deadLetters(['redrive', '--all'])).to.include({
        code: 0,
        stdout: 'Sent 83 of 83 dead letters, 0 failed again.\nRetries can take minutes: list the dead letters again later.\n',
        stderr: 'ordermill: The redrive is waiting: No instance runs the consumer.\n',
      });
    });

    it('fails when the job fails', async () => {
      api.answerWith([202, job('running', 0)], [200, job('failed', 40, { error: 'The queue was deleted.', failedAgain: 40 })]);
      const { code, stdout, stderr } = await deadLetters(['redrive', '--all']);
      expect([code, stderr]).to.deep.equal([1, 'ordermill: The redrive failed: The queue was deleted.\n']);
      expect(stdout).to.equal('Sent 40 of 83 dead letters, 40 failed again.\n');
    });

    it('sends the oldest letters with --limit, and only counts with --dry-run', async () => {
      const counts = { matched: 7, remaining: 2, tooOld: 0 };
      api.answerWith([200, { ...counts, redriven: 5 }], [200, { ...counts, redriven: 0 }]);
      expect((await deadLetters(['redrive', '--all', '--limit', '5'])).stdout).to.equal('Sent 5 of 7 dead letters.\n');
      const counted = await deadLetters(['redrive', '--all', '--limit', '5', '--dry-run']);
      expect(counted.stdout).to.equal('Would send 5 of 7 dead letters.\n');
      expect(bodies()).to.deep.equal([
        { all: true, limit: 5 },
        { all: true, limit: 5, dryRun: true },
      ]);
    });

    it('fails when it left out services, and says why', async () => {
      const refused = [{ service: 'voucher', code: 'dead_letters_busy', detail: 'These dead letters are in use.' }];
      api.answerWith([200, { matched: 1, redriven: 1, remaining: 0, tooOld: 0, unavailable: ['order'], refused }]);
      expect(await deadLetters(['redrive', '--all', '--limit', '9'])).to.include({
        code: 1,
        stdout: 'Sent 1 of 1 dead letter.\n',
        stderr: 'ordermill: Some services were left out: no answer from order; voucher: These dead letters are in use.\n',
      });
    });

    it('sends one letter, or the event of a file instead', async () => {
      const directory = await mkdtemp(join(tmpdir(), 'ordermill-test-'));
      const file = join(directory, 'event.json');
      api.answerWith([200, { id, status: 'redriven' }]);
      try {
        expect((await deadLetters(['redrive', id])).stdout).to.equal(`Sent ${id}.\n`);
        await writeFile(file, '{"id":"e1","data":{"n":2}}');
        expect((await deadLetters(['redrive', id, '--edit', file])).code).to.equal(0);
        expect(bodies()).to.deep.equal([{}, { body: { id: 'e1', data: { n: 2 } } }]);
        await writeFile(file, '[1]');
        expect((await deadLetters(['redrive', id, '--edit', file])).stderr).to.match(
          /is not a JSON object\. Nothing was sent\.\n$/,
        );
        expect(api.requests).to.have.length(2);
      } finally {
        await rm(directory, { recursive: true });
      }
    });

    it('opens the event in an editor', async () => {
      api.answer = ({ line }) =>
        line.startsWith('GET')
          ? [200, { ...letter(1), stack: '', body: '{"n":1}', bodyEncoding: 'utf8', event: { n: 1 } }]
          : [200, { id, status: 'redriven' }];
      const { PATH = '' } = process.env;
      const edited = await deadLetters(['redrive', id, '--edit', '-'], { env: { PATH, EDITOR: 'sed -i s/1/42/' } });
      expect(edited.stdout).to.equal(`Sent ${id} with the edited event.\n`);
      expect(bodies().at(-1)).to.deep.equal({ body: { n: 42 } });
      const unchanged = await deadLetters(['redrive', id, '--edit', '-'], { env: { PATH, EDITOR: 'true' } });
      expect(unchanged).to.include({ code: 1, stderr: 'ordermill: The event was not changed. Nothing was sent.\n' });
      const failed = await deadLetters(['redrive', id, '--edit', '-'], { env: { PATH, EDITOR: 'false' } });
      expect(failed).to.include({ code: 1, stderr: 'ordermill: false failed. Nothing was sent.\n' });
    });
  });

  describe('discard', () => {
    /** Answers like a service with some dead letters. */
    const holdLetters = (letters: number): void => {
      let left = letters;
      api.answer = ({ body }) => {
        const { dryRun, limit = 1_000 } = body as { readonly dryRun?: boolean; readonly limit?: number };
        const matched = left;
        const discarded = dryRun ? 0 : Math.min(left, limit);
        left -= discarded;
        return [200, { matched, discarded, remaining: left }];
      };
    };

    /** What was sent, and up to which time. */
    const sent = () => {
      const all = bodies().map((body) => body as { readonly failedBefore: string });
      return { times: all.map(({ failedBefore }) => failedBefore), rest: all.map(({ failedBefore: _time, ...rest }) => rest) };
    };

    it('asks first, and discards in steps the letters that were there before', async () => {
      holdLetters(2_500);
      expect(await deadLetters(['discard', '--type', 'order.sent'])).to.include({
        code: 1,
        stderr: 'ordermill: Not interactive: pass --yes.\n',
      });
      const refused = await deadLetters(['discard', '--type', 'order.sent'], { input: 'n\n' });
      expect(refused).to.include({ code: 0, stdout: '' });
      expect(refused.stderr).to.equal('Discard 2,500 of 2,500 dead letters? This cannot be undone. [y/N] ');
      expect(sent().rest).to.deep.equal([
        { type: 'order.sent', dryRun: true },
        { type: 'order.sent', dryRun: true },
      ]);
      const accepted = await deadLetters(['discard', '--type', 'order.sent', '--limit', '2300'], { input: 'y\n' });
      expect(accepted.stdout).to.equal('Discarded 2,300 of 2,300 dead letters.\n');
      expect(sent().rest.slice(3)).to.deep.equal([1_000, 1_000, 300].map((limit) => ({ type: 'order.sent', limit })));
      expect(new Set(sent().times.slice(2)).size).to.equal(1);
    });

    it('finishes the current step when it is interrupted', async () => {
      holdLetters(2_500);
      const [interrupt, { answer }] = [new AbortController(), api];
      api.answer = (request) => {
        if (api.requests.length === 2) interrupt.abort();
        return answer(request);
      };
      const { code, stdout } = await deadLetters(['discard', '--reason', 'invalid', '--yes'], { interrupt });
      expect([code, stdout]).to.deep.equal([130, 'Discarded 1,000 of 2,500 dead letters.\n']);
    });

    it('only counts with --dry-run', async () => {
      holdLetters(7);
      const { stdout } = await deadLetters(['discard', '--reason', 'invalid', '--dry-run', '--json']);
      expect(JSON.parse(stdout)).to.deep.include({ matched: 7, discarded: 0 });
      expect(sent().rest).to.deep.equal([{ reason: 'invalid', dryRun: true }]);
    });

    it('discards one letter', async () => {
      api.answerWith([204]);
      expect(await deadLetters(['discard', id, '--yes'])).to.include({ code: 0, stdout: `Discarded ${id}.\n` });
      expect(api.lines).to.deep.equal([`DELETE /api/ops/dead-letters/${id}`]);
    });
  });

  it('lists the actions of operators', async () => {
    const action = { id: 'o', service: 'payment', at: '2026-11-21T08:00:00.000Z', actor: 'ann', action: 'edit' };
    api.answerWith([200, { data: [{ ...action, letterId: 'payment.1', eventId: 'e1', eventType: null }], nextCursor: null }]);
    const { stdout } = await deadLetters(['log', '--service', 'payment']);
    expect(api.lines).to.deep.equal(['GET /api/ops/audit?service=payment&limit=50']);
    expect(stdout).to.match(/^TIME .*\n2026-11-21 08:00:00Z {2}ann +edit +payment\.1 +- +e1\n$/);
  });

  for (const args of [
    ['redrive'],
    ['redrive', 'payment.1', '--all'],
    ['redrive', '--all', '--edit', 'x'],
    ['redrive', '--all', '--rate', '0'],
    ['redrive', '--all', '--rate', '5', '--limit', '5'],
    ['redrive', '--all', '--limit', '1001'],
    ['redrive', 'payment.1', '--edit', '/does/not/exist'],
    ['discard'],
    ['discard', '--yes'],
    ['discard', 'payment.1', '--type', 'x'],
    ['list', '--limit', 'ten'],
    ['list', '--reason', 'bad luck'],
    ['list', '--failed-before', 'yesterday'],
  ])
    it(`rejects "${args.join(' ')}" without a request`, async () => {
      const { code, stderr } = await deadLetters(args);
      expect([code, api.requests]).to.deep.equal([1, []]);
      expect(stderr).to.match(/^(ordermill|error): .+\n/);
      expect(stderr).not.to.match(/\n {4}at /);
    });
});
