import { inspect } from 'node:util';
import { Arrivals } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import { createEventing, type DatabaseClient, InvalidValue } from '../../src/index.js';

const unused = () => Promise.reject(new Error('not used'));
const database: DatabaseClient = { query: unused, queryIn: unused, transaction: unused };
const create = (options: object = {}) => createEventing({ service: 'billing', database, broker: 'amqp://localhost', ...options });

describe('Options', () => {
  const ofBoth = [
    { concurrency: 0 },
    { concurrency: '6' },
    { timeoutMs: NaN },
    { timeoutMs: 2 ** 31 },
    { retry: 3 },
    { retry: { attempts: 0 } },
    { retry: { delays: [-1] } },
    { retry: { delay: [] } },
  ];
  const ofService = [
    { namespace: 'a.b' },
    { namespace: 'amq' },
    { broker: [] },
    { tls: {} },
    { maxTransactions: 1.5 },
    { encode: 'json' },
    { events: 5 },
    { events: { 'a.b': {} } },
    { migrate: 'false' },
    { reportUnrouted: 'no' },
    { retention: { inboxMs: 0 } },
    { subscribers: { mail: 'a.*' } },
    { subscribers: { 'mail.dlq': [] } },
    { subscribers: { mail: { ordered: true } } },
  ];
  const ofConsumer = [
    { concurency: 6 },
    { transaction: 'false' },
    { batchSize: 0 },
    { ordered: 1 },
    { exchange: '' },
    { decode: {} },
  ];
  const naming = (options: object) => new RegExp(`^${Object.keys(options).join()}\\b`);

  for (const options of [...ofBoth, ...ofService])
    it(`of a service: ${inspect(options)} is refused by name`, () => {
      expect(() => create(options)).to.throw(InvalidValue, naming(options));
    });

  for (const options of [...ofBoth, ...ofConsumer] as object[])
    it(`of a consumer: ${inspect(options)} is refused by name`, () => {
      expect(() => create().consumer('mail', options)).to.throw(InvalidValue, naming(options));
    });

  it('that createEventing does not know are reported', async () => {
    const errors = new Arrivals<unknown>();
    create({ namespac: 'acme', onError: (error: unknown) => errors.add(error) });
    expect(String(await errors.count(1))).to.include('namespac: is not an option');
  });

  it('allow no consumer whose queue another one has', () => {
    const eventing = create();
    eventing.consumer('mail');
    for (const name of ['mail', 'dlq', 'retry', 'a.b', ''])
      expect(() => eventing.consumer(name), name).to.throw(InvalidValue, /^name:/);
  });

  it('allow onBatch only alone and with transactions', () => {
    const detached: object = { transaction: false };
    expect(() => create().consumer('a').on('a', unused).onBatch('b', unused)).to.throw(InvalidValue, 'onBatch');
    expect(() => create().consumer('a', detached).onBatch('b', unused)).to.throw(InvalidValue, 'transaction');
  });
});
