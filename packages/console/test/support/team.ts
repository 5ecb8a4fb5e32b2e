import { randomUUID } from 'node:crypto';
import { createEventing, type Eventing } from '@ordermill/eventing';
import { fromPg } from '@ordermill/eventing/pg';
import { createEmptyDatabase } from '@ordermill/testbed/eventing';
import pg from 'pg';
import type { ConsoleOptions } from '../../src/operations-console.js';
import { openConsole, type TestConsole } from './console.js';

export type Service = Eventing<pg.PoolClient>;

export interface Team {
  readonly namespace: string;
  readonly pool: pg.Pool;
  /** Starts an instance of the service `billing`. With a `broker` of null, it uses the bus of this process. */
  readonly start: (declare: (eventing: Service) => void, broker?: string | null) => Promise<Service>;
  readonly open: (options?: Partial<ConsoleOptions>) => Promise<TestConsole>;
  readonly inTransaction: (work: (tx: pg.PoolClient) => Promise<unknown>) => Promise<unknown>;
  readonly close: () => Promise<void>;
}

/** A database and a namespace for the service of a team, which runs on PostgreSQL alone by default. */
export const openTeam = async (): Promise<Team> => {
  const url = await createEmptyDatabase();
  const namespace = `team-${randomUUID()}`;
  const pool = new pg.Pool({ connectionString: url });
  const database = fromPg(pool);
  const closing: (() => Promise<unknown>)[] = [];
  return {
    namespace,
    pool,
    start: async (declare, broker = 'postgres') => {
      const eventing = createEventing({
        service: 'billing',
        namespace,
        database,
        broker: broker ?? 'memory',
        onError: () => undefined,
      });
      closing.push(() => eventing.stop());
      declare(eventing);
      await eventing.start();
      return eventing;
    },
    open: async (options) => {
      const ops = await openConsole({ databases: { billing: url }, broker: 'postgres', namespace, ...options });
      closing.push(ops.close);
      return ops;
    },
    inTransaction: (work) => database.transaction(work),
    close: async () => {
      await Promise.all(closing.map((close) => close()));
      await pool.end();
    },
  };
};
