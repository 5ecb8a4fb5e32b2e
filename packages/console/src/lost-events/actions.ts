// What an operator can do about a loss. Each action commits together with its entries in the audit log, and changes the record afterwards.
import type { AcceptLossBody, AcceptLossResponse, ResendLostBody, ResendLostResponse } from '@ordermill/contracts/library';
import { type EventKey, matchesTopic, messageOf, readEventKeys, storeReplaysOf } from '@ordermill/eventing/internal';
import { DomainError } from '@ordermill/kernel';
import { lacksRight } from '../database/errors.js';
import { counted, type Finding, readFindings } from './findings.js';
import type { LossChecker } from './loss-checker.js';
import { type Entry, keyOf } from './missing-events.js';
import { isRemembered, readSubscription } from './subscription.js';
import { withState } from './verdict.js';
import { keepUnhandled, searchTables } from './whereabouts.js';

export const resendLostEvents = async (
  checker: LossChecker,
  body: ResendLostBody,
  actor: string,
): Promise<ResendLostResponse> => {
  let resent = 0;
  const unavailable = await forEachFinding(checker, body, async (finding) => {
    resent += await resend(finding, checker.options.namespace, body.eventId, actor);
  });
  return { resent, unavailable };
};

export const acceptLoss = async (checker: LossChecker, body: AcceptLossBody, actor: string): Promise<AcceptLossResponse> => {
  const { problem, eventId } = body;
  const acceptsEvents = problem !== 'log_behind';
  const acceptsLogs = problem !== 'events_lost' && eventId === undefined;
  let accepted = 0;
  const logs = new Set<string>();
  const unavailable = await forEachFinding(checker, body, async (finding) => {
    if (acceptsEvents) accepted += await acceptEvents(finding, eventId, actor);
    if (acceptsLogs && finding.unlogged.length > 0) {
      await acceptLog(finding, actor);
      logs.add(finding.publisher.service);
    }
  });
  return { accepted, acceptedLogs: [...logs], unavailable };
};

/** Continues past a database that is down, and resolves with the services that it had to leave out. */
const forEachFinding = async (checker: LossChecker, filter: ResendLostBody, act: (finding: Finding) => Promise<void>) => {
  const { findings, unavailable } = await readFindings(checker, filter);
  const skipped = new Set(unavailable);
  for (const finding of findings) {
    try {
      await act(finding);
    } catch (error) {
      if (lacksRight(error))
        throw new DomainError('forbidden', 'read_only', `The console's database role may not do this: ${messageOf(error)}.`);
      if (!(error instanceof DomainError && error.kind === 'unavailable')) throw error;
      skipped.add(finding.publisher.service);
    }
  }
  return [...skipped];
};

const resend = async (finding: Finding, namespace: string, eventId: string | undefined, actor: string): Promise<number> => {
  const { store, publisher } = finding;
  const notResent = finding.lost.filter(({ state }) => state === 'lost');
  const unhandled = await readUnhandled({ ...finding, lost: notResent }, eventId);
  if (unhandled.length === 0) return 0;
  const subscription = await readSubscription(store.database, store.consumer, namespace);
  if (!subscription) return 0;
  // Since the last check, an event may have been erased, its handler removed, or its record forgotten by the inbox.
  const tracesOf = await searchTables(subscription, { database: publisher, clockOffsetMs: 0 }, unhandled);
  const hasHandler = ({ type }: EventKey): boolean => subscription.bindings.some(({ pattern }) => matchesTopic(pattern, type));
  const events = unhandled.filter(
    (event) => !tracesOf(event).has('dropped') && hasHandler(event) && isRemembered(event, subscription),
  );
  if (events.length === 0) return 0;

  const target = `${counted(events.length, 'event')} to ${store.consumer}`;
  await publisher.transaction(async (tx) => {
    await storeReplaysOf(tx, events, { service: publisher.service, to: store.consumer, inboxMs: subscription.inboxMs, actor });
    await publisher.record([{ actor, action: 'resend', target }], tx);
  });
  const resent = new Set(entriesOf(finding, events).map(keyOf));
  const mark = (entry: Entry): Entry => (resent.has(keyOf(entry)) ? withState(entry, 'resent', Date.now()) : entry);
  await store.update((missing) => ({ ...missing, entries: missing.entries.map(mark) }));
  return events.length;
};

/** The audit log gets an entry for each event, because later checks and erasures look there for events that were dropped. */
const acceptEvents = async (finding: Finding, eventId: string | undefined, actor: string): Promise<number> => {
  const { store, lost } = finding;
  if (lost.length === 0) return 0;
  const events = await readUnhandled(finding, eventId);
  const entry = { actor, action: 'accept-loss', target: store.consumer } as const;
  await store.database.record(events.map(({ id, type }) => ({ ...entry, eventId: id, eventType: type })));
  const accepted = new Set((eventId === undefined ? lost : entriesOf(finding, events)).map(keyOf));
  await store.update((missing) => ({ ...missing, entries: missing.entries.filter((each) => !accepted.has(keyOf(each))) }));
  return events.length;
};

const acceptLog = async ({ store, publisher: { service } }: Finding, actor: string): Promise<void> => {
  const at = new Date();
  const target = `the log of ${service} is behind ${store.consumer}`;
  await store.database.record([{ at, actor, action: 'accept-loss', target }]);
  const accepted = { positions: {}, startedAt: 0, acceptedAt: at.getTime() };
  await store.update((missing) => ({ ...missing, witnesses: { ...missing.witnesses, [service]: accepted } }));
};

const readUnhandled = async ({ store, publisher, lost }: Finding, eventId: string | undefined): Promise<readonly EventKey[]> => {
  if (lost.length === 0) return [];
  const positions = lost.map(({ position }) => position);
  const events = await readEventKeys(publisher, publisher.service, positions);
  const chosen = events.filter(({ id }) => eventId === undefined || id === eventId);
  return keepUnhandled(store, chosen);
};

const entriesOf = ({ lost }: Finding, events: readonly EventKey[]): readonly Entry[] => {
  const positions = new Set(events.map(({ position }) => position));
  return lost.filter(({ position }) => positions.has(position));
};
