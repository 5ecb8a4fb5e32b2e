import { withFakeTime } from '@ordermill/testbed/unit';
import { expect } from 'chai';
import sinon from 'sinon';
import { Monitor } from '../../src/runtime/monitor.js';
import type { ServiceParts } from '../../src/runtime/parts.js';

describe('Monitor', () => {
  it('keeps one count waiting for a broker that does not answer, and asks again once it has answered', () =>
    withFakeTime(async () => {
      let answer = (_count: number): void => undefined;
      const waiting = sinon.spy(() => new Promise<number>((resolve) => (answer = resolve)));
      const consumer = {
        hasHandlers: true,
        definition: { name: 'shop' },
        bus: { waiting },
        readers: new Map(),
        engine: { watchdog: { sawBacklog: () => undefined } },
      };
      const service = { consumers: [consumer], log: { database: { query: async () => [] } }, queueTables: [] };
      const monitor = new Monitor(service as unknown as ServiceParts, {} as never);

      for (let look = 0; look < 3; look += 1) await monitor.lookForBacklog();
      expect(waiting.callCount).to.equal(1);

      const looking = monitor.lookForBacklog();
      answer(0);
      await looking;
      await monitor.lookForBacklog();
      expect(waiting.callCount).to.equal(2);
    }));
});
