import type { ChildProcess } from 'node:child_process';
import { appendFileSync, existsSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { ExplainedError } from '@ordermill/service-kit/internal';
import { startEmbeddedPostgres } from '../embedded-postgres.js';
import { lockDirectory } from '../embedded-postgres/data-directory.js';
import { startTimeOf } from '../embedded-postgres/processes.js';
import { endGroup, type Group, guardGroup } from '../processes/groups.js';
import { print } from '../processes/output.js';
import { keepPort } from '../processes/ports.js';
import { type ShopBrokerOptions, startShopBroker } from './shop-broker.js';

/** The servers in one data folder, and the processes that use them. */
export class PrivateServers {
  /** Each resolves with a description when its server has ended. */
  readonly failures: Promise<string>[] = [];
  /** They run in reverse order, so the services end before their servers. */
  private readonly stops: (() => Promise<unknown>)[] = [];
  private readonly brokerFolder: string;
  /** Lists the process groups, so that the start after a kill can end them. */
  private readonly record: string;

  constructor(readonly folder: string) {
    this.brokerFolder = resolve(folder, 'broker');
    this.record = join(this.brokerFolder, 'processes');
  }

  /** Locks the folder, and ends the processes that a killed run has left. */
  async takeOver(): Promise<void> {
    try {
      mkdirSync(this.folder, { recursive: true });
      mkdirSync(this.brokerFolder, { recursive: true, mode: 0o700 });
      this.stops.push(await lockDirectory(this.brokerFolder));
    } catch (cause) {
      throw new ExplainedError(`ordermill: cannot start in ${this.folder}: ${(cause as Error).message}`, { cause });
    }
    const lines = existsSync(this.record) ? readFileSync(this.record, 'utf8') : '';
    const ending = [...lines.matchAll(/^(\d+) (.+)$/gm)].map(async ([, pid, startTime]) => {
      // Another program may have the id by now.
      if ((await startTimeOf(Number(pid))) === startTime) await endGroup(Number(pid));
    });
    await Promise.all(ending);
    rmSync(this.record, { force: true });
  }

  /** Makes the process group of a detached child end with the servers. */
  adopt(leader: ChildProcess): Group {
    const group = guardGroup(leader);
    this.stops.push(group.end);
    const { pid = 0 } = leader;
    void startTimeOf(pid).then((startTime) => startTime && appendFileSync(this.record, `${pid} ${startTime}\n`));
    return group;
  }

  async startDatabase(): Promise<string> {
    let port: Promise<number> | undefined;
    const starting = startEmbeddedPostgres({
      dataDir: this.folder,
      port: () => (port ??= keepPort(this.folder, 'postgres')),
      // At the first start, programs look for databases that the services are still creating.
      log: (line) => !/database ".*" does not exist/.test(line) && print(line),
    });
    this.stops.push(async () => (await starting.catch(() => undefined))?.stop());
    const { url, exited } = await starting.catch((error: unknown) => {
      // The error's own text advises DATABASE_URL, which this command refuses.
      const { cause } = error as { cause: Error };
      throw new ExplainedError(`ordermill: PostgreSQL did not start in ${this.folder}: ${cause.message}`, { cause });
    });
    this.failures.push(exited.then(() => `ordermill: PostgreSQL ended unexpectedly. See ${this.folder}/postgres.log`));
    return url;
  }

  startBroker(options: Omit<ShopBrokerOptions, 'directory' | 'adopt'>): ReturnType<typeof startShopBroker> {
    const failure = `ordermill: RabbitMQ ended unexpectedly. Its logs are in ${this.brokerFolder}`;
    const adopt = (leader: ChildProcess): void => void this.failures.push(this.adopt(leader).ended.then(() => failure));
    return startShopBroker({ ...options, directory: this.brokerFolder, adopt });
  }

  async stop(): Promise<void> {
    while (this.stops.length > 0) await this.stops.pop()?.();
  }
}
