import { once } from 'node:events';
import { until } from '@ordermill/testbed';
import { Arrivals, withChannel } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import type pg from 'pg';
import { InvalidValue } from '../../src/index.js';
import { gate, Services, writeEffect } from '../support/services.js';
import { commitsEachHandlerOnce } from './changed-handlers.js';

commitsEachHandlerOnce([
  ['a!', 'a', 'a'],
  ['a!', 'ba', 'ab'],
]);

describe('A deploy', () => {
  let services: Services;
  beforeEach(async function () {
    services = await Services.create(this, 'on RabbitMQ');
  });
  afterEach(() => services.close());

  it('aborts a handler after the timeout of stop(), closes its tx, and costs no attempt and no crash', async () => {
    const attempts = new Arrivals<number>();
    const late = new Arrivals<string>();
    const hang = async (
      event: { data: unknown },
      tx: pg.PoolClient,
      { attempt, signal }: { attempt: number; signal: AbortSignal },
    ) => {
      await writeEffect(event, tx);
      attempts.add(attempt);
      await once(signal, 'abort');
      late.add(await writeEffect(event, tx).then(String, () => 'rejected'));
    };
    const options = { retry: { attempts: 1, delays: [] } };
    // More stops than the crashes that make a dead letter.
    for (let stops = 1; stops <= 6; stops += 1) {
      const eventing = services.open(options).on('thing.*', hang);
      await eventing.start();
      if (stops === 1) await services.publish(eventing, ['a']);
      await attempts.count(stops);
      const stopping = eventing.stop({ timeoutMs: 0 });
      await eventing.stop('SIGTERM');
      expect(late.all).to.deep.equal(Array(stops).fill('rejected'));
      expect((await services.pool.query('select from eventing.tries')).rowCount).to.equal(0);
      await stopping;
    }
    await services.open(options).on('thing.*', writeEffect).start();
    expect(await services.effects(1)).to.deep.equal(['a']);
    expect(attempts.all).to.deep.equal(Array(6).fill(1));
  });

  it('is ready from start() to stop(), and goes on after a stop() with a bad timeout', async () => {
    const eventing = services.open().on('thing.*', writeEffect);
    expect(await eventing.status()).to.include({ ready: false });
    await eventing.start();
    expect(await eventing.stop({ timeoutMs: -1 }).catch((error: unknown) => error)).to.be.instanceOf(InvalidValue);
    expect(await eventing.status()).to.include({ ready: true });
    const stopping = eventing.stop();
    expect(await eventing.status()).to.include({ ready: false });
    expect(await eventing.start()).to.include({ ready: true });
    await Promise.all([stopping, eventing.stop(), eventing.start(), eventing.stop()]);
    expect(await eventing.status()).to.include({ ready: false });
  });

  it('names the events that wait for a renamed consumer, in its queue and in the database', async () => {
    const before = services.open();
    const begun = gate();
    before.consumer('mail').on('thing.*', () => undefined);
    before.consumer('stock', { ordered: true }).on('stock.*', () => (begun.open(), gate().opened));
    await before.start();
    await services.publish(before, ['a'], 'stock.counted');
    await begun.opened;
    await before.stop({ timeoutMs: 0 });
    const after = services.open();
    after.consumer('letters').on('thing.*', writeEffect);
    expect((await after.start()).problems).to.deep.equal([]);
    await services.publish(after, ['b']);
    await services.pool.query(`update eventing.held_subjects set due = due - interval '15 seconds'`);
    await until(async () => (await after.status()).problems.length === 2);
    const { problems, ready } = await after.status();
    expect([ready, ...problems.map(({ code }) => code)]).to.deep.equal([true, 'consumer_missing', 'consumer_missing']);
    expect(JSON.stringify(problems))
      .to.include('database for the consumer shop.stock')
      .and.include(`${services.namespace}.shop.mail: 1`);
  });

  for (const [prefetch, held] of [
    [undefined, 4],
    [7, 7],
  ] as const)
    it(`leaves a backlog of slow events to a new instance (prefetch: ${prefetch})`, async () => {
      const { open, opened } = gate();
      const slow = services.open({ concurrency: 2, prefetch }).on('thing.*', () => opened);
      await slow.start();
      await services.publish(
        slow,
        Array.from({ length: 30 }, (_, n) => `s${n}-`),
      );
      const waiting = () => withChannel(services.broker ?? '', (channel) => channel.checkQueue(`${services.namespace}.shop`));
      // The first message of a connection comes alone.
      await until(async () => (await slow.status()).pending === 0 && (await waiting()).messageCount <= 29 - held);
      await services.open().on('thing.*', writeEffect).start();
      expect(await services.effects(29 - held)).to.have.length(29 - held);
      open();
    });
});
