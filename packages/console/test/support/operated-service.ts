import { randomUUID } from 'node:crypto';
import Router from '@koa/router';
import { type Catalog, type CloudEvent, Database, projectionOf } from '@ordermill/eventing/event-sourcing';
import { Arrivals, createEmptyDatabase, testServerUrl } from '@ordermill/testbed/eventing';
import { DomainError } from '@ordermill/kernel';
import { createLogger } from '@ordermill/service-kit';
import { createService, defineService, inProcessBus } from '@ordermill/service-kit/internal';
import { EntitySchema, type MigrationInterface, type QueryRunner } from 'typeorm';
import { z } from 'zod';
import { InProcessBroker } from '../../src/queues/in-process.js';
import { brokenServer } from './broken-server.js';
import { openConsole } from './console.js';

const data = z.object({ n: z.int() });
const catalog: Catalog = {
  'order.sent': { type: 'order.sent', source: '/order', version: 1, data, upcasters: {}, consumers: ['voucher'] },
};

class Things1764000900000 implements MigrationInterface {
  readonly name = 'Things1764000900000';

  async up(runner: QueryRunner): Promise<void> {
    await runner.query('create table things (id text primary key)');
  }

  async down(runner: QueryRunner): Promise<void> {
    await runner.query('drop table things');
  }
}

const view = new EntitySchema<{ readonly id: string }>({
  name: 'thing',
  tableName: 'things',
  columns: { id: { type: 'text', primary: true } },
});

export const sentOrder = (n: number): CloudEvent => ({
  specversion: '1.0',
  id: randomUUID(),
  source: '/order',
  type: 'order.sent',
  subject: randomUUID(),
  time: new Date().toISOString(),
  datacontenttype: 'application/json',
  dataschema: 'https://ordermill.dev/schemas/order.sent/v1',
  data: { userId: 'ada', amount: `${n}.00`, currency: 'EUR', discount: '0.00', n },
  correlationid: randomUUID(),
  sequence: '1',
});

interface Answer {
  readonly data: readonly Readonly<Record<string, unknown>>[];
  readonly nextCursor: string | null;
  readonly [field: string]: unknown;
}

const users: Readonly<Record<string, { readonly userId: string; readonly roles: readonly string[] }>> = {
  user: { userId: 'demo', roles: [] },
  admin: { userId: 'ann', roles: ['admin'] },
};

/**
 * The operations API for a voucher service that rejects all messages until `repair` is called, for a shipping service in the same
 * database, for a payment service whose database is down, and for a billing service whose database has no tables yet.
 */
export const startOperations = async ({ readOnly = false } = {}) => {
  const server = await Database.open({ url: testServerUrl(), name: 'postgres', entities: [], migrations: [] });
  await server.query({ text: 'drop database if exists ordermill_voucher with (force)' });
  await server.close();
  const handled = new Arrivals<CloudEvent>();
  let isBroken = true;
  const handle = (event: CloudEvent): Promise<void> =>
    isBroken
      ? Promise.reject(new DomainError('conflict', 'broken', `the Handler is broken: ${event.id}`))
      : Promise.resolve(handled.add(event));
  const databaseOf = (): Database => service.database;
  const log = createLogger('silent');
  const bus = inProcessBus(databaseOf, log);
  const module = defineService({
    name: 'voucher',
    catalog,
    settings: z.object({}),
    migrations: [Things1764000900000],
    projections: [
      projectionOf({ category: 'thing', initial: undefined, evolve: () => undefined, view, toRow: (_, id) => ({ id }) }),
    ],
    wire: () => undefined,
    adapters: () => ({ router: new Router(), handlers: { 'order.sent': handle }, timers: {} }),
  });
  const env = { AUTH_STATIC_TOKENS: 'token=demo' };
  const service = await createService(module, {
    env,
    databaseUrl: testServerUrl(),
    bus,
    log,
    stopping: new AbortController().signal,
  });
  await service.attach();
  const broker = new InProcessBroker({ bus, databaseOf, onError: () => undefined });
  const day = 86_400_000;
  const operations = await openConsole({
    databases: {
      voucher: service.database.url,
      shipping: service.database.url,
      payment: `postgres://${brokenServer}/ordermill_payment`,
      billing: await createEmptyDatabase(),
    },
    broker,
    authenticate: (ctx) => users[ctx.get('authorization')],
    log,
    readOnly,
    redriveWindowMs: 14 * day,
    inboxMs: 30 * day,
  });
  return {
    url: operations.url,
    call: operations.call<Answer>,
    handled,
    database: service.database,
    repair: () => void (isBroken = false),
    deliver: (event: CloudEvent) => bus.deliver('voucher', Buffer.from(JSON.stringify(event))),
    close: async () => {
      await service.drain();
      await operations.close();
      await service.close();
    },
  };
};
