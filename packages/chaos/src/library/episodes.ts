import { setTimeout as sleep } from 'node:timers/promises';
import { consumerInstances, type Episode, type PastFault, type PlannedFault } from './faults.js';
import type { Instance } from './instances.js';
import type { LibrarySystem } from './system.js';

interface EpisodeOptions {
  readonly began: number;
  /** Called shortly before the first instance gets the version. */
  readonly onDeploy: (version: number) => void;
  readonly onEnd: (fault: PastFault) => void;
  readonly signal: AbortSignal;
}

export const runEpisodes = async (
  system: LibrarySystem,
  episodes: readonly Episode[],
  options: EpisodeOptions,
): Promise<void> => {
  const { began, onDeploy, onEnd, signal } = options;
  const record = async (fault: Omit<PastFault, 'began' | 'ended'>, work: () => Promise<unknown>): Promise<void> => {
    const start = Date.now();
    await work();
    onEnd({ ...fault, began: start, ended: Date.now() });
  };
  let version = 0;
  for (const { at, faults, deploy } of episodes) {
    await sleep(Math.max(0, began + at - Date.now()), undefined, { signal });
    const running = faults.map(async (fault) => {
      const { kind, instances, afterMs, queues } = fault;
      await sleep(afterMs, undefined, { signal });
      await record({ kind, instances, ...(kind === 'full queue' && { detail: queues }) }, () => inject(system, fault, signal));
    });
    if (deploy) {
      const next = (version += 1);
      const fault = { kind: 'deploy', instances: consumerInstances, detail: `version ${next}, ${deploy}` } as const;
      onDeploy(next);
      running.push(record(fault, () => runDeploy(system, next, deploy, signal)));
    }
    await Promise.all(running);
  }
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
  if (style === 'at once') return void (await Promise.all(consumerInstances.map(update)));
  for (const name of consumerInstances) {
    await update(name);
    await sleep(deployPauseMs, undefined, { signal });
  }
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
    const { role, proxies } = instance;
    const alterRole = (change: string) => system.database.query(`alter role "${role}" ${change}`);
    const disconnectAfter = (change: string) => async () => {
      await alterRole(change);
      await system.database.query('select pg_terminate_backend(pid) from pg_stat_activity where usename = $1', [role]);
    };
    switch (kind) {
      case 'killed':
      case 'stopped':
        return instance.restart(kind === 'killed' ? 'SIGKILL' : 'SIGTERM', { pauseMs: lastingMs });
      case 'login refused':
        return during(disconnectAfter('nologin'), () => alterRole('login'));
      case 'read-only':
        return during(disconnectAfter('set default_transaction_read_only = on'), () => alterRole('reset all'));
      case 'database silent':
      case 'broker silent': {
        const proxy = kind === 'broker silent' ? proxies.broker : proxies.database;
        return during(
          () => proxy.freeze(),
          () => proxy.thaw(),
        );
      }
      case 'broker cut':
        proxies.broker.refuse();
        return during(
          () => proxies.broker.cut(),
          () => proxies.broker.accept(),
        );
    }
  };
  await Promise.all(fault.instances.map((name) => hit(system.instance(name))));
};
