import { Database } from '@ordermill/eventing/event-sourcing';
import { Clock } from '@ordermill/kernel';
import {
  type Capture,
  type GatewayReport,
  PaymentGateway,
  paymentModule,
  PaymentRepository,
  type ReportedDispute,
  SimulatedGateway,
  SimulatedGatewaySettings,
  SyncPayment,
} from '@ordermill/payment-core';
import { extendService, type ServiceModule } from '@ordermill/service-kit';

/** The simulated gateway with disputes. It need not store them, because a payment keeps a dispute that a later report leaves out. */
class DemoGateway extends SimulatedGateway {
  /** By the gateway's id of the charge. */
  readonly reports = new Map<string, GatewayReport>();

  override report({ reference }: Capture): Promise<GatewayReport> {
    return Promise.resolve(this.reports.get(reference) ?? { refunds: [], disputes: [] });
  }
}

/** Plays the customers' banks. No route opens a dispute, so it reports them as a payment provider's webhook does. */
export class DemoBank {
  private service:
    | { readonly gateway: DemoGateway; readonly payments: PaymentRepository; readonly sync: SyncPayment }
    | undefined;

  /** Run it in place of the payment service. */
  readonly paymentModule: ServiceModule = extendService(paymentModule, {
    wire: ({ provide }) => provide(PaymentGateway, DemoGateway, Database, Clock, SimulatedGatewaySettings),
    adapters: (get, base) => {
      const payments = get(PaymentRepository);
      this.service = { gateway: get(PaymentGateway) as DemoGateway, payments, sync: get(SyncPayment) };
      return {
        handlers: {
          // A bank ends its inquiry when the customer has all their money back.
          'payment.refunded': async (event) => {
            await base.handlers['payment.refunded']?.(event);
            const payment = await payments.read(event.subject);
            const inquiry = payment?.disputes?.find(({ status, refundable }) => status === 'open' && refundable);
            if (inquiry && payment?.status === 'refunded') await this.report(event.subject, { ...inquiry, status: 'won' });
          },
        },
      };
    },
  });

  /** Opens, changes or ends a dispute over the card payment of an order. */
  async report(orderId: string, dispute: ReportedDispute): Promise<void> {
    if (!this.service) throw new TypeError('The payment service of the demo has not started');
    const { gateway, payments, sync } = this.service;
    const payment = await payments.read(orderId);
    if (!payment?.reference) throw new TypeError(`Order ${orderId} was not paid by card`);
    const refunds = payment.refunds
      .filter(({ status }) => status === 'succeeded')
      .map(({ id, amount, status }) => ({ id, amount, status, request: null, code: '' }));
    gateway.reports.set(payment.reference, { refunds, disputes: [dispute] });
    try {
      await sync.execute({ orderId });
    } finally {
      gateway.reports.delete(payment.reference);
    }
  }
}
