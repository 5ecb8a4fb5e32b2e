import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { repository } from '@ordermill/testbed';
import { expect } from 'chai';
import { checkEffects } from '../src/queues/trial.js';
import { hasBlock, suites, updateDocument } from '../src/index.js';
import { atLeast, atMost, figuresOf, median, percentile, ratios, spread, unpublished } from '../src/statistics.js';

describe('statistics of benchmarks', () => {
  it('take the middle value, or the mean of the two middle values', () => {
    expect(median([30, 1, 2])).to.equal(2);
    expect(median([4, 1, 2, 30])).to.equal(3);
    expect(percentile([10, 0, 5], 99)).to.be.closeTo(9.9, 1e-9);
  });

  it('compare within each round', () => {
    expect(ratios([100, 10], [200, 40])).to.deep.equal([0.5, 0.25]);
  });

  it('show the median with the lowest and the highest value', () => {
    expect(spread([0.5, 0.456, 1_234])).to.equal('0.50 (0.46–1,234.00)');
    expect(spread([3], 0)).to.equal('3');
  });

  it('compare the median with the target', () => {
    expect(atLeast(0.5, '× raw', [0.5, 0.1, 0.9])).to.include({ target: '≥ 0.5 × raw', met: true });
    expect(atLeast(0.5, '× raw', [0.49])).to.include({ result: '0.49 × raw', met: false });
    expect(atMost(40, 'ms', [41, 39, 40])).to.include({ met: true });
    expect(atMost(40, 'ms', [Number.NaN])).to.include({ met: false });
  });

  it('replace the tables of the suites that have a result, and keep the rest with its conditions', () => {
    const blocks = ['conditions', 'tail-delay: Monday.', 'tail: Monday.'].map(
      (name) => `<!-- ${name} -->\nold ${name}\n<!-- end -->`,
    );
    const results = [
      { suite: 'tail', checks: [atLeast(3, '× raw', [2])] },
      { suite: 'tail-delay', checks: [], error: 'no broker' },
    ];
    const updated = updateDocument(`Before.\n${blocks.join('\n')}\nAfter.`, { conditions: 'Tuesday.', results });
    expect(updated).to.match(
      /^Before\..*- tail-delay: Monday\.\n- tail: Tuesday\..*old tail-delay.*\| 2\.00 \| × raw \|\n.*After\.$/s,
    );
    expect(updated).not.to.match(/old tail:|missed|≥/);
  });

  it('have a row for each contender, and at most four columns of results in a table', () => {
    const figures = { a: [1], b: [2], c: [3], d: [4], e: [500] };
    const checks = [...figuresOf('ours', figures), ...figuresOf('theirs', { b: [6] })];
    const page = '<!-- conditions -->\n<!-- end -->\n<!-- shop -->\n<!-- end -->';
    expect(updateDocument(page, { conditions: 'Monday.', results: [{ suite: 'shop', checks }] }))
      .to.include('| ours | 1.0 | 2.0 | 3.0 | 4.0 |\n| theirs |  | 6.0 |  |  |\n\n| contender | e |')
      .and.include('| ours | 500 |')
      .and.not.include('| result |');
  });

  it('leave a comparison with the last release out of the tables', () => {
    const checks = [
      ...figuresOf('ours', { a: [0.04] }),
      ...unpublished([...figuresOf('released', { a: [2] }), atLeast(1, '× released', [2])]),
    ];
    const page = '<!-- conditions -->\n<!-- end -->\n<!-- jobs -->\n<!-- end -->';
    expect(updateDocument(page, { conditions: 'Monday.', results: [{ suite: 'jobs', checks }] }))
      .to.include('| ours | 0.04 |')
      .and.not.include('released');
  });

  it('have their place on exactly one page', () => {
    const pages = ['docs/benchmarks.md', 'tools/bench/README.md'].map((page) => readFileSync(join(repository, page), 'utf8'));
    for (const suite of Object.keys(suites))
      expect(
        pages.filter((page) => hasBlock(page, suite)),
        suite,
      ).to.have.length(1);
  });

  it('count only when each message has one row, in order where that is promised', () => {
    const numbers = [...Array(1_001).keys()].toReversed();
    expect(() => checkEffects({ handler: 'batch' }, numbers, 1_001)).not.to.throw();
    expect(() => checkEffects({ handler: 'batch', ordered: true }, numbers, 1_001)).to.throw('message 0');
    expect(() => checkEffects({ handler: 'batch' }, [0, 0], 2)).to.throw('2 rows for 1 of 2');
    expect(() => checkEffects({ handler: 'batch' }, [0, 1, 1], 2)).to.throw('3 rows for 2 of 2');
  });
});
