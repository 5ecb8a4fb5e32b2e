import { z } from 'zod';
import { code, codeLike, currency, decimal, textLike, timestamp, userId } from '../events/fields.js';
import { personal } from '../events/personal.js';
import { customer, holdReason, metadata, orderItem, paymentMode, reference, shipment, shippingAddress } from '../events/order.js';
import { flag, listQuery, pageOf, text } from '../library/fields.js';
import { historyEntry, longestHistory } from '../library/history.js';
import { defineOperation, exampleIds } from '../library/operation.js';
import { orderStatus } from '../library/order.js';
import { compactCode, inAnyCase, orderIdParam, priceInput, signedPriceInput, withAtMost } from './fields.js';
import { addressInput, customerInput, ifMatch, metadataInput, mostItems, shipmentInput } from './order-details.js';
import { fulfilmentState, type ItemProgress, itemProgress, orderProgress } from './order-progress.js';
import { paymentStatus } from './payments.js';
import { cleanVoucherCode } from './vouchers.js';

const itemInput = z.strictObject({
  name: text(200).trim().min(1, 'must not be empty'),
  price: signedPriceInput.meta({ description: 'From the storefront and admins it may be negative: a discount.' }),
  quantity: z.int().min(1).max(1_000_000).default(1),
  sku: text(200).trim().nullish(),
  kind: inAnyCase(z.enum(['goods', 'shipping', 'fee']))
    .nullish()
    .meta({
      description:
        'The default is `goods`. Only goods are packed, sent and returned. With a negative price, it says which lines get the discount first.',
    }),
  metadata: metadataInput.nullish(),
});

export const placeOrderBody = z
  .strictObject({
    amount: priceInput.optional().meta({ description: 'From the storefront and admins it may be 0: a free replacement.' }),
    items: withAtMost(mostItems, z.array(itemInput).min(1).max(mostItems)).optional(),
    currency: z.string().trim().toUpperCase().default('EUR'),
    description: text(500).default(''),
    paymentMode: inAnyCase(paymentMode).prefault('auto'),
    voucherCode: text(64).trim().min(1, 'must not be empty').overwrite(cleanVoucherCode).nullable().default(null),
    customer: customerInput.nullish().meta({ description: 'The storefront must give it, and admins may.' }),
    shippingAddress: addressInput.nullish(),
    billingAddress: addressInput.nullish(),
    reference: text(200).trim().nullish().meta({ description: 'Your own number of the order. It need not be unique.' }),
    metadata: metadataInput.nullish(),
  })
  .meta({ anyOf: [{ required: ['amount'] }, { required: ['items'] }] });

// The progress of items and orders is optional, because the responses that 0.2.0 stored for idempotency keys lack it.
const itemResponse = orderItem.omit({ isDiscount: true, kind: true }).extend({
  price: code.regex(/^-?\d{1,15}(\.\d{1,4})?$/).meta({ description: 'Negative for a discount.', examples: ['207.00'] }),
  sku: codeLike('TEA-100').nullable().default(null),
  metadata: metadata.nullable().default(null),
  ...itemProgress.partial().shape,
});

const optionalText = z.string().nullable().default(null);

const addressResponse = personal(shippingAddress.extend({ company: optionalText, phone: optionalText }))
  .nullable()
  .default(null);

const orderPayment = z.object({
  status: paymentStatus,
  refunded: decimal.meta({ description: 'Money that went back to the customer, lost disputes included.', examples: ['0.00'] }),
  owedForItems: decimal
    .exactOptional()
    .meta({ description: 'Only while refunds for cancelled or returned items are unpaid: their sum, which `refunded` lacks.' }),
  onCredit: z
    .boolean()
    .exactOptional()
    .meta({ description: 'Only for an order on credit whose invoice is not paid: no money has moved.' }),
  disputed: z.boolean().exactOptional().meta({ description: 'Only while a dispute over the payment is open.' }),
  ledger: z.object({ refunds: decimal, chargebacks: decimal }).exactOptional().meta({
    description:
      'Only while a chargeback has taken money: what has left in each way. Unlike `refunded`, it can exceed the payment.',
  }),
  repaid: decimal
    .exactOptional()
    .meta({ description: 'Only if the customer has paid again after a lost dispute. `refunded` still includes the loss.' }),
  withdrawn: z
    .boolean()
    .exactOptional()
    .meta({ description: 'Only while the order is unpaid because its payment was withdrawn.' }),
});

export const orderResponse = z.object({
  id: z.uuid().meta({ examples: ['01a1fcaa-8b52-7417-a60b-52b7150fb667'] }),
  userId,
  amount: decimal.meta({ description: 'Before the discount.' }),
  currency,
  description: personal(textLike('test top up e wallet')),
  items: z.array(itemResponse),
  status: orderStatus,
  cancelReason: code
    .nullable()
    .meta({ description: 'The reason: `payment_declined`, `cancelled_by_user`, `cancelled_by_admin`, `rejected`, …' }),
  paymentMode,
  voucherCode: code.nullable(),
  discount: decimal.meta({ examples: ['0.00'] }),
  customer: customer.nullable().default(null),
  shippingAddress: addressResponse,
  billingAddress: addressResponse,
  reference: reference.nullable().default(null),
  metadata: metadata.nullable().default(null),
  shipment: shipment.nullable().default(null),
  onHold: z
    .boolean()
    .default(false)
    .meta({
      description: 'True while a dispute, a withdrawn payment, an admin or a pending approval keeps the order from being sent.',
      examples: [false],
    }),
  holdReason: holdReason.nullable().default(null).meta({
    description:
      '`dispute` ends with the dispute. `dispute_lost` and `admin` end when an admin releases the order. Null if the order only waits for approvals or for money.',
  }),
  heldUntilPaid: z.boolean().exactOptional().meta({
    description: 'Only while the order is held because its payment was withdrawn. Nothing but a payment ends this hold.',
  }),
  pendingApprovals: z
    .array(codeLike('inventory'))
    .default([])
    .meta({
      description: 'The services in `ORDER_APPROVALS` that have not answered yet. Empty once the order is cancelled.',
      examples: [[]],
    }),
  payment: orderPayment.nullable().default(null).meta({ description: 'Null until the payment exists.' }),
  ...orderProgress.partial().shape,
  createdAt: timestamp,
  updatedAt: timestamp,
  version: z.int(),
});

export const orderStatusResponse = orderResponse.pick({ id: true, status: true });

/** What stands before a number in `Order #CBF837C7`, as the payment gateway shows it, or in `Re: your order no. CBF837C7`. */
const orderLabel = /^(?:.*\s)?order(?:\s*(?:(?:number|no|nr|id)\b\.?|№))?(?:[\s:]+|(?=#)|(?<=[.№]))(?=\S)/isu;

/** The text after a label such as `Order`, or all of it. */
export const withoutOrderLabel = (typed: string): string => typed.replaceAll(/\p{Cf}/gu, '').replace(orderLabel, '');

/** The last eight digits of an order's id, from a short number such as `#CBF8 37C7` or `Order #CBF837C7`. Undefined for other text. */
export const orderNumberIn = (typed: string): string | undefined =>
  /^#?([\dA-F]{8})$/.exec(compactCode(withoutOrderLabel(typed)))?.[1]?.toLowerCase();

/** `all`, `userId`, `number` and `search` show other customers' orders, so they need a role. */
export const orderListQuery = listQuery.extend({
  status: inAnyCase(orderStatus).optional(),
  all: flag.meta({ description: 'With a role: the orders of all customers.' }),
  userId: z.string().min(1).max(255).optional().meta({ description: 'With a role: the orders of this customer.' }),
  number: z
    .string()
    .refine((value) => orderNumberIn(value) !== undefined, 'must be the short number of an order, such as #CBF837C7')
    .transform((value) => orderNumberIn(value) ?? value)
    .optional()
    .meta({ description: 'With a role: orders with this short number, such as `#CBF837C7`.' }),
  search: text(255).trim().optional().meta({
    description:
      'With a role: finds by number (also as `Order #CBF837C7`), reference, email (also in angle brackets), the tracking number of any parcel, postal code, phone number, SKU, voucher code, the id of order, customer or payment, or the start of any word in the name of the customer or in a name or company of either address, in any letter case.',
  }),
  paymentStatus: inAnyCase(paymentStatus).optional(),
  onHold: flag,
  fulfilment: inAnyCase(fulfilmentState)
    .optional()
    .meta({ description: '`partial` finds the sent orders that still have goods to send.' }),
  returns: inAnyCase(z.enum(['open']))
    .optional()
    .meta({ description: '`open` finds the orders that have an open return.' }),
  sort: inAnyCase(z.enum(['newest', 'oldest']))
    .optional()
    .meta({ description: 'By the time of creation. The default is `newest`.' }),
});
export const orderPage = pageOf(orderResponse);

/** An event of an order, published by any service, and the status of the order after it. */
export const orderUpdate = z.object({
  orderId: orderResponse.shape.id,
  type: textLike('order.confirmed'),
  status: orderStatus.meta({ examples: ['confirmed'] }),
  time: timestamp,
  version: z.int().meta({ description: 'Of the order.', examples: [2] }),
});

/** Each event follows the one that caused it; otherwise sorted by time. */
export const orderHistory = z.object({
  data: z.array(historyEntry).max(longestHistory),
  unavailable: z
    .array(textLike('payment'))
    .exactOptional()
    .meta({ description: 'For admins: services whose notes are missing, because they did not answer.' }),
});

export type PlaceOrderBody = z.infer<typeof placeOrderBody>;
export type OrderStatus = z.infer<typeof orderStatus>;

/** The status of an order after each of its events. Other events do not change it. */
export const orderStatusAfter = {
  'order.created': 'created',
  'order.confirmed': 'confirmed',
  'order.sent': 'sent',
  'order.delivered': 'delivered',
  'order.cancelled': 'cancelled',
} as const satisfies Readonly<Record<string, OrderStatus>>;

type FullOrder = z.infer<typeof orderResponse>;
type ShopField = 'customer' | 'reference' | 'metadata' | 'shipment' | 'onHold' | 'holdReason' | 'pendingApprovals' | 'payment';

/** The fields of a shop are optional here: an older replica answers without them, and so does a response that it stored. */
export type OrderResponse = Omit<FullOrder, ShopField | 'items' | 'shippingAddress' | 'billingAddress'> &
  Partial<Pick<FullOrder, ShopField>> & {
    items: (Omit<z.infer<typeof orderItem>, 'isDiscount' | 'kind'> & Pick<FullOrder['items'][number], keyof ItemProgress>)[];
    shippingAddress?: z.infer<typeof shippingAddress> | null;
    billingAddress?: z.infer<typeof shippingAddress> | null;
  };
export type OrderPayment = z.infer<typeof orderPayment>;
export type OrderHistory = z.infer<typeof orderHistory>;
export type OrderListQuery = z.infer<typeof orderListQuery>;

const params = z.object({ id: orderIdParam });
const order = { body: orderResponse, headers: ['ETag'] } as const;
const fulfilmentStep = { access: 'admin', alsoFor: ['warehouse'], params, body: shipmentInput, bodyOptional: true } as const;

const unknownOrder = {
  summary: 'An unknown order, or one of another customer',
  params: { id: exampleIds.unknownOrder },
  leadsTo: 'order_not_found',
} as const;

export const orderOperations = {
  placeOrder: defineOperation({
    method: 'post',
    path: '/api/orders',
    tag: 'Orders',
    summary: 'Place an order',
    description:
      'Send an amount, items, or both. If you send both, the amount must be the sum of the items. With `paymentMode: manual` the order waits for a card. If the voucher code cannot be used, the order is cancelled a moment later (`voucher_rejected`). With `ORDER_PLACEMENT=storefront` only the storefront and admins place orders.',
    access: 'user',
    body: placeOrderBody,
    responses: { 201: { description: 'The order.', body: orderResponse, headers: ['Location', 'ETag'] } },
    problems: ['total_mismatch', 'forbidden'],
    examples: {
      amount: { summary: 'An amount', body: { amount: 207, description: 'test top up e wallet' }, leadsTo: 201 },
      items: {
        summary: 'Items, to be paid by card',
        body: { items: [{ name: 'tea', price: '3.50', quantity: 2 }], currency: 'EUR', paymentMode: 'manual' },
        leadsTo: 201,
      },
      voucher: {
        summary: 'With a voucher',
        body: { amount: '20.00', description: 'test', voucherCode: exampleIds.voucherCode },
        leadsTo: 201,
      },
      forCustomer: {
        summary: 'For a customer of the storefront',
        body: {
          items: [{ name: 'tea', sku: 'TEA-100', price: '3.50' }],
          paymentMode: 'manual',
          customer: { id: 'storefront:1042', email: 'ada@example.org', name: 'Ada Example' },
          shippingAddress: { name: 'Ada Example', line1: '1 Mill Lane', city: 'Leeds', postalCode: 'LS1 1AA', country: 'GB' },
          reference: 'WEB-1042',
          metadata: { giftWrap: 'yes' },
        },
        role: 'admin',
        leadsTo: 201,
      },
      disagreement: {
        summary: 'An amount that differs from the sum of the items',
        body: { amount: 10, items: [{ name: 'tea', price: 3 }] },
        leadsTo: 'total_mismatch',
      },
    },
  }),

  listOrders: defineOperation({
    method: 'get',
    path: '/api/orders',
    tag: 'Orders',
    summary: 'List your orders, newest first',
    description:
      'A page can have fewer orders than `limit`. The list ends when `nextCursor` is null. Admins can list the orders of all customers (`all`) or of one (`userId`), and find orders (`number`, `search`). So can the storefront and the warehouse, which need no `all`.',
    access: 'user',
    query: orderListQuery,
    responses: { 200: { description: 'A page.', body: orderPage } },
    problems: ['forbidden'],
    examples: {
      newest: { summary: 'The newest', leadsTo: 200 },
      delivered: {
        summary: 'Delivered orders of a year',
        query: { status: 'delivered', createdFrom: '2026-01-01' },
        leadsTo: 200,
      },
      everyone: { summary: 'All customers', query: { all: true, status: 'confirmed' }, role: 'admin', leadsTo: 200 },
      toSend: {
        summary: 'Orders to send, oldest first',
        query: { all: true, status: 'confirmed', onHold: false, sort: 'oldest' },
        role: 'admin',
        leadsTo: 200,
      },
      partlySent: { summary: 'Partly sent orders', query: { all: true, fulfilment: 'partial' }, role: 'admin', leadsTo: 200 },
      returning: { summary: 'Orders with an open return', query: { all: true, returns: 'open' }, role: 'admin', leadsTo: 200 },
      customer: { summary: 'One customer', query: { userId: 'demo' }, role: 'admin', leadsTo: 200 },
      number: { summary: 'By short number', query: { number: '#150FB667' }, role: 'admin', leadsTo: 200 },
      search: { summary: 'By email', query: { all: true, search: 'ada@example.org' }, role: 'admin', leadsTo: 200 },
      notAdmin: { summary: 'All customers, without the role', query: { all: true }, leadsTo: 'forbidden' },
    },
  }),

  streamOrders: defineOperation({
    method: 'get',
    path: '/api/orders/stream',
    tag: 'Orders',
    summary: 'Receive live updates of your orders',
    description:
      'Server-sent events: `event` is the type, and `data` is an `OrderUpdate` as JSON. If the connection is lost, connect again with the last `id` as `Last-Event-ID`: you miss no update. An EventSource does this by itself. After a database move or failover, an update can arrive twice. Every ten seconds the stream sends an `id` without data. It ends with the session or token. A user can have 20 streams.',
    access: 'user',
    headers: z.object({
      'Last-Event-ID': z
        .string()
        .optional()
        .meta({ description: 'The last `id` that you received.', examples: ['42:42:'] }),
    }),
    responses: { 200: { description: 'The stream.', events: orderUpdate, contentType: 'text/event-stream' } },
    problems: ['too_many_streams'],
    examples: {
      now: { summary: 'From now on', leadsTo: 200 },
      later: { summary: 'After an earlier event', headers: { 'Last-Event-ID': '0-0' }, leadsTo: 200 },
      malformedId: { summary: 'With a malformed id', headers: { 'Last-Event-ID': 'yesterday' }, leadsTo: 'invalid_request' },
    },
  }),

  getOrder: defineOperation({
    method: 'get',
    path: '/api/orders/{id}',
    tag: 'Orders',
    summary: 'Get an order',
    description: 'Admins, the storefront and the warehouse can read any order.',
    access: 'user',
    params,
    headers: z.object({
      'If-None-Match': z.string().optional().meta({ description: 'The ETags of the versions that you have, quotes included.' }),
    }),
    responses: {
      200: { description: 'The order.', ...order },
      304: { description: 'You have the current version.', headers: ['ETag'] },
    },
    problems: ['order_not_found'],
    examples: {
      yours: { summary: 'Your order', params: { id: exampleIds.openOrder }, leadsTo: 200 },
      known: {
        summary: 'An order that has not changed',
        params: { id: exampleIds.openOrder },
        headers: { 'If-None-Match': '"1"' },
        leadsTo: 304,
      },
      unknown: unknownOrder,
    },
  }),

  getOrderStatus: defineOperation({
    method: 'get',
    path: '/api/orders/{id}/status',
    tag: 'Orders',
    summary: 'Get the status of an order',
    description: 'Admins, the storefront and the warehouse can read any order.',
    access: 'user',
    params,
    responses: { 200: { description: 'The id and status.', body: orderStatusResponse } },
    problems: ['order_not_found'],
    examples: { yours: { summary: 'Your order', params: { id: exampleIds.openOrder }, leadsTo: 200 } },
  }),

  getOrderHistory: defineOperation({
    method: 'get',
    path: '/api/orders/{id}/history',
    tag: 'Orders',
    summary: 'Get the history of an order',
    description:
      'The events of all services about the order. Each event follows the one that caused it; otherwise they are sorted by time. Admins, the storefront and the warehouse can read any order. The warehouse gets only the `order.*` events. Admins also get notes: `order.noted` and `payment.refund-noted`, with the author as `actor` and `data.text`.',
    access: 'user',
    params,
    responses: { 200: { description: 'The events.', body: orderHistory } },
    problems: ['order_not_found'],
    examples: {
      yours: { summary: 'Your order', params: { id: exampleIds.openOrder }, leadsTo: 200 },
      unknown: unknownOrder,
    },
  }),

  cancelOrder: defineOperation({
    method: 'delete',
    path: '/api/orders/{id}',
    tag: 'Orders',
    summary: 'Cancel an order',
    description:
      'You can cancel an order until it is delivered; with `FULFILMENT=manual`, until it is sent. The storefront can cancel what its customer could. Of a partly sent order, admins cancel the remaining items instead. Cancelling again changes nothing. A captured payment is refunded, and an unused voucher is revoked. Admins can cancel any order; `cancelReason` is then `cancelled_by_admin`.',
    access: 'user',
    params,
    headers: ifMatch('Cancel'),
    responses: { 200: { description: 'The order, cancelled.', ...order } },
    problems: ['order_not_found', 'order_not_cancellable', 'partly_sent', 'version_mismatch', 'concurrent_update', 'forbidden'],
    examples: {
      stale: {
        summary: 'An outdated version',
        params: { id: exampleIds.openOrder },
        headers: { 'If-Match': '"999"' },
        leadsTo: 'version_mismatch',
      },
      delivered: { summary: 'A delivered order', params: { id: exampleIds.deliveredOrder }, leadsTo: 'order_not_cancellable' },
      yours: { summary: 'Your order', params: { id: exampleIds.openOrder }, leadsTo: 200 },
    },
  }),

  sendOrder: defineOperation({
    method: 'post',
    path: '/api/orders/{id}/send',
    tag: 'Orders',
    summary: 'Mark a confirmed order as sent',
    description:
      'Sends all goods that were not cancelled, without waiting for the dispatch delay. Sending again changes nothing, but tracking data in the request corrects the first parcel, unless it has the number of a later parcel. Fields that you leave out stay, unless the tracking number is new.',
    ...fulfilmentStep,
    headers: ifMatch('Send'),
    responses: { 200: { description: 'The order, sent.', ...order } },
    problems: ['order_not_found', 'order_not_sendable', 'partly_sent', 'order_erased', 'version_mismatch'],
    examples: {
      confirmed: {
        summary: 'A confirmed order',
        params: { id: exampleIds.confirmedOrder },
        body: { carrier: 'Post', trackingNumber: 'PX123', trackingUrl: 'https://post.example.org/PX123' },
        leadsTo: 200,
      },
      open: { summary: 'An unpaid order', params: { id: exampleIds.openOrder }, leadsTo: 'order_not_sendable' },
    },
  }),

  deliverOrder: defineOperation({
    method: 'post',
    path: '/api/orders/{id}/deliver',
    tag: 'Orders',
    summary: 'Mark a sent order as delivered',
    description:
      'Delivers all its parcels. Delivering again changes nothing. Tracking data in the request corrects the first parcel, unless it has the number of a later parcel. Fields that you leave out stay, unless the tracking number is new.',
    ...fulfilmentStep,
    responses: { 200: { description: 'The order, delivered.', ...order } },
    problems: ['order_not_found', 'order_not_deliverable', 'partly_sent', 'order_erased'],
    examples: {
      again: { summary: 'A delivered order', params: { id: exampleIds.deliveredOrder }, body: {}, leadsTo: 200 },
      open: { summary: 'An unpaid order', params: { id: exampleIds.openOrder }, leadsTo: 'order_not_deliverable' },
    },
  }),
} as const;
