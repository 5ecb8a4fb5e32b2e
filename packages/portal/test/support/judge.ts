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

/**
 * Expects no accessibility violation and no horizontal scrolling, on the desktop and on the phone. A scan is expensive, so each page and
 * dialog is judged in one test only, in the state that shows the most.
 */
export const judge = async (page: Page, name: string): Promise<void> => {
  if (!(await page.evaluate(() => 'axe' in window))) await page.evaluate(axeSource);
  await inBothLooks(page, async ({ screen }) => {
    const view = `${name} on the ${screen}`;
    // While a list loads, its old rows are pale.
    await expect(page.locator('[aria-busy=true]'), view).toHaveCount(0);
    await expect.poll(() => findViolations(page), view).toEqual([]);
    await expectNoOverflow(page, view);
  });
};

/** Expects no horizontal scrolling. This is cheap, so it also suits further states of a page, such as those with long texts. */
export const expectNoOverflow = (page: Page, name: string): Promise<void> =>
  expect.poll(() => page.evaluate(() => document.documentElement.scrollWidth - window.innerWidth), name).toBeLessThanOrEqual(0);

/** Runs a check of a page as it is and again in the other look, which is cheaper than reaching the page twice. */
export const inBothLooks = async (page: Page, check: (look: Look) => Promise<void>): Promise<void> => {
  const [own, other] = page.viewportSize()?.width === phone.viewport.width ? [phone, desktop] : [desktop, phone];
  await page.evaluate(() => window.scrollTo(0, 0));
  await check(own);
  await changeLook(page, other);
  await check(other);
  await changeLook(page, own);
};

const changeLook = async (page: Page, { viewport, colorScheme }: Look): Promise<void> => {
  await page.setViewportSize(viewport);
  await page.emulateMedia({ colorScheme });
  // The simulated payment page does not use Mantine, so it never has this attribute.
  const oldScheme = colorScheme === 'dark' ? 'light' : 'dark';
  await expect(page.locator('html')).not.toHaveAttribute('data-mantine-color-scheme', oldScheme);
  await page.evaluate(() => window.scrollTo(0, 0));
};

const findViolations = (page: Page): Promise<string[]> =>
  page.evaluate(async (values) => {
    const { violations } = await window.axe.run({ runOnly: { type: 'tag', values }, resultTypes: ['violations'] });
    return violations.flatMap(({ id, nodes }) => nodes.map(({ html, failureSummary }) => `${id}: ${html}\n${failureSummary}`));
  }, rules);
