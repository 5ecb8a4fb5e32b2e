import { currencyDecimals, DomainError, parseMoney } from '@ordermill/kernel';
import { z } from 'zod';
import {
  type GatewayCharge,
  type GatewayRefund,
  gatewayUnavailable,
  PaymentGateway,
  type PaymentPages,
  type RefundOutcome,
} from '../application/ports.js';
import type { Card } from '../domain/card.js';
import type { ChargeOutcome } from '../domain/decide.js';
import type { Capture } from '../domain/payment.js';
import type { GatewayReport } from '../domain/report.js';

/**
 * Validates the answers of the bound gateway before the use cases record them, because a stored event cannot be corrected. An invalid answer
 * does not say whether money has moved, so it counts as no answer, and the gateway is asked again.
 */
export class CheckedGateway extends PaymentGateway {
  declare readonly pages?: PaymentPages;
  declare readonly report?: (capture: Capture) => Promise<GatewayReport>;

  constructor(
    private readonly gateway: PaymentGateway,
    /** Turns the description of an invalid answer into the error that the call rejects with. */
    private readonly toError: (problem: string) => Error = gatewayUnavailable,
  ) {
    super();
    const { pages } = gateway;
    if (pages)
      this.pages = {
        open: async (checkout) => this.check('pages.open', openedPage, await pages.open(checkout)),
        read: async (pageId) => this.check('pages.read', pageState, await pages.read(pageId)),
        close: async (pageId) => this.check('pages.close', pageState, await pages.close(pageId)),
      };
    if (gateway.report)
      this.report = async (capture) => this.check('report', reportIn(capture.currency), await gateway.report?.(capture));
  }

  override async charge(charge: GatewayCharge, card: Card): Promise<ChargeOutcome> {
    return this.check('charge', chargeOutcome, await this.gateway.charge(charge, card));
  }

  override async resolve(charge: GatewayCharge): Promise<ChargeOutcome> {
    return this.check('resolve', chargeOutcome, await this.gateway.resolve(charge));
  }

  override async refund(refund: GatewayRefund): Promise<RefundOutcome> {
    return this.check('refund', refundOutcome, await this.gateway.refund(refund));
  }

  override supportsAmount(charge: Pick<GatewayCharge, 'amount' | 'currency'>): boolean {
    return this.gateway.supportsAmount(charge);
  }

  /** The problem names fields but never their values, because it is logged and an answer may repeat card data. */
  private check<Answer>(method: string, schema: z.ZodType<Answer>, answer: unknown): Answer {
    const result = schema.safeParse(answer);
    if (result.success) return result.data;
    const problems = result.error.issues.map(({ path, message }) => `${path.join('.') || 'the answer'} ${message}`);
    throw this.toError(`PaymentGateway.${method}() gave an invalid answer: ${problems.join('; ')}.`);
  }
}

const anObject = 'must be an object';
const text = z.string('must be a string');
const filledText = text.min(1, 'must not be empty');
const flag = z.boolean('must be true or false');
const decimal = z.string('must be a decimal string, such as "20.00"');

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

const notMoney = 'must be a decimal string without a sign, and with at most the decimals of its currency';

const currencyCode = text
  .toUpperCase()
  .refine((code) => currencyDecimals.has(code), { error: 'must be an active ISO 4217 code', abort: true });

const capture = z
  .object({ reference: filledText, amount: decimal, currency: currencyCode }, anObject)
  .refine(({ amount, currency }) => isMoney(amount, currency), { path: ['amount'], error: notMoney });

const pageState = z.discriminatedUnion(
  'status',
  [
    z.object({ status: z.literal('open'), pageId: filledText, url: text }),
    z.object({ status: z.literal('paid'), capture }),
    z.object({ status: z.literal('refused'), code: text }),
    z.object({ status: z.literal(['processing', 'expired']) }),
  ],
  statusError('open, processing, paid, expired or refused'),
);

// Some providers give the address only when they open a page. The simulated gateway names only a path.
const openedPage = pageState.refine(
  (state) => state.status !== 'open' || (state.url !== '' && URL.canParse(state.url, 'https://example.com')),
  { path: ['url'], error: 'must be a URL' },
);

const chargeOutcome = z.discriminatedUnion(
  'status',
  [z.object({ status: z.literal('captured'), reference: filledText }), z.object({ status: z.literal('declined'), code: text })],
  statusError('captured or declined'),
);

const pendingReason = filledText.nullish();

const refundOutcome = z.discriminatedUnion(
  'status',
  [
    z.object({ status: z.literal(['succeeded', 'pending']), pendingReason }),
    z.object({ status: z.literal('failed'), code: text }),
  ],
  statusError('succeeded, pending or failed'),
);

// A merchant can edit a refund's metadata in Stripe's dashboard, so `refusals` may even be NaN.
const refundRequest = z.object(
  { refundId: text, refusals: z.custom<number>((value) => typeof value === 'number', 'must be a number') },
  'must be an object or null',
);

const reportedRefund = z.object(
  {
    id: filledText,
    amount: decimal,
    status: z.enum(['pending', 'succeeded', 'failed'], 'must be pending, succeeded or failed'),
    request: refundRequest.nullable().default(null),
    code: text.nullish(),
    pendingReason,
  },
  anObject,
);

const reportedDispute = z.object(
  {
    id: filledText,
    amount: decimal,
    status: z.enum(['open', 'won', 'lost'], 'must be open, won or lost'),
    reason: text,
    refundable: flag.default(false),
    withdrawn: flag.default(false),
    answered: flag.optional(),
    dueBy: z.iso.datetime({ offset: true, error: 'must be an ISO 8601 time with a time zone, or null' }).nullable().default(null),
  },
  anObject,
);

const reportIn = (currency: string): z.ZodType<GatewayReport> => {
  const amount = decimal.refine((value) => isMoney(value, currency), notMoney);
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
  return z.object({ refunds: z.array(refund, 'must be an array'), disputes: z.array(dispute, 'must be an array') }, anObject);
};
