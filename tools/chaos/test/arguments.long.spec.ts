import { expect } from 'chai';
import { allFaultKinds } from '../src/faults.js';
import { run } from './command.js';

describe('npm run chaos', () => {
  it('lists its options and every kind of fault', async () => {
    const { code, stdout } = await run(['--help']);
    expect(code).to.equal(0);
    for (const word of [
      '--orders',
      '--minutes',
      '--seed',
      '--faults',
      '--json',
      '--library',
      '--broker',
      '--release',
      ...allFaultKinds,
    ])
      expect(stdout).to.include(word);
  });
});
