import { signIn, skipWithoutBrowser } from '../support/browser.js';
import { customerOf } from '../support/customer.js';
import { allScreens, judgeBothSchemes, visitOn } from '../support/judge.js';
import { theShop } from '../support/shop.js';

describe('The pages of the portal', () => {
  const ids = { items: '', manual: '', cancelled: '' };

  before(async function () {
    skipWithoutBrowser(this);
    const customer = customerOf((await theShop()).url);
    const items = [
      { name: 'Croissant', price: '2.10', quantity: 12 },
      { name: 'Orange juice', price: '26.30', quantity: 4 },
    ];
    const earning = await customer.place({ items, description: 'test kitchen: breakfast for the team' });
    const { code } = await customer.voucherOf(earning.id);
    const discounted = await customer.place({ items, description: 'test kitchen: breakfast, again', voucherCode: code });
    const manual = await customer.place({ amount: '310.00', description: 'Barista course for two', paymentMode: 'manual' });
    const declined = await customer.place({ amount: '18.90', description: 'xxxl aprons' });
    await customer.reaching(declined.id, 'cancelled');
    await customer.reaching(discounted.id, 'delivered');
    Object.assign(ids, { items: discounted.id, manual: manual.id, cancelled: declined.id });
  });

  for (const screen of allScreens)
    describe(`on a ${screen}, light and dark`, () => {
      it('are accessible: sign-in, profile, unknown address', () =>
        visitOn(screen, async (page) => {
          await page.goto('/');
          await page.getByRole('button', { name: 'Continue as demo' }).waitFor();
          await judgeBothSchemes(page, 'sign-in', screen);
          await signIn(page, 'demo', '/profile');
          await page.getByRole('heading', { name: 'Appearance' }).waitFor();
          await judgeBothSchemes(page, 'profile', screen);
          await page.getByRole('button', { name: 'Account of demo' }).click();
          await page.getByRole('menuitem', { name: 'Sign out' }).waitFor();
          await judgeBothSchemes(page, 'account', screen, false);
          await page.goto('/nowhere');
          await page.getByText('There is nothing at this address').waitFor();
          await judgeBothSchemes(page, 'not-found', screen);
        }));

      it('are accessible: orders, a new order, vouchers', () =>
        visitOn(screen, async (page) => {
          await signIn(page);
          await page.getByText('Barista course for two').first().waitFor();
          await judgeBothSchemes(page, 'orders', screen);
          await page.getByLabel('From').fill('2020-01-01');
          await page.getByLabel('To').fill('2020-01-02');
          await page.getByText('No order matches').waitFor();
          await judgeBothSchemes(page, 'orders-none', screen);
          await page.getByRole('button', { name: 'New order' }).click();
          await page.getByText('Line items').click();
          await page.getByRole('button', { name: 'Place order' }).click();
          await page.getByText('Enter a name').waitFor();
          await judgeBothSchemes(page, 'new-order', screen, false);
          await page.goto('/vouchers');
          await page.getByText('€5.00').first().waitFor();
          await judgeBothSchemes(page, 'vouchers', screen);
        }));

      it('are accessible: an order, its payment and its cancellation', () =>
        visitOn(screen, async (page) => {
          await signIn(page, 'demo', `/orders/${ids.items}`);
          await page.getByRole('region', { name: 'Payment' }).getByText('Paid').first().waitFor();
          await judgeBothSchemes(page, 'order', screen);
          await page.goto(`/orders/${ids.cancelled}`);
          await page.getByText('This order was cancelled.').waitFor();
          await judgeBothSchemes(page, 'order-cancelled', screen);
          await page.goto(`/orders/${ids.manual}`);
          await page.getByRole('region', { name: 'Payment' }).getByText('Waiting for the payment.').waitFor();
          await judgeBothSchemes(page, 'order-unpaid', screen);
          await page.getByRole('button', { name: 'Pay by card' }).click();
          await page.getByRole('button', { name: 'Pay €310.00' }).click();
          await page.getByText('Enter the 12 to 19 digits').waitFor();
          await judgeBothSchemes(page, 'pay', screen, false);
          await page.keyboard.press('Escape');
          await page.getByRole('button', { name: 'Cancel order' }).click();
          await page.getByRole('button', { name: 'Keep order' }).waitFor();
          await judgeBothSchemes(page, 'cancel', screen, false);
        }));
    });
});
