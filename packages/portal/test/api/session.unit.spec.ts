import { expect } from 'chai';
import { returnPath } from '../../src/api/session.js';

describe('The path to open after signing in', () => {
  it('is the page that was asked for, else the start page', () => {
    expect(returnPath('/orders/1?x=2')).to.equal('/orders/1?x=2');
    expect(returnPath(null)).to.equal('/');
    expect(returnPath('/sign-in?returnTo=/')).to.equal('/');
  });

  it('never leads to another site', () => {
    for (const path of ['//evil.example', 'https://evil.example', '/\\evil.example', 'javascript:alert(1)'])
      expect(returnPath(path)).to.equal('/');
  });
});
