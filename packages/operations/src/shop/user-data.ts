import { randomUUID } from 'node:crypto';
import type { ServiceDatabase, Sources } from '@ordermill/console/internal';
import { paymentResponse, type ServiceName, type userErasure, voucherResponse } from '@ordermill/contracts';
import { archiveService, type ErasureCheck } from '@ordermill/contracts/internal';
import { eraseEvents } from '@ordermill/event-store-core/operations';
import { DomainError, isError } from '@ordermill/kernel';
import { orderData } from '@ordermill/order-core/operations';
import { eraseTypedReferences, paymentData } from '@ordermill/payment-core/operations';
import type { PersonalData } from '@ordermill/service-kit/internal';
import { grantedVouchersSql, voucherData } from '@ordermill/voucher-core/operations';
import { v5, v7 } from 'uuid';
import type { z } from 'zod';
import { askServices, findAddedServices } from './added-services.js';
import {
  blocked,
  expectAllHandled,
  expectFinished,
  expectNoDeadLetters,
  expectNoNewEvents,
  expectNoRebuild,
  expectNoRefusedEvents,
  expectWebhookHasStarted,
} from './erasure-checks.js';
import { eraseIn } from './erasure-sql.js';
import { expectNoFormerWebhooks } from './former-webhooks.js';

export const views = {
  order: orderData,
  payment: { ...paymentData, response: paymentResponse },
  voucher: { ...voucherData, response: voucherResponse.omit({ userId: true }) },
} as const;

type ViewOwner = keyof typeof views;
const viewOwners = Object.keys(views) as readonly ViewOwner[];

const cores: Readonly<Record<string, Pick<PersonalData, 'erase' | 'beforeErase'>>> = {
  ...views,
  [archiveService]: { erase: eraseEvents },
};

export const listUncovered = (services: string[]) => (services.length > 0 ? { uncoveredServices: services } : {});

/**
 * Erases the personal data in the orders and granted vouchers that the user has now. Throws `erasure_blocked` while a service could write it again. Safe to repeat:
 * after an interruption, the next call continues with the same pseudonym.
 */
export const eraseUser = async (
  userId: string,
  actor: string,
  all: Sources,
  orderUrl: string | undefined,
): Promise<z.infer<typeof userErasure>> => {
  const { sources, ids, orderIds, voucherIds, open, answering, checks, result } = await planErasure(userId, all, orderUrl);
  if (checks.length === 0) return result;
  expectFinished(open);
  for (const check of checks) await check();
  const { databases } = sources;
  const archive = databaseOf(databases, archiveService);
  const pseudonym = await begin(archive, userId, actor);
  for (let from = 0; from < orderIds.length; from += ordersAtOnce)
    await eraseTypedReferences(databaseOf(databases, 'payment'), orderIds.slice(from, from + ordersAtOnce));
  const eraseSubjects = async (subjects: readonly string[], isChosen: (service: string) => boolean): Promise<void> => {
    for (const database of databases.filter(({ service }) => isChosen(service)))
      for (let from = 0; from < subjects.length; from += ordersAtOnce)
        await eraseIn(database, { userId, pseudonym, ids: subjects.slice(from, from + ordersAtOnce) }, cores[database.service]);
  };
  // The service that owns the subjects comes last, so that the next call still finds all of them after an interruption.
  await eraseSubjects(voucherIds, (service) => service !== 'voucher');
  await eraseSubjects(voucherIds, (service) => service === 'voucher');
  await eraseSubjects(orderIds, (service) => service !== 'order');
  // Their timers about these orders have the pseudonym by now, so none of those can store the user's id again.
  await askServices(answering, { erase: { userId, orderIds, pseudonym } });
  await eraseSubjects(orderIds, (service) => service === 'order');
  await expectNoRebuild(databases); // it may have read the old events
  await expectNoNewEvents(ids, databases); // a refund at the same time may have written the old data again
  await expectNoDeadLetters(userId, ids, sources); // a held event may have failed meanwhile
  await end(archive, userId);
  return result;
};

/** Says what `eraseUser` would erase now, and what would stop it. Changes nothing. */
export const checkErasure = async (userId: string, all: Sources, orderUrl: string | undefined): Promise<ErasureCheck> => {
  const { open, checks, result } = await planErasure(userId, all, orderUrl);
  const blockers: string[] = [];
  for (const check of checks) {
    try {
      await check();
    } catch (error) {
      if (!(error instanceof DomainError && error.code === 'erasure_blocked')) throw error;
      blockers.push(error.message);
    }
  }
  return { ...result, unfinishedOrders: [...open], blockers };
};

/** Finds the user's data, and lists the checks that must pass before it is erased. There are none if nothing is to erase. */
const planErasure = async (userId: string, all: Sources, orderUrl: string | undefined) => {
  const databases = await withoutMissing(all.databases);
  const sources = { ...all, databases };
  const archive = databaseOf(databases, archiveService);
  const { ids, orderIds, voucherIds, open } = await readOrders(userId, databases);
  const { answering, uncovered } = await findAddedServices(databases);
  const checks = [
    () => expectWebhookHasStarted(databases),
    () => expectNoRebuild(databases),
    () => expectNoDeadLetters(userId, ids, sources),
    () => expectNoFormerWebhooks(sources, orderUrl),
    () => expectNoRefusedEvents(ids, databases),
    // A recent change fails both of these, and is only one reason to wait.
    () => expectAllHandled(ids, sources, answering).then(() => expectNoNewEvents(ids, databases)),
  ];
  const result = {
    orders: orderIds.length,
    ...(voucherIds.length > 0 && { grantedVouchers: voucherIds.length }),
    ...listUncovered(uncovered),
  };
  // An added service may know a user who has no orders.
  const isUnknown = ids.length === 0 && answering.length === 0 && (await pseudonymOf(archive, userId)) === undefined;
  return { sources, ids, orderIds, voucherIds, open, answering, checks: isUnknown ? [] : checks, result };
};

const missingDatabase = '3D000';

/** Leaves out added services that have not created their database, because they have stored nothing. */
export const withoutMissing = async (databases: readonly ServiceDatabase[]): Promise<readonly ServiceDatabase[]> => {
  const check = async (database: ServiceDatabase): Promise<readonly ServiceDatabase[]> => {
    const { service } = database;
    // The queue of webhooks has all events from the start, and the service would send them out later.
    if (Object.hasOwn(cores, service) || service === 'webhook') return [database];
    try {
      await database.consumers();
      return [database];
    } catch (error) {
      if (!(error instanceof DomainError)) throw error;
      if (isError(error.cause) && 'code' in error.cause && error.cause.code === missingDatabase) return [];
      const message = `The database of ${service} may hold events about the user, and cannot be read: ${error.message}`;
      throw new DomainError('unavailable', 'service_unavailable', message, { cause: error });
    }
  };
  return (await Promise.all(databases.map(check))).flat();
};

// About a second for PostgreSQL.
const ordersAtOnce = 1_000;

export const databaseOf = (databases: readonly ServiceDatabase[], service: ServiceName): ServiceDatabase => {
  const found = databases.find((database) => database.service === service);
  if (!found) throw new DomainError('unavailable', 'service_unavailable', `The database of ${service} is not configured.`);
  return found;
};

/** The ids of the user's orders and granted vouchers, and of the orders that can still change. */
export const readOrders = async (userId: string, databases: readonly ServiceDatabase[]) => {
  const read = viewOwners.map(async (service) => {
    const text = views[service].orders;
    return databaseOf(databases, service).query<{ id: string; open: boolean }>({ text, values: [userId] });
  });
  const orders = (await Promise.all(read)).flat();
  const idsOf = (rows: typeof orders): readonly string[] => [...new Set(rows.map(({ id }) => id))];
  const granted = new Set(idsOf(await databaseOf(databases, 'voucher').query({ text: grantedVouchersSql, values: [userId] })));
  const ids = idsOf(orders);
  const voucherIds = ids.filter((id) => granted.has(id));
  return { ids, voucherIds, orderIds: ids.filter((id) => !granted.has(id)), open: idsOf(orders.filter(({ open }) => open)) };
};

const namespace = 'c0a5f6f4-1f0b-4b55-8a0e-0d8f3a6f7a51';

/**
 * Adds an entry to the audit log and returns the pseudonym. Until `end`, the entry has the pseudonym as its type, and its id is made from the
 * user id: a repeated call finds both.
 */
const begin = async (archive: ServiceDatabase, userId: string, actor: string): Promise<string> => {
  await archive.query({
    // The cursor of the audit list has only milliseconds.
    text: `insert into eventing.operations (id, at, actor, action, event_type)
           values ($1, date_trunc('milliseconds', now()), $2, 'erase', $3) on conflict do nothing`,
    values: [v5(userId, namespace), actor, `erased-${randomUUID()}`],
  });
  const pseudonym = await pseudonymOf(archive, userId);
  if (pseudonym === undefined) throw blocked('Another admin has just erased this user.');
  return pseudonym;
};

/** Undefined unless an erasure of the user has begun and not ended. */
const pseudonymOf = async (archive: ServiceDatabase, userId: string): Promise<string | undefined> => {
  const text = 'select event_type as pseudonym from eventing.operations where id = $1';
  const [entry] = await archive.query<{ pseudonym: string }>({ text, values: [v5(userId, namespace)] });
  return entry?.pseudonym;
};

const end = async (archive: ServiceDatabase, userId: string): Promise<void> => {
  const text = 'update eventing.operations set id = $2, event_type = null where id = $1';
  await archive.query({ text, values: [v5(userId, namespace), v7()] });
};
