import Router from '@koa/router';
import { catalog } from '@ordermill/contracts';
import type { EventBus, PostgresUnitOfWork } from '@ordermill/eventing/event-sourcing';
import { Clock } from '@ordermill/kernel';
import { expect } from 'chai';
import sinon from 'sinon';
import {
  defineOperation,
  defineTypeOrmService,
  extendService,
  mount,
  type PrincipalState,
  readEnvironment,
  type Wiring,
} from '../../src/index.js';
import { approvalSettings, subscribersOf, wireService } from '../../src/internal.js';
import { bareService } from '../support/host.js';

const nothing = () => Promise.resolve();
const routeAt = (path: string) => new Router<PrincipalState>().get(path, nothing);

class LoggedClock {
  constructor(readonly inner: Clock) {}
  now = () => this.inner.now();
}

class AddNotes {
  up = nothing;
  down = nothing;
}

const guarded = (sensitive: boolean) =>
  new Router<PrincipalState>({ prefix: '/api/orders/admin', sensitive }).use(nothing).get('/report', nothing);

const mounted = (access: 'anyone' | 'user') =>
  mount(
    {
      report: defineOperation({ method: 'get', path: '/api/orders/report', tag: 'Reports', summary: '', access, responses: {} }),
    },
    { report: nothing },
  );

describe('A mistake in an extension', () => {
  const base = bareService('order', { router: routeAt('/api/orders/:id'), timers: { 'order.dispatch-due': nothing } });
  const assemble = (extension: object) => {
    const module = extendService(base, extension);
    return module.adapters(wireService(module, readEnvironment({}, module.settings), {} as PostgresUnitOfWork, {} as EventBus));
  };
  const returning = (adapters: object) => ({ adapters: () => adapters });
  const wiring = (wire: (wiring: Wiring) => void) => ({ wire });
  const mistakes: readonly (readonly [string, object, string])[] = [
    ['a misspelt key', { adaptors: nothing }, 'unknown key "adaptors"'],
    ['a misspelt key of the adapters', returning({ routes: routeAt('/api/orders/x') }), 'unknown key "routes"'],
    ['async adapters', { adapters: () => Promise.resolve({}) }, 'Remove "async"'],
    ['a timeout without an end', { timeoutMs: Infinity }, 'timeoutMs must be a number of milliseconds'],
    ['an async wire', { wire: nothing }, 'the result of wire() is a promise'],
    ['a migration without a timestamp', { migrations: [AddNotes] }, 'as in AddNotes1770000000000'],
    ['middleware that capitals would skip', returning({ router: guarded(false) }), '{ sensitive: true }'],
    ['an unknown event', returning({ handlers: { 'order.shipped': nothing } }), 'unknown event "order.shipped"'],
    ['an unknown timer', returning({ timers: { 'order.due': nothing } }), 'Its timers: order.dispatch-due'],
    ['a replaced type without a handler', { replaces: ['order.dispatch-due'] }, 'replaces lists "order.dispatch-due"'],
    ['a redefined event', { catalog: { 'order.sent': { ...catalog['order.sent'] } } }, 'defines it already'],
    ['a definition under another type', { catalog: { 'stock.sent': catalog['order.sent'] } }, "defineEvent('stock.sent'"],
    ['a route of another service', returning({ router: routeAt('/api/ordersx') }), 'below /api/orders'],
    ['a route that is taken', returning({ openRouter: routeAt('/api/orders/:number') }), 'GET /api/orders/:number is taken'],
    ['middleware instead of a router', returning({ router: routeAt('/api/orders/x').routes() }), 'must be a Router'],
    [
      'a public operation behind the sign-in',
      returning({ router: mounted('anyone') }),
      'move the operation report out of router',
    ],
    ['a private operation without it', returning({ openRouter: mounted('user') }), 'move the operation report out of openRouter'],
    ['an instance instead of a class', wiring(({ provide }) => provide(Clock, {} as never)), 'value(Port, instance)'],
    [
      'a class that is not bound',
      { adapters: (get: (token: unknown) => object) => get(LoggedClock) },
      'LoggedClock is not bound',
    ],
  ];
  for (const [mistake, extension, message] of mistakes)
    it(`stops the start: ${mistake}`, () => expect(() => assemble(extension)).to.throw(message));

  it('is not found in a guarded router that minds the letter case', () => {
    expect(() => assemble(returning({ router: guarded(true) }))).not.to.throw();
  });

  it('fails a handler that never ends, so that the service continues', async () => {
    const { handlers } = assemble(returning({ handlers: { 'order.sent': () => new Promise(() => undefined) } }));
    const clock = sinon.useFakeTimers({ toFake: ['setTimeout'] });
    const outcome = handlers['order.sent']?.({} as never).catch(String);
    clock.tick(60_000);
    clock.restore();
    expect(await outcome).to.contain('did not end within 60 seconds');
  });
});

describe('The name of an added service', () => {
  const define = (name: string) => () => defineTypeOrmService({ name, adapters: () => undefined });

  it('must fit into a path, a database and a host name', () => {
    for (const name of ['', 'Inventory', 'my.stock', 'my_stock', '2nd', 'stock-', 'a'.repeat(31)])
      expect(define(name), name).to.throw('not a valid name');
    expect(define('gift-cards')).not.to.throw();
  });

  it("must not be a name, path, source or setting of Ordermill's", () => {
    for (const name of ['order', 'orders', 'events', 'event-store', 'ops', 'gateway', 'timers', 'database'])
      expect(define(name), name).to.throw('is taken');
  });

  it('is read from a list as people type it, and checked', () => {
    const read = (ORDER_APPROVALS: string) => readEnvironment({ ORDER_APPROVALS }, approvalSettings).ORDER_APPROVALS;
    expect(read(' Inventory, fraud,inventory, ')).to.deep.equal(['inventory', 'fraud']);
    expect(() => read('inventory,payment')).to.throw(/ORDER_APPROVALS: .*"payment" is taken/);
  });

  it('gives an approving service its queue in advance', () => {
    expect(subscribersOf({ ORDER_APPROVALS: 'fraud' })).to.deep.equal({
      'fraud.orders': { patterns: ['order.*'], ordered: true },
    });
  });
});
