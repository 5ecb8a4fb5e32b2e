import { z } from 'zod';
import { orderId, textLike, timestamp } from '../events/fields.js';
import { identifiesUser, personal } from '../events/personal.js';
import { timeZoneName } from '../library/dates.js';
import { type HistoryEntry, longestHistory } from '../library/history.js';
import { defineOperation, exampleIds } from '../library/operation.js';
import { aboutExports, exportFormat, exportResponse } from './exports.js';
import { orderIdParam } from './fields.js';
import { addressInput, customerCorrection, ifMatch, noteInput, noteText } from './order-details.js';
import { orderListQuery, orderResponse } from './orders.js';

export const orderNote = z.object({
  orderId,
  text: personal(textLike('The customer asks for delivery after Monday.'), { onlyHere: true }),
  author: identifiesUser(textLike('admin')),
  createdAt: timestamp,
});

export const orderExportQuery = orderListQuery.omit({ limit: true, cursor: true }).extend({
  format: exportFormat,
  timeZone: timeZoneName.optional().meta({
    description:
      'Adds the column `day`: the day of `createdAt` in this time zone, such as `Europe/Berlin`. It does not change the filters.',
  }),
});

export type OrderNote = z.infer<typeof orderNote>;
export type OrderExportQuery = z.infer<typeof orderExportQuery>;

/** Puts each note after the events up to its time. The events keep their order. */
export const withNotes = (history: readonly HistoryEntry[], notes: readonly HistoryEntry[]): HistoryEntry[] => {
  const entries = [...history];
  for (const note of notes) entries.splice(entries.findLastIndex(({ time }) => time <= note.time) + 1, 0, note);
  return entries.slice(0, longestHistory);
};

const { openOrder, deliveredOrder, unknownOrder } = exampleIds;

const onOrder = { method: 'post', tag: 'Orders', access: 'admin', params: z.object({ id: orderIdParam }) } as const;
const order = { body: orderResponse, headers: ['ETag'] } as const;

const withNote = {
  body: z.strictObject({ note: noteInput }),
  bodyOptional: true,
} as const;

const address = { name: 'Ada Example', company: 'Example Ltd', line1: '2 Mill Lane', city: 'Leeds', country: 'GB' };

/** The daily work of a merchant on orders. */
export const backOfficeOperations = {
  changeOrderAddress: defineOperation({
    ...onOrder,
    path: '/api/orders/{id}/address',
    summary: 'Replace the shipping address',
    description: 'Possible until the last piece is sent or the order is cancelled. The same address again changes nothing.',
    alsoFor: ['storefront'],
    headers: ifMatch('Replace the address'),
    body: addressInput,
    responses: { 200: { description: 'The order.', ...order } },
    problems: ['order_not_found', 'order_not_changeable', 'order_erased', 'version_mismatch'],
    examples: {
      open: { summary: 'An order that was not sent', params: { id: openOrder }, body: address, leadsTo: 200 },
      late: { summary: 'A delivered order', params: { id: deliveredOrder }, body: address, leadsTo: 'order_not_changeable' },
    },
  }),

  changeOrderCustomer: defineOperation({
    ...onOrder,
    path: '/api/orders/{id}/customer',
    summary: 'Correct the email, the name or the billing address of the customer',
    description:
      'Possible in any status. A field that you leave out stays, and null removes it. `billingAddress` is replaced as a whole. The id of the customer, the shipping address and other orders do not change. The same values again change nothing.',
    alsoFor: ['storefront'],
    headers: ifMatch('Correct the customer'),
    body: customerCorrection,
    responses: { 200: { description: 'The order.', ...order } },
    problems: ['order_not_found', 'order_erased', 'version_mismatch'],
    examples: {
      email: { summary: 'A mistyped email', params: { id: openOrder }, body: { email: 'ada@example.org' }, leadsTo: 200 },
      unknown: { summary: 'An unknown order', params: { id: unknownOrder }, body: { name: 'Ada' }, leadsTo: 'order_not_found' },
    },
  }),

  holdOrder: defineOperation({
    ...onOrder,
    ...withNote,
    path: '/api/orders/{id}/hold',
    summary: 'Keep an order from being sent',
    description: 'The order can still be paid and cancelled. Holding again only adds the note.',
    responses: { 200: { description: 'The order, on hold.', ...order } },
    problems: ['order_not_found', 'order_not_changeable', 'order_erased'],
    examples: {
      open: { summary: 'With a note', params: { id: openOrder }, body: { note: 'Check the address.' }, leadsTo: 200 },
      late: { summary: 'A delivered order', params: { id: deliveredOrder }, leadsTo: 'order_not_changeable' },
    },
  }),

  releaseOrder: defineOperation({
    ...onOrder,
    path: '/api/orders/{id}/release',
    summary: 'Release a held order',
    description:
      'Ends the hold of an admin or of a lost dispute, and starts the dispatch timer again. For an order without a hold it only adds the note. Pending approvals remain, unless you send `approvals: true`.',
    body: withNote.body.extend({
      approvals: z
        .boolean()
        .optional()
        .meta({ description: 'True also skips the pending approvals. Later answers then change nothing.' }),
    }),
    bodyOptional: true,
    responses: { 200: { description: 'The order. It is still on hold if it waits for approvals or for money.', ...order } },
    problems: ['order_not_found', 'payment_disputed', 'payment_not_captured', 'order_not_changeable', 'order_erased'],
    examples: { open: { summary: 'A held order', params: { id: openOrder }, leadsTo: 200 } },
  }),

  addOrderNote: defineOperation({
    ...onOrder,
    path: '/api/orders/{id}/notes',
    summary: 'Add a note to an order',
    description: 'Only admins see notes, in the history of the order. No event publishes them.',
    body: z.strictObject({ text: noteText.min(1, 'must not be empty') }),
    responses: { 201: { description: 'The note.', body: orderNote } },
    problems: ['order_not_found', 'order_erased'],
    examples: {
      note: { summary: 'A note', params: { id: openOrder }, body: { text: 'Deliver after Monday.' }, leadsTo: 201 },
      unknown: { summary: 'An unknown order', params: { id: unknownOrder }, body: { text: 'Lost?' }, leadsTo: 'order_not_found' },
    },
  }),

  exportOrders: defineOperation({
    method: 'get',
    path: '/api/orders/export',
    tag: 'Orders',
    summary: 'Export orders as CSV or xlsx',
    description: `One row for each order of any customer that the filters find. \`createdTo\` is exclusive: for the orders of one day, give the next day. ${aboutExports}`,
    access: 'admin',
    query: orderExportQuery,
    responses: { 200: exportResponse('number,id,createdAt,status,…') },
    examples: { day: { summary: 'One day', query: { createdFrom: '2026-11-21', createdTo: '2026-11-22' }, leadsTo: 200 } },
  }),
} as const;
