import { setTimeout as sleep } from 'node:timers/promises';
import type pg from 'pg';
import { type Bench, compare } from '../run.js';
import { ordermill, type RunningService, withServices } from '../services.js';
import { atMost, type Check, median, ratios } from '../statistics.js';

const reads = 30;
const dayMs = 86_400_000;

/** The orders that wait to be sent, at both sizes. */
const waiting = { whole: 60, partly: 20 };

/** The smaller shop has taken orders for this many days. The larger one takes as many per day, and has done so for longer. */
const daysOfFew = 20;

interface Page {
  readonly data: readonly unknown[];
  readonly nextCursor: string | null;
}

/** The portal's To send and the ledger of one day, in a shop with 10,000 orders and in one with a million. */
export const backOffice = (bench: Bench): Promise<readonly Check[]> =>
  withServices(
    bench,
    ordermill('order', 'payment'),
    async ({ order, payment }) => {
      const many = bench.size ?? 1_000_000;
      const few = Math.max(Math.ceil(many / 100), daysOfFew);
      const perDay = Math.floor(few / daysOfFew);
      const model = await placeOrders(order);
      const day = new Date(Date.now() - (daysOfFew / 2) * dayMs).toISOString().slice(0, 10);
      const toSend = `${order.url}/api/orders?all=true&onHold=false&sort=oldest&limit=100`;

      const measure = async (): Promise<Times> => ({
        'ms To send': await time([`${toSend}&status=confirmed`, `${toSend}&fulfilment=partial`], waiting.whole + waiting.partly),
        'ms a ledger': await time([`${payment.url}/api/payments/ledger?from=${day}&to=${day}&limit=100`], perDay),
      });

      let stored = 0;
      const measureAt = async (orders: number) => {
        bench.print(`  storing ${orders} orders`);
        const copies = { model, from: stored + 1, to: orders, perDay, signal: bench.signal };
        await Promise.all([copyOrder(order.database, orderTables, copies), copyOrder(payment.database, paymentTables, copies)]);
        stored = orders;
        await warmUp(bench, measure);
        const { Ordermill } = await compare(bench, { Ordermill: measure });
        return Ordermill;
      };

      const [before, after] = [await measureAt(few), await measureAt(Math.max(many, few))];
      const sizes = `with ${many.toLocaleString('en-US')} orders instead of ${few.toLocaleString('en-US')}`;
      return [
        atMost(2, `× the time of To send ${sizes}`, ratios(after['ms To send'], before['ms To send'])),
        atMost(2, `× the time of a day's ledger ${sizes}`, ratios(after['ms a ledger'], before['ms a ledger'])),
      ];
    },
    { FULFILMENT: 'manual' },
  );

type Times = Readonly<Record<'ms To send' | 'ms a ledger', number>>;

/** With fewer rounds, Node.js is still optimizing the services and this client. */
const warmUpRounds = 40;

/** Both sizes run in the same processes, one after the other. Without a warm-up, the second size would seem faster just because it is second. */
const warmUp = async ({ print, signal }: Bench, measure: () => Promise<Times>): Promise<void> => {
  print(`  warming up with ${warmUpRounds * reads} reads of each list`);
  for (let round = 0; round < warmUpRounds; round += 1) {
    signal.throwIfAborted();
    const times = Object.entries(await measure());
    // These lines show whether the times have settled.
    if (round % 8 === 0) print(`    ${times.map(([unit, ms]) => `${ms.toFixed(1)} ${unit}`).join(', ')}`);
  }
};

const call = async <Answer>(url: string, body?: object): Promise<Answer> => {
  const headers = { authorization: 'Bearer admin', 'content-type': 'application/json' };
  const response = await fetch(url, { headers, ...(body && { method: 'POST', body: JSON.stringify(body) }) });
  if (!response.ok) throw new Error(`${url} answered ${response.status}: ${await response.text()}`);
  return (await response.json()) as Answer;
};

/** The median time to read all pages of these lists. It checks their length, because an empty list would be fast at any size. */
const time = async (lists: readonly string[], expected: number): Promise<number> => {
  const times: number[] = [];
  for (let read = 0; read < reads; read += 1) {
    const began = performance.now();
    let entries = 0;
    for (const list of lists)
      for (let cursor: string | null = ''; cursor !== null;) {
        const page: Page = await call(cursor ? `${list}&cursor=${cursor}` : list);
        entries += page.data.length;
        cursor = page.nextCursor;
      }
    times.push(performance.now() - began);
    if (entries !== expected) throw new Error(`${lists.join(' and ')}: ${entries} entries instead of ${expected}`);
  }
  return median(times);
};

/** Places the waiting orders, and a delivered one that is the model for all others. Resolves with the id of the model. */
const placeOrders = async ({ url }: RunningService): Promise<string> => {
  const shippingAddress = { name: 'Ada Example', line1: '1 Mill Lane', city: 'Leeds', country: 'GB' };
  const paidOrder = async (): Promise<string> => {
    const { id } = await call<{ id: string }>(`${url}/api/orders`, {
      items: [{ name: 'mug', price: 12, quantity: 3 }],
      shippingAddress,
    });
    const signal = AbortSignal.timeout(60_000);
    while ((await call<{ status: string }>(`${url}/api/orders/${id}/status`)).status !== 'confirmed')
      await sleep(20, undefined, { signal });
    return id;
  };
  for (let count = 0; count < waiting.whole; count += 1) await paidOrder();
  for (let count = 0; count < waiting.partly; count += 1)
    await call(`${url}/api/orders/${await paidOrder()}/parcels`, { lines: [{ line: 0, quantity: 1 }] });
  const model = await paidOrder();
  for (const step of ['send', 'deliver']) await call(`${url}/api/orders/${model}/${step}`, {});
  // A filtered list waits until the search keys are written, which are copied too.
  await call(`${url}/api/orders?all=true&onHold=false`);
  return model;
};

/** SQL for the columns in which a copy differs from the model. The first column holds the id of the order. */
type Changes = Readonly<Record<string, string>>;

const times = { created_at: 'copy.at', updated_at: 'copy.at' };

// `internal` keeps the relay from publishing the copies.
const log: Changes = {
  subject: 'copy.id',
  stream: 'replace(model.stream, model.subject, copy.id::text)',
  id: `model.id || '-' || copy.n`,
  time: 'copy.at',
  internal: 'true',
  transaction_id: 'model.transaction_id',
};

const orderTables = {
  orders: { id: 'copy.id', ...times },
  order_keys: { id: 'copy.id', created_at: 'copy.at' },
  'eventing.event_log': log,
};
const paymentTables = { payments: { order_id: 'copy.id', ...times }, 'eventing.event_log': log };

interface Copies {
  readonly model: string;
  /** The numbers of the copies. A higher number is older. */
  readonly from: number;
  readonly to: number;
  readonly perDay: number;
  readonly signal: AbortSignal;
}

/** Copies the rows that the services wrote for one order, because placing a million orders would take hours. */
const copyOrder = async (
  database: pg.Pool,
  tables: Readonly<Record<string, Changes>>,
  { model, from, to, perDay, signal }: Copies,
): Promise<void> => {
  const client = await database.connect();
  try {
    // Without triggers, the order service does not index again what is copied with its keys.
    await client.query(`set session_replication_role = replica; set timezone = 'UTC'`);
    for (const [table, changes] of Object.entries(tables)) {
      const { rows } = await client.query<{ name: string }>(
        `select attname as name from pg_attribute where attrelid = $1::regclass and attnum > 0 and not attisdropped and attidentity = ''`,
        [table],
      );
      await client.query(`create temporary table model as select * from ${table} where ${Object.keys(changes)[0]} = '${model}'`);
      for (let first = from; first <= to; first += 50_000) {
        signal.throwIfAborted();
        await client.query(
          `insert into ${table} (${rows.map(({ name }) => `"${name}"`).join()})
           select ${rows.map(({ name }) => changes[name] ?? `model."${name}"`).join()}
           from (select n, md5(n::text)::uuid as id, date_trunc('day', now()) - (n - 0.5) / $3 * interval '1 day' as at
                 from generate_series($1::integer, $2::integer) n) copy cross join model`,
          [first, Math.min(first + 49_999, to), perDay],
        );
      }
      await client.query('drop table model');
    }
    await client.query('vacuum analyze');
  } finally {
    client.release(true);
  }
};
