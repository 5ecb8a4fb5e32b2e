import { once } from 'node:events';
import { expect } from 'chai';
import type pg from 'pg';
import { InvalidValue } from '../../src/index.js';
import { Arrivals, withChannel } from '../../src/testing/index.js';
import { gate, Services, textOf, writeEffect } from '../support/services.js';
import { until } from '../support/test-log.js';

describe('A deploy', () => {
  let services: Services;
  beforeEach(async function () {
    services = await Services.create(this, 'on RabbitMQ');
  });
  afterEach(() => services.close());

  describe('between the attempts of handlers without a transaction', () => {
    const patterns: Record<string, string> = { a: 'thing.made', b: 'thing.*', c: 'thing.made', '!': '#' };
    /** Each letter is a handler that writes itself. `!` never ends. */
    const run = async (handlers: string, onHang = () => {}) => {
      const eventing = services.open();
      const consumer = eventing.consumer('labels', { transaction: false });
      for (const text of handlers)
        consumer.on(patterns[text] ?? '', (_event, { transaction }) => {
          if (text !== '!') return transaction((tx) => writeEffect({ data: { text } }, tx));
          onHang();
          return gate().opened;
        });
      await eventing.start();
      return eventing;
    };
    const records = async () =>
      (await services.pool.query<{ id: string }>('select id from eventing.inbox')).rows.map(({ id }) => id);

    const deploys = [
      ['a!', 'a', 'a'],
      ['a!', 'ba', 'ab'],
      ['ab!', 'ba', 'ab'],
      ['ba!c', 'ac', 'bac'],
    ] as const;
    for (const [before, after, effects] of deploys)
      for (const isOld of [false, true])
        it(`commits each once, from ${before} to ${after}${isOld ? ', with the records of dc502a1' : ''}${before === 'a!' ? '' : ' @long'}`, async () => {
          const hanging = gate();
          const first = await run(before, hanging.open);
          await services.publish(first, ['x']);
          await hanging.opened;
          await first.stop({ timeoutMs: 0 });
          // dc502a1 named a record by the handler's position.
          if (isOld)
            for (const [position, text] of before.slice(0, before.indexOf('!')).split('').entries())
              await services.pool.query('update eventing.inbox set id = replace(id, $1, $2)', [
                ` ${patterns[text]} rank 0`,
                ` ${patterns[text]} ${position}`,
              ]);
          expect(await records()).to.have.length(before.indexOf('!'));
          expect((await records()).every((id) => id.includes(' rank '))).to.equal(!isOld);
          await run(after);
          await until(async () => (await records()).some((id) => !id.includes(' ')));
          expect((await services.effects()).join('')).to.equal(effects);
        });
  });

  it('aborts a handler after the timeout of stop(), closes its tx, and costs no attempt and no crash', async () => {
    const attempts = new Arrivals<number>();
    const late = new Arrivals<string>();
    const hang = async (
      event: { data: unknown },
      tx: pg.PoolClient,
      { attempt, signal }: { attempt: number; signal: AbortSignal },
    ) => {
      await writeEffect(event, tx);
      attempts.add(attempt);
      await once(signal, 'abort');
      late.add(await writeEffect(event, tx).then(String, () => 'rejected'));
    };
    const options = { retry: { attempts: 1, delays: [] } };
    // More stops than the crashes that make a dead letter.
    for (let stops = 1; stops <= 6; stops += 1) {
      const eventing = services.open(options).on('thing.*', hang);
      await eventing.start();
      if (stops === 1) await services.publish(eventing, ['a']);
      await attempts.count(stops);
      const stopping = eventing.stop({ timeoutMs: 0 });
      await eventing.stop('SIGTERM');
      expect(late.all).to.deep.equal(Array(stops).fill('rejected'));
      expect((await services.pool.query('select from eventing.tries')).rowCount).to.equal(0);
      await stopping;
    }
    await services.open(options).on('thing.*', writeEffect).start();
    expect(await services.effects(1)).to.deep.equal(['a']);
    expect(attempts.all).to.deep.equal(Array(6).fill(1));
  });

  it('is ready from start() to stop(), and goes on after a stop() with a bad timeout', async () => {
    const eventing = services.open().on('thing.*', writeEffect);
    expect(await eventing.status()).to.include({ ready: false });
    await eventing.start();
    expect(await eventing.stop({ timeoutMs: -1 }).catch((error: unknown) => error)).to.be.instanceOf(InvalidValue);
    expect(await eventing.status()).to.include({ ready: true });
    const stopping = eventing.stop();
    expect(await eventing.status()).to.include({ ready: false });
    expect(await eventing.start()).to.include({ ready: true });
    await Promise.all([stopping, eventing.stop(), eventing.start(), eventing.stop()]);
    expect(await eventing.status()).to.include({ ready: false });
  });

  it('names the events that wait for a renamed consumer, in its queue and in the database', async () => {
    const before = services.open();
    const begun = gate();
    before.consumer('mail').on('thing.*', () => undefined);
    before.consumer('stock', { ordered: true }).on('stock.*', () => (begun.open(), gate().opened));
    await before.start();
    await services.publish(before, ['a'], 'stock.counted');
    await begun.opened;
    await before.stop({ timeoutMs: 0 });
    const after = services.open();
    after.consumer('letters').on('thing.*', writeEffect);
    expect((await after.start()).problems).to.deep.equal([]);
    await services.publish(after, ['b']);
    await services.pool.query(`update eventing.held_subjects set due = due - interval '15 seconds'`);
    await until(async () => (await after.status()).problems.length === 2);
    const { problems, ready } = await after.status();
    expect([ready, ...problems.map(({ code }) => code)]).to.deep.equal([true, 'consumer_missing', 'consumer_missing']);
    expect(JSON.stringify(problems))
      .to.include('database for the consumer shop.stock')
      .and.include(`${services.namespace}.shop.mail: 1`);
  });

  it('brings a new type back to a new instance without a retry queue, and lets other events pass it @long', async () => {
    const options = { concurrency: 1, retry: { attempts: 1, delays: [] } };
    const subscribers = { shop: ['news.*'] };
    const old = services.open({ ...options, subscribers }).on('thing.*', writeEffect);
    await old.start();
    const news = Array.from({ length: 10 }, (_, n) => `news${n}-`);
    await services.publish(old, news, 'news.made');
    await services.publish(old, ['known']);
    expect(await services.effects(1)).to.deep.equal(['known']);
    await services.errors.until((errors) => errors.filter((error) => error.includes('no handler')).length > news.length);
    const attempts: number[] = [];
    const next = services
      .open(options)
      .on('news.*', (event, tx, { attempt }) => (attempts.push(attempt), writeEffect(event, tx)));
    await next.start();
    await old.stop();
    expect((await services.effects(11)).slice(1)).to.have.members(news);
    expect(attempts).to.deep.equal(Array(10).fill(1));
    const queue = `${services.namespace}.shop.retry.5000`;
    const found = await withChannel(services.broker ?? '', (channel) => channel.checkQueue(queue)).catch(String);
    expect(found).to.include('NOT_FOUND');
  });

  for (const [prefetch, held] of [
    [undefined, 4],
    [7, 7],
  ] as const)
    it(`leaves a backlog of slow events to a new instance (prefetch: ${prefetch})`, async () => {
      const { open, opened } = gate();
      const slow = services.open({ concurrency: 2, prefetch }).on('thing.*', () => opened);
      await slow.start();
      await services.publish(
        slow,
        Array.from({ length: 30 }, (_, n) => `s${n}-`),
      );
      const waiting = () => withChannel(services.broker ?? '', (channel) => channel.checkQueue(`${services.namespace}.shop`));
      // The first message of a connection comes alone.
      await until(async () => (await slow.status()).pending === 0 && (await waiting()).messageCount <= 29 - held);
      await services.open().on('thing.*', writeEffect).start();
      expect(await services.effects(29 - held)).to.have.length(29 - held);
      open();
    });

  it('keeps the order of a subject in one instance while its prefetch grows @long', async () => {
    const seen = new Arrivals<string>();
    const eventing = services.open({ subscribers: { 'shop.fast': ['thing.*'] } });
    await eventing.start();
    const texts = Array.from({ length: 300 }, (_, n) => `${'abcdefghij'.charAt(n % 10)}${n}`);
    await services.publish(eventing, texts);
    await eventing.stop();
    eventing.consumer('fast', { transaction: false }).on('thing.*', (event) => seen.add(textOf(event)));
    await eventing.start();
    const bySubject = (all: readonly string[]) => all.toSorted((a, b) => a.charCodeAt(0) - b.charCodeAt(0));
    expect(bySubject(await seen.count(300))).to.deep.equal(bySubject(texts));
  });
});
