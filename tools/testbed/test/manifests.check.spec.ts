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

  // npm refuses an install if the application has a peer outside its range, even an optional one. Only `*` also accepts prereleases.
  it('accept any version of an optional peer, and any later release of another peer', () => {
    const tooNarrow = publishedPackages().flatMap(({ name, peerDependencies = {}, peerDependenciesMeta = {} }) =>
      Object.entries(peerDependencies)
        .filter(([peer, range]) => {
          const isOptional = peerDependenciesMeta[peer]?.optional && !peer.startsWith('@ordermill/');
          return isOptional ? range !== '*' : !/^>=[\d.]+$/.test(range);
        })
        .map(([peer, range]) => `${name} needs ${peer} ${range}`),
    );
    expect(tooNarrow).to.deep.equal([]);
  });
});
