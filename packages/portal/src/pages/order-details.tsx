import { Anchor, Stack, Text } from '@mantine/core';
import type { OrderResponse } from '@ordermill/contracts';
import type { ReactNode } from 'react';
import { Panel } from '../components/page.js';
import { addressText, oneLine } from '../format/address.js';
import { isInParcels } from '../format/pieces.js';

interface AddressPanelProps {
  readonly order: OrderResponse;
  /** Shown next to the title. With it, the panel shows also for an order without an address. */
  readonly action?: ReactNode;
}

export const DeliveryPanel = ({ order, action }: AddressPanelProps): ReactNode => {
  const { shippingAddress } = order;
  const shipment = isInParcels(order) ? null : order.shipment;
  return (
    (shippingAddress ?? shipment ?? action) && (
      <Panel title="Delivery" aside={action}>
        <Facts
          facts={[
            ...listAddressFacts(shippingAddress),
            ['Carrier', shipment?.carrier],
            ['Tracking number', shipment?.trackingNumber],
          ]}
        />
        {shipment?.trackingUrl && (
          <Anchor href={shipment.trackingUrl} target="_blank" rel="noreferrer" display="inline-block" mt="sm">
            Track the parcel
          </Anchor>
        )}
      </Panel>
    )
  );
};

export const BillingPanel = ({ order: { billingAddress }, action }: AddressPanelProps): ReactNode =>
  (billingAddress ?? action) && (
    <Panel title="Billing" aside={action}>
      <Facts facts={listAddressFacts(billingAddress)} />
    </Panel>
  );

const listAddressFacts = (address: OrderResponse['shippingAddress']): readonly Fact[] => [
  ['Address', address ? addressText(address) : 'None given'],
  ['Phone', oneLine(address?.phone)],
];

type Fact = readonly [label: string, value: string | null | undefined];

/** Leaves out facts without a value. */
export const Facts = ({ facts }: { readonly facts: readonly Fact[] }): ReactNode => (
  <Stack component="dl" gap="xs" m={0} style={{ overflowWrap: 'anywhere', whiteSpace: 'pre-line' }}>
    {facts.map(
      ([label, value], index) =>
        value && (
          <div key={`${label} ${index}`}>
            <Text component="dt" size="sm" c="dimmed">
              {label}
            </Text>
            <Text component="dd">{value}</Text>
          </div>
        ),
    )}
  </Stack>
);
