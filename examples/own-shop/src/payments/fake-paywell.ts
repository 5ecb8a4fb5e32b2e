// Stands in for Paywell in development and tests.
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import type { Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import Router from '@koa/router';
import { parseMoney } from '@ordermill/kernel';
import Koa from 'koa';
import { z } from 'zod';
import { type FakePayment, FakePaywellStore } from './fake-paywell-store.js';
import { paywellPayment, paywellRefund, type PaywellRefund, signWebhook, webhookPath } from './paywell-api.js';

export interface FakePaywellOptions {
  /** The shop's address, such as http://localhost:8000. Without it, no webhook is sent, and the shop finds payments by polling. */
  readonly shopUrl?: string;
  /** By default the port of the last run, so that open pages still work, or else any free port. */
  readonly port?: number;
  /** Keeps the payments across restarts. Without it, they are only in memory, as a test needs them. */
  readonly file?: string;
}

export interface FakePaywell {
  readonly url: string;
  /** The environment variables with which the shop uses this fake. */
  readonly settings: Readonly<Record<string, string>> & { readonly PAYWELL_KEY: string; readonly PAYWELL_WEBHOOK_SECRET: string };
  /** By id. */
  readonly payments: ReadonlyMap<string, FakePayment>;
  close(): Promise<void>;
}

const apiKey = 'fake-paywell-key';
const webhookSecret = 'fake-paywell-secret';

/** A person pays by opening a payment's `url` and pressing the button. A test sends `POST url`. */
export const startFakePaywell = async ({ shopUrl, port, file }: FakePaywellOptions = {}): Promise<FakePaywell> => {
  const store = new FakePaywellStore(file);
  const app = new Koa().use(answerRefusals).use(apiRoutes(store).routes()).use(pageRoutes(store, shopUrl).routes());
  const listenOnLastOrFreePort = () => listen(app, store.port).catch(() => listen(app, 0));
  const server = port === undefined ? await listenOnLastOrFreePort() : await listen(app, port);
  const isFirstStart = store.port === 0;
  store.port = (server.address() as AddressInfo).port;
  // A payment service that was started by hand keeps this address while the shop restarts.
  if (isFirstStart) store.save();
  const url = `http://127.0.0.1:${store.port}`;
  for (const payment of store.payments.values()) payment.url = `${url}/pay/${payment.id}`;
  return {
    url,
    settings: {
      PAYMENT_GATEWAY: 'custom',
      CARD_ENTRY: 'hosted',
      PAYWELL_URL: url,
      PAYWELL_KEY: apiKey,
      PAYWELL_WEBHOOK_SECRET: webhookSecret,
    },
    payments: store.payments,
    close: async () => {
      server.close().closeAllConnections();
      await once(server, 'close');
    },
  };
};

const listen = async (app: Pick<Koa, 'listen'>, port: number): Promise<Server> => {
  const server = app.listen(port, '127.0.0.1');
  await once(server, 'listening');
  return server;
};

class Refusal extends Error {
  constructor(
    readonly status: 404 | 422,
    code: string,
  ) {
    super(code);
  }
}

const answerRefusals: Koa.Middleware = async (ctx, next) => {
  try {
    await next();
  } catch (error) {
    if (!(error instanceof Refusal)) throw error;
    ctx.status = error.status;
    ctx.body = { paywellError: error.message };
  }
};

const newPayment = paywellPayment
  .pick({ amount: true, currency: true, metadata: true })
  .extend({ returnUrl: z.url(), expiresAt: z.iso.datetime() });

const newRefund = paywellRefund.pick({ amount: true, metadata: true });

const apiRoutes = (store: FakePaywellStore): Router => {
  const { payments, answers } = store;
  const answerOnce = (ctx: Koa.Context, create: () => FakePayment | PaywellRefund): void => {
    const key = ctx.get('Idempotency-Key') || randomUUID();
    const answer = answers.get(key) ?? create();
    answers.set(key, answer);
    store.save();
    // A payment may have been paid since the first answer.
    ctx.body = payments.get(answer.id) ?? answer;
  };

  return new Router({ prefix: '/payments' })
    .use((ctx, next) => (ctx.get('Authorization') === `Bearer ${apiKey}` ? next() : ctx.throw(401)))
    .post('/', async (ctx) => {
      const request = newPayment.parse(await json(ctx.req));
      if (parseMoney(request.amount, request.currency).minor < 10) throw new Refusal(422, 'amount_too_small');
      answerOnce(ctx, () => {
        const id = `pw_${randomUUID()}`;
        const url = `http://${ctx.host}/pay/${id}`;
        const payment: FakePayment = {
          ...request,
          id,
          status: 'open',
          url,
          refunds: [],
          activity: { refunds: [], disputes: [] },
        };
        payments.set(id, payment);
        return payment;
      });
    })
    .get('/:id', (ctx) => {
      ctx.body = findPayment(payments, ctx);
    })
    .get('/:id/activity', (ctx) => {
      ctx.body = findPayment(payments, ctx).activity;
    })
    .post('/:id/expire', (ctx) => {
      const payment = findPayment(payments, ctx);
      if (payment.status === 'open') payment.status = 'expired';
      store.save();
      ctx.body = payment;
    })
    .post('/:id/refunds', async (ctx) => {
      const request = newRefund.parse(await json(ctx.req));
      answerOnce(ctx, () => refund(findPayment(payments, ctx), request));
    });
};

const pageRoutes = (store: FakePaywellStore, shopUrl: string | undefined): Router =>
  new Router({ prefix: '/pay' })
    .get('/:id', (ctx) => {
      ctx.body = renderPage(findPayment(store.payments, ctx));
    })
    .post('/:id', async (ctx) => {
      const payment = findPayment(store.payments, ctx);
      if (payment.status === 'expired') return ctx.throw(410, 'This payment has expired.');
      payment.status = 'paid';
      store.save();
      if (shopUrl)
        await sendWebhook(payment, shopUrl).catch((error: unknown) => console.warn('The webhook of Paywell failed:', error));
      ctx.status = 303;
      ctx.redirect(payment.returnUrl);
    });

const findPayment = (payments: Map<string, FakePayment>, ctx: Koa.Context): FakePayment => {
  const payment = payments.get(ctx.params.id);
  if (!payment) throw new Refusal(404, 'unknown_payment');
  if (payment.status === 'open' && Date.parse(payment.expiresAt) <= Date.now()) payment.status = 'expired';
  return payment;
};

const refund = (payment: FakePayment, { amount, metadata }: z.infer<typeof newRefund>): PaywellRefund => {
  const id = `re_${randomUUID()}`;
  const toMinor = (value: string): number => parseMoney(value, payment.currency).minor;
  const total = [...payment.refunds, amount].reduce((sum, each) => sum + toMinor(each), 0);
  if (payment.status !== 'paid' || total > toMinor(payment.amount))
    return { id, status: 'refused', amount, reason: 'amount_too_large', metadata };
  const paid: PaywellRefund = { id, status: 'refunded', amount, metadata };
  payment.refunds.push(amount);
  payment.activity.refunds.push(paid);
  return paid;
};

const sendWebhook = async (payment: FakePayment, shopUrl: string): Promise<void> => {
  const body = JSON.stringify(payment);
  const headers = { 'Content-Type': 'application/json', 'Paywell-Signature': signWebhook(body, webhookSecret) };
  const response = await fetch(new URL(webhookPath, shopUrl), { method: 'POST', headers, body });
  if (!response.ok) throw new Error(`the shop answered with the status ${response.status}`);
};

const renderPage = ({ status, amount, currency, returnUrl }: FakePayment): string => {
  const button = `<form method="post"><button>Pay ${escapeHtml(`${amount} ${currency}`)}</button></form>`;
  return `<!doctype html>
<html lang="en">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>Paywell</title>
<style>
  main { max-width: 24rem; margin: 3rem auto; padding: 0 1rem; font: 1rem/1.5 system-ui, sans-serif }
  button { width: 100%; padding: 0.6rem; font: inherit }
</style>
<main>
  <h1>Paywell</h1>
  <p>This is a fake, so no real money moves.</p>
  ${status === 'open' ? button : `<p>This payment is ${status}.</p>`}
  <p><a href="${escapeHtml(returnUrl)}">Back to the shop</a></p>
</main>
</html>`;
};

const escapeHtml = (text: string): string => text.replaceAll(/[&<>"']/g, (character) => `&#${character.charCodeAt(0)};`);
