import { moveLettersToJobs, type Queryable, retryHeldEvent, senderHeaders } from '@ordermill/eventing/internal';
import { DomainError } from '@ordermill/kernel';
import { withoutTable } from '../database/errors.js';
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
};

const pageSize = 500;

/** The table `eventing.dead_letters`. */
export abstract class StoredDeadLetters<Database extends Queryable = Queryable> extends DeadLetters {
  /** Letters that the service is handling again. They are hidden, and exist again if the process crashes. */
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
    for (let after: string | undefined = '0'; after !== undefined;) {
      const sentBefore = new Set(this.sent.keys()); // may be deleted while the query runs
      // Before version 4 of the schema the table has no `envelope`. Then the name means the column of the outer query.
      const rows: Row[] = await this.databaseOf(serviceOf(service))
        .query<Row>({
          text: `select letter.* from (select null::text as envelope) missing, lateral (
                   select id::text as position, letter_id::text as id, body, type, subject, event_id as "eventId", reason, error, stack, tries,
                     first_failed_at as "firstFailedAt", parked_at as "failedAt", envelope
                   from eventing.dead_letters where service = $1 and dead_letters.id > $2::text::bigint
                   order by dead_letters.id limit ${pageSize}) letter order by position::bigint`,
          values: [service, after],
        })
        .catch(withoutTable);
      for (const { position: _position, envelope, ...row } of rows) {
        const letter = { ...row, ...originOf(envelope), service, id: `${service}.${row.id}` };
        if (!sentBefore.has(letter.id) && !this.sent.has(letter.id)) visit(letter);
      }
      after = rows.length === pageSize ? rows.at(-1)?.position : undefined;
    }
  }

  override async discard(service: string, selection: LetterSelection): Promise<LetterOutcome> {
    const { matched, letters } = await this.choose(service, selection);
    const done = letters.length > 0 ? await this.delete(service, letters) : 0;
    return { matched: matched - letters.length + done, done };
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
    let holding: readonly string[] = [];
    let moving: readonly string[] = [];
    const beforehand = async (letters: readonly DeadLetter[]): Promise<void> => {
      const rows = await database.queryOptional<{ id: string }>({
        text: 'select letter_id as id from eventing.held_subjects where consumer = $1 and letter_id = any($2) and error is not null',
        values: [consumer, letters.map(uuidOf)],
      });
      holding = rows.map(({ id }) => id);
      moving = letters.map(uuidOf).filter((id) => !holding.includes(id));
      if (moving.length > 0) await expectRunning(database, consumer);
      await selection.beforehand(letters);
    };
    const { matched, letters } = await this.choose(consumer, { ...selection, beforehand });
    if (letters.length === 0) return { matched, done: 0 };
    // Only the caller that deletes a letter sends it.
    const done = await database.transaction(async (tx) => {
      const freed = await deleteLetters(tx, holding);
      for (const { id } of freed) await retryHeldEvent(tx, consumer, id, body);
      return freed.length + (moving.length > 0 ? await moveLettersToJobs(tx, consumer, moving, body) : 0);
    });
    return { matched: matched - letters.length + done, done };
  }
}

/** Instances of 0.1.0 do not read eventing.jobs. */
const expectRunning = async (database: ServiceDatabase, consumer: string): Promise<void> => {
  if ((await database.instances()).some(({ consumers }) => Object.hasOwn(consumers, consumer))) return;
  const message = `No instance runs the consumer ${consumer}, or only instances of an earlier release. Its dead letters stay. Start or update the service, then try again.`;
  throw new DomainError('conflict', 'consumer_not_running', message);
};

const deleteLetters = (database: Queryable, ids: readonly string[]): Promise<readonly { readonly id: string }[]> =>
  database.query({
    text: 'delete from eventing.dead_letters where letter_id = any($1::uuid[]) returning letter_id::text as id',
    values: [`{${ids.join()}}`],
  });

const originOf = (stored: string | null): Pick<DeadLetter, 'routingKey' | 'headers'> => {
  const { envelope } = JSON.parse(stored ?? '{}') as {
    readonly envelope?: { readonly routingKey: string; readonly properties: Parameters<typeof senderHeaders>[0] };
  };
  return envelope ? { routingKey: envelope.routingKey, headers: senderHeaders(envelope.properties) } : {};
};
