// What each method of a gateway may answer. The schemas also write amounts, times and texts in the one form that events can store.
import { currencyDecimals, DomainError, formatMoney, parseMoney } from '@ordermill/kernel';
import { z } from 'zod';
import type { GatewayReport } from '../../../domain/reports/report.js';

const anObject = 'must be an object';
const string = z.string('must be a string');
const decimal = z.string('must be a decimal string, such as "20.00"');
export const flag = z.boolean('must be true or false');

/** PostgreSQL cannot store these in JSON: the character zero, and half of a surrogate pair. */
const unstorable = /[\0\p{Cs}]/gu;
const storable = string.refine((value) => value.search(unstorable) < 0, 'must be valid Unicode without the character zero');
const id = storable.min(1, 'must not be empty').max(255, 'must have at most 255 characters');

/** A provider's own words. An odd character or a long message must not keep the answer from being recorded. */
const text = string.transform((value) => value.slice(0, 500).replaceAll(unstorable, '\uFFFD'));
const pendingReason = string.min(1, 'must not be empty').pipe(text).nullish();

/** The message for an answer that is not an object, or has none of the statuses. */
const statusError = (statuses: string): { readonly error: z.core.$ZodErrorMap } => ({
  error: ({ code }) => (code === 'invalid_type' ? anObject : `must be ${statuses}`),
});

const isMoney = (amount: string, currency: string): boolean => {
  try {
    parseMoney(amount, currency);
    return true;
  } catch (error) {
    if (error instanceof DomainError) return false;
    throw error;
  }
};

const withAllDecimals = (amount: string, currency: string): string => formatMoney(parseMoney(amount, currency));

const notMoney = 'must be a decimal string without a sign, and with at most the decimals of its currency';

const currencyCode = string
  .toUpperCase()
  .refine((code) => currencyDecimals.has(code), { error: 'must be an active ISO 4217 code', abort: true });

const capture = z
  .object({ reference: id, amount: decimal, currency: currencyCode }, anObject)
  .refine(({ amount, currency }) => isMoney(amount, currency), { path: ['amount'], error: notMoney })
  .transform((money) => ({ ...money, amount: withAllDecimals(money.amount, money.currency) }))
  .refine(({ amount }) => Number(amount) > 0, { path: ['amount'], error: 'must be more than zero' });

// These two only inform the customer, so a bad value is dropped and does not keep the state of the page from being recorded.
const reason = string.trim().min(1).pipe(text).optional().catch(undefined);
const instructionsUrl = storable
  .max(2_000)
  .refine((url) => /^https?:\/\//i.test(url) && URL.canParse(url))
  .transform((url) => new URL(url).href)
  .optional()
  .catch(undefined);

const endedPages = [
  z.object({ status: z.literal('paid'), capture }),
  z.object({ status: z.literal('expired'), reason }),
] as const;

/** Some providers give the address only when they open a page. */
export const knownPage = z.discriminatedUnion(
  'status',
  [
    z.object({ status: z.literal('open'), pageId: id, url: string }),
    z.object({ status: z.literal('processing'), instructionsUrl }),
    ...endedPages,
  ],
  statusError('open, processing, paid or expired'),
);

// The simulated gateway names only a path.
const pageUrl = storable.refine((url) => url !== '' && URL.canParse(url, 'https://example.com'), 'must be a URL');

export const openedPage = z.discriminatedUnion(
  'status',
  [
    z.object({ status: z.literal('open'), pageId: id, url: pageUrl }),
    z.object({ status: z.literal('processing'), pageId: id.optional(), instructionsUrl }),
    z.object({ status: z.literal('refused'), code: text }),
    ...endedPages,
  ],
  statusError('open, processing, paid, expired or refused'),
);

export const chargeOutcome = z.discriminatedUnion(
  'status',
  [z.object({ status: z.literal('captured'), reference: id }), z.object({ status: z.literal('declined'), code: text })],
  statusError('captured or declined'),
);

export const refundOutcome = z.discriminatedUnion(
  'status',
  [
    z.object({ status: z.literal(['succeeded', 'pending']), pendingReason }),
    z.object({ status: z.literal('failed'), code: text }),
  ],
  statusError('succeeded, pending or failed'),
);

// A merchant can edit a refund's metadata in Stripe's dashboard, so `refusals` may even be NaN.
const refusals = z
  .custom<number>((value) => typeof value === 'number', 'must be a number')
  .transform((count) => (Number.isSafeInteger(count) && count >= 0 ? count : 0));

const reportedRefund = z.object(
  {
    id,
    status: z.enum(['pending', 'succeeded', 'failed'], 'must be pending, succeeded or failed'),
    request: z.object({ refundId: string, refusals }, 'must be an object or null').nullable().default(null),
    code: text.nullish(),
    pendingReason,
  },
  anObject,
);

const notTime = 'must be an ISO 8601 time with a time zone, or null';

/** Events have their times in UTC. */
const time = z.iso
  .datetime({ offset: true, error: notTime })
  .transform((value) => new Date(value).toISOString())
  .pipe(z.iso.datetime(notTime));

const reportedDispute = z.object(
  {
    id,
    status: z.enum(['open', 'won', 'lost'], 'must be open, won or lost'),
    reason: text,
    refundable: flag.default(false),
    withdrawn: flag.default(false),
    answered: flag.optional(),
    dueBy: time.nullable().default(null),
  },
  anObject,
);

export const reportIn = (currency: string): z.ZodType<GatewayReport> => {
  const amount = decimal
    .refine((value) => isMoney(value, currency), notMoney)
    .transform((value) => withAllDecimals(value, currency));
  const refund = reportedRefund
    .extend({ amount })
    .refine(({ status, code }) => status !== 'failed' || typeof code === 'string', {
      path: ['code'],
      error: 'must say why the refund failed',
    })
    .transform((each) => ({ ...each, code: each.code ?? '' }));
  const dispute = reportedDispute
    .extend({ amount, returned: amount.nullish() })
    .refine((each) => Number(each.returned ?? 0) <= Number(each.amount), {
      path: ['returned'],
      error: 'must not be more than the amount',
    });
  return z
    .object({ refunds: z.array(refund, 'must be an array'), disputes: z.array(dispute, 'must be an array') }, anObject)
    .refine(hasUniqueIds, 'must give each refund and dispute an id of its own');
};

/** A lost dispute is recorded as a refund with the dispute's id, so the two lists cannot share an id either. */
const hasUniqueIds = ({ refunds, disputes }: GatewayReport): boolean =>
  new Set([...refunds, ...disputes].map((item) => item.id)).size === refunds.length + disputes.length;
