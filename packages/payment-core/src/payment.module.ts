import { catalog } from '@ordermill/contracts';
import { Database, defineInternalEvents, PostgresUnitOfWork, projectionOf } from '@ordermill/eventing/event-sourcing';
import { Clock, IdGenerator } from '@ordermill/kernel';
import { defineService } from '@ordermill/service-kit';
import { ProviderList } from './adapters/gateways/provider-list.js';
import { ProviderRouter } from './adapters/gateways/provider-router.js';
import { gatewayAdapters, wireGateway } from './adapters/gateways/wiring.js';
import { paymentRoutes } from './adapters/http/routes.js';
import { HashedRefundIds } from './adapters/ids/refund-ids.js';
import { paymentSubscriptions } from './adapters/messaging/subscriptions.js';
import { paymentTimers } from './adapters/messaging/timers.js';
import { PostgresBackOffice } from './adapters/postgres/back-office.js';
import { GatewayPolls } from './adapters/postgres/gateway-polls.js';
import { internalEventData } from './adapters/postgres/internal-events.js';
import { migrations } from './adapters/postgres/migrations/index.js';
import { PostgresPaymentQueries } from './adapters/postgres/payment-queries.js';
import { paymentStreams, PostgresCreditRepository, PostgresPaymentRepository } from './adapters/postgres/repositories.js';
import { CloseCase } from './application/close-case.js';
import { ChangeEmail } from './application/collecting/change-email.js';
import { ConfirmPayment } from './application/collecting/confirm-payment.js';
import { EndPayment } from './application/collecting/end-payment.js';
import { PayByCard } from './application/collecting/pay-by-card.js';
import { PayOnPage } from './application/collecting/pay-on-page.js';
import { RecordSurplus } from './application/collecting/record-surplus.js';
import { RequestPayment } from './application/collecting/request-payment.js';
import { ResolveAttempt } from './application/collecting/resolve-attempt.js';
import { StartCheckout } from './application/collecting/start-checkout.js';
import { WithdrawPayment } from './application/collecting/withdraw-payment.js';
import { RefundIds } from './application/ports/refunds.js';
import { CreditRepository, PaymentQueries, PaymentRepository } from './application/ports/repositories.js';
import { PaymentHttpSettings, PaymentSettings } from './application/ports/settings.js';
import { ReadPayments } from './application/read-payments.js';
import { CarryOutRefunds } from './application/refunds/carry-out-refunds.js';
import { FreeCredit } from './application/refunds/free-credit.js';
import { RefundItems } from './application/refunds/refund-items.js';
import { RefundPayment } from './application/refunds/refund-payment.js';
import { ResolveStoppedRefund } from './application/refunds/resolve-stopped-refund.js';
import { SyncPayment } from './application/sync-payment.js';
import { paymentSettings } from './settings.js';

export const paymentModule = defineService({
  name: 'payment',
  catalog: { ...catalog, ...defineInternalEvents('/payment', internalEventData) },
  settings: paymentSettings,
  projections: [projectionOf(paymentStreams)],
  migrations,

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
