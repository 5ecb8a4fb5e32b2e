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
  const remaining = takeOut(wanted, stock);
  return wanted.find(({ sku }) => (remaining.get(sku) ?? 0) < 0)?.sku;
};

export const takeOut = (pieces: readonly Pieces[], stock: StockLevels): StockLevels => change(pieces, stock, -1);

export const putBack = (pieces: readonly Pieces[], stock: StockLevels): StockLevels => change(pieces, stock, 1);

const change = (pieces: readonly Pieces[], stock: StockLevels, sign: 1 | -1): StockLevels => {
  const changed = new Map(stock);
  for (const { sku, quantity } of pieces) changed.set(sku, (changed.get(sku) ?? 0) + sign * quantity);
  return changed;
};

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
