import { setTimeout as sleep } from 'node:timers/promises';
import { TcpProxy, urlThrough } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import fc from 'fast-check';
import { type Services, textOf, writeEffect } from '../support/services.js';

export const bySubject = (texts: readonly string[]) => texts.toSorted((a, b) => a.charCodeAt(0) - b.charCodeAt(0));

/** Expects an ordered consumer with this kind of handler to keep each subject in order under random faults. */
export const checkOrderUnderFaults = async (
  services: Services,
  mode: 'on' | 'onBatch' | 'without a transaction',
): Promise<void> => {
  const proxy = services.broker && (await TcpProxy.listen(Number(new URL(services.broker).port)));
  const failures = new Map<string, number>();
  const handle: typeof writeEffect = async (event, tx) => {
    const left = failures.get(textOf(event)) ?? 0;
    failures.set(textOf(event), left - 1);
    await sleep(Math.abs(left));
    if (left > 0) throw new Error('not yet');
    return writeEffect(event, tx);
  };
  const options = { ordered: true, retry: { attempts: 1, delays: [5, 5, 5, 5, 5, 5] } };
  const instances = [0, 1].map(() => {
    const instance = services.open({
      service: 'depot',
      broker: proxy ? urlThrough(proxy, { url: services.broker }) : services.transport,
    });
    if (mode === 'on') instance.consumer('stock', options).on('thing.*', handle);
    else if (mode === 'onBatch')
      instance.consumer('stock', options).onBatch('thing.*', async (events, tx) => {
        for (const event of events) await handle(event, tx);
      });
    else
      instance
        .consumer('stock', { ...options, transaction: false })
        .on('thing.*', (event, { transaction }) => transaction((tx) => handle(event, tx)));
    return instance;
  });
  const shop = services.open();
  for (const eventing of [...instances, shop]) await eventing.start();
  const faults = [
    ...instances.map((instance) => () => instance.stop().then(() => instance.start())),
    () =>
      services.pool.query(
        `update eventing.held_subjects set due = now() where id in (select id from eventing.held_subjects for update skip locked)`,
      ),
    async () => proxy && proxy.cut(),
  ];
  const events = fc.array(fc.tuple(fc.constantFrom('a', 'b', 'c', 'd', 'e'), fc.constantFrom(0, 0, 0, 1, 3)), {
    minLength: 10,
    maxLength: 25,
  });
  const published: string[] = [];
  const keepsOrder = fc.asyncProperty(fc.shuffledSubarray(faults, { minLength: 2 }), events, async (chosen, planned) => {
    for (const fault of chosen) {
      for (const [subject, count] of planned) {
        failures.set(`${subject}${published.length}`, count);
        published.push(`${subject}${published.length}`);
      }
      await services.publish(shop, published.slice(-planned.length));
      await services.effects(published.length - planned.length + 1);
      await fault();
    }
    expect(bySubject(await services.effects(published.length))).to.deep.equal(bySubject(published));
  });
  try {
    await fc.assert(keepsOrder, { seed: mode.length, numRuns: 3, endOnFailure: true });
  } finally {
    for (const eventing of [shop, ...instances]) await eventing.stop();
    if (proxy) await proxy.close();
  }
};
