import { until } from '@ordermill/testbed';
import { withChannel } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import { sharedRabbitmqUrl } from '../support/rabbitmq.js';
import { Services, writeEffect } from '../support/services.js';
import { interruptEachStart } from './interrupted-start.js';

describe('A start that is interrupted', () => {
  let services: Services | undefined;
  afterEach(async () => {
    await services?.close();
    services = undefined;
  });

  it('leaves nothing behind and can be repeated, at whichever statement the connection is cut', async function () {
    const statements = await interruptEachStart(await sharedRabbitmqUrl(this), 'cut', 6);
    expect(statements).to.include.members(['login', 'commit']);
    expect(statements.join()).to.include('eventing.pauses').and.to.include('eventing.bindings');
  });

  it('reports a long wait for the migration of another process, and starts when that has ended', async function () {
    services = await Services.create(this, 'on PostgreSQL', { isMigrated: false });
    const eventing = services.open();
    const other = await services.pool.connect();
    await other.query('select pg_advisory_lock(1868000004)');
    const starting = eventing.start();
    await services.errors.until((all) => all.length > 0);
    other.release(true);
    expect(await starting).to.include({ ready: true });
    expect(services.errors.all).to.deep.equal(['Error: Waiting for another process, which is migrating the schema eventing']);
  });

  it('leaves no consumer on RabbitMQ if it is stopped while it declares its queues', async function () {
    services = await Services.create(this, 'on RabbitMQ');
    const { pool, namespace, broker = '' } = services;
    const eventing = services.open().on('thing.*', writeEffect);
    const countConsumers = () =>
      withChannel(broker, async (channel) => {
        channel.on('error', () => undefined);
        return (await channel.checkQueue(`${namespace}.shop`)).consumerCount;
      }).catch(() => undefined);
    const starting = eventing.start();
    await until(countConsumers, (count) => count !== undefined);
    await eventing.stop();
    await starting;
    expect((await pool.query('select from eventing.instances')).rowCount).to.equal(0);
    await eventing.start();
    await services.publish(eventing, ['a', 'b']);
    await services.effects(2);
    await eventing.stop();
    await until(countConsumers, (count) => count === 0);
  });

  it('keeps the events of other services in the process for its next start', async function () {
    services = await Services.create(this);
    const { pool } = services;
    const publisher = services.open({ service: 'stock' });
    const eventing = services.open().on('thing.*', writeEffect);
    await pool.query(`alter table eventing.instances add constraint refused check (service <> 'shop')`);
    await publisher.start();
    expect(await eventing.start().catch((error: unknown) => error)).to.have.property('constraint', 'refused');
    await services.publish(publisher, ['a']);
    await pool.query('alter table eventing.instances drop constraint refused');
    await eventing.start();
    expect(await services.effects(1)).to.deep.equal(['a']);
  });
});
