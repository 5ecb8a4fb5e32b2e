import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { repository } from '@ordermill/testbed';
import { expect } from 'chai';

const packages = join(repository, 'packages');
/**
 * `unnest` and functions in `from` read their argument once. Anywhere else, PostgreSQL may parse the text again for each row. The ids of open
 * transactions are exempt: they are few, and the planner must see them, or it estimates a cost at which it compiles the relay's statement.
 */
const castOutsideFrom = /^(?!.*(?:unnest|from eventing\.\S+)\().*::text::(?!xid8)\w+\[\].*$/gm;

describe('SQL statements', () => {
  it('parse an array parameter once, also in a plan for a table without statistics', async () => {
    const found: string[] = [];
    for (const name of ['eventing', 'console', 'operations', 'service-kit', 'order-core', 'payment-core', 'voucher-core']) {
      for (const file of await readdir(join(packages, name, 'src'), { recursive: true })) {
        if (!file.endsWith('.ts')) continue;
        const source = await readFile(join(packages, name, 'src', file), 'utf8');
        for (const [line] of source.matchAll(castOutsideFrom)) found.push(`${name}/src/${file}: ${line.trim()}`);
      }
    }
    expect(found, 'Use arrayIn from postgres/sql.ts').to.deep.equal([]);
  });
});
