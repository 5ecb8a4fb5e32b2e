import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { type ExportFormat, exportTypes } from '@ordermill/contracts/internal';
import { expect } from 'chai';
import { unzipSync } from 'fflate';
import { readXlsx } from 'hucre/xlsx';
import { SaxesParser } from 'saxes';
import { csvCellOf } from '../../src/http/spreadsheets.js';
import { createApp, createLogger, HttpServer } from '../../src/index.js';
import { type Cell, sendTable } from '../../src/internal.js';

describe('An export', () => {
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
    expect(Object.keys(cells).map(csvCellOf)).to.deep.equal(Object.values(cells));
    expect(csvCellOf('x'.repeat(40_000)).length).to.be.below(32_767);
  });

  it('gets through a long run of invisible characters', () => {
    // U+FEFF is both a space and a format character. A pattern that can match it in two ways never ends.
    const invisible = '\uFEFF'.repeat(2_000);
    expect(csvCellOf(`a;${invisible}b`)).to.equal(`"a;${invisible}b"`);
    expect(csvCellOf(`${invisible}=1`)).to.equal(`'${invisible}=1`);
  });

  let server: HttpServer | undefined;
  afterEach(() => server?.drain(0));

  type Pages = AsyncGenerator<readonly Cell[]>;

  const download = async (pages: Pages, format: ExportFormat): Promise<Response> => {
    const ready = () => Promise.resolve({ ok: true, checks: {} });
    const table = { name: 'things', columns: { value: (cell: Cell) => cell }, pages };
    const log = createLogger('silent');
    server = new HttpServer(createApp({ service: 'order', log, ready, middleware: [(ctx) => sendTable(ctx, table, format)] }));
    return fetch(`http://127.0.0.1:${await server.listen('127.0.0.1', 0)}/`);
  };

  async function* pagesOf(pages: readonly (readonly Cell[])[], failAfter?: Promise<unknown>): Pages {
    yield* pages;
    if (!failAfter) return;
    await failAfter;
    throw new Error('the database is gone');
  }

  it('as CSV leaves a negative amount a number', async () => {
    const response = await download(pagesOf([[{ amount: '-7.50' }], [], ['-7.50']]), 'csv');
    expect(await response.text()).to.equal("value\r\n-7.50\r\n'-7.50\r\n");
  });

  it('as xlsx has amounts as numbers, and everything else as the text that it is', async () => {
    const texts = ['01067', '1234E567', '=1+1', ' a\r\nb <&> \u0007 😀', '_x0041_'];
    const response = await download(pagesOf([texts, [{ amount: '-7.50' }]]), 'xlsx');
    expect(response.headers.get('Content-Type')).to.equal(exportTypes.xlsx);
    expect(response.headers.get('Content-Disposition')).to.equal('attachment; filename="things.xlsx"');
    const { sheets } = await readXlsx(new Uint8Array(await response.arrayBuffer()));
    expect(sheets[0]?.rows.flat()).to.deep.equal(['value', ...texts, -7.5]);
  });

  it('as xlsx is well-formed XML, and keeps every character', async () => {
    const characters = Array.from({ length: 0x10000 }, (_, code) => String.fromCharCode(code)).filter(
      (each) => !/\p{Surrogate}/u.test(each),
    );
    const blocks = Array.from({ length: 8 }, (_, index) => characters.slice(index * 8_192, (index + 1) * 8_192).join(''));
    const texts = [...blocks, '\u{1FFFF}\u{10FFFF}', '_x0041\uFFFF', '_x0041\u0007', '_x005F_x0041_', ']]>'];
    const response = await download(pagesOf([texts, ['a\uD83Db', 'last']]), 'xlsx');
    const file = new Uint8Array(await response.arrayBuffer());
    // The reader of the library accepts malformed XML. This parser throws.
    const parts = Object.values(unzipSync(file));
    for (const part of parts) new SaxesParser().write(new TextDecoder('utf-8', { fatal: true }).decode(part)).close();
    const { sheets } = await readXlsx(file);
    expect(sheets[0]?.rows.flat()).to.deep.equal(['value', ...texts, 'a\uFFFDb', 'last']);
  });

  for (const format of ['csv', 'xlsx'] as const) {
    it(`as ${format} answers a failure before the first row with a problem`, async () => {
      expect(await download(pagesOf([], Promise.resolve()), format)).to.have.property('status', 500);
    });

    it(`as ${format} aborts the download after a later failure`, async () => {
      const begun = new EventTarget();
      const response = await download(pagesOf([['first']], once(begun, 'begun')), format);
      begun.dispatchEvent(new Event('begun'));
      expect(response.status).to.equal(200);
      expect(await response.text().catch((error: unknown) => error)).to.be.an('error');
    });

    it(`as ${format} reads no further than the client, and stops when the client leaves`, async () => {
      const generator = new EventTarget();
      let made = 0;
      async function* many(): Pages {
        try {
          for (; made < 1_000; made += 1)
            yield await Promise.resolve(Array.from({ length: 30 }, () => randomBytes(15_000).toString('hex')));
        } finally {
          generator.dispatchEvent(new Event('ended'));
        }
      }
      const ended = once(generator, 'ended');
      const reader = (await download(many(), format)).body?.getReader() ?? expect.fail('no body');
      for (let bytes = 0; bytes < 1_000_000;) bytes += ((await reader.read()).value as Uint8Array).length;
      // The client pauses until the server has stopped reading pages.
      let before = -1;
      const isReading = (): boolean => before < made && made < 100;
      for (; isReading(); await sleep(100)) before = made;
      await reader.cancel();
      await ended;
      expect(made).to.be.within(1, 99);
    });
  }
});
