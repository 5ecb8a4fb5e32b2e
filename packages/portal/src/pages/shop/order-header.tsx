import { Text } from '@mantine/core';
import type { ReactNode } from 'react';
import { useIsAdmin } from '../../api/session.js';
import { CopyIcon } from '../../components/copy-button.js';
import { PageHeader, useIsNarrow } from '../../components/page.js';
import { OrderLinks } from '../../components/shop-links.js';
import { Money, RelativeTime } from '../../components/values.js';
import { orderName } from '../../format/words.js';
import { OrderStatusBadge } from '../order-view.js';
import type { PaidOrder } from '../payment-actions.js';
import { OrderActions } from './order-actions.js';
import { BackLink } from './order-link.js';

interface OrderHeaderProps extends PaidOrder {
  /** The customer or the recipient. */
  readonly name: string;
  /** Further links. */
  readonly children?: ReactNode;
}

/** The top of an order's page for staff. A long name is cut so that a phone has room for the items; the cards have it in full. */
export const OrderHeader = ({ order, payment, name, children }: OrderHeaderProps): ReactNode => {
  const isAdmin = useIsAdmin();
  const isNarrow = useIsNarrow();
  return (
    <PageHeader
      title={orderName(order)}
      above={<BackLink />}
      aside={
        <>
          <CopyIcon value={orderName(order)} what="order number" />
          <OrderStatusBadge order={order} />
        </>
      }
      below={
        <>
          {isAdmin && (
            <Text span inherit fw={700} c="var(--mantine-color-text)">
              <Money amount={order.amount} currency={order.currency} />
            </Text>
          )}
          <Text span inherit truncate maw={isNarrow ? 200 : 360} title={name}>
            {name}
          </Text>
          <span>
            placed <RelativeTime value={order.createdAt} />
          </span>
          <OrderLinks orderId={order.id} />
          {children}
        </>
      }
      actions={<OrderActions order={order} payment={payment} />}
    />
  );
};
