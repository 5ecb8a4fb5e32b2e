import { until } from '@ordermill/testbed';
import { expect } from 'chai';
import type pg from 'pg';
import type { Middleware } from '../../src/index.js';
import { Services, transports, writeEffect } from '../support/services.js';

const note = (tx: pg.PoolClient | undefined, text: string) => tx && writeEffect({ data: { text } }, tx);

describe('Middleware', () => {
  let services: Services;
  afterEach(() => services.close());

  for (const transport of transports)
    it(`wraps events, timers and schedules in their transactions, in the order added, ${transport}`, async function () {
      services = await Services.create(this, transport);
      const shop = services.open();
      const around =
        (name: string): Middleware<pg.PoolClient> =>
        async ({ consumer, events: [{ subject }], attempt, tx }, next) => {
          await note(tx, `${subject} ${name}(${consumer} ${attempt}`);
          await next();
          await note(tx, `${subject} ${name})`);
        };
      const handler = ({ subject }: { subject: string }, tx: pg.PoolClient, { attempt }: { attempt: number }) =>
        attempt === 1 ? Promise.reject(new Error('first')) : note(tx, `${subject} handler`);
      shop.use(around('a')).on('own.*', handler);
      shop.consumer('mail').use(around('b')).on('mail.*', handler).cron('tick', { pattern: '* * * * * *' }, handler);
      await shop.use(around('c')).start();
      await services.publish(shop, ['event'], 'own.made');
      await services.publish(shop, ['mail'], 'mail.made');
      await services.database.transaction(async (tx) => {
        await shop.schedule(tx, { key: 'a', inMs: 0, type: 'own.due', subject: 'timer', data: {} });
        await shop.schedule(tx, { key: 'b', inMs: 0, type: 'mail.due', subject: 'named', data: {}, consumer: 'mail' });
      });
      const own = ['a(shop 2', 'c(shop 2', 'handler', 'c)', 'a)'];
      const mail = ['a(shop.mail 2', 'b(shop.mail 2', 'c(shop.mail 2', 'handler', 'c)', 'b)', 'a)'];
      for (const [subject, steps] of Object.entries({ event: own, timer: own, mail, named: mail, tick: mail })) {
        const read = async () => (await services.effects()).filter((text) => text.startsWith(subject));
        await until(async () => (await read()).length > 0);
        expect((await read()).slice(0, steps.length)).to.deep.equal(steps.map((step) => `${subject} ${step}`));
      }
    });
});
