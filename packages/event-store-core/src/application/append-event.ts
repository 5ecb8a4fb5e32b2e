import type { EventBody, EventEnvelope } from '@ordermill/contracts';
import { type Clock, DomainError } from '@ordermill/kernel';
import type { EventArchive } from './ports/event-archive.js';

export interface AppendEventInput {
  readonly event: EventBody;
  /** The admin who appends it. */
  readonly userId: string;
}

/** Appends an event of another producer. Repeating it changes nothing; a different event with the same source and id is rejected. */
export class AppendEvent {
  constructor(
    private readonly archive: EventArchive,
    private readonly clock: Clock,
  ) {}

  async execute({ event, userId }: AppendEventInput): Promise<{ readonly event: EventEnvelope; readonly isNew: boolean }> {
    const outcome = await this.archive.append({
      time: this.clock.now().toISOString(),
      datacontenttype: 'application/json',
      correlationid: event.id,
      ...event,
      actor: userId,
    });
    if (!outcome.isNew && !isSameEvent(event, outcome.event))
      throw new DomainError('conflict', 'event_id_taken', `${event.source} has another event with the id ${event.id}.`);
    return outcome;
  }
}

/**
 * Whether every attribute of the given event equals that of the stored event. Ignores `sequence` and `actor`, which the producer
 * cannot set.
 */
export const isSameEvent = ({ sequence: _sequence, actor: _actor, ...given }: EventBody, stored: EventEnvelope): boolean => {
  const attributes = new Map<string, unknown>(Object.entries(stored));
  return Object.entries(given).every(([name, value]) => isEqual(value, attributes.get(name)));
};

const isEqual = (one: unknown, other: unknown): boolean => {
  if (!isObject(one) || !isObject(other)) return one === other;
  const names = Object.keys(one);
  return (
    Array.isArray(one) === Array.isArray(other) &&
    names.length === Object.keys(other).length &&
    names.every((name) => Object.hasOwn(other, name) && isEqual(one[name], other[name]))
  );
};

const isObject = (value: unknown): value is Readonly<Record<string, unknown>> => typeof value === 'object' && value !== null;
