import { rm } from 'node:fs/promises';
import { repository, skipWithoutRabbitmq, temporaryDirectory } from '@ordermill/testbed';
import { expect } from 'chai';
import { runSuites, suites } from '../src/index.js';
import { withShop } from '../src/shop/shops.js';

describe('npm run bench', () => {
  it('measures every contender of a suite', async function () {
    skipWithoutRabbitmq(this);
    const lines: string[] = [];
    const options = { rounds: 1, size: 40, print: (line: string) => lines.push(line), signal: new AbortController().signal };
    const { results } = await runSuites({ lifecycle: suites.lifecycle, fast: suites.fast }, options);
    const values = results.flatMap(({ checks }) => checks.flatMap((check) => check.values));
    expect(values, lines.join('\n')).to.have.length(16);
    for (const value of values) expect(value, lines.join('\n')).to.be.greaterThan(0);
  });

  it('counts the work of a real order', async () => {
    const directory = await temporaryDirectory('ordermill-bench-');
    const bench = { directory, signal: new AbortController().signal };
    const work = await withShop(bench, { checkout: repository, mode: 'one process' }, async ({ clients, postgres }) => {
      const stopCounting = await postgres.startCounting();
      await clients.completeOrders(8, 4, 50);
      await postgres.waitForBackgroundWork(8);
      return stopCounting();
    });
    await rm(directory, { recursive: true });
    // Each order causes more than ten of each.
    for (const [name, count] of Object.entries(work)) expect(count, name).to.be.greaterThan(80);
  });
});
