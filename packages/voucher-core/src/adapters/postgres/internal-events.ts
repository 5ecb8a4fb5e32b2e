import { notPersonal } from '@ordermill/contracts';
import { z } from 'zod';

const code = notPersonal(z.string());

const why = z.object({ reason: code });
const rule = z.object({ threshold: code, value: code, currency: code, timeToLive: z.number() });

/** The data of the events that stay in the log of this service, by type. */
export const internalEventData: Readonly<Record<string, z.ZodType>> = {
  'voucher.withheld': why,
  'voucher.unlocked': why,
  'voucher.reserved': z.object({ redeemedBy: code }),
  'voucher.returned': z.object({ expiresAt: code }),
  'voucher.forfeited': why,
  'voucher.redemption-withheld': why,
  'voucher.rule-chosen': z.object({ rule: rule.nullable() }),
  'voucher.reduction-noted': why.extend({ kept: code, currency: code }),
};
