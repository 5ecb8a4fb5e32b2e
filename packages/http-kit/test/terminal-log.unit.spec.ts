import tty from 'node:tty';
import { syncBuiltinESMExports } from 'node:module';
import { expect } from 'chai';
import sinon from 'sinon';
import { formatLogLine, isReadByDeveloper } from '../src/index.js';

const time = new Date(2027, 0, 5, 14, 3, 9).toISOString();
const format = (fields: object) => formatLogLine(JSON.stringify({ level: 40, time, service: 'order', ...fields }));

describe('A log entry on a terminal', () => {
  it('is one line with its service, its causes and its fields, and without the stack', () => {
    const err = { message: 'lost', stack: 'Error: lost\n    at connect', cause: { message: 'reset' } };
    expect(format({ msg: 'it failed', err, attempt: 2, advice: 'Try again' })).to.deep.equal({
      line: 'order | 14:03:09 warn: it failed: lost: reset attempt=2. Try again',
      problem: 'it failed: lost: reset attempt=2. Try again',
    });
  });

  it("begins with a handler's error, and names its event only by the subject", () => {
    const fields = { msg: 'it failed', eventId: '1', subject: 'A', correlationId: '2', error: 'Error: no' };
    expect(format(fields).problem).to.equal('it failed: Error: no subject="A"');
  });

  it('shortens a long value', () => expect(format({ body: 'x'.repeat(10_000) }).line).to.have.length.below(250));

  it('escapes control characters, also in a line that is not a log entry', () => {
    const text = 'a\u001B[2J\n\u009B\u202E';
    const escaped = String.raw`a\u001b[2J\n\u009b\u202e`;
    expect(format({ msg: text }).line).to.equal(`order | 14:03:09 warn: ${escaped}`);
    expect(formatLogLine(text, 'mail').line).to.equal(`mail | ${escaped}`);
  });

  it('stays JSON in a pipe and in production', () => {
    const { env } = process;
    const isShort = (isTerminal: boolean, NODE_ENV: string): boolean => {
      const stub = sinon.stub(tty, 'isatty').returns(isTerminal);
      syncBuiltinESMExports();
      process.env = { NODE_ENV };
      const answer = isReadByDeveloper();
      process.env = env;
      stub.restore();
      syncBuiltinESMExports();
      return answer;
    };
    expect([isShort(true, ''), isShort(false, ''), isShort(true, 'Production')]).to.deep.equal([true, false, false]);
  });
});
