import { randomUUID } from 'node:crypto';
import { withChannel } from '@ordermill/testbed/eventing';
import {
  freePort,
  mainOf,
  type PrivateRabbitmq,
  skipWithoutRabbitmq,
  startProgram,
  startRabbitmq,
  stopPrograms,
} from '@ordermill/testbed';
import { expect } from 'chai';
import { runOrdermill } from './support.js';

describe('The commands that reach RabbitMQ', () => {
  let node: PrivateRabbitmq | undefined;
  let url: string;

  before(async function () {
    // The tests change only a namespace of their own, so they can use the shared broker.
    url = process.env['TEST_AMQP_URL'] ?? '';
    if (url) return;
    skipWithoutRabbitmq(this);
    node = await startRabbitmq();
    ({ url } = node);
  });
  after(stopPrograms);
  after(() => node?.kill());

  const ordermill = (line: string) => runOrdermill(url, line);

  it('open a console for one namespace, which commands for another refuse', async () => {
    const args = [
      'console',
      '--namespace',
      'team–a',
      '--database',
      ` order = postgres://127.0.0.1:${await freePort()}/x`,
      '--broker',
      url,
      '--port',
      '0',
    ];
    const address = await startProgram(mainOf('cli'), {}, args).says(/open on (http:\S+)\/ops/);
    const accepted = await ordermill(`dead-letters list --url ${address} --namespace team-a`);
    expect(accepted.code).to.equal(1);
    expect(accepted.output).to.include('the database cannot be reached').and.not.include('No dead letters');
    const refused = await ordermill(`dead-letters redrive --all --url ${address} --namespace team-b`);
    expect(refused.code).to.equal(1);
    expect(refused.output).to.include('serves the namespace team-a');
  });

  it('plan a topology, create what is missing, and print the steps for a queue that differs', async () => {
    const namespace = `test-${randomUUID().slice(0, 8)}`;
    await withChannel(url, async (channel) => {
      await channel.assertQueue(`${namespace}.order`, { maxPriority: 3 });
      channel.sendToQueue(`${namespace}.order`, Buffer.from('waits'));
      await channel.waitForConfirms();
    });
    const plan = await ordermill(`topology plan --namespace ${namespace}`);
    expect(plan.code, plan.output).to.equal(2);
    for (const line of [
      new RegExp(String.raw`^${namespace}.events \(exchange\) +create$`, 'm'),
      new RegExp(String.raw`^${namespace}.order +differs +1 +0$`, 'm'),
      /x-max-priority: 3 → not set/,
      /x-queue-type: .* → quorum/,
    ])
      expect(plan.output).to.match(line);

    const applied = await ordermill(`topology apply --namespace ${namespace} --yes`);
    expect(applied.code).to.equal(1);
    expect(applied.output)
      .to.include(`${namespace}.order.dlq: created\n`)
      .and.include(`rabbitmqctl delete_queue ${namespace}.order\n`);
    await withChannel(url, async (channel) => {
      channel.publish(`${namespace}.events`, 'payment.confirmed', Buffer.from('is routed'));
      await channel.waitForConfirms();
      expect(await channel.deleteQueue(`${namespace}.order`)).to.include({ messageCount: 2 });
    });

    expect(await ordermill(`topology apply --namespace ${namespace} --yes`)).to.deep.equal({
      code: 0,
      output: `${namespace}.order: created\nThe broker has what the code needs.\n`,
    });
    expect(await ordermill(`topology plan --namespace ${namespace}`)).to.include({ code: 0 });
  });
});
