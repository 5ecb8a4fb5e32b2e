import type { OrderResponse } from '@ordermill/contracts';
import { oneLine } from './address.js';

export type Item = OrderResponse['items'][number];

/**
 * The fields that say what an item is, as opposed to how it is counted and charged. A new field of an item lands here, so the code that
 * shows or copies an item does not compile until it handles the field.
 */
export type DescribingField = Exclude<
  keyof Item,
  'kind' | 'price' | 'netAmount' | 'quantity' | 'sent' | 'cancelled' | 'returned'
>;

/** The metadata that has a value, as `engraving: Good luck`. Keys that begin with an underscore are shown only to staff. */
export const listMetadata = ({ metadata }: Item, reader: 'customer' | 'staff'): readonly string[] =>
  Object.entries(metadata ?? {})
    .filter(([key, value]) => value.trim() !== '' && (reader === 'staff' || !key.startsWith('_')))
    .map(([key, value]) => `${key}: ${value}`);

/** Names an item in running text. If another item has the same name, it adds the details: `Pen (PEN-1, engraving: Good luck)`. */
export const nameItem = (items: readonly Item[], line: number): string => {
  const item = items[line];
  if (!item) return `line ${line}`;
  if (!items.some(({ name }, other) => other !== line && name === item.name)) return item.name;
  const details: Record<Exclude<DescribingField, 'name'>, string> = {
    sku: item.sku ?? '',
    metadata: listMetadata(item, 'customer').join('\n'),
  };
  const text = oneLine(Object.values(details).join('\n'));
  return text ? `${item.name} (${text})` : item.name;
};
