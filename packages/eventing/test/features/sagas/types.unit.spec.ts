import { expect } from 'chai';
import pg from 'pg';
import { z } from 'zod';
import { fromPg } from '../../../src/clients/pg.js';
import { createEventing, InvalidValue } from '../../../src/index.js';

// The build fails when a planted mistake compiles. No handler runs.
/* oxlint-disable typescript/no-unsafe-call -- the planted mistakes call methods that do not exist */

const events = {
  'signup.requested': z.object({ cents: z.number() }),
  'card.charge': z.object({ cents: z.number() }),
  'card.charged': z.object({ receipt: z.string() }),
  'card.declined': z.object({ code: z.number() }),
};
const state = z.object({ cents: z.number(), note: z.string().optional(), at: z.string().transform((text) => new Date(text)) });
const options = { service: 'types', namespace: 'saga_types', database: fromPg(new pg.Pool()), broker: 'postgres' };

describe('the types of a saga', () => {
  it('refuse mistakes in steps, data and state', () => {
    const signup = createEventing({ ...options, events })
      .saga('signup', { steps: ['reserving', 'charging'], state })
      .start('signup.requested', ({ data }, begin) => {
        // @ts-expect-error -- no such step
        begin('reserved', { cents: 1, at: '' });
        // @ts-expect-error -- the state is missing
        begin('reserving');
        // @ts-expect-error -- a field of the state is missing
        begin('reserving', { cents: 1 });
        // @ts-expect-error -- no such field of the data
        begin('reserving', { cents: data.cent as number, at: '' });
        return begin('reserving', { cents: data.cents, at: '' }).publish('any.type', {}).deadline(null);
      })
      .on('charging', 'card.charged', async ({ data }, saga) => {
        await saga.tx.query('select $1, $2', [data.receipt.trim(), saga.state.at.getTime()]);
        // @ts-expect-error -- a misspelt optional field
        saga.goTo('charging', { ntoe: '' });
        // @ts-expect-error -- a change is what the schema accepts
        saga.goTo('charging', { at: new Date() });
        // @ts-expect-error -- the end is no step to go to
        saga.goTo('done');
        // @ts-expect-error -- wrong data
        saga.publish('card.charge', { cents: '1' });
        // @ts-expect-error -- wrong data
        saga.undoWith('card.charge', {});
        // @ts-expect-error -- only goTo changes the state
        saga.state.cents = 1;
        // @ts-expect-error -- it has ended
        saga.done().deadline(1);
        return saga.publish('card.charge', saga.state).goTo('reserving', { note: '' });
      })
      // @ts-expect-error -- it has ended
      .on('failed', 'card.charged', (_, saga) => saga.publish('card.refund', { why: saga.reason }).goTo('charging'))
      // @ts-expect-error -- no such field of the state
      .onDeadline((saga) => saga.fail(saga.state.why as string));
    // @ts-expect-error -- no such step
    expect(() => signup.on('chraging', 'card.declined', () => undefined)).to.throw(InvalidValue);
    void (async () => {
      // @ts-expect-error -- no such step
      await signup.list({ step: 'chraging' });
      // @ts-expect-error -- no such step
      return (await signup.get('a'))?.step === 'chraging';
    });
  });

  it('refuse unknown types with strict, and give a pattern its events', () => {
    const signup = createEventing({ ...options, events, strict: true })
      .saga('signup', { steps: ['charging'] })
      .start('signup.requested', ({ data }, begin) => begin('charging').publish('card.charge', data))
      .on('charging', 'card.*', (event, saga) => {
        // @ts-expect-error -- no such type
        saga.publish('card.chrage', {});
        // @ts-expect-error -- no such type
        saga.undoWith('card.refund', {});
        // @ts-expect-error -- not every event has it
        void event.data.code;
        return event.type === 'card.declined' ? saga.fail(event.data.code.toFixed()) : saga.goTo('charging', { any: 1 });
      });
    // @ts-expect-error -- no such type
    expect(() => signup.on('failed', 'card.chraged', () => undefined)).to.throw(InvalidValue);
    // @ts-expect-error -- no such type
    expect(() => signup.start('signup.wanted', () => undefined)).to.throw(InvalidValue);
  });
});
