// A thread has its own queues in memory, so it stands in for a process. It answers each command with its result.
import { parentPort, workerData } from 'node:worker_threads';
import pg from 'pg';
import { fromPg } from '../../src/clients/pg.js';
import { createEventing, type Eventing } from '../../src/index.js';

/** The patterns of each service. The first service is the publisher. */
export type Handlers = Readonly<Record<string, readonly string[]>>;

export type Command = { readonly namespace: string } & (
  | { readonly type: 'start'; readonly handlers: Handlers }
  | { readonly type: 'status' | 'stop' }
);

const pool = new pg.Pool({ connectionString: workerData as string, max: 15 });
const running = new Map<string, Eventing<pg.PoolClient>[]>();

const run = async (command: Command): Promise<unknown> => {
  const { namespace } = command;
  const services = running.get(namespace) ?? [];
  if (command.type === 'status') return services[0]?.status();
  if (command.type !== 'start') return void (await Promise.all(services.splice(0).map((eventing) => eventing.stop())));
  for (const [service, patterns] of Object.entries(command.handlers)) {
    const eventing = createEventing({ service, namespace, database: fromPg(pool), broker: 'memory', reportUnrouted: false });
    for (const pattern of patterns)
      eventing.on(pattern, ({ subject }, tx) => tx.query('insert into effect (text) values ($1)', [`${subject} in ${service}`]));
    services.push(eventing);
  }
  running.set(namespace, services);
  return Promise.all(services.map((eventing) => eventing.start()));
};

parentPort?.on('message', ({ id, command }: { id: number; command: Command }) => {
  void run(command).then((result) => parentPort?.postMessage({ id, result }, []));
});
