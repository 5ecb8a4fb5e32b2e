import { setTimeout as sleep } from 'node:timers/promises';
import { defaults } from '../../consumers/options.js';
import { pauseBefore } from '../../core/background.js';
import { serviceOf } from '../../core/consumer-names.js';
import type { Queryable } from '../../core/database-client.js';
import { isDate } from '../../core/realms.js';
import { checkText, InvalidOption, InvalidValue } from '../../core/validation.js';
import { readInstances } from '../../postgres/instances.js';
import { checkHandlers, listRecipients, type Recipient, unknownConsumer } from './recipients.js';
import { checkRemembered, readInboxMemory } from './replay-inbox.js';
import { surveyLog } from './replay-log.js';
import { findReplay, type Replay, type ReplayPlan, storeReplay } from './replay-rows.js';

/** The options of `eventing.replay`. */
export interface ReplayOptions {
  /**
   * The consumer that receives the events: `SERVICE` for a default consumer, and otherwise `SERVICE.NAME`.
   *
   * @remarks
   * If the consumer belongs to this service, `NAME` alone is enough. If it is unknown, or has no handler for one of the types,
   * the call rejects with an `InvalidValue`.
   */
  readonly to: string;
  /** Events from this time on are replayed. */
  readonly since: Date;
  /** The event types to replay, or patterns such as `product.*`: 1 to 100 of them. The consumer must have handlers for them. */
  readonly types: readonly string[];
  /**
   * Replays even events whose inbox records have expired, which then take effect a second time. The consumer also handles events
   * whose dead letters an operator has discarded.
   */
  readonly force?: boolean | undefined;
}

/** What `eventing.replay` resolves with. */
export interface ReplayResult {
  /** The number of events sent, including those that the consumer skips because it has already handled them. */
  readonly sent: number;
  /** The time of the oldest event sent, or null if none was sent. */
  readonly oldest: Date | null;
  /** If retention has deleted events of the requested period, the time of the newest one. */
  readonly deletedUntil?: Date;
}

/** The service whose events are replayed. When an operator requests the replay, only its name is known. */
interface Publisher {
  readonly service: string;
  /** The database that knows the consumer. Default: the service's database. */
  readonly consumers?: Queryable;
  /** The inbox retention to assume for a consumer whose own setting is unknown. */
  readonly inboxMs?: number | undefined;
  /** With `encode`, a handler can match a routing key instead of a type, so the requested types cannot be checked in advance. */
  readonly hasEncode?: boolean;
  /** The service's current time in milliseconds since 1970, which a test may have advanced. */
  readonly now?: number;
  /** The consumers that were added to this instance, if it has not started yet. */
  readonly unstarted?: readonly string[];
}

const clockDifferenceMs = 60_000;
const maxTypes = 100;
const pollMs = { first: 20, longest: 500 };

/** Checks a request and counts its events. Rejects with InvalidValue. A consumer with another database is checked when the replay begins. */
export const planReplay = async (database: Queryable, publisher: Publisher, options: ReplayOptions): Promise<ReplayPlan> => {
  const { service, hasEncode = false, now = Date.now() } = publisher;
  const { to: name, since, types, force } = checked(options, now);
  const recipient = await findRecipient(database, publisher, name);
  const to = recipient?.consumer ?? name;
  if (recipient && !recipient.exchange && !hasEncode) for (const type of types) checkHandlers(to, recipient.patterns, type);
  const inboxMs = recipient?.inboxMs ?? publisher.inboxMs ?? defaults.inboxMs;
  const memory = force ? undefined : await readInboxMemory(publisher.consumers ?? database, to, inboxMs);
  if (memory) checkRemembered(to, memory, since.getTime());
  // The instance that sends the events may be unable to read the consumer's inbox. It then refuses events older than this age, so the age must cover
  // the period that was just checked.
  const maxAgeMs = Math.max(inboxMs, Date.now() - since.getTime() + clockDifferenceMs);
  const survey = await surveyLog(database, { service, types, since: since.toISOString() });
  return { to, inboxMs: memory ? (memory.retentionMs ?? maxAgeMs) : null, ...survey };
};

const checked = (options: ReplayOptions, now: number): Required<ReplayOptions> => {
  const { to, since, types, force = false, ...others }: Partial<Record<keyof ReplayOptions, unknown>> = { ...options };
  const [unknown] = Object.keys(others);
  if (unknown !== undefined)
    throw new InvalidOption(unknown, 'is not an option of a replay. It takes to, since, types and force');
  if (typeof to !== 'string' || !/^[a-z\d][\w-]{0,62}(\.[\w-]{1,63})?$/i.test(to))
    throw new InvalidOption('to', 'must be the name of one consumer: SERVICE or SERVICE.NAME');
  if (!(isDate(since) && since.getTime() >= 0)) throw new InvalidOption('since', 'must be a Date from the year 1970 on');
  if (since.getTime() > now + clockDifferenceMs)
    throw new InvalidOption('since', `is in the future: ${since.toISOString()}. Check its date and its time zone`);
  if (!Array.isArray(types) || types.length === 0 || types.length > maxTypes)
    throw new InvalidOption('types', `must be a list of 1 to ${maxTypes} event types`);
  for (const type of types) checkText('types', type);
  if (typeof force !== 'boolean') throw new InvalidOption('force', 'must be true or false');
  return { to, since: new Date(since), types: [...new Set(types as string[])], force };
};

/**
 * Finds a consumer by its full name, or one of the service's own by `NAME` alone. Returns undefined if this database does not
 * know the consumer but it may use another database, and throws if it cannot exist.
 */
const findRecipient = async (database: Queryable, publisher: Publisher, name: string): Promise<Recipient | undefined> => {
  const { service, consumers = database, unstarted = [] } = publisher;
  const known = await listRecipients(consumers);
  const fullNames = [name, `${service}.${name}`];
  const [found] = fullNames.flatMap((full) => known.filter(({ consumer }) => consumer === full));
  if (found) return found;
  const usesThisDatabase = [service, ...known.map(({ consumer }) => consumer)].some(
    (other) => serviceOf(other) === serviceOf(name),
  );
  const instances = (await readInstances(database)).filter((instance) => instance.service === service);
  // With `subscribers`, a consumer that has never run has a queue on RabbitMQ, but no row.
  const mayHaveQueue = instances.some(
    ({ transport }) => transport === 'rabbitmq' || (!usesThisDatabase && transport !== 'postgres'),
  );
  if (mayHaveQueue || (instances.length === 0 && !usesThisDatabase)) return undefined;
  if (fullNames.some((full) => unstarted.includes(full)))
    throw new InvalidOption(
      'to',
      `the consumer "${name}" has not started yet. Call start() before replay(). In NestJS, call replay() after app.listen() or app.init(), not in a lifecycle hook`,
    );
  throw unknownConsumer(name, known);
};

/** Whether an instance of the service runs that can send a replay. */
export const hasInstance = async (database: Queryable, service: string): Promise<boolean> =>
  (await readInstances(database)).some((instance) => instance.service === service);

/** Polls a replay until it ends. `onState` receives each unfinished state, and the error if a read fails. It can throw to stop the polling. */
export const followReplay = async (
  database: Queryable,
  first: Replay,
  onState: (replay: Replay, error?: unknown) => void,
): Promise<Replay> => {
  let replay: Replay | undefined = first;
  for (let reads = 0; replay?.finishedAt === null; reads += 1) {
    const last: Replay = replay;
    onState(last);
    await sleep(pauseBefore(reads, 1, pollMs));
    replay = await findReplay(database, last.id).catch((error: unknown) => {
      onState(last, error);
      return last;
    });
  }
  if (!replay) throw new Error(`The replay ${first.id} was deleted`);
  return replay;
};

/** The running instance that asks for a replay. */
interface Instance {
  readonly hasStopped: () => boolean;
  readonly onStored: () => void;
}

/** Implements `Eventing.replay`. */
export const replayEvents = async (
  database: Queryable,
  publisher: Publisher,
  options: ReplayOptions,
  instance: Instance | undefined,
): Promise<ReplayResult> => {
  const { service } = publisher;
  const plan = await planReplay(database, publisher, options);
  if (!instance && !(await hasInstance(database, service))) throw new Error('Call start() before replay()');
  const stored = await storeReplay(database, plan, service);
  instance?.onStored();
  const { to, status, sent, total, oldest, deletedUntil, error } = await followReplay(database, stored, (replay, cause) => {
    // A started instance waits until it stops, even through a database outage. Any other caller gives up when a read fails.
    const givesUp = instance ? instance.hasStopped() : cause !== undefined;
    if (givesUp)
      throw new Error(
        `This instance no longer waits for the replay to ${replay.to}, which has sent ${replay.sent} of ${replay.total} events. ` +
          `The replay continues when an instance of ${service} runs`,
        { cause },
      );
  });
  if (status === 'failed') throw new InvalidValue(error ?? '');
  if (status === 'cancelled') throw new Error(`An operator stopped the replay to ${to} after ${sent} of ${total} events`);
  return {
    sent,
    oldest: oldest === null ? null : new Date(oldest),
    ...(deletedUntil && { deletedUntil: new Date(deletedUntil) }),
  };
};
