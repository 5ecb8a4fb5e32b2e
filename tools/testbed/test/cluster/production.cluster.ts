import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { serviceNames } from '@ordermill/contracts/internal';
import { expect } from 'chai';
import { parseDocument } from 'yaml';
import { succeeds } from '../../src/commands.js';
import { repository, until } from '../../src/index.js';
import { clusterDirectory } from '../../src/kubernetes.js';
import { oidcClient, signInWithOpenId } from '../support/providers.js';
import { fromGuide, shell } from './guide.js';
import { kubectl, patiently, pods, restartedPods, untilSettled, useNamespace } from './kubectl.js';
import { expectNoFailedRequest } from './load.js';
import { databases, query, startPostgresPod, startRabbitmqPod } from './servers.js';
import { digestOf, gatewayUrl, type List, newKey, type Order, ShopClient } from './shop.js';
import {
  certificateFile,
  startFakeStripe,
  startOpenIdProvider,
  startWebhookReceiver,
  stopThirdParties,
} from './third-parties.js';

const shopUrl = 'https://shop.test';
const owner = 'owner@shop.test';
const valuesFile = join(clusterDirectory, 'shop.yaml');
const order = { items: [{ name: 'Coffee grinder', price: '207.00' }], customer: { id: 'storefront:1' } };

const keys = { storefront: newKey(), warehouse: newKey() };

/** Copies values-production.yaml, and changes the values at these paths. */
const writeValues = async (changes: Readonly<Record<string, string>>): Promise<void> => {
  const values = parseDocument(await readFile(join(repository, 'docker/helm/values-production.yaml'), 'utf8'));
  for (const [path, value] of Object.entries(changes)) values.setIn(path.split('.'), value);
  await writeFile(valuesFile, values.toString());
};

const withValues = (commands: string): string => commands.replace('shop.yaml', `'${valuesFile}'`);

describe('A shop with values-production.yaml', function () {
  this.bail(true);
  let stripe: Awaited<ReturnType<typeof startFakeStripe>>;
  let receiver: Awaited<ReturnType<typeof startWebhookReceiver>>;
  let gateway: string;

  useNamespace('production');
  after(stopThirdParties);

  before('create the servers, as in step 2 of the guide', async () => {
    await shell(fromGuide(/^for name in \$\(cat docker\/helm\/services\.txt\)[^]*?^done$/m));
    await Promise.all([startPostgresPod(), startRabbitmqPod()]);
  });

  before('write the settings, as in step 3 of the guide', async () => {
    stripe = await startFakeStripe();
    receiver = await startWebhookReceiver();
    await kubectl('create', 'secret', 'generic', 'test-ca', '--from-file', `ca.crt=${certificateFile}`);
    await writeValues({
      'image.repository': 'ordermill',
      'ingress.host': new URL(shopUrl).host,
      'env.all.OIDC_ISSUER': await startOpenIdProvider(shopUrl),
      'env.all.OIDC_AUDIENCE': oidcClient.id,
      'env.all.OIDC_ADMIN_ROLE': owner,
      'env.gateway.OIDC_CLIENT_ID': oidcClient.id,
      'env.services.WEBHOOK_URL': receiver.url,
      // The rest is not marked "Yours". It points the shop at the fakes, and lets all pods fit on a node with two cores.
      'env.payment.STRIPE_API_URL': stripe.url,
      caSecret: 'test-ca',
      'resources.requests.cpu': '50m',
    });
  });

  it('installs as in step 4 of the guide, with two replicas and without a crash', async () => {
    const commands = fromGuide(/^WEBHOOK_SECRET=[^]*?(?=^```)/m)
      .replace('storefront:…', `storefront:${digestOf(keys.storefront)}`)
      .replace('warehouse:…', `warehouse:${digestOf(keys.warehouse)}`)
      .replace('sk_live_…', stripe.secretKey)
      .replace('whsec_…', stripe.webhookSecret)
      .replace('oidc-client-secret=…', `oidc-client-secret=${oidcClient.secret}`);
    expect(await shell(withValues(commands))).to.include(`The shop is at ${shopUrl}`);
    for (const program of [...serviceNames, 'webhook', 'gateway'])
      await until(async () => (await pods(program)).length === 2, patiently(`${program} has two pods`));
    await untilSettled();
    expect(await restartedPods()).to.deep.equal([]);
    gateway = await gatewayUrl();
    stripe.webhooks.shopUrl = gateway;
  });

  it('runs the migration job, which leaves all tables to the owner of each database', async () => {
    expect(await kubectl('get', 'events', '--field-selector', 'reason=Completed')).to.include('job/ordermill-migrate');
    const owners = `select distinct tableowner::text from pg_tables where schemaname not in ('pg_catalog', 'information_schema')`;
    for (const database of databases) expect(await query(database.name, owners), database.name).to.deep.equal([database.owner]);
  });

  it('takes an order from the storefront through Stripe and the warehouse to its voucher', async () => {
    const storefront = ShopClient.withToken(gateway, keys.storefront);
    const warehouse = ShopClient.withToken(gateway, keys.warehouse);
    const { id } = await storefront.post<Order>('/api/orders', order);
    await until(() => succeeds(storefront.get(`/api/payments/${id}`)), patiently('the payment service knows the order'));
    const page = await storefront.post<{ readonly url: string }>(`/api/payments/${id}/checkout`);
    const paid = await fetch(page.url, { method: 'POST', body: 'number=4242424242424242', redirect: 'manual' });
    expect(paid.headers.get('location')).to.include(`${shopUrl}/`);
    await stripe.webhooks.deliver();
    await storefront.untilStatus(id, 'confirmed');
    await warehouse.post(`/api/orders/${id}/send`);
    await warehouse.post(`/api/orders/${id}/deliver`);
    await storefront.untilVoucherFor(id, `?userId=${order.customer.id}`);
    await until(() => receiver.received.has(`order.delivered ${id}`), patiently('the storefront has received the webhook'));
  });

  it('signs in through the OpenID provider, and shows operations only to the admin', async () => {
    const admin = new ShopClient(gateway, await signInWithOpenId(shopUrl, gateway, owner));
    const { data } = await admin.get<List<{ readonly service: string }>>('/api/ops/queues');
    expect(data.map(({ service }) => service)).to.include.members([...serviceNames, 'webhook.deliveries']);
    const customer = new ShopClient(gateway, await signInWithOpenId(shopUrl, gateway, 'customer@shop.test'));
    expect(await customer.get('/api/ops/queues').catch(String)).to.include('expected 403');
  });

  it('refuses the tokens of the trial', async () => {
    expect(await ShopClient.withToken(gateway, 'thisisanadmintoken').get('/api/orders').catch(String)).to.include('expected 401');
  });

  it('connects each program with its own role', async () => {
    const sessions = `select distinct usename || ' in ' || datname from pg_stat_activity
      where datname like 'ordermill%' and usename <> 'ordermill_operations'`;
    await ShopClient.withToken(gateway, keys.storefront).get('/api/orders'); // the gateway counts requests in its database
    expect(await query('postgres', sessions)).to.have.members(
      databases.map((database) => `${database.owner} in ${database.name}`),
    );
  });

  it('updates and restarts as the guide describes, without a failed request', async () => {
    await expectNoFailedRequest(ShopClient.withToken(gateway, keys.storefront), order, async () => {
      await shell(withValues(fromGuide(/helm upgrade [^`]*/)));
      await shell(fromGuide(/^kubectl rollout restart .*/m));
      await untilSettled();
    });
    expect(await restartedPods()).to.deep.equal([]);
  });
});
