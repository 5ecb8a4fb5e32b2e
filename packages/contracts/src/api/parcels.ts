import { z } from 'zod';
import { text } from '../library/fields.js';
import { defineOperation, exampleIds } from '../library/operation.js';
import { orderIdParam, priceInput, withAtMost } from './fields.js';
import { ifMatch, mostItems, noteInput, shipmentInput } from './order-details.js';
import { orderResponse } from './orders.js';

const lineInput = z.strictObject({
  line: z.int().min(0).meta({ description: 'The index in `items`, from 0.' }),
  quantity: z.int().min(1),
});

const linesInput = withAtMost(
  mostItems,
  z
    .array(lineInput)
    .min(1)
    .max(mostItems)
    .refine((lines) => new Set(lines.map(({ line }) => line)).size === lines.length, 'must name each line only once'),
);

const refund = priceInput.nullish().meta({
  description:
    'Replaces the default refund, for example to deduct postage. It may be 0, and at most what is left of the payment.',
});

const params = z.object({ id: orderIdParam });

const numbered = (thing: string) =>
  params.extend({
    number: z
      .string()
      .regex(/^[1-9]\d{0,8}$/, 'must be a whole number from 1')
      .transform(Number)
      .meta({ description: `The number of the ${thing}, from 1.` }),
  });

const onOrder = { method: 'post', tag: 'Orders', access: 'admin', headers: ifMatch('Take this step') } as const;
const order = { body: orderResponse, headers: ['ETag'] } as const;
const always = ['order_not_found', 'version_mismatch', 'concurrent_update'] as const;

const { orderWithItems, partlySentOrder } = exampleIds;
const onePiece = [{ line: 0, quantity: 1 }];
const first = { id: partlySentOrder, number: '1' };
const tracking = { carrier: 'Post', trackingNumber: 'PX456' };

/** Work on a part of an order: cancelled items, parcels and returns. */
export const parcelOperations = {
  cancelOrderItems: defineOperation({
    ...onOrder,
    path: '/api/orders/{id}/cancellations',
    summary: 'Cancel pieces that were not sent',
    description:
      'For a confirmed or partly sent order. By default the customer gets back what they paid for these pieces. If no goods would remain and none were sent, the whole order is cancelled and refunded, and you cannot give `refund`.',
    params,
    body: z.strictObject({ lines: linesInput, refund, note: noteInput }),
    responses: { 201: { description: 'The order.', ...order } },
    problems: [
      ...always,
      'order_not_changeable',
      'payment_not_captured',
      'order_erased',
      'no_items',
      'quantity_exceeded',
      'refund_not_allowed',
      'refund_exceeds_captured',
    ],
    examples: {
      soldOut: {
        summary: 'One piece',
        params: { id: orderWithItems },
        body: { lines: onePiece, note: 'Sold out.' },
        leadsTo: 201,
      },
      tooMany: {
        summary: 'More pieces than are left',
        params: { id: orderWithItems },
        body: { lines: [{ line: 0, quantity: 99 }] },
        leadsTo: 'quantity_exceeded',
      },
    },
  }),

  sendParcel: defineOperation({
    ...onOrder,
    path: '/api/orders/{id}/parcels',
    summary: 'Send a parcel',
    description:
      'Sends these pieces, or by default all that are left. The first parcel sets the status `sent` and becomes `shipment`. Needs `FULFILMENT=manual`.',
    alsoFor: ['warehouse'],
    params,
    body: shipmentInput.extend({ lines: linesInput.optional() }),
    bodyOptional: true,
    responses: { 201: { description: 'The order. The new parcel is the last in `parcels`.', ...order } },
    problems: [...always, 'fulfilment_not_manual', 'order_not_sendable', 'order_erased', 'no_items', 'quantity_exceeded'],
    examples: {
      part: {
        summary: 'One piece',
        params: { id: orderWithItems },
        body: { lines: onePiece, carrier: 'Post', trackingNumber: 'PX123' },
        leadsTo: 201,
      },
      rest: { summary: 'All that is left', params: { id: partlySentOrder }, leadsTo: 201 },
    },
  }),

  deliverParcel: defineOperation({
    ...onOrder,
    path: '/api/orders/{id}/parcels/{number}/deliver',
    summary: 'Mark a parcel as delivered',
    description: 'The order is delivered when nothing is left to send or deliver. Delivering again changes nothing.',
    alsoFor: ['warehouse'],
    params: numbered('parcel'),
    responses: { 200: { description: 'The order.', ...order } },
    problems: [...always, 'parcel_not_found', 'order_not_deliverable'],
    examples: {
      first: { summary: 'The first parcel', params: first, leadsTo: 200 },
      unknown: { summary: 'An unknown parcel', params: { ...first, number: '9' }, leadsTo: 'parcel_not_found' },
    },
  }),

  changeParcelTracking: defineOperation({
    ...onOrder,
    path: '/api/orders/{id}/parcels/{number}/tracking',
    summary: 'Replace the tracking data of a parcel',
    description:
      'Fields that you leave out are cleared. The data of the first parcel is also the `shipment` of the order. The same data again changes nothing.',
    alsoFor: ['warehouse'],
    params: numbered('parcel'),
    body: shipmentInput,
    responses: { 200: { description: 'The order.', ...order } },
    problems: [...always, 'parcel_not_found', 'order_erased'],
    examples: {
      first: { summary: 'The first parcel', params: first, body: tracking, leadsTo: 200 },
      unknown: { summary: 'An unknown parcel', params: { ...first, number: '9' }, body: tracking, leadsTo: 'parcel_not_found' },
    },
  }),

  openReturn: defineOperation({
    ...onOrder,
    path: '/api/orders/{id}/returns',
    summary: 'Open a return',
    description:
      'Announces that sent pieces are coming back. They must be in no other return. Nothing is refunded until the return is received, and the status of the order does not change.',
    alsoFor: ['storefront'],
    params,
    body: z.strictObject({
      lines: linesInput,
      reason: text(500).trim().nullish().meta({ description: 'It is published, and the customer can read it.' }),
    }),
    responses: { 201: { description: 'The order. The new return is the last in `returns`.', ...order } },
    problems: [...always, 'order_not_returnable', 'order_erased', 'no_items', 'quantity_exceeded'],
    examples: {
      sent: {
        summary: 'A sent piece',
        params: { id: partlySentOrder },
        body: { lines: onePiece, reason: 'Too small' },
        leadsTo: 201,
      },
      early: {
        summary: 'An order that was not sent',
        params: { id: orderWithItems },
        body: { lines: onePiece },
        leadsTo: 'order_not_returnable',
      },
    },
  }),

  receiveReturn: defineOperation({
    ...onOrder,
    path: '/api/orders/{id}/returns/{number}/receive',
    summary: 'Receive a return, and refund it',
    description:
      'Closes the return with the pieces that arrived, by default all. By default the customer gets back what they paid for these pieces. Pieces that did not arrive can be in a later return.',
    params: numbered('return'),
    body: z.strictObject({ lines: linesInput.optional(), refund, note: noteInput }),
    bodyOptional: true,
    responses: { 200: { description: 'The order.', ...order } },
    problems: [
      ...always,
      'return_not_found',
      'return_closed',
      'payment_not_captured',
      'order_erased',
      'quantity_exceeded',
      'refund_not_allowed',
      'refund_exceeds_captured',
    ],
    examples: {
      all: { summary: 'All pieces, with the default refund', params: first, leadsTo: 200 },
      postage: { summary: 'With postage deducted', params: first, body: { refund: '7.10', note: 'Less postage.' }, leadsTo: 200 },
    },
  }),

  cancelReturn: defineOperation({
    ...onOrder,
    path: '/api/orders/{id}/returns/{number}/cancel',
    summary: 'Close a return without goods',
    description: 'Nothing is refunded, and the pieces can be in a later return. Cancelling again changes nothing.',
    params: numbered('return'),
    body: z.strictObject({ note: noteInput }),
    bodyOptional: true,
    responses: { 200: { description: 'The order.', ...order } },
    problems: [...always, 'return_not_found', 'return_closed', 'order_erased'],
    examples: { open: { summary: 'An open return', params: first, leadsTo: 200 } },
  }),
} as const;
