import { signIn, visitEachTime } from '../support/browser.js';
import { customerOf } from '../support/customer.js';
import { judgeBothLooks } from '../support/judge.js';
import { theShop } from '../support/shop.js';

describe('The pages of the portal', () => {
  const seen = visitEachTime();
  const ids = { items: '', manual: '', cancelled: '' };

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
    Object.assign(ids, { items: discounted.id, manual: manual.id, cancelled: declined.id });
  });

  it('are accessible: sign-in, profile, unknown address', async () => {
    const { page } = seen;
    await page.goto('/');
    await page.getByRole('button', { name: 'Continue as demo' }).waitFor();
    await judgeBothLooks(page, 'sign-in');
    await signIn(page, 'demo', '/profile');
    await page.getByRole('heading', { name: 'Appearance' }).waitFor();
    await judgeBothLooks(page, 'profile');
    await page.getByRole('button', { name: 'Account of demo' }).click();
    await page.getByRole('menuitem', { name: 'Sign out' }).waitFor();
    await judgeBothLooks(page, 'account');
    await page.goto('/nowhere');
    await page.getByText('There is nothing at this address').waitFor();
    await judgeBothLooks(page, 'not-found');
  });

  it('are accessible: orders, a new order, vouchers', async () => {
    const { page } = seen;
    await signIn(page);
    await page.getByText('Barista course for two').first().waitFor();
    await judgeBothLooks(page, 'orders');
    await page.getByLabel('From').fill('2020-01-01');
    await page.getByLabel('To').fill('2020-01-02');
    await page.getByText('No order matches').waitFor();
    await judgeBothLooks(page, 'orders-none');
    await page.getByRole('button', { name: 'New order' }).click();
    await page.getByText('Line items').click();
    await page.getByRole('button', { name: 'Place order' }).click();
    await page.getByText('Enter a name').waitFor();
    await judgeBothLooks(page, 'new-order');
    await page.goto('/vouchers');
    await page.getByText('€5.00').first().waitFor();
    await judgeBothLooks(page, 'vouchers');
  });

  it('are accessible: an order, its payment and its cancellation', async () => {
    const { page } = seen;
    await signIn(page, 'demo', `/orders/${ids.items}`);
    await page.getByRole('region', { name: 'Payment' }).getByText('Paid', { exact: true }).first().waitFor();
    await judgeBothLooks(page, 'order');
    await page.goto(`/orders/${ids.cancelled}`);
    await page.getByText('This order was cancelled.').waitFor();
    await judgeBothLooks(page, 'order-cancelled');
    await page.goto(`/orders/${ids.manual}`);
    await page.getByRole('region', { name: 'Payment' }).getByText('Waiting for the payment.').waitFor();
    await judgeBothLooks(page, 'order-unpaid');
    await page.getByRole('button', { name: 'Pay by card' }).click();
    await page.getByRole('button', { name: 'Pay €310.00' }).click();
    await page.getByText('Enter the 12 to 19 digits').waitFor();
    await judgeBothLooks(page, 'pay');
    await page.keyboard.press('Escape');
    await page.getByRole('button', { name: 'Cancel order' }).click();
    await page.getByRole('button', { name: 'Keep order' }).waitFor();
    await judgeBothLooks(page, 'cancel');
  });
});
