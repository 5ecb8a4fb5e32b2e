import { until } from '@ordermill/testbed';
import { expect } from 'chai';
import { z } from 'zod';
import { type ErrorContext, InvalidValue } from '../../src/index.js';
import { yearly } from '../features/cron/report-schedule.js';
import { Services, transports, writeEffect } from '../support/services.js';

const text = z.object({ text: z.string() });
/** As a program without types passes them. */
const strict = { events: { 'thing.made': text, 'thing.sold': text } as never, strict: true };

describe('A strict service', () => {
  let services: Services;
  afterEach(() => services.close());

  it('refuses types that events lacks, but not the names of schedules', async function () {
    services = await Services.create(this);
    const shop = services.open(strict);
    const mail = shop.consumer('mail');
    for (const type of ['thing.mad', 'other.*', 'constructor'])
      for (const add of [() => shop.on(type, writeEffect), () => mail.onBatch(type, () => undefined)])
        expect(add).to.throw(InvalidValue, `type: the option events has no "${type}"`);
    await shop.cron('nightly', yearly, writeEffect).start();
    await services.database.transaction(async (tx) => {
      for (const type of ['thing.mad', 'thing.*']) {
        const event = { type, subject: 'a', data: { text: 'a' } };
        for (const write of [() => shop.publish(tx, event), () => shop.schedule(tx, { ...event, key: 'a', inMs: 0 })])
          expect(await write().catch(String)).to.include(`InvalidValue: type: the option events has no "${type}"`);
      }
    });
    expect(() => services.open({ strict: true })).to.throw(InvalidValue, 'strict: needs the option events');
  });

  for (const transport of transports)
    it(`subscribes only to the types of events that a pattern matches, ${transport}`, async function () {
      services = await Services.create(this, transport);
      const contexts: ErrorContext[] = [];
      const shop = services.open({ onError: (_, context) => contexts.push(context) });
      await services
        .open({ ...strict, service: 'worker' })
        .on('thing.*', writeEffect)
        .start();
      await shop.start();
      for (const type of ['thing.lost', 'thing.made', 'thing.sold']) await services.publish(shop, [type], type);
      expect(await services.effects(2)).to.have.members(['thing.made', 'thing.sold']);
      await until(() => contexts.some(({ part, event }) => part === 'relay' && event?.type === 'thing.lost'));
    });

  it('keeps another type from its handlers when the queue still receives it', async function () {
    services = await Services.create(this, 'on PostgreSQL');
    const shop = services.open({ ...strict, service: 'worker' }).on('thing.*', writeEffect);
    const other = services.open({ subscribers: { worker: ['thing.*'] } });
    await Promise.all([shop.start(), other.start()]);
    await services.publish(other, ['a'], 'thing.lost');
    await until(() => services.errors.all.some((error) => error.includes('no handler for "thing.lost"')));
    expect(await services.effects()).to.deep.equal([]);
  });
});
