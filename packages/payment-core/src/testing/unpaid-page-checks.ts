// Checks of pages on which the customer has finished although no money has arrived. A wrong `paid` would send the goods.
import assert from 'node:assert/strict';
import { inspect } from 'node:util';
import {
  check,
  expectDebit,
  expectEqual,
  expectStatus,
  type GatewayCheck,
  sendConcurrently,
  type TestProvider,
  unlessUnavailable,
} from './test-provider.js';

export const unpaidPageChecks = (provider: TestProvider): readonly GatewayCheck[] => {
  const { declineOnPage, slowPayment } = provider.options;
  const checks: GatewayCheck[] = [];

  if (declineOnPage)
    checks.push(
      check('lets the customer pay again after a declined payment', async () => {
        const checkout = provider.newCheckout();
        const page = await provider.openPage(checkout);
        await declineOnPage(page);
        await expectFailed(provider, checkout.orderId, page.pageId);
      }),
    );

  if (slowPayment)
    for (const outcome of ['paid', 'failed'] as const)
      checks.push(
        check(`reports a slow payment as processing until it ends as ${outcome}`, async () => {
          const checkout = provider.newCheckout();
          const page = await provider.openPage(checkout);
          await slowPayment.start(page);
          expectStatus(await provider.pages().read(page.pageId), 'processing', 'pages.read() before the money has arrived');
          const repeated = await provider.pages().open(checkout);
          expectEqual('pageId' in repeated ? repeated.pageId : undefined, page.pageId, 'The pageId from a repeated pages.open()');

          await slowPayment.end(page.pageId, outcome);
          if (outcome === 'failed') return expectFailed(provider, checkout.orderId, page.pageId);
          return expectArrived(provider, checkout.orderId, page.pageId);
        }),
      );
  return checks;
};

/** Here `pages.open` itself takes the money, so each repeat that the provider does not recognize is another debit. */
export const debitChecks = (provider: TestProvider): readonly GatewayCheck[] => {
  const { endDebit, failNext, forgetKeys } = provider.options;
  if (!endDebit) return [];

  const checks = (['paid', 'failed'] as const).map((outcome) =>
    check(`starts one debit for a checkout, and reports it as processing until it ends as ${outcome}`, async () => {
      const checkout = provider.newCheckout();
      const answers = await sendConcurrently(() => provider.pages().open(checkout));
      await forgetKeys?.();
      const pageId = await provider.startDebit(checkout);
      for (const answer of answers) expectEqual(expectDebit(answer), pageId, 'The pageId from a repeated pages.open()');
      expectStatus(await provider.pages().read(pageId), 'processing', 'pages.read() before the money has arrived');

      await endDebit(pageId, outcome);
      if (outcome === 'failed') return expectFailed(provider, checkout.orderId, pageId);
      return expectArrived(provider, checkout.orderId, pageId);
    }),
  );

  if (failNext)
    checks.push(
      check('finds a debit whose answer was lost', async () => {
        const checkout = provider.newCheckout();
        await failNext('after');
        const first = await unlessUnavailable(provider.pages().open(checkout));
        if (first) expectStatus(first, 'processing', 'pages.open() without an answer must reject with gatewayUnavailable(), or');
        await provider.startDebit(checkout);
      }),
    );
  return checks;
};

const expectArrived = async (provider: TestProvider, orderId: string, pageId: string): Promise<void> => {
  const { capture } = expectStatus(await provider.pages().read(pageId), 'paid', 'pages.read() after the money has arrived');
  provider.expectAmounts([capture.amount], [provider.price], 'The amount from pages.read()');
  expectEqual(capture.currency, provider.currency, 'The currency from pages.read()');
  const again = expectStatus(await provider.pages().read(pageId), 'paid', 'A repeated pages.read()');
  expectEqual(again.capture.reference, capture.reference, 'The reference from a repeated pages.read()');
  await provider.expectCharges(orderId, [provider.price]);
};

const expectFailed = async (provider: TestProvider, orderId: string, pageId: string): Promise<void> => {
  // The first read may attempt the capture, so that only the second sees what the provider has stored about it.
  for (const call of ['pages.read()', 'A repeated pages.read()']) {
    const state = await provider.pages().read(pageId);
    assert.ok(
      state.status === 'open' || state.status === 'expired',
      `${call} after a failed payment must resolve with the status open or expired, not with ${inspect(state)}.`,
    );
  }
  await provider.expectCharges(orderId, []);
};
