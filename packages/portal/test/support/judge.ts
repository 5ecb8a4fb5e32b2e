import axe from 'axe-core';
import { expect } from 'chai';
import { fileURLToPath } from 'node:url';
import type { Page } from 'playwright-core';
import { type Look, type Screen, screens, visit } from './browser.js';
import { theShop } from './shop.js';

declare global {
  interface Window {
    readonly axe: typeof axe;
  }
}

export const allScreens = Object.keys(screens) as readonly Screen[];

export const screenshots = fileURLToPath(new URL('../../../../../.artifacts/screenshots/', import.meta.url));
const rules = ['wcag2a', 'wcag2aa', 'wcag21a', 'wcag21aa', 'wcag22aa', 'best-practice'];

/** Expects no accessibility violation and no horizontal scrolling, and takes a screenshot. */
export const judge = async (page: Page, name: string, { screen, scheme }: Look, fullPage = true): Promise<void> => {
  await page.screenshot({ path: `${screenshots}${name}-${screen}-${scheme}.png`, fullPage });
  if (!(await page.evaluate(() => 'axe' in window))) await page.evaluate(axe.source);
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

/** Judges a page in its scheme and then in the other one, in which it stays. That is faster than loading it twice. */
export const judgeBothSchemes = async (page: Page, name: string, screen: Screen, fullPage = true): Promise<void> => {
  const isDark = await page.evaluate(() => matchMedia('(prefers-color-scheme: dark)').matches);
  const schemes = isDark ? (['dark', 'light'] as const) : (['light', 'dark'] as const);
  for (const scheme of schemes) {
    await page.emulateMedia({ colorScheme: scheme });
    await page.locator(`html[data-mantine-color-scheme=${scheme}]`).waitFor({ state: 'attached' });
    await page.waitForFunction(() => !document.getAnimations().some((each) => each instanceof CSSTransition));
    await judge(page, name, { screen, scheme }, fullPage);
  }
};

/** Opens a page of the shared shop on a screen, and expects no script errors. */
export const visitOn = async (screen: Screen, test: (page: Page) => Promise<void>): Promise<void> => {
  const { page, complaints, leave } = await visit((await theShop()).url, { screen, scheme: 'light' });
  await test(page);
  expect(complaints).to.deep.equal([]);
  await leave();
};
