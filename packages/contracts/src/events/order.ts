import { z } from 'zod';
import { defineEvent } from './definition.js';
import { code, codeLike, currency, decimal, textLike, userId } from './fields.js';
import { personal } from './personal.js';

export const metadata = personal(z.record(z.string(), z.string()));

export const orderItem = z.object({
  name: personal(textLike('tea')),
  price: decimal,
  quantity: z.int().positive(),
  sku: codeLike('TEA-100').nullish(),
  isDiscount: z
    .boolean()
    .optional()
    .meta({ description: 'True if the price is subtracted from the total.', examples: [false] }),
  kind: z
    .enum(['shipping', 'fee'])
    .optional()
    .meta({ description: 'Without it: goods. With `isDiscount`: the kind of the lines that get the discount first.' }),
  metadata: metadata.nullish(),
});

export const customer = personal(
  z.object({
    id: userId,
    email: personal(textLike('ada@example.org')).nullable(),
    name: personal(textLike('Ada Example')).nullable(),
  }),
);

export const shippingAddress = personal(
  z.object({
    name: personal(textLike('Ada Example')),
    line1: textLike('1 Mill Lane'),
    line2: z.string().nullable(),
    city: textLike('Leeds'),
    region: z.string().nullable(),
    postalCode: textLike('LS1 1AA').nullable(),
    country: textLike('GB'),
    company: personal(z.string()).nullish(),
    phone: personal(z.string()).nullish(),
  }),
);

export const shipment = personal(
  z.object({
    carrier: personal(textLike('Post'), { erasedAs: null, onlyHere: true }).nullable(),
    trackingNumber: personal(textLike('PX123')).nullable(),
    trackingUrl: personal(textLike('https://post.example.org/PX123')).nullable(),
  }),
);

// In the events of payments, `reference` matches money with the bank or the payment gateway, and `reason` is a code.
export const reference = personal(textLike('WEB-1042'), { erasedAs: null, onlyHere: true });
export const returnReason = personal(textLike('Too small'), { onlyHere: true });

/** An event has only the details that were given. */
const details = z.object({
  customer: customer.nullish(),
  shippingAddress: shippingAddress.nullish(),
  billingAddress: shippingAddress.nullish(),
  reference: reference.nullish(),
  metadata: metadata.nullish(),
});

export const paymentMode = z.enum(['auto', 'manual']);

const order = z.object({ userId, amount: decimal, currency });
const discount = decimal.meta({ examples: ['0.00'] });

const placed = order.extend({ description: personal(textLike('test top up e wallet')), paymentMode, discount });

// The default is for events without `dataschema`, which count as the newest version.
const voucherCode = code.nullable().default(null);

/** `detail` adds to the reason, for example why a voucher was rejected. */
const cancelled = order.extend({
  discount,
  voucherCode,
  reason: codeLike('cancelled_by_user'),
  detail: personal(z.string(), { onlyHere: true, unless: { field: 'reason', is: 'voucher_rejected' } })
    .nullable()
    .default(null),
});

/** Orders of the first version had no voucher. */
const withoutVoucher = (data: unknown): object => ({ ...(data as object), voucherCode: null });

export const holdReason = z.enum(['dispute', 'dispute_lost', 'admin']);

/**
 * `disputeId` names the hold; an admin's hold has `admin`, an approval has `approval:SERVICE`, and a withdrawn payment has
 * `payment:withdrawn`. `paymentVersion` is the `sequence` of the payment's event. A dispute can open again, so the highest one counts.
 */
const holdStep = order.extend({
  disputeId: codeLike('du_1'),
  paymentVersion: z.int().optional(),
  approver: codeLike('inventory')
    .optional()
    .meta({ description: 'Only for an approval: the service that must approve the order.' }),
  untilPaid: z.boolean().optional().meta({ description: 'True for the hold of an order whose payment was withdrawn.' }),
});

const held = holdStep.extend({
  reason: holdReason.optional().meta({
    description:
      'Without it: an open dispute. An approval has `admin` and `approver`, and a withdrawn payment has `admin` and `untilPaid`.',
  }),
});

const sendable = z.boolean().optional().meta({
  description:
    'True if the order is paid, has unsent goods and has no hold after this event. A warehouse acts on the events in which it is true. It is absent in events from before 0.5.0.',
});

const released = holdStep.extend({
  onHold: z.boolean().optional().meta({ description: 'True if another hold remains.' }),
  sendable,
});

export const lineQuantity = z.object({
  line: z
    .int()
    .min(0)
    .meta({ description: 'The index in the items of the order, from 0.', examples: [0] }),
  quantity: z
    .int()
    .positive()
    .meta({ examples: [1] }),
});

const part = order.extend({
  number: z
    .int()
    .positive()
    .meta({ description: 'Parcels, returns and cancellations each count from 1 within their order.', examples: [1] }),
  lines: z.array(lineQuantity),
});

/** Pieces that the customer no longer gets or has, and the money for them. */
const refundedPart = part.extend({
  refund: decimal.meta({
    description: 'What the customer gets back. The payment service reduces it to what remains of the payment.',
    examples: ['12.00'],
  }),
  refundNamed: z
    .boolean()
    .exactOptional()
    .meta({
      description: 'True if the caller has named the `refund`. If that refund must be reduced, it stops for an admin.',
      examples: [true],
    }),
  covered: decimal.exactOptional().meta({
    description:
      'What these pieces are worth beyond `refund`, if a lost dispute or a full refund has returned money already. The customer is owed it if that dispute is won later.',
    examples: ['8.00'],
  }),
  kept: decimal.meta({
    description:
      'The charge less the refunds of all cancellations and returns so far, and at least 0. Pieces of an unpaid order, and those with `covered`, count with what they are worth.',
    examples: ['195.00'],
  }),
  noGoodsLeft: z.boolean().meta({ description: 'True if all goods have been cancelled or returned.', examples: [false] }),
});

const sent = order.extend({
  discount,
  shipment: shipment.nullish(),
  inParcels: z
    .boolean()
    .optional()
    .meta({ description: 'True if `order.parcel-sent` follows and names the pieces. Otherwise all goods have left.' }),
});

const customerChanged = order.extend({
  customer: customer.nullish(),
  billingAddress: shippingAddress.nullish().meta({ description: 'Absent if it did not change, and null if it was removed.' }),
});

export const orderEvents = {
  'order.created': defineEvent('order.created', placed.extend({ items: z.array(orderItem), voucherCode, ...details.shape }), {
    description: 'A customer placed an order.',
    version: 2,
    upcasters: { 1: withoutVoucher },
    consumers: ['payment', 'voucher'],
  }),
  'order.discounted': defineEvent(
    'order.discounted',
    placed.extend({ voucherCode: codeLike('7GKQ-M2XW-94TB'), customer: customer.nullish() }),
    {
      description: 'The voucher of the order was accepted. The amount to pay is final.',
      consumers: ['payment'],
    },
  ),
  'order.confirmed': defineEvent('order.confirmed', order.extend({ sendable }), {
    description: 'The order is paid. It may still be on hold, so send it only if `sendable` is true.',
    formerConsumers: ['payment'],
  }),
  'order.held': defineEvent('order.held', held, {
    description:
      'The order cannot be sent: its payment is disputed or withdrawn, a dispute was lost, an admin holds it, or a service must approve it.',
  }),
  'order.released': defineEvent('order.released', released, {
    description:
      'This hold has ended: the dispute was won, the order was paid, the service approved the order, or an admin released the order.',
  }),
  'order.address-changed': defineEvent('order.address-changed', order.extend({ shippingAddress: shippingAddress.nullish() }), {
    description: 'The shipping address was replaced before the last piece was sent.',
  }),
  'order.customer-changed': defineEvent('order.customer-changed', customerChanged, {
    description: 'The email address, the name or the billing address of the customer was corrected for this order.',
    consumers: ['payment'],
  }),
  'order.sent': defineEvent('order.sent', sent, {
    description: 'The order, or its first parcel, was sent.',
    consumers: ['voucher'],
  }),
  'order.found-unpaid': defineEvent('order.found-unpaid', order, {
    description: 'Goods had left when the payment of the order was withdrawn. The payment service opens a case.',
    consumers: ['payment'],
  }),
  'order.shipment-changed': defineEvent('order.shipment-changed', order.extend({ shipment: shipment.nullish() }), {
    description: 'The carrier or the tracking data of a sent order, or of its first parcel, were replaced.',
  }),
  'order.delivered': defineEvent('order.delivered', order, {
    description: 'The order was delivered. It can no longer be cancelled.',
    consumers: ['voucher'],
  }),
  'order.cancelled': defineEvent('order.cancelled', cancelled, {
    description: 'The order was cancelled by a user, an admin or a service.',
    version: 2,
    upcasters: { 1: (data) => ({ ...withoutVoucher(data), detail: null }) },
    consumers: ['payment', 'voucher'],
  }),
  'order.items-cancelled': defineEvent('order.items-cancelled', refundedPart, {
    description: 'These pieces will not be sent. The rest of the order stays.',
    consumers: ['payment', 'voucher'],
  }),
  'order.parcel-sent': defineEvent('order.parcel-sent', part.extend({ shipment: shipment.nullish() }), {
    description: 'A parcel with these pieces was sent.',
  }),
  'order.parcel-tracking-changed': defineEvent('order.parcel-tracking-changed', part.extend({ shipment: shipment.nullish() }), {
    description: 'The carrier or the tracking data of a parcel were replaced.',
  }),
  'order.parcel-delivered': defineEvent('order.parcel-delivered', part, { description: 'A parcel was delivered.' }),
  'order.return-opened': defineEvent('order.return-opened', part.extend({ reason: returnReason.nullable() }), {
    description: 'The customer is sending these pieces back.',
  }),
  'order.return-received': defineEvent('order.return-received', refundedPart, {
    description: 'These pieces of a return have arrived, and the return is closed.',
    consumers: ['payment', 'voucher'],
  }),
  'order.return-cancelled': defineEvent('order.return-cancelled', part, {
    description: 'A return was closed, and none of its pieces arrived.',
  }),
} as const;

export type LineQuantity = z.infer<typeof lineQuantity>;
export type OrderItem = z.infer<typeof orderItem>;
export type PaymentMode = z.infer<typeof paymentMode>;
export type OrderDetails = z.infer<typeof details>;
export type HoldReason = z.infer<typeof holdReason>;
export type ShippingAddress = z.infer<typeof shippingAddress>;
export type Shipment = z.infer<typeof shipment>;
