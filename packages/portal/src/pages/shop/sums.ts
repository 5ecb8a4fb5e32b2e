import type { PaymentTotal } from '@ordermill/contracts';
import { formatMoney, parseMoney } from '@ordermill/kernel';

/** The sum of amounts that may be negative. */
export const signedSum = (amounts: readonly string[], currency: string): string => {
  const minorOf = (amount: string): number =>
    parseMoney(amount.replace('-', ''), currency).minor * (amount.startsWith('-') ? -1 : 1);
  const minor = amounts.reduce((total, amount) => total + minorOf(amount), 0);
  return (minor < 0 ? '-' : '') + formatMoney({ minor: Math.abs(minor), currency });
};

/** The parts of the net amount, with their names on screen. */
export const sumNames = { payments: 'Received', refunds: 'Refunds', chargebacks: 'Chargebacks' } as const;

export type SumName = keyof typeof sumNames;

/** Signed amounts, which add up to `net`. */
export type Sums = Readonly<Record<SumName | 'net', string>>;

export const sumDays = (totals: readonly Required<PaymentTotal>[], currency: string): Sums => {
  const days = totals.map(({ ledger, net }) => ({ ...ledger, net }));
  const sum = (name: keyof Sums): string =>
    signedSum(
      days.map((day) => day[name]),
      currency,
    );
  return { payments: sum('payments'), refunds: sum('refunds'), chargebacks: sum('chargebacks'), net: sum('net') };
};
