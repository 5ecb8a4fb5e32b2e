import { existsSync, readdirSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { expect } from 'chai';
import { repository, startProgram, stopPrograms, temporaryDirectory } from '../../src/index.js';
import { readJson } from '../../src/releases/checkout.js';

interface Manifest {
  readonly bin?: string | Readonly<Record<string, string>>;
}

const programsOf = (folder: string): readonly string[] => {
  if (!existsSync(join(repository, folder, 'package.json'))) return [];
  const { bin = {} } = readJson(repository, folder, 'package.json') as Manifest;
  return (typeof bin === 'string' ? [bin] : Object.values(bin)).map((file) => join(folder, file));
};

describe('A published program', () => {
  const programs = readdirSync(join(repository, 'packages')).flatMap((name) => programsOf(`packages/${name}`));
  let directory: string;

  before(async () => {
    expect(programs).to.include.members(['packages/gateway/dist/src/main.js', 'packages/eventing/dist/src/cli.js']);
    directory = await temporaryDirectory('ordermill-help-');
  });
  after(async () => {
    await stopPrograms();
    await rm(directory, { recursive: true });
  });

  const expectUsage = async (file: string, ...args: readonly string[]): Promise<void> => {
    // With this port, a program that ignores the flag ends with an error instead of running.
    const program = startProgram(join(repository, file), { PORT: 'none', DATA_DIR: directory }, args);
    expect(await program.exited, program.stderr()).to.equal(0);
    expect(program.stdout()).to.include('Usage:');
    expect(program.stderr()).to.equal('');
  };

  for (const file of programs) it(`prints its usage with --help, and exits with 0: ${file}`, () => expectUsage(file, '--help'));

  for (const name of ['console', 'operations', 'gateway'])
    it(`prints its usage with -h too: ${name}`, () => expectUsage(`packages/${name}/dist/src/main.js`, '-h'));

  it('prints its usage instead of starting the demo', () => expectUsage('packages/standalone/dist/src/main.js', '--demo', '-h'));
});
