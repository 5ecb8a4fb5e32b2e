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

/** Named by the messages, alerts, dashboard and chart values of releases that people still run. A guide that moved leaves a short page here. */
const releasedAddresses = [
  'docs/upgrading.md',
  'docs/upgrading.md#a-shop-that-080-left-half-started',
  'docs/upgrading/changes-from-the-first-release.md',
  'docs/upgrading/from-0.8.md#a-shop-that-080-left-half-started',
  'docs/guides/card-payments.md#disputes',
  'docs/guides/card-payments.md#stopped-refunds',
  'docs/guides/change-a-queue.md',
  'docs/guides/dead-letters.md#held-subjects',
  'docs/guides/monitor-a-system.md#pause-a-consumer',
  'docs/guides/monitor-a-system.md#schedules-and-timers',
  'docs/guides/monitor-a-system.md#start-a-timer-again',
  'docs/guides/run-on-kubernetes.md',
  'docs/guides/sign-in.md',
  'docs/guides/webhooks.md',
  'docs/guides/extending/add-a-payment-provider.md#payments-that-take-days',
  'docs/guides/extending/add-your-own-service.md#rename-a-service',
  'docs/guides/operating/change-a-queue.md',
  'docs/guides/operating/dead-letters.md#held-subjects',
  'docs/guides/operating/lost-events.md',
  'docs/guides/operating/monitor-a-system.md#pause-a-consumer',
  'docs/guides/operating/monitor-a-system.md#schedules-and-timers',
  'docs/guides/operating/monitor-a-system.md#start-a-timer-again',
  'docs/guides/shop/card-payments.md#a-transfer-on-the-wrong-order',
  'docs/guides/shop/card-payments.md#disputes',
  'docs/guides/shop/refunds.md#disputes',
  'docs/guides/shop/refunds.md#payments-that-do-not-balance',
  'docs/guides/shop/refunds.md#stopped-refunds',
  'docs/guides/shop/run-on-kubernetes.md',
  'docs/guides/shop/sign-in.md',
  'docs/guides/shop/webhooks.md',
  'docs/reference/tables-and-headers.md',
  'docs/scale.md#replicas',
];

/** A page directly in one of these folders only points to its new address. */
const hasMoved = (address: string): boolean => ['docs/guides', 'docs/upgrading'].includes(dirname(address));

describe('The documentation', () => {
  it('has only valid links', async () => {
    const broken: string[] = [];
    for (const page of await pages()) {
      for (const [, link = ''] of (await read(page)).matchAll(/\]\((?!https?:)([^)\s]+)\)/g)) {
        const address = link.startsWith('#') ? page + link : join(dirname(page), link);
        if (!(await exists(address)) || (address.includes('.md') && hasMoved(address))) broken.push(`${page}: ${link}`);
      }
    }
    expect(broken).to.deep.equal([]);
  });

  it('has every page and heading that a message, an alert or a comment names', async () => {
    const broken: string[] = [];
    for (const file of await sources()) {
      for (const [address] of (await read(file)).matchAll(/\b(?:docs|tools\/releases)\/[\w./-]+\.md(#[\w-]+)?/g)) {
        if (!(await exists(address)) || hasMoved(address)) broken.push(`${file}: ${address}`);
      }
    }
    expect(broken).to.deep.equal([]);
  });

  it('keeps the addresses that earlier releases print', async () => {
    for (const address of releasedAddresses) expect(await exists(address), address).to.equal(true);
  });

  it('links every page from the index, and every decision from the architecture', async () => {
    const [index, architecture] = await Promise.all([read('docs/README.md'), read('docs/architecture.md')]);
    const isLinked = (page: string): boolean =>
      (page.startsWith('docs/adr/') ? architecture : index).includes(`](${page.slice('docs/'.length)}`);
    const unlisted = new Set(['docs/README.md', ...releasedAddresses.filter(hasMoved).map((address) => address.split('#')[0])]);
    const manual = (await pages()).filter((page) => page.startsWith('docs/') && !unlisted.has(page));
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
