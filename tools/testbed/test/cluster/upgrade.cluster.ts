import { expect } from 'chai';
import { currentVersion, previousRelease } from '../../src/chart-images.js';
import { helm, kubectl, nameOf, pods, restartedPods, untilSettled, useNamespace } from './kubectl.js';
import { expectNoFailedRequest } from './load.js';
import { gatewayUrl, ShopClient, trialOrder } from './shop.js';

const DELETIONS = 5;

describe('A shop with two replicas, under load', function () {
  this.bail(true);
  // A number among the settings, as `--set` passes it.
  const twoReplicas = ['--set', 'replicas.min=2,replicas.max=2,env.order.DISPATCH_DELAY_MS=500'];
  let shop: ShopClient;

  useNamespace('upgrade');

  before(`install ${previousRelease.version}`, async () => {
    await helm('install', 'ordermill', 'docker/helm', ...twoReplicas, '--set', `image.tag=${previousRelease.version}`);
    await untilSettled();
    shop = ShopClient.withToken(await gatewayUrl(), 'thisisajwttoken');
  });

  const runningVersions = async (): Promise<ReadonlySet<string>> =>
    new Set((await pods()).flatMap(({ spec }) => /^ordermill\/.*:(.*)/.exec(spec?.containers[0]?.image ?? '')?.[1] ?? []));

  const expectNoLoss = async (disrupt: () => Promise<void>): Promise<void> => {
    for (const id of await expectNoFailedRequest(shop, trialOrder, disrupt)) await shop.untilStatus(id, 'delivered');
    expect(await restartedPods()).to.deep.equal([]);
  };

  it(`upgrades from ${previousRelease.version} without a failed request or a lost order`, async () => {
    expect(await runningVersions()).to.have.keys(previousRelease.version);
    await expectNoLoss(async () => {
      await helm('upgrade', 'ordermill', 'docker/helm', ...twoReplicas);
      await untilSettled();
    });
    expect(await runningVersions()).to.have.keys(currentVersion());
  });

  it(`loses an order pod and a gateway pod ${DELETIONS} times without a failed request or a lost order`, () =>
    expectNoLoss(async () => {
      for (let count = 0; count < DELETIONS; count += 1) {
        const replicas = [await pods('order'), await pods('gateway')];
        expect(replicas.map(({ length }) => length)).to.deep.equal([2, 2]);
        await kubectl('delete', 'pod', ...replicas.flatMap((both) => both.slice(0, 1).map(nameOf)));
        await untilSettled();
      }
    }));

  it('keeps all its pods when autoscaling is turned on', async () => {
    const before = (await pods()).map(nameOf);
    await helm('upgrade', 'ordermill', 'docker/helm', ...twoReplicas, '--set', 'replicas.max=3');
    await untilSettled();
    expect(await kubectl('get', 'horizontalpodautoscalers', '--output', 'name')).to.include('ordermill-order');
    expect((await pods()).map(nameOf)).to.have.members(before);
  });
});
