import { once } from 'node:events';
import type { ServerResponse } from 'node:http';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { type ExportFormat, exportTypes } from '@ordermill/contracts/internal';
import type { OperationRequest } from '@ordermill/http-kit';
import { csvOf, type Table, xlsxOf } from './spreadsheets.js';

type Context = Pick<OperationRequest['ctx'], 'status' | 'set' | 'respond' | 'res' | 'method' | 'app'>;

/**
 * Sends a table as a file, as fast as the client reads it. A failure on the first page rejects. A later one aborts the connection without the last
 * chunk, which every HTTP client reports as an error.
 */
export const sendTable = async <Row>(ctx: Context, table: Table<Row>, format: ExportFormat = 'csv'): Promise<void> => {
  const first = await table.pages.next();
  ctx.status = 200;
  ctx.set({
    'Content-Type': format === 'csv' ? `${exportTypes.csv}; charset=utf-8` : exportTypes.xlsx,
    'Content-Disposition': `attachment; filename="${table.name}.${format}"`,
    'Cache-Control': 'no-store',
  });
  ctx.respond = false;
  const { res } = ctx;
  if (ctx.method === 'HEAD') return void res.end();
  res.setMaxListeners(0); // `pipeline` adds several listeners, besides the ones for logs and metrics
  res.flushHeaders();
  const begun = { ...table, pages: atPaceOf(res, first.done ? [] : first.value, table.pages) };
  try {
    const parts = format === 'csv' ? withEndMark(csvOf(begun), res) : xlsxOf(begun);
    await pipeline(Readable.from(parts, { highWaterMark: 1 }), res);
  } catch (error) {
    ctx.app.emit('error', error);
  }
};

/** Reads a page only when the client has taken what was sent. The compression of xlsx would otherwise buffer the whole file for a slow client. */
async function* atPaceOf<Page>(res: ServerResponse, first: Page, rest: AsyncIterable<Page>): AsyncGenerator<Page> {
  const gone = new AbortController();
  res.once('close', () => gone.abort());
  yield first;
  for await (const page of rest) {
    if (res.writableNeedDrain) await once(res, 'drain', { signal: gone.signal });
    gone.signal.throwIfAborted();
    yield page;
  }
}

/**
 * Some proxies hide an aborted connection, and some clients keep what they got. So a CSV file itself says that it is incomplete. An incomplete xlsx
 * file does not open.
 */
async function* withEndMark(parts: AsyncIterable<string>, res: ServerResponse): AsyncGenerator<string> {
  try {
    yield* parts;
  } catch (error) {
    if (!res.destroyed)
      await new Promise((resolve) => res.once('close', resolve).write('"EXPORT FAILED: this file is incomplete', resolve));
    throw error;
  }
}
