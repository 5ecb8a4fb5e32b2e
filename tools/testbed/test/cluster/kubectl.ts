import { appendFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { IPod } from 'kubernetes-models/v1';
import { outputOf } from '../../src/commands.js';
import { repository, ShellCommand, until } from '../../src/index.js';
import { clusterDirectory } from '../../src/kubernetes.js';

// These specs create and delete namespaces, so they must never reach a cluster of the user's.
if (process.env['KUBECONFIG'] !== join(clusterDirectory, 'kubeconfig'))
  throw new Error('These specs run only inside the test cluster. Use: npm run test:cluster');

const WAIT_MS = 480_000;
const release = 'app.kubernetes.io/instance=ordermill';
const logDirectory = join(repository, '.artifacts/cluster-logs');

export const kubectl = (...args: readonly string[]): Promise<string> => outputOf('kubectl', args);

export const helm = (...args: readonly string[]): Promise<string> => outputOf('helm', args, { cwd: repository });

export const create = (items: readonly object[]): Promise<string> =>
  outputOf('kubectl', ['create', '--filename', '-'], { input: JSON.stringify({ apiVersion: 'v1', kind: 'List', items }) });

export const addressOf = (service: string): Promise<string> =>
  kubectl('get', 'service', service, '--output', 'jsonpath={.spec.clusterIP}');

/** The pods of the release, or of one of its components. */
export const pods = async (component?: string): Promise<readonly IPod[]> => {
  const selector = component ? `${release},app.kubernetes.io/component=${component}` : release;
  return (JSON.parse(await kubectl('get', 'pods', '--selector', selector, '--output', 'json')) as { items: IPod[] }).items;
};

export const nameOf = ({ metadata }: IPod): string => metadata?.name ?? '';

/** The names of the pods in which a container has crashed or failed its liveness probe. */
export const restartedPods = async (): Promise<readonly string[]> =>
  (await pods()).filter(({ status }) => status?.containerStatuses?.some(({ restartCount }) => restartCount > 0)).map(nameOf);

/** The options for `until`. Pods take minutes to start, and most checks start kubectl. */
export const patiently = (goal: string) => ({ goal, timeoutMs: WAIT_MS, pauseMs: 1_000 });

/** Waits until all new pods are ready and all old pods have gone. `rollout status` alone returns while old pods are still stopping. */
export const untilSettled = async (): Promise<void> => {
  await kubectl('rollout', 'status', 'deployment,statefulset', '--selector', release, '--timeout', `${WAIT_MS}ms`);
  await until(
    async () =>
      (await pods()).every(
        ({ metadata, status }) => !metadata?.deletionTimestamp && status?.containerStatuses?.every((c) => c.ready),
      ),
    patiently('all pods are ready, and none is stopping'),
  );
};

const logsCommand = (file: string): string =>
  `kubectl logs --selector ${release} --all-containers --prefix --timestamps --ignore-errors --max-log-requests 50 >>'${join(logDirectory, file)}'`;

/** Writes the logs of the present pods to a file until the returned function is called, because Kubernetes deletes the log with its pod. */
export const followLogs = (): (() => Promise<void>) => {
  const command = new ShellCommand(`${logsCommand('under-load.log')} --follow --tail 0`, { cwd: repository });
  return () => command.end('SIGTERM');
};

/** Runs the suite in a namespace that enforces the Pod Security level `restricted`. Saves its logs and events, and then deletes it. */
export const useNamespace = (name: string): void => {
  before(`create the namespace ${name}`, async () => {
    await kubectl('create', 'namespace', name);
    await kubectl('label', 'namespace', name, 'pod-security.kubernetes.io/enforce=restricted');
    await kubectl('config', 'set-context', '--current', '--namespace', name);
  });

  after(`delete the namespace ${name}`, async () => {
    try {
      await appendFile(join(logDirectory, `${name}-events.log`), await kubectl('get', 'pods,events'));
      await outputOf('sh', ['-c', `${logsCommand(`${name}.log`)} --tail 2000`]);
    } finally {
      await kubectl('delete', 'namespace', name, '--timeout', `${WAIT_MS}ms`);
    }
  });
};
