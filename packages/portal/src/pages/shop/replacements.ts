// A replacement names its original in its own reference and metadata, so one request creates both the order and the link.
import type { OrderResponse } from '@ordermill/contracts';
import { isUuid, orderName } from '../../format/words.js';

interface ReplacementLink {
  /** People read it in lists and on the slip, and the search finds the replacement by it. */
  readonly reference: string;
  readonly metadata: { readonly replaces: string };
}

export const replacementLink = (originalId: string): ReplacementLink => ({
  reference: `Replaces ${orderName({ id: originalId })}`,
  metadata: { replaces: originalId },
});

/** The id of the order that this order replaces. Customers can send metadata too, so only an id is accepted. */
export const replacedOrderId = ({ metadata }: Pick<OrderResponse, 'metadata'>): string | undefined => {
  const id = metadata?.['replaces'];
  return id !== undefined && isUuid(id) ? id : undefined;
};

/** The metadata without the link, which the pages show in their own way. */
export const otherMetadata = (order: Pick<OrderResponse, 'metadata'>): readonly [string, string][] =>
  Object.entries(order.metadata ?? {}).filter(([name]) => name !== 'replaces' || replacedOrderId(order) === undefined);
