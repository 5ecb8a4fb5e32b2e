import type { Page } from 'playwright-core';

const offset = new Date().getUTCHours() - 12;

/** It is about noon there, so the day does not end during a test. The sign in these names is reversed. */
export const timeZoneAtNoon = `Etc/GMT${offset < 0 ? '' : '+'}${offset}`;

export const panel = (page: Page, name: string) => page.getByRole('region', { name, exact: true });

/** Finds the row by its link, because the row of a replacement also shows the number of the original order. */
export const orderRow = (page: Page, { id }: { readonly id: string }) =>
  page.getByRole('row').filter({ has: page.locator(`a[href$="/orders/${id}"]`) });

export const press = (page: Page, name: string): Promise<void> => page.getByRole('button', { name, exact: true }).click();

export const openTab = (page: Page, name: string): Promise<void> =>
  page.getByRole('navigation', { name: 'Shop' }).getByRole('link', { name }).click();

/** Presses the button of the open dialog, and dismisses the message that follows: it would cover a part of the page. */
export const confirm = async (page: Page, name: string): Promise<void> => {
  await page.getByRole('dialog').getByRole('button', { name, exact: true }).click();
  await page.getByRole('dialog').waitFor({ state: 'hidden' });
  await page.getByLabel('Dismiss').evaluateAll((buttons: HTMLElement[]) => buttons.forEach((button) => button.click()));
};
