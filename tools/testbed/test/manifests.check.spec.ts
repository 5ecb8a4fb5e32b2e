import { expect } from 'chai';
import { publishedPackages } from '../src/pack.js';

describe('The published packages', () => {
  it('depend only on published packages of ours, and by exact version', () => {
    const published = publishedPackages();
    const exact = new Set(published.map(({ name, version }) => `${name}@${version}`));
    const needed = published
      .flatMap(({ dependencies = {} }) => Object.entries(dependencies))
      .filter(([name]) => name.startsWith('@ordermill/'))
      .map(([name, range]) => `${name}@${range}`);
    expect(needed).to.not.be.empty;
    expect(needed.filter((dependency) => !exact.has(dependency))).to.deep.equal([]);
  });
});
