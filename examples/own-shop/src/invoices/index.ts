import Router from '@koa/router';
import type { OrderItem } from '@ordermill/contracts';
import { Clock } from '@ordermill/kernel';
import {
  defineTypeOrmService,
  parseInput,
  principalOf,
  type PrincipalState,
  requireAnyRole,
  TypeOrmUnitOfWork,
} from '@ordermill/service-kit';
import { type EntityManager, IsNull, Not } from 'typeorm';
import { z } from 'zod';
import { findTaxRate } from '../price-list.js';
import { CreateInvoices1770000000000, Invoice } from './entities.js';
import { formatInvoice } from './text.js';

/** Issues an invoice for each order as soon as it is paid and approved. */
export const invoices = defineTypeOrmService({
  name: 'invoices',
  entities: [Invoice],
  migrations: [CreateInvoices1770000000000],

  adapters: (get, eventing) => {
    const clock = get(Clock);
    // The consumer is ordered, so the draft exists before any later event of its order.
    eventing
      .consumer('orders', { ordered: true })
      .on('order.created', async ({ subject: orderId, data }, tx) => {
        const { userId, currency, amount, description, billingAddress, shippingAddress } = data;
        const ordered: readonly OrderItem[] =
          data.items.length > 0 ? data.items : [{ name: description || 'Order', price: amount, quantity: 1 }];
        const items = ordered.map((item) => ({ ...item, taxRate: findTaxRate(item.sku) }));
        await tx.insert(Invoice, { orderId, userId, currency, items, address: billingAddress ?? shippingAddress ?? null });
      })
      .on('order.customer-changed', async ({ subject: orderId, data: { billingAddress } }, tx) => {
        if (billingAddress !== undefined) await tx.update(Invoice, { orderId, number: IsNull() }, { address: billingAddress });
      })
      .on('order.confirmed', async ({ subject, data }, tx) => {
        if (data.sendable) await issue(tx, subject, clock.now());
      })
      .on('order.released', async ({ subject, data }, tx) => {
        if (data.sendable) await issue(tx, subject, clock.now());
      })
      // An order of only fees is never sendable.
      .on('order.sent', ({ subject }, tx) => issue(tx, subject, clock.now()))
      .on('order.cancelled', ({ subject }, tx) => tx.delete(Invoice, { orderId: subject, number: IsNull() }));
    return { router: invoiceRoutes(get(TypeOrmUnitOfWork)) };
  },
});

/** A sequence would lose a number with every rollback. The lock lasts until the commit, so no two replicas take the same number. */
const issue = async (tx: EntityManager, orderId: string, issuedAt: Date): Promise<void> => {
  await tx.query(`select pg_advisory_xact_lock(hashtext('invoice numbers'))`);
  await tx.query(
    `update invoices set number = (select coalesce(max(number), 0) + 1 from invoices), issued_at = $2
     where order_id = $1 and number is null`,
    [orderId, issuedAt],
  );
};

const path = z.object({ orderId: z.guid() });

const invoiceRoutes = (unitOfWork: TypeOrmUnitOfWork): Router<PrincipalState> =>
  new Router<PrincipalState>().get('/api/invoices/:orderId', async (ctx) => {
    const { orderId } = parseInput(path, ctx.params);
    const invoice = await unitOfWork.manager.findOneBy(Invoice, { orderId, number: Not(IsNull()) });
    if (invoice && invoice.userId !== principalOf(ctx).userId) requireAnyRole(ctx, 'accountant', 'admin');
    ctx.status = invoice ? 200 : 404;
    ctx.type = 'text/plain';
    ctx.body = invoice ? formatInvoice(invoice) : 'This order has no invoice yet.';
  });
