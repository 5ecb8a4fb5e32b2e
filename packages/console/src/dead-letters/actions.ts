import { setTimeout as sleep } from 'node:timers/promises';
import type {
  DeadLetterConditions,
  DeadLetterListQuery,
  DiscardManyBody,
  DiscardManyResponse,
  RedriveManyBody,
  RedriveManyResponse,
  RedriveOneBody,
} from '@ordermill/contracts/library';
import { crashKeysOf, discardHeldEvent, forgetTries, retryHeldEvent, UnreadableMessage } from '@ordermill/eventing/internal';
import { DomainError, invalidField } from '@ordermill/kernel';
import { validate as isUuid } from 'uuid';
import { anyApplication, type Application } from '../application.js';
import { findHeldLetter } from '../consumers/held-events.js';
import type { AuditRow } from '../database/audit-log.js';
import type { ServiceDatabase } from '../database/service-database.js';
import { databasesOf, findByName } from '../database/services.js';
import type { Cursor } from '../http/paging.js';
import {
  type DeadLetter,
  type DeadLetters,
  type DeadLetterSummary,
  type LetterOutcome,
  type LetterSelection,
  serviceOf,
  summaryOf,
  uuidOf,
} from './dead-letters.js';
import { keepErrors } from './letter-errors.js';

export interface DeadLetterActionsOptions {
  readonly databases: readonly ServiceDatabase[];
  readonly letterStores: readonly DeadLetters[];
  readonly application?: Application;
  /** Older letters need `force`: their services may have deleted the record that an event was handled. */
  readonly redriveWindowMs: number;
}

/** A consumer, and the database of its service. */
interface Place {
  readonly database: ServiceDatabase;
  readonly consumer: string;
}

type Conditions = Omit<DeadLetterConditions, 'service'>;
type EventBody = Readonly<Record<string, unknown>>;

/** What a redrive finds and does. */
interface Observer {
  /** Called with every letter of the services, also with those that do not match. */
  readonly onLetter?: ((letter: DeadLetter) => void) | undefined;
  /** Called with the letters that are about to be sent. */
  readonly onChosen?: ((letters: readonly DeadLetter[]) => void) | undefined;
}

/** Lists, redrives and discards dead letters. Each action is stored in the audit log of the service before it happens. */
export class DeadLetterActions {
  constructor(private readonly options: DeadLetterActionsOptions) {}

  /** The newest letters after a place: one more than `limit`, if there are more. */
  async list({ service, limit, ...conditions }: DeadLetterListQuery, after: Cursor | undefined) {
    let newest: DeadLetterSummary[] = [];
    const trim = (): void => void (newest = newest.toSorted(newestFirst).slice(0, limit + 1));
    const unavailable = await this.read(service, conditions, (letter) => {
      if (after && newestFirst({ failedAt: after.time, id: after.key }, letter) >= 0) return;
      newest.push(summaryOf(letter));
      if (newest.length > 2 * limit + 100) trim();
    });
    trim();
    return { letters: newest, unavailable };
  }

  /** Letters with the same cause, the largest group first. */
  async groups({ service, ...conditions }: DeadLetterConditions) {
    const groups = new Map<string, ReturnType<typeof newGroup>>();
    const unavailable = await this.read(service, conditions, (letter) => {
      const key = JSON.stringify([letter.service, letter.type, letter.reason, causeOf(letter.error)]);
      const group = groups.get(key) ?? newGroup(letter);
      groups.set(key, group);
      group.count += 1;
      if (letter.failedAt < group.firstFailedAt) group.firstFailedAt = letter.failedAt;
      if (letter.failedAt > group.lastFailedAt) group.lastFailedAt = letter.failedAt;
    });
    return { data: [...groups.values()].toSorted((a, b) => b.count - a.count), unavailable };
  }

  async find(given: string): Promise<DeadLetter> {
    const { database, consumer, id } = await this.placeOf(given);
    let found: DeadLetter | undefined;
    const failures: unknown[] = [];
    for (const store of this.options.letterStores) {
      const reading = store.read(consumer, (letter) => {
        if (letter.id === id) found = letter;
      });
      await reading.catch((error: unknown) => failures.push(error));
      if (found) return found;
    }
    if (failures.length > 0) throw failures.at(-1);
    return heldLetter({ database, consumer }, id);
  }

  /** Throws `invalid_event` for a body that the service cannot read, and `source_reserved` for a changed identity. */
  async redrive(given: string, { body, force }: RedriveOneBody, actor: string): Promise<void> {
    const { id, ...place } = await this.placeOf(given);
    const edited = body && encodeEdited(body);
    const beforehand = async (letters: readonly DeadLetter[]): Promise<void> => {
      if (edited) for (const letter of letters) await this.checkEdit(place, letter, edited);
      if (!force && letters.some((letter) => this.isTooOld(letter))) throw windowPassed();
      await prepare(place, letters, edited ? 'edit' : 'redrive', actor);
    };
    const matches = (letter: DeadLetter): boolean => letter.id === id;
    if (await this.inAnyStore((store) => store.redrive(place.consumer, { matches, limit: 1, beforehand }, edited))) return;
    const held = await heldLetter(place, id);
    await beforehand([held]);
    await retryHeldEvent(place.database, place.consumer, uuidOf(held), edited);
  }

  async discard(given: string, actor: string): Promise<void> {
    const { id, ...place } = await this.placeOf(given);
    const beforehand = (letters: readonly DeadLetter[]): Promise<void> => prepare(place, letters, 'discard', actor);
    const matches = (letter: DeadLetter): boolean => letter.id === id;
    if (await this.inAnyStore((store) => store.discard(place.consumer, { matches, limit: 1, beforehand }))) return;
    await beforehand([await heldLetter(place, id)]);
  }

  /** Sends at most as many letters as the rate allows in one second, and resolves when the rate allows more. */
  async redriveMany(body: RedriveManyBody, actor: string, { onLetter, onChosen }: Observer = {}): Promise<RedriveManyResponse> {
    const { service, limit, dryRun, force, ratePerSecond = Infinity, ...conditions } = body;
    const began = performance.now();
    const matches = matcherOf(conditions);
    let tooOld = 0;
    const outcome = await this.act('redrive', await this.placesOf(service, conditions.consumer), {
      limit: dryRun ? 0 : Math.min(limit, Math.max(1, Math.floor(ratePerSecond))),
      actor,
      onChosen,
      matches: (letter) => {
        onLetter?.(letter);
        if (!matches(letter)) return false;
        if (force || !this.isTooOld(letter)) return true;
        tooOld += 1;
        return false;
      },
    });
    const { matched, done: redriven, ...failed } = outcome;
    await sleep(Math.max(0, (redriven / ratePerSecond) * 1_000 - (performance.now() - began)));
    return { matched, redriven, remaining: matched - redriven, tooOld, ...failed };
  }

  async discardMany({ service, limit, dryRun, ...conditions }: DiscardManyBody, actor: string): Promise<DiscardManyResponse> {
    const matches = matcherOf(conditions);
    const places = await this.placesOf(service, conditions.consumer);
    const { matched, done, ...failed } = await this.act('discard', places, { limit: dryRun ? 0 : limit, actor, matches });
    return { matched, discarded: done, remaining: matched - done, ...failed };
  }

  /** Visits the matching letters of all services, or of one, and resolves with the services that could not be read. */
  async read(service: string | undefined, conditions: Conditions, visit: (letter: DeadLetter) => void): Promise<string[]> {
    const matches = matcherOf(conditions);
    const places = await this.placesOf(service, conditions.consumer);
    const visitMatching = (letter: DeadLetter): void => {
      if (matches(letter)) visit(letter);
    };
    const reads = places.flatMap(({ consumer }) =>
      this.options.letterStores.map((store) => ({ consumer, done: store.read(consumer, visitMatching) })),
    );
    const results = await Promise.allSettled(reads.map(({ done }) => done));
    if (results.every(({ status }) => status === 'rejected')) await reads.at(-1)?.done;
    // The list of unavailable services cannot say why.
    for (const result of results)
      if (result.status === 'rejected' && result.reason instanceof DomainError && result.reason.code === 'dead_letters_limited')
        throw result.reason;
    return [...new Set(reads.flatMap(({ consumer }, index) => (results[index]?.status === 'rejected' ? [consumer] : [])))];
  }

  /** Acts in one store after the other, until one has the letter. */
  private async inAnyStore(act: (store: DeadLetters) => Promise<LetterOutcome>): Promise<boolean> {
    for (const store of this.options.letterStores) if ((await act(store)).done > 0) return true;
    return false;
  }

  /** The consumers that the conditions `service` and `consumer` select. Throws `invalid_request` for an unknown name. */
  private async placesOf(
    service: string | undefined,
    only = service?.includes('.') ? service : undefined,
  ): Promise<readonly Place[]> {
    const name = service ?? only;
    const read = databasesOf(this.options.databases, name && serviceOf(name)).map(async (database) =>
      (await database.consumerNames()).map((consumer) => ({ database, consumer })),
    );
    const places = (await Promise.all(read)).flat();
    if (only === undefined) return places;
    const found = findByName(places, only, ({ consumer }) => consumer);
    if (found) return [found];
    // Only its database can say that a consumer does not exist, so this rejects while the database is down.
    await places[0]?.database.consumers();
    throw invalidField('consumer', `must be one of ${places.map(({ consumer }) => consumer).join(', ')}`);
  }

  /** Acts on one service after the other, because the limit is for all services together. */
  private async act(
    action: 'redrive' | 'discard',
    places: readonly Place[],
    selection: Pick<LetterSelection, 'matches' | 'limit'> & Observer & { readonly actor: string },
  ) {
    const { actor, matches, onChosen } = selection;
    const total = { matched: 0, done: 0, unavailable: [] as string[], refused: [] as RedriveManyResponse['refused'] };
    let failure: DomainError | undefined;
    for (const place of places) {
      const beforehand = async (letters: readonly DeadLetter[]): Promise<void> => {
        await prepare(place, letters, action, actor);
        onChosen?.(letters);
      };
      for (const store of this.options.letterStores)
        try {
          const limit = selection.limit - total.done;
          const { matched, done } = await store[action](place.consumer, { matches, limit, beforehand });
          total.matched += matched;
          total.done += done;
        } catch (error) {
          // A redrive job waits for a consumer that refuses. That cannot help an invalid request.
          if (!(error instanceof DomainError) || error.kind === 'invalid') throw error;
          const { kind, code, message: detail } = (failure = error);
          if (kind !== 'unavailable') total.refused.push({ service: place.consumer, code, detail });
          else if (!total.unavailable.includes(place.consumer)) total.unavailable.push(place.consumer);
        }
    }
    if (failure && total.matched === 0 && (places.length === 1 || total.unavailable.length === places.length)) throw failure;
    return total;
  }

  /** Reads an id in any letter case. */
  private async placeOf(id: string): Promise<Place & { readonly id: string }> {
    const [place] = await this.placesOf(undefined, id.slice(0, id.lastIndexOf('.'))).catch((error: unknown) => {
      if (error instanceof DomainError && error.kind === 'invalid') return [];
      throw error;
    });
    if (!place) throw letterNotFound();
    return { ...place, id: `${place.consumer}.${uuidOf({ id }).toLowerCase()}` };
  }

  private async checkEdit({ database, consumer }: Place, letter: DeadLetter, edited: Uint8Array): Promise<void> {
    const recorded = (await database.consumers()).find((each) => each.consumer === consumer);
    // Only the consumer of another exchange knows its format.
    if (recorded && recorded.exchange !== null) return;
    try {
      (this.options.application ?? anyApplication).checkEdit(consumer, letter.body, edited, recorded?.patterns);
    } catch (error) {
      throw error instanceof UnreadableMessage ? invalidEvent(error.message) : error;
    }
  }

  private isTooOld({ failedAt }: DeadLetter): boolean {
    return Date.now() - failedAt.getTime() > this.options.redriveWindowMs;
  }
}

const newGroup = ({ service, type, reason, error, failedAt }: DeadLetter) => {
  return { service, type, reason, error, count: 0, firstFailedAt: failedAt, lastFailedAt: failedAt };
};

/** An error without quoted values and words that contain digits, such as ids, so that the same cause has the same text. */
const causeOf = (error: string): string =>
  error.replaceAll(/"[^"]*"|'[^']*'/g, '#').replaceAll(/[\w-]+/g, (word) => (/\d/.test(word) ? '#' : word));

const newestFirst = (a: Pick<DeadLetter, 'failedAt' | 'id'>, b: Pick<DeadLetter, 'failedAt' | 'id'>): number =>
  b.failedAt.getTime() - a.failedAt.getTime() || Number(a.id < b.id) - Number(a.id > b.id);

const matcherOf = ({ type, subject, reason, error, cause, text, failedBefore, failedAfter }: Conditions) => {
  const group = cause === undefined ? undefined : causeOf(cause);
  const [before, after] = [failedBefore, failedAfter].map((time) => (time === undefined ? undefined : new Date(time)));
  const contains = (whole: string, part: string | undefined): boolean =>
    part === undefined || whole.toLowerCase().includes(part.toLowerCase());
  return (letter: DeadLetter): boolean =>
    (type === undefined || letter.type === type) &&
    (subject === undefined || letter.subject === subject || (isUuid(subject) && letter.subject === subject.toLowerCase())) &&
    (reason === undefined || letter.reason === reason) &&
    (before === undefined || letter.failedAt < before) &&
    (after === undefined || letter.failedAt >= after) &&
    contains(letter.error, error) &&
    (group === undefined || causeOf(letter.error) === group) &&
    (text === undefined || contains(Buffer.from(letter.body).toString(), text));
};

/** The part of an action that happens in the database. It comes first: after a crash, the letters are still there to repeat it. */
const prepare = async (
  { database, consumer }: Place,
  letters: readonly DeadLetter[],
  action: AuditRow['action'],
  actor: string,
): Promise<void> => {
  const at = new Date();
  const entryIds = await database.record(
    letters.map(({ id, eventId, type }) => ({ at, actor, action, letterId: id, eventId, eventType: type })),
  );
  if (action === 'discard') {
    const holding = await database.queryOptional<{ id: string }>({
      text: 'select letter_id as id from eventing.held_subjects where consumer = $1 and letter_id = any($2) and error is not null',
      values: [consumer, letters.map(uuidOf)],
    });
    for (const { id } of holding) await discardHeldEvent(database, consumer, id);
  } else {
    await keepErrors(database, letters, entryIds);
    for (const { body, eventId } of letters.filter(({ reason }) => reason === 'crashed'))
      // The shop and earlier releases count the body alone.
      for (const key of [body, ...crashKeysOf(eventId ?? '', body)]) await forgetTries(database, consumer, key);
  }
};

/** A dead letter that is not in its queue, but still holds a subject. Throws `dead_letter_not_found`. */
const heldLetter = async ({ database, consumer }: Place, id: string): Promise<DeadLetter> => {
  const found = await findHeldLetter(database, consumer, id);
  if (!found) throw letterNotFound();
  return found;
};

/** Throws `invalid_event` for a number that may have been rounded on its way here. */
const encodeEdited = (event: EventBody): Uint8Array =>
  Buffer.from(
    JSON.stringify(event, (name, value: unknown) => {
      if (typeof value !== 'number' || Math.abs(value) <= Number.MAX_SAFE_INTEGER) return value;
      throw invalidEvent(`the number in "${name}" is too large to stay exact. Write it as text, or redrive without an edit`);
    }),
  );

const invalidEvent = (message: string): DomainError =>
  new DomainError('invalid', 'invalid_event', `body: ${message}`, { errors: [{ path: 'body', message }] });

const letterNotFound = (): DomainError =>
  new DomainError('not-found', 'dead_letter_not_found', 'There is no dead letter with this id.');

const windowPassed = (): DomainError =>
  new DomainError(
    'conflict',
    'redrive_window_passed',
    'This dead letter is older than the redrive window. Its event may have been handled after all, and would be handled twice. Use force to send it.',
  );
