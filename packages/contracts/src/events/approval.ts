import { z } from 'zod';
import { defineEvent, type EventDefinition } from './definition.js';
import { textLike } from './fields.js';
import { personal } from './personal.js';

// The order service keeps only these fields, because customers can read the history of their orders.
const approved = z.unknown().transform(() => ({}));

// A rejection without a reason must still stop the order.
const rejected = z
  .object({ reason: personal(textLike('Out of stock'), { onlyHere: true }).nullish() })
  .nullish()
  .transform((data) => ({ reason: data?.reason ?? null }));

/** The two events with which a service in `ORDER_APPROVALS` answers an order. Only that service may publish them. */
export const approvalEventsOf = (
  service: string,
): { readonly approved: EventDefinition; readonly rejected: EventDefinition } => ({
  approved: defineEvent(`${service}.order-approved`, approved, {
    description: `The service ${service} agrees that the order is sent.`,
    consumers: ['order'],
  }),
  rejected: defineEvent(`${service}.order-rejected`, rejected, {
    description: `The service ${service} refuses the order.`,
    consumers: ['order'],
  }),
});
