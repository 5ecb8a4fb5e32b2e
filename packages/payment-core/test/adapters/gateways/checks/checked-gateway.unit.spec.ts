import { DomainError } from '@ordermill/kernel';
import { expect } from 'chai';
import sinon from 'sinon';
import { CheckedGateway } from '../../../../src/adapters/gateways/checks/checked-gateway.js';
import { Card, gatewayUnavailable, type PaymentGateway } from '../../../../src/index.js';
import { MemoryProvider, PagesOnlyGateway } from '../../../support/memory-gateway.js';
import { cards } from '../../../support/test-cards.js';

const capture = { reference: 'charge-1', amount: '20.00', currency: 'EUR' };
const charge = { ...capture, attemptId: 'attempt-1', orderId: 'order-1', startedAt: '2026-01-01T00:00:00Z' };
const checkout = { ...charge, checkoutId: 'checkout-1', returnUrl: 'https://example.com', expiresAt: '2026-01-01T01:00:00Z' };
const refund = { id: 'refund-1', amount: '5.00', status: 'succeeded', request: null, code: '' };
const dispute = { id: 'dispute-1', amount: '20.00', status: 'open', reason: 'fraudulent' };

const calls = {
  'pages.open': (gateway: PaymentGateway) => gateway.pages?.open(checkout),
  'pages.read': (gateway: PaymentGateway) => gateway.pages?.read('page-1'),
  'pages.close': (gateway: PaymentGateway) => gateway.pages?.close('page-1'),
  charge: (gateway: PaymentGateway) => gateway.charge(charge, new Card(cards.accepted)),
  resolve: (gateway: PaymentGateway) => gateway.resolve(charge),
  refund: (gateway: PaymentGateway) => gateway.refund({ ...charge, refundId: 'refund-1', refusals: 0 }),
  report: (gateway: PaymentGateway) => gateway.report?.(capture),
};
type Method = keyof typeof calls;

/** Calls a method of a gateway that gives `answer` to everything. */
const ask = async (method: Method, answer: unknown): Promise<unknown> => {
  const give = async (): Promise<unknown> => answer;
  const gateway = { pages: { open: give, read: give, close: give }, charge: give, resolve: give, refund: give, report: give };
  return calls[method](new CheckedGateway(gateway as unknown as PaymentGateway));
};

const paid = (change: object) => ({ status: 'paid', capture: { ...capture, ...change } });
const withRefund = (change: object) => ({ refunds: [{ ...refund, ...change }], disputes: [] });
const withDispute = (change: object) => ({ refunds: [], disputes: [{ ...dispute, ...change }] });

const pages = ['pages.open', 'pages.read', 'pages.close'] as const;
const charges = ['charge', 'resolve'] as const;
const all = [...pages, ...charges, 'refund', 'report'] as const;

const invalid: readonly (readonly [name: string, methods: readonly Method[], answer: unknown, field: string])[] = [
  ['no answer', all, undefined, 'the answer'],
  ['an unknown status', [...pages, ...charges, 'refund'], { status: 'authorized' }, 'status'],
  ['a paid page without a capture', pages, { status: 'paid' }, 'capture'],
  ['a capture without a reference', pages, paid({ reference: null }), 'capture.reference'],
  ['a numeric reference', pages, paid({ reference: 7 }), 'capture.reference'],
  ['an empty reference', pages, paid({ reference: '' }), 'capture.reference'],
  ['a numeric amount', pages, paid({ amount: 20 }), 'capture.amount'],
  ['too many decimals', pages, paid({ currency: 'jpy' }), 'capture.amount'],
  ['an unknown currency', pages, paid({ currency: 'euro' }), 'capture.currency'],
  ['more returned than was disputed', ['report'], withDispute({ returned: '20.01' }), 'disputes.0.returned'],
  ['a numeric returned amount', ['report'], withDispute({ returned: 5 }), 'disputes.0.returned'],
  ['an answer that is not a boolean', ['report'], withDispute({ answered: 'yes' }), 'disputes.0.answered'],
  ['an empty pending reason', ['refund'], { status: 'pending', pendingReason: '' }, 'pendingReason'],
  ['a numeric page id', pages, { status: 'open', pageId: 7, url: '/pay' }, 'pageId'],
  ['a page without an address', pages, { status: 'open', pageId: 'page-1' }, 'url'],
  ['a new page with a broken address', ['pages.open'], { status: 'open', pageId: 'page-1', url: 'https://' }, 'url'],
  ['a refused page without a code', ['pages.open'], { status: 'refused' }, 'code'],
  ['the refusal of a page that exists', ['pages.read', 'pages.close'], { status: 'refused', code: 'no' }, 'status'],
  ['a page that was paid with nothing', pages, paid({ amount: '0' }), 'capture.amount'],
  ['a reference that cannot be stored', pages, paid({ reference: 'a\0' }), 'capture.reference'],
  ['the same refund twice', ['report'], { refunds: [refund, refund], disputes: [] }, 'the answer'],
  ["a dispute with a refund's id", ['report'], { refunds: [refund], disputes: [{ ...dispute, id: refund.id }] }, 'the answer'],
  ['a deadline after the year 9999', ['report'], withDispute({ dueBy: '9999-12-31T23:59:59-05:00' }), 'disputes.0.dueBy'],
  ['a charge without a reference', charges, { status: 'captured', reference: null }, 'reference'],
  ['a numeric decline code', charges, { status: 'declined', code: 51 }, 'code'],
  ['a failed refund without a code', ['refund'], { status: 'failed' }, 'code'],
  ['a report without disputes', ['report'], { refunds: [] }, 'disputes'],
  ['a numeric refund id', ['report'], withRefund({ id: 7 }), 'refunds.0.id'],
  ['a negative refund', ['report'], withRefund({ amount: '-5.00' }), 'refunds.0.amount'],
  ['an unknown refund status', ['report'], withRefund({ status: 'refunded' }), 'refunds.0.status'],
  ['a reported failure without a code', ['report'], withRefund({ status: 'failed', code: null }), 'refunds.0.code'],
  ['refusals as text', ['report'], withRefund({ request: { refundId: 'a', refusals: '0' } }), 'refunds.0.request.refusals'],
  ['a dispute with too many decimals', ['report'], withDispute({ amount: '20.000' }), 'disputes.0.amount'],
  ['an unknown dispute status', ['report'], withDispute({ status: 'closed' }), 'disputes.0.status'],
  ['a deadline without a time', ['report'], withDispute({ dueBy: '2026-01-01' }), 'disputes.0.dueBy'],
];

describe('CheckedGateway', () => {
  for (const [name, methods, answer, field] of invalid)
    it(`takes ${name} for an unknown outcome, and names the method and the field`, async () => {
      for (const method of methods) {
        const error = await ask(method, answer).catch((caught: unknown) => caught);
        expect(error).to.be.instanceOf(DomainError).and.include({ kind: 'unavailable', code: 'gateway_unavailable' });
        expect(String((error as Error).cause)).to.include(`PaymentGateway.${method}() gave an invalid answer: ${field} must`);
      }
    });

  it('accepts a currency in any letter case', async () => {
    for (const method of pages) expect(await ask(method, paid({ currency: 'eUr' }))).to.deep.equal(paid({}));
  });

  it('gives up on a call that does not end', async () => {
    const clock = sinon.useFakeTimers();
    try {
      for (const method of all) {
        const failed = ask(method, new Promise(() => undefined)).catch((caught: unknown) => caught);
        await clock.tickAsync(20_000);
        expect(String(((await failed) as Error).cause)).to.include(`PaymentGateway.${method}() did not answer within 20000 ms`);
      }
    } finally {
      clock.restore();
    }
  });

  it('lets at most ten calls wait for a provider that has hung, until it answers again', async () => {
    const refunds = sinon.stub().returns(new Promise(() => undefined));
    const gateway = new CheckedGateway({ refund: refunds } as unknown as PaymentGateway, { timeoutMs: 1 });
    const countCalls = async (): Promise<number> => {
      refunds.resetHistory();
      await Promise.allSettled(Array.from({ length: 30 }, () => calls.refund(gateway)));
      return refunds.callCount;
    };
    expect([await countCalls(), await countCalls()]).to.deep.equal([30, 10]);
    refunds.returns(Promise.resolve({ status: 'succeeded' }));
    expect([await countCalls(), await countCalls()]).to.deep.equal([10, 30]);
  });

  it('accepts unusual answers, in the form that events can store', async () => {
    const terms = { refundable: true, withdrawn: true };
    const answers: readonly (readonly [Method, given: object, stored?: object])[] = [
      ['pages.open', { status: 'open', pageId: 'page-1', url: '/pay/page-1' }],
      ['pages.read', { status: 'open', pageId: 'page-1', url: '' }],
      ['pages.read', paid({ amount: '20' }), paid({})],
      ['pages.open', { status: 'refused', code: '' }],
      ['refund', { status: 'failed', code: 'no\0 \uD83D 😀' }, { status: 'failed', code: 'no\uFFFD \uFFFD 😀' }],
      [
        'report',
        withRefund({ amount: '0', request: { refundId: 'edited', refusals: NaN } }),
        withRefund({ amount: '0.00', request: { refundId: 'edited', refusals: 0 } }),
      ],
      [
        'report',
        withDispute({ ...terms, dueBy: '2026-01-01T00:00:00+01:00' }),
        withDispute({ ...terms, dueBy: '2025-12-31T23:00:00.000Z' }),
      ],
    ];
    for (const [method, given, stored = given] of answers) expect(await ask(method, given)).to.deep.equal(stored);
  });

  it('needs no code for a reported refund that has not failed', async () => {
    expect(await ask('report', withRefund({ code: undefined }))).to.deep.equal(withRefund({}));
  });

  it('has pages and report only if the gateway has them', () => {
    const gateway = new CheckedGateway(Object.assign(new PagesOnlyGateway(new MemoryProvider()), { pages: undefined }));
    expect(gateway).to.not.have.any.keys('pages', 'report');
  });
});

describe('gatewayUnavailable', () => {
  it('takes anything that was caught, and keeps its message for the log', () => {
    const caught: readonly unknown[] = [new Error('timeout'), 'timeout', { message: 'timeout' }];
    for (const error of caught)
      expect(gatewayUnavailable(error).cause).to.be.instanceOf(Error).and.include({ message: 'timeout' });
    expect(gatewayUnavailable().cause).to.equal(undefined);
  });
});
