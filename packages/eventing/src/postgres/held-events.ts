import type { Queryable } from '../core/database-client.js';
import type { CloudEvent } from '../core/event.js';
import type { Message } from '../core/ports.js';
import { claimMark } from './claim-loop.js';
import { hashOf, storable } from './inbox.js';
import {
  after,
  areClaimed,
  base64Of,
  envelopeOf,
  type MessageRow,
  mostClaimedBytes,
  toMessage,
  unflushed,
} from './stored-messages.js';

// The tables of ordered consumers. Only the first event of a subject can be claimed, and every change locks the row of the subject.
// `due` is the time of the next attempt, the end of a claim, or infinity while a dead letter holds the subject.
// Statements on several subjects lock them in one order.

export interface Arrival {
  readonly message: Pick<Message, 'body' | 'envelope' | 'earlier'>;
  readonly event: Pick<CloudEvent, 'id' | 'type' | 'source' | 'subject'>;
}

/** The first event of a subject. Changes take effect only while the subject has this `claim`. */
export interface Claimed {
  readonly id: string;
  readonly claim: string;
  /** Undefined when the event was added after the statement had begun. */
  readonly message: Message | undefined;
}

const afresh = 'due = now(), claim = null, rounds = 0, error = null, first_failed_at = null, letter_id = null, postponed = null';

const valuesOf = (claims: readonly Claimed[]): readonly string[] => [
  `{${claims.map(({ id }) => id).join()}}`,
  `{${claims.map(({ claim }) => claim).join()}}`,
];

/** An entry of an index has at most 2,700 bytes. */
const keyOf = (text: string): string => storable(text.length > 320 ? `${text.slice(0, 255)} ${hashOf(text)}` : text);

/** The JSON for `holdRows`. It has each message once, however many consumers get it. */
export const heldRowsOf = (arrivals: readonly (Arrival & { readonly consumers: readonly string[] })[]): string => {
  const counts = new Map<string, number>();
  const countFollowers = (key: string): number => {
    const count = counts.get(key) ?? 0;
    counts.set(key, count + 1);
    return count;
  };
  const rows = arrivals.toReversed().map(({ consumers, event, message }) => {
    const [source, subject] = [keyOf(event.source), keyOf(event.subject)];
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

interface ClaimedRow extends Omit<MessageRow, 'body'> {
  readonly id: string | null;
  readonly claim: string;
  readonly body: string | null;
  readonly found: number | string;
  readonly next: number | string | null;
}

/** Claims subjects that are due for `ms` milliseconds, and finds the milliseconds until the next one is. */
export const claimSubjects = async (
  database: Queryable,
  consumer: string,
  limit: number,
  ms: number,
): Promise<{ readonly claims: readonly Claimed[]; readonly next: number }> => {
  // A limit that the planner cannot see makes it follow the index. Without statistics it would sort all subjects.
  const rows = await database.query<ClaimedRow>({
    text: `with ${claimMark} found as (
             select id, claim, head, due from eventing.held_subjects where consumer = $1::text and due <= now()
             order by due limit (select $2::integer) for update skip locked),
           chosen as (
             select id, claim from (
               select id, claim, sum((select octet_length(body) from eventing.held_events where subject_id = found.id and position = found.head))
                 over (order by due rows between unbounded preceding and 1 preceding) as bytes from found) sized
             where coalesce(bytes, 0) < ${mostClaimedBytes}),
           claimed as (
             update eventing.held_subjects set claim = gen_random_uuid(), due = ${after('$3')}
             where id = any (array(select id from chosen)) returning id, claim, head, rounds, first_failed_at, postponed)
           select id::text as id, claim::text as claim, rounds, postponed, (extract(epoch from first_failed_at) * 1000)::float8 as failed,
             (id = any (array(select id from chosen where claim is not null)))::integer as reclaimed, body, envelope, found, next, setting
           from (select ${unflushed} as setting, (select count(*)::integer from found) as found, (
             select ceil(extract(epoch from due - now()) * 1000)::float8 from eventing.held_subjects
             where consumer = $1::text and due > now() and due < now() + interval '2 seconds' order by due limit 1) as next) soonest
           left join claimed on true
           left join lateral (
             select encode(body, 'base64') as body, envelope from eventing.held_events
             where subject_id = claimed.id and position = claimed.head offset 0) event on true`,
    values: [consumer, limit, `${ms}`],
  });
  const claims = rows.flatMap(({ id, claim, body, ...row }) =>
    id === null ? [] : { id, claim, message: body === null ? undefined : toMessage({ ...row, body }) },
  );
  const found = Number(rows[0]?.found);
  return { claims, next: found === limit || found > claims.length ? 0 : Number(rows[0]?.next ?? Infinity) };
};

export const renewClaims = async (database: Queryable, claims: readonly Claimed[], ms: number): Promise<void> => {
  await database.query({
    text: `update eventing.held_subjects set due = ${after('$3')}
           where id = any (array(select id from eventing.held_subjects where ${areClaimed} order by source, subject for update))`,
    values: [...valuesOf(claims), `${ms}`],
  });
};

/** SQL: deletes the first event of the subjects that match, and subjects without another. */
const removeFirst = (condition: string): string => `
  with locked as (select id, head, tail from eventing.held_subjects where ${condition} order by source, subject for update),
  removed as (
    delete from eventing.held_events where ctid = any (array(
      select (select ctid from eventing.held_events where subject_id = locked.id and position = locked.head) from locked))),
  emptied as (delete from eventing.held_subjects where id = any (array(select id from locked where head = tail))),
  advanced as (
    update eventing.held_subjects set head = head + 1, ${afresh} where id = any (array(select id from locked where head < tail)))`;

export const completeClaims = (database: Queryable, claims: readonly Claimed[]): Promise<readonly object[]> =>
  database.query({ text: `${removeFirst(areClaimed)} select ${unflushed} as setting`, values: valuesOf(claims) });

/** What happens to a claimed subject whose first event stays. */
export interface Postponement extends Pick<Claimed, 'id' | 'claim'> {
  /** Until the next attempt. Null: until an operator acts. */
  readonly ms: number | null;
  readonly error?: string;
  readonly isCounted?: boolean;
  /** The claim goes on, and names the dead letter that is about to be stored. */
  readonly isParking?: boolean;
  /** Present when the event was postponed. With `ms`, it no longer waits for a retry. */
  readonly postponed?: string | null;
}

/** Resolves for each subject with whether it still had the claim. */
export const postponeClaims = async (database: Queryable, changes: readonly Postponement[]): Promise<readonly boolean[]> => {
  const rows = changes.map(({ id, claim, ms, error, isCounted = false, isParking = false, postponed }) => {
    return {
      id,
      claim,
      ms,
      error: error === undefined ? null : storable(error.slice(0, 2_000)),
      rounds: Number(isCounted),
      parking: isParking,
      resets: postponed !== undefined,
      postponed,
    };
  });
  const changed = await database.query<{ id: string }>({
    text: `with change as (
             select * from json_to_recordset($1::text::json)
               as change (id uuid, claim uuid, ms float8, error text, rounds integer, parking boolean, resets boolean, postponed text)),
           changed as (
             update eventing.held_subjects held
             set due = coalesce(${after('ms')}, 'infinity'), rounds = held.rounds + change.rounds,
               error = case when resets and ms > 0 then null else coalesce(change.error, held.error) end,
               postponed = case when resets or change.rounds > 0 then change.postponed else held.postponed end,
               first_failed_at = coalesce(first_failed_at, case when change.error is not null then now() end),
               claim = case when parking then held.claim end, letter_id = case when parking or ms is null then held.claim end
             from change where held.id = change.id and held.claim = change.claim and held.id = any (array(
               select id from eventing.held_subjects where id = any (array(select id from change)) order by source, subject for update))
             returning held.id)
           select id::text as id from changed`,
    values: [JSON.stringify(rows)],
  });
  const ids = new Set(changed.map(({ id }) => id));
  return changes.map(({ id }) => ids.has(id));
};

const isHeldByLetter = 'consumer = $1::text and letter_id = $2::text::uuid and error is not null';
const isUuid = (text: string): boolean => /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/i.test(text);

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
    text: `with freed as (update eventing.held_subjects set ${afresh} where ${isHeldByLetter} returning id, head),
           replaced as (
             update eventing.held_events set body = coalesce(decode($3::text, 'base64'), body), envelope = coalesce($4::text, envelope)
             from freed where subject_id = freed.id and position = freed.head)
           select 1 as freed from freed`,
    values: [consumer, letterId, body ? base64Of(body) : null, redriven?.envelope ? envelopeOf(redriven) : null],
  });
  return rows.length > 0;
};

/**
 * Deletes the event of a dead letter, so that later events of its subject go on. Resolves with false when the letter holds no subject.
 * An inbox record without tries keeps a repeat of the event from taking effect after them.
 */
export const discardHeldEvent = async (database: Queryable, consumer: string, letterId: string): Promise<boolean> => {
  const text = `${removeFirst(isHeldByLetter)},
    recorded as (
      insert into eventing.inbox (service, source, id, tries)
      select consumer, source, event_id, 0 from locked join eventing.held_subjects using (id)
      join eventing.held_events on subject_id = locked.id and position = locked.head on conflict do nothing)
    select 1 as freed from locked`;
  return isUuid(letterId) && (await database.query({ text, values: [consumer, letterId] })).length > 0;
};
