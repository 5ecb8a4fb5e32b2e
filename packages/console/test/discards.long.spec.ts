import { randomUUID } from 'node:crypto';
import { createEventing, PermanentError } from '@ordermill/eventing';
import { fromPg } from '@ordermill/eventing/pg';
import { createEmptyDatabase } from '@ordermill/testbed/eventing';
import { until } from '@ordermill/testbed';
import { expect } from 'chai';
import pg from 'pg';
import { RabbitMqBroker } from '../src/rabbitmq/broker.js';
import { openConsole } from './support/console.js';
import { privateRabbitmq } from './support/rabbitmq.js';

for (const transport of ['PostgreSQL', 'RabbitMQ'])
  describe(`A discarded event on ${transport}`, () => {
    let system: Awaited<ReturnType<typeof start>> | undefined;
    afterEach(() => system?.stop());

    /** The consumer `depot.stock` fails for each event until it is repaired. */
    const start = async (test: Mocha.Context, options: object = {}) => {
      const broker = transport === 'RabbitMQ' ? (await privateRabbitmq(test)).url : 'postgres';
      const namespace = `n${randomUUID()}`;
      const url = await createEmptyDatabase();
      const pool = new pg.Pool({ connectionString: url });
      const database = fromPg(pool);
      const eventing = createEventing({ service: 'depot', namespace, database, broker, onError: () => undefined });
      const handled: string[] = [];
      const state = { isRepaired: false };
      eventing.consumer('stock', { concurrency: 1, ...options }).on('stock.*', ({ id }) => {
        if (!state.isRepaired) throw new PermanentError('unknown article');
        handled.push(id);
      });
      await eventing.start();
      const ops = await openConsole({
        databases: { depot: url },
        namespace,
        broker: transport === 'RabbitMQ' ? new RabbitMqBroker([broker], namespace) : 'postgres',
      });
      const publish = (eventId: string) =>
        database.transaction((tx) => eventing.publish(tx, { type: 'stock.added', subject: 'A-1', data: {}, eventId }));
      return {
        eventing,
        ops,
        publish,
        /** Publishes the event `a` as often as wanted, repairs the consumer, and discards one dead letter. Resolves with the others. */
        discardOneOf: async (count: number) => {
          for (let copy = 0; copy < count; copy += 1) await publish('a');
          const [first, ...others] = await ops.list<{ id: string }>('/dead-letters', ({ length }) => length === count);
          state.isRepaired = true;
          expect(await ops.call('DELETE', `/dead-letters/${first?.id}`)).to.include({ status: 204 });
          return others;
        },
        replay: (force: boolean) =>
          eventing.replay({ to: 'stock', types: ['stock.added'], since: new Date(Date.now() - 3_600_000), force }),
        untilHandled: (id: string) =>
          until(
            () => [...handled],
            (ids) => ids.includes(id),
          ),
        stop: async () => {
          await Promise.all([ops.close(), eventing.stop()]);
          await pool.end();
        },
      };
    };

    const consumers = {
      'a consumer': {},
      'an ordered consumer': { ordered: true },
      'a consumer with its own format': {
        transaction: false,
        decode: ({ properties }: { properties: { messageId: string } }) => ({
          id: properties.messageId,
          type: 'stock.added',
          subject: 'A-1',
          data: {},
        }),
      },
    };
    for (const [name, options] of Object.entries(consumers))
      it(`is skipped by ${name} in a replay, unless that is forced`, async function () {
        system = await start(this, options);
        await system.discardOneOf(1);
        await system.replay(false);
        await system.publish('later');
        expect(await system.untilHandled('later')).to.deep.equal(['later']);
        await system.replay(true);
        await system.publish('last');
        expect(await system.untilHandled('last')).to.deep.equal(['later', 'a', 'last']);
      });

    it('is handled if another dead letter of it is redriven', async function () {
      system = await start(this);
      const [other] = await system.discardOneOf(2);
      expect(await system.ops.call('POST', `/dead-letters/${other?.id}/redrive`)).to.include({ status: 200 });
      await system.untilHandled('a');
    });

    it('runs again if it is a failed job whose id is published again', async function () {
      system = await start(this, { trackJobs: true });
      await system.discardOneOf(1);
      await system.publish('a');
      expect(await system.eventing.getJob({ consumer: 'stock', eventId: 'a', waitMs: 30_000 })).to.include({ state: 'done' });
    });
  });
