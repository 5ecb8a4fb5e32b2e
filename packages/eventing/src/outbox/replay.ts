import { setTimeout as sleep } from 'node:timers/promises';
import { pauseBefore } from '../core/background.js';
import type { Queryable } from '../core/database-client.js';
import { checkText, InvalidValue } from '../core/validation.js';
import { defaults } from '../options.js';
import { serviceOf } from '../runtime/consumer-names.js';
import { readInstances } from '../runtime/presence.js';
import { checkHandlers, listRecipients, type Recipient, unknownConsumer } from '../transports/recipients.js';
import { surveyLog } from './replay-log.js';
import { findReplay, type Replay, type ReplayPlan, storeReplay } from './replay-rows.js';

export interface ReplayOptions {
  /** The one consumer that gets the events: `SERVICE` for a default consumer, otherwise `SERVICE.NAME`. */
  readonly to: string;
  /** The time of the first event. */
  readonly since: Date;
  /** 1 to 100 types, or patterns such as `product.*`. The consumer needs handlers for them. */
  readonly types: readonly string[];
  /** Allows a `since` that is older than the retention of the consumer's inbox. Events that it has forgotten take effect again. */
  readonly force?: boolean | undefined;
}

export interface ReplayResult {
  /** The events that the consumer has got, with those that it ignores as handled. */
  readonly sent: number;
  /** The time of the oldest of them. Null when there was none. */
  readonly oldest: Date | null;
  /** Present when retention has deleted events of this service from `since` on: the time of the newest that it has deleted. */
  readonly deletedUntil?: Date;
}

/** The service whose events are sent. Operators know only its name. */
interface Publisher {
  readonly service: string;
  /** The database that knows the consumer. Default: that of the service. */
  readonly consumers?: Queryable;
  /** Counts for a consumer whose own retention is not known. */
  readonly inboxMs?: number | undefined;
  /** With `encode`, a handler can match a routing key instead of a type. Then only the messages can be checked. */
  readonly hasEncode?: boolean;
  /** Its present time in milliseconds since 1970, if a test has moved that. */
  readonly now?: number;
  /** The consumers that this instance has added, while it has not started. */
  readonly unstarted?: readonly string[];
}

const dayMs = 86_400_000;
const clockDifferenceMs = 60_000;
const mostTypes = 100;
const pollMs = { first: 20, longest: 500 };

/** Checks a request and counts its events. Rejects with InvalidValue. A consumer with another database is checked when the replay begins. */
export const planReplay = async (database: Queryable, publisher: Publisher, options: ReplayOptions): Promise<ReplayPlan> => {
  const { service, hasEncode = false, now = Date.now() } = publisher;
  const { to: name, since, types, force } = checked(options, now);
  const recipient = await findRecipient(database, publisher, name);
  const to = recipient?.consumer ?? name;
  if (recipient && !recipient.exchange && !hasEncode) for (const type of types) checkHandlers(to, recipient.patterns, type);
  const inboxMs = recipient?.inboxMs ?? publisher.inboxMs ?? defaults.inboxMs;
  const target = { to, inboxMs: force ? null : inboxMs };
  checkRemembered(target, since.getTime());
  return { ...target, ...(await surveyLog(database, { service, types, since: since.toISOString() })) };
};

/** Throws InvalidValue when the consumer's inbox may have forgotten an event of this time. */
export const checkRemembered = ({ to, inboxMs }: Pick<ReplayPlan, 'to' | 'inboxMs'>, time: number): void => {
  if (inboxMs !== null && time < Date.now() - inboxMs)
    throw new InvalidValue(
      `since: the inbox of ${to} forgets events after ${Number((inboxMs / dayMs).toPrecision(3))} days, so older ones could take effect twice. ` +
        'Choose a later time. If the consumer is new, or repeats do no harm, use force',
    );
};

const checked = (options: ReplayOptions, now: number): Required<ReplayOptions> => {
  const { to, since, types, force = false, ...others }: Partial<Record<keyof ReplayOptions, unknown>> = { ...options };
  const [unknown] = Object.keys(others);
  if (unknown !== undefined) throw new InvalidValue(`${unknown}: is no option of a replay. It takes to, since, types and force`);
  if (typeof to !== 'string' || !/^[a-z\d][\w-]{0,62}(\.[\w-]{1,63})?$/i.test(to))
    throw new InvalidValue('to: must be the name of one consumer: SERVICE or SERVICE.NAME');
  if (!(since instanceof Date && since.getTime() >= 0)) throw new InvalidValue('since: must be a Date from the year 1970 on');
  if (since.getTime() > now + clockDifferenceMs)
    throw new InvalidValue(`since: is in the future: ${since.toISOString()}. Check its date and its time zone`);
  if (!Array.isArray(types) || types.length === 0 || types.length > mostTypes)
    throw new InvalidValue(`types: must be a list of 1 to ${mostTypes} event types`);
  for (const type of types) checkText('types', type);
  if (typeof force !== 'boolean') throw new InvalidValue('force: must be true or false');
  return { to, since: new Date(since), types: [...new Set(types as string[])], force };
};

/** A consumer of the service itself can have its short name. Undefined for a consumer that may have another database. */
const findRecipient = async (database: Queryable, publisher: Publisher, name: string): Promise<Recipient | undefined> => {
  const { service, consumers = database, unstarted = [] } = publisher;
  const known = await listRecipients(consumers);
  const fullNames = [name, `${service}.${name}`];
  const [found] = fullNames.flatMap((full) => known.filter(({ consumer }) => consumer === full));
  if (found) return found;
  const isNear = [service, ...known.map(({ consumer }) => consumer)].some((other) => serviceOf(other) === serviceOf(name));
  const instances = (await readInstances(database)).filter((instance) => instance.service === service);
  // With `subscribers`, a consumer that has never run has a queue on RabbitMQ, but no row.
  const mayHaveQueue = instances.some(({ transport }) => transport === 'rabbitmq' || (!isNear && transport !== 'postgres'));
  if (mayHaveQueue || (instances.length === 0 && !isNear)) return undefined;
  if (fullNames.some((full) => unstarted.includes(full)))
    throw new InvalidValue(
      `to: the consumer "${name}" has not started yet. Call start() before replay(). In NestJS, call replay() after app.listen() or app.init(), not in a lifecycle hook`,
    );
  throw unknownConsumer(name, known);
};

/** Whether an instance of the service runs that can send a replay. */
export const hasInstance = async (database: Queryable, service: string): Promise<boolean> =>
  (await readInstances(database)).some((instance) => instance.service === service);

/** Reads a replay again and again, until it has ended. `onState` gets each state before that, or the error of a read, and can throw. */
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

/** `Eventing.replay`. */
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
    // A running instance outlasts an outage of its database.
    if (instance ? instance.hasStopped() : cause !== undefined)
      throw new Error(
        `This instance no longer waits for the replay to ${replay.to}, which has sent ${replay.sent} of ${replay.total} events. ` +
          `It goes on when an instance of ${service} runs`,
        { cause },
      );
  });
  if (status === 'failed') throw new InvalidValue(error ?? '');
  if (status === 'cancelled') throw new Error(`An operator has stopped the replay to ${to} after ${sent} of ${total} events`);
  return {
    sent,
    oldest: oldest === null ? null : new Date(oldest),
    ...(deletedUntil && { deletedUntil: new Date(deletedUntil) }),
  };
};
