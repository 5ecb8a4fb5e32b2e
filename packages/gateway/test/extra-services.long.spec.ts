import { once } from 'node:events';
import { get, type IncomingMessage } from 'node:http';
import { json } from 'node:stream/consumers';
import { serviceNames } from '@ordermill/contracts/internal';
import { testServerUrl } from '@ordermill/testbed/eventing';
import { createLogger } from '@ordermill/service-kit';
import { clientHeader, createClientSigner } from '@ordermill/service-kit/internal';
import { freePort, mainOf, type Program, startProgram, stopPrograms } from '@ordermill/testbed';
import { expect } from 'chai';
import { createHttpUpstream } from '../src/upstream.js';
import { echo, echoed, gatewayOf, listening, unusedUrl } from './support/servers.js';

describe('The gateway with EXTRA_SERVICES', () => {
  afterEach(stopPrograms);

  /** One server stands for all of Ordermill's own services. */
  const startGateway = async (env: Readonly<Record<string, string>>): Promise<{ program: Program; url: string }> => {
    const shop = await listening((_request, response) => void response.end('shop'));
    const urls = [...serviceNames, 'operations'].map((name) => [`${name.replace('-', '_').toUpperCase()}_URL`, shop] as const);
    const PORT = String(await freePort());
    const common = { PORT, DATABASE_URL: testServerUrl(), AUTH_STATIC_TOKENS: 'token=demo', ...Object.fromEntries(urls) };
    return { program: startProgram(mainOf('gateway'), { ...common, ...env }), url: `http://127.0.0.1:${PORT}` };
  };

  it('signs the address and protocol that the trusted proxy reports, whatever the client sends', async () => {
    const env = { EXTRA_SERVICES: 'mail', MAIL_URL: await listening(echo), TRUST_PROXY: '1', IDEMPOTENCY_SECRET: 'shared' };
    const { program, url } = await startGateway(env);
    await program.says(/"msg":"ready"/);
    const sign = createClientSigner(env);
    const headers = {
      'X-Forwarded-For': '192.0.2.1, 203.0.113.7',
      'X-Forwarded-Proto': 'https',
      [clientHeader]: sign({ ip: '192.0.2.1', protocol: 'http' }),
      Connection: `close, ${clientHeader}`,
    };
    const [response] = (await once(get(`${url}/api/mail`, { headers }), 'response')) as [IncomingMessage];
    expect(await json(response)).to.have.nested.property(
      `headers.${clientHeader}`,
      sign({ ip: '203.0.113.7', protocol: 'https' }),
    );
  });

  it('forwards their routes unchanged, and is ready while one of them is down', async () => {
    const { program, url } = await startGateway({
      EXTRA_SERVICES: 'gift-cards,mail',
      GIFT_CARDS_URL: await listening(echo),
      MAIL_URL: await unusedUrl(),
    });
    await program.says(/"msg":"ready"/);

    // A signed webhook has no token, and its signature covers every byte.
    const body = '{ "paid":\ttrue }\n';
    const webhook = await fetch(`${url}/api/gift-cards/webhook?v=1`, { method: 'POST', body, headers: { signature: 'abc' } });
    expect(await echoed(webhook)).to.nested.include({ url: '/api/gift-cards/webhook?v=1', body, 'headers.signature': 'abc' });
    expect((await fetch(`${url}/api/gift-cards-old`)).status).to.equal(404);

    const down = await fetch(`${url}/api/mail`);
    expect([down.status, await down.text()].join()).to.match(/^503,.*The mail service cannot be reached/);
    const { checks } = (await (await fetch(`${url}/health/ready`)).json()) as { checks: object };
    expect(checks).to.have.keys(...serviceNames, 'sessions');
  });

  it('does not start without the URL of each', async () => {
    const { program } = await startGateway({ EXTRA_SERVICES: 'gift-cards' });
    expect(await program.exited).to.equal(1);
    expect(program.stderr()).to.match(/GIFT_CARDS_URL: must be the http or https URL of the service.*it is not set/);
  });

  it('refuses a service whose path belongs to Ordermill', async () => {
    const upstream = createHttpUpstream({ name: 'order', urls: [await listening(echo)], log: createLogger('silent') });
    const starting = gatewayOf(upstream, upstream, upstream, upstream, { extraUpstreams: { orders: upstream } });
    expect(await starting.catch(String)).to.include('Rename the service "orders"');
  });
});
