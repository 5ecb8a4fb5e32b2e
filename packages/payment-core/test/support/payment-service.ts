import { createHash, randomUUID } from 'node:crypto';
import type { CheckoutResponse, OrderDetails, PaymentMode, PaymentResponse, Problem } from '@ordermill/contracts';
import { testServerUrl } from '@ordermill/testbed/eventing';
import { HttpServer, type ServiceModule } from '@ordermill/service-kit';
import { createService, inProcessBus, type Service } from '@ordermill/service-kit/internal';
import { until } from '@ordermill/testbed';
import { pino } from 'pino';
import { paymentModule } from '../../src/index.js';
import { FakeStripe, secretKey } from './fake-stripe.js';
import { webhookSecret } from './stripe-webhooks.js';

export const keys = { storefront: 'omk_storefront', warehouse: 'omk_warehouse', admin: 'omk_admin' };

export const API_KEYS = Object.entries(keys)
  .map(([role, key]) => `${role}:${role}:${createHash('sha256').update(key).digest('hex')}`)
  .join();

const order = { userId: 'demo', amount: '20.00', currency: 'EUR', discount: '0.00', voucherCode: null };

export const newDatabaseName = (): string => `test_${randomUUID().replaceAll('-', '')}`;

/** The payment service, by default with a new database, and an in-process bus, not started yet. */
export const createPaymentService = async (
  settings: Readonly<Record<string, string>> = {},
  module: ServiceModule = paymentModule,
  databaseName = newDatabaseName(),
) => {
  const logged: string[] = [];
  const log = pino({ level: 'trace' }, { write: (line: string) => void logged.push(line) });
  const bus = inProcessBus(() => service.database, log);
  const service: Service = await createService(module, {
    env: { AUTH_STATIC_TOKENS: 'user=demo,admin=ann:admin', ALLOW_STATIC_AUTH: 'true', API_KEYS, ...settings },
    databaseUrl: testServerUrl(),
    databaseName,
    bus,
    log,
    stopping: new AbortController().signal,
  });
  return { service, bus, logged };
};

/** The running payment service with clients for its routes. */
export const startPaymentService = async (
  settings?: Readonly<Record<string, string>>,
  module?: ServiceModule,
  databaseName?: string,
) => {
  const { service, bus, logged } = await createPaymentService(settings, module, databaseName);
  await service.attach();
  service.start();
  const server = new HttpServer(service.listener);
  const port = await server.listen('127.0.0.1', 0);
  const answers: string[] = [];
  const call = async (method: string, path: string, body?: string, headers: Readonly<Record<string, string>> = {}) => {
    const answer = await fetch(`http://127.0.0.1:${port}/api/payments${path}`, {
      method,
      headers: { authorization: 'user', 'content-type': 'application/json', ...headers },
      ...(body === undefined ? {} : { body }),
    });
    const text = await answer.text();
    answers.push(text);
    return { status: answer.status, body: JSON.parse(text) as PaymentResponse & CheckoutResponse & Omit<Problem, 'status'> };
  };
  const publish = (type: string, subject: string, data: object, version = 2, sequence = '1'): Promise<unknown> =>
    bus.publish({
      specversion: '1.0',
      id: randomUUID(),
      source: `/${type.split('.')[0]}`,
      type,
      subject,
      time: new Date().toISOString(),
      datacontenttype: 'application/json',
      dataschema: `https://ordermill.dev/schemas/${type}/v${version}`,
      data,
      correlationid: randomUUID(),
      sequence,
    });
  const settled = async (id: string): Promise<PaymentResponse> => {
    const text = 'select type, error from eventing.timers where subject = $1 and (due <= now() or error is not null)';
    const readDueTimers = () => service.database.query({ text, values: [id] });
    await until(readDueTimers, ({ length }) => length === 0, { goal: 'the payment has no due or failed timer' });
    return (await call('GET', `/${id}`)).body;
  };
  return {
    url: `http://127.0.0.1:${port}`,
    call,
    database: service.database,
    get: service.get,
    /** Every line of the log and every answer. */
    output: () => [...logged, ...answers],
    /** Places an order, by default a manual one, and returns its id. */
    place: async (
      change: Partial<typeof order & { paymentMode: PaymentMode }> & Pick<OrderDetails, 'customer' | 'reference'> = {},
    ): Promise<string> => {
      const id = randomUUID();
      await publish('order.created', id, { ...order, paymentMode: 'manual', ...change, description: '', items: [] });
      return id;
    },
    cancel: (id: string, reason = 'cancelled_by_user') => publish('order.cancelled', id, { ...order, reason }),
    /** Announces the refund for the cancellation or return with this number. */
    refundItems: (id: string, type: 'items-cancelled' | 'return-received', number: number, refund: string, covered?: string) =>
      publish(
        `order.${type}`,
        id,
        {
          ...order,
          number,
          lines: [{ line: 0, quantity: 1 }],
          refund,
          ...(covered && { covered }),
          kept: '0.00',
          noGoodsLeft: false,
        },
        1,
      ),
    publish,
    checkout: (id: string, body: object = {}, authorization = 'user') =>
      call('POST', `/${id}/checkout`, JSON.stringify(body), { authorization }),
    asAdmin: (path: string, body: object = {}) => call('POST', path, JSON.stringify(body), { authorization: 'admin' }),
    /** The events that other services receive about an order. */
    published: (id: string) =>
      service.database.query<{ type: string; data: object }>({
        text: 'select type, data from eventing.event_log where subject = $1 and not internal order by position',
        values: [id],
      }),
    /** Resolves with the payment when none of its timers is due. */
    settled,
    /** As `settled`, after the timers that read the gateway have fired early. */
    polled: async (id: string): Promise<PaymentResponse> => {
      const text = `update eventing.timers set due = now() where subject = $1 and type <> 'payment.expiry-due'`;
      await service.database.query({ text, values: [id] });
      return settled(id);
    },
    pay: (id: string, number: string, cvt = '0987') =>
      call('POST', `/pay/${id}`, JSON.stringify({ creditCardDetails: { number, cvt, expiry: '12/34' } })),
    paymentOf: async (id: string): Promise<PaymentResponse> => (await call('GET', `/${id}`)).body,
    close: async (): Promise<void> => {
      await server.drain(0);
      await service.drain();
      await service.close();
    },
  };
};

export type PaymentService = Awaited<ReturnType<typeof startPaymentService>>;

export const stripeSettings = ({ url }: FakeStripe): Readonly<Record<string, string>> => ({
  PAYMENT_GATEWAY: 'stripe',
  STRIPE_SECRET_KEY: secretKey,
  STRIPE_WEBHOOK_SECRET: webhookSecret,
  STRIPE_API_URL: url.origin,
});

export const startWithStripe = async (
  settings: Readonly<Record<string, string>> = {},
): Promise<readonly [PaymentService, FakeStripe]> => {
  const stripe = await FakeStripe.listen();
  const service = await startPaymentService({ ...stripeSettings(stripe), ...settings });
  stripe.webhooks.shopUrl = service.url;
  return [{ ...service, close: () => service.close().then(() => stripe.close()) }, stripe];
};
