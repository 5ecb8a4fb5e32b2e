import { expect } from 'chai';
import { DataSource } from 'typeorm';
import { SharedTransactions } from '../../src/clients/typeorm-shared.js';

describe('The middleware of fromTypeOrm', () => {
  it('reads the signal only on request, because a handler whose signal was read is aborted when its claim lapses', async () => {
    const shared = SharedTransactions.enable(new DataSource({ type: 'postgres' }));
    const { signal } = new AbortController();
    let reads = 0;
    const call = {
      onTransaction: () => undefined,
      get signal() {
        reads += 1;
        return signal;
      },
    };
    const seen: unknown[] = [];
    await shared.middleware(call as never, () => Promise.resolve(void seen.push(reads, shared.signal === signal, reads)));
    expect(seen).to.deep.equal([0, true, 1]);
  });
});
