import { once } from 'node:events';
import Router from '@koa/router';
import { defineEvent } from '@ordermill/contracts';
import { PermanentError } from '@ordermill/eventing';
import { Database } from '@ordermill/eventing/event-sourcing';
import { Arrivals } from '@ordermill/testbed/eventing';
import { DomainError } from '@ordermill/kernel';
import { until } from '@ordermill/testbed';
import { expect } from 'chai';
import { pino } from 'pino';
import { BaseEntity, EntitySchema, type QueryRunner } from 'typeorm';
import { z } from 'zod';
import {
  defineTypeOrmService,
  type PrincipalState,
  type ShopEventing,
  type TypeOrmServiceDefinition,
  TypeOrmUnitOfWork,
} from '../../src/index.js';
import { bareService, failureOf, startHost, stopHosts } from '../support/host.js';
import { appendOrderEvent } from '../support/orders.js';

const Note = new EntitySchema<{ text: string }>({ name: 'note', columns: { text: { type: 'text', primary: true } } });

class Draft extends BaseEntity {
  declare text: string;
}
const drafts = new EntitySchema({ name: 'Draft', target: Draft, tableName: 'note', columns: Note.options.columns });

class CreateNotes1770000000000 {
  up = (runner: QueryRunner) => runner.query('create table note (text text primary key)');
  down = (runner: QueryRunner) => runner.query('drop table note');
}

const notes = (adapters: TypeOrmServiceDefinition['adapters']) =>
  defineTypeOrmService({ name: 'notes', entities: [Note, drafts], migrations: [CreateNotes1770000000000], adapters });

describe('An added service', () => {
  const order = bareService('order');
  const heard = new Arrivals<string>();
  let host: Awaited<ReturnType<typeof startHost>>;
  let unitOfWork: TypeOrmUnitOfWork;
  let readProblems: () => Promise<readonly string[]>;

  /** What a use case does through its ports. */
  const write = (text: string) =>
    unitOfWork.run(async () => {
      await unitOfWork.manager.insert(Note, { text });
      await unitOfWork.publish({ type: 'notes.added', subject: text, data: {} });
    });
  const isStored = (text: string) => unitOfWork.manager.existsBy(Note, { text });
  const publish = (type: string, subject: string) => unitOfWork.run(() => unitOfWork.publish({ type, subject, data: {} }));

  const addHandlers = (eventing: ShopEventing) => {
    const failOnce = (attempt: number) => {
      if (attempt === 1) throw new Error('the first attempt fails after its write');
    };
    eventing
      .on('notes.added', ({ subject }) => heard.add(subject))
      .on('order.delivered', async ({ data }, _tx, { attempt }) => {
        await write(`delivered ${data.amount}`);
        failOnce(attempt);
      })
      .on('notes.drafted', async (_event, tx, { attempt }) => {
        await tx.create(Draft, { text: `draft ${attempt}` }).save();
        failOnce(attempt);
      })
      .on('notes.refused', () => Promise.reject(new PermanentError('refused')))
      .onDeadLetter(({ subject }) => write(`dead ${subject}`));
    eventing.on('notes.limited', async (_event, tx) => {
      const [row] = await tx.query<{ statement_timeout: string }[]>('show statement_timeout');
      heard.add(`limit ${row?.statement_timeout}`);
    });
    eventing.consumer('hangs', { timeoutMs: 50, retry: { delays: [3_600_000] } }).on('notes.hung', (_event, _tx, { attempt }) => {
      heard.add(`hung ${attempt}`);
      return new Promise(() => undefined);
    });
    eventing
      .consumer('late', { transaction: false, timeoutMs: 50, retry: { delays: [3_600_000] } })
      .on('notes.overdue', async (_event, { signal }) => {
        if (!signal.aborted) await once(signal, 'abort');
        await write('too late').finally(() => heard.add('late write ended'));
      });
    readProblems = async () => (await eventing.status()).problems.map(({ code }) => code);
    eventing.consumer('steps', { transaction: false }).on('notes.stepped', async (_event, { transaction }) => {
      await transaction(() => write('first step'));
      await write('second step');
    });
    eventing.consumer('calls', { transaction: false }).on('notes.called', ({ subject }, { transaction, attempt }) =>
      transaction(async () => {
        await write(subject);
        failOnce(attempt);
      }),
    );
  };

  const routers = () => ({
    router: new Router<PrincipalState>()
      .post('/api/notes/:text', async (ctx) => {
        await write(String(ctx.params['text']));
        ctx.body = { by: ctx.state.principal.userId };
      })
      .get('/api/notes/missing', () => Promise.reject(new DomainError('not-found', 'note_not_found', 'There is no such note.')))
      .get('/api/notes/outage', () =>
        unitOfWork.run(() => unitOfWork.manager.query('select pg_terminate_backend(pg_backend_pid())')),
      ),
    openRouter: new Router<PrincipalState>().get('/api/notes/open', (ctx) => void (ctx.body = 'open')),
  });

  before(async () => {
    const service = notes((_get, eventing) => {
      addHandlers(eventing);
      return routers();
    });
    host = await startHost([order, service]);
    unitOfWork = host.get(service, TypeOrmUnitOfWork);
  });
  after(stopHosts);

  it('limits its handlers to a minute by default', async () => {
    await publish('notes.limited', 'A-1');
    await heard.until((all) => all.some((text) => text.startsWith('limit ')));
    // The library lets PostgreSQL end the transaction five seconds after `timeoutMs`.
    expect(heard.all).to.include('limit 65s');
  });

  it('reports a handler that timed out, and does not repeat it at once', async () => {
    await publish('notes.hung', 'A-1');
    await until(async () => (await readProblems()).includes('handler_timeout'));
    expect(heard.all.filter((text) => text.startsWith('hung '))).to.deep.equal(['hung 1']);
  });

  it('commits no write of a handler without a transaction after giving it up', async () => {
    await publish('notes.overdue', 'A-2');
    await heard.until((all) => all.includes('late write ended'));
    expect(await isStored('too late')).to.equal(false);
  });

  it("runs use cases in the handler's transaction, so a failed attempt leaves nothing", async () => {
    await appendOrderEvent(host.get(order, Database), 'order.delivered');
    await heard.until((all) => all.includes('delivered 20.00'));
    expect(await unitOfWork.manager.query('select tries from eventing.inbox where source = $1', ['/order'])).to.deep.equal([
      { tries: 2 },
    ]);
  });

  it('runs them in the transaction that a handler without one opens at its end', async () => {
    await publish('notes.called', 'called');
    await heard.until((all) => all.includes('called'));
    // The note and its event have the id of their savepoint, and the log also has that of the whole transaction.
    const sameTransaction = `select from note, eventing.event_log, eventing.inbox
                             where text = 'called' and event_log.xmin::text = note.xmin::text
                               and inbox.service = 'notes.calls' and inbox.xmin::text = transaction_id::xid::text`;
    expect(await unitOfWork.manager.query(sameTransaction)).not.to.have.length(0);
  });

  it('runs them in a new transaction after that one has ended', async () => {
    await publish('notes.stepped', 'steps');
    await heard.until((all) => all.includes('first step') && all.includes('second step'));
  });

  it('lets PostgreSQL end the transaction of a frozen instance', async () => {
    const limit = await unitOfWork.run(() => unitOfWork.manager.query<unknown>('show idle_in_transaction_session_timeout'));
    expect(limit).to.deep.equal([{ idle_in_transaction_session_timeout: '1min' }]);
  });

  it('runs them in the transaction of onDeadLetter', async () => {
    await publish('notes.refused', 'letter');
    await until(() => isStored('dead letter'));
  });

  it('rolls back the writes and events of nested calls together', async () => {
    const work = async () => {
      await write('nested');
      throw new Error('afterwards');
    };
    expect(await failureOf(() => unitOfWork.run(work))).to.equal('afterwards');
    expect(await isStored('nested')).to.equal(false);
    expect(await unitOfWork.manager.query(`select from eventing.event_log where subject = 'nested'`)).to.have.length(0);
  });

  it('undoes only the writes and events of a nested call that fails, even if it was started together with others', async () => {
    const fail = async () => {
      await write('failed part');
      throw new Error('no');
    };
    await unitOfWork.run(() => Promise.allSettled([write('first part'), unitOfWork.run(fail), write('last part')]));
    const stored = `select text from note where text like '% part' union all select subject from eventing.event_log where subject like '% part'`;
    const texts = (await unitOfWork.manager.query<{ text: string }[]>(stored)).map(({ text }) => text);
    expect(texts).to.have.members(['first part', 'last part', 'first part', 'last part']);
  });

  it("saves a BaseEntity in the handler's transaction", async () => {
    await publish('notes.drafted', 'draft');
    await until(() => isStored('draft 2'));
    expect(await isStored('draft 1')).to.equal(false);
  });

  it('refuses to publish outside a transaction, and to write after it has ended', async () => {
    const event = { type: 'notes.added', subject: 'outside', data: {} };
    expect(await failureOf(() => unitOfWork.publish(event))).to.contain('inside unitOfWork.run()');
    let release = () => undefined as void;
    let late = Promise.resolve('');
    await unitOfWork.run(async () => {
      const released = new Promise<void>((resolve) => (release = resolve));
      late = failureOf(() => released.then(() => write('late')));
    });
    release();
    expect(await late).to.contain('No open transaction');
    expect(await isStored('late')).to.equal(false);
  });

  it("keeps PostgreSQL's own settings for the team's queries", async () => {
    const settings = `select current_setting('enable_seqscan') as scans, current_setting('lock_timeout') as locks`;
    expect(await unitOfWork.manager.query(settings)).to.deep.equal([{ scans: 'on', locks: '0' }]);
  });

  it('authenticates its routes, and answers errors as problems', async () => {
    const headers = { user: 'ann' };
    expect(await host.request('/api/notes/posted', { method: 'POST' })).to.include({ status: 401 });
    expect(await host.request('/api/notes/posted', { method: 'POST', headers })).to.deep.equal({
      status: 200,
      text: '{"by":"ann"}',
    });
    expect(await host.request('/api/notes/open')).to.deep.equal({ status: 200, text: 'open' });
    expect((await host.request('/api/notes/missing', { headers })).text).to.contain('"code":"note_not_found"');
    expect(await host.request('/api/notes/outage', { headers })).to.include({ status: 503 });
  });
});

describe('A mistake in an added service', () => {
  afterEach(stopHosts);
  const ignore = () => undefined;

  it('stops the start: an entity without a table', async () => {
    const service = defineTypeOrmService({ name: 'notes', entities: [Note], adapters: ignore });
    expect(await failureOf(() => startHost([service]))).to.contain('the table "note" of the entity note does not exist');
  });

  it('stops the start: an entity with a column that its table lacks', async () => {
    const entity = new EntitySchema<{ body: string }>({ name: 'note', columns: { body: { type: 'text', primary: true } } });
    const service = defineTypeOrmService({
      name: 'notes',
      entities: [entity],
      migrations: [CreateNotes1770000000000],
      adapters: ignore,
    });
    expect(await failureOf(() => startHost([service]))).to.contain('the column "body" of the entity note does not exist');
  });

  it("stops the start: a timestamp without a zone, unless the process has the database's zone", async () => {
    class CreateVisits1770000000000 {
      up = (runner: QueryRunner) => runner.query('create table visit (at timestamp primary key)');
      down = ignore as never;
    }
    const entity = new EntitySchema<{ at: Date }>({ name: 'visit', columns: { at: { type: 'timestamp', primary: true } } });
    const service = defineTypeOrmService({
      name: 'visits',
      entities: [entity],
      migrations: [CreateVisits1770000000000],
      adapters: ignore,
    });
    const { TZ } = process.env;
    try {
      process.env['TZ'] = 'Pacific/Marquesas';
      const failure = await failureOf(() => startHost([service]));
      expect(failure).to.contain('the column "at" of the entity visit is a timestamp without a time zone');
      process.env['TZ'] = /set TZ=(\S+)/.exec(failure)?.[1];
      await startHost([service]);
    } finally {
      if (TZ === undefined) delete process.env['TZ'];
      else process.env['TZ'] = TZ;
    }
  });

  it('publishes the version of a defineEvent whose bare schema it lists', async () => {
    const given = defineEvent('gifts.given', z.object({}), { description: 'A gift.', version: 2, upcasters: { 1: () => ({}) } });
    const service = defineTypeOrmService({ name: 'gifts', events: { [given.type]: given.data }, adapters: ignore });
    const unitOfWork = (await startHost([service])).get(service, TypeOrmUnitOfWork);
    await unitOfWork.run(() => unitOfWork.publish({ type: given.type, subject: 'A-1', data: {} }));
    expect(await unitOfWork.manager.query('select schema_version from eventing.event_log')).to.deep.equal([
      { schema_version: 2 },
    ]);
  });

  it('is logged once: a published type that the service does not declare', async () => {
    const lines: string[] = [];
    const log = pino({ level: 'warn' }, { write: (line) => void lines.push(line) });
    const service = notes((_get, eventing) => void eventing.on('notes.*', ignore));
    const unitOfWork = (await startHost([service], { log })).get(service, TypeOrmUnitOfWork);
    const types = ['notes.order-approved', 'notes.order-aproved', 'notes.order-aproved'];
    await unitOfWork.run(() => unitOfWork.publish(types.map((type) => ({ type, subject: 'one', data: {} }))));
    expect(lines.map((line) => (JSON.parse(line) as { type?: string }).type)).to.deep.equal(['notes.order-aproved']);
  });

  it("stops the start: a route outside the service's path", async () => {
    const service = notes(() => ({ router: new Router<PrincipalState>().get('/notes', ignore) }));
    expect(await failureOf(() => startHost([service]))).to.contain('move the route GET /notes below /api/notes');
  });

  it('stops the start: a misspelt event of the shop', async () => {
    const service = notes((_get, eventing) => void eventing.on('order.canceled', ignore));
    expect(await failureOf(() => startHost([service]))).to.contain('"order.canceled", but the shop has no such event');
  });

  it('stops the start: an approving service whose consumer is not ordered', async () => {
    const service = notes((_get, eventing) => void eventing.consumer('orders').on('order.created', ignore));
    expect(await failureOf(() => startHost([service], { env: { ORDER_APPROVALS: 'notes' } }))).to.contain('{ ordered: true }');
  });
});
