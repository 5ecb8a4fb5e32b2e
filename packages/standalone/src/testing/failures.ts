import type { Service } from '@ordermill/service-kit/internal';

interface FailureRow {
  readonly id: string;
  readonly consumer: string;
  readonly type: string | null;
  readonly subject: string | null;
  readonly error: string;
  readonly stack: string | null;
}

const readDeadLetters = `
  select letter_id::text as id, service as consumer, type, subject, error, stack from eventing.dead_letters order by parked_at`;

// A timer without a consumer of its own never becomes a dead letter. If it still has an error when the shop is idle, its retries are used up.
const readFailedTimers = `
  select id::text as id, service as consumer, type, subject, error, null as stack from eventing.timers where error is not null`;

/** Turns the work that the services have given up on into errors of the test. Each is reported once, so that a shop can serve further tests. */
export class Failures {
  private readonly reported = new Set<string>();

  constructor(private readonly services: readonly Service[]) {}

  throwForDeadLetters(): Promise<void> {
    return this.throwIfAny(readDeadLetters);
  }

  /** Call it only when no retry is waiting. */
  throwForFailedTimers(): Promise<void> {
    return this.throwIfAny(readFailedTimers);
  }

  private async throwIfAny(text: string): Promise<void> {
    const stored = await Promise.all(this.services.map(({ database }) => database.query<FailureRow>({ text })));
    // In a shared database, every service reads the same rows.
    const distinct = new Map(stored.flat().map((row) => [row.id, row]));
    const [first, ...others] = [...distinct.values()].filter(({ id }) => !this.reported.has(id));
    if (!first) return;
    for (const { id } of [first, ...others]) this.reported.add(id);

    const { consumer, type, subject, stack } = first;
    const more = others.length > 0 ? ` (and ${others.length} more failed)` : '';
    const error = new Error(`${consumer} could not handle ${type} for ${subject}${more}: ${first.error}`);
    if (stack) error.stack = `${error.stack}\nThe handler failed with ${stack}`;
    throw error;
  }
}
