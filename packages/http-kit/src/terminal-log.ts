// A JSON entry with its stack fills a terminal, so developers get one short line instead.
import { isatty } from 'node:tty';
import { levels } from 'pino';
import { z } from 'zod';
import { cleanEnvironment } from './environment.js';

const maxValueLength = 160;

const logEntry = z.looseObject({
  level: z.number(),
  time: z.string(),
  service: z.string().optional(),
  msg: z.string().default(''),
  advice: z.string().optional(),
});

/** Whether logs go to a terminal, outside production. */
export const isReadByDeveloper = (): boolean => isatty(2) && cleanEnvironment(process.env)['NODE_ENV'] !== 'production';

/**
 * Shortens a line of JSON from `createLogger`, and leaves the words of any other line as they are. `name` replaces the entry's service.
 * For a warning or an error, `problem` is its text without the time and the service.
 */
export const formatLogLine = (output: string, name?: string): { readonly line: string; readonly problem?: string } => {
  const entry = parseEntry(output);
  if (!entry) return { line: escapeControls(`${name ?? 'ordermill'} | ${output}`) };
  const { level, time, service = 'ordermill', msg, advice, error, err = error, ...fields } = entry;
  const shown = Object.entries(fields).filter(([key]) => !['eventId', 'correlationId'].includes(key)); // the subject says more
  const details = shown.map(([key, value]) => ` ${key}=${shorten(JSON.stringify(value))}`);
  const cause = err === undefined ? '' : `: ${shorten(describeCauses(err))}`;
  const text = `${msg}${cause}${details.join('')}${advice ? `. ${advice}` : ''}`;
  const line = escapeControls(
    `${name ?? service} | ${new Date(time).toTimeString().slice(0, 8)} ${levels.labels[level]}: ${text}`,
  );
  return level >= 40 ? { line, problem: text } : { line };
};

const parseEntry = (output: string): z.output<typeof logEntry> | undefined => {
  try {
    return logEntry.safeParse(JSON.parse(output)).data;
  } catch {
    return undefined;
  }
};

const describeCauses = (error: unknown): string => {
  const { message = error, cause } = Object(error) as { message?: unknown; cause?: unknown };
  const text = typeof message === 'string' ? message : JSON.stringify(message);
  const inner = cause === undefined ? '' : describeCauses(cause);
  return text.includes(inner) ? text : `${text}: ${inner}`;
};

const shorten = (text: string): string => (text.length > maxValueLength ? `${text.slice(0, maxValueLength)}…` : text);

/** A customer's text could otherwise move the cursor, forge a line or reverse the text. */
const escapeControls = (text: string): string =>
  text.replaceAll(/(?!\t)[\p{Cc}\p{Bidi_Control}\p{Zl}\p{Zp}]/gu, (character) =>
    character === '\n' ? '\\n' : `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
