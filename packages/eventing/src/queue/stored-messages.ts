import type { Message, Postponed } from '../core/ports.js';
import { shorten, shortenToBytes } from '../core/shorten.js';
import { type Description, rootCauseOf } from '../core/thrown.js';
import { storable } from '../postgres/sql.js';

// Tables keep a message as its body and the JSON column `envelope`.

export const base64Of = (body: Uint8Array): string => Buffer.from(body.buffer, body.byteOffset, body.length).toString('base64');

export const envelopeOf = ({ envelope, earlier }: Partial<Message>): string => JSON.stringify({ envelope, earlier });

const maxErrorLength = 2_000;

/** An error message as the column `error` keeps it. */
export const errorTextOf = (error: string): string => storable(shorten(error, maxErrorLength));

/** Work that waits for a retry has no column for a stack, so its error gets the innermost cause as a last line, for the operators' lists. */
export const withRootCause = (failure: Description): string => {
  // The error may quote its cause in the middle, which is not stored.
  const cause = rootCauseOf({ error: shortenToBytes(failure.error, maxErrorLength), stack: failure.stack });
  if (cause === undefined) return failure.error;
  const line = `\n(caused by ${cause})`;
  return shorten(failure.error, maxErrorLength - line.length) + line;
};

/** Undoes `withRootCause`. */
export const withoutRootCause = (error: string): string => error.replace(/\n\(caused by .*\)$/, '');

export interface MessageRow {
  /** Base64. */
  readonly body: string | null;
  readonly envelope: string;
}

export const readMessage = (row: MessageRow): Pick<Message, 'body' | 'envelope' | 'earlier'> | undefined => {
  if (row.body === null) return undefined;
  const reviver = row.envelope.includes('"Buffer"') ? reviveBuffer : undefined;
  const { envelope, earlier } = JSON.parse(row.envelope, reviver) as Partial<Message>;
  return {
    body: Buffer.from(row.body, 'base64'),
    envelope,
    earlier: earlier && { ...earlier, firstFailedAt: new Date(earlier.firstFailedAt) },
  };
};

/** Restores a header that was a Buffer, which `JSON.stringify` has written as `{ type: 'Buffer', data }`. */
const reviveBuffer = (_name: string, value: { type?: unknown; data?: unknown } | null): unknown =>
  value?.type === 'Buffer' && Array.isArray(value.data) ? Buffer.from(value.data as number[]) : value;

/** What a table remembers of earlier deliveries. */
export interface StoredState {
  /** The JSON of `stateOf`. */
  readonly state: string | null;
  /** The first failure, in milliseconds since 1970. */
  readonly failed?: number | string | null;
}

/** The counts that the next delivery needs, as JSON. Version 0.2.0 reads the same value, and needs `tries` and `times` in it. */
export const stateOf = ({ postponed, attempts }: Pick<Message, 'postponed' | 'attempts'>): string | null =>
  (postponed ?? attempts) ? JSON.stringify({ tries: 0, times: 0, ...postponed, attempts }) : null;

export const readState = ({ state, failed = null }: StoredState): Pick<Message, 'postponed' | 'attempts' | 'firstFailedAt'> => {
  const { attempts, ...postponed } = (state === null ? {} : JSON.parse(state)) as Postponed & Pick<Message, 'attempts'>;
  return {
    ...(state !== null && { postponed, attempts }),
    ...(failed !== null && { firstFailedAt: new Date(Number(failed)) }),
  };
};
