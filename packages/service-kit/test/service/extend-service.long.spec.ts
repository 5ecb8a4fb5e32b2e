import { AsyncResource } from 'node:async_hooks';
import Router from '@koa/router';
import { defineEvent } from '@ordermill/contracts';
import { Database, PostgresUnitOfWork } from '@ordermill/eventing/event-sourcing';
import { Arrivals } from '@ordermill/testbed/eventing';
import { Clock } from '@ordermill/kernel';
import { expect } from 'chai';
import sinon from 'sinon';
import { z } from 'zod';
import { defineTypeOrmService, extendService, type PrincipalState, requireAdmin, TypeOrmUnitOfWork } from '../../src/index.js';
import { bareService, failureOf, startHost, stopHosts } from '../support/host.js';
import { appendOrderEvent } from '../support/orders.js';

const answering = (path: string, text: string) => new Router<PrincipalState>().get(path, (ctx) => void (ctx.body = text));
const asAnn = { headers: { user: 'ann' } };

describe('extendService', () => {
  afterEach(stopHosts);

  it('replaces bindings, with the settings of each extension, and runs its migrations and background work', async () => {
    class AddNotes1770000000000 {
      up = (runner: { query(text: string): Promise<unknown> }) => runner.query('create table notes (text text)');
      down = () => Promise.resolve();
    }
    const background = { start: sinon.spy(), drain: sinon.fake.resolves(undefined) };
    const base = bareService('order');
    const first = extendService(base, {
      migrations: [AddNotes1770000000000],
      wire: ({ value }) => value(Clock, { now: () => new Date(0) }),
      adapters: () => ({ background }),
    });
    const second = extendService(first, {
      settings: z.object({ TODAY: z.iso.date() }),
      wire: ({ value }, { TODAY }) => value(Clock, { now: () => new Date(TODAY) }),
    });
    const { get } = await startHost([second], { env: { TODAY: '2030-01-01' } });
    expect(get(base, Clock).now()).to.deep.equal(new Date('2030-01-01'));
    expect(await get(base, Database).query({ text: 'select * from notes' })).to.deep.equal([]);
    expect(base.migrations).to.deep.equal([]);
    await stopHosts();
    expect([background.start.callCount, background.drain.callCount]).to.deep.equal([1, 1]);
  });

  it('replaces a handler that can call the base, and subscribes to new types', async () => {
    const calls = new Arrivals<string>();
    const note = (text: string) => Promise.resolve(calls.add(text));
    const restocked = defineEvent('stock.restocked', z.object({ sku: z.string() }), { description: 'Pieces arrived.' });
    const order = extendService(bareService('order', { handlers: { 'order.delivered': () => note('base') } }), {
      catalog: { 'stock.restocked': restocked },
      adapters: (_get, base) => ({
        handlers: {
          'order.delivered': async (event) => {
            await base.handlers['order.delivered']?.(event);
            await note(`extension ${event.data.amount}`);
          },
          'stock.restocked': ({ data }) => note(data.sku),
        },
      }),
    });
    const stock = defineTypeOrmService({ name: 'stock', adapters: () => undefined });
    const { get } = await startHost([order, stock]);
    const subject = await appendOrderEvent(get(order, Database), 'order.delivered');
    await calls.until((all) => all.length === 2);
    const unitOfWork = get(stock, TypeOrmUnitOfWork);
    await unitOfWork.run(() => unitOfWork.publish({ type: 'stock.restocked', subject, data: { sku: 'MUG' } }));
    await calls.until((all) => all.length === 3);
    expect(calls.all).to.deep.equal(['base', 'extension 20.00', 'MUG']);
  });

  it('gives up a handler that hangs, pauses before it calls it again, and refuses its late changes', async () => {
    const calls = new Arrivals<{ subject: string; at: number; write: () => Promise<unknown> }>();
    const order = extendService(bareService('order'), {
      timeoutMs: 50,
      adapters: (get) => {
        const unitOfWork = get(PostgresUnitOfWork);
        const hang = ({ subject }: { subject: string }) => {
          const write = AsyncResource.bind(() => unitOfWork.run(() => Promise.resolve()));
          calls.add({ subject, at: performance.now(), write });
          return new Promise(() => undefined);
        };
        return { handlers: { 'order.delivered': hang } };
      },
    });
    const { get } = await startHost([order]);
    const subjects = await Promise.all([1, 2, 3].map(() => appendOrderEvent(get(order, Database), 'order.delivered')));
    const callsOf = (subject: string) => calls.all.filter((call) => call.subject === subject);
    await calls.until(() => subjects.every((subject) => callsOf(subject).length >= 2));
    for (const [first, second] of subjects.map(callsOf)) {
      // The first delay is a second, less its jitter.
      expect(Number(second?.at) - Number(first?.at)).to.be.at.least(800);
      expect(await failureOf(() => first?.write())).to.contain('The transaction ended before this call did');
    }
  });

  it('adds routes, whose middleware and authentication reach no other routes', async () => {
    const adminsOnly = new Router<PrincipalState>()
      .use((ctx, next) => {
        requireAdmin(ctx);
        return next();
      })
      .get('/api/orders/report', (ctx) => void (ctx.body = 'report'));
    const order = extendService(bareService('order', { router: answering('/api/orders/:id', 'order') }), {
      adapters: () => ({ router: adminsOnly }),
    });
    const pay = new Router<PrincipalState>().post('/api/payments/:id', (ctx) => void (ctx.body = { isPaid: true }));
    const payment = extendService(bareService('payment', { router: pay }), {
      adapters: () => ({ openRouter: answering('/api/payments/hook', 'open') }),
    });
    const { request } = await startHost([order, payment]);
    expect(await request('/api/orders/report', asAnn)).to.include({ status: 403 });
    expect(await request('/api/orders/1', asAnn)).to.deep.equal({ status: 200, text: 'order' });
    expect(await request('/api/orders/1')).to.include({ status: 401 });
    expect(await request('/api/payments/hook')).to.deep.equal({ status: 200, text: 'open' });
    const withKey = { method: 'POST', headers: { user: 'ann', 'idempotency-key': 'one' } };
    expect(await request('/api/payments/1', withKey)).to.deep.equal({ status: 200, text: '{"isPaid":true}' });
  });

  it('names the faulty settings of the base and of the extension together', async () => {
    const order = extendService(bareService('order'), { settings: z.object({ CARRIER: z.string('must be a name') }) });
    expect(await failureOf(() => startHost([order], { env: { BASE_MODE: 'fast' } })))
      .to.contain('BASE_MODE: must be quick or slow; "fast" was given')
      .and.to.contain('CARRIER: must be a name; it is not set');
  });

  it('does not start two extensions of one service side by side', async () => {
    const base = bareService('order');
    expect(await failureOf(() => startHost([extendService(base, {}), extendService(base, {})]))).to.contain('is listed twice');
  });
});
