import type { Queryable } from '../core/database-client.js';
import { type CloudEvent, isUuid } from '../core/event.js';
import type { Message } from '../core/ports.js';
import { indexKeyOf, storable } from '../postgres/sql.js';
import { base64Of, envelopeOf, readMessage } from './stored-messages.js';
import { type QueueTable, usualClaimMs } from './table.js';

// The tables of ordered consumers. Each subject has a row in eventing.held_subjects, and its events are the rows of
// eventing.held_events with the positions `head` to `tail`. Only the event at `head` can be claimed.
//
// A subject's `due` is the time of its next attempt, the end of its claim, or infinity while a dead letter holds it. Every change
// locks the subject's row, and statements that change several subjects lock them in one order.

export interface Arrival {
  readonly message: Pick<Message, 'body' | 'envelope' | 'earlier'>;
  readonly event: Pick<CloudEvent, 'id' | 'type' | 'source' | 'subject'>;
}

/** SQL: the assignments for a subject whose first event has changed. */
export const resetSubject =
  'due = now(), claim = null, rounds = 0, error = null, first_failed_at = null, letter_id = null, postponed = null';

/**
 * The JSON for `holdRows`. It has each message once, however many consumers get it. `followers` says, for each consumer, how many
 * later messages in the list have the same subject, so that an event's position is the subject's new `tail` minus that number.
 */
export const heldRowsOf = (arrivals: readonly (Arrival & { readonly consumers: readonly string[] })[]): string => {
  const counts = new Map<string, number>();
  const countFollowers = (key: string): number => {
    const count = counts.get(key) ?? 0;
    counts.set(key, count + 1);
    return count;
  };
  const rows = arrivals.toReversed().map(({ consumers, event, message }) => {
    const source = indexKeyOf(event.source);
    const subject = indexKeyOf(event.subject);
    return {
      consumers,
      followers: consumers.map((consumer) => countFollowers(`${consumer}\0${source}\0${subject}`)),
      source,
      subject,
      id: storable(event.id),
      type: storable(event.type),
      body: base64Of(message.body),
      envelope: envelopeOf(message),
    };
  });
  return JSON.stringify(rows.toReversed());
};

/** SQL: `with` queries that add the events of `heldRowsOf` behind those of their subjects, if they meet a condition. */
export const holdRows = (json: string, condition = 'true'): string => `
  event as (
    select copy.*, source, subject, id, type, body, envelope from json_to_recordset(${json}::text::json)
        as event (consumers text[], followers integer[], source text, subject text, id text, type text, body text, envelope text),
      unnest(event.consumers, event.followers) copy (consumer, followers) where ${condition}),
  held as (
    insert into eventing.held_subjects as held (consumer, source, subject, tail)
    select consumer, source, subject, count(*) from event group by consumer, source, subject order by consumer, source, subject
    on conflict (consumer, source, subject) do update set tail = held.tail + excluded.tail
    returning id, consumer, source, subject, tail),
  appended as (
    insert into eventing.held_events (subject_id, position, event_id, type, body, envelope)
    select held.id, tail - followers, event.id, type, decode(body, 'base64'), envelope from event join held using (consumer, source, subject))`;

export const holdEvents = async (database: Queryable, consumer: string, arrivals: readonly Arrival[]): Promise<void> => {
  const rows = heldRowsOf(arrivals.map((arrival) => ({ consumers: [consumer], ...arrival })));
  await database.query({ text: `with ${holdRows('$1')} select 1 as one`, values: [rows] });
};

/**
 * The events of ordered consumers. A row stands for a subject, and its job is the subject's first event. That event is removed
 * only after it was handled, so the next one cannot begin earlier.
 *
 * If an instance loses its claim, another instance handles the same event before any later one. The inbox then keeps the first
 * instance from committing, so the order holds.
 */
export const orderedTable: QueueTable = {
  kind: 'ordered',
  name: 'eventing.held_subjects',
  functions: 'ordered',
  claimMs: usualClaimMs,
  afterLastFailure: 'dead-letter and hold',
  toMessage: readMessage,
  // The `due` of a claimed subject is the end of its claim, which keeps real time.
  moveTimes: (earlier, interval) =>
    `update eventing.held_subjects set due = case when claim is null then due - ${interval} else due end, ${earlier('first_failed_at')}
     where id = any (array(select id from eventing.held_subjects order by consumer, source, subject for update))`,
};

const isHeldByLetter = 'consumer = $1::text and letter_id = $2::text::uuid and error is not null';
/** Runs the event of a dead letter again, before later events of its subject. Resolves with false when the letter holds no subject. */
export const retryHeldEvent = async (
  database: Queryable,
  consumer: string,
  letterId: string,
  body?: Uint8Array,
  redriven?: Message,
): Promise<boolean> => {
  if (!isUuid(letterId)) return false;
  const rows = await database.query({
    text: `with freed as (update eventing.held_subjects set ${resetSubject} where ${isHeldByLetter} returning id, head),
           replaced as (
             update eventing.held_events set body = coalesce(decode($3::text, 'base64'), body), envelope = coalesce($4::text, envelope)
             from freed where subject_id = freed.id and position = freed.head)
           select 1 as freed from freed`,
    values: [consumer, letterId, body ? base64Of(body) : null, redriven?.envelope ? envelopeOf(redriven) : null],
  });
  return rows.length > 0;
};

/**
 * Deletes the event of a dead letter, so that later events of its subject can run. Resolves with false if the letter holds no
 * subject. The event gets an inbox record, because a duplicate would otherwise take effect after those later events.
 */
export const discardHeldEvent = async (database: Queryable, consumer: string, letterId: string): Promise<boolean> => {
  const text = `with finished as (select id, head, tail from eventing.held_subjects where ${isHeldByLetter} for update),
    removed as (delete from eventing.held_events where (subject_id, position) = (select id, head from finished)),
    emptied as (delete from eventing.held_subjects where id = (select id from finished where head = tail)),
    advanced as (update eventing.held_subjects set head = head + 1, ${resetSubject} where id = (select id from finished where head < tail)),
    recorded as (
      insert into eventing.inbox (service, source, id, tries)
      select consumer, source, event_id, 0 from finished join eventing.held_subjects using (id)
      join eventing.held_events on subject_id = finished.id and position = finished.head on conflict do nothing)
    select 1 as freed from finished`;
  return isUuid(letterId) && (await database.query({ text, values: [consumer, letterId] })).length > 0;
};
