import type { OrderItem, ShippingAddress } from '@ordermill/contracts';
import { Clock } from '@ordermill/kernel';
import {
  defineOperation,
  defineTypeOrmService,
  mount,
  type PersonalDataAdapter,
  requireAnyRole,
  TypeOrmUnitOfWork,
} from '@ordermill/service-kit';
import { Any, type EntityManager, IsNull, Not } from 'typeorm';
import { z } from 'zod';
import { findTaxRate } from '../price-list.js';
import { CreateInvoiceChanges1770000000001, CreateInvoices1770000000000, Invoice, InvoiceChange } from './entities.js';
import { formatInvoice } from './text.js';

/** A lost event can be sent again for as long as the inbox remembers events, which is 30 days by default. */
const keepDraftMs = 30 * 86_400_000;

/** Issues an invoice for each order as soon as it is paid and approved. */
export const invoices = defineTypeOrmService({
  name: 'invoices',
  entities: [Invoice, InvoiceChange],
  migrations: [CreateInvoices1770000000000, CreateInvoiceChanges1770000000001],
  events: { 'invoices.draft-expired': z.object({}) },

  adapters: (get, eventing) => {
    const clock = get(Clock);
    const record = async (
      tx: EntityManager,
      event: OrderEvent,
      type: InvoiceChange['type'],
      address: ShippingAddress | null = null,
    ) => {
      const change = { orderId: event.subject, sequence: Number(event.sequence), type, address };
      await tx.upsert(InvoiceChange, change, ['orderId', 'sequence', 'type']);
      await applyChanges(tx, event.subject, clock.now());
    };

    // The consumer is ordered, so it handles one event of an order at a time. An event that is sent again still arrives late.
    eventing
      .consumer('orders', { ordered: true })
      .on('order.created', async ({ subject: orderId, data }, tx) => {
        const { userId, currency, amount, description, billingAddress, shippingAddress } = data;
        const ordered: readonly OrderItem[] =
          data.items.length > 0 ? data.items : [{ name: description || 'Order', price: amount, quantity: 1 }];
        const items = ordered.map((item) => ({ ...item, taxRate: findTaxRate(item.sku) }));
        await tx.insert(Invoice, { orderId, userId, currency, items, address: billingAddress ?? shippingAddress ?? null });
        await applyChanges(tx, orderId, clock.now());
      })
      .on('order.customer-changed', async (event, tx) => {
        if (event.data.billingAddress !== undefined) await record(tx, event, 'address', event.data.billingAddress);
      })
      .on('order.confirmed', async (event, tx) => {
        if (event.data.sendable) await record(tx, event, 'due');
      })
      .on('order.released', async (event, tx) => {
        if (event.data.sendable) await record(tx, event, 'due');
      })
      // An order of only fees is never sendable.
      .on('order.sent', (event, tx) => record(tx, event, 'due'))
      // The draft stays for a while, because a late event can show that the invoice was due before the cancellation.
      .on('order.cancelled', ({ subject }, tx) =>
        eventing.schedule(tx, {
          consumer: 'orders',
          key: `draft:${subject}`,
          inMs: keepDraftMs,
          type: 'invoices.draft-expired',
          subject,
          data: {},
        }),
      )
      .on('invoices.draft-expired', async ({ subject: orderId }, tx) => {
        await tx.delete(Invoice, { orderId, number: IsNull() });
        await tx.delete(InvoiceChange, { orderId, type: 'address' });
      });
    const unitOfWork = get(TypeOrmUnitOfWork);
    return { router: invoiceRoutes(unitOfWork), personalData: storedInvoices(unitOfWork) };
  },
});

interface OrderEvent {
  readonly subject: string;
  readonly sequence?: string;
}

/**
 * Goes through the changes in the order in which they happened, so the invoice is the same in whatever order their events arrived. It changes
 * nothing until the draft exists.
 */
const applyChanges = async (tx: EntityManager, orderId: string, now: Date): Promise<void> => {
  const changes = await tx.find(InvoiceChange, { where: { orderId }, order: { sequence: 'ASC' } });
  for (const { type, address } of changes) {
    if (type === 'due') return issue(tx, orderId, now);
    await tx.update(Invoice, { orderId }, { address });
  }
};

/** A sequence would lose a number with every rollback. The lock lasts until the commit, so no two replicas take the same number. */
const issue = async (tx: EntityManager, orderId: string, issuedAt: Date): Promise<void> => {
  await tx.query(`select pg_advisory_xact_lock(hashtext('invoice numbers'))`);
  await tx.query(
    `update invoices set number = (select coalesce(max(number), 0) + 1 from invoices), issued_at = $2
     where order_id = $1 and number is null`,
    [orderId, issuedAt],
  );
};

/** The law requires a shop to keep its invoices. So an issued one keeps its address, and only loses its link to the user. */
export const storedInvoices = (unitOfWork: TypeOrmUnitOfWork): PersonalDataAdapter => ({
  export: ({ userId }) => unitOfWork.manager.findBy(Invoice, { userId }),
  erase: async ({ userId, orderIds, pseudonym }) => {
    const { manager } = unitOfWork;
    await manager.delete(InvoiceChange, { orderId: Any([...orderIds]), type: 'address' });
    await manager.delete(Invoice, { userId, number: IsNull() });
    await manager.update(Invoice, { userId }, { userId: pseudonym });
  },
});

const getInvoice = defineOperation({
  method: 'get',
  path: '/api/invoices/{orderId}',
  tag: 'Invoices',
  summary: "Get an order's invoice",
  description: "Another customer's invoice needs the role `accountant` or `admin`.",
  access: 'user',
  params: z.object({ orderId: z.guid() }),
  responses: {
    200: { description: 'The invoice.', contentType: 'text/plain', body: z.string() },
    404: { description: 'The order has no invoice yet.' },
  },
  problems: ['forbidden'],
});

const invoiceRoutes = (unitOfWork: TypeOrmUnitOfWork): ReturnType<typeof mount> =>
  mount(
    { getInvoice },
    {
      getInvoice: async ({ params: { orderId }, user, ctx }) => {
        const invoice = await unitOfWork.manager.findOneBy(Invoice, { orderId, number: Not(IsNull()) });
        if (invoice && invoice.userId !== user.userId) requireAnyRole(ctx, 'accountant', 'admin');
        ctx.status = invoice ? 200 : 404;
        ctx.type = 'text/plain';
        ctx.body = invoice ? formatInvoice(invoice) : 'This order has no invoice yet.';
      },
    },
  );
