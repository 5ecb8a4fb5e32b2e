import { until } from '@ordermill/testbed';
import { expect } from 'chai';
import { z } from 'zod';
import { createEventing, type NewEvent, PermanentError } from '../../../src/index.js';
import { Retention } from '../../../src/outbox/retention.js';
import { expiriesOfSagas } from '../../../src/features/sagas/feature.js';
import { countOf, gate, type Services } from '../../support/services.js';
import { column, declareSignup, never, published, send } from './signup.js';
import { day, type Instance, once, useSagaFixture } from './fixture.js';

describe('sagas', () => {
  const { started, opened, open, sendToOther, play, details, letters, redrive, waitsForLock } = useSagaFixture();
  let services: Services;
  let world: Instance;
  before(() => {
    ({ services, world } = started());
  });

  describe('early events', () => {
    it('keeps their order, also before a new event and a deadline, and stores a copy once', async () => {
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

    it('gives one that fails its own dead letter, goes on with the others, and takes it after a redrive', async () => {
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

    for (const next of ['event', 'deadline'])
      it(`takes one whose handler a deploy has added, before the next ${next}`, async () => {
        const declare = (eventing: Instance) =>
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
  });

  it('ignores a deadline that was replaced while it waited for the step, and one that comes back as a dead letter', async () => {
    const eventing = open();
    const [held, fired] = [gate(), gate()];
    let [deadlines, isBroken] = [0, true];
    const declare = (instance: Instance) =>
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
    it('rolls back a step with a mistake, and names it', async () => {
      const { database, namespace } = services;
      const events = { 'signup.requested': z.object({ n: z.number() }), 'card.charge': z.object({ cents: z.number() }) };
      const eventing = createEventing({
        service: 'shop',
        namespace,
        database,
        broker: 'memory',
        events,
        strict: true,
        onError: () => undefined,
      });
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
  });

  it('deletes ended sagas with the inbox, and early events without a start after a day', async () => {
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

  it('keeps an ended saga, and early events without a start, while the subject has a dead letter', async () => {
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
});
