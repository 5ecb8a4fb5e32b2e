import { rm } from 'node:fs/promises';
import { Agent, request } from 'node:http';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { skipWithoutRabbitmq, temporaryDirectory, until } from '@ordermill/testbed';
import { expect } from 'chai';
import { z } from 'zod';
import { checkServices } from '../src/checks.js';
import { deliveredWithVoucher } from '../src/histories.js';
import { untilIdle } from '../src/idle.js';
import { createRandom } from '../src/random.js';
import { Recorder } from '../src/recorder.js';
import { readArchive, readServices } from '../src/stored-state.js';
import { type ChaosSystem, startChaosSystem } from '../src/system.js';

const connections = 6;

describe('A rolling restart of every replica under load', () => {
  const ended: string[] = [];
  let directory: string;
  let system: ChaosSystem | undefined;
  let recorder: Recorder | undefined;

  before(async function () {
    skipWithoutRabbitmq(this);
    directory = await temporaryDirectory('ordermill-rolling-');
    system = await startChaosSystem({
      directory,
      users: ['demo'],
      env: { DISPATCH_DELAY_MS: '50', DELIVERY_DELAY_MS: '50' },
      onUnexpectedEnd: (name, exit) => void ended.push(`${name}: ${exit}`),
    });
    recorder = await Recorder.start(system.servers.broker.url);
  });
  after(async () => {
    await recorder?.stop();
    await system?.stop();
    await rm(directory, { recursive: true, force: true });
  });

  it('fails no request and loses no message', async function () {
    // Eight replicas start one after the other, and the load leaves each little of a busy machine.
    this.timeout(900_000);
    if (!system || !recorder) return expect.fail('the system did not start');
    const { servers, processes } = system;
    const client = new KeepAliveClient(processes.gateway.url, 'demo', connections);
    const accepted: string[] = [];
    const failures: string[] = [];
    const readiness: string[] = [];
    const over = new AbortController();
    const random = createRandom(1);
    const use = async (): Promise<void> => {
      while (!over.signal.aborted) {
        const placed = await client.place();
        if (placed.id === undefined) failures.push(placed.outcome);
        else accepted.push(placed.id);
        for (const path of ['/api/orders?limit=1', '/api/payments?limit=1', '/api/vouchers?limit=1']) {
          const outcome = await client.get(path);
          if (outcome !== '200') failures.push(`${path}: ${outcome}`);
        }
        await sleep(random.fraction() * 40);
      }
    };
    const load = Promise.all(Array.from({ length: connections }, use));
    try {
      for (const replica of Object.values(processes.services).flat()) {
        const acceptedBefore = accepted.length;
        const seen = watchReadiness(replica.url);
        expect(await replica.end('SIGTERM'), replica.name).to.equal(0);
        readiness.push(...(await seen));
        replica.start();
        await replica.ready();
        expect(accepted.length, `orders accepted while ${replica.name} was replaced`).to.be.greaterThan(acceptedBefore);
      }
    } finally {
      over.abort();
      await load;
      client.close();
    }
    expect(failures).to.deep.equal([]);
    // On a busy machine not every replica answers 503 before it closes its port.
    expect(readiness.filter((said) => said !== '200')).to.include.members(['503', 'refused']);
    expect(['200', '503', 'refused']).to.include.members(readiness);

    const { signal } = new AbortController();
    await untilIdle({ servers, longestMs: 60_000, signal });
    const services = await readServices(servers.database.url);
    const archived = await readArchive(servers.database.url);
    const expectations = { accepted, expected: () => [deliveredWithVoucher], published: recorder.events, archived };
    expect(checkServices(services, expectations)).to.deep.equal([]);
    expect(ended).to.deep.equal([]);
  });
});

interface Reply {
  /** The status, or the error. */
  readonly outcome: string;
  readonly body: string;
}

const order = z.object({ id: z.uuid() });

/** A user who keeps connections open and never repeats a request. */
class KeepAliveClient {
  private readonly agent: Agent;

  constructor(
    private readonly url: string,
    private readonly token: string,
    maxSockets: number,
  ) {
    this.agent = new Agent({ keepAlive: true, maxSockets });
  }

  /** Places an order that is paid and earns a voucher. */
  async place(): Promise<{ readonly id?: string; readonly outcome: string }> {
    const { outcome, body } = await this.call('POST', '/api/orders', JSON.stringify({ amount: 207, description: 'test' }));
    return outcome === '201' ? { outcome, id: order.parse(JSON.parse(body)).id } : { outcome: `${outcome} ${body}` };
  }

  async get(path: string): Promise<string> {
    return (await this.call('GET', path)).outcome;
  }

  close(): void {
    this.agent.destroy();
  }

  private call(method: string, path: string, body?: string): Promise<Reply> {
    return new Promise((resolve) => {
      const fail = (error: unknown): void => resolve({ outcome: String(error), body: '' });
      const headers = { Authorization: `Bearer ${this.token}`, 'Content-Type': 'application/json' };
      const call = request(this.url + path, { agent: this.agent, method, headers }, (answer) => {
        text(answer).then((content) => resolve({ outcome: String(answer.statusCode), body: content }), fail);
      });
      call.on('error', fail).end(body);
    });
  }
}

// Connections that are not accepted yet when the server closes its port are reset.
const isRefusal = /^(ECONNREFUSED|ECONNRESET)$/;

const ask = (url: string): Promise<string> =>
  new Promise((resolve) => {
    const asking = request(`${url}/health/ready`, { agent: false }, (answer) => {
      answer.resume();
      answer.on('end', () => resolve(String(answer.statusCode)));
    });
    asking.on('error', (error) => resolve('code' in error && isRefusal.test(String(error.code)) ? 'refused' : String(error)));
    asking.end();
  });

/** Asks a replica over new connections until it refuses them. Returns the distinct answers in a row. */
const watchReadiness = (url: string): Promise<readonly string[]> => {
  const seen: string[] = [];
  const read = async (): Promise<readonly string[]> => {
    const said = await ask(url);
    if (said !== seen.at(-1)) seen.push(said);
    return seen;
  };
  return until(read, (answers) => answers.at(-1) === 'refused', { goal: `${url} refuses connections`, pauseMs: 5 });
};
