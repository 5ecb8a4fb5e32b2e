import type { CloudEvent } from '@ordermill/eventing';
import { withChannel } from '@ordermill/testbed/eventing';
import { bindQueue, createEvents, publishRaw } from '../messages.js';
import type { Bench } from '../run.js';
import { ConsumerProcess } from './consumer-process.js';
import type { Message, Producer, Workload } from './contender.js';
import type { ContenderName } from './contenders.js';
import { type Trial, untilRows, withTrial } from './trial.js';

export interface QueueOptions extends Workload {
  readonly contender: ContenderName;
  /** For Ordermill: the release whose library runs. Default: this checkout's. */
  readonly release?: string;
  /** `NODE_OPTIONS` of the consumer's process. */
  readonly nodeOptions?: string;
}

/** A queue with a database and a process of its own, whose consumer is stopped between measurements. */
export interface Queue extends Trial {
  readonly consumer: ConsumerProcess;
}

export const withQueue = <Result>(
  bench: Bench,
  name: string,
  { contender, release, nodeOptions, ...workload }: QueueOptions,
  use: (queue: Queue) => Promise<Result>,
): Promise<Result> => {
  const run = async (trial: Trial): Promise<Result> => {
    const consumer = new ConsumerProcess(contender, release, nodeOptions);
    try {
      if (contender === 'amqplib by hand')
        await withChannel(bench.brokerUrl, (channel) => bindQueue(channel, name, `${name}.events`));
      await consumer.start(trial.setup);
      await consumer.stop();
      return await use({ ...trial, consumer });
    } finally {
      await consumer.end();
    }
  };
  return withTrial(bench, workload, run, name);
};

/** Opens all queues, and gives `use` a function for each that measures it. */
export const withTurns = <Name extends string, Figures, Result>(
  bench: Bench,
  options: Readonly<Record<Name, QueueOptions>>,
  measure: (queue: Queue, name: NoInfer<Name>) => Promise<Figures>,
  use: (turns: Readonly<Record<Name, () => Promise<Figures>>>) => Promise<Result>,
): Promise<Result> => {
  const turns = {} as Record<Name, () => Promise<Figures>>;
  const open = ([name, ...others]: readonly Name[]): Promise<Result> => {
    if (name === undefined) return use(turns);
    return withQueue(bench, `queue${others.length}`, options[name], (queue) => {
      turns[name] = () => measure(queue, name);
      return open(others);
    });
  };
  return open(Object.keys(options) as Name[]);
};

export const withProducer = async <Result>(
  { consumer, setup, pool }: Queue,
  use: (producer: Producer) => Promise<Result>,
): Promise<Result> => {
  const producer = await (await consumer.loadContender()).produce(setup, pool);
  try {
    return await use(producer);
  } finally {
    await producer.stop();
  }
};

export const countRows = async ({ pool }: Trial, rows: string): Promise<number> =>
  Number((await pool.query<{ count: string }>(`select count(*) from ${rows}`)).rows[0]?.count);

/** The other contenders have their queue in RabbitMQ. */
const jobTables: Partial<Record<ContenderName, string>> = { 'Ordermill on PostgreSQL': 'eventing.jobs', 'pg-boss': 'pgboss.job' };
const messagesAtOnce = 1_000;

/** Resolves when the messages are in the queue. */
export const fill = async (queue: Queue, count: number, messageOf: (index: number) => Message): Promise<void> => {
  const { consumer, setup, pool } = queue;
  const inChunks = async (add: (messages: readonly Message[]) => Promise<unknown>): Promise<void> => {
    for (let first = 0; first < count; first += messagesAtOnce)
      await add(Array.from({ length: Math.min(messagesAtOnce, count - first) }, (_, index) => messageOf(first + index)));
  };
  const table = jobTables[consumer.name];
  if (table === undefined) {
    return withChannel(setup.brokerUrl, (channel) =>
      inChunks((messages) => publishRaw(channel, `${setup.name}.events`, wrapInEvents(messages))),
    );
  }
  const before = await countRows(queue, table);
  await withProducer(queue, async (producer) => {
    const tx = await pool.connect();
    await inChunks(async (messages) => {
      await tx.query('begin');
      await producer.addAll?.(tx, messages);
      await tx.query('commit');
    }).finally(() => tx.release());
    await untilRows(pool, table, before + count);
  });
  await pool.query(`analyze ${table}`);
};

const wrapInEvents = (messages: readonly Message[]): CloudEvent[] =>
  createEvents(messages.length).map((event, index) => ({
    ...event,
    subject: messages[index]?.subject ?? '',
    data: messages[index],
  }));

/** Removes what finished jobs have left, so that every round begins alike and no autovacuum falls into another contender's turn. */
export const clear = async ({ consumer, pool }: Queue): Promise<void> => {
  await pool.query('truncate handled');
  if (consumer.name === 'pg-boss') await pool.query('truncate pgboss.job');
  if (consumer.name.startsWith('Ordermill')) {
    await pool.query('truncate eventing.event_log, eventing.jobs, eventing.inbox, eventing.job_results');
    await pool.query('vacuum eventing.group_lanes');
  }
};
