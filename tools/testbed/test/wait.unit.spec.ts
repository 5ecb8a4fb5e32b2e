import { expect } from 'chai';
import { eventually, until } from '../src/index.js';

describe('A wait', () => {
  const timeoutMs = 30;

  it('resolves with the first value that is wanted', async () => {
    const states = ['placed', 'sent', 'delivered'];
    expect(
      await until(
        () => states.shift(),
        (state) => state === 'sent',
      ),
    ).to.equal('sent');
    expect(states).to.deep.equal(['delivered']);
  });

  it('says after its deadline what it waited for and what it saw last', async () => {
    const waiting = until(
      () => ({ status: 'placed' }),
      (order) => order.status === 'sent',
      { timeoutMs },
    );
    expect(await waiting.catch(String)).to.contain("order.status === 'sent'\nLast seen: { status: 'placed' }");
  });

  it('ends although the check never returns', async () => {
    const waiting = until(() => new Promise<boolean>(() => {}), { goal: 'the server answers', timeoutMs });
    expect(await waiting.catch(String)).to.contain('waiting until the server answers\nLast seen: nothing');
  });

  it('fails at the first error of a condition', async () => {
    expect(await until(() => Promise.reject(new Error('no such table'))).catch(String)).to.equal('Error: no such table');
  });

  it('repeats an assertion until it holds, and otherwise reports its last error', async () => {
    const counts = [1, 2, 3];
    await eventually(() => expect(counts.shift()).to.equal(2));
    const waiting = eventually(() => expect(counts[0]).to.equal(4), { timeoutMs });
    expect(await waiting.catch(String)).to.contain('expected 3 to equal 4');
  });
});
