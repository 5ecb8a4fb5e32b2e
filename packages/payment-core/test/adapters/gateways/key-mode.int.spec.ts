import { expect } from 'chai';
import { paymentModule } from '../../../src/payment.module.js';
import { createPaymentService, newDatabaseName, startPaymentService } from '../../support/payment-service.js';

describe("The mode of Stripe's key", () => {
  let databaseName: string;
  beforeEach(() => void (databaseName = newDatabaseName()));

  /** It does not start the background work, so nothing calls Stripe. */
  const startWith = (mode: string, more = {}): Promise<string> =>
    createPaymentService(
      { PAYMENT_GATEWAY: 'stripe', STRIPE_SECRET_KEY: `sk_${mode}_1`, ...more },
      paymentModule,
      databaseName,
    ).then(({ service }) => service.close().then(() => 'started'), String);
  const addSimulatedPayment = async (statement = 'select'): Promise<void> => {
    const service = await startPaymentService({}, paymentModule, databaseName);
    await service.settled(await service.place());
    await service.database.query({ text: statement });
    await service.close();
  };

  it('can change until payments exist, and then only with the override for the new mode', async () => {
    for (const mode of ['test', 'live']) expect(await startWith(mode)).to.equal('started');
    await addSimulatedPayment(`update gateway_mode set mode = 'live'`);
    expect(await startWith('live')).to.equal('started');
    for (const more of [{}, { ALLOW_STRIPE_MODE: 'live' }])
      expect(await startWith('test', more)).to.match(/has live payments.*copy.*ALLOW_STRIPE_MODE=test/);
    expect(await startWith('test', { ALLOW_STRIPE_MODE: 'test' })).to.equal('started');
    expect(await startWith('test')).to.equal('started');
    expect(await startWith('live')).to.match(/has test payments.*ALLOW_STRIPE_MODE=live/);
  });

  it('refuses the simulated gateway for a live shop, unless that is a copy', async () => {
    await addSimulatedPayment(`update gateway_mode set mode = 'live'`);
    const simulated = { PAYMENT_GATEWAY: 'simulated' };
    expect(await startWith('test', simulated)).to.contain('has live payments');
    expect(await startWith('test', { ...simulated, ALLOW_STRIPE_MODE: 'test' })).to.equal('started');
  });

  it('is test for a shop whose first payments were simulated, even if it has tried a live key before', async () => {
    expect(await startWith('live')).to.equal('started');
    await addSimulatedPayment();
    expect(await startWith('live')).to.contain('has test payments');
    expect(await startWith('test')).to.equal('started');
  });

  it('is taken as it is from a shop that has payments but no record', async () => {
    await addSimulatedPayment('delete from gateway_mode');
    await addSimulatedPayment();
    expect(await startWith('live')).to.equal('started');
  });
});
