import type { DomainEvent, HistoryEntry, OrderNote } from '@ordermill/contracts';
import { longestHistory, personal } from '@ordermill/contracts/internal';
import { EventSourcedRepository, type PostgresUnitOfWork } from '@ordermill/eventing/event-sourcing';
import { z } from 'zod';
import { Notes } from '../../application/ports/history.js';

/** Notes have a stream of their own, so they do not change the version of the order. */
export const notesCategory = 'notes';

/** The data of the events that stay in the log of this service, by type. */
export const internalEventData: Readonly<Record<string, z.ZodType>> = { 'order.noted': z.object({ note: personal(z.string()) }) };

type Noted = DomainEvent<'order.noted', { readonly note: string }>;

export class PostgresNotes extends Notes {
  private readonly streams: EventSourcedRepository<undefined, Noted, object>;

  constructor(private readonly unitOfWork: PostgresUnitOfWork) {
    super();
    this.streams = new EventSourcedRepository(unitOfWork, {
      category: notesCategory,
      initial: undefined,
      evolve: () => undefined,
    });
  }

  override add<Result>({ orderId, text, author, createdAt }: OrderNote, work: () => Promise<Result>): Promise<Result> {
    return this.unitOfWork.run(async () => {
      const result = await work();
      await this.streams.change(orderId, () => [{ type: 'order.noted', time: createdAt, actor: author, data: { note: text } }]);
      return result;
    });
  }

  override async notedAmong(orderIds: readonly string[]): Promise<ReadonlySet<string>> {
    const rows = await this.unitOfWork.database.query<{ readonly id: string }>({
      name: 'read-noted-orders',
      // `limit 1` makes PostgreSQL look up each stream, whatever its statistics say.
      text: `select wanted.id from unnest($1::text[]) wanted (id)
             cross join lateral (select from eventing.event_log where stream = '${notesCategory}-' || wanted.id and version = 1 limit 1) note`,
      values: [orderIds],
    });
    return new Set(rows.map(({ id }) => id));
  }

  override async read(orderId: string): Promise<readonly HistoryEntry[]> {
    const rows = await this.unitOfWork.database.query<Omit<HistoryEntry, 'time'> & { readonly time: Date }>({
      name: 'read-notes',
      text: `select id, type, metadata ->> 'source' as source, time, version, metadata ->> 'actor' as actor, null as "causationId",
               jsonb_build_object('text', data -> 'note') as data
             from eventing.event_log where stream = $1 order by version limit ${longestHistory}`,
      values: [`${notesCategory}-${orderId}`],
    });
    return rows.map((row) => ({ ...row, time: row.time.toISOString() }));
  }
}
