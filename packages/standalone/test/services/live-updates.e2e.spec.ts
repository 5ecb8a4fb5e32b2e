import { once } from 'node:events';
import { type IncomingMessage, request } from 'node:http';
import { expect } from 'chai';
import { cleanUp } from '../support/clean-up.js';
import { eventually } from '../support/client.js';
import { skipWithoutBroker, startSystem, type TestSystem, tokens } from '../support/system.js';
import { life, listenAt, type LiveUpdate } from '../support/live-updates.js';

const isOver = (updates: readonly LiveUpdate[], ids: readonly string[], each: number) =>
  eventually(
    () => Promise.resolve(updates.filter(({ orderId }) => ids.includes(orderId)).length),
    (count) => count >= ids.length * each,
  );

describe('Live updates @long', () => {
  let system: TestSystem;

  before(async function () {
    skipWithoutBroker(this);
    system = await startSystem();
  });
  after(cleanUp);

  const open = (headers: Record<string, string> = {}) =>
    fetch(`${system.url}/api/orders/stream`, { headers: { Authorization: `Bearer ${tokens.user}`, ...headers } });

  it('show the events of an order in all services, with the status after each', async () => {
    const { updates } = await listenAt(system.url, tokens.user);
    const { id } = await system.client.place({ amount: '10.00', description: 'test' });
    await isOver(updates, [id], life.length);
    expect(updates.map(({ type }) => type).toSorted()).to.deep.equal(life.toSorted());
    const own = updates.filter(({ type }) => type.startsWith('order.'));
    expect(own.map(({ status, version }) => `${status} ${version}`)).to.deep.equal([
      'created 1',
      'confirmed 2',
      'sent 3',
      'delivered 4',
    ]);
  });

  it('are for the owner only, and need a token', async () => {
    const admins = await listenAt(system.url, tokens.admin);
    const own = await listenAt(system.url, tokens.user);
    const { id } = await system.client.place({ amount: '10.00', description: 'test' });
    await isOver(own.updates, [id], life.length);
    expect(admins.updates).to.deep.equal([]);
    expect((await fetch(`${system.url}/api/orders/stream`)).status).to.equal(401);
    const refused = await open({ 'Last-Event-ID': 'none of ours' });
    expect(refused.status).to.equal(400);
    expect(await refused.json()).to.have.nested.property('errors.0.path', 'Last-Event-ID');
  });

  it('continue after the last id, also from the beginning', async () => {
    const { updates, close } = await listenAt(system.url, tokens.user);
    const { id } = await system.client.place({ amount: '10.00', description: 'test' });
    await isOver(updates, [id], life.length);
    close();
    const from = async (place: string, count: number) => {
      const later = await listenAt(system.url, tokens.user, place);
      await isOver(later.updates, [id], count);
      return later.updates.filter(({ orderId }) => orderId === id).map(withoutId);
    };
    const withoutId = ({ id: _place, ...update }: LiveUpdate) => update;
    const seen = updates.map(withoutId);
    expect(await from(updates[1]?.id ?? '', seen.length - 2)).to.deep.equal(seen.slice(2));
    // An id that earlier versions wrote, before everything.
    expect(await from('0-0', seen.length)).to.deep.equal(seen);
  });

  it('end when the service stops, also for a client that does not read', async () => {
    const url = new URL('/api/orders/stream', system.urlOf('order'));
    const slow = request(url, { headers: { Authorization: `Bearer ${tokens.user}`, 'Last-Event-ID': '0-0' } }).end();
    const [answer] = (await once(slow, 'response')) as [IncomingMessage];
    answer.pause();
    const ended = new Promise((resolve) => answer.once('close', resolve));
    await system.restart('order', 0);
    answer.on('error', () => undefined).resume();
    await ended;
  });
});
