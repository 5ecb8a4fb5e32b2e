import { runInNewContext } from 'node:vm';
import { expect } from 'chai';
import { isError } from '../src/index.js';

describe('isError', () => {
  const inOtherRealm = runInNewContext(isError.toString()) as typeof isError;

  it("recognises Node's errors from another realm, as under Jest", () => {
    expect(inOtherRealm(new TypeError('fetch failed'))).to.equal(true);
    expect(inOtherRealm(AbortSignal.abort().reason)).to.equal(true);
  });

  it('refuses other values', () => {
    expect([null, undefined, 'failed', { name: 'Error', message: 'failed' }].filter(isError)).to.deep.equal([]);
  });
});
