import type { Page, ReplayListQuery } from '@ordermill/contracts';
import type { Database, PostgresUnitOfWork } from '@ordermill/eventing/event-sourcing';
import type { ClaimedReplay, Replays } from '../../application/ports/replays.js';
import type { Replay } from '../../domain/replay.js';

interface Row extends Pick<Replay, 'id' | 'service' | 'types' | 'subject' | 'status' | 'error' | 'actor'> {
  readonly from: string;
  readonly to: string;
  readonly sent: string;
  readonly total: string;
  readonly createdAt: Date;
  readonly finishedAt: Date | null;
}

const columns = `id, service, types, subject, from_position as "from", to_position as "to", status, sent, total, error, actor,
  created_at as "createdAt", finished_at as "finishedAt"`;

// After this time without a call of `advance`, another process can claim the replay.
const lease = `interval '5 seconds'`;
const pauseAfterError = `interval '1 second'`;
const isClaimed = `id = $1 and claim = $2 and status = 'running'`;

const insertReplays = (rows: string): string => `
  insert into replays (id, service, types, subject, from_position, to_position, position, status, total, actor, created_at, is_forced)
  select id, service, types, subject, "from", "to", "from" - 1, status, total, actor, "createdAt", "isForced"
  from jsonb_to_recordset(${rows}) as row (id uuid, service text, types text[], subject text, "from" bigint, "to" bigint,
    status text, total bigint, actor text, "createdAt" timestamptz, "isForced" boolean)`;

export class PostgresReplays implements Replays {
  private readonly database: Database;

  constructor(private readonly unitOfWork: PostgresUnitOfWork) {
    this.database = unitOfWork.database;
  }

  add(replay: Replay, isForced = false): Promise<void> {
    return this.unitOfWork.run(async (transaction) => transaction.write(insertReplays, [{ ...replay, isForced }]));
  }

  async find(id: string): Promise<Replay | undefined> {
    const [row] = await this.database.query<Row>({ text: `select ${columns} from replays where id = $1`, values: [id] });
    return row && toReplay(row);
  }

  async list({ limit, cursor }: ReplayListQuery): Promise<Page<Replay>> {
    const rows = await this.database.query<Row>({
      text: `select ${columns} from replays where $1::uuid is null or id < $1 order by id desc limit $2`,
      values: [cursor ?? null, limit + 1],
    });
    const data = rows.slice(0, limit).map(toReplay);
    return { data, nextCursor: rows.length > limit ? (data.at(-1)?.id ?? null) : null };
  }

  async cancel(id: string, at: Date): Promise<Replay | undefined> {
    await this.database.query({
      text: `update replays set status = 'cancelled', finished_at = $2, error = null
             where id = $1 and status in ('waiting', 'running')`,
      values: [id, at],
    });
    return this.find(id);
  }

  async claim(except: readonly string[]): Promise<readonly ClaimedReplay[]> {
    const rows = await this.database.query<Row & { position: string; claim: string; resumed: boolean; is_forced: boolean }>({
      name: 'claim-replays',
      text: `with free as (
               select id as free_id, claim is not null as resumed from replays
               where status in ('waiting', 'running') and (claimed_until is null or claimed_until < now()) and id <> all($1)
               for update skip locked)
             update replays set status = 'running', claim = gen_random_uuid(), claimed_until = now() + ${lease}
             from free where id = free_id returning ${columns}, position, claim, resumed, is_forced`,
      values: [except],
    });
    return rows.map(({ claim, position, resumed: isResumed, is_forced: isForced, ...row }) => ({
      replay: toReplay(row),
      claim,
      position: Number(position),
      isResumed,
      isForced,
    }));
  }

  async advance({ replay, claim }: ClaimedReplay, position: number, sent: number): Promise<boolean> {
    const rows = await this.database.query({
      name: 'advance-replay',
      text: `update replays set position = $3, sent = sent + $4, error = null, claimed_until = now() + ${lease}
             where ${isClaimed} returning id`,
      values: [replay.id, claim, position, sent],
    });
    return rows.length > 0;
  }

  async finish({ replay, claim }: ClaimedReplay, at: Date): Promise<void> {
    await this.database.query({
      text: `update replays set status = 'done', finished_at = $3, error = null where ${isClaimed}`,
      values: [replay.id, claim, at],
    });
  }

  async release({ replay, claim }: ClaimedReplay, error?: string): Promise<void> {
    await this.database.query({
      text: `update replays set error = $3, claimed_until = case when $3::text is null then null else now() + ${pauseAfterError} end
             where ${isClaimed}`,
      values: [replay.id, claim, error ?? null],
    });
  }
}

const toReplay = (row: Row): Replay => ({
  ...row,
  from: Number(row.from),
  to: Number(row.to),
  sent: Number(row.sent),
  total: Number(row.total),
  createdAt: row.createdAt.toISOString(),
  finishedAt: row.finishedAt?.toISOString() ?? null,
});
