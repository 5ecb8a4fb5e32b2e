import type { Application, KnownEvent, ServiceDatabase } from '@ordermill/console/internal';
import { catalog, type OrderStatus } from '@ordermill/contracts';
import { approvalEventsOf, archiveService, orderStatusAfter, serviceNames } from '@ordermill/contracts/internal';
import type { SystemProblem } from '@ordermill/contracts/library';
import {
  type Catalog,
  type CloudEvent,
  decodeEnvelope,
  decodeEvent,
  ownerOf,
  UnreadableMessage,
} from '@ordermill/eventing/event-sourcing';
import { DomainError } from '@ordermill/kernel';
import { findOrderByNumber } from '@ordermill/order-core/operations';
import { readExposure } from '@ordermill/service-kit/internal';
import { readArchivedSubjects, readArchiveReplays } from './audit.js';
import { orderProblems } from './order-problems.js';
import { paymentProblems } from './payment-problems.js';

/** Only here do names such as `order` mean the services of the shop. */
export const shopNamespace = 'ordermill';

const statusAfter: Readonly<Record<string, OrderStatus>> = orderStatusAfter;

interface ShopChecks {
  /** About the settings of the shop. */
  readonly warnings: readonly string[];
  readonly allowedRoles: readonly string[];
}

export const shopApplication = (
  databases: readonly ServiceDatabase[],
  { warnings, allowedRoles }: ShopChecks,
  checkBroker?: (orders: ServiceDatabase) => Promise<readonly SystemProblem[]>,
): Application => ({
  recipientsOf,
  checkEdit,
  subjectsOf: readArchivedSubjects,
  actionsOf: readArchiveReplays,
  limitsHandlers: true,
  isInternal: (event) => !isPublished(event) && /^\/(?:order|payment|voucher)$/.test(event.source),
  remembersAll: (consumer) => consumer === archiveService,
  keepsLog: (service) => ['order', 'payment', 'voucher'].includes(service),
  // Each sends an order, ends a payment or a voucher, or moves money. Nothing sets it again.
  protectsTimers: (service) => serviceNames.some((name) => name === service),

  subjectOf: async (name) => {
    const number = name.replaceAll(/[\s#-]/g, '').toLowerCase();
    const database = databases.find(({ service }) => service === 'order');
    return database && /^[\da-f]{8}$/.test(number) ? findOrderByNumber(database, number) : undefined;
  },

  orderIn: (events) => {
    const created = events.find(({ type }) => type === 'order.created');
    const last = events.findLast(({ type }) => Object.hasOwn(statusAfter, type));
    if (!created || !last) return null;
    const { userId, amount, currency } = created.data;
    return { userId, amount, currency, status: statusAfter[last.type] };
  },

  problemsOf: async (database) => {
    const { service } = database;
    const isFirstInDatabase = databases.find((other) => other.sharesPoolWith(database)) === database;
    const exposed = isFirstInDatabase ? await exposedTables(database, allowedRoles) : [];
    if (service === 'payment') return [...exposed, ...(await paymentProblems(database))];
    if (service !== 'order') return exposed;
    const unset = warnings.map((message): SystemProblem => ({ service, code: 'setting_unset', severity: 'warning', message }));
    // All services share the broker, so it is checked once, for the service that needs it first.
    const ofBroker = (await checkBroker?.(database)) ?? [];
    return [...ofBroker, ...exposed, ...(await orderProblems(database)), ...unset];
  },
});

const exposedTables = async (database: ServiceDatabase, allowedRoles: readonly string[]): Promise<readonly SystemProblem[]> => {
  const exposure = await readExposure(database, allowedRoles);
  if (!exposure) return [];
  const message =
    `Its database grants the shop's tables to ${exposure.roles.join(', ')}. If that is meant, list each role in DATABASE_ALLOWED_ROLES. ` +
    `Otherwise run this there, and do the same for the tables of your own services: ${exposure.revokes}`;
  return [{ service: database.service, code: 'tables_exposed', severity: 'error', message }];
};

/** Earlier releases did not publish `payment.refund-failed`. Theirs have no amount. */
const isPublished = ({ type, data }: KnownEvent): boolean =>
  Object.hasOwn(catalog, type) && (type !== 'payment.refund-failed' || 'amount' in data);

/** The services that receive an event of the catalog. Empty for other types. */
export const recipientsOf = (type: string): readonly string[] => {
  const definition = Object.values(catalog).find((each) => each.type === type);
  return definition ? [...definition.consumers, archiveService] : [];
};

const checkEdit: Application['checkEdit'] = (consumer, original, edited, patterns = []) => {
  const known: Catalog = { ...catalog, ...answerEventsFor(parseObject(original)) };
  const { type } = decodeEnvelope(known, edited);
  const isOfShop = serviceNames.some((name) => name === consumer) && consumer !== archiveService;
  if (isOfShop) {
    // An extension can add handlers, each for one exact type. It can also define events, whose schemas only the service knows.
    const definition = Object.hasOwn(known, type) ? known[type] : undefined;
    const isHandled = patterns.includes(type) || definition?.consumers.includes(consumer);
    if (!isHandled) throw new UnreadableMessage('unknown_type', `${consumer} does not handle "${type}"`);
    if (definition) decodeEvent(known, edited);
  }
  expectSameIdentity(known, original, parseObject(edited));
};

/** If the event is a service's answer to an order: the definitions of that service's answers. */
const answerEventsFor = ({ type }: EventBody): Catalog => {
  const service = /^([^.]+)\.order-(?:approved|rejected)$/.exec(String(type))?.[1];
  if (service === undefined) return {};
  const { approved, rejected } = approvalEventsOf(service);
  return { [approved.type]: approved, [rejected.type]: rejected };
};

type EventBody = Readonly<Record<string, unknown>>;

const identity = ['id', 'source', 'type', 'subject', 'actor'] as const satisfies readonly (keyof CloudEvent)[];

/** Throws `source_reserved` when an edit changes the identity of an event that only Ordermill's services may publish. */
const expectSameIdentity = (known: Catalog, original: Uint8Array, edited: EventBody): void => {
  if (ownerOf(known, String(edited['type'])) === undefined) return;
  const before = parseObject(original);
  const changed = identity.filter((name) => before[name] !== edited[name]);
  if (changed.length === 0) return;
  const message = `The edit must not change ${changed.join(', ')}: only its service publishes ${String(edited['type'])}.`;
  throw new DomainError('forbidden', 'source_reserved', message);
};

const parseObject = (body: Uint8Array): EventBody => {
  try {
    return Object(JSON.parse(Buffer.from(body).toString())) as EventBody;
  } catch {
    return {}; // not JSON
  }
};
