import assert from 'node:assert/strict';
import { inspect } from 'node:util';
import { type GatewayCheckout, type GatewayRefund, PaymentGateway } from '../application/ports/payment-gateway.js';
import { Card } from '../domain/collecting/card.js';
import type { PageState } from '../domain/collecting/checkout.js';
import type { Capture } from '../domain/payment.js';
import type { GatewayReport } from '../domain/reports/report.js';
import { safetyChecks } from './safety-checks.js';
import {
  check,
  expectEqual,
  expectStatus,
  type GatewayCheck,
  type GatewaySuiteOptions,
  type OpenPage,
  sendConcurrently,
  TestProvider,
  unlessUnavailable,
} from './test-provider.js';
import { debitChecks, unpaidPageChecks } from './unpaid-page-checks.js';

/**
 * Returns the checks of what the payment service relies on in a gateway. They need no particular test runner.
 *
 * @example
 * const checks = gatewaySuite({
 *   createGateway: () => new PaywellGateway(paywell.url, paywell.key),
 *   payOnPage: ({ url }) => fetch(url, { method: 'POST', redirect: 'manual' }),
 *   chargesOf: (orderId) => paywell.chargesOf(orderId),
 *   refundsOf: (reference) => paywell.refundsOf(reference),
 * });
 * for (const { title, run } of checks) it(title, run);
 */
export const gatewaySuite = (options: GatewaySuiteOptions): readonly GatewayCheck[] => {
  const provider = new TestProvider(options);
  return [
    coverageCheck(provider),
    ...pageChecks(provider),
    ...unpaidPageChecks(provider),
    ...debitChecks(provider),
    ...cardChecks(provider),
    ...refundChecks(provider),
    ...reportChecks(provider),
    ...safetyChecks(provider),
  ];
};

const moments = ['before', 'after'] as const;

/** A forgotten option would leave a part of the gateway unchecked, and the suite would still pass. */
const coverageCheck = (provider: TestProvider): GatewayCheck =>
  check('is checked in all that it implements', async () => {
    const gateway = provider.options.createGateway();
    const { payOnPage, endDebit, cards, refundInDashboard } = provider.options;
    if (gateway.pages) assert.ok(payOnPage ?? endDebit, 'The gateway has pages, so give the suite payOnPage or endDebit.');
    assert.ok(!payOnPage || !endDebit, 'Run the suite once with payOnPage and once with endDebit, not with both.');
    if (gateway.charge !== PaymentGateway.prototype.charge)
      assert.ok(cards, 'The gateway has charge(), so give the suite cards.');
    if (gateway.report) assert.ok(refundInDashboard, 'The gateway has report(), so give the suite refundInDashboard.');
  });

const pageChecks = (provider: TestProvider): readonly GatewayCheck[] => {
  const { payOnPage, failNext } = provider.options;
  if (!payOnPage) return [];

  const expectPaid = (state: PageState, call: string): string => {
    const { capture } = expectStatus(state, 'paid', call);
    provider.expectAmounts([capture.amount], [provider.price], `The amount from ${call}`);
    expectEqual(capture.currency, provider.currency, `The currency from ${call}`);
    return capture.reference;
  };

  const checks = [
    check('opens one page for a checkout, however often it is asked', async () => {
      const checkout = provider.newCheckout();
      const answers = await sendConcurrently(() => provider.openPage(checkout));
      const page = await provider.openPage(checkout);
      for (const answer of answers) expectEqual(answer.pageId, page.pageId, 'The pageId from a repeated pages.open()');
      const read = expectStatus(await provider.pages().read(page.pageId), 'open', 'pages.read() of an unpaid page');
      expectEqual(read.pageId, page.pageId, 'The pageId from pages.read()');
      await provider.expectCharges(checkout.orderId, []);
    }),

    check('opens a new page for the next checkout of an order', async () => {
      const checkout = provider.newCheckout();
      const first = await provider.openPage(checkout);
      await provider.pages().close(first.pageId);
      const second = await provider.openPage(provider.newCheckout(checkout.orderId));
      assert.notEqual(second.pageId, first.pageId, 'The idempotency key of a page must be its checkoutId, not its orderId.');
    }),

    check('reports a paid page with its amount and currency, and always with the same reference', async () => {
      const checkout = provider.newCheckout();
      const page = await provider.openPage(checkout);
      await payOnPage(page);
      const reference = expectPaid(await provider.pages().read(page.pageId), 'pages.read() after the payment');
      const again = expectPaid(await provider.pages().read(page.pageId), 'a repeated pages.read()');
      expectEqual(again, reference, 'The reference from a repeated pages.read()');
      await provider.expectCharges(checkout.orderId, [provider.price]);
    }),

    check('reports a page that was paid before it was closed', async () => {
      const checkout = provider.newCheckout();
      const page = await provider.openPage(checkout);
      await payOnPage(page);
      let closed = await provider.pages().close(page.pageId);
      // Where the customer only approves a payment, close() need not capture it.
      const isOnlyApproved = closed.status !== 'paid' && (await provider.options.chargesOf(checkout.orderId)).length === 0;
      if (isOnlyApproved) {
        await expectClosed(provider, checkout, page, closed);
        closed = await provider.pages().close(page.pageId);
        if (closed.status === 'expired') return provider.expectCharges(checkout.orderId, []);
      }
      const reference = expectPaid(closed, 'pages.close() of a paid page');
      const read = expectPaid(await provider.pages().read(page.pageId), 'pages.read() after pages.close()');
      expectEqual(read, reference, 'The reference from pages.read() after pages.close()');
      await provider.expectCharges(checkout.orderId, [provider.price]);
    }),

    check('takes no money on a page that it has closed, or says that money may still arrive', async () => {
      const checkout = provider.newCheckout();
      const page = await provider.openPage(checkout);
      const closed = await provider.pages().close(page.pageId);
      expectStatus(await provider.pages().close(page.pageId), closed.status, 'A repeated pages.close()');
      await payOnPage(page);
      await expectClosed(provider, checkout, page, closed);
    }),
  ];

  if (failNext)
    for (const when of moments)
      checks.push(
        check(`opens a page when the connection first breaks ${when} the provider has created it`, async () => {
          const checkout = provider.newCheckout();
          await failNext(when);
          const first = await unlessUnavailable(provider.pages().open(checkout));
          if (first) expectStatus(first, 'open', 'pages.open() without an answer must reject with gatewayUnavailable(), or');
          await provider.openPage(checkout);
        }),
      );
  return checks;
};

/** `closed` is what close() answered before the provider had any money. The customer has tried to pay by now. */
const expectClosed = async (
  provider: TestProvider,
  { orderId }: GatewayCheckout,
  page: OpenPage,
  closed: PageState,
): Promise<void> => {
  assert.ok(
    closed.status === 'expired' || closed.status === 'processing',
    `pages.close() of an unpaid page must resolve with the status expired or processing, not with ${inspect(closed)}.`,
  );
  const later = await provider.pages().read(page.pageId);
  if (closed.status === 'expired') expectStatus(later, 'expired', 'pages.read() of a page that was closed as expired');
  await provider.expectCharges(orderId, later.status === 'paid' ? [provider.price] : []);
};

const cardChecks = (provider: TestProvider): readonly GatewayCheck[] => {
  const { cards, failNext } = provider.options;
  if (!cards) return [];
  const accepted = new Card(cards.accepted);
  const declined = new Card(cards.declined);

  const checks = [
    check('charges a card once for an attempt, however often it is asked', async () => {
      const charge = provider.newCharge();
      const answers = await sendConcurrently(() => provider.gateway().charge(charge, accepted));
      const outcome = expectStatus(await provider.gateway().charge(charge, accepted), 'captured', 'charge()');
      for (const answer of answers) expectEqual(answer, outcome, 'The outcome of a repeated charge()');
      expectEqual(await provider.gateway().resolve(charge), outcome, 'The outcome of resolve()');
      await provider.expectCharges(charge.orderId, [provider.price]);
    }),

    check('declines a card, and then charges another card for the same order', async () => {
      const charge = provider.newCharge();
      expectStatus(await provider.gateway().charge(charge, declined), 'declined', 'charge() with the declined card');
      expectStatus(await provider.gateway().resolve(charge), 'declined', 'resolve() of a declined attempt');
      await provider.expectCharges(charge.orderId, []);
      expectStatus(
        await provider.gateway().charge(provider.newCharge(charge.orderId), accepted),
        'captured',
        'The next charge()',
      );
      await provider.expectCharges(charge.orderId, [provider.price]);
    }),

    check('never charges an attempt that it has resolved as declined', async () => {
      const charge = provider.newCharge();
      expectStatus(await provider.gateway().resolve(charge), 'declined', 'resolve() of an unknown attempt');
      expectStatus(await provider.gateway().charge(charge, accepted), 'declined', 'charge() after resolve()');
      expectStatus(await provider.gateway().resolve(charge), 'declined', 'A repeated resolve()');
      await provider.expectCharges(charge.orderId, []);
    }),
  ];

  if (failNext)
    for (const when of moments)
      checks.push(
        check(`finds the outcome of a charge when the connection breaks ${when} the provider has made it`, async () => {
          const charge = provider.newCharge();
          await failNext(when);
          const first = await unlessUnavailable(provider.gateway().charge(charge, accepted));
          const outcome = first ?? (await provider.gateway().resolve(charge));
          // A request that was delayed on the network arrives after all.
          expectStatus(await provider.gateway().charge(charge, accepted), outcome.status, 'A late charge()');
          await provider.expectCharges(charge.orderId, outcome.status === 'captured' ? [provider.price] : []);
        }),
      );
  return checks;
};

const refundChecks = (provider: TestProvider): readonly GatewayCheck[] => {
  const { failNext, refuseNextRefund, holdNextRefund, forgetKeys } = provider.options;

  const checks = [
    check('carries out each refund once, however often it is asked', async () => {
      const order = await provider.payOrder();
      const first = provider.newRefund(order, 500);
      const answers = await sendConcurrently(() => provider.gateway().refund(first));
      for (const answer of answers) assert.notEqual(answer.status, 'failed', `A repeated refund() failed: ${inspect(answer)}.`);
      await sendRefund(provider, first);
      await provider.expectRefunds(order.reference, [first.amount]);

      const second = await sendEqualRefund(provider, provider.newRefund(order, 500));
      const rest = provider.newRefund(order, second.length > 0 ? 1_000 : 1_500);
      await sendRefund(provider, rest);
      // Nothing is left to refund now, which must not turn the answer into a refusal.
      await sendRefund(provider, rest);
      await provider.expectRefunds(order.reference, [first.amount, ...second, rest.amount]);
    }),
  ];

  if (failNext)
    for (const when of moments)
      checks.push(
        check(`carries out a refund once when the connection breaks ${when} the provider has made it`, async () => {
          const refund = provider.newRefund(await provider.payOrder(), 500);
          await failNext(when);
          const first = await unlessUnavailable(provider.gateway().refund(refund));
          assert.notEqual(
            first?.status,
            'failed',
            'Without an answer, refund() must reject with gatewayUnavailable(), not fail.',
          );
          if (!first) await sendRefund(provider, refund);
          await provider.expectRefunds(refund.reference, [refund.amount]);
        }),
      );

  if (refuseNextRefund)
    checks.push(
      check('carries out a refund that the provider refused before', async () => {
        const refund = provider.newRefund(await provider.payOrder(), 500);
        await refuseNextRefund();
        expectStatus(await provider.gateway().refund(refund), 'failed', 'A refused refund()');
        const accepted = await sendEqualRefund(provider, { ...refund, refusals: 1 });
        await provider.expectRefunds(refund.reference, accepted);
      }),
    );

  if (holdNextRefund)
    checks.push(
      check('says why the provider holds a refund', async () => {
        const order = await provider.payOrder();
        await holdNextRefund();
        const outcome = await provider.gateway().refund(provider.newRefund(order, 500));
        assert.ok(
          outcome.status === 'pending' && outcome.pendingReason,
          `A held refund() must resolve with the status pending and a pendingReason, not with ${inspect(outcome)}.`,
        );
        const { reference, amount, currency } = order;
        const report = await provider.gateway().report?.({ reference, amount, currency });
        if (report) expectEqual(report.refunds[0]?.pendingReason, outcome.pendingReason, 'The pendingReason in the report');
      }),
    );

  if (forgetKeys)
    checks.push(
      check('does not repeat a refund after the provider has forgotten its idempotency key', async () => {
        const refund = provider.newRefund(await provider.payOrder(), 500);
        await sendRefund(provider, refund);
        await forgetKeys();
        await sendRefund(provider, refund);
        await provider.expectRefunds(refund.reference, [refund.amount]);
      }),
    );
  return checks;
};

const sendRefund = async (provider: TestProvider, refund: GatewayRefund): Promise<void> => {
  const outcome = await provider.gateway().refund(refund);
  assert.ok(
    outcome.status === 'succeeded' || outcome.status === 'pending',
    `refund() must resolve with the status succeeded or pending, not with ${inspect(outcome)}.`,
  );
};

/**
 * Sends a refund with the same amount as the one before, and resolves with the amounts that the provider accepted. Some providers
 * turn such a refund away for longer than a test can wait. That does no harm, because the payment service sends it again.
 */
const sendEqualRefund = async (provider: TestProvider, refund: GatewayRefund): Promise<readonly string[]> => {
  const outcome = await unlessUnavailable(provider.gateway().refund(refund));
  assert.ok(
    outcome?.status !== 'failed',
    `A new refund() of the same amount must be accepted, or reject with gatewayUnavailable(), not resolve with ${inspect(outcome)}.`,
  );
  return outcome ? [refund.amount] : [];
};

const reportChecks = (provider: TestProvider): readonly GatewayCheck[] => {
  const { refundInDashboard, openDispute, answerDispute, winPartOfDispute } = provider.options;
  const checks: GatewayCheck[] = [];

  const readReport = ({ reference, amount, currency }: Capture): Promise<GatewayReport> =>
    provider.gateway().report?.({ reference, amount, currency }) ?? assert.fail('The gateway has no report().');

  if (refundInDashboard)
    checks.push(
      check("reports our refunds with their requests, and those from the provider's dashboard without", async () => {
        const order = await provider.payOrder();
        expectEqual(await readReport(order), { refunds: [], disputes: [] }, 'The report of a new charge');
        const ours = provider.newRefund(order, 500);
        const fromDashboard = provider.amount(300);
        await sendRefund(provider, ours);
        await refundInDashboard(order, fromDashboard);

        const { refunds } = await readReport(order);
        const expected = [
          { amount: ours.amount, request: { refundId: ours.refundId, refusals: 0 } },
          { amount: fromDashboard, request: null },
        ];
        const reported = refunds.filter(({ status }) => status !== 'failed').map(({ amount, request }) => ({ amount, request }));
        expectEqual(reported, expected, 'The reported refunds, oldest first,');
        const ids = refunds.map(({ id }) => id);
        const idsAgain = (await readReport(order)).refunds.map(({ id }) => id);
        expectEqual(idsAgain, [...new Set(ids)], 'The ids of the refunds in a second report');
      }),
    );

  if (openDispute)
    checks.push(
      check('reports a chargeback', async () => {
        const order = await provider.payOrder();
        await openDispute(order);
        const { disputes } = await readReport(order);
        // At some providers a chargeback has no open stage, and is lost from the start.
        const amounts = disputes.filter(({ status, refundable }) => status !== 'won' && !refundable).map(({ amount }) => amount);
        provider.expectAmounts(amounts, [provider.price], 'The amounts of the open or lost chargebacks in the report');
      }),
    );

  if (openDispute && answerDispute)
    checks.push(
      check('reports that a chargeback is answered', async () => {
        const order = await provider.payOrder();
        const isAnswered = async (): Promise<boolean> => (await readReport(order)).disputes[0]?.answered ?? false;
        await openDispute(order);
        expectEqual(await isAnswered(), false, 'The field answered of a new chargeback');
        await answerDispute(order);
        expectEqual(await isAnswered(), true, 'The field answered of an answered chargeback');
      }),
    );

  if (openDispute && winPartOfDispute)
    checks.push(
      check('reports a partly won chargeback as lost, with its whole amount and the part that came back', async () => {
        const order = await provider.payOrder();
        const returned = provider.amount(500);
        await openDispute(order);
        await winPartOfDispute(order, returned);
        const [dispute] = (await readReport(order)).disputes;
        expectEqual(dispute?.status, 'lost', 'The status of a partly won chargeback');
        provider.expectAmounts([dispute?.amount ?? '0'], [provider.price], 'The amount of a partly won chargeback');
        provider.expectAmounts([dispute?.returned ?? '0'], [returned], 'The field returned of a partly won chargeback');
      }),
    );
  return checks;
};
