import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { readdir, readFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { expect } from 'chai';
import { publishedPackages } from '../src/pack.js';

const root = fileURLToPath(new URL('../../../../', import.meta.url));
const read = (path: string): Promise<string> => readFile(join(root, path), 'utf8');

const listFolder = async (folder: string): Promise<readonly string[]> =>
  (await readdir(join(root, folder))).map((name) => `${folder}/${name}`);

const workspaces = [...(await listFolder('packages')), ...(await listFolder('tools'))];

/** All pages that people read, by path. */
const pages = async (): Promise<readonly string[]> => {
  const docs = await readdir(join(root, 'docs'), { recursive: true });
  const withReadme = ['packages', 'tools', 'examples', ...workspaces, ...(await listFolder('examples'))];
  const all = [
    ...(await readdir(root)),
    ...docs.map((name) => `docs/${name}`),
    ...withReadme.map((folder) => `${folder}/README.md`),
    'packages/eventing/event-sourcing.md',
    ...(await listFolder('tools/releases')).map((folder) => `${folder}/upgrading.md`),
  ];
  return all.filter((path) => path.endsWith('.md') && existsSync(join(root, path)));
};

/** As GitHub makes it from a heading. */
const anchorOf = (heading: string): string =>
  heading
    .toLowerCase()
    .replaceAll(/[^\p{L}\p{N}\s_-]/gu, '')
    .replaceAll(' ', '-');

/** Whether a path from the root of the repository exists, with the heading that its `#anchor` names. */
const exists = async (address: string): Promise<boolean> => {
  const [path = '', anchor] = address.split('#');
  if (!existsSync(join(root, path))) return false;
  if (anchor === undefined) return true;
  const headings = [...(await read(path)).matchAll(/^#+ (.+)$/gm)];
  return headings.some(([, title = '']) => anchorOf(title) === anchor);
};

/** The files whose messages, alerts and comments may name a page of the manual. */
const sources = async (): Promise<readonly string[]> => {
  const folders = ['docker', 'scripts', ...workspaces.map((folder) => `${folder}/src`)];
  const files: string[] = [];
  for (const folder of folders.filter((path) => existsSync(join(root, path)))) {
    const names = await readdir(join(root, folder), { recursive: true });
    files.push(...names.filter((name) => /\.(ts|mjs|json|yaml|txt|tpl)$/.test(name)).map((name) => `${folder}/${name}`));
  }
  return files;
};

describe('The documentation', () => {
  it('has only valid links', async () => {
    const broken: string[] = [];
    for (const page of await pages()) {
      for (const [, link = ''] of (await read(page)).matchAll(/\]\((?!https?:)([^)\s]+)\)/g)) {
        const address = link.startsWith('#') ? page + link : join(dirname(page), link);
        if (!(await exists(address))) broken.push(`${page}: ${link}`);
      }
    }
    expect(broken).to.deep.equal([]);
  });

  it('has every page and heading that a message, an alert or a comment names', async () => {
    const broken: string[] = [];
    for (const file of await sources()) {
      for (const [address] of (await read(file)).matchAll(/\b(?:docs|tools\/releases)\/[\w./-]+\.md(#[\w-]+)?/g)) {
        if (!(await exists(address))) broken.push(`${file}: ${address}`);
      }
    }
    expect(broken).to.deep.equal([]);
  });

  it('links every page from the index, and every decision from the architecture', async () => {
    const [index, architecture] = await Promise.all([read('docs/README.md'), read('docs/architecture.md')]);
    const isLinked = (page: string): boolean =>
      (page.startsWith('docs/adr/') ? architecture : index).includes(`](${page.slice('docs/'.length)}`);
    const manual = (await pages()).filter((page) => page.startsWith('docs/') && page !== 'docs/README.md');
    expect(manual.filter((page) => !isLinked(page))).to.deep.equal([]);
  });

  it('links the page of every older release from Upgrading, or from the page of another release', async () => {
    const older = (await pages()).filter((page) => /^tools\/releases\/.+\/upgrading\.md$/.test(page));
    const texts = await Promise.all(['docs/upgrading.md', ...older].map(read));
    expect(older).to.have.length.above(0);
    for (const page of older) expect(texts.join(), page).to.include(page.slice('tools/releases'.length));
  });

  it('lists every package once in the README of packages/', async () => {
    const rows = [...(await read('packages/README.md')).matchAll(/^\| \[`([\w-]+)`\]/gm)];
    expect(rows.map(([, name]) => `@ordermill/${name}`)).to.have.members(publishedPackages().map(({ name }) => name));
  });

  it('quotes source files as they are', async () => {
    const quotes = [...(await read('docs/architecture.md')).matchAll(/^```ts\n\/\/ (packages\/\S+)\n([^]*?)^```$/gm)];
    expect(quotes).to.have.length.above(0);
    for (const [, path = '', quote = ''] of quotes) {
      const source = await read(path);
      for (const line of quote.split('\n')) expect(source, path).to.include(line.trim());
    }
  });

  it('shows the events and the reference as the code defines them', () =>
    promisify(execFile)(process.execPath, [join(root, 'scripts/docs/main.mjs'), '--check']));
});
