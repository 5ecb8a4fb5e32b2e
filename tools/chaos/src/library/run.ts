import { setMaxListeners } from 'node:events';
import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { temporaryDirectory } from '@ordermill/testbed';
import { createRandom } from '../random.js';
import type { Progress } from '../report.js';
import { installPrisma, programFor } from './builds.js';
import { checkHistory } from './checks.js';
import type { Violation } from './violations.js';
import { deliveriesOf, isOpen } from './deliveries.js';
import { runFaults } from './episodes.js';
import { oldInstance, type PastFault } from './faults.js';
import { type History, readHistory } from './history.js';
import { addLoad } from './instance/load.js';
import { type PastPause, runPauses } from './pauses.js';
import { checkRenewals } from './renewals.js';
import { describeFault, describePause, type LibraryOutcome } from './report.js';
import { checkSagas } from './sagas.js';
import { planScenario } from './scenario.js';
import { checkStoredEvents } from './stalls.js';
import { startLibrarySystem } from './system.js';
import type { BrokerPlan } from './transports.js';
import { longestDelayMs } from './versions.js';

export interface LibraryOptions {
  readonly seed: number;
  readonly minutes: number;
  readonly broker: BrokerPlan;
  /** Runs on the library of this release. Default: that of this checkout. */
  readonly release?: string | undefined;
  readonly progress: Progress;
  readonly signal: AbortSignal;
}

/** Runs a scenario, waits until the services have come to rest, and checks what happened. Keeps logs and data after a failure. */
export const runLibraryChaos = async (options: LibraryOptions): Promise<LibraryOutcome> => {
  const { progress, signal } = options;
  setMaxListeners(0, signal);
  const directory = await temporaryDirectory('ordermill-chaos-');
  let keep = true;
  try {
    const outcome = await runIn(directory, options);
    keep = outcome.violations.length > 0;
    await writeFile(join(directory, 'outcome.json'), JSON.stringify(outcome));
    return outcome;
  } finally {
    if (keep && !signal.aborted) progress.print(`Logs and data are in ${directory}`);
    else await rm(directory, { recursive: true, force: true });
  }
};

/** The load outlasts the faults, to meet what they have left behind. */
const afterFaultsMs = 3_000;

const runIn = async (
  directory: string,
  { seed, minutes, broker, release, progress, signal }: LibraryOptions,
): Promise<LibraryOutcome> => {
  const scenario = planScenario(seed, minutes, { broker });
  const { durationMs, versions, eventsIn, backlogBefore } = scenario;
  const crashes: Violation[] = [];
  const faults: PastFault[] = [];
  const pauses: PastPause[] = [];
  const prisma = await installPrisma(() => progress.print('installing Prisma'));
  const servers = broker === 'postgres' ? 'PostgreSQL' : 'PostgreSQL, RabbitMQ';
  progress.print(`starting ${servers}, a publisher and three instances of a service with consumers`);
  const system = await startLibrarySystem({
    directory,
    prisma,
    broker,
    program: await programFor(release),
    random: createRandom(seed).fork('instances'),
    consumersOf: (version) => versions[version]?.consumers ?? [],
    onError: (about, problem) => crashes.push({ kind: 'crash', about, problem, at: Date.now() }),
  });
  const interrupt = (): void => void Promise.allSettled(system.instances.map((instance) => instance.close()));
  signal.addEventListener('abort', interrupt);
  try {
    signal.throwIfAborted();
    await Promise.all(system.instances.filter(({ role }) => role !== oldInstance).map((instance) => instance.restart('SIGKILL')));
    const began = Date.now();
    let [second, newest] = [0, 0];
    const load = setInterval(() => addLoad(directory, eventsIn((second += 1), newest)), 1_000);
    const onDeploy = (version: number): void => addLoad(directory, backlogBefore((newest = version)));
    const onEnd = (fault: PastFault): void => {
      faults.push(fault);
      progress.print(describeFault(fault, began));
    };
    const onPause = (pause: PastPause): void => {
      pauses.push(pause);
      progress.print(describePause(pause, began));
    };
    try {
      await Promise.all([
        runFaults(system, scenario, { began, onDeploy, addLoad: (events) => addLoad(directory, events), onEnd, signal }),
        runPauses(system.database, scenario.pauses, { began, onPause, signal }),
      ]);
      await sleep(Math.max(afterFaultsMs, began + durationMs - Date.now()), undefined, { signal });
    } finally {
      clearInterval(load);
    }
    progress.print('waiting for the remaining work');
    const known = { versions, faults, pauses, load: { from: began, to: Date.now() } };
    const history = await untilAtRest(() => readHistory(system, directory, known), signal);
    return { began, history, violations: [...crashes, ...checkHistory(history)] };
  } finally {
    signal.removeEventListener('abort', interrupt);
    await system.stop();
  }
};

const pollMs = 2_000;
/** Polls without a new effect or dead letter: until a repeat would have come, and until open work is lost. */
const polls = { finished: Math.ceil((1.2 * longestDelayMs) / pollMs), stuck: 45 };

const untilAtRest = async (read: () => Promise<History>, signal: AbortSignal): Promise<History> => {
  for (let quiet = 0, results = 0; ; quiet += 1) {
    const history = await read();
    // The schedule goes on after the load.
    const sent = new Set(history.sent.map(({ key }) => key));
    const found =
      [...history.effects, ...history.deadLetters].filter(({ key }) => sent.has(key)).length +
      history.sagaEffects.length +
      history.renewalEffects.length;
    if (found > results) [quiet, results] = [0, found];
    const isFinished =
      !deliveriesOf(history).some(isOpen) &&
      checkStoredEvents(history).length === 0 &&
      ![...checkSagas(history), ...checkRenewals(history)].some(({ kind }) => kind === 'lost');
    if (quiet >= (isFinished ? polls.finished : polls.stuck)) return history;
    await sleep(pollMs, undefined, { signal });
  }
};
