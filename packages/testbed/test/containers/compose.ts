import { execFile } from 'node:child_process';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { parse } from 'yaml';
import { repository } from '../../src/index.js';

const composeFile = join(repository, 'docker/compose.yaml');
const overrideFile = join(repository, '.artifacts/compose.override.json');
const images = { base: 'node:24-slim', postgres: 'postgres:18', rabbitmq: 'rabbitmq:4' };
const env = { ...process.env, PORT: '0', DISPATCH_DELAY_MS: '0', DELIVERY_DELAY_MS: '0' };

/** Resolves with what the command writes to stdout. */
const run = async (command: string, ...args: readonly string[]): Promise<string> =>
  (await promisify(execFile)(command, args, { env, maxBuffer: 100_000_000 })).stdout;

export const docker = (...args: readonly string[]): Promise<string> => run('docker', ...args);

const succeeds = (command: Promise<string>): Promise<boolean> =>
  command.then(
    () => true,
    () => false,
  );

export interface Compose {
  /** Runs Docker Compose on docker/compose.yaml. */
  readonly run: (...args: readonly string[]) => Promise<string>;
  /** The image for the argument BASE of the Dockerfile. */
  readonly base: string;
}

/** Gets the base images. Compose is a plugin or, on Debian 12, a program. */
export const prepareCompose = async (): Promise<Compose> => {
  const prefix = await provideImages();
  const base = prefix + images.base;
  const { services } = parse(await readFile(composeFile, 'utf8'), { merge: true }) as {
    readonly services: Record<string, object>;
  };
  const programs = Object.entries(services).filter(([, service]) => 'build' in service);
  const overrides = {
    ...Object.fromEntries(programs.map(([name]) => [name, { build: { args: { BASE: base } } }])),
    postgres: { image: prefix + images.postgres },
    rabbitmq: { image: prefix + images.rabbitmq },
  };
  await mkdir(dirname(overrideFile), { recursive: true });
  await writeFile(overrideFile, JSON.stringify({ services: overrides }));
  const options = ['--project-name', 'ordermill-test', '--file', composeFile, ...(prefix ? ['--file', overrideFile] : [])];
  const hasPlugin = await succeeds(docker('compose', 'version'));
  return {
    base,
    run: (...args) => (hasPlugin ? docker('compose', ...options, ...args) : run('docker-compose', ...options, ...args)),
  };
};

/**
 * Pulls the official images. Without a registry, builds replacements from Debian's packages, and resolves with the prefix of their names. So
 * they never hide the official ones in an engine.
 */
const provideImages = async (): Promise<string> => {
  const prefix = 'ordermill-test/';
  for (const image of Object.values(images)) {
    if ((await succeeds(docker('image', 'inspect', image))) || (await succeeds(docker('pull', '--quiet', image)))) continue;
    await run(join(repository, 'packages/testbed/src/debian-images.sh'), prefix);
    return prefix;
  }
  return '';
};
