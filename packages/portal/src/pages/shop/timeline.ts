// What staff read in the history of an order, beyond what its customer reads.
import type { HistoryEntry, OrderResponse, Refund } from '@ordermill/contracts';
import type { TimelineEntry } from '../../format/events.js';
import { showMoney } from '../../format/money.js';

type Event = Pick<HistoryEntry, 'type' | 'source' | 'actor' | 'data'>;

interface Context {
  readonly order: Pick<OrderResponse, 'userId'>;
  readonly refunds: readonly Pick<Refund, 'id' | 'requestedBy'>[];
  readonly reader: { readonly id: string; readonly name: string };
}

/** Adds who acted, and how a dispute ended. */
export const describeForStaff = (entry: TimelineEntry, event: Event, context: Context): TimelineEntry => {
  const { title, details } = describeDisputeEnd(event) ?? entry;
  const actor = findActor(event, context);
  if (!actor) return { title, details };
  return { title, details: [...details.filter((detail) => !vagueActors.has(detail)), `By ${nameActor(actor, context)}`] };
};

/** Reasons that only say who acted, and less exactly than the actor does. */
const vagueActors: ReadonlySet<string> = new Set(['By the shop', 'Cancelled by admin', 'Cancelled by user']);

const describeDisputeEnd = ({ type, data: { outcome, amount, returned, currency } }: Event): TimelineEntry | undefined => {
  if (type !== 'payment.dispute-closed' || typeof amount !== 'string' || typeof currency !== 'string') return undefined;
  const disputed = showMoney(amount, currency);
  if (outcome === 'won') return { title: 'Dispute won', details: [disputed] };
  if (typeof returned !== 'string') return { title: 'Dispute lost', details: [disputed] };
  return { title: 'Dispute partly won', details: [`${showMoney(returned, currency)} of ${disputed} came back`] };
};

/** The person or API key behind an event. A service is its own actor, also when it pays a refund that an admin asked for. */
const findActor = ({ type, actor, source, data }: Event, { refunds }: Context): string | null | undefined => {
  if (`/${actor}` !== source) return actor;
  return type === 'payment.refunded' ? refunds.find(({ id }) => id === data['refundId'])?.requestedBy : undefined;
};

const nameActor = (actor: string, { order, reader }: Context): string => {
  // The id that a sign-in provider gives is rarely readable, and only the reader's own name is known.
  if (actor === reader.id) return reader.name;
  if (actor === order.userId) return 'the customer';
  return actor.startsWith('key:') ? `the API key ${actor.slice('key:'.length)}` : actor;
};
