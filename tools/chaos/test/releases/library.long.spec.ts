import { withChannel } from '@ordermill/testbed/eventing';
import { eventually, lastRelease } from '@ordermill/testbed';
import { expect } from 'chai';
import { inherit, releasesOf } from './dumps.js';
import { createEffects, day, invoices, untilHandled, valuesOf } from './library-scenarios.js';
import { current, startBilling, withPool } from './library-services.js';
import { libraryUpdatesFrom } from './library-updates.js';
import { itUpdates, onRabbitmq, useServers } from './support.js';

describe('createEventing after an update', () => {
  const servers = useServers();

  itUpdates(libraryUpdatesFrom(lastRelease).map(onRabbitmq));
  describe('on PostgreSQL', () => itUpdates(releasesOf(invoices).flatMap(libraryUpdatesFrom)));

  it(`takes over from the queues in memory that ${lastRelease} had by default, and hands back`, () =>
    withPool(servers.databaseUrl, async (pool) => {
      await pool.query(createEffects);
      const subjects: string[] = [];
      const publish = async (through: Awaited<ReturnType<typeof startBilling>>) => {
        subjects.push(`invoice ${subjects.length}`);
        await through.publish(`invoice ${subjects.length - 1}`);
      };
      let earlier = await startBilling(lastRelease, pool, undefined);
      for (const version of [current, lastRelease]) {
        const later = await startBilling(version, pool, undefined);
        for (const instance of [earlier, later]) await publish(instance);
        await Promise.all([earlier.eventing.stop(), publish(later)]);
        await publish(later);
        await untilHandled(pool, ...subjects);
        earlier = later;
      }
    }));

  it('refuses a replay of events that 0.2.0 may have forgotten, also when the update raises the retention', () =>
    withPool(servers.databaseUrl, async (pool) => {
      await inherit(invoices, '0.2.0', { databaseUrl: servers.databaseUrl });
      const { eventing } = await startBilling(current, pool, 'postgres', { inboxMs: 30 * day });
      const replay = (days: number) =>
        eventing.replay({ to: 'billing', types: ['invoice.created'], since: new Date(Date.now() - days * day) });
      expect(await replay(3).catch(String)).to.include('the inbox of billing has forgotten events up to');
      expect(await replay(31).catch(String)).to.include('the inbox of billing forgets events after 30 days');
      expect(await replay(1)).to.include({ sent: 4 });
    }));

  it(`keeps refused and held events while ${lastRelease} publishes and deletes old events`, () =>
    withPool(servers.databaseUrl, (pool) =>
      withChannel(servers.brokerUrl, async (channel) => {
        const start = (version: string) => startBilling(version, pool, servers.brokerUrl);
        await pool.query(createEffects);
        const first = await start(current);
        const limits = { 'x-max-length': 1, 'x-overflow': 'reject-publish' };
        const { queue } = await channel.assertQueue('', { exclusive: true, arguments: limits });
        await channel.bindQueue(queue, 'ordermill.events', 'letter.written');
        channel.sendToQueue(queue, Buffer.from('fills the queue'));
        await channel.waitForConfirms();
        await first.publish('held', 'letter.written');
        await first.publish('held');
        await first.publish('other');
        await untilHandled(pool, 'other');
        await first.eventing.stop();

        await pool.query(`update eventing.event_log set appended_at = now() - interval '8 days'`);
        const old = await start(lastRelease);
        await old.publish('later');
        await untilHandled(pool, 'other', 'later');
        // Retention runs at each start.
        await old.eventing.stop();
        await old.eventing.start();
        await eventually(async () =>
          expect(await valuesOf(pool, 'select subject from eventing.event_log')).to.not.include('other'),
        );
        await old.eventing.stop();

        await channel.purgeQueue(queue);
        await start(current);
        await untilHandled(pool, 'other', 'later', 'held');
        expect(await channel.get(queue)).to.nested.include({ 'fields.routingKey': 'letter.written' });
      }),
    ));
});
