import { randomBytes } from 'node:crypto';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect } from 'chai';
import { parse, parseDocument } from 'yaml';
import { ownShopImage } from '../../src/chart-images.js';
import { succeeds } from '../../src/commands.js';
import { repository, until } from '../../src/index.js';
import { clusterDirectory } from '../../src/kubernetes.js';
import { fromGuide, shell } from './guide.js';
import { addressOf, kubectl, patiently, restartedPods, untilSettled, useNamespace } from './kubectl.js';
import { query, startPostgresPod, startRabbitmqPod, startServer } from './servers.js';
import { digestOf, gatewayUrl, type List, newKey, type Order, ShopClient } from './shop.js';
import { certificateFile, startMailServer, startOpenIdProvider, stopThirdParties } from './third-parties.js';

const addedServices = ['inventory', 'mail'];
const valuesFile = join(clusterDirectory, 'own-shop.yaml');
const keys = { storefront: newKey(), admin: newKey() };
const customer = { id: 'storefront:1', email: 'ada@shop.test' };
const grinder = { sku: 'grinder', name: 'Coffee grinder', price: '300.00' };

describe('The example own-shop, as the guide describes it', function () {
  this.bail(true);
  let mailServer: Awaited<ReturnType<typeof startMailServer>>;
  let storefront: ShopClient;
  let admin: ShopClient;

  useNamespace('own-shop');
  after(stopThirdParties);

  before('create the servers and the accounts of the added services', async () => {
    await shell(fromGuide(/^for name in \$\(cat docker\/helm\/services\.txt\)[^]*?^done$/m));
    await Promise.all([startPostgresPod(), startRabbitmqPod()]);
    await Promise.all(addedServices.map(createAccounts));
  });

  before('write the settings', async () => {
    mailServer = await startMailServer();
    const paywell = await startFakePaywell();
    const secrets = [
      `paywell-key=${paywell.PAYWELL_KEY}`,
      `paywell-webhook-secret=${paywell.PAYWELL_WEBHOOK_SECRET}`,
      `smtp-url=${mailServer.url}`,
    ];
    await kubectl('create', 'secret', 'generic', 'my-shop', ...secrets.map((secret) => `--from-literal=${secret}`));
    await kubectl('create', 'secret', 'generic', 'test-ca', '--from-file', `ca.crt=${certificateFile}`);
    await writeValues({
      'image.repository': 'ordermill',
      'env.all.OIDC_ISSUER': await startOpenIdProvider('https://shop.example.org'),
      'env.payment.PAYWELL_URL': `http://${await addressOf('paywell')}:8000`,
      caSecret: 'test-ca',
      // All pods must fit on a node with two cores.
      'resources.requests.cpu': '50m',
      'replicas.min': 1,
      'replicas.max': 1,
    });
  });

  it('installs without a crash, after the job has migrated the added databases', async () => {
    const commands = fromGuide(/^WEBHOOK_SECRET=[^]*?(?=^```)/m)
      .replace('storefront:…', `storefront:${digestOf(keys.storefront)}`)
      .replace('depot:warehouse:…', `owner:admin:${digestOf(keys.admin)}`)
      .replace('shop.yaml', `'${valuesFile}'`);
    await shell(commands);
    expect(await kubectl('get', 'events', '--field-selector', 'reason=Completed')).to.include('job/ordermill-migrate');
    const owners = `select distinct tableowner::text from pg_tables where schemaname not in ('pg_catalog', 'information_schema')`;
    for (const name of addedServices) expect(await query(`ordermill_${name}`, owners), name).to.deep.equal([`ordermill_${name}`]);
    await untilSettled();
    expect(await restartedPods()).to.deep.equal([]);
    storefront = ShopClient.withToken(await gatewayUrl(), keys.storefront);
    admin = ShopClient.withToken(await gatewayUrl(), keys.admin);
  });

  it("takes an order through the shop's inventory, payment provider, voucher policy and mail", async () => {
    await admin.post('/api/inventory/stock/grinder/adjustments', { quantity: 1 });
    const { id } = await storefront.post<Order>('/api/orders', { items: [grinder], customer });
    await until(() => succeeds(storefront.get(`/api/payments/${id}`)), patiently('the payment service knows the order'));
    const page = await storefront.post<{ readonly url: string }>(`/api/payments/${id}/checkout`);
    expect((await fetch(page.url, { method: 'POST', redirect: 'manual' })).status).to.equal(303);
    // The fake logs a webhook that the shop has not accepted. The shop would still find the payment by polling.
    expect(await kubectl('logs', 'paywell')).not.to.include('webhook failed');
    await storefront.untilStatus(id, 'confirmed');
    await until(
      async () => !(await admin.get<{ onHold: boolean }>(`/api/orders/${id}`)).onHold,
      patiently('the inventory has approved'),
    );
    expect(await admin.get('/api/inventory/stock/grinder')).to.include({ available: 0 });

    await admin.post(`/api/orders/${id}/send`);
    await storefront.untilVoucherFor(id, `?userId=${customer.id}`);
    const vouchers = await storefront.get<List<object>>(`/api/vouchers?userId=${customer.id}`);
    expect(vouchers.data[0]).to.include({ amount: '20.00' });
    await until(() => mailServer.recipients.length >= 2, patiently('the mails for the shipment and the voucher have arrived'));
    expect(mailServer.recipients).to.deep.equal([customer.email, customer.email]);
  });

  it('cancels an order that the inventory rejects', async () => {
    const { id } = await storefront.post<Order>('/api/orders', { items: [grinder], customer });
    await storefront.untilStatus(id, 'cancelled');
    expect(await admin.get(`/api/orders/${id}`)).to.include({ cancelReason: 'rejected' });
  });

  it('shows the added services in the console, without a problem', async () => {
    const { data } = await admin.get<List<{ readonly service: string }>>('/api/ops/queues');
    expect(data.map(({ service }) => service)).to.include.members(['inventory.orders', 'mail.send']);
    expect(await admin.get('/api/ops/problems')).to.deep.equal({ data: [], unavailable: [] });
    expect(await admin.get('/api/ops/dead-letters')).to.deep.include({ data: [], unavailable: [] });
  });
});

const createAccounts = async (name: string): Promise<void> => {
  const password = randomBytes(24).toString('hex');
  const filledIn = (pattern: RegExp): string => fromGuide(pattern).replaceAll('NAME', name).replaceAll('PASSWORD', password);
  for (const statement of filledIn(/^create role [^]*?^grant .*/m).split('\n')) await query('postgres', statement);
  await shell(filledIn(/^kubectl create secret generic ordermill-postgresql-NAME [^]*?(?=^```)/m));
  const inPod = 'kubectl exec ordermill-rabbitmq -- docker-entrypoint.sh rabbitmqctl';
  await shell(filledIn(/^rabbitmqctl add_user [^]*?(?=^```)/m).replaceAll(/^rabbitmqctl/gm, inPod));
};

/** Merges the guide's values into values-production.yaml, and changes the values at these paths. */
const writeValues = async (changes: Readonly<Record<string, string | number>>): Promise<void> => {
  const values = parseDocument(await readFile(join(repository, 'docker/helm/values-production.yaml'), 'utf8'));
  const merge = (path: readonly string[], value: unknown): void => {
    if (typeof value !== 'object' || value === null || Array.isArray(value)) return values.setIn(path, value);
    for (const [key, inner] of Object.entries(value)) merge([...path, key], inner);
  };
  const added = fromGuide(/^extraServices:[^]*?(?=^```)/m).replaceAll('registry.example.org/my-shop:1.0.0', ownShopImage);
  merge([], parse(added));
  for (const name of ['STRIPE_SECRET_KEY', 'STRIPE_WEBHOOK_SECRET']) values.deleteIn(['secrets', 'payment', name]);
  values.deleteIn(['env', 'services', 'WEBHOOK_URL']);
  for (const [path, value] of Object.entries(changes)) values.setIn(path.split('.'), value);
  await writeFile(valuesFile, values.toString());
};

// The fake listens on loopback, so a relay passes on the connections of other pods.
const paywellProgram = `
  import { connect, createServer } from 'node:net';
  import { pipeline } from 'node:stream';
  import { startFakePaywell } from './dist/src/payments/fake-paywell.js';
  const { settings } = await startFakePaywell({ shopUrl: 'http://ordermill-gateway:8000', port: 8001 });
  console.log(JSON.stringify(settings));
  createServer((socket) => pipeline(socket, connect(8001, '127.0.0.1'), socket, () => {})).listen(8000);
  process.on('SIGTERM', () => process.exit());`;

/** Runs the example's fake payment provider from the example's image, and resolves with its settings. */
const startFakePaywell = async (): Promise<Readonly<Record<'PAYWELL_KEY' | 'PAYWELL_WEBHOOK_SECRET', string>>> => {
  const command = ['node', '--input-type=module', '--eval', paywellProgram];
  await startServer('paywell', 8000, { image: ownShopImage, command }, '/tmp');
  return JSON.parse(await kubectl('logs', 'paywell')) as Awaited<ReturnType<typeof startFakePaywell>>;
};
