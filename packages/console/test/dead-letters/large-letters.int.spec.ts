import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { createEventing } from '@ordermill/eventing';
import { fromPg } from '@ordermill/eventing/pg';
import { createEmptyDatabase } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import pg from 'pg';

const program = fileURLToPath(new URL('../support/calling-program.js', import.meta.url));
const time = '2026-01-01T00:00:00.000Z';

describe('A console with a small heap', () => {
  let url: string;
  let pool: pg.Pool;

  beforeEach(async () => {
    url = await createEmptyDatabase();
    pool = new pg.Pool({ connectionString: url });
    const eventing = createEventing({ service: 'depot', database: fromPg(pool), broker: 'memory' });
    await eventing.start();
    await eventing.stop();
  });
  afterEach(() => pool.end());

  const addLetters = (count: number, data: object, error: string) => {
    const event = { specversion: '1.0', id: 'ID', source: '/shop', type: 'stock.added', subject: 'a', time, data };
    return pool.query(
      `insert into eventing.dead_letters (letter_id, service, body, reason, error, stack, tries, first_failed_at, parked_at)
       select gen_random_uuid(), 'depot', convert_to(replace($1, 'ID', n::text), 'utf8'), 'permanent', $2, $2, 1, now(), now()
       from generate_series(1, $3) n`,
      [JSON.stringify(event), error, count],
    );
  };
  const call = async (...request: string[]): Promise<unknown> => {
    const { stdout } = await promisify(execFile)(process.execPath, ['--max-old-space-size=128', program, url, ...request]);
    return JSON.parse(stdout);
  };

  it('discards dead letters whose parsed events it cannot hold at once', async () => {
    // Each of these events takes about 6 MB on the heap.
    await addLetters(
      30,
      Array.from({ length: 100_000 }, () => ({})),
      'no',
    );

    expect(await call('POST', '/dead-letters/discard', '{"service":"depot"}')).to.include({ discarded: 30, remaining: 0 });
    const { rows } = await pool.query('select source, event_time, count(distinct id)::int from eventing.inbox group by 1, 2');
    expect(rows).to.deep.equal([{ source: '/shop', event_time: new Date(time), count: 30 }]);
  });

  it('lists dead letters whose errors it cannot hold at once', async () => {
    await addLetters(100, {}, `start ${'x'.repeat(1_000_000)} end`);

    const { data } = (await call('GET', '/dead-letters?limit=100')) as { data: { error: string }[] };
    expect(data).to.have.length(100);
    expect(data[0]?.error).to.match(/^start x+ \[\.\.\.\] x+ end$/);
  });
});
