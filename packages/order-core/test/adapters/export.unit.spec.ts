import { once } from 'node:events';
import { createLogger, createApp, HttpServer } from '@ordermill/service-kit';
import { expect } from 'chai';
import { cellOf, sendCsv } from '../../src/adapters/export.js';

describe('The export of orders', () => {
  it('writes no cell that a spreadsheet runs as a formula, and leaves other text as it is', () => {
    const cells = {
      '=1+1': "'=1+1",
      '+44 113': "'+44 113",
      ' @SUM(A1)': "' @SUM(A1)",
      '＝1': "'＝1",
      '\t1': `"'\t1"`,
      'a;=1': `"a;'=1"`,
      'a\n-1': `"a\n'-1"`,
      '"=1': `"'""=1"`,
      'Ann "A", Müller-Lee': '"Ann ""A"", Müller-Lee"',
      'ada@example.org': 'ada@example.org',
    };
    expect(Object.keys(cells).map(cellOf)).to.deep.equal(Object.values(cells));
    expect(cellOf('x'.repeat(40_000)).length).to.be.below(32_767);
  });

  it('gets through a long run of invisible characters', () => {
    // U+FEFF is both a space and a format character. A pattern that can match it in two ways never ends.
    const invisible = '\uFEFF'.repeat(2_000);
    expect(cellOf(`a;${invisible}b`)).to.equal(`"a;${invisible}b"`);
    expect(cellOf(`${invisible}=1`)).to.equal(`'${invisible}=1`);
  });

  let server: HttpServer | undefined;
  afterEach(() => server?.drain(0));

  const download = async (parts: AsyncGenerator<string>): Promise<Response> => {
    const ready = () => Promise.resolve({ ok: true, checks: {} });
    server = new HttpServer(
      createApp({ service: 'order', log: createLogger('silent'), ready, middleware: [(ctx) => sendCsv(ctx, parts)] }),
    );
    return fetch(`http://127.0.0.1:${await server.listen('127.0.0.1', 0)}/`);
  };

  async function* failingAfter(parts: readonly string[], wait?: Promise<unknown>): AsyncGenerator<string> {
    yield* parts;
    await wait;
    throw new Error('the database is gone');
  }

  it('answers a failure before the first row with a problem', async () => {
    expect(await download(failingAfter([]))).to.have.property('status', 500);
  });

  it('aborts the download after a later failure', async () => {
    const begun = new EventTarget();
    const response = await download(failingAfter(['head\r\n'], once(begun, 'begun')));
    begun.dispatchEvent(new Event('begun'));
    expect(response.status).to.equal(200);
    expect(await response.text().catch((error: unknown) => error)).to.be.an('error');
  });

  it('reads no further than the client, and stops when the client leaves', async () => {
    const generator = new EventTarget();
    let made = 0;
    async function* many(): AsyncGenerator<string> {
      try {
        for (; made < 1_000; made += 1) yield await Promise.resolve('x'.repeat(1_000_000));
      } finally {
        generator.dispatchEvent(new Event('ended'));
      }
    }
    const ended = once(generator, 'ended');
    const reader = (await download(many())).body?.getReader() ?? expect.fail('no body');
    for (let bytes = 0; bytes < 3_000_000;) bytes += ((await reader.read()).value as Uint8Array).length;
    await reader.cancel();
    await ended;
    expect(made).to.be.within(2, 100);
  });
});
