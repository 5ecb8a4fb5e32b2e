import { orderPolicyOperations } from '@ordermill/contracts';
import { InProcessEventBus, newId, PostgresUnitOfWork } from '@ordermill/eventing/event-sourcing';
import { InMemoryDeadLetterStore, openTestDatabase } from '@ordermill/testbed/eventing';
import { Clock, IdGenerator } from '@ordermill/kernel';
import { ReplacedBindings, type Resolve, type Token, wireService, type Wiring } from '@ordermill/service-kit';
import { expect } from 'chai';
import sinon from 'sinon';
import { PostgresOrderChanges } from '../../src/adapters/postgres/changes/order-changes.js';
import { PostgresOrderRepository } from '../../src/adapters/postgres/order-repository.js';
import { FollowDispute } from '../../src/application/follow-dispute.js';
import { FollowPayment } from '../../src/application/follow-payment.js';
import { FollowVoucher } from '../../src/application/follow-voucher.js';
import { PlaceOrder as PlainPlaceOrder } from '../../src/application/place-order.js';
import { TimelineRecorder } from '../../src/application/ports/history.js';
import { ShipOrder } from '../../src/application/ship-order.js';
import { holdReasonOf, pendingApprovalsOf } from '../../src/domain/holds.js';
import * as exported from '../../src/index.js';
import {
  Approvers,
  CancelOrder,
  FulfilOrder,
  GuardedOrderPolicy,
  LiveUpdates,
  ManageOrder,
  orderModule,
  OrderPolicy,
  OrderRepository,
  PaymentSummaries,
  PlaceOrder,
  PostgresTimeline,
  ShopRules,
} from '../../src/index.js';
import { plainOrderModule } from '../../src/order.module.js';
import { clock, failure, InMemoryOrders } from '../support/orders.js';

const money = { userId: 'ada', amount: '20.00', currency: 'EUR' };

/** Calls a route as an admin, and resolves with the body of its response. */
const callRoute = async (get: Resolve, method: string, path: string, body = {}): Promise<Record<string, unknown>> => {
  const { router } = orderModule.adapters(get);
  const route = router.stack.find((each) => each.path === path && each.methods.includes(method)) ?? expect.fail(path);
  const state = { principal: { userId: 'root', roles: ['admin'] } };
  const request = { body, rawBody: JSON.stringify(body) };
  const ctx = { state, request, params: { id: newId() }, query: {}, headers: {}, get: () => '', is: () => 'json', body: {} };
  await route.stack.at(-1)?.(ctx as never, () => Promise.resolve());
  return ctx.body;
};

describe('The classes that the order core exports', () => {
  let server: Awaited<ReturnType<typeof openTestDatabase>>;
  before(async () => {
    server = await openTestDatabase(orderModule);
  });
  afterEach(() => sinon.restore());
  after(() => server.database.close());

  const wireShop = (replace: (wiring: Wiring) => void = () => {}, module = orderModule): Resolve => {
    const settings = module.settings.parse({ ORDER_APPROVALS: 'inventory,fraud', FULFILMENT: 'manual' });
    const wire = (wiring: Wiring): void => {
      module.wire(wiring, settings);
      replace(wiring);
    };
    return wireService({ wire }, settings, server.unitOfWork, new InProcessEventBus(new InMemoryDeadLetterStore()));
  };

  it('are what get() returns, and none counts as replaced', () => {
    const get = wireShop();
    for (const type of [PlaceOrder, CancelOrder, ManageOrder, FulfilOrder, LiveUpdates, PostgresTimeline])
      expect(Object.getPrototypeOf(get<object>(type)), type.name).to.equal(type.prototype);
    const tokens = Object.values(exported).filter((value) => typeof value === 'function') as Token<unknown>[];
    expect(tokens.filter((token) => get(ReplacedBindings).has(token))).to.deep.equal([]);
  });

  it('place the same order as the plain classes that the module lists', async () => {
    const withFixedTime = ({ value }: Wiring): void => value(Clock, clock);
    const getPlain = wireShop(withFixedTime, plainOrderModule);
    plainOrderModule.adapters(getPlain);
    const plain = await getPlain(PlainPlaceOrder).execute(money);
    const released = await wireShop(withFixedTime)(PlaceOrder).execute(money);
    expect(pendingApprovalsOf(plain)).to.deep.equal(['fraud', 'inventory']);
    expect(released).to.deep.equal({ ...plain, id: released.id });
  });

  it('are the instances that the routes call', async () => {
    const get = wireShop();
    const reached = new Error('The route has called the stub.');
    sinon.stub(get(PlaceOrder), 'execute').rejects(reached);
    sinon.stub(get(CancelOrder), 'execute').rejects(reached);
    sinon.stub(get(FulfilOrder), 'send').rejects(reached);
    sinon.stub(get(ManageOrder), 'hold').rejects(reached);
    sinon.stub(get(LiveUpdates), 'open').rejects(reached);
    for (const [method, path, body] of [
      ['POST', '/api/orders', { amount: '20.00' }],
      ['DELETE', '/api/orders/:id', {}],
      ['POST', '/api/orders/:id/send', {}],
      ['POST', '/api/orders/:id/hold', {}],
      ['GET', '/api/orders/stream', {}],
    ] as const)
      expect(await failure(callRoute(get, method, path, body)), path).to.equal(reached);
  });

  it('can be replaced for the handlers too', async () => {
    const cancelOrder = sinon.createStubInstance(CancelOrder);
    const timeline = sinon.createStubInstance(PostgresTimeline);
    const get = wireShop(({ value }) => {
      value(CancelOrder, cancelOrder);
      value(PostgresTimeline, timeline);
    });
    await get(FollowPayment).declined('o1');
    await get(FollowVoucher).rejected('o1', 'expired');
    await get(FollowDispute).closed('o1', { disputeId: 'du_1', outcome: 'lost', reversed: true }, 4);
    await get(TimelineRecorder).record({ subject: 'o1', source: '/payment', sequence: '1' });
    expect([cancelOrder.afterFailure.callCount, cancelOrder.afterRefund.callCount]).to.deep.equal([2, 1]);
    expect(timeline.record.callCount).to.equal(1);
  });

  it('get the arguments that the lines of the module name', async () => {
    const shipOrder = sinon.createStubInstance(ShipOrder);
    const changes = sinon.createStubInstance(PostgresOrderChanges);
    const get = wireShop(({ value }) => {
      value(ShipOrder, shipOrder);
      value(PostgresOrderChanges, changes);
    });
    await get(FulfilOrder).send({ orderId: newId(), requestedBy: 'depot' });
    expect(shipOrder.send.callCount).to.equal(1);
    get(LiveUpdates).start(() => undefined);
    expect(changes.reportErrorsTo.callCount).to.equal(1);
  });

  it('tell the portal of custom rules if the policy or PlaceOrder is replaced', async () => {
    class OwnPlaceOrder extends PlaceOrder {}
    const isCustom = async (replace?: (wiring: Wiring) => void): Promise<unknown> =>
      (await callRoute(wireShop(replace), 'GET', orderPolicyOperations.getOrderPolicy.path))['isCustom'];
    expect(await isCustom()).to.equal(false);
    expect(await isCustom(({ value }) => value(OrderPolicy, new OrderPolicy()))).to.equal(true);
    expect(await isCustom(({ provide }) => provide(PlaceOrder, OwnPlaceOrder, OrderRepository, IdGenerator, Clock))).to.equal(
      true,
    );
  });

  it('accept subclasses with the released constructors of FulfilOrder and LiveUpdates', async () => {
    class OwnLiveUpdates extends LiveUpdates {}
    const get = wireShop(({ provide }) => provide(LiveUpdates, OwnLiveUpdates, PostgresUnitOfWork));
    expect(get(LiveUpdates)).to.be.instanceOf(OwnLiveUpdates);

    const steps = get(FulfilOrder)['steps'] as ConstructorParameters<typeof FulfilOrder>[0];
    const { id } = await get(PlaceOrder).execute(money);
    expect(holdReasonOf(await steps.hold(id, 'du_1', 3))).to.equal('dispute');
  });

  describe('OrderRepository', () => {
    it('has the safeguards of the shop, for a use case that a team constructs on it', async () => {
      const get = wireShop();
      const orders = get(OrderRepository);
      expect(orders).to.be.instanceOf(OrderRepository);
      expect(orders.safeguards?.approvers).to.equal(get(Approvers));
      expect(orders.safeguards?.rules).to.equal(get(ShopRules));
      expect(orders.safeguards?.payments).to.equal(get(PaymentSummaries));
      expect(orders.safeguards?.policy).to.equal(get(GuardedOrderPolicy));

      const order = await new PlaceOrder(orders, { next: newId }, clock).execute(money);
      expect(pendingApprovalsOf(order)).to.deep.equal(['fraud', 'inventory']);
    });

    it('stores a new order in one call, with one hold for each approver', async () => {
      const start = sinon.spy(PostgresOrderRepository.prototype, 'start');
      const change = sinon.spy(PostgresOrderRepository.prototype, 'change');
      await wireShop()(PlaceOrder).execute(money);
      expect([start.callCount, change.callCount]).to.deep.equal([1, 0]);
      const events = start.firstCall.args[1](undefined);
      expect(events.map(({ type }) => type)).to.deep.equal(['order.created', 'order.held', 'order.held']);
    });

    it("can be a team's own, which is not wrapped and still gets the approvals", async () => {
      const orders = new InMemoryOrders();
      const get = wireShop(({ value }) => value(OrderRepository, orders));
      orderModule.adapters(get);
      expect(get(OrderRepository)).to.equal(orders);
      expect(pendingApprovalsOf(await get(PlaceOrder).execute(money))).to.deep.equal(['fraud', 'inventory']);
    });
  });
});
