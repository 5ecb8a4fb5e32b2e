import type { Locator, Page } from 'playwright-core';
import { orderName } from '../../src/format/words.js';
import { goTo } from './browser.js';

const offset = new Date().getUTCHours() - 12;

/** It is about noon there, so the day does not end during a test. The sign in these names is reversed. */
export const timeZoneAtNoon = `Etc/GMT${offset < 0 ? '' : '+'}${offset}`;

export const panel = (page: Page, name: string) => page.getByRole('region', { name, exact: true });

/** Finds the row by its link, because the row of a replacement also shows the number of the original order. */
export const orderRow = (page: Page, { id }: { readonly id: string }) =>
  page.getByRole('row').filter({ has: page.locator(`a[href$="/orders/${id}"]`) });

export const press = (page: Page, name: string): Promise<void> => page.getByRole('button', { name, exact: true }).click();

/** Starts an action of an order's page, whether it is the main action or in the menu. It also waits for an action that is not offered yet. */
export const startAction = async (page: Page, name: string): Promise<void> => {
  const main = page.getByRole('main').locator('header').getByRole('button', { name, exact: true });
  const menu = page.getByRole('button', { name: 'More actions' });
  await main.or(menu).first().waitFor();
  if (!(await main.isVisible())) await menu.click();
  await main.or(page.getByRole('menuitem', { name, exact: true })).click();
};

/** Unfolds the filters of Orders, which a phone hides at first. */
export const showFilters = async (page: Page): Promise<void> => {
  await page.getByRole('searchbox', { name: 'Search' }).waitFor();
  const folded = page.getByRole('button', { name: 'Filters', expanded: false });
  if (await folded.isVisible()) await folded.click();
};

/** Whether all of an element shows without scrolling, above the navigation at the bottom of a phone. */
export const isOnFirstScreen = (element: Locator): Promise<boolean> =>
  element.evaluate((shown) => {
    const navigation = document.querySelector('nav[aria-label=Main]')?.getBoundingClientRect();
    const limit = navigation?.bottom === window.innerHeight ? navigation.top : window.innerHeight;
    return shown.getBoundingClientRect().bottom + window.scrollY <= limit;
  });

export const openTab = (page: Page, name: string): Promise<void> =>
  page.getByRole('navigation', { name: 'Shop' }).getByRole('link', { name }).click();

export const openOrder = (page: Page, order: { readonly id: string }): Promise<void> =>
  goTo(page, `/shop/orders/${order.id}`, orderName(order));

/** Presses the button of the open dialog, and dismisses the message that follows: it would cover a part of the page. */
export const confirm = async (page: Page, name: string): Promise<void> => {
  await page.getByRole('dialog').getByRole('button', { name, exact: true }).click();
  await page.getByRole('dialog').waitFor({ state: 'hidden' });
  await page.getByLabel('Dismiss').evaluateAll((buttons: HTMLElement[]) => buttons.forEach((button) => button.click()));
};
