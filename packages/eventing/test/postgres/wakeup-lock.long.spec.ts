import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { startPostgres, temporaryDirectory, until } from '@ordermill/testbed';
import { expect } from 'chai';
import pg from 'pg';
import { connectorOf } from '../../src/clients/pg-connection.js';
import { Wakeups } from '../../src/postgres/wakeups.js';

describe('A wake-up while another commit holds the lock of NOTIFY', () => {
  it('leaves no backend waiting, because each would take a connection', async () => {
    const directory = await temporaryDirectory('ordermill-wakeups-');
    const server = await startPostgres(join(directory, 'database'));
    const pool = new pg.Pool({ connectionString: server.url }).on('error', () => undefined);
    const count = async (condition: string) => (await pool.query(`select from pg_stat_activity where ${condition}`)).rowCount;
    const options = { isChosen: false, service: 'one', onWakeup: () => undefined, onError: () => undefined };
    const wakeups = new Wakeups({ ...options, connect: connectorOf(server.url) });
    try {
      // A commit keeps the lock while it waits for a standby. The server applies the setting a moment after the reload.
      await pool.query('create table slow (id integer)');
      await pool.query(`alter system set synchronous_standby_names = 'nobody'`);
      await pool.query('select pg_reload_conf()');
      let isCommitting = false;
      await until(async () => {
        if (!isCommitting) {
          isCommitting = true;
          void Promise.allSettled([pool.query('insert into slow values (1); notify other')]).then(() => (isCommitting = false));
        }
        return (await count(`wait_event = 'SyncRep'`)) === 1;
      });

      await wakeups.start();
      await until(async () => {
        const isWaiting = (await count(`wait_event_type = 'Lock'`)) !== 0;
        if (!isWaiting) wakeups.send({ kind: 'log', name: 'one', due: 0 });
        return isWaiting;
      });
      await wakeups.drain();
      await until(async () => (await count(`wait_event_type = 'Lock'`)) === 0);
      expect(await count(`wait_event = 'SyncRep'`)).to.equal(1);
    } finally {
      await wakeups.drain();
      await server.crash();
      await pool.end();
      await rm(directory, { recursive: true, force: true });
    }
  });
});
