import { expect } from 'chai';
import { repository } from '../src/index.js';
import { shell } from './support/newcomer.js';

describe("A newcomer's shell", () => {
  it('has the Node that runs the tests, even one that was downloaded into the checkout', async () => {
    expect(await shell('node --version', repository)).to.equal(process.version);
  });
});
