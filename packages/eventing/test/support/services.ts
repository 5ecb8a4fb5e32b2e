import { spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import { until } from '@ordermill/testbed';
import { Arrivals, testServerUrl, withChannel } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import pg from 'pg';
import { fromPg } from '../../src/clients/pg.js';
import { createEventing, type EventingOptions, type NewEvent, type RateLimit } from '../../src/index.js';
import { createDatabase } from './databases.js';
import { peek, sharedRabbitmqUrl } from './rabbitmq.js';

export const transports = ['within a process', 'on PostgreSQL', 'on RabbitMQ'] as const;
export type Transport = (typeof transports)[number];

/** A database and a namespace for services that record their effects in a table. */
export class Services {
  readonly namespace = `test_${randomUUID().replaceAll('-', '')}`;
  readonly url = Object.assign(new URL(testServerUrl()), { pathname: this.namespace }).href;
  readonly pool = new pg.Pool({ connectionString: this.url, max: 20 });
  readonly database = fromPg(this.pool);
  readonly errors = new Arrivals<string>();
  private readonly opened: { stop(): Promise<void> }[] = [];

  private constructor(
    /** The URL of RabbitMQ. */
    readonly broker: string | undefined,
    /** The option `broker`. */
    readonly transport: string,
  ) {}

  static async create(
    test: Mocha.Context,
    transport: Transport = 'within a process',
    { isMigrated = true } = {},
  ): Promise<Services> {
    const broker = transport === 'on RabbitMQ' ? await sharedRabbitmqUrl(test) : undefined;
    if (broker === '') throw new Error('TEST_AMQP_URL is empty');
    const services = new Services(broker, transport === 'on PostgreSQL' ? 'postgres' : (broker ?? 'memory'));
    await createDatabase(services.namespace, { isMigrated });
    await services.pool.query('create table effect (position serial, text text)');
    return services;
  }

  open(options: Partial<EventingOptions<pg.PoolClient, undefined>> = {}) {
    const { namespace, database, transport: broker } = this;
    const onError = (error: unknown) => this.errors.add(String(error));
    const eventing = createEventing({ service: 'shop', namespace, database, broker, onError, ...options });
    this.opened.push(eventing);
    return eventing;
  }

  /** `a1` is an event of the subject `a` with the data `{ text: 'a1' }`. */
  publish(
    eventing: { publish(tx: pg.PoolClient, events: NewEvent[]): Promise<void> },
    texts: readonly string[],
    type = 'thing.made',
  ) {
    const events = texts.map((text) => ({ type, subject: text.replace(/\d+$/, ''), data: { text } }));
    return this.database.transaction((tx) => eventing.publish(tx, events));
  }

  /** Waits for at least `count` effects, and returns all in their order. */
  async effects(count = 0): Promise<string[]> {
    const read = async () => (await this.pool.query<{ text: string }>('select text from effect order by position')).rows;
    await until(read, (rows) => rows.length >= count);
    return (await read()).map(({ text }) => text);
  }

  /** Waits for at least `count` dead letters, and returns the subject and the reason of each. */
  async deadLetters(consumer: string, count: number): Promise<string[]> {
    if (this.broker) {
      const letters = await withChannel(this.broker, (channel) => peek(channel, `${this.namespace}.${consumer}.dlq`, count));
      return letters.map(
        ({ properties: { headers } }) => `${headers?.['x-ordermill-subject'] ?? '?'} ${headers?.['x-ordermill-reason']}`,
      );
    }
    const text = `select coalesce(subject, '?') || ' ' || reason as letter from eventing.dead_letters where service = $1 order by id`;
    const read = async () => (await this.pool.query<{ letter: string }>(text, [consumer])).rows;
    await until(read, (rows) => rows.length >= count);
    return (await read()).map(({ letter }) => letter);
  }

  /** Kills a process while its handler runs. Resolves with the time of that handler's event. */
  async killInHandler(kind: 'cron' | 'timer'): Promise<string> {
    const program = fileURLToPath(new URL('hanging-program.js', import.meta.url));
    const child = spawn(process.execPath, [program, kind], { env: { DATABASE_URL: this.url, NAMESPACE: this.namespace } });
    this.opened.push({ stop: () => Promise.resolve(void child.kill('SIGKILL')) });
    const [time] = (await once(child.stdout, 'data')) as [Buffer];
    child.kill('SIGKILL');
    await once(child, 'exit');
    return String(time);
  }

  async close(): Promise<void> {
    await Promise.all(this.opened.map((eventing) => eventing.stop()));
    await this.pool.end();
  }
}

export const textOf = ({ data }: { data: unknown }): string => (data as { text: string }).text;

export const writeEffect = (event: { data: unknown }, tx: pg.PoolClient) =>
  tx.query('insert into effect (text) values ($1)', [textOf(event)]);

/** Events of `count` subjects. */
export const subjects = (count: number, prefix = 's'): string[] => Array.from({ length: count }, (_, n) => `${prefix}${n}-`);

export const gate = () => {
  let open = (): void => undefined;
  const opened = new Promise<void>((resolve) => (open = resolve));
  return { open, opened };
};

/** Counts rows of a table of the schema `eventing`. */
export const countOf = async ({ pool }: Services, rows: string): Promise<number> =>
  (await pool.query<{ count: number }>(`select count(*)::integer as count from eventing.${rows}`)).rows[0]?.count ?? 0;

/** `starts` are times in their order. */
export const expectWithin = ({ max, perMs }: RateLimit, starts: readonly number[]): void => {
  const spans = starts.slice(max).map((start, index) => start - (starts[index] ?? 0));
  expect(spans).to.have.length.above(0);
  expect(Math.min(...spans)).to.be.at.least(perMs);
};
