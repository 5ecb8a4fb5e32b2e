// Docker is the only tool that the tests install on the system, because its engine needs the system's network and kernel tools.
import { existsSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { outputOf, works } from '../commands.js';
import { hasApt } from './debian.js';

const hasCompose = (): boolean => works('docker', 'compose', 'version') || works('docker-compose', '--version');

/** Installs what the tests of containers need, if that is possible and allowed. Rejects if Docker Compose is missing afterwards. */
export const installDocker = async (): Promise<void> => {
  const obstacle = findObstacle();
  if (obstacle === undefined) {
    const missing: string[] = [];
    if (!works('dockerd', '--version') && !works('docker', 'info')) missing.push('docker.io');
    if (!hasCompose()) missing.push('docker-compose');
    // It builds the base images where no registry answers.
    if (!works('mmdebstrap', '--version')) missing.push('mmdebstrap', 'debian-archive-keyring');
    if (missing.length > 0) await installWithApt(missing);
    // From Debian 13 on, docker.io has only the engine.
    if (!works('docker', '--version')) await installWithApt(['docker-cli']);
  }
  if (!hasCompose()) throw new Error(`Docker Compose is not installed, and ${obstacle ?? 'apt did not install it'}`);
};

const findObstacle = (): string | undefined => {
  if (isOn('NO_SYSTEM_INSTALLS')) return 'NO_SYSTEM_INSTALLS forbids installing it';
  if (process.env['CI'] !== 'true' && !isOn('TEST_INSTALL_DOCKER'))
    return 'the tests install it only if you ask, as root on Debian or Ubuntu: TEST_INSTALL_DOCKER=true npm run test:long';
  if (process.getuid?.() !== 0 || !hasApt()) return 'the tests can install it only as root on Debian or Ubuntu';
  return undefined;
};

const isOn = (variable: string): boolean => !['', '0', 'false'].includes(process.env[variable] ?? '');

const installWithApt = async (names: readonly string[]): Promise<void> => {
  process.stderr.write(`ordermill: installing ${names.join(', ')} with apt; NO_SYSTEM_INSTALLS=true forbids this\n`);
  // If the update fails, the existing package lists may be enough.
  await apt('update').catch((error: unknown) => process.stderr.write(`ordermill: ${String(error)}\n`));
  await withoutNewServices('/', () => apt('install', '--yes', '--no-install-recommends', ...names));
};

const apt = (...args: readonly string[]): Promise<string> =>
  outputOf('apt-get', ['-qq', '-o', 'DPkg::Lock::Timeout=120', '-o', 'Dpkg::Use-Pty=0', ...args], {
    env: { ...process.env, DEBIAN_FRONTEND: 'noninteractive' },
  });

/** Debian starts the services that it installs, and enables them for the next boot. This prevents the first and undoes the second. */
export const withoutNewServices = async (root: string, install: () => Promise<unknown>): Promise<void> => {
  const policy = join(root, 'usr/sbin/policy-rc.d');
  const hadPolicy = existsSync(policy);
  const linksBefore = new Set(listBootLinks(root));
  const restore = (): void => {
    if (!hadPolicy) rmSync(policy, { force: true });
    for (const link of listBootLinks(root)) if (!linksBefore.has(link)) rmSync(link);
  };
  if (!hadPolicy) writeFileSync(policy, '#!/bin/sh\nexit 101\n', { mode: 0o755 });
  process.once('exit', restore); // after Ctrl-C, `install` never ends
  try {
    await install();
  } finally {
    process.off('exit', restore);
    restore();
  }
};

/** The links that make systemd or System V init start a service. */
const listBootLinks = (root: string): string[] => {
  const systemd = list(join(root, 'etc/systemd/system'), /\.(wants|requires)$/).flatMap((folder) => list(folder, /./));
  const systemV = list(join(root, 'etc'), /^rc.\.d$/).flatMap((folder) => list(folder, /^S/));
  return [...systemd, ...systemV];
};

const list = (folder: string, pattern: RegExp): string[] => {
  const names = existsSync(folder) ? readdirSync(folder) : [];
  return names.filter((name) => pattern.test(name)).map((name) => join(folder, name));
};
