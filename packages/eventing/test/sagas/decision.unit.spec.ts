import { randomUUID } from 'node:crypto';
import { expect } from 'chai';
import { z } from 'zod';
import type { Schema } from '../../src/core/validation.js';
import { Decision } from '../../src/sagas/decision.js';
import { failureOf } from '../clients/loans.js';

const row = {
  consumer: 'shop.signup',
  subject: 'a',
  step: 'one',
  state: {},
  undo: [],
  reason: null,
  deadlineId: null,
  metadata: {},
  hasEvents: false,
};

const decisionWith = (state?: Schema): Decision<null> =>
  new Decision({ steps: ['one'], state, check: (event) => Promise.resolve(event) }, row, {}, null, {
    attempt: 1,
    signal: new AbortController().signal,
  });

describe('the state of a saga', () => {
  it('refuses values that JSON would lose, and names them', () => {
    for (const seats of [new Set([1]), new Map([[1, 2]]), NaN, Infinity])
      expect(() => decisionWith().goTo('one', { order: { seats } })).to.throw(/^state: "seats" is .* JSON cannot store/);
  });

  it('shows a change as the next step will read it', () => {
    expect(decisionWith().goTo('one', { at: new Date(0) }).state).to.deep.equal({ at: '1970-01-01T00:00:00.000Z' });
  });

  it('refuses a default that differs at each read, unless the field is given', async () => {
    const schema = z.object({ key: z.string().default(() => randomUUID()) }).transform((state) => ({ ...state, get: () => 1 }));
    const store = (change: object) => Decision.gather(decisionWith(schema), (saga) => saga.goTo('one', change));
    expect(String(await failureOf(store({})))).to.include('state: its schema returns a different value on each read');
    expect((await store({ key: 'k' })).state).to.deep.equal({ key: 'k' });
  });
});
