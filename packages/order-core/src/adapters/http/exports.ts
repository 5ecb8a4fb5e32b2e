import { type OrderExportQuery, type OrderItem, orderNumberOf, type Page } from '@ordermill/contracts';
import { dayIn } from '@ordermill/contracts/internal';
import { formatMoney, parseMoney } from '@ordermill/kernel';
import type { Cell, Table } from '@ordermill/service-kit/internal';
import type { PaymentSummaries } from '../../application/ports/history.js';
import type { OrderQueries } from '../../application/ports/repositories.js';
import { holdReasonOf } from '../../domain/holds.js';
import type { Order } from '../../domain/order.js';
import type { PaymentSummary } from '../../domain/payment-summary.js';
import { parcelsOf } from '../../domain/pieces.js';
import { signedPriceOf } from '../../domain/pricing.js';

type Column = (order: Order, payment: PaymentSummary | undefined) => Cell;

/** An order on credit is `confirmed` before it is paid, so the status of its payment does not show whether its invoice is open. */
const unpaidInvoiceOf: Column = ({ status, amount, discount, currency }, payment) => {
  const isOpen = payment?.onCredit && status !== 'cancelled';
  const minor = isOpen ? parseMoney(amount, currency).minor - parseMoney(discount, currency).minor : 0;
  return { amount: formatMoney({ minor, currency }) };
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
  amount: ({ amount }) => ({ amount }),
  discount: ({ discount }) => ({ amount: discount }),
  received: ({ currency }, payment) => ({ amount: payment?.moved.received ?? formatMoney({ minor: 0, currency }) }),
  refunded: ({ currency }, payment) => ({ amount: payment?.moved.refunded ?? formatMoney({ minor: 0, currency }) }),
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

/** These columns follow `day`, because scripts rely on the position of each column. */
const laterColumns: Readonly<Record<string, Column>> = {
  trackingNumbers: (order) =>
    parcelsOf(order)
      .flatMap(({ shipment }) => shipment?.trackingNumber ?? [])
      .join(' | '),
  billingName: ({ billingAddress }) => billingAddress?.name,
  billingCompany: ({ billingAddress }) => billingAddress?.company,
  billingLine1: ({ billingAddress }) => billingAddress?.line1,
  billingLine2: ({ billingAddress }) => billingAddress?.line2,
  billingPostalCode: ({ billingAddress }) => billingAddress?.postalCode,
  billingCity: ({ billingAddress }) => billingAddress?.city,
  billingRegion: ({ billingAddress }) => billingAddress?.region,
  billingCountry: ({ billingAddress }) => billingAddress?.country,
  billingPhone: ({ billingAddress }) => billingAddress?.phone,
  itemMetadata: ({ items }) => items.flatMap(describeMetadata).join(' | '),
};

/** `1 × Pen (engraving: Ada; ink: blue)`, or nothing for an item without metadata. */
const describeMetadata = ({ quantity, name, metadata }: OrderItem): string[] => {
  const entries = Object.entries(metadata ?? {}).map(([key, value]) => `${key}: ${value}`);
  return entries.length === 0 ? [] : [`${quantity} × ${name} (${entries.join('; ')})`];
};

type Row = readonly [order: Order, payment: PaymentSummary | undefined];

/** With a time zone, the table also has the local day of each order. */
export const orderTable = (
  pages: AsyncIterable<readonly Order[]>,
  summaries: PaymentSummaries,
  timeZone: string | undefined,
): Table<Row> => {
  const dayOf = timeZone === undefined ? undefined : dayIn(timeZone);
  const all: typeof columns = { ...columns, ...(dayOf && { day: ({ createdAt }) => dayOf(createdAt) }), ...laterColumns };
  return {
    name: 'orders',
    columns: Object.fromEntries(
      Object.entries(all).map(([heading, column]) => [heading, ([order, payment]: Row) => column(order, payment)]),
    ),
    pages: withPayments(pages, summaries),
  };
};

async function* withPayments(
  pages: AsyncIterable<readonly Order[]>,
  summaries: PaymentSummaries,
): AsyncGenerator<readonly Row[]> {
  for await (const orders of pages) {
    const payments = await summaries.of(orders);
    yield orders.map((order) => [order, payments.get(order.id)]);
  }
}

/** All orders that the query finds, a page at a time. The first page may be empty. */
export async function* allPagesOf(orders: OrderQueries, query: OrderExportQuery): AsyncGenerator<readonly Order[]> {
  let cursor: string | null | undefined;
  while (cursor !== null) {
    const page: Page<Order> = await orders.list(query.userId, { ...query, limit: 250, cursor });
    // A replaced OrderQueries that does not advance would make an export that never ends.
    if (page.nextCursor !== null && (typeof page.nextCursor !== 'string' || page.nextCursor === cursor))
      throw new TypeError('OrderQueries.list() must resolve with a new nextCursor, or with null on the last page');
    yield page.data;
    cursor = page.nextCursor;
  }
}
