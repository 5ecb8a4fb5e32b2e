import { randomUUID } from 'node:crypto';
import { expect } from 'chai';
import { Card, type GatewayCharge, type PaymentGateway } from '../../src/index.js';

/** For the gateway suite. Both of our gateways know Stripe's test cards. */
export const cards = {
  accepted: { number: '4242424242424242', cvt: '123', expiry: '12/99' },
  declined: { number: '4000000000000002', cvt: '123', expiry: '12/99' },
};

const newCharge = (): GatewayCharge => ({
  attemptId: randomUUID(),
  orderId: randomUUID(),
  amount: '20.00',
  currency: 'EUR',
  startedAt: new Date().toISOString(),
});

/** Tests what the gateway suite leaves to each provider: the answers to particular cards. */
export const itKnowsTheTestCards = (createGateway: () => PaymentGateway): void => {
  for (const [change, code] of [
    [{ number: '4000000000000002' }, 'card_declined'],
    [{ number: '4000000000009995' }, 'insufficient_funds'],
    [{ number: '4000000000000069' }, 'expired_card'],
    [{ number: '4000000000000127' }, 'incorrect_cvc'],
    [{ number: '4000000000000119' }, 'processing_error'],
    [{ number: '4242424242424241' }, 'incorrect_number'],
    [{ expiry: '1/20' }, 'expired_card'],
  ] as const)
    it(`declines ${Object.values(change).join()} with ${code}`, async () => {
      const gateway = createGateway();
      const charge = newCharge();
      const card = new Card({ ...cards.accepted, ...change });
      expect(await gateway.charge(charge, card)).to.deep.equal({ status: 'declined', code });
      expect(await gateway.charge(charge, card)).to.deep.equal({ status: 'declined', code });
      expect(await gateway.resolve(charge)).to.include({ status: 'declined' });
    });

  it('declines an attempt that never arrived with not_processed', async () => {
    expect(await createGateway().resolve(newCharge())).to.deep.equal({ status: 'declined', code: 'not_processed' });
  });

  it('refuses the first refund to the card 4000000000005126, and carries out the next', async () => {
    const gateway = createGateway();
    const charge = newCharge();
    const outcome = await gateway.charge(charge, new Card({ ...cards.accepted, number: '4000000000005126' }));
    const reference = outcome.status === 'captured' ? outcome.reference : expect.fail(outcome.code);
    const refund = { orderId: charge.orderId, refundId: randomUUID(), refusals: 0, reference, amount: '5.00', currency: 'EUR' };
    expect(await gateway.refund(refund)).to.include({ status: 'failed' });
    expect(await gateway.refund({ ...refund, refusals: 1 })).to.deep.equal({ status: 'succeeded' });
  });
};
