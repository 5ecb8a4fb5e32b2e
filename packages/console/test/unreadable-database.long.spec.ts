import type { QueueResponse } from '@ordermill/contracts/library';
import { DomainError } from '@ordermill/kernel';
import { expect } from 'chai';
import sinon from 'sinon';
import { OperationsConsole } from '../src/operations-console.js';
import { readQueues } from '../src/queues/queues.js';
import { RabbitMqBroker } from '../src/rabbitmq/broker.js';
import { ServiceDatabase } from '../src/database/service-database.js';
import { brokenServer } from './support/broken-server.js';
import type { TestConsole } from './support/console.js';
import { openTeam, type Team } from './support/team.js';

describe('A database that the console cannot read', () => {
  let team: Team;
  let ops: TestConsole;
  before(async () => {
    team = await openTeam();
    await team.start((service) => service.consumer('mail').on('invoice.sent', () => undefined));
    const billing = team.pool.options.connectionString ?? '';
    ops = await team.open({ databases: { billing, depot: `postgres://${brokenServer}/none` } });
  });
  afterEach(() => sinon.restore());
  after(() => team.close());

  it('is named beside the queues of the other services', async () => {
    const { body } = await ops.call<{ data: QueueResponse[]; unavailable: string[] }>('GET', '/queues');
    expect(body.unavailable).to.deep.equal(['depot']);
    expect(body.data.map(({ queue }) => queue)).to.include('billing.mail');
  });

  it('is named at the start, and so is a broker that cannot be reached', async () => {
    const operations = new OperationsConsole({
      databases: { depot: `postgres://${brokenServer}/none` },
      broker: new RabbitMqBroker([`amqp://${brokenServer}`]),
      authenticate: () => undefined,
    });
    const warnings = await operations.checkServices();
    await operations.close();
    expect(warnings.join()).to.match(/^depot: Check the URL of its database.*Check the URL of the broker/);
  });

  for (const part of ['consumers', 'instances'] as const)
    it(`is named if only the read of its ${part} fails`, async () => {
      sinon.stub(ServiceDatabase.prototype, part).rejects(new DomainError('unavailable', 'store_unavailable', 'timeout'));
      expect((await ops.call('GET', '/queues?service=billing')).body).to.deep.include({ unavailable: ['billing'] });
    });

  it('ends a transaction of the console within a minute of silence, and keeps no limit on the connection', async () => {
    const database = new ServiceDatabase('billing', team.pool.options.connectionString ?? '', 1);
    const readLimit = {
      text: `select setting::integer as ms from pg_settings where name = 'idle_in_transaction_session_timeout'`,
    };
    const [inside] = await database.transaction((tx) => tx.query<{ ms: number }>(readLimit));
    const [after] = await database.query<{ ms: number }>(readLimit);
    await database.close();
    expect(inside?.ms).to.be.within(1, 60_000);
    expect(after?.ms).to.equal(0);
  });

  it('fails a read that needs all queues, such as the check before an erasure', async () => {
    const database = new ServiceDatabase('depot', `postgres://${brokenServer}/none`);
    const failure = await readQueues(undefined, [database]).catch((error: unknown) => error);
    await database.close();
    expect(failure).to.have.property('code', 'service_unavailable');
  });

  it('is not one whose only connection is busy for longer than the time to connect', async () => {
    const database = new ServiceDatabase('billing', team.pool.options.connectionString ?? '', 1);
    const reads = await Promise.allSettled([database.query({ text: 'select pg_sleep(10.5)' }), database.consumers()]);
    await database.close();
    expect(reads.map(({ status }) => status)).to.deep.equal(['fulfilled', 'fulfilled']);
  });

  it('is no reason to say that a consumer or its dead letter does not exist', async () => {
    for (const path of ['/dead-letters?consumer=depot.stock', '/dead-letters/depot.stock.01a1fcaa-8b52-7417-a60b-52b7150fb667'])
      expect((await ops.call('GET', path)).body, path).to.include({ status: 503, code: 'store_unavailable' });
  });
});
