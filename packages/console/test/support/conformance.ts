import { encodeEvent, type EventBus, type Failure, type Message, type Processor } from '@ordermill/eventing/event-sourcing';
import { Arrivals, testEvent, type TestType } from '@ordermill/testbed/eventing';
import { DomainError } from '@ordermill/kernel';
import { until } from '@ordermill/testbed';
import { expect } from 'chai';
import type { DeadLetter, DeadLetters, LetterSelection } from '../../src/dead-letters/dead-letters.js';

export interface DeadLettersUnderTest {
  readonly bus: EventBus;
  readonly deadLetters: DeadLetters;
  /** Delivers a message to the service `one`. */
  readonly inject: (body: Uint8Array) => Promise<void>;
}

const failure = (reason: Failure['reason'], error: string): Failure => ({
  reason,
  error,
  stack: `${error}\n    at here`,
  tries: 3,
});

/** A service that parks all messages with a failure, or handles them. */
const startService = async (bus: EventBus) => {
  const received = new Arrivals<Message>();
  let failing: Failure | undefined;
  const process: Processor = (messages) => {
    for (const message of failing ? [] : messages) received.add(message);
    return Promise.resolve(messages.map(() => (failing ? { type: 'park', failure: failing } : { type: 'done' })));
  };
  await bus.subscribe({ service: 'one', patterns: ['#'], process, batchSize: 10 });
  return { received, fail: (as: Failure | undefined) => void (failing = as) };
};

/** Defines, with mocha, the tests that every DeadLetters must pass. */
export const deadLettersConformance = (name: string, open: () => Promise<DeadLettersUnderTest>): void => {
  describe(`${name} as dead letters`, () => {
    const start = async () => {
      const { bus, deadLetters, inject } = await open();
      const { received, fail } = await startService(bus);
      /** Oldest first. */
      const list = async (): Promise<readonly DeadLetter[]> => {
        const letters: DeadLetter[] = [];
        await deadLetters.read('one', (letter) => void letters.push(letter));
        return letters;
      };
      const untilLeft = (count: number): Promise<readonly DeadLetter[]> => until(list, ({ length }) => length === count);
      /** Parks events, one after the other, and resolves with their ids, oldest first. */
      const park = async (count: number, as = failure('exhausted', 'Error: not now'), type: TestType = 'stock.moved') => {
        const before = (await list()).length;
        const events = Array.from({ length: count }, (_, index) => testEvent(type, 'one', index));
        fail(as);
        for (const [index, event] of events.entries()) {
          await inject(encodeEvent(event));
          await until(list, ({ length }) => length > before + index);
        }
        fail(undefined);
        return events.map(({ id }) => id);
      };
      return { deadLetters, received, list, untilLeft, park, inject, fail };
    };

    const select = (limit = 100, beforehand = () => Promise.resolve()): LetterSelection => ({
      matches: () => true,
      limit,
      beforehand,
    });
    const idsOf = (letters: readonly { readonly eventId: string | null }[]) => letters.map(({ eventId }) => eventId);

    it('reads all letters, oldest first and as often as needed', async () => {
      const { list, park } = await start();
      const before = new Date();
      const ids = await park(5);
      const letters = await list();
      expect(idsOf(letters)).to.deep.equal(ids);
      expect(letters[0]).to.deep.include({ service: 'one', type: 'stock.moved', subject: 'one', tries: 3 });
      expect(letters[0]).to.deep.include({ reason: 'exhausted', error: 'Error: not now', stack: 'Error: not now\n    at here' });
      expect(letters[0]?.id).to.match(/^one\.[\da-f-]{36}$/);
      // The times may come from the database, whose clock can be finer than ours. Our next tick is later than both.
      const readAt = Date.now();
      const after = new Date(await until(Date.now, (now) => now > readAt));
      expect(letters[0]?.failedAt).to.be.within(before, after);
      expect(letters[0]?.firstFailedAt).to.be.within(before, after);
      expect(JSON.parse(Buffer.from(letters[0]?.body ?? []).toString())).to.have.property('id', ids[0]);
      expect(await list()).to.deep.equal(letters);
    });

    it('redrives the oldest letters first, and starts the retries again', async () => {
      const { deadLetters, untilLeft, park, received } = await start();
      const ids = await park(5);
      expect(await deadLetters.redrive('one', select(3))).to.deep.equal({ matched: 5, done: 3 });
      const messages = await received.count(3);
      expect(messages).to.have.length(3);
      const bodies = messages.map(({ body }) => (JSON.parse(Buffer.from(body).toString()) as { id: string }).id);
      expect(bodies).to.deep.equal(ids.slice(0, 3));
      expect(messages.map(({ failedDeliveries, redelivered }) => ({ failedDeliveries, redelivered }))).to.deep.equal(
        messages.map(() => ({ failedDeliveries: 0, redelivered: false })),
      );
      expect(idsOf(await untilLeft(2))).to.deep.equal(ids.slice(3));
    });

    it('redrives a letter with another body', async () => {
      const { deadLetters, untilLeft, park, received } = await start();
      await park(1);
      const edited = encodeEvent(testEvent('day.ended', 'two', 1));
      await deadLetters.redrive('one', select(), edited);
      const [message] = await received.count(1);
      expect(Buffer.from(message?.body ?? [])).to.deep.equal(edited);
      await untilLeft(0);
    });

    it('stores a letter that fails again with a new id, all its tries and its first failure', async () => {
      const { deadLetters, list, untilLeft, park, fail } = await start();
      await park(1);
      const [before] = await list();
      fail(failure('rejected', 'Error: still not'));
      await deadLetters.redrive('one', select());
      const isNew = ({ error }: DeadLetter): boolean => error.includes('still');
      await until(list, (letters) => letters.some(isNew));
      const after = await untilLeft(1);
      expect(idsOf(after)).to.deep.equal([before?.eventId]);
      expect(after[0]?.id).not.to.equal(before?.id);
      expect(after[0]).to.deep.include({ tries: 6, firstFailedAt: before?.firstFailedAt });
    });

    it('discards the oldest letters', async () => {
      const { deadLetters, untilLeft, park, received } = await start();
      const ids = await park(3);
      expect(await deadLetters.discard('one', select(2))).to.deep.equal({ matched: 3, done: 2 });
      expect(idsOf(await untilLeft(1))).to.deep.equal(ids.slice(2));
      expect(received.all).to.deep.equal([]);
    });

    it('only counts when the limit is 0', async () => {
      const { deadLetters, list, park } = await start();
      await park(3);
      const never = () => Promise.reject(new Error('nothing was chosen'));
      expect(await deadLetters.redrive('one', select(0, never))).to.deep.equal({ matched: 3, done: 0 });
      expect(await deadLetters.discard('one', select(0, never))).to.deep.equal({ matched: 3, done: 0 });
      expect(await list()).to.have.length(3);
    });

    it('changes nothing when `beforehand` rejects', async () => {
      const { deadLetters, list, park, received } = await start();
      const ids = await park(2);
      const refuse = () => Promise.reject(new DomainError('conflict', 'no', 'not today'));
      const codeOf = ({ code }: DomainError): string => code;
      expect(await deadLetters.redrive('one', select(2, refuse)).catch(codeOf)).to.equal('no');
      expect(await deadLetters.discard('one', select(2, refuse)).catch(codeOf)).to.equal('no');
      expect(idsOf(await list())).to.deep.equal(ids);
      expect(received.all).to.deep.equal([]);
    });

    it('reads messages that are not events', async () => {
      const { list, inject, fail } = await start();
      fail(failure('unparseable', 'UnreadableMessage: the body is not JSON'));
      await inject(Buffer.from('{"type": 1'));
      const letters = await until(list, ({ length }) => length > 0);
      expect(letters[0]).to.deep.include({ type: null, subject: null, eventId: null, reason: 'unparseable' });
    });
  });
};
