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

const readText = async (file: string): Promise<string> => {
  const bytes = await readFile(file).catch((error: unknown) => {
    throw new CommandFailure(`--edit: ${messageOf(error)}`);
  });
  // UTF-16 without a byte-order mark can be valid UTF-8, but it has zero bytes, which JSON never has.
  if (!isUtf8(bytes) || bytes.includes(0)) throw new CommandFailure(`${file} is not UTF-8. Save it as UTF-8. Nothing was sent.`);
  // TextDecoder drops a byte-order mark.
  return new TextDecoder().decode(bytes);
};

const parseEvent = (text: string, file: string): Event => {
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch (error) {
    throw new CommandFailure(`${file} is not JSON: ${messageOf(error)}. Nothing was sent.`);
  }
  if (typeof value === 'object' && value !== null && !Array.isArray(value)) return value as Event;
  throw new CommandFailure(`${file} is not a JSON object. Nothing was sent.`);
};

const messageOf = (error: unknown): string => (isError(error) ? error.message : String(error));
