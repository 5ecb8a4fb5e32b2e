import { fileURLToPath } from 'node:url';
import { createEventing } from '@ordermill/eventing';
import { fromPg } from '@ordermill/eventing/pg';
import { TcpProxy, urlThrough } from '@ordermill/testbed/eventing';
import { type Program, startProgram, until } from '@ordermill/testbed';
import { expect } from 'chai';
import pg from 'pg';
import { withDatabase } from '../support/postgres.js';
import { answer, type Breakpoint, Breakpoints, commit, inSequence, statement } from './breakpoints.js';
import { watchDatabase } from './frames.js';
import type { MatrixPart, MatrixServers } from './stores.js';

const program = fileURLToPath(new URL('../support/backlog-program.js', import.meta.url));
const nextRecord = 'add_event_to_inbox';

/** A COMMIT by itself is a simple query, so only a chained one is parsed or bound. */
const chainedCommit = statement('backlog', '\0commit');

const moments: Readonly<Record<string, () => Breakpoint>> = {
  'after the first record': () => answer('backlog', nextRecord),
  'before COMMIT': () => chainedCommit,
  'between COMMIT and the next record': () => inSequence(chainedCommit, statement('backlog', nextRecord)),
  'after the next record': () => inSequence(chainedCommit, answer('backlog', nextRecord)),
  'before the next effect': () => inSequence(chainedCommit, statement('backlog', 'into effects')),
  'before a COMMIT that nothing follows': () => commit('backlog', 'into effects', 'before'),
};

/** The part of the crash matrix that needs a backlog, because only then does a COMMIT carry the next event's inbox record. */
export const chainedCommits = (): MatrixPart => {
  const breakpoints = new Breakpoints();
  let system: Awaited<ReturnType<typeof startSystem>>;

  const faults: Readonly<Record<string, () => unknown>> = {
    'process killed': () => system.restart(),
    'broker connection lost': () => system.broker.cut(),
    'database connection lost': () => system.database.cut(),
    'database connection half-closed': () => system.database.cutClients(),
  };

  const survive = async (breakpoint: Breakpoint, inject: () => unknown): Promise<void> => {
    const injected = breakpoints.wait([breakpoint], async () => void (await inject()));
    await system.publish(20);
    // Without a deadline, a breakpoint that is never reached would also fail the cases beside this one.
    await until(() => injected.then(() => true), { goal: 'the breakpoint is reached' });
    await until(system.readEffects, (effects) => new Set(effects).size === system.published.length);
    expect(await system.readEffects()).to.have.members(system.published);
  };

  return {
    start: async (servers) => {
      system = await startSystem(servers, breakpoints);
      return system;
    },
    cases: Object.entries(moments).flatMap(([moment, breakpoint]) =>
      Object.entries(faults).map(([fault, inject]) => ({
        title: `of chained commits ${fault} ${moment}`,
        run: () => survive(breakpoint(), inject).finally(() => breakpoints.clear()),
      })),
    ),
  };
};

const startSystem = async (servers: MatrixServers, breakpoints: Breakpoints) => {
  await withDatabase(servers.database.url, 'postgres', (client) => client.query('create database ordermill_backlog'));
  const url = new URL('/ordermill_backlog', servers.database.url).href;
  const pool = new pg.Pool({ connectionString: url });
  const client = fromPg(pool);
  const publisher = createEventing({ service: 'source', namespace: 'chained', database: client, broker: servers.broker.url });
  await pool.query('create table effects (subject text)');
  await publisher.start();

  const database = await TcpProxy.listen(servers.database.port, watchDatabase(breakpoints));
  const broker = await TcpProxy.listen(servers.broker.port);
  const startConsumer = async (): Promise<Program> => {
    const started = startProgram(program, {
      DATABASE_URL: urlThrough(database, { url }),
      AMQP_URL: urlThrough(broker, servers.broker),
    });
    await started.says(/(ready)/);
    return started;
  };
  let consumer = await startConsumer();
  const published: string[] = [];

  return {
    database,
    broker,
    published,
    publish: async (count: number): Promise<void> => {
      const events = Array.from({ length: count }, (_, n) => ({
        type: 'thing.made',
        subject: `${published.length + n}`,
        data: {},
      }));
      published.push(...events.map(({ subject }) => subject));
      await client.transaction((tx) => publisher.publish(tx, events));
    },
    readEffects: async (): Promise<string[]> =>
      (await pool.query<{ subject: string }>('select subject from effects')).rows.map(({ subject }) => subject),
    restart: async (): Promise<void> => {
      consumer.child.kill('SIGKILL');
      await consumer.exited;
      database.cut();
      broker.cut();
      consumer = await startConsumer();
    },
    stop: async (): Promise<void> => {
      consumer.child.kill('SIGKILL');
      await consumer.exited;
      await publisher.stop();
      await Promise.all([pool.end(), database.close(), broker.close()]);
    },
  };
};
