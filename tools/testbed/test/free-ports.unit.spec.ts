import { expect } from 'chai';
import { freePorts, startProgram } from '../src/index.js';

describe('Free ports', () => {
  it('belong to one process until it ends, also while nothing listens there', async () => {
    const program = new URL('../src/free-ports.js', import.meta.url).href;
    const source = `import { freePorts } from '${program}'; console.log(JSON.stringify(await freePorts(300))); setInterval(() => {}, 1000);`;
    const other = startProgram('--input-type=module', {}, ['--eval', source]);
    const theirs = JSON.parse(await other.says(/(\[.*\])/)) as number[];
    // By chance alone, two such lists would share a port 999 times out of 1,000.
    const ours = await freePorts(300);
    other.child.kill();
    await other.exited;
    expect(ours).to.have.length(300);
    expect(ours.filter((port) => theirs.includes(port))).to.deep.equal([]);
  });
});
