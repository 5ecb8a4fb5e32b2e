// An event that was lost and sent again arrives after newer ones. So a reservation keeps what each event said, and the pieces that the order takes
// from the stock are calculated from all of it, in a way that does not depend on the order of arrival.
import type { Pieces } from './stock.js';

type Lines = readonly Omit<Pieces, 'sku'>[];

export type OrderChange =
  | { readonly type: 'order-sent' | 'order-cancelled' }
  | { readonly type: 'pieces-sent' | 'pieces-cancelled' | 'pieces-returned'; readonly lines: Lines };

export interface OrderReservation {
  /** The pieces that were ordered. Empty until the order has arrived, and if it was rejected. */
  readonly pieces: readonly Pieces[];
  readonly changes: readonly OrderChange[];
}

/** The pieces of each line that are out of the stock, because they are reserved or with the customer. */
export const listTakenPieces = ({ pieces, changes }: OrderReservation): readonly Pieces[] => {
  const has = (type: OrderChange['type']): boolean => changes.some((change) => change.type === type);
  const keepsOnlyParcels = has('order-cancelled') && !has('order-sent');
  return pieces.map(({ line, sku, quantity }) => {
    const count = (type: OrderChange['type']): number => countPieces(changes, type, line);
    const kept = keepsOnlyParcels ? count('pieces-sent') : quantity - count('pieces-cancelled');
    return { line, sku, quantity: kept - count('pieces-returned') };
  });
};

const countPieces = (changes: readonly OrderChange[], type: OrderChange['type'], line: number): number =>
  changes
    .flatMap((change) => (change.type === type && 'lines' in change ? change.lines : []))
    .filter((pieces) => pieces.line === line)
    .reduce((sum, { quantity }) => sum + quantity, 0);
