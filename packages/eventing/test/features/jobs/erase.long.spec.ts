import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { until } from '@ordermill/testbed';
import { expect } from 'chai';
import { type CloudEvent, type EraseFilter, PermanentError } from '../../../src/index.js';
import { countOf, gate, type Services, textOf, writeEffect } from '../../support/services.js';
import { numbered, publish, withServices } from './support.js';

const hour = 3_600_000;

/** The tables that have a text, also inside a message. */
const tablesWith = async ({ pool }: Services, text: string): Promise<string[]> => {
  const { rows } = await pool.query<{ name: string }>(`select tablename as name from pg_tables where schemaname = 'eventing'`);
  const selects = rows.map(({ name }) => `select '${name}' as name from eventing.${name} t where t::text ~ $1`);
  const found = await pool.query<{ name: string }>(selects.join(' union '), [`${text}|${Buffer.from(text).toString('hex')}`]);
  return found.rows.map(({ name }) => name).toSorted();
};

describe('erase', () => {
  const filters: EraseFilter[] = [{ subject: 'ann' }, { extensions: { tenant: 'ann' } }];
  for (const filter of filters)
    it(
      `deletes everything about the events of ${JSON.stringify(filter)}, and nothing else`,
      withServices(async (services) => {
        const [shop, other] = [services.open(), services.open({ service: 'shop-2' })];
        const fail = (event: CloudEvent) => Promise.reject(new PermanentError(textOf(event)));
        shop.consumer('results', { trackJobs: true }).on('thing.made', textOf);
        shop.consumer('letters', { trackJobs: true }).on('thing.made', fail);
        shop.consumer('ordered', { ordered: true }).on('thing.made', fail);
        shop.consumer('paused').on('thing.made', textOf);
        shop
          .saga('saga', { steps: ['waiting'] })
          .start('thing.made', (event, begin) => begin('waiting', { text: textOf(event) }).deadline(10 * hour))
          .on('waiting', 'thing.ended', (_, saga) => saga.done());
        other.consumer('paused').on('thing.made', textOf);
        for (const service of [shop, other]) await service.start().then(() => service.pause('paused'));
        const write = (name: string, type: string) =>
          services.database.transaction(async (tx) => {
            const event = { type, subject: name, data: { text: `secret-${name}` }, extensions: { tenant: name } };
            await shop.publish(tx, event);
            for (const consumer of [undefined, 'paused'])
              await shop.schedule(tx, { ...event, consumer, key: `${name}${consumer}`, inMs: hour });
          });
        for (const name of ['ann', 'bob']) await write(name, 'thing.made');
        await shop.idle();
        const stored = ['dead_letters', 'event_log', 'held_events', 'held_subjects', 'job_results', 'jobs', 'sagas', 'timers'];
        expect(await tablesWith(services, 'secret-ann')).to.deep.equal(stored);

        expect((await shop.erase(filter)).remaining, 'the saga is running').to.be.above(0);
        expect(await countOf(services, `jobs where consumer = 'shop.saga' and subject = 'ann'`), 'its deadline').to.equal(1);
        await write('ann', 'thing.ended');
        await shop.idle();
        const records = await countOf(services, 'inbox');
        await until(async () => (await shop.erase(filter)).remaining === 0);
        expect(await countOf(services, `jobs where consumer = 'shop-2.paused'`), 'the copies of another service').to.equal(2);
        expect(await other.erase(filter)).to.deep.equal({ deleted: 1, remaining: 0 });
        expect(await tablesWith(services, 'secret-ann')).to.deep.equal([]);
        expect(await tablesWith(services, 'secret-bob')).to.deep.equal(stored);
        expect(await countOf(services, 'inbox')).to.equal(records);
      }),
    );

  it(
    'matches messages with escapes that jsonb refuses, and passes those that are not JSON',
    withServices(async (services) => {
      const shop = services.open();
      await shop.prepare();
      const texts = ['\0', '\uD800', String.raw`\u0000`, '🧾'];
      const bodies = [
        ...texts.map((text) => Buffer.from(JSON.stringify({ tenant: 'ann', text }))),
        Buffer.from([0xff, 0]),
        Buffer.from('ann'),
      ];
      await services.pool.query(
        `insert into eventing.jobs (consumer, event_id, type, subject, body, envelope) select 'shop', '', '', '', unnest($1::bytea[]), '{}'`,
        [bodies],
      );
      expect(await shop.erase({ extensions: { tenant: 'ann' } })).to.deep.equal({ deleted: 4, remaining: 0 });
    }),
  );

  it(
    'keeps the order of the other events of an ordered subject',
    withServices(async (services) => {
      const shop = services.open();
      shop.consumer('work', { ordered: true }).on('thing.made', writeEffect);
      await shop.start();
      await shop.pause('work');
      const eventOf = (text: string) => ({
        type: 'thing.made',
        subject: text[0] ?? '',
        data: { text },
        extensions: { tenant: text[1] },
      });
      const texts = ['sa1', 'sb2', 'sa3', 'sb4', 'tb1', 'ta2', 'tb3', 'ua1'];
      await services.database.transaction((tx) => shop.publish(tx, texts.map(eventOf)));
      await shop.idle();
      expect(await shop.erase({ extensions: { tenant: 'a' } })).to.deep.equal({ deleted: 8, remaining: 0 });
      await services.database.transaction((tx) => shop.publish(tx, eventOf('sb5')));
      await shop.resume('work');
      await shop.idle();
      const effects = await services.effects();
      expect(['s', 't', 'u'].map((subject) => effects.filter((text) => text.startsWith(subject)).join())).to.deep.equal([
        'sb2,sb4,sb5',
        'tb1,tb3',
        '',
      ]);
    }),
  );

  it(
    'skips unpublished events and running jobs, works in steps, and has a command',
    withServices(async (services) => {
      const shop = services.open();
      const [started, end] = [gate(), gate()];
      shop.consumer('work', { concurrency: 1, prefetch: 1 }).on('thing.made', () => (started.open(), end.opened));
      await shop.prepare();
      await publish(services, shop, numbered('a', 2_100), { tenant: 7 });
      const filter = { extensions: { tenant: 7 } };
      expect(await shop.erase(filter)).to.deep.equal({ deleted: 0, remaining: 2_100 });
      expect(await shop.erase({ extensions: { tenant: '7' } })).to.deep.equal({ deleted: 0, remaining: 2_100 });
      await shop.start();
      await started.opened;
      await until(async () => (await countOf(services, 'jobs')) === 2_100);
      expect(await shop.erase(filter)).to.deep.equal({ deleted: 4_199, remaining: 1 });
      const cli = fileURLToPath(new URL('../../../src/cli.js', import.meta.url));
      const args = [cli, 'erase', '--url', services.url, '--service', 'shop', '--extension', 'tenant=7'];
      expect(await promisify(execFile)(process.execPath, args).catch((error: unknown) => error)).to.include({
        code: 1,
        stdout: 'shop: deleted rows: 0. Still in use: 1. Run this command again later.\n',
      });
      end.open();
      for (const refused of [
        {},
        { extensions: {} },
        { subject: '' },
        { subject: 'a', extensions: { tenant: undefined } },
        { tenant: 'a' },
      ])
        expect(await shop.erase(refused as EraseFilter).catch(String)).to.include('InvalidValue');
    }),
  );
});
