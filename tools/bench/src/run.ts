import { once, setMaxListeners } from 'node:events';
import { readFile, rm } from 'node:fs/promises';
import { cpus, totalmem } from 'node:os';
import { join } from 'node:path';
import { repository, startServers, stopPrograms, temporaryDirectory } from '@ordermill/testbed';
import { connect } from 'amqplib';
import pg from 'pg';
import { type Check, figure } from './statistics.js';

export interface BenchOptions {
  readonly rounds: number;
  /** Orders or messages per round. Each suite has its own default. */
  readonly size?: number | undefined;
  /** Also measure `growth` after ten times as many orders. */
  readonly long?: boolean;
  /** Also run `shop`, `replicas`, `jobs`, `drain`, `fairness` and `survivors` on the last release. */
  readonly lastRelease?: boolean;
  /** Also run `shop` and `replicas` behind PgBouncer. */
  readonly pooler?: boolean;
  readonly print: (line: string) => void;
  readonly signal: AbortSignal;
}

/** What a suite works with. */
export interface Bench extends BenchOptions {
  readonly brokerUrl: string;
  readonly databaseUrl: string;
  /** Deleted after the run. */
  readonly directory: string;
}

export type Suite = (bench: Bench) => Promise<readonly Check[]>;

export interface SuiteResult {
  readonly suite: string;
  readonly checks: readonly Check[];
  /** Why the suite has failed. */
  readonly error?: string;
}

export interface BenchReport {
  /** Date, machine and versions. */
  readonly conditions: string;
  readonly results: readonly SuiteResult[];
}

/** Runs suites on a private RabbitMQ and PostgreSQL, and stops all processes. A suite that fails does not end the run. */
export const runSuites = async (suites: Readonly<Record<string, Suite>>, options: BenchOptions): Promise<BenchReport> => {
  const { print, signal } = options;
  // Each server and each process that starts adds a listener.
  setMaxListeners(Infinity, signal, process);
  const directory = await temporaryDirectory('ordermill-bench-');
  print('starting RabbitMQ and PostgreSQL');
  const servers = await startServers(directory);
  const aborted = once(signal, 'abort').then(() => signal.throwIfAborted());
  const results: SuiteResult[] = [];
  try {
    const bench = { ...options, directory, brokerUrl: servers.broker.url, databaseUrl: servers.database.url };
    for (const [suite, run] of Object.entries(suites)) {
      print(`\n${suite}`);
      signal.throwIfAborted();
      const began = performance.now();
      try {
        const checks = (await Promise.race([run(bench), aborted])) ?? [];
        for (const { result, target, met } of checks)
          print(target === undefined ? `          ${result}` : `  ${met ? 'met   ' : 'missed'}  ${result}, target ${target}`);
        results.push({ suite, checks });
      } catch (error) {
        signal.throwIfAborted();
        print(`  failed: ${String(error)}`);
        results.push({
          suite,
          checks: [{ ...figure('', []), result: 'failed', target: 'a result', met: false }],
          error: String(error),
        });
      }
      print(`  took ${Math.round((performance.now() - began) / 1_000)} s`);
    }
    return { conditions: await conditionsOf(bench), results };
  } finally {
    await stopPrograms();
    await servers.stop();
    await rm(directory, { recursive: true, force: true });
  }
};

const conditionsOf = async ({ brokerUrl, databaseUrl, rounds, size }: Bench): Promise<string> => {
  const connection = await connect(brokerUrl);
  const { version: rabbitmq } = connection.connection.serverProperties;
  await connection.close();
  const client = new pg.Client(databaseUrl);
  await client.connect();
  const { rows } = await client.query<{ server_version: string }>('show server_version');
  await client.end();
  const date = new Date().toISOString().slice(0, 10);
  const machine = `${cpus().length} cores (${cpus()[0]?.model.trim()}) and ${Math.round(totalmem() / 2 ** 30)} GB`;
  const { version } = JSON.parse(await readFile(join(repository, 'package.json'), 'utf8')) as { version: string };
  const versions = `Ordermill ${version}, Node.js ${process.versions.node}, PostgreSQL ${rows[0]?.server_version} and RabbitMQ ${rabbitmq}`;
  return `Measured on ${date} on ${machine} with ${versions}. Rounds: ${rounds}.${size ? ` Size: ${size}.` : ''}`;
};

type Figures<Name extends string> = Readonly<Record<Name, number>>;

/** Measures every contender once per round, every second round in reverse order. Returns the figures of all rounds by contender and name. */
export const compare = async <Name extends string, Figure extends string>(
  { rounds, print, signal }: Pick<Bench, 'rounds' | 'print' | 'signal'>,
  contenders: Readonly<Record<Name, () => Promise<Figures<Figure>>>>,
): Promise<Record<Name, Record<Figure, number[]>>> => {
  const names = Object.keys(contenders) as Name[];
  const results = {} as Record<Name, Record<Figure, number[]>>;
  for (let round = 1; round <= rounds; round += 1) {
    for (const name of round % 2 === 1 ? names : names.toReversed()) {
      signal.throwIfAborted();
      const figures = Object.entries<number>(await contenders[name]()) as [Figure, number][];
      const shown = figures.map(([unit, value]) => `${value.toLocaleString('en-US', { maximumSignificantDigits: 3 })} ${unit}`);
      print(`  round ${round}  ${name}: ${shown.join(', ')}`);
      const all = (results[name] ??= {} as Record<Figure, number[]>);
      for (const [unit, value] of figures) (all[unit] ??= []).push(value);
    }
  }
  return results;
};
