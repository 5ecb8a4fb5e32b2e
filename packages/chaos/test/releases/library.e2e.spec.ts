import { createRequire } from 'node:module';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type * as Library from '@ordermill/eventing';
import type * as Pg from '@ordermill/eventing/pg';
import { untilWaiting, withChannel } from '@ordermill/eventing/testing';
import { archiveName, mainOf, releasesWith, startProgram, unpackRelease } from '@ordermill/testbed';
import { expect } from 'chai';
import pg from 'pg';
import { eventually } from '../support/eventually.js';
import { redrive, rollingReleases, useServers } from './support.js';

const current = 'this version';

const load = (version: string, entry: string): Promise<unknown> =>
  import(
    version === current ? entry : pathToFileURL(createRequire(join(unpackRelease(version), 'program.js')).resolve(entry)).href
  );

describe('createEventing after an update @long', () => {
  const servers = useServers();

  describe('of a service', () => {
    const instances: { readonly stop: () => Promise<void> }[] = [];
    let pool: pg.Pool;

    beforeEach(async () => {
      pool = new pg.Pool({ connectionString: servers.databaseUrl, max: 20 });
      await pool.query('create table effects (subject text, version text)');
    });
    afterEach(async () => {
      await Promise.all(instances.splice(0).map((instance) => instance.stop()));
      await pool.end();
    });

    /** Starts the same program on any version. It handles its own events. */
    const start = async (version: string, { hasBugs = false, broker = servers.brokerUrl, patterns = ['invoice.*'] } = {}) => {
      const { createEventing, PermanentError } = (await load(version, '@ordermill/eventing')) as typeof Library;
      const database = ((await load(version, '@ordermill/eventing/pg')) as typeof Pg).fromPg(pool);
      const errors: unknown[] = [];
      const eventing = createEventing({
        service: 'billing',
        database,
        broker,
        onError: (error) => void errors.push(error),
      });
      for (const pattern of patterns)
        eventing.on(pattern, async ({ subject }, tx) => {
          await tx.query('insert into effects values ($1, $2)', [subject, version]);
          if (hasBugs && subject === 'parked') throw new PermanentError('parked');
          if (hasBugs && subject === 'retried') throw new Error('retried');
        });
      instances.push(eventing);
      await eventing.start();
      return {
        eventing,
        errors,
        publish: (subject: string, type = 'invoice.created') =>
          database.transaction((tx) => eventing.publish(tx, { type, subject, data: {} })),
        schedule: (subject: string) =>
          database.transaction((tx) =>
            eventing.schedule(tx, { key: subject, at: new Date(), type: 'invoice.due', subject, data: {} }),
          ),
      };
    };

    const valuesOf = async (text: string): Promise<readonly string[]> =>
      (await pool.query<[string]>({ text, rowMode: 'array' })).rows.flat();
    const untilHandled = (...subjects: readonly string[]) =>
      eventually(async () => expect(await valuesOf('select subject from effects')).to.have.members(subjects));

    // c1d40ef had no createEventing.
    for (const release of releasesWith(archiveName).filter((name) => name !== 'c1d40ef'))
      it(`finishes the events, timers, retries and dead letters of ${release}`, async () => {
        const old = await start(release, { hasBugs: true });
        for (const subject of ['handled', 'parked']) await old.publish(subject);
        await untilHandled('handled');
        await untilWaiting(servers.brokerUrl, 'ordermill.billing.dlq', 1);
        await old.publish('retried');
        await eventually(() => expect(old.errors.join()).to.include('retried'));
        await old.eventing.stop();
        await old.publish('unpublished');
        await old.schedule('timer');

        const { eventing } = await start(current);
        const options = ['--database', `billing=${servers.databaseUrl}`, '--broker', servers.brokerUrl, '--port', '0'];
        await redrive(await startProgram(mainOf('operations'), {}, options).says(/(http:\S+)\/ops/));
        await untilHandled('handled', 'parked', 'retried', 'unpublished', 'timer');
        await eventually(async () => expect(await eventing.status()).to.include({ attached: true, pending: 0 }));
      });

    for (const release of rollingReleases)
      it(`works beside ${release}, whichever of them publishes`, async () => {
        const subjects: string[] = [];
        let earlier = await start(release);
        for (const version of [current, release, current]) {
          const later = await start(version);
          const work = async (): Promise<void> => {
            for (let round = 0; round < 10; round += 1)
              for (const write of [earlier.publish, later.publish, earlier.schedule, later.schedule]) {
                const subject = String(subjects.length);
                subjects.push(subject);
                await write(subject);
              }
          };
          await work();
          await untilHandled(...subjects);
          await Promise.all([work(), earlier.eventing.stop()]);
          await untilHandled(...subjects);
          expect([...earlier.errors, ...later.errors]).to.deep.equal([]);
          earlier = later;
        }
        expect(await valuesOf('select distinct version from effects')).to.have.members([release, current]);
      });

    it('keeps its patterns and its schema when dc502a1 starts beside it', async () => {
      const versions = 'select version from eventing.schema_versions order by version';
      const later = await start(current, { broker: 'postgres', patterns: ['invoice.*', 'refund.*'] });
      const migrated = await valuesOf(versions);
      expect(migrated).to.include(4);
      await later.eventing.stop();

      const old = await start('dc502a1');
      await old.publish('old event');
      await old.schedule('old timer');
      await untilHandled('old event', 'old timer');
      await old.eventing.stop();
      expect(old.errors).to.deep.equal([]);
      expect(await valuesOf(versions)).to.deep.equal(migrated);

      // No instance that knows the pattern has run since, so none can have subscribed it again.
      const publisher = await start(current, { broker: 'postgres', patterns: [] });
      await publisher.publish('new type', 'refund.made');
      await eventually(async () => expect(await publisher.eventing.status()).to.include({ pending: 0 }));
      await start(current, { broker: 'postgres', patterns: ['invoice.*', 'refund.*'] });
      await untilHandled('old event', 'old timer', 'new type');
    });

    for (const release of rollingReleases)
      it(`keeps refused and held events while ${release} publishes and deletes old events`, () =>
        withChannel(servers.brokerUrl, async (channel) => {
          const first = await start(current);
          const limits = { 'x-max-length': 1, 'x-overflow': 'reject-publish' };
          const { queue } = await channel.assertQueue('', { exclusive: true, arguments: limits });
          await channel.bindQueue(queue, 'ordermill.events', 'letter.written');
          channel.sendToQueue(queue, Buffer.from('fills the queue'));
          await channel.waitForConfirms();
          await first.publish('held', 'letter.written');
          await first.publish('held');
          await first.publish('other');
          await untilHandled('other');
          await first.eventing.stop();

          await pool.query(`update eventing.event_log set appended_at = now() - interval '8 days'`);
          const old = await start(release);
          await old.publish('later');
          await untilHandled('other', 'later');
          // Retention runs at each start.
          await old.eventing.stop();
          await old.eventing.start();
          await eventually(async () => expect(await valuesOf('select subject from eventing.event_log')).to.not.include('other'));
          await old.eventing.stop();

          await channel.purgeQueue(queue);
          await start(current);
          await untilHandled('other', 'later', 'held');
          expect(await channel.get(queue)).to.nested.include({ 'fields.routingKey': 'letter.written' });
        }));
  });
});
