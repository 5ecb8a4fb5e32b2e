import { testEvent } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import { decodeEnvelope, encodeEvent } from '../../src/core/codec.js';
import { checkEvent, checkService } from '../../src/core/validation.js';

const check = (data: object, type = 'cart.filled', namespace?: string): Promise<string> =>
  checkEvent({ type, subject: 'c', data }, () => undefined, namespace).then(() => 'valid', String);

const wrapped = (times: number, wrap: (inner: object) => object): object =>
  Array.from({ length: times }).reduce<object>((inner) => wrap(inner), {});

describe('checkEvent', () => {
  const newCart = () => {
    const cart = { items: [] as object[] };
    cart.items = [1, 2, 3].map((n) => ({ n, cart }));
    return cart;
  };

  it('names the reference that points back to an entity', async () => {
    expect(await check(newCart())).to.match(/^InvalidValue: .*'cart' closes the circle.*toJSON/s);
  });

  it('takes such an entity with toJSON, and objects that are referenced twice', async () => {
    const cart = Object.assign(newCart(), { toJSON: () => ({ items: 3 }) });
    expect(await check({ cart, shared: wrapped(5, (inner) => [inner, inner]) })).to.equal('valid');
  });

  it('refuses small data whose JSON would fill the memory', async () => {
    const text = 'x'.repeat(500_000);
    for (const data of [
      wrapped(60, (inner) => ({ left: inner, right: inner })),
      { texts: Array.from({ length: 100_000 }, () => text) },
      { file: Buffer.alloc(200 * 2 ** 20) },
      { files: [new Uint8Array(200 * 2 ** 20)] },
      { sparse: Object.assign([], { 100_000_000: 1 }) },
    ])
      expect(await check(data)).to.equal('InvalidValue: data: must have at most 1 MiB as JSON');
  });

  it('runs a getter once, and lets a long list choose its own JSON', async () => {
    let reads = 0;
    const list = Object.assign([], { length: 2 ** 21, toJSON: () => 'many' });
    const data = Object.defineProperty({ list }, 'id', { enumerable: true, get: () => (reads += 1) });
    const checked = await checkEvent({ type: 'cart.filled', subject: 'c', data }, () => undefined, undefined);
    expect(checked.data).to.deep.equal({ list: 'many', id: 1 });
  });

  it('takes exactly 1 MiB', async () => {
    const ofBytes = (bytes: number) => ({ a: 'x'.repeat(bytes - '{"a":""}'.length), omitted: undefined });
    expect(await check(ofBytes(2 ** 20))).to.equal('valid');
    expect(await check(ofBytes(2 ** 20 + 1))).to.include('at most 1 MiB');
  });

  it('takes as many levels as a subscriber reads', async () => {
    const data = wrapped(998, (inner) => ({ sibling: {}, inner }));
    expect(await check(data)).to.equal('valid');
    expect(() => decodeEnvelope({}, encodeEvent({ ...testEvent('stock.moved', 's', 1), data }))).not.to.throw();
    expect(await check({ data })).to.equal('InvalidValue: data: is nested too deeply');
  });

  it('names a field that is a BigInt', async () => {
    expect(await check({ owner: { account: 1n } })).to.include('"account" is a BigInt');
  });
});

describe('Names of the shop', () => {
  it('are reserved in the default namespace, and the error names the option', async () => {
    expect(() => checkService('order')).to.throw('option namespace');
    expect(await check({}, 'order.created')).to.include('option namespace');
  });

  it('are free in another namespace', async () => {
    expect(() => checkService('order', 'acme')).not.to.throw();
    expect(await check({}, 'order.created', 'acme')).to.equal('valid');
  });
});
