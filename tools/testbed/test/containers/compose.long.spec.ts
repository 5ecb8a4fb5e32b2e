import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { serviceNames } from '@ordermill/contracts';
import { expect } from 'chai';
import { type DockerEngine, repository, skipBecause, startDockerEngine, until } from '../../src/index.js';
import { type Compose, docker, prepareCompose } from './compose.js';

const headers = { Authorization: 'Bearer thisisanadmintoken', 'Content-Type': 'application/json' };
const patiently = { timeoutMs: 300_000, pauseMs: 500 };

interface Order {
  readonly id: string;
  readonly status: string;
}

interface List<Item> {
  readonly data: readonly Item[];
}

describe('Docker Compose', function () {
  this.timeout(2_400_000); // building the images may take long on the first run
  this.bail(true);
  let engine: DockerEngine | undefined;
  let compose: Compose;
  let isPrepared = false;
  let url: string;

  before(async function () {
    // Many CI machines cannot run containers, so this is no failure even with CI=true.
    engine = await startDockerEngine().catch((error: unknown) =>
      skipBecause(this, `The containers are not tested: ${(error as Error).message}`),
    );
    Object.assign(process.env, engine.env);
    compose = await prepareCompose();
    isPrepared = true;
    await down(); // a run that was killed leaves its containers and volumes
    await compose.run('build', '--quiet');
    await compose.run('up', '--detach');
    url = `http://127.0.0.1:${(await compose.run('port', 'gateway', '8000')).trim().split(':')[1]}`;
    await until(isReady, { ...patiently, goal: 'the gateway is ready' }).catch(async (error: unknown) => {
      process.stdout.write(await logs());
      throw error;
    });
  });

  afterEach(async function () {
    if (this.currentTest?.isFailed()) process.stdout.write(await logs());
    await expectNoCrash();
  });

  after(async () => {
    try {
      if (isPrepared) await down();
    } finally {
      await engine?.stop();
    }
  });

  const down = (): Promise<string> => compose.run('down', '--volumes', '--remove-orphans', '--timeout', '0');
  const logs = (): Promise<string> => compose.run('logs', '--no-color', '--tail', '30');

  /** Docker restarts a program that has ended by itself, which would hide the crash from the tests. */
  const expectNoCrash = async (): Promise<void> => {
    const ids = (await docker('ps', '--all', '--quiet', '--filter', 'name=ordermill-test')).trim().split('\n');
    const restarted = (await docker('inspect', '--format', '{{if .RestartCount}}{{.Name}}{{end}}', ...ids)).trim();
    if (restarted) throw new Error(`A container has ended: ${restarted}\n${await logs()}`);
  };
  // Docker accepts connections before the gateway does, and leaves them without an answer.
  const isReady = (): Promise<boolean> =>
    fetch(`${url}/health/ready`, { signal: AbortSignal.timeout(2_000) })
      .then((answer) => answer.json() as Promise<{ checks: Record<string, string> }>)
      .then(({ checks }) => Object.values(checks).every((result) => result === 'ok'))
      .catch(() => false);
  const bodyOf = async <Body>(answer: Response, status: number): Promise<Body> => {
    const text = await answer.text();
    expect(answer.status, `${answer.url}: ${text}`).to.equal(status);
    return JSON.parse(text) as Body;
  };
  const get = async <Body>(path: string): Promise<Body> => bodyOf<Body>(await fetch(url + path, { headers }), 200);
  const place = (): Promise<Response> =>
    fetch(`${url}/api/orders`, { method: 'POST', headers, body: JSON.stringify({ amount: '207.00', description: 'test' }) });
  const untilDelivered = (id: string): Promise<Order> =>
    until(
      () => get<Order>(`/api/orders/${id}`),
      ({ status }) => status === 'delivered',
      patiently,
    );

  it('runs a shop that delivers an order with its voucher', async () => {
    const { id } = await bodyOf<Order>(await place(), 201);
    await untilDelivered(id);
    const findVoucher = async () =>
      (await get<List<{ readonly orderId: string }>>('/api/vouchers')).data.find(({ orderId }) => orderId === id);
    expect(await until(findVoucher, Boolean, patiently)).to.include({ amount: '5.00' });
  });

  it('shows operators the queues of all services', async () => {
    const { data } = await get<List<{ readonly service: string }>>('/api/ops/queues');
    expect(new Set(data.map(({ service }) => service))).to.have.keys(...serviceNames);
  });

  it('loses no accepted order when a service is killed under load', async () => {
    const accepted: string[] = [];
    const ending = new AbortController();
    let wasKilled = false;
    const load = async (): Promise<void> => {
      while (!ending.signal.aborted) {
        const answer = await place();
        if (wasKilled && [503, 504].includes(answer.status)) await answer.body?.cancel();
        else accepted.push((await bodyOf<Order>(answer, 201)).id);
        await sleep(50);
      }
    };
    const untilAccepted = (count: number): Promise<void> =>
      until(() => ending.signal.aborted || accepted.length >= count, { ...patiently, goal: `${count} orders are accepted` });
    const kill = async (): Promise<void> => {
      await untilAccepted(20);
      wasKilled = true;
      await compose.run('kill', 'order');
      await compose.run('start', 'order');
      await untilAccepted(accepted.length + 20);
    };
    // The first that ends or fails ends the others.
    const tasks = [kill, load, load, load].map((task) => task().finally(() => ending.abort()));
    await Promise.allSettled(tasks);
    await Promise.all(tasks);
    for (const id of accepted) await untilDelivered(id);
  });

  it('runs the command line', async () => {
    const settings = ['SERVICE=cli', `BASE=${compose.base}`].flatMap((setting) => ['--build-arg', setting]);
    await docker(
      'build',
      '--file',
      join(repository, 'docker/Dockerfile'),
      ...settings,
      '--tag',
      'ordermill-test/cli',
      repository,
    );
    expect(await docker('run', '--rm', '--read-only', 'ordermill-test/cli', '--help')).to.include('dead-letters');
  });
});
