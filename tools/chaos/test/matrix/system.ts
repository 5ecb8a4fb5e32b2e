import { TcpProxy, urlThrough } from '@ordermill/testbed/eventing';
import { type Environment, type Exit, type Program, startProgram } from '@ordermill/testbed';
import type { Finding } from '../../src/checks.js';
import { withServiceDatabase } from '../../src/stored-state.js';
import { Breakpoints } from './breakpoints.js';
import { watchBroker, watchDatabase } from './frames.js';
import type { MatrixServers, Store } from './stores.js';

const longestPauseMs = 2_000;
const failingAmount = 208;
const attemptsOfDelivery = 3;

/** Starts all services in one process, on empty servers, with breakpoints on every connection. */
export const startMatrixSystem = async (store: Store, servers: MatrixServers) => {
  const { url: databaseUrl } = servers.database;
  const { url: brokerUrl } = servers.broker;
  const breakpoints = new Breakpoints();
  const database = await TcpProxy.listen(servers.database.port, watchDatabase(breakpoints));
  const broker = await TcpProxy.listen(servers.broker.port, watchBroker(breakpoints));
  const { check, stop } = await store.prepare(servers);
  const standalone = new Standalone(store.program, {
    DATABASE_URL: urlThrough(database, { url: databaseUrl }),
    AMQP_URL: urlThrough(broker, { url: brokerUrl }),
    DISPATCH_DELAY_MS: '0',
    DELIVERY_DELAY_MS: '0',
    LOG_LEVEL: 'silent',
  });
  await standalone.start();
  const change = (service: string, sql: string, values: string[] = []) =>
    withServiceDatabase(databaseUrl, service, (client) => client.query<{ subject: string }>(sql, values));
  await change(
    'payment',
    `create sequence attempts;
     create function fail() returns trigger language plpgsql as $$
     begin
       if nextval('attempts') <= ${attemptsOfDelivery} then raise exception 'an unexpected error'; end if;
       return new;
     end $$;
     create trigger failure before insert on eventing.event_log for each row
       when (new.type = 'payment.confirmed' and (new.data ->> 'amount')::numeric = ${failingAmount}) execute function fail()`,
  );

  return {
    standalone,
    breakpoints,
    proxies: { database, broker },
    /** Payments of this amount fail during the first delivery of their message. */
    failingAmount,
    /** Lets the next payment of that amount fail again. */
    failAgain: () => change('payment', 'alter sequence attempts restart'),
    /** Changes the database of a service. */
    change,
    /** Checks all orders but the excepted ones. */
    check: async (accepted: readonly string[], excepted: readonly string[]): Promise<readonly Finding[]> =>
      (await check(accepted)).filter(({ about }) => !excepted.some((id) => about.includes(id))),
    /** Returns the ids of the orders with this description. */
    ordersWith: async (description: string): Promise<readonly string[]> => {
      const created = `select subject from eventing.event_log where type = 'order.created' and data ->> 'description' = $1`;
      return (await change('order', created, [description])).rows.map(({ subject }) => subject);
    },
    stop: async (): Promise<void> => {
      await standalone.end('SIGKILL');
      await stop?.();
      await Promise.all([database.close(), broker.close()]);
    },
  };
};

export type MatrixSystem = Awaited<ReturnType<typeof startMatrixSystem>>;

/** All services in one process, which can be killed and started again. */
class Standalone {
  private running: Program | undefined;
  private url = '';

  constructor(
    private readonly program: string,
    private readonly env: Environment,
  ) {}

  /** Does nothing when the process runs. */
  async start(): Promise<void> {
    if (this.running) return;
    this.running = startProgram(this.program, { ...this.env, PORT: '0' });
    this.url = await this.running.says(/ready on (\S+)/);
  }

  async end(signal: 'SIGKILL' | 'SIGTERM'): Promise<Exit | undefined> {
    const ending = this.running;
    this.running = undefined;
    ending?.child.kill(signal);
    return ending?.exited;
  }

  /** Returns the id of the order if it was accepted. */
  async place(order: { readonly amount: number; readonly description: string }): Promise<string | undefined> {
    try {
      const answer = await fetch(`${this.url}/api/orders`, {
        method: 'POST',
        headers: { Authorization: 'Bearer thisisajwttoken', 'Content-Type': 'application/json' },
        body: JSON.stringify(order),
      });
      const body = (await answer.json()) as { readonly id?: string };
      return answer.status === 201 ? body.id : undefined;
    } catch {
      return undefined;
    }
  }

  /** Gives the process time for everything that it does without the message that is held back: it checks all its connections. */
  async pause(): Promise<void> {
    await fetch(`${this.url}/health/ready`, { signal: AbortSignal.timeout(longestPauseMs) }).then(
      (answer) => answer.text(),
      () => undefined,
    );
  }
}
