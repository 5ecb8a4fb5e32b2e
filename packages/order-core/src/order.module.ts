import { catalog } from '@ordermill/contracts';
import { Database, PostgresUnitOfWork, projectionOf } from '@ordermill/eventing/event-sourcing';
import { Clock, IdGenerator, Warnings } from '@ordermill/kernel';
import { approvalSettings, defineService, millisecondsSetting, shopSettings, together } from '@ordermill/service-kit';
import { z } from 'zod';
import { approvalCatalog, approvalSubscriptions, PostgresApprovalAnswers } from './adapters/postgres/approval-answers.js';
import { GuardedOrderPolicy } from './adapters/policy/guarded-order-policy.js';
import { orderRoutes } from './adapters/http/routes.js';
import { OrderKeys } from './adapters/postgres/search/order-keys.js';
import { ForwardedTimeline } from './adapters/legacy/bindings.js';
import { LiveUpdates } from './adapters/http/live/live-updates.js';
import { Orders1764000100000 } from './adapters/postgres/migrations/1764000100000-orders.js';
import { OrdersOfEveryone1764000100001 } from './adapters/postgres/migrations/1764000100001-orders-of-everyone.js';
import { OrderDetails1764000100002 } from './adapters/postgres/migrations/1764000100002-order-details.js';
import {
  KeysOfStoredOrders1764000100004,
  OrderKeys1764000100003,
} from './adapters/postgres/migrations/1764000100003-order-keys.js';
import { LostDisputes1764000100005 } from './adapters/postgres/migrations/1764000100005-lost-disputes.js';
import { Parcels1764000100006 } from './adapters/postgres/migrations/1764000100006-parcels.js';
import { OpenReturns1764000100007 } from './adapters/postgres/migrations/1764000100007-open-returns.js';
import { NoSearchIndexes1764000100008 } from './adapters/postgres/migrations/1764000100008-no-search-indexes.js';
import { BillingAddress1764000100009 } from './adapters/postgres/migrations/1764000100009-billing-address.js';
import { RewrittenKeys1764000100010 } from './adapters/postgres/migrations/1764000100010-rewritten-keys.js';
import { otherStreams } from './adapters/postgres/operations.js';
import { orderStreams } from './adapters/postgres/order-view.js';
import { noteEvents, PostgresNotes } from './adapters/postgres/notes.js';
import { PostgresPaymentSummaries } from './adapters/postgres/payment-summaries.js';
import { PostgresOrderQueries, PostgresOrderRepository, PostgresTimeline } from './adapters/postgres/order-repository.js';
import { checkSafeguards } from './adapters/legacy/safeguards.js';
import { orderSubscriptions, orderTimers } from './adapters/messaging/subscriptions.js';
import { AdvanceOrder } from './application/advance-order.js';
import { CancelOrder } from './application/cancel-order.js';
import { FulfilOrder } from './application/fulfil-order.js';
import { ManageOrder } from './application/manage-order.js';
import { OrderPolicy } from './application/ports/order-policy.js';
import { PlaceOrder } from './application/place-order.js';
import { Notes, OrderQueries, OrderRepository, PaymentSummaries, Timeline } from './application/ports/orders.js';
import { ReadOrders } from './application/read-orders.js';
import { Approvers, FulfilmentDelays, ShopRules } from './domain/rules.js';

interface OrderSettings {
  DISPATCH_DELAY_MS: number;
  DELIVERY_DELAY_MS: number;
  ORDER_PLACEMENT?: ShopRules['placement'];
  FULFILMENT?: ShopRules['fulfilment'];
  ORDER_APPROVALS?: readonly string[];
}

export const orderModule = defineService<OrderSettings>({
  name: 'order',
  catalog: { ...catalog, ...noteEvents },
  settings: z.object({
    DISPATCH_DELAY_MS: millisecondsSetting(1_000),
    DELIVERY_DELAY_MS: millisecondsSetting(2_000),
    ORDER_PLACEMENT: shopSettings.shape.ORDER_PLACEMENT,
    FULFILMENT: shopSettings.shape.FULFILMENT,
    ORDER_APPROVALS: approvalSettings.shape.ORDER_APPROVALS,
  }),
  configuredEvents: ({ ORDER_APPROVALS = [] }) => approvalCatalog(ORDER_APPROVALS),
  projections: [projectionOf(orderStreams)],
  migrations: [
    Orders1764000100000,
    OrdersOfEveryone1764000100001,
    OrderDetails1764000100002,
    OrderKeys1764000100003,
    KeysOfStoredOrders1764000100004,
    LostDisputes1764000100005,
    Parcels1764000100006,
    OpenReturns1764000100007,
    NoSearchIndexes1764000100008,
    BillingAddress1764000100009,
    RewrittenKeys1764000100010,
  ],
  otherStreams,

  wire: ({ use, provide, value }, settings) => {
    value(FulfilmentDelays, { dispatch: settings.DISPATCH_DELAY_MS, delivery: settings.DELIVERY_DELAY_MS });
    value(ShopRules, { placement: settings.ORDER_PLACEMENT ?? 'customer', fulfilment: settings.FULFILMENT ?? 'timer' });
    value(Approvers, { names: settings.ORDER_APPROVALS ?? [] });
    provide(
      OrderRepository,
      PostgresOrderRepository,
      PostgresUnitOfWork,
      FulfilmentDelays,
      ShopRules,
      Approvers,
      PaymentSummaries,
      GuardedOrderPolicy,
    );
    provide(OrderQueries, PostgresOrderQueries, Database, OrderKeys);
    provide(PaymentSummaries, PostgresPaymentSummaries, Database);
    provide(Notes, PostgresNotes, PostgresUnitOfWork);
    provide(Timeline, ForwardedTimeline, PostgresTimeline);
    use(OrderPolicy);
    use(GuardedOrderPolicy, OrderPolicy, Warnings);
    use(OrderKeys, Database, PaymentSummaries);
    use(PostgresTimeline, PostgresUnitOfWork);
    use(PostgresApprovalAnswers, PostgresUnitOfWork);
    use(LiveUpdates, PostgresUnitOfWork);
    use(PlaceOrder, OrderRepository, IdGenerator, Clock, Approvers, GuardedOrderPolicy);
    use(AdvanceOrder, OrderRepository, Clock, PaymentSummaries, ShopRules);
    use(ManageOrder, OrderRepository, Notes, Clock, PaymentSummaries, GuardedOrderPolicy);
    use(CancelOrder, OrderRepository, Clock, ShopRules, PaymentSummaries, Warnings);
    use(FulfilOrder, AdvanceOrder);
    use(ReadOrders, OrderQueries, Timeline, Notes, PaymentSummaries, Warnings);
  },

  adapters: (get) => {
    checkSafeguards(get);
    return {
      router: orderRoutes(get),
      handlers: { ...orderSubscriptions(get), ...approvalSubscriptions(get) },
      timers: orderTimers(get),
      background: together(get(LiveUpdates), get(OrderKeys)),
    };
  },
});
