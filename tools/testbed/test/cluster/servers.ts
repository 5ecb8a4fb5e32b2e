import { randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import pg from 'pg';
import { parseAllDocuments } from 'yaml';
import { baseImages } from '../../src/base-images.js';
import { succeeds } from '../../src/commands.js';
import { repository, until } from '../../src/index.js';
import { addressOf, create, kubectl, patiently } from './kubectl.js';

// Plain pods replace the operators of PostgreSQL and RabbitMQ. They get the accounts that docker/helm/examples asks those operators for.

interface Role {
  readonly name: string;
  readonly inRoles?: readonly string[];
  readonly passwordSecret: { readonly name: string };
}

interface Examples {
  readonly Cluster: { readonly managed: { readonly roles: readonly Role[] } };
  readonly Database: { readonly name: string; readonly owner: string };
  readonly Exchange: { readonly name: string; readonly vhost: string; readonly type: string; readonly durable: boolean };
  readonly User: { readonly tags?: readonly string[] };
  readonly Permission: {
    readonly userReference: { readonly name: string };
    readonly vhost: string;
    readonly permissions: object;
  };
  readonly TopicPermission: Examples['Permission'];
}

const examplesOf = <Kind extends keyof Examples>(kind: Kind) =>
  ['postgresql', 'rabbitmq']
    .flatMap((name) => parseAllDocuments(readFileSync(join(repository, `docker/helm/examples/${name}.yaml`), 'utf8')))
    .map((document) => document.toJS() as { kind: string; metadata: { name: string }; spec: Examples[Kind] })
    .filter((object) => object.kind === kind);

export const databases = examplesOf('Database').map(({ spec }) => spec);

const newPassword = (): string => randomBytes(24).toString('hex');
const superuser = { user: 'postgres', password: newPassword() };

/** Starts PostgreSQL with the roles and databases of the example. The Secrets with the roles' passwords must exist. */
export const startPostgresPod = async (): Promise<void> => {
  const env = [{ name: 'POSTGRES_PASSWORD', value: superuser.password }];
  await startServer('ordermill-postgresql-rw', 5432, { image: baseImages.postgres, env }, '/var/lib/postgresql');
  await until(() => succeeds(query('postgres', 'select 1')), patiently('PostgreSQL accepts connections'));
  for (const { name, inRoles = [], passwordSecret } of examplesOf('Cluster').flatMap(({ spec }) => spec.managed.roles)) {
    const encoded = await kubectl('get', 'secret', passwordSecret.name, '--output', 'jsonpath={.data.password}');
    await query('postgres', `create role "${name}" login password '${Buffer.from(encoded, 'base64').toString()}'`);
    for (const role of inRoles) await query('postgres', `grant "${role}" to "${name}"`);
  }
  for (const { name, owner } of databases) await query('postgres', `create database "${name}" owner "${owner}"`);
};

/** Runs SQL as the superuser, and resolves with the first column. */
export const query = async (database: string, text: string): Promise<readonly string[]> => {
  const host = await addressOf('ordermill-postgresql-rw');
  const client = new pg.Client({ ...superuser, host, port: 5432, database, connectionTimeoutMillis: 30_000 });
  await client.connect();
  try {
    return (await client.query<[string]>({ text, rowMode: 'array' })).rows.map(([value]) => value);
  } finally {
    await client.end();
  }
};

/** Starts RabbitMQ with the exchange and the accounts of the example, and creates their Secrets as the Messaging Topology Operator does. */
export const startRabbitmqPod = async (): Promise<void> => {
  const users = examplesOf('User').map(({ metadata: { name }, spec: { tags = [] } }) => ({
    name,
    password: newPassword(),
    tags,
  }));
  const permissionsOf = (kind: 'Permission' | 'TopicPermission'): readonly object[] =>
    examplesOf(kind).map(({ spec }) => ({ user: spec.userReference.name, vhost: spec.vhost, ...spec.permissions }));
  const exchanges = examplesOf('Exchange').map(({ spec: { name, vhost, type, durable } }) => ({
    name,
    vhost,
    type,
    durable,
    auto_delete: false,
    internal: false,
    arguments: {},
  }));
  const definitions = {
    vhosts: [{ name: '/' }],
    exchanges,
    users,
    permissions: permissionsOf('Permission'),
    topic_permissions: permissionsOf('TopicPermission'),
  };
  await create([
    ...users.map(({ name, password }) => secret(`${name}-user-credentials`, { username: name, password })),
    secret('ordermill-rabbitmq', {
      'rabbitmq.conf': 'log.console = true\nload_definitions = /etc/rabbitmq/conf.d/definitions.json\n',
      'definitions.json': JSON.stringify(definitions),
    }),
  ]);
  await startServer('ordermill-rabbitmq', 5672, { image: baseImages.rabbitmq }, '/var/lib/rabbitmq', '/etc/rabbitmq/conf.d');
};

const secret = (name: string, stringData: object): object => ({
  apiVersion: 'v1',
  kind: 'Secret',
  metadata: { name },
  stringData,
});

/** Creates a pod and its Service. With `configuration`, the Secret of the same name is mounted in that folder. */
export const startServer = async (
  name: string,
  port: number,
  container: object,
  data: string,
  configuration?: string,
): Promise<void> => {
  const labels = { 'app.kubernetes.io/instance': 'ordermill', server: name };
  const server = {
    name: 'server',
    ...container,
    resources: { requests: { cpu: '250m', memory: '256Mi' } },
    securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ['ALL'] } },
    readinessProbe: { tcpSocket: { port }, periodSeconds: 2 },
    volumeMounts: [{ name: 'data', mountPath: data }, ...(configuration ? [{ name: 'files', mountPath: configuration }] : [])],
  };
  const spec = {
    enableServiceLinks: false,
    securityContext: { runAsNonRoot: true, runAsUser: 999, runAsGroup: 999, seccompProfile: { type: 'RuntimeDefault' } },
    containers: [server],
    volumes: [{ name: 'data', emptyDir: {} }, ...(configuration ? [{ name: 'files', secret: { secretName: name } }] : [])],
  };
  await until(() => succeeds(kubectl('get', 'serviceaccount', 'default')), patiently('the namespace can have pods'));
  await create([
    { apiVersion: 'v1', kind: 'Pod', metadata: { name, labels }, spec },
    { apiVersion: 'v1', kind: 'Service', metadata: { name }, spec: { selector: labels, ports: [{ port }] } },
  ]);
  await kubectl('wait', '--for', 'condition=Ready', '--timeout', '8m', `pod/${name}`);
};
