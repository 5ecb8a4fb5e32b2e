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
import {
  crashKeysOf,
  type DiscardedEvent,
  discardHeldEvent,
  forgetTries,
  overrideDiscards,
  readEnvelope,
  recordDiscards,
  retryHeldEvent,
} from '@ordermill/eventing/internal';
import { DomainError, isError } from '@ordermill/kernel';
import { anyApplication, type Application } from '../application.js';
import { findHeldLetter, findHoldingLetters } from '../consumers/held-events.js';
import type { ServiceDatabase } from '../database/service-database.js';
import type { Cursor } from '../http/paging.js';
import { buildMatcher, causeOf, type Conditions } from './conditions.js';
import {
  causeFieldOf,
  type DeadLetter,
  type DeadLetters,
  type DeadLetterSummary,
  type LetterSelection,
  summaryOf,
  uuidOf,
} from './dead-letters.js';
import { checkEdit, encodeEdited } from './edits.js';
import { keepErrors } from './letter-errors.js';
import { letterNotFound, type Owner, resolveLetterId, selectOwners } from './owners.js';

export interface DeadLetterActionsOptions {
  readonly databases: readonly ServiceDatabase[];
  readonly letterStores: readonly DeadLetters[];
  readonly application?: Application;
  /** Redriving an older letter needs `force`, because its service may have deleted the record that the event was handled. */
  readonly redriveWindowMs: number;
}

/** Lets a redrive job count what each of its batches reads and sends. */
interface Observer {
  /** Called with every letter of the services, also with those that do not match. */
  readonly onLetter?: ((letter: DeadLetter) => void) | undefined;
  /** Called with the letters that are about to be sent. */
  readonly onChosen?: ((letters: readonly DeadLetter[]) => void) | undefined;
}

interface ReadFailure {
  readonly consumer: string;
  readonly error: unknown;
}

/** Lists, redrives and discards dead letters. Each action is stored in the audit log of the service before it happens. */
export class DeadLetterActions {
  constructor(private readonly options: DeadLetterActionsOptions) {}

  /** The newest letters after the cursor. If there is a next page, the result has one letter more than `limit`. */
  async list({ service, limit, ...conditions }: DeadLetterListQuery, after: Cursor | undefined) {
    const keepNewest = (all: readonly DeadLetterSummary[]): DeadLetterSummary[] => all.toSorted(newestFirst).slice(0, limit + 1);
    let letters: DeadLetterSummary[] = [];
    const unread = await this.readWithReasons(service, conditions, (letter) => {
      const isOnEarlierPage = after !== undefined && newestFirst({ failedAt: after.time, id: after.key }, letter) >= 0;
      if (isOnEarlierPage) return;
      letters.push(summaryOf(letter));
      // A queue can be very long, so the list is cut while it is being read.
      if (letters.length > 2 * limit + 100) letters = keepNewest(letters);
    });
    return { letters: keepNewest(letters), ...unread };
  }

  /** Letters with the same cause, the largest group first. */
  async groups({ service, ...conditions }: DeadLetterConditions) {
    const groups = new Map<string, ReturnType<typeof newGroup>>();
    const unread = await this.readWithReasons(service, conditions, (letter) => {
      const key = JSON.stringify([letter.service, letter.type, letter.reason, causeOf(letter.error)]);
      const group = groups.get(key) ?? newGroup(letter);
      groups.set(key, group);
      group.count += 1;
      if (letter.failedAt < group.firstFailedAt) group.firstFailedAt = letter.failedAt;
      if (letter.failedAt > group.lastFailedAt) group.lastFailedAt = letter.failedAt;
    });
    return { data: [...groups.values()].toSorted((a, b) => b.count - a.count), ...unread };
  }

  /** A store that cannot be read matters only if no other store has the letter. */
  async find(given: string): Promise<DeadLetter> {
    const { owner, id } = await resolveLetterId(this.options.databases, given);
    let found: DeadLetter | undefined;
    const failures: unknown[] = [];
    for (const store of this.options.letterStores) {
      try {
        await store.read(owner.consumer, (letter) => {
          if (letter.id === id) found = letter;
        });
      } catch (error) {
        failures.push(error);
      }
      if (found) return found;
    }
    if (failures.length > 0) throw failures.at(-1);
    return getHeldLetter(owner, id);
  }

  /** Throws `invalid_event` for a body that the service cannot read, and `source_reserved` for a changed identity. */
  async redrive(given: string, { body, force }: RedriveOneBody, actor: string): Promise<void> {
    const { databases, letterStores, application = anyApplication } = this.options;
    const { owner, id } = await resolveLetterId(databases, given);
    const edited = body && encodeEdited(body);
    const beforehand = async (letters: readonly DeadLetter[]): Promise<void> => {
      if (edited) for (const letter of letters) await checkEdit(application, owner, letter, edited);
      if (!force && letters.some((letter) => this.isTooOld(letter))) throw windowPassed();
      await prepareAction(owner, letters, edited ? 'edit' : 'redrive', actor);
    };
    for (const store of letterStores) {
      const { done } = await store.redrive(
        owner.consumer,
        { matches: (letter) => letter.id === id, limit: 1, beforehand },
        edited,
      );
      if (done > 0) return;
    }
    const held = await getHeldLetter(owner, id);
    await beforehand([held]);
    await retryHeldEvent(owner.database, owner.consumer, uuidOf(held), edited);
  }

  async discard(given: string, actor: string): Promise<void> {
    const { owner, id } = await resolveLetterId(this.options.databases, given);
    const beforehand = (letters: readonly DeadLetter[]): Promise<void> => prepareAction(owner, letters, 'discard', actor);
    for (const store of this.options.letterStores) {
      const { done } = await store.discard(owner.consumer, { matches: (letter) => letter.id === id, limit: 1, beforehand });
      if (done > 0) return;
    }
    // No store has the letter, so the part in the database is all that there is to do.
    await prepareAction(owner, [await getHeldLetter(owner, id)], 'discard', actor);
  }

  /** Sends at most as many letters as the rate allows in one second, and resolves when the rate allows more. */
  async redriveMany(body: RedriveManyBody, actor: string, { onLetter, onChosen }: Observer = {}): Promise<RedriveManyResponse> {
    const { service, limit, dryRun, force, ratePerSecond = Infinity, ...conditions } = body;
    const startedAt = performance.now();
    const meetsConditions = buildMatcher(conditions);
    let tooOld = 0;
    const chooseAndCount = (letter: DeadLetter): boolean => {
      onLetter?.(letter);
      if (!meetsConditions(letter)) return false;
      if (force || !this.isTooOld(letter)) return true;
      tooOld += 1;
      return false;
    };
    const owners = await selectOwners(this.options.databases, { service, consumer: conditions.consumer });
    const batchSize = Math.min(limit, Math.max(1, Math.floor(ratePerSecond)));
    const selection = { matches: chooseAndCount, limit: dryRun ? 0 : batchSize, actor, onChosen };
    const { matched, done, unavailable, refused } = await this.actOnMany('redrive', owners, selection);

    const msAtThisRate = (done / ratePerSecond) * 1_000;
    await sleep(Math.max(0, msAtThisRate - (performance.now() - startedAt)));
    return { matched, redriven: done, remaining: matched - done, tooOld, unavailable, refused };
  }

  async discardMany({ service, limit, dryRun, ...conditions }: DiscardManyBody, actor: string): Promise<DiscardManyResponse> {
    const selection = { matches: buildMatcher(conditions), limit: dryRun ? 0 : limit, actor };
    const owners = await selectOwners(this.options.databases, { service, consumer: conditions.consumer });
    const { matched, done, unavailable, refused } = await this.actOnMany('discard', owners, selection);
    return { matched, discarded: done, remaining: matched - done, unavailable, refused };
  }

  /** Visits the matching letters of all services, or of one. Resolves with the consumers that could not be read, and rejects if nothing could. */
  async read(service: string | undefined, conditions: Conditions, visit: (letter: DeadLetter) => void): Promise<string[]> {
    return (await this.readWithReasons(service, conditions, visit)).unavailable;
  }

  private async readWithReasons(service: string | undefined, conditions: Conditions, visit: (letter: DeadLetter) => void) {
    const matches = buildMatcher(conditions);
    const owners = await selectOwners(this.options.databases, { service, consumer: conditions.consumer });
    const readStore = async (store: DeadLetters, consumer: string): Promise<ReadFailure | undefined> => {
      try {
        await store.read(consumer, (letter) => {
          if (matches(letter)) visit(letter);
        });
        return undefined;
      } catch (error) {
        return { consumer, error };
      }
    };
    const reads = owners.flatMap(({ consumer }) => this.options.letterStores.map((store) => readStore(store, consumer)));
    const failures = (await Promise.all(reads)).filter((failure) => failure !== undefined);
    if (failures.length > 0 && failures.length === reads.length) throw failures.at(-1)?.error;
    // This error tells the operator what to do, which a name in the list of unavailable consumers would not.
    const limited = failures.find(({ error }) => error instanceof DomainError && error.code === 'dead_letters_limited');
    if (limited) throw limited.error;
    const unavailable = [...new Set(failures.map(({ consumer }) => consumer))];
    const reasons = [...new Set(failures.map(({ error }) => (isError(error) ? error.message : String(error))))];
    return { unavailable, ...(reasons.length > 0 && { reasons }) };
  }

  /** Acts on one consumer after the other, because the limit is for all consumers together. */
  private async actOnMany(
    action: 'redrive' | 'discard',
    owners: readonly Owner[],
    { matches, limit, actor, onChosen }: Pick<LetterSelection, 'matches' | 'limit'> & Observer & { readonly actor: string },
  ) {
    const total = { matched: 0, done: 0, unavailable: [] as string[], refused: [] as RedriveManyResponse['refused'] };
    let lastFailure: DomainError | undefined;
    for (const owner of owners) {
      const { consumer } = owner;
      const beforehand = async (letters: readonly DeadLetter[]): Promise<void> => {
        await prepareAction(owner, letters, action, actor);
        onChosen?.(letters);
      };
      for (const store of this.options.letterStores) {
        const selection = { matches, limit: limit - total.done, beforehand };
        try {
          const outcome =
            action === 'redrive' ? await store.redrive(consumer, selection) : await store.discard(consumer, selection);
          total.matched += outcome.matched;
          total.done += outcome.done;
        } catch (error) {
          // A redrive job keeps retrying a consumer that is listed as refused or unavailable, which would not help an invalid request.
          if (!(error instanceof DomainError) || error.kind === 'invalid') throw error;
          lastFailure = error;
          if (error.kind !== 'unavailable') total.refused.push({ service: consumer, code: error.code, detail: error.message });
          else if (!total.unavailable.includes(consumer)) total.unavailable.push(consumer);
        }
      }
    }
    const hasAllFailed = owners.length === 1 || total.unavailable.length === owners.length;
    if (lastFailure && hasAllFailed && total.matched === 0) throw lastFailure;
    return total;
  }

  private isTooOld({ failedAt }: DeadLetter): boolean {
    return Date.now() - failedAt.getTime() > this.options.redriveWindowMs;
  }
}

const newGroup = (letter: DeadLetter) => {
  const { service, type, reason, error, failedAt } = letter;
  return { service, type, reason, error, ...causeFieldOf(letter), count: 0, firstFailedAt: failedAt, lastFailedAt: failedAt };
};

const newestFirst = (a: Pick<DeadLetter, 'failedAt' | 'id'>, b: Pick<DeadLetter, 'failedAt' | 'id'>): number =>
  b.failedAt.getTime() - a.failedAt.getTime() || Number(a.id < b.id) - Number(a.id > b.id);

/** Does the part of an action that happens in the database. That part comes first, so after a crash the letters are still there for a second try. */
const prepareAction = async (
  { database, consumer }: Owner,
  letters: readonly DeadLetter[],
  action: 'redrive' | 'edit' | 'discard',
  actor: string,
): Promise<void> => {
  const entryIds = await database.record(
    letters.map(({ id, eventId, type }) => ({ actor, action, letterId: id, eventId, eventType: type })),
  );
  const events = letters.flatMap((letter) => identifyEvent(letter) ?? []);
  if (action === 'discard') {
    await recordDiscards(database, consumer, events);
    for (const uuid of await findHoldingLetters(database, consumer, letters)) await discardHeldEvent(database, consumer, uuid);
    return;
  }
  // An event can have several dead letters, and another one may have been discarded.
  await overrideDiscards(database, consumer, events);
  await keepErrors(database, letters, entryIds);
  // An event that crashed its process would be dead-lettered again at once, unless its count of crashes is reset.
  for (const { body, eventId } of letters.filter(({ reason }) => reason === 'crashed')) {
    // The shop and earlier releases keep that count under the body alone.
    for (const key of [body, ...crashKeysOf(eventId ?? '', body)]) await forgetTries(database, consumer, key);
  }
};

/** The event of a letter as the consumer's inbox knows it, without its data, which can fill the heap. Undefined if the message is not an event. */
const identifyEvent = ({ body, source, eventId: id }: DeadLetter): DiscardedEvent | undefined => {
  const event = readEnvelope(body);
  const identity = event && { source: event.source, id: event.id, time: event.time };
  return source && id ? { ...identity, source, id } : identity;
};

/** After a dead-letter queue was purged, the failed event of an ordered consumer still holds its subject. Throws `dead_letter_not_found`. */
const getHeldLetter = async ({ database, consumer }: Owner, id: string): Promise<DeadLetter> => {
  const found = await findHeldLetter(database, consumer, id);
  if (!found) throw letterNotFound();
  return found;
};

const windowPassed = (): DomainError =>
  new DomainError(
    'conflict',
    'redrive_window_passed',
    'This dead letter is older than the redrive window. Its event may have been handled after all, and would be handled twice. Use force to send it.',
  );
