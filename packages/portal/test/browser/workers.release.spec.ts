import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { asShown, expect, goTo, skipWithoutBrowser, visit } from '../support/browser.js';
import { judge } from '../support/judge.js';
import { createDatabase } from '../support/shop-database.js';

const cwd = fileURLToPath(new URL('../../../../operations/', import.meta.url));

const worker = `
  import { createEventing, PermanentError, RetryAfter } from '@ordermill/eventing';
  import { fromPg } from '@ordermill/eventing/pg';
  import pg from 'pg';

  const database = fromPg(new pg.Pool({ connectionString: process.argv[1] }));
  const eventing = createEventing({ service: 'billing', database, broker: 'postgres', onError: () => undefined });
  eventing.cron('invoices', { pattern: '30 2 29 2 *', timeZone: 'Europe/Berlin' }, () => undefined);
  eventing.consumer('ledger').on('trial.started', () => Promise.reject(new PermanentError('no account')));
  eventing.consumer('mail').on('trial.*', ({ type }) => type === 'trial.started' && Promise.reject(new RetryAfter(3_600_000)));
  eventing.consumer('convert', { group: { by: 'tenant' }, trackJobs: true }).on('file.*', () => Promise.reject(new RetryAfter(3_600_000)));
  await eventing.start();
  await database.transaction(async (tx) => {
    await eventing.publish(tx, { type: 'trial.started', subject: 'ada', data: {} });
    for (const subject of ['plan.pdf', 'memo.pdf'])
      await eventing.publish(tx, { type: 'file.uploaded', subject, data: {}, extensions: { tenant: 'acme' } });
    for (const key of ['reminder', 'survey', 'offer'])
      await eventing.schedule(tx, { consumer: 'mail', key, inMs: 259_200_000, type: 'trial.' + key, subject: 'ada', data: {} });
  });
  await eventing.idle();
  console.log('started');`;

const markup = '<b>ada</b>/../a.txt?';

/** Stops its service, so the console shows one that is down. */
const sagas = `
  import { createEventing } from '@ordermill/eventing';
  import { fromPg } from '@ordermill/eventing/pg';
  import pg from 'pg';

  const database = fromPg(new pg.Pool({ connectionString: process.argv[1] }));
  const eventing = createEventing({ service: 'billing', database, broker: 'postgres' });
  eventing
    .saga('signup', { steps: ['reserving', 'charging', 'confirming'] })
    .start('signup.requested', (_, begin) => begin('reserving', { cents: 4900 }).deadline(259_200_000))
    .on('reserving', 'seat.reserved', (_, saga) => saga.undoWith('seat.release', {}).goTo('charging'))
    .on('charging', 'card.declined', (_, saga) => saga.fail('declined'))
    .on('confirming', 'address.confirmed', (_, saga) => saga.done());
  await eventing.start();
  for (const [subject, ...types] of [['${markup}', 'seat.reserved', 'address.confirmed'], ['bob'], ['eve', 'seat.reserved', 'card.declined']])
    for (const type of ['signup.requested', ...types])
      await database.transaction((tx) => eventing.publish(tx, { type, subject, data: {} }));
  await eventing.idle();
  await eventing.stop();
  console.log('stopped');`;

/** Deletes two waiting events, runs the checks for which the console would take minutes, and prints the gauge. */
const loss = `
  import { LossChecker, listLostEvents, ServiceDatabase } from '@ordermill/console/internal';
  import { createEventing } from '@ordermill/eventing';
  import { fromPg } from '@ordermill/eventing/pg';
  import { Operations } from '@ordermill/operations';
  import { until } from '@ordermill/testbed';
  import pg from 'pg';
  import { register } from 'prom-client';

  const database = fromPg(new pg.Pool({ connectionString: process.argv[1] }));
  const eventing = createEventing({ service: 'billing', database, broker: 'postgres' });
  eventing.consumer('letters').on('invoice.sent', () => undefined);
  await eventing.start();
  await eventing.pause('letters');
  for (const subject of ['A-1', 'A-2']) await database.transaction((tx) => eventing.publish(tx, { type: 'invoice.sent', subject, data: {} }));
  const billing = new ServiceDatabase('billing', process.argv[1]);
  await until(async () => (await billing.relay()).pending === 0);
  await billing.query({ text: "delete from eventing.jobs where consumer = 'billing.letters'" });
  await eventing.resume('letters');
  const checker = new LossChecker({ databases: [billing], namespace: 'ordermill', intervalMs: 0 });
  await until(() => checker.check().then(() => listLostEvents(checker, { limit: 9 })), ({ data }) => data.length === 2);
  new Operations({ databases: { billing: process.argv[1] }, broker: 'postgres', authenticate: () => undefined });
  console.log((await register.getSingleMetricAsString('ordermill_lost_events')).replaceAll('\\n', ';'));
  setInterval(() => checker.check(), 500);`;

/** Its handler has been failing for ten minutes. Prints the gauge. */
const retry = `
  import { createEventing } from '@ordermill/eventing';
  import { fromPg } from '@ordermill/eventing/pg';
  import { Operations } from '@ordermill/operations';
  import { until } from '@ordermill/testbed';
  import pg from 'pg';
  import { register } from 'prom-client';

  const pool = new pg.Pool({ connectionString: process.argv[1] });
  const database = fromPg(pool);
  const eventing = createEventing({ service: 'billing', database, broker: 'postgres', onError: () => undefined });
  eventing
    .consumer('receipts', { retry: { attempts: 1, delays: [3_600_000] } })
    .on('receipt.requested', () => Promise.reject(new Error('The printer answered <b>503</b>')));
  await eventing.start();
  await database.transaction((tx) => eventing.publish(tx, { type: 'receipt.requested', subject: 'R-1', data: {} }));
  const failEarlier = "update eventing.jobs set first_failed_at = now() - interval '10 minutes' where subject = 'R-1' and error is not null";
  await until(async () => (await pool.query(failEarlier)).rowCount === 1);
  new Operations({ databases: { billing: process.argv[1] }, broker: 'postgres', authenticate: () => undefined });
  console.log(JSON.stringify(await register.getSingleMetricAsString('ordermill_failing_events')));`;

describe('The console for workers of a team', () => {
  const children: ChildProcess[] = [];
  let url: string;
  let database: string;

  /** Resolves with the first line that the program prints. */
  const start = async (...args: readonly string[]): Promise<string> => {
    const child = spawn(process.execPath, args, { cwd, stdio: ['ignore', 'pipe', 'inherit'] });
    children.push(child);
    return String((await once(createInterface(child.stdout), 'line'))[0]);
  };

  before(async function () {
    skipWithoutBrowser(this);
    database = await createDatabase('portal_billing');
    await start('--input-type=module', '-e', worker, database);
    const line = await start('dist/src/main.js', '--database', `billing=${database}`, '--broker', 'postgres', '--port', '0');
    url = new URL(line.slice(line.indexOf('http'))).origin;
  });
  after(() => children.forEach((child) => child.kill('SIGKILL')));

  it('pauses, runs, cancels and replays, and does not speak of orders', async () => {
    const { page, complaints } = await visit(url);
    const act = async (row: RegExp, button: string, confirmation: string): Promise<void> => {
      await page.getByRole('row', { name: row }).getByRole('button', { name: button }).click();
      if (confirmation === 'Pause') await page.getByLabel('How long').selectOption('For 2 hours');
      await page.getByRole('dialog').getByRole('button', { name: confirmation }).click();
      await page.getByRole('dialog').waitFor({ state: 'hidden' });
    };
    const see = async (name: string, text: RegExp | string): Promise<void> => {
      await page.getByRole('main').getByText(text).first().waitFor();
      await expect(page.getByRole('main'), name).not.toContainText(/\borders?\b/i, asShown);
      // The specs of the shop judge the other pages.
      if (['schedules', 'jobs'].includes(name)) await judge(page, `workers-${name}`);
    };

    await page.goto('/ops/timers');
    await act(/reminder/, 'Run now…', 'Run now');
    await act(/survey/, 'Cancel…', 'Cancel timer');
    await page.getByText('Billing: 1 waiting').waitFor();
    await see('timers', 'trial.offer');
    await goTo(page, '/ops/journeys/ada', 'Journey');
    await see('journey', /trial.reminder of .* fired/);
    await goTo(page, '/ops/schedules', 'Schedules');
    await act(/invoices/, 'Run now…', 'Run now');
    await page.getByText('Never').waitFor({ state: 'hidden' });
    await see('schedules', 'Europe/Berlin');
    await goTo(page, '/ops/consumers', 'Consumers');
    await act(/mail/, 'Pause…', 'Pause');
    await see('consumers', 'Ends in');
    await page.getByRole('link', { name: /convert/ }).click();
    await page.getByRole('row', { name: 'acme 0 2' }).waitFor();
    await see('jobs', '0 running, 2 waiting');
    await page.getByLabel('Event id, subject or group').fill('memo.pdf');
    await page.keyboard.press('Enter');
    await page.getByRole('link', { name: 'plan.pdf' }).waitFor({ state: 'hidden' });
    await act(/memo.pdf/, 'Cancel…', 'Cancel job');
    await page.getByRole('button', { name: 'Cancel…' }).waitFor({ state: 'hidden' });
    await goTo(page, '/ops/queues', 'Queues');
    await see('queues', '1 postponed by a handler');
    await goTo(page, '/ops', 'Operations');
    await page.getByText('1 dead letter').waitFor();
    await see('overview', 'The consumer billing.mail is paused');
    await page.getByRole('link', { name: 'Open consumers' }).click();
    await act(/mail/, 'Resume…', 'Resume');
    await page.getByRole('row', { name: /mail/ }).getByRole('button', { name: 'Replay…' }).click();
    await page.getByLabel('Types').fill('trial.started');
    await page.getByRole('dialog').getByRole('button', { name: 'Replay' }).click();
    await see('replay', /finished: 1 of 1 events sent/);
    await goTo(page, '/ops/audit', 'Audit log');
    await see('audit', 'Resumed a consumer');
    expect(complaints).toEqual([]);
  });

  it('finds a saga by its step, shows it and fails it', async () => {
    await start('--input-type=module', '-e', sagas, database);
    const { page, complaints } = await visit(url);
    await page.goto('/ops/sagas');
    await page.getByRole('link', { name: 'bob' }).waitFor();
    await judge(page, 'workers-sagas');
    await page.getByRole('button', { name: 'charging: 1' }).click();
    await page.getByRole('link', { name: 'bob' }).waitFor({ state: 'hidden' });
    await page.getByRole('link', { name: markup }).click();
    await page.getByRole('heading', { name: markup }).waitFor();
    await page.reload();
    await page.getByRole('region', { name: 'Waiting events' }).getByText('address.confirmed').waitFor();
    await judge(page, 'workers-saga');
    await page.getByRole('button', { name: 'Fail…' }).click();
    await page.getByRole('dialog').getByText('publishes seat.release').waitFor();
    await page.getByRole('button', { name: 'Fail saga' }).click();
    await page.getByText('This saga is about to fail').waitFor();
    expect(complaints).toEqual([]);
  });

  it('leads from a failing handler, and from the number in its queue, to the retry and its error', async () => {
    const metrics = JSON.parse(await start('--input-type=module', '-e', retry, database)) as string;
    expect(metrics).toContain('ordermill_failing_events{consumer="billing.receipts"} 1');
    const { page, complaints } = await visit(url);
    const row = page.getByRole('row', { name: /receipt.requested Error: The printer answered <b>503<\/b>/ });
    await page.goto('/ops');
    await page.getByRole('link', { name: 'Open retries' }).click();
    await row.waitFor();
    await judge(page, 'workers-retries');
    await goTo(page, '/ops/queues', 'Queues');
    await page
      .getByRole('row', { name: /billing.receipts.waiting/ })
      .getByRole('link', { name: '1' })
      .click();
    await row.getByRole('link', { name: 'R-1' }).click();
    await page.getByText(/The retry is due in/).waitFor();
    expect(complaints).toEqual([]);
  });

  it('leads from a loss to its events, accepts one and resends the other', async () => {
    const metrics = await start('--input-type=module', '-e', loss, database);
    const { page, complaints } = await visit(url);
    expect(metrics).toContain('ordermill_lost_events{consumer="billing.letters",problem="events_lost"} 2;');
    await page.goto('/ops');
    await page.getByRole('link', { name: 'Open lost events' }).click();
    await page.getByRole('heading', { name: /lacks 2 events/ }).waitFor();
    await judge(page, 'workers-lost-events');

    await page.getByRole('row', { name: /A-1/ }).getByRole('button', { name: 'Accept…' }).click();
    await page.getByRole('dialog').getByRole('button', { name: 'Accept' }).click();
    await page.getByRole('heading', { name: /lacks 1 event/ }).waitFor();
    await page.getByRole('button', { name: 'Resend all…' }).click();
    await page.getByRole('dialog').getByRole('button', { name: 'Resend' }).click();
    await page.getByText('No lost events').waitFor();
    await goTo(page, '/ops/audit', 'Audit log');
    await page.getByRole('row', { name: /Resent lost events.*1 event to billing.letters/ }).waitFor();
    expect(complaints).toEqual([]);
  });
});
