import { goTo, signIn, visitEachTime } from '../support/browser.js';
import { customerOf } from '../support/customer.js';
import { judge } from '../support/judge.js';
import { theShop } from '../support/shop.js';

describe('The pages of the portal', () => {
  const seen = visitEachTime();
  const ids = { manual: '', cancelled: '' };

  before(async () => {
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
    Object.assign(ids, { manual: manual.id, cancelled: declined.id });
  });

  it('are accessible: sign-in, profile, unknown address', async () => {
    const { page } = seen;
    await page.goto('/');
    await page.getByRole('button', { name: 'Continue as demo' }).waitFor();
    await judge(page, 'sign-in');
    await signIn(page, 'demo', '/profile');
    await page.getByRole('heading', { name: 'Appearance' }).waitFor();
    await judge(page, 'profile');
    await page.getByRole('button', { name: 'Account of demo' }).click();
    await page.getByRole('menuitem', { name: 'Sign out' }).waitFor();
    await judge(page, 'account');
    await page.keyboard.press('Escape');
    await goTo(page, '/nowhere', 'Not found');
    await page.getByText('There is nothing at this address').waitFor();
    await judge(page, 'not-found');
  });

  it('are accessible: orders, a new order, vouchers', async () => {
    const { page } = seen;
    await signIn(page);
    await page.getByText('Barista course for two').first().waitFor();
    await judge(page, 'orders');
    await page.getByLabel('From').fill('2020-01-01');
    await page.getByLabel('To').fill('2020-01-02');
    await page.getByText('No order matches').waitFor();
    await page.getByRole('button', { name: 'New order' }).click();
    await page.getByText('Line items').click();
    await page.getByRole('button', { name: 'Place order' }).click();
    await page.getByText('Enter a name').waitFor();
    await judge(page, 'new-order');
    await goTo(page, '/vouchers', 'Vouchers');
    await page.getByText('€5.00').first().waitFor();
    await judge(page, 'vouchers');
  });

  it('are accessible: an order, its payment and its cancellation', async () => {
    const { page } = seen;
    await signIn(page, 'demo', `/orders/${ids.cancelled}`);
    await page.getByText('This order was cancelled.').waitFor();
    await goTo(page, `/orders/${ids.manual}`, 'Barista course for two');
    await page.getByRole('region', { name: 'Payment' }).getByText('Waiting for the payment.').waitFor();
    await judge(page, 'order-unpaid');
    await page.getByRole('button', { name: 'Pay by card' }).click();
    await page.getByRole('button', { name: 'Pay €310.00' }).click();
    await page.getByText('Enter the 12 to 19 digits').waitFor();
    await judge(page, 'pay');
    await page.keyboard.press('Escape');
    await page.getByRole('button', { name: 'Cancel order' }).click();
    await page.getByRole('button', { name: 'Keep order' }).waitFor();
    await judge(page, 'cancel');
  });
});
