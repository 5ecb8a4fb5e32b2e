import type { QueueResponse, SystemProblem } from '@ordermill/contracts/library';
import { readMetrics } from '@ordermill/eventing/internal';
import { until } from '@ordermill/testbed';
import { expect } from 'chai';
import sinon from 'sinon';
import { listLostEvents } from '../../src/lost-events/findings.js';
import { LossChecker } from '../../src/lost-events/loss-checker.js';
import { checksUntilWarning } from '../../src/lost-events/missing-events.js';
import { RabbitMqBroker } from '../../src/rabbitmq/broker.js';
import { type CheckedServices, openCheckedServices } from '../support/checked-services.js';
import { openConsole, type TestConsole } from '../support/console.js';
import { privateRabbitmq, type RabbitmqNode } from '../support/rabbitmq.js';

describe('Queues that the console cannot read', () => {
  let node: RabbitmqNode;
  let system: CheckedServices;
  /** To the console, an empty virtual host looks like a node that has not joined the cluster. */
  let emptyBroker: RabbitMqBroker;
  let misled: TestConsole;

  const ageInstances = () => system.pools.mail.query(`update eventing.instances set started_at = now() - interval '1 minute'`);
  const listUnknown = async (ops: TestConsole): Promise<readonly string[]> =>
    (await ops.list<QueueResponse>('/queues')).filter(({ unknown }) => unknown).map(({ role }) => role);
  const listMissing = async (ops: TestConsole): Promise<readonly string[]> =>
    (await ops.list<SystemProblem>('/problems')).filter(({ code }) => code === 'queue_missing').map(({ service }) => service);

  before(async function () {
    node = await privateRabbitmq(this);
    await node.rabbitmqctl('add_vhost', 'unjoined');
    await node.rabbitmqctl('set_permissions', '-p', 'unjoined', new URL(node.url).username || 'guest', '.*', '.*', '.*');
  });
  beforeEach(async () => {
    const emptyUrl = new URL('/unjoined', node.url).href;
    system = await openCheckedServices(node.url, emptyUrl);
    emptyBroker = new RabbitMqBroker([emptyUrl], system.broker.namespace);
    const { crm, mail } = system.pools;
    const databases = { crm: crm.options.connectionString ?? '', mail: mail.options.connectionString ?? '' };
    misled = await openConsole({ databases, broker: emptyBroker });
  });
  afterEach(async () => {
    sinon.restore();
    await Promise.all([misled.close(), system.close()]);
  });

  const makeDeadLetter = async () => {
    const instance = await system.consume({ retry: { attempts: 1, delays: [] } }, () => Promise.reject(new Error('no paper')));
    await system.publish(['a']);
    await system.untilLength('.dlq', 1);
    await system.untilRow(`instances where schedules ? 'status: in flight'`);
    return instance;
  };

  it('are a problem, and not empty, if they are missing while their consumer runs', async () => {
    const instance = await makeDeadLetter();
    expect(await listMissing(misled), 'just after the start').to.deep.equal([]);

    await ageInstances();
    expect(await listMissing(system.ops)).to.deep.equal([]);
    expect(await listMissing(misled)).to.deep.equal(['mail.send']);
    expect(await listUnknown(misled)).to.deep.equal(['dead letters', 'events']);
    const { body: letters } = await misled.call('GET', '/dead-letters');
    expect(letters).to.deep.include({ data: [], unavailable: ['mail.send'] });
    expect(String(letters['reasons'])).to.include(`no queue ${system.queue}.dlq`);
    expect((await misled.call('POST', '/dead-letters/redrive', { consumer: 'mail.send' })).status).to.equal(503);
    expect((await misled.call('GET', '/journeys/a')).body).to.deep.include({ unavailable: ['mail'] });

    await instance.stop();
    expect(await listMissing(misled), 'once it is retired').to.deep.equal([]);
    expect(await listUnknown(misled)).to.deep.equal([]);
    expect(await misled.list('/dead-letters')).to.deep.equal([]);
  });

  it('are not expected of a consumer without patterns, or of one whose queue is in PostgreSQL', async () => {
    const scheduler = system.create('mail');
    scheduler.consumer('digest').cron('daily', { pattern: '0 8 * * *' }, () => undefined);
    const onPostgres = system.create('mail', { broker: 'postgres' });
    onPostgres.consumer('send').on('user.created', () => undefined);
    await scheduler.start();
    await onPostgres.start();
    await system.untilRow('instances having count(*) = 2');
    await ageInstances();
    expect(await listMissing(misled)).to.deep.equal([]);
    expect(await listUnknown(misled)).to.deep.equal([]);
  });

  it('are judged by the right database if consoles share a broker', async () => {
    await makeDeadLetter();
    await ageInstances();
    const other = await openConsole({ databases: { crm: system.pools.crm.options.connectionString ?? '' }, broker: emptyBroker });
    const whileOpen = await misled.call('GET', '/dead-letters');
    await other.close();
    for (const { body } of [whileOpen, await misled.call('GET', '/dead-letters')])
      expect(body).to.deep.include({ unavailable: ['mail.send'] });
  });

  it('are no evidence of a loss, which is still found once they are back', async () => {
    await makeDeadLetter();
    expect(await system.findLost()).to.deep.equal([]);

    const { databases } = system;
    const checker = new LossChecker({ databases, broker: emptyBroker, namespace: emptyBroker.namespace, intervalMs: 0 });
    for (let check = 0; check <= checksUntilWarning; check += 1) await checker.check();
    expect(await listLostEvents(checker, { limit: 10 })).to.deep.include({ data: [], unavailable: ['mail'] });

    await system.channel.purgeQueue(`${system.queue}.dlq`);
    await system.untilLength('.dlq', 0);
    expect(await system.findLost()).to.deep.equal(['a']);
  });

  it('have an unknown length while they have no leader, although RabbitMQ answers 0', async () => {
    await (await makeDeadLetter()).stop();
    await node.rabbitmqctl('eval', `ra:stop_server(quorum_queues, {'%2F_${system.queue}.dlq', node()}).`);
    expect(await listUnknown(system.ops)).to.deep.equal(['dead letters']);
  });

  it('have no length in the metrics of their consumer while they have no leader', async () => {
    const readLength = async (): Promise<number | undefined> =>
      (await readMetrics()).find(({ name, labels }) => name === 'ordermill_queue_messages' && labels['consumer'] === 'mail.send')
        ?.value;
    await system.consume();
    await until(async () => (await readLength()) === 0);
    await node.rabbitmqctl('eval', `ra:stop_server(quorum_queues, {'%2F_${system.queue}', node()}).`);
    expect(await readLength()).to.equal(undefined);
  });

  it('name their lock and the command that frees it', async () => {
    await makeDeadLetter();
    const lock = `${system.queue}.dlq.operator`;
    await system.channel.assertQueue(lock, { exclusive: true, durable: false });
    // Each look at the clock moves it, so that the wait for the lock ends at once.
    const now = performance.now.bind(performance);
    let skippedMs = 0;
    sinon.stub(performance, 'now').callsFake(() => now() + (skippedMs += 1_000));
    const { body } = await system.ops.call('GET', '/dead-letters?consumer=mail.send');
    sinon.restore();
    expect(String(body['reasons'])).to.include(`rabbitmqctl delete_queue -p VHOST ${lock}`);
  });
});
