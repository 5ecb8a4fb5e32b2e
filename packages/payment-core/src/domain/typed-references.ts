// The references that people type for money outside the gateway. They are copied from bank statements, so they are personal data.
import { isPseudonym } from '@ordermill/contracts/internal';
import type { StoredPayment } from './payment.js';

export interface TypedReference {
  readonly reference: string;
  /** What an erased order stores instead. Without it, such an order cannot recognise a reference that is entered again. */
  readonly anonymousReference?: string;
}

export const referenceToStore = ({ userId }: StoredPayment, { reference, anonymousReference }: TypedReference): string =>
  isPseudonym(userId) ? (anonymousReference ?? 'erased') : reference;

export const isSameReference = (stored: string, { reference, anonymousReference }: TypedReference): boolean =>
  stored === anonymousReference || plainReference(stored) === plainReference(reference);

/** A reference without what differs when people type or paste it: letter case, spacing, kinds of dashes and invisible characters. */
export const plainReference = (reference: string): string =>
  reference
    .normalize('NFKC')
    .replaceAll(/\p{Cf}/gu, '')
    .replaceAll(/\p{Dash}/gu, '-')
    .replaceAll(/\s+/gu, ' ')
    .trim()
    .toLowerCase();

/** A short hash, such as `erased 5f3a9c01`. Stored references are compared with it, so the hashed text, with "surplus" for every kind, must never change. */
export const anonymizeReference = async (orderId: string, reference: string): Promise<string> => {
  if (/^erased( [0-9a-f]{8})?$/.test(reference)) return reference;
  const text = new TextEncoder().encode(`${orderId} surplus ${plainReference(reference)}`);
  const hash = new DataView(await crypto.subtle.digest('SHA-256', text));
  return `erased ${hash.getUint32(0).toString(16).padStart(8, '0')}`;
};
