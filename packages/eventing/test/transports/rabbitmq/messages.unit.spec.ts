import { inspect } from 'node:util';
import type { ConsumeMessage } from 'amqplib';
import { expect } from 'chai';
import fc from 'fast-check';
import { deadLetterHeaders, redriveHeaders, retryHeaders, toMessage } from '../../../src/transports/rabbitmq/messages.js';

const now = new Date('2030-01-02T03:04:05.678Z');
const fields = { exchange: 'ordermill.events', routingKey: 'order.created' };
const message = (headers?: object): ConsumeMessage => ({ fields, properties: { headers } }) as unknown as ConsumeMessage;
const failure = { reason: 'exhausted', error: 'Error: no', stack: 'at home', tries: 3 } as const;

const historyOf = (delivered: ConsumeMessage, at: Date) => {
  const { failedDeliveries, firstFailedAt, earlier, envelope } = toMessage(delivered, at);
  return { failedDeliveries, firstFailedAt, earlier, exchange: envelope?.exchange, routingKey: envelope?.routingKey };
};

describe('Headers of a message', () => {
  it('record the first failure', () => {
    expect(historyOf(message(), now)).to.deep.equal({ failedDeliveries: 0, earlier: undefined, firstFailedAt: now, ...fields });
    expect(retryHeaders(toMessage(message(), now), failure)).to.deep.equal({
      'x-ordermill-rounds': 1,
      'x-ordermill-earlier-tries': 0,
      'x-ordermill-error': 'Error: no',
      'x-ordermill-first-failed-at': now.toISOString(),
      'x-ordermill-exchange': 'ordermill.events',
      'x-ordermill-routing-key': 'order.created',
    });
  });

  it('keep the first failure in later deliveries', () => {
    const later = new Date(now.getTime() + 1_000);
    const again = {
      ...message(retryHeaders(toMessage(message(), now), failure)),
      fields: { exchange: '', routingKey: 'ordermill.order' },
    } as never;
    expect(historyOf(again, later)).to.deep.equal({ failedDeliveries: 1, earlier: undefined, firstFailedAt: now, ...fields });
    expect(deadLetterHeaders(toMessage(again, later), failure, 'ordermill.order', later)).to.include({
      'x-ordermill-rounds': 2,
      'x-ordermill-reason': 'exhausted',
      'x-ordermill-stack': 'at home',
      'x-ordermill-tries': 3,
      'x-ordermill-origin': 'ordermill.order',
      'x-ordermill-first-failed-at': now.toISOString(),
      'x-ordermill-failed-at': later.toISOString(),
    });
  });

  it('keep count and time after a delivery that does not count as a try', () => {
    const read = toMessage(message({ 'x-ordermill-rounds': 2, 'x-ordermill-first-failed-at': '2030-01-01T00:00:00Z' }), now);
    expect(retryHeaders(read, failure, true)).to.include({
      'x-ordermill-rounds': 2,
      'x-ordermill-first-failed-at': '2030-01-01T00:00:00.000Z',
    });
  });

  it('ignore a first failure in the future, because the message could wait forever', () => {
    const history = historyOf(message({ 'x-ordermill-first-failed-at': '2099-01-01T00:00:00Z' }), now);
    expect(history.firstFailedAt).to.equal(now);
  });

  it('reset the failed deliveries after a redrive, and keep the first failure and the count of tries', () => {
    const firstFailedAt = new Date('2020-01-02T03:04:05.678Z');
    const redriven = message(redriveHeaders(message(), { tries: 12, firstFailedAt }));
    expect(historyOf(redriven, now)).to.deep.equal({
      failedDeliveries: 0,
      firstFailedAt: now,
      earlier: { tries: 12, firstFailedAt },
      ...fields,
    });
    const retried = toMessage(message(retryHeaders(toMessage(redriven, now), failure)));
    expect(deadLetterHeaders(retried, failure, 'ordermill.order', new Date())).to.include({
      'x-ordermill-tries': 15,
      'x-ordermill-first-failed-at': firstFailedAt.toISOString(),
    });
  });

  it('treat a dead letter that was moved back with its headers like a redriven one', () => {
    const firstFailedAt = new Date('2020-01-02T03:04:05.678Z');
    const letterId = '0190c3a2-7b1e-7000-8000-000000000001';
    const failed = { ...toMessage(message(), now), failedDeliveries: 3, earlier: { tries: 9, firstFailedAt } };
    const moved = message(deadLetterHeaders(failed, { ...failure, letterId }, 'ordermill.order', now));
    const redriven = message(redriveHeaders(message(), { tries: 12, firstFailedAt, letterId }));
    expect(historyOf(moved, now)).to.deep.equal(historyOf(redriven, now));
  });

  for (const value of ['abc', '3', -1, 0.5, NaN, null, {}, [], true]) {
    it(`count ${inspect(value)} failed deliveries as 0`, () => {
      expect(historyOf(message({ 'x-ordermill-rounds': value }), now).failedDeliveries).to.equal(0);
    });
  }

  it('count at most 1,000 failed deliveries', () => {
    expect(historyOf(message({ 'x-ordermill-rounds': 2 ** 52 }), now).failedDeliveries).to.equal(1_000);
  });

  it('are small and valid, whatever headers the message had', () => {
    const anyHeaders = fc.dictionary(
      fc.constantFrom('rounds', 'earlier-tries', 'first-failed-at', 'exchange', 'routing-key'),
      fc.oneof(fc.string({ unit: 'binary', maxLength: 1_000 }), fc.anything()),
    );
    const long = fc.string({ unit: 'grapheme', minLength: 0, maxLength: 20_000, size: 'max' });
    fc.assert(
      fc.property(anyHeaders, long, long, (written, error, stack) => {
        const headers = Object.fromEntries(Object.entries(written).map(([name, value]) => [`x-ordermill-${name}`, value]));
        const copy = deadLetterHeaders(toMessage(message(headers), now), { ...failure, error, stack }, 'ordermill.order', now);
        for (const value of Object.values(copy)) expect(typeof value).to.be.oneOf(['string', 'number']);
        expect(Buffer.byteLength(JSON.stringify(copy))).to.be.below(80_000);
        expect(Buffer.byteLength(String(copy['x-ordermill-error']))).to.be.at.most(2_048);
        expect(Buffer.byteLength(String(copy['x-ordermill-stack']))).to.be.at.most(8_192);
      }),
      { seed: 23, numRuns: 10 },
    );
  });
});
