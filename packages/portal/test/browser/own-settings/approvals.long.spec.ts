import type { OrderResponse } from '@ordermill/contracts';
import { expect, goTo, signIn, skipWithoutBrowser, visit } from '../../support/browser.js';
import { customerOf } from '../../support/customer.js';
import { judge } from '../../support/judge.js';
import { openShop, type Shop } from '../../support/shop.js';
import { queryService } from '../../support/shop-database.js';
import { confirm, panel, startAction } from '../../support/staff.js';

describe('An order that waits for approvals', () => {
  let shop: Shop;

  before(async function () {
    skipWithoutBrowser(this);
    shop = await openShop({ ORDER_APPROVALS: 'inventory,fraud' }, 'test/support/approving-shop-program.js');
  });

  const placeWaitingOrder = async (): Promise<OrderResponse> => {
    const { id } = await customerOf(shop.url).place({ amount: '50.00', description: 'test' });
    return customerOf(shop.url).reaching(id, 'confirmed');
  };

  it('tells its customer that it is being checked', async () => {
    const order = await placeWaitingOrder();
    const { page, complaints } = await visit(shop.url);
    await signIn(page, 'demo', `/orders/${order.id}`);
    await page.getByText('The shop is checking this order before it is sent.').waitFor();
    await page.getByText('Inventory check started').waitFor();
    await expect(page.getByText('disputed')).toHaveCount(0);
    expect(complaints).toEqual([]);
  });

  it('shows the reason of a rejection as it was written', async () => {
    const { id } = await customerOf(shop.url).place({ amount: '50.00', description: 'test unicorn' });
    const { page, complaints } = await visit(shop.url);
    await signIn(page, 'demo', `/orders/${id}`);
    await page.getByText('The shop could not accept it.').waitFor();
    await page
      .getByRole('listitem')
      .filter({ hasText: 'Rejected by the inventory check' })
      .getByText('<b>UNI_CORN-1</b> is sold out')
      .waitFor();
    expect(complaints).toEqual([]);
  });

  it('appears on Today and the overview after ten minutes, and leaves only when an admin skips the approvals', async () => {
    const order = await placeWaitingOrder();
    const { page, complaints } = await visit(shop.url);
    await signIn(page, 'admin', '/shop');
    await panel(page, 'On hold').getByText('New orders are waiting for approval.').waitFor();
    await queryService('order', `update orders set created_at = created_at - interval '11 minutes' where id = $1`, [order.id]);
    await panel(page, 'On hold').getByText('Waiting for the approval of fraud and inventory').waitFor();

    await goTo(page, '/ops', 'Operations');
    await page.getByText('An order waits for an approval').waitFor();
    await page.getByRole('link', { name: 'Open order' }).click();
    await startAction(page, 'Hold…');
    await confirm(page, 'Hold order');
    await startAction(page, 'Release…');
    await page.getByText('It can be sent after the approval of fraud and inventory.').waitFor();
    await confirm(page, 'Release order');
    await page.getByRole('status', { name: 'Status' }).getByText('Being checked').waitFor();
    await startAction(page, 'Skip approvals…');
    await judge(page, 'approval-skip');
    await confirm(page, 'Skip approvals');
    await customerOf(shop.url).reaching(order.id, 'delivered');
    expect(complaints).toEqual([]);
  });
});
