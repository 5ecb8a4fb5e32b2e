import { untilWaiting, withChannel } from '@ordermill/testbed/eventing';
import { until } from '@ordermill/testbed';
import type { Channel } from 'amqplib';
import { expect } from 'chai';
import sinon from 'sinon';
import type { RabbitMqBroker } from '../../src/rabbitmq/broker.js';
import { applyTopology, planTopology } from '../../src/rabbitmq/topology.js';
import { administeredQueues } from '../support/administered-queues.js';

describe('Queues that look empty', () => {
  const { node, open, create, accountWith } = administeredQueues();
  const many = Array.from({ length: 20 }, (_, index) => `empty${index}`);

  const countLetters = async (broker: RabbitMqBroker, services: readonly string[]): Promise<readonly (number | 'unknown')[]> =>
    [...(await broker.queues(services)).values()]
      .flat()
      .filter(({ role }) => role === 'dead letters')
      .map(({ unknown, ready }) => (unknown ? 'unknown' : ready));

  before(() =>
    withChannel(node().url, async (channel) => {
      for (const service of many) await channel.assertQueue(`given.${service}.dlq`, { arguments: { 'x-queue-type': 'quorum' } });
    }),
  );
  afterEach(() => sinon.restore());

  it('are counted with fewer connections or channels than there are consumers', async () => {
    const url = await accountWith('frugal', '.*', '^$');
    await node().rabbitmqctl('set_user_limits', 'frugal', '{"max-connections": 5}');
    expect(await countLetters(open(url), many)).to.deep.equal(many.map(() => 0));
    expect(await open(url).findMissing(many)).to.have.length(many.length);
    expect(await countLetters(open(`${node().url}?channel_max=10`), many)).to.deep.equal(many.map(() => 0));
  });

  it('are counted by an account without the lock while another program consumes them, and by one that may not read', async () => {
    const url = await accountWith('onlooker', '^given.empty0.dlq$', '^$');
    await withChannel(node().url, async (channel) => {
      await channel.consume('given.empty0.dlq', () => undefined);
      expect(await countLetters(open(url), ['empty0'])).to.deep.equal([0]);
    });
    await node().rabbitmqctl('set_permissions', 'onlooker', '.*', '^$', '^$');
    expect(await countLetters(open(url), ['empty0'])).to.deep.equal([0]);
  });

  it('are counted after the read of another console, without a delivery of their own', async () => {
    await create('hidden');
    const [queue, lock] = ['given.hidden.dlq', 'given.hidden.dlq.operator'];
    await withChannel(node().url, async (channel) => {
      await channel.assertQueue(lock, { exclusive: true, durable: false });
      const { counting } = await withChannel(node().url, async (reader) => {
        for (let letter = 0; letter < 3; letter += 1) await reader.get(queue);
        const declare = sinon.spy(Object.getPrototypeOf(Object.getPrototypeOf(channel)) as Channel, 'assertQueue');
        const started = countLetters(open(), ['hidden']);
        await until(() => declare.calledWith(lock));
        return { counting: started };
      });
      await untilWaiting(node().url, queue, 3);
      await channel.deleteQueue(lock);
      expect(await counting).to.deep.equal([3]);

      await untilWaiting(node().url, queue, 3);
      const first = await channel.get(queue);
      expect(first && first.properties.headers).to.include({ 'x-delivery-count': 1 });
    });
  });

  it('are unknown only where the leader is missing', async () => {
    await withChannel(node().url, (channel) =>
      channel.assertQueue('given.down.dlq', { arguments: { 'x-queue-type': 'quorum' } }),
    );
    await node().rabbitmqctl('eval', `ra:stop_server(quorum_queues, {'%2F_given.down.dlq', node()}).`);
    expect(await countLetters(open(), ['down', ...many])).to.deep.equal(['unknown', ...many.map(() => 0)]);
  });

  it('are unknown without a leader if they hold events or retries, also in the plan of the topology', async () => {
    const services = { cut: [], idle: [], ordered: [] };
    const topology = { namespace: 'given', services, ordered: ['ordered'], retryDelays: [1_000] };
    const leaderless = ['given.cut', 'given.cut.retry.1000'];
    await applyTopology([node().url], topology);
    const stops = leaderless.map((queue) => `ra:stop_server(quorum_queues, {'%2F_${queue}', node()})`);
    await node().rabbitmqctl('eval', `${stops.join(', ')}.`);

    const names = Object.keys(services);
    const found = await open().queues(names, new Map(names.map((name) => [name, [1_000]])));
    const statuses = [...found.values()].flat();
    expect(statuses).to.have.length(8);
    expect(statuses.filter(({ unknown }) => unknown).map(({ queue }) => queue)).to.deep.equal(leaderless);
    const plan = await planTopology([node().url], topology);
    const uncounted = plan.filter(({ kind, messages }) => kind === 'queue' && messages === undefined);
    expect(uncounted.map(({ name }) => name)).to.deep.equal(leaderless);
  });
});
