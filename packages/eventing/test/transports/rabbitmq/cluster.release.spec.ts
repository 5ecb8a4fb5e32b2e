import { randomUUID } from 'node:crypto';
import { testEvent } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import { type ClusterNode, type PrivateCluster, programOrSkip, startCluster } from '@ordermill/testbed';
import { namesOf, RabbitMqEventBus } from '../../../src/event-sourcing/index.js';
import { publishSurely, serve } from '../conformance/fixtures.js';

interface Queue {
  readonly name: string;
  readonly leader: string;
  readonly members: readonly string[];
  readonly online: readonly string[];
}

/** Starts three nodes before the suite and stops them after it. Without a RabbitMQ binary, the suite is skipped or, in CI, fails. */
const rabbitmqCluster = () => {
  let cluster: PrivateCluster | undefined;

  before(async function () {
    // Docker provides one broker, but no cluster.
    programOrSkip(this, 'rabbitmq-server');
    cluster = await startCluster();
  });
  after(() => cluster?.stop());

  const nodes = (): readonly ClusterNode[] => {
    if (!cluster) throw new Error('the cluster has not started');
    return cluster.nodes;
  };
  /** The quorum queues of a namespace as `node` reports them. */
  const queues = async (node: ClusterNode, namespace: string): Promise<readonly Queue[]> => {
    const answer = await node.rabbitmqctl('list_queues', 'name', 'leader', 'members', 'online', '--formatter', 'json');
    return (JSON.parse(answer) as readonly Queue[]).filter(({ name }) => name.startsWith(namespace));
  };
  return { nodes, queues };
};

const publishers = 5;
const meanwhile = 100;

describe('RabbitMqEventBus on a cluster', function () {
  this.timeout(900_000); // three brokers restart beside other jobs
  const { nodes, queues } = rabbitmqCluster();
  const opened: RabbitMqEventBus[] = [];
  let namespace = '';

  beforeEach(() => {
    namespace = `test-${randomUUID()}`;
  });
  afterEach(async () => {
    for (const bus of opened.splice(0)) await bus.close();
  });

  const open = (): RabbitMqEventBus => {
    const topology = { namespace, services: { one: ['#'], two: ['#'] }, retryDelays: [50] };
    const bus = new RabbitMqEventBus({ urls: nodes().map(({ url }) => url), topology });
    opened.push(bus);
    return bus;
  };
  /** Several publishers publish until `stopped` is aborted. Resolves with the ids of all confirmed events. */
  const publishUntil = async (bus: RabbitMqEventBus, stopped: AbortSignal): Promise<readonly string[]> => {
    const confirmed: string[] = [];
    const publisher = async (index: number): Promise<void> => {
      for (let n = 1; !stopped.aborted; n += 1) {
        const event = testEvent('stock.moved', `subject-${index}`, n);
        await publishSurely(bus, [event]);
        confirmed.push(event.id);
      }
    };
    await Promise.all(Array.from({ length: publishers }, (_, index) => publisher(index)));
    return confirmed;
  };

  it('loses no event when each node crashes and restarts under load', async () => {
    const [bus, other] = [open(), open()];
    const services = await Promise.all([serve(bus, { service: 'one' }), serve(other, { service: 'two' })]);
    const stopping = new AbortController();
    const published = publishUntil(bus, stopping.signal);
    const goesOn = () => Promise.all(services.map(({ handled }) => handled.count(handled.all.length + meanwhile)));
    await goesOn();

    const [first] = nodes();
    if (!first) throw new RangeError('a cluster has nodes');
    const { queue } = namesOf(namespace, 'one');
    const leader = (await queues(first, namespace)).find(({ name }) => name === queue)?.leader;
    const isLeader = ({ name }: { readonly name: string }): boolean => name === leader;
    for (const node of [...nodes().filter((candidate) => !isLeader(candidate)), ...nodes().filter(isLeader)]) {
      await node.kill();
      await goesOn();
      await node.start();
      await goesOn();
    }

    stopping.abort();
    const ids = (await published).toSorted();
    for (const { handled, consumer } of services) {
      await handled.count(ids.length);
      expect(handled.all.map(({ id }) => id).toSorted()).to.deep.equal(ids);
      expect(consumer.attached).to.equal(true);
    }
  });

  it('replicates every queue to three nodes, even when a node is down while it is declared', async () => {
    const [first, second] = nodes();
    await second?.kill();
    await publishSurely(open(), [testEvent('stock.moved', 'one', 1)]);
    await second?.start();
    if (!first) throw new RangeError('a cluster has nodes');
    const declared = await queues(first, namespace);
    expect(declared.map(({ members }) => members.length)).to.deep.equal(Array.from({ length: 6 }, () => 3));
    expect(declared.map(({ online }) => online.length)).to.deep.equal(Array.from({ length: 6 }, () => 3));
  });

  it('spreads its connections over the nodes', async () => {
    const [first] = nodes();
    if (!first) throw new RangeError('a cluster has nodes');
    const buses = Array.from({ length: 10 }, open);
    await Promise.all(buses.map((bus, n) => publishSurely(bus, [testEvent('stock.moved', 'one', n)])));
    const ports = (await first.rabbitmqctl('list_connections', 'port', '--no-table-headers')).trim().split('\n');
    expect(new Set(ports).size).to.be.above(1);
  });
});
