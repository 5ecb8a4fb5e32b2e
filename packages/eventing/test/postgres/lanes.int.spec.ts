import { until } from '@ordermill/testbed';
import { expect } from 'chai';
import { withServices } from '../jobs/support.js';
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
