import { randomUUID } from 'node:crypto';
import { EventEmitter, once } from 'node:events';
import { until } from '@ordermill/testbed';
import { testServerUrl } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import pg from 'pg';
import { z } from 'zod';
import { type CloudEvent, createEventing, InvalidValue, PermanentError, TransactionRequiredError } from '../src/index.js';
import type { EventToHandle, EventToPublish } from '../src/index.js';
import { fromPg } from '../src/clients/pg.js';
import { sharedRabbitmqUrl } from './support/rabbitmq.js';

/** Creates an empty database. */
export const openPool = async (): Promise<pg.Pool> => {
  const name = `test_${randomUUID().replaceAll('-', '')}`;
  const server = new pg.Client(testServerUrl());
  await server.connect();
  await server.query(`create database ${name}`);
  await server.end();
  const url = new URL(testServerUrl());
  url.pathname = name;
  return new pg.Pool({ connectionString: url.href });
};

/** Runs `work` in a transaction of the service. */
const inTransaction = async <Result>(pool: pg.Pool, work: (tx: pg.PoolClient) => Promise<Result>): Promise<Result> => {
  const client = await pool.connect();
  try {
    await client.query('begin');
    const result = await work(client);
    await client.query('commit');
    return result;
  } catch (error) {
    await client.query('rollback');
    throw error;
  } finally {
    client.release();
  }
};

export const describeEventing = (transport: 'within a process' | 'on RabbitMQ') =>
  describe(`createEventing, ${transport}`, () => {
    let broker = 'memory';
    let pool: pg.Pool;
    const opened: { stop(): Promise<void> }[] = [];
    const handled: CloudEvent<Record<string, unknown>>[] = [];
    const errors: unknown[] = [];
    const arrivals = new EventEmitter().setMaxListeners(0);

    before(async function () {
      if (transport === 'on RabbitMQ') broker = await sharedRabbitmqUrl(this);
    });
    beforeEach(async () => {
      pool = await openPool();
      await pool.query('create table invoice (id text primary key, total text, due text)');
      [handled.length, errors.length] = [0, 0];
    });
    afterEach(async () => {
      for (const eventing of opened.splice(0)) await eventing.stop();
      await pool.end();
    });

    const unique = randomUUID().slice(0, 8);
    // Other jobs use the same broker. Only the default namespace reserves the types of the shop.
    const namespace = transport === 'on RabbitMQ' ? `test-${unique}` : 'ordermill';
    const open = (service = 'billing') => {
      const eventing = createEventing({
        service: `${service}-${unique}`,
        database: fromPg(pool),
        broker,
        namespace,
        onError: (error) => errors.push(error),
      });
      opened.push(eventing);
      return eventing;
    };
    const record = async (event: CloudEvent<Record<string, unknown>>): Promise<void> => {
      handled.push(event);
      arrivals.emit('handled');
    };
    const count = async (least: number) => {
      while (handled.length < least) await once(arrivals, 'handled');
      return handled;
    };
    const event = (subject: string, data: object = {}) => ({ type: `invoice-${unique}.created`, subject, data });
    const invoices = async () =>
      (await pool.query<{ id: string }>('select id from invoice order by id')).rows.map(({ id }) => id);

    it('publishes committed events only', async () => {
      const eventing = open().on(`invoice-${unique}.*`, record);
      expect(await eventing.start()).to.deep.equal({
        ready: true,
        attached: true,
        pending: 0,
        lagSeconds: 0,
        paused: [],
        problems: [],
      });
      const failure = new Error('changed my mind');
      const rolledBack = inTransaction(pool, async (tx) => {
        await eventing.publish(tx, event('rolled back'));
        throw failure;
      });
      expect(await rolledBack.catch((error: unknown) => error)).to.equal(failure);
      await inTransaction(pool, async (tx) => {
        await tx.query(`insert into invoice (id) values ('a')`);
        await eventing.publish(tx, event('a', { total: '207.00' }));
      });
      const [first] = await count(1);
      expect(first).to.include({ specversion: '1.0', source: `/billing-${unique}`, subject: 'a', actor: `billing-${unique}` });
      expect(first?.data).to.deep.equal({ total: '207.00' });
      expect(handled).to.have.length(1);
    });

    it("commits a handler's writes, its events and the inbox record together", async () => {
      let failures = 1;
      const eventing = open()
        .on(`invoice-${unique}.created`, async ({ subject }, tx) => {
          await tx.query('insert into invoice (id) values ($1)', [subject]);
          await eventing.publish(tx, { type: `invoice-${unique}.sent`, subject, data: {} });
          if (failures-- > 0) throw new Error('not yet');
        })
        .on(`invoice-${unique}.sent`, record);
      await eventing.start();
      await inTransaction(pool, (tx) => eventing.publish(tx, event('a')));
      const [sent] = await count(1);
      expect(await invoices()).to.deep.equal(['a']);
      expect(handled).to.have.length(1);
      expect(sent?.causationid).to.be.a('string');
    });

    it('runs all matching handlers in one transaction, in the order in which they were added', async () => {
      const order: string[] = [];
      const transactions = new Set<unknown>();
      const note = (name: string) => async (_event: unknown, tx: pg.PoolClient) => {
        order.push(name);
        transactions.add((await tx.query<{ id: string }>('select pg_current_xact_id()::text as id')).rows[0]?.id);
      };
      const eventing = open()
        .on('#', note('all'))
        .on(`invoice-${unique}.created`, note('exact'))
        .on(`invoice-${unique}.*`, note('pattern'))
        .on('#', record);
      await eventing.start();
      await inTransaction(pool, (tx) => eventing.publish(tx, event('a')));
      await count(1);
      expect(order).to.deep.equal(['all', 'exact', 'pattern']);
      expect(transactions.size).to.equal(1);
    });

    it('publishes the events of a subject in commit order', async () => {
      const eventing = open().on(`invoice-${unique}.*`, record);
      await eventing.start();
      const committed = new Map<string, number[]>();
      const write = (subject: string, n: number) =>
        inTransaction(pool, async (tx) => {
          await eventing.publish(tx, event(subject, { n }));
          committed.set(subject, [...(committed.get(subject) ?? []), n]);
        });
      await Promise.all(Array.from({ length: 60 }, (_, n) => write(`${n % 5}`, n)));
      await count(60);
      for (const [subject, order] of committed)
        expect(handled.filter((each) => each.subject === subject).map(({ data }) => data['n'])).to.deep.equal(order);
    });

    it('makes an event a dead letter at once after a PermanentError', async () => {
      const eventing = open().on(`invoice-${unique}.created`, async (each: CloudEvent<Record<string, unknown>>) => {
        await record(each);
        throw new PermanentError('no such customer');
      });
      await eventing.start();
      await inTransaction(pool, (tx) => eventing.publish(tx, event('a')));
      await until(() => errors.length > 0);
      expect(String(errors[0])).to.include('dead letter').and.include('no such customer');
      expect(handled).to.have.length(1);
    });

    it('reads only columns of types that all database clients know', async () => {
      const { BOOL, FLOAT8, INT4, TEXT } = pg.types.builtins;
      const unknown = new Set<number>();
      const getTypeParser = (type: number): unknown => {
        if (![BOOL, FLOAT8, INT4, TEXT].includes(type)) unknown.add(type);
        return pg.types.getTypeParser(type, 'text');
      };
      const plain = new pg.Pool({ ...pool.options, types: { getTypeParser } });
      const eventing = createEventing({ service: `billing-${unique}`, database: fromPg(plain), broker, namespace });
      opened.push({ stop: () => eventing.stop().then(() => plain.end()) });
      eventing.on(`invoice-${unique}.*`, record);
      await eventing.start();
      const timer = { key: 'a', at: new Date(), type: `invoice-${unique}.due`, subject: 'a', data: {} };
      await inTransaction(plain, async (tx) => {
        await eventing.publish(tx, [event('a'), event('b')]);
        await eventing.schedule(tx, timer);
      });
      await count(3);
      expect([...unknown]).to.deep.equal([]);
    });

    it('stops without handling events that have not begun, and handles them after the next start', async () => {
      let release = (): void => undefined;
      const released = new Promise<void>((resolve) => (release = resolve));
      const eventing = open().on(`invoice-${unique}.*`, async (each: CloudEvent<Record<string, unknown>>) => {
        await record(each);
        await released;
      });
      await eventing.start();
      const events = Array.from({ length: 30 }, (_, n) => event('a', { n }));
      await inTransaction(pool, (tx) => eventing.publish(tx, events));
      await count(1);
      const stopped = eventing.stop();
      release();
      await stopped;
      expect(handled).to.have.length(1);
      await eventing.start();
      await count(30);
      await eventing.stop();
      expect(handled.map(({ data }) => data['n'])).to.have.members(events.map((_, n) => n));
    });

    it('publishes before it stops what was committed, also by its handlers', async () => {
      const loyalty = open('loyalty').on(`invoice-${unique}.sent`, record);
      await loyalty.start();
      const begun = new EventEmitter();
      const finish = new EventEmitter();
      const eventing = open().on(`invoice-${unique}.created`, async ({ subject }, tx) => {
        begun.emit('begun');
        await once(finish, 'finish');
        await eventing.publish(tx, { type: `invoice-${unique}.sent`, subject, data: {} });
      });
      await eventing.start();
      const isBegun = once(begun, 'begun');
      await inTransaction(pool, (tx) => eventing.publish(tx, event('by a handler')));
      await isBegun;
      const stopped = eventing.stop();
      finish.emit('finish');
      await stopped;
      await count(1);
      expect(handled.map(({ subject }) => subject)).to.deep.equal(['by a handler']);
    });

    it('starts several instances on a new database, each with one connection and an onError that throws', async () => {
      const services = ['one', 'two', 'three'].map((name) => {
        const small = new pg.Pool({ ...pool.options, max: 1 });
        const onError = () => {
          throw new Error('the log is full');
        };
        const eventing = createEventing({ service: `${name}-${unique}`, database: fromPg(small), broker, namespace, onError });
        opened.push({ stop: () => eventing.stop().then(() => small.end()) });
        let failures = 1;
        return eventing.on(`invoice-${unique}.due`, async (each: CloudEvent<Record<string, unknown>>) => {
          if (failures-- > 0) throw new PermanentError('once');
          await record(each);
        });
      });
      await Promise.all(services.map((eventing) => eventing.start()));
      for (const [index, eventing] of services.entries())
        for (const key of ['a', 'b', 'c'])
          await inTransaction(pool, (tx) =>
            eventing.schedule(tx, { key, at: new Date(), type: `invoice-${unique}.due`, subject: `${index}${key}`, data: {} }),
          );
      await count(6);
    });

    it('delivers an event once to each service', async () => {
      const names: string[] = [];
      const note = (name: string) => async (each: CloudEvent<Record<string, unknown>>) => {
        if (each.subject !== 'for all') return; // RabbitMQ may repeat an event of an earlier test
        names.push(name);
        await record(each);
      };
      const billing = open().on(`invoice-${unique}.*`, note('billing'));
      const loyalty = open('loyalty').on(`invoice-${unique}.created`, note('loyalty'));
      await billing.start();
      await loyalty.start();
      await inTransaction(pool, (tx) => billing.publish(tx, event('for all')));
      await count(2);
      expect(names.toSorted()).to.deep.equal(['billing', 'loyalty']);
    });

    it('publishes to a service although another one fails with all its events', async () => {
      const failing = open('mail').on(`mail-${unique}.requested`, () => {
        throw new Error('no mail server');
      });
      const eventing = open().on(`invoice-${unique}.created`, record);
      await failing.start();
      await eventing.start();
      const requests = Array.from({ length: 1_500 }, (_, n) => ({ type: `mail-${unique}.requested`, subject: `${n}`, data: {} }));
      await inTransaction(pool, (tx) => eventing.publish(tx, requests));
      await inTransaction(pool, (tx) => eventing.publish(tx, event('a')));
      await count(1);
    });

    // Timers and the checks of events do not depend on the broker.
    if (transport === 'on RabbitMQ') return;

    it('stops a timer after a PermanentError, also if its text contains NUL', async () => {
      const eventing = open().on(`invoice-${unique}.due`, () => {
        throw new PermanentError('no such \0customer');
      });
      await eventing.start();
      const timer = { key: 'a\n"b"', at: new Date(), type: `invoice-${unique}.due`, subject: 'a', data: {} };
      await inTransaction(pool, (tx) => eventing.schedule(tx, timer));
      const stopped = `select error from eventing.timers where due = 'infinity'`;
      await until(async () => (await pool.query(stopped)).rows.length > 0);
      expect((await pool.query(stopped)).rows).to.deep.equal([{ error: 'PermanentError: no such \uFFFDcustomer' }]);
    });

    it('fires a timer once, at the time that was set last, and never after its cancellation', async () => {
      const eventing = open().on(`invoice-${unique}.due`, record);
      await eventing.start();
      const timer = (key: string, ms: number) => ({
        key,
        at: new Date(Date.now() + ms),
        type: `invoice-${unique}.due`,
        subject: key,
        data: { key },
      });
      await inTransaction(pool, async (tx) => {
        for (const key of ['cancelled', 'moved']) await eventing.schedule(tx, timer(key, 3_600_000));
        for (const key of ['moved', 'kept']) await eventing.schedule(tx, timer(key, 0));
      });
      expect(await inTransaction(pool, (tx) => eventing.cancel(tx, 'cancelled'))).to.equal(true);
      const fired = (await count(2)).map(({ subject, data }) => [subject, data['key']]);
      expect(fired).to.have.deep.members([
        ['kept', 'kept'],
        ['moved', 'moved'],
      ]);
      // A timer can still be cancelled until the transaction of its handler has committed.
      await until(async () => (await pool.query(`select from eventing.timers where key = 'kept'`)).rowCount === 0);
      for (const gone of ['cancelled', 'kept'])
        expect(await inTransaction(pool, (tx) => eventing.cancel(tx, gone)), gone).to.equal(false);
    });

    it('fires a timer once when transactions default to REPEATABLE READ and its claim is renewed meanwhile', async () => {
      const strict = new pg.Pool({ ...pool.options, options: '-c default_transaction_isolation=repeatable\\ read' });
      const eventing = createEventing({ service: `billing-${unique}`, database: fromPg(strict), broker, namespace });
      opened.push({ stop: () => eventing.stop().then(() => strict.end()) });
      eventing.on(`invoice-${unique}.due`, async (each: CloudEvent<Record<string, unknown>>) => {
        await pool.query(`update eventing.timers set claimed_until = now() + interval '5 seconds'`);
        await record(each);
      });
      await eventing.start();
      const timer = { key: 'a', at: new Date(), type: `invoice-${unique}.due`, subject: 'a', data: {} };
      await inTransaction(pool, (tx) => eventing.schedule(tx, timer));
      await until(async () => (await pool.query('select 1 from eventing.timers')).rowCount === 0);
      expect(handled).to.have.length(1);
    });

    it('rolls back the handler of a timer that is cancelled meanwhile, and lets a handler set its own timer again', async () => {
      let runs = 0;
      const type = `invoice-${unique}.due`;
      const again = (ms: number) => ({ key: 'again', at: new Date(Date.now() + ms), type, subject: 'again', data: {} });
      const eventing = open().on(type, async (each: CloudEvent<Record<string, unknown>>, tx) => {
        await tx.query('insert into invoice (id) values ($1)', [`${each.subject} ${(runs += 1)}`]);
        if (each.subject === 'cancelled') await inTransaction(pool, (other) => eventing.cancel(other, 'cancelled'));
        else if (runs < 4) await eventing.schedule(tx, again(1));
        await record(each);
      });
      await eventing.start();
      await inTransaction(pool, (tx) => eventing.schedule(tx, { ...again(0), key: 'cancelled', subject: 'cancelled' }));
      await count(1);
      await inTransaction(pool, (tx) => eventing.schedule(tx, again(0)));
      await count(4);
      await eventing.stop();
      expect(await invoices()).to.deep.equal(['again 2', 'again 3', 'again 4']);
      expect((await pool.query('select 1 from eventing.timers')).rowCount).to.equal(0);
    });

    it('writes nothing when there is no transaction or an event is not valid', async () => {
      const eventing = open();
      await eventing.start();
      const client = await pool.connect();
      const refusal = await eventing.publish(client, event('a')).catch((error: unknown) => error);
      client.release();
      expect(refusal).to.be.instanceOf(TransactionRequiredError);
      const invalid = {
        type: { ...event('a'), type: '' },
        subject: { ...event('a'), subject: 'x'.repeat(256) },
        data: { ...event('a'), data: [] },
        'JSON object': { ...event('a'), data: new Date() },
        NUL: { ...event('a'), data: { text: 'a\0b' } },
        'order.': { ...event('a'), type: 'order.created' },
        JSON: { ...event('a'), data: { big: 1n } },
        nested: { ...event('a'), data: JSON.parse(`${'{"a":'.repeat(1_100)}1${'}'.repeat(1_100)}`) as object },
      };
      for (const [field, wrong] of Object.entries(invalid)) {
        const error = await inTransaction(pool, (tx) => eventing.publish(tx, wrong)).catch((reason: unknown) => reason);
        expect(error, field).to.be.instanceOf(InvalidValue).with.property('message').that.includes(field);
      }
      expect((await pool.query('select 1 from eventing.event_log')).rowCount).to.equal(0);
    });

    it('checks and types data with its schemas', async () => {
      const type = `price-${unique}.set` as const;
      const schema = z.object({ cents: z.int(), at: z.iso.datetime().transform((text) => new Date(text)) });
      const eventing = createEventing({
        service: `prices-${unique}`,
        database: fromPg(pool),
        broker,
        namespace,
        events: { [type]: schema },
      });
      opened.push(eventing);
      type Events = Record<typeof type, typeof schema>;
      const years: number[] = [];
      const yearOf = ({ data }: EventToHandle<Events, typeof type>): number => data.at.getUTCFullYear();
      eventing.on(type, (each) => {
        years.push(each.data.at.getUTCFullYear(), yearOf(each));
        arrivals.emit('handled');
      });
      await eventing.start();
      const priced = (cents: number): EventToPublish<Events, typeof type> => ({
        type,
        subject: 'a',
        data: { cents, at: '2026-12-17T00:00:00Z' },
      });
      const publish = (cents: number) => inTransaction(pool, (tx) => eventing.publish(tx, priced(cents)));
      expect(String(await publish(0.5).catch((error: unknown) => error))).to.include('cents');
      await publish(1);
      while (years.length === 0) await once(arrivals, 'handled');
      expect(years).to.deep.equal([2026, 2026]);
    });
  });
