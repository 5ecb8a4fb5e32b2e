import { notPersonal } from '@ordermill/contracts/internal';
import { z } from 'zod';

const plainText = notPersonal(z.string());

const withReason = z.object({ reason: plainText });
const rule = z.object({ threshold: plainText, value: plainText, currency: plainText, timeToLive: z.number() });

/** The data of the events that stay in the log of this service, by type. */
export const internalEventData: Readonly<Record<string, z.ZodType>> = {
  'voucher.withheld': withReason,
  'voucher.unlocked': withReason,
  'voucher.reserved': z.object({ redeemedBy: plainText }),
  'voucher.returned': z.object({ expiresAt: plainText }),
  'voucher.forfeited': withReason,
  'voucher.redemption-withheld': withReason,
  'voucher.rule-chosen': z.object({ rule: rule.nullable() }),
  'voucher.reduction-noted': withReason.extend({ kept: plainText, currency: plainText }),
};
