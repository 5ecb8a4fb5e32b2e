import type { Message, Postponed, Postponement } from '../core/ports.js';

// Tables keep a message as its body and the JSON column `envelope`.

/** SQL: the time that lies the milliseconds of a parameter or column after now. */
export const after = (ms: string): string => `now() + ${ms}::text::float8 * interval '1 millisecond'`;

/** SQL: a time as `toISOString` writes it. */
export const isoTextOf = (time: string): string => `to_char(${time} at time zone 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.MS"Z"')`;

/** SQL. A lost change only repeats an event, so it need not wait for the disk. */
export const unflushed = `set_config('synchronous_commit', 'off', true)`;

/** SQL: a parameter as an array that is parsed once. With a plain cast, PostgreSQL parses it again for each row that it filters. */
export const arrayIn = (parameter: string, type: 'uuid' | 'text'): string =>
  `array(select unnest(${parameter}::text::${type}[]))`;

/** SQL: the row has one of the ids in $1, and one of the claims in $2. */
export const areClaimed = `id = any (${arrayIn('$1', 'uuid')}) and claim = any (${arrayIn('$2', 'uuid')})`;

/** SQL: the first jobs by their time. Events and timers have an index each, so that a look for one kind passes no backlog of the other. */
export const firstJobs = (condition: string, limit: number): string => {
  const ofKind = (kind: string): string =>
    `(select due, claimed_until, error, postponed from eventing.jobs where ${kind} and ${condition} order by due limit ${limit})`;
  return `(${ofKind('key is null')} union all ${ofKind('key is not null')} order by due limit ${limit}) job`;
};

export const mostClaimedBytes = 8 * 1024 * 1024;

export const base64Of = (body: Uint8Array): string => Buffer.from(body.buffer, body.byteOffset, body.length).toString('base64');

export const envelopeOf = ({ envelope, earlier }: Partial<Message>): string => JSON.stringify({ envelope, earlier });

/** For the column `postponed`. */
export const postponedOf = ({ postponed }: Postponement): string | null => (postponed ? JSON.stringify(postponed) : null);

export interface MessageRow {
  /** Base64. */
  readonly body: string;
  readonly envelope: string;
  readonly rounds: number | string;
  /** The first failure, in milliseconds since 1970. */
  readonly failed: number | string | null;
  /** 1 when an earlier claim has expired. */
  readonly reclaimed: number | string;
  readonly postponed?: string | null;
}

export const toMessage = (row: MessageRow): Message => {
  const reviver = row.envelope.includes('"Buffer"') ? reviveBuffer : undefined;
  const { envelope, earlier } = JSON.parse(row.envelope, reviver) as Partial<Message>;
  return {
    body: Buffer.from(row.body, 'base64'),
    failedDeliveries: Number(row.rounds),
    redelivered: Number(row.reclaimed) === 1,
    envelope,
    earlier: earlier && { ...earlier, firstFailedAt: new Date(earlier.firstFailedAt) },
    postponed: row.postponed ? (JSON.parse(row.postponed) as Postponed) : undefined,
    ...(row.failed !== null && { firstFailedAt: new Date(Number(row.failed)) }),
  };
};

/** A header can be bytes. */
const reviveBuffer = (_name: string, value: { type?: unknown; data?: unknown } | null): unknown =>
  value?.type === 'Buffer' && Array.isArray(value.data) ? Buffer.from(value.data as number[]) : value;
