import { fileURLToPath } from 'node:url';
import { expect } from 'chai';
import { startProgram } from '../src/index.js';

describe('The lists of services and of dependencies', () => {
  it('agree in the standalone, the package ordermill, Compose and the chart', async () => {
    const check = startProgram(fileURLToPath(new URL('../../../../scripts/derive/main.mjs', import.meta.url)), {}, ['--check']);
    expect(await check.exited, check.stderr()).to.equal(0);
  });
});
