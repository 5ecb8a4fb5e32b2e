/**
 * The current time. Tests pass a fixed one.
 *
 * @example
 * const orders = extendService(orderModule, {
 *   wire: ({ value }) => value(Clock, { now: () => new Date('2030-01-01') }),
 * });
 */
export abstract class Clock {
  abstract now(): Date;
}

export class SystemClock extends Clock {
  now(): Date {
    return new Date();
  }
}

/**
 * New identifiers: UUIDs.
 *
 * @example
 * const orders = extendService(orderModule, {
 *   wire: ({ value }) => value(IdGenerator, { next: () => randomUUID() }),
 * });
 */
export abstract class IdGenerator {
  abstract next(): string;
}
