import { randomUUID } from 'node:crypto';
import { expect } from 'chai';
import { gatewayUnavailable, type PageState, type PaymentGateway } from '../../src/index.js';
import { gatewaySuite, type GatewaySuiteOptions } from '../../src/testing/index.js';
import { MemoryGateway, MemoryProvider, PagesOnlyGateway } from '../support/memory-gateway.js';
import { cards } from '../support/test-cards.js';

/** The methods that replace those of a correct gateway, which they may call. */
type Defect = (correct: MemoryGateway, provider: MemoryProvider) => Partial<MemoryGateway>;

const optionsFor = (defect: Defect): GatewaySuiteOptions => {
  const provider = new MemoryProvider();
  const amountsOf = (items: readonly { readonly amount: string }[]) => items.map(({ amount }) => amount);
  const setState = (pageId: string, state: PageState) => Object.assign(provider.pages.get(pageId) ?? {}, { state });
  return {
    createGateway: () => Object.assign(new MemoryGateway(provider), defect(new MemoryGateway(provider), provider)),
    chargesOf: (orderId) => amountsOf(provider.charges.filter((charge) => charge.orderId === orderId)),
    refundsOf: (reference) =>
      amountsOf(provider.refunds.filter((each) => each.reference === reference && each.status !== 'failed')),
    payOnPage: ({ pageId }) => provider.pages.get(pageId)?.state.status === 'open' && provider.pay(pageId),
    declineOnPage: ({ pageId }) => setState(pageId, { status: 'expired' }),
    slowPayment: {
      start: ({ pageId }) => setState(pageId, { status: 'processing', pageId }),
      end: (pageId, outcome) => (outcome === 'paid' ? provider.pay(pageId) : setState(pageId, { status: 'expired' })),
    },
    cards,
    refundInDashboard: ({ reference }, amount) => provider.addRefund(reference, amount),
    openDispute: (capture) => provider.openDispute(capture),
    failNext: (when) => (provider.failure = when),
    failAtProxy: (isFailing) => (provider.isUnreachable = isFailing),
    refuseNextRefund: () => (provider.refusesNextRefund = true),
    forgetKeys: () => (provider.hasForgottenKeys = true),
  };
};

/** The title and message of each check that fails. */
const runSuite = async (options: GatewaySuiteOptions): Promise<readonly string[]> => {
  const failures: string[] = [];
  for (const { title, run } of gatewaySuite(options))
    await run().catch((error: unknown) => failures.push(`${title}: ${String(error)}`));
  return failures;
};

const changeCapture = (state: PageState, change: object): PageState =>
  state.status === 'paid' ? { ...state, capture: { ...state.capture, ...change } } : state;

const replaceState = (status: PageState['status'], replacement: PageState) => (state: PageState) =>
  state.status === status ? replacement : state;

const paid: PageState = { status: 'paid', capture: { reference: 'charge', amount: '20.00', currency: 'EUR' } };

/** A provider at which the customer only approves a payment, and no money moves until the gateway captures it. */
const optionsWithApproval = ({ captures = true, canClose = false }): GatewaySuiteOptions => {
  const approved = new Set<string>();
  const options = optionsFor((correct, provider) => ({
    read: async (pageId) => {
      if (captures && approved.has(pageId) && (await correct.read(pageId)).status === 'open') provider.pay(pageId);
      return correct.read(pageId);
    },
    close: (pageId) =>
      canClose ? correct.close(pageId) : correct.read(pageId).then(replaceState('open', { status: 'processing' })),
  }));
  return { ...options, payOnPage: ({ pageId }) => approved.add(pageId) };
};

/** A provider without a page, at which `open` starts a debit under a stored mandate. */
const optionsWithMandate = (defect: Defect): GatewaySuiteOptions => {
  const asDebit = (state: PageState): PageState =>
    state.status === 'open' ? { status: 'processing', pageId: state.pageId } : state;
  const {
    payOnPage: _pay,
    declineOnPage: _decline,
    cards: _cards,
    slowPayment,
    ...options
  } = optionsFor((withPage, provider) => {
    const debits: Partial<MemoryGateway> = {
      open: (checkout) => withPage.open(checkout).then(asDebit),
      read: (pageId) => withPage.read(pageId).then(asDebit),
    };
    return { ...debits, ...defect(Object.assign(new MemoryGateway(provider), debits), provider) };
  });
  // With charge(), the suite would pay its orders by card.
  const createGateway = (): PaymentGateway => {
    const gateway = options.createGateway() as MemoryGateway;
    return Object.assign(new PagesOnlyGateway(new MemoryProvider()), {
      pages: gateway.pages,
      refund: gateway.refund.bind(gateway),
      report: gateway.report.bind(gateway),
    });
  };
  return { ...options, createGateway, endDebit: (pageId, outcome) => slowPayment?.end(pageId, outcome) };
};

/** A provider that turns away a refund with the amount of an earlier one, to which the gateway reacts with `answer`. */
const withGuard =
  (answer: MemoryGateway['refund']): Defect =>
  (correct, provider) => ({
    refund: (refund) => {
      const equal = provider.refunds.find(({ reference, amount }) => reference === refund.reference && amount === refund.amount);
      const isRepeat = equal?.request?.refundId === refund.refundId && equal.request.refusals === refund.refusals;
      return equal && !isRepeat ? answer(refund) : correct.refund(refund);
    },
  });

const defects: readonly (readonly [name: string, failure: RegExp, defect: Defect])[] = [
  [
    'opens pages without an idempotency key',
    /^opens one page.*repeated pages.open/,
    (correct) => ({ open: (checkout) => correct.open({ ...checkout, checkoutId: randomUUID() }) }),
  ],
  [
    'uses the order as the key of a page',
    /^opens a new page/,
    (correct) => ({ open: (checkout) => correct.open({ ...checkout, checkoutId: checkout.orderId }) }),
  ],
  [
    'reports a paid amount in cents',
    /^reports a paid page.*The amount/,
    (correct) => ({ read: async (pageId) => changeCapture(await correct.read(pageId), { amount: '2000' }) }),
  ],
  [
    'reports another currency',
    /^reports a paid page.*The currency/,
    (correct) => ({ read: async (pageId) => changeCapture(await correct.read(pageId), { currency: 'USD' }) }),
  ],
  [
    'reports a paid page without a reference',
    /^reports a paid page.*pages.read\(\) gave an invalid answer: capture.reference/,
    (correct) => ({ read: async (pageId) => changeCapture(await correct.read(pageId), { reference: null }) }),
  ],
  [
    'reports a paid amount as a number',
    /^reports a paid page.*pages.read\(\) gave an invalid answer: capture.amount/,
    (correct) => ({ read: async (pageId) => changeCapture(await correct.read(pageId), { amount: 20 }) }),
  ],
  [
    'resolves with nothing when the connection breaks',
    /^carries out a refund once when the connection breaks[^:]*: Error: PaymentGateway.refund\(\) gave an invalid answer/,
    (correct) => ({ refund: (refund) => correct.refund(refund).catch(() => undefined as never) }),
  ],
  [
    'invents a reference at each reading',
    /^reports a paid page.*The reference/,
    (correct) => ({ read: async (pageId) => changeCapture(await correct.read(pageId), { reference: randomUUID() }) }),
  ],
  [
    'hides a payment that came before the page was closed',
    /^reports a page that was paid before/,
    (correct) => ({ close: (pageId) => correct.close(pageId).then(() => ({ status: 'expired' })) }),
  ],
  [
    'takes a declined capture for money',
    /^lets the customer pay again/,
    (correct) => ({ read: (pageId) => correct.read(pageId).then(replaceState('expired', paid)) }),
  ],
  [
    'takes a pending debit for money',
    /^reports a slow payment.*before the money/,
    (correct) => ({ read: (pageId) => correct.read(pageId).then(replaceState('processing', paid)) }),
  ],
  [
    'keeps a failed debit processing',
    /^reports a slow payment.*after a failed payment/,
    (correct) => ({ read: (pageId) => correct.read(pageId).then(replaceState('expired', { status: 'processing' })) }),
  ],
  [
    'does not name a page that is processing',
    /^reports a slow payment.*The pageId/,
    (correct) => ({ open: (checkout) => correct.open(checkout).then(replaceState('processing', { status: 'processing' })) }),
  ],
  [
    'takes a guard against equal refunds for a refusal',
    /^carries out each refund once.*same amount/,
    withGuard(() => Promise.resolve({ status: 'failed', code: 'duplicate' })),
  ],
  [
    'only claims to close a page',
    /^takes no money on a page/,
    (correct) => ({
      close: (pageId) => correct.read(pageId).then((state) => (state.status === 'open' ? { status: 'expired' } : state)),
    }),
  ],
  [
    'takes an outage for a refused page',
    /^opens a page when the connection first breaks/,
    (correct) => ({ open: (checkout) => correct.open(checkout).catch(() => ({ status: 'refused', code: 'error' })) }),
  ],
  [
    'charges without an idempotency key',
    /^charges a card once/,
    (correct) => ({ charge: (charge, card) => correct.charge({ ...charge, attemptId: randomUUID() }, card) }),
  ],
  [
    'uses the order as the key of a charge',
    /^declines a card, and then/,
    (correct) => ({ charge: (charge, card) => correct.charge({ ...charge, attemptId: charge.orderId }, card) }),
  ],
  [
    'lets a late request charge an attempt that it has declined',
    /^never charges an attempt/,
    (_, provider) => ({
      resolve: async ({ attemptId }) => provider.attempts.get(attemptId) ?? { status: 'declined', code: 'unknown' },
    }),
  ],
  [
    'takes a lost answer for a declined card',
    /^finds the outcome of a charge when the connection breaks after/,
    (correct) => ({
      charge: (charge, card) => correct.charge(charge, card).catch(() => ({ status: 'declined', code: 'error' })),
    }),
  ],
  [
    'refunds without an idempotency key',
    /^carries out each refund once.*The refunds at the provider/,
    (correct) => ({ refund: (refund) => correct.refund({ ...refund, refundId: randomUUID() }) }),
  ],
  [
    'remembers its refunds only in its own memory',
    /^carries out each refund once.*The refunds at the provider/,
    (correct) => {
      const instance = randomUUID();
      return { refund: (refund) => correct.refund({ ...refund, refundId: `${instance}-${refund.refundId}` }) };
    },
  ],
  [
    'takes two refunds of one amount for the same refund',
    /^carries out each refund once.*The refunds at the provider/,
    (correct) => ({ refund: (refund) => correct.refund({ ...refund, refundId: `${refund.reference}-${refund.amount}` }) }),
  ],
  [
    'always refunds the whole charge',
    /^carries out each refund once.*The refunds at the provider/,
    (correct) => ({ refund: (refund) => correct.refund({ ...refund, amount: '20.00' }) }),
  ],
  [
    'takes a lost answer for a failed refund',
    /^carries out a refund once when the connection breaks after/,
    (correct) => ({ refund: (refund) => correct.refund(refund).catch(() => ({ status: 'failed', code: 'error' })) }),
  ],
  [
    'passes on the error of its HTTP client',
    /^carries out a refund once.*gatewayUnavailable\(\), not with TypeError/,
    (correct) => ({ refund: (refund) => correct.refund(refund).catch(() => Promise.reject(new TypeError('fetch failed'))) }),
  ],
  [
    'repeats a refused refund under the same key',
    /^carries out a refund that the provider refused/,
    (correct) => ({ refund: (refund) => correct.refund({ ...refund, refusals: 0 }) }),
  ],
  [
    'relies on a key that the provider forgets',
    /^does not repeat a refund after/,
    (correct, provider) => ({
      refund: (refund) => correct.refund(provider.hasForgottenKeys ? { ...refund, refundId: randomUUID() } : refund),
    }),
  ],
  [
    'reports our refunds as if they were made in the dashboard',
    /^reports our refunds/,
    (correct) => ({
      report: async (capture) => {
        const { refunds, disputes } = await correct.report(capture);
        return { refunds: refunds.map((refund) => ({ ...refund, request: null })), disputes };
      },
    }),
  ],
  [
    "takes a proxy's error for an expired page",
    /^does not take a proxy's error.*pages.read\(\) must reject/,
    (correct) => ({ read: (pageId) => correct.read(pageId).catch(() => ({ status: 'expired' })) }),
  ],
  [
    "takes a proxy's error for a charge without refunds",
    /^does not take a proxy's error.*report\(\) must reject/,
    (correct) => ({ report: (capture) => correct.report(capture).catch(() => ({ refunds: [], disputes: [] })) }),
  ],
  [
    'uses the order as the reference of a charge',
    /^tells two payments of one order apart/,
    () => ({ charge: ({ orderId }) => Promise.resolve({ status: 'captured', reference: orderId }) }),
  ],
  [
    'numbers the refunds of each charge from zero',
    /^tells two payments of one order apart.*same id/,
    (correct) => ({
      report: async (capture) => {
        const { refunds, disputes } = await correct.report(capture);
        return { refunds: refunds.map((refund, index) => ({ ...refund, id: String(index) })), disputes };
      },
    }),
  ],
  [
    'reports no disputes',
    /^reports a chargeback/,
    (correct) => ({ report: async (capture) => ({ ...(await correct.report(capture)), disputes: [] }) }),
  ],
];

const debitDefects: typeof defects = [
  [
    'does not name its debit',
    /a pageId/,
    (correct) => ({ open: (checkout) => correct.open(checkout).then(() => ({ status: 'processing' })) }),
  ],
  [
    'relies on a key that the provider forgets',
    /^starts one debit.*repeated pages.open/,
    (correct, provider) => ({
      open: (checkout) => correct.open(provider.hasForgottenKeys ? { ...checkout, checkoutId: randomUUID() } : checkout),
    }),
  ],
  [
    'takes a lost answer for a refusal',
    /^finds a debit/,
    (correct) => ({ open: (checkout) => correct.open(checkout).catch(() => ({ status: 'refused', code: 'error' })) }),
  ],
  [
    "takes a proxy's error for a failed debit",
    /^does not take a proxy's error/,
    (correct) => ({ read: (pageId) => correct.read(pageId).catch(() => ({ status: 'expired' })) }),
  ],
];

describe('gatewaySuite', () => {
  it('passes a correct gateway, in any currency', async () => {
    for (const currency of ['EUR', 'JPY', 'KWD'])
      expect(await runSuite({ ...optionsFor(() => ({})), currency })).to.deep.equal([]);
  });

  it('passes a gateway that says that it cannot close a page', async () => {
    const cannotClose: Defect = (correct) => ({
      close: (pageId) => correct.read(pageId).then((state) => (state.status === 'open' ? { status: 'processing' } : state)),
    });
    expect(await runSuite(optionsFor(cannotClose))).to.deep.equal([]);
  });

  it('passes a gateway that postpones a refund because of a guard against equal refunds', async () => {
    expect(await runSuite(optionsFor(withGuard(() => Promise.reject(gatewayUnavailable()))))).to.deep.equal([]);
  });

  it('passes a gateway that captures approved payments when it reads them, and fails one that never does', async () => {
    for (const canClose of [true, false]) {
      expect(await runSuite(optionsWithApproval({ canClose }))).to.deep.equal([]);
      expect((await runSuite(optionsWithApproval({ canClose, captures: false }))).join()).to.include('reports a paid page');
    }
  });

  it('passes a gateway that gives currencies in lower case', async () => {
    const lowerCase: Defect = (correct) => ({
      read: async (pageId) => changeCapture(await correct.read(pageId), { currency: 'eur' }),
    });
    expect(await runSuite(optionsFor(lowerCase))).to.deep.equal([]);
  });

  it('passes a gateway without a page', async () => {
    expect(await runSuite(optionsWithMandate(() => ({})))).to.deep.equal([]);
  });

  for (const [name, failure, defect] of debitDefects)
    it(`fails a gateway without a page that ${name}`, async () => {
      expect((await runSuite(optionsWithMandate(defect))).join('\n')).to.match(failure);
    });

  for (const [name, failure, defect] of defects)
    it(`fails a gateway that ${name}`, async () => {
      const failures = await runSuite(optionsFor(defect));
      expect(
        failures.some((each) => failure.test(each)),
        failures.join('\n'),
      ).to.equal(true);
    });

  for (const option of ['payOnPage', 'cards', 'refundInDashboard'] as const)
    it(`fails without ${option} if the gateway implements what it checks`, async () => {
      const { [option]: _omitted, ...options } = optionsFor(() => ({}));
      expect((await runSuite(options)).join('\n')).to.include(`give the suite ${option}`);
    });
});
