import {
  backOfficeOperations,
  isPseudonym,
  keyRoles,
  type OrderDetails,
  orderOperations,
  type OrderResponse,
  type Shipment,
} from '@ordermill/contracts';
import { invalidField } from '@ordermill/kernel';
import {
  hasRole,
  isAdmin,
  mount,
  type OperationRequest,
  type Principal,
  requireAnyRole,
  type Resolve,
} from '@ordermill/service-kit';
import { AdvanceOrder } from '../application/advance-order.js';
import { CancelOrder } from '../application/cancel-order.js';
import { ManageOrder } from '../application/manage-order.js';
import { PlaceOrder } from '../application/place-order.js';
import { PaymentSummaries } from '../application/ports.js';
import { ReadOrders } from '../application/read-orders.js';
import { type Order, ShopRules } from '../domain/order.js';
import type { PaymentSummary } from '../domain/payment.js';
import { csvOf, sendCsv } from './export.js';
import { LargeOrderPace } from './large-orders.js';
import { LiveUpdates } from './live/live-updates.js';
import { toResponse } from './response.js';

const operations = { ...orderOperations, ...backOfficeOperations };

export const orderRoutes = (get: Resolve) => {
  const shopRules = get(ShopRules);
  const placeOrder = get(PlaceOrder);
  const readOrders = get(ReadOrders);
  const liveUpdates = get(LiveUpdates);
  const cancelOrder = get(CancelOrder);
  const advanceOrder = get(AdvanceOrder);
  const manageOrder = get(ManageOrder);
  const payments = get(PaymentSummaries);
  const pace = new LargeOrderPace();
  const answer = async (ctx: Context, order: Order): Promise<OrderResponse> =>
    withETag(ctx, order, (await payments.of([order])).get(order.id));
  return mount(operations, {
    placeOrder: async ({ body, user, ctx }) => {
      if (body.customer || shopRules.placement === 'storefront' || hasRole(ctx, 'warehouse'))
        requireAnyRole(ctx, 'storefront', 'admin');
      if (!body.customer && hasRole(ctx, 'storefront')) throw invalidField('customer', 'is required from the storefront');
      await pace.takeTurn(body.customer?.id ?? user.userId, 'place', [body]);
      const customer = body.customer ?? asCustomer(user);
      const mayDiscount = hasRole(ctx, 'storefront', 'admin');
      // No spread: in Node.js 20, a copy that gets more properties takes 2 µs longer.
      const order = await placeOrder.execute(Object.assign({}, body, { customer, userId: user.userId, mayDiscount }));
      ctx.set('Location', `/api/orders/${order.id}`);
      return withETag(ctx, order);
    },

    listOrders: async ({ query, user, ctx }) => {
      const asksForOthers = query.all === true || (query.userId ?? query.number ?? query.search) !== undefined;
      if (asksForOthers) requireAnyRole(ctx, ...keyRoles);
      // The storefront and the warehouse have no orders of their own.
      const owner = asksForOthers || hasRole(ctx, 'storefront', 'warehouse') ? query.userId : user.userId;
      const { data, nextCursor } = await readOrders.list(owner, query);
      await pace.takeTurn(owner ?? user.userId, 'list', data);
      const summaries = await payments.of(data);
      return { data: data.map((order) => toResponse(order, summaries.get(order.id))), nextCursor };
    },

    exportOrders: ({ query, ctx }) => sendCsv(ctx, csvOf(readOrders.pages(query), payments)),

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

    sendOrder: async ({ params, body, user, ctx }) => answer(ctx, await advanceOrder.send(params.id, user.userId, ifGiven(body))),

    deliverOrder: async ({ params, body, user, ctx }) =>
      answer(ctx, await advanceOrder.deliver(params.id, user.userId, ifGiven(body))),

    changeOrderAddress: async ({ params, body, user, ctx }) =>
      answer(ctx, await manageOrder.changeAddress(params.id, user.userId, body, versionsIn(ctx.headers['if-match']))),

    holdOrder: async ({ params, body, user, ctx }) => answer(ctx, await manageOrder.hold(params.id, user.userId, body.note)),

    releaseOrder: async ({ params, body, user, ctx }) =>
      answer(ctx, await manageOrder.release(params.id, user.userId, body.note)),

    addOrderNote: ({ params, body, user }) => manageOrder.addNote(params.id, user.userId, body.text),
  });
};

type Context = OperationRequest['ctx'];

const requestedOrder = ({
  params,
  user,
  ctx,
}: Pick<OperationRequest, 'user' | 'ctx'> & { readonly params: { readonly id: string } }) => ({
  orderId: params.id,
  userId: user.userId,
  mayReadAny: hasRole(ctx, ...keyRoles),
});

/** Name and email from the token, so that admins see who ordered. */
const asCustomer = ({ userId, name, email }: Principal): OrderDetails['customer'] =>
  name || email ? { id: userId, email: email ?? null, name: name ?? null } : undefined;

const ifGiven = (shipment: Shipment): Shipment | undefined =>
  Object.values(shipment).some((value) => value !== null) ? shipment : undefined;

/** An erasure changes an order but not its version. With the same tag, clients would keep their copy of the personal data. */
const withETag = (ctx: Context, order: Order, payment?: PaymentSummary): OrderResponse => {
  // A refund does not change the version either. The tag stays valid for If-Match, but the client's copy may be outdated.
  if (payment?.hasOwnChanges) delete ctx.req.headers['if-none-match'];
  ctx.set('ETag', isPseudonym(order.userId) ? `"${order.version}-${order.userId}"` : `"${order.version}"`);
  return toResponse(order, payment);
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
