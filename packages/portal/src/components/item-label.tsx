import { Text } from '@mantine/core';
import { Fragment, type ReactNode } from 'react';
import { useUser } from '../api/session.js';
import { type DescribingField, type Item, listMetadata } from '../format/items.js';

interface ItemLabelProps {
  readonly item: Item | undefined;
  /** A packing slip goes to the customer, although staff print it, and has a separate column for the SKU. */
  readonly isOnSlip?: boolean;
}

/** An item's name and SKU, with its metadata below. It consists of spans, so that it can also label a field. */
export const ItemLabel = ({ item, isOnSlip = false }: ItemLabelProps): ReactNode => {
  const { role } = useUser();
  if (!item) return null;
  const isForStaff = !isOnSlip && (role === 'admin' || role === 'warehouse');
  const parts: Record<DescribingField, ReactNode> = {
    name: <bdi>{item.name}</bdi>,
    sku: !isOnSlip && item.sku && (
      <Text span size="xs" c="dimmed">
        {item.sku}
      </Text>
    ),
    metadata: listMetadata(item, isForStaff ? 'staff' : 'customer').map((text, index) => (
      <Text key={`${text} ${index}`} span display="block" size="sm" pl="sm" style={{ whiteSpace: 'pre-wrap' }}>
        {text}
      </Text>
    )),
  };
  return (
    <span style={{ overflowWrap: 'anywhere' }}>
      {Object.entries(parts).map(([field, part]) => (
        <Fragment key={field}>{part} </Fragment>
      ))}
    </span>
  );
};
