import { skipWithoutRabbitmq } from '@ordermill/testbed';
import { expect } from 'chai';
import { runSuites, suites } from '../src/index.js';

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
});
