import {
  firstMebibyte,
  moveLettersToJobs,
  type Queryable,
  retryHeldEvent,
  senderHeaders,
  shortenMessage,
} from '@ordermill/eventing/internal';
import { DomainError } from '@ordermill/kernel';
import { findHoldingLetters } from '../consumers/held-events.js';
import type { ServiceDatabase } from '../database/service-database.js';
import {
  ChosenLetters,
  type DeadLetter,
  DeadLetters,
  type LetterOutcome,
  type LetterSelection,
  serviceOf,
  uuidOf,
} from './dead-letters.js';

/** `id` is the UUID alone. */
type Row = Omit<DeadLetter, 'service' | 'routingKey' | 'headers'> & {
  readonly position: string;
  readonly envelope: string | null;
  readonly found: number;
};

const pageSize = 500;

/** The table `eventing.dead_letters`. */
export abstract class StoredDeadLetters<Database extends Queryable = Queryable> extends DeadLetters {
  /** Redriven letters that the in-process bus is still handling. They are hidden, but their rows stay until then, in case the process crashes. */
  protected readonly sent = new Map<string, Promise<void>>();

  constructor(protected readonly databaseOf: (service: string) => Database) {
    super();
  }

  async count(service: string): Promise<number> {
    const [row] = await this.databaseOf(serviceOf(service)).query<{ count: number }>({
      text: 'select count(*)::int as count from eventing.dead_letters where service = $1',
      values: [service],
    });
    return row?.count ?? 0;
  }

  override async read(service: string, visit: (letter: DeadLetter) => void): Promise<void> {
    let after = '0';
    for (;;) {
      // A letter can be handled and leave `sent` while the query runs, and the query may still return its row.
      const sentBefore = new Set(this.sent.keys());
      const rows = await readPage(this.databaseOf(serviceOf(service)), service, after);
      for (const { position, envelope, found: _found, ...row } of rows) {
        // Lists hold many errors, and older rows have them at any length. The stack of such a row still has the whole message.
        const letter = { ...row, ...originOf(envelope), error: shortenMessage(row.error), service, id: `${service}.${row.id}` };
        if (!sentBefore.has(letter.id) && !this.sent.has(letter.id)) visit(letter);
        after = position;
      }
      if (rows.length < pageSize && rows.length === (rows[0]?.found ?? 0)) return;
    }
  }

  override async discard(service: string, selection: LetterSelection): Promise<LetterOutcome> {
    const { matched, letters } = await this.choose(service, selection);
    const done = letters.length > 0 ? await this.delete(service, letters) : 0;
    const takenByOthers = letters.length - done;
    return { matched: matched - takenByOthers, done };
  }

  protected async choose(service: string, selection: LetterSelection) {
    const chosen = new ChosenLetters<DeadLetter>(selection);
    await this.read(service, (letter) => chosen.offer(letter, letter));
    if (chosen.items.length > 0) await selection.beforehand(chosen.items);
    return { matched: chosen.matched, letters: chosen.items.filter(({ id }) => !this.sent.has(id)) };
  }

  /** Resolves with the number of letters that still existed. */
  protected async delete(service: string, letters: readonly DeadLetter[]): Promise<number> {
    return (await deleteLetters(this.databaseOf(serviceOf(service)), letters.map(uuidOf))).length;
  }
}

/** Dead letters in the table, of services in other processes. A redrive reaches them through their tables, on every transport. */
export class TableDeadLetters extends StoredDeadLetters<ServiceDatabase> {
  /** Throws `consumer_not_running` when no instance would take a letter from eventing.jobs. */
  override async redrive(consumer: string, selection: LetterSelection, body?: Uint8Array): Promise<LetterOutcome> {
    const database = this.databaseOf(serviceOf(consumer));
    // A letter that holds a subject is retried where its event is held. Any other letter is moved to eventing.jobs.
    let holding: readonly string[] = [];
    let moving: readonly string[] = [];
    const beforehand = async (letters: readonly DeadLetter[]): Promise<void> => {
      holding = await findHoldingLetters(database, consumer, letters);
      moving = letters.map(uuidOf).filter((id) => !holding.includes(id));
      if (moving.length > 0) await expectRunning(database, consumer);
      await selection.beforehand(letters);
    };
    const { matched, letters } = await this.choose(consumer, { ...selection, beforehand });
    if (letters.length === 0) return { matched, done: 0 };
    // Two operators may redrive the same letter, so a letter is sent only by the transaction that deletes it.
    const done = await database.transaction(async (tx) => {
      const freed = await deleteLetters(tx, holding);
      for (const { id } of freed) await retryHeldEvent(tx, consumer, id, body);
      return freed.length + (moving.length > 0 ? await moveLettersToJobs(tx, consumer, moving, body) : 0);
    });
    const takenByOthers = letters.length - done;
    return { matched: matched - takenByOthers, done };
  }
}

const expectRunning = async (database: ServiceDatabase, consumer: string): Promise<void> => {
  if ((await database.instances()).some(({ consumers }) => Object.hasOwn(consumers, consumer))) return;
  const message = `No instance runs the consumer ${consumer}. Its dead letters stay. Start the service, then try again.`;
  throw new DomainError('conflict', 'consumer_not_running', message);
};

const nextLetters = `select *, id as place from eventing.dead_letters where service = $1 and id > $2::text::bigint order by id limit ${pageSize}`;

const readPage = (database: Queryable, consumer: string, after: string): Promise<readonly Row[]> =>
  database.query<Row>({
    text: `select id::text as position, letter_id::text as id, body, type, subject, event_id as "eventId", reason, error, stack, tries,
             first_failed_at as "firstFailedAt", parked_at as "failedAt", envelope, found
           from ${firstMebibyte(nextLetters, 'place', 'octet_length(body) + octet_length(error) + octet_length(stack)')}`,
    values: [consumer, after],
  });

const deleteLetters = (database: Queryable, ids: readonly string[]): Promise<readonly { readonly id: string }[]> =>
  database.query({
    text: 'delete from eventing.dead_letters where letter_id = any($1::uuid[]) returning letter_id::text as id',
    values: [`{${ids.join()}}`],
  });

const originOf = (stored: string | null): Pick<DeadLetter, 'source' | 'routingKey' | 'headers'> => {
  const { source, envelope } = JSON.parse(stored ?? '{}') as {
    readonly source?: string;
    readonly envelope?: { readonly routingKey: string; readonly properties: Parameters<typeof senderHeaders>[0] };
  };
  return envelope ? { source, routingKey: envelope.routingKey, headers: senderHeaders(envelope.properties) } : { source };
};
