import { once } from 'node:events';
import type { HeapProfiler } from 'node:inspector';
import { connect } from 'node:net';
import { basename } from 'node:path';
import { json } from 'node:stream/consumers';
import { lastRelease, repository, unpackRelease } from '@ordermill/testbed';
import { clear, fill, type Queue, type QueueOptions, withProducer, withQueue } from '../queues/stored-queue.js';
import { commitAll, takeEffects, untilRows } from '../queues/trial.js';
import { type Bench, compare, type Suite } from '../run.js';
import { withShop } from '../shop/shops.js';
import { atMost, type Check, figuresOf, unpublished } from '../statistics.js';

const sampler = `--import=${new URL('../heap-sampler.js', import.meta.url).href}`;
const defaultJobs = 5_000;
const shownFunctions = 8;

const backlog = { handler: 'single', isSaturated: true, hasBacklog: true, slots: 18, nodeOptions: sampler } as const;
const onPostgres = { ...backlog, contender: 'Ordermill on PostgreSQL' } as const;

/** Each consumer with its target, in kB per job. */
const consumers: Readonly<Record<string, readonly [QueueOptions, number]>> = {
  'a job': [onPostgres, 5],
  'a job, TypeORM': [{ ...onPostgres, client: 'typeorm' }, 10],
  'a job, `trackJobs`': [{ ...onPostgres, feature: 'tracking' }, 6],
  'a message from RabbitMQ': [{ ...backlog, contender: 'Ordermill' }, 5],
};
const maxKbPerEvent = 4;
const maxKbPerOrder = 150;

/**
 * The bytes that outlive V8's young generation, and so stay until a major collection. V8 puts a function straight into the old generation if its
 * literal is assigned to a property or is the getter of an object literal, and such a function keeps all that it refers to.
 */
export const survivors: Suite = async (bench) => {
  const checks: Check[] = [];
  const add = async (name: string, most: number, measure: (release?: string) => Promise<number[]>): Promise<void> => {
    checks.push(atMost(most, `kB for ${name}`, await measure(), 1));
    if (bench.lastRelease) checks.push(...unpublished(figuresOf(`${name}, ${lastRelease}`, { kB: await measure(lastRelease) })));
  };
  for (const [name, [options, most]] of Object.entries(consumers))
    await add(name, most, (release) =>
      withQueue(bench, 'survivors', { ...options, ...(release && { release }) }, (queue) => measureJobs(bench, name, queue)),
    );
  await add('an event that is published to RabbitMQ', maxKbPerEvent, (release) =>
    withQueue(bench, 'survivors', { ...backlog, contender: 'Ordermill', ...(release && { release }) }, (queue) =>
      measurePublishing(bench, queue),
    ),
  );
  await add('an order in one process', maxKbPerOrder, (release) => measureOrders(bench, release));
  return checks;
};

const measureJobs = (bench: Bench, name: string, queue: Queue): Promise<number[]> => {
  const { consumer, setup, pool } = queue;
  const count = bench.size ?? defaultJobs;
  return measureRounds(bench, name, consumer.pid, count, async () => {
    await fill(queue, count, (n) => ({ n, subject: `${n}` }));
    await consumer.start(setup);
    await consumer.during(untilRows(pool, 'effects', count));
    await consumer.stop();
    await takeEffects(queue, count);
    await clear(queue);
  });
};

/** The producer runs in this process. */
const measurePublishing = async (bench: Bench, queue: Queue): Promise<number[]> => {
  const count = bench.size ?? defaultJobs;
  await import('../heap-sampler.js');
  return withProducer(queue, (producer) =>
    measureRounds(bench, 'an event', process.pid, count, async () => {
      await commitAll(queue, producer, { count }, 0);
      await queue.pool.query('truncate invoices');
    }),
  );
};

const measureOrders = (bench: Bench, release: string | undefined): Promise<number[]> => {
  const count = bench.size ?? 1_000;
  const checkout = release ? unpackRelease(release) : repository;
  return withShop(bench, { checkout, mode: 'one process', nodeOptions: sampler }, ({ clients, postgres, pids }) =>
    measureRounds(bench, 'an order', pids.ordermill[0], count, async () => {
      await clients.completeOrders(count, 64, 50);
      await postgres.waitForBackgroundWork(clients.placed);
    }),
  );
};

/** Resolves with the kB per unit of each round, and prints the functions that have allocated most of them. */
const measureRounds = async (
  bench: Bench,
  name: string,
  pid: number | undefined,
  units: number,
  work: () => Promise<void>,
): Promise<number[]> => {
  const measure = async (): Promise<{ kB: number }> => {
    const functions = [...addBytes(await sampleHeap(pid, work), new Map())].toSorted(([, a], [, b]) => b - a);
    for (const [place, bytes] of functions.slice(0, shownFunctions)) bench.print(`    ${Math.round(bytes / units)} B  ${place}`);
    return { kB: functions.reduce((sum, [, bytes]) => sum + bytes, 0) / units / 1_000 };
  };
  // Until V8 has compiled the code.
  await work();
  return (await compare(bench, { [name]: measure }))[name]?.kB ?? [];
};

type Call = HeapProfiler.SamplingHeapProfileNode;

const sampleHeap = async (pid: number | undefined, work: () => Promise<void>): Promise<Call> => {
  const socket = connect(`\0ordermill-heap-${pid}`);
  await once(socket, 'readable');
  await work().finally(() => socket.end());
  return (await json(socket)) as Call;
};

const addBytes = ({ callFrame, selfSize, children }: Call, bytes: Map<string, number>): Map<string, number> => {
  const place = `${callFrame.functionName} ${basename(callFrame.url)}:${callFrame.lineNumber + 1}`;
  bytes.set(place, (bytes.get(place) ?? 0) + selfSize);
  for (const child of children) addBytes(child, bytes);
  return bytes;
};
