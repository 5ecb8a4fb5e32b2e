import { DomainError } from '@ordermill/kernel';

/** How many pieces of each SKU are free to sell. */
export type StockLevels = ReadonlyMap<string, number>;

/** Pieces of one line of an order. `line` is its index in the order's items. */
export interface Pieces {
  readonly line: number;
  readonly sku: string;
  readonly quantity: number;
}

/** The first SKU of which too few pieces are in stock. An order can have the same SKU on several lines. */
export const findShortage = (wanted: readonly Pieces[], stock: StockLevels): string | undefined => {
  const remaining = new Map(stock);
  for (const { sku, quantity } of wanted) {
    const left = (remaining.get(sku) ?? 0) - quantity;
    if (left < 0) return sku;
    remaining.set(sku, left);
  }
  return undefined;
};

export const takeOut = (pieces: readonly Pieces[], stock: StockLevels): StockLevels => change(pieces, stock, -1);

export const putBack = (pieces: readonly Pieces[], stock: StockLevels): StockLevels => change(pieces, stock, 1);

const change = (pieces: readonly Pieces[], stock: StockLevels, sign: 1 | -1): StockLevels => {
  const changed = new Map(stock);
  for (const { sku, quantity } of pieces) changed.set(sku, (changed.get(sku) ?? 0) + sign * quantity);
  return changed;
};

/**
 * Splits a reservation into the pieces that these lines name, at most as many as are reserved, and those that stay reserved.
 * A line without pieces stays in the reservation, because a return needs its SKU.
 */
export const splitReservation = (
  reserved: readonly Pieces[],
  lines: readonly Omit<Pieces, 'sku'>[],
): { readonly named: readonly Pieces[]; readonly kept: readonly Pieces[] } => {
  const named: Pieces[] = [];
  const kept: Pieces[] = [];
  for (const pieces of reserved) {
    const wanted = lines.find(({ line }) => line === pieces.line)?.quantity ?? 0;
    const quantity = Math.min(wanted, pieces.quantity);
    if (quantity > 0) named.push({ ...pieces, quantity });
    kept.push({ ...pieces, quantity: pieces.quantity - quantity });
  }
  return { named, kept };
};

/** Adds the SKUs to these lines, and leaves out the lines that needed no stock. */
export const withSkus = (lines: readonly Omit<Pieces, 'sku'>[], reserved: readonly Pieces[]): readonly Pieces[] =>
  lines.flatMap(({ line, quantity }) => {
    const sku = reserved.find((pieces) => pieces.line === line)?.sku;
    return sku === undefined ? [] : [{ line, sku, quantity }];
  });

/** The stock of a SKU after a delivery, or after a loss with a negative quantity. */
export const adjust = (available: number, quantity: number): number => {
  if (available + quantity < 0)
    throw new DomainError(
      'conflict',
      'stock_too_low',
      `Only ${available} pieces are available, so ${-quantity} cannot be removed.`,
    );
  return available + quantity;
};
