import { once } from 'node:events';
import { PassThrough } from 'node:stream';
import { text as readText } from 'node:stream/consumers';
import { expect } from 'chai';
import { confirm, ProgressBar, tableOf } from '../../src/cli/terminal.js';

describe('confirm', () => {
  const ask = (isTTY: boolean, interrupted = new AbortController().signal) => {
    const [stdin, stdout, stderr] = [Object.assign(new PassThrough(), { isTTY }), new PassThrough(), new PassThrough()];
    return {
      stdin,
      stderr,
      answer: confirm({ env: {}, stdin, stdout, stderr, interrupted, pause: async () => undefined }, 'Continue?'),
    };
  };

  for (const [text, expected] of [
    ['y', true],
    ['YES', true],
    ['', false],
    ['n', false],
    ['yellow', false],
  ] as const)
    it(`reads "${text}" as ${expected ? 'yes' : 'no'}`, async () => {
      const { stdin, stderr, answer } = ask(true);
      await once(stderr, 'readable');
      expect(String(stderr.read())).to.equal('Continue? [y/N] ');
      stdin.write(`${text}\n`);
      expect(await answer).to.equal(expected);
    });

  it('reads the end of input and an interrupt as no', async () => {
    const ended = ask(true);
    ended.stdin.end();
    expect(await ended.answer).to.equal(false);
    expect(await readText(ended.stderr.end())).to.equal('Continue? [y/N] \n');
    const interrupt = new AbortController();
    const { answer } = ask(true, interrupt.signal);
    interrupt.abort();
    expect(await answer).to.equal(false);
  });

  it('fails without a terminal', async () => {
    expect(await ask(false).answer.catch(String)).to.equal('CommandFailure: Not interactive: pass --yes.');
  });
});

describe('a progress bar', () => {
  const drawnOn = (isTTY: boolean): Promise<string> => {
    const output = Object.assign(new PassThrough(), { isTTY });
    const bar = new ProgressBar(output);
    bar.show({ label: 'sent', done: 1_000, total: 4_000 });
    bar.clear();
    return readText(output.end());
  };

  it('is one line that is cleared at the end', async () => {
    expect(await drawnOn(true)).to.equal(`\r\u001B[K${'█'.repeat(6)}${'░'.repeat(18)} 1,000/4,000 sent\r\u001B[K`);
  });

  it('writes nothing to a file', async () => {
    expect(await drawnOn(false)).to.equal('');
  });
});

describe('a table', () => {
  it('aligns numbers to the right and shows null as a dash', () => {
    const rows = [
      ['order', 12_345, null],
      ['event-store', 2, 'x'],
    ];
    expect(tableOf(['SERVICE', 'EVENTS', 'NOTE'], rows)).to.deep.equal([
      'SERVICE      EVENTS  NOTE',
      'order        12,345  -',
      'event-store       2  x',
    ]);
  });

  it('can have any number of rows', () => {
    const rows = Array.from({ length: 200_000 }, () => ['x']);
    expect(tableOf(['TYPE'], rows)).to.have.length(200_001);
  });
});
