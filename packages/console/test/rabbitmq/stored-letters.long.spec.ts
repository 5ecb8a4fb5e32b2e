import type { DeadLetterSummaryResponse as Letter, QueueResponse } from '@ordermill/contracts/library';
import { PermanentError } from '@ordermill/eventing';
import { until } from '@ordermill/testbed';
import { expect } from 'chai';
import { RabbitMqBroker } from '../../src/rabbitmq/broker.js';
import { brokenServer } from '../support/broken-server.js';
import { privateRabbitmq } from '../support/rabbitmq.js';
import { openTeam, type Service, type Team } from '../support/team.js';

describe('Dead letters in the table', () => {
  let team: Team;
  let isBroken: boolean;
  let calls: string[];
  let url: string;
  before(async function () {
    ({ url } = await privateRabbitmq(this));
  });
  beforeEach(async () => {
    [team, isBroken, calls] = [await openTeam(), true, []];
  });
  afterEach(() => team.close());

  const withMail = (eventing: Service): void =>
    void eventing.consumer('mail').on('invoice.*', ({ subject }) => {
      calls.push(subject);
      if (isBroken) throw new PermanentError('no address');
    });
  const publish = (eventing: Service, subject: string): Promise<unknown> =>
    team.inTransaction((tx) => eventing.publish(tx, { type: 'invoice.sent', subject, data: {} }));
  const jobs = async (): Promise<number | null> => (await team.pool.query('select from eventing.jobs')).rowCount;

  it('are sent once when operators race, with their envelope, tries and first failure', async () => {
    const eventing = await team.start((service) =>
      service
        .consumer('import', { decode: ({ routingKey, properties }) => ({ id: 'a', type: routingKey, data: properties.headers }) })
        .on('article.*', ({ data }) => Promise.reject(new PermanentError(JSON.stringify(data)))),
    );
    const envelope = { exchange: 'legacy', routingKey: 'article.added', properties: { headers: { tenant: 'a\0b' } } };
    await team.pool.query(
      `insert into eventing.dead_letters (service, body, reason, error, stack, tries, first_failed_at, envelope)
       values ('billing.import', 'not JSON', 'exhausted', 'down', '', 12, '2026-01-02T03:04:05.678Z', $1)`,
      [JSON.stringify({ envelope })],
    );
    const [ops, other] = [await team.open(), await team.open({ broker: 'none' })];
    const [letter] = await ops.list<Letter>('/dead-letters');
    const path = `/dead-letters/${letter?.id}`;
    expect((await ops.call('GET', path)).body).to.deep.include({ routingKey: 'article.added', headers: { tenant: 'a\0b' } });

    let racing: Promise<readonly { readonly status: number }[]> = Promise.resolve([]);
    // Both have chosen the letter before one moves it.
    await team.inTransaction(async (tx) => {
      await tx.query('select from eventing.dead_letters for update');
      racing = Promise.all([ops, other].map(({ call }) => call('POST', `${path}/redrive`)));
      await until(async () => (await team.pool.query('select from eventing.operations')).rowCount === 2);
    });
    expect((await racing).map(({ status }) => status)).to.have.members([200, 404]);
    await eventing.idle();
    const [again, ...more] = await ops.list<Letter>('/dead-letters');
    expect(more).to.deep.equal([]);
    expect(again).to.include({ type: 'article.added', tries: 13, firstFailedAt: '2026-01-02T03:04:05.678Z' });
    expect(again?.error).to.include(JSON.stringify(envelope.properties.headers));
  });

  it('stay while no instance runs their consumer, and can be corrected then', async () => {
    const first = await team.start(withMail);
    await publish(first, 'a');
    await first.idle();
    await first.stop();
    await team.start((renamed) => renamed.consumer('post').on('invoice.*', () => undefined));
    // As after `consumers remove`, and as an earlier release stores a letter.
    await team.pool.query(
      `delete from eventing.consumers where consumer = 'billing.mail'; update eventing.dead_letters set envelope = null`,
    );
    const ops = await team.open();
    const [letter] = await ops.list<Letter>('/dead-letters');
    const path = `/dead-letters/${letter?.id}`;
    expect((await ops.call('POST', `${path}/redrive`)).body).to.include({ status: 409, code: 'consumer_not_running' });
    expect((await ops.call('POST', '/dead-letters/redrive', { all: true })).body).to.have.nested.property(
      'refused[0].code',
      'consumer_not_running',
    );
    expect([await jobs(), await ops.list('/audit'), await ops.list('/dead-letters')]).to.deep.equal([0, [], [letter]]);

    isBroken = false;
    const eventing = await team.start(withMail);
    const { event } = (await ops.call<{ event: object }>('GET', path)).body;
    expect(await ops.call('POST', `${path}/redrive`, { body: { ...event, subject: 'b' } })).to.include({ status: 200 });
    await eventing.idle();
    expect([calls, await ops.list('/dead-letters')]).to.deep.equal([['a', 'b'], []]);
  });

  it('show beside those of RabbitMQ after the change to it, and while it is down', async () => {
    const before = await team.start(withMail);
    for (const subject of ['table', 'discarded']) await publish(before, subject);
    await before.idle();
    await before.stop();
    const eventing = await team.start(withMail, url);
    await until(async () => (await team.pool.query('select from eventing.queues where has_broker')).rowCount === 1);
    const ops = await team.open({ broker: new RabbitMqBroker([url], team.namespace) });
    await publish(eventing, 'broker');
    const letters = await ops.list<Letter>('/dead-letters', ({ length }) => length === 3);
    const counts = (await ops.list<QueueResponse>('/queues')).filter(({ role }) => role === 'dead letters');
    expect(counts.map(({ ready, inDatabase = false }) => [ready, inDatabase])).to.deep.equal([
      [1, false],
      [2, true],
    ]);
    expect(await ops.list('/dead-letters/groups')).to.have.nested.property('[0].count', 3);
    expect((await ops.call('GET', '/journeys/table')).body).to.have.nested.property('events[0].deliveries[0].status', 'dead');

    expect(await (await team.open()).list('/problems')).to.have.nested.property('[0].code', 'other_broker');

    const cutOff = await team.open({ broker: new RabbitMqBroker([`amqp://${brokenServer}`], team.namespace) });
    const { data, unavailable } = (await cutOff.call<{ data: Letter[]; unavailable: string[] }>('GET', '/dead-letters')).body;
    expect(data.map(({ subject }) => subject)).to.have.members(['table', 'discarded']);
    expect(unavailable).to.include('billing.mail');
    const discarded = letters.find(({ subject }) => subject === 'discarded');
    expect(await cutOff.call('DELETE', `/dead-letters/${discarded?.id}`)).to.include({ status: 204 });

    [isBroken, calls] = [false, []];
    expect((await ops.call('POST', '/dead-letters/redrive', { all: true })).body).to.include({ redriven: 2, remaining: 0 });
    await until(() => calls.length === 2);
    expect(calls).to.have.members(['table', 'broker']);
    expect(await ops.list('/dead-letters')).to.deep.equal([]);
  });
});
