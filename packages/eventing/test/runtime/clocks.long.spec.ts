import { until } from '@ordermill/testbed';
import { expect } from 'chai';
import sinon from 'sinon';
import { eventsTable } from '../../src/queue/events.js';
import { JobStore } from '../../src/queue/store.js';
import { Services } from '../support/services.js';

const hour = 3_600_000;

for (const [side, skew] of Object.entries({ behind: -2 * hour, 'ahead of': 2 * hour }))
  describe(`A process whose clock is ${side} that of the database`, () => {
    let services: Services;
    beforeEach(async function () {
      services = await Services.create(this, 'on PostgreSQL');
    });
    afterEach(() => services.close());

    /** Shifts the clock only inside the test, because Mocha may read the same clock to decide whether a hook has timed out. */
    const withSkew = (test: () => Promise<void>) => (): Promise<void> => {
      const { now } = Date;
      sinon.replace(Date, 'now', () => now() + skew);
      return test().finally(() => sinon.restore());
    };

    it(
      'counts inMs by the clock of the database, also for the time of the event',
      withSkew(async () => {
        const shop = services.open();
        for (const consumer of [shop, shop.consumer('mail')])
          consumer.on('mail.due', ({ subject, time }, tx) =>
            tx.query('insert into effect (text) values ($1)', [`${subject} ${time}`]),
          );
        await shop.start();
        const { rows } = await services.database.transaction(async (tx) => {
          for (const consumer of [undefined, 'mail'])
            for (const inMs of [0, hour]) {
              const key = `${consumer}-${inMs}`;
              await shop.schedule(tx, { consumer, key, inMs, type: 'mail.due', subject: key, data: {} });
            }
          return tx.query<{ key: string; due: Date; hours: number }>(
            `select key, due, round(extract(epoch from due - now()) / 3600)::integer as hours
           from (select key, due from eventing.timers union all select key, due from eventing.jobs) timer order by due`,
          );
        });
        expect(rows.map(({ hours }) => hours)).to.deep.equal([0, 0, 1, 1]);
        expect(await services.effects(2)).to.have.members(rows.slice(0, 2).map(({ key, due }) => `${key} ${due.toISOString()}`));
      }),
    );

    it(
      'learns by its own clock how far a claim has come in a backlog',
      withSkew(async () => {
        const web = services.open({ subscribers: { 'shop.mail': ['thing.made'] } });
        await web.start();
        await services.publish(web, ['a1', 'b1']);
        await until(
          async () => (await services.pool.query(`update eventing.jobs set due = now() - interval '1 hour'`)).rowCount === 2,
        );
        const hoursAgo: number[] = [];
        const onClaimed = (time: number): void => void hoursAgo.push(Math.round((Date.now() - time) / hour));
        const store = new JobStore({ database: services.database, table: eventsTable, consumer: 'shop.mail' });
        onClaimed((await store.claim(1, 1_000)).claimedUpTo);
        expect(hoursAgo).to.deep.equal([1]);
      }),
    );
  });
