import { judgeStatus } from '@ordermill/contracts/internal';
import type { StatusResponse, SystemProblem } from '@ordermill/contracts/library';
import { createLogger } from '@ordermill/service-kit';
import { expect } from 'chai';
import sinon from 'sinon';
import { createHttpUpstream } from '../src/upstream.js';
import { endAfterTest, gatewayOf, listening, unusedUrl } from './support/servers.js';

type Answers = Readonly<Record<string, readonly [status: number, body: object]>>;

describe('The problems that the gateway adds', () => {
  let requests: string[];
  beforeEach(() => {
    requests = [];
  });

  const startReplica = (answers: Answers | 'down'): Promise<string> => {
    if (answers === 'down') return unusedUrl();
    return listening(({ url = '' }, response) => {
      requests.push(url);
      const [status, body] = answers[url] ?? [404, {}];
      response.writeHead(status, { 'Content-Type': 'application/json' }).end(JSON.stringify(body));
    });
  };
  const upstreamOf = async (...replicas: readonly (Answers | 'down')[]) =>
    createHttpUpstream({ name: 'any', urls: await Promise.all(replicas.map(startReplica)), log: createLogger('silent') });

  const readyWith = (checks: object): Answers => ({ '/health/ready': [200, { status: 'ready', checks }] });
  const ready = readyWith({ database: 'ok', migrations: 'ok', consumer: 'ok', relay: 'ok' });
  const unready = (checks: object): Answers => ({ '/health/ready': [503, { status: 'unavailable', checks }] });
  const links = (service: string, ...codes: string[]): Answers => ({
    '/health/links': [200, { service, problems: codes.map((code) => ({ code, message: 'Look.' })) }],
  });
  const broken = links('payment', 'database_unavailable');

  const cases: Record<string, readonly [replicas: readonly (Answers | 'down')[], ...expected: string[]]> = {
    'a working replica beside a ready one of 0.5.0': [[links('payment'), ready]],
    'an unready replica of 0.5.0': [[links('payment'), unready({ database: 'unreachable' })], 'error service_unready'],
    'a replica that is down beside one that runs': [[ready, 'down'], 'warning service_unreachable'],
    'a replica that starts beside one that runs': [[ready, unready({ service: 'starting' })], 'warning service_unreachable'],
    'a replica that opens its routes between the two requests, beside one that runs': [
      [ready, { '/health/links': [503, { code: 'starting' }], ...unready({ database: 'ok', consumer: 'not attached' }) }],
      'warning service_unreachable',
    ],
    'no running replica': [['down', unready({ service: 'starting' })], 'error service_unreachable'],
    'replicas that take requests but cannot write': [[ready, broken, broken], 'error database_unavailable'],
    'a replica that refuses the token': [
      [ready, { ...links('payment'), '/api/payments?limit=1': [401, {}] }],
      'error service_unready',
    ],
    'the URL of another service': [[links('voucher')], 'error wrong_service'],
    'the URL of the operations service': [[readyWith({ operations: 'ok' })], 'error wrong_service'],
    'the URL of a server that answers everything': [[{ '/health/ready': [200, {}] }], 'error wrong_service'],
    'the URL of an unknown server': [[{}], 'error service_unready'],
  };

  for (const [name, [replicas, ...expected]] of Object.entries(cases))
    it(`are ${expected.join() || 'none'} for ${name}`, async () => {
      const others = await upstreamOf({ ...ready, '/api/ops/problems': [200, { data: [] }] });
      const extraUpstreams = { 'without-health-routes': await upstreamOf({}) };
      const { url } = await gatewayOf(others, await upstreamOf(...replicas), others, others, { extraUpstreams });
      const { data } = (await (await fetch(`${url}/api/ops/problems`)).json()) as { data: SystemProblem[] };
      expect(data.map(({ severity, code }) => `${severity} ${code}`)).to.deep.equal(expected);
    });

  it('are an error for a frozen replica beside one that runs, because it still accepts connections', async () => {
    const timeout = new AbortController();
    const frozen = await listening(() => timeout.abort(new DOMException('late', 'TimeoutError')));
    const payment = createHttpUpstream({ name: 'any', urls: [frozen, await startReplica(ready)], log: createLogger('silent') });
    const { url } = await gatewayOf(await upstreamOf({ '/api/ops/problems?service=payment': [200, { data: [] }] }), payment);
    endAfterTest(() => sinon.restore());
    sinon.stub(AbortSignal, 'timeout').callThrough().onFirstCall().returns(timeout.signal);
    const { data } = (await (await fetch(`${url}/api/ops/problems?service=payment`)).json()) as { data: SystemProblem[] };
    expect(data.map(({ severity, code }) => `${severity} ${code}`)).to.deep.equal(['error service_unready']);
  });

  it('are judged together with the status, so that a service without its database is not called stopped', async () => {
    const numbers = {
      unpublished: 0,
      lagSeconds: 0,
      queued: 0,
      consumers: null,
      retrying: 0,
      deadLetters: 0,
      timers: 0,
      failingTimers: 0,
    };
    const stopped = { service: 'payment', code: 'no_relay', severity: 'error', message: 'Start it.', stopped: true } as const;
    const others = await upstreamOf({
      ...ready,
      '/api/ops/status': [200, judgeStatus([{ service: 'payment', ...numbers }], [stopped])],
    });
    const { url } = await gatewayOf(others, await upstreamOf(broken), others, others);
    const { services, problems, outages } = (await (await fetch(`${url}/api/ops/status`)).json()) as StatusResponse;
    expect(problems.map(({ code }) => code)).to.deep.equal(['database_unavailable']);
    expect([services[0]?.state, outages[0]?.server]).to.deep.equal(['no database', 'PostgreSQL']);
  });

  it('are neither checked nor shown for a caller who is no admin', async () => {
    const { url } = await gatewayOf(await upstreamOf({ ...broken, '/api/ops/problems': [401, { code: 'unauthenticated' }] }));
    const answer = await fetch(`${url}/api/ops/problems`);
    expect([answer.status, await answer.json()]).to.deep.equal([401, { code: 'unauthenticated' }]);
    expect((await fetch(`${url}/health/links`)).status).to.equal(404);
    expect(requests).to.deep.equal(['/api/ops/problems']);
  });
});
