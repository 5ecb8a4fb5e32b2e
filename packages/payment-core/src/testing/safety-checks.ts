// Checks of the mistakes whose answers look valid, so that the payment service cannot notice them.
import assert from 'node:assert/strict';
import { inspect } from 'node:util';
import { check, expectEqual, type GatewayCheck, type PaidOrder, type TestProvider, unlessUnavailable } from './test-provider.js';

export const safetyChecks = (provider: TestProvider): readonly GatewayCheck[] => {
  const { failAtProxy } = provider.options;
  const checks = [check('tells two payments of one order apart', () => expectTwoCharges(provider))];
  if (failAtProxy)
    checks.push(
      check("does not take a proxy's error for an answer of the provider", () => expectNoAnswers(provider, failAtProxy)),
    );
  return checks;
};

const expectTwoCharges = async (provider: TestProvider): Promise<void> => {
  const first = await provider.payOrder();
  const second = await provider.payOrder(first.orderId);
  assert.notEqual(
    second.reference,
    first.reference,
    'Each charge needs a reference of its own, or a second payment is never refunded.',
  );
  if (provider.options.refundInDashboard) await expectOwnRefunds(provider, [first, second]);
};

const expectOwnRefunds = async (provider: TestProvider, orders: readonly PaidOrder[]): Promise<void> => {
  for (const order of orders) await provider.options.refundInDashboard?.(order, provider.amount(300));
  const ids: string[] = [];
  for (const { reference, amount, currency } of orders) {
    const report = await provider.gateway().report?.({ reference, amount, currency });
    const refunds = report?.refunds ?? assert.fail('The gateway has no report().');
    expectEqual(refunds.length, 1, 'The number of refunds in the report of one of the two charges');
    ids.push(...refunds.map(({ id }) => id));
  }
  assert.notEqual(ids[0], ids[1], 'The refunds of two charges must not have the same id.');
};

/** An error that counts as "expired" or "failed" cancels an order that was paid, or lets an admin repeat a refund. */
const expectNoAnswers = async (provider: TestProvider, failAtProxy: (isFailing: boolean) => unknown): Promise<void> => {
  const order = await provider.payOrder();
  const { reference, amount, currency } = order;
  const page = await openUnpaidPage(provider);
  const calls: Readonly<Record<string, () => Promise<unknown> | undefined>> = {
    'pages.open()': () => page && provider.pages().open(provider.newCheckout()),
    'pages.read()': () => page && provider.pages().read(page.pageId),
    'pages.close()': () => page && provider.pages().close(page.pageId),
    'refund()': () => provider.gateway().refund(provider.newRefund(order, 500)),
    'report()': () => provider.gateway().report?.({ reference, amount, currency }),
  };
  await failAtProxy(true);
  try {
    for (const [method, call] of Object.entries(calls)) {
      const answer = await unlessUnavailable(Promise.resolve(call()));
      assert.ok(answer === undefined, `${method} must reject with gatewayUnavailable(), not resolve with ${inspect(answer)}.`);
    }
  } finally {
    await failAtProxy(false);
  }
};

const openUnpaidPage = async (provider: TestProvider): Promise<{ readonly pageId: string } | undefined> => {
  const { payOnPage, endDebit } = provider.options;
  if (endDebit) return { pageId: await provider.startDebit(provider.newCheckout()) };
  return payOnPage && provider.openPage(provider.newCheckout());
};
