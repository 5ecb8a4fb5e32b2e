import { until } from '@ordermill/testbed';
import { createEmptyDatabase } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import pg from 'pg';
import { createEventing } from '../../src/index.js';
import type { Service } from './service.js';

/** `blocker` runs in another transaction, and `activity` finds the start in `pg_stat_activity` once it is blocked. */
const blockades = {
  "waits for another process's migration": {
    blocker: 'select pg_advisory_xact_lock(1868000004)',
    activity: `query ~* 'advisory|^commit'`,
  },
  'migrates, and waits for a lock': { blocker: 'create schema eventing', activity: `wait_event_type = 'Lock'` },
};

export const stopsBlockedStarts = <Tx>(connect: (url: string) => Service<Tx> | Promise<Service<Tx>>): void => {
  for (const [situation, { blocker, activity }] of Object.entries(blockades))
    it(`stops, and frees its connection, while a start ${situation}`, async () => {
      const url = await createEmptyDatabase();
      const other = new pg.Client(url);
      await other.connect();
      const isActive = async (condition: string): Promise<boolean> => {
        await other.query('select pg_stat_clear_snapshot()');
        const text = `select from pg_stat_activity where datname = current_database() and pid <> pg_backend_pid() and ${condition}`;
        return (await other.query(text)).rowCount !== 0;
      };
      try {
        await other.query(`begin; ${blocker}`);
        const service = await connect(url);
        const eventing = createEventing({ service: 'post', database: service.database, broker: 'postgres' });
        const starting = eventing.start();
        await until(() => isActive(activity));
        expect(await eventing.status()).to.include({ ready: false });
        await eventing.stop();
        expect(await starting)
          .to.include({ ready: false })
          .and.to.have.nested.property('problems[0].code', 'start_interrupted');
        await service.close();
        await until(async () => !(await isActive('backend_xid is not null')));
        await other.query('rollback');
        expect((await other.query(`select from pg_namespace where nspname = 'eventing'`)).rowCount).to.equal(0);
      } finally {
        await other.end();
      }
    });
};
