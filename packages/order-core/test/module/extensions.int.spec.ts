import { orderPolicyOperations } from '@ordermill/contracts/internal';
import { InProcessEventBus, newId } from '@ordermill/eventing/event-sourcing';
import { InMemoryDeadLetterStore, openTestDatabase } from '@ordermill/testbed/eventing';
import { Clock, IdGenerator } from '@ordermill/kernel';
import { extendService, type Resolve, type Wiring } from '@ordermill/service-kit';
import { wireService } from '@ordermill/service-kit/internal';
import { expect } from 'chai';
import sinon from 'sinon';
import { allPagesOf } from '../../src/adapters/http/exports.js';
import { FollowDispute } from '../../src/application/follow-dispute.js';
import { FollowPayment } from '../../src/application/follow-payment.js';
import { FollowVoucher } from '../../src/application/follow-voucher.js';
import { TimelineRecorder } from '../../src/application/ports/history.js';
import { pendingApprovalsOf } from '../../src/domain/holds.js';
import {
  Approvers,
  CancelOrder,
  type CancelOrderInput,
  FulfilOrder,
  GuardedOrderPolicy,
  ManageOrder,
  Notes,
  orderModule,
  OrderPolicy,
  type OrderQueries,
  OrderRepository,
  PaymentSummaries,
  PlaceOrder,
  ReadOrders,
  ShopRules,
  Timeline,
} from '../../src/index.js';

class OwnPlaceOrder extends PlaceOrder {}
class OwnCancelOrder extends CancelOrder {}

const withOwnPlaceOrder = ({ provide }: Wiring): void =>
  provide(PlaceOrder, OwnPlaceOrder, OrderRepository, IdGenerator, Clock, Approvers, GuardedOrderPolicy);

const money = { userId: 'ada', amount: '20.00', currency: 'EUR' };
const failure = (work: Promise<unknown>): Promise<unknown> => work.catch((error: unknown) => error);

describe('The order service with classes of a team', () => {
  let server: Awaited<ReturnType<typeof openTestDatabase>>;
  let warnings: string[];
  before(async () => {
    server = await openTestDatabase(orderModule);
  });
  afterEach(() => sinon.restore());
  after(() => server.database.close());

  const start = (replace: (wiring: Wiring) => void = () => {}, more: object = {}): Resolve => {
    const settings = orderModule.settings.parse({ ORDER_APPROVALS: 'inventory,fraud', FULFILMENT: 'manual', ...more });
    const wire = (wiring: Wiring): void => {
      orderModule.wire(wiring, settings);
      replace(wiring);
    };
    warnings = [];
    const log = { warn: (message: string) => warnings.push(message) };
    const get = wireService({ wire }, settings, server.unitOfWork, new InProcessEventBus(new InMemoryDeadLetterStore()), log);
    orderModule.adapters(get);
    return get;
  };

  it('holds an order of a subclass once for each approver', async () => {
    const order = await start(withOwnPlaceOrder)(PlaceOrder).execute(money);
    expect(pendingApprovalsOf(order)).to.have.members(['inventory', 'fraud']);
    expect(order.version).to.equal(3);
  });

  const incomplete = [
    [PlaceOrder, [OrderRepository, IdGenerator, Clock], 'Approvers'],
    [PlaceOrder, [OrderRepository, IdGenerator, Clock, Approvers], 'GuardedOrderPolicy'],
    [PlaceOrder, [OrderRepository, IdGenerator, Clock, Approvers, OrderPolicy], 'GuardedOrderPolicy'],
    [CancelOrder, [OrderRepository, Clock], 'ShopRules'],
    [ManageOrder, [OrderRepository, Notes, Clock, PaymentSummaries], 'GuardedOrderPolicy'],
    [FulfilOrder, [OrderRepository], 'Clock'],
  ] as const;
  for (const [useCase, tokens, missing] of incomplete)
    it(`does not start with a JavaScript ${useCase.name} that gets only ${tokens.map(({ name }) => name).join(', ')}`, () => {
      const wire = ({ use }: Wiring): void => use(useCase as new (...parameters: unknown[]) => object, ...tokens);
      expect(() => start(wire)).to.throw(`Your ${useCase.name} lacks ${missing}.`);
    });

  it('tells the portal of custom rules if the policy or PlaceOrder is replaced', async () => {
    const isCustom = async (replace?: (wiring: Wiring) => void): Promise<unknown> => {
      const { router } = orderModule.adapters(start(replace));
      const route = router.stack.find(({ path }) => path === orderPolicyOperations.getOrderPolicy.path);
      const state = { principal: { userId: 'ada', roles: [] } };
      const ctx = { state, request: {}, params: {}, query: {}, headers: {}, get: () => '', body: { isCustom: undefined } };
      await route?.stack.at(-1)?.(ctx as never, () => Promise.resolve());
      return ctx.body.isCustom;
    };
    expect(await isCustom()).to.equal(false);
    expect(await isCustom(({ value }) => value(OrderPolicy, new OrderPolicy()))).to.equal(true);
    expect(await isCustom(withOwnPlaceOrder)).to.equal(true);
  });

  it('calls a replaced CancelOrder from its handlers too', async () => {
    const cancelOrder = sinon.createStubInstance(CancelOrder);
    const get = start(({ value }) => value(CancelOrder, cancelOrder));
    await get(FollowPayment).declined('o1');
    await get(FollowVoucher).rejected('o1', 'expired');
    await get(FollowDispute).closed('o1', { disputeId: 'du_1', outcome: 'lost', reversed: true }, 4);
    expect([cancelOrder.afterFailure.callCount, cancelOrder.afterRefund.callCount]).to.deep.equal([2, 1]);
  });

  it('does not let a customer cancel a sent order through a subclass', async () => {
    const get = start(
      ({ provide }) => provide(CancelOrder, OwnCancelOrder, OrderRepository, Clock, ShopRules, PaymentSummaries),
      {
        ORDER_APPROVALS: undefined,
      },
    );
    const { id: orderId } = await get(PlaceOrder).execute(money);
    await get(FollowPayment).confirmed(orderId, money);
    await get(FulfilOrder).send({ orderId, requestedBy: 'depot' });
    expect(await failure(get(CancelOrder).execute({ orderId, requestedBy: 'ada' }))).to.include({
      code: 'order_not_cancellable',
    });
  });

  it('stores a generated id in lower case, as the routes look for it, and refuses one that is not a UUID', async () => {
    const id = newId();
    const get = start(({ value }) => value(IdGenerator, { next: () => id.toUpperCase() }));
    await get(PlaceOrder).execute(money);
    expect(await get(CancelOrder).execute({ orderId: id })).to.include({ id, status: 'cancelled' });

    const numbering = start(({ value }) => value(IdGenerator, { next: () => 'ORDER-1' }));
    expect(String(await failure(numbering(PlaceOrder).execute(money)))).to.match(/must be a UUID.*IdGenerator/);
  });

  it('reads histories from the Timeline that is bound', async () => {
    const { id } = await start(() => {})(PlaceOrder).execute(money);
    const timeline = { read: () => Promise.resolve([]) };
    const countEvents = async (get: ReturnType<typeof start>) => (await get(ReadOrders).history({ orderId: id })).data.length;
    expect(await countEvents(start(() => {}))).to.be.above(0);
    expect(await countEvents(start(({ value }) => value(Timeline, timeline)))).to.equal(0);
  });

  it('fails a handler or timer whose call of a replaced class never ends, after the deadline of its extension', async () => {
    const hang = () => new Promise<never>(() => {});
    const hanging = extendService(orderModule, {
      timeoutMs: 90_000,
      wire: ({ value }) => {
        value(OrderRepository, { read: hang, change: hang, start: hang });
        value(TimelineRecorder, { record: () => Promise.resolve() });
      },
    });
    const module = extendService(hanging, { wire: () => {} });
    const get = wireService(module, module.settings.parse({}), server.unitOfWork, {} as never);
    const { handlers, timers } = module.adapters(get);
    const clock = sinon.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
    const event = { subject: newId() } as never;
    const calls = [handlers['payment.declined'], timers['order.dispatch-due']];
    const failures = Promise.all(calls.map((handle) => failure(handle?.(event) ?? expect.fail())));
    await clock.tickAsync(90_000);
    for (const error of await failures) expect(String(error)).to.include('did not end within 90 seconds');
  });

  it('ends an export whose queries do not advance', async () => {
    for (const nextCursor of [undefined, 'same']) {
      const queries = { list: () => Promise.resolve({ data: [], nextCursor }) } as unknown as OrderQueries;
      const pages = allPagesOf(queries, {});
      expect(String(await failure(pages.next().then(() => pages.next())))).to.include('OrderQueries.list() must resolve');
    }
  });

  describe('forCustomer', () => {
    const notFound = { code: 'order_not_found' };

    it('refuses every user who has no id', () => {
      const get = start();
      for (const useCase of [get(ReadOrders), get(CancelOrder)]) {
        for (const user of [undefined, null, '', false, 0, 7, ['ada'], { id: 'ada' }])
          expect(() => useCase.forCustomer(user as never))
            .to.throw()
            .that.includes({ kind: 'unauthenticated' });
        expect(() => useCase.forCustomer(7 as never)).to.throw('must be a string, but its type is number');
      }
    });

    it("reads no other customer's order, whatever the input says", async () => {
      const get = start();
      const order = await get(PlaceOrder).execute({ ...money, userId: 'cleo' });
      const orderId = order.id;
      const own = get(ReadOrders).forCustomer('cleo');
      const other = get(ReadOrders).forCustomer('eve');
      expect(await own.describe(await own.find({ orderId }))).to.include({ id: orderId });
      expect(await failure(other.describe(order))).to.include(notFound);
      for (const body of [{}, { userId: 'cleo' }, { userId: undefined }]) {
        expect(await failure(other.find({ orderId, ...body }))).to.include(notFound);
        expect(await failure(other.history({ orderId, ...body }))).to.include(notFound);
      }
      const queries: object[] = [
        { userId: 'cleo' },
        { all: true },
        { search: orderId },
        { number: orderId.slice(-8) },
        { onHold: true },
      ];
      for (const query of queries) {
        expect((await own.list(query)).data, JSON.stringify(query)).to.have.lengthOf(1);
        expect((await other.list(query)).data, JSON.stringify(query)).to.deep.equal([]);
      }
    });

    it("cancels only the customer's order, through the method of a subclass", async () => {
      class WithOwnReason extends CancelOrder {
        override execute(input: CancelOrderInput) {
          return super.execute({ ...input, reason: 'own_reason' });
        }
      }
      const get = start(({ provide }) =>
        provide(CancelOrder, WithOwnReason, OrderRepository, Clock, ShopRules, PaymentSummaries),
      );
      const { id: orderId } = await get(PlaceOrder).execute(money);
      const other = get(CancelOrder).forCustomer('eve');
      for (const body of [{ requestedBy: 'ada' }, { requestedBy: undefined }, { isAdmin: true }, { isStorefront: true }])
        expect(await failure(other.execute({ orderId, ...body }))).to.include(notFound);
      expect(await get(CancelOrder).forCustomer('ada').execute({ orderId })).to.include({ cancelReason: 'own_reason' });
    });
  });

  it('refuses a call whose user is present but names nobody, and acts for the shop only without that field', async () => {
    const get = start();
    const { id: orderId } = await get(PlaceOrder).execute(money);
    for (const nobody of [undefined, null, ''] as never[]) {
      const request = { orderId, requestedBy: nobody };
      const calls = {
        place: () => get(PlaceOrder).execute({ ...money, userId: nobody }),
        find: () => get(ReadOrders).find({ orderId, userId: nobody }),
        list: () => get(ReadOrders).list({ userId: nobody }),
        history: () => get(ReadOrders).history({ orderId, userId: nobody }),
        cancel: () => get(CancelOrder).execute(request),
        hold: () => get(ManageOrder).hold(request),
        cancelReturn: () => get(ManageOrder).cancelReturn({ ...request, number: 1 }),
        send: () => get(FulfilOrder).send(request),
        deliverParcel: () => get(FulfilOrder).deliverParcel({ ...request, number: 1 }),
      };
      for (const [name, call] of Object.entries(calls))
        expect(await failure(call()), name).to.include({ kind: 'unauthenticated' });
    }
    expect(await get(ReadOrders).find({ orderId })).to.include({ status: 'created' });
    expect(await get(CancelOrder).execute({ orderId })).to.include({ status: 'cancelled' });
  });
});
