import { setMaxListeners } from 'node:events';
import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { temporaryDirectory } from '@ordermill/testbed';
import { checkRequests, checkServices } from './checks.js';
import { checkDeadLetters, readDeadLetters } from './dead-letters.js';
import {
  allFaultKinds,
  type FaultKind,
  faultIn,
  type PastFault,
  type PlannedFault,
  runFaults,
  scheduleFaults,
} from './faults.js';
import { historiesAfter } from './histories.js';
import { untilIdle } from './idle.js';
import { LossReports } from './loss-reports.js';
import { resendWhatWasLost } from './lost-events.js';
import { clientOf, Load, type PlannedOrder, planOrders } from './orders.js';
import { planPoisonMessages, type PoisonMessage, publishPoisonMessages } from './poison-messages.js';
import { createRandom } from './random.js';
import { Recorder } from './recorder.js';
import { clock, isFlawless, type Outcome, type Progress, type Recovery } from './report.js';
import { readArchive, readServices, type ServiceState } from './stored-state.js';
import { type ChaosSystem, startChaosSystem } from './system.js';

export interface PlanOptions {
  readonly orders: number;
  readonly minutes: number;
  readonly seed: number;
  /** Default: all. */
  readonly kinds?: readonly FaultKind[];
  /** Keeps the whole shop in one database. */
  readonly isShared?: boolean;
}

export interface Plan {
  readonly users: readonly string[];
  readonly orders: readonly PlannedOrder[];
  readonly poison: readonly PoisonMessage[];
  readonly faults: readonly PlannedFault[];
  /** Milliseconds without a fault that every target gets after a fault. */
  readonly restMs: number;
}

const users = Array.from({ length: 8 }, (_, index) => `user-${index + 1}`);
const ordersPerPoisonMessage = 100;
// Delivery takes a second, so cancellations meet orders in every state.
const latestCancelMs = 1_500;

/** The same options give the same plan. */
export const planRun = ({ orders, minutes, seed, kinds = allFaultKinds }: PlanOptions): Plan => {
  const random = createRandom(seed);
  const durationMs = minutes * 60_000;
  // A short run has every kind of fault, too.
  const spacingMs = Math.min(5_000, durationMs / (allFaultKinds.length + 2));
  return {
    users,
    orders: planOrders(random.fork('load'), { orders, clients: users.length, durationMs, latestCancelMs }),
    poison: planPoisonMessages(random.fork('poison'), Math.ceil(orders / ordersPerPoisonMessage), durationMs),
    faults: scheduleFaults(random.fork('faults'), { kinds, durationMs, spacingMs }),
    restMs: spacingMs,
  };
};

export interface ChaosOptions extends PlanOptions {
  readonly progress: Progress;
  readonly signal: AbortSignal;
}

const longestMs = 180_000;

/** Runs load and faults, waits until the system is idle, and checks it. Stops all processes. Keeps logs and data after a failure. */
export const runChaos = async (options: ChaosOptions): Promise<Outcome> => {
  const { progress, signal } = options;
  setMaxListeners(0, signal); // every order and every fault listens
  const directory = await temporaryDirectory('ordermill-chaos-');
  let keep = true;
  try {
    const outcome = await runIn(directory, options);
    keep = !isFlawless(outcome);
    return outcome;
  } finally {
    if (keep && !signal.aborted) progress.print(`Logs and data are in ${directory}`);
    else await rm(directory, { recursive: true, force: true });
  }
};

const runIn = async (directory: string, options: ChaosOptions): Promise<Outcome> => {
  const { progress, signal } = options;
  const plan = planRun(options);
  const errors: string[] = [];
  const fail = (error: string): void => {
    errors.push(error);
    progress.print(error);
  };
  progress.print('starting PostgreSQL, RabbitMQ, two replicas of each service, the operations API and the gateway');
  const system = await startChaosSystem({
    directory,
    users: plan.users,
    isShared: options.isShared,
    env: { DISPATCH_DELAY_MS: '300', DELIVERY_DELAY_MS: '700' },
    onUnexpectedEnd: (name, exit) => fail(`${name} ended unexpectedly: ${exit}`),
    signal,
  });
  try {
    return await runOn(system, plan, { progress, signal, errors, fail });
  } finally {
    await system.stop();
    for (const { name, output } of system.processes.processes) await writeFile(join(directory, `${name}.log`), output);
  }
};

interface Run extends Pick<ChaosOptions, 'progress' | 'signal'> {
  readonly errors: readonly string[];
  readonly fail: (error: string) => void;
}

const runOn = async (system: ChaosSystem, plan: Plan, { progress, signal, errors, fail }: Run): Promise<Outcome> => {
  const { servers, processes } = system;
  const finished = new Set<string>();
  const recorder = await Recorder.start(servers.broker.url, ({ type, subject }) => {
    if (type === 'order.delivered' || type === 'order.cancelled') finished.add(subject);
  });
  const load = new Load(plan.users.map((user) => clientOf(processes.gateway.url, user)));
  const began = Date.now();
  let work = '';
  const unfollow = progress.follow(() => {
    const counts = `${load.accepted.length} of ${plan.orders.length} orders accepted, ${finished.size} finished`;
    return `${clock(Date.now() - began)}  ${counts}${work && `, waiting for: ${work}`}`;
  });
  try {
    const reports = new LossReports(system);
    const loaded = new AbortController();
    const [faults] = await Promise.all([
      runLoadAndFaults(system, plan, load, { progress, signal }).finally(() => loaded.abort()),
      reports.followUntil(loaded.signal),
    ]);
    const loadMs = Date.now() - began;
    const settle = (): Promise<void> =>
      untilIdle({
        servers: { ...servers, database: { url: system.databaseUrl } },
        longestMs,
        signal,
        onPoll: (found) => (work = found),
      });
    try {
      await settle();
      const resent = await resendWhatWasLost(system);
      progress.print(`${clock(Date.now() - began)}  resending ${resent.length} lost events`);
      checkReports(reports, resent, plan, { progress, fail });
      if (resent.length > 0) await settle();
    } catch (error) {
      signal.throwIfAborted();
      fail(String(error));
    }
    const result = await check(system, plan, { load, recorder, faults });
    return { ...result, faults, loadMs, errors: [...errors, ...load.refusals] };
  } finally {
    unfollow();
    await recorder.stop();
  }
};

const checkReports = (
  reports: LossReports,
  lost: readonly string[],
  plan: Plan,
  { progress, fail }: Pick<Run, 'progress' | 'fail'>,
): void => {
  const [falseAlarm] = reports.listFalseAlarms();
  if (falseAlarm) fail(`the console reported a loss under load that no fault explains: ${falseAlarm}`);
  const { listedMs, late } = reports.measureDelays(lost);
  if (listedMs.length > 0)
    progress.print(`${listedMs.length} of them were named under load, after at most ${clock(Math.max(...listedMs))}`);
  // Other faults interrupt the checks, and so may delay a report.
  const isOnlyFault = plan.faults.every(({ kind }) => kind === 'stray-consumer');
  if (isOnlyFault && late.length > 0)
    fail(`the console did not name ${late.length} losses within five minutes, such as ${late[0]}`);
};

/** Returns the faults. When one part fails, all end. */
const runLoadAndFaults = async (
  system: ChaosSystem,
  plan: Plan,
  load: Load,
  { progress, signal }: Pick<ChaosOptions, 'progress' | 'signal'>,
): Promise<readonly PastFault[]> => {
  const failed = new AbortController();
  const ending = AbortSignal.any([signal, failed.signal]);
  setMaxListeners(0, ending);
  const began = Date.now();
  const faults = runFaults(plan.faults, {
    faultOf: (planned) => faultIn(system, planned),
    onEnd: ({ kind, target, beganAt, endedAt }) =>
      progress.print(
        `${clock(endedAt - began)}  ${kind} of ${target}, ended after ${((endedAt - beganAt) / 1_000).toFixed(1)} s`,
      ),
    restMs: plan.restMs,
    signal: ending,
  });
  const poison = publishPoisonMessages(plan.poison, system.servers.broker.url, ending);
  const parts = [faults, placeOrders(plan, load, faults, ending), poison];
  for (const part of parts) part.catch((error: unknown) => failed.abort(error));
  await Promise.allSettled(parts);
  ending.throwIfAborted();
  return faults;
};

const extraOrderMs = 500;

/** Places the planned orders, then one after another until one was placed after the last fault. */
const placeOrders = async ({ orders }: Plan, load: Load, faults: Promise<unknown>, signal: AbortSignal): Promise<void> => {
  await load.run(orders, signal);
  const ended = faults.then(() => true);
  for (let number = orders.length + 1, isOver = false; !isOver; number += 1) {
    isOver = await Promise.race([ended, sleep(extraOrderMs, false, { signal })]);
    const price = { currency: 'EUR', amount: '207.00' };
    await load.complete({ number, at: 0, client: 0, description: 'test', price }, signal);
  }
};

interface Evidence {
  readonly load: Load;
  readonly recorder: Recorder;
  readonly faults: readonly PastFault[];
}

/** Compares everything that the system has stored with what its clients and the recorder know. */
const check = async ({ servers, databaseUrl }: ChaosSystem, plan: Plan, { load, recorder, faults }: Evidence) => {
  const services = await readServices(databaseUrl);
  const archived = await readArchive(databaseUrl);
  const letters = await readDeadLetters(servers.broker.url);
  const deadLetters = checkDeadLetters(letters, plan.poison);
  const accepted = load.accepted.map(({ id }) => id);
  const expected = historiesAfter(load.accepted);
  const { events: published, repeats } = recorder;
  const lifetimes = lifetimesOf(services, load);
  return {
    findings: [
      ...checkServices(services, { accepted, expected, published, archived }),
      ...checkRequests(services),
      ...deadLetters,
    ],
    accepted: accepted.length,
    unknown: { requests: load.unknown, orders: countOf(services, 'order.created') - accepted.length },
    delivered: countOf(services, 'order.delivered'),
    cancelled: countOf(services, 'order.cancelled'),
    events: {
      logged: services.flatMap(({ events }) => events).filter(({ internal }) => !internal).length,
      recorded: published.length - repeats,
      repeats,
    },
    poison: plan.poison.length,
    deadLetters: letters.length - deadLetters.filter(({ kind }) => kind === 'dead letter').length,
    recoveries: recoveriesFrom(faults, lifetimes),
    slowestOrder: Math.max(0, ...lifetimes.map(({ askedAt, deliveredAt }) => deliveredAt - askedAt)),
  };
};

const countOf = (services: readonly ServiceState[], wanted: string): number =>
  services.flatMap(({ events }) => events).filter(({ type }) => type === wanted).length;

/** Milliseconds since 1970. */
interface Lifetime {
  readonly askedAt: number;
  readonly deliveredAt: number;
}

const lifetimesOf = (services: readonly ServiceState[], load: Load): readonly Lifetime[] => {
  const deliveries = services.flatMap(({ events }) => events).filter(({ type }) => type === 'order.delivered');
  const deliveredAt = new Map(deliveries.map(({ subject, time }) => [subject, time.getTime()]));
  return load.accepted.flatMap(({ id, askedAt }) => {
    const time = deliveredAt.get(id);
    return time === undefined ? [] : [{ askedAt, deliveredAt: time }];
  });
};

export const recoveriesFrom = (faults: readonly PastFault[], lifetimes: readonly Lifetime[]): readonly Recovery[] =>
  faults.flatMap((fault) => {
    const deliveries = lifetimes.filter(({ askedAt }) => askedAt >= fault.endedAt).map(({ deliveredAt }) => deliveredAt);
    return deliveries.length === 0 ? [] : [{ fault, ms: Math.min(...deliveries) - fault.endedAt }];
  });
