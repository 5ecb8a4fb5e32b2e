// `explain` cannot see the plans inside a function, so these tests count the buffers that a call reads.
import { randomUUID } from 'node:crypto';
import { expect } from 'chai';
import type pg from 'pg';
import { Services } from '../support/services.js';

interface Explained {
  readonly 'QUERY PLAN': [{ readonly Plan: Record<'Shared Hit Blocks' | 'Shared Read Blocks', number> }];
}

const countBuffers = async (client: pg.PoolClient, text: string, values: unknown[] = []): Promise<number> => {
  const { rows } = await client.query<Explained>(`explain (analyze, buffers, format json) ${text}`, values);
  const plan = rows[0]?.['QUERY PLAN'][0].Plan;
  return plan ? plan['Shared Hit Blocks'] + plan['Shared Read Blocks'] : Infinity;
};

describe("The queue's database functions", () => {
  let services: Services;
  let client: pg.PoolClient;
  beforeEach(async function () {
    services = await Services.create(this, 'on PostgreSQL');
    client = await services.pool.connect();
  });
  afterEach(async () => {
    client.release(true);
    await services.close();
  });

  const addJobs = (count: number, key = 'null') =>
    client.query(`insert into eventing.jobs (consumer, due, event_id, type, subject, body, envelope, service, key)
      select 'shop', clock_timestamp(), gen_random_uuid(), 't', n, '', '{}', 'shop', ${key} from generate_series(1, ${count}) n`);

  it('read few rows of a backlog, also with plans that were made for nearly empty tables', async () => {
    const fill = async (count: number) => {
      const series = `from generate_series(1, ${count}) n`;
      await addJobs(count);
      await addJobs(count, 'gen_random_uuid()');
      await client.query(`
        insert into eventing.timers (key, service, id, due, type, subject, metadata)
        select gen_random_uuid(), 'shop', gen_random_uuid(), now(), 't', n, '{}' ${series};
        with held as (insert into eventing.held_subjects (consumer, source, subject, tail) select 'shop', '/shop', gen_random_uuid(), 1 ${series} returning id)
        insert into eventing.held_events select id, 1, '', 't', '', '{}' from held`);
    };
    const measure = async () => {
      const buffers: Record<string, number> = {};
      for (const kind of ['events', 'named_timers', 'timers', 'ordered']) {
        const reader = `row('shop', null, null, null)::eventing.reader`;
        const claim = `'${randomUUID()}'::uuid`;
        const request = `row(${claim}, 9000, 2, 1000000, '-infinity', '00000000-0000-0000-0000-000000000000')::eventing.claim_request`;
        const held = `array(select row(key, id, ${claim}, null)::eventing.held_job from claimed)`;
        const changes = `array(select jsonb_populate_record(null::eventing.job_change,
          jsonb_build_object('key', key, 'id', id, 'claim', ${claim}, 'new_claim', ${claim}, 'rounds', 0, 'lease_ms', 9000)) from claimed)`;
        const calls = {
          claim: `create temporary table claimed as select * from eventing.claim_${kind}(${reader}, ${request}) where key is not null`,
          renew: `select eventing.renew_${kind}('shop', ${held}, 9000)`,
          defer: `select eventing.defer_${kind}('shop', ${changes})`,
          ...(kind.endsWith('timers') && { release: `select eventing.release_${kind}('shop', ${held})` }),
          ...(kind !== 'timers' && { finish: `select eventing.finish_${kind}('shop', ${held})` }),
          first_due: `select eventing.first_due_${kind}(${reader}, '-infinity')`,
          waiting_since: `select eventing.waiting_since_${kind}('shop')`,
        };
        for (const [name, text] of Object.entries(calls)) buffers[`${name}_${kind}`] = await countBuffers(client, text);
        expect((await client.query('select from claimed')).rowCount, kind).to.equal(2);
        await client.query('drop table claimed');
      }
      return buffers;
    };
    await fill(2);
    await client.query('vacuum analyze');
    await measure();
    await fill(50_000);
    expect(Object.entries(await measure()).filter(([, buffers]) => buffers > 200)).to.deep.equal([]);
  });

  const limits = {
    'without groups': { groups: 1, max_per_turn: 10, has_unique_ids: true },
    'with a limit of concurrency': { groups: 5, max_per_turn: 1, max_running: 1 },
    'with a rate limit': { groups: 5, max_per_turn: 1, spacing_ms: 0.001 },
  };
  for (const [name, { groups, ...options }] of Object.entries(limits))
    it(`claim from lanes at a level cost while an old snapshot is open, ${name}`, async () => {
      const report = await services.pool.connect();
      await report.query('begin isolation level repeatable read; select 1');
      const groupKeys = Array.from({ length: groups }, (_, index) => `${index}`);
      const request = {
        ...options,
        consumer: 'shop',
        is_timers: false,
        lease_ms: 600_000,
        max_jobs: 10,
        max_bytes: 1_000_000,
        max_per_subject: 1,
        busy_subjects: [],
        freed_groups: groupKeys,
        returned_groups: [],
        starts: [],
      };
      /** Sorts five new jobs, claims them and finishes them. */
      const measureRound = async () => {
        const { rows } = await client.query<{ lanes: object }>(`with added as (
            insert into eventing.jobs (consumer, event_id, type, subject, body, envelope)
            select 'shop', gen_random_uuid(), 't', n, '', '{}' from generate_series(1, 5) n returning id, subject)
          select json_object_agg(id, json_build_object('priority', 0, 'group', (subject::integer % ${groups})::text, 'source', '/shop')) as lanes from added`);
        const lanes = rows[0]?.lanes ?? {};
        const claim = randomUUID();
        const sorting = await countBuffers(client, `select eventing.sort_jobs('shop', $1)`, [lanes]);
        const claiming = await countBuffers(
          client,
          'select eventing.claim_lanes(json_populate_record(null::eventing.lane_request, $1))',
          [{ ...request, claim }],
        );
        const finished = await client.query('delete from eventing.jobs where id = any ($1) and claim = $2', [
          Object.keys(lanes),
          claim,
        ]);
        expect(finished.rowCount).to.equal(5);
        return sorting + claiming;
      };
      try {
        await client.query('set synchronous_commit = off');
        const costs: number[] = [];
        for (let round = 0; round < 1_000; round += 1) costs.push(await measureRound());
        const sumOf = (some: number[]) => some.reduce((sum, cost) => sum + cost, 0);
        // The indexes get one level deeper meanwhile.
        expect(sumOf(costs.slice(-50))).to.be.below(1.5 * sumOf(costs.slice(100, 150)));
      } finally {
        report.release(true);
      }
    });
});
