import { until } from '@ordermill/testbed';
import { expect } from 'chai';
import { gate, Services, writeEffect } from '../support/services.js';

/** The handlers before and after a deploy, and the effects that they must leave. */
type Deploy = readonly [before: string, after: string, effects: string];

/** Adds tests that change a consumer's handlers while an event is partly handled. */
export const commitsEachHandlerOnce = (deploys: readonly Deploy[]): void => {
  describe('A deploy between the attempts of handlers without a transaction', () => {
    let services: Services;
    beforeEach(async function () {
      services = await Services.create(this, 'on RabbitMQ');
    });
    afterEach(() => services.close());

    const patterns: Record<string, string> = { a: 'thing.made', b: 'thing.*', c: 'thing.made', '!': '#' };
    /** Each letter is a handler that writes itself. `!` never ends. */
    const run = async (handlers: string, onHang = () => {}) => {
      const eventing = services.open();
      const consumer = eventing.consumer('labels', { transaction: false });
      for (const text of handlers)
        consumer.on(patterns[text] ?? '', (_event, { transaction }) => {
          if (text !== '!') return transaction((tx) => writeEffect({ data: { text } }, tx));
          onHang();
          return gate().opened;
        });
      await eventing.start();
      return eventing;
    };
    const records = async () =>
      (await services.pool.query<{ id: string }>('select id from eventing.inbox')).rows.map(({ id }) => id);

    for (const [before, after, effects] of deploys)
      for (const isOld of [false, true])
        it(`commits each once, from ${before} to ${after}${isOld ? ', with the records of dc502a1' : ''}`, async () => {
          const hanging = gate();
          const first = await run(before, hanging.open);
          await services.publish(first, ['x']);
          await hanging.opened;
          await first.stop({ timeoutMs: 0 });
          // dc502a1 named a record by the handler's position.
          if (isOld)
            for (const [position, text] of before.slice(0, before.indexOf('!')).split('').entries())
              await services.pool.query('update eventing.inbox set id = replace(id, $1, $2)', [
                ` ${patterns[text]} rank 0`,
                ` ${patterns[text]} ${position}`,
              ]);
          expect(await records()).to.have.length(before.indexOf('!'));
          expect((await records()).every((id) => id.includes(' rank '))).to.equal(!isOld);
          await run(after);
          await until(async () => (await records()).some((id) => !id.includes(' ')));
          expect((await services.effects()).join('')).to.equal(effects);
        });
  });
};
