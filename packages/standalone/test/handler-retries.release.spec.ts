import type { QueueResponse } from '@ordermill/contracts/library';
import { withChannel } from '@ordermill/testbed/eventing';
import { mainOf, startProgram, until } from '@ordermill/testbed';
import { expect } from 'chai';
import { cleanUp } from './support/clean-up.js';
import { clientOf } from './support/client.js';
import { withDatabase } from './support/histories.js';
import { skipWithoutBroker, startServers, startStandalone, tokens } from './support/system.js';

describe('The payment service with retries from its settings, on RabbitMQ', () => {
  let servers: Awaited<ReturnType<typeof startServers>>;
  let running: Awaited<ReturnType<typeof startStandalone>> | undefined;
  const hourly = 'ordermill.payment.retry.3600000';

  before(async function () {
    skipWithoutBroker(this);
    servers = await startServers();
  });
  after(async () => {
    await cleanUp();
    await withChannel(servers.brokerUrl, async (channel) => {
      for (const queue of [hourly, 'ordermill.payment.retry.2000']) await channel.deleteQueue(queue);
    });
  });

  const deploy = async (PAYMENT_HANDLER_DELAYS_MS: string) => {
    running?.child.kill('SIGTERM');
    await running?.exited;
    running = await startStandalone({ ...servers.env, PAYMENT_HANDLER_ATTEMPTS: '1', PAYMENT_HANDLER_DELAYS_MS });
    const admin = clientOf(running.url, tokens.admin);
    const readRetryQueues = async () => {
      const { data } = (await (await admin.call('/api/ops/queues?service=payment')).json()) as { data: QueueResponse[] };
      return Object.fromEntries(data.filter(({ role }) => role === 'retry').map(({ queue, ready }) => [queue, ready]));
    };
    return { client: clientOf(running.url, tokens.user), readRetryQueues };
  };
  const inPayments = (text: string) =>
    withDatabase(servers.databaseUrl, 'payment', async (client) => (await client.query<object>(text)).rows);

  it('has their queues in `ordermill topology`, for an account that may not create them', async () => {
    const plan = startProgram(mainOf('cli'), { ...servers.env, PAYMENT_HANDLER_DELAYS_MS: '3600000' }, ['topology', 'plan']);
    expect(await plan.exited).to.equal(2);
    expect(plan.stdout()).to.include(hourly).and.not.to.include('ordermill.order.retry.3600000');
  });

  it('still counts and handles the retries that wait while a deploy changes the delays', async () => {
    const first = await deploy('3600000');
    await inPayments(`
      create function refuse() returns trigger language plpgsql as $$ begin raise exception 'down'; end $$;
      create trigger outage before insert on eventing.event_log for each row when (new.service = 'payment') execute function refuse()`);
    await first.client.place({ amount: 50, description: 'test' });
    await until(first.readRetryQueues, (queues) => queues[hourly] === 1);

    const second = await deploy(Array.from({ length: 100 }, () => '2000').join());
    const { id } = await second.client.place({ amount: 50, description: 'test' });
    const waiting = await until(second.readRetryQueues, (queues) => queues['ordermill.payment.retry.2000'] === 1);
    expect(waiting).to.deep.equal({ 'ordermill.payment.retry.2000': 1, [hourly]: 1 });

    await inPayments('drop function refuse cascade');
    const third = await deploy('none');
    await until(
      () =>
        inPayments(
          `select from eventing.event_log where service = 'payment' and type = 'payment.confirmed' and subject = '${id}'`,
        ),
      (rows) => rows.length === 1,
    );
    expect(await third.readRetryQueues()).to.deep.equal({ [hourly]: 1 });
  });
});
