import type { OrderResponse } from '@ordermill/contracts';
import { expect } from 'chai';
import { signIn, skipWithoutBrowser, visit } from '../support/browser.js';
import { customerOf } from '../support/customer.js';
import { judge } from '../support/judge.js';
import { closeShops, openShop, type Shop } from '../support/shop.js';
import { connectTo } from '../support/shop-database.js';
import { confirm, panel, startAction } from '../support/staff.js';

describe('An order that waits for approvals', () => {
  const look = { screen: 'desktop', scheme: 'light' } as const;
  let shop: Shop;
  let order: OrderResponse;

  before(async function () {
    skipWithoutBrowser(this);
    shop = await openShop({ ORDER_APPROVALS: 'inventory,fraud' }, 'test/support/approving-shop-program.js');
    const { id } = await customerOf(shop.url).place({ amount: '50.00', description: 'test' });
    order = await customerOf(shop.url).reaching(id, 'confirmed');
  });
  after(closeShops);

  it('tells its customer that it is being checked', async () => {
    const { page, complaints, leave } = await visit(shop.url, look);
    await signIn(page, 'demo', `/orders/${order.id}`);
    await page.getByText('The shop is checking this order before it is sent.').waitFor();
    await page.getByText('Inventory check started').waitFor();
    expect(await page.getByText('disputed').count()).to.equal(0);
    await judge(page, 'approval-customer', look);
    expect(complaints).to.deep.equal([]);
    await leave();
  });

  it('shows the reason of a rejection as it was written', async () => {
    const { id } = await customerOf(shop.url).place({ amount: '50.00', description: 'test unicorn' });
    const { page, complaints, leave } = await visit(shop.url, look);
    await signIn(page, 'demo', `/orders/${id}`);
    await page.getByText('The shop could not accept it.').waitFor();
    await page
      .getByRole('listitem')
      .filter({ hasText: 'Rejected by the inventory check' })
      .getByText('<b>UNI_CORN-1</b> is sold out')
      .waitFor();
    await judge(page, 'approval-rejected', look);
    expect(complaints).to.deep.equal([]);
    await leave();
  });

  it('appears on Today and the overview after ten minutes, and leaves only when an admin skips the approvals', async () => {
    const { page, complaints, leave } = await visit(shop.url, look);
    await signIn(page, 'admin', '/shop');
    await panel(page, 'On hold').getByText('New orders are waiting for approval.').waitFor();
    const database = await connectTo(shop, 'order');
    await database.query(`update orders set created_at = created_at - interval '11 minutes'`);
    await database.end();
    await panel(page, 'On hold').getByText('Waiting for the approval of fraud and inventory').waitFor();
    await judge(page, 'approval-today', look);

    await page.goto('/ops');
    await page.getByText('An order waits for an approval').waitFor();
    await page.getByRole('link', { name: 'Open order' }).click();
    await startAction(page, 'Hold…');
    await confirm(page, 'Hold order');
    await startAction(page, 'Release…');
    await page.getByText('It can be sent after the approval of fraud and inventory.').waitFor();
    await confirm(page, 'Release order');
    await page.getByRole('status', { name: 'Status' }).getByText('Being checked').waitFor();
    await judge(page, 'approval-order', look);
    await startAction(page, 'Skip approvals…');
    await judge(page, 'approval-skip', look, false);
    await confirm(page, 'Skip approvals');
    await customerOf(shop.url).reaching(order.id, 'delivered');
    expect(complaints).to.deep.equal([]);
    await leave();
  });
});
