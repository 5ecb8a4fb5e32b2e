import { currencyDecimals, formatMoney, parseMoney } from '@ordermill/kernel';
import { z } from 'zod';
import type { VoucherRule } from './domain/rule.js';

const millisecondsPerDay = 86_400_000;

/** VOUCHER_*: which orders earn a voucher, and its value. */
export const voucherSettings = z
  .object({
    VOUCHER_THRESHOLD: z.string().default('100.00'),
    VOUCHER_VALUE: z.string().default('5.00'),
    VOUCHER_CURRENCY: z
      .string()
      .toUpperCase()
      .refine((code) => currencyDecimals.has(code), 'must be an active ISO 4217 code')
      .default('EUR'),
    VOUCHER_TTL_DAYS: z
      .string()
      .refine(
        (days) => /^\d{1,5}(\.\d{1,9})?$/.test(days) && Number(days) > 0,
        'must be a number of days above zero, such as 90 or 0.5',
      )
      .default('90'),
  })
  .transform((env, context): VoucherRule => {
    const money = (name: 'VOUCHER_THRESHOLD' | 'VOUCHER_VALUE', minMinorUnits: number): string => {
      const parsed = tryMoney(env[name], env.VOUCHER_CURRENCY);
      if (parsed && parsed.minor >= minMinorUnits) return formatMoney(parsed);
      const message = `must be an amount of ${env.VOUCHER_CURRENCY}${minMinorUnits > 0 ? ' above zero' : ''}, such as 5.00`;
      context.addIssue({ code: 'custom', path: [name], message });
      return z.NEVER;
    };
    return {
      threshold: money('VOUCHER_THRESHOLD', 0),
      value: money('VOUCHER_VALUE', 1),
      currency: env.VOUCHER_CURRENCY,
      timeToLive: Math.round(Number(env.VOUCHER_TTL_DAYS) * millisecondsPerDay),
    };
  });

const tryMoney = (value: string, currency: string) => {
  try {
    // 5.00 is also 5 JPY. A comma before three digits could separate thousands.
    return parseMoney(value.replace(/,(?=\d\d?$)/, '.').replace(/\.0+$/, ''), currency);
  } catch {
    return undefined; // the caller reports the error
  }
};
