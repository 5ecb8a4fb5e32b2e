import { randomUUID } from 'node:crypto';
import { Arrivals, createEmptyDatabase, testServerUrl } from '@ordermill/testbed/eventing';
import { failEachStatement, type StatementFault, until } from '@ordermill/testbed';
import { createLogger, defineTypeOrmService } from '../../src/index.js';
import { createService, inProcessBus, type Service } from '../../src/internal.js';
import { bareService } from './host.js';
import { appendOrderEvent } from './orders.js';

const log = createLogger('silent');
const newName = (): string => `test_${randomUUID().replaceAll('-', '').slice(0, 12)}`;

interface Shop {
  readonly databaseUrl: string;
  readonly env: Readonly<Record<string, string>>;
}

/** Starts an order service, and an added service if the shop has one database. Both must handle an event, and then they stop. */
const run = async ({ databaseUrl, env }: Shop, onStarted = (): void => undefined): Promise<void> => {
  const handled = new Arrivals<string>();
  const order = bareService('order', { handlers: { 'order.delivered': () => Promise.resolve(handled.add('order')) } });
  const added = defineTypeOrmService({
    name: 'fraud',
    adapters: (_get, eventing) => void eventing.on('order.delivered', () => handled.add('fraud')),
  });
  const modules = env['DATABASE_LAYOUT'] === 'shared' ? [order, added] : [order];
  const services: Service[] = [];
  const databaseOf = (name: string) => (services.find((service) => service.name === name) as Service).database;
  const bus = inProcessBus(databaseOf, log, newName());
  const options = { env, databaseUrl, bus, log, stopping: new AbortController().signal, authenticate: () => undefined };
  try {
    for (const module of modules) services.push(await createService(module, options));
    for (const service of services) await service.attach();
    onStarted();
    await appendOrderEvent(databaseOf('order'), 'order.delivered');
    for (const service of services) service.start();
    await until(() => modules.every(({ name }) => handled.all.includes(name)));
    for (const service of services) await until(async () => (await service.ready()).ok);
  } finally {
    await Promise.all(services.map((service) => service.drain()));
    await bus.close();
    await Promise.all(services.map((service) => service.close()));
  }
};

interface Interruption {
  readonly fault: StatementFault;
  readonly concurrency: number;
  readonly layout: 'separate' | 'shared';
  /** Otherwise the start creates and migrates its database. */
  readonly isRestart: boolean;
}

/** Interrupts a start at each statement, and expects it to finish all the same. Resolves with those statements. */
export const interruptEachStart = ({ layout, isRestart, ...options }: Interruption): Promise<readonly string[]> =>
  failEachStatement({ serverUrl: testServerUrl(), ...options }, async (proxy) => {
    const databaseUrl = layout === 'shared' ? await createEmptyDatabase() : testServerUrl();
    const env = { DATABASE_LAYOUT: layout, DATABASE_PREFIX: newName() };
    if (isRestart) await run({ databaseUrl, env });
    await run({ databaseUrl: proxy.through(databaseUrl), env }, () => proxy.disarm());
  });
