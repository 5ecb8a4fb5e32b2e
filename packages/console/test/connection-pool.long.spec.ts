import { createEmptyDatabase } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import sinon from 'sinon';
import { ServiceDatabase } from '../src/database/service-database.js';

describe("The console's connections to a database", () => {
  it('are replaced within a minute although they keep working, so that they follow a failover', async () => {
    const database = new ServiceDatabase('billing', await createEmptyDatabase(), 1);
    const clock = sinon.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'], shouldClearNativeTimers: true });
    const backends: (number | undefined)[] = [];
    try {
      // Like the check for lost events, this reads so often that the connection is never closed for being idle.
      for (let seconds = 0; seconds < 60; seconds += 10) {
        const [row] = await database.query<{ pid: number }>({ text: 'select pg_backend_pid() as pid' });
        backends.push(row?.pid);
        clock.tick(10_000);
      }
    } finally {
      clock.restore();
      await database.close();
    }
    expect(backends[1]).to.equal(backends[0]);
    expect(backends.at(-1)).to.not.equal(backends[0]);
  });
});
