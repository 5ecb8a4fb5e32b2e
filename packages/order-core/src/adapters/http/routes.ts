import {
  backOfficeOperations,
  isPseudonym,
  keyRoles,
  orderOperations,
  type OrderResponse,
  parcelOperations,
  userIdPrefixes,
} from '@ordermill/contracts';
import { invalidField } from '@ordermill/kernel';
import { hasRole, isAdmin, mount, type OperationRequest, requireAnyRole, type Resolve, sendTable } from '@ordermill/service-kit';
import { CancelOrder } from '../../application/cancel-order.js';
import { FulfilOrder } from '../../application/fulfil-order.js';
import { ManageOrder } from '../../application/manage-order.js';
import { PlaceOrder } from '../../application/place-order.js';
import { Notes, OrderQueries, PaymentSummaries } from '../../application/ports/orders.js';
import { allPagesOf, type ReadOrderInput, ReadOrders } from '../../application/read-orders.js';
import type { OrderRequest } from '../../application/requests.js';
import { toResponse } from '../../application/response.js';
import type { Order } from '../../domain/order.js';
import type { PaymentSummary } from '../../domain/payment-summary.js';
import { ShopRules } from '../../domain/rules.js';
import { orderTable } from './export.js';
import { LargeOrderPace } from './large-orders.js';
import { LiveUpdates } from './live/live-updates.js';

const operations = { ...orderOperations, ...backOfficeOperations, ...parcelOperations };

export const orderRoutes = (get: Resolve) => {
  const shopRules = get(ShopRules);
  const placeOrder = get(PlaceOrder);
  const readOrders = get(ReadOrders);
  const liveUpdates = get(LiveUpdates);
  const cancelOrder = get(CancelOrder);
  const fulfilOrder = get(FulfilOrder);
  const orderQueries = get(OrderQueries);
  const manageOrder = get(ManageOrder);
  const payments = get(PaymentSummaries);
  const pace = new LargeOrderPace();
  const notes = get(Notes);
  const notedAmong = async (ctx: Context, orders: readonly Order[]): Promise<ReadonlySet<string> | undefined> =>
    seesNotes(ctx) ? notes.notedAmong(orders.map(({ id }) => id)) : undefined;
  /** With an Idempotency-Key, the `newNote` of this request is stored only after the answer has been made. */
  const answer = async (ctx: Context, order: Order, newNote?: string | null): Promise<OrderResponse> => {
    const [summaries, noted] = await Promise.all([payments.of([order]), notedAmong(ctx, [order])]);
    return withETag(ctx, order, summaries.get(order.id), noted ? Boolean(newNote) || noted.has(order.id) : null);
  };
  return mount(operations, {
    placeOrder: async ({ body, user, ctx }) => {
      if (body.customer || shopRules.placement === 'storefront' || hasRole(ctx, 'warehouse'))
        requireAnyRole(ctx, 'storefront', 'admin');
      if (!body.customer && hasRole(ctx, 'storefront')) throw invalidField('customer', 'is required from the storefront');
      await pace.takeTurn(body.customer?.id ?? user.userId, 'place', [body]);
      const userProfile = { name: user.name, email: user.email };
      const mayDiscount = hasRole(ctx, 'storefront', 'admin');
      // No spread: in Node.js 20, a copy that gets more properties takes 2 µs longer.
      const order = await placeOrder.execute(Object.assign({}, body, { userId: user.userId, userProfile, mayDiscount }));
      ctx.set('Location', `/api/orders/${order.id}`);
      return withETag(ctx, order, undefined, seesNotes(ctx) ? false : null);
    },

    listOrders: async ({ query: { userId, ...query }, user, ctx }) => {
      const asksForOthers = query.all === true || (userId ?? query.number ?? query.search) !== undefined;
      if (asksForOthers) requireAnyRole(ctx, ...keyRoles);
      // The storefront and the warehouse have no orders of their own.
      const owner = asksForOthers || hasRole(ctx, 'storefront', 'warehouse') ? userId : user.userId;
      const { data, nextCursor } = await readOrders.list(owner === undefined ? query : { ...query, userId: owner });
      await pace.takeTurn(owner ?? user.userId, 'list', data);
      const [summaries, noted] = await Promise.all([payments.of(data), notedAmong(ctx, data)]);
      return { data: data.map((order) => toResponse(order, summaries.get(order.id), noted?.has(order.id))), nextCursor };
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
      // Only the payment service has the notes of refunds. The gateway adds them, and removes this field.
      const lacksNotes = isAdmin(request.ctx) && data.some(({ type }) => type === 'payment.confirmed');
      return {
        data: data.filter(({ type }) => readsAll || type.startsWith('order.')),
        ...(lacksNotes && { unavailable: ['payment'] }),
      };
    },

    cancelOrder: async ({ params, user, ctx }) => {
      if (hasRole(ctx, 'warehouse')) requireAnyRole(ctx, 'storefront', 'admin');
      const ifVersions = versionsIn(ctx.headers['if-match']);
      const input = {
        orderId: params.id,
        requestedBy: user.userId,
        isAdmin: isAdmin(ctx),
        isStorefront: hasRole(ctx, 'storefront'),
        ifVersions,
      };
      return answer(ctx, await cancelOrder.execute(input));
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

type Context = OperationRequest['ctx'];

type RouteRequest = Pick<OperationRequest, 'user' | 'ctx'> & { readonly params: { readonly id: string } };

const commandOf = ({ params, user }: RouteRequest): OrderRequest => ({ orderId: params.id, requestedBy: user.userId });

/** For the routes that obey If-Match. */
const conditional = (request: RouteRequest): OrderRequest => ({
  ...commandOf(request),
  ifVersions: versionsIn(request.ctx.headers['if-match']),
});

/** People who pack learn that an order has a note, so that they can ask an admin. The API key of a warehouse does not. */
const seesNotes = (ctx: Context): boolean =>
  isAdmin(ctx) || (hasRole(ctx, 'warehouse') && !ctx.state.principal.userId.startsWith(userIdPrefixes.key));

const requestedOrder = ({ params, user, ctx }: RouteRequest): ReadOrderInput =>
  hasRole(ctx, ...keyRoles) ? { orderId: params.id } : { orderId: params.id, userId: user.userId };

/** An erasure changes an order but not its version. With the same tag, clients would keep their copy of the personal data. */
const withETag = (ctx: Context, order: Order, payment: PaymentSummary | undefined, hasNote: boolean | null): OrderResponse => {
  // A refund or a note does not change the version either. The tag stays valid for If-Match, but the client's copy may be outdated.
  if (hasNote === true || payment?.hasOwnChanges) delete ctx.req.headers['if-none-match'];
  ctx.set('ETag', isPseudonym(order.userId) ? `"${order.version}-${order.userId}"` : `"${order.version}"`);
  return toResponse(order, payment, hasNote);
};

const entityTags = /(W\/)?"([!#-~\u{80}-\u{ff}]*)"/gu;
const version = /^[1-9]\d{0,8}(?:$|-erased-)/;

/**
 * The versions that an If-Match header allows; undefined allows any. Weak tags never match (RFC 9110, 13.1.1). Throws `invalid_request` for
 * a malformed header.
 */
export const versionsIn = (ifMatch: string | undefined): readonly number[] | undefined => {
  if (ifMatch === undefined || ifMatch === '*') return undefined;
  if (!/^[\s,]*$/.test(ifMatch.replaceAll(entityTags, '')))
    throw invalidField('If-Match', 'must be the ETag of the order, such as "1", quotes included');
  const tags = [...ifMatch.matchAll(entityTags)];
  return tags.flatMap(([, weak, tag = '']) => (weak === undefined && version.test(tag) ? [Number.parseInt(tag, 10)] : []));
};
