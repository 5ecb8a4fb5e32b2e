import { expect, goTo, loseAnswers, signIn, visitEachTime } from '../support/browser.js';
import { customerOf } from '../support/customer.js';
import { judge } from '../support/judge.js';
import { addressOf, lettersOf, poison } from '../support/operator.js';
import { queryService, whileViewIsHeld } from '../support/shop-database.js';

describe('The operations pages of the portal', () => {
  const seen = visitEachTime();

  const numberOf = (orderId: string): string => `#${orderId.slice(-8).toUpperCase()}`;
  const confirm = (name: string | RegExp) => seen.page.getByRole('dialog').getByRole('button', { name }).click();

  it('are accessible', async () => {
    const { order, letter } = await poison('Espresso machine, paid in cash');
    const { page } = seen;
    await signIn(page, 'admin', '/ops');
    const pages = [
      ['/ops', 'Operations', 'Running'],
      ['/ops/dead-letters', 'Dead letters', 'the order costs 310.00 EUR'],
      ['/ops/activity?minutes=15', 'Activity', 'Messages waiting'],
      [`/ops/dead-letters?subject=${order.id}`, 'Dead letters', 'payment.confirmed'],
      [`/ops/journeys/${order.id}`, 'Journey', 'payment.confirmed'],
      ['/ops/archive', 'Archive', 'order.created'],
      ['/ops/queues', 'Queues', 'This shop runs without RabbitMQ'],
      ['/ops/timers', 'Timers', 'payment.expiry-due'],
      ['/ops/projections', 'Projections', 'View of the order service'],
      ['/ops/audit', 'Audit log', 'Service'],
      [addressOf(letter), 'payment.confirmed', 'Stack trace'],
    ] as const;
    for (const [address, title, text] of pages) {
      await goTo(page, address, title);
      await page.getByRole('main').getByText(text).first().waitFor();
      await judge(page, address);
    }
    await page.getByRole('button', { name: 'Edit…' }).click();
    await page.getByRole('textbox', { name: 'Event' }).waitFor();
    await judge(page, 'ops-dialog');
  });

  it('are refused to customers', async () => {
    const { page } = seen;
    const asked: string[] = [];
    page.on('request', (request) => asked.push(new URL(request.url()).pathname));
    await signIn(page, 'demo', '/ops/dead-letters');
    await page.getByText('This page is for admins').waitFor();
    expect(asked.filter((path) => path.startsWith('/api/ops'))).toEqual([]);
  });

  it('redrive all letters with one cause, and count those that fail again', async () => {
    const [one, two] = [await poison('a counter sale'), await poison('another counter sale')];
    const { page } = seen;
    await signIn(page, 'admin', '/shop');
    const notice = page.getByRole('status').filter({ hasText: /The system needs attention.*dead letters/ });
    await notice.getByRole('link', { name: 'Open Operations' }).click();
    await page.getByRole('link', { name: 'Open dead letters' }).click();
    await page.getByRole('searchbox', { name: 'Text in the message' }).fill(one.order.id);
    await page.keyboard.press('Enter');
    await page.waitForURL(`**/ops/dead-letters?text=${one.order.id}`);
    await page.getByLabel('1 dead letter', { exact: true }).waitFor();
    await expect(page.locator(':focus')).toHaveAttribute('type', 'search');
    await page.getByRole('link', { name: 'the order costs 310.00 EUR' }).click();
    await page.locator(`a[href="${addressOf(one.letter)}"]`).waitFor();
    await page.goBack();
    await page.getByRole('button', { name: 'Redrive…' }).click();
    await confirm('Redrive 1 dead letter');
    await page.getByRole('dialog').getByText('1 sent, 1 failed again').waitFor();
    const ids = async (orderId: string) => (await lettersOf(orderId)).map(({ id }) => id);
    expect(await ids(one.order.id)).toHaveLength(1);
    expect(await ids(one.order.id)).not.toContain(one.letter.id);
    expect(await ids(two.order.id)).toEqual([two.letter.id]);
  });

  it('discard the selected letters, or all letters that match', async () => {
    const [kept, discarded] = [await poison('a sale to keep'), await poison('a sale to discard')];
    const { page } = seen;
    await signIn(page, 'admin', '/ops/dead-letters?view=letters');
    await page.getByRole('checkbox', { name: discarded.letter.id }).check();
    await page.getByRole('button', { name: 'Discard 1…' }).click();
    await confirm('Discard 1 dead letter');
    await page.getByText('1 dead letter discarded.').waitFor();
    expect(await lettersOf(discarded.order.id)).toEqual([]);
    expect(await lettersOf(kept.order.id)).toHaveLength(1);

    await queryService('order', `update eventing.dead_letters set parked_at = now() - interval '15 days' where subject = $1`, [
      kept.order.id,
    ]);
    await page.goto(`/ops/dead-letters?subject=${kept.order.id}`);
    await page.getByRole('button', { name: 'Discard all…' }).click();
    await confirm('Discard 1 dead letter');
    await page.getByText('1 dead letter discarded.').waitFor();
  });

  it('act on the order number that was typed, and say that another operator came first', async () => {
    const [{ order, letter }] = [await poison('a sale that two look at'), await poison('a sale of another order')];
    const { page } = seen;
    await signIn(page, 'admin', '/ops/dead-letters?view=letters');
    await page.getByRole('checkbox', { name: letter.id }).waitFor();
    // Without Enter, and with no time to render between leaving the field and the click.
    await page.getByRole('searchbox').fill(numberOf(order.id));
    await page.getByRole('button', { name: 'Redrive all…' }).evaluate((button: HTMLElement) => {
      button.focus();
      button.click();
    });
    await page.getByRole('button', { name: 'Redrive 1 dead letter' }).waitFor();
    await confirm('Cancel');

    await page.getByRole('link', { name: 'payment.confirmed' }).click();
    await page.getByText('Stack trace').waitFor();
    await page.getByRole('link', { name: '← Dead letters' }).click();
    await page.getByRole('radiogroup').getByText('One by one').click();
    await page.getByRole('checkbox', { name: letter.id }).check();
    await page.getByRole('button', { name: 'Redrive 1…' }).click();
    const headers = { Authorization: 'Bearer thisisanadmintoken' };
    await fetch(`${seen.url}/api/ops/dead-letters/${letter.id}`, { method: 'DELETE', headers });
    await confirm('Redrive 1 dead letter');
    await page.getByText('1 dead letter had already been redriven or discarded.').waitFor();
    await expect(page.getByText('sent back')).toHaveCount(0);

    await page.goBack();
    await page.getByText('This dead letter no longer exists').waitFor();
    await page.getByRole('link', { name: 'audit log', exact: true }).click();
    await page.getByRole('row', { name: `Discarded a dead letter Order payment.confirmed for ${numberOf(order.id)}` }).waitFor();
  });

  it('show an empty last page of dead letters, after others were discarded', async () => {
    await poison('a sale on the first page');
    const { page } = seen;
    const afterAll = Buffer.from('1_order.0').toString('base64url');
    await signIn(page, 'admin', `/ops/dead-letters?view=letters&cursor=${afterAll}`);
    await page.getByText('No more dead letters on this page').waitFor();
    await page.getByRole('button', { name: 'Newer' }).click();
    await page.getByRole('button', { name: 'Redrive all…' }).waitFor();
  });

  it('send an edited event, and then the order is delivered', async () => {
    const { order, letter } = await poison('a counter sale to correct');
    const { page } = seen;
    await signIn(page, 'admin', '/ops/journeys');
    await page.getByRole('searchbox', { name: 'Order number' }).fill(` #${order.id.slice(-8).toUpperCase()} `);
    await page.keyboard.press('Enter');
    await page.getByRole('link', { name: 'Open dead letter' }).click();
    await page.waitForURL(`**${addressOf(letter)}`);
    await page.getByRole('button', { name: 'Edit…' }).click();
    await page.keyboard.press('Escape');
    await page.getByRole('dialog').waitFor({ state: 'hidden' });
    await expect(page.locator(':focus')).toHaveText('Edit…');
    await page.keyboard.press('Enter');
    const event = page.getByRole('textbox', { name: 'Event' });
    // oxlint-disable-next-line no-restricted-properties -- the text is edited, not compared
    const text = await event.inputValue();
    await event.fill(text.replace('payment.confirmed', 'payment.lost'));
    await confirm('Redrive edited event');
    await page.getByRole('alert').getByText('The event was not sent').waitFor();
    await event.fill(text.replace('300.00', '310.00'));
    await confirm('Redrive edited event');
    await page.getByText('Sent back to the order service.').waitFor();
    await customerOf(seen.url).reaching(order.id, 'delivered');
  });

  it('replay the events of an order number once, although the answer is lost', async () => {
    const { id } = await customerOf(seen.url).place({ amount: '207.00', description: 'test' });
    await customerOf(seen.url).reaching(id, 'delivered');
    const { page } = seen;
    await signIn(page, 'admin', `/ops/archive?subject=${encodeURIComponent(numberOf(id))}&type=order.created`);
    await page.getByRole('button', { name: /^order\.created/ }).click();
    await page.getByRole('group', { name: 'Event' }).getByText('"207.00"').waitFor();
    await page.getByRole('button', { name: 'Replay events…' }).click();
    await page.getByRole('combobox', { name: 'Send to' }).selectOption('voucher');
    await loseAnswers(page, '**/api/events/replays');
    await confirm('Replay');
    await confirm('Try again');
    await page.getByRole('dialog').waitFor({ state: 'hidden' });
    const replay = page.getByRole('region', { name: 'Last replays' });
    await replay.getByText(`1 of 1 events sent of ${numberOf(id)}`).waitFor();
    await goTo(page, '/ops/audit', 'Audit log');
    await expect(
      page.getByRole('row', { name: `Started a replay Event store order.created to voucher for ${numberOf(id)}` }),
    ).toHaveCount(1);
  });

  it('show how far a rebuild is, and cancel it', async () => {
    const { page } = seen;
    const customer = customerOf(seen.url);
    const { id } = await customer.place({ amount: '20.00', paymentMode: 'manual' });
    await customer.paymentOf(id);
    await signIn(page, 'admin', '/ops/projections');
    const payments = page.getByRole('region', { name: 'Payments' });
    await whileViewIsHeld('payment', 'payments', async () => {
      await payments.getByRole('button', { name: 'Rebuild…' }).click();
      await confirm('Rebuild');
      await payments.getByText('Replacing the view').waitFor();
      await payments.getByRole('progressbar', { name: 'Rebuild of payments' }).waitFor();
      await payments.getByRole('button', { name: 'Cancel rebuild…' }).click();
      await confirm('Cancel rebuild');
      await payments.getByText('Cancelled').waitFor();
    });
    await goTo(page, '/ops/audit', 'Audit log');
    await page.getByRole('row', { name: 'admin Started a rebuild Payment payment' }).waitFor();
    await page.getByRole('row', { name: 'admin Cancelled a rebuild Payment payment' }).waitFor();
  });

  it('crash a copy of the system, which then delivers every order once', async () => {
    const { page } = seen;
    // Only the demo has this page, so any other shop shows the overview instead.
    await signIn(page, 'admin', '/ops/failure');
    await page.getByRole('button', { name: 'Crash' }).click();
    await page.getByText('20 delivered, 0 lost, 0 twice').waitFor({ timeout: 90_000 });
  });

  it('show the values of a chart to keyboard users', async () => {
    const { page } = seen;
    await signIn(page, 'admin', '/ops/activity');
    const events = page.getByRole('slider', { name: 'Events' });
    await events.press('ArrowLeft');
    await expect(events).toHaveAttribute('aria-valuetext', /^\d+:\d+:\d+: Order /);
  });

  it('offer no changes in read-only mode', async () => {
    const { letter } = await poison('a sale to look at');
    const { page } = seen;
    await page.route('**/api/ops', (route) => route.fulfill({ json: { services: ['order'], readOnly: true } }));
    await signIn(page, 'admin', addressOf(letter));
    await page.getByText('Read-only mode', { exact: true }).waitFor();
    await page.getByText('Stack trace').waitFor();
    await expect(page.getByRole('main').getByRole('button', { name: /…$/ })).toHaveCount(0);
  });

  it('are the whole portal where there is no shop and no sign-in', async () => {
    const { page } = seen;
    const user = { id: 'ann', name: 'ann', role: 'admin' };
    await page.route('**/auth/session', (route) => route.fulfill({ json: { mode: 'none', user, accounts: [] } }));
    await page.route('**/api/ops/**', (route) =>
      route.continue({ headers: { ...route.request().headers(), authorization: 'thisisanadmintoken' } }),
    );
    await page.goto('/orders');
    await page.waitForURL('**/ops');
    const navigation = page.getByRole('navigation');
    await navigation.getByRole('link', { name: 'Queues and consumers' }).click();
    await page.getByText('Up to date').first().waitFor();
    await navigation.getByRole('link', { name: 'Events', exact: true }).click();
    await navigation.getByRole('link', { name: 'Projections' }).waitFor();
    await expect(page.getByRole('link', { name: /Orders|Archive|Profile|Try a failure/ })).toHaveCount(0);
  });
});
