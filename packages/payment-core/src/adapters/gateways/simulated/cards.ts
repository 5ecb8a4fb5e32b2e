import type { CardDetails } from '../../../domain/collecting/card.js';

// Prefixes of references. The first refund of a charge with `refusingPrefix` fails.
export const usualPrefix = 'sim_';
export const refusingPrefix = 'sim_first_refund_fails_';

// Common test numbers: https://docs.stripe.com/testing#declined-payments
const declines: ReadonlyMap<string, string> = new Map([
  ['4000000000000002', 'card_declined'],
  ['4000000000009995', 'insufficient_funds'],
  ['4000000000009987', 'lost_card'],
  ['4000000000009979', 'stolen_card'],
  ['4000000000000069', 'expired_card'],
  ['4000000000000127', 'incorrect_cvc'],
  ['4000000000000119', 'processing_error'],
]);
const refusesFirstRefund = '4000000000005126';

export const prefixFor = ({ number }: CardDetails): string => (number === refusesFirstRefund ? refusingPrefix : usualPrefix);

/** Why the card is declined, or undefined if it is accepted. */
export const declineCode = ({ number, day, month, year }: CardDetails, now: Date): string | undefined => {
  if (!passesLuhn(number)) return 'incorrect_number';
  // A card is valid through its last day. `Date.UTC` counts months from 0, so `month` itself names the following month.
  const end = day === undefined ? Date.UTC(year, month, 1) : Date.UTC(year, month - 1, day + 1);
  if (end <= now.getTime()) return 'expired_card';
  return declines.get(number);
};

/** ISO/IEC 7812-1, annex B. */
const passesLuhn = (number: string): boolean => {
  const sum = Array.from(number)
    .toReversed()
    .reduce((total, digit, index) => {
      const value = Number(digit) * (index % 2 === 0 ? 1 : 2);
      return total + (value > 9 ? value - 9 : value);
    }, 0);
  return sum % 10 === 0;
};
