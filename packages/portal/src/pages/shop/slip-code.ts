// The code of a packing slip is the order's number, `V` and the version of the order that was printed: `CBF837C7V3`. Staff can also enter
// only the number.
import type { OrderResponse } from '@ordermill/contracts';
import { orderName } from '../../format/words.js';

/** As people read and type it: `#CBF837C7-V3`. */
export const slipCodeOf = (order: Pick<OrderResponse, 'id' | 'version'>): string => `${orderName(order)}-V${order.version}`;

/** Without what people may or may not type. A barcode has no dash either, because a scanner with another keyboard layout mistypes it. */
export const compact = (text: string): string => text.replaceAll(/[\s\p{Dash}#]/gu, '').toUpperCase();

/** Undefined for any other text, also for a number alone. */
export const readSlipCode = (typed: string): { readonly number: string; readonly version: number } | undefined => {
  const [, number, version] = /^([\dA-F]{8})V(\d{1,9})$/.exec(compact(typed)) ?? [];
  return number === undefined ? undefined : { number, version: Number(version) };
};

/** Why a slip no longer matches its order, or undefined if it does. Without `printedVersion`, the age of the slip is unknown. */
export const whyOutdated = (order: OrderResponse, printedVersion: number | undefined): string | undefined => {
  const { addressVersion = 0, itemsVersion = 0, cancellations = [], fulfilment } = order;
  const advice = 'Print a new slip, check the parcel, and scan that slip.';
  if (printedVersion === undefined) {
    if (cancellations.length > 0) return `has cancelled pieces, which this slip may still list. ${advice}`;
    return fulfilment === 'partial' ? `is partly sent, and this slip may list pieces that have left. ${advice}` : undefined;
  }
  const changes = [
    addressVersion > printedVersion && 'its address was changed',
    itemsVersion > printedVersion && `pieces were ${changeOfPieces(order)}`,
  ].filter(Boolean);
  return changes.length === 0
    ? undefined
    : `was not sent, because ${changes.join(' and ')} after this slip was printed. ${advice}`;
};

const changeOfPieces = ({ cancellations = [], fulfilment }: OrderResponse): string => {
  if (fulfilment !== 'partial') return 'cancelled';
  return cancellations.length > 0 ? 'sent or cancelled' : 'sent';
};

/** What to ask the API for, which finds orders by their number but does not know the codes of slips. */
export const searchTextOf = (typed: string): string => readSlipCode(typed)?.number ?? typed;
