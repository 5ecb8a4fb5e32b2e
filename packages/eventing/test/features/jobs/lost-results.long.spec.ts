import { until } from '@ordermill/testbed';
import { expect } from 'chai';
import type pg from 'pg';
import type { DatabaseClient } from '../../../src/index.js';
import { countOf, gate, type Services, writeEffect } from '../../support/services.js';
import { publish, type Shop, withServices } from './support.js';

const job = { consumer: 'labels', eventId: 'a1', waitMs: 60_000 };
const lostConnection = () => new Error('Connection terminated unexpectedly');

/** Returns `label N` from its Nth transaction, and records what `transaction(work)` resolved with. */
const printLabels = (shop: Shop, resolved: unknown[] = []) => {
  let calls = 0;
  shop.consumer('labels', { transaction: false, trackJobs: true }).on('thing.made', async (event, { transaction }) => {
    const label = await transaction(async (tx) => {
      await writeEffect(event, tx);
      calls += 1;
      return `label ${calls}`;
    });
    resolved.push(label);
    return label;
  });
  return shop;
};

/** A client that loses the connection at the COMMIT of the first transaction with an effect. `meanwhile` runs before the library learns of it. */
const losingCommit = (
  { database }: Services,
  commits: boolean,
  meanwhile?: () => Promise<unknown>,
): DatabaseClient<pg.PoolClient> => {
  let hasLost = false;
  return {
    ...database,
    transaction: async (work) => {
      const state = { loses: false };
      const outcome = database.transaction(async (tx) => {
        const result = await work(tx);
        state.loses = !hasLost && result === 'label 1';
        hasLost ||= state.loses;
        if (state.loses && !commits) throw lostConnection();
        return result;
      });
      await Promise.allSettled([outcome]);
      if (!state.loses) return outcome;
      await meanwhile?.();
      throw lostConnection();
    },
  };
};

describe('The result of a job without a transaction', () => {
  for (const [commits, result] of [
    [true, 'label 1'],
    [false, 'label 2'],
  ] as const)
    it(
      `comes from the attempt that committed, if a COMMIT without an answer ${commits ? 'has' : 'has not'} succeeded`,
      withServices(async (services) => {
        const shop = printLabels(services.open({ database: losingCommit(services, commits) }));
        await shop.start();
        await publish(services, shop, ['a1']);
        expect(await shop.getJob(job)).to.include({ state: 'done' });
        await shop.idle();
        expect(await shop.getJob(job)).to.include({ result });
        expect(await services.effects()).to.deep.equal(['a1']);
      }),
    );

  it(
    'never comes from work that rolled back, if another instance has handled the job meanwhile',
    withServices(async (services) => {
      const resolved: unknown[] = [];
      const handleElsewhere = () =>
        services.pool.query(`insert into eventing.inbox (service, source, id)
                             values ('shop.labels', '/shop', 'a1'), ('shop.labels', '/shop', 'a1 thing.made rank 0')`);
      const shop = printLabels(services.open({ database: losingCommit(services, false, handleElsewhere) }), resolved);
      await shop.start();
      await publish(services, shop, ['a1']);
      await shop.idle();
      expect([resolved, await services.effects()]).to.deep.equal([[undefined], []]);
    }),
  );

  it(
    'is reported with the id of its event if a stop interrupts the statement that stores it',
    withServices(async (services) => {
      const storing = gate();
      const query: DatabaseClient['query'] = (statement) => {
        if (!statement.text.includes('eventing.record_jobs')) return services.database.query(statement);
        storing.open();
        return new Promise(() => undefined);
      };
      const shop = printLabels(services.open({ database: { ...services.database, query } }));
      await shop.start();
      await publish(services, shop, ['a1']);
      await storing.opened;
      await shop.stop({ timeoutMs: 50 });
      await until(() => services.errors.all.some((error) => error.includes('The result of thing.made a1 may be lost')));
    }),
  );

  it(
    'is reported by the next instance if the first one died after its commit',
    withServices(async (services) => {
      const shop = printLabels(services.open());
      await services.pool.query(`
        insert into eventing.inbox (service, source, id) values ('shop.labels', '/shop', 'a1');
        insert into eventing.job_results (consumer, source, event_id, state) values ('shop.labels', '/shop', 'a1', 'committed')`);
      await shop.start();
      await publish(services, shop, ['a1']);
      await until(async () => (await countOf(services, `job_results where state = 'done'`)) === 1);
      await shop.stop();
      expect(services.errors.all.join()).to.include('The result of thing.made a1 is stored as null');
    }),
  );
});
