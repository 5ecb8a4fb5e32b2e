import { serviceNames } from '@ordermill/contracts/internal';
import { defaultRetryPolicy, namesOf } from '@ordermill/eventing/event-sourcing';
import type { TcpProxy } from '@ordermill/testbed/eventing';
import { until } from '@ordermill/testbed';
import { connect } from 'amqplib';
import { expect } from 'chai';
import { cleanUp } from '../../support/clean-up.js';
import { skipWithoutBroker } from '../../support/system.js';
import { expectDelivered } from '../../support/histories.js';
import { type ObservedSystem, startObservedSystem } from './system.js';

describe('An outage', () => {
  let system: ObservedSystem;
  let broker: TcpProxy;
  let database: TcpProxy;

  before(async function () {
    skipWithoutBroker(this);
    system = await startObservedSystem();
    ({ broker, database } = system);
  });
  after(cleanUp);

  const place = async (count: number): Promise<readonly string[]> => {
    const orders = await Promise.all(
      Array.from({ length: count }, () => system.client.place({ amount: 207, description: 'test' })),
    );
    return orders.map(({ id }) => id);
  };
  const readinessOf = async (url: string) => {
    const answer = await fetch(`${url}/health/ready`);
    const { checks } = (await answer.json()) as { readonly checks: Readonly<Record<string, string>> };
    return { status: answer.status, checks };
  };
  const lagOf = async (url: string): Promise<number> => {
    const text = await (await fetch(`${url}/metrics`)).text();
    return Number(/^ordermill_relay_pending_events\{.*\} (\d+)$/m.exec(text)?.[1]);
  };
  /** Counts messages that wait for a retry, and dead letters. */
  const setAside = async (): Promise<number> => {
    const model = await connect(system.brokerUrl);
    const channel = await model.createChannel();
    const queues = serviceNames.flatMap((service) => {
      const { deadLetters, retryQueue } = namesOf('ordermill', service);
      return [deadLetters, ...defaultRetryPolicy.delays.map(retryQueue)];
    });
    const counts = await Promise.all(queues.map((queue) => channel.checkQueue(queue)));
    await model.close();
    return counts.reduce((sum, { messageCount }) => sum + messageCount, 0);
  };

  for (const [how, begin, end] of [
    ['refuses connections', () => (database.refuse(), database.cut()), () => database.accept()],
    ['answers nothing any more', () => database.freeze(), () => database.thaw()],
  ] as const)
    it(`of a database that ${how} leaves the messages of its service in the queue`, async () => {
      begin();
      const ids = await place(30);
      const [payment, order] = [system.urlOf('payment'), system.urlOf('order')];
      const unready = await until(
        () => readinessOf(payment),
        ({ status }) => status === 503,
      );
      expect(unready.checks).to.include({ consumer: 'ok' }).and.to.have.property('database').that.is.not.equal('ok');
      expect((await readinessOf(order)).status).to.equal(200);
      expect((await system.client.order(ids[0] ?? '')).status).to.equal('created');
      expect(await setAside()).to.equal(0);
      end();
      await expectDelivered(system, ids);
      expect(await setAside()).to.equal(0);
      await until(
        () => readinessOf(payment),
        ({ status }) => status === 200,
      );
    });

  for (const [how, begin, end] of [
    ['refuses connections', () => (broker.refuse(), broker.cut()), () => broker.accept()],
    ['answers nothing any more', () => broker.freeze(), () => broker.thaw()],
  ] as const)
    it(`of a broker that ${how} does not stop new orders, and shows in the metrics`, async () => {
      begin();
      const ids = await place(30);
      const order = system.urlOf('order');
      expect(
        await until(
          () => lagOf(order),
          (pending) => pending >= 30,
        ),
      ).to.equal(30);
      await until(
        () => readinessOf(order),
        ({ status }) => status === 503,
      );
      end();
      await expectDelivered(system, ids);
      await until(
        () => lagOf(order),
        (pending) => pending === 0,
      );
      expect(await setAside()).to.equal(0);
      await until(
        () => readinessOf(order),
        ({ status }) => status === 200,
      );
    });
});
