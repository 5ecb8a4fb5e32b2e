import { Button } from '@mantine/core';
import type { OrderResponse, ParcelResponse } from '@ordermill/contracts';
import { useQuery } from '@tanstack/react-query';
import { Fragment, type ReactNode } from 'react';
import { Link } from 'react-router';
import { withQuery } from '../../api/request.js';
import { shopOrdersQuery } from '../../api/shop.js';
import { orderBadge } from '../../format/words.js';
import { Notice } from '../ops/parts.js';
import type { OrderProps } from '../order-view.js';
import { canFollowUp } from './action-choice.js';
import { OrderLink } from './order-link.js';
import { replacedOrderId, replacementLink } from './replacements.js';

/** The address of the form for a free replacement of one parcel, or without `parcel` of an order that left as a whole. */
export const replacementFormOf = (order: OrderResponse, parcel?: ParcelResponse): string =>
  withQuery('/shop/orders/new', { replaces: order.id, parcel: parcel?.number.toString() });

export const SendAgain = ({ order, parcel }: OrderProps & { readonly parcel: ParcelResponse }): ReactNode =>
  canFollowUp(order) && (
    <Button component={Link} to={replacementFormOf(order, parcel)} variant="default" size="xs">
      Send parcel {parcel.number} again…
    </Button>
  );

/** Links an order to the order that it replaces, and to its own replacements. */
export const ReplacementLinks = ({ order }: OrderProps): ReactNode => {
  const originalId = replacedOrderId(order);
  const replacements = useReplacements(order);
  if (originalId === undefined && replacements.length === 0) return null;
  return (
    <Notice color="blue" role="note" mb="lg">
      {originalId && (
        <>
          This order replaces <OrderLink id={originalId} />.{' '}
        </>
      )}
      {replacements.map((replacement) => (
        <Fragment key={replacement.id}>
          Sent again as <OrderLink id={replacement.id} /> ({orderBadge(replacement).text.toLowerCase()}).{' '}
        </Fragment>
      ))}
    </Notice>
  );
};

const useReplacements = (order: OrderResponse): readonly OrderResponse[] => {
  const search = replacementLink(order.id).reference;
  const { data } = useQuery({ ...shopOrdersQuery({ search, sort: 'oldest' }), enabled: Boolean(order.parcels?.length) });
  return data?.data.filter((found) => replacedOrderId(found) === order.id) ?? [];
};
