import { Anchor, Group, Stack, Text } from '@mantine/core';
import { type ReactNode, Suspense } from 'react';
import { Link, Navigate } from 'react-router';
import { useUser } from '../api/session.js';
import { lazyPart } from '../components/lazy-part.js';
import { PageHeader } from '../components/page.js';
import { hasParts } from '../format/pieces.js';
import { awaitsOnlyApprovals, orderName } from '../format/words.js';
import { CancelOrder } from './cancel-order.js';
import { BillingPanel, DeliveryPanel } from './order-details.js';
import { MoneyPanel, PaymentPanel } from './order-payment.js';
import { ItemsPanel, LoadedOrder, OrderLabels, OrderProgress, OrderStatusBadge, type OrderViewProps } from './order-view.js';
import { PayOrder } from './payment-actions.js';

const HistoryPanel = lazyPart(async () => (await import('./order-history.js')).HistoryPanel);
const OrderParts = lazyPart(async () => (await import('./order-parts.js')).OrderParts);
const SlowPaymentNotice = lazyPart(async () => (await import('./slow-payment-notice.js')).SlowPaymentNotice);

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
        title={order.description.trim() || `Order ${orderName(order)}`}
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
      <OrderProgress order={order} payment={payment} />
      {(payment?.failure ?? payment?.instructionsUrl) && (
        <Suspense>
          <SlowPaymentNotice order={order} payment={payment} />
        </Suspense>
      )}
      {order.onHold && <Text mb="lg">{explainHold(order)}</Text>}
      <Group align="flex-start">
        <Stack flex="3 1 400px" miw={0}>
          <ItemsPanel order={order} />
          <MoneyPanel order={order} payment={payment} />
          {hasParts(order) && (
            <Suspense>
              <OrderParts order={order} />
            </Suspense>
          )}
          <PaymentPanel {...view} />
        </Stack>
        <Stack flex="2 1 300px" miw={0}>
          <DeliveryPanel order={order} />
          <BillingPanel order={order} />
          <Suspense>
            <HistoryPanel {...view} />
          </Suspense>
        </Stack>
      </Group>
    </>
  );
};

const explainHold = (order: OrderViewProps['order']): string => {
  if (awaitsOnlyApprovals(order)) return 'The shop is checking this order before it is sent.';
  if (order.heldUntilPaid && !order.holdReason) return 'This order is not paid yet. It is sent when the payment has arrived.';
  return (order.holdReason ?? 'dispute') === 'dispute'
    ? 'The payment is disputed at the bank. The order is not sent while the dispute is open.'
    : 'The shop holds this order, and does not send it for now. Contact the shop if you have questions.';
};
