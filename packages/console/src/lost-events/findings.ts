// What the checks have found, for `status`, the list and the metrics. Nothing here starts a check.
import type { LostEvent, LostEventList, LostEventQuery, SystemProblem } from '@ordermill/contracts/library';
import { groupBy, readEventKeys } from '@ordermill/eventing/internal';
import type { ServiceDatabase } from '../database/service-database.js';
import { chooseByName, readAll } from '../database/services.js';
import { wasHandled } from '../database/tables.js';
import { serviceOf } from '../dead-letters/dead-letters.js';
import { listMissing } from './log-witnesses.js';
import type { LossChecker } from './loss-checker.js';
import { checksUntilWarning, type Doubt, type Entry, isLost, maxEntries, type MissingEvents } from './missing-events.js';
import type { MissingEventsStore } from './missing-events-store.js';

/** What is wrong between one consumer and one publisher. */
export interface Finding {
  readonly store: MissingEventsStore;
  readonly publisher: ServiceDatabase;
  readonly lost: readonly Entry[];
  /** The ids of handled events that the publisher's log lacks. */
  readonly unlogged: readonly string[];
}

/** Throws `invalid_request` for an unknown name, so that a typing error does not read as "nothing is lost". */
export const readFindings = async (
  checker: LossChecker,
  { consumer, publisher }: Pick<LostEventQuery, 'consumer' | 'publisher'>,
): Promise<{ readonly findings: readonly Finding[]; readonly unavailable: readonly string[] }> => {
  const { databases } = checker.options;
  const publishers = chooseByName('publisher', databases, publisher, ({ service }) => service);
  const services = chooseByName('consumer', databases, consumer && serviceOf(consumer), ({ service }) => service);
  const { results, unavailable } = await readAll(services, async (database) => {
    const findings: Finding[] = [];
    for (const store of chooseByName('consumer', await checker.storesOf(database), consumer, (each) => each.consumer))
      findings.push(...findingsIn(store, (await store.load()).account, publishers));
    return findings;
  });
  return { findings: results.flat(), unavailable };
};

const findingsIn = (
  store: MissingEventsStore,
  missing: MissingEvents,
  publishers: readonly ServiceDatabase[],
): readonly Finding[] =>
  publishers.map((publisher) => ({
    store,
    publisher,
    lost: missing.entries.filter((entry) => entry.publisher === publisher.service && isLost(entry)),
    unlogged: listMissing(missing.witnesses[publisher.service]),
  }));

export const listLostEvents = async (checker: LossChecker, query: LostEventQuery): Promise<LostEventList> => {
  const { findings, unavailable } = await readFindings(checker, query);
  const unchecked = findings.map(({ store }) => store.database.service).filter((service) => checker.isFailing(service));
  const list: LostEventList = { data: [], totals: [], logsBehind: [], unavailable: [...new Set([...unavailable, ...unchecked])] };
  for (const finding of findings) {
    const names = { consumer: finding.store.consumer, publisher: finding.publisher.service };
    list.logsBehind.push(...finding.unlogged.slice(-1).map((eventId) => ({ ...names, eventId })));
    if (finding.lost.length === 0) continue;
    list.totals.push({ ...names, count: finding.lost.length, ordered: await isOrdered(finding.store) });
    const events = await readOldest(finding, query.limit).catch(() => undefined);
    if (events) list.data.push(...events);
    else if (!list.unavailable.includes(names.publisher)) list.unavailable.push(names.publisher);
  }
  return { ...list, data: list.data.toSorted((a, b) => a.time.localeCompare(b.time)).slice(0, query.limit) };
};

const isOrdered = async ({ database, consumer }: MissingEventsStore): Promise<boolean> => {
  const rows = await database.query({
    text: 'select 1 from eventing.consumers where consumer = $1 and ordered',
    values: [consumer],
  });
  return rows.length > 0;
};

const readOldest = async ({ store, publisher, lost }: Finding, limit: number): Promise<readonly LostEvent[]> => {
  const states = new Map(lost.slice(0, limit).map(({ position, state }) => [position, state]));
  const events = await readEventKeys(publisher, publisher.service, [...states.keys()]);
  return events.map(({ position, id, type, subject, time }) => ({
    consumer: store.consumer,
    publisher: publisher.service,
    eventId: id,
    type,
    subject,
    time: new Date(time).toISOString(),
    status: states.get(position) === 'resent' ? 'resending' : 'lost',
  }));
};

/** Finds the lost events that have the time of one of `events`, for the consumers of one service. Resent events are on their way again. */
export const readLostAmong = async (checker: LossChecker, database: ServiceDatabase, events: readonly { time: string }[]) => {
  const times = events.map(({ time }) => Date.parse(time));
  const isCandidate = ({ state, time }: Entry): boolean => state === 'lost' && times.some((each) => Math.abs(each - time) < 2);
  const found: LostEvent[] = [];
  for (const store of await checker.storesOf(database))
    for (const finding of findingsIn(store, (await store.load()).account, checker.options.databases)) {
      const lost = finding.lost.filter(isCandidate);
      // A publisher that is down is already named as unavailable.
      if (lost.length > 0) found.push(...(await readOldest({ ...finding, lost }, lost.length).catch(() => [])));
    }
  return found.map(({ consumer, eventId }) => ({ consumer, id: eventId }));
};

/** The problems that the records of one service's consumers show. */
export const readLossProblems = async (checker: LossChecker, database: ServiceDatabase): Promise<readonly SystemProblem[]> => {
  const problems: SystemProblem[] = [];
  for (const store of await checker.storesOf(database)) {
    const { account: missing } = await store.load();
    const findings = findingsIn(store, missing, checker.options.databases);
    const losses = findings.filter(({ lost }) => lost.length > 0);
    if (losses.length > 0) problems.push(await describeLoss(store, losses));
    problems.push(...findings.filter(({ unlogged }) => unlogged.length > 0).map(describeLogBehind));
    problems.push(...explainDoubts(missing).map((reason) => describeUnchecked(store.consumer, reason)));
  }
  const failure = checker.failures.get(database.service);
  if (failure && checker.isFailing(database.service)) problems.push(describeUnchecked(database.service, failure.reason));
  return problems;
};

const doubtTexts: Readonly<Record<Doubt, string>> = {
  overtaken: 'only the end of its backlog will show whether they are late or lost',
  'hidden retry': 'RabbitMQ may still hide them, because they are retries and the instances keep reconnecting or requeueing',
  'unrecorded retry':
    'they may wait for a retry that was not recorded in eventing.retries, because it is older than that table or an instance could not write there, or the console cannot read it',
  'unidentified messages': 'they may be among dead letters or messages in flight whose ids the console cannot read',
};

export const explainDoubts = ({ entries }: MissingEvents): readonly string[] => {
  const doubtful = entries.filter(({ state, overdueChecks = 0 }) => state === 'suspect' && overdueChecks >= checksUntilWarning);
  const reasons = [...groupBy(doubtful, ({ doubt = 'overtaken' }) => doubt)].map(
    ([doubt, { length }]) => `it has skipped ${counted(length, 'event')}, and ${doubtTexts[doubt]}`,
  );
  if (entries.length >= maxEntries) reasons.push(`${counted(maxEntries, 'earlier event')} are missing or dead letters`);
  return reasons;
};

const describeLoss = async (store: MissingEventsStore, losses: readonly Finding[]): Promise<SystemProblem> => {
  const entries = losses.flatMap(({ lost }) => lost);
  const publishers = losses.map(({ publisher }) => publisher.service).join(' and ');
  const sentences = [`It never handled ${counted(entries.length, 'event')} from ${publishers}.`];
  const failures = (await Promise.all(losses.map(readReplayFailure))).flat();
  if (failures.length > 0) sentences.push(...failures);
  else if (entries.every(({ state }) => state === 'resent'))
    sentences.push('Sending again was requested. If this problem stays, check the list of replays and that the publisher runs.');
  else if (await hasHandledSince(store, findOldestTime(entries)))
    sentences.push('A queue was probably purged, unbound or replaced, or another program reads it.');
  else sentences.push('It has finished nothing since, so either an instance has stalled, or its queue has lost messages.');
  return { service: store.consumer, code: 'events_lost', severity: 'error', message: sentences.join(' ') };
};

const findOldestTime = (entries: readonly Entry[]): number =>
  entries.reduce((oldest, { time }) => Math.min(oldest, time), Infinity);

/**
 * Says why the last request to resend events has failed or is waiting. One request can create up to `maxEntries` replays, a microsecond apart,
 * so the statement takes those that were created within that many microseconds of the newest.
 */
const readReplayFailure = async ({ store, publisher, lost }: Finding): Promise<readonly string[]> => {
  const reading = publisher.query<{ error: string; hasFailed: boolean }>({
    text: `select error, outcome is not null as "hasFailed" from eventing.replays
           where service = $1 and consumer = $2 and error is not null and created_at > $3
             and created_at > (select max(created_at) - interval '${maxEntries} microseconds' from eventing.replays where service = $1 and consumer = $2)
           order by created_at limit 1`,
    values: [publisher.service, store.consumer, new Date(findOldestTime(lost))],
  });
  // A publisher that is down has a problem of its own, and must not hide the loss.
  const rows = await reading.catch(() => []);
  return rows.map(
    ({ error, hasFailed }) =>
      `The replay of ${publisher.service} ${hasFailed ? 'failed' : 'is waiting'}: ${error.replace(/\.$/, '')}.`,
  );
};

const hasHandledSince = async ({ database, consumer }: MissingEventsStore, time: number): Promise<boolean> => {
  const rows = await database.query({
    text: `select 1 from ${await database.handledMessages()} where service = $1 and handled_at > $2 and ${wasHandled} limit 1`,
    values: [consumer, new Date(time)],
  });
  return rows.length > 0;
};

const describeLogBehind = ({ store, publisher, unlogged }: Finding): SystemProblem => ({
  service: publisher.service,
  code: 'log_behind',
  severity: 'error',
  message:
    `Its database is new or went back in time, because it lacks the event ${unlogged.at(-1)} that ${store.consumer} has handled. ` +
    'Check its DATABASE_URL, or restore a newer backup.',
});

const describeUnchecked = (service: string, reason: string): SystemProblem => ({
  service,
  code: 'events_unchecked',
  severity: 'warning',
  message: `The console cannot check it for lost events: ${reason.replace(/\.$/, '')}.`,
});

/** Whether an instance has held an event for a minute. RabbitMQ leaves such events out of the length of a queue. */
export const holdsOldEvent = async (checker: LossChecker, database: ServiceDatabase, consumer: string): Promise<boolean> => {
  const store = (await checker.storesOf(database)).find((each) => each.consumer === consumer);
  const entries = store ? (await store.load()).account.entries : [];
  return entries.some(({ state, checks }) => state === 'in flight' && checks >= 2);
};

/** `1 event`, `1,200 events`. */
export const counted = (count: number, noun: string): string => `${count.toLocaleString('en')} ${noun}${count === 1 ? '' : 's'}`;
