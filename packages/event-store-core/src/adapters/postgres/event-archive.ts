import { randomUUID } from 'node:crypto';
import type { EventEnvelope, EventListQuery } from '@ordermill/contracts';
import { type ArchivedEvent, deriveErasureRules, type EventPage, isPseudonym } from '@ordermill/contracts/internal';
import {
  currentTrace,
  dataSchemaOf,
  firstMebibyte,
  type Found,
  type PostgresUnitOfWork,
} from '@ordermill/eventing/event-sourcing';
import { DomainError } from '@ordermill/kernel';
import type { EventArchive, PostedEvent } from '../../application/ports/event-archive.js';
import type { ReplayRange } from '../../domain/replay.js';

interface Row {
  /** A bigint, which comes as text. */
  readonly position: string;
  readonly event: EventEnvelope;
}

const sequenceDigits = 10;

// Services accept an event only from the owner of its type, so events from other sources do not count.
const isFromOwner = `source = '/' || split_part(type, '.', 1)`;

const personalNames = deriveErasureRules().everywhere.map(({ name }) => name);

/** In JSON text: a personal field with a value. */
const personalField = new RegExp(`[{,]"(${personalNames.join('|')})":(?!null|"")`);

export class PostgresEventArchive implements EventArchive {
  constructor(private readonly unitOfWork: PostgresUnitOfWork) {}

  async page(query: EventListQuery): Promise<EventPage> {
    const rows = await this.read(...selectPage(query));
    const data = rows.slice(0, query.limit).map(toArchived);
    const hasMore = (rows[0]?.found ?? 0) > data.length;
    return { data, nextAfter: hasMore ? (data.at(-1)?.position ?? null) : null };
  }

  append(posted: PostedEvent): Promise<{ readonly event: EventEnvelope; readonly isNew: boolean }> {
    const event = { traceparent: currentTrace(), dataschema: dataSchemaOf(posted.type, 1), ...posted };
    return this.unitOfWork.run(async (transaction) => {
      const stored = await this.find(event);
      if (stored) return { event: stored, isNew: false };
      const { id, source, type, subject, time, data, actor, correlationid, causationid, traceparent, dataschema } = event;
      await this.expectNotErased(subject, data);
      const stream = `posted-${subject}`;
      const version = await this.nextVersion(stream);
      const metadata = {
        source,
        actor,
        correlationid,
        dataschema,
        traceparent,
        ...(causationid !== undefined && { causationid }),
      };
      transaction.events.push({
        stream,
        version,
        id,
        type,
        schema_version: 1,
        subject,
        time: inUtc(time),
        data,
        metadata,
        internal: false,
      });
      const archived = { ...event, sequence: String(version).padStart(sequenceDigits, '0') };
      transaction.write(insertArchived, archiveRows([archived]));
      const entry = { id: randomUUID(), at: new Date(), actor, eventId: id, eventType: type };
      transaction.write(insertAuditEntries, [entry]);
      return { event: archived, isNew: true };
    });
  }

  /** Throws `order_erased` for personal data about an erased order. */
  private async expectNotErased(subject: string, data: unknown): Promise<void> {
    const field = personalField.exec(JSON.stringify(data))?.[1];
    if (field === undefined) return;
    const [order] = await this.unitOfWork.database.query<{ userId: string | null }>({
      text: `select event -> 'data' ->> 'userId' as "userId" from (select * from archive where subject = $1 offset 0) known
             where type = 'order.created' and ${isFromOwner} limit 1`,
      values: [subject],
    });
    if (isPseudonym(order?.userId ?? ''))
      throw new DomainError('conflict', 'order_erased', `The customer of this order was erased. Leave out "${field}".`);
  }

  async head(): Promise<number> {
    const [row] = await this.unitOfWork.database.query<{ head: string }>({
      text: 'select coalesce(max(position), 0)::text as head from archive',
    });
    return Number(row?.head);
  }

  async count(range: ReplayRange): Promise<number> {
    const { where, values } = conditionOf(range);
    const text = `select count(*)::text as count from archive where ${where}`;
    const [row] = await this.unitOfWork.database.query<{ count: string }>({ text, values });
    return Number(row?.count);
  }

  async findLastBefore(range: ReplayRange, time: Date): Promise<number | undefined> {
    const { where, values } = conditionOf(range);
    const text = `select max(position + 0)::text as last from archive where ${where} and time < $${values.push(time)}`;
    const [row] = await this.unitOfWork.database.query<{ last: string | null }>({ text, values });
    return row?.last ? Number(row.last) : undefined;
  }

  async next({ types, subject, from, to }: ReplayRange, after: number, limit: number): Promise<readonly ArchivedEvent[]> {
    const begin = Math.max(after, from - 1);
    if (subject !== null) {
      const text = `select position, event from archive
        where subject = $1 and type = any($2) and position > $3 and position <= $4 and ${isFromOwner} order by position limit $5`;
      return (await this.read(text, [subject, types, begin, to, limit])).map(toArchived);
    }
    // Reads the next events of each type from its index, which is fast for rare types too.
    const rows = await this.read(
      `select position, event from archive
       where position = any (array(
         select next.position from unnest($1::text[]) as wanted (type) cross join lateral (
           select position from archive
           where archive.type = wanted.type and position > $2 and position <= $3 and ${isFromOwner} order by position limit $4) next
         order by next.position limit $4))
       order by position`,
      [types, begin, to, limit],
    );
    return rows.map(toArchived);
  }

  /** Two transactions that take the same version conflict: the later one runs again. */
  private async nextVersion(stream: string): Promise<number> {
    const [row] = await this.unitOfWork.database.query<{ next: number }>({
      text: 'select coalesce(max(version), 0) + 1 as next from eventing.event_log where stream = $1',
      values: [stream],
    });
    return row?.next ?? 1;
  }

  private async find({ source, id }: Pick<EventEnvelope, 'source' | 'id'>): Promise<EventEnvelope | undefined> {
    const [found] = await this.unitOfWork.database.query<Row>({
      text: 'select event from archive where source = $1 and id = $2',
      values: [source, id],
    });
    return found?.event;
  }

  /** Reads about one mebibyte of events at most. `found` also counts the rows that did not fit. */
  private read(query: string, values: readonly unknown[]): Promise<(Row & Found)[]> {
    const text = `select position, event, found from ${firstMebibyte(query, 'position', 'octet_length(event::text)')}`;
    return this.unitOfWork.database.query({ text, values: [...values] });
  }
}

/** The service's sessions plan a statement without its parameters, so each kind of filter needs a statement that leads to its index. */
const selectPage = ({ subject, type, timeFrom, timeTo, after, limit }: EventListQuery): [text: string, values: unknown[]] => {
  const values: unknown[] = [after, limit + 1];
  const filters = ['position > $1'];
  if (subject !== undefined) filters.push(`subject = $${values.push(subject)}`);
  if (type !== undefined) filters.push(`type = $${values.push(type)}`);
  // As literals, the times let PostgreSQL see whether the period is the best filter.
  if (timeFrom !== undefined) filters.push(`time >= '${inUtc(timeFrom)}'`);
  if (timeTo !== undefined) filters.push(`time < '${inUtc(timeTo)}'`);
  const where = filters.join(' and ');

  // By time, all matches are looked up first. Otherwise PostgreSQL may scan all positions until it has found enough.
  const byTime = `with found as materialized (select position from archive where ${where})
    select position, event from archive
    where position = any (array(select position from found order by position limit $2)) order by position`;
  if (timeFrom !== undefined || timeTo !== undefined) return [byTime, values];
  // With `type = $3`, PostgreSQL would scan all positions for a rare type. Only the type's index has this order.
  const byType =
    'select position, event from archive where (type, position) > ($3, $1) and type <= $3 order by type, position limit $2';
  if (type !== undefined && subject === undefined) return [byType, values];
  return [`select position, event from archive where ${where} order by position limit $2`, values];
};

const conditionOf = ({ types, subject, from, to }: ReplayRange): { where: string; values: unknown[] } => {
  const values: unknown[] = [from, to, types];
  const where = `position between $1 and $2 and type = any($3) and ${isFromOwner}`;
  return { where: subject === null ? where : `${where} and subject = $${values.push(subject)}`, values };
};

const toArchived = ({ position, event }: Row): ArchivedEvent => ({ ...event, position: Number(position) });

/** The audit log of operators. */
const insertAuditEntries = (rows: string): string => `
  insert into eventing.operations (id, at, actor, action, event_id, event_type)
  select id, at, actor, 'append', "eventId", "eventType"
  from jsonb_to_recordset(${rows}) as row (id uuid, at timestamptz, actor text, "eventId" text, "eventType" text)`;

// Any constant: it only has to be the same for every replica.
const archiveLock = 1_868_000_101;

/**
 * Inserts rows of `archiveRows` from a JSON parameter. The lock is held until the commit, so that positions become visible in order: readers
 * continue after the last position that they have seen.
 */
export const insertArchived = (rows: string): string => `
  with lock as materialized (select pg_advisory_xact_lock(${archiveLock}))
  insert into archive (id, source, type, subject, time, event, tries)
  select row.id, row.source, row.type, row.subject, row.time, row.event::json, row.tries
  from lock, jsonb_to_recordset(${rows})
    as row (place integer, id text, source text, type text, subject text, time timestamptz, event text, tries integer)
  order by row.place`;

/** The event is stored as text, so that it stays unchanged. */
export const archiveRows = <Event extends EventEnvelope>(
  events: readonly Event[],
  triesOf: (event: Event) => number = () => 1,
): readonly object[] =>
  events.map((event, place) => {
    const { id, source, type, subject, time } = event;
    return { place, id, source, type, subject, time: inUtc(time), event: JSON.stringify(event), tries: triesOf(event) };
  });

const firstTime = Date.parse('0001-01-01T00:00:00Z');
const lastTime = Date.parse('9999-12-31T23:59:59.999Z');

/** PostgreSQL reads no year 0, no year 10000 and no offset of 16 hours or more. */
const inUtc = (time: string): string => new Date(Math.min(Math.max(Date.parse(time), firstTime), lastTime)).toISOString();
