import { randomUUID } from 'node:crypto';
import type { JourneyResponse, Page, RetryResponse, SystemProblem } from '@ordermill/contracts/library';
import { type ConsumerOptions, RetryAfter } from '@ordermill/eventing';
import { until } from '@ordermill/testbed';
import { expect } from 'chai';
import { RabbitMqBroker } from '../../src/rabbitmq/broker.js';
import type { TestConsole } from '../support/console.js';
import { privateRabbitmq } from '../support/rabbitmq.js';
import { openTeam, type Service, type Team } from '../support/team.js';

const hourMs = 3_600_000;

describe('Waiting retries', () => {
  let team: Team;
  let eventing: Service;
  let ops: TestConsole;
  let rabbitmqUrl: string;

  before(async function () {
    rabbitmqUrl = (await privateRabbitmq(this)).url;
  });
  beforeEach(async () => {
    team = await openTeam();
  });
  afterEach(() => team.close());

  /** The handler postpones the subject `later`, handles `fine`, and fails on all others. */
  const start = async (broker: string | null, options: Pick<ConsumerOptions, 'ordered'> = {}): Promise<void> => {
    eventing = await team.start((service) => {
      service
        .consumer('mail', { retry: { attempts: 1, delays: [1, hourMs] }, ...options })
        .on('invoice.sent', ({ subject }, _tx, { attempt }) => {
          if (subject === 'later') throw new RetryAfter(hourMs);
          if (subject !== 'fine') throw new Error(`no address for ${subject} in attempt ${attempt}\nsecond line`);
        });
    }, broker);
    ops = await team.open();
  };
  const publish = async (...subjects: readonly string[]): Promise<void> => {
    for (const subject of subjects) {
      const event = { type: 'invoice.sent', subject, data: {}, extensions: { tenant: `of-${subject}` } };
      await team.inTransaction((tx) => eventing.publish(tx, event));
    }
  };
  /** On RabbitMQ, the list reads the errors after the rows, so it can show the second error with the first delivery. */
  const untilWaiting = (count: number): Promise<readonly RetryResponse[]> =>
    ops.list<RetryResponse>(
      '/retries',
      (all) => all.filter(({ error, deliveries }) => deliveries === 2 && error?.includes('attempt 2')).length === count,
    );
  const readWarnings = async (): Promise<readonly SystemProblem[]> =>
    (await ops.list<SystemProblem>('/problems')).filter(({ code }) => code === 'handlers_failing');
  /** Each row is written again, so the rows of the subject `newest` go last. */
  const failEarlier = async (newest: string): Promise<void> => {
    const earlier = `first_failed_at = first_failed_at - interval '5 minutes'`;
    for (const is of ['<>', '=']) {
      await team.pool.query(`update eventing.jobs set ${earlier} where subject ${is} $1`, [newest]);
      await team.pool.query(`update eventing.held_subjects set ${earlier} where subject ${is} $1`, [newest]);
      await team.pool.query(
        `update eventing.retries set ${earlier} where id in (select id from eventing.event_log where subject ${is} $1)`,
        [newest],
      );
    }
  };

  for (const [name, broker, options] of [
    ['on RabbitMQ', () => rabbitmqUrl, {}],
    ['in PostgreSQL', () => 'postgres', {}],
    ['without a broker', () => null, {}],
    ['of an ordered consumer', () => 'postgres', { ordered: true }],
  ] as const)
    it(`${name} are listed with their errors, appear in the journey, and cause a warning after five minutes`, async () => {
      await start(broker(), options);
      await publish('later', 'A-1', 'fine', 'A-2', 'A-3');
      const all = await untilWaiting(3);
      expect(all.map(({ subject }) => subject)).to.have.members(['A-1', 'A-2', 'A-3']);
      const retry = all.find(({ subject }) => subject === 'A-2');
      expect(retry).to.include({ consumer: 'billing.mail', type: 'invoice.sent', deliveries: 2 });
      expect(retry).to.have.keys('consumer', 'eventId', 'type', 'subject', 'deliveries', 'firstFailedAt', 'due', 'error');
      expect(retry?.error).to.equal('Error: no address for A-2 in attempt 2\nsecond line');
      expect(Date.parse(retry?.due ?? '') - Date.now()).to.be.within(0.75 * hourMs, 1.2 * hourMs);

      const first = (await ops.call<Page<RetryResponse>>('GET', '/retries?limit=2&consumer=billing.mail')).body;
      const second = (await ops.call<Page<RetryResponse>>('GET', `/retries?limit=2&cursor=${first.nextCursor}`)).body;
      expect([first.data, second.data, second.nextCursor]).to.deep.equal([all.slice(0, 2), all.slice(2), null]);

      const journey = (await ops.call<JourneyResponse>('GET', '/journeys/A-2')).body;
      expect(journey.retries).to.deep.equal([retry]);
      expect(retry?.eventId).to.equal(journey.events[0]?.id);

      expect(await readWarnings()).to.deep.equal([]);
      await failEarlier('A-2');
      const [warning] = await readWarnings();
      expect(warning).to.include({ service: 'billing.mail', severity: 'warning' });
      expect(warning?.message).to.include('3 events').and.include('"Error: no address for A-2 in attempt 2"');
    });

  for (const [name, broker] of [
    ['on RabbitMQ', () => rabbitmqUrl],
    ['in PostgreSQL', () => 'postgres'],
    ['without a broker', () => null],
  ] as const)
    it(`${name} show the innermost cause, as dead letters do, while programs get the error alone`, async () => {
      const fetchLabel = () => {
        throw new TypeError('fetch failed', { cause: new AggregateError([new Error('connect ECONNREFUSED')]) });
      };
      eventing = await team.start((service) => {
        service.consumer('mail', { retry: { attempts: 1, delays: [hourMs] } }).on('invoice.sent', fetchLabel);
        service.consumer('labels', { retry: { attempts: 1, delays: [] } }).on('invoice.sent', fetchLabel);
        service.consumer('jobs', { retry: { attempts: 1, delays: [hourMs] }, trackJobs: true }).on('invoice.sent', fetchLabel);
      }, broker());
      ops = await team.open(broker() === rabbitmqUrl ? { broker: new RabbitMqBroker([rabbitmqUrl], team.namespace) } : {});
      await publish('A-1');

      const errorWithCause = 'TypeError: fetch failed\n(caused by Error: connect ECONNREFUSED)';
      const retries = await ops.list<RetryResponse>('/retries', (all) => all.filter(({ error }) => error).length === 2);
      expect(retries.map(({ error }) => error)).to.deep.equal([errorWithCause, errorWithCause]);
      for (const path of ['/dead-letters', '/dead-letters/groups']) {
        const [letter] = await ops.list<object>(path, (all) => all.length === 1);
        expect(letter).to.include({ error: 'TypeError: fetch failed', errorWithCause });
      }
      const job = await eventing.getJob({ consumer: 'jobs', eventId: retries[0]?.eventId ?? '' });
      expect(job).to.include({ state: 'waiting', error: 'fetch failed' });
    });

  for (const [name, broker, options] of [
    ['on RabbitMQ', () => rabbitmqUrl, {}],
    ['in PostgreSQL', () => 'postgres', {}],
    ['of an ordered consumer', () => 'postgres', { ordered: true }],
  ] as const)
    it(`${name} that are overdue behind a backlog cause a warning only while the consumer keeps failing`, async () => {
      await start(broker(), options);
      await publish('A-1', 'A-2', 'A-3');
      await untilWaiting(3);
      await eventing.stop();
      /** Makes a retry's last failure that long ago, with the first delay. */
      const failAgo = async (subject: string, ago: string): Promise<void> => {
        const times = `first_failed_at = now() - interval '10 minutes'`;
        for (const table of ['jobs', 'held_subjects'])
          await team.pool.query(
            `update eventing.${table} set ${times}, rounds = 1, due = now() - $2::interval where subject = $1`,
            [subject, ago],
          );
        await team.pool.query(
          `update eventing.retries set ${times}, deliveries = 1, due_at = now() - $2::interval, latest_due_at = now() - $2::interval
           where id in (select id from eventing.event_log where subject = $1)`,
          [subject, ago],
        );
      };
      await failAgo('A-1', '9 minutes');
      await failAgo('A-2', '8 minutes');
      // A-3 has failed only just now, so it does not count itself.
      expect((await readWarnings())[0]?.message).to.include('2 events');
      await failAgo('A-3', '10 seconds');
      expect((await readWarnings())[0]?.message).to.include('3 events');
      await failAgo('A-3', '3 minutes');
      expect(await readWarnings()).to.deep.equal([]);
    });

  it('stay listed, but cause no warning, while they only wait for a paused consumer', async () => {
    await start('postgres');
    await publish('A-1');
    await untilWaiting(1);
    await eventing.pause('mail');
    await eventing.stop();
    await team.pool.query(
      `update eventing.jobs set due = now() - interval '9 minutes', first_failed_at = now() - interval '10 minutes'`,
    );
    expect([(await untilWaiting(1)).length, await readWarnings()]).to.deep.equal([1, []]);
  });

  it('leave out a row whose event an earlier release has handled, or an operator has given up', async () => {
    await start(rabbitmqUrl);
    await publish('A-1', 'A-2', 'A-3', 'A-4');
    const [handled, discarded, lost, ofOtherConsumer] = (await untilWaiting(4)).map(({ eventId }) => eventId);
    await team.pool.query(`insert into eventing.inbox (service, source, id) values ('billing.mail', '/billing', $1)`, [handled]);
    await team.pool.query(
      `insert into eventing.operations (id, at, actor, action, letter_id, event_id) values
         (gen_random_uuid(), now(), 'ann', 'discard', 'billing.mail.' || gen_random_uuid(), $1),
         (gen_random_uuid(), now(), 'ann', 'accept-loss', 'billing:billing.mail', $2),
         (gen_random_uuid(), now(), 'ann', 'discard', 'billing.' || gen_random_uuid(), $3),
         (gen_random_uuid(), now() + interval '1 second', 'a console whose clock is ahead', 'redrive', 'billing.mail.' || gen_random_uuid(), $3)`,
      [discarded, lost, ofOtherConsumer],
    );
    expect((await ops.list<RetryResponse>('/retries')).map(({ eventId }) => eventId)).to.deep.equal([ofOtherConsumer]);
  });

  it('on RabbitMQ have errors that an erasure deletes', async () => {
    await start(rabbitmqUrl);
    await publish('A-1', 'A-2', 'A-3');
    await untilWaiting(3);
    for (const filter of [{ subject: 'A-1' }, { extensions: { tenant: 'of-A-2' } }])
      await until(async () => (await eventing.erase(filter)).remaining === 0);
    expect((await team.pool.query('select subject from eventing.letter_errors')).rows).to.deep.equal([{ subject: 'A-3' }]);
    expect((await ops.list<RetryResponse>('/retries')).map(({ subject }) => subject)).to.deep.equal(['A-3']);
  });

  it('are refused, and not shown as none, if the role may not read them', async () => {
    await start('postgres');
    const role = `reader_${randomUUID().replaceAll('-', '')}`;
    await team.pool.query(`create role ${role}; grant usage on schema eventing to ${role};
      grant select on all tables in schema eventing to ${role}; revoke select on eventing.retries from ${role}`);
    const url = new URL(team.pool.options.connectionString ?? '');
    url.searchParams.set('options', `-c role=${role}`);
    const reader = await team.open({ databases: { billing: url.href } });
    const { status, body } = await reader.call('GET', '/retries');
    expect([status, body['detail']]).to.deep.equal([503, 'No database can be read: permission denied for table retries.']);
    expect((await reader.call('GET', '/problems')).body['unavailable']).to.deep.equal([]);
  });

  it('refuse an unknown consumer, and a cursor that no page has given', async () => {
    await start('postgres');
    const cursorWith = (key: readonly string[]): string =>
      Buffer.from(JSON.stringify({ consumer: 'billing.mail', store: 1, key })).toString('base64url');
    for (const query of [
      'consumer=billing.male',
      'cursor=abc',
      `cursor=${cursorWith(['soon', 'x'])}`,
      `cursor=${cursorWith([])}`,
    ]) {
      const { status, body } = await ops.call('GET', `/retries?${query}`);
      expect(status, query).to.equal(400);
      expect(body).to.have.nested.property('errors[0].path', query.split('=')[0]);
    }
  });
});
