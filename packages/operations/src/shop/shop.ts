import type { Application, KnownEvent, ServiceDatabase } from '@ordermill/console/internal';
import {
  approvalEventsOf,
  archiveService,
  catalog,
  type OrderStatus,
  orderStatusAfter,
  serviceNames,
  type SystemProblem,
} from '@ordermill/contracts';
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
import { orderProblems } from './order-problems.js';
import { paymentProblems } from './payment-problems.js';

/** Only here do names such as `order` mean the services of the shop. */
export const shopNamespace = 'ordermill';

const statusAfter: Readonly<Record<string, OrderStatus>> = orderStatusAfter;

/** `warnings` are about the settings of the shop. */
export const shopApplication = (
  databases: readonly ServiceDatabase[],
  warnings: readonly string[],
  checkBroker?: (orders: ServiceDatabase) => Promise<readonly SystemProblem[]>,
): Application => ({
  recipientsOf,
  checkEdit,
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
    if (service === 'payment') return paymentProblems(database);
    if (service !== 'order') return [];
    const unset = warnings.map((message): SystemProblem => ({ service, code: 'setting_unset', severity: 'warning', message }));
    // All services share the broker, so it is checked once, for the service that needs it first.
    const ofBroker = (await checkBroker?.(database)) ?? [];
    return [...ofBroker, ...(await orderProblems(database)), ...unset];
  },
});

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
