import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { createEventing } from '@ordermill/eventing';
import { fromPg } from '@ordermill/eventing/pg';
import { createEmptyDatabase } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import pg from 'pg';

const program = fileURLToPath(new URL('../support/discarding-program.js', import.meta.url));

describe('An action on many dead letters', () => {
  it('fits into a heap that cannot hold all their parsed events', async () => {
    const url = await createEmptyDatabase();
    const pool = new pg.Pool({ connectionString: url });
    const eventing = createEventing({ service: 'depot', database: fromPg(pool), broker: 'memory' });
    try {
      await eventing.start();
      await eventing.stop();
      // Each of these events takes about 6 MB on the heap.
      const data = Array.from({ length: 100_000 }, () => ({}));
      const time = '2026-01-01T00:00:00.000Z';
      const event = JSON.stringify({
        specversion: '1.0',
        id: 'ID',
        source: '/shop',
        type: 'stock.added',
        subject: 'a',
        time,
        data,
      });
      await pool.query(
        `insert into eventing.dead_letters (letter_id, service, body, reason, error, stack, tries, first_failed_at, parked_at)
         select gen_random_uuid(), 'depot', convert_to(replace($1, 'ID', n::text), 'utf8'), 'permanent', 'no', '', 1, now(), now()
         from generate_series(1, 30) n`,
        [event],
      );

      const { stdout } = await promisify(execFile)(process.execPath, ['--max-old-space-size=128', program, url]);

      expect(JSON.parse(stdout)).to.include({ discarded: 30, remaining: 0 });
      const { rows } = await pool.query('select source, event_time, count(distinct id)::int from eventing.inbox group by 1, 2');
      expect(rows).to.deep.equal([{ source: '/shop', event_time: new Date(time), count: 30 }]);
    } finally {
      await pool.end();
    }
  });
});
