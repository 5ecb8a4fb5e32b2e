import { expect } from 'chai';
import { copiesOf, openPoisonedAccounts, others, type PoisonedAccounts } from './poisoned-accounts.js';

describe('A message that crashes the process', () => {
  let accounts: PoisonedAccounts;
  beforeEach(async () => {
    accounts = await openPoisonedAccounts();
  });
  afterEach(() => accounts.close());

  it('is parked by the in-process bus after four crashes, and all others are handled once', async () => {
    const { service, runUntil, copies, allCopied, creditAll } = accounts;
    await creditAll();
    const parked = () =>
      service.database.query<{ body: Buffer; reason: string }>({ text: 'select body, reason from eventing.dead_letters' });
    const crashes = await runUntil(async () => (await parked()).length === 2 && (await allCopied()));
    // One crash in their common batch, and three of each alone.
    expect(crashes).to.equal(7);
    expect(await copies()).to.deep.equal(copiesOf('account.credited', others));
    for (const { body, reason } of await parked()) {
      expect(reason).to.equal('crashed');
      expect(body.toString()).to.include('"subject":"poison-');
    }
  });
});
