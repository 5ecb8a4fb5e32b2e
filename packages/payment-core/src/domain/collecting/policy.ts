import { decimalsOf, parseMoney } from '@ordermill/kernel';
import type { Charge } from '../payment.js';

export interface PolicyInput {
  readonly orderId: string;
  readonly description: string;
  readonly charge: Charge;
  /** The same seed and order always lead to the same random decision. */
  readonly seed: string;
}

/** A decision with its policy and reason. It is stored with the payment, so that a replay does not decide again. */
export interface Verdict {
  readonly approved: boolean;
  readonly policy: PolicyName | 'credit-limit' | 'none';
  readonly reason: string;
  readonly seed: string | null;
}

export type PolicyName = 'description' | 'parity' | 'random' | 'always';
export type PaymentPolicy = (input: PolicyInput) => Verdict;

export const policies: Readonly<Record<PolicyName, PaymentPolicy>> = {
  description: (input) => {
    if (input.description.startsWith('test')) return verdict('description', true, 'the description starts with "test"');
    if (input.description.startsWith('xxx')) return verdict('description', false, 'the description starts with "xxx"');
    return decideAtRandom('description', input);
  },
  parity: ({ charge }) => {
    const unit = 10 ** decimalsOf(charge.currency);
    const { minor } = parseMoney(charge.amount, charge.currency);
    if (minor % unit !== 0) return verdict('parity', false, 'the total has cents');
    const even = (minor / unit) % 2 === 0;
    return verdict('parity', even, even ? 'the total is even' : 'the total is odd');
  },
  random: (input) => decideAtRandom('random', input),
  always: () => verdict('always', true, 'every payment is approved'),
};

/** For orders that a discount covers completely. */
export const nothingToPay: Verdict = { approved: true, policy: 'none', reason: 'there is nothing to pay', seed: null };

const verdict = (policy: PolicyName, approved: boolean, reason: string, seed: string | null = null): Verdict => ({
  approved,
  policy,
  reason,
  seed,
});

const decideAtRandom = (policy: PolicyName, { seed, orderId }: PolicyInput): Verdict => {
  const approved = hash(`${seed}:${orderId}`) % 2 === 0;
  return verdict(policy, approved, approved ? 'approved at random' : 'declined at random', seed);
};

// FNV-1a, 32 bits, with a final avalanche: without it, the lowest bit would follow the parity of the input.
const hash = (text: string): number => {
  let value = 0x811c9dc5;
  for (let index = 0; index < text.length; index += 1) value = Math.imul(value ^ text.charCodeAt(index), 0x01000193);
  value = Math.imul(value ^ (value >>> 16), 0x85ebca6b);
  return (value ^ (value >>> 13)) >>> 0;
};
