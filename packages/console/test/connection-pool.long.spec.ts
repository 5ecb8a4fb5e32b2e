import { createEmptyDatabase } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import sinon from 'sinon';
import { ConnectionPool } from '../src/database/connection-pool.js';

describe("The console's connections to a database", () => {
  it('are replaced within a minute although they keep working, so that they follow a failover', async () => {
    const pool = new ConnectionPool(await createEmptyDatabase(), 1);
    const clock = sinon.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'], shouldClearNativeTimers: true });
    const backends: (number | undefined)[] = [];
    try {
      // Like the check for lost events, this reads so often that the connection is never closed for being idle.
      for (let seconds = 0; seconds < 60; seconds += 10) {
        const client = await pool.connect();
        const { rows } = await client.query<{ pid: number }>('select pg_backend_pid() as pid');
        client.release();
        backends.push(rows[0]?.pid);
        clock.tick(10_000);
      }
    } finally {
      clock.restore();
      await pool.close();
    }
    expect(backends[1]).to.equal(backends[0]);
    expect(backends.at(-1)).to.not.equal(backends[0]);
  });
});
