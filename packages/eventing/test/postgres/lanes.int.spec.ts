import { until } from '@ordermill/testbed';
import { expect } from 'chai';
import { withServices } from '../features/jobs/support.js';
import { countOf, type Services } from '../support/services.js';

/** Adds a sorted job with the subject `report` to each group. */
const addJobs = async ({ pool }: Services, groups: readonly string[], priority: number): Promise<void> => {
  await pool.query(
    `with job as (
       insert into eventing.jobs (consumer, event_id, type, subject, body, envelope, priority, group_key)
       select 'shop.work', gen_random_uuid(), 'thing.made', 'report', '', '{}', $2, name from unnest($1::text[]) name
       returning group_key, priority, due)
     select eventing.open_lanes('shop.work', array_agg(group_key), array_agg(priority), array_agg(due)) from job`,
    [groups, priority],
  );
};

/** Resolves with the number of claimed jobs. */
const claim = async ({ pool }: Services, fields: object): Promise<number> => {
  const request = {
    consumer: 'shop.work',
    is_timers: false,
    claim: crypto.randomUUID(),
    lease_ms: 600_000,
    max_jobs: 10,
    max_bytes: 1_000,
    max_per_turn: 1,
    max_per_subject: 10,
    busy_subjects: [],
    starts: [],
    ...fields,
  };
  const { rows } = await pool.query<{ count: number }>(
    `select json_array_length(eventing.claim_lanes(json_populate_record(null::eventing.lane_request, $1))::json -> 'claimed') as count`,
    [request],
  );
  return rows[0]?.count ?? NaN;
};

describe('The claim of lanes', () => {
  it(
    'gives every group the same number of turns, whether its lane needs a decision or not',
    withServices(async (services) => {
      const { pool } = services;
      const groups = ['a', 'b', 'c', 'd', 'e', 'f', 'g'];
      for (let round = 0; round < 5; round += 1) await addJobs(services, groups, 0);
      // The jobs of b are larger than their share of a claim, and those of e keep running.
      await pool.query(`update eventing.jobs set body = convert_to(repeat('x', 400), 'utf8') where group_key = 'b'`);
      for (let claims = 1; claims <= 11; claims += 1) {
        expect(await claim(services, { max_jobs: 3, has_unique_ids: false })).to.equal(3);
        await pool.query(`delete from eventing.jobs where claim is not null and group_key <> 'e'`);
        const left = await Promise.all(
          groups.map((group) => countOf(services, `jobs where claim is null and group_key = '${group}'`)),
        );
        expect(Math.max(...left) - Math.min(...left), `after ${claims} claims`).to.be.at.most(1);
      }
    }),
  );

  it(
    'holds the limit of a group, and finds a job again that has returned to the queue',
    withServices(async (services) => {
      const request = { max_running: 1, has_unique_ids: false };
      for (let round = 0; round < 3; round += 1) await addJobs(services, ['a', 'b'], 0);
      expect(await claim(services, request)).to.equal(2);
      await services.pool.query('delete from eventing.jobs where claim is not null');
      expect(await claim(services, { ...request, freed_groups: ['a', 'b'] })).to.equal(2);
      expect(await claim(services, { ...request, freed_groups: ['a', 'b'] })).to.equal(0);
      const { rows } = await services.pool.query<{ id: string }>(
        `update eventing.jobs set claim = null, claimed_until = null where claim is not null and group_key = 'a' returning id`,
      );
      expect(await claim(services, { ...request, returned_groups: ['a'] })).to.equal(1);
      expect(await countOf(services, `jobs where claim is not null and id = '${rows[0]?.id}'`)).to.equal(1);
    }),
  );

  for (const [kind, request, withTurn] of [
    ['without limits', { max_per_turn: 2 }, 0],
    ['one by one under a limit', { max_running: 2 }, 0],
    ['as a batch under a limit', { max_running: 1, max_per_turn: 2 }, 2],
  ] as const)
    it(
      `${withTurn ? 'writes the' : 'writes no'} turn into jobs that it claims ${kind}, and still counts them`,
      withServices(async (services) => {
        for (let round = 0; round < 2; round += 1) await addJobs(services, ['a'], 0);
        expect(await claim(services, request)).to.equal(2);
        expect(await countOf(services, 'jobs where turn is not null')).to.equal(withTurn);

        await addJobs(services, ['a'], 0);
        const turns = withTurn ? 1 : 2;
        expect(await claim(services, { max_running: turns, freed_groups: ['a'] })).to.equal(0);
        expect(await claim(services, { max_running: turns + 1, freed_groups: ['a'] })).to.equal(1);
      }),
    );

  it(
    'spreads its next visits over seconds when many groups wait for one subject',
    withServices(async (services) => {
      await services.open().prepare();
      const groups = Array.from({ length: 500 }, (_, n) => `tenant ${n}`);
      await addJobs(services, groups, 0);
      expect(await claim(services, { busy_subjects: ['report'] })).to.equal(0);
      expect(await countOf(services, `group_lanes where due < written_at + interval '1 s'`)).to.be.below(100);
      await until(async () => (await claim(services, {})) > 0);
    }),
  );

  it(
    'keeps a lane in sight whose group has a claim that expires during a slow statement',
    withServices(async (services) => {
      await services.open().prepare();
      await addJobs(services, ['acme'], 5);
      await addJobs(services, ['slow'], 0);
      await addJobs(services, ['acme'], 0);
      // The visit of an empty lane takes longer than the urgent job's claim lasts, and the group's other lane becomes due meanwhile.
      await services.pool.query(`
        delete from eventing.jobs where group_key = 'slow';
        create function be_slow() returns trigger language plpgsql as $$
          begin
            perform pg_sleep(0.06);
            update eventing.group_lanes set due = clock_timestamp() where group_key = 'acme' and priority = 0;
            return new;
          end $$;
        create trigger be_slow before update on eventing.group_lanes for each row when (new.group_key = 'slow') execute function be_slow()`);
      await claim(services, { max_running: 1, lease_ms: 50 });
      await services.pool.query('drop trigger be_slow on eventing.group_lanes; delete from eventing.jobs where priority = 5');
      await until(async () => (await claim(services, { max_running: 1 })) === 1);
    }),
  );
});
