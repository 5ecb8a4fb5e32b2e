import { randomUUID } from 'node:crypto';
import { TcpProxy, testServerUrl } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import sinon from 'sinon';
import { EntitySchema } from 'typeorm';
import { longestQuery } from '../../src/event-sourcing/database-errors.js';
import { Database } from '../../src/event-sourcing/index.js';

const notes = new EntitySchema<{ id: number }>({ name: 'notes', columns: { id: { type: 'int', primary: true } } });

describe('Database, when a statement takes longer than the deadline', () => {
  let proxy: TcpProxy;
  let database: Database;
  let clock: sinon.SinonFakeTimers;
  /** The deadline passes while the next statement with this text is on its way to the server. */
  let lateText: string | undefined;

  before(async () => {
    const url = new URL(testServerUrl());
    proxy = await TcpProxy.listen(Number(url.port), () => ({
      fromClient: (bytes) => {
        if (lateText !== undefined && bytes.includes(lateText)) {
          lateText = undefined;
          clock.tick(longestQuery);
        }
        return [bytes];
      },
    }));
    url.port = String(proxy.port);
    const name = `test_${randomUUID().replaceAll('-', '')}`;
    database = await Database.open({ url: url.href, name, entities: [notes], migrations: [], poolSize: 2 });
    await database.migrate();
    await database.query({ text: 'create table notes as select 1 as id' });
    clock = sinon.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'], shouldClearNativeTimers: true });
  });

  after(async () => {
    clock.restore();
    await database.close();
    await proxy.close();
  });

  for (const { method, text, read, answer } of [
    { method: 'query', text: 'notes', read: () => database.query({ text: 'table notes' }), answer: [{ id: 1 }] },
    { method: 'findRow', text: 'notes', read: () => database.findRow(notes, { id: 1 }), answer: { id: 1 } },
    { method: 'hasPendingMigrations', text: '"migrations"', read: () => database.hasPendingMigrations(), answer: false },
  ])
    it(`reports an outage from ${method}, and replaces the connection`, async () => {
      const onRelease = sinon.fake();
      database.pool.on('release', onRelease);
      lateText = text;
      expect(await read().catch((error: unknown) => error)).to.include({ code: 'store_unavailable' });
      expect(onRelease.lastCall.firstArg, 'released as broken').to.equal(true);
      expect(await read()).to.deep.equal(answer);
    });

  it('lets a migration and a query of the user finish', async () => {
    await database.revert();
    lateText = 'create table eventing.personal_data';
    await database.migrate();
    expect(lateText).to.equal(undefined);
    lateText = 'notes';
    expect(await database.dataSource.query('table notes')).to.deep.equal([{ id: 1 }]);
  });
});
