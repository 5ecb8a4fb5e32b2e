import { once } from 'node:events';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect } from 'chai';
import type pg from 'pg';
import { z } from 'zod';
import { throughMiddleware } from '../../src/engine/middleware.js';
import {
  createEventing,
  type ErrorContext,
  InvalidValue,
  type Middleware,
  type MiddlewareCall,
  PermanentError,
  RetryAfter,
} from '../../src/index.js';
import { countOf, gate, Services, textOf, writeEffect } from '../support/services.js';

const retry = { attempts: 1, delays: [] };
const failing = (message: string) => (): Promise<never> => Promise.reject(new Error(message));

describe('A chain of middleware', () => {
  const run = async (middleware: Middleware<never>, handler: () => Promise<unknown> = nextTurn) => {
    const calls = { begun: 0, ended: 0 };
    const handle = async (): Promise<void> => {
      calls.begun += 1;
      await nextTurn();
      calls.ended += 1;
      await handler();
    };
    const outer: Middleware<never> = (_, next) => next();
    const call = { consumer: 'shop' } as MiddlewareCall<never>;
    const outcome = await throughMiddleware([outer, middleware], call, handle).then(() => 'done', String);
    expect(calls.ended, 'handlers that have ended').to.equal(calls.begun);
    return [outcome, calls.begun];
  };

  it('waits for a handler that the middleware does not await, and fails with it', async () => {
    expect(await run((_, next) => void next())).to.deep.equal(['done', 1]);
    expect(await run((_, next) => void next(), failing('no'))).to.deep.equal(['Error: no', 1]);
  });

  it('fails with an error that the middleware has caught', async () => {
    expect(await run((_, next) => next().catch(() => undefined), failing('no'))).to.deep.equal(['Error: no', 1]);
  });

  it('fails with the error of the middleware, when the handler has ended', async () => {
    expect(await run(failing('before'))).to.deep.equal(['Error: before', 0]);
    expect(await run((_, next) => next().then(failing('after')))).to.deep.equal(['Error: after', 1]);
    expect(await run((_, next) => next().catch(failing('own')), failing('no'))).to.deep.equal(['Error: own', 1]);
    expect(await run((_, next) => (void next(), failing('beside')()))).to.deep.equal(['Error: beside', 1]);
  });

  it('runs the handler once and fails when next is called twice', async () => {
    const twice: Middleware<never> = (_, next) => next().finally(() => void next());
    expect(await run(twice)).to.deep.equal(['Error: The middleware twice of shop called next() twice', 1]);
    expect(await run(twice, failing('no'))).to.deep.equal(['Error: no', 1]);
  });

  it('fails without next, and runs no handler for a late call', async () => {
    const kept: (() => Promise<void>)[] = [];
    expect(await run((_, next) => kept.push(next))).to.deep.equal([
      'Error: A middleware of shop returned without calling next()',
      0,
    ]);
    expect(await kept[0]?.().catch(String)).to.include('after it had returned');
  });
});

describe('Middleware', () => {
  let services: Services;
  afterEach(() => services.close());

  describe('on its own', () => {
    beforeEach(async function () {
      services = await Services.create(this);
    });

    it('rolls back when it throws after the handler, and decides with its own error', async () => {
      const shop = services.open().on('thing.made', writeEffect);
      const seen: string[] = [];
      shop.use(async ({ events: [{ subject }], attempt }, next) => {
        await next();
        if (seen.push(`${subject} ${attempt}`) === 1) throw new RetryAfter(0);
        if (subject === 'b') throw new PermanentError('no');
      });
      await shop.start();
      await services.publish(shop, ['a']);
      await services.effects(1);
      await services.publish(shop, ['b']);
      expect(await services.deadLetters('shop', 1)).to.deep.equal(['b rejected']);
      expect([seen, await services.effects()]).to.deep.equal([['a 1', 'a 1', 'b 1'], ['a']]);
    });

    it('sees checked data, and no event that is invalid or was handled before', async () => {
      const { namespace, database } = services;
      const events = { 'thing.made': z.object({ text: z.string().startsWith('a').toUpperCase() }) };
      const worker = createEventing({
        service: 'worker',
        namespace,
        database,
        broker: 'memory',
        events,
        onError: () => undefined,
      });
      const seen: string[] = [];
      worker.on('thing.made', writeEffect).use(({ events: [event] }, next) => (seen.push(textOf(event)), next()));
      const shop = services.open();
      try {
        await Promise.all([worker.start(), shop.start()]);
        const event = { type: 'thing.made', subject: 'a', eventId: 'same', data: { text: 'a' } };
        await database.transaction((tx) => shop.publish(tx, [event, event]));
        await services.publish(shop, ['b']);
        await shop.idle();
        expect([seen, await services.deadLetters('worker', 1)]).to.deep.equal([['A'], ['b invalid']]);
      } finally {
        await worker.stop();
      }
    });

    it('counts towards timeoutMs, and starts no handler afterwards', async () => {
      const shop = services.open();
      const outcomes: string[] = [];
      shop
        .consumer('mail', { transaction: false, timeoutMs: 1, retry })
        .on('thing.made', () => outcomes.push('handled'))
        .use(async ({ signal }, next) => {
          if (!signal.aborted) await once(signal, 'abort');
          outcomes.push(await next().then(String, String));
        });
      await shop.start();
      await services.publish(shop, ['a']);
      expect(await services.deadLetters('shop.mail', 1)).to.deep.equal(['a exhausted']);
      expect(outcomes).to.deep.equal(['HandlerTimeout: the handler timed out after 1 ms (timeoutMs)']);
    });

    it('keeps the signal in a copy of the call or of the context', async () => {
      const shop = services.open();
      const signals: unknown[] = [];
      shop.use((call, next) => (signals.push(call.signal, { ...call }.signal), next()));
      shop.on('thing.made', async (event, tx, context) => {
        signals.push({ ...context }.signal, (Object.create(context) as typeof context).signal, new Proxy(context, {}).signal);
        await writeEffect(event, tx);
      });
      await shop.start();
      await services.publish(shop, ['a']);
      await services.effects(1);
      expect([signals.length, new Set(signals).size]).to.deep.equal([5, 1]);
      expect(signals[0]).to.be.instanceOf(AbortSignal);
    });

    it('finishes a call that a pause meets in the middleware', async () => {
      const [entered, paused] = [gate(), gate()];
      const shop = services.open().on('thing.made', writeEffect);
      await shop.use((_, next) => (entered.open(), paused.opened.then(next))).start();
      await services.publish(shop, ['a']);
      await entered.opened;
      await shop.pause();
      paused.open();
      expect(await services.effects(1)).to.deep.equal(['a']);
    });

    it('does not run while the rate limit lacks tokens for all handlers', async () => {
      const shop = services.open({ rateLimit: { max: 2, perMs: 1 } });
      let calls = 0;
      shop.on('thing.made', writeEffect).on('thing.*', writeEffect);
      await shop.use((_, next) => ((calls += 1), next())).start();
      await services.publish(shop, ['a']);
      expect([await services.effects(2), calls]).to.deep.equal([['a', 'a'], 1]);
    });

    it('can take a role without rights in the schema, for timers and ordered events too', async () => {
      const role = services.namespace;
      await services.pool.query(`create role ${role}; grant all on effect, effect_position_seq to ${role}`);
      const shop = services
        .open()
        .use(({ onTransaction }, next) => (onTransaction((tx) => tx.query(`set local role ${role}`)), next()));
      const write = (_: unknown, tx: pg.PoolClient) => tx.query('insert into effect (text) values (current_user)');
      shop.on('thing.*', write).consumer('ordered', { ordered: true }).on('thing.*', write);
      shop
        .consumer('free', { transaction: false })
        .on('thing.*', (event, { transaction }) => transaction((tx) => write(event, tx)));
      try {
        await shop.start();
        await services.publish(shop, ['a']);
        for (const consumer of [undefined, 'ordered', 'free'])
          await services.database.transaction((tx) =>
            shop.schedule(tx, { key: `${consumer}`, consumer, inMs: 0, type: 'thing.due', subject: 'a', data: {} }),
          );
        await shop.idle();
        expect(await services.effects()).to.deep.equal(Array.from({ length: 6 }, () => role));
        expect([await countOf(services, 'timers'), await countOf(services, 'jobs'), services.errors.all]).to.deep.equal([
          0,
          0,
          [],
        ]);
      } finally {
        await shop.stop();
        await services.pool.query(`drop owned by ${role}; drop role ${role}`);
      }
    });

    it('has no tx without a transaction, and does not undo the work that has committed', async () => {
      const reports: [string, ErrorContext][] = [];
      const shop = services.open({ onError: (error, context) => reports.push([String(error), context]) });
      shop
        .consumer('mail', { transaction: false })
        .on('thing.made', (event, { transaction }) => void transaction((tx) => writeEffect(event, tx)))
        .use(async (call, next) => {
          call.onTransaction((tx) => writeEffect({ data: { text: `has tx: ${'tx' in call}` } }, tx));
          await next();
          call.onTransaction(() => undefined);
        });
      await shop.start();
      await services.publish(shop, ['a']);
      await shop.idle();
      expect(await services.effects()).to.deep.equal(['has tx: false', 'a']);
      expect(reports).to.have.length(1);
      expect(reports[0]?.[0]).to.include('does not run again: Error: Call onTransaction() before next()');
      expect(reports[0]?.[1]).to.nested.include({ part: 'handler', consumer: 'shop.mail', attempt: 1, 'event.subject': 'a' });
    });

    it('fails only the event of a batch that it refuses', async () => {
      const shop = services.open();
      shop
        .consumer('report', { retry })
        .use(({ events }, next) => (events.some(({ subject }) => subject === 'c') ? failing('no')() : next()))
        .onBatch('thing.made', async (events, tx) => {
          for (const event of events) await writeEffect(event, tx);
        });
      await shop.start();
      await services.publish(shop, Array.from('abcde'));
      await shop.idle();
      expect(await services.effects()).to.have.members(Array.from('abde'));
      expect(await services.deadLetters('shop.report', 1)).to.deep.equal(['c exhausted']);
    });

    it('must be a function that is added before the start', async () => {
      const shop = services.open();
      const all = [shop, shop.consumer('mail')];
      for (const one of all) expect(() => one.use({} as never)).to.throw(InvalidValue, 'middleware: must be a function');
      await shop.start();
      for (const one of all) expect(() => one.use((_, next) => next())).to.throw('before start()');
    });
  });
});
