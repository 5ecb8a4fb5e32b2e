import { inspect } from 'node:util';
import { expect } from 'chai';
import { decodeWith } from '../../src/consumers/decode.js';

const message = { body: Buffer.alloc(0), failedDeliveries: 0, redelivered: false };
const decode = (result: object) => decodeWith(() => ({ id: 'm1', type: 'a.b', data: 1, ...result }), message, 'store');

describe('The result of decode', () => {
  for (const result of [
    { id: 7 },
    { id: 7n },
    { id: undefined },
    { subject: 7 },
    { time: new Date(NaN) },
    { time: 1_700_000_000 },
  ])
    it(`is refused by name with ${inspect(result)}`, () => {
      expect(() => decode(result)).to.throw(`decode: in its result, ${Object.keys(result).join()}: must be`);
    });

  it('takes a Date, and the id for a missing subject', () => {
    const expected = { id: 'm1', subject: 'm1', source: '/store', time: '1970-01-01T00:00:00.000Z', data: 1 };
    for (const subject of [undefined, null]) expect(decode({ subject, time: new Date(0) })).to.include(expected);
  });
});
