import { catalog } from '@ordermill/contracts';
import { Database, defineInternalEvents, PostgresUnitOfWork, projectionOf } from '@ordermill/eventing/event-sourcing';
import { Clock, IdGenerator, Warnings } from '@ordermill/kernel';
import { defineService, ReplacedBindings, together } from '@ordermill/service-kit';
import { orderRoutes } from './adapters/http/routes.js';
import { ForwardedTimeline, LiveUpdates, WithSafeguards } from './adapters/legacy/released-adapters.js';
import { checkSafeguards } from './adapters/legacy/safeguards.js';
import { approvalCatalog, approvalSubscriptions } from './adapters/messaging/approvals.js';
import { orderSubscriptions } from './adapters/messaging/subscriptions.js';
import { orderTimers } from './adapters/messaging/timers.js';
import { GuardedOrderPolicy } from './adapters/policy/guarded-order-policy.js';
import { PostgresApprovalAnswers } from './adapters/postgres/approval-answers.js';
import { migrations } from './adapters/postgres/migrations/index.js';
import { internalEventData, PostgresNotes } from './adapters/postgres/notes.js';
import { otherStreams } from './adapters/postgres/operations.js';
import { PostgresOrderQueries } from './adapters/postgres/order-queries.js';
import { PostgresOrderRepository } from './adapters/postgres/order-repository.js';
import { orderStreams } from './adapters/postgres/order-view.js';
import { PostgresPaymentSummaries } from './adapters/postgres/payment-summaries.js';
import { OrderKeys, WrittenOrderKeys } from './adapters/postgres/search/order-keys.js';
import { PostgresTimeline } from './adapters/postgres/timeline.js';
import { FollowApproval } from './application/follow-approval.js';
import { FollowDispute } from './application/follow-dispute.js';
import { FollowPayment } from './application/follow-payment.js';
import { FollowVoucher } from './application/follow-voucher.js';
import { AdvanceOrder } from './application/legacy/advance-order.js';
import { ShipOrderAfterLostDisputes } from './application/legacy/lost-disputes.js';
import { CancelOrder, FulfilOrder, ManageOrder, PlaceOrder } from './application/legacy/use-cases.js';
import { OrderSteps } from './application/order-steps.js';
import { ApprovalAnswers, Notes, PaymentSummaries, Timeline, TimelineRecorder } from './application/ports/history.js';
import { OrderPolicy } from './application/ports/order-policy.js';
import { OrderQueries, OrderRepository } from './application/ports/repositories.js';
import { ReadOrders } from './application/read-orders.js';
import { ShipOrder } from './application/ship-order.js';
import { Approvers, FulfilmentDelays, ShopRules } from './domain/rules.js';
import { type OrderSettings, orderSettings } from './settings.js';

export const orderModule = defineService<OrderSettings>({
  name: 'order',
  catalog: { ...catalog, ...defineInternalEvents('/order', internalEventData) },
  settings: orderSettings,
  configuredEvents: ({ ORDER_APPROVALS = [] }) => approvalCatalog(ORDER_APPROVALS),
  projections: [projectionOf(orderStreams)],
  migrations,
  otherStreams,

  wire: ({ use, provide, value }, settings) => {
    // Settings
    value(FulfilmentDelays, { dispatch: settings.DISPATCH_DELAY_MS, delivery: settings.DELIVERY_DELAY_MS });
    value(ShopRules, { placement: settings.ORDER_PLACEMENT ?? 'customer', fulfilment: settings.FULFILMENT ?? 'timer' });
    value(Approvers, { names: settings.ORDER_APPROVALS ?? [] });

    // Ports and their adapters
    provide(OrderRepository, WithSafeguards, PostgresOrderRepository, ShopRules, Approvers, PaymentSummaries, GuardedOrderPolicy);
    provide(OrderQueries, PostgresOrderQueries, Database, OrderKeys);
    provide(PaymentSummaries, PostgresPaymentSummaries, Database);
    provide(Notes, PostgresNotes, PostgresUnitOfWork);
    provide(Timeline, ForwardedTimeline, PostgresTimeline);
    provide(TimelineRecorder, ForwardedTimeline, PostgresTimeline);
    provide(ApprovalAnswers, PostgresApprovalAnswers, PostgresUnitOfWork);
    use(OrderPolicy);
    use(GuardedOrderPolicy, OrderPolicy, Warnings);

    // Use cases
    use(PlaceOrder, OrderRepository, IdGenerator, Clock, Approvers, GuardedOrderPolicy);
    provide(ShipOrder, ShipOrderAfterLostDisputes, OrderRepository, Clock, ShopRules, PaymentSummaries);
    use(AdvanceOrder, OrderRepository, Clock, ShopRules, PaymentSummaries);
    use(FulfilOrder, AdvanceOrder);
    use(ManageOrder, OrderRepository, Notes, Clock, PaymentSummaries, GuardedOrderPolicy);
    use(CancelOrder, OrderRepository, Clock, ShopRules, PaymentSummaries, Warnings);
    use(ReadOrders, OrderQueries, Timeline, Notes, PaymentSummaries, Warnings);
    use(FollowPayment, OrderSteps, CancelOrder);
    use(FollowDispute, OrderSteps, CancelOrder);
    use(FollowVoucher, OrderSteps, CancelOrder);
    use(FollowApproval, OrderSteps, ApprovalAnswers);
    use(OrderSteps, OrderRepository, Clock);

    // Parts of the adapters
    use(PostgresOrderRepository, PostgresUnitOfWork, FulfilmentDelays, ShopRules);
    use(PostgresTimeline, PostgresUnitOfWork);
    use(OrderKeys, Database, PaymentSummaries);
    use(LiveUpdates, PostgresUnitOfWork);
  },

  adapters: (get) => {
    checkSafeguards(get);
    const replaced = get(ReplacedBindings);
    return {
      router: orderRoutes(get, {
        placeOrder: get(PlaceOrder),
        cancelOrder: get(CancelOrder),
        fulfilOrder: get(FulfilOrder),
        manageOrder: get(ManageOrder),
        liveUpdates: get(LiveUpdates),
        hasCustomPolicy: replaced.has(OrderPolicy) || replaced.has(PlaceOrder),
      }),
      handlers: { ...orderSubscriptions(get), ...approvalSubscriptions(get) },
      timers: orderTimers(get),
      background: together(get(LiveUpdates), get(OrderKeys)),
    };
  },

  reader: {
    useCase: ReadOrders,
    wire: ({ use, provide }) => {
      provide(OrderQueries, PostgresOrderQueries, Database, WrittenOrderKeys);
      provide(PaymentSummaries, PostgresPaymentSummaries, Database);
      provide(Notes, PostgresNotes, PostgresUnitOfWork);
      provide(Timeline, PostgresTimeline, PostgresUnitOfWork);
      use(WrittenOrderKeys);
      use(ReadOrders, OrderQueries, Timeline, Notes, PaymentSummaries, Warnings);
    },
  },
});
