import { once } from 'node:events';
import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { Arrivals, TcpProxy, testServerUrl } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import pg from 'pg';
import { type DatabaseClient, TransactionRequiredError } from '../../src/core/database-client.js';
import { createEventing } from '../../src/index.js';
import { appendToOutbox } from '../../src/outbox/outbox.js';
import { migrateDatabase } from '../../src/postgres/migrate.js';
import { explainMissingSchema } from '../../src/postgres/schema-errors.js';
import { setTimer } from '../../src/queue/timer-changes.js';
import { endBackends } from '../support/test-log.js';
import { stopsBlockedStarts } from './blocked-starts.js';
import { lendsTransactions } from './loans.js';
import type { Service } from './service.js';

const insertNote = (id: number, text: string | null = 'written by eventing') => ({
  text: `with written as (insert into note (id, text) values ($1::integer, $2::text) returning id) select id from written`,
  values: [id, text],
});

export const behavesAsDatabaseClient = <Tx>(
  name: string,
  connect: (url: string) => Service<Tx> | Promise<Service<Tx>>,
  { withConsumers = false } = {},
) => {
  describe(name, () => {
    let service: Service<Tx>;
    let database: DatabaseClient<Tx>;
    let server: pg.Client;
    let connectedTo: string;

    before(async () => {
      const url = new URL(testServerUrl());
      const admin = new pg.Client(url.href);
      await admin.connect();
      url.pathname = `test_${randomUUID().replaceAll('-', '')}`;
      await admin.query(`create database ${url.pathname.slice(1)}`);
      await admin.end();
      server = new pg.Client(url.href);
      await server.connect();
      await server.query('create table note (id integer primary key, text text)');
      connectedTo = url.href;
      service = await connect(url.href);
      database = service.database;
    });

    beforeEach(() => server.query('truncate note'));

    after(async () => {
      await service.close();
      await server.end();
    });

    const notes = async () => (await server.query<{ id: number }>('select id from note order by id')).rows.map(({ id }) => id);

    const rejection = async (work: Promise<unknown>) =>
      work.then(
        () => expect.fail('resolved'),
        (error: unknown) => error,
      );

    it('passes parameters and returns values', async () => {
      const text = `O'Neill "?" \\? $1 Zoë 🧾`;
      const rows = await database.query({
        text: `select $1::text as text, $2::integer as int, $3::float8 as float, $4::text is null as missing, $4::text as nothing,
               $1::text = $1::text as again, $5::jsonb ->> 'a' as json, $6::timestamptz = 'epoch' as time, '?' as mark,
               $7::bigint::text as big, $8::text::boolean as bool, $9::text::text[] = array['a', 'b'] as list, $10::uuid::text as uuid`,
        values: [
          text,
          42,
          1.5,
          null,
          '{"a":"b"}',
          '1970-01-01T00:00:00Z',
          '9007199254740993',
          'true',
          '{a,b}',
          randomUUID().replace(/./g, (c) => (c === '-' ? c : '7')),
        ],
      });
      expect(rows.map((row) => ({ ...row }))).to.deep.equal([
        {
          text,
          int: 42,
          float: 1.5,
          missing: true,
          nothing: null,
          again: true,
          json: 'b',
          time: true,
          mark: '?',
          big: '9007199254740993',
          bool: true,
          list: true,
          uuid: '77777777-7777-7777-7777-777777777777',
        },
      ]);
    });

    it('publishes nothing in a transaction that is being rolled back', async () => {
      await migrateDatabase(database);
      const publishAfter = async (tx: Tx, turns: number): Promise<void> => {
        for (let turn = 0; turn < turns; turn += 1) await new Promise(setImmediate);
        const time = new Date().toISOString();
        const event = {
          id: `${turns}`,
          type: 'a.b',
          subject: 'a',
          time,
          data: {},
          metadata: { source: '/a', correlationid: 'a' },
        };
        await appendToOutbox(database, tx, 'billing', turns % 2 === 0 ? [event] : [event, { ...event, id: `${turns} b` }]);
        await setTimer(database, tx, { service: 'billing' }, { ...event, key: event.id, id: randomUUID(), due: new Date() });
      };
      for (let turns = 0; turns < 40; turns += 1) {
        const late: Promise<unknown>[] = [];
        const failing = service.begin(async (tx) => {
          late.push(publishAfter(tx, turns).catch(() => undefined));
          return Promise.reject(new Error('no'));
        });
        await Promise.allSettled([failing]);
        await Promise.all(late);
      }
      const left = await server.query('select id from eventing.event_log union all select key from eventing.timers');
      expect(left.rows).to.deep.equal([]);
      await service.begin((tx) => publishAfter(tx, 0));
      await service.begin((tx) => publishAfter(tx, 1));
      expect((await server.query('select from eventing.event_log')).rowCount).to.equal(3);
      await server.query('drop schema eventing cascade');
    });

    it('explains a missing table, schema or column of the library', async () => {
      const explain = (text: string) => database.query({ text }).catch(explainMissingSchema).catch(String);
      expect(await explain('select from eventing.event_log')).to.include('has lost the table eventing.event_log.');
      expect(await explain('select eventing.repair_positions()')).to.include('older than this version needs');
      expect(await explain('select leader')).to.match(/is damaged: .*column "leader" does not exist/);
    });

    it('commits a statement outside a transaction', async () => {
      expect(await database.query(insertNote(1, null))).to.have.lengthOf(1);
      expect(await notes()).to.deep.equal([1]);
    });

    it('commits writes of the service and of eventing together', async () => {
      const result = await database.transaction(async (tx) => {
        await service.insert(tx, 1);
        const rows = await database.queryIn<{ id: number }>(tx, insertNote(2));
        expect(await notes()).to.deep.equal([]);
        return rows.map(({ id }) => id);
      });
      expect(result).to.deep.equal([2]);
      expect(await notes()).to.deep.equal([1, 2]);
    });

    it('rolls back and rejects with the error of the work', async () => {
      const reason = new Error('no');
      const work = database.transaction(async (tx) => {
        await service.insert(tx, 1);
        await database.queryIn(tx, insertNote(2));
        throw reason;
      });
      expect(await rejection(work)).to.equal(reason);
      expect(await notes()).to.deep.equal([]);
    });

    it('rejects when the work resolves after a failed statement', async () => {
      const work = database.transaction(async (tx) => {
        await service.insert(tx, 1);
        await database.queryIn(tx, insertNote(1)).catch(() => undefined);
      });
      expect(await rejection(work)).to.be.instanceOf(Error);
      expect(await notes()).to.deep.equal([]);
    });

    it("takes part in the service's own transactions", async () => {
      await service.begin(async (tx) => {
        await database.queryIn(tx, insertNote(1));
        expect(await notes()).to.deep.equal([]);
      });
      await service
        .begin(async (tx) => {
          await database.queryIn(tx, insertNote(2));
          throw new Error('no');
        })
        .catch(() => undefined);
      expect(await notes()).to.deep.equal([1]);
    });

    it('takes part in nested transactions', async () => {
      const { nest } = service;
      await service.begin(async (tx) => {
        await nest(tx, async (inner) => void (await database.queryIn(inner, insertNote(1))));
        const rejected = nest(tx, async (inner) => {
          await database.queryIn(inner, insertNote(2));
          throw new Error('no');
        });
        await rejection(rejected);
        await database.queryIn(tx, insertNote(3));
      });
      expect(await notes()).to.deep.equal([1, 3]);
    });

    it('keeps working after failed statements', async () => {
      for (let attempt = 0; attempt < 5; attempt += 1) {
        expect(await rejection(database.query({ text: 'select 1 / $1::integer as x', values: [0] }))).to.be.instanceOf(Error);
        const work = database.transaction((tx) => database.queryIn(tx, { text: 'select 1 / 0 as x' }));
        expect(await rejection(work))
          .to.be.instanceOf(Error)
          .and.not.instanceOf(TransactionRequiredError);
      }
      await database.transaction((tx) => database.queryIn(tx, insertNote(1)));
      expect(await notes()).to.deep.equal([1]);
    });

    it('survives the loss of its connection in a transaction', async () => {
      const work = database.transaction(async (tx) => {
        await database.queryIn(tx, insertNote(1));
        const [backend] = await database.queryIn<{ pid: number }>(tx, { text: 'select pg_backend_pid() as pid' });
        await endBackends(server, 'pid', backend?.pid);
        await database.queryIn(tx, insertNote(2));
      });
      expect(await rejection(work)).to.be.instanceOf(Error);
      await database.transaction((tx) => database.queryIn(tx, insertNote(3)));
      expect(await notes()).to.deep.equal([3]);
    });

    it('replaces connections that are lost at BEGIN', async () => {
      let cuts = 0;
      const url = new URL(connectedTo);
      const proxy: TcpProxy = await TcpProxy.listen(Number(url.port), () => ({
        fromClient: (bytes) => {
          if (cuts === 0 || !/begin|start transaction/i.test(bytes.toString())) return [bytes];
          cuts -= 1;
          proxy.cut();
          return [];
        },
      }));
      const behindProxy = await connect(Object.assign(url, { port: proxy.port }).href);
      const write = (id: number) =>
        behindProxy.database.transaction((tx) => behindProxy.database.queryIn(tx, insertNote(id)), {
          startsWithQueryIn: id % 2 === 0,
        });
      // More than the pool has connections.
      cuts = 4;
      const isCutting = (): boolean => cuts > 0;
      while (isCutting()) await rejection(write(cuts));
      await write(10);
      await behindProxy.close();
      await proxy.close();
      expect(await notes()).to.deep.equal([10]);
    });

    it('isolates concurrent transactions', async () => {
      const ids = Array.from({ length: 20 }, (_, id) => id);
      await Promise.allSettled(
        ids.map((id) =>
          database.transaction(async (tx) => {
            await database.queryIn(tx, insertNote(id));
            if (id % 2 === 1) throw new Error('odd');
          }),
        ),
      );
      expect(await notes()).to.deep.equal(ids.filter((id) => id % 2 === 0));
    });

    const expectRefusal = async (tx: unknown) => {
      expect(await rejection(database.queryIn(tx as Tx, insertNote(13)))).to.be.instanceOf(TransactionRequiredError);
      expect(await notes()).to.deep.equal([]);
    };

    it('rejects everything except an open transaction', async () => {
      for (const other of [undefined, null, {}, ...Object.values(service.others)]) await expectRefusal(other);
    });

    it('rejects a transaction that has ended', async () => {
      const ended: Tx[] = [];
      const keep = async (tx: Tx) => void ended.push(tx);
      const keepAndReject = async (tx: Tx) => {
        ended.push(tx);
        throw new Error('no');
      };
      await service.begin(keep);
      await service.begin(keepAndReject).catch(() => undefined);
      await database.transaction(keep);
      await database.transaction(keepAndReject).catch(() => undefined);
      expect(ended).to.have.lengthOf(4);
      for (const tx of ended) await expectRefusal(tx);

      if (service.knowsItsOwner === false) return;
      const refuseAll = async () => {
        for (const tx of ended) await expectRefusal(tx);
      };
      // Both connections serve other transactions now.
      await service.begin(async () => void (await service.begin(refuseAll)));
      expect(await notes()).to.deep.equal([]);
    });

    lendsTransactions(() => ({ service, server, notes }));
    stopsBlockedStarts(connect);

    if (!withConsumers) return;
    const open = (onError: (error: unknown) => void) =>
      createEventing({ service: 'notes', broker: 'memory', namespace: randomUUID(), database, onError });
    const handleAll = async (eventing: ReturnType<typeof open>, subjects: readonly string[]) => {
      await eventing.start();
      await service.begin((tx) =>
        eventing.publish(
          tx,
          subjects.map((subject) => ({ type: 'note.written', subject, data: {} })),
        ),
      );
      await eventing.idle();
      const status = await eventing.status();
      await eventing.stop();
      return status;
    };
    afterEach(() => server.query('drop schema if exists eventing cascade'));

    it('serves consumers with batches, with order and without a transaction', async () => {
      const errors: unknown[] = [];
      const eventing = open((error) => errors.push(error));
      eventing.consumer('batch').onBatch('note.*', async (events, tx) => {
        for (const { subject } of events) await service.insert(tx, Number(subject));
      });
      eventing
        .consumer('ordered', { ordered: true, transaction: false, retry: { attempts: 1, delays: [1] } })
        .on('note.*', async ({ subject }, { transaction }) => {
          if (subject === '2') await transaction((tx) => service.insert(tx, 20));
          if (subject === '3') throw new Error('no third');
        });
      const { problems } = await handleAll(eventing, ['1', '2', '3']);
      expect(await notes()).to.deep.equal([1, 2, 3, 20]);
      expect(problems.map(({ code }) => code)).to.deep.equal(['held_subjects']);
      expect(errors.map((error) => String(error).replace(/.*: /, ''))).to.deep.equal(['no third', 'no third']);
    });

    it('writes nothing for a handler that goes on after its timeout', async () => {
      const ended = new Arrivals<string>();
      const eventing = open(() => undefined);
      const options = { timeoutMs: 50, concurrency: 1, retry: { attempts: 1, delays: [] } };
      eventing.consumer('late', options).on('note.*', async ({ subject }, outer, { signal }) => {
        const id = Number(subject);
        const aborted = once(signal, 'abort');
        const work = async (tx: Tx) => {
          const write = () => Promise.allSettled([(async () => service.insert(tx, id))()]);
          if (id % 2 === 0) await database.queryIn(tx, { text: 'select pg_sleep(0.15)::text as slept' }).catch(() => undefined);
          await aborted;
          for (let turn = 0; turn < 5; turn += 1) await write().then(() => sleep(turn));
          ended.add(subject);
        };
        await (id > 2 ? service.nest(outer, work).catch(() => ended.add(subject)) : work(outer));
      });
      await handleAll(eventing, ['1', '2', '3', '4']);
      await ended.until((subjects) => new Set(subjects).size === 4);
      await service.begin(async (tx) => void (await service.insert(tx, 9)));
      expect(await notes()).to.deep.equal([9]);
      expect((await server.query('select from eventing.dead_letters')).rowCount).to.equal(4);
    });
  });
};
