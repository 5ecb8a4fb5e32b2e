import { type Accounts, credit, openAccounts } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import { type StoredResponse, IdempotentResponses } from '../../src/event-sourcing/index.js';

const request = (id: string, fingerprint = 'f') => ({ id, fingerprint });
const answerOf = (balance: number): StoredResponse => ({ status: 201, headers: { ETag: '"1"' }, body: `{"balance":${balance}}` });

describe('IdempotentResponses', () => {
  let replicas: readonly Accounts[];
  before(async () => {
    const service = await openAccounts();
    replicas = [service, await openAccounts(service.name)];
  });
  after(() => Promise.all(replicas.map(({ database }) => database.close())));

  const creditOnce = (id: string, account: string, replica = 0, fingerprint = 'f') => {
    const { unitOfWork, accounts } = replicas[replica] as Accounts;
    return new IdempotentResponses(unitOfWork).once(request(id, fingerprint), async () =>
      answerOf(await accounts.change(account, () => [credit(1)])),
    );
  };
  const balanceOf = async (account: string): Promise<unknown> => {
    const balances = await (replicas[0] as Accounts).balances();
    return balances.find(({ id }) => id === account)?.balance;
  };

  it('runs the work once and repeats its response on every replica', async () => {
    expect(await creditOnce('1', 'a')).to.deep.equal({ type: 'new', response: answerOf(1) });
    const again = await creditOnce('1', 'a', 1);
    expect(again).to.include({ type: 'replayed' }).and.to.have.property('response').that.deep.includes(answerOf(1));
    expect(await balanceOf('a')).to.equal(1);
  });

  it('runs the work once for concurrent requests on several replicas', async () => {
    const outcomes = await Promise.all(Array.from({ length: 20 }, (_, index) => creditOnce('2', `b${index}`, index % 2)));
    const bodies = new Set(outcomes.map((outcome) => 'response' in outcome && outcome.response.body));
    expect([...bodies]).to.deep.equal(['{"balance":1}']);
    expect(outcomes.filter(({ type }) => type === 'new')).to.have.length(1);
    const changed = (await (replicas[0] as Accounts).balances()).filter(({ id }) => id.startsWith('b'));
    expect(changed).to.have.length(1);
  });

  it('rejects another request with the same id, without any effect', async () => {
    await creditOnce('3', 'c');
    expect(await creditOnce('3', 'c', 0, 'another')).to.deep.equal({ type: 'reused' });
    expect(await balanceOf('c')).to.equal(1);
  });

  it('does not remember a stream that the work has only read', async () => {
    const [one, two] = replicas as [Accounts, Accounts];
    await one.accounts.change('read', () => [credit(1)]);
    await new IdempotentResponses(two.unitOfWork).once(request('read'), async () =>
      answerOf(await two.accounts.change('read', () => [])),
    );
    await one.database.query({ text: `update eventing.event_log set data = '{"amount":7}' where stream = 'account-read'` });
    expect(await two.accounts.change('read', () => [credit(1)])).to.equal(8);
  });

  it('stores neither response nor changes when the work fails', async () => {
    const { unitOfWork, accounts } = replicas[0] as Accounts;
    const failure = await new IdempotentResponses(unitOfWork)
      .once(request('4'), async () => {
        await accounts.change('d', () => [credit(1)]);
        throw new Error('broken');
      })
      .catch((error: unknown) => error);
    expect(failure).to.have.property('message', 'broken');
    expect(await balanceOf('d')).to.equal(undefined);
    expect(await creditOnce('4', 'd')).to.include({ type: 'new' });
  });

  it('repeats the work after a conflict on the same stream', async () => {
    await Promise.all(Array.from({ length: 8 }, (_, index) => creditOnce(`5-${index}`, 'e', index % 2)));
    expect(await balanceOf('e')).to.equal(8);
  });

  it('keeps a change that was made with `inOwnTransaction` when the work fails', async () => {
    const { unitOfWork, accounts } = replicas[0] as Accounts;
    await new IdempotentResponses(unitOfWork)
      .once(request('6'), async () => {
        await unitOfWork.inOwnTransaction(() => accounts.change('f', () => [credit(2)]));
        expect(await balanceOf('f'), 'committed at once').to.equal(2);
        await accounts.change('f', () => [credit(5)]);
        throw new Error('broken');
      })
      .catch(() => undefined);
    expect(await balanceOf('f')).to.equal(2);
  });
});
