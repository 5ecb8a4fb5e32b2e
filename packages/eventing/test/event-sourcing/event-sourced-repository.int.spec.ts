import { type Accounts, credit, type Credited, openAccounts } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import { EventSourcedRepository } from '../../src/event-sourcing/index.js';

describe('EventSourcedRepository', () => {
  let service: Accounts;
  let replica: Accounts;
  before(async () => {
    service = await openAccounts();
    replica = await openAccounts(service.name);
  });
  after(() => Promise.all([service.database.close(), replica.database.close()]));

  it('stores events and view together, and resolves with the new state', async () => {
    expect(await service.accounts.change('a', () => [credit(5), credit(2)])).to.equal(7);
    expect(await service.accounts.change('a', (balance) => [credit(balance)])).to.equal(14);
    expect(await service.balances()).to.deep.include({ id: 'a', balance: 14 });
    expect((await service.log()).filter(({ stream }) => stream === 'account-a').map(({ version }) => version)).to.deep.equal([
      1, 2, 3,
    ]);
  });

  it('stores nothing when a decision returns no events or throws', async () => {
    expect(await service.accounts.change('b', () => [])).to.equal(0);
    const refused = await service.accounts
      .change('b', () => {
        throw new Error('no');
      })
      .catch((error: unknown) => error);
    expect(refused).to.have.property('message', 'no');
    expect((await service.log()).some(({ stream }) => stream === 'account-b')).to.equal(false);
  });

  it('decides again after a conflict with another replica, so that no change is lost', async () => {
    const changes = Array.from({ length: 10 }, (_, index) =>
      (index % 2 ? service : replica).accounts.change('c', (balance) => [credit(balance + 1)]),
    );
    await Promise.all(changes);
    expect(await service.balances()).to.deep.include({ id: 'c', balance: 2 ** 10 - 1 });
    const versions = (await service.log()).filter(({ stream }) => stream === 'account-c').map(({ version }) => version);
    expect(versions).to.deep.equal([1, 2, 3, 4, 5, 6, 7, 8, 9, 10]);
  });

  it('reads a stream from its newest summary, and all of it when it has none', async () => {
    const amounts = new EventSourcedRepository<readonly number[], Credited, never>(service.unitOfWork, {
      category: 'account',
      initial: [],
      evolve: (before, event) => [...before, event.data.amount],
      summary: 'remindAt',
    });
    const summary = (amount: number) => credit(amount, '2026-01-02T03:04:05.678Z');
    await amounts.change('g', () => [credit(1), credit(2)]);
    expect(await amounts.change('g', () => [summary(3), credit(4)])).to.deep.equal([1, 2, 3, 4]);
    expect(await amounts.change('g', () => [summary(5), credit(6)])).to.deep.equal([3, 4, 5, 6]);
    const [newest, whole] = await Promise.all([amounts.change('g', () => []), service.accounts.change('c', () => [])]);
    expect(newest).to.deep.equal([5, 6]);
    expect(whole).to.equal(2 ** 10 - 1);
    const versions = (await service.log()).filter(({ stream }) => stream === 'account-g').map(({ version }) => version);
    expect(versions).to.deep.equal([1, 2, 3, 4, 5, 6]);
  });

  it('rejects text that PostgreSQL cannot store with `unstorable_text`', async () => {
    for (const actor of ['nul\0', 'half \uD800']) {
      const error = await service.accounts.change('d', () => [{ ...credit(1), actor }]).catch((thrown: unknown) => thrown);
      expect(error, actor).to.include({ kind: 'invalid', code: 'unstorable_text' });
    }
  });

  it('fails only the change of a stream that cannot be read', async () => {
    await service.database.query({
      text: `insert into eventing.event_log (stream, version, id, type, schema_version, subject, time, data, metadata, internal)
             values ('account-odd', 1, gen_random_uuid(), 'account.unknown', 1, 'odd', now(), '{}', '{}', false)`,
    });
    const outcomes = await Promise.allSettled(
      ['odd', 'e', 'nul\0', 'f'].map((id) => service.accounts.change(id, () => [credit(3)])),
    );
    expect(outcomes.map(({ status }) => status)).to.deep.equal(['rejected', 'fulfilled', 'rejected', 'fulfilled']);
    // A newer replica may have written this type, so the request is not at fault.
    expect(outcomes[0]).to.have.property('reason').that.includes({ kind: 'unavailable', code: 'newer_version' });
  });
});
