import { randomUUID } from 'node:crypto';
import { type Operation, operations, problems, type RequestExample } from '@ordermill/contracts';
import { until } from '@ordermill/testbed';
import { expect } from 'chai';
import { clientOf } from '../support/client.js';
import { ownPostgres, startStandalone } from '../support/system.js';
import { exampleDataIn } from './support/example-data.js';
import { oidcSettings } from './support/oidc-settings.js';
import { send, tokens } from './support/send.js';
import { expectDocumented, type SeenAnswer, ServedDocument } from './support/served-document.js';
import { theShop } from './support/shop.js';

const statusOf = ({ leadsTo }: RequestExample): number => (typeof leadsTo === 'number' ? leadsTo : problems[leadsTo].status);

const isElsewhere = ({ onlyWith }: Operation): boolean => onlyWith === 'AUTH_MODE=oidc' || onlyWith === 'PAYMENT_GATEWAY=stripe';

describe('The documented API', () => {
  const urls = { here: '', elsewhere: '' };
  let document: ServedDocument;
  let ready: ReturnType<typeof exampleDataIn>;

  before(async () => {
    const { url, databaseUrl } = await theShop();
    urls.here = url;
    // On a shared database it would fire the refund timers of the simulated gateway.
    const settings = { ...(await oidcSettings()), DATABASE_URL: await ownPostgres() };
    // Its few examples stay below the rate limit, which a later test exceeds.
    urls.elsewhere = (await startStandalone({ ...settings, RATE_LIMIT_PER_MINUTE: '30' })).url;
    document = await ServedDocument.at(urls.here);
    ready = exampleDataIn({ client: clientOf(urls.here), admin: clientOf(urls.here, tokens.admin), databaseUrl });
  });

  const urlOf = (operation: Operation): string => (isElsewhere(operation) ? urls.elsewhere : urls.here);
  const expectAsDocumented = ({ path, method }: Operation, answer: SeenAnswer): void =>
    expectDocumented(answer, document.answer(path, method, answer.status));

  it('has an example of every operation', () => {
    expect(document.operationIds.toSorted()).to.deep.equal(Object.keys(operations).sort());
    for (const [id, { examples }] of Object.entries(operations)) expect(Object.keys(examples), id).to.not.deep.equal([]);
  });

  for (const [id, operation] of Object.entries(operations)) {
    const { method, access, examples } = operation;
    const isRepeatable = method === 'post' && access !== 'anyone';

    for (const [name, example] of Object.entries(examples))
      it(`answers the example "${name}" of ${id} as documented`, async () => {
        const token = tokens[example.role ?? access];
        const request = await ready(example);
        const headers = isRepeatable ? { 'Idempotency-Key': randomUUID() } : {};
        const answer = await send(urlOf(operation), operation, request, { token, headers });
        expect(answer.status, answer.text).to.equal(statusOf(example));
        expectAsDocumented(operation, answer);
        if (typeof example.leadsTo === 'string') expect(JSON.parse(answer.text)).to.include({ code: example.leadsTo });
        if (!isRepeatable || [400, 403, 404].includes(answer.status)) return;
        const again = await send(urlOf(operation), operation, request, { token, headers });
        expect([again.status, again.text]).to.deep.equal([answer.status, answer.text]);
        expect(again.headers.get('idempotent-replayed')).to.equal('true');
        expectAsDocumented(operation, again);
      });

    if (access === 'anyone') continue;
    const [example = { summary: '', leadsTo: 200 }] = Object.values(examples);

    it(`refuses ${id} as documented without a token, with a wrong one, or without the role`, async () => {
      const strangers = access === 'admin' ? [undefined, 'wrong', tokens.user] : [undefined, 'wrong'];
      for (const stranger of strangers) {
        const answer = await send(urls.here, operation, example, { token: stranger });
        expect(answer.status).to.equal(stranger === tokens.user ? 403 : 401);
        expectAsDocumented(operation, answer);
      }
    });
  }

  it('has headers with the rate limit and the time of the next request', async () => {
    const { getOrder: operation } = operations;
    const [example] = Object.values(operation?.examples ?? {});
    if (!operation || !example) return expect.fail('there is no such operation');
    const seen = await until(
      () => send(urls.elsewhere, operation, example),
      ({ status }) => status === 429,
    );
    expectAsDocumented(operation, seen);
    expect([...seen.headers.keys()]).to.include.members(['ratelimit', 'ratelimit-policy', 'retry-after']);
  });

  it('streams what happens in the shape that it names', async () => {
    const gone = new AbortController();
    const headers = { Authorization: `Bearer ${tokens.user}` };
    const { body } = await fetch(`${urls.here}/api/orders/stream`, { headers, signal: gone.signal });
    const { id } = await clientOf(urls.here).place({ amount: 207, description: 'test' });
    let text = '';
    for await (const chunk of body ?? []) {
      text += Buffer.from(chunk as Uint8Array).toString();
      if (/^event: ?payment\.confirmed$/m.test(text) && text.endsWith('\n\n')) break;
    }
    gone.abort();
    const events = text.split('\n\n').filter((event) => event.includes(id));
    expect(events).to.have.length.above(1);
    const validate = document.schema('OrderUpdate');
    for (const event of events) {
      const field = (name: string): string => new RegExp(`^${name}: ?(.+)$`, 'm').exec(event)?.[1] ?? '';
      const [type, data] = [field('event'), field('data')];
      expect(validate(JSON.parse(data)), `${event}\n${JSON.stringify(validate.errors)}`).to.equal(true);
      expect(JSON.parse(data)).to.include({ orderId: id, type });
    }
  });
});
