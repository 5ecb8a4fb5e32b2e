import { expect } from 'chai';
import { interruptEachStart } from '../support/interrupted-start.js';

describe("A shop's service whose connection is cut", () => {
  it('waits for its database at each statement of its first start', async () => {
    const statements = await interruptEachStart({ fault: 'cut', concurrency: 6, layout: 'separate', isRestart: false });
    expect(statements.join()).to.include('create database').and.to.include('eventing.pauses');
  });
});
