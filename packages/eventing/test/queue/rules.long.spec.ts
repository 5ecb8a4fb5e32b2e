import { until } from '@ordermill/testbed';
import { expect } from 'chai';
import { gate, subjects } from '../support/services.js';
import { forEveryKind } from './kinds.js';

describe('Every kind of waiting work', () => {
  it(
    'moves to an idle instance when it has waited 10 seconds for a slot',
    forEveryKind(async (services, kind) => {
      const [calls, end] = [{ busy: 0, idle: 0 }, gate()];
      const open = (name: keyof typeof calls) =>
        kind.open(services, { concurrency: 2 }, subjects(4), () => ((calls[name] += 1), end.opened));
      const [busy, idle] = [open('busy'), open('idle')];
      await busy.start();
      await kind.add(services, busy, subjects(4));
      await until(() => calls.busy === 2);
      await idle.start();
      await until(() => calls.idle === 2);
      end.open();
      await idle.idle();
      expect([calls, services.errors.all]).to.deep.equal([{ busy: 2, idle: 2 }, []]);
    }),
  );
});
