import { once } from 'node:events';
import { rm } from 'node:fs/promises';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { expect } from 'chai';
import { eventually, freePort, type Program, programOrSkip, stopPrograms, temporaryDirectory, until } from '../../src/index.js';
import { deliverOrder } from '../support/newcomer.js';
import { listDescendants, listSurvivors, type Process, type Shop, startCommand, startShop } from './rabbitmq-shop.js';

describe('npm start -- --rabbitmq, in rarer cases,', function () {
  this.timeout(900_000);
  let env: { readonly DATA_DIR: string; readonly PORT: string };

  beforeEach(async function () {
    env = { DATA_DIR: await temporaryDirectory('ordermill-start-'), PORT: String(await freePort()) };
    programOrSkip(this, 'rabbitmq-server');
  });
  afterEach(async () => {
    await stopPrograms();
    await rm(env.DATA_DIR, { recursive: true });
  });

  const interrupt = async ({ child, exited }: Program): Promise<void> => {
    child.kill('SIGINT');
    expect(await exited).to.equal(0);
  };
  const expectEnded = (processes: readonly Process[]) => eventually(() => expect(listSurvivors(processes)).to.deep.equal([]));

  /** Reads the messages, and puts them back. The counts of the management API would lag. */
  const peek = (shop: Shop, queue: string): Promise<readonly { payload: string }[]> =>
    shop.manage(`queues/${queue}/get`, { method: 'POST', body: { count: 10, ackmode: 'ack_requeue_true', encoding: 'auto' } });

  it('keeps orders and messages after Ctrl-C, and after kill -9', async () => {
    const first = await startShop(env);
    const id = await deliverOrder(first.url);
    await first.manage('queues/%2F/kept', { method: 'PUT', body: { durable: true } });
    const message = { routing_key: 'kept', payload: 'hello', payload_encoding: 'string', properties: { delivery_mode: 2 } };
    await first.manage('exchanges/%2F/amq.default/publish', { method: 'POST', body: message });
    await interrupt(first.program);

    const second = await startShop(env);
    const orphans = listDescendants(second.program);
    // Frozen, the broker cannot end by itself, so it still holds its data at the next start.
    process.kill(orphans.find(({ command }) => command.includes('beam.smp'))?.pid ?? expect.fail('no broker'), 'SIGSTOP');
    process.kill(orphans.find(({ command }) => command.endsWith(' guard'))?.pid ?? expect.fail('no guard'), 'SIGKILL');
    second.program.child.kill('SIGKILL');
    await second.program.exited;

    const third = await startShop(env);
    await expectEnded(orphans);
    expect((await peek(third, '%2F/kept')).map(({ payload }) => payload)).to.deep.equal(['hello']);
    const order = await fetch(`${third.url}/api/orders/${id}`, { headers: { authorization: 'Bearer thisisajwttoken' } });
    expect(await order.json()).to.include({ status: 'delivered' });
    await deliverOrder(third.url);
  });

  it('leaves nothing after Ctrl-C while RabbitMQ boots, or after a service has failed', async () => {
    const booting = startCommand(env);
    await booting.says(/starting PostgreSQL and RabbitMQ/);
    const started = await until(
      () => listDescendants(booting),
      (processes) => processes.some(({ command }) => command.includes('beam.smp')),
    );
    await interrupt(booting);
    await expectEnded(started);

    const { program } = await startShop(env);
    const processes = listDescendants(program);
    process.kill(
      processes.find(({ command }) => command.endsWith('service-program.js voucher'))?.pid ?? expect.fail('no service'),
      'SIGKILL',
    );
    expect(await program.exited).to.equal(1);
    expect(program.stderr()).to.contain('voucher ended unexpectedly (SIGKILL)');
    await expectEnded(processes);
  });

  it('keeps the dead letter of the demo in its own virtual host, and forgets it when the demo starts afresh', async () => {
    const interrupted = startCommand(env, '--demo');
    await interrupted.says(/"level":40.*"type":"order\.sent"/); // the sample that fails is now in a queue
    await interrupt(interrupted);
    for (const _ of ['after an interrupted start', 'after deleting its folder']) {
      const demo = await startShop(env, '--demo');
      const letters = await until(
        () => peek(demo, 'ordermill-demo/ordermill.voucher.dlq'),
        (found) => found.length > 0,
      );
      expect(letters).to.have.length(1);
      expect(letters[0]?.payload).to.contain('order.sent');
      expect(await demo.manage('queues/%2F')).to.deep.equal([]);
      await interrupt(demo.program);
      await rm(join(env.DATA_DIR, 'rabbitmq/demo-rabbitmq'), { recursive: true });
    }
  });

  it('names a port that is taken before it starts a server', async () => {
    const other = createServer().listen(Number(env.PORT), '127.0.0.1').unref();
    await once(other, 'listening');
    const program = startCommand(env);
    expect(await program.exited).to.equal(1);
    expect(program.stderr()).to.contain(`another program is using port ${env.PORT}`);
    expect(program.stdout()).not.to.contain('starting');
    other.close();
  });
});
