import { setTimeout as sleep } from 'node:timers/promises';
import { type Catalog, type Projection, toDomainEvent, type StoredEvent } from '@ordermill/eventing/event-sourcing';
import { groupBy, longestQuery, pauseBefore, storedColumns } from '@ordermill/eventing/internal';
import pg from 'pg';
import type { RebuildConnection } from './rebuild-connection.js';
import type { FoldedPage, RebuildRecord } from './rebuild-job.js';
import type { ShadowTable } from './shadow-table.js';

export interface RebuildOptions {
  readonly client: RebuildConnection;
  readonly catalog: Catalog;
  readonly projection: Projection;
  readonly shadow: ShadowTable;
  readonly record: RebuildRecord;
  readonly stopping: AbortSignal;
}

const changesAtOnce = 5_000;
/** The tables are swapped when at most this many changes are left, so that the live view is locked only briefly. */
const fewChanges = 100;

/**
 * Rebuilds one view from the log while the live view stays in use. Builds a shadow table from all streams, updates the streams that have changed
 * meanwhile, and swaps the tables. Continues an interrupted rebuild.
 */
export class Rebuild {
  private followed: string;

  constructor(private readonly options: RebuildOptions) {
    this.followed = options.record.job.followed ?? '';
  }

  /** Resolves when the view is swapped. Rejects with an AbortError when asked to stop. */
  async run(): Promise<void> {
    const { stopping, shadow, record, projection } = this.options;
    const builtTo = (await this.canContinue()) ? record.job.builtTo : await this.begin();
    await this.foldAll({ category: projection.category }, builtTo, false);
    await shadow.analyze();
    await record.write(`status = 'following'`);
    for (let attempt = 0; ; attempt += 1) {
      // Each round takes less time than the one before, so fewer changes follow.
      while ((await this.followOnce()) > fewChanges) stopping.throwIfAborted();
      if (attempt === 0) await record.write(`status = 'swapping'`);
      if (await this.swap()) return;
      await sleep(pauseBefore(attempt, Math.random()), undefined, { signal: stopping });
    }
  }

  /** A snapshot is valid only on the server that took it. After a restart or a restore, the rebuild begins again. */
  private async canContinue(): Promise<boolean> {
    const { client, shadow, record } = this.options;
    if (this.followed === '' || !(await shadow.fits())) return false;
    const { rows } = await client.query<{ known: boolean | null }>(
      'select origin = pg_postmaster_start_time() as known from eventing.rebuilds where id = $1',
      [record.job.id],
    );
    return rows[0]?.known ?? false;
  }

  private async begin(): Promise<string> {
    const { client, projection, shadow, record } = this.options;
    const { rows } = await client.query<{ total: string }>(
      'select count(*) as total from eventing.event_log where starts_with(stream, $1)',
      [`${projection.category}-`],
    );
    this.followed = await currentSnapshot(client);
    await client.transaction(async () => {
      await shadow.create();
      await record.write(
        `status = 'building', started_at = coalesce(started_at, now()), built_to = '', followed = $3::pg_snapshot,
         origin = pg_postmaster_start_time(), events_read = 0, events_total = $4, streams = 0`,
        [this.followed, rows[0]?.total],
      );
    });
    return '';
  }

  private async foldAll(streams: Streams, from: string, isFollowing: boolean): Promise<void> {
    const { shadow, record, stopping } = this.options;
    for (let after = from; ;) {
      stopping.throwIfAborted();
      const page = await foldNextPage(this.options, streams, after);
      if (!page) return;
      await record.writePage(shadow.put(page.rows), page, isFollowing);
      after = page.last;
    }
  }

  /** Folds the streams that have changed since the last time, and resolves with their number. */
  private async followOnce(): Promise<number> {
    const { client, projection, record } = this.options;
    const reached = await currentSnapshot(client);
    let count = 0;
    for (let after = ''; ;) {
      const { names, hasMore } = await changedStreams(client, projection.category, this.followed, after, changesAtOnce);
      await this.foldAll({ names }, '', true);
      count += names.length;
      after = names.at(-1) ?? after;
      if (!hasMore) break;
    }
    this.followed = reached;
    await record.write('followed = $3::pg_snapshot', [reached]);
    return count;
  }

  /**
   * Replaces the live table in one short transaction. Its lock keeps events and rows together: all committed events are folded, and
   * transactions that wait for the lock find the new table. Resolves with false when the lock or the rest of the changes takes too long.
   */
  private async swap(): Promise<boolean> {
    const { client, projection, shadow, record } = this.options;
    try {
      return await client.transaction(async () => {
        await shadow.lockLive();
        const { names, hasMore } = await changedStreams(client, projection.category, this.followed, '', 10 * fewChanges);
        if (hasMore) throw new TooManyChanges();
        await this.foldAll({ names }, '', true);
        await record.write(`status = 'done', finished_at = now(), error = null`);
        await shadow.replaceLive();
        if (projection.afterSwap !== undefined) await client.query(projection.afterSwap);
        return true;
      });
    } catch (error) {
      if (error instanceof TooManyChanges || isLockTimeout(error)) return false;
      throw error;
    }
  }
}

class TooManyChanges extends Error {}

const isLockTimeout = (error: unknown): boolean => error instanceof pg.DatabaseError && error.code === '55P03';

const currentSnapshot = async (client: RebuildConnection): Promise<string> => {
  const { rows } = await client.query<{ snapshot: string }>('select pg_current_snapshot()::text as snapshot');
  return rows[0]?.snapshot ?? '';
};

/**
 * Streams of a category with events that the snapshot `since` does not show, in the order of their names. Ids that this server has not reached
 * came from another cluster.
 */
const changedStreams = async (client: RebuildConnection, category: string, since: string, after: string, limit: number) => {
  const { rows } = await client.query<{ stream: string }>({
    text: `select distinct stream from eventing.event_log
           where transaction_id >= pg_snapshot_xmin($1::pg_snapshot) and not pg_visible_in_snapshot(transaction_id, $1::pg_snapshot)
             and transaction_id < pg_snapshot_xmax(pg_current_snapshot())
             and starts_with(stream, $2) and stream > $3 order by stream limit $4`,
    values: [since, `${category}-`, after, limit + 1],
  });
  const names = rows.map(({ stream }) => stream);
  return { names: names.slice(0, limit), hasMore: names.length > limit };
};

type Streams = { readonly category: string } | { readonly names: readonly string[] };

interface EventRow extends StoredEvent {
  readonly stream: string;
  /** The number of events before the limit of bytes was applied. */
  readonly reached: number;
}

const maxPage = { events: 1_000, bytes: 8 * 1024 * 1024 };

// Only the server compares names: collations treat hyphens differently.
const pageOf = (condition: string): string => `
  select stream, ${storedColumns}, reached from (
    select *, count(*) over ()::int as reached,
           sum(octet_length(data::text)) over (order by stream, version rows between unbounded preceding and 1 preceding) as bytes
    from (select * from eventing.event_log where stream > $1 and ${condition} order by stream, version limit ${maxPage.events}) next
  ) page where bytes is null or bytes < ${maxPage.bytes} order by stream, version`;

/** Reads whole streams, a limited part of the log at a time, and turns each into a row of the view. */
const foldNextPage = async (options: RebuildOptions, streams: Streams, after: string): Promise<FoldedPage | undefined> => {
  const query = async (text: string, values: unknown[]): Promise<readonly EventRow[]> =>
    (await options.client.query<EventRow>({ text, values, query_timeout: longestQuery } as pg.QueryConfig)).rows;
  const [condition, value] =
    'names' in streams ? ['stream = any($2::text[])', streams.names] : ['starts_with(stream, $2)', `${streams.category}-`];
  const read = await query(pageOf(condition), [after, value]);
  const last = read.at(-1);
  if (!last) return undefined;
  const isCut = last.reached === maxPage.events || last.reached > read.length;
  const whole = isCut ? read.filter(({ stream }) => stream !== last.stream) : read;
  return fold(options, whole.length > 0 ? whole : await query(selectStream, [last.stream]));
};

const selectStream = `select stream, ${storedColumns}, 0 as reached from eventing.event_log where stream = $1 order by version`;

const fold = ({ catalog, projection: { category, rowOf } }: RebuildOptions, events: readonly EventRow[]): FoldedPage => {
  const streams = groupBy(events, ({ stream }) => stream);
  const rows = [...streams].flatMap(([stream, stored]) => {
    const read = stored.map((event) => toDomainEvent(catalog, event));
    return rowOf(read, stream.slice(category.length + 1)) ?? [];
  });
  return { rows, streams: streams.size, events: events.length, last: events.at(-1)?.stream ?? '' };
};
