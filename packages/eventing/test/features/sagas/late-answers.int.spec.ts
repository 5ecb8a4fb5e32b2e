import { expect } from 'chai';
import { countOf, type Services } from '../../support/services.js';
import { type Instance, useSagaFixture } from './fixture.js';
import { published } from './signup.js';

/** A saga without handlers for late answers. `signup.cancelled` fails it as a deadline would. */
const declare = (eventing: Instance) =>
  eventing
    .saga('signup', { steps: ['reserving', 'charging'] })
    .start('signup.requested', (_, begin) => begin('reserving'))
    .on('reserving', 'seat.reserved', (_, saga) => saga.goTo('charging'))
    .on('reserving', 'signup.cancelled', (_, saga) => saga.fail('cancelled'))
    .on('charging', 'signup.cancelled', (_, saga) => saga.fail('cancelled'))
    .on('charging', 'seat.lost', (_, saga) => saga.goTo('reserving'))
    .on('charging', 'card.charged', (_, saga) => saga.done())
    .on('charging', 'card.declined', (_, saga) => saga.fail('declined'));

describe('an answer for which an ended saga has no handler', () => {
  const { started, open, play, details, letters, redrive } = useSagaFixture();
  let services: Services;
  before(() => {
    ({ services } = started());
  });

  const charges: Record<string, readonly string[]> = {
    'arrives after the failure': ['seat.reserved', 'signup.cancelled', 'card.charged'],
    'still waits as an early event': ['card.charged', 'signup.cancelled'],
  };
  for (const [when, events] of Object.entries(charges))
    it(`becomes a dead letter if it ${when}, and can be redriven to a new handler`, async () => {
      const before = open();
      declare(before);
      await before.start();
      await play('signup.requested', ...events);
      const [letter, ...others] = await letters();
      expect(others).to.deep.equal([]);
      expect(letter).to.include(`no handler for the late card.charged. Add on('failed', 'card.charged', …)`);
      await before.stop();

      const after = open();
      declare(after).on('failed', 'card.charged', (_, saga) => saga.publish('card.refund', {}));
      await redrive();
      await after.start();
      await after.idle();
      expect(await published(services)).to.deep.equal(['card.refund']);
      expect(await countOf(services, 'saga_events')).to.equal(0);
    });

  const histories: Record<string, [events: readonly string[], deadLetters: number, ignored: number]> = {
    'is ignored by a saga that is done': [['seat.reserved', 'card.charged', 'card.declined'], 0, 1],
    'is ignored if it repeats what the saga has handled': [
      ['seat.reserved', 'card.declined', 'card.declined', 'seat.reserved'],
      0,
      2,
    ],
    'is ignored if such a repeat waits as an early event': [['seat.reserved', 'seat.reserved', 'card.declined'], 0, 1],
    'is no repeat if the saga was waiting for its type again': [
      ['seat.reserved', 'seat.lost', 'signup.cancelled', 'seat.reserved'],
      1,
      0,
    ],
  };
  for (const [name, [events, deadLetters, ignored]] of Object.entries(histories))
    it(name, async () => {
      const eventing = open();
      declare(eventing);
      await eventing.start();
      await play('signup.requested', ...events);
      expect(await letters()).to.have.length(deadLetters);
      expect(await details()).to.deep.include({ ignored, waiting: [] });
    });
});
