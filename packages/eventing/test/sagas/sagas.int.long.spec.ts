import { AsyncLocalStorage } from 'node:async_hooks';
import { expect } from 'chai';
import { z } from 'zod';
import { createEventing, InvalidValue, type NewEvent, PermanentError } from '../../src/index.js';
import { Retention } from '../../src/outbox/retention.js';
import { moveLettersToJobs } from '../../src/queue/dead-letters.js';
import { removeSubscription } from '../../src/runtime/subscriptions.js';
import { expiriesOfSagas } from '../../src/sagas/feature.js';
import { isSaga } from '../../src/sagas/saga-rows.js';
import { countSagas, listSagas, readSaga, removeSagas, requestSagaFailure } from '../../src/sagas/stored-sagas.js';
import { failureOf } from '../clients/loans.js';
import { countOf, gate, Services } from '../support/services.js';
import { until } from '../support/test-log.js';
import { column, declareSignup, never, published, send } from './signup.js';

const once = { retry: { attempts: 1, delays: [] } };
const day = 86_400_000;

describe('sagas', () => {
  let services: Services;
  let world: ReturnType<Services['open']>;
  const opened: { stop(): Promise<void> }[] = [];

  before(async function () {
    services = await Services.create(this);
    world = services.open({ service: 'world', reportUnrouted: false });
    await world.start();
  });
  after(() => services.close());

  afterEach(async () => {
    await Promise.all(opened.splice(0).map((eventing) => eventing.stop()));
    await services.pool
      .query(`delete from effect; delete from eventing.sagas; delete from eventing.jobs; delete from eventing.dead_letters;
      delete from eventing.event_log where service = 'shop'`);
  });

  let errors: string[];
  const open = (options: Parameters<Services['open']>[0] = {}) => {
    errors = [];
    const eventing = services.open({ reportUnrouted: false, onError: (error) => errors.push(String(error)), ...options });
    opened.push(eventing);
    return eventing;
  };

  /** An instance handles one event of a subject at a time. So this sends an event to a second one, through a namespace of their own. */
  const sendToOther = async (declare: (other: typeof world) => unknown, type: string): Promise<void> => {
    const namespace = `${services.namespace}_2`;
    const [other, sender] = [open({ namespace }), open({ namespace, service: 'sender' })];
    declare(other);
    await other.start();
    await sender.start();
    await send(services, sender, type);
  };

  /** Sends the events one after the other, each when all is handled. */
  const play = async (...events: (string | [string, Partial<NewEvent>])[]): Promise<void> => {
    for (const event of events) {
      const [type, fields] = typeof event === 'string' ? [event] : event;
      await send(services, world, type, fields);
      await world.idle();
    }
  };
  const details = (subject = 'a') => readSaga(services.database, 'shop.signup', subject);
  const letters = () => column(services, 'select error from eventing.dead_letters order by id');
  const redrive = async () =>
    moveLettersToJobs(services.database, 'shop.signup', await column(services, 'select letter_id from eventing.dead_letters'));
  const waitsForLock = () =>
    until(async () => {
      const text = `select 1 from pg_stat_activity where datname = current_database() and wait_event_type = 'Lock' and query like '%eventing.sagas%'`;
      return (await column(services, text)).length > 0;
    });

  it('runs its steps, ignores and reports a second start, and leaves no deadline', async () => {
    const eventing = open();
    const signup = declareSignup(eventing);
    await eventing.start();
    expect(await signup.get('a')).to.equal(undefined);
    const began = eventing.now().getTime();
    await play('signup.requested', 'signup.requested', 'seat.reserved');
    const { deadline, ...status } = (await signup.get('a')) ?? {};
    expect(status).to.deep.equal({ step: 'charging', state: { cents: 900 }, reason: null });
    expect(deadline?.getTime()).to.be.within(began + never, eventing.now().getTime() + never);
    await play('card.charged', 'card.declined');
    expect(await signup.get('a')).to.deep.equal({ step: 'done', state: { cents: 900 }, deadline: null, reason: null });
    expect(await published(services)).to.deep.equal(['seat.reserve', 'card.charge', 'account.activate']);
    expect(errors.join()).to.match(/^Error: signup.requested \S+ is ignored: the saga shop.signup of "a" has already started$/);
    const { history, ignored } = (await details()) ?? {};
    expect(history?.map(({ step, type }) => `${type} ${step}`)).to.deep.equal([
      'signup.requested reserving',
      'seat.reserved charging',
      'card.charged done',
    ]);
    expect([ignored, await countOf(services, 'jobs')]).to.deep.equal([2, 0]);
  });

  it('undoes newest first, and fails by itself at a deadline without a handler', async () => {
    const eventing = open();
    const signup = eventing
      .saga('signup', { steps: ['one'] })
      .start('signup.requested', (_, begin) => begin('one').undoWith('undo.first', {}).deadline(never))
      .on('one', 'seat.reserved', (_, saga) => saga.undoWith('undo.second', {}).undoWith('undo.third', {}).deadline(0));
    await eventing.start();
    await play('signup.requested', 'seat.reserved');
    await until(async () => (await signup.get('a'))?.step === 'failed');
    expect(await published(services)).to.deep.equal(['undo.third', 'undo.second', 'undo.first']);
    expect((await signup.get('a'))?.reason).to.equal('the deadline has passed');
  });

  it('moves its deadline and its age with advance', async () => {
    const eventing = open();
    const signup = declareSignup(eventing);
    await eventing.start();
    await play(['signup.requested', { data: { ms: 3 * day } }]);
    const { deadline } = (await signup.get('a')) ?? {};
    await eventing.advance(2 * day);
    expect((await signup.list({ olderThanMs: day })).data[0]).to.deep.include({ step: 'reserving', deadline });
    await eventing.advance(day + 1_000);
    expect(await signup.get('a')).to.include({ step: 'failed', reason: 'too slow' });
  });

  it('does not start unless the handler begins, and lets no pattern take a second start', async () => {
    const eventing = open();
    const signup = eventing
      .saga('signup', { steps: ['one'] })
      .start('signup.requested', ({ data }, begin) => (data as { go?: true }).go && begin('one'))
      .on('one', 'signup.*', (_, saga) => saga.done());
    await eventing.start();
    await play('signup.requested');
    expect(await countOf(services, 'sagas')).to.equal(0);
    await play(['signup.requested', { data: { go: true } }], 'signup.requested');
    expect((await signup.get('a'))?.step).to.equal('one');
    await play('signup.ended');
    expect((await signup.get('a'))?.step).to.equal('done');
  });

  for (const [second, effects] of [
    ['signup.requested', ['a start']],
    ['seat.reserved', ['a start', 'a reserved']],
  ] as const)
    it(`lets ${second} wait for a start that has not committed`, async () => {
      const eventing = open();
      const [entered, held] = [gate(), gate()];
      declareSignup(eventing, {}, () => (entered.open(), held.opened));
      await eventing.start();
      await send(services, world, 'signup.requested');
      await entered.opened;
      await sendToOther(declareSignup, second);
      await waitsForLock();
      held.open();
      await world.idle();
      expect(await services.effects()).to.deep.equal(effects);
    });

  describe('early events', () => {
    it('offers them after each change of step, and counts those that the end does not take', async () => {
      const eventing = open();
      const signup = declareSignup(eventing);
      await eventing.start();
      await play('card.declined', 'card.charged', 'card.declined', 'seat.reserved');
      expect(await signup.get('a')).to.equal(undefined);
      expect((await details())?.waiting).to.have.length(4);
      await play('signup.requested');
      expect(await services.effects()).to.deep.equal(['a start', 'a reserved', 'a declined', 'a late-charged']);
      expect(await details()).to.deep.include({ step: 'failed', waiting: [], ignored: 1 });
    });

    it('keeps their order, also before a new event and a deadline, and stores a copy once @long', async () => {
      const eventing = open();
      const seen: string[] = [];
      eventing
        .saga('signup', { steps: ['one'] })
        .start('signup.requested', (_, begin) => begin('one').deadline(0))
        .on('one', 'item.added', ({ id, source }) => seen.push(`${source} ${id}`))
        .onDeadline(() => seen.push('deadline'));
      await eventing.start();
      const ids = Array.from({ length: 13 }, (_, n) => `${n}`);
      await play(...ids.slice(0, -1).map((eventId): [string, Partial<NewEvent>] => ['item.added', { eventId }]));
      await services.pool.query(`delete from eventing.inbox where id = '1'`);
      await play(['item.added', { eventId: '1' }]);
      const last = [{ type: 'signup.requested' }, { type: 'item.added', eventId: ids.at(-1) }];
      const events = last.map((event) => ({ ...event, subject: 'a', data: {} }));
      await services.database.transaction((tx) => world.publish(tx, events));
      await until(() => seen.length > ids.length);
      expect(seen.filter((one) => one !== 'deadline')).to.deep.equal(ids.map((id) => `/world ${id}`));
      // The last event may still have been on its way.
      expect(seen.indexOf('deadline')).to.be.at.least(ids.length - 1);
    });

    it('gives one that fails its own dead letter, goes on with the others, and takes it after a redrive @long', async () => {
      const eventing = open();
      let isBroken = true;
      const signup = declareSignup(eventing, once, (name) => {
        if (name === 'late-reserved' && isBroken) throw new PermanentError('broken');
      });
      await eventing.start();
      await play('card.declined', 'seat.reserved', 'seat.reserved', 'card.charged', 'signup.requested');
      expect(await services.effects(4)).to.deep.equal(['a start', 'a reserved', 'a declined', 'a late-charged']);
      expect(await letters()).to.deep.equal(['PermanentError: broken']);
      expect((await signup.get('a'))?.step).to.equal('failed');
      expect((await details())?.waiting.map(({ type, hasFailed }) => [type, hasFailed])).to.deep.equal([['seat.reserved', true]]);
      isBroken = false;
      await redrive();
      expect((await services.effects(5)).at(-1)).to.equal('a late-reserved');
      expect((await details())?.waiting).to.deep.equal([]);
    });

    it('keeps one of a type that the instance which ends the saga does not know', async () => {
      const [older, newer] = [open(), open()];
      declareSignup(older, once);
      declareSignup(newer).on('done', 'gift.chosen', (_, saga) => saga.publish('gift.send', {}));
      await newer.start();
      await play('signup.requested', 'seat.reserved', 'gift.chosen');
      await newer.stop();
      await older.start();
      await send(services, world, 'card.charged');
      await until(() => errors.length > 0);
      await older.stop();
      await services.pool.query('update eventing.jobs set due = now()');
      await newer.start();
      await newer.idle();
      expect((await published(services)).slice(2)).to.deep.equal(['account.activate', 'gift.send']);
    });

    for (const next of ['event', 'deadline'])
      it(`takes one whose handler a deploy has added, before the next ${next} @long`, async () => {
        const declare = (eventing: typeof world) =>
          eventing
            .saga('signup', { steps: ['one', 'two'] })
            .start('signup.requested', (_, begin) => begin('one').deadline(day))
            .on('one', 'card.declined', (_, saga) => saga.fail('declined'))
            .on('two', 'card.charged', (_, saga) => saga.done());
        const [older, newer] = [open(), open()];
        declare(older);
        const signup = declare(newer).on('one', 'card.charged', (_, saga) => saga.done());
        await older.start();
        await play('signup.requested', 'card.charged');
        await older.stop();
        await newer.start();
        await (next === 'event' ? play('card.declined') : newer.advance(day));
        await until(async () => (await signup.get('a'))?.step !== 'one');
        expect(await signup.get('a')).to.include({ step: 'done' });
      });

    it('keeps timers with the same eventId apart', async () => {
      const eventing = open();
      declareSignup(eventing);
      await eventing.start();
      await services.database.transaction(async (tx) => {
        for (const subject of ['a', 'b'])
          for (const type of ['seat.reserved', 'card.charged'])
            await eventing.schedule(tx, {
              consumer: 'signup',
              key: subject + type,
              inMs: 0,
              type,
              subject,
              eventId: 'same',
              data: {},
            });
      });
      await eventing.idle();
      await play('signup.requested', ['signup.requested', { subject: 'b' }]);
      for (const subject of ['a', 'b'])
        expect(await published(services, subject)).to.deep.equal(['seat.reserve', 'card.charge', 'account.activate']);
    });

    it('makes a dead letter of the 1,001st', async () => {
      const eventing = open();
      declareSignup(eventing, once);
      await eventing.start();
      await play('card.charged');
      await services.pool.query(`insert into eventing.saga_events (consumer, subject, id, event_id, type, body)
        select consumer, subject, gen_random_uuid(), n, type, body from eventing.saga_events, generate_series(1, 999) n`);
      await play('card.charged');
      expect((await letters()).join()).to.include('1000 early events are waiting for the saga shop.signup of "a"');
    });
  });

  it('ignores a deadline that was replaced while it waited for the step, and one that comes back as a dead letter @long', async () => {
    const eventing = open();
    const [held, fired] = [gate(), gate()];
    let [deadlines, isBroken] = [0, true];
    const declare = (instance: typeof world) =>
      instance
        .saga('signup', { steps: ['one'], ...once })
        .use(async ({ events: [{ type, subject }] }, next) => {
          if (type === 'saga.deadline' && subject === 'b' && isBroken) throw new PermanentError('broken');
          if (type === 'saga.deadline' && subject === 'a') await (fired.open(), held.opened);
          await next();
        })
        .start('signup.requested', (_, begin) => begin('one').deadline(0))
        .on('one', 'seat.reserved', async (_, saga) => {
          saga.deadline(never);
          held.open();
          if (saga.subject === 'a') await waitsForLock();
        })
        .onDeadline(() => (deadlines += 1));
    const signup = declare(eventing);
    await eventing.start();
    await send(services, world, 'signup.requested');
    await fired.opened;
    await sendToOther(declare, 'seat.reserved');
    await play(['signup.requested', { subject: 'b' }]);
    await services.deadLetters('shop.signup', 1);
    await play(['seat.reserved', { subject: 'b' }]);
    isBroken = false;
    await redrive();
    await eventing.idle();
    expect([deadlines, await countOf(services, 'jobs'), await letters()]).to.deep.equal([0, 2, []]);
    expect((await signup.get('a'))?.deadline).to.be.above(eventing.now());
  });

  describe('state', () => {
    it('is transformed once, keeps unknown fields, and shows a change at once; so is the data of an early event', async () => {
      const doubled = z.number().transform((n) => 2 * n);
      const { database, namespace } = services;
      const events = { 'seat.reserved': z.object({ n: doubled }) };
      const eventing = createEventing({ service: 'shop', namespace, database, events });
      opened.push(eventing);
      const seen: number[] = [];
      const signup = eventing
        .saga('signup', { steps: ['one', 'two'], state: z.object({ n: doubled, m: doubled, gone: z.string().optional() }) })
        .start('signup.requested', (_, begin) => begin('one', { n: 1, m: 1, gone: 'soon' }))
        .on('one', 'card.charged', (_, saga) => seen.push(saga.goTo('two', { m: 5, gone: undefined }).state.m))
        .on('two', 'seat.reserved', ({ data }, { state }) => seen.push(data.n, state.n));
      await eventing.start();
      await play('signup.requested', ['seat.reserved', { data: { n: 3 } }]);
      await services.pool.query(`update eventing.sagas set state = state || '{"newer": true}'`);
      await play('card.charged');
      expect(seen).to.deep.equal([10, 6, 2]);
      expect((await signup.get('a'))?.state).to.deep.equal({ n: 2, m: 10 });
      expect((await details())?.state).to.deep.equal({ n: 1, m: 5, newer: true });
    });

    it('rolls back a step with a mistake, and names it @long', async () => {
      const { database, namespace } = services;
      const events = { 'signup.requested': z.object({ n: z.number() }), 'card.charge': z.object({ cents: z.number() }) };
      const eventing = createEventing({ service: 'shop', namespace, database, events, strict: true, onError: () => undefined });
      opened.push(eventing);
      type Careless = Record<'goTo' | 'publish' | 'undoWith' | 'deadline' | 'done', (...args: unknown[]) => Careless>;
      const mistakes: Record<string, (saga: Careless) => unknown> = {
        'state: text: Invalid input': (saga) => saga.goTo('one', { text: 1 }),
        'state: must have at most 1 MiB': (saga) => saga.goTo('one', { text: 'x'.repeat(2 ** 20) }),
        'state: has characters that PostgreSQL cannot store': (saga) => saga.goTo('one', { text: '\0' }),
        'state: must be a JSON object': (saga) => saga.goTo('one', []),
        'step: "tow" is not one of one': (saga) => saga.goTo('tow'),
        'the option events has no "card.chrage"': (saga) => saga.publish('card.chrage', {}),
        'data of card.charge: cents': (saga) => saga.undoWith('card.charge', {}),
        'deadline: must be a number': (saga) => saga.deadline(NaN),
        'goTo: the saga has ended': (saga) => saga.done().goTo('one'),
      };
      let kept: Careless | undefined;
      const signup = eventing
        .saga('signup', { steps: ['one'], state: z.object({ text: z.string() }), ...once })
        .start('signup.requested', ({ data }, begin) => {
          kept = begin('one', { text: '' }).publish('card.charge', { cents: 1 }) as unknown as Careless;
          return Object.values(mistakes)[data.n]?.(kept);
        });
      await eventing.start();
      for (const [n, message] of Object.keys(mistakes).entries()) {
        await play(['signup.requested', { data: { n } }]);
        expect((await letters())[n]).to.include(message);
      }
      expect([await signup.get('a'), await published(services)]).to.deep.equal([undefined, []]);
      expect(() => kept?.publish('card.charge', { cents: 1 })).to.throw('the handler of this step has ended');
    });

    for (const [what, change, error] of [
      ['step', `step = 'newer'`, 'no step "newer"'],
      ['state', `state = '{"cents": "9.00"}'`, 'a schema that refuses its stored state'],
    ])
      it(`leaves an event to a newer instance when it does not know the ${what}, and still fails on request`, async () => {
        const eventing = open();
        const signup = declareSignup(eventing, once);
        await eventing.start();
        await play('signup.requested', 'seat.reserved');
        await services.pool.query(`update eventing.sagas set ${change}`);
        // As a timer, so that it does not wait in the memory of the next test.
        const timer = { consumer: 'signup', key: 'k', inMs: 0, type: 'card.charged', subject: 'a', data: {} };
        await services.database.transaction((tx) => eventing.schedule(tx, timer));
        await until(() => errors.length > 0 || letters().then(({ length }) => length > 0));
        expect(errors.join()).to.include('it will be retried').and.to.include(error);
        await eventing.stop();
        await requestSagaFailure(services.database, 'shop.signup', 'a', 'stuck');
        await eventing.start();
        await until(async () => (await signup.get('a'))?.reason === 'stuck');
        expect(await published(services)).to.include('seat.release');
      });
  });

  it('keeps the tenant for early events, the deadline, what it publishes, and a failure that was requested while it was down', async () => {
    const tenant = new AsyncLocalStorage<string | undefined>();
    const eventing = open({ extensions: () => ({ tenant: tenant.getStore() }) });
    const calls: string[] = [];
    eventing.use(({ events: [event] }, next) => tenant.run(event['tenant'] as string | undefined, next));
    declareSignup(eventing, {}, (name, subject) => calls.push(`${subject} ${name} ${tenant.getStore()}`));
    await eventing.start();
    const [acme, bolt] = [{ extensions: { tenant: 'acme' } }, { subject: 'b', extensions: { tenant: 'bolt' } }];
    await play(['seat.reserved', { ...acme, eventId: 'early', correlationId: 'flow' }]);
    await play(
      ['signup.requested', { ...acme, data: { ms: 0 } }],
      ['signup.requested', bolt],
      ['seat.reserved', { subject: 'b' }],
    );
    await services.effects(5);
    await eventing.stop();
    expect(await requestSagaFailure(services.database, 'shop.signup', 'a', 'by hand')).to.equal(false);
    expect(await requestSagaFailure(services.database, 'shop.signup', 'b', 'by hand')).to.equal(true);
    expect(await details('b')).to.deep.include({ isFailRequested: true, undo: ['seat.release'], extensions: { tenant: 'bolt' } });
    eventing.use(({ events: [{ type }] }, next) => (calls.push(`${type} ${tenant.getStore()}`), next()));
    await eventing.start();
    await eventing.idle();
    expect(calls).to.have.members([
      'a start acme',
      'a reserved acme',
      'a deadline acme',
      'b start bolt',
      'b reserved undefined',
      'saga.fail bolt',
    ]);
    const log = (fields: string, condition = 'true') =>
      column(
        services,
        `select concat_ws(' ', ${fields}) from eventing.event_log where service = 'shop' and ${condition} order by subject, position`,
      );
    expect(await log(`type, metadata #>> '{extensions,tenant}'`)).to.deep.equal(
      ['acme', 'bolt'].flatMap((name) => ['seat.reserve', 'card.charge', 'seat.release'].map((type) => `${type} ${name}`)),
    );
    const flow = await log(`metadata ->> 'correlationid', metadata ->> 'causationid'`, `type = 'card.charge' and subject = 'a'`);
    expect(flow).to.deep.equal(['flow early']);
  });

  it('lists by step and age in pages, and counts', async () => {
    const eventing = open();
    const signup = declareSignup(eventing);
    await eventing.start();
    for (const subject of ['a', 'b', 'c', 'd']) await play(['signup.requested', { subject }]);
    await play(['seat.reserved', { subject: 'b' }], ['seat.reserved', { subject: 'e' }]);
    await services.pool.query(
      `update eventing.sagas set since = date_trunc('second', now()) - interval '2 days' where subject in ('b', 'c', 'd')`,
    );
    const subjectsOf = ({ data }: { data: readonly { subject: string }[] }) => data.map(({ subject }) => subject).join('');
    const first = await signup.list({ limit: 2 });
    const second = await signup.list({ limit: 2, cursor: first.nextCursor });
    expect([subjectsOf(first), subjectsOf(second), second.nextCursor]).to.deep.equal(['bc', 'da', null]);
    expect(first.data[0]).to.deep.include({ step: 'charging', state: { cents: 900 } });
    expect(subjectsOf(await signup.list({ step: 'reserving', olderThanMs: day }))).to.equal('cd');
    expect(subjectsOf(await listSagas(services.database, { consumer: 'shop.signup', step: 'not started' }))).to.equal('e');
    const counts = await countSagas(services.database, 'shop');
    expect(counts.map(({ step, count }) => `${step} ${count}`)).to.deep.equal(['charging 1', 'not started 1', 'reserving 3']);
    for (const bad of [{ limit: 0 }, { cursor: 'x' }, { olderThanMs: -1 }, { step: 'chraging' }, { older: 1 }])
      expect(await signup.list(bad as never).catch((error: unknown) => error)).to.be.instanceOf(InvalidValue);
  });

  it('ends a page at 8 MiB, and a history at 50 steps', async () => {
    const eventing = open();
    const signup = declareSignup(eventing);
    await eventing.start();
    await play('signup.requested');
    await services.pool.query(`update eventing.sagas set history = (select jsonb_agg(n) from generate_series(1, 50) n);
      insert into eventing.sagas (consumer, subject, step, since, state)
      select 'shop.signup', n, 'done', '2020-01-01', jsonb_build_object('text', repeat('x', 1000000)) from generate_series(1, 12) n`);
    await play('seat.reserved');
    const { history = [] } = (await details()) ?? {};
    expect([history.length, history.at(-1)?.step]).to.deep.equal([50, 'charging']);
    const { data, nextCursor } = await signup.list({ step: 'done' });
    expect([data.length, (await signup.list({ step: 'done', cursor: nextCursor })).data.length]).to.deep.equal([9, 3]);
  });

  it('finds a subject by its key, also in a saga that the statistics do not know', async () => {
    await services.pool.query(`insert into eventing.sagas (consumer, subject, step, since)
      select 'shop.older', gen_random_uuid(), 'done', now() from generate_series(1, 3000); analyze eventing.sagas`);
    const plan = await column(services, `explain select from eventing.sagas where ${isSaga} for update`, 'shop.signup', 'a');
    expect(plan.join()).to.include('sagas_pkey');
  });

  it('deletes ended sagas with the inbox, and early events without a start after a day @long', async () => {
    const eventing = open();
    declareSignup(eventing, once, (name) => {
      if (name === 'late-charged') throw new PermanentError('broken');
    });
    await eventing.start();
    const histories = {
      ended: ['signup.requested', 'seat.reserved', 'card.charged'],
      recent: ['signup.requested', 'seat.reserved', 'card.charged'],
      letter: ['card.declined', 'card.charged', 'signup.requested', 'seat.reserved'],
      running: ['signup.requested', 'card.charged'],
      early: ['card.charged'],
      renewed: ['card.charged'],
    };
    for (const [subject, types] of Object.entries(histories)) for (const type of types) await play([type, { subject }]);
    await services.pool.query(`
      update eventing.sagas set since = since - interval '25 hours', ended_at = ended_at - interval '1 day' * (case when subject = 'recent' then 29 else 31 end);
      update eventing.saga_events set stored_at = stored_at - interval '25 hours'`);
    await play(['card.declined', { subject: 'renewed' }]);
    const log = { database: services.database, service: 'shop' };
    const retention = new Retention({ log, inboxMs: 30 * day, others: expiriesOfSagas('shop', 30 * day) });
    retention.start();
    // Retention deletes the row of a saga that never started last, after its early events.
    await until(async () => !(await column(services, 'select subject from eventing.sagas')).includes('early'));
    await retention.drain();
    expect(await column(services, 'select subject from eventing.sagas')).to.have.members([
      'recent',
      'letter',
      'running',
      'renewed',
    ]);
    expect(await column(services, 'select subject from eventing.saga_events')).to.have.members(['letter', 'running', 'renewed']);
  });

  it('keeps an ended saga, and early events without a start, while the subject has a dead letter @long', async () => {
    const eventing = open();
    let isMended = false;
    declareSignup(eventing, once, (name, subject) => {
      if (!isMended && (name === 'late-charged' || subject === 'early')) throw new PermanentError('broken');
    });
    await eventing.start();
    await play(['signup.requested', { data: { ms: 0 } }], 'card.charged');
    await play(['seat.reserved', { subject: 'early' }], ['signup.requested', { subject: 'early' }]);
    await play(['card.charged', { subject: 'expired' }], ['card.declined', { subject: 'expired' }]);
    await services.pool.query(`
      update eventing.sagas set since = since - interval '2 days', ended_at = ended_at - interval '31 days' where subject <> 'expired';
      update eventing.saga_events set stored_at = stored_at - interval '2 days'`);
    const log = { database: services.database, service: 'shop' };
    const retention = new Retention({ log, inboxMs: 30 * day, others: expiriesOfSagas('shop', 30 * day) });
    retention.start();
    await until(async () => (await details('expired'))?.waiting.length === 0);
    await retention.drain();
    isMended = true;
    await redrive();
    await eventing.idle();
    expect([await published(services), await published(services, 'early')]).to.deep.equal([
      ['seat.reserve', 'card.refund'],
      ['seat.reserve', 'card.charge'],
    ]);
  });

  it('is removed with its consumer only by force', async () => {
    const eventing = open();
    declareSignup(eventing);
    await eventing.start();
    await play('signup.requested', 'card.charged');
    await eventing.stop();
    const remove = (force: boolean) =>
      removeSubscription(services.database, 'shop.signup', { force, also: (tx) => removeSagas(tx, 'shop.signup', force) });
    expect(String(await failureOf(remove(false)))).to.include('Sagas of shop.signup are running, or waiting to start: 1');
    expect((await details())?.waiting).to.have.length(1);
    await remove(true);
    expect([await details(), await countOf(services, 'saga_events'), await countOf(services, 'jobs')]).to.deep.equal([
      undefined,
      0,
      0,
    ]);
  });

  it('is removed without a broker, also when it has no deadline', async () => {
    const eventing = open();
    declareSignup(eventing);
    await eventing.start();
    await play('card.charged');
    await eventing.stop();
    await removeSubscription(services.database, 'shop.signup', {
      force: true,
      also: (tx) => removeSagas(tx, 'shop.signup', true),
    });
    expect(await details()).to.equal(undefined);
  });

  it('refuses a declaration with a mistake', () => {
    const eventing = open();
    const declare = (options: object) => () => eventing.saga('bad', options as never);
    expect(declare({})).to.throw(InvalidValue, 'steps: must be a list');
    expect(declare({ steps: [] })).to.throw(InvalidValue, 'steps: must name at least one step');
    expect(declare({ steps: ['done'] })).to.throw(InvalidValue, 'every saga has the step "done"');
    expect(declare({ steps: ['a'], state: {} })).to.throw(InvalidValue, 'state: must be a Standard Schema');
    expect(declare({ steps: ['a'], transaction: false })).to.throw(InvalidValue, 'transaction: is not an option');
    const signup = declareSignup(eventing);
    expect(() => eventing.consumer('signup')).to.throw(InvalidValue, 'already exists');
    expect(() => signup.on('charging', 'card.charged', () => undefined)).to.throw(
      InvalidValue,
      'already has a handler for "card.charged" in "charging"',
    );
    expect(() => signup.on('chraging' as never, 'card.charged', () => undefined)).to.throw(InvalidValue, 'step: "chraging"');
    expect(() => signup.onDeadline(() => undefined)).to.throw(InvalidValue, 'already has one');
  });
});
