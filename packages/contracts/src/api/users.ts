import { z } from 'zod';
import { userId } from '../events/fields.js';
import { notPersonal } from '../events/personal.js';
import { defineOperation } from '../library/operation.js';
import { orderNote } from './back-office.js';
import { archivedEvent } from './events.js';
import { orderResponse } from './orders.js';
import { paymentResponse } from './payments.js';
import { voucherResponse } from './vouchers.js';

const uncoveredServices = z
  .array(notPersonal(z.string().meta({ examples: ['inventory'] })))
  .exactOptional()
  .meta({
    description: 'Added services that were not reached, as they are not listed or lack `personalData`. Absent if there are none.',
  });

/** An added service with `personalData` has a further field under its name. */
export const userExport = z.object({
  userId,
  orders: z.array(orderResponse),
  notes: z.array(orderNote).exactOptional().meta({ description: 'What admins noted about these orders.' }),
  payments: z.array(
    paymentResponse.extend({ notesOfDiscardedRefunds: z.array(z.string().meta({ examples: ['Sent twice.'] })).exactOptional() }),
  ),
  vouchers: z.array(voucherResponse),
  events: z.array(archivedEvent).meta({
    description: 'The history of these orders and vouchers, oldest first. The `subject` is the order, or a granted voucher.',
  }),
  uncoveredServices,
});

export const userErasure = z.object({
  orders: z.int().meta({ description: 'Orders that had personal data of the user.' }),
  grantedVouchers: z
    .int()
    .exactOptional()
    .meta({ description: 'Granted vouchers that had the id of the user. Absent if there were none.' }),
  uncoveredServices,
});

const erasureCheck = userErasure.extend({
  unfinishedOrders: z
    .array(orderResponse.shape.id)
    .meta({ description: 'These block the erasure, as they or their payments are open.' }),
  blockers: z
    .array(notPersonal(z.string().meta({ examples: ['Views are being rebuilt: orders. Try again when this has ended.'] })))
    .meta({ description: 'Each further reason why an erasure would be refused now, with its remedy.' }),
});

export type ErasureCheck = z.infer<typeof erasureCheck>;
export type UserExport = z.infer<typeof userExport>;

const common = {
  path: '/api/ops/users/{userId}',
  tag: 'Operations',
  access: 'admin',
  params: z.object({ userId: userId.meta({ description: 'The user id that the orders have.' }) }),
} as const;

export const userOperations = {
  exportUser: defineOperation({
    ...common,
    method: 'get',
    summary: 'Get everything that is stored about a user',
    responses: {
      200: {
        description: 'Orders, payments and vouchers with all events, and the data of each added service under its name.',
        body: userExport,
      },
    },
    problems: ['invalid_id'],
    examples: { demo: { summary: 'A user', params: { userId: 'demo' }, leadsTo: 200 } },
  }),

  checkErasure: defineOperation({
    ...common,
    method: 'get',
    path: '/api/ops/users/{userId}/erasure',
    summary: 'Check whether a user can be erased',
    responses: { 200: { description: 'What an erasure would cover now, and what blocks it.', body: erasureCheck } },
    problems: ['invalid_id', 'broker_unavailable'],
    examples: { demo: { summary: 'A user', params: { userId: 'demo' }, leadsTo: 200 } },
  }),

  eraseUser: defineOperation({
    ...common,
    method: 'delete',
    summary: 'Erase the personal data of a user',
    description:
      'Replaces names, addresses, descriptions, cards, typed references and the user id in events and views. Orders and amounts stay. If it was interrupted, repeat it.',
    responses: { 200: { description: 'The data is erased.', body: userErasure } },
    problems: ['erasure_blocked', 'invalid_id', 'broker_unavailable', 'read_only'],
    examples: { unknown: { summary: 'A user without orders', params: { userId: 'nobody' }, leadsTo: 200 } },
  }),
} as const;
