import { setTimeout as sleep } from 'node:timers/promises';
import { consumerInstances, type Episode, type PastFault, type PlannedFault } from './faults.js';
import type { PlannedEvent } from './instance/settings.js';
import type { Instance } from './instances.js';
import type { Scenario } from './scenario.js';
import type { LibrarySystem } from './system.js';
import type { Move } from './transports.js';
import { runTrial } from './trials.js';

interface EpisodeOptions {
  readonly began: number;
  /** Called shortly before the first instance gets the version. */
  readonly onDeploy: (version: number) => void;
  readonly addLoad: (events: readonly PlannedEvent[]) => void;
  readonly onEnd: (fault: PastFault) => void;
  readonly signal: AbortSignal;
}

export const runFaults = async (
  system: LibrarySystem,
  { episodes, moves }: Pick<Scenario, 'episodes' | 'moves'>,
  options: EpisodeOptions,
): Promise<void> => {
  await Promise.all([runEpisodes(system, episodes, options), runMoves(system, moves, options)]);
};

const runEpisodes = async (system: LibrarySystem, episodes: readonly Episode[], options: EpisodeOptions): Promise<void> => {
  const { onDeploy, addLoad, signal } = options;
  let version = 0;
  for (const { at, faults, deploy, trial } of episodes) {
    await until(at, options);
    if (trial)
      await runTrial(system, trial, {
        name: `${at}`,
        version,
        addLoad,
        signal,
        record: (fault, work) => record(fault, options, work),
      });
    const running = faults.map(async (fault) => {
      const { kind, instances, afterMs, queues } = fault;
      await sleep(afterMs, undefined, { signal });
      await record({ kind, instances, ...(kind === 'full queue' && { detail: queues }) }, options, () =>
        inject(system, fault, signal),
      );
    });
    if (deploy) {
      const next = (version += 1);
      const fault = { kind: 'deploy', instances: consumerInstances, detail: `version ${next}, ${deploy}` } as const;
      onDeploy(next);
      running.push(record(fault, options, () => runDeploy(system, next, deploy, signal)));
    }
    await Promise.all(running);
  }
};

const runMoves = async (system: LibrarySystem, moves: readonly Move[], options: EpisodeOptions): Promise<void> => {
  for (const move of moves) {
    const { at, service, instances, isRolling } = move;
    await until(at, options);
    const fault = { kind: isRolling ? 'rolling change' : 'change', instances, detail: `${service} to RabbitMQ` } as const;
    await record(fault, options, () => runMove(system, move, options.signal));
  }
};

const until = (at: number, { began, signal }: EpisodeOptions): Promise<void> =>
  sleep(Math.max(0, began + at - Date.now()), undefined, { signal });

const record = async (
  fault: Omit<PastFault, 'began' | 'ended'>,
  { onEnd }: EpisodeOptions,
  work: () => Promise<unknown>,
): Promise<void> => {
  const began = Date.now();
  await work();
  onEnd({ ...fault, began, ended: Date.now() });
};

const deployPauseMs = 2_000;

const runDeploy = async (
  system: LibrarySystem,
  version: number,
  style: Episode['deploy'],
  signal: AbortSignal,
): Promise<void> => {
  const update = (name: string): Promise<void> => system.instance(name).restart('SIGTERM', { version });
  await sleep(deployPauseMs, undefined, { signal });
  await (style === 'at once' ? Promise.all(consumerInstances.map(update)) : oneByOne(consumerInstances, update, signal));
};

const runMove = async (system: LibrarySystem, { instances, isRolling }: Move, signal: AbortSignal): Promise<void> => {
  const move = (name: string, pause?: () => Promise<unknown>): Promise<void> =>
    system.instance(name).restart('SIGTERM', { transport: 'rabbitmq', ...(pause && { pause }) });
  if (isRolling) return oneByOne(instances, move, signal);
  const untilAllHaveEnded = barrierFor(instances.length);
  await Promise.all(instances.map((name) => move(name, untilAllHaveEnded)));
};

const oneByOne = async (
  names: readonly string[],
  update: (name: string) => Promise<void>,
  signal: AbortSignal,
): Promise<void> => {
  for (const name of names) {
    await update(name);
    await sleep(deployPauseMs, undefined, { signal });
  }
};

/** All calls resolve with the last one. */
const barrierFor = (calls: number): (() => Promise<void>) => {
  const waiting: (() => void)[] = [];
  return () =>
    new Promise((resolve) => {
      if (waiting.push(resolve) === calls) for (const release of waiting) release();
    });
};

const inject = async (system: LibrarySystem, fault: PlannedFault, signal: AbortSignal): Promise<void> => {
  const { kind, lastingMs } = fault;
  const during = async (begin: () => unknown, end: () => unknown): Promise<void> => {
    await begin();
    await sleep(lastingMs, undefined, { signal });
    await end();
  };
  if (kind === 'full queue') return during(() => system.broker.fill(fault.queues), system.broker.free);
  const hit = (instance: Instance): Promise<void> => {
    const { role, proxies, brokerProxy } = instance;
    const alterRole = (change: string) => system.database.query(`alter role "${role}" ${change}`);
    const disconnectAfter = (change: string) => async () => {
      await alterRole(change);
      await system.database.query('select pg_terminate_backend(pid) from pg_stat_activity where usename = $1', [role]);
    };
    switch (kind) {
      case 'killed':
      case 'stopped':
        return instance.restart(kind === 'killed' ? 'SIGKILL' : 'SIGTERM', { pause: () => sleep(lastingMs) });
      case 'frozen':
        return instance.freeze(() => sleep(lastingMs, undefined, { signal }));
      case 'login refused':
        return during(disconnectAfter('nologin'), () => alterRole('login'));
      case 'read-only':
        return during(disconnectAfter('set default_transaction_read_only = on'), () => alterRole('reset all'));
      case 'database silent':
      case 'broker silent': {
        const proxy = kind === 'broker silent' ? brokerProxy : proxies.database;
        return during(
          () => proxy.freeze(),
          () => proxy.thaw(),
        );
      }
      case 'broker cut':
        brokerProxy.refuse();
        return during(
          () => brokerProxy.cut(),
          () => brokerProxy.accept(),
        );
    }
  };
  await Promise.all(fault.instances.map((name) => hit(system.instance(name))));
};
