import { randomUUID } from 'node:crypto';
import { until } from '@ordermill/testbed';
import { credit, untilWaiting, withChannel } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import { namesOf, RabbitMqEventBus, Relay } from '../../src/event-sourcing/index.js';
import { privateRabbitmq } from '../support/rabbitmq.js';
import { copiesOf, openPoisonedAccounts, others, type PoisonedAccounts } from './poisoned-accounts.js';

describe('A message that crashes the process', () => {
  let accounts: PoisonedAccounts;
  beforeEach(async () => {
    accounts = await openPoisonedAccounts();
  });
  afterEach(() => accounts.close());

  /** Publishes the log before the first crash, because after a crash the relay publishes its last events again. */
  const publishAll = async (url: string, namespace: string): Promise<void> => {
    const topology = { namespace, services: { account: ['account.*'] }, retryDelays: [50] };
    const bus = new RabbitMqEventBus({ urls: [url], topology });
    const relay = new Relay({ log: accounts.service.unitOfWork, bus });
    relay.start();
    await until(async () => (await relay.status()).pending === 0);
    await relay.drain();
    await bus.close();
  };

  it('is parked on RabbitMQ after at most five crashes, and all others are handled once', async function () {
    const { runUntil, copies, allCopied, creditAll } = accounts;
    const node = await privateRabbitmq(this);
    await creditAll();
    const namespace = `test-${randomUUID()}`;
    await publishAll(node.url, namespace);
    const { deadLetters, queue } = namesOf(namespace, 'account');
    let isParked = false;
    const parked = untilWaiting(node.url, deadLetters, 2).then(() => (isParked = true));
    const isEmpty = (): Promise<boolean> =>
      withChannel(node.url, async (channel) => (await channel.checkQueue(queue)).messageCount === 0);
    const crashes = await runUntil(async () => isParked && (await allCopied()) && (await isEmpty()), {
      AMQP_URL: node.url,
      NAMESPACE: namespace,
    });
    await parked;
    expect(crashes).to.be.within(8, 10);
    expect(await copies()).to.deep.equal(copiesOf('account.credited', others));
    await withChannel(node.url, async (channel) => {
      for (const _ of ['poison-10', 'poison-30']) {
        const letter = await channel.get(deadLetters, { noAck: true });
        expect(letter && letter.content.toString()).to.include('"subject":"poison-');
        expect(letter && letter.properties.headers?.['x-ordermill-reason']).to.equal('crashed');
      }
      expect(await channel.get(deadLetters)).to.equal(false);
    });
  });

  it('is stopped as a timer after five crashes, and all others fire once', async () => {
    const { service, runUntil, copies, allCopied } = accounts;
    const now = new Date().toISOString();
    for (const [index, id] of others.entries()) {
      if (index === 10) await service.accounts.change('timer-of-poison', () => [credit(1, now)]);
      await service.accounts.change(id, () => [credit(1, now)]);
    }
    // The relay starts at the end of the log, so that these subjects are handled as timers only.
    await service.database.query({
      text: `insert into eventing.relays (service, last, next, position)
             values ('test', pg_current_snapshot(), pg_current_snapshot(), 0)`,
    });
    const timers = () =>
      service.database.query<{ key: string; parked: boolean; error: string }>({
        text: `select key, due = 'infinity' as parked, error from eventing.timers`,
      });
    const crashes = await runUntil(async () => (await timers()).every(({ parked }) => parked) && (await allCopied()));
    expect(crashes).to.equal(5);
    expect(await timers()).to.deep.equal([
      { key: 'timer-of-poison', parked: true, error: 'the process crashed at least 4 times while handling this message' },
    ]);
    expect(await copies()).to.deep.equal(copiesOf('account.reminder-due', others));
  });
});
