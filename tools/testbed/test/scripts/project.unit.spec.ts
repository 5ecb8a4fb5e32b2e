import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect } from 'chai';
import { repository, temporaryDirectory } from '../../src/index.js';
import { publishedPackages } from '../../src/pack.js';

type Tarballs = Record<string, string>;

const { createProject, fillVendor, findPackageManager } = (await import(
  new URL('../../../../../scripts/project/project.mjs', import.meta.url).href
)) as {
  createProject: (project: string, tarballs: Tarballs, example: string) => void;
  fillVendor: (project: string, tarballs: Tarballs) => void;
  findPackageManager: (project: string) => { command: string };
};
const { withOptionalPeers } = (await import(new URL('../../../../../scripts/build/pack.mjs', import.meta.url).href)) as {
  withOptionalPeers: (manifest: object) => object;
};

describe('The manifest in a vendored tarball', () => {
  it('names our other packages only as optional peers, which no package manager looks up in a registry', () => {
    const manifest = {
      dependencies: { '@ordermill/kernel': '0.8.0', zod: '^4' },
      peerDependencies: { '@ordermill/eventing': '>=0.8.0', pg: '^8' },
    };
    expect(withOptionalPeers(manifest)).to.deep.equal({
      dependencies: { zod: '^4' },
      peerDependencies: { '@ordermill/eventing': '*', '@ordermill/kernel': '*', pg: '^8' },
      peerDependenciesMeta: { '@ordermill/eventing': { optional: true }, '@ordermill/kernel': { optional: true } },
    });
  });
});

describe('The files of a project', () => {
  let directory: string;
  let tarballs: Tarballs;
  const read = (file: string): string => readFileSync(join(directory, file), 'utf8');
  const write = (file: string, text = ''): string => {
    const path = join(directory, file);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, text);
    return path;
  };

  beforeEach(async () => {
    directory = await temporaryDirectory('ordermill-project-');
    const entries = publishedPackages().map(({ name }) => [name, write(`packed/${name.slice(1).replace('/', '-')}-1.0.0.tgz`)]);
    tarballs = Object.fromEntries(entries) as Tarballs;
  });
  afterEach(() => rmSync(directory, { recursive: true, force: true }));

  for (const example of ['own-shop', 'minimal-shop'])
    it(`tell npm and pnpm to skip the same install scripts in ${example}`, () => {
      createProject(join(directory, 'shop'), tarballs, join(repository, 'examples', example));
      const { allowScripts } = JSON.parse(read('shop/package.json')) as { allowScripts: Record<string, boolean> };
      for (const [name, isAllowed] of Object.entries(allowScripts)) {
        expect(isAllowed, name).to.equal(false);
        expect(read('shop/pnpm-workspace.yaml')).to.contain(`'${name}': false`);
      }
      expect(existsSync(join(directory, 'shop/.yarnrc.yml'))).to.equal(true);
    });

  it("keep their format and the team's overrides in an update", () => {
    const manifestWith = (file: string): string => {
      const ours = { '@ordermill/kernel': `file:vendor/${file}` };
      const manifest = { dependencies: ours, resolutions: { zod: '4.6.7' } };
      return `${JSON.stringify(manifest, null, '\t')}\n`.replaceAll('\n', '\r\n');
    };
    const earlier = 'ordermill-kernel-0.7.0-0123abcd.tgz';
    write(`shop/vendor/${earlier}`);
    write('shop/package.json', manifestWith(earlier));

    fillVendor(join(directory, 'shop'), tarballs);

    const [current = ''] = readdirSync(join(directory, 'shop/vendor'));
    expect(current).to.match(/^ordermill-kernel-1\.0\.0-/);
    expect(read('shop/package.json')).to.equal(manifestWith(current));
  });

  it('name the package manager by the nearest lockfile in their repository', () => {
    for (const file of ['yarn.lock', 'pnpm/pnpm-lock.yaml', 'npm/package-lock.json', 'repository/.git']) write(file);
    const commands = ['member', 'pnpm', 'npm', 'repository'].map((name) => findPackageManager(join(directory, name)).command);
    expect(commands).to.deep.equal(['yarn', 'pnpm', 'npm', 'npm']);
  });
});
