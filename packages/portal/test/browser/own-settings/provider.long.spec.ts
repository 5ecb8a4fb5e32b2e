import type { Page } from 'playwright-core';
import { expect, goTo, skipWithoutBrowser, type Visit, visit } from '../../support/browser.js';
import { startIdentityProvider } from '../../support/identity-provider.js';
import { openShop, type Shop } from '../../support/shop.js';

describe('Signing in to the portal at an OpenID provider', () => {
  let provider: Awaited<ReturnType<typeof startIdentityProvider>>;
  let shop: Shop;
  let seen: Visit;

  before(async function () {
    skipWithoutBrowser(this);
    provider = await startIdentityProvider();
    shop = await openShop(provider.env);
  });
  beforeEach(async () => {
    seen = await visit(shop.url);
  });

  const begin = (page: Page) => page.getByRole('link', { name: 'Continue to sign in' }).click();

  /** Signs in at the provider and agrees. */
  const consent = async (page: Page): Promise<void> => {
    await page.waitForURL(`${provider.issuer}/interaction/**`);
    await page.getByPlaceholder('Enter any login').fill('ann');
    await page.getByPlaceholder('and password').fill('any');
    await page.getByRole('button', { name: 'Sign-in' }).click();
    await page.getByRole('button', { name: 'Continue' }).click();
  };

  const signIn = async (page: Page, path = '/'): Promise<void> => {
    await page.goto(path);
    await begin(page);
    await consent(page);
    await page.getByRole('button', { name: 'Account of Name of ann' }).waitFor();
  };

  /** Signs out, and waits until the provider asks for a login again. Returns the address of the provider's page for signing out. */
  const signOut = async (page: Page): Promise<string> => {
    await goTo(page, '/profile', 'Profile');
    await page.getByRole('main').getByRole('button', { name: 'Sign out' }).click();
    await page.waitForURL(`${provider.issuer}/session/end**`);
    const address = page.url();
    await page.getByRole('button', { name: 'Yes, sign me out' }).click();
    await page.getByRole('heading', { name: 'Sign in' }).waitFor();
    await begin(page);
    await page.getByPlaceholder('Enter any login').waitFor();
    return address;
  };

  it('returns to the page that was asked for, where orders can be placed', async () => {
    const { page, complaints } = seen;
    await signIn(page, '/vouchers?status=issued');
    await expect(page).toHaveURL(`${shop.url}/vouchers?status=issued`);
    await expect(page.getByText('Development')).toHaveCount(0);
    await page.getByRole('link', { name: 'Orders' }).click();
    await page.getByRole('button', { name: 'New order' }).click();
    await page.getByRole('textbox', { name: 'Amount' }).fill('12.00');
    await page.getByRole('textbox', { name: 'Description' }).fill('test tea');
    await page.getByRole('radio', { name: 'Pay automatically' }).check();
    await page.getByRole('button', { name: 'Place order' }).click();
    await page.getByRole('status', { name: 'Status' }).getByText('Delivered').waitFor();
    expect(complaints).toEqual([]);
  });

  it('is needed again after the session ends, and also ends at the provider with a sign-out', async () => {
    const { page } = seen;
    await signIn(page, '/profile');
    await page.getByText('Live', { exact: true }).waitFor(); // no request is pending
    const elsewhere = await page.request.post('/auth/sign-out', { headers: { Origin: shop.url } });
    expect(elsewhere.ok()).toBe(true);
    await page.getByRole('link', { name: 'Vouchers' }).click();
    await page.getByRole('heading', { name: 'Sign in' }).waitFor();
    await begin(page); // the session at the provider is still open
    await page.getByRole('button', { name: 'Account of Name of ann' }).waitFor();
    await expect(page).toHaveURL('/vouchers');

    expect(await signOut(page)).toContain('id_token_hint=');
  });

  it('explains a failure, and can be tried again', async () => {
    const { page } = seen;
    await page.goto('/vouchers');
    await begin(page);
    await page.getByRole('link', { name: 'Cancel' }).click();
    await page.getByText('You were not signed in').waitFor();
    await page.goto(page.url().replace('refused', 'unavailable'));
    await page.getByText('Sign-in is not available').waitFor();
    await begin(page);
    await consent(page);
    await page.getByRole('button', { name: 'Account of Name of ann' }).waitFor();
    await expect(page).toHaveURL('/vouchers');
  });

  describe('if the API has no audience of its own', () => {
    before(async () => {
      provider = await startIdentityProvider({ hasOwnAudience: false });
      shop = await openShop(provider.env);
    });

    it('also ends at the provider with a sign-out, without the ID token', async () => {
      await signIn(seen.page);
      expect(await signOut(seen.page)).not.toContain('id_token_hint');
    });
  });
});
