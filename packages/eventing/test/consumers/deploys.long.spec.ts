import { Arrivals, withChannel } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import { Services, textOf, writeEffect } from '../support/services.js';
import { commitsEachHandlerOnce } from './changed-handlers.js';

commitsEachHandlerOnce([
  ['ab!', 'ba', 'ab'],
  ['ba!c', 'ac', 'bac'],
]);

describe('A deploy', () => {
  let services: Services;
  beforeEach(async function () {
    services = await Services.create(this, 'on RabbitMQ');
  });
  afterEach(() => services.close());

  it('brings a new type back to a new instance without a retry queue, and lets other events pass it', async () => {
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

  it('keeps the order of a subject in one instance while its prefetch grows', async () => {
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
