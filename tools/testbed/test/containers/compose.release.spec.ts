import { serviceNames } from '@ordermill/contracts/internal';
import { expect } from 'chai';
import { type DockerEngine, until } from '../../src/index.js';
import { type Compose, docker, prepareCompose, startEngineOrSkip } from './compose.js';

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
    engine = await startEngineOrSkip(this);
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
    fetch(`${url}/health/ready`, { signal: AbortSignal.timeout(10_000) })
      .then((answer) => answer.json() as Promise<{ checks: Record<string, string> }>)
      .then(({ checks }) => Object.values(checks).every((result) => result === 'ok'))
      .catch(() => false);
  const bodyOf = async <Body>(answer: Response, status: number): Promise<Body> => {
    const text = await answer.text();
    expect(answer.status, `${answer.url}: ${text}`).to.equal(status);
    return JSON.parse(text) as Body;
  };
  const get = async <Body>(path: string): Promise<Body> => bodyOf<Body>(await fetch(url + path, { headers }), 200);

  it('runs a shop that delivers an order with its voucher', async () => {
    const body = JSON.stringify({ amount: '207.00', description: 'test' });
    const { id } = await bodyOf<Order>(await fetch(`${url}/api/orders`, { method: 'POST', headers, body }), 201);
    await until(
      () => get<Order>(`/api/orders/${id}`),
      ({ status }) => status === 'delivered',
      patiently,
    );
    const findVoucher = async () =>
      (await get<List<{ readonly orderId: string }>>('/api/vouchers')).data.find(({ orderId }) => orderId === id);
    expect(await until(findVoucher, Boolean, patiently)).to.include({ amount: '5.00' });
  });

  it('shows operators the queues of all services', async () => {
    const { data } = await get<List<{ readonly service: string }>>('/api/ops/queues');
    expect(new Set(data.map(({ service }) => service))).to.have.keys(...serviceNames);
  });
});
