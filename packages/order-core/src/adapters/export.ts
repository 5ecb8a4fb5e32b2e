import { orderNumberOf } from '@ordermill/contracts';
import type { ServerResponse } from 'node:http';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { formatMoney, parseMoney } from '@ordermill/kernel';
import type { OperationRequest } from '@ordermill/service-kit';
import type { PaymentSummaries } from '../application/ports.js';
import { holdReasonOf, type Order } from '../domain/order.js';
import type { PaymentSummary } from '../domain/payment.js';
import { signedPriceOf } from '../domain/pricing.js';

type Column = (order: Order, payment: PaymentSummary | undefined) => string | null | undefined;

/** An order on credit is `confirmed` before it is paid, so the status of its payment does not tell. */
const unpaidInvoiceOf: Column = ({ status, amount, discount, currency }, payment) => {
  const isOpen = payment?.onCredit && status !== 'cancelled';
  return formatMoney({ minor: isOpen ? parseMoney(amount, currency).minor - parseMoney(discount, currency).minor : 0, currency });
};

const columns: Readonly<Record<string, Column>> = {
  // Without the #, a spreadsheet reads 1234E567 as a number.
  number: ({ id }) => `#${orderNumberOf(id)}`,
  id: ({ id }) => id,
  createdAt: ({ createdAt }) => createdAt,
  status: ({ status }) => status,
  cancelReason: ({ cancelReason }) => cancelReason,
  holdReason: holdReasonOf,
  reference: ({ reference }) => reference,
  currency: ({ currency }) => currency,
  amount: ({ amount }) => amount,
  discount: ({ discount }) => discount,
  received: ({ currency }, payment) => payment?.moved.received ?? formatMoney({ minor: 0, currency }),
  refunded: ({ currency }, payment) => payment?.moved.refunded ?? formatMoney({ minor: 0, currency }),
  paymentStatus: (_, payment) => payment?.status,
  paymentId: (_, payment) => payment?.reference,
  unpaidInvoice: unpaidInvoiceOf,
  voucherCode: ({ voucherCode }) => voucherCode,
  customerId: ({ userId }) => userId,
  customerName: ({ customer }) => customer?.name,
  email: ({ customer }) => customer?.email,
  recipient: ({ shippingAddress }) => shippingAddress?.name,
  company: ({ shippingAddress }) => shippingAddress?.company,
  line1: ({ shippingAddress }) => shippingAddress?.line1,
  line2: ({ shippingAddress }) => shippingAddress?.line2,
  postalCode: ({ shippingAddress }) => shippingAddress?.postalCode,
  city: ({ shippingAddress }) => shippingAddress?.city,
  region: ({ shippingAddress }) => shippingAddress?.region,
  country: ({ shippingAddress }) => shippingAddress?.country,
  phone: ({ shippingAddress }) => shippingAddress?.phone,
  carrier: ({ shipment }) => shipment?.carrier,
  trackingNumber: ({ shipment }) => shipment?.trackingNumber,
  description: ({ description }) => description,
  items: ({ items }) => items.map((item) => `${item.quantity} × ${item.name} (${signedPriceOf(item)})`).join(' | '),
};

/** Excel moves what exceeds 32,767 characters into further rows. */
const longestCell = 32_000;

/** A formula can begin a cell. It can also follow a semicolon, a tab or a line end, at which a spreadsheet with other settings splits. */
const formulaStart = /(?<=^|[;\t\r\n])(?=(?:(?![\t\r\n])[\s"\p{Cf}])*[=+\-@＝＋－＠])|^(?=[\t\r\n])/gu;

/** One cell as in RFC 4180. An apostrophe keeps a spreadsheet from running text as a formula. */
export const cellOf = (value: string): string => {
  const safe = value.replaceAll(formulaStart, "'");
  const text = safe.length > longestCell ? `${safe.slice(0, longestCell)}…` : safe;
  return /[",;\t\r\n]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
};

const lineOf = (values: readonly (string | null | undefined)[]): string =>
  `${values.map((value) => cellOf(value ?? '')).join(',')}\r\n`;

/** The file, one part for each page. */
export async function* csvOf(pages: AsyncIterable<readonly Order[]>, summaries: PaymentSummaries): AsyncGenerator<string> {
  let head = `\uFEFF${lineOf(Object.keys(columns))}`;
  for await (const orders of pages) {
    const payments = await summaries.of(orders);
    yield (
      head + orders.map((order) => lineOf(Object.values(columns).map((column) => column(order, payments.get(order.id))))).join('')
    );
    head = '';
  }
}

/**
 * Sends the parts as fast as the client reads them. A failure before the first part rejects. A later one aborts the connection without the last
 * chunk, which every HTTP client reports as an error.
 */
export const sendCsv = async (
  ctx: Pick<OperationRequest['ctx'], 'status' | 'set' | 'respond' | 'res' | 'method' | 'app'>,
  parts: AsyncGenerator<string>,
): Promise<void> => {
  const first = await parts.next();
  ctx.status = 200;
  ctx.set({
    'Content-Type': 'text/csv; charset=utf-8',
    'Content-Disposition': 'attachment; filename="orders.csv"',
    'Cache-Control': 'no-store',
  });
  ctx.respond = false;
  const { res } = ctx;
  if (ctx.method === 'HEAD') return void res.end();
  res.setMaxListeners(0); // `pipeline` adds several to those of the log and the metrics
  res.write(first.value ?? '');
  try {
    await pipeline(Readable.from(withEndMark(parts, res), { highWaterMark: 1 }), res);
  } catch (error) {
    ctx.app.emit('error', error);
  }
};

/** Some proxies hide an aborted connection, and some clients keep what they got. So the file itself says that it is incomplete. */
async function* withEndMark(parts: AsyncGenerator<string>, res: ServerResponse): AsyncGenerator<string> {
  try {
    yield* parts;
  } catch (error) {
    if (!res.destroyed)
      await new Promise((resolve) => res.once('close', resolve).write('"EXPORT FAILED: this file is incomplete', resolve));
    throw error;
  }
}
