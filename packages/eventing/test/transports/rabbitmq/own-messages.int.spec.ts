import { until } from '@ordermill/testbed';
import { message, withChannel } from '@ordermill/testbed/eventing';
import type { Options } from 'amqplib';
import { expect } from 'chai';
import { RabbitMqEventBus, type RabbitMqOptions } from '../../../src/transports/rabbitmq/bus.js';
import { checkProperties } from '../../../src/transports/rabbitmq/fields.js';
import { senderHeaders } from '../../../src/transports/rabbitmq/messages.js';
import { outcomesOf, peek } from '../../support/rabbitmq.js';
import { Services, writeEffect } from '../../support/services.js';

const circular: Record<string, unknown> = {};
Object.assign(circular, { left: circular, right: circular });

const badHeaders = [
  NaN,
  Infinity,
  -Infinity,
  -1e300,
  1n,
  () => 1,
  Symbol('a'),
  [undefined],
  { deep: [Infinity] },
  circular,
  'x'.repeat(70_000),
  { '!': 'double', value: NaN },
  { '!': 'float', value: 1e60 },
  { '!': 'int8', value: 128 },
  { '!': 'colour', value: 1 },
  { ['k'.repeat(256)]: 1 },
];
const goodHeaders = [
  0,
  -1.5,
  1e300,
  2 ** 53,
  'text',
  true,
  null,
  undefined,
  new Date(),
  Buffer.from('a'),
  [1, [{ a: 'b' }]],
  { '!': 'timestamp', value: 5 },
  { '!': 'long', value: 5n },
  { '!': 'decimal', value: { places: 2, digits: 199 } },
];
const bad = [
  ...badHeaders.map((value) => ({ headers: { value } })),
  { headers: { CC: 'a' } },
  { headers: 'a' },
  { priority: 256 },
  { timestamp: 1.5 },
  { messageId: 7 },
  { type: 'é'.repeat(128) },
  { expiration: -1 },
  { expiration: 'soon' },
  { expiration: 1e15 },
] as readonly Options.Publish[];
const good = [
  ...goodHeaders.map((value) => ({ headers: { value } })),
  { priority: 255 },
  { timestamp: 0 },
  { expiration: 60_000 },
  { expiration: '60000' },
  { CC: 'a' },
  { appId: null },
] as readonly Options.Publish[];

describe('Messages in a format of your own', () => {
  let services: Services | undefined;
  const buses: RabbitMqEventBus[] = [];
  afterEach(async () => {
    for (const bus of buses.splice(0)) await bus.close();
    await services?.close();
    services = undefined;
  });

  const openBus = async (test: Mocha.Context, options: Partial<RabbitMqOptions> = {}, query = '') => {
    const { broker = '', namespace } = (services ??= await Services.create(test, 'on RabbitMQ'));
    const bus = new RabbitMqEventBus({
      urls: [broker + query],
      topology: { namespace, services: {}, retryDelays: [] },
      ...options,
    });
    buses.push(bus);
    return bus;
  };
  const eventsFor = (items: readonly unknown[]) => items.map((_, index) => message(`${index}`));

  it('are refused for each property that AMQP cannot carry, and copies leave out such a header', () => {
    for (const [index, properties] of bad.entries()) expect(() => checkProperties(properties), `${index}`).to.throw(TypeError);
    for (const value of badHeaders) expect(senderHeaders({ headers: { value, kept: 1 } })).to.deep.equal({ kept: 1 });
    for (const value of goodHeaders) expect(senderHeaders({ headers: { value } })).to.deep.equal({ value });
  });

  it('reach RabbitMQ with all other properties, and no error closes the connection', async function () {
    const all = [...bad, ...good];
    const errors: unknown[] = [];
    const encode: RabbitMqOptions['encode'] = ({ subject }) => ({ body: '', properties: all[Number(subject)] });
    const outcomes = await outcomesOf(await openBus(this, { encode, onError: (error) => errors.push(error) }), eventsFor(all));
    expect(outcomes.map((outcome) => outcome.split(': ', 2).join(': '))).to.deep.equal([
      ...bad.map(() => 'RefusedEvent: encode failed'),
      ...good.map(() => 'published'),
    ]);
    expect(errors).to.deep.equal([]);
  });

  it('are refused alike without a broker', async function () {
    services = await Services.create(this);
    const eventing = services.open({
      encode: (event) => ({
        body: JSON.stringify(event),
        properties: { headers: { n: event.subject === 'bad' ? Infinity : 1 } },
      }),
    });
    await eventing.on('thing.made', writeEffect).start();
    await services.publish(eventing, ['bad1', 'good1']);
    await until(async () => (await eventing.status()).problems.some(({ code }) => code === 'event_refused'));
    expect(await services.effects(1)).to.deep.equal(['good1']);
  });

  it('are refused alone when RabbitMQ closes the connection because of one', async function () {
    const encode: RabbitMqOptions['encode'] = ({ subject }) => ({
      body: '',
      properties: { headers: { text: 'x'.repeat(subject === '1' ? 20_000 : 1) } },
    });
    const outcomes = await outcomesOf(await openBus(this, { encode }, '?frame_max=8192'), eventsFor([0, 1, 2]));
    expect(outcomes.map((outcome) => outcome.split(':')[0])).to.deep.equal(['published', 'RefusedEvent', 'published']);
  });

  it('have no content type after a retry and as a dead letter, if they had none', async function () {
    const { broker = '', namespace } = (services = await Services.create(this, 'on RabbitMQ'));
    const seen: unknown[] = [];
    const eventing = services.open({ encode: () => ({ body: 'a' }) });
    eventing
      .consumer('own', {
        retry: { attempts: 1, delays: [50] },
        decode: ({ properties }) => ({ id: `${seen.push(properties.contentType)}`, type: 'thing.made', data: {} }),
      })
      .on('thing.made', () => Promise.reject(new Error('no')));
    await eventing.start();
    await services.publish(eventing, ['a1']);
    const [letter] = await withChannel(broker, (channel) => peek(channel, `${namespace}.shop.own.dlq`, 1));
    expect(seen.length).to.be.above(1);
    expect(new Set([...seen, letter?.properties.contentType])).to.deep.equal(new Set([undefined]));
  });

  it('wait for a subscriber that is listed for their exchange; one that is listed for another is reported', async function () {
    const { broker = '', namespace } = (services = await Services.create(this, 'on RabbitMQ'));
    const exchange = `${namespace}.store`;
    await withChannel(broker, (channel) => channel.assertExchange(exchange, 'topic'));
    const errors: string[] = [];
    const bus = await openBus(this, {
      topology: {
        namespace,
        services: { own: ['#'], usual: ['#'], other: ['other.*'] },
        exchanges: { own: exchange },
        retryDelays: [],
      },
      encode: () => ({ exchange, body: 'a' }),
      onError: (error) => errors.push(String(error)),
    });
    await outcomesOf(bus, eventsFor([0, 1]));
    await withChannel(broker, (channel) => peek(channel, `${namespace}.own`, 2));
    expect(errors.map((error) => /subscribers: (\w+) is listed/.exec(error)?.[1])).to.deep.equal(['usual']);
  });
});
