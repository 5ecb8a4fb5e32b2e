import { z } from 'zod';
import type { ExpectedHistories, History } from './histories.js';
import type { PublishedEvent } from './recorder.js';
import type { LoggedEvent, Module, ServiceState } from './stored-state.js';

export type FindingKind =
  | 'lost' // accepted or published, but missing
  | 'repeated' // an effect happened twice
  | 'gap' // a version is missing in a stream
  | 'history' // an order has events that do not fit together
  | 'view' // a row differs from its events
  | 'unfounded' // published or recorded, but in no log
  | 'disorder' // published in another order than in its stream
  | 'dead letter'
  | 'unfinished'; // work is left

export interface Finding {
  readonly kind: FindingKind;
  /** The id of an order, or the name of a queue, timer or service. */
  readonly about: string;
  readonly problem: string;
}

export interface Expectations {
  /** Ids of orders that were answered with 201. */
  readonly accepted: readonly string[];
  readonly expected: ExpectedHistories;
  /** All events that were published, in their order, with or without repeats. */
  readonly published: readonly PublishedEvent[];
  readonly archived: readonly PublishedEvent[];
}

/** Compares logs, views, inboxes, published events and the archive of a system without work. Returns nothing when all agree. */
export const checkServices = (
  services: readonly ServiceState[],
  { accepted, expected, published, archived }: Expectations,
): readonly Finding[] => [
  ...checkHistories(services, { accepted, expected }),
  ...services.flatMap(checkVersions),
  ...services.flatMap(checkViews),
  ...services.flatMap(checkWork),
  ...checkInboxes(services),
  ...checkReceived(services),
  ...checkCopies(services, published, 'published'),
  ...checkOrder(services, published),
  // Several replicas write the archive, so the order may differ there.
  ...checkCopies(services, archived, 'archived'),
];

const eventsIn = (services: readonly ServiceState[]): readonly LoggedEvent[] => services.flatMap(({ events }) => events);

/** Every accepted order exists, and every order has one of its expected histories. */
const checkHistories = (
  services: readonly ServiceState[],
  { accepted, expected }: { readonly accepted: readonly string[]; readonly expected: ExpectedHistories },
): readonly Finding[] => {
  const created = new Map(
    eventsIn(services)
      .filter(({ type }) => type === 'order.created')
      .map((event) => [event.subject, event]),
  );
  const missing = accepted
    .filter((id) => !created.has(id))
    .map((id): Finding => ({ kind: 'lost', about: id, problem: 'was accepted, but no log has it' }));
  const wrong = [...historiesIn(services)].flatMap(([id, history]): readonly Finding[] => {
    const first = created.get(id);
    if (!first) return [{ kind: 'history', about: id, problem: `has ${describe(history)}, but was never created` }];
    return checkHistory(id, history, expected(first));
  });
  return [...missing, ...wrong];
};

const historiesIn = (services: readonly ServiceState[]): ReadonlyMap<string, History> => {
  const histories = new Map<string, Record<Module['name'], string[]>>();
  for (const { module, events } of services)
    for (const { subject, type } of events) {
      // Has no fixed place: the voucher service may receive `order.delivered` before `order.sent`, which issues the voucher.
      if (type === 'voucher.unlocked') continue;
      const history = histories.get(subject) ?? { order: [], payment: [], voucher: [] };
      history[module.name].push(type);
      histories.set(subject, history);
    }
  return histories;
};

const checkHistory = (about: string, history: History, expected: readonly History[]): readonly Finding[] => {
  if (expected.some((each) => describe(each) === describe(history))) return [];
  const types = [...history.order, ...history.payment, ...history.voucher];
  const repeated = types.filter((type, index) => types.indexOf(type) !== index);
  if (repeated.length > 0) return [{ kind: 'repeated', about, problem: `has ${repeated.join(', ')} twice` }];
  const isUnfinished = expected.some((each) => isBeginning(history, each));
  return [{ kind: isUnfinished ? 'lost' : 'history', about, problem: `has ${describe(history)}` }];
};

const describe = ({ order, payment, voucher }: History): string => [...order, ...payment, ...voucher].join(', ');

const isBeginning = (history: History, whole: History): boolean =>
  (['order', 'payment', 'voucher'] as const).every((service) =>
    history[service].every((type, step) => type === whole[service][step]),
  );

/** The versions of each stream are 1, 2, 3 and so on. */
const checkVersions = ({ events }: ServiceState): readonly Finding[] => {
  const last = new Map<string, number>();
  return events.flatMap(({ stream, version, subject }): Finding[] => {
    const expected = (last.get(stream) ?? 0) + 1;
    last.set(stream, version);
    return version === expected
      ? []
      : [{ kind: 'gap', about: subject, problem: `${stream} has version ${version} instead of ${expected}` }];
  });
};

const checkViews = ({ changedRows }: ServiceState): readonly Finding[] =>
  changedRows.map(({ id, kept, rebuilt }) => ({
    kind: 'view',
    about: id,
    problem: `is ${kept}, but its events give ${rebuilt}`,
  }));

const checkWork = ({ module: { name }, unpublished, overdue }: ServiceState): readonly Finding[] => [
  ...(unpublished > 0 ? [{ kind: 'unfinished', about: name, problem: `${unpublished} events are not published` } as const] : []),
  ...overdue.map((key): Finding => ({ kind: 'unfinished', about: key, problem: `a timer of ${name} is overdue` })),
];

/** Every service has handled every event that its catalog names. */
const checkInboxes = (services: readonly ServiceState[]): readonly Finding[] =>
  services.flatMap(({ module: { name, catalog }, handled }) =>
    eventsIn(services)
      .filter(({ type, source, id }) => catalog[type]?.consumers.includes(name) && !handled.has(`${source} ${id}`))
      .map(({ subject, type }): Finding => ({ kind: 'lost', about: subject, problem: `${name} has not handled ${type}` })),
  );

/** The order service records unchanged copies of the events that it handles, once each. Other services record none. */
const checkReceived = (services: readonly ServiceState[]): readonly Finding[] =>
  services.flatMap(({ module: { name, catalog }, received }) => {
    const handled = eventsIn(services).filter(
      ({ type, source }) => name === 'order' && source !== '/order' && catalog[type]?.consumers.includes(name),
    );
    const originals = new Map(handled.map((event) => [keyOf(event), event]));
    const recorded = new Set<string>();
    const wrong = received.flatMap((event): Finding[] => {
      const key = keyOf(event);
      const { subject: about, type } = event;
      if (recorded.has(key)) return [{ kind: 'repeated', about, problem: `${name} has recorded ${type} twice` }];
      recorded.add(key);
      return isRecordOf(event, originals.get(key))
        ? []
        : [{ kind: 'unfounded', about, problem: `${name} has recorded a ${type} that differs from the log of its service` }];
    });
    const missing = handled
      .filter((event) => !recorded.has(keyOf(event)))
      .map(({ subject, type }): Finding => ({ kind: 'lost', about: subject, problem: `${name} has not recorded ${type}` }));
    return [...wrong, ...missing];
  });

const keyOf = ({ source, id }: LoggedEvent): string => `${source} ${id}`;

const isRecordOf = (recorded: LoggedEvent, original: LoggedEvent | undefined): boolean =>
  original !== undefined &&
  recorded.internal &&
  recorded.stream === `timeline-${original.subject}` &&
  contentOf(recorded) === contentOf(original);

const contentOf = ({ type, schemaVersion, subject, time, actor, data }: LoggedEvent): string =>
  JSON.stringify([type, schemaVersion, subject, time, actor, data]);

const publicEventsIn = (services: readonly ServiceState[]): ReadonlyMap<string, LoggedEvent> =>
  new Map(
    eventsIn(services)
      .filter(({ internal }) => !internal)
      .map((event) => [event.id, event]),
  );

/** The copies are those of all public events in the logs, unchanged. Events of other producers are ignored. */
const checkCopies = (
  services: readonly ServiceState[],
  copies: readonly PublishedEvent[],
  how: 'published' | 'archived',
): readonly Finding[] => {
  const logged = publicEventsIn(services);
  const copied = new Set(copies.map(({ id }) => id));
  const missing = [...logged.values()]
    .filter(({ id }) => !copied.has(id))
    .map(({ subject, type }): Finding => ({ kind: 'lost', about: subject, problem: `${type} was not ${how}` }));
  const sources = new Set(services.map(({ module }) => `/${module.name}`));
  const unfounded = copies
    .filter((event) => sources.has(event.source) && !isCopyOf(event, logged.get(event.id)))
    .map(({ subject, type }): Finding => ({ kind: 'unfounded', about: subject, problem: `no log has the ${how} ${type}` }));
  return [...missing, ...unfounded];
};

const isCopyOf = ({ type, subject, sequence, data }: PublishedEvent, logged: LoggedEvent | undefined): boolean =>
  type === logged?.type &&
  subject === logged.subject &&
  Number(sequence) === logged.version &&
  JSON.stringify(data) === JSON.stringify(logged.data);

/** Apart from repeats, the events of a stream are published in the order of their versions. */
const checkOrder = (services: readonly ServiceState[], published: readonly PublishedEvent[]): readonly Finding[] => {
  const logged = publicEventsIn(services);
  const last = new Map<string, number>();
  const seen = new Set<string>();
  return published.flatMap(({ id, type, subject }): Finding[] => {
    const event = logged.get(id);
    if (!event || seen.has(id)) return [];
    seen.add(id);
    const before = last.get(event.stream) ?? 0;
    last.set(event.stream, Math.max(before, event.version));
    return event.version > before
      ? []
      : [{ kind: 'disorder', about: subject, problem: `${type} was published after version ${before}` }];
  });
};

const placedOrder = z.object({ description: z.string() });

/** Each request to place an order has a unique description. So two orders with the same description come from one request. */
export const checkRequests = (services: readonly ServiceState[]): readonly Finding[] => {
  const seen = new Set<string>();
  return eventsIn(services)
    .filter(({ type }) => type === 'order.created')
    .flatMap(({ subject, data }): Finding[] => {
      const { description } = placedOrder.parse(data);
      if (seen.has(description)) return [{ kind: 'repeated', about: subject, problem: `"${description}" was placed twice` }];
      seen.add(description);
      return [];
    });
};
