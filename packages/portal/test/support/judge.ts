import axe from 'axe-core';
import { expect } from 'chai';
import { fileURLToPath } from 'node:url';
import type { Page } from 'playwright-core';
import { type Look, schemes, screens, visit } from './browser.js';
import { theShop } from './shop.js';

declare global {
  interface Window {
    readonly axe: typeof axe;
  }
}

/** All pairs of screen and scheme. */
export const looks = Object.keys(screens).flatMap((screen) => schemes.map((scheme) => ({ screen, scheme }))) as readonly Look[];

export const screenshots = fileURLToPath(new URL('../../../../../.artifacts/screenshots/', import.meta.url));
const rules = ['wcag2a', 'wcag2aa', 'wcag21a', 'wcag21aa', 'wcag22aa', 'best-practice'];

/** Expects no accessibility violation and no horizontal scrolling, and takes a screenshot. */
export const judge = async (page: Page, name: string, { screen, scheme }: Look, fullPage = true): Promise<void> => {
  await page.screenshot({ path: `${screenshots}${name}-${screen}-${scheme}.png`, fullPage });
  await page.evaluate(axe.source);
  // While a list loads, its old rows are pale.
  await page.locator('[aria-busy=true]').first().waitFor({ state: 'detached' });
  const violations = await page.evaluate(
    async (values) => (await window.axe.run({ runOnly: { type: 'tag', values }, resultTypes: ['violations'] })).violations,
    rules,
  );
  const found = violations.flatMap(({ id, nodes }) =>
    nodes.map(({ html, failureSummary }) => `${id}: ${html}\n${failureSummary}`),
  );
  expect(found, name).to.deep.equal([]);
  const hidden = await page.evaluate(() => document.documentElement.scrollWidth - window.innerWidth);
  expect(hidden, `${name}, width`).to.be.at.most(0);
};

/** Opens a page of the shared shop in a look, and expects no script errors. */
export const visitIn = async (look: Look, test: (page: Page) => Promise<void>): Promise<void> => {
  const { page, complaints, leave } = await visit((await theShop()).url, look);
  await test(page);
  expect(complaints).to.deep.equal([]);
  await leave();
};
