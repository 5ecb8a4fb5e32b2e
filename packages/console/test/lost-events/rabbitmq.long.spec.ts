import type { AuditEntry, ConsumerReplay, LostEvent, SystemProblem } from '@ordermill/contracts/library';
import { type ConsumerOptions, PermanentError, RetryAfter } from '@ordermill/eventing';
import { readEventKeys, readInFlight } from '@ordermill/eventing/internal';
import { fromPg } from '@ordermill/eventing/pg';
import { until } from '@ordermill/testbed';
import { expect } from 'chai';
import sinon from 'sinon';
import { isDiscarded } from '../../src/journeys/deliveries.js';
import { LossChecker } from '../../src/lost-events/loss-checker.js';
import { type CheckedServices, openCheckedServices } from '../support/checked-services.js';
import { privateRabbitmq } from '../support/rabbitmq.js';

describe('The check for lost events on RabbitMQ', () => {
  let system: CheckedServices;
  let release: (() => void) | undefined;
  let brokerUrl: string;
  let otherHostUrl: string;

  before(async function () {
    const node = await privateRabbitmq(this);
    await node.rabbitmqctl('add_vhost', 'elsewhere');
    await node.rabbitmqctl('set_permissions', '-p', 'elsewhere', new URL(node.url).username || 'guest', '.*', '.*', '.*');
    brokerUrl = node.url;
    otherHostUrl = new URL('/elsewhere', node.url).href;
  });
  beforeEach(async () => {
    system = await openCheckedServices(brokerUrl, otherHostUrl);
  });
  afterEach(async () => {
    release?.();
    release = undefined;
    sinon.restore();
    await system.close();
  });

  const hourMs = 3_600_000;
  const withRetry = { retry: { attempts: 1, delays: [hourMs] } };
  const withoutRetry = { retry: { attempts: 1, delays: [] } };
  const fail = (): never => {
    throw new Error('The mail server is down');
  };
  const postpone = (): never => {
    throw new RetryAfter(hourMs);
  };
  const handle = async (id: string, type?: string): Promise<void> => {
    await system.publish([id], type);
    await system.untilRow(`inbox where id = '${id}'`);
  };
  const makeDeadLetter = async (): Promise<void> => {
    const failing = await system.consume(withoutRetry, fail);
    await system.publish(['a']);
    await system.untilLength('.dlq', 1);
    await failing.stop();
    await system.consume();
  };
  const pause = async (): Promise<void> => {
    await system.ops.call('POST', '/consumers/mail.send/pause', {});
    await until(async () => (await system.channel.checkQueue(system.queue)).consumerCount === 0);
  };
  const resume = async (): Promise<void> => {
    await system.ops.call('POST', '/consumers/mail.send/resume');
    await until(async () => (await system.channel.checkQueue(system.queue)).consumerCount > 0);
  };
  const readLossProblems = async () =>
    (await system.ops.list<SystemProblem>('/problems')).filter(({ code }) => code === 'events_lost');

  const numbered = (name: string, count: number): string[] => Array.from({ length: count }, (_, index) => `${name} ${index}`);
  /** Starts a consumer that finishes an attempt only when the test lets it, and whose lists a check has read. */
  const consumeOneByOne = async (options: ConsumerOptions = {}, failingOnce: readonly string[] = []) => {
    const attempted: string[] = [];
    let allowed = 0;
    release = () => (allowed = Infinity);
    await system.consume({ concurrency: 1, prefetch: 1, timeoutMs: hourMs, ...options }, async (id) => {
      const isFirstAttempt = !attempted.includes(id);
      const number = attempted.push(id);
      await until(() => number <= allowed, Boolean, { timeoutMs: 120_000 });
      if (isFirstAttempt && failingOnce.includes(id)) fail();
    });
    await system.untilRow(`instances where schedules ? 'status: in flight'`);
    await system.openChecker().check();
    return {
      /** Lets this many attempts end, and waits until the next one has begun. */
      pass: async (attempts: number): Promise<void> => {
        allowed += attempts;
        await until(() => attempted.length > allowed);
      },
      open: async (events: number): Promise<void> => {
        release?.();
        await system.untilRow(`inbox having count(*) = ${events}`);
      },
    };
  };
  const readWarnings = async () =>
    (await system.ops.list<SystemProblem>('/problems'))
      .filter(({ code }) => code === 'events_unchecked')
      .map(({ message }) => message);

  /** In each of these, an event is in the log and not in the inbox, or the other way round. */
  const harmless: Record<string, () => Promise<unknown>> = {
    'events from before the subscription': async () => {
      await system.publish(['a']);
      await system.consume();
    },
    'events from before a deploy that adds their type': async () => {
      await system.consume();
      await system.publish(['a'], 'user.renamed');
      await system.consume({}, undefined, ['user.created', 'user.renamed']);
    },
    'events of a type that a deploy has removed': async () => {
      await (await system.consume({}, undefined, ['user.created', 'user.renamed'])).stop();
      await system.channel.unbindQueue(system.queue, system.exchange, 'user.renamed');
      await system.publish(['a'], 'user.renamed');
      await system.consume();
    },
    'a long handler without a transaction, and the event that waits behind it': async () => {
      const released = new Promise<void>((resolve) => (release = resolve));
      await system.consume({ transaction: false, concurrency: 1, prefetch: 5, timeoutMs: hourMs }, () => released);
      await system.publish(['a', 'b']);
      await until(async () => (await readInFlight(system.databases[1], 'mail.send'))?.ids.length === 2, Boolean, {
        timeoutMs: 30_000,
      });
    },
    'a handler without a transaction that has finished': async () => {
      await system.consume({ transaction: false });
      await handle('a');
    },
    'a postponed event': async () => {
      await system.consume({}, postpone);
      await system.publish(['a']);
      await system.untilRow('jobs');
    },
    'the retry of an ordered consumer': async () => {
      await system.consume({ ordered: true, ...withRetry }, fail);
      await system.publish(['a']);
      await system.untilRow('held_subjects where error is not null');
    },
    'a dead letter': makeDeadLetter,
    'a discarded dead letter': async () => {
      await makeDeadLetter();
      expect((await system.ops.call('POST', '/dead-letters/discard', { service: 'mail' })).body).to.include({ discarded: 1 });
    },
    'a cancelled job': async () => {
      await system.consume({ trackJobs: true }, postpone);
      await system.publish(['a']);
      await system.untilRow('jobs where postponed is not null');
      const { status } = await system.ops.call('POST', '/jobs/cancel', { consumer: 'mail.send', source: '/crm', eventId: 'a' });
      expect(status).to.be.below(300);
      await until(async () => (await system.pools.mail.query('select from eventing.jobs')).rows.length === 0);
    },
    'a waiting event that the consumer has erased': async () => {
      const mail = await system.consume({}, postpone);
      await system.publish(['a']);
      await system.untilRow('jobs');
      expect(await mail.erase({ subject: 'a' })).to.deep.equal({ deleted: 1, remaining: 0 });
    },
    'a held event that the consumer has erased': async () => {
      const mail = await system.consume({ ordered: true, ...withRetry }, fail);
      await system.publish(['a']);
      await system.untilRow('held_subjects where error is not null');
      expect(await mail.erase({ subject: 'a' })).to.deep.equal({ deleted: 1, remaining: 0 });
    },
    'a lost event that the publisher has erased': async () => {
      await system.consume();
      await system.lose('a');
      expect(await system.findLost()).to.deep.equal(['a']);
      await system.crm().erase({ subject: 'a' });
    },
    'a dead letter that was erased': async () => {
      await makeDeadLetter();
      expect(await system.create('mail').erase({ subject: 'a' })).to.deep.equal({ deleted: 1, remaining: 0 });
      await system.untilLength('.dlq', 0);
    },
    'a record that retention has deleted before it was made longer': async () => {
      await system.consume();
      await handle('a');
      const brief = system.create('mail', { retention: { inboxMs: 1 } });
      await brief.start();
      await system.untilRow('deleted_events');
      await brief.stop();
    },
    'an event of another program': async () => {
      await system.consume();
      const event = { specversion: '1.0', id: 'a', source: '/crm', type: 'user.created', subject: 'a', data: {} };
      system.channel.publish(system.exchange, event.type, Buffer.from(JSON.stringify(event)));
      await system.untilRow('inbox');
    },
    'a refused event, before and after it is discarded': async () => {
      await (await system.consume()).stop();
      const full = `${system.queue}-full`;
      await system.channel.assertQueue(full, { arguments: { 'x-max-length': 0, 'x-overflow': 'reject-publish' } });
      await system.channel.bindQueue(full, system.exchange, '#');
      await system.append(['a']);
      await system.ops.list('/refused-events', ({ length }) => length === 1);
      await system.crm().stop();
      await system.channel.purgeQueue(system.queue);
      await system.consume();
      expect(await system.findLost()).to.deep.equal([]);
      expect(await system.ops.call('DELETE', '/refused-events/crm/a')).to.include({ status: 204 });
      await system.channel.deleteQueue(full);
    },
    'events from a time when the publisher had `encode`': async () => {
      await system.consume();
      await system.restartPublisher({ encode: () => ({ routingKey: 'elsewhere', body: Buffer.from('{}') }) });
      await system.publish(['a']);
      expect(await system.findLost()).to.deep.equal([]);
      await system.restartPublisher();
    },
    'events from a time when the publisher used only its own database': async () => {
      await system.consume();
      await system.restartPublisher({ broker: 'postgres' });
      await system.publish(['a']);
      expect(await system.findLost()).to.deep.equal([]);
      await system.restartPublisher();
    },
    'events from a time when the consumer had `decode`': async () => {
      const mail = await system.consume({ decode: () => ({ id: 'another id', type: 'user.created', data: {} }) });
      await system.publish(['a']);
      await system.untilRow('inbox');
      expect(await system.findLost()).to.deep.equal([]);
      await mail.stop();
      await system.consume();
    },
    'an event that waits for its relay': async () => {
      await system.consume();
      await system.crm().stop();
      await system.append(['a']);
      expect(await system.findLost()).to.deep.equal([]);
      await system.restartPublisher();
      await system.untilRow('inbox');
    },
    'the backlog of a paused consumer': async () => {
      await system.consume();
      await pause();
      await system.publish(['a']);
      expect(await system.findLost()).to.deep.equal([]);
      await resume();
      await system.untilRow('inbox');
    },
    'the backlog of a busy consumer': async () => {
      const released = new Promise<void>((resolve) => (release = resolve));
      await system.consume({ concurrency: 1, prefetch: 1 }, () => released);
      await system.publish(['a', 'b', 'c', 'd']);
      expect(await system.findLost()).to.deep.equal([]);
      release?.();
      await system.untilRow('inbox having count(*) = 4');
    },
    'a retry that has returned to the end of a backlog': async () => {
      const gate = await consumeOneByOne({ retry: { attempts: 1, delays: [300] } }, ['retried']);
      await system.publish(['retried', ...numbered('waiting', 6)]);
      await gate.pass(3);
      await system.untilLength('', 4);
      expect(await system.findLost()).to.deep.equal([]);
      await gate.open(7);
    },
    'a backlog, and a second event with the id of a handled one': async () => {
      const gate = await consumeOneByOne();
      await system.publish(['twice', ...numbered('waiting', 4)]);
      await gate.pass(1);
      await system.openChecker().check();
      await system.publish(['twice']);
      expect(await system.findLost()).to.deep.equal([]);
      await gate.open(5);
    },
    'a backlog of two transactions that committed in the other order': async () => {
      const gate = await consumeOneByOne();
      await fromPg(system.pools.crm).transaction(async (tx) => {
        const append = (ids: readonly string[]) =>
          system.crm().publish(
            tx,
            ids.map((id) => ({ type: 'user.created', subject: id, eventId: id, data: {} })),
          );
        await append(numbered('slow', 3));
        await system.publish(numbered('quick', 2));
        await append(['slow and last']);
      });
      await system.untilPublished();
      await system.openChecker().check();
      await gate.pass(1);
      expect(await system.findLost()).to.deep.equal([]);
      await gate.open(6);
    },
    'an event that committed after later ones, and waits behind them': async () => {
      const gate = await consumeOneByOne();
      await fromPg(system.pools.crm).transaction(async (tx) => {
        await system.crm().publish(tx, { type: 'user.created', subject: 'slow', eventId: 'slow', data: {} });
        await system.publish(numbered('quick', 4));
        await system.openChecker().check();
        await system.publish(numbered('later', 4));
      });
      await system.untilPublished();
      await gate.pass(6);
      expect(await system.findLost()).to.deep.equal([]);
      await gate.open(9);
    },
    'a letter that is redriven into a backlog before a check has seen it': async () => {
      const gate = await consumeOneByOne(withoutRetry, ['a']);
      await system.publish(['a']);
      await system.openChecker().check();
      await system.publish(numbered('waiting', 4));
      await gate.pass(1);
      await system.untilLength('.dlq', 1);
      await system.ops.call('POST', '/dead-letters/redrive', { service: 'mail' });
      await system.untilLength('.dlq', 0);
      await gate.pass(1);
      expect(await system.findLost()).to.deep.equal([]);
      expect(await readWarnings()).to.deep.equal([]);
      await gate.open(5);
    },
    'an event that an instance of 0.6.0 holds': async () => {
      await (await system.consume()).stop();
      await system.publish(['a']);
      await system.channel.get(system.queue);
      await system.pools.mail.query(`insert into eventing.instances (id, service, namespace, process, transport, consumers)
                                     values ('old', 'mail', '', '', 'rabbitmq', '{"mail.send": ["user.created"]}')`);
      await system.consume();
      expect(await system.findLost()).to.deep.equal([]);
      await system.pools.mail.query(`delete from eventing.instances where id = 'old'`);
      system.channel.nackAll();
      await system.untilRow('inbox');
    },
  };

  for (const [name, arrange] of Object.entries(harmless))
    it(`finds only the real loss beside ${name}`, async () => {
      await arrange();
      await system.lose('lost');
      expect(await system.findLost()).to.deep.equal(['lost']);
    });

  it('finds exactly the loss from before a deploy, while other events wait for long retries', async () => {
    const earlier = await system.consume(withRetry, fail);
    await system.publish(['a']);
    await system.untilLength(`.retry.${hourMs}`, 1);
    await earlier.stop();
    await system.lose('lost');
    await system.consume();
    expect(await system.findLost()).to.deep.equal(['lost']);
    expect(await readWarnings()).to.deep.equal([]);
  });

  it('keeps a lost event beyond the retention of its publisher, until it has been resent', async () => {
    await system.consume();
    await system.lose('a');
    await handle('b');
    expect(await system.findLost()).to.deep.equal(['a']);
    const untilLogHas = async (ids: readonly string[]) => {
      await system.restartPublisher({ retention: { eventsMs: 0 } });
      const read = async () => (await system.pools.crm.query<{ id: string }>('select id from eventing.event_log')).rows;
      await until(read, (rows) => rows.map(({ id }) => id).join() === ids.join());
    };
    await untilLogHas(['a']);
    expect(await system.findLost()).to.deep.equal(['a']);
    await system.ops.call('POST', '/lost-events/resend', {});
    await system.untilRow(`inbox where id = 'a'`);
    expect(await system.findLost()).to.deep.equal([]);
    await untilLogHas([]);
  });

  it('finds a retry that was purged, once it is due, and resends it', async () => {
    await system.consume({ retry: { attempts: 1, delays: [4_000] } }, (id) => id === 'a' && !release && fail());
    await system.publish(['a']);
    await system.untilLength('.retry.4000', 1);
    await system.channel.purgeQueue(`${system.queue}.retry.4000`);
    await system.untilRow('retries where latest_due_at < now()');
    expect(await system.findLost()).to.deep.equal(['a']);
    release = () => undefined;
    await system.ops.call('POST', '/lost-events/resend', {});
    await system.untilRow('inbox');
    expect(await system.findLost()).to.deep.equal([]);
  });

  it('forgets a recorded retry, and finds it again in the log when it has become a dead letter that is purged', async () => {
    await system.consume({ retry: { attempts: 1, delays: [3_000] } }, fail);
    await system.publish(['a']);
    await system.untilRow('retries');
    await system.findLost();
    await system.untilRow(`retries where kind = 'dead letter'`);
    await system.channel.purgeQueue(`${system.queue}.dlq`);
    const lost = await until(
      () => system.findLost(),
      ({ length }) => length > 0,
      { timeoutMs: 30_000 },
    );
    expect(lost).to.deep.equal(['a']);
  });

  it('says so while a retry cannot be recorded, and raises no alarm', async () => {
    await system.consume(withRetry, fail);
    await system.pools.mail.query('alter table eventing.retries add constraint refusal check (false)');
    await system.publish(['a']);
    await until(async () => (await readInFlight(system.databases[1], 'mail.send'))?.recordsRetries === false, Boolean, {
      timeoutMs: 40_000,
    });
    expect(await system.findLost()).to.deep.equal([]);
    expect((await readWarnings()).join()).to.include('retry that was not recorded');
    await system.pools.mail.query('alter table eventing.retries drop constraint refusal');
    await system.untilRow('retries');
    await system.findLost();
    expect(await readWarnings()).to.deep.equal([]);
  });

  for (const [sign, statement] of Object.entries({
    'an earlier migration': `update eventing.schema_versions set applied_at = applied_at - interval '1 day' where version < 11;
                             delete from eventing.consumer_accounts`,
    'the record of a console of 0.8.0': `update eventing.consumer_accounts
                                         set revision = gen_random_uuid(), account = (account::jsonb || '{"samples": []}')::json`,
  }))
    it(`waits for the retries of 0.8.0 after ${sign}, and judges later events at once`, async () => {
      await system.consume(withRetry, fail);
      await system.findLost();
      await system.publish(['old']);
      await system.untilRow('retries');
      await system.pools.mail.query(`delete from eventing.retries; ${statement}`);
      expect(await system.findLost()).to.deep.equal([]);
      expect((await readWarnings()).join()).to.match(/1 event.*older than that table/);
      await system.lose('lost');
      expect(await system.findLost()).to.deep.equal(['lost']);
    });

  it('keeps a loss that a console of 0.8.0 has reported before its retry was due', async () => {
    await system.consume(withRetry, fail);
    await system.publish(['a']);
    await system.untilRow('retries');
    await system.findLost();
    const [event] = await readEventKeys(system.databases[0], 'crm', ['1']);
    const entries = [{ publisher: 'crm', position: '1', time: event?.time, state: 'lost', checks: 0 }];
    await system.pools.mail.query(
      `update eventing.consumer_accounts set revision = gen_random_uuid(), account = (account::jsonb || $1)::json where consumer = 'mail.send'`,
      [{ entries, samples: [] }],
    );
    expect(await system.findLost()).to.deep.equal(['a']);
  });

  it('writes nothing while idle, and no dead letters or retries with new events', async () => {
    await system.consume(withRetry, (id) => {
      if (id.startsWith('letter')) throw new PermanentError('No such address');
      if (id.startsWith('retry')) fail();
    });
    await system.publish([...numbered('retry', 50), ...numbered('letter', 50)]);
    await system.untilLength(`.retry.${hourMs}`, 50);
    await system.untilRow('retries having count(*) = 100');
    const readRows = () =>
      system.databases[1].query<{ revision: string; length: number }>({
        text: 'select revision, length(account::text) from eventing.consumer_accounts order by consumer',
      });
    // The heartbeat may still list events that have left the instance.
    await until(async () => (await readInFlight(system.databases[1], 'mail.send'))?.ids.length === 0, Boolean, {
      timeoutMs: 30_000,
    });
    await system.findLost();
    const [record, letters] = await readRows();
    await system.restartPublisher();
    await system.findLost();
    expect(await readRows()).to.deep.equal([record, letters]);
    await handle('new');
    await system.findLost();
    const rows = await readRows();
    expect(rows[0]?.revision).to.not.equal(record?.revision);
    expect(rows[0]?.length).to.be.below(1_000);
    expect(letters?.length).to.be.above(1_000);
    expect(rows[1]).to.deep.equal(letters);
  });

  it('finds the events of a queue that was purged before a restart, and blames a stall only until another event is handled', async () => {
    await (await system.consume()).stop();
    await system.publish(['a', 'b']);
    await system.channel.purgeQueue(system.queue);
    await system.consume();
    expect(await system.findLost()).to.deep.equal(['a', 'b']);
    expect((await readLossProblems())[0]?.message).to.match(/2 events from crm.*stalled.*lost/);
    await handle('c');
    expect((await readLossProblems())[0]?.message).to.match(/2 events from crm.*purged/);
  });

  it('finds a loss in a long backlog as soon as the consumer has handled an event that was appended after a check', async () => {
    const gate = await consumeOneByOne();
    await system.publish(['first', 'second']);
    await system.lose('lost');
    await system.openChecker().check();
    await system.publish(numbered('waiting', 1_200));
    expect(await system.findLost()).to.deep.equal([]);
    expect(await readWarnings()).to.deep.equal([]);
    await gate.pass(3);
    expect(await system.findLost()).to.deep.equal(['lost']);
    await system.channel.purgeQueue(system.queue);
  });

  it('finds a loss from before a deploy, although the queue is never empty', async () => {
    await (await system.consume()).stop();
    await system.lose('lost');
    const gate = await consumeOneByOne();
    await system.publish(numbered('waiting', 2));
    const checker = system.openChecker();
    for (const id of numbered('later', 16)) {
      await system.publish([id]);
      await gate.pass(1);
      await checker.check();
    }
    expect(await system.lengthOf()).to.equal(1);
    expect(await readLossProblems()).to.have.length(1);
    expect((await system.ops.list<LostEvent>('/lost-events')).map(({ eventId }) => eventId)).to.deep.equal(['lost']);
  });

  it('warns of a loss that a slow consumer has skipped, although its backlog formed before the next check', async () => {
    const gate = await consumeOneByOne();
    await system.lose(...numbered('lost', 3));
    await system.publish(numbered('waiting', 5));
    await gate.pass(1);
    expect(await system.findLost()).to.deep.equal([]);
    expect((await readWarnings()).join()).to.include('skipped 3 events');
    await gate.open(5);
    expect(await system.findLost()).to.deep.equal(numbered('lost', 3));
    expect(await readWarnings()).to.deep.equal([]);
  });

  it('relies on a queue that puts requeued messages at its head', async () => {
    await (await system.consume()).stop();
    await system.publish(['a', 'b', 'c']);
    const channel = await system.model.createChannel();
    const [first] = [await channel.get(system.queue), await channel.get(system.queue)];
    if (first) channel.reject(first, true);
    await channel.close();
    await system.untilLength('', 3);
    await system.consume({ concurrency: 1 });
    await system.untilRow('inbox having count(*) = 3');
    expect(system.handled.at(-1)).to.equal('c');
  });

  it('keeps a loss after a replay that failed, says why, and can resend it again', async () => {
    await system.consume({ ordered: true });
    await system.lose('a');
    await system.findLost();
    expect((await system.ops.call('GET', '/lost-events')).body).to.have.nested.property('totals[0].ordered', true);
    const [{ subject }] = (await system.ops.list<LostEvent>('/lost-events')) as [LostEvent];
    const readJourney = async () => (await system.ops.call('GET', `/journeys/${subject}`)).body;
    expect(await readJourney()).to.have.nested.property('events[0].deliveries[0].lost', true);
    await system.crm().stop();
    await system.ops.call('POST', '/lost-events/resend', {});
    expect(await readJourney()).not.to.have.nested.property('events[0].deliveries[0].lost');
    await system.pools.crm.query(
      `update eventing.replays set outcome = 'failed', finished_at = now(), error = 'it has no queue'`,
    );
    expect(await system.findLost()).to.deep.equal(['a']);
    expect((await readLossProblems())[0]?.message).to.include('The replay of crm failed: it has no queue.');
    expect((await system.ops.call('POST', '/lost-events/resend', {})).body).to.include({ resent: 1 });
    await system.openChecker().check();
    expect((await readLossProblems())[0]?.message).to.include('Sending again was requested');
  });

  it('finds an event that commits after a later one was checked', async () => {
    await system.consume();
    await fromPg(system.pools.crm).transaction(async (tx) => {
      await system.crm().publish(tx, { type: 'user.created', subject: 'late', eventId: 'late', data: {} });
      await handle('a');
      await system.openChecker().check();
      await system.restartPublisher({ broker: otherHostUrl });
    });
    await system.untilPublished();
    expect(await system.findLost()).to.deep.equal(['late']);
  });

  it('reads a dead-letter queue once, and again when it was purged', async () => {
    const read = sinon.spy(system.broker.deadLetters, 'readEventIds');
    await makeDeadLetter();
    const checker = system.openChecker();
    while (!read.called) await checker.check();
    await system.untilLength('.dlq', 1);
    expect(await system.findLost()).to.deep.equal([]);
    expect(read.callCount).to.equal(1);
    await system.channel.purgeQueue(`${system.queue}.dlq`);
    expect(await system.findLost()).to.deep.equal(['a']);
  });

  it('takes the letters of a queue that has a delivery limit from their rows, and only warns if some have no row', async () => {
    await system.channel.assertQueue(`${system.queue}.dlq`, { arguments: { 'x-queue-type': 'quorum', 'x-delivery-limit': 20 } });
    await makeDeadLetter();
    await system.lose('lost');
    expect(await system.findLost()).to.deep.equal(['lost']);
    system.channel.sendToQueue(`${system.queue}.dlq`, Buffer.from('{}'));
    await system.untilLength('.dlq', 2);
    await system.lose('doubtful');
    expect(await system.findLost()).to.deep.equal(['lost']);
    expect((await readWarnings()).join()).to.include('may be among dead letters');
    expect(await system.channel.get(`${system.queue}.dlq`)).to.have.nested.property('fields.redelivered', false);
  });

  it('resends exactly the lost events, in order and once, with one replay for each run', async () => {
    await system.consume({ concurrency: 1 });
    await system.lose('a');
    await system.publish(['for others'], 'user.renamed');
    await system.lose('b');
    await handle('c');
    await system.lose('d', 'given up', 'e');
    await system.findLost();
    expect((await system.ops.call('POST', '/lost-events/accept', { eventId: 'given up' })).body).to.include({ accepted: 1 });

    await system.crm().stop();
    expect((await system.ops.call('POST', '/lost-events/resend', { consumer: 'mail.send' })).body).to.include({ resent: 4 });
    expect(await system.findLost()).to.deep.equal(['a', 'b', 'd', 'e']);
    expect((await system.ops.call('POST', '/lost-events/resend', {})).body).to.include({ resent: 0 });
    await system.restartPublisher();
    const replays = await system.ops.list<ConsumerReplay>('/replays', (all) => all.every(({ status }) => status === 'done'));
    expect(replays.map(({ sent }) => sent).toReversed()).to.deep.equal([2, 1, 1]);
    await system.untilRow('inbox having count(*) = 5');
    expect(system.handled).to.deep.equal(['c', 'a', 'b', 'd', 'e']);
    expect(await system.findLost()).to.deep.equal([]);
    const audit = await system.ops.list<AuditEntry>('/audit');
    expect(audit.map(({ actor, action, target }) => `${actor} ${action} ${target}`)).to.deep.equal([
      'ann resend 4 events to mail.send',
      'ann accept-loss mail.send',
    ]);
  });

  it('never reports an accepted event again, and treats it as discarded for that consumer alone', async () => {
    await system.consume();
    await system.lose('a');
    await system.findLost();
    expect((await system.ops.call('POST', '/lost-events/accept', { problem: 'log_behind' })).body).to.include({ accepted: 0 });
    expect((await system.ops.call('POST', '/lost-events/accept', { consumer: 'mail.sned' })).body).to.include({
      code: 'invalid_request',
    });
    await system.ops.call('POST', '/lost-events/accept', {});
    expect(await readLossProblems()).to.deep.equal([]);
    await system.pools.mail.query('delete from eventing.consumer_accounts');
    expect(await system.findLost()).to.deep.equal([]);
    const audit = await system.databases[1].auditOf(['a']);
    expect(['mail.send', 'mail'].map((consumer) => isDiscarded('a', consumer, audit))).to.deep.equal([true, false]);
  });

  it('keeps a loss through deploys that change its route, and through checks for another namespace', async () => {
    const earlier = await system.consume();
    await system.lose('a');
    await system.findLost();
    await earlier.stop();
    await system.consume({}, undefined, ['user.*']);
    await system.restartPublisher({ broker: 'postgres' });
    await system.openChecker().check();
    await system.restartPublisher();
    await new LossChecker({ databases: system.databases, broker: undefined, namespace: 'other' }).check();
    expect(await system.findLost()).to.deep.equal(['a']);
  });

  it('finds a lost event that has the id of a discarded one, once the consumer would handle that id again', async () => {
    await makeDeadLetter();
    await system.ops.call('POST', '/dead-letters/discard', { service: 'mail' });
    await system.pools.mail.query('delete from eventing.inbox');
    await system.lose('a');
    expect(await system.findLost()).to.deep.equal(['a']);
  });

  it('keeps its findings in memory if it may only read', async () => {
    await system.consume();
    await system.lose('a');
    expect(await system.findLost(system.openChecker(true))).to.deep.equal(['a']);
    expect(await system.ops.list('/lost-events')).to.deep.equal([]);
  });
});
