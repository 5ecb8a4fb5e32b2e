/**
 * How far a reader has read the log. A position alone is not enough, because a row with a lower position may commit later, so a reader advances
 * from snapshot to snapshot. It has read all rows that are visible in `last`. Of the rows that are only visible in `next`, it has read those up
 * to `position`. For example, `10:10:`, `14:14:` and 57 mean all rows of transactions below 10, and the rows of transactions 10 to 13 up to
 * position 57. https://www.postgresql.org/docs/current/functions-info.html#FUNCTIONS-PG-SNAPSHOT
 */
export interface LogCursor {
  readonly last: string;
  readonly next: string;
  /** Decimal. */
  readonly position: string;
}

/** The transaction that wrote a row, and the row's position; both decimal. */
export interface LogPlace {
  readonly transactionId: string;
  readonly position: string;
}

export const cursorAt = (snapshot: string): LogCursor => ({ last: snapshot, next: snapshot, position: '0' });

/** The start of every log. */
export const beginning: LogCursor = cursorAt('1:1:');

/** Whether the reader has read everything that `next` shows. */
export const isComplete = ({ last, next }: LogCursor): boolean => last === next;

interface Snapshot {
  readonly xmin: bigint;
  readonly xmax: bigint;
  /** Transactions between the two that were still running. */
  readonly running: readonly string[];
}

export const parseSnapshot = (text: string): Snapshot => {
  const [xmin = '', xmax = '', running = ''] = text.split(':');
  return { xmin: BigInt(xmin), xmax: BigInt(xmax), running: running === '' ? [] : running.split(',') };
};

const shows = (snapshot: string, transactionId: string): boolean => {
  const { xmin, xmax, running } = parseSnapshot(snapshot);
  const id = BigInt(transactionId);
  return id < xmin || (id < xmax && !running.includes(transactionId));
};

/** Whether a reader at `cursor` has read this row. */
export const isRead = (cursor: LogCursor, { transactionId, position }: LogPlace): boolean =>
  shows(cursor.last, transactionId) || (BigInt(position) <= BigInt(cursor.position) && shows(cursor.next, transactionId));

/** Whether snapshot `a` was taken after `b`, and shows more. */
export const isLater = (a: string, b: string): boolean => {
  const first = parseSnapshot(a);
  const second = parseSnapshot(b);
  if (first.xmax !== second.xmax) return first.xmax > second.xmax;
  return first.running.length < second.running.length;
};

export const formatCursor = ({ last, next, position }: LogCursor): string =>
  last === next ? last : `${last}-${next}-${position}`;

const snapshotPattern = /^\d{1,19}:\d{1,19}:(?:\d{1,19}(?:,\d{1,19})*)?$/;

const isSnapshot = (text: string): boolean => {
  if (!snapshotPattern.test(text)) return false;
  const { xmin, xmax, running } = parseSnapshot(text);
  const ids = running.map(BigInt);
  const order = [xmin, ...ids, xmax];
  const isOrdered = order.every((id, index) => index === 0 || id >= (order[index - 1] ?? 0n));
  return xmin > 0n && xmax < 2n ** 63n && isOrdered && !ids.includes(xmax);
};

/** Parses the text of formatCursor, and `TRANSACTION-POSITION` of earlier versions. Returns undefined for any other text. */
export const parseCursor = (text: string): LogCursor | undefined => {
  const parts = text.split('-');
  if (parts.length === 1) return isSnapshot(text) ? cursorAt(text) : undefined;
  if (parts.length === 2) {
    const [transactionId = '', position = ''] = parts;
    return isDecimal(transactionId) && isDecimal(position) ? cursorAfter(transactionId, position) : undefined;
  }
  const [last = '', next = '', position = ''] = parts;
  const isValid = parts.length === 3 && isSnapshot(last) && isSnapshot(next) && isLater(next, last) && isDecimal(position);
  return isValid ? { last, next, position } : undefined;
};

const isDecimal = (text: string): boolean => /^\d{1,18}$/.test(text);

/** Earlier versions read in the order of transaction ids. Their cursor is the last id and its last position. */
const cursorAfter = (transactionId: string, position: string): LogCursor => {
  const id = BigInt(transactionId);
  return id === 0n ? beginning : { last: `${id}:${id}:`, next: `${id + 1n}:${id + 1n}:`, position };
};
