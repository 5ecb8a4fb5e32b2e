import { once } from 'node:events';
import { bodyParser } from '@koa/bodyparser';
import Router from '@koa/router';
import { createEventing } from '@ordermill/eventing';
import { fromTypeOrm } from '@ordermill/eventing/typeorm';
import Koa from 'koa';
import { DataSource, IsNull } from 'typeorm';
import { z } from 'zod';
import { Invoice, NewInvoice } from './invoice.js';

const { DATABASE_URL, AMQP_URL, PORT = '8101' } = process.env;
const paymentTermMs = 14 * 24 * 60 * 60 * 1000;

// `synchronize` creates the table of this example. Use migrations in your service.
const dataSource = new DataSource({ type: 'postgres', url: DATABASE_URL, entities: [Invoice], synchronize: true });
await dataSource.initialize();

const eventing = createEventing({
  service: 'billing',
  database: fromTypeOrm(dataSource),
  broker: AMQP_URL,
  events: { 'invoice.created': NewInvoice },
});

const reminderOf = (invoiceId: string) => `reminder:${invoiceId}`;

// The customer has to pay within 14 days after Ordermill has sent the order.
eventing.on('order.sent', async (event, tx) => {
  const dueAt = new Date(Date.parse(event.time) + paymentTermMs);
  const where = { orderId: event.subject };
  for (const { id, paidAt } of await tx.find(Invoice, { where, lock: { mode: 'pessimistic_write' } })) {
    await tx.update(Invoice, id, { dueAt });
    if (!paidAt) await eventing.schedule(tx, { key: reminderOf(id), at: dueAt, type: 'invoice.overdue', subject: id, data: {} });
  }
});

// Runs when the timer is due.
eventing.on('invoice.overdue', async (event, tx) => {
  await tx.update(Invoice, { id: event.subject, paidAt: IsNull() }, { remindedAt: new Date() });
});

const router = new Router();

router.post('/invoices', async (ctx) => {
  const { data, error } = NewInvoice.safeParse(ctx.request.body);
  if (error) return ctx.throw(400, z.prettifyError(error));
  ctx.body = await dataSource.transaction(async (tx) => {
    const invoice = await tx.save(tx.create(Invoice, data));
    await eventing.publish(tx, { type: 'invoice.created', subject: invoice.id, data });
    return invoice;
  });
  ctx.status = 201;
});

router.post('/invoices/:id/payment', async (ctx) => {
  const { id } = ctx.params;
  await dataSource.transaction(async (tx) => {
    const { affected } = await tx.update(Invoice, { id }, { paidAt: new Date() });
    if (!affected) ctx.throw(404);
    // Last, because the timer's handler changes the same invoice: the opposite order can end in a deadlock.
    await eventing.cancel(tx, reminderOf(id));
  });
  ctx.status = 204;
});

router.get('/invoices/:id', async (ctx) => {
  ctx.body = (await dataSource.manager.findOneBy(Invoice, { id: ctx.params.id })) ?? ctx.throw(404);
});

await eventing.start();
const server = new Koa().use(bodyParser()).use(router.routes()).listen(Number(PORT));
console.log(`Billing listens on http://localhost:${PORT}`);

await Promise.race([once(process, 'SIGINT'), once(process, 'SIGTERM')]);
await once(server.close(), 'close');
await eventing.stop();
await dataSource.destroy();
