import { once } from 'node:events';
import { type IncomingMessage, request } from 'node:http';
import { finished } from 'node:stream/promises';
import { until } from '@ordermill/testbed';
import { expect } from 'chai';
import { cleanUp } from '../support/clean-up.js';
import { skipWithoutBroker, startSystem, type TestSystem, tokens } from '../support/system.js';
import { life, listenAt, type LiveUpdate } from '../support/live-updates.js';

/** Waits for this many updates of an order. The stream also has those of the orders of other tests. */
const updatesOf = (stream: { readonly updates: readonly LiveUpdate[] }, id: string, count = life.length) =>
  until(
    () => stream.updates.filter(({ orderId }) => orderId === id),
    ({ length }) => length >= count,
  );

describe('Live updates', () => {
  let system: TestSystem;

  before(async function () {
    skipWithoutBroker(this);
    system = await startSystem();
  });
  afterEach(cleanUp);
  afterEach(() => system.revive());

  const open = (headers: Record<string, string> = {}) =>
    fetch(`${system.url}/api/orders/stream`, { headers: { Authorization: `Bearer ${tokens.user}`, ...headers } });

  it('show the events of an order in all services, with the status after each', async () => {
    const stream = await listenAt(system.url, tokens.user);
    const { id } = await system.client.place({ amount: '10.00', description: 'test' });
    const updates = await updatesOf(stream, id);
    expect(updates.map(({ type }) => type).toSorted()).to.deep.equal(life.toSorted());
    const own = updates.filter(({ type }) => type.startsWith('order.'));
    expect(own.map(({ status, version }) => `${status} ${version}`)).to.deep.equal([
      'created 1',
      'confirmed 2',
      'sent 3',
      'delivered 4',
    ]);
  });

  it('refuse an id that they have not written', async () => {
    const refused = await open({ 'Last-Event-ID': 'none of ours' });
    expect(refused.status).to.equal(400);
    expect(await refused.json()).to.have.nested.property('errors.0.path', 'Last-Event-ID');
  });

  it('continue after the last id, also from the beginning', async () => {
    const stream = await listenAt(system.url, tokens.user);
    const { id } = await system.client.place({ amount: '10.00', description: 'test' });
    const updates = await updatesOf(stream, id);
    const from = async (place: string, count: number) => {
      const later = await listenAt(system.url, tokens.user, place);
      return (await updatesOf(later, id, count)).map(withoutId);
    };
    const withoutId = ({ id: _place, ...update }: LiveUpdate) => update;
    const seen = updates.map(withoutId);
    expect(await from(updates[1]?.id ?? '', seen.length - 2)).to.deep.equal(seen.slice(2));
    // An id that earlier versions wrote, before everything.
    expect(await from('0-0', seen.length)).to.deep.equal(seen);
  });

  it('end when the service stops, also for a client that does not read', async () => {
    const url = new URL('/api/orders/stream', system.urlOf('order'));
    const slow = request(url, { headers: { Authorization: `Bearer ${tokens.user}` } }).end();
    const [answer] = (await once(slow, 'response')) as [IncomingMessage];
    answer.pause();
    expect(answer.statusCode).to.equal(200);
    // A connection that is cut, by a deadline or by the end of the process, lacks the last chunk of its response.
    const ending = finished(answer).then(() => 'complete', String);
    expect(await system.stop('order')).to.equal(0);
    answer.resume();
    expect(await ending).to.equal('complete');
  });
});
