import { until } from '@ordermill/testbed';
import { createEmptyDatabase, TcpProxy } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import pg from 'pg';
import sinon from 'sinon';
import { createEventing, type DatabaseClient } from '../../src/index.js';
import { onDrizzle, onKnex, onPg, onTypeOrm } from '../support/client-services.js';
import { gate } from '../support/services.js';
import type { Connect } from './attempts.js';

// Kysely, Prisma and postgres.js cannot close one connection.
const clients = { onPg, onTypeOrm, onKnex, onDrizzle } as unknown as Record<string, Connect>;

/** A start reads the first table for its schema, the second for its consumers, and the third only for the status that it returns. */
const tables = ['schema_versions', 'pauses', 'held_subjects'];

/** Otherwise the usual deadline of a statement would close its connection too, only later. */
const withoutDeadlines = (database: DatabaseClient): DatabaseClient => ({
  ...database,
  query: ({ timeoutMs: _timeoutMs, ...statement }) => database.query(statement),
});

const stopWhileLocked = async (
  connect: Connect,
  table: string,
  { consumers = [] as string[], timeoutMs = 0 } = {},
): Promise<void> => {
  const url = await createEmptyDatabase();
  const service = await connect(url);
  const database = withoutDeadlines(service.database);
  const eventing = createEventing({ service: 'post', database, broker: 'postgres', onError: () => undefined });
  eventing.on('parcel.packed', () => undefined);
  for (const name of consumers) eventing.consumer(name).on('parcel.packed', () => undefined);
  await eventing.prepare();
  const maintenance = new pg.Client(url);
  await maintenance.connect();
  try {
    await maintenance.query(`begin; lock table eventing.${table}`);
    const starting = eventing.start();
    const waiting = `select from pg_locks where not granted and relation = 'eventing.${table}'::regclass
                     and database = (select oid from pg_database where datname = current_database())`;
    await until(async () => (await maintenance.query(waiting)).rowCount !== 0);
    let isClosed = false;
    void Promise.all([eventing.stop({ timeoutMs }), starting])
      .then(() => service.close())
      .then(() => (isClosed = true));
    await until(() => isClosed, { goal: `the pool closes while ${table} is locked` });
  } finally {
    await maintenance.end();
  }
};

for (const [name, connect] of Object.entries(clients))
  describe(`A start that stop() gives up on, ${name}`, () => {
    afterEach(() => sinon.restore());

    it('lets the pool close, although it waits for a locked table', async () => {
      await Promise.all(tables.map((table) => stopWhileLocked(connect, table)));
    });

    it('does not make stop() wait for its timeout, although it has taken every connection of the pool', async () => {
      await stopWhileLocked(connect, 'pauses', { consumers: ['mail', 'print'], timeoutMs: 3_600_000 });
    });

    it('lets the pool close, although the BEGIN of its migration has no answer', async () => {
      const url = new URL(await createEmptyDatabase());
      const begin = gate();
      const proxy = await TcpProxy.listen(Number(url.port), () => ({
        fromClient: (bytes) => {
          if (!/^Q.{4}(begin|start transaction)/is.test(bytes.toString('latin1'))) return [bytes];
          begin.open();
          return [];
        },
      }));
      try {
        const service = await connect(Object.assign(url, { port: proxy.port }).href);
        const close = sinon.spy(pg.Client.prototype, 'end');
        const eventing = createEventing({ service: 'post', database: service.database, broker: 'postgres' });
        const starting = eventing.start();
        await begin.opened;
        // The usual deadline has begun on the real clock, so only a deadline that the stop sets can pass here.
        const clock = sinon.useFakeTimers({ toFake: ['setTimeout'] });
        await eventing.stop();
        clock.tick(1_000);
        clock.restore();
        expect(close.called).to.equal(true);
        expect(await starting).to.have.nested.property('problems[0].code', 'start_interrupted');
        await service.close();
      } finally {
        await proxy.close();
      }
    });
  });
