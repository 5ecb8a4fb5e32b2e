import type { Random } from '../random.js';
import { defaultConsumer, type PlannedConsumer, type PlannedHandler } from './instance/settings.js';

/** The consumers of the service between two deploys. */
export interface Version {
  readonly consumers: readonly PlannedConsumer[];
  /** What differs from the version before. */
  readonly changes: readonly Change[];
}

export interface Change {
  readonly kind: ChangeKind;
  readonly consumer: string;
}

/** Events that most consumers handle, and those that make the default consumer publish or set a timer. */
export const types = {
  entries: ['entry.added', 'entry.changed'],
  forward: { request: 'forward.requested', result: 'entry.forwarded' },
  timer: { request: 'timer.requested', result: 'timer.due' },
  namedTimer: 'entry.due',
  run: 'clock.ticked',
  addedIn: (version: number) => `news.v${version}`,
} as const;

/** Returns the first version, and one for each deploy. Each deploy is one that the guides allow. */
export const planVersions = (random: Random, deploys: number): readonly Version[] => {
  const versions: Version[] = [{ consumers: firstConsumers(random), changes: [] }];
  let deck: ChangeKind[] = [];
  for (let number = 1; number <= deploys; number += 1) {
    if (deck.length === 0) deck = random.shuffle(changeKinds);
    let consumers = versions.at(-1)?.consumers ?? [];
    const changes = deck.splice(0, changeKinds.length / 2).flatMap((kind) => {
      const { fits, apply } = changeRules[kind];
      const chosen = random.shuffle(consumers).filter(fits);
      return chosen.slice(0, kind.endsWith('consumer') ? 1 : 3).map((consumer) => {
        consumers = consumers.flatMap((other) => (other === consumer ? apply(consumer, random, number) : other));
        return { kind, consumer: consumer.name };
      });
    });
    versions.push({ consumers, changes });
  }
  return versions;
};

/** Every consumer keeps this handler. Otherwise a deploy would have to delete bindings. */
const mainHandler: PlannedHandler = { name: 'main', pattern: 'entry.*' };
const patterns = ['entry.*', 'entry.added', '*.added', '*.changed'] as const;

const firstConsumers = (random: Random): readonly PlannedConsumer[] => {
  const consumer = (name: string, extras: number, fixed: Partial<PlannedConsumer['options']> = {}): PlannedConsumer => ({
    name,
    takesBatches: fixed.batchSize !== undefined,
    options: { ...drawOptions(random), ...fixed },
    handlers: [mainHandler, ...Array.from({ length: extras }, (_, index) => drawHandler(random, `extra-0-${index}`))],
  });
  const first = consumer(defaultConsumer, 1);
  const requests = [
    { name: 'forward', pattern: types.forward.request },
    { name: 'schedule', pattern: types.timer.request },
    { name: 'timer', pattern: types.timer.result },
  ];
  return [
    { ...first, handlers: [...first.handlers, ...requests] },
    // Any failure that is counted makes a dead letter here.
    consumer('once', 0, { retry: { attempts: 1, delays: [] }, rateLimit: { max: 24, perMs: 4_000 } }),
    consumer('batch', 1, { batchSize: 10, ...(random.chance(0.3) && { ordered: true }) }),
    consumer('ordered', 1, { ordered: true }),
    consumer('calls', 2, { transaction: false }),
    consumer('ordered-calls', 1, { transaction: false, ordered: true }),
  ];
};

/** Has only a schedule. Its runs would hide a stall of other work. */
export const drawClock = (random: Random): PlannedConsumer => ({
  name: 'clock',
  takesBatches: false,
  options: { ...drawOptions(random), ...(random.chance(0.5) && { transaction: false }) },
  handlers: [{ name: 'tick', pattern: types.run }],
});

const drawHandler = (random: Random, name: string): PlannedHandler => ({ name, pattern: random.pick(patterns) });

export const longestDelayMs = 5_000;

const drawOptions = (random: Random): PlannedConsumer['options'] => ({
  concurrency: random.pick([2, 3, 6]),
  retry: { attempts: random.pick([1, 2]), delays: random.pick([[500], [longestDelayMs], [500, 2_000], [2_000, longestDelayMs]]) },
  timeoutMs: random.pick([2_000, 3_000]),
  ...(random.chance(0.3) && { prefetch: random.pick([6, 50]) }),
});

interface ChangeRule {
  readonly fits: (consumer: PlannedConsumer) => boolean;
  /** Returns what replaces the consumer. */
  readonly apply: (consumer: PlannedConsumer, random: Random, version: number) => PlannedConsumer | readonly PlannedConsumer[];
}

const always = (): boolean => true;
const isAdded = ({ name }: PlannedConsumer): boolean => name.includes('-copy');

/** Handlers with equal patterns must keep their rank, so only the last of them can go. */
const removable = ({ handlers }: PlannedConsumer): readonly PlannedHandler[] =>
  handlers.filter(
    (handler) => handler.name.startsWith('extra') && handlers.findLast(({ pattern }) => pattern === handler.pattern) === handler,
  );

const changeRules = {
  'add handler': {
    fits: ({ handlers }) => handlers.length < 8,
    apply: (consumer, random, version) => ({
      ...consumer,
      handlers: [...consumer.handlers, drawHandler(random, `extra-${version}`)],
    }),
  },
  'add type': {
    fits: always,
    apply: (consumer, _random, version) => ({
      ...consumer,
      handlers: [...consumer.handlers, { name: `news-${version}`, pattern: types.addedIn(version) }],
    }),
  },
  'remove handler': {
    fits: (consumer) => removable(consumer).length > 0,
    apply: (consumer, random) => {
      const [removed] = random.shuffle(removable(consumer));
      return { ...consumer, handlers: consumer.handlers.filter((handler) => handler !== removed) };
    },
  },
  'reorder handlers': {
    fits: ({ handlers }) => handlers.length > 1,
    apply: (consumer, random) => {
      const order = random.shuffle([...new Set(consumer.handlers.map(({ pattern }) => pattern))]);
      const handlers = consumer.handlers.toSorted((one, other) => order.indexOf(one.pattern) - order.indexOf(other.pattern));
      return { ...consumer, handlers };
    },
  },
  'change options': {
    fits: ({ options }) => options.retry.delays.length > 0,
    apply: (consumer, random) => ({ ...consumer, options: { ...consumer.options, ...drawOptions(random) } }),
  },
  'add consumer': {
    fits: (consumer) => consumer.name !== defaultConsumer && !isAdded(consumer),
    apply: (consumer, _random, version) => [{ ...consumer, name: `${consumer.name}-copy${version}` }, consumer],
  },
  'remove consumer': { fits: isAdded, apply: () => [] },
  'rename consumer': {
    fits: ({ name }) => name !== defaultConsumer,
    apply: (consumer, _random, version) => ({ ...consumer, name: `v${version}-${consumer.name.replace(/^v\d+-/, '')}` }),
  },
} satisfies Record<string, ChangeRule>;

type ChangeKind = keyof typeof changeRules;
export const changeKinds = Object.keys(changeRules) as readonly ChangeKind[];
