import { runInNewContext } from 'node:vm';
import { given } from '@ordermill/testbed/eventing';
import { expect } from 'chai';
import { isConnectionError } from '../../src/core/database-client.js';
import { isPromise } from '../../src/core/realms.js';

const inOtherRealm = (code: string): unknown => runInNewContext(code);

describe('Values of another realm, as under Jest', () => {
  it('are recognised as a failed connection', () => {
    expect(isConnectionError(inOtherRealm("Object.assign(new Error(), { code: 'ECONNREFUSED' })"))).to.equal(true);
  });

  it('are recognised as a promise', () => {
    expect(isPromise(inOtherRealm('Promise.resolve()'))).to.equal(true);
  });

  it('need no copy if they are equal already', () => {
    const event: unknown = Object.create(Object.create(null) as object);
    given([], { decide: () => [event], evolve: () => 0, initial: 0 })
      .when('add')
      .then(event);
  });

  it('are compared by their content in a test of a decision', () => {
    const event = inOtherRealm('({ items: [{ at: new Date(1) }] })');
    const decision = given([], { decide: () => [event], evolve: () => 0, initial: 0 }).when('add');
    decision.then({ items: [{ at: new Date(1) }] });
    expect(() => decision.then({ items: [{ at: new Date(2) }] })).to.throw();
  });
});
