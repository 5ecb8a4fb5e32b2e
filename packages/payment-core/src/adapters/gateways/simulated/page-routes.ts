import Router, { type RouterContext } from '@koa/router';
import { simulatedPageOperations } from '@ordermill/contracts/internal';
import { DomainError } from '@ordermill/kernel';
import { type PrincipalState, readBytes, type Resolve } from '@ordermill/service-kit';
import { PaymentGateway } from '../../../application/ports/payment-gateway.js';
import { SyncPayment } from '../../../application/sync-payment.js';
import { Card } from '../../../domain/collecting/card.js';
import { type SimulatedPage, SimulatedPages } from './pages.js';

type Context = RouterContext<PrincipalState>;

/** Serves the pages of the simulated gateway. As at a real gateway, the address of a page is all that a customer needs. */
export const simulatedPageRoutes = (get: Resolve): Router<PrincipalState> => {
  const router = new Router<PrincipalState>({ sensitive: true });
  const { pages } = get(PaymentGateway);
  if (!(pages instanceof SimulatedPages)) return router;
  const syncPayment = get(SyncPayment);
  const path = simulatedPageOperations.showSimulatedPage.path.replace('{pageId}', ':pageId');
  const pageOf = async (ctx: Context): Promise<SimulatedPage> => {
    const page = await pages.find(ctx.params['pageId']?.toLowerCase() ?? '');
    if (!page) throw new DomainError('not-found', 'payment_not_found', 'There is no payment page at this address.');
    return page;
  };

  router.get(path, async (ctx) => show(ctx, await pageOf(ctx)));
  router.post(path, async (ctx) => {
    const { pageId } = await pageOf(ctx);
    const problem = await pay(pages, pageId, new URLSearchParams((await readBytes(ctx)).toString()));
    const page = await pageOf(ctx);
    if (page.reference === null) return show(ctx, page, problem);
    // In place of a webhook.
    await syncPayment
      .execute({ orderId: page.orderId, page: { checkoutId: pageId, pageId } })
      .catch((err: unknown) => ctx.state.log.warn({ err }, 'a paid page could not be read: a timer reads it again'));
    ctx.status = 303;
    ctx.redirect(page.returnUrl);
  });
  return router;
};

const fields = [
  { name: 'number', label: 'Card number', example: '4242 4242 4242 4242' },
  { name: 'expiry', label: 'Expiry', example: '12/99' },
  { name: 'cvt', label: 'Security code', example: '123' },
] as const;

/** Resolves with a text for the customer if the card is not accepted. */
const pay = async (pages: SimulatedPages, pageId: string, form: URLSearchParams): Promise<string | undefined> => {
  const { number = '', expiry = '', cvt = '' } = Object.fromEntries(form);
  try {
    const code = await pages.pay(pageId, new Card({ number, expiry, cvt }));
    return code && `The card was not charged: ${code.replaceAll('_', ' ')}.`;
  } catch (error) {
    const [fault] = error instanceof DomainError ? error.errors : [];
    if (!fault) throw error;
    return `${fields.find(({ name }) => fault.path.endsWith(name))?.label} ${fault.message}.`;
  }
};

const show = (ctx: Context, page: SimulatedPage, problem?: string): void => {
  const closed = page.reference === null ? 'This page has expired. Nothing was charged.' : 'This order is paid.';
  // Without `form-action`, which would block the redirect to a storefront.
  ctx.set(
    'Content-Security-Policy',
    "default-src 'none'; style-src 'unsafe-inline'; img-src data:; base-uri 'none'; frame-ancestors 'none'",
  );
  ctx.set('Cache-Control', 'no-store');
  ctx.type = 'html';
  ctx.body = `<!doctype html>
<html lang="en">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<link rel="icon" href="data:,">
<title>Simulated payment</title>
<style>
  body { background: Canvas }
  main { max-width: 24rem; margin: 3rem auto; padding: 0 1rem; font: 1rem/1.5 system-ui, sans-serif }
  input, button { display: block; box-sizing: border-box; width: 100%; margin: 0.25rem 0 1rem; padding: 0.6rem; font: inherit }
  button { border: 0; border-radius: 0.4rem; background: #364fc7; color: white; font-weight: 600; cursor: pointer }
  [role=alert] { padding-left: 0.75rem; border-left: 4px solid #e03131 }
</style>
<main>
  <h1>Simulated payment</h1>
  ${page.isOpen ? formOf(page, problem) : `<p>${closed}</p>`}
  <a href="${escapeHtml(page.returnUrl)}">Back to the shop</a>
</main>
</html>`;
};

const formOf = ({ amount, currency }: SimulatedPage, problem: string | undefined): string => `
  <p>No real money moves. The card below pays, and 4000&nbsp;0000&nbsp;0000&nbsp;0002 is declined.</p>
  <form method="post" autocomplete="off">
    ${fields.map(({ name, label, example }) => `<label>${label}<input name="${name}" value="${example}" required></label>`).join('')}
    ${problem ? `<p role="alert">${escapeHtml(problem)}</p>` : ''}
    <button type="submit">Pay ${amount} ${currency}</button>
  </form>`;

const escapeHtml = (text: string): string => text.replaceAll(/[&<>"']/g, (character) => `&#${character.charCodeAt(0)};`);
