import { catalog } from '@ordermill/contracts';
import { Database, PostgresUnitOfWork, projectionOf } from '@ordermill/eventing/event-sourcing';
import { Clock, IdGenerator } from '@ordermill/kernel';
import { defineService } from '@ordermill/service-kit';
import { PostgresBackOffice } from './adapters/postgres/back-office.js';
import { GatewayPolls } from './adapters/postgres/gateway-polls.js';
import { gatewayAdapters, wireGateway } from './adapters/gateways/wiring.js';
import { PaymentHttpSettings, paymentRoutes } from './adapters/http/routes.js';
import { Payments1764000200000 } from './adapters/postgres/migrations/1764000200000-payments.js';
import { SimulatedGateway1764000200001 } from './adapters/postgres/migrations/1764000200001-simulated-gateway.js';
import { CheckoutsAndDisputes1764000200002 } from './adapters/postgres/migrations/1764000200002-checkouts-and-disputes.js';
import { BackOffice1764000200003 } from './adapters/postgres/migrations/1764000200003-back-office.js';
import { Ledger1764000200004 } from './adapters/postgres/migrations/1764000200004-ledger.js';
import { Corrections1764000200005 } from './adapters/postgres/migrations/1764000200005-corrections.js';
import { Withdrawals1764000200006 } from './adapters/postgres/migrations/1764000200006-withdrawals.js';
import {
  internalEvents,
  paymentStreams,
  PostgresCreditRepository,
  PostgresPaymentQueries,
  PostgresPaymentRepository,
} from './adapters/postgres/repositories.js';
import { ProviderList } from './adapters/gateways/provider-list.js';
import { ProviderRouter } from './adapters/gateways/provider-router.js';
import { HashedRefundIds } from './adapters/ids/refund-ids.js';
import { paymentSettings } from './settings.js';
import { paymentSubscriptions, paymentTimers } from './adapters/messaging/subscriptions.js';
import { CarryOutRefunds } from './application/refunds/carry-out-refunds.js';
import { CloseCase } from './application/close-case.js';
import { ChangeEmail } from './application/collecting/change-email.js';
import { EndPayment } from './application/collecting/end-payment.js';
import { ConfirmPayment, PayByCard, ResolveAttempt } from './application/collecting/pay-by-card.js';
import { PayOnPage } from './application/collecting/pay-on-page.js';
import { CreditRepository, PaymentQueries, PaymentRepository, RefundIds } from './application/ports/payment-gateway.js';
import { ReadPayments } from './application/read-payments.js';
import { RecordSurplus } from './application/collecting/record-surplus.js';
import { RefundItems } from './application/refunds/refund-items.js';
import { RefundPayment, ResolveStoppedRefund } from './application/refunds/refund-payment.js';
import { FreeCredit, PaymentSettings, RequestPayment } from './application/collecting/request-payment.js';
import { StartCheckout } from './application/collecting/start-checkout.js';
import { SyncPayment } from './application/sync-payment.js';
import { WithdrawPayment } from './application/collecting/withdraw-payment.js';

export const paymentModule = defineService({
  name: 'payment',
  catalog: { ...catalog, ...internalEvents },
  settings: paymentSettings,
  projections: [projectionOf(paymentStreams)],
  migrations: [
    Payments1764000200000,
    SimulatedGateway1764000200001,
    CheckoutsAndDisputes1764000200002,
    BackOffice1764000200003,
    Ledger1764000200004,
    Corrections1764000200005,
    Withdrawals1764000200006,
  ],

  wire: (wiring, settings) => {
    const { use, provide, value } = wiring;
    const { payment, http, stripe } = settings;
    value(PaymentSettings, payment);
    value(PaymentHttpSettings, http ?? { cardEntry: 'direct', publicUrl: undefined, trustsHost: !stripe });
    wireGateway(wiring, settings);
    provide(PaymentRepository, PostgresPaymentRepository, PostgresUnitOfWork);
    provide(CreditRepository, PostgresCreditRepository, PostgresUnitOfWork);
    provide(PaymentQueries, PostgresPaymentQueries, Database);
    provide(RefundIds, HashedRefundIds, IdGenerator);
    use(PostgresBackOffice, PostgresUnitOfWork, ProviderList);
    use(RequestPayment, PaymentRepository, CreditRepository, Clock, PaymentSettings);
    use(FreeCredit, CreditRepository, Clock);
    use(PayByCard, PaymentRepository, ProviderRouter, Clock, PaymentSettings);
    use(PayOnPage, PaymentRepository, ProviderRouter, ProviderList, IdGenerator, Clock, PaymentSettings);
    use(StartCheckout, PayOnPage, PaymentHttpSettings);
    use(ConfirmPayment, PaymentRepository, CreditRepository, PayOnPage, Clock);
    use(WithdrawPayment, PaymentRepository, CreditRepository, Clock, PostgresUnitOfWork);
    use(ChangeEmail, PaymentRepository, Clock);
    use(ResolveAttempt, PaymentRepository, ProviderRouter, Clock, PaymentSettings);
    use(RefundPayment, PaymentRepository, ProviderRouter, PostgresBackOffice, RefundIds, Clock, PostgresUnitOfWork);
    use(RefundItems, PaymentRepository, ProviderRouter, IdGenerator, Clock);
    use(RecordSurplus, PaymentRepository, RefundIds, Clock);
    use(CloseCase, PaymentRepository, ProviderRouter, Clock);
    use(CarryOutRefunds, PaymentRepository, ProviderRouter, Clock);
    use(ResolveStoppedRefund, PaymentRepository, CarryOutRefunds, Clock);
    use(SyncPayment, PaymentRepository, ResolveAttempt, PayOnPage, CarryOutRefunds, PostgresUnitOfWork);
    use(GatewayPolls, PostgresUnitOfWork, Clock);
    use(EndPayment, PaymentRepository, CreditRepository, IdGenerator, Clock);
    use(ReadPayments, PaymentQueries);
  },

  adapters: (get) => ({
    ...gatewayAdapters(get),
    router: paymentRoutes(get),
    handlers: paymentSubscriptions(get),
    timers: paymentTimers(get),
    slowTimers: ['payment.attempt-due', 'payment.checkout-due', 'payment.left-page-due', 'payment.refund-due'],
  }),
});
