import { until } from '@ordermill/testbed';
import { testServerUrl } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import pg from 'pg';
import { cancelBackend } from '../../src/postgres/backends.js';

describe('Cancelling the statement of an abandoned transaction', () => {
  let handler: pg.Client;
  let library: pg.Client;
  /** Resolves with whether a statement was cancelled. */
  let cancel: () => Promise<boolean>;

  beforeEach(async () => {
    handler = new pg.Client(testServerUrl());
    library = new pg.Client(testServerUrl());
    await Promise.all([handler.connect(), library.connect()]);
    await handler.query('begin');
    const { rows } = await handler.query<{ xid: string; pid: string }>(
      'select pg_current_xact_id()::text as xid, pg_backend_pid()::text as pid',
    );
    await handler.query('savepoint own');
    const { text, values = [] } = cancelBackend({ xid: rows[0]?.xid ?? '0', pid: rows[0]?.pid ?? '0', tag: null });
    cancel = async () => (await library.query(text, [...values])).rows.length > 0;
  });

  afterEach(() => Promise.all([handler.end(), library.end()]));

  const outcomeOf = (statement: string): Promise<string> => handler.query(statement).then(() => 'succeeded', String);

  for (const rollback of ['rollback', 'ROLLBACK TO SAVEPOINT own']) {
    it(`lets "${rollback}" finish, because a failed rollback costs the connection`, async () => {
      // The server needs a while to parse the spaces, so a cancel arrives while the statement is active.
      const outcome = outcomeOf(rollback + ' '.repeat(20_000_000));
      const rollingBack = { hasEnded: false };
      void outcome.then(() => (rollingBack.hasEnded = true));
      while (!rollingBack.hasEnded) await cancel();
      expect(await outcome).to.equal('succeeded');
    });
  }

  for (const statement of ['select pg_sleep(600) as rollback', 'rollback to own; select pg_sleep(600)']) {
    it(`cancels "${statement}"`, async () => {
      const outcome = outcomeOf(statement);
      await until(cancel);
      expect(await outcome).to.include('canceling statement due to user request');
    });
  }
});
