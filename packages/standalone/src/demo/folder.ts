import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { ExplainedError } from '@ordermill/service-kit/internal';
import { ignoring } from '../embedded-postgres/data-directory.js';
import { withClient } from '../temporary-databases.js';

const complete = 'complete\n';

/** The only virtual host on which the demo runs. */
export const virtualHost = 'ordermill-demo';

/** The data folder of the demo. Its file `samples` says that the databases beside it are a demo, and whether all samples were added. */
export class DemoFolder {
  readonly path: string;
  private readonly stateFile: string;

  /** The sample dead letter waits in the broker if there is one, so each kind of demo has its own samples. */
  constructor(dataDir: string, { hasBroker }: { readonly hasBroker: boolean }) {
    this.path = join(dataDir, hasBroker ? 'demo-rabbitmq' : 'demo');
    this.stateFile = join(this.path, 'samples');
  }

  /**
   * Resolves with true if the samples have to be added. It then drops what an interrupted start has left, which nobody has used, because the
   * demo takes no requests until it is complete. Call it when PostgreSQL has started, so that no other process uses the folder.
   */
  async prepare(databaseUrl: string): Promise<boolean> {
    const state = await readFile(this.stateFile, 'utf8').catch(ignoring('ENOENT'));
    return withClient(databaseUrl, async (server) => {
      const { rows } = await server.query<{ name: string }>(
        `select datname as name from pg_database where starts_with(datname, 'ordermill_')`,
      );
      if (rows.length > 0 && state === complete) return false;
      if (rows.length > 0 && state === undefined)
        throw new ExplainedError(`${this.path} holds a shop that --demo did not create. Set DATA_DIR to another directory`);
      await writeFile(this.stateFile, 'incomplete\n', { flush: true });
      for (const { name } of rows) await server.query(`drop database ${server.escapeIdentifier(name)} with (force)`);
      return true;
    });
  }

  /** If not, the next start drops the demo's databases. */
  async isComplete(): Promise<boolean> {
    return (await readFile(this.stateFile, 'utf8').catch(ignoring('ENOENT'))) === complete;
  }

  markComplete(): Promise<void> {
    return writeFile(this.stateFile, complete, { flush: true });
  }
}
