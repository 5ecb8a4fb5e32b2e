import { createHash, randomUUID } from 'node:crypto';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { Webhook, WebhookVerificationError } from 'standardwebhooks';
import { errorPage, homePage, type Order, type Payment, orderPage, products, type Voucher } from './pages.js';

const { ORDERMILL_URL = 'http://localhost:8000', STOREFRONT_URL = 'http://localhost:8104' } = process.env;
const { STOREFRONT_KEY, WEBHOOK_SECRET } = process.env;
if (!STOREFRONT_KEY || !WEBHOOK_SECRET) throw new Error('Set STOREFRONT_KEY and WEBHOOK_SECRET.');

class Problem extends Error {
  constructor(
    readonly status: number,
    message: string,
    readonly retryAfterSeconds = 0,
  ) {
    super(message);
  }
}

const ordermill = async <Answer>(method: string, path: string, body?: object, key?: string): Promise<Answer> => {
  const response = await fetch(new URL(path, ORDERMILL_URL), {
    method,
    headers: {
      Authorization: `Bearer ${STOREFRONT_KEY}`,
      'Content-Type': 'application/json',
      ...(key && { 'Idempotency-Key': key }),
    },
    body: body && JSON.stringify(body),
    signal: AbortSignal.timeout(30_000),
  });
  const answer = (await response.json()) as Answer & { detail: string };
  if (!response.ok) throw new Problem(response.status, answer.detail, Number(response.headers.get('Retry-After')));
  return answer;
};

const hash = (text: string): string => createHash('sha256').update(text).digest('hex');

/** The price comes from the catalogue, never from the browser. The same form, sent twice, places one order. */
const placeOrder = (customerId: string, form: string): Promise<Order> => {
  const { sku, quantity, name, email, line1, postalCode, city, country, voucherCode } = Object.fromEntries(
    new URLSearchParams(form),
  );
  const product = products.find((each) => each.sku === sku);
  if (!product) throw new Problem(400, 'Choose a product.');
  const order = {
    customer: { id: customerId, name, email },
    items: [{ ...product, quantity: Number(quantity ?? 1) }], // give a line for postage `kind: 'shipping'`
    shippingAddress: { name, line1, postalCode, city, country },
    paymentMode: 'manual', // wait for the customer's payment, whatever PAYMENT_POLICY says
    ...(voucherCode && { voucherCode }),
  };
  return ordermill('POST', '/api/orders', order, hash(customerId + form));
};

/** The address of the payment page, or of the order if it cannot be paid now. */
const checkout = async (order: Order, retries = 2): Promise<string> => {
  const { id } = order;
  const returnUrl = new URL(`/orders/${id}`, STOREFRONT_URL).href;
  try {
    return (await ordermill<{ url: string }>('POST', `/api/payments/${id}/checkout`, { returnUrl })).url;
  } catch (error) {
    if (!(error instanceof Problem) || ![404, 409].includes(error.status)) throw error;
    if (error.status === 409 || retries === 0) return returnUrl;
    // The payment of a new order can be late.
    await sleep(error.retryAfterSeconds * 1_000);
    return checkout(order, retries - 1);
  }
};

/** The payment of an unpaid order says whether a slow payment, such as a direct debit, is under way or failed. */
const readPendingPayment = async ({ id, status }: Order): Promise<Payment> => {
  if (status !== 'created') return {};
  try {
    return await ordermill<Payment>('GET', `/api/payments/${id}`);
  } catch (error) {
    if (error instanceof Problem && error.status === 404) return {};
    throw error;
  }
};

/** A voucher stays with its order, also if the customer leaves the payment page. Another order with it would be cancelled. */
const unpaidOrders = async (vouchers: readonly Voucher[]): Promise<readonly Order[]> => {
  const ids = vouchers.flatMap(({ usedBy }) => usedBy ?? []);
  const orders = await Promise.all(ids.map((id) => ordermill<Order>('GET', `/api/orders/${id}`)));
  return orders.filter(({ status }) => status === 'created');
};

const vouchersOf = async (customerId: string, status: 'issued' | 'redeemed'): Promise<readonly Voucher[]> =>
  (await ordermill<{ data: Voucher[] }>('GET', `/api/vouchers?status=${status}&userId=${customerId}`)).data;

/** Where the customer goes next. After the browser's back button, the form can name a voucher that an unpaid order has. */
const submitOrder = async (customerId: string, form: string): Promise<string> => {
  const code = new URLSearchParams(form).get('voucherCode');
  const used = code ? await vouchersOf(customerId, 'redeemed') : [];
  const [unpaid] = await unpaidOrders(used.filter((voucher) => voucher.code === code));
  return unpaid ? `/orders/${unpaid.id}` : checkout(await placeOrder(customerId, form));
};

/** Ordermill checks that the pieces were sent. How long after a delivery you accept returns is your own rule. */
const openReturn = async ({ id, items }: Order, form: string): Promise<void> => {
  const fields = new URLSearchParams(form);
  const lines = items
    .map((_, line) => ({ line, quantity: Number(fields.get(`line-${line}`)) }))
    .filter(({ quantity }) => quantity !== 0);
  if (lines.length === 0) throw new Problem(400, 'Choose at least one piece to return.');
  await ordermill('POST', `/api/orders/${id}/returns`, { lines, reason: fields.get('reason') }, hash(id + form));
};

const webhook = new Webhook(WEBHOOK_SECRET);
const handled = new Set<string>();

/** A webhook can come twice. A real shop stores its id in the transaction that queues the email or changes the stock. */
const receiveWebhook = (body: string, { headers }: IncomingMessage): void => {
  const event = webhook.verify(body, headers as Record<string, string>) as { id: string; type: string; subject: string };
  if (!handled.has(event.id)) console.log(`${event.type} ${event.subject}`);
  handled.add(event.id);
};

/** A cookie stands in for your sign-in. */
const customerOf = ({ headers }: IncomingMessage, response: ServerResponse): string => {
  const guest = /\bguest=([\da-f-]{36})/.exec(headers.cookie ?? '')?.[1] ?? randomUUID();
  response.setHeader('Set-Cookie', `guest=${guest}; Path=/; HttpOnly; SameSite=Lax`);
  return `storefront:${hash(guest).slice(0, 24)}`;
};

const bodyOf = async (request: IncomingMessage): Promise<string> => {
  let body = '';
  for await (const chunk of request.setEncoding('utf8')) {
    body += String(chunk);
    if (body.length > 2_000_000) throw new Problem(413, 'The request is too large.');
  }
  return body;
};

const serve = async (request: IncomingMessage, response: ServerResponse): Promise<ServerResponse> => {
  const route = `${request.method} ${request.url?.split('?')[0]}`;
  const redirect = (url: string): ServerResponse => response.writeHead(303, { Location: url }).end();
  if (route === 'POST /webhooks') {
    receiveWebhook(await bodyOf(request), request);
    return response.writeHead(204).end();
  }
  const customerId = customerOf(request, response);
  if (route === 'POST /orders') return redirect(await submitOrder(customerId, await bodyOf(request)));
  if (route === 'GET /') {
    const usable = (await vouchersOf(customerId, 'issued')).filter(({ locked }) => !locked);
    const unpaid = await unpaidOrders(await vouchersOf(customerId, 'redeemed'));
    const payments = await Promise.all(unpaid.map(readPendingPayment));
    const toPay = unpaid.filter((_, index) => !payments[index]?.processingSince);
    return response.end(homePage(usable, toPay, randomUUID()));
  }
  const id = / \/orders\/([\da-f-]{36})/.exec(route)?.[1];
  const order = id ? await ordermill<Order>('GET', `/api/orders/${id}`) : undefined;
  // The key reads every order, so the storefront must check whose it is.
  if (order?.userId !== customerId) throw new Problem(404, 'There is no such page.');
  if (route === `POST /orders/${id}/pay`) return redirect(await checkout(order));
  if (route === `POST /orders/${id}/returns`) await openReturn(order, await bodyOf(request));
  else if (route === `POST /orders/${id}/cancel`) await ordermill('DELETE', `/api/orders/${id}`);
  else return response.end(orderPage(order, await readPendingPayment(order)));
  return redirect(`/orders/${id}`);
};

createServer((request, response) => {
  response.setHeader('Content-Type', 'text/html; charset=utf-8');
  serve(request, response).catch((error: unknown) => {
    if (error instanceof WebhookVerificationError) return response.writeHead(401).end();
    if (error instanceof Problem) return response.writeHead(error.status).end(errorPage(error.message));
    console.error(error);
    return response.writeHead(503).end(errorPage('The shop did not answer. Reload this page: nothing is ordered twice.'));
  });
}).listen(Number(new URL(STOREFRONT_URL).port), '127.0.0.1', () => console.log(`storefront ready on ${STOREFRONT_URL}`));
