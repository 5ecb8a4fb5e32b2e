import { setTimeout as sleep } from 'node:timers/promises';
import type { ServiceName } from '@ordermill/contracts';
import { serviceNames } from '@ordermill/contracts/internal';
import type { InProcessEventBus } from '@ordermill/eventing/event-sourcing';
import { testServerUrl } from '@ordermill/testbed/eventing';
import { createLogger } from '@ordermill/service-kit';
import { inProcessBus } from '@ordermill/service-kit/internal';
import { until } from '@ordermill/testbed';
import { expect } from 'chai';
import pg from 'pg';
import sinon from 'sinon';
import { createServices, type Services } from '../src/services.js';

const seconds = 4;
const maxPerSecond = 5;

describe('Idle services', () => {
  const databaseName = (name: ServiceName): string => `ordermill_${name}`;
  let services: Services | undefined;
  let bus: InProcessEventBus;

  before(async () => {
    const server = new pg.Client(testServerUrl());
    await server.connect();
    for (const name of serviceNames) await server.query(`drop database if exists "${databaseName(name)}" with (force)`);
    await server.end();
    const log = createLogger('error');
    bus = inProcessBus(() => {
      throw new Error('No message fails.');
    }, log);
    const env = { AUTH_STATIC_TOKENS: 'token=demo' };
    const stopping = new AbortController().signal;
    services = await createServices({ env, databaseUrl: testServerUrl(), bus, log, stopping });
    for (const service of Object.values(services)) await service.attach();
    for (const service of Object.values(services)) service.start();
  });

  after(async () => {
    sinon.restore();
    await Promise.all(Object.values(services ?? {}).map((service) => service.drain()));
    await bus.close();
    await Promise.all(Object.values(services ?? {}).map((service) => service.close()));
  });

  it(`send at most ${maxPerSecond} statements a second each, with a timer far away or none`, async () => {
    await services?.payment.database.query({
      text: `insert into eventing.timers (key, id, due, type, subject, metadata)
             values ('far', gen_random_uuid(), now() + interval '1 day', 'payment.expiry-due', 'far', '{}')`,
    });
    const query = sinon.spy(pg.Client.prototype, 'query');
    const count = async () => {
      query.resetHistory();
      await sleep(seconds * 1_000);
      return Object.fromEntries(
        serviceNames.map((name) => [name, query.thisValues.filter(({ database }) => database === databaseName(name)).length]),
      );
    };
    await sleep(2_000); // polls slow down while nothing happens
    // On a slow machine, the work of the start has not ended yet.
    const counts = await until(count, (seen) => Math.max(...Object.values(seen)) <= maxPerSecond * seconds, {
      timeoutMs: 20_000,
    });
    for (const name of serviceNames) expect(counts[name], name).to.be.within(1, maxPerSecond * seconds);
  });
});
