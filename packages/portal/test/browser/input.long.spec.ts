import { expect, goTo, signIn, visitEachTime } from '../support/browser.js';

describe('What is typed into the portal', () => {
  const seen = visitEachTime();

  it('becomes the day that was typed key by key, in an empty field and in a filled one', async () => {
    const { page } = seen;
    const [from, to] = [page.getByLabel('From', { exact: true }), page.getByLabel('To', { exact: true })];
    await signIn(page, 'admin', '/shop');
    for (const [path, title] of [
      ['/shop/ledger', 'Ledger'],
      ['/shop/orders', 'Orders'],
    ] as const) {
      await goTo(page, path, title);
      // The order of day and month depends on the machine, so they are equal.
      await from.pressSequentially('01012026');
      await to.pressSequentially('12122026');
      await expect(page).toHaveURL(/\?from=2026-01-01&to=2026-12-12$/);
      await expect(from).toHaveValue('2026-01-01');
      await expect(to).toHaveValue('2026-12-12');
    }

    // A half-deleted day is not applied, and does not stay. A deleted one is applied.
    await from.press('Backspace');
    await from.blur();
    await expect(from).toHaveValue('2026-01-01');
    await from.focus();
    for (const key of ['Backspace', 'Tab', 'Backspace', 'Tab', 'Backspace']) await page.keyboard.press(key);
    await from.blur();
    await expect(page).toHaveURL(/\?to=2026-12-12$/);
  });

  it('filters an export even without Enter', async () => {
    const { page } = seen;
    await signIn(page, 'admin', '/shop/orders');
    await page.getByRole('searchbox').fill('ada@example.org');
    const download = page.waitForEvent('download');
    // Leaving the field and clicking in one task gives the page no time to catch up.
    await page.getByRole('link', { name: 'Export as CSV' }).evaluate(async (link: HTMLElement) => {
      link.focus();
      await Promise.resolve();
      link.click();
    });
    expect((await download).url()).toContain('search=ada%40example.org');
  });

  it('is not lost without a question when it is a half-entered order', async () => {
    const { page } = seen;
    await signIn(page, 'admin', '/shop/orders');
    await page.getByRole('link', { name: 'Enter an order' }).click();
    await page.getByLabel('Email').pressSequentially('ada');
    const back = page.getByRole('link', { name: 'Back to Orders' });
    for (const leave of [() => back.click(), () => page.evaluate(() => history.back())]) {
      await Promise.all([page.waitForEvent('dialog').then((question) => question.dismiss()), leave()]);
      await page.getByLabel('Email').press('End');
      await expect(page.getByLabel('Email')).toHaveValue('ada');
    }
    page.once('dialog', (question) => void question.accept());
    await back.click();
    await expect(page.locator('h1')).toHaveText('Orders');
  });
});
