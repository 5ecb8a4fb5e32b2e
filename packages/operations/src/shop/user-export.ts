import { Readable } from 'node:stream';
import type { ServiceDatabase } from '@ordermill/console/internal';
import type { OrderNote } from '@ordermill/contracts';
import { archiveService } from '@ordermill/contracts/internal';
import { archivedEventsSql } from '@ordermill/event-store-core/operations';
import { exportOrders } from '@ordermill/order-core/operations';
import { withRefundNotes } from '@ordermill/payment-core/operations';
import type { z } from 'zod';
import { askServices, findAddedServices } from './added-services.js';
import { databaseOf, listUncovered, readOrders, views, withoutMissing } from './user-data.js';

type Row = Readonly<Record<string, unknown>>;
type Batches = AsyncIterable<readonly object[]> | Iterable<readonly object[]>;

/**
 * Streams everything that the services store about a user, as one JSON object. It rejects if a database or an added service does not
 * answer before streaming starts. A later failure aborts the stream, so that a client cannot mistake a partial export for a complete one.
 */
export const exportUser = async (userId: string, all: readonly ServiceDatabase[]): Promise<Readable> => {
  const [ofOrders, ofPayments] = [databaseOf(all, 'order'), databaseOf(all, 'payment')];
  const { ids, orderIds } = await readOrders(userId, all);
  const notes: OrderNote[] = [];
  const lists: Readonly<Record<string, Batches>> = {
    orders: await readInBatches(ofOrders, views.order.rows, userId, 'id', async (rows) => {
      const exported = await exportOrders(ofOrders, rows);
      notes.push(...exported.notes);
      return exported.orders;
    }),
    // Reading the orders has filled this list by the time it is written.
    notes: [notes],
    payments: await readInBatches(ofPayments, views.payment.rows, userId, 'order_id', (rows) =>
      withRefundNotes(ofPayments, toResponses(views.payment.response, rows)),
    ),
    vouchers: await readInBatches(databaseOf(all, 'voucher'), views.voucher.rows, userId, 'order_id', (rows) =>
      toResponses(views.voucher.response, rows),
    ),
    events: await readInBatches(databaseOf(all, archiveService), archivedEventsSql, ids, 'position', (rows) =>
      rows.map(({ event, position }) => ({ ...(event as object), position: Number(position) })),
    ),
  };
  const { answering, uncovered } = await findAddedServices(await withoutMissing(all));
  const results = await askServices(answering, { export: { userId, orderIds } });
  // A service can be named "notes".
  const ofServices = results.map(([name, result]) => [Object.hasOwn(lists, name) ? `${name}Service` : name, result] as const);
  return Readable.from(writeJson({ userId, ...Object.fromEntries(ofServices), ...listUncovered(uncovered) }, lists), {
    objectMode: false,
  });
};

async function* writeJson(fields: object, lists: Readonly<Record<string, Batches>>): AsyncGenerator<string> {
  yield JSON.stringify(fields).slice(0, -1);
  for (const [name, batches] of Object.entries(lists)) {
    yield `,"${name}":[`;
    let separator = '';
    for await (const batch of batches) {
      if (batch.length === 0) continue;
      yield separator + JSON.stringify(batch).slice(1, -1);
      separator = ',';
    }
    yield ']';
  }
  yield '}';
}

const batchBytes = 1024 * 1024;

/** Lists the keys and sizes of a query's rows now, and reads about a mebibyte of the rows whenever the next batch is needed. */
const readInBatches = async (
  database: ServiceDatabase,
  query: string,
  parameter: unknown,
  keyColumn: string,
  convert: (rows: readonly Row[]) => Promise<readonly object[]> | readonly object[],
): Promise<Batches> => {
  const sizes = await database.query<{ key: string; bytes: number }>({
    text: `select ${keyColumn} as key, octet_length(stored::text) as bytes from (${query}) stored`,
    values: [parameter],
  });
  const batches: string[][] = [];
  let room = 0;
  for (const { key, bytes } of sizes) {
    if (room <= 0) {
      batches.push([]);
      room = batchBytes;
    }
    batches.at(-1)?.push(key);
    room -= bytes;
  }
  const text = `select * from (${query}) stored where ${keyColumn} = any($2)`;
  return {
    async *[Symbol.asyncIterator]() {
      for (const keys of batches) {
        const rows = await database.query<Row>({ text, values: [parameter, keys] });
        if (rows.length < keys.length) throw new Error("the user's data was erased or rebuilt during its export");
        yield await convert(rows);
      }
    },
  };
};

/** Applies the API's defaults to null or missing columns, and to fields that are missing from JSON columns. */
const toResponses = (response: z.ZodObject, rows: readonly Row[]): readonly Row[] => {
  const valueOf = (field: z.ZodType, stored: unknown): unknown => {
    const parsed = field.safeParse(stored ?? null);
    return parsed.success ? parsed.data : (stored ?? undefined);
  };
  const fields = Object.entries<z.ZodType>(response.shape);
  return rows.map((row) => Object.fromEntries(fields.map(([name, field]) => [name, valueOf(field, row[snakeCase(name)])])));
};

const snakeCase = (name: string): string => name.replaceAll(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`);
