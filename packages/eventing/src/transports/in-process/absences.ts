import { matchesTopic } from '../../core/topics.js';

/** A service of this process that uses no broker. */
export interface LocalService {
  /** With its namespace. */
  readonly name: string;
  readonly bindings: () => readonly { readonly exchange: string; readonly patterns: readonly string[] }[];
}

interface Absence {
  /** Only buses that were created before this time wait for the service. On the clock of `performance.now()`. */
  readonly before: number;
  readonly timeout: NodeJS.Timeout;
}

const maxAbsenceMs = 30_000;

/** The services that are starting or stopping. Publishing waits for them, because they would otherwise miss events. */
const absent = new Map<LocalService, Absence>();

/** All waiting events share one promise: thousands of listeners would block the process. */
let change: Promise<void> | undefined;
let resolveChange = (): void => undefined;

/** Resolves when waiting events should check again. */
export const nextChange = (): Promise<void> => {
  change ??= new Promise((resolve) => {
    resolveChange = resolve;
  });
  return change;
};

export const announceChange = (): void => {
  change = undefined;
  resolveChange();
};

/** Makes buses that were created before the time `before` wait until the service is back, for at most 30 seconds. */
export const awaitService = (service: LocalService, before: number): void => {
  stopAwaiting((other) => other === service);
  const timeout = setTimeout(() => stopAwaiting((other) => other === service), maxAbsenceMs).unref();
  absent.set(service, { before, timeout });
};

export const stopAwaiting = (isBack: (service: LocalService) => boolean): void => {
  for (const [service, { timeout }] of absent) {
    if (!isBack(service)) continue;
    clearTimeout(timeout);
    absent.delete(service);
  }
  announceChange();
};

/**
 * Whether a bus that was created at `createdAt` must wait, because a service that handles this message is starting or stopping.
 */
export const isAwaited = (exchange: string, routingKey: string, createdAt: number): boolean =>
  [...absent].some(
    ([service, { before }]) =>
      createdAt < before &&
      service
        .bindings()
        .some(
          (binding) => binding.exchange === exchange && binding.patterns.some((pattern) => matchesTopic(pattern, routingKey)),
        ),
  );
