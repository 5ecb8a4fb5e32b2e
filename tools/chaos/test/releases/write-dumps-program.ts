// Writes the dumps that are missing, by running the packages in the record of each release.
import { existsSync } from 'node:fs';
import { stopPrograms, stopTestPostgres } from '@ordermill/testbed';
import { startQuickPostgres } from '../support/postgres.js';
import { dumpPath, writeDump } from './dumps.js';
import { halfDoneHandlers, invoices, jobs, waitingWork } from './library-scenarios.js';
import { unfinishedOrders, unfinishedSharedOrders } from './shop-scenario.js';

const database = await startQuickPostgres();
try {
  for (const scenario of [invoices, halfDoneHandlers, waitingWork, jobs, unfinishedOrders, unfinishedSharedOrders])
    for (const release of scenario.releases) {
      const path = dumpPath(scenario, release);
      if (existsSync(path)) continue;
      await writeDump(scenario, release, database.url);
      await database.empty();
      process.stdout.write(`wrote ${path}\n`);
    }
} finally {
  await stopPrograms();
  await stopTestPostgres();
}
