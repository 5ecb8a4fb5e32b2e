import { readFileSync } from 'node:fs';
import type { Page } from 'playwright-core';
import type axe from 'axe-core';
import { desktop, expect, type Look, phone } from './browser.js';

declare global {
  interface Window {
    readonly axe: typeof axe;
  }
}

const axeSource = readFileSync(new URL(import.meta.resolve('axe-core/axe.min.js')), 'utf8');
const rules = ['wcag2a', 'wcag2aa', 'wcag21a', 'wcag21aa', 'wcag22aa', 'best-practice'];

/** Expects no accessibility violation and no horizontal scrolling. */
export const judge = async (page: Page, name: string): Promise<void> => {
  const view = `${name}, ${page.viewportSize()?.width} pixels wide`;
  if (!(await page.evaluate(() => 'axe' in window))) await page.evaluate(axeSource);
  // While a list loads, its old rows are pale.
  await expect(page.locator('[aria-busy=true]'), view).toHaveCount(0);
  await expect.poll(() => findViolations(page), view).toEqual([]);
  await expect
    .poll(() => page.evaluate(() => document.documentElement.scrollWidth - window.innerWidth), view)
    .toBeLessThanOrEqual(0);
};

/** Judges a page on the desktop and then on the phone, which is cheaper than reaching it twice. */
export const judgeBothLooks = (page: Page, name: string): Promise<void> => inBothLooks(page, () => judge(page, name));

/** Runs a check of a desktop page as it is, and again as the phone shows it. */
export const inBothLooks = async (page: Page, check: () => Promise<void>): Promise<void> => {
  await check();
  await disableTransitions(page);
  await changeLook(page, phone);
  await check();
  await changeLook(page, desktop);
};

/** With transitions, even short ones, a new colour needs many frames to reach the elements that inherit it. */
const disableTransitions = (page: Page): Promise<void> =>
  page.evaluate(() => {
    const sheet = new CSSStyleSheet();
    sheet.replaceSync('*, *::before, *::after { transition-property: none !important }');
    document.adoptedStyleSheets.push(sheet);
  });

const changeLook = async (page: Page, { viewport, colorScheme }: Look): Promise<void> => {
  await page.setViewportSize(viewport);
  await page.emulateMedia({ colorScheme });
  await expect(page.locator('html')).toHaveAttribute('data-mantine-color-scheme', colorScheme);
  await page.evaluate(() => window.scrollTo(0, 0));
};

const findViolations = (page: Page): Promise<string[]> =>
  page.evaluate(async (values) => {
    const { violations } = await window.axe.run({ runOnly: { type: 'tag', values }, resultTypes: ['violations'] });
    return violations.flatMap(({ id, nodes }) => nodes.map(({ html, failureSummary }) => `${id}: ${html}\n${failureSummary}`));
  }, rules);
