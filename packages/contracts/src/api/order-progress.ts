import { z } from 'zod';
import { decimal, timestamp } from '../events/fields.js';
import { lineQuantity, returnReason, shipment } from '../events/order.js';

const count = (description: string) =>
  z
    .int()
    .min(0)
    .meta({ description, examples: [0] });

/** What has happened to the pieces of one line, and what they cost. */
export const itemProgress = z.object({
  kind: z.enum(['goods', 'shipping', 'fee', 'discount']).meta({ description: 'Only goods are packed, sent and returned.' }),
  sent: count('Pieces that have left, including those that came back.'),
  cancelled: count('Pieces that will not be sent. Of a cancelled order: all that had not left.'),
  returned: count('Pieces that have arrived back. Those of an open return do not count yet.'),
  netAmount: decimal.meta({
    description: 'What the customer pays for the whole line, after its share of the discount lines and the voucher.',
  }),
});

const number = z.int().min(1).meta({ description: 'Counts from 1 within the order.' });
const lines = z.array(lineQuantity);

export const parcelResponse = z.object({
  number,
  status: z.enum(['sent', 'delivered']),
  lines,
  ...shipment.shape,
  sentAt: timestamp,
  deliveredAt: timestamp.nullable(),
});

const realRefund =
  'What the customer really gets, which is less than was requested if the payment cannot cover it, and 0 if the refund was discarded.';

export const cancellationResponse = z.object({
  number,
  lines,
  refund: decimal.meta({ description: realRefund }),
  createdAt: timestamp,
});

export const returnResponse = z.object({
  number,
  status: z.enum(['open', 'received', 'cancelled']),
  lines: lines.meta({ description: 'The pieces that were announced.' }),
  received: lines.meta({ description: 'The pieces that arrived.' }),
  reason: returnReason.nullable(),
  refund: decimal.nullable().meta({ description: `${realRefund} Null unless the return was received.` }),
  openedAt: timestamp,
  closedAt: timestamp.nullable(),
});

export const fulfilmentState = z.enum(['none', 'partial', 'complete']);

/** The parcels, cancelled items and returns of an order. */
export const orderProgress = z.object({
  fulfilment: fulfilmentState.meta({ description: '`partial`: some goods have left, and others are still to be sent.' }),
  parcels: z.array(parcelResponse).meta({ description: 'An order that was sent as a whole has one parcel.' }),
  cancellations: z.array(cancellationResponse),
  returns: z.array(returnResponse),
  addressVersion: z.int().meta({
    description: 'The `version` at which the address last changed. A packing slip of an earlier version has the wrong address.',
    examples: [1],
  }),
  itemsVersion: z.int().meta({
    description:
      'The `version` at which a cancellation of items or a parcel last changed the pieces that are left. A packing slip of an earlier version lists the wrong pieces.',
    examples: [1],
  }),
  hasNote: z.boolean().nullable().meta({
    description: 'Whether an admin has written a note. Only admins and people with the role warehouse are told; others get null.',
  }),
});

export type ItemProgress = z.infer<typeof itemProgress>;
export type OrderProgress = z.infer<typeof orderProgress>;
export type ParcelResponse = z.infer<typeof parcelResponse>;
export type CancellationResponse = z.infer<typeof cancellationResponse>;
export type ReturnResponse = z.infer<typeof returnResponse>;
export type FulfilmentState = z.infer<typeof fulfilmentState>;
