import { rm } from 'node:fs/promises';
import { randomUUID } from 'node:crypto';
import { type PrivatePostgres, startPostgres, temporaryDirectory, until } from '@ordermill/testbed';
import { Arrivals, type DeadLetter, TcpProxy } from '@ordermill/testbed/eventing';
import pg from 'pg';
import { fromPg } from '../../../src/clients/pg.js';
import { migrateDatabase } from '../../../src/postgres/migrate.js';
import type { BusHarness } from '../conformance/fixtures.js';
import { eventBusConformance } from '../conformance/suite.js';
import { storeCopies } from '../../../src/transports/postgres/copies.js';
import { bindQueues } from '../../../src/transports/postgres/queues.js';
import { TableEventBus } from './table-event-bus.js';

describe('on PostgreSQL', () => {
  let directory: string;
  let server: PrivatePostgres;
  let proxy: TcpProxy;

  before(async () => {
    directory = await temporaryDirectory('ordermill-bus-');
    server = await startPostgres(directory);
    proxy = await TcpProxy.listen(server.port);
  });
  after(async () => {
    await proxy.close();
    await server.stop();
    await rm(directory, { recursive: true });
  });

  const open: BusHarness['open'] = async (services) => {
    const errors = new Arrivals<unknown>();
    const onError = (error: unknown) => errors.add(error);
    const pool = new pg.Pool({ connectionString: Object.assign(new URL(server.url), { port: proxy.port }).href });
    const database = fromPg(pool.on('error', onError));
    const namespace = randomUUID();
    await migrateDatabase(database);
    await pool.query('truncate eventing.queues, eventing.jobs, eventing.dead_letters');
    const queues = Object.entries(services).map(([consumer, patterns]) => ({ consumer, patterns }));
    await bindQueues(database, queues, { namespace, hasBroker: false, isOwn: true });
    const bus = new TableEventBus({ database, namespace, onError });
    const letters = async (service: string) => {
      const text = `select service, body, json_build_object('reason', reason, 'error', error, 'tries', tries) as failure
                    from eventing.dead_letters where service = $1`;
      return (await pool.query<DeadLetter>(text, [service])).rows;
    };
    const event = { id: '', type: '', source: '', subject: '' };
    return {
      bus,
      errors,
      inject: async (consumer, body) =>
        void (await storeCopies(database, [{ event, message: { body }, queues: [{ consumer }] }])),
      parked: (service, count) => until(async () => (await letters(service)).length >= count).then(() => letters(service)),
      close: () => bus.close().then(() => pool.end()),
    };
  };

  eventBusConformance('PostgresBus', {
    open,
    broker: { cut: () => proxy.cut(), restart: () => server.crash().then(() => server.start()) },
  });
});
