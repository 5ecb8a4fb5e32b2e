import { randomUUID } from 'node:crypto';
import { createEventing } from '@ordermill/eventing';
import { fromPg } from '@ordermill/eventing/pg';
import { z } from 'zod';
import { reaches } from '../load.js';
import { type Bench, compare, type Suite } from '../run.js';
import { createDatabase } from '../services.js';
import { atMost, figure, ratios } from '../statistics.js';

type Kind = 'plain' | 'saga';

/** A step of a saga against a plain handler that updates a row and publishes an event. */
export const sagas: Suite = async (bench) => {
  const count = bench.size ?? 2_000;
  const ended = 500 * count;
  const beside = `beside ${ended.toLocaleString('en-US')} ended sagas`;
  const services = {
    plain: await open(bench, 'plain', count, 0),
    saga: await open(bench, 'saga', count, 0),
    grown: await open(bench, 'saga', count, ended),
  };
  try {
    for (const { measure } of Object.values(services)) await measure(); // until V8 has compiled the code
    const { plain, saga, grown } = await compare(bench, {
      plain: services.plain.measure,
      saga: services.saga.measure,
      grown: services.grown.measure,
    });
    return [
      figure('events/s, plain handler', plain['events/s'], 0),
      figure('steps/s', saga['events/s'], 0),
      atMost(1.5, '× the time of the plain handler', ratios(plain['events/s'], saga['events/s'])),
      atMost(1.5, `× that time, ${beside}`, ratios(plain['events/s'], grown['events/s'])),
    ];
  } finally {
    for (const { close } of Object.values(services)) await close();
  }
};

/** A service with a database of its own. It runs only while it is measured. */
const open = async (bench: Bench, kind: Kind, count: number, ended: number) => {
  const { pool } = await createDatabase(bench, `bench_${kind}_${ended}`);
  const database = fromPg(pool);
  const options = { database, broker: 'postgres', namespace: 'bench', reportUnrouted: false };
  const [world, eventing] = [
    createEventing({ service: 'world', ...options }),
    createEventing({ service: 'accounts', ...options }),
  ];
  let handled = 0;
  let firstAt = Infinity;
  const note = (): void => {
    firstAt = Math.min(firstAt, performance.now());
    handled += 1;
  };
  if (kind === 'saga')
    eventing
      .saga('signup', { steps: ['reserving', 'charging'], state: z.object({ cents: z.number(), seat: z.number().optional() }) })
      .start('signup.requested', (_, begin) => begin('reserving', { cents: 900 }))
      .on(
        'reserving',
        'seat.reserved',
        (_, saga) => (note(), saga.goTo('charging', { seat: 7 }).publish('card.charge', { cents: 900 })),
      );
  else
    eventing
      .consumer('signup')
      .on('signup.requested', ({ subject }, tx) => tx.query(`insert into signups values ($1, 'reserving', 900)`, [subject]))
      .on('seat.reserved', async ({ subject }, tx) => {
        await tx.query(`update signups set step = 'charging', seat = $2 where id = $1`, [subject, 7]);
        note();
        await eventing.publish(tx, { type: 'card.charge', subject, data: { cents: 900 } });
      });
  await pool.query('create table signups (id text primary key, step text not null, cents integer not null, seat integer)');
  await eventing.start(); // creates the tables and the queue
  await eventing.stop();
  await pool.query(
    `insert into eventing.sagas (consumer, subject, step, since, started_at, ended_at, state, metadata, history)
     select 'accounts.signup', gen_random_uuid(), 'done', at, at, at, '{"cents": 900, "seat": 7}', jsonb_build_object('correlationid', gen_random_uuid()),
       (select jsonb_agg(jsonb_build_object('step', step, 'at', now(), 'type', 'seat.reserved', 'eventId', gen_random_uuid()))
        from unnest(array['reserving', 'charging', 'done']) step)
     from (select now() - n * interval '1 second' as at from generate_series($1::integer, 1, -1) n) times`,
    [ended],
  );
  await pool.query('vacuum analyze eventing.sagas');

  const countOf = async (rows: string): Promise<number> =>
    (await pool.query<{ count: number }>(`select count(*)::integer as count from ${rows}`)).rows[0]?.count ?? 0;

  /** Fills the queue, and then works it off. Resolves with the seconds from the first step to the last. */
  const workOff = async (type: string, subjects: readonly string[]): Promise<number> => {
    const events = subjects.map((subject) => ({ type, subject, data: {} }));
    await world.start();
    // Each subject takes a lock, and PostgreSQL has room for some thousands.
    for (let from = 0; from < events.length; from += 500)
      await database.transaction((tx) => world.publish(tx, events.slice(from, from + 500)));
    await reaches(count, () => countOf('eventing.jobs'));
    await world.stop();
    [handled, firstAt] = [0, Infinity];
    await eventing.start();
    if (type === 'seat.reserved') await reaches(count, () => Promise.resolve(handled));
    const seconds = (performance.now() - firstAt) / 1_000;
    await reaches(count, async () => count - (await countOf('eventing.jobs')));
    await eventing.stop();
    return seconds;
  };

  const measure = async () => {
    const subjects = Array.from({ length: count }, () => randomUUID());
    const charges = `eventing.event_log where type = 'card.charge'`;
    const before = await countOf(charges);
    await workOff('signup.requested', subjects);
    const seconds = await workOff('seat.reserved', subjects);
    if ((await countOf(charges)) - before !== count) throw new Error(`${kind}: not each event has had one effect`);
    return { 'events/s': count / seconds };
  };
  return { measure, close: () => Promise.all([world.stop(), eventing.stop()]).then(() => pool.end()) };
};
