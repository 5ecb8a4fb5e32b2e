import { until } from '@ordermill/testbed';
import { expect } from 'chai';
import type pg from 'pg';
import { cancelTimer } from '../../src/event-sourcing/internal.js';
import type { CloudEvent, Eventing } from '../../src/index.js';
import { gate, Services, textOf } from '../support/services.js';

const hour = 3_600_000;

describe('The key of a timer', () => {
  let services: Services;
  let shop: Eventing<pg.PoolClient>;
  /** The handler of each key. Tests use different keys, so that they can share a service. */
  const handlers = new Map<string, (text: string, inTransaction: InTransaction) => Promise<unknown>>();
  type InTransaction = (work: (tx: pg.PoolClient) => Promise<unknown>) => Promise<unknown>;

  before(async function () {
    services = await Services.create(this, 'on PostgreSQL');
    shop = services.open();
    const handle = (event: CloudEvent, inTransaction: InTransaction) =>
      handlers.get(event.subject)?.(textOf(event), inTransaction);
    for (const consumer of [shop, shop.consumer('named')]) consumer.on('due', (event, tx) => handle(event, (work) => work(tx)));
    shop.consumer('detached', { transaction: false }).on('due', (event, { transaction }) => handle(event, transaction));
    await shop.start();
  });
  after(() => services.close());
  afterEach(() => expect(services.errors.all).to.deep.equal([]));

  const set = (tx: pg.PoolClient, consumer: string | undefined, key: string, text: string, inMs: number) =>
    shop.schedule(tx, { consumer, key, inMs, type: 'due', subject: key, data: { text } });
  const commit: InTransaction = (work) => services.database.transaction(work);
  const stored = async (key: string): Promise<string[]> => {
    const text = `select data ->> 'text' as text from eventing.timers where key = $1 union all
                  select convert_from(body, 'UTF8')::json #>> '{data,text}' from eventing.jobs where key = $1`;
    return (await services.pool.query<{ text: string }>(text, [key])).rows.map((row) => row.text);
  };
  const untilOneWaits = () =>
    until(async () => {
      const text = `select from pg_stat_activity where datname = current_database() and wait_event_type = 'Lock'`;
      return (await services.pool.query(text)).rowCount === 1;
    });

  const changes = {
    'set without a consumer': (tx: pg.PoolClient, key: string, text: string) => set(tx, undefined, key, text, hour),
    'set with a consumer': (tx: pg.PoolClient, key: string, text: string) => set(tx, 'named', key, text, hour),
    cancel: (tx: pg.PoolClient, key: string) => shop.cancel(tx, key),
  };

  it('makes transactions take turns, so that the later commit wins', async () => {
    for (const [firstName, first] of Object.entries(changes))
      for (const [secondName, second] of Object.entries(changes)) {
        const key = `${firstName}, then ${secondName}`;
        let later: Promise<unknown> | undefined;
        await commit(async (tx) => {
          await first(tx, key, 'first');
          later = commit((other) => second(other, key, 'second'));
          await untilOneWaits();
        });
        const result = await later;
        expect(await stored(key), key).to.deep.equal(secondName === 'cancel' ? [] : ['second']);
        if (secondName === 'cancel') expect(result, key).to.equal(firstName !== 'cancel');
      }
  });

  for (const consumer of [undefined, 'named', 'detached']) {
    const kind = `with ${consumer ? `the consumer "${consumer}"` : 'no consumer'}`;

    for (const who of ['the service', 'an operator'])
      it(`is cancelled by ${who} although its handler has set it again and not committed yet, ${kind}`, async () => {
        const [key, hasSet, end] = [`repeats ${who} ${consumer}`, gate(), gate()];
        handlers.set(key, (_, inTransaction) =>
          inTransaction(async (tx) => {
            await set(tx, consumer, key, 'next', hour);
            hasSet.open();
            await end.opened;
          }),
        );
        await commit((tx) => set(tx, consumer, key, 'first', 0));
        await hasSet.opened;
        const cancelling =
          who === 'the service' ? commit((tx) => shop.cancel(tx, key)) : cancelTimer(services.database, 'shop', key);
        await untilOneWaits();
        end.open();
        expect([await cancelling, await stored(key)]).to.deep.equal([true, []]);
      });

    for (const outside of ['replaced', 'cancelled'])
      it(`is left alone by a handler whose timer was ${outside} meanwhile, ${kind}`, async () => {
        const [key, calls, end] = [`${outside} ${consumer}`, [] as string[], gate()];
        handlers.set(key, async (text, inTransaction) => {
          if (calls.push(text) > 1) return;
          await end.opened;
          await inTransaction(async (tx) => {
            calls.push(`cancel: ${await shop.cancel(tx, key)}`);
            await set(tx, consumer, key, 'daily', hour);
          });
        });
        await commit((tx) => set(tx, consumer, key, 'daily', 0));
        await until(() => calls.length === 1);
        await commit((tx) => (outside === 'replaced' ? set(tx, consumer, key, 'asked', 100) : shop.cancel(tx, key)));
        end.open();
        await until(() => calls.length === (outside === 'replaced' ? 3 : 2));
        await shop.idle();
        expect(calls).to.have.members(['daily', 'cancel: false', ...(outside === 'replaced' ? ['asked'] : [])]);
        expect(await stored(key)).to.deep.equal([]);
      });

    it(`can be set several times by its own handler, ${kind}`, async () => {
      const key = `twice ${consumer}`;
      handlers.set(key, (_, inTransaction) =>
        inTransaction(async (tx) => {
          for (const text of ['second', 'third']) await set(tx, consumer, key, text, hour);
        }),
      );
      await commit((tx) => set(tx, consumer, key, 'first', 0));
      await shop.idle();
      expect(await stored(key)).to.deep.equal(['third']);
    });
  }
});
