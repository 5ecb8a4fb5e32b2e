import { createLogger } from '@ordermill/service-kit';
import { expect } from 'chai';
import { createHttpUpstream, type Upstream } from '../src/upstream.js';
import { gatewayOf, listening, unusedUrl } from './support/servers.js';

const path = '/api/orders/00000000-0000-4000-8000-000000000001/history';
const events = [
  { type: 'payment.confirmed', time: '2026-01-01T00:00:00.000Z' },
  { type: 'payment.refunded', time: '2026-01-03T00:00:00.000Z' },
];
const refunds = [
  { id: 'r', amount: '5.00', note: 'Cracked lid.', notedBy: 'eve', createdAt: '2026-01-02T00:00:00.000Z' },
  { id: 's', note: null },
];

const at = (url: string): Upstream => createHttpUpstream({ name: 'a', urls: [url], log: createLogger('silent') });

const answering = async (body: object): Promise<Upstream> =>
  at(
    await listening(({ headers }, response) => {
      if (headers.authorization === 'Bearer admin')
        response.writeHead(200, { 'Content-Type': 'application/json' }).end(JSON.stringify(body));
      else response.writeHead(401, { 'WWW-Authenticate': 'Bearer' }).end();
    }),
  );

const historyAt = async ({ url }: { readonly url: string }): Promise<unknown> =>
  (await fetch(url + path, { headers: { Authorization: 'Bearer admin' } })).json();

describe('The history of an order at the gateway', () => {
  const incomplete = { data: events, unavailable: ['payment'] };

  it('gets the notes of refunds from the payment service', async () => {
    const history = await historyAt(await gatewayOf(await answering(incomplete), await answering({ currency: 'EUR', refunds })));
    expect(history)
      .to.have.keys('data')
      .and.nested.include({ 'data.length': 3, 'data[1].actor': 'eve', 'data[1].data.text': 'Cracked lid.' });
  });

  it('says that they are missing while the payment service is down', async () => {
    expect(await historyAt(await gatewayOf(await answering(incomplete), at(await unusedUrl())))).to.deep.equal(incomplete);
  });

  it('stays as it is for other roles, and so does a refusal', async () => {
    const gateway = await gatewayOf(await answering({ data: events }), await answering({ currency: 'EUR', refunds }));
    expect(await historyAt(gateway)).to.deep.equal({ data: events });
    const { status, headers } = await fetch(gateway.url + path);
    expect([status, headers.get('WWW-Authenticate')]).to.deep.equal([401, 'Bearer']);
  });
});

describe('An export at the gateway', () => {
  it('begins before the service has ended it, and fails when the service aborts it', async () => {
    let abort = (): void => undefined;
    const service = await listening((_request, response) => {
      response.writeHead(200, { 'Content-Type': 'text/csv' }).write('head\r\n');
      abort = () => void response.destroy();
    });
    const reader = (await fetch(`${(await gatewayOf(at(service))).url}/api/orders/export`)).body?.getReader();
    expect(await reader?.read()).to.include({ done: false });
    abort();
    expect(await reader?.read().catch((error: unknown) => error)).to.be.an('error');
  });
});
