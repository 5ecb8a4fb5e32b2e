import { expect } from 'chai';
import { readFile } from 'node:fs/promises';
import { gzipSync } from 'node:zlib';

interface Chunk {
  readonly file: string;
  readonly css?: readonly string[];
  readonly imports?: readonly string[];
  readonly isEntry?: boolean;
}

const web = new URL('../../web/', import.meta.url);
const budgets = { customers: 200_000, admins: 250_000 } as const;

const budgetOf = (page: string): number => (/\/pages\/(ops|shop)\//.test(page) ? budgets.admins : budgets.customers);

const filesOf = (manifest: Readonly<Record<string, Chunk>>, name: string): Set<string> => {
  const chunk = manifest[name];
  if (!chunk) return new Set();
  const imported = (chunk.imports ?? []).flatMap((each) => [...filesOf(manifest, each)]);
  return new Set([chunk.file, ...(chunk.css ?? []), ...imported]);
};

const gzipped = async (file: string): Promise<number> => gzipSync(await readFile(new URL(file, web))).length;

describe('The first load of the portal', () => {
  it('has at most 200 kB of scripts and styles on each page, or 250 kB on pages for admins', async () => {
    const manifest = JSON.parse(await readFile(new URL('.vite/manifest.json', web), 'utf8')) as Record<string, Chunk>;
    const entry = Object.keys(manifest).find((name) => manifest[name]?.isEntry);
    const pages = Object.keys(manifest).filter((name) => name.includes('/pages/') && /-pages?\.tsx$/.test(name));
    expect(pages).to.include.members(['src/pages/order-page.tsx', 'src/pages/shop/shop-pages.tsx']);
    expect(pages.some((page) => page.includes('/pages/ops/'))).to.equal(true);
    for (const page of pages) {
      const files = new Set([...filesOf(manifest, entry ?? ''), ...filesOf(manifest, page)]);
      const sizes = await Promise.all([...files].map(gzipped));
      const total = sizes.reduce((sum, size) => sum + size, 0);
      expect(total, page).to.be.greaterThan(50_000);
      expect(total, page).to.be.at.most(budgetOf(page));
    }
  });
});
