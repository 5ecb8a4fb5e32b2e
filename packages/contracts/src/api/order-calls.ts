import { z } from 'zod';
import { userId } from '../events/fields.js';
import { orderIdParam } from './fields.js';
import { placeOrderBody } from './orders.js';

const ifVersions = z.array(z.int()).optional();

/** What the use cases of the order service get in place of a request's path, token and headers. They take the same bodies as the routes. */
export const orderCalls = {
  place: placeOrderBody.extend({
    userId,
    userProfile: z.object({ name: z.string().optional(), email: z.string().optional() }).optional(),
    mayDiscount: z.boolean().default(false),
    orderId: z.uuid().toLowerCase().optional(),
  }),
  read: z.strictObject({ orderId: orderIdParam, userId: userId.optional() }),
  change: z.object({ orderId: orderIdParam, requestedBy: userId, ifVersions }),
  numbered: z.object({ number: z.int().min(1) }),
  cancel: z.strictObject({
    orderId: z.string().transform((id) => orderIdParam.safeParse(id).data ?? id),
    reason: z.string().optional(),
    detail: z.string().optional(),
    requestedBy: userId.optional(),
    isAdmin: z.boolean().default(false),
    isStorefront: z.boolean().default(false),
    ifVersions,
  }),
} as const;
