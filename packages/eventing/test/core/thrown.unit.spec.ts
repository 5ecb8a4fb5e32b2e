import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { expect } from 'chai';
import fc from 'fast-check';
import { isConnectionError, isLocked, isOutage, messageOf, sqlStateOf } from '../../src/core/database-client.js';
import { describeError, rootCauseOf, toMessage, toReadable, toText } from '../../src/core/thrown.js';
import { permanentReason, PermanentError } from '../../src/engine/failures.js';
import { RetryAfter, retryAfterIn } from '../../src/engine/retry-after.js';
import { errorTextOf, withoutRootCause, withRootCause } from '../../src/queue/stored-messages.js';
import { deadLetterHeaders, toMessage as readDelivery } from '../../src/transports/rabbitmq/messages.js';
import { thrownValues } from '../support/thrown-values.js';

const refused = (address: string) => Object.assign(new Error(`connect ECONNREFUSED ${address}`), { code: 'ECONNREFUSED' });
const withFailingMessage = (error: Error) =>
  Object.defineProperty(error, 'message', {
    get: () => {
      throw new TypeError('no response');
    },
  });

describe('a thrown value', () => {
  it('is described, and its failure is assessed, whatever it is', () => {
    const property = fc.property(thrownValues, (make) => {
      const value = make();
      const { error, stack } = describeError(value);
      for (const text of [error, stack, toText(value), toMessage(value), messageOf(value), sqlStateOf(value)])
        expect(text).to.be.a('string');
      const readable = toReadable(value);
      expect([isOutage(readable), isLocked(readable), isConnectionError(readable)]).to.deep.equal([false, false, false]);
      expect([permanentReason(readable), retryAfterIn(readable)]).to.deep.equal([undefined, undefined]);
    });
    fc.assert(property, { seed: 1, numRuns: 3_000 });
  });

  it('stays the same value if it can be read', () => {
    for (const value of [new Error('declined'), Object.create(null), { status: 502 }, 'declined', undefined])
      expect(toReadable(value)).to.equal(value);
  });

  it('keeps its meaning if only its message or its cause cannot be read', () => {
    expect(permanentReason(toReadable(withFailingMessage(new PermanentError())))).to.equal('rejected');
    const retryAfter = new RetryAfter(5, { cause: withFailingMessage(new Error('busy')) });
    expect(retryAfterIn(toReadable(retryAfter))).to.equal(retryAfter);
  });

  it('does not end the process if it is a promise that rejects', async () => {
    expect(toReadable(Promise.reject(new Error('late')))).to.be.instanceOf(Error);
    await new Promise(setImmediate);
  });
});

describe('the description of an error', () => {
  it('has the innermost cause beside its usual text, also inside an AggregateError', () => {
    const cause = Object.assign(new AggregateError([refused('::1:9'), refused('127.0.0.1:9')], ''), { code: 'ECONNREFUSED' });
    const description = describeError(new TypeError('fetch failed', { cause }));

    expect(description.error).to.equal('TypeError: fetch failed');
    expect(description.stack.match(/^caused by .*/gm)).to.deep.equal([
      'caused by AggregateError [ECONNREFUSED]',
      'caused by Error: connect ECONNREFUSED ::1:9',
      'caused by Error: connect ECONNREFUSED 127.0.0.1:9',
    ]);
    expect(withRootCause(description)).to.equal('TypeError: fetch failed\n(caused by Error: connect ECONNREFUSED 127.0.0.1:9)');
    expect(withoutRootCause(withRootCause(description))).to.equal(description.error);
  });

  it('keeps no other property of a cause, because it can hold credentials', () => {
    const config = { headers: { authorization: 'Bearer s3cret' } };
    const causes = [Object.assign(new Error('401'), { config }), { code: 'DENIED', config }, config];
    const { stack } = describeError(new AggregateError(causes, 'all failed'));

    expect(stack.match(/^caused by .*/gm)).to.deep.equal(['caused by Error: 401', 'caused by [DENIED]']);
    expect(stack).not.to.include('s3cret');
  });

  it('does not repeat a cause that the error quotes', () => {
    const cause = new RangeError('amount is\ntoo small');
    expect(rootCauseOf(describeError(new Error(`the charge failed: ${cause.message}`, { cause })))).to.equal(undefined);
  });

  it('keeps the innermost cause of a long chain of long errors within the limits of the stores', () => {
    let error = new Error('the disk is full');
    for (let depth = 0; depth < 30; depth += 1) error = new Error(`step ${depth} ${'x'.repeat(5_000)}`, { cause: error });
    const description = describeError(error);

    expect(description.stack.length).to.be.below(8_192);
    expect(errorTextOf(withRootCause(description))).to.match(/\(caused by Error: the disk is full\)$/);
  });

  it('keeps both ends of a huge message, but not the message itself in memory', async () => {
    const program = `
      import { describeError } from '${new URL('../../src/core/thrown.js', import.meta.url).href}';
      const kept = Array.from({ length: 50 }, (_, n) => describeError(new Error('start' + String(n).padEnd(2_000_000) + 'end')));
      process.stdout.write(JSON.stringify(kept[0]));`;
    const options = ['--max-old-space-size=64', '--input-type=module', '--eval', program];
    const { stdout } = await promisify(execFile)(process.execPath, options);
    const { error, stack } = JSON.parse(stdout) as { error: string; stack: string };

    expect(error)
      .to.match(/^Error: start0 +\[\.\.\.\] +end$/)
      .and.have.length.at.most(8_000);
    expect(stack).to.include(`${error}\n    at `).and.have.length.below(10_000);
  });

  it('does not repeat a long cause that the error quotes', () => {
    const cause = new Error(`insert ${'x'.repeat(1_000)} - duplicate key`);
    expect(rootCauseOf(describeError(new Error(`not stored: ${cause.message}`, { cause })))).to.equal(undefined);
  });

  it('repeats a cause that the error quotes only in the part that is not stored', () => {
    const cause = refused('10.0.0.7:443');
    const error = new Error(`${'x'.repeat(2_000)} ${cause.message} ${'x'.repeat(2_000)}`, { cause });
    expect(errorTextOf(withRootCause(describeError(error)))).to.include(cause.message);
  });

  it('keeps both ends of each long message, and its first frame, in every store', () => {
    const filler = fc
      .tuple(fc.constantFrom('x', 'ü', '語', '📦', 'line\n', '\n    at quoted (frame.js:1:1)'), fc.nat(6_000))
      .map(([unit, count]) => unit.repeat(count));
    const frames = (name: string, count: number) => `\n    at ${name} (/srv/app/dist/handlers/invoices.js:1:1)`.repeat(count);
    const link = fc.record({
      text: filler,
      frameCount: fc.integer({ min: 1, max: 200 }),
      trailer: fc.constantFrom('', '\n', '\nFrom previous event:'),
    });
    const property = fc.property(fc.array(link, { minLength: 1, maxLength: 7 }), (chain) => {
      const thrown = chain.reduceRight<Error | undefined>((cause, { text, frameCount, trailer }, depth) => {
        const message = `start${depth} ${text}\nend${depth}`;
        const stack = `Error: ${message}${frames(`frame${depth}`, frameCount)}${trailer}`;
        return Object.assign(new Error(message, { cause }), { stack });
      }, undefined);
      const failure = { ...describeError(thrown), reason: 'exhausted', tries: 1 } as const;
      const now = new Date();
      const message = readDelivery({ fields: { exchange: 'events', routingKey: 'a.b' }, properties: {} } as never, now);
      const headers = deadLetterHeaders(message, failure, 'queue', now);

      const inHeader = { error: String(headers['x-ordermill-error']), stack: String(headers['x-ordermill-stack']) };
      expect(Buffer.byteLength(inHeader.error)).to.be.at.most(2_048);
      expect(Buffer.byteLength(inHeader.stack)).to.be.at.most(8_192);
      for (const stack of [failure.stack, inHeader.stack])
        for (const depth of chain.keys()) expect(stack).to.include(`start${depth}`).and.include(`end${depth}`);
      // The frames that a cause's message quotes cannot be told from its own.
      for (const [depth, { text }] of chain.entries())
        if (depth === 0 || !text.includes('quoted')) expect(inHeader.stack).to.include(`at frame${depth} `);

      const inColumn = errorTextOf(withRootCause(failure));
      expect(inColumn.length).to.be.at.most(2_000);
      for (const error of [inHeader.error, withoutRootCause(inColumn)]) expect(error).to.match(/^Error: start0 .*end0$/s);
      expect(inColumn).to.include(`end${chain.length - 1}`);
      for (const text of [inHeader.error, inHeader.stack, inColumn]) expect(text).not.to.match(/[\p{Surrogate}\uFFFD]/u);
    });
    fc.assert(property, { seed: 1, numRuns: 100 });
  });
});
