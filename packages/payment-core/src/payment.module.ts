import { catalog } from '@ordermill/contracts';
import { Database, defineInternalEvents, PostgresUnitOfWork, projectionOf } from '@ordermill/eventing/event-sourcing';
import { Clock, IdGenerator, Warnings } from '@ordermill/kernel';
import { defineService } from '@ordermill/service-kit/internal';
import { ProviderList, ProviderSettings } from './adapters/gateways/provider-list.js';
import { ProviderRouter } from './adapters/gateways/provider-router.js';
import { gatewayAdapters, wireGateway } from './adapters/gateways/wiring.js';
import { paymentRoutes } from './adapters/http/routes.js';
import { HashedRefundIds } from './adapters/ids/refund-ids.js';
import { paymentSubscriptions } from './adapters/messaging/subscriptions.js';
import { paymentTimers, slowTimers } from './adapters/messaging/timers.js';
import { PostgresBackOffice } from './adapters/postgres/back-office.js';
import { PostgresGatewayPolls } from './adapters/postgres/gateway-polls.js';
import { failureCategory, internalEventData } from './adapters/postgres/internal-events.js';
import { migrations } from './adapters/postgres/migrations/index.js';
import { PostgresPaymentQueries } from './adapters/postgres/payment-queries.js';
import { PostgresRefundNotes } from './adapters/postgres/refund-notes.js';
import { paymentStreams, PostgresCreditRepository, PostgresPaymentRepository } from './adapters/postgres/repositories.js';
import { CloseCase } from './application/close-case.js';
import { ChangeEmail } from './application/collecting/change-email.js';
import { CheckPage } from './application/collecting/check-page.js';
import { ConfirmPayment } from './application/collecting/confirm-payment.js';
import { EndPayment } from './application/collecting/end-payment.js';
import { PayByCard } from './application/collecting/pay-by-card.js';
import { PayOnPage } from './application/collecting/pay-on-page.js';
import { RecordSurplus } from './application/collecting/record-surplus.js';
import { RequestPayment } from './application/collecting/request-payment.js';
import { ResolveAttempt } from './application/collecting/resolve-attempt.js';
import { StartCheckout } from './application/collecting/start-checkout.js';
import { WithdrawPayment } from './application/collecting/withdraw-payment.js';
import { BackOffice } from './application/ports/back-office.js';
import { PaymentGateway } from './application/ports/payment-gateway.js';
import { PaymentProviders, ProviderDirectory, RoutedGateway } from './application/ports/providers.js';
import { RefundIds, RefundNotes } from './application/ports/refunds.js';
import { CreditRepository, PaymentQueries, PaymentRepository, UnitOfWork } from './application/ports/repositories.js';
import { PaymentHttpSettings, PaymentSettings } from './application/ports/settings.js';
import { GatewayPolls } from './application/ports/timers.js';
import { ReadPayments } from './application/read-payments.js';
import { RecordReports } from './application/record-reports.js';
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
  otherStreams: [failureCategory],
  migrations,

  wire: (wiring, settings) => {
    const { use, provide, value, container } = wiring;

    // Settings
    value(PaymentSettings, settings.payment);
    value(PaymentHttpSettings, settings.http);

    // Ports and their adapters: payment providers
    wireGateway(wiring, settings);
    value(PaymentProviders, { list: [] });
    provide(ProviderDirectory, ProviderList, PaymentGateway, PaymentProviders, ProviderSettings);
    provide(RoutedGateway, ProviderRouter, ProviderDirectory);

    // Ports and their adapters: storage
    container.bind<UnitOfWork>(UnitOfWork).toService(PostgresUnitOfWork);
    provide(PaymentRepository, PostgresPaymentRepository, PostgresUnitOfWork);
    provide(CreditRepository, PostgresCreditRepository, PostgresUnitOfWork);
    provide(PaymentQueries, PostgresPaymentQueries, Database);
    provide(BackOffice, PostgresBackOffice, PostgresUnitOfWork, ProviderDirectory);
    provide(RefundNotes, PostgresRefundNotes, PostgresUnitOfWork);
    provide(RefundIds, HashedRefundIds, IdGenerator);
    provide(GatewayPolls, PostgresGatewayPolls, PostgresUnitOfWork, Clock);

    // Use cases: collecting money
    use(RequestPayment, PaymentRepository, CreditRepository, Clock, PaymentSettings);
    use(PayByCard, PaymentRepository, RoutedGateway, Clock, PaymentSettings);
    use(ResolveAttempt, PaymentRepository, RoutedGateway, RecordReports, Clock, PaymentSettings);
    use(StartCheckout, PayOnPage, PaymentHttpSettings);
    use(
      PayOnPage,
      PaymentRepository,
      ProviderDirectory,
      CheckPage,
      RecordReports,
      IdGenerator,
      RefundIds,
      Clock,
      PaymentSettings,
    );
    use(CheckPage, ProviderDirectory, Clock, Warnings);
    use(ConfirmPayment, PaymentRepository, CreditRepository, PayOnPage, Clock);
    use(WithdrawPayment, PaymentRepository, CreditRepository, Clock, UnitOfWork);
    use(RecordSurplus, PaymentRepository, RefundIds, Clock);
    use(ChangeEmail, PaymentRepository, Clock);
    use(EndPayment, PaymentRepository, CreditRepository, IdGenerator, Clock);

    // Use cases: refunds
    use(RefundPayment, PaymentRepository, RoutedGateway, RefundNotes, RefundIds, Clock, UnitOfWork);
    use(RefundItems, PaymentRepository, RoutedGateway, IdGenerator, Clock);
    use(CarryOutRefunds, PaymentRepository, RoutedGateway, RecordReports, Clock);
    use(ResolveStoppedRefund, PaymentRepository, RecordReports, Clock);
    use(FreeCredit, CreditRepository, Clock);

    // Use cases: reports of providers, cases and reading
    use(SyncPayment, PaymentRepository, ResolveAttempt, PayOnPage, CarryOutRefunds, UnitOfWork);
    use(RecordReports, PaymentRepository, RoutedGateway, Clock);
    use(CloseCase, PaymentRepository, RecordReports, Clock);
    use(ReadPayments, PaymentQueries);
  },

  adapters: (get) => ({
    ...gatewayAdapters(get),
    router: paymentRoutes(get),
    handlers: paymentSubscriptions(get),
    timers: paymentTimers(get),
    slowTimers,
  }),

  reader: {
    useCase: ReadPayments,
    wire: ({ use, provide }) => {
      provide(PaymentQueries, PostgresPaymentQueries, Database);
      use(ReadPayments, PaymentQueries);
    },
  },
});
