import { z } from 'zod';
import { codeLike, currency, decimal, orderId, timestamp, userId } from '../events/fields.js';
import { listQuery, pageOf, text, uuidParam } from '../library/fields.js';
import { defineOperation, exampleIds } from '../library/operation.js';
import { amountInput, compactCode, inAnyCase, isPseudonym } from './fields.js';

export const voucherStatus = z.enum(['issued', 'redeemed', 'expired', 'revoked']);

const voucher = z.object({
  code: codeLike('7GKQ-M2XW-94TB'),
  orderId: orderId.meta({
    description: 'The order that earned the voucher. With `isGranted` there is no such order, and this is the id of the voucher.',
  }),
  isGranted: z
    .literal(true)
    .exactOptional()
    .meta({ description: 'The shop gave the voucher to the customer. Absent if an order earned it.' }),
  userId: userId.exactOptional().meta({ description: 'The customer. Only for an admin who reads the voucher by its code.' }),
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

export const voucherResponse = voucher.extend({
  grantedBy: userId.exactOptional().meta({ description: 'Only for admins: the admin who gave the voucher, at `createdAt`.' }),
  revokedBy: userId.exactOptional().meta({ description: 'Only for admins: the admin who revoked the voucher.' }),
  revokedAt: timestamp.exactOptional().meta({ description: 'Only for admins: when `revokedBy` revoked the voucher.' }),
});

export const grantedVoucherResponse = voucher.extend({
  id: orderId.meta({ description: 'The subject of the events of this voucher.' }),
  orderId: z.null(),
  isGranted: z.literal(true),
  userId,
});

const customerId = userId
  .trim()
  .min(1, 'must not be empty')
  .refine((id) => !isPseudonym(id), 'must not be the id of an erased customer');
const currencyInput = z.string().trim().toUpperCase();

export const grantVoucherBody = z.strictObject({
  userId: customerId.meta({ description: 'The customer, who need not have an order yet.' }),
  amount: amountInput,
  currency: currencyInput.nullish().meta({ description: 'The default is `VOUCHER_CURRENCY`.' }),
  expiresAt: timestamp.nullish().meta({ description: 'By default the voucher expires after `VOUCHER_TTL_DAYS`.' }),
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

/** The inputs of the use cases `ReadVouchers` and `GrantVoucher`. */
export const voucherCalls = {
  find: z.strictObject({ code: voucherCodeParam, userId: userId.optional() }),
  list: voucherListQuery.extend({ userId }),
  issue: z.strictObject({
    id: uuidParam,
    userId: customerId,
    value: amountInput,
    currency: currencyInput,
    timeToLive: z.number(),
  }),
};

export type VoucherStatus = z.infer<typeof voucherStatus>;
export type VoucherResponse = z.infer<typeof voucherResponse>;
export type GrantedVoucherResponse = z.infer<typeof grantedVoucherResponse>;
export type GrantVoucherBody = z.infer<typeof grantVoucherBody>;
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
    description: 'The storefront and admins can read any voucher.',
    access: 'user',
    params: z.object({ code: voucherCodeParam }),
    query: z.object({
      userId: userId.optional().meta({ description: 'For the storefront and admins: only a voucher of this customer.' }),
    }),
    responses: { 200: { description: 'The voucher.', body: voucherResponse } },
    problems: ['voucher_not_found'],
    examples: {
      yours: { summary: 'Your voucher', params: { code: exampleIds.voucherCode }, leadsTo: 200 },
      unknown: { summary: 'An unknown code', params: { code: exampleIds.unknownVoucherCode }, leadsTo: 'voucher_not_found' },
      malformed: { summary: 'A malformed code', params: { code: 'nonsense' }, leadsTo: 'invalid_id' },
    },
  }),

  grantVoucher: defineOperation({
    method: 'post',
    path: '/api/vouchers',
    tag: 'Vouchers',
    summary: 'Give a customer a voucher',
    description: 'No order has earned this voucher, so it can be used at once, and no cancellation or refund revokes it.',
    access: 'admin',
    body: grantVoucherBody,
    responses: { 201: { description: 'The voucher.', body: grantedVoucherResponse } },
    examples: {
      goodwill: { summary: 'Ten euros', body: { userId: 'ada', amount: '10.00' }, leadsTo: 201 },
      dated: {
        summary: 'With a currency and an expiry',
        body: { userId: 'ada', amount: '1500', currency: 'JPY', expiresAt: '2099-12-31T23:00:00Z' },
        leadsTo: 201,
      },
      past: {
        summary: 'An expiry in the past',
        body: { userId: 'ada', amount: '10.00', expiresAt: '2020-01-01T00:00:00Z' },
        leadsTo: 'invalid_request',
      },
    },
  }),

  revokeVoucher: defineOperation({
    method: 'post',
    path: '/api/vouchers/{code}/revoke',
    tag: 'Vouchers',
    summary: 'Revoke a granted voucher',
    description: 'Only while no order uses it. Revoking it again changes nothing.',
    access: 'admin',
    params: z.object({ code: voucherCodeParam }),
    responses: { 200: { description: 'The revoked voucher.', body: grantedVoucherResponse } },
    problems: ['voucher_not_found', 'voucher_not_revocable'],
    examples: {
      granted: { summary: 'A granted voucher', params: { code: exampleIds.grantedVoucherCode }, leadsTo: 200 },
      earned: { summary: 'An earned voucher', params: { code: exampleIds.voucherCode }, leadsTo: 'voucher_not_revocable' },
      unknown: { summary: 'An unknown code', params: { code: exampleIds.unknownVoucherCode }, leadsTo: 'voucher_not_found' },
    },
  }),
} as const;

export const allVouchersQuery = listQuery.extend({
  status: inAnyCase(voucherStatus).optional(),
  search: text(255)
    .trim()
    .min(1, 'must not be empty')
    .optional()
    .meta({ description: 'A whole voucher code, in any case and with or without dashes, or the exact id of a customer.' }),
});

export const customerVoucher = voucherResponse.extend({ userId });

const voucherSum = z.object({ count: z.int(), amount: decimal });

export const voucherTotal = z
  .object({
    currency,
    ...voucherSum.shape,
    usable: voucherSum.meta({ description: 'Customers can redeem these now.' }),
    locked: voucherSum.meta({ description: 'The orders that earned these are not delivered yet.' }),
    overdue: voucherSum.meta({ description: 'These are past `expiresAt`, and are about to get the status `expired`.' }),
    erased: voucherSum.meta({ description: 'These belong to erased customers, so nobody can redeem them.' }),
  })
  .meta({
    description: 'All vouchers of a currency with the status `issued`. Each is in the last of the four parts that fits it.',
  });

export type AllVouchersQuery = z.infer<typeof allVouchersQuery>;
export type CustomerVoucher = z.infer<typeof customerVoucher>;
export type VoucherTotal = z.infer<typeof voucherTotal>;

export const voucherReportOperations = {
  listAllVouchers: defineOperation({
    method: 'get',
    path: '/api/vouchers/all',
    tag: 'Vouchers',
    summary: 'List the vouchers of all customers, newest first',
    access: 'admin',
    query: allVouchersQuery,
    responses: { 200: { description: 'A page.', body: pageOf(customerVoucher) } },
    examples: {
      outstanding: { summary: 'Outstanding', query: { status: 'issued' }, leadsTo: 200 },
      code: { summary: 'By code', query: { search: exampleIds.voucherCode }, leadsTo: 200 },
      customer: { summary: 'By customer', query: { search: 'demo' }, leadsTo: 200 },
    },
  }),

  getVoucherTotals: defineOperation({
    method: 'get',
    path: '/api/vouchers/totals',
    tag: 'Vouchers',
    summary: 'Sum up the outstanding vouchers',
    description: 'It reads every voucher with the status `issued`, so do not poll it every few seconds.',
    access: 'admin',
    query: z.strictObject({}),
    responses: { 200: { description: 'One entry for each currency.', body: z.object({ data: z.array(voucherTotal) }) } },
    examples: { now: { summary: 'The totals', leadsTo: 200 } },
  }),
} as const;
