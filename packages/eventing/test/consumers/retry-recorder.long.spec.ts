import { until } from '@ordermill/testbed';
import { withChannel } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import { PermanentError } from '../../src/index.js';
import { countOf, Services, textOf, writeEffect } from '../support/services.js';

const hourMs = 3_600_000;

describe('The record of retries', () => {
  let services: Services;
  beforeEach(async function () {
    services = await Services.create(this, 'on RabbitMQ');
  });
  afterEach(() => services.close());

  /** The handler fails as often as the digit at the end of an event's text says, and for good if the text begins with `bad`. */
  const start = async (delays: number[]) => {
    const shop = services.open();
    shop
      .consumer('mail', { retry: { attempts: 1, delays }, concurrency: 1, prefetch: 1 })
      .on('thing.made', (event, tx, { attempt }) => {
        if (textOf(event).startsWith('bad')) throw new PermanentError('No such address');
        if (attempt <= Number(textOf(event).at(-1))) throw new Error('The mail server is down');
        return writeEffect(event, tx);
      });
    await shop.start();
    return shop;
  };
  const untilRows = (count: number, condition = 'true') =>
    until(async () => (await countOf(services, `retries where ${condition}`)) === count);
  const untilRetrying = (count: number) =>
    withChannel(services.broker ?? '', (channel) =>
      until(async () => (await channel.checkQueue(`${services.namespace}.shop.mail.retry.${hourMs}`)).messageCount === count),
    );

  it('has the last copy of each event that waits, and loses the row of a retry that succeeds', async () => {
    const shop = await start([1, hourMs]);
    await services.publish(shop, ['a0', 'b1', 'c2', 'bad0']);
    await services.effects(2);
    await untilRows(1, 'deliveries = 2');
    await untilRows(2);
    const { rows } = await services.pool.query(`
      select data ->> 'text' as text, retries.service, kind, deliveries, event_time = time and event_type = type as "isOfEvent",
        round(extract(epoch from latest_due_at - sent_at) / 60)::integer as minutes,
        due_at between sent_at + (latest_due_at - sent_at) * 0.66 - interval '1 second' and latest_due_at as "isDueInTime"
      from eventing.retries join eventing.event_log using (id) order by text`);
    const common = { service: 'shop.mail', isOfEvent: true, isDueInTime: true };
    expect(rows).to.deep.equal([
      { ...common, text: 'bad0', kind: 'dead letter', deliveries: 1, minutes: 0 },
      { ...common, text: 'c2', kind: 'retry', deliveries: 2, minutes: 72 },
    ]);
  });

  const readErrors = async (): Promise<readonly string[]> => {
    const { rows } = await services.pool.query<{ error: string }>('select error from eventing.letter_errors');
    return rows.map(({ error }) => error);
  };

  it('keeps the error of an event only until it is handled or a dead letter', async () => {
    const shop = await start([1_000]);
    await services.publish(shop, ['a1', 'b2']);
    await until(readErrors, (errors) => errors.includes('Error: The mail server is down'));
    await services.effects(1);
    await untilRows(1, `kind = 'dead letter'`);
    await until(readErrors, (errors) => errors.length === 0);
  });

  it('stores no error if its write arrives after the event was erased', async () => {
    const shop = await start([hourMs]);
    await services.database.transaction(async (tx) => {
      await tx.query('lock table eventing.retries');
      await services.publish(shop, ['a1']);
      await untilRetrying(1);
      const { rows } = await services.pool.query<{ subject: string }>('select subject from eventing.event_log');
      await until(async () => (await shop.erase({ subject: rows[0]?.subject ?? '' })).remaining === 0);
    });
    await untilRows(1);
    await shop.stop();
    expect(await readErrors()).to.deep.equal([]);
  });

  it('writes the rows, and reports once, if the errors cannot be stored', async () => {
    const shop = await start([hourMs]);
    await services.pool.query('alter table eventing.letter_errors add constraint refusal check (false)');
    await services.publish(shop, ['a1', 'b1']);
    await untilRows(2);
    await shop.stop();
    expect(services.errors.all.filter((error) => error.includes('cannot be stored'))).to.have.length(1);
  });

  it('includes an event whose type only a newer replica knows', async () => {
    const shop = await start([10_000]);
    const event = { specversion: '1.0', id: 'a', source: '/shop', type: 'thing.renamed', subject: 'a', data: {} };
    await withChannel(services.broker ?? '', async (channel) => {
      channel.sendToQueue(`${services.namespace}.shop.mail`, Buffer.from(JSON.stringify(event)));
      await untilRows(1, `id = 'a' and kind = 'uncounted retry' and deliveries = 0`);
    });
    await shop.stop();
  });

  it('holds up no retry while the table is locked, and writes the rows afterwards', async () => {
    const shop = await start([hourMs]);
    await services.database.transaction(async (tx) => {
      await tx.query('lock table eventing.retries');
      await services.publish(shop, ['a1', 'b1', 'c1', 'd0']);
      expect(await services.effects(1)).to.deep.equal(['d0']);
      await untilRetrying(3);
    });
    await untilRows(3);
  });

  it('leaves word for the console if the instance stops before its rows are written', async () => {
    const shop = await start([hourMs]);
    await services.pool.query('alter table eventing.retries add constraint refusal check (false)');
    await services.publish(shop, ['a1']);
    await untilRetrying(1);
    await shop.stop();
    expect(await countOf(services, `instances where schedules @? '$.*.*.recordsRetries ? (@ == false)'`)).to.equal(1);
  });

  it('reports once that rows cannot be written, and writes them when it can', async () => {
    const shop = await start([hourMs]);
    await services.pool.query('alter table eventing.retries add constraint refusal check (false)');
    await services.publish(shop, ['a1', 'b1']);
    await untilRetrying(2);
    await services.errors.count(1);
    await services.pool.query('alter table eventing.retries drop constraint refusal');
    await untilRows(2);
    expect(services.errors.all.filter((error) => error.includes('cannot be recorded'))).to.have.length(1);
  });
});
