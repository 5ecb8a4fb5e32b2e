// Checks of pages on which the customer has finished although no money has arrived. A wrong `paid` would send the goods.
import assert from 'node:assert/strict';
import { inspect } from 'node:util';
import { check, expectEqual, expectStatus, type GatewayCheck, type TestProvider } from './test-provider.js';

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
          expectStatus(await provider.pages().read(page.pageId), 'paid', 'pages.read() after the money has arrived');
          return provider.expectCharges(checkout.orderId, [provider.price]);
        }),
      );
  return checks;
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
