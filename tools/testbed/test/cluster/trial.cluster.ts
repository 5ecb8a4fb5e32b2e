import { serviceNames } from '@ordermill/contracts/internal';
import { expect } from 'chai';
import { succeeds } from '../../src/commands.js';
import { repository, ShellCommand, until } from '../../src/index.js';
import { portalScript } from '../support/newcomer.js';
import { fromGuide, shell } from './guide.js';
import { kubectl, patiently, restartedPods, untilSettled, useNamespace } from './kubectl.js';
import { type List, type Order, ShopClient, trialOrder } from './shop.js';

describe('The trial, as the guide describes it', function () {
  this.bail(true);
  const url = 'http://localhost:8000';
  let portForward: ShellCommand | undefined;
  let demo: ShopClient;

  after(() => portForward?.end('SIGTERM'));
  useNamespace('trial');

  const signIn = async (name: string): Promise<ShopClient> => {
    const headers = { 'Content-Type': 'application/json', Origin: url };
    const response = await fetch(`${url}/auth/sign-in`, { method: 'POST', headers, body: JSON.stringify({ name }) });
    expect(response.ok, await response.text()).to.equal(true);
    const [cookie = ''] = response.headers.getSetCookie().map((line) => line.replace(/;.*/, ''));
    return new ShopClient(url, { Cookie: cookie, Origin: url });
  };

  it('installs without a crash, and serves the portal', async () => {
    await shell(fromGuide(/^helm install ordermill docker\/helm$[^]*?(?=^kubectl port-forward)/m));
    portForward = new ShellCommand(fromGuide(/^kubectl port-forward .*/m), { cwd: repository });
    await portForward.printed('Forwarding from');
    expect(await portalScript(url)).to.include('/auth/session');
    expect(await restartedPods()).to.deep.equal([]);
  });

  it('lets demo sign in and place an order, which is delivered and earns a voucher', async () => {
    demo = await signIn('demo');
    const { id } = await demo.post<Order>('/api/orders', trialOrder);
    await demo.untilStatus(id, 'delivered');
    await demo.untilVoucherFor(id);
  });

  it('lets admin sign in and see the queues of all services', async () => {
    const { data } = await (await signIn('admin')).get<List<{ readonly service: string }>>('/api/ops/queues');
    expect(new Set(data.map(({ service }) => service))).to.have.keys(...serviceNames);
  });

  it('keeps its data and resumes when the pods of PostgreSQL and RabbitMQ are deleted', async () => {
    const { id: earlier } = await demo.post<Order>('/api/orders', trialOrder);
    await kubectl('delete', 'pod', 'ordermill-postgresql-0', 'ordermill-rabbitmq-0');
    await untilSettled();
    await until(() => succeeds(demo.get(`/api/orders/${earlier}`)), patiently('the shop answers again'));
    const { id: later } = await demo.post<Order>('/api/orders', trialOrder);
    for (const id of [earlier, later]) await demo.untilStatus(id, 'delivered');
  });

  it('deletes everything when it is uninstalled, including the data', async () => {
    await shell(fromGuide(/helm uninstall [^`]*/));
    const remaining = (): Promise<string> => kubectl('get', 'all,secrets,persistentvolumeclaims', '--output', 'name');
    await until(async () => (await remaining()) === '', patiently('the namespace is empty'));
  });
});
