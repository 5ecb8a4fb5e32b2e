import { archiveService, serviceNames } from '@ordermill/contracts/internal';
import { until } from '@ordermill/testbed';
import { expect } from 'chai';
import type { ConsumeMessage } from 'amqplib';
import { inspect } from 'node:util';
import { cleanUp } from '../../support/clean-up.js';
import { skipWithoutBroker, startServers, startStandalone } from '../../support/system.js';
import { expectDelivered, withDatabase } from '../../support/histories.js';
import { brokerClient, Ledger } from '../../fuzz/support/deliveries.js';
import { messages } from '../../fuzz/support/messages.js';
import { generate, seed } from '../../fuzz/support/seed.js';

/** RabbitMQ's reason if it dead-lettered the message itself, and otherwise the service's reason. */
const reasonOf = ({ properties: { headers } }: ConsumeMessage): unknown =>
  headers?.['x-death']?.[0]?.reason ?? headers?.['x-ordermill-reason'];

const inboxOf = (databaseUrl: string, service: string): Promise<ReadonlySet<string>> =>
  withDatabase(databaseUrl, service, async (database) => {
    const table = service === archiveService ? 'archive' : `eventing.inbox where service = '${service}'`;
    const { rows } = await database.query<{ source: string; id: string }>(`select source, id from ${table}`);
    return new Set(rows.map(({ source, id }) => `${source}\n${id}`));
  });

/** Sends this many random messages to a shop. */
export const describeAnyMessage = (count: number) =>
  describe(`AMQP messages of any kind (FUZZ_SEED=${seed})`, () => {
    before(function () {
      skipWithoutBroker(this);
    });
    after(cleanUp);

    it(`are handled, ignored as repeats or dead-lettered with a reason, and harm no order (${count} messages)`, async () => {
      const { brokerUrl, databaseUrl, env } = await startServers();
      const { client, child, exited, stderr } = await startStandalone({ ...env, LOG_LEVEL: 'fatal' });
      await until(
        () => client.call('/health/ready'),
        ({ ok }) => ok,
      );
      const foreign = await brokerClient(brokerUrl);
      const parked = new Map(
        await Promise.all(serviceNames.map(async (service) => [service, await foreign.deadLettersOf(service)] as const)),
      );
      const place = (size: number, order: object) =>
        Promise.all(Array.from({ length: size }, () => client.place({ amount: '207.00', description: 'test', ...order })));

      const victims = await place(10, { paymentMode: 'manual' });
      const published = [...generate(messages(victims.map(({ id }) => id)), count)].flat().slice(0, count);
      const placing = place(20, {});
      await foreign.publish(published);
      const orders = [...(await placing), ...(await place(20, {}))];
      const ids = orders.map(({ id }) => id);
      await expectDelivered({ client, databaseUrl }, ids);

      const ledgers = new Map(serviceNames.map((service) => [service, new Ledger(service, published)]));
      for (const [service, ledger] of ledgers) {
        await until(
          async () => ledger.lost(parked.get(service) ?? [], await inboxOf(databaseUrl, service)),
          (left) => left.length === 0,
          { goal: `${service} has handled or dead-lettered every message` },
        );
      }
      for (const { id } of victims) expect(await client.order(id)).to.include({ status: 'created', version: 1 });
      expect((await client.call('/health/ready')).status).to.equal(200);
      expect(stderr()).to.equal('');
      child.kill('SIGTERM');
      expect(await exited).to.equal(0);

      for (const [service, ledger] of ledgers) {
        expect(await foreign.waitingFor(service), `waiting for ${service}`).to.equal(0);
        for (const letter of parked.get(service) ?? []) {
          const origin = ledger.originOf(letter);
          const what = inspect({ service, headers: letter.properties.headers, body: letter.content.toString().slice(0, 500) });
          expect(reasonOf(letter), what).to.be.oneOf([
            'unparseable',
            'too_large',
            'invalid',
            'unknown_type',
            'rejected',
            'expired',
          ]);
          if (origin?.reason !== undefined && reasonOf(letter) !== 'expired')
            expect(reasonOf(letter), what).to.equal(origin.reason);
          // What follows from a foreign event about an order that nobody has placed.
          if (!origin) expect(ids, what).to.not.include((JSON.parse(letter.content.toString()) as { subject: string }).subject);
        }
      }
    });
  });
