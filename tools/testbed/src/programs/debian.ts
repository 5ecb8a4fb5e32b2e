import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { provideCopy } from './artifacts.js';
import { quoteRabbitmqPaths } from './rabbitmq-scripts.js';

export interface DebianPackage {
  readonly name: string;
  /** Matches the paths of the programs to offer, such as `usr/bin/promtool`. */
  readonly programs: RegExp;
}

export const hasApt = (): boolean => existsSync('/etc/debian_version') && existsSync('/usr/bin/apt-get');

/**
 * Unpacks a package, and the dependencies that this machine lacks, below `.artifacts`. Returns the directory of its programs. No install
 * script runs, so this needs no root and creates no user or service.
 */
export const fromDebian = ({ name, programs }: DebianPackage): string => {
  const copy = provideCopy(`debian-${name}`, (folder) => {
    const root = join(folder, 'root');
    const downloads = join(folder, 'apt');
    const archives = download(name, downloads);
    report(`unpacking ${archives.length} packages (step 3 of 3)`);
    for (const archive of archives) execFileSync('dpkg-deb', ['--extract', archive, root], { stdio: 'pipe' });
    rmSync(downloads, { recursive: true });
    relocateErlang(root);
    quoteRabbitmqPaths(join(root, 'usr/lib/rabbitmq/bin'));
    writeLaunchers(root, programs, join(folder, 'bin'));
  });
  return join(copy, 'bin');
};

const report = (step: string): void => void process.stderr.write(`ordermill: ${step}\n`);

/** Runs apt with package lists and a cache of its own, and without the hooks that update the machine. Returns the archives. */
const download = (name: string, folder: string): string[] => {
  const lists = join(folder, 'lists');
  const archives = join(folder, 'archives');
  for (const directory of [lists, archives]) mkdirSync(join(directory, 'partial'), { recursive: true });
  const config = join(folder, 'apt.conf');
  const settings = [
    `Dir::State::Lists "${lists}";`,
    `Dir::Cache "${folder}";`,
    `Dir::Cache::Archives "${archives}";`,
    'Debug::NoLocking "true";',
    'Acquire::Languages "none";',
    'Acquire::Retries "3";',
    '#clear APT::Update;',
  ];
  writeFileSync(config, `${settings.join('\n')}\n`);
  const apt = (...args: readonly string[]) =>
    execFileSync('apt-get', ['-qq', '--config-file', config, ...args], { stdio: 'pipe' });
  report('fetching the lists of packages (step 1 of 3)');
  try {
    apt('update');
  } catch (error) {
    // One broken source fails the whole update, although the others may have the package.
    process.stderr.write(`ordermill: ${String(error)}\n`);
  }
  report(`fetching ${name} and what it needs (step 2 of 3)`);
  apt('install', '--download-only', '--reinstall', '--no-install-recommends', name);
  return readdirSync(archives)
    .filter((file) => file.endsWith('.deb'))
    .map((file) => join(archives, file));
};

/** Debian's `erl` is a script that names the folder in which Erlang is usually installed. */
const relocateErlang = (root: string): void => {
  const home = join(root, 'usr/lib/erlang');
  const script = join(home, 'bin/erl');
  if (!existsSync(script)) return;
  const relocated = readFileSync(script, 'utf8').replaceAll(/\bROOTDIR="?\/usr\/lib\/erlang"?/g, () => `ROOTDIR=${quote(home)}`);
  writeFileSync(script, relocated);
};

/** Writes a script for each program, which starts it with the unpacked libraries. */
const writeLaunchers = (root: string, programs: RegExp, bin: string): void => {
  const paths = execFileSync('find', [root, '-printf', '%P\n'], { encoding: 'utf8', maxBuffer: 2 ** 26 }).split('\n');
  const libraries = paths.filter((path) => /^(usr\/)?lib\/[^/]+-linux-gnu(\/pulseaudio)?$/.test(path));
  const lines = ['#!/bin/sh', `export PATH=${quote(join(root, 'usr/bin'))}:"$PATH"`];
  if (libraries.length > 0) lines.push(`export LD_LIBRARY_PATH=${quote(libraries.map((path) => join(root, path)).join(':'))}`);
  if (paths.includes('etc/fonts/fonts.conf')) lines.push(`export FONTCONFIG_SYSROOT=${quote(root)}`);
  mkdirSync(bin);
  for (const path of paths.filter((each) => programs.test(each))) {
    const launcher = [...lines, `exec ${quote(join(root, path))} "$@"`, ''].join('\n');
    writeFileSync(join(bin, basename(path)), launcher, { mode: 0o755 });
  }
};

const quote = (text: string): string => `'${text.replaceAll("'", String.raw`'\''`)}'`;
