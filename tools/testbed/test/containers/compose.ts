import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { parse } from 'yaml';
import { baseImages as images, provideBaseImages } from '../../src/base-images.js';
import { outputOf, succeeds } from '../../src/commands.js';
import { type DockerEngine, repository, skipBecause, startDockerEngine } from '../../src/index.js';

const composeFile = join(repository, 'docker/compose.yaml');
const overrideFile = join(repository, '.artifacts/compose.override.json');
const envFile = join(repository, '.artifacts/compose.env');
const settings = { PORT: '0', DISPATCH_DELAY_MS: '0', DELIVERY_DELAY_MS: '0' };

const run = (command: string, ...args: readonly string[]): Promise<string> =>
  outputOf(command, args, { env: { ...process.env, ...settings } });

export const docker = (...args: readonly string[]): Promise<string> => run('docker', ...args);

/** Lets this process use an engine. Many CI machines cannot run containers, so the test is skipped without one, even with CI=true. */
export const startEngineOrSkip = async (test: Mocha.Context): Promise<DockerEngine> => {
  const engine = await startDockerEngine().catch((error: unknown) =>
    skipBecause(test, `The containers are not tested: ${(error as Error).message}`),
  );
  Object.assign(process.env, engine.env);
  return engine;
};

export interface Compose {
  /** Runs Docker Compose on docker/compose.yaml. */
  readonly run: (...args: readonly string[]) => Promise<string>;
}

/** Gets the base images. Compose is a plugin or, on Debian 12, a program. */
export const prepareCompose = async (): Promise<Compose> => {
  const prefix = await provideBaseImages();
  const base = prefix + images.base;
  const { services } = parse(await readFile(composeFile, 'utf8'), { merge: true }) as {
    readonly services: Record<string, object>;
  };
  const programs = Object.entries(services).filter(([, service]) => 'build' in service);
  // The developer's own shop may run on this engine, so the test uses neither its image names nor its docker/.env.
  const overrides = {
    ...Object.fromEntries(programs.map(([name]) => [name, { image: `ordermill-test/${name}`, build: { args: { BASE: base } } }])),
    postgres: { image: prefix + images.postgres },
    rabbitmq: { image: prefix + images.rabbitmq },
  };
  await mkdir(dirname(overrideFile), { recursive: true });
  await writeFile(overrideFile, JSON.stringify({ services: overrides }));
  await writeFile(envFile, '');
  const options = ['--project-name', 'ordermill-test', '--file', composeFile, '--file', overrideFile, '--env-file', envFile];
  const hasPlugin = await succeeds(docker('compose', 'version'));
  return {
    run: (...args) => (hasPlugin ? docker('compose', ...options, ...args) : run('docker-compose', ...options, ...args)),
  };
};
