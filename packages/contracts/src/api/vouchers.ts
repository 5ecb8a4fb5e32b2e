import { z } from 'zod';
import { codeLike, currency, decimal, orderId, timestamp, userId } from '../events/fields.js';
import { listQuery, pageOf } from '../library/fields.js';
import { defineOperation, exampleIds } from '../library/operation.js';
import { compactCode, inAnyCase } from './fields.js';

export const voucherStatus = z.enum(['issued', 'redeemed', 'expired', 'revoked']);

export const voucherResponse = z.object({
  code: codeLike('7GKQ-M2XW-94TB'),
  orderId,
  amount: decimal.meta({ examples: ['5.00'] }),
  currency,
  status: voucherStatus,
  locked: z
    .boolean()
    .meta({ description: 'True until the order that earned the voucher is delivered. A locked voucher cannot be redeemed.' }),
  usedBy: orderId
    .nullable()
    .exactOptional()
    .meta({ description: 'The order that uses the voucher. If that order is not paid yet, cancelling it returns the voucher.' }),
  expiresAt: timestamp,
  createdAt: timestamp,
  updatedAt: timestamp,
});

const voucherCode = /^[\dA-Z]{4}(?:-[\dA-Z]{4}){2}$/;

/** `7gkq m2xw94tb` → `7GKQ-M2XW-94TB`. Returns other text unchanged. */
export const cleanVoucherCode = (typed: string): string =>
  /^([\dA-Z]{4})([\dA-Z]{4})([\dA-Z]{4})$/.exec(compactCode(typed))?.slice(1).join('-') ?? typed;

const voucherCodeParam = z
  .string()
  .overwrite(cleanVoucherCode)
  .refine((code) => voucherCode.test(code), 'must be a voucher code, such as 7GKQ-M2XW-94TB')
  .meta({ description: 'The code of the voucher, in any case, with or without dashes.' });

export const voucherListQuery = listQuery.extend({
  status: inAnyCase(voucherStatus).optional(),
  userId: userId.optional().meta({ description: 'For the storefront and admins: the vouchers of this customer.' }),
});
export const voucherPage = pageOf(voucherResponse);

/** The inputs of the use case `ReadVouchers`. */
export const voucherCalls = {
  find: z.strictObject({ code: voucherCodeParam, userId: userId.optional() }),
  list: voucherListQuery.extend({ userId }),
};

export type VoucherStatus = z.infer<typeof voucherStatus>;
export type VoucherResponse = z.infer<typeof voucherResponse>;
export type VoucherListQuery = z.infer<typeof voucherListQuery>;

export const voucherOperations = {
  listVouchers: defineOperation({
    method: 'get',
    path: '/api/vouchers',
    tag: 'Vouchers',
    summary: 'List your vouchers, newest first',
    access: 'user',
    query: voucherListQuery,
    responses: { 200: { description: 'A page.', body: voucherPage } },
    problems: ['forbidden'],
    examples: {
      newest: { summary: 'The newest', leadsTo: 200 },
      usable: { summary: 'Unused', query: { status: 'issued' }, leadsTo: 200 },
      customer: { summary: 'One customer', query: { userId: 'demo' }, role: 'admin', leadsTo: 200 },
    },
  }),

  getVoucher: defineOperation({
    method: 'get',
    path: '/api/vouchers/{code}',
    tag: 'Vouchers',
    summary: 'Get a voucher',
    description: 'The storefront can read any voucher.',
    access: 'user',
    params: z.object({ code: voucherCodeParam }),
    query: z.object({ userId: userId.optional().meta({ description: 'For the storefront: only a voucher of this customer.' }) }),
    responses: { 200: { description: 'The voucher.', body: voucherResponse } },
    problems: ['voucher_not_found'],
    examples: {
      yours: { summary: 'Your voucher', params: { code: exampleIds.voucherCode }, leadsTo: 200 },
      unknown: { summary: 'An unknown code', params: { code: exampleIds.unknownVoucherCode }, leadsTo: 'voucher_not_found' },
      malformed: { summary: 'A malformed code', params: { code: 'nonsense' }, leadsTo: 'invalid_id' },
    },
  }),
} as const;
