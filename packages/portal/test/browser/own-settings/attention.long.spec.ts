import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { HeldSubjectResponse, SystemProblem } from '@ordermill/contracts/library';
import { until } from '@ordermill/testbed';
import { expect, goTo, signIn, skipWithoutBrowser, type Visit, visit } from '../../support/browser.js';
import { apiOf, customerOf } from '../../support/customer.js';
import { judge } from '../../support/judge.js';
import { openShop, type Shop } from '../../support/shop.js';
import { queryService } from '../../support/shop-database.js';

describe('What needs an operator in a shop without a broker', () => {
  let status = 204;
  const receiver = createServer((_request, response) => void response.writeHead(status).end());
  let shop: Shop;
  let seen: Visit;

  before(async function () {
    skipWithoutBrowser(this);
    await once(receiver.listen(0, '127.0.0.1').unref(), 'listening');
    const WEBHOOK_URL = `http://127.0.0.1:${(receiver.address() as AddressInfo).port}`;
    shop = await openShop({ WEBHOOK_URL, WEBHOOK_SECRET: `whsec_${'a'.repeat(44)}`, WEBHOOK_TYPES: 'order.*' });
  });
  beforeEach(async () => {
    seen = await visit(shop.url);
  });
  afterEach(() => expect(seen.complaints).toEqual([]));
  after(() => void receiver.close());

  const deliveredOrder = async (): Promise<string> => {
    const { id } = await customerOf(shop.url).place({ amount: '50.00', description: 'test' });
    await customerOf(shop.url).reaching(id, 'delivered');
    return id;
  };

  it('is a held subject, which a redrive frees', async () => {
    status = 503;
    await deliveredOrder();
    // Skips three days of retries.
    await until(
      () =>
        queryService(
          'webhook',
          'update eventing.held_subjects set rounds = 500, due = now() where error is not null and claim is null returning subject',
        ),
      (rows) => rows.length > 0,
    );
    await apiOf(shop.url, 'thisisanadmintoken').waitForItem<HeldSubjectResponse>(
      '/api/ops/held-subjects',
      ({ deadLetterId }) => deadLetterId !== null,
    );
    const { page } = seen;
    await signIn(page, 'admin', '/ops');
    await page.getByRole('row', { name: 'Webhook › deliveries Running 1' }).waitFor();
    await page.getByRole('link', { name: 'Open held subjects' }).click();
    await page.getByRole('row', { name: /4 order.created .*answered 503/ }).waitFor();
    await judge(page, 'ops-consumers');
    await page.getByRole('link', { name: 'Open dead letter' }).click();
    await page.reload();
    status = 204;
    await page.getByRole('button', { name: 'Redrive…' }).click();
    await page.getByRole('dialog').getByRole('button', { name: 'Redrive' }).click();
    await page.getByText('Sent back to the consumer webhook.deliveries.').waitFor();
    await until(
      () => queryService('webhook', 'select * from eventing.held_events'),
      (rows) => rows.length === 0,
    );
    await page.goto('/ops');
    await page.getByText('Nothing needs attention').waitFor();
  });

  it('is a refused event, which can be discarded', async () => {
    const id = await deliveredOrder();
    await queryService(
      'order',
      `insert into eventing.refused_subjects (service, subject, error, attempts, due) values ('order', '${id}', 'a queue is full', 1, now() + interval '1 day');
       insert into eventing.refused_events (service, subject, position)
       select service, subject, position from eventing.event_log where service = 'order' and subject = '${id}' and type = 'order.delivered'`,
    );
    const { page } = seen;
    await signIn(page, 'admin', '/ops');
    await page.getByRole('link', { name: 'Open refused events' }).click();
    const row = page.getByRole('row', { name: /order.delivered .*a queue is full/ });
    await row.waitFor();
    await judge(page, 'ops-queues');
    await row.getByRole('button', { name: 'Discard…' }).click();
    await page.getByRole('dialog').getByRole('button', { name: 'Discard' }).click();
    await page.getByRole('dialog').waitFor({ state: 'hidden' });
    await goTo(page, '/ops/audit', 'Audit log');
    await page.getByText('Discarded a refused event').waitFor();
  });

  it('is a stopped refund and an open dispute, which the metrics count too', async () => {
    const customer = customerOf(shop.url);
    const { id } = await customer.place({ amount: '80.00', paymentMode: 'manual' });
    await customer.paymentOf(id);
    await apiOf(shop.url, 'thisisajwttoken').call(`/api/payments/pay/${id}`, {
      creditCardDetails: { number: '4000000000005126', cvt: '123', expiry: '12/44' },
    });
    await apiOf(shop.url, 'thisisanadmintoken').call(`/api/payments/${id}/refunds`, { amount: '30.00' });
    const disputes = JSON.stringify(['won', 'open'].map((each) => ({ status: each, amount: '50.00', reason: 'fraudulent' })));
    await queryService('payment', `update payments set disputes = '${disputes}' where order_id = '${await deliveredOrder()}'`);
    const { page } = seen;
    await signIn(page, 'admin', '/ops');
    await page.getByText('2 payment cases').waitFor();
    await page.getByRole('link', { name: 'Open Today' }).click();
    await page.getByRole('region', { name: 'Open refunds' }).locator(`a[href$="/orders/${id}"]`).waitFor();
    const { data } = await apiOf(shop.url, 'thisisanadmintoken').call<{ data: SystemProblem[] }>('/api/ops/problems');
    const messages = data.map(({ message }) => message).join('\n');
    expect(messages).toMatch(/The refund of 30.00 EUR .* has stopped/);
    expect(messages).toMatch(/The payment of 50.00 EUR .* is disputed \(fraudulent\)/);
    const metrics = await (await fetch(`${shop.url}/metrics`)).text();
    for (const kind of ['refund', 'dispute']) expect(metrics).toContain(`ordermill_payment_cases{kind="${kind}"} 1\n`);
  });
});
