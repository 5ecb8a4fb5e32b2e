import { until } from '@ordermill/testbed';
import { expect } from 'chai';
import { cleanUp } from '../../support/clean-up.js';
import { clientOf } from '../../support/client.js';
import { life, listenAt } from '../../support/live-updates.js';
import { skipWithoutBroker, tokens } from '../../support/system.js';
import { type Replicas, startReplicas } from './system.js';

describe('Live updates of two replicas', () => {
  let system: Replicas;

  before(async function () {
    skipWithoutBroker(this);
    system = await startReplicas();
  });
  after(cleanUp);

  it('show every event once, while the gateway and each replica are killed', async () => {
    const { updates, errors, connections } = await listenAt(system.url, tokens.stranger);
    const ids: string[] = [];
    // Orders go straight to a replica that stays, so that a crash interrupts only the stream.
    const placeAt = async (replica: number): Promise<void> => {
      const client = clientOf(system.urlOf('order', replica), tokens.stranger);
      const orders = await Promise.all(Array.from({ length: 8 }, () => client.place({ amount: '10.00', description: 'test' })));
      ids.push(...orders.map(({ id }) => id));
    };
    const crashes = [
      { restart: () => system.restartGateway(), survivor: 0 },
      { restart: () => system.restart('order', 0), survivor: 1 },
      { restart: () => system.restart('order', 1), survivor: 0 },
    ];
    for (const { restart, survivor } of crashes) {
      const before = updates.length;
      await placeAt(survivor);
      await until(() => updates.length > before);
      await Promise.all([restart(), placeAt(survivor)]);
      await until(
        () => ids.length * life.length - updates.length,
        (missing) => missing <= 0,
      );
    }
    expect(connections()).to.be.above(2);
    for (const id of ids) {
      const types = updates.filter(({ orderId }) => orderId === id).map(({ type }) => type);
      expect(types, `${id} after ${errors.join(', ')}`).to.have.members(life);
    }
    expect(new Set(updates.map(({ id }) => id)).size).to.equal(updates.length);
  });
});
