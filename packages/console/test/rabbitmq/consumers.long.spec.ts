import type { ActivityResponse, JourneyResponse, RefusedEventResponse, SystemProblem } from '@ordermill/contracts/library';
import { withChannel } from '@ordermill/testbed/eventing';
import { until } from '@ordermill/testbed';
import { expect } from 'chai';
import { RabbitMqBroker } from '../../src/rabbitmq/broker.js';
import { openConsole, type TestConsole } from '../support/console.js';
import { privateRabbitmq } from '../support/rabbitmq.js';
import { type Consumers, startConsumers } from '../support/consumers.js';

describe('The console for a service named order in another namespace', () => {
  let broker: string;
  let system: Consumers;
  let ops: TestConsole;
  let stop: (() => Promise<void>) | undefined;

  before(async function () {
    ({ url: broker } = await privateRabbitmq(this));
    system = await startConsumers(broker);
    ({ ops, stop } = system);
  });
  after(() => stop?.());

  const handledOf = (subject: string): Promise<readonly string[]> => {
    const types = (): readonly string[] => system.handled.filter((each) => each.subject === subject).map(({ type }) => type);
    return until(types, (handled) => handled.includes('order.packed'));
  };

  it('lists each consumer with its own queues and delays', async () => {
    const queues = (await ops.list('/queues')).filter(({ service }) => service !== 'order').map(({ queue }) => queue);
    expect(queues).to.have.members(
      ['import', 'import.dlq', 'import.retry.2500', 'stock', 'stock.dlq'].map((name) => `acme.order.${name}`),
    );
    expect(
      (await ops.list('/consumers?service=Order')).map(({ consumer, ordered, exchange }) => [consumer, ordered, exchange]),
    ).to.deep.equal([
      ['order', false, null],
      ['order.import', false, 'legacy'],
      ['order.stock', true, null],
    ]);
  });

  it('shows what holds a subject, and its journey, and sends an edit that the shop would refuse', async () => {
    const held = await system.hold('A-1');
    expect(held).to.include({ consumer: 'order.stock', subject: 'A-1', type: 'order.created' });
    expect(held.error).to.include('unknown article');
    expect((await ops.list('/problems'))[0]).to.include({ service: 'order.stock', code: 'subjects_held', severity: 'error' });
    expect((await ops.list('/dead-letters?service=order')).map(({ id }) => id)).to.deep.equal([held.deadLetterId]);
    expect((await ops.call('POST', '/dead-letters/discard', { consumer: 'order' })).body).to.include({ matched: 0 });

    const { body: journey } = await ops.call<JourneyResponse>('GET', `/journeys/${encodeURIComponent(' A–1 ')}`);
    expect(journey).to.include({ orderId: 'A-1', order: null });
    expect(
      journey.events.map(({ internal, deliveries }) => [internal, deliveries[1]?.service, deliveries[1]?.status]),
    ).to.deep.equal([
      [false, 'order.stock', 'dead'],
      [false, 'order.stock', 'waiting'],
    ]);

    const { event } = (await ops.call<{ event: object }>('GET', `/dead-letters/${held.deadLetterId?.toUpperCase()}`)).body;
    const edit = (article: number) =>
      ops.call('POST', `/dead-letters/${held.deadLetterId}/redrive`, { body: { ...event, data: { article } } });
    expect((await edit(2 ** 62)).body['detail']).to.include('"article" is too large to stay exact');
    expect(await edit(7)).to.include({ status: 200 });
    expect(await handledOf('A-1')).to.deep.equal(['order.created', 'order.packed']);
    expect(system.handled.find(({ subject }) => subject === 'A-1')?.data).to.deep.equal({ article: 7 });
  });

  it('frees a subject when its dead letter is discarded', async () => {
    await system.hold('A-2');
    expect((await ops.call('POST', '/dead-letters/discard', { subject: 'A-2' })).body).to.include({ discarded: 1 });
    expect(await handledOf('A-2')).to.deep.equal(['order.packed']);
    const { body: journey } = await ops.call<JourneyResponse>('GET', '/journeys/A-2');
    expect(journey.events[0]?.deliveries[1]).to.include({ service: 'order.stock', status: 'discarded' });
  });

  for (const [action, method, path, types] of [
    ['redrive', 'POST', '/redrive', ['order.created', 'order.packed']],
    ['discard', 'DELETE', '', ['order.packed']],
  ] as const)
    it(`frees a subject by a ${action} after its dead letter was purged`, async () => {
      const { deadLetterId: letterId } = await system.hold(action);
      await withChannel(broker, (channel) => channel.purgeQueue('acme.order.stock.dlq'));
      expect((await ops.call('GET', `/dead-letters/${letterId}`)).body).to.include({ subject: action });
      await ops.call(method, `/dead-letters/${letterId}${path}`);
      expect(await handledOf(action)).to.deep.equal(types);
      expect((await ops.list('/audit'))[0]).to.include({ action, letterId });
      expect(await ops.call(method, `/dead-letters/${letterId}${path}`)).to.include({ status: 404 });
    });

  it('shows dead letters in another format, and sends them with their routing key and headers', async () => {
    for (const [text, body] of [
      ['<article/>', undefined],
      ['{"id":"x","type":"chair"}', { id: 'y' }],
    ] as const) {
      system.broken.add(text);
      await withChannel(broker, async (channel) => {
        channel.publish('legacy', 'article.added', Buffer.from(text), {
          messageId: `m${text.length}`,
          headers: { tenant: 'north' },
        });
        await channel.waitForConfirms();
      });
      const [letter] = await ops.list<{ id: string }>('/dead-letters?service=order.import', ({ length }) => length === 1);
      expect((await ops.call('GET', `/dead-letters/${letter?.id}`)).body).to.deep.include({
        body: text,
        type: 'article.added',
        eventId: `m${text.length}`,
        routingKey: 'article.added',
        headers: { tenant: 'north' },
      });
      expect(await ops.call('POST', `/dead-letters/${letter?.id}/redrive`, { body })).to.include({ status: 200 });
    }
    expect(await system.imported.count(2)).to.deep.equal(
      ['<article/>', '{"id":"y"}'].map((text) => ({ type: 'article.added', data: { text, tenant: 'north' } })),
    );
  });

  it('names a refused event, and its subject goes on after a discard', async () => {
    await system.publish('R-1', 'report.made');
    await ops.list('/refused-events', ({ length }) => length === 1);
    await system.publish('R-1', 'order.packed');
    const [refused] = await ops.list<RefusedEventResponse>('/refused-events', ([first]) => first?.waiting === 1);
    expect(refused).to.include({ service: 'order', type: 'report.made', subject: 'R-1' });
    expect((await ops.list<SystemProblem>('/problems'))[0]?.message).to.include(refused?.eventId);
    expect(await ops.call('DELETE', `/refused-events/order/${refused?.eventId}`)).to.include({ status: 204 });
    expect(await handledOf('R-1')).to.deep.equal(['order.packed']);
    expect((await ops.list('/audit'))[0]).to.include({ action: 'discard', letterId: '', eventType: 'report.made' });
    expect(await ops.call('DELETE', `/refused-events/order/${refused?.eventId}`)).to.include({ status: 404 });
  });

  it('names the option when it was started without the namespace', async () => {
    const other = await openConsole({ databases: { order: system.url }, broker: new RabbitMqBroker([broker]) });
    const problems = await other.list<SystemProblem>('/problems');
    await other.close();
    expect(problems[0]?.message).to.include('--namespace acme');
  });

  it('counts the failures of all consumers, and unrouted events', async () => {
    await system.publish('U-1', 'parcel.lost');
    const { deadLetterId } = await system.hold('U-2');
    await ops.call('DELETE', `/dead-letters/${deadLetterId}`);
    const sum = ([service]: readonly ActivityResponse[], field: 'unrouted' | 'deadLetters' | 'failed'): number =>
      service?.buckets.reduce((all, bucket) => all + (bucket[field] ?? 0), 0) ?? 0;
    const activity = await ops.list<ActivityResponse>(
      '/activity?minutes=5',
      (all) => sum(all, 'unrouted') > 0 && sum(all, 'deadLetters') > 0,
    );
    expect(sum(activity, 'failed')).to.be.at.least(1);
    const problems = await ops.list<SystemProblem>('/problems');
    expect(problems.find(({ code }) => code === 'events_unrouted')?.message).to.match(
      /^1 event reached no queue.*republish --service order/,
    );
  });
});
