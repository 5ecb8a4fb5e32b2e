import type { Catalog, CloudEvent, EventBus, Handlers, PostgresUnitOfWork } from '@ordermill/eventing/event-sourcing';
import { InMemoryStreams } from '@ordermill/testbed/eventing';
import * as orders from '@ordermill/order-core';
import * as payments from '@ordermill/payment-core';
import type { Resolve, ServiceModule, Wiring } from '@ordermill/service-kit';
import { wireService } from '@ordermill/service-kit/internal';
import * as vouchers from '@ordermill/voucher-core';

interface Delivery {
  readonly handlers: Handlers;
  readonly event: CloudEvent<never>;
}

/** Ports are matched by name, because the cores do not export all of them. */
type Fake = readonly [port: { readonly name: string }, fake: object];

const timersAfter: Partial<Record<orders.OrderEvent['type'], string>> = {
  'order.confirmed': 'order.dispatch-due',
  'order.released': 'order.dispatch-due',
  'order.sent': 'order.delivery-due',
};

/** The three cores on streams in memory. The test chooses the order in which messages are delivered. */
export class InMemorySystem {
  readonly pending: Delivery[] = [];
  readonly orders;
  readonly payments;
  readonly vouchers;
  readonly redemptions;
  private readonly codes = new Map<string, string>();
  private readonly services: { readonly name: string; readonly handlers: Handlers; readonly catalog: Catalog }[] = [];
  private readonly getOrder: Resolve;

  constructor(env: Record<string, string> = {}) {
    this.orders = new InMemoryStreams<orders.OrderState, orders.OrderEvent>(undefined, orders.evolve, (id, events) => {
      for (const event of events) {
        this.publish('order', id, event);
        const timer = timersAfter[event.type];
        if (timer) this.pending.push({ handlers: order.timers, event: cloudEvent(id, { type: timer, data: {} }) });
      }
    });
    this.payments = new InMemoryStreams<payments.PaymentState, payments.PaymentEvent>(
      undefined,
      payments.evolve,
      (id, events) => {
        for (const event of events) this.publish('payment', id, event);
      },
    );
    this.vouchers = new InMemoryStreams<vouchers.VoucherState, vouchers.VoucherEvent>(
      undefined,
      vouchers.evolve,
      (id, events) => {
        for (const event of events) {
          this.publish('voucher', id, event);
          if (event.type === 'voucher.issued') this.codes.set(event.data.code, id);
        }
      },
    );
    this.redemptions = new InMemoryStreams<vouchers.RedemptionState, vouchers.RedemptionEvent>(
      undefined,
      vouchers.evolveRedemption,
      (id, events) => {
        for (const event of events) this.publish('voucher', id, event);
      },
    );
    const queries = { findByCode: (code: string) => Promise.resolve(this.voucherOf(code)) };
    const order = this.compose(orders.orderModule, env, [
      [orders.OrderRepository, this.orders],
      [{ name: 'TimelineRecorder' }, { record: () => Promise.resolve() }],
      [orders.PaymentSummaries, { of: () => Promise.resolve(new Map()) }],
      [{ name: 'LiveUpdates' }, {}],
    ]);
    this.getOrder = order.get;
    this.compose(payments.paymentModule, env, [
      [payments.PaymentRepository, this.payments],
      [payments.CreditRepository, new InMemoryStreams<payments.Credit, payments.CreditEvent>(undefined, payments.evolveCredit)],
    ]);
    this.compose(vouchers.voucherModule, env, [
      [vouchers.VoucherRepository, this.vouchers],
      [vouchers.RedemptionRepository, this.redemptions],
      [{ name: 'TermsRepository' }, { read: () => Promise.resolve({ rule: undefined, reductions: [] }) }],
      [vouchers.VoucherQueries, queries],
      [vouchers.KnownOrders, { add: () => Promise.resolve() }],
    ]);
  }

  place(amount: string, description: string, voucherCode: string | null = null): Promise<orders.Order> {
    const body = { amount, description, currency: 'EUR', paymentMode: 'auto' as const, voucherCode };
    return this.getOrder(orders.PlaceOrder).execute({ ...body, userId: 'ada' });
  }

  cancel(orderId: string): Promise<orders.Order> {
    return this.getOrder(orders.CancelOrder).execute({ orderId, requestedBy: 'ada', reason: 'cancelled_by_user' });
  }

  voucherOf(code: string): vouchers.Voucher | undefined {
    const voucher = this.vouchers.state(this.codes.get(code) ?? '');
    return typeof voucher === 'object' ? voucher : undefined;
  }

  /** Delivers a pending message. With `again` it stays pending. */
  async deliver(index: number, again: boolean): Promise<void> {
    const delivery = this.pending[index];
    if (!delivery) return;
    if (!again) this.pending.splice(index, 1);
    await delivery.handlers[delivery.event.type]?.(delivery.event);
  }

  private compose<Settings>(module: ServiceModule<Settings>, env: Record<string, string>, fakes: readonly Fake[]) {
    const byName = new Map(fakes.map(([{ name }, fake]) => [name, fake]));
    const wire = (wiring: Wiring, settings: Settings): void => module.wire(withFakes(wiring, byName), settings);
    const nothing = { database: {}, categories: new Set() } as PostgresUnitOfWork;
    const get = wireService({ wire }, module.settings.parse(env), nothing, {} as EventBus);
    let hasStarted = false;
    const { handlers, timers } = module.adapters((token) => {
      if (hasStarted)
        throw new Error(`Resolve ${nameOf(token)} outside of its handler, so that a missing binding stops the start`);
      return get(token);
    });
    hasStarted = true;
    this.services.push({ name: module.name, handlers, catalog: module.catalog });
    return { get, timers };
  }

  publish(source: string, id: string, event: { readonly type: string; readonly data: object }): void {
    for (const { name, handlers, catalog } of this.services)
      if (catalog[event.type]?.consumers.includes(name)) this.pending.push({ handlers, event: cloudEvent(id, event, source) });
  }
}

const nameOf = (token: { name: string } | string | symbol): string =>
  typeof token === 'object' || typeof token === 'function' ? token.name : String(token);

/** Binds fakes in place of the adapters that need a database. */
const withFakes = (wiring: Wiring, fakes: ReadonlyMap<string, object>): Wiring => ({
  ...wiring,
  use: (type, ...tokens) =>
    fakes.has(type.name) ? wiring.value(type as never, fakes.get(type.name) as never) : wiring.use(type, ...tokens),
  provide: (port, adapter, ...tokens) =>
    fakes.has(nameOf(port)) ? wiring.value(port, fakes.get(nameOf(port)) as never) : wiring.provide(port, adapter, ...tokens),
});

const cloudEvent = (
  subject: string,
  { type, data }: { readonly type: string; readonly data: object },
  source = 'timer',
): CloudEvent<never> => ({
  specversion: '1.0',
  id: `${type}-${subject}`,
  source: `/${source}`,
  type,
  subject,
  time: new Date().toISOString(),
  datacontenttype: 'application/json',
  dataschema: '',
  data: data as never,
  correlationid: subject,
  sequence: '1',
});
