import type { OrderResponse, PaymentResponse } from '@ordermill/contracts';
import type { ReportedDispute } from '@ordermill/payment-core';
import type { ApiClient } from './api-client.js';
import type { DemoBank } from './bank.js';
import type { BreakableHandler } from './breakable-handler.js';

/** Those who act in the demo. */
export interface Actors {
  readonly storefront: ApiClient;
  readonly admin: ApiClient;
  readonly packer: ApiClient;
  readonly bank: DemoBank;
  readonly voucherHandler: BreakableHandler;
}

/** The steps that take a sample order to its state. Each resolves when the order shows its effect. */
export class SampleOrder {
  private readonly orderPath: string;
  private readonly paymentPath: string;

  constructor(
    private readonly actors: Actors,
    readonly placed: OrderResponse,
  ) {
    this.orderPath = `/api/orders/${placed.id}`;
    this.paymentPath = `/api/payments/${placed.id}`;
  }

  async payByCard(number = '4242424242424242'): Promise<void> {
    const { storefront } = this.actors;
    await this.waitForPayment();
    const { url } = await storefront.post<{ readonly url: string }>(`${this.paymentPath}/checkout`);
    // The address of the page begins with PUBLIC_URL if that is set.
    await storefront.submit(new URL(url, 'http://localhost').pathname, { number, expiry: '12/99', cvt: '123' });
    await this.waitForOrder(({ status }) => status === 'confirmed');
  }

  async payByTransfer(): Promise<void> {
    await this.waitForPayment();
    await this.changePayment('confirm', { reference: `Transfer ${this.placed.reference}` });
    await this.waitForOrder(({ status }) => status === 'confirmed');
  }

  /** By default the parcel has all goods that are left. */
  async sendParcel(lines?: readonly { readonly line: number; readonly quantity: number }[]): Promise<void> {
    const { packer } = this.actors;
    const { parcels = [], reference } = await this.waitForOrder();
    const trackingNumber = `PX${reference?.replaceAll(/\D/g, '')}0${parcels.length + 1}`;
    await packer.post(`${this.orderPath}/parcels`, { lines, carrier: 'Post', trackingNumber });
  }

  async deliver(): Promise<void> {
    await this.actors.packer.post(`${this.orderPath}/deliver`);
  }

  async cancel(): Promise<void> {
    await this.actors.storefront.delete(this.orderPath);
  }

  async openReturn(line: number, reason: string): Promise<void> {
    await this.actors.storefront.post(`${this.orderPath}/returns`, { lines: [{ line, quantity: 1 }], reason });
  }

  /** Calls a route below the order as the admin. */
  async changeOrder(route: string, body?: object): Promise<void> {
    await this.actors.admin.post(`${this.orderPath}/${route}`, body);
  }

  /** Calls a route below the payment as the admin. */
  async changePayment(route: string, body: object): Promise<void> {
    await this.actors.admin.post(`${this.paymentPath}/${route}`, body);
  }

  /** Without an amount, the customer disputes the whole order. */
  dispute(terms: Omit<ReportedDispute, 'id' | 'amount'> & { readonly amount?: string }): Promise<void> {
    const { id, amount } = this.placed;
    return this.actors.bank.report(id, { id: `sim_dispute_${id}`, amount, ...terms });
  }

  async waitForRefund(status: PaymentResponse['refunds'][number]['status']): Promise<void> {
    await this.waitForPayment(({ refunds }) => refunds.some((refund) => refund.status === status));
    if (status === 'succeeded') await this.waitForOrder(({ payment }) => Number(payment?.refunded) > 0);
  }

  waitForOrder(isReached?: (order: OrderResponse) => boolean): Promise<OrderResponse> {
    return this.actors.admin.waitFor(this.orderPath, isReached);
  }

  waitForPayment(isReached?: (payment: PaymentResponse) => boolean): Promise<PaymentResponse> {
    return this.actors.admin.waitFor(this.paymentPath, isReached);
  }
}
