import { AsyncLocalStorage } from 'node:async_hooks';
import { until } from '@ordermill/testbed';
import { expect } from 'chai';
import { z } from 'zod';
import { createEventing, InvalidValue } from '../../../src/index.js';
import { removeSubscription } from '../../../src/runtime/subscriptions.js';
import { isSaga } from '../../../src/features/sagas/saga-rows.js';
import { countSagas, listSagas, removeSagas, requestSagaFailure } from '../../../src/features/sagas/stored-sagas.js';
import { failureOf } from '../../clients/loans.js';
import { countOf, gate, type Services } from '../../support/services.js';
import { column, declareSignup, never, published, send } from './signup.js';
import { day, type Instance, once, useSagaFixture } from './fixture.js';

describe('sagas', () => {
  const { started, opened, errors, open, sendToOther, play, details, letters, waitsForLock } = useSagaFixture();
  let services: Services;
  let world: Instance;
  before(() => {
    ({ services, world } = started());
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
    it('offers them after each change of step, and passes the leftovers to the end', async () => {
      const eventing = open();
      const signup = declareSignup(eventing);
      await eventing.start();
      await play('card.declined', 'card.charged', 'card.declined', 'seat.reserved');
      expect(await signup.get('a')).to.equal(undefined);
      expect((await details())?.waiting).to.have.length(4);
      await play('signup.requested');
      expect(await services.effects()).to.deep.equal(['a start', 'a reserved', 'a declined', 'a late-charged']);
      expect(await details()).to.deep.include({ step: 'failed', waiting: [], ignored: 0 });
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

  describe('state', () => {
    it('is transformed once, keeps unknown fields, and shows a change at once; so is the data of an early event', async () => {
      const doubled = z.number().transform((n) => 2 * n);
      const { database, namespace } = services;
      const events = { 'seat.reserved': z.object({ n: doubled }) };
      const eventing = createEventing({ service: 'shop', namespace, database, broker: 'memory', events });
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

  it('is removed with its consumer only by force', async () => {
    const eventing = open();
    declareSignup(eventing);
    await eventing.start();
    await play('signup.requested', 'card.charged');
    await eventing.stop();
    const remove = (force: boolean) =>
      removeSubscription(services.database, 'shop.signup', {
        force,
        removeFeatureRows: (tx) => removeSagas(tx, 'shop.signup', force),
      });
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
      removeFeatureRows: (tx) => removeSagas(tx, 'shop.signup', true),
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
