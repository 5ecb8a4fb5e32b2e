import { bodyParser } from '@koa/bodyparser';
import { orderModule, OrderPolicy, ReadOrders } from '@ordermill/order-core';
import { paymentModule } from '@ordermill/payment-core';
import { domainErrors, extendService, startServices } from '@ordermill/service-kit';
import { Container } from 'inversify';
import Koa from 'koa';

const {
  PORT = '3000',
  SHOP_DATABASE = 'postgres://localhost/shop',
  PAYMENT_DATABASE = 'postgres://localhost/payments',
} = process.env;

// Your application.
const container = new Container();
container.bind(OrderPolicy).toSelf(); // or .to(YourPolicy)
const app = new Koa<{ user?: string }>();
app.use(bodyParser());
app.use((ctx, next) => {
  ctx.state.user = ctx.get('X-Forwarded-User'); // set by a sign-in proxy on the same machine
  return next();
});

// Ordermill, with a port from your container.
const orders = extendService(orderModule, { wire: ({ value }) => value(OrderPolicy, container.get(OrderPolicy)) });
const ordermill = await startServices({
  services: [
    { module: orders, database: SHOP_DATABASE },
    { module: paymentModule, database: PAYMENT_DATABASE },
  ],
  authenticate: ({ state }) => (state.user ? { userId: String(state.user), roles: [] } : undefined),
});
app.use(ordermill.middleware);

// A use case in your container and route.
container.bind(ReadOrders).toConstantValue(ordermill.get(orders, ReadOrders));
app.use(domainErrors);
app.use(async (ctx, next): Promise<unknown> => {
  if (ctx.path !== '/my-order') return next();
  const myOrders = container.get(ReadOrders).forCustomer(ctx.state.user); // 401 without a user
  ctx.body = await myOrders.describe(await myOrders.find({ orderId: String(ctx.query.id) }));
});

const server = app.listen(Number(PORT), '127.0.0.1');
process.once('SIGTERM', () => {
  server.close(() => void ordermill.stop());
  // Streams of live updates do not end by themselves.
  setTimeout(() => server.closeAllConnections(), 3_000).unref();
});
