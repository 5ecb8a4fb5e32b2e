import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { readdir, readFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { expect } from 'chai';

const root = fileURLToPath(new URL('../../../../', import.meta.url));
const read = (path: string): Promise<string> => readFile(join(root, path), 'utf8');

/** All pages that people read, by path. */
const pages = async (): Promise<readonly string[]> => {
  const docs = await readdir(join(root, 'docs'), { recursive: true });
  const packages = await readdir(join(root, 'packages'));
  const examples = await readdir(join(root, 'examples'));
  const all = [
    ...(await readdir(root)),
    ...docs.map((name) => `docs/${name}`),
    ...packages.map((name) => `packages/${name}/README.md`),
    ...examples.map((name) => `examples/${name}/README.md`),
  ];
  return all.filter((path) => path.endsWith('.md') && existsSync(join(root, path)));
};

/** As GitHub makes it from a heading. */
const anchorOf = (heading: string): string =>
  heading
    .toLowerCase()
    .replaceAll(/[^\p{L}\p{N}\s_-]/gu, '')
    .replaceAll(' ', '-');

describe('The documentation', () => {
  it('has only valid links', async () => {
    const broken: string[] = [];
    for (const page of await pages()) {
      for (const [, link = ''] of (await read(page)).matchAll(/\]\((?!https?:)([^)\s]+)\)/g)) {
        const [path = '', anchor] = link.split('#');
        const target = path === '' ? page : join(dirname(page), path);
        const anchors = () =>
          read(target).then((text) => [...text.matchAll(/^#+ (.+)$/gm)].map(([, title = '']) => anchorOf(title)));
        if (!existsSync(join(root, target)) || (anchor !== undefined && !(await anchors()).includes(anchor)))
          broken.push(`${page}: ${link}`);
      }
    }
    expect(broken).to.deep.equal([]);
  });

  it('links every page from the README, and every decision from the architecture', async () => {
    const [readme, architecture] = await Promise.all([read('README.md'), read('docs/architecture.md')]);
    const isLinked = (page: string): boolean =>
      page.startsWith('docs/adr/') ? architecture.includes(`](${page.slice('docs/'.length)}`) : readme.includes(`](${page}`);
    expect((await pages()).filter((page) => page.startsWith('docs/') && !isLinked(page))).to.deep.equal([]);
  });

  it('shows the events and the reference as the code defines them', () =>
    promisify(execFile)(process.execPath, [join(root, 'scripts/docs/main.mjs'), '--check'])).timeout(120_000);
});
