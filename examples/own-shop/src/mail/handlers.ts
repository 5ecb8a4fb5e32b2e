import { type JobContext, RetryAfter } from '@ordermill/eventing';
import type { PersonalDataAdapter, ShopEventing, TypeOrmUnitOfWork } from '@ordermill/service-kit';
import { Any, type EntityManager, LessThanOrEqual } from 'typeorm';
import { z } from 'zod';
import type { Mailer } from './mailer.js';
import { type Message, shipmentMessage, trackingMessage, voucherMessage } from './messages.js';
import { type Recipient, RecipientEntity } from './recipients.js';

export const mailEvents = { 'mail.address-expired': z.object({}) };
export type MailEventing = ShopEventing<typeof mailEvents>;

const minuteMs = 60_000;
const dayMs = 24 * 60 * minuteMs;

/** An operator can redrive a mail that failed for 14 days, so the address outlives its order by that long. */
const keepAfterEndMs = 14 * dayMs;
/** For orders that are never delivered or cancelled. */
const keepAtMostMs = 180 * dayMs;
/** The wait for an address doubles from one second, so these add up to about an hour. */
const maxPostponements = 12;
/** Higher than the `sequence` of any event, so an address that has expired is not stored again. */
const expiredVersion = 2 ** 31 - 1;

/** Later events of an order do not have the customer's address, so it is stored until the order's timer deletes it. */
export const keepAddresses = (eventing: MailEventing): void => {
  const expiry = (orderId: string, inMs: number) =>
    ({ key: `address:${orderId}`, inMs, type: 'mail.address-expired', subject: orderId, data: {} }) as const;

  // The newest address wins, in whatever order the events arrive.
  const store = async (
    tx: EntityManager,
    orderId: string,
    version: number,
    customer?: Pick<Recipient, 'email' | 'name'> | null,
  ) => {
    const address = customer?.email ? { email: customer.email, name: customer.name } : { email: null, name: null };
    await tx.createQueryBuilder().insert().into(RecipientEntity).values({ orderId }).orIgnore().execute();
    await tx.update(RecipientEntity, { orderId, version: LessThanOrEqual(version) }, { ...address, version });
    // If the end of the order was handled first, its shorter timer stays.
    await eventing.schedule(tx, { ...expiry(orderId, keepAtMostMs), ifExists: 'keep' });
  };

  eventing.on('order.created', ({ subject, data }, tx) => store(tx, subject, 0, data.customer));
  eventing.on('order.customer-changed', async ({ subject, sequence, data }, tx) => {
    if (data.customer) await store(tx, subject, Number(sequence), data.customer);
  });
  eventing.on('order.delivered', ({ subject }, tx) => eventing.schedule(tx, expiry(subject, keepAfterEndMs)));
  eventing.on('order.cancelled', async ({ subject: orderId }, tx) => {
    await tx.upsert(RecipientEntity, { orderId, isOrderCancelled: true }, ['orderId']);
    await eventing.schedule(tx, expiry(orderId, keepAfterEndMs));
  });
  eventing.on('voucher.revoked', ({ subject }, tx) =>
    tx.update(RecipientEntity, { orderId: subject }, { isVoucherRevoked: true }),
  );
  eventing.on('mail.address-expired', ({ subject }, tx) =>
    tx.update(RecipientEntity, { orderId: subject }, { email: null, name: null, version: expiredVersion }),
  );
};

/** An erased address counts as expired, so that a late event does not store it again. */
export const storedAddresses = (database: Pick<TypeOrmUnitOfWork, 'manager'>): PersonalDataAdapter => ({
  export: ({ orderIds }) =>
    database.manager.find(RecipientEntity, {
      select: { orderId: true, email: true, name: true },
      where: { orderId: Any([...orderIds]) },
    }),
  erase: ({ orderIds }) =>
    database.manager.update(
      RecipientEntity,
      { orderId: Any([...orderIds]) },
      { email: null, name: null, version: expiredVersion },
    ),
});

interface Cause {
  readonly id: string;
  readonly type: string;
  readonly subject: string;
}

export const sendMails = (eventing: MailEventing, database: Pick<TypeOrmUnitOfWork, 'manager'>, mailer: Mailer): void => {
  const send = async (event: Cause, { postponements }: JobContext, message: Message): Promise<void> => {
    const recipient = await database.manager.findOneBy(RecipientEntity, { orderId: event.subject });
    if (recipient === null) {
      // Either this event has overtaken order.created, or the order is older than this service.
      if (postponements < maxPostponements) throw new RetryAfter(1_000 * 2 ** postponements);
      console.warn(`mail: nothing was sent about order ${event.subject}, because its address is unknown`);
      return;
    }
    // A mail that has waited for the mail server may no longer be true.
    if (recipient.isOrderCancelled) return;
    if (recipient.isVoucherRevoked && event.type === 'voucher.issued') return;
    if (recipient.email !== null) await mailer.send({ id: event.id, email: recipient.email, name: recipient.name, ...message });
  };

  // A slow mail server must not keep a transaction open. The retries outlast an outage of about an hour.
  eventing
    .consumer('send', { transaction: false, retry: { attempts: 1, delays: [5_000, minuteMs, 10 * minuteMs, 60 * minuteMs] } })
    .on('order.sent', async (event, context) => {
      // Each parcel has an event of its own.
      if (!event.data.inParcels) await send(event, context, shipmentMessage(event.subject, event.data));
    })
    .on('order.parcel-sent', (event, context) => send(event, context, shipmentMessage(event.subject, event.data)))
    .on('order.shipment-changed', (event, context) => send(event, context, trackingMessage(event.subject, event.data)))
    .on('order.parcel-tracking-changed', async (event, context) => {
      // The first parcel also has order.shipment-changed.
      if (event.data.number > 1) await send(event, context, trackingMessage(event.subject, event.data));
    })
    .on('voucher.issued', async (event, context) => {
      // A granted voucher has no order, and so no address.
      if (!event.data.isGranted) await send(event, context, voucherMessage(event.subject, event.data));
    });
};
