import { readFile } from 'node:fs/promises';
import { runInThisContext } from 'node:vm';
import { until } from '@ordermill/testbed';
import { expect } from 'chai';
import type pg from 'pg';
import { z } from 'zod';
import type { CloudEvent } from '../../src/index.js';
import { Services } from '../support/services.js';

const guide = await readFile(new URL('../../../../../docs/guides/library/change-an-event.md', import.meta.url), 'utf8');
const eventsOfGuide = runInThisContext(`(z) => { ${/^```js\n([^]*?)^```$/m.exec(guide)?.[1]} return events; }`) as (
  zod: unknown,
) => never;

const type = 'invoice.created';
const version1 = { events: { [type]: z.object({ total: z.string() }) } as never };
const version2 = { events: eventsOfGuide(z) };
const old = { type, subject: 'old', data: { total: '1.00' } };
const inDollars = (subject: string) => ({ type, subject, data: { total: '1.00', currency: 'USD' } });

const record = ({ subject, data, dataschema }: CloudEvent, tx: pg.PoolClient) =>
  tx.query('insert into effect (text) values ($1)', [
    `${subject} ${(data as { currency?: string }).currency} ${dataschema.slice(-2)}`,
  ]);

describe('An event with versions', () => {
  let services: Services;
  beforeEach(async function () {
    services = await Services.create(this, 'on PostgreSQL');
  });
  afterEach(() => services.close());

  it('is upcast only if an older version has published it, or has set its timer', async () => {
    const before = services.open(version1);
    const after = services.open(version2).on(type, record);
    after.consumer('timers').on(type, (event, tx) => event.timerkey && record(event, tx));
    await after.start();
    await services.database.transaction(async (tx) => {
      await before.publish(tx, old);
      await before.schedule(tx, { ...old, subject: 'old-timer', key: 'a', inMs: 0 });
      await after.publish(tx, inDollars('single'));
      await after.publish(tx, [inDollars('first'), inDollars('second')]);
      await after.schedule(tx, { ...inDollars('timer'), key: 'b', inMs: 0 });
      await after.schedule(tx, { ...inDollars('named-timer'), key: 'c', inMs: 0, consumer: 'timers' });
    });
    expect(await services.effects(7)).to.have.members([
      ...['old', 'old-timer'].map((subject) => `${subject} EUR v2`),
      ...['single', 'first', 'second', 'timer', 'named-timer'].map((subject) => `${subject} USD v2`),
    ]);
  });

  it('waits for an instance that knows its version, without using up an attempt', async () => {
    const worker = { service: 'worker', retry: { attempts: 1, delays: [100] } };
    const before = services.open({ ...version1, ...worker }).on(type, record);
    const publisher = services.open(version2);
    await before.start();
    await publisher.start();
    await services.database.transaction((tx) => publisher.publish(tx, inDollars('new')));
    await until(() => services.errors.all.some((error) => error.includes(`${type} v2 is newer than v1`)));
    await before.advance(1_000);
    await before.stop();
    await services
      .open({ ...version2, ...worker })
      .on(type, record)
      .start();
    expect(await services.effects(1)).to.deep.equal(['new USD v2']);
  });

  it('is upcast for a saga, and keeps its version as a stored compensation', async () => {
    const deploy = async (version: typeof version1, invoice: object) => {
      const eventing = services.open(version).on(type, record);
      eventing
        .saga('billing', { steps: ['open'] })
        .start('thing.made', (_event, begin) => void begin('open').undoWith(type, invoice))
        .on('open', 'thing.lost', (_event, saga) => saga.fail('lost'))
        .on('failed', type, (event, saga) => record({ ...event, subject: `saga-${event.subject}` }, saga.tx));
      await eventing.start();
      return eventing;
    };
    const before = await deploy(version1, old.data);
    await services.publish(before, ['old']);
    await before.idle();
    await before.stop();

    const after = await deploy(version2, inDollars('').data);
    await services.publish(after, ['new']);
    await after.idle();
    await services.publish(after, ['old', 'new'], 'thing.lost');
    expect(await services.effects(4)).to.have.members(['old EUR v2', 'new USD v2', 'saga-old EUR v2', 'saga-new USD v2']);
  });
});
