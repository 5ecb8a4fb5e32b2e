import { Anchor, Group, Stack, Text } from '@mantine/core';
import { type ReactNode, Suspense } from 'react';
import { Link, Navigate } from 'react-router';
import { useUser } from '../api/session.js';
import { lazyPart } from '../components/lazy-part.js';
import { PageHeader } from '../components/page.js';
import { hasParts } from '../format/pieces.js';
import { awaitsOnlyApprovals, orderTitle } from '../format/words.js';
import { CancelOrder } from './cancel-order.js';
import { DeliveryPanel } from './order-details.js';
import { MoneyPanel, PaymentPanel } from './order-payment.js';
import {
  HistoryPanel,
  ItemsPanel,
  LoadedOrder,
  OrderLabels,
  OrderProgress,
  OrderStatusBadge,
  type OrderViewProps,
} from './order-view.js';
import { PayOrder } from './payment-actions.js';

const OrderParts = lazyPart(async () => (await import('./order-parts.js')).OrderParts);

/** An order, for its customer. Staff see the orders of others in the shop. */
export const OrderPage = (): ReactNode => <LoadedOrder>{(view) => <Order {...view} />}</LoadedOrder>;

const Order = (view: OrderViewProps): ReactNode => {
  const { order } = view;
  const payment = view.payment.data ?? undefined;
  const { id, role } = useUser();
  const inShop = `/shop/orders/${order.id}`;
  if (role === 'warehouse' || (role === 'admin' && order.userId !== id)) return <Navigate replace to={inShop} />;
  return (
    <>
      <PageHeader
        title={orderTitle(order)}
        above={
          <Anchor component={Link} to="/orders" size="sm" c="dimmed">
            ← Orders
          </Anchor>
        }
        aside={<OrderStatusBadge order={order} />}
        below={
          <>
            <OrderLabels order={order} />
            {role === 'admin' && (
              <Anchor component={Link} to={inShop} inherit>
                Open in Shop
              </Anchor>
            )}
          </>
        }
        actions={
          <>
            <PayOrder order={order} payment={payment} />
            <CancelOrder order={order} payment={payment} />
          </>
        }
      />
      <OrderProgress order={order} />
      {awaitsOnlyApprovals(order) && <Text mb="lg">The shop is checking this order before it is sent.</Text>}
      {order.onHold && !awaitsOnlyApprovals(order) && (
        <Text mb="lg">
          {(order.holdReason ?? 'dispute') === 'dispute'
            ? 'The payment is disputed at the bank. The order is not sent while the dispute is open.'
            : 'The shop holds this order, and does not send it for now. Contact the shop if you have questions.'}
        </Text>
      )}
      <Group align="flex-start">
        <Stack flex="3 1 400px" miw={0}>
          <DeliveryPanel order={order} />
          {hasParts(order) && (
            <Suspense>
              <OrderParts order={order} />
            </Suspense>
          )}
          <ItemsPanel order={order} />
          <HistoryPanel {...view} />
        </Stack>
        <Stack flex="2 1 300px" miw={0}>
          <MoneyPanel order={order} payment={payment} />
          <PaymentPanel {...view} />
        </Stack>
      </Group>
    </>
  );
};
