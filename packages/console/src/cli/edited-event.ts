import { isUtf8 } from 'node:buffer';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { deadLetterOperations, type DeadLetterResponse, deadLetterResponse } from '@ordermill/contracts/library';
import { isError } from '@ordermill/kernel';
import type { Session } from './client.js';
import { CommandFailure } from './terminal.js';

type Event = Readonly<Record<string, unknown>>;

/** The body of a dead letter. JSON is indented, unless that would round a long number. */
export const messageText = ({ event, body }: DeadLetterResponse): string =>
  event === null || /[:,[]\s*-?\d{16}/.test(body) ? body : JSON.stringify(event, undefined, 2);

/** Reads the corrected event of a dead letter from a file, or for `-` from an editor. */
export const editedEvent = async (session: Session, id: string, file: string): Promise<Event> => {
  if (file !== '-') return parseEvent(await readText(file), file);
  const letter = await session.client.call(deadLetterOperations.getDeadLetter, deadLetterResponse, { params: { id } });
  const editor = [session.env['VISUAL'], session.env['EDITOR']].find(Boolean);
  if (editor === undefined) throw new CommandFailure('There is no editor: set EDITOR, or pass a file to --edit.');
  const before = letter.bodyEncoding === 'base64' ? Buffer.from(letter.body, 'base64') : Buffer.from(`${messageText(letter)}\n`);
  const directory = await mkdtemp(join(tmpdir(), 'ordermill-'));
  const draft = join(directory, 'event.json');
  await writeFile(draft, before, { mode: 0o600 });
  const options = { shell: true, stdio: 'inherit', env: { ...session.env, ORDERMILL_EVENT: draft } } as const;
  const [code] = (await once(spawn(`${editor} "$ORDERMILL_EVENT"`, options), 'close')) as [number | null];
  const isEdited = code === 0 && !before.equals(await readFile(draft));
  // If the draft is not valid, this throws before it is removed. The error names the file, so the operator's work is not lost.
  const event = isEdited ? parseEvent(await readText(draft), draft) : undefined;
  await rm(directory, { recursive: true, force: true });
  if (event) return event;
  const cause = code === 0 ? 'The event was not changed' : `${editor} failed`;
  throw new CommandFailure(`${cause}. Nothing was sent.`);
};

/** Reads UTF-8 and UTF-16, with or without a byte-order mark. Other encodings are refused, because they cannot be told apart. */
const readText = async (file: string): Promise<string> => {
  const bytes = await readFile(file).catch((error: unknown) => {
    throw new CommandFailure(`--edit: ${messageOf(error)}`);
  });
  const encoding = detectEncoding(bytes);
  try {
    return new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch {
    const lines = bytes.toString('latin1').split('\n');
    const line = lines.findIndex((text) => !isUtf8(Buffer.from(text, 'latin1'))) + 1;
    const cause = encoding === 'utf-8' ? `is not UTF-8: line ${line} seems to be Windows-1252 ("ANSI")` : 'is damaged UTF-16';
    throw new CommandFailure(`${file} ${cause}. Save it as UTF-8. Nothing was sent.`);
  }
};

/** UTF-16 shows in its byte-order mark, or in a zero byte, because JSON begins with an ASCII character. */
const detectEncoding = (bytes: Buffer): 'utf-8' | 'utf-16le' | 'utf-16be' => {
  const firstTwo = bytes.toString('hex', 0, 2);
  if (firstTwo === 'fffe' || bytes[1] === 0) return 'utf-16le';
  if (firstTwo === 'feff' || bytes[0] === 0) return 'utf-16be';
  return 'utf-8';
};

const parseEvent = (text: string, file: string): Event => {
  let value: unknown;
  try {
    value = JSON.parse(text.trim());
  } catch (error) {
    throw new CommandFailure(`${file} is not JSON: ${withLine(messageOf(error), text)}. Nothing was sent.`);
  }
  if (typeof value === 'object' && value !== null && !Array.isArray(value)) return value as Event;
  throw new CommandFailure(`${file} is not a JSON object. Nothing was sent.`);
};

/**
 * Adds the line to an error of `JSON.parse`, such as "… at position 12". Node 20 names no line, and the line of later versions is wrong here,
 * because the text was trimmed before it was parsed.
 */
const withLine = (message: string, text: string): string =>
  message.replace(/(?<=position )(\d+)(?: \(line .*\))?$/, (_, position: string) => {
    const before = text.slice(0, text.search(/\S/) + Number(position));
    return `${position} (line ${before.split(/\r\n?|\n/).length})`;
  });

const messageOf = (error: unknown): string => (isError(error) ? error.message : String(error));
