import { json } from 'node:stream/consumers';
import type { UserExport } from '@ordermill/contracts';
import type { ErasureCheck } from '@ordermill/contracts/internal';
import { expect, loseAnswers, signIn, visitEachTime } from '../support/browser.js';
import { apiOf, customerOf } from '../support/customer.js';
import { judge } from '../support/judge.js';
import { queryService } from '../support/shop-database.js';

const adminToken = 'thisisanadmintoken';

/** An erasure waits until two minutes after the last change. */
const letTimePass = async (): Promise<void> => {
  for (const service of ['order', 'payment', 'voucher'])
    await queryService(
      service,
      `update eventing.inbox set handled_at = handled_at - interval '3 minutes' where handled_at > now() - interval '3 minutes';
       update eventing.event_log set appended_at = appended_at - interval '3 minutes' where appended_at > now() - interval '3 minutes'`,
    );
  await queryService('event-store', `update archive set archived_at = archived_at - interval '3 minutes'`);
};

describe('The Customer panel of an order', () => {
  const seen = visitEachTime();

  it('exports the customer, says what blocks the erasure, and erases although the answer is lost', async () => {
    const { page, url } = seen;
    const customer = { id: 'shop/erin', name: 'Erin Example', email: 'erin@example.com' };
    const admin = customerOf(url, adminToken);
    const { id } = await admin.place({ amount: '12.00', paymentMode: 'manual', customer });
    await signIn(page, 'admin', `/shop/orders/${id}`);
    const panel = page.getByRole('region', { name: 'Customer', exact: true });
    const [file] = await Promise.all([page.waitForEvent('download'), panel.getByRole('link', { name: 'Export data' }).click()]);
    expect((await json(await file.createReadStream())) as UserExport).toMatchObject({ userId: customer.id, orders: [{ id }] });

    const dialog = page.getByRole('dialog');
    await panel.getByRole('button', { name: 'Erase customer…' }).click();
    await dialog.getByRole('link', { name: `#${id.slice(-8).toUpperCase()}` }).waitFor();
    await dialog.getByText('If it takes longer').click();
    await dialog.getByText('Try again in two minutes').waitFor();
    await expect(dialog.getByRole('button', { name: 'Erase customer' })).toBeDisabled();
    await judge(page, 'erasure');
    await dialog.getByRole('button', { name: 'Cancel' }).click();

    await fetch(`${url}/api/orders/${id}`, { method: 'DELETE', headers: { Authorization: `Bearer ${adminToken}` } });
    const checkLater = async (): Promise<ErasureCheck> => {
      await letTimePass();
      return apiOf(url, adminToken).call(`/api/ops/users/${encodeURIComponent(customer.id)}/erasure`);
    };
    await expect.poll(checkLater).toEqual({ orders: 1, unfinishedOrders: [], blockers: [] });
    await panel.getByRole('button', { name: 'Erase customer…' }).click();
    await dialog.getByText('in 1 order.').waitFor();
    await loseAnswers(page, '**/api/ops/users/*');
    await dialog.getByRole('button', { name: 'Erase customer' }).click();
    await dialog.getByRole('button', { name: 'Try again' }).click();
    await page.getByText('The customer is erased.').waitFor();
    await expect(page.getByText(customer.name)).toHaveCount(0);
    await expect(panel.getByText(/Export data|Erase customer|Correct customer/)).toHaveCount(0);
    await expect(page.getByLabel('New note')).toHaveCount(0);
  });
});
