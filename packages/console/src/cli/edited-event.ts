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
  // A draft that cannot be read stays, and the error names it.
  const event = code !== 0 || before.equals(await readFile(draft)) ? undefined : parseEvent(await readText(draft), draft);
  await rm(directory, { recursive: true, force: true });
  if (!event) throw new CommandFailure(`${code === 0 ? 'The event was not changed' : `${editor} failed`}. Nothing was sent.`);
  return event;
};

/** Reads UTF-8 and UTF-16, with or without a byte-order mark. The bytes of other encodings have several meanings. */
const readText = async (file: string): Promise<string> => {
  const bytes = await readFile(file).catch((error: unknown) => {
    throw new CommandFailure(`--edit: ${messageOf(error)}`);
  });
  // JSON begins with a character of ASCII, which has a zero byte in UTF-16.
  const start = bytes.toString('hex', 0, 2);
  const encoding = /^(?:fffe|..00)/.test(start) ? 'utf-16le' : /^(?:feff|00)/.test(start) ? 'utf-16be' : 'utf-8';
  try {
    return new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch {
    const line =
      bytes
        .toString('latin1')
        .split('\n')
        .findIndex((text) => !isUtf8(Buffer.from(text, 'latin1'))) + 1;
    const cause = encoding === 'utf-8' ? `is not UTF-8: line ${line} seems to be Windows-1252 ("ANSI")` : 'is damaged UTF-16';
    throw new CommandFailure(`${file} ${cause}. Save it as UTF-8. Nothing was sent.`);
  }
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

/** Editors show lines. Node 20 names only the position, and that counts from the first visible character. */
const withLine = (message: string, text: string): string =>
  message.replace(/(?<=position )(\d+)(?: \(line .*\))?$/, (_, position: string) => {
    const before = text.slice(0, text.search(/\S/) + Number(position));
    return `${position} (line ${before.split(/\r\n?|\n/).length})`;
  });

const messageOf = (error: unknown): string => (isError(error) ? error.message : String(error));
