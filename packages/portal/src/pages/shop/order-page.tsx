import { Anchor, Group, Stack, Text } from '@mantine/core';
import type { Dispute, HoldReason, OrderResponse, Refund } from '@ordermill/contracts';
import { type ReactNode, Suspense } from 'react';
import { Link } from 'react-router';
import { useOfferedProviders } from '../../api/payments.js';
import { useUser } from '../../api/session.js';
import { CopyIcon } from '../../components/copy-button.js';
import { lazyPart } from '../../components/lazy-part.js';
import { Panel, useIsNarrow } from '../../components/page.js';
import { SteadyRows } from '../../components/steady-rows.js';
import { dateAndTime } from '../../format/dates.js';
import { refundableOf, showMoney } from '../../format/money.js';
import { providerLabel } from '../../format/payments.js';
import { Notice } from '../ops/parts.js';
import { BillingPanel, DeliveryPanel, Facts } from '../order-details.js';
import { HistoryPanel } from '../order-history.js';
import { OrderParts } from '../order-parts.js';
import { MoneyPanel, PaymentPanel } from '../order-payment.js';
import { CancelledNotice, ItemsPanel, LoadedOrder, type OrderProps, type OrderViewProps } from '../order-view.js';
import type { PaidOrder } from '../payment-actions.js';
import { SlowPaymentNotice } from '../slow-payment-notice.js';
import { isOpen } from './action-choice.js';
import { ChangeAddress, ChangeBillingAddress } from './change-address.js';
import { CustomerPanel, VouchersPanel } from './customer-panels.js';
import { CorrectTracking, DeliverOrder, PackingNotice } from './fulfilment-actions.js';
import { OpenRefundActions } from './money-actions.js';
import { NotesPanel } from './notes-panel.js';
import { OrderHeader } from './order-header.js';
import { CancelReturn, ReceiveReturn } from './return-actions.js';
import { ReplacementLinks, SendAgain } from './send-again.js';
import { describeForStaff } from './timeline.js';
import { approverNames, customerName, explainHeldRefund } from './words.js';

const DisputeCases = lazyPart(async () => (await import('./dispute-case.js')).DisputeCases);
const RecordOutcome = lazyPart(async () => (await import('./dispute-case.js')).RecordOutcome);

/** An order, for the merchant. */
export const OrderPage = (): ReactNode => <LoadedOrder>{(view) => <Order {...view} />}</LoadedOrder>;

const Order = (view: OrderViewProps): ReactNode => {
  const { order } = view;
  const payment = view.payment.data ?? undefined;
  const isNarrow = useIsNarrow();
  const providers = useOfferedProviders();
  const provider = providerLabel(payment?.provider, providers);
  const context = { order, refunds: payment?.refunds ?? [], reader: useUser() };
  const history = <HistoryPanel {...view} reword={(entry, event) => describeForStaff(entry, event, context)} />;
  // For an order without items, only the description says what was sold.
  const details = <DetailsPanel order={order} />;
  return (
    <>
      <OrderHeader order={order} payment={payment} name={customerName(order)}>
        <Anchor component={Link} to={`/ops/journeys/${order.id}`} inherit>
          Journey
        </Anchor>
      </OrderHeader>
      <CancelledNotice order={order} payment={payment} />
      <SlowPaymentNotice order={order} payment={payment} />
      {order.holdReason && <HoldNotice reason={order.holdReason} order={order} payment={payment} />}
      {order.heldUntilPaid && (
        <Notice color="yellow" title="The payment was withdrawn" role="status" mb="lg">
          The order is not sent until it is paid.
        </Notice>
      )}
      {approverNames(order) && (
        <Notice color="yellow" title={`Waiting for the approval of ${approverNames(order)}`} role="status" mb="lg">
          The order is not sent until then. If this takes long, check the Overview for a stopped service or a dead letter.
        </Notice>
      )}
      <PackingNotice order={order} />
      <ReplacementLinks order={order} />
      <Suspense>
        <DisputeCases order={order} payment={payment} />
      </Suspense>
      {payment?.refunds.some(({ status, pendingReason }) => status === 'failed' || pendingReason) && (
        <Notice color="yellow" title="A refund is open" role="status" mb="lg">
          The customer is owed money. See under Payment what to do.
        </Notice>
      )}
      <Group align="flex-start">
        <Stack flex="3 1 400px" miw={0}>
          <ItemsPanel order={order} />
          {order.items.length === 0 && details}
          <MoneyPanel order={order} payment={payment} />
          <OrderParts
            order={order}
            parcelActions={(parcel) => (
              <>
                <DeliverOrder order={order} parcel={parcel} />
                <CorrectTracking order={order} parcel={parcel} />
                <SendAgain order={order} parcel={parcel} />
              </>
            )}
            returnActions={(announced) => (
              <>
                <ReceiveReturn order={order} payment={payment} announced={announced} />
                <CancelReturn order={order} announced={announced} />
              </>
            )}
          />
          <SteadyRows data={view}>
            {(shown) => (
              <PaymentPanel
                {...shown}
                aboutDispute={(dispute) => dispute.status === 'open' && <OpenDispute order={order} dispute={dispute} />}
                aboutRefund={(refund) => (
                  <>
                    {refund.surplus && aboutDuplicate(providerLabel(refund.provider, providers))}
                    {refund.status === 'failed' ? <OpenRefundActions order={order} refund={refund} /> : aboutHeldRefund(refund)}
                  </>
                )}
              >
                {provider && <Provider label={provider} />}
                {payment?.gatewayId && <GatewayId id={payment.gatewayId} />}
              </PaymentPanel>
            )}
          </SteadyRows>
          {!isNarrow && history}
        </Stack>
        <Stack flex="2 1 300px" miw={0}>
          <DeliveryPanel order={order} action={isOpen(order) && <ChangeAddress order={order} />} />
          <NotesPanel order={order} />
          <CustomerPanel order={order} />
          <BillingPanel order={order} action={<ChangeBillingAddress order={order} />} />
          {order.items.length > 0 && details}
          <VouchersPanel order={order} />
          {isNarrow && history}
        </Stack>
      </Group>
    </>
  );
};

const DetailsPanel = ({ order: { description, reference } }: OrderProps): ReactNode =>
  (description || reference) && (
    <Panel title="Details">
      <Facts
        facts={[
          ['Description', description],
          ['Reference', reference],
        ]}
      />
    </Panel>
  );

const HoldNotice = ({ reason, order, payment }: PaidOrder & { readonly reason: HoldReason }): ReactNode => {
  const left = payment
    ? `${showMoney(refundableOf(payment), order.currency)} of ${showMoney(payment.amount, order.currency)}`
    : 'a part';
  const isWonBack = payment?.disputes?.every(({ status }) => status === 'won') ?? false;
  const [title, text] = {
    admin: ['An admin holds this order', 'It is not sent until you release it.'],
    dispute: ['The payment is disputed', 'The order is not sent while the dispute is open.'],
    dispute_lost: [
      isWonBack ? 'A lost dispute was won later' : 'A dispute was lost',
      `You still have ${left}. Release the order to send it anyway, or cancel it to refund the rest.`,
    ],
  }[reason];
  return (
    <Notice color="yellow" title={title} role="status" mb="lg">
      {text}
    </Notice>
  );
};

const OpenDispute = ({ order, dispute }: { readonly order: OrderResponse; readonly dispute: Dispute }): ReactNode => {
  const { dueBy, refundable, answered } = dispute;
  return (
    <>
      <Text size="sm" mb="xs">
        {answered
          ? 'The bank is reviewing your answer.'
          : `Answer it at the payment gateway${dueBy ? ` by ${dateAndTime(dueBy)}` : ''}.`}{' '}
        {refundable ? 'It is an inquiry: a full refund settles it.' : 'Refunds wait until it ends.'}
      </Text>
      <Suspense>
        <RecordOutcome order={order} dispute={dispute} />
      </Suspense>
    </>
  );
};

/** A second payment may have come through another provider than the first. */
const aboutDuplicate = (provider: string | undefined): ReactNode =>
  provider && <Text size="sm">This money came through {provider}.</Text>;

const aboutHeldRefund = ({ pendingReason }: Refund): ReactNode =>
  pendingReason && <Text size="sm">{explainHeldRefund(pendingReason)}</Text>;

const Provider = ({ label }: { readonly label: string }): ReactNode => (
  <>
    <Text size="sm" c="dimmed" mt="sm">
      Payment provider
    </Text>
    <Text size="sm">{label}</Text>
  </>
);

const GatewayId = ({ id }: { readonly id: string }): ReactNode => (
  <>
    <Text size="sm" c="dimmed" mt="sm">
      Id at the payment gateway
    </Text>
    <Group gap="xs" wrap="nowrap">
      <Text component="code" size="sm" ff="monospace" style={{ overflowWrap: 'anywhere' }}>
        {id}
      </Text>
      <CopyIcon value={id} what="payment id" />
    </Group>
  </>
);
