import { withChannel } from '@ordermill/eventing/testing';
import { mainOf, startProgram, stopPrograms } from '@ordermill/testbed';
import { expect } from 'chai';
import { brokenServer } from '../support/broken-server.js';
import { privateRabbitmq } from '../support/rabbitmq.js';

describe('The commands that reach RabbitMQ', () => {
  let url: string;

  before(async function () {
    ({ url } = await privateRabbitmq(this));
  });
  after(stopPrograms);

  const ordermill = async (line: string): Promise<{ readonly code: unknown; readonly output: string }> => {
    const { exited, stdout, stderr } = startProgram(mainOf('cli'), { AMQP_URL: url, ORDERMILL_TOKEN: 'none' }, line.split(' '));
    return { code: await exited, output: stdout() + stderr() };
  };

  it('plan a topology, create what is missing, and print the steps for a queue that differs @long', async () => {
    await withChannel(url, async (channel) => {
      await channel.assertQueue('planned.order', { maxPriority: 3 });
      channel.sendToQueue('planned.order', Buffer.from('waits'));
      await channel.waitForConfirms();
    });
    const plan = await ordermill('topology plan --namespace planned');
    expect(plan.code, plan.output).to.equal(2);
    for (const line of [
      /^planned.events \(exchange\) +create$/m,
      /^planned.order +differs +1 +0$/m,
      /x-max-priority: 3 → not set/,
      /x-queue-type: .* → quorum/,
    ])
      expect(plan.output).to.match(line);

    const applied = await ordermill('topology apply --namespace planned --yes --watch-seconds 0');
    expect(applied.code).to.equal(1);
    expect(applied.output).to.include('planned.order.dlq: created\n').and.include('rabbitmqctl delete_queue planned.order\n');
    await withChannel(url, async (channel) => {
      channel.publish('planned.events', 'payment.confirmed', Buffer.from('is routed'));
      await channel.waitForConfirms();
      expect(await channel.deleteQueue('planned.order')).to.include({ messageCount: 2 });
    });

    expect(await ordermill('topology apply --namespace planned --yes')).to.deep.equal({
      code: 0,
      output: 'planned.order: created\nThe broker has what the code needs.\n',
    });
    expect(await ordermill('topology plan --namespace planned')).to.include({ code: 0 });
  });

  it('open a console for one namespace, which commands for another refuse', async () => {
    const args = [
      'console',
      '--namespace',
      'team–a',
      '--database',
      ` order = postgres://${brokenServer}/x`,
      '--broker',
      url,
      '--port',
      '0',
    ];
    const address = await startProgram(mainOf('cli'), {}, args).says(/open on (http:\S+)\/ops/);
    expect(await ordermill(`dead-letters list --url ${address} --namespace team-a`)).to.deep.equal({
      code: 0,
      output: 'No dead letters.\nordermill: No answer from order: the result is incomplete.\n',
    });
    const refused = await ordermill(`dead-letters redrive --all --url ${address} --namespace team-b`);
    expect(refused.code).to.equal(1);
    expect(refused.output).to.include('serves the namespace team-a');
  });
});
