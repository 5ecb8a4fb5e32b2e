// One instance of a service, on the public API of the library. Its argument is a file with its settings.
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { createEventing } from '@ordermill/eventing';
import { openClient } from './clients.js';
import { addHandlers, send, type Service } from './handlers.js';
import { Journal } from './journal.js';
import { followLoad } from './load.js';
import { addRenewals } from './renewals.js';
import { addSaga } from './sagas.js';
import { defaultConsumer, type Settings } from './settings.js';

const statusIntervalMs = 2_000;
/** Leaves transactions for the other consumers while slow jobs and renewals hold theirs. */
const maxTransactions = 9;

const settings = JSON.parse(readFileSync(process.argv[2] ?? '', 'utf8')) as Settings;
const stopping = new AbortController();
const onError = (error: unknown): void => void process.stderr.write(`${new Date().toISOString()} ${String(error)}\n`);

const start = async (): Promise<Service> => {
  const { service: name, namespace, broker, consumers, directory } = settings;
  const client = await openClient(settings);
  const { concurrency, retry, timeoutMs } = consumers.find((consumer) => consumer.name === defaultConsumer)?.options ?? {};
  const { database } = client;
  const eventing = createEventing({
    service: name,
    namespace,
    database,
    broker,
    onError,
    concurrency,
    retry,
    timeoutMs,
    maxTransactions,
  });
  const service = { settings, eventing, client, journal: new Journal(directory, settings.process), stopping: stopping.signal };
  for (const consumer of consumers) addHandlers(service, consumer);
  if (settings.hasSagas) for (const add of [addSaga, addRenewals]) add(service);
  const { attached, problems } = await eventing.start();
  service.journal.write({ type: 'status', attached, problems });
  return service;
};

const recordStatus = async ({ eventing, journal }: Service): Promise<void> => {
  for (;;) {
    await sleep(statusIntervalMs);
    const { attached, problems } = await eventing.status();
    if (stopping.signal.aborted) return;
    journal.write({ type: 'status', attached, problems });
  }
};

/** An event whose transaction fails is not repeated. The table `sent` tells which ones were committed. */
const publishLoad = async (service: Service): Promise<void> => {
  for await (const event of followLoad(settings.directory)) {
    if (stopping.signal.aborted) return;
    await service.client.database.transaction((tx) => send(service, tx, event)).catch(onError);
  }
};

const service = await start().catch((error: unknown) => {
  onError(error);
  process.stdout.write('cannot start\n');
  process.exit(1);
});
const terminated = once(process, 'SIGTERM');
process.stdout.write('started\n');
void recordStatus(service);
if (settings.publishesLoad) void publishLoad(service);

await terminated;
stopping.abort();
await (service.eventing.stop as (options: object) => Promise<void>).call(service.eventing, { timeoutMs: settings.stopTimeoutMs });
process.exit(0);
