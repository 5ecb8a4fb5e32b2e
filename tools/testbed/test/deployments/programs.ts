import { once } from 'node:events';
import { rm } from 'node:fs/promises';
import { type IncomingMessage, request } from 'node:http';
import { json } from 'node:stream/consumers';
import { expect } from 'chai';
import {
  freePorts,
  mainOf,
  programOrSkip,
  type Servers,
  ServiceProcess,
  skipWithoutRabbitmq,
  startServers,
  temporaryDirectory,
  until,
} from '../../src/index.js';
import { chartDeployment, type Deployment } from './settings.js';

const loopback = new URL('../support/loopback-program.js', import.meta.url).href;
export const withoutDelays = { DISPATCH_DELAY_MS: '0', DELIVERY_DELAY_MS: '0' };

interface Body {
  readonly id: string;
  readonly status: string;
  readonly url: string;
  readonly data: readonly { readonly orderId: string; readonly amount: string }[];
}

/** Adds the hooks that start the servers, and that end the programs after each test. Call it in a `describe`. */
export const useServers = () => {
  let directory: string | undefined;
  let servers: Servers | undefined;
  let processes: readonly ServiceProcess[] = [];

  before(async function () {
    skipWithoutRabbitmq(this);
    directory = await temporaryDirectory('ordermill-deployments-');
    servers = await startServers(directory);
  });
  afterEach(() => Promise.all(processes.map((each) => each.end('SIGKILL'))));
  after(async () => {
    await servers?.stop();
    if (directory) await rm(directory, { recursive: true });
  });

  /** Only the ports and the accounts of the two servers differ from the deployment. Resolves with the URL of the gateway. */
  const start = async ({ containers, database, broker }: Deployment): Promise<string> => {
    const ports = await freePorts(containers.length);
    const origins = new Map([
      [database, servers?.database.url],
      [broker, servers?.broker.url],
      ...containers.map(({ name, env }, index) => [`${name}:${env['PORT']}`, `http://${name}:${ports[index]}`] as const),
    ]);
    const localize = ([name, value]: readonly [string, string]): readonly [string, string] => {
      if (!name.endsWith('_URL') || name === 'PUBLIC_URL') return [name, value];
      const { host, pathname } = new URL(value);
      const origin = origins.get(host);
      if (origin === undefined) throw new Error(`${name} names ${host}, where nothing listens`);
      return [name, new URL(pathname, origin).href];
    };
    processes = containers.map(({ program, env }, index) => {
      const local = { ...Object.fromEntries(Object.entries(env).map(localize)), NODE_OPTIONS: `--import=${loopback}` };
      return new ServiceProcess({ name: program, program: mainOf(program), port: ports[index] ?? 0, env: local });
    });
    for (const each of processes) each.start();
    const timeout = AbortSignal.timeout(240_000);
    await Promise.all(processes.map((each) => each.ready(timeout)));
    return processes.find(({ name }) => name === 'gateway')?.url ?? '';
  };

  /** Resolves with a function that calls the gateway, and checks the status of the answer. */
  const expectShop = async (deployment: Deployment, publicUrl: string) => {
    const gateway = await start(deployment);
    const call = async (path: string, status = 200, body?: object, host = new URL(publicUrl).host): Promise<Body> => {
      const headers = { host, authorization: 'Bearer thisisanadmintoken', 'content-type': 'application/json' };
      const sent = request(gateway + path, { method: body ? 'POST' : 'GET', headers, agent: false }).end(JSON.stringify(body));
      const [response] = (await once(sent, 'response')) as [IncomingMessage];
      const answer = await json(response);
      expect(response.statusCode, `${path}: ${JSON.stringify(answer)}`).to.equal(status);
      return answer as Body;
    };

    const unpaid = await call('/api/orders', 201, { amount: '207.00', paymentMode: 'manual' });
    const { id } = await call('/api/orders', 201, { amount: '207.00', description: 'test' });
    await until(
      () => call(`/api/orders/${id}`),
      ({ status }) => status === 'delivered',
    );
    await until(
      () => call('/api/vouchers'),
      ({ data }) => data.some(({ orderId, amount }) => orderId === id && amount === '5.00'),
    );
    await until(
      () => call('/api/payments'),
      ({ data }) => data.some(({ orderId }) => orderId === unpaid.id),
    );
    const page = await call(`/api/payments/${unpaid.id}/checkout`, 200, {});
    expect(new URL(page.url).origin).to.equal(publicUrl);
    for (const path of ['/api/events', '/api/ops/dead-letters']) await call(path);
    return call;
  };

  return { expectShop };
};

export const trialChart = async (test: Mocha.Context, ...values: readonly string[]): Promise<Deployment> => {
  const helm = programOrSkip(test, 'helm');
  const delays = Object.entries(withoutDelays).map(([name, value]) => `env.order.${name}=${value}`);
  return chartDeployment(helm, [...values, ...delays]);
};
