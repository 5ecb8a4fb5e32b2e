import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { IDeployment } from 'kubernetes-models/apps/v1';
import type { IService } from 'kubernetes-models/v1';
import { parse, parseAllDocuments } from 'yaml';
import { type Environment, repository } from '../../src/index.js';

export interface Container {
  /** The host name by which other containers reach it. */
  readonly name: string;
  /** The package that it runs. */
  readonly program: string;
  readonly env: Environment;
}

export interface Deployment {
  readonly containers: readonly Container[];
  /** The address of PostgreSQL, such as `postgres:5432`. */
  readonly database: string;
  /** The address of RabbitMQ. */
  readonly broker: string;
}

const read = (path: string): string => readFileSync(join(repository, path), 'utf8');

const imageEnv: Environment = Object.fromEntries(
  [...read('docker/Dockerfile').matchAll(/^ENV (.+)$/gm)].flatMap(([, line = '']) =>
    [...line.matchAll(/(\w+)=(\S*)/g)].map(([, name = '', value = '']) => [name, value]),
  ),
);

interface ComposeService {
  readonly image: string;
  readonly build?: { readonly args: { readonly SERVICE: string } };
  readonly environment?: Readonly<Record<string, string | null>>;
}

/** What `docker compose up` runs, in a shell with these variables. */
export const composeDeployment = (shell: Environment): Deployment => {
  const file = parse(read('docker/compose.yaml'), { merge: true }) as { readonly services: Record<string, ComposeService> };
  const services = Object.entries(file.services);
  const resolve = ([name, written]: readonly [string, string | null]): readonly (readonly [string, string])[] => {
    const value =
      written?.replaceAll(/\$\{(\w+):-(.*?)}/g, (_, used: string, other: string) => shell[used] ?? other) ?? shell[name];
    return value === undefined ? [] : [[name, value]];
  };
  const nameOf = (server: string) => services.find(([, { image }]) => image.startsWith(`${server}:`))?.[0];
  return {
    containers: services.flatMap(([name, { build, environment = {} }]) => {
      const env = { ...imageEnv, ...Object.fromEntries(Object.entries(environment).flatMap(resolve)) };
      return build ? [{ name, program: build.args.SERVICE, env }] : [];
    }),
    database: `${nameOf('postgres')}:5432`,
    broker: `${nameOf('rabbitmq')}:5672`,
  };
};

/** What `helm install` runs with these values, such as `replicas.max=2`. Variables from Secrets are left out. */
export const chartDeployment = async (helm: string, values: readonly string[]): Promise<Deployment> => {
  const options = values.flatMap((value) => ['--set-string', value]);
  const { stdout } = await promisify(execFile)(helm, ['template', 'ordermill', join(repository, 'docker/helm'), ...options]);
  const objects = parseAllDocuments(stdout).map((document) => document.toJS() as IDeployment | IService);
  const serviceOf = (component: string): IService | undefined =>
    objects
      .filter((object) => object.kind === 'Service')
      .find(({ spec }) => spec?.selector?.['app.kubernetes.io/component'] === component);
  const addressOf = (service?: IService): string => `${service?.metadata?.name}:${service?.spec?.ports?.[0]?.port}`;
  return {
    containers: objects
      .flatMap((object) => (object.kind === 'Deployment' ? (object.spec?.template.spec?.containers ?? []) : []))
      .map(({ name: component, image = '', env = [] }) => ({
        name: serviceOf(component)?.metadata?.name ?? '',
        program: image.replaceAll(/^.*\/|:.*$/g, ''),
        env: {
          ...imageEnv,
          ...Object.fromEntries(env.flatMap(({ name, value }) => (value === undefined ? [] : [[name, value]]))),
        },
      })),
    database: addressOf(serviceOf('postgresql')),
    broker: addressOf(serviceOf('rabbitmq')),
  };
};
