// Writes the dumps that the last release lacks, by running the packages in its record.
import { lastRelease, startRabbitmq, stopPrograms, stopTestPostgres } from '@ordermill/testbed';
import { startQuickPostgres } from '../support/postgres.js';
import { hasDump, writeDump } from './dumps.js';
import { storedCustomer } from './erasure.js';
import { invoices, jobs, waitingWork } from './library-scenarios.js';
import { unfinishedOrders, unfinishedSharedOrders } from './shop-scenario.js';

const withMessages = [invoices, waitingWork, jobs, unfinishedOrders, unfinishedSharedOrders];
const database = await startQuickPostgres();
const rabbitmq = await startRabbitmq();
try {
  for (const broker of [undefined, rabbitmq])
    for (const scenario of broker ? withMessages : [...withMessages, storedCustomer]) {
      if (hasDump(scenario, lastRelease, broker !== undefined)) continue;
      await writeDump(scenario, database.url, broker);
      await database.empty();
      process.stdout.write(`wrote ${scenario.name}${broker ? ' on RabbitMQ' : ''}\n`);
    }
} finally {
  await stopPrograms();
  await Promise.all([stopTestPostgres(), rabbitmq.kill()]);
}
