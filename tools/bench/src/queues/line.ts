import { setTimeout as sleep } from 'node:timers/promises';
import type { Pool } from 'pg';
import { reaches } from '../load.js';
import type { Bench } from '../run.js';
import { ConsumerProcess } from './consumer-process.js';
import type { Workload } from './contender.js';
import { type ContenderName, loadContender, openPool } from './contenders.js';
import { commitAll, takeEffects, type Traffic, type Trial, untilRows, warmUp, withTrial } from './trial.js';

export interface LineOptions {
  readonly contender: ContenderName;
  /** For Ordermill: a third process leads, so the producer does not. */
  readonly follows?: boolean;
}

/** A producer and a consumer that go on running between measurements, on a database of their own. */
export interface Line {
  readonly databaseUrl: string;
  /** Resolves when each message has exactly one row. `delays` are in milliseconds. */
  readonly send: (traffic: Traffic) => Promise<{ readonly rate: number; readonly delays: readonly number[] }>;
}

/** Runs `use` with several lines that are open at the same time. */
export const withLines = <Name extends string, Result>(
  bench: Bench,
  workload: Workload,
  options: Readonly<Record<Name, LineOptions>>,
  use: (lines: Readonly<Record<Name, Line>>) => Promise<Result>,
): Promise<Result> => {
  const open = ([name, ...others]: readonly Name[], lines: Readonly<Record<Name, Line>>): Promise<Result> => {
    if (name === undefined) return use(lines);
    const run = (trial: Trial) => withLine(trial, options[name], (line) => open(others, { ...lines, [name]: line }));
    return withTrial(bench, workload, run, `line${others.length}`);
  };
  return open(Object.keys(options) as Name[], {} as Record<Name, Line>);
};

const withLine = async <Result>(
  trial: Trial,
  { contender, follows = false }: LineOptions,
  use: (line: Line) => Promise<Result>,
): Promise<Result> => {
  const { setup } = trial;
  const consumer = new ConsumerProcess(contender);
  const leader = follows ? new ConsumerProcess(contender) : undefined;
  const stops: (() => Promise<unknown>)[] = [() => Promise.all([consumer.end(), leader?.end()])];
  let sent = 0;
  try {
    await consumer.start(setup);
    await leader?.start({ ...setup, leads: true });
    if (leader) await reaches(1, () => countLeases(trial.pool, leader));
    const pool = await openPool(setup);
    stops.unshift(() => pool.end());
    const producer = await (await loadContender(contender)).produce(setup, pool);
    stops.unshift(producer.stop);
    const send: Line['send'] = async ({ count, ...pace }) => {
      const [first, began] = [sent, Date.now()];
      sent += count;
      const committed = await commitAll({ setup, pool }, producer, { ...pace, count: sent }, first);
      // Counting rows would take CPU time from a single message on its way.
      if (count === 1) await sleep(100);
      await consumer.during(untilRows(trial.pool, 'effects', count));
      const effects = await takeEffects(trial, count, first);
      return {
        rate: (count * 1_000) / (Number(effects.at(-1)?.written) - began),
        delays: effects.map(({ n, started }) => started - (committed[n] ?? Number.NaN)),
      };
    };
    await send({ count: warmUp });
    const result = await use({ databaseUrl: setup.databaseUrl, send });
    if (leader && (await countLeases(trial.pool, leader)) === 0) throw new Error('the producer has taken the lead');
    await consumer.stop();
    await takeEffects(trial, 0);
    return result;
  } finally {
    for (const stop of stops) await stop();
  }
};

const countLeases = async (pool: Pool, { pid }: ConsumerProcess): Promise<number> =>
  (await pool.query(`select from eventing.relays where service = 'shop' and leader like $1`, [`% ${pid} %`])).rowCount ?? 0;
