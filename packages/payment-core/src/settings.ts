import { randomUUID } from 'node:crypto';
import { currencyDecimals } from '@ordermill/kernel';
import { shopSettings } from '@ordermill/service-kit';
import { isLoopback, millisecondsSetting } from '@ordermill/service-kit/internal';
import { z } from 'zod';
import { defaultTimeoutMs } from './adapters/gateways/checks/checked-gateway.js';
import { keyModes, modeOfKey } from './adapters/gateways/key-mode.js';
import { stripeMethodsSetting } from './adapters/gateways/stripe/methods.js';
import { policies } from './domain/collecting/policy.js';
import { defaultProcessingMs } from './domain/collecting/processing.js';
import type { WaiverLimits } from './domain/collecting/waiver.js';

const developmentPolicies = ['description', 'parity', 'random', 'always'] as const;
const productionPolicies = ['card', 'credit-limit'] as const;
const policyNames = [...developmentPolicies, ...productionPolicies];
const gateways = ['simulated', 'stripe', 'custom'] as const;

const apiUrl = 'must be the URL of a server with Stripe’s API, without a path, such as http://localhost:12111';

const stripeUrl = z
  .string()
  .refine((value) => URL.canParse(value) && /^https?:\/\/[^/]+\/?$/.test(value), apiUrl)
  .transform((value) => new URL(value))
  .prefault('https://api.stripe.com');

const waiverLimits = z.string().transform((list, context): WaiverLimits => {
  const refuse = (message: string): never => {
    context.addIssue({ code: 'custom', message });
    return z.NEVER;
  };
  const limits: Record<string, string> = {};
  for (const entry of list.toUpperCase().split(',')) {
    const [, currency, amount, fraction = ''] = /^([A-Z]+)\s*:\s*(\d{1,11}(?:\.(\d+))?)$/.exec(entry.trim()) ?? [];
    if (currency === undefined || amount === undefined)
      return refuse('must list currencies and amounts, with a point before the decimals, such as EUR:1.00,CZK:20');
    const decimals = currencyDecimals.get(currency);
    if (decimals === undefined) return refuse(`names ${currency}, which is not an active ISO 4217 code`);
    if (fraction.length > decimals) return refuse(`has ${amount} for ${currency}, which has ${decimals} decimals`);
    if (currency in limits) return refuse(`names ${currency} twice`);
    limits[currency] = amount;
  }
  return limits;
});

/** Environment variables, grouped by the class that uses them. */
export const paymentSettings = z
  .object({
    NODE_ENV: z.string().optional(),
    PAYMENT_POLICY: z.enum(policyNames, `must be one of ${policyNames.join(', ')}`).optional(),
    PAYMENT_RANDOM_SEED: z.string().default(() => randomUUID()),
    PAYMENT_EXPIRY_MS: millisecondsSetting(86_400_000),
    PAYMENT_PROCESSING_MS: millisecondsSetting(defaultProcessingMs),
    PAYMENT_WAIVER_LIMITS: waiverLimits.optional(),
    CREDIT_LIMIT: z
      .string()
      .regex(/^\d{1,12}([.,]\d{1,2})?$/, 'must be an amount without thousands separators, such as 1000.00')
      .transform((amount) => amount.replace(',', '.'))
      .default('1000.00'),
    CREDIT_CURRENCY: z
      .string()
      .toUpperCase()
      .refine((code) => currencyDecimals.has(code), 'must be an active ISO 4217 code')
      .default('EUR'),
    PAYMENT_GATEWAY: z.enum(gateways, `must be one of ${gateways.join(', ')}`).default('simulated'),
    PAYMENT_PROVIDERS: z
      .string()
      .transform((names) => names.split(',').map((name) => name.trim()))
      .refine(
        (names) => !names.includes('') && new Set(names).size === names.length,
        'must name each provider once, with commas between the names, such as paywell,stripe',
      )
      .optional(),
    PAYMENT_GATEWAY_TIMEOUT_MS: millisecondsSetting(defaultTimeoutMs).refine(
      (ms) => ms >= 1 && ms <= 120_000,
      'must be from 1 to 120000',
    ),
    GATEWAY_DELAY_MS: millisecondsSetting(0),
    GATEWAY_FAILURE_RATE: z
      .string()
      .refine((rate) => /^(0|1|0\.\d{1,4})$/.test(rate), 'must be a number from 0 to 1, such as 0.1')
      .transform(Number)
      .default(0),
    STRIPE_SECRET_KEY: z.string().optional(),
    STRIPE_WEBHOOK_SECRET: z.string().optional(),
    STRIPE_PAYMENT_METHODS: stripeMethodsSetting.prefault('card'),
    STRIPE_API_URL: stripeUrl,
    ALLOW_STRIPE_MODE: z.enum(keyModes, 'must be test or live').optional(),
    CARD_ENTRY: shopSettings.shape.CARD_ENTRY,
    // The API gateway validates this URL. Here an invalid one is ignored, because a host application may use the name for something else.
    PUBLIC_URL: z
      .string()
      .transform((url) => (URL.canParse(url) ? new URL(url).origin : undefined))
      .optional(),
  })
  .refine((env) => env.PAYMENT_GATEWAY !== 'stripe' || env.CARD_ENTRY !== 'hosted' || Boolean(env.STRIPE_WEBHOOK_SECRET), {
    path: ['STRIPE_WEBHOOK_SECRET'],
    message: 'must be the signing secret of the webhook at Stripe, whsec_…, while CARD_ENTRY is hosted',
  })
  .refine(({ PAYMENT_GATEWAY, STRIPE_SECRET_KEY }) => PAYMENT_GATEWAY !== 'stripe' || STRIPE_SECRET_KEY !== undefined, {
    path: ['STRIPE_SECRET_KEY'],
    message: 'must be the secret key of a Stripe account while PAYMENT_GATEWAY is stripe',
  })
  .refine(({ NODE_ENV, STRIPE_API_URL }) => NODE_ENV !== 'production' || STRIPE_API_URL.protocol === 'https:', {
    path: ['STRIPE_API_URL'],
    message: 'must begin with https:// while NODE_ENV is production',
  })
  // Development policies approve unpaid orders, and the simulated gateway accepts test cards.
  .superRefine(({ NODE_ENV, STRIPE_SECRET_KEY, PAYMENT_POLICY, PAYMENT_GATEWAY, PUBLIC_URL = '' }, context) => {
    const isProduction = NODE_ENV === 'production';
    if (!isProduction && modeOfKey(STRIPE_SECRET_KEY) !== 'live') return;
    const reason = isProduction ? 'while NODE_ENV is production' : 'while STRIPE_SECRET_KEY is a live key';
    const refuse = (name: string, message: string): void => context.addIssue({ code: 'custom', path: [name], message });
    // Such a shop has real customers, so it needs the other checks of production too.
    if (!isProduction && URL.canParse(PUBLIC_URL) && !isLoopback(new URL(PUBLIC_URL).host))
      refuse('NODE_ENV', `must be production ${reason} and PUBLIC_URL is not local`);
    if (isForDevelopment(PAYMENT_POLICY)) refuse('PAYMENT_POLICY', `must be ${productionPolicies.join(' or ')} ${reason}`);
    if (PAYMENT_GATEWAY === 'simulated')
      refuse(
        'PAYMENT_GATEWAY',
        `must be stripe ${reason}, with STRIPE_SECRET_KEY and STRIPE_WEBHOOK_SECRET, or custom if you bind your own PaymentGateway`,
      );
  })
  .transform(({ NODE_ENV, ...env }) => {
    const policy = env.PAYMENT_POLICY ?? (env.PAYMENT_GATEWAY === 'simulated' ? 'description' : 'card');
    const credit = { amount: env.CREDIT_LIMIT, currency: env.CREDIT_CURRENCY };
    return {
      payment: {
        policy: { ...policies, card: 'card' as const, 'credit-limit': credit }[policy],
        seed: env.PAYMENT_RANDOM_SEED,
        expiry: env.PAYMENT_EXPIRY_MS,
        processingMs: env.PAYMENT_PROCESSING_MS,
        ...(env.PAYMENT_WAIVER_LIMITS && { waiverLimits: env.PAYMENT_WAIVER_LIMITS }),
      },
      gateway: env.PAYMENT_GATEWAY,
      providers: { offered: env.PAYMENT_PROVIDERS, timeoutMs: env.PAYMENT_GATEWAY_TIMEOUT_MS },
      http: { cardEntry: env.CARD_ENTRY, publicUrl: env.PUBLIC_URL, trustsHost: NODE_ENV !== 'production' },
      stripeMethods: env.STRIPE_PAYMENT_METHODS,
      ...(env.ALLOW_STRIPE_MODE && { allowedKeyMode: env.ALLOW_STRIPE_MODE }),
      simulation: { delayMs: env.GATEWAY_DELAY_MS, failureRate: env.GATEWAY_FAILURE_RATE },
      stripe:
        env.PAYMENT_GATEWAY === 'stripe' && env.STRIPE_SECRET_KEY !== undefined
          ? { secretKey: env.STRIPE_SECRET_KEY, url: env.STRIPE_API_URL, webhookSecret: env.STRIPE_WEBHOOK_SECRET }
          : undefined,
    };
  });

const isForDevelopment = (policy: string | undefined): boolean => developmentPolicies.some((name) => name === policy);

export type ServiceSettings = z.output<typeof paymentSettings>;
