import { randomUUID } from 'node:crypto';
import { until } from '@ordermill/testbed';
import { expect } from 'chai';
import { cleanUp } from '../../support/clean-up.js';
import { withDatabase } from '../../support/histories.js';
import { skipWithoutBroker } from '../../support/system.js';
import { type Replicas, startReplicas } from './system.js';

const creditCardDetails = { number: '4242424242424242', cvt: '0987', expiry: '12/34' };

describe('A repeated request', () => {
  let system: Replicas;

  before(async function () {
    skipWithoutBroker(this);
    system = await startReplicas();
  });
  after(cleanUp);

  const send = async (path: string, body: object, key: string) => {
    const headers = { Authorization: 'Bearer thisisajwttoken', 'Content-Type': 'application/json', 'Idempotency-Key': key };
    const answer = await fetch(system.url + path, { method: 'POST', headers, body: JSON.stringify(body) });
    const [location, etag, type] = ['location', 'etag', 'content-type'].map((name) => answer.headers.get(name));
    const seen = { status: answer.status, location, etag, type, body: await answer.text() };
    return { seen, replayed: answer.headers.get('idempotent-replayed') === 'true' };
  };
  const order = (description: string) => ({ amount: '20.00', description, paymentMode: 'manual' });
  const placed = (description: string) =>
    withDatabase(system.databaseUrl, 'order', async (client) => {
      const { rows } = await client.query<{ id: string }>('select id from orders where description = $1', [description]);
      return rows.map(({ id }) => id);
    });
  const chargesOf = (id: string) =>
    withDatabase(
      system.databaseUrl,
      'payment',
      async (client) =>
        (await client.query('select 1 from simulated_charges where order_id = $1 and code is null', [id])).rowCount,
    );
  const payable = async (description: string): Promise<string> => {
    const { id } = await system.client.place(order(description));
    await until(
      () => system.client.call(`/api/payments/${id}`),
      ({ ok }) => ok,
    );
    return id;
  };

  it('places one order for twenty simultaneous requests, with one response', async () => {
    const key = randomUUID();
    const answers = await Promise.all(Array.from({ length: 20 }, () => send('/api/orders', order('twenty'), key)));
    const [first] = answers;
    expect(first?.seen).to.include({ status: 201 });
    for (const { seen } of answers) expect(seen).to.deep.equal(first?.seen);
    expect(answers.filter(({ replayed }) => !replayed)).to.have.length(1);
    expect(await placed('twenty')).to.have.length(1);
  });

  it('charges a card once for ten simultaneous requests, with one response', async () => {
    const id = await payable('card');
    const key = randomUUID();
    const answers = await Promise.all(
      Array.from({ length: 10 }, () => send(`/api/payments/pay/${id}`, { creditCardDetails }, key)),
    );
    for (const { seen } of answers) expect(seen).to.deep.equal(answers[0]?.seen).and.to.include({ status: 200 });
    expect(await chargesOf(id)).to.equal(1);
    expect((await system.client.payment(id)).attempts).to.have.length(1);
  });

  it('repeats a decline, accepts another card with another key, and stores nothing of either card', async () => {
    const id = await payable('declined');
    const declined = { creditCardDetails: { ...creditCardDetails, number: '4000000000000002' } };
    const key = randomUUID();
    const first = await send(`/api/payments/pay/${id}`, declined, key);
    expect(first.seen).to.include({ status: 402 });
    expect(await send(`/api/payments/pay/${id}`, declined, key)).to.deep.equal({ seen: first.seen, replayed: true });
    expect((await send(`/api/payments/pay/${id}`, { creditCardDetails }, key)).seen.body).to.contain('idempotency_key_reused');
    expect((await send(`/api/payments/pay/${id}`, { creditCardDetails }, randomUUID())).seen.status).to.equal(200);
    const { rows } = await withDatabase(system.databaseUrl, 'payment', (client) =>
      client.query<{ row: string }>('select a::text as row from eventing.answers a'),
    );
    expect(rows).to.have.length.at.least(2);
    for (const { row } of rows) expect(row).to.not.match(/4242424242424242|4000000000000002|(?<![\w.-])0987(?![\w-])/);
  });

  it('takes effect once, also when every process is killed before the response', async () => {
    const orders = Array.from({ length: 20 }, (_, index) => ({ key: randomUUID(), body: order(`killed ${index}`) }));
    const ids = await Promise.all(Array.from({ length: 8 }, (_, index) => payable(`killed while paid ${index}`)));
    const payments = ids.map((id) => ({ key: randomUUID(), path: `/api/payments/pay/${id}` }));
    const requests = [
      ...orders.map(
        ({ key, body }) =>
          () =>
            send('/api/orders', body, key),
      ),
      ...payments.map(
        ({ key, path }) =>
          () =>
            send(path, { creditCardDetails }, key),
      ),
    ];
    // One at a time, because a request that waits five seconds for a pooled connection gets 503, and a busy machine needs that long for all.
    const sendAll = async () => {
      const sent: Awaited<ReturnType<typeof send>>[] = [];
      for (const request of requests) sent.push(await request());
      return sent;
    };
    const interrupted = Promise.allSettled(requests.map((request) => request()));
    await until(
      () => placed('killed 0'),
      (found) => found.length > 0,
    );
    await Promise.all((['order', 'payment'] as const).flatMap((name) => [system.restart(name, 0), system.restart(name, 1)]));
    await interrupted;
    const answers = await sendAll();
    // A payment that had not reached the gateway is declined: it can be tried again under another key.
    const isUnprocessed = (answer?: (typeof answers)[number]) => answer?.seen.body.includes('"code":"processing_error"') ?? false;
    for (const answer of answers)
      expect(answer.seen.status, answer.seen.body).to.be.oneOf(isUnprocessed(answer) ? [402] : [200, 201]);
    expect((await sendAll()).map(({ seen }) => seen)).to.deep.equal(answers.map(({ seen }) => seen));
    for (const { body } of orders) expect(await placed(body.description), body.description).to.have.length(1);
    for (const [index, id] of ids.entries())
      expect(await chargesOf(id), id).to.equal(isUnprocessed(answers[orders.length + index]) ? 0 : 1);
  });
});
