import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect } from 'chai';
import { time } from '../../src/cli/input.js';
import { useFakeApi } from '../support/api.js';

describe('input as people type and save it', () => {
  const api = useFakeApi();
  const id = 'payment.7d9f2c14-3b6a-4e0f-9a55-1c2d3e4f5a6b';

  for (const [typed, query] of [
    [['--service', ' event‑store '], 'service=event-store'],
    [['--limit', '1000'], 'limit=1000'],
    [['--text', '–Limit'], 'text=–Limit'],
    [['--failed-before', ' 2026–01–02 03:04z'], 'failedBefore=2026-01-02T03:04:00.000Z'],
  ] as const)
    it(`reads ${typed.join(' ')}`, async () => {
      api.answerWith([200, { data: [], nextCursor: null }]);
      expect(await api.ordermill(['dead-letters', 'list', ...typed])).to.include({ code: 0 });
      expect(decodeURIComponent(api.lines[0] ?? '').split(/[?&]/)).to.include(query);
    });

  it('reads an age in words', () => {
    for (const age of ['2H', '2 hours', '120 min']) expect(Date.parse(time(age))).to.be.closeTo(Date.now() - 7_200_000, 30_000);
  });

  for (const [option, value, cause] of [
    ['--limit', '1,000', 'whole number'],
    ['--limit', '1.000', 'whole number'],
    ['--limit', '1,5', 'whole number'],
    ['--failed-before', '2026-02-30', 'There is no day 2026-02-30'],
    ['--failed-before', '3M', 'minutes or months'],
  ] as const)
    it(`refuses ${option} ${value}`, async () => {
      expect((await api.ordermill(['dead-letters', 'discard', '--yes', option, value])).stderr).to.include(cause);
      expect(api.requests).to.deep.equal([]);
    });

  const text = '{\r\n  "name": "Müller"\r\n}\r\n';
  const redrive = async (bytes: Buffer): Promise<string> => {
    const directory = await mkdtemp(join(tmpdir(), 'ordermill-'));
    await writeFile(join(directory, 'event.json'), bytes);
    api.answerWith([200, { id, status: 'redriven' }]);
    const { stderr } = await api.ordermill(['dead-letters', 'redrive', id, '--edit', join(directory, 'event.json')]);
    await rm(directory, { recursive: true });
    return stderr;
  };

  it('reads UTF-8, with and without a byte-order mark', async () => {
    for (const saved of [text, `\uFEFF${text}`]) {
      expect(await redrive(Buffer.from(saved))).to.equal('');
      expect(api.requests.pop()?.body).to.deep.equal({ body: { name: 'Müller' } });
    }
  });

  it('refuses a file in any other encoding, and names the place of a trailing comma', async () => {
    const others = [Buffer.from(text, 'latin1'), Buffer.from(`\uFEFF${text}`, 'utf16le'), Buffer.from('{}', 'utf16le')];
    for (const bytes of others) expect(await redrive(bytes)).to.include('event.json is not UTF-8. Save it as UTF-8.');
    expect(await redrive(Buffer.from('{"a":1,}'))).to.match(/event\.json is not JSON: .*position 7/);
    expect(api.requests).to.deep.equal([]);
  });
});
