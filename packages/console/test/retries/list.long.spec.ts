import { createEventing } from '@ordermill/eventing';
import { fromPg } from '@ordermill/eventing/pg';
import { createEmptyDatabase } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import pg from 'pg';
import { ServiceDatabase } from '../../src/database/service-database.js';
import { listRetries } from '../../src/retries/list.js';

interface Plan {
  readonly 'Relation Name'?: string;
  readonly 'Actual Rows': number;
  readonly 'Actual Loops': number;
  readonly 'Rows Removed by Filter'?: number;
  readonly Plans?: readonly Plan[];
}

const countRows = (plan: Plan): number => {
  const own = plan['Relation Name'] ? (plan['Actual Rows'] + (plan['Rows Removed by Filter'] ?? 0)) * plan['Actual Loops'] : 0;
  return (plan.Plans ?? []).reduce((sum, child) => sum + countRows(child), own);
};

class CountingDatabase extends ServiceDatabase {
  rowsRead = 0;

  override async query<Row extends object>(statement: Parameters<ServiceDatabase['query']>[0]): Promise<Row[]> {
    const [explained] = await super.query<{ 'QUERY PLAN': [{ Plan: Plan }] }>({
      ...statement,
      text: `explain (analyze, format json) ${statement.text}`,
    });
    this.rowsRead += explained ? countRows(explained['QUERY PLAN'][0].Plan) : 0;
    return super.query<Row>(statement);
  }
}

/** Each adds the retries with the numbers from `$1` to `$2`. Three at a time are due in the same microsecond. */
const due = `now() + interval '1 hour' + n / 3 * interval '1 microsecond'`;
const inserts = {
  'on RabbitMQ': `insert into eventing.retries
    select '/billing', n, 'billing', 'invoice.sent', now(), 'retry', 1, now(), now(), ${due}, ${due} from generate_series($1::int, $2) n`,
  'in PostgreSQL': `insert into eventing.jobs (consumer, due, rounds, error, first_failed_at, event_id, type, subject, body, envelope)
    select 'billing', ${due}, 1, 'down', now(), n, 'invoice.sent', n, '', '{}' from generate_series($1::int, $2) n`,
  'of an ordered consumer': `with subjects as (
      insert into eventing.held_subjects (consumer, source, subject, tail, due, rounds, error, first_failed_at)
      select 'billing', '/billing', n, 1, ${due}, 1, 'down', now() from generate_series($1::int, $2) n returning id, subject)
    insert into eventing.held_events select id, 1, subject, 'invoice.sent', '', '{}' from subjects`,
};

describe('A page of retries', () => {
  for (const [name, insert] of Object.entries(inserts))
    it(`${name} reads about as many rows among 50,000 as among 5,000, even before the 50,000 are analysed`, async () => {
      const url = await createEmptyDatabase();
      const pool = new pg.Pool({ connectionString: url });
      const database = new CountingDatabase('billing', url);
      const readTwoPages = async (): Promise<number> => {
        database.rowsRead = 0;
        const first = await listRetries([database], { limit: 20 });
        const second = await listRetries([database], { limit: 20, cursor: first.nextCursor ?? '' });
        expect(new Set([...first.data, ...second.data].map(({ eventId }) => eventId)).size).to.equal(40);
        return database.rowsRead;
      };
      try {
        await createEventing({ service: 'billing', database: fromPg(pool), broker: 'postgres' }).prepare();
        await pool.query(insert, [1, 50_000]);
        const withoutStatistics = await readTwoPages();
        await pool.query('analyze');
        const withStatistics = await readTwoPages();
        await pool.query('truncate eventing.retries, eventing.jobs, eventing.held_subjects, eventing.held_events');
        await pool.query(insert, [1, 5_000]);
        await pool.query('analyze');
        const amongFew = await readTwoPages();
        for (const rows of [amongFew, withoutStatistics, withStatistics]) expect(rows).to.be.within(40, 200);
      } finally {
        await Promise.all([database.close(), pool.end()]);
      }
    });
});
