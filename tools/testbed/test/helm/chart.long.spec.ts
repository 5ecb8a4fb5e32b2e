import { execFile } from 'node:child_process';
import { copyFile, mkdir, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import * as keda from '@kubernetes-models/keda/keda.sh/v1alpha1';
import { expect } from 'chai';
import * as apps from 'kubernetes-models/apps/v1';
import * as autoscaling from 'kubernetes-models/autoscaling/v2';
import * as batch from 'kubernetes-models/batch/v1';
import * as networking from 'kubernetes-models/networking.k8s.io/v1';
import * as policy from 'kubernetes-models/policy/v1';
import * as core from 'kubernetes-models/v1';
import { parseAllDocuments } from 'yaml';
import { programOrSkip } from '../../src/index.js';

const run = promisify(execFile);
const root = fileURLToPath(new URL('../../../../../', import.meta.url));
const chart = `${root}docker/helm`;
const production = ['--values', `${chart}/values-production.yaml`];
const ownShop = ['--values', `${root}tools/testbed/test/helm/own-shop-values.yaml`];

describe('the Helm chart', () => {
  let helm: string;

  before(function () {
    helm = programOrSkip(this, 'helm');
  });

  const render = async (...values: readonly string[]): Promise<string> =>
    (await run(helm, ['template', 'ordermill', chart, '--set', 'image.tag=VERSION', ...values])).stdout;

  for (const [name, ...values] of [['trial'], ['production', ...production]] as const) {
    it(`renders valid objects for ${name}, as in ${name}.yaml`, async () => {
      await run(helm, ['lint', '--strict', chart, ...values]);
      const rendered = await render(...values);
      expect(problemsOf(rendered)).to.deep.equal([]);
      await compareWithSnapshot(name, rendered);
    });
  }

  for (const [name, value] of Object.entries({
    DATABASE_PREFIX: 'staging',
    DATABASE_LAYOUT: 'shared',
    DATABASE_ALLOWED_ROLES: 'reports',
  }))
    it(`gives ${name} to every program and migration, or to none`, async () => {
      const pods = podsOf(await render(...production, '--set', `env.all.${name}=${value}`));
      for (const { env } of pods.flatMap(({ containers }) => containers)) expect(env).to.deep.include({ name, value });
      expect(await render('--set', `env.services.${name}=${value}`).catch(String)).to.include('move it to env.all');
    });

  it('refuses an Ingress together with the development tokens', async () => {
    const ingress = ['--set', 'ingress.host=shop.example'];
    expect(await render(...ingress).catch(String)).to.include('would publish the development tokens');
    expect(await render(...ingress, '--set', 'env.gateway.AUTH_MODE=oidc').catch(String)).to.include('would publish');
    expect(await render(...ingress, '--set', 'env.all.AUTH_MODE=oidc')).to.include('kind: Ingress');
  });

  it('keeps the label `service` of the metrics, by which the alerts and the dashboard select', async () => {
    const rendered = await render('--set', 'serviceMonitor=true', '--show-only', 'templates/service-monitor.yaml');
    const [monitor] = parseAllDocuments(rendered);
    expect(monitor?.getIn(['spec', 'endpoints', 0, 'honorLabels'])).to.equal(true);
  });

  it('renders valid objects for KEDA', async () => {
    const rendered = await render(...production, '--set', 'keda.managementUrl=http://ordermill-rabbitmq:15672/');
    expect(rendered).to.include('kind: ScaledObject').and.not.include('kind: HorizontalPodAutoscaler');
    expect(problemsOf(rendered)).to.deep.equal([]);
  });

  it("renders a team's own services and images, as in own-shop.yaml", async () => {
    const rendered = await render(...production, ...ownShop);
    expect(problemsOf(rendered)).to.deep.equal([]);
    const documents = rendered.split(/^(?=---$)/m).filter((document) => /component: gift-cards$/m.test(document));
    await compareWithSnapshot('own-shop', documents.join(''));

    const containers = podsOf(rendered).flatMap((pod) => pod.containers);
    expect(containers.filter(({ image }) => image?.endsWith('my-shop:1.0.0')).map(({ args }) => args)).to.have.deep.members([
      ['gift-cards'],
      ['gift-cards', '--migrate'],
      ['payment'],
      ['payment', '--migrate'],
    ]);
    const envOf = (program: string) => containers.find(({ name, args }) => name === program && !args?.includes('--migrate'))?.env;
    const listed = { name: 'EXTRA_SERVICES', value: 'gift-cards' };
    expect(envOf('gateway')).to.deep.include.members([
      listed,
      { name: 'GIFT_CARDS_URL', value: 'http://ordermill-gift-cards:8000' },
    ]);
    expect(envOf('operations')).to.deep.include(listed);
    expect(envOf('order')).to.deep.include({ name: 'ORDER_APPROVALS', value: 'gift-cards' });
    expect(envOf('payment')).to.deep.include({ name: 'PAYMENT_GATEWAY', value: 'custom' });
  });

  it("gives a team's own service its accounts in the trial, and scales it without a queue", async () => {
    const trial = await render(...ownShop);
    expect(problemsOf(trial)).to.deep.equal([]);
    expect(trial).to.include(
      String.raw`{ "user": "gift-cards", "vhost": "/", "exchange": "ordermill.events", "write": "^gift-cards\\."`,
    );
    expect(trial).to.include('ordermill/extra-services: "gift-cards"');
    // The policies of the services, RabbitMQ and PostgreSQL.
    expect(trial.match(/operator: In, values: \[.*\bgift-cards\b/g)).to.have.length(3);
    const scaled = await render(...production, ...ownShop, '--set', 'keda.managementUrl=http://ordermill-rabbitmq:15672/');
    expect(scaled).to.include('queueName: ordermill.order').and.not.include('queueName: ordermill.gift-cards');
  });

  it("runs the gateway and the operations service from a team's own image too", async () => {
    const rendered = await render('--set', 'images.gateway=my-shop:1,images.operations=my-shop:1');
    const own = podsOf(rendered).flatMap(({ containers }) => containers.filter(({ image }) => image === 'my-shop:1'));
    expect(own.map(({ args }) => args)).to.have.deep.members([['gateway'], ['operations']]);
  });

  it("says what to change when the names of a team's own services do not fit", async () => {
    for (const [values, message] of [
      ['extraServices={inventory}', 'Set images.inventory'],
      ['extraServices={payment},images.payment=a', 'the name payment is taken'],
      ['extraServices={Inventory},images.Inventory=a', 'match pattern'],
      ['images.inventory=a', 'images.inventory: there is no such service'],
      ['env.inventory.A=1', 'env.inventory: there is no such group'],
      ['secrets.ordr.A.name=a,secrets.ordr.A.key=b', 'secrets.ordr: there is no such group'],
      ['env.gateway.ORDER_APPROVALS=inventory', 'Move ORDER_APPROVALS'],
    ] as const)
      expect(await render('--set', values).catch(String), values).to.include(message);
  });

  it('runs the webhook program only with WEBHOOK_URL, which every service must get', async () => {
    const url = 'WEBHOOK_URL=http://storefront/webhooks';
    expect(await render()).not.to.include('ordermill/webhook:');
    expect(await render('--set', `env.services.${url}`)).to.include('ordermill/webhook:');
    expect(await render('--set', 'secrets.all.WEBHOOK_URL.name=a,secrets.all.WEBHOOK_URL.key=b')).to.include(
      'ordermill/webhook:',
    );
    expect(await render('--set', `env.webhook.${url}`).catch(String)).to.include('Move WEBHOOK_URL');
  });

  it('gives every pod the settings that the Pod Security level restricted requires', async () => {
    const pods = podsOf((await render()) + (await render(...production)));
    expect(pods.map(({ containers }) => containers[0]?.name)).to.include.members(['postgresql', 'rabbitmq', 'webhook']);
    for (const { securityContext, containers, initContainers = [] } of pods) {
      expect(securityContext).to.deep.include({ runAsNonRoot: true, seccompProfile: { type: 'RuntimeDefault' } });
      for (const container of [...initContainers, ...containers])
        expect(container.securityContext).to.deep.include({ allowPrivilegeEscalation: false, capabilities: { drop: ['ALL'] } });
    }
  });

  it('passes numbers and booleans to the programs as text, also 0 and false', async () => {
    const env = {
      all: { RATE_LIMIT_PER_MINUTE: 600, PAYMENT_EXPIRY_MS: 86_400_000, VOUCHER_TTL_DAYS: 0.5 },
      order: { RATE_LIMIT_PER_MINUTE: 0, ALLOW_STATIC_AUTH: false },
    };
    const rendered = await render('--set-json', `env=${JSON.stringify(env)}`, '--set', 'env.order.DISPATCH_DELAY_MS=500');
    const order = podsOf(rendered).find(({ containers }) => containers[0]?.name === 'order');
    expect(order?.containers[0]?.env).to.deep.include.members([
      { name: 'ALLOW_STATIC_AUTH', value: 'false' },
      { name: 'DISPATCH_DELAY_MS', value: '500' },
      { name: 'PAYMENT_EXPIRY_MS', value: '86400000' },
      { name: 'RATE_LIMIT_PER_MINUTE', value: '0' },
      { name: 'VOUCHER_TTL_DAYS', value: '0.5' },
    ]);
  });

  it('requests CPU time and memory for every container', async () => {
    for (const { containers } of podsOf((await render()) + (await render(...production))))
      for (const { name, resources } of containers) expect(resources?.requests, name).to.have.keys('cpu', 'memory');
  });

  it('names an unknown value in the error', async () => {
    const refusal = await render('--set', 'replicas.minimum=2').catch(String);
    expect(refusal).to.match(/additional propert(y minimum is|ies 'minimum') not allowed/i);
  });
});

const podsOf = (rendered: string): readonly core.IPodSpec[] =>
  parseAllDocuments(rendered).flatMap(
    (document) => (document.toJS() as { spec?: { template?: core.IPodTemplateSpec } }).spec?.template?.spec ?? [],
  );

/** Two services stand for all, because one template renders them. */
const withoutRepetitions = (rendered: string): string =>
  rendered
    .split(/^(?=---$)/m)
    .filter((document) => !/component: (?:voucher|event-store)$/m.test(document))
    .join('');

const compareWithSnapshot = async (name: string, rendered: string): Promise<void> => {
  const snapshot = `${root}tools/testbed/test/helm/${name}.yaml`;
  const actual = `${root}.artifacts/helm-${name}.yaml`;
  await mkdir(dirname(actual), { recursive: true });
  await writeFile(actual, withoutRepetitions(rendered).replaceAll(/\b[A-Za-z0-9]{32}\b/g, 'GENERATED-PASSWORD'));
  if (process.env['UPDATE_SNAPSHOTS'] === '1') await copyFile(actual, snapshot);
  // Helm 4.2 adds blank lines.
  await run('diff', ['--unified', '--ignore-blank-lines', snapshot, actual]).catch((error: unknown) => {
    const { stdout } = error as { readonly stdout: string };
    throw new Error(
      `The chart renders something new. If it is right, run: UPDATE_SNAPSHOTS=1 npm test -- chart.long.spec.ts\n${stdout}`,
    );
  });
};

interface KubernetesObject {
  readonly apiVersion: string;
  readonly kind: string;
}

type Schema = new (object: KubernetesObject) => Record<string, unknown> & { validate(): void };

const schemas: Readonly<Record<string, object>> = {
  v1: core,
  'apps/v1': apps,
  'autoscaling/v2': autoscaling,
  'batch/v1': batch,
  'keda.sh/v1alpha1': keda,
  'networking.k8s.io/v1': networking,
  'policy/v1': policy,
};

/** Violations of the Kubernetes schemas, and unknown fields. */
const problemsOf = (rendered: string): readonly string[] =>
  parseAllDocuments(rendered).flatMap((document) => {
    const object = document.toJS() as KubernetesObject;
    const Schema = (schemas[object.apiVersion] as Readonly<Record<string, Schema>>)[object.kind];
    if (!Schema) return [`${object.apiVersion} has no ${object.kind}`];
    const model = new Schema(object);
    // A validator reads the fields that its schema has and ignores others, such as misspelt ones.
    const read = new Set<string>();
    for (const [key, value] of Object.entries(model)) model[key] = recordReads(value, key, read);
    try {
      model.validate();
    } catch (error) {
      return [`${object.kind}: ${String(error)}`];
    }
    return pathsIn(object)
      .filter((path) => path.includes('/') && !read.has(path))
      .map((path) => `${object.kind} has no ${path}`);
  });

const recordReads = (value: unknown, path: string, read: Set<string>): unknown =>
  typeof value === 'object' && value !== null
    ? new Proxy(value, {
        get: (target, key) => {
          const inner = `${path}/${String(key)}`;
          read.add(inner);
          return recordReads(Reflect.get(target, key), inner, read);
        },
      })
    : value;

const pathsIn = (value: unknown, path = ''): readonly string[] =>
  typeof value === 'object' && value !== null
    ? Object.entries(value).flatMap(([key, inner]) => [`${path}${key}`, ...pathsIn(inner, `${path}${key}/`)])
    : [];
