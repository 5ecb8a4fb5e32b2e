import { fileURLToPath } from 'node:url';
import { startProgram } from '@ordermill/testbed';
import { expect } from 'chai';
import { explainFailure } from '../src/index.js';

const program = fileURLToPath(new URL('support/logging-program.js', import.meta.url));

describe('explainFailure', () => {
  it('names the failure of each address', () => {
    const cause = new AggregateError([new Error('refused'), new Error('unreachable')]);
    expect(explainFailure(new TypeError('fetch failed', { cause }))).to.equal('refused, unreachable');
  });

  it("accepts a library's own AggregateError, which has no list of errors", () => {
    expect(explainFailure(Object.assign(new Error('all failed'), { name: 'AggregateError' }))).to.equal('all failed');
  });
});

describe('The log', () => {
  it('contains JSON lines, with the code and cause of an error but none of its other fields', async () => {
    const { exited, stdout, stderr } = startProgram(program, {});
    await exited;
    const output = stdout() + stderr();
    expect(output).to.not.contain('hunter2').and.to.not.contain('too quiet');
    const line: unknown = JSON.parse(output.split('\n')[0] ?? '');
    expect(line).to.include({ level: 40, service: 'order', msg: 'went wrong' });
    expect(line).to.have.property('err').that.includes({ name: 'Error', message: 'connection lost', code: '57P01' });
    expect(line).to.have.nested.property('err.stack').that.contains('logging-program');
    expect(line).to.have.nested.property('err.cause.message', 'socket closed');
  });
});
