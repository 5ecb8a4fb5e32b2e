import { randomUUID } from 'node:crypto';
import { expect } from 'chai';
import { z } from 'zod';
import type { Schema } from '../../../src/core/validation.js';
import { Decision } from '../../../src/features/sagas/decision.js';
import { failureOf } from '../../clients/loans.js';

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

  it('refuses a change in place, unless goTo gets that field', async () => {
    const addSeat = (finish: (saga: Decision<null>, seats: number[]) => unknown) =>
      Decision.gather(decisionWith().goTo('one', { seats: [1] }), (saga) => {
        const { seats } = saga.state as { seats: number[] };
        seats.push(2);
        return finish(saga, seats);
      });
    for (const finish of [() => undefined, (saga: Decision<null>) => saga.goTo('one', { name: 'Ada' })])
      expect(String(await failureOf(addSeat(finish)))).to.include('"seats" was changed in place');
    expect((await addSeat((saga, seats) => saga.goTo('one', { seats }))).state).to.deep.equal({ seats: [1, 2] });
  });

  it('shows a change as the next step will read it', () => {
    expect(decisionWith().goTo('one', { at: new Date(0) }).state).to.deep.equal({ at: '1970-01-01T00:00:00.000Z' });
  });

  it('shows a change untransformed if the schema is asynchronous, or if the state is not valid yet', () => {
    const asynchronous = z.object({ seats: z.number().transform((seats) => Promise.resolve(2 * seats)) });
    const incomplete = z.object({ seats: z.number().transform((seats) => 2 * seats), name: z.string() });
    for (const schema of [asynchronous, incomplete])
      expect(decisionWith(schema).goTo('one', { seats: 1 }).state).to.deep.equal({ seats: 1 });
  });

  it('fails a step whose schema throws for the final state, but not for a state in between', async () => {
    const validate = (value: unknown) => {
      if (!Object.hasOwn(value as object, 'name')) throw new Error('no name');
      return { value };
    };
    const begin = () => decisionWith({ '~standard': { version: 1, vendor: 'test', validate } }).goTo('one', { seats: 1 });
    const { state } = await Decision.gather(begin(), (saga) => saga.goTo('one', { name: 'Ada' }));
    expect(state).to.deep.equal({ seats: 1, name: 'Ada' });
    expect(String(await failureOf(Decision.gather(begin(), () => undefined)))).to.include('no name');
  });

  it('refuses a default that differs at each read, unless the field is given', async () => {
    const schema = z.object({ key: z.string().default(() => randomUUID()) }).transform((state) => ({ ...state, get: () => 1 }));
    const store = (change: object) => Decision.gather(decisionWith(schema), (saga) => saga.goTo('one', change));
    expect(String(await failureOf(store({})))).to.include('state: its schema returns a different value on each read');
    expect((await store({ key: 'k' })).state).to.deep.equal({ key: 'k' });
  });
});
