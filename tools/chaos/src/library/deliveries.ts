import { publisher } from './faults.js';
import type { DeadLetter } from './broker.js';
import type { Effect, History, Sent } from './history.js';
import { handlersFor, type PlannedConsumer } from './instance/settings.js';

/** An event or timer that has certainly reached a consumer. */
export interface Delivery {
  readonly consumer: string;
  readonly event: Sent;
  readonly isOrdered: boolean;
  /** From when every running instance that has the consumer can handle it. */
  readonly readyAt: number;
  /** Handlers that must take effect, and have not. A handler that a deploy added or removed meanwhile may or may not run. */
  readonly missing: readonly string[];
  readonly effects: readonly Effect[];
  readonly deadLetter: DeadLetter | undefined;
  /** The earlier event of its subject whose dead letter holds it. */
  readonly heldBy: string | undefined;
}

/** Whether the library still has to do something. */
export const isOpen = ({ missing, deadLetter, heldBy }: Delivery): boolean => missing.length > 0 && !deadLetter && !heldBy;

export const groupBy = <Item>(items: readonly Item[], keyOf: (item: Item) => string): ReadonlyMap<string, readonly Item[]> => {
  const groups = new Map<string, Item[]>();
  for (const item of items) {
    const group = groups.get(keyOf(item));
    if (group) group.push(item);
    else groups.set(keyOf(item), [item]);
  }
  return groups;
};

export const consumerAndKey = ({ consumer, key }: Pick<Effect, 'consumer' | 'key'>): string => `${consumer} ${key}`;

/** The consumer in each version, or undefined where a version lacks it. */
export const versionsOf = ({ versions }: History, consumer: string): readonly (PlannedConsumer | undefined)[] =>
  versions.map(({ consumers }) => consumers.find(({ name }) => name === consumer));

/** The deliveries of each consumer, in the order of `sent`. */
export const deliveriesOf = (history: History): readonly Delivery[] => {
  const effects = groupBy(
    history.effects.filter(({ isLate }) => !isLate),
    consumerAndKey,
  );
  const letters = groupBy(history.deadLetters, consumerAndKey);
  const cancelled = new Set(history.cancellations.map(consumerAndKey));
  const lifetimes = lifetimesOf(history);
  const names = new Set(history.versions.flatMap(({ consumers }) => consumers.map(({ name }) => name)));
  return [...names].flatMap((consumer) => {
    const versions = versionsOf(history, consumer);
    const keepsOrder = versions.some((version) => version?.options.ordered);
    const holders = new Map<string, string>();
    return history.sent.flatMap((event): Delivery[] => {
      const { key, type, source, subject, at, due } = event;
      if (event.consumer && event.consumer !== consumer) return [];
      if (cancelled.has(consumerAndKey({ consumer, key }))) return [];
      // Timers have no order.
      const isOrdered = keepsOrder && due === null;
      const own = effects.get(consumerAndKey({ consumer, key })) ?? [];
      const [deadLetter] = letters.get(consumerAndKey({ consumer, key })) ?? [];
      const heldBy = isOrdered ? holders.get(`${source} ${subject}`) : undefined;
      if (isOrdered && deadLetter && !heldBy) holders.set(`${source} ${subject}`, key);

      const handlers = versions.map((version) => (version ? handlersFor(version, type).map(({ name }) => name) : []));
      const first = handlers.findIndex((each) => each.length > 0);
      if (first < 0 || !lifetimes.slice(first).some(({ boundAt }) => boundAt < at)) return [];
      // An earlier version does not know the type, and leaves the event to the others.
      const [some = [], ...others] = handlers.filter((_, index) => index >= first && (lifetimes[index]?.endedAt ?? 0) >= at);
      const required = some.filter((name) => others.every((each) => each.includes(name)));
      const missing = required.filter((name) => !own.some(({ handler }) => handler === name));
      const readyAt = Math.max(due ?? at, ...lifetimes.slice(0, first).map(({ endedAt }) => endedAt));
      return [{ consumer, event, isOrdered, readyAt, missing, effects: own, deadLetter, heldBy }];
    });
  });
};

/** For each version: when its queues were certainly bound, and when its last process ended. */
export const lifetimesOf = ({
  versions,
  processes,
  statuses,
}: History): readonly { readonly boundAt: number; readonly endedAt: number }[] =>
  versions.map((_, index) => {
    const own = processes.filter(({ instance, version }) => instance !== publisher && version === index);
    const bound = statuses.find(
      ({ process, attached, problems }) =>
        attached && own.some(({ name }) => name === process) && !problems.some(({ code }) => /^(broker|topology)_/.test(code)),
    );
    return { boundAt: bound?.at ?? Infinity, endedAt: Math.max(0, ...own.map(({ ended }) => ended)) };
  });
