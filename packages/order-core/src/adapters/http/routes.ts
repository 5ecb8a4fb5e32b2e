import {
  backOfficeOperations,
  keyRoles,
  orderOperations,
  orderPolicyOperations,
  parcelOperations,
} from '@ordermill/contracts/internal';
import { invalidField } from '@ordermill/kernel';
import { isAdmin, mount, type OperationRequest, requireAnyRole, type Resolve } from '@ordermill/service-kit';
import { hasRole, ReplacedBindings, sendTable } from '@ordermill/service-kit/internal';
import { CancelOrder } from '../../application/cancel-order.js';
import { FulfilOrder } from '../../application/fulfil-order.js';
import { ManageOrder } from '../../application/manage-order.js';
import { PlaceOrder } from '../../application/place-order.js';
import { Notes, PaymentSummaries } from '../../application/ports/history.js';
import { OrderPolicy } from '../../application/ports/order-policy.js';
import { OrderQueries } from '../../application/ports/repositories.js';
import { type ReadOrderInput, ReadOrders } from '../../application/read-orders.js';
import type { OrderRequest } from '../../application/requests.js';
import { ShopRules } from '../../domain/rules.js';
import { allPagesOf, orderTable } from './exports.js';
import { LargeOrderPace } from './large-orders.js';
import { LiveUpdates } from './live/live-updates.js';
import { orderResponses, versionsIn } from './responses.js';

// The contracts define the method, path, schemas and roles of each operation. `mount` gives each one the handler with the same name.
const operations = { ...orderOperations, ...backOfficeOperations, ...parcelOperations, ...orderPolicyOperations };

export const orderRoutes = (get: Resolve) => {
  const placeOrder = get(PlaceOrder);
  const cancelOrder = get(CancelOrder);
  const fulfilOrder = get(FulfilOrder);
  const manageOrder = get(ManageOrder);
  const liveUpdates = get(LiveUpdates);
  const shopRules = get(ShopRules);
  const readOrders = get(ReadOrders);
  const orderQueries = get(OrderQueries);
  const payments = get(PaymentSummaries);
  const policy = get(OrderPolicy);
  const replaced = get(ReplacedBindings);
  const hasCustomPolicy = replaced.has(OrderPolicy) || replaced.has(PlaceOrder);
  const pace = new LargeOrderPace();
  const { answer, answerNew, answerList } = orderResponses(payments, get(Notes));
  return mount(operations, {
    placeOrder: async ({ body, user, ctx }) => {
      const needsStorefrontOrAdmin = Boolean(body.customer) || shopRules.placement === 'storefront';
      if (needsStorefrontOrAdmin) requireAnyRole(ctx, 'storefront', 'admin');
      else refuseWarehouseOnly(ctx);
      if (!body.customer && hasRole(ctx, 'storefront')) throw invalidField('customer', 'is required from the storefront');
      await pace.takeTurn(body.customer?.id ?? user.userId, 'place', [body]);
      const userProfile = { name: user.name, email: user.email };
      const mayDiscount = hasRole(ctx, 'storefront', 'admin');
      const order = await placeOrder.execute({ ...body, userId: user.userId, userProfile, mayDiscount });
      ctx.set('Location', `/api/orders/${order.id}`);
      return answerNew(ctx, order);
    },

    getOrderPolicy: () =>
      Promise.resolve({
        isCustom: hasCustomPolicy,
        description: policy.describeForCustomers?.() ?? null,
      }),

    listOrders: async ({ query: { userId, ...query }, user, ctx }) => {
      const asksForOthers = query.all === true || (userId ?? query.number ?? query.search) !== undefined;
      if (asksForOthers) requireAnyRole(ctx, ...keyRoles);
      // The storefront and the warehouse have no orders of their own.
      const owner = asksForOthers || hasRole(ctx, 'storefront', 'warehouse') ? userId : user.userId;
      const { data, nextCursor } = await readOrders.list(owner === undefined ? query : { ...query, userId: owner });
      await pace.takeTurn(owner ?? user.userId, 'list', data);
      return { data: await answerList(ctx, data), nextCursor };
    },

    exportOrders: ({ query: { format, timeZone, ...filters }, ctx }) =>
      sendTable(ctx, orderTable(allPagesOf(orderQueries, filters), payments, timeZone), format),

    streamOrders: async ({ user, ctx }) => {
      const stream = await liveUpdates.open(user, ctx.get('Last-Event-ID'));
      ctx.respond = false;
      await stream.sendTo(ctx.res);
    },

    getOrder: async (request) => answer(request.ctx, await readOrders.find(requestedOrder(request))),

    getOrderStatus: async (request) => {
      const { id, status } = await readOrders.find(requestedOrder(request));
      return { id, status };
    },

    getOrderHistory: async (request) => {
      const { data } = await readOrders.history(requestedOrder(request), isAdmin(request.ctx));
      // The warehouse may not read payments and vouchers.
      const readsAll = !hasRole(request.ctx, 'warehouse') || hasRole(request.ctx, 'storefront', 'admin');
      // Only the payment service has the notes of refunds. The gateway adds them, and removes the field `unavailable`.
      const lacksNotes = isAdmin(request.ctx) && data.some(({ type }) => type === 'payment.confirmed');
      return {
        data: data.filter(({ type }) => readsAll || type.startsWith('order.')),
        ...(lacksNotes && { unavailable: ['payment'] }),
      };
    },

    cancelOrder: async ({ params, user, ctx }) => {
      refuseWarehouseOnly(ctx);
      const rights = { isAdmin: isAdmin(ctx), isStorefront: hasRole(ctx, 'storefront') };
      return answer(ctx, await cancelOrder.execute({ ...conditional({ params, user, ctx }), ...rights }));
    },

    sendOrder: async ({ body, ...request }) => answer(request.ctx, await fulfilOrder.send({ ...body, ...conditional(request) })),

    deliverOrder: async ({ body, ...request }) =>
      answer(request.ctx, await fulfilOrder.deliver({ ...body, ...commandOf(request) })),

    changeOrderAddress: async ({ body, ...request }) =>
      answer(request.ctx, await manageOrder.changeAddress({ ...body, ...conditional(request) })),

    changeOrderCustomer: async ({ body, ...request }) =>
      answer(request.ctx, await manageOrder.changeCustomer({ ...body, ...conditional(request) })),

    holdOrder: async ({ body, ...request }) =>
      answer(request.ctx, await manageOrder.hold({ ...body, ...commandOf(request) }), body.note),

    releaseOrder: async ({ body, ...request }) =>
      answer(request.ctx, await manageOrder.release({ ...body, ...commandOf(request) }), body.note),

    addOrderNote: ({ body, ...request }) => manageOrder.addNote({ ...body, ...commandOf(request) }),

    cancelOrderItems: async ({ body, ...request }) =>
      answer(request.ctx, await manageOrder.cancelItems({ ...body, ...conditional(request) }), body.note),

    sendParcel: async ({ body, ...request }) =>
      answer(request.ctx, await fulfilOrder.sendParcel({ ...body, ...conditional(request) })),

    changeParcelTracking: async ({ body, ...request }) => {
      const input = { ...body, ...conditional(request), number: request.params.number };
      return answer(request.ctx, await fulfilOrder.changeTracking(input));
    },

    deliverParcel: async (request) =>
      answer(request.ctx, await fulfilOrder.deliverParcel({ ...conditional(request), number: request.params.number })),

    openReturn: async ({ body, ...request }) =>
      answer(request.ctx, await manageOrder.openReturn({ ...body, ...conditional(request) })),

    receiveReturn: async ({ body, ...request }) => {
      const input = { ...body, ...conditional(request), number: request.params.number };
      return answer(request.ctx, await manageOrder.receiveReturn(input), body.note);
    },

    cancelReturn: async ({ body, ...request }) => {
      const input = { ...body, ...conditional(request), number: request.params.number };
      return answer(request.ctx, await manageOrder.cancelReturn(input), body.note);
    },
  });
};

type RouteRequest = Pick<OperationRequest, 'user' | 'ctx'> & { readonly params: { readonly id: string } };

/** Refuses a caller with the role `warehouse`, unless that caller is also the storefront or an admin. Customers pass. */
const refuseWarehouseOnly = (ctx: OperationRequest['ctx']): void => {
  if (hasRole(ctx, 'warehouse')) requireAnyRole(ctx, 'storefront', 'admin');
};

const commandOf = ({ params, user }: RouteRequest): OrderRequest => ({ orderId: params.id, requestedBy: user.userId });

/** For the routes that obey If-Match. */
const conditional = (request: RouteRequest): OrderRequest => ({
  ...commandOf(request),
  ifVersions: versionsIn(request.ctx.headers['if-match']),
});

const requestedOrder = ({ params, user, ctx }: RouteRequest): ReadOrderInput =>
  hasRole(ctx, ...keyRoles) ? { orderId: params.id } : { orderId: params.id, userId: user.userId };
