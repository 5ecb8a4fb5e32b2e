// What staff read in the history of an order, beyond what its customer reads.
import type { HistoryEntry, OrderResponse } from '@ordermill/contracts';
import type { TimelineEntry } from '../../format/events.js';
import { showMoney } from '../../format/money.js';

type Event = Pick<HistoryEntry, 'type' | 'source' | 'actor' | 'data'>;

interface Reader {
  readonly id: string;
  readonly name: string;
}

/** Adds who acted, and how a dispute ended. */
export const describeForStaff = (
  entry: TimelineEntry,
  event: Event,
  order: Pick<OrderResponse, 'userId'>,
  reader: Reader,
): TimelineEntry => {
  const { title, details } = describeDisputeEnd(event) ?? entry;
  const actor = nameActor(event, order, reader);
  if (actor === undefined) return { title, details };
  return { title, details: [...details.filter((detail) => !vagueActors.has(detail)), `By ${actor}`] };
};

/** Reasons that only say who acted, and less exactly than the actor does. */
const vagueActors: ReadonlySet<string> = new Set(['By the shop', 'Cancelled by admin', 'Cancelled by user']);

const describeDisputeEnd = ({ type, data: { outcome, amount, currency } }: Event): TimelineEntry | undefined => {
  if (type !== 'payment.dispute-closed' || typeof amount !== 'string' || typeof currency !== 'string') return undefined;
  return { title: outcome === 'won' ? 'Dispute won' : 'Dispute lost', details: [showMoney(amount, currency)] };
};

/** Undefined if a service acted on its own. */
const nameActor = ({ actor, source }: Event, { userId }: Pick<OrderResponse, 'userId'>, reader: Reader): string | undefined => {
  if (actor === null || `/${actor}` === source) return undefined;
  // The id that a sign-in provider gives is rarely readable, and only the reader's own name is known.
  if (actor === reader.id) return reader.name;
  if (actor === userId) return 'the customer';
  return actor.startsWith('key:') ? `the API key ${actor.slice('key:'.length)}` : actor;
};
