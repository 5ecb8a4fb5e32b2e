import { catalog } from '@ordermill/contracts';
import { Database, defineInternalEvents, PostgresUnitOfWork, projectionOf } from '@ordermill/eventing/event-sourcing';
import { Clock, IdGenerator, Warnings } from '@ordermill/kernel';
import { together } from '@ordermill/service-kit';
import { defineService } from '@ordermill/service-kit/internal';
import { LiveUpdates } from './adapters/http/live/live-updates.js';
import { orderRoutes } from './adapters/http/routes.js';
import { approvalCatalog, approvalSubscriptions } from './adapters/messaging/approvals.js';
import { orderSubscriptions } from './adapters/messaging/subscriptions.js';
import { orderTimers } from './adapters/messaging/timers.js';
import { GuardedOrderPolicy } from './adapters/policy/guarded-order-policy.js';
import { PostgresApprovalAnswers } from './adapters/postgres/approval-answers.js';
import { PostgresOrderChanges } from './adapters/postgres/changes/order-changes.js';
import { migrations } from './adapters/postgres/migrations/index.js';
import { internalEventData, PostgresNotes } from './adapters/postgres/notes.js';
import { otherStreams } from './adapters/postgres/operations.js';
import { PostgresOrderQueries } from './adapters/postgres/order-queries.js';
import { PostgresOrderRepository } from './adapters/postgres/order-repository.js';
import { formerPersonalColumns, orderStreams } from './adapters/postgres/order-view.js';
import { PostgresPaymentSummaries } from './adapters/postgres/payment-summaries.js';
import { OrderKeys, outdateAllKeys, WrittenOrderKeys } from './adapters/postgres/search/order-keys.js';
import { PostgresTimeline } from './adapters/postgres/timeline.js';
import { UnheldLostDisputes } from './adapters/postgres/unheld-lost-disputes.js';
import { CancelOrder } from './application/cancel-order.js';
import { FollowApproval } from './application/follow-approval.js';
import { FollowDispute } from './application/follow-dispute.js';
import { FollowPayment } from './application/follow-payment.js';
import { FollowVoucher } from './application/follow-voucher.js';
import { FulfilOrder } from './application/fulfil-order.js';
import { ManageOrder } from './application/manage-order.js';
import { OrderSteps } from './application/order-steps.js';
import { PlaceOrder } from './application/place-order.js';
import { ApprovalAnswers, Notes, PaymentSummaries, Timeline, TimelineRecorder } from './application/ports/history.js';
import { OrderPolicy } from './application/ports/order-policy.js';
import { OrderQueries, OrderRepository } from './application/ports/repositories.js';
import { ReadOrders } from './application/read-orders.js';
import { Approvers, FulfilmentDelays, ShopRules } from './domain/rules.js';
import { orderSettings } from './settings.js';

export const orderModule = defineService({
  name: 'order',
  catalog: { ...catalog, ...defineInternalEvents('/order', internalEventData) },
  settings: orderSettings,
  configuredEvents: ({ ORDER_APPROVALS }) => approvalCatalog(ORDER_APPROVALS),
  projections: [{ ...projectionOf(orderStreams), formerColumns: formerPersonalColumns, afterSwap: outdateAllKeys }],
  migrations,
  otherStreams,

  wire: ({ use, provide, value }, settings) => {
    // Settings
    value(FulfilmentDelays, { dispatch: settings.DISPATCH_DELAY_MS, delivery: settings.DELIVERY_DELAY_MS });
    value(ShopRules, { placement: settings.ORDER_PLACEMENT, fulfilment: settings.FULFILMENT });
    value(Approvers, { names: settings.ORDER_APPROVALS });

    // Ports and their adapters
    provide(OrderRepository, PostgresOrderRepository, PostgresUnitOfWork, FulfilmentDelays, ShopRules);
    provide(OrderQueries, PostgresOrderQueries, Database, OrderKeys);
    provide(PaymentSummaries, PostgresPaymentSummaries, Database);
    provide(Notes, PostgresNotes, PostgresUnitOfWork);
    provide(Timeline, PostgresTimeline, PostgresUnitOfWork);
    provide(TimelineRecorder, PostgresTimeline, PostgresUnitOfWork);
    provide(ApprovalAnswers, PostgresApprovalAnswers, PostgresUnitOfWork);
    use(OrderPolicy);
    use(GuardedOrderPolicy, OrderPolicy, Warnings);

    // Use cases
    use(PlaceOrder, OrderRepository, IdGenerator, Clock, Approvers, GuardedOrderPolicy);
    use(FulfilOrder, OrderRepository, Clock, ShopRules);
    use(ManageOrder, OrderRepository, Notes, Clock, PaymentSummaries, GuardedOrderPolicy);
    use(CancelOrder, OrderRepository, Clock, ShopRules, PaymentSummaries);
    use(ReadOrders, OrderQueries, Timeline, Notes, PaymentSummaries);
    use(FollowPayment, OrderSteps, CancelOrder);
    use(FollowDispute, OrderSteps, CancelOrder);
    use(FollowVoucher, OrderSteps, CancelOrder);
    use(FollowApproval, OrderSteps, ApprovalAnswers);
    use(OrderSteps, OrderRepository, Clock);

    // Parts of the adapters
    use(OrderKeys, Database, PaymentSummaries);
    use(LiveUpdates, PostgresOrderChanges);
    use(PostgresOrderChanges, PostgresUnitOfWork);
    use(UnheldLostDisputes, Database, PaymentSummaries, OrderSteps);
  },

  adapters: (get) => ({
    router: orderRoutes(get),
    handlers: { ...orderSubscriptions(get), ...approvalSubscriptions(get) },
    timers: orderTimers(get),
    background: together(get(LiveUpdates), get(OrderKeys)),
    prepare: () => get(UnheldLostDisputes).hold(),
  }),

  reader: {
    useCase: ReadOrders,
    wire: ({ use, provide }) => {
      provide(OrderQueries, PostgresOrderQueries, Database, WrittenOrderKeys);
      provide(PaymentSummaries, PostgresPaymentSummaries, Database);
      provide(Notes, PostgresNotes, PostgresUnitOfWork);
      provide(Timeline, PostgresTimeline, PostgresUnitOfWork);
      use(WrittenOrderKeys);
      use(ReadOrders, OrderQueries, Timeline, Notes, PaymentSummaries);
    },
  },
});
