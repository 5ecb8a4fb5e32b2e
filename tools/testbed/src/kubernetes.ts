import { existsSync } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import { delimiter, dirname, join } from 'node:path';
import { replacementPrefix } from './base-images.js';
import { outputOf, succeeds } from './commands.js';
import { fromCondaForge } from './programs/conda-forge.js';
import { requireProgram } from './programs/provide.js';
import { repository } from './releases/records.js';

const script = join(repository, 'tools/testbed/src/cluster.sh');
// The folder is fixed, so that a run finds a cluster that a killed run has left.
const folder = join(repository, '.artifacts');

/** Has the cluster's data, and `node.crt` and `node.key` for HTTPS servers on the node's address. It is deleted with the cluster. */
export const clusterDirectory = join(folder, 'cluster');

/** Pods reach servers of the test at this address. It exists only in the cluster's own network. */
export const nodeAddress = '10.244.0.1';

// From 1.35 on, the kubelet refuses cgroup v1.
const condaPackages = ['kubernetes=1.34', 'etcd', 'coredns'];

/** The programs that cluster.sh needs from the system, and their Debian packages. */
const systemTools = {
  containerd: 'containerd',
  runc: 'runc',
  iptables: 'iptables',
  ip: 'iproute2',
  openssl: 'openssl',
  gcc: 'gcc',
  nsenter: 'util-linux',
  '/usr/lib/cni/bridge': 'containernetworking-plugins',
};

export interface Kubernetes {
  /** Copies images from the Docker engine into the cluster. Replacements get the names of the official images. */
  readonly loadImages: (images: readonly string[]) => Promise<void>;
  /** Runs the program in its further arguments inside the cluster's network, where kubectl and helm reach only this cluster. */
  readonly enter: { readonly command: string; readonly args: readonly string[]; readonly env: NodeJS.ProcessEnv };
}

/** Rejects with what to do if this machine cannot run the cluster. Installs Kubernetes and Helm from conda-forge. */
export const checkKubernetesTools = async (): Promise<void> => {
  if (process.platform !== 'linux' || process.getuid?.() !== 0)
    throw new Error('The test cluster needs root on Linux, because it creates namespaces and starts containers.');
  const missing: string[] = [];
  for (const [tool, debianPackage] of Object.entries(systemTools))
    if (!(await succeeds(outputOf('sh', ['-c', 'command -v "$0"', tool])))) missing.push(debianPackage);
  if (missing.length > 0) throw new Error(`The test cluster needs more tools. Run: apt-get install ${missing.join(' ')}`);
  toolEnvironment();
};

/** Starts an empty one-node cluster that has no route out. One run at a time can use a checkout. */
export const startKubernetes = async (): Promise<Kubernetes> => {
  const env = toolEnvironment();
  await mkdir(folder, { recursive: true });
  await stopKubernetes();
  await outputOf(script, ['up', folder], { env });
  const args = ['run', folder];
  const images = (...rest: readonly string[]): Promise<string> => outputOf(script, [...args, 'ctr', 'images', ...rest], { env });
  return {
    enter: { command: script, args, env },
    loadImages: async (names) => {
      const pipe = 'docker save "${@:2}" | "$0" run "$1" ctr images import -';
      await outputOf('bash', ['-o', 'pipefail', '-c', pipe, script, folder, ...names], { env });
      for (const name of (await images('list', '--quiet')).split('\n'))
        if (name.includes(replacementPrefix)) await images('tag', name, name.replace(replacementPrefix, 'library/'));
    },
  };
};

/** Ends all processes of the cluster and deletes its data, also if an earlier run started it. */
export const stopKubernetes = async (): Promise<void> => {
  if (existsSync(clusterDirectory)) await outputOf(script, ['down', folder]);
};

const toolEnvironment = (): NodeJS.ProcessEnv => {
  const directories = [dirname(requireProgram('helm'))];
  for (const name of condaPackages) directories.unshift(fromCondaForge(name));
  return { ...process.env, PATH: [...directories, process.env['PATH']].join(delimiter) };
};
