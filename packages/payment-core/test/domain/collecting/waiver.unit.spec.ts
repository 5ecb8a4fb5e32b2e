import { InMemoryStreams } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import { recordPage, startCheckout } from '../../../src/domain/collecting/checkout.js';
import type { WaiverLimits } from '../../../src/domain/collecting/waiver.js';
import { decide } from '../../../src/domain/decide.js';
import type { PaymentEvent } from '../../../src/domain/events.js';
import { evolve } from '../../../src/domain/evolve.js';
import type { PaymentState, StoredPayment } from '../../../src/domain/payment.js';

const at = '2026-01-02T03:04:05.678Z';
const metadata = { time: at, actor: 'payment' };

type Step = (payment: StoredPayment) => readonly PaymentEvent[];

const declineCard = (code: string, waiverLimits?: WaiverLimits): readonly Step[] => [
  (payment) => decide({ type: 'attempt', attemptId: 'a1', card: { brand: 'visa', lastFour: '4242' }, actor: 'ada', at }, payment),
  (payment) => decide({ type: 'settle', attemptId: 'a1', outcome: { status: 'declined', code }, waiverLimits, at }, payment),
];

const refusePage = (code: string, waiverLimits?: WaiverLimits): readonly Step[] => [
  (payment) => startCheckout(payment, { checkoutId: 'c1', returnUrl: 'https://shop.example' }, metadata),
  (payment) => recordPage(payment, { checkoutId: 'c1' }, { status: 'refused', code }, metadata, { waiverLimits }),
];

const paymentAfter = async (steps: readonly Step[], amount: string, currency: string, { hasVoucher = true } = {}) => {
  const payments = new InMemoryStreams<PaymentState, PaymentEvent>(undefined, evolve);
  const terms = { paymentMode: 'manual', expiresAt: '2026-01-03T00:00:00.000Z', ...(hasVoucher && { discount: '5' }) } as const;
  await payments.change('o1', (none) =>
    decide({ type: 'request', charge: { userId: 'ada', amount, currency }, terms, at }, none),
  );
  for (const step of steps) await payments.change('o1', (payment) => step(payment ?? expect.fail('no payment')));
  return payments.read('o1');
};

for (const [way, refuse] of [
  ['a card', declineCard],
  ['a payment page', refusePage],
] as const)
  describe(`An amount that is too small for ${way}`, () => {
    for (const [rule, currency, limit, above, limits] of [
      ['one major unit', 'EUR', '1.00', '1.01', undefined],
      ['one major unit without decimals', 'CLP', '1', '2', undefined],
      ['one major unit with three decimals', 'KWD', '1.000', '1.001', undefined],
      ['a higher minimum of Stripe', 'HUF', '175.00', '175.01', undefined],
      ['a higher minimum of Stripe without decimals', 'JPY', '50', '51', undefined],
      ['a higher limit of the shop', 'EUR', '9.50', '10.00', { EUR: '9.5' }],
      ['a lower limit of the shop', 'CZK', '2.00', '2.01', { CZK: '2' }],
      ['the default of a currency that the shop does not name', 'CZK', '15.00', '15.01', { EUR: '50' }],
    ] as const)
      it(`is waived up to ${rule}`, async () => {
        const steps = refuse('amount_too_small', limits);
        expect(await paymentAfter(steps, limit, currency)).to.include({ status: 'confirmed', waived: limit });
        expect(await paymentAfter(steps, above, currency)).to.include({ status: 'pending' });
      });

    it('is not waived with a limit of zero', async () => {
      expect(await paymentAfter(refuse('amount_too_small', { EUR: '0' }), '0.01', 'EUR')).to.include({ status: 'pending' });
    });

    it('is not waived without a voucher', async () => {
      const payment = await paymentAfter(refuse('amount_too_small'), '0.30', 'EUR', { hasVoucher: false });
      expect(payment).to.include({ status: 'pending' });
    });

    it('is not waived if the provider gives another reason', async () => {
      expect(await paymentAfter(refuse('card_declined'), '0.30', 'EUR')).to.include({ status: 'pending' });
    });
  });
