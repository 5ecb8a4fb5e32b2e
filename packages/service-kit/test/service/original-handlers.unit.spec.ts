import type { CloudEvent, EventBus, PostgresUnitOfWork } from '@ordermill/eventing/event-sourcing';
import { expect } from 'chai';
import { type BaseAdapters, extendService, readEnvironment, type ServiceModule } from '../../src/index.js';
import { wireService } from '../../src/internal.js';
import { bareService } from '../support/host.js';

type Handle = BaseAdapters['timers'][string];

const nothing = () => Promise.resolve();
const event = { subject: 'o1' } as CloudEvent<never>;

for (const [key, type] of [
  ['handlers', 'payment.confirmed'],
  ['timers', 'order.dispatch-due'],
] as const)
  describe(`An extension with ${key} for a type that the service handles`, () => {
    const service = bareService('order', { [key]: { [type]: nothing } });
    const extend = (module: ServiceModule, wrap: (original: Handle) => Handle, replaces: readonly string[] = []) =>
      extendService(module, {
        replaces,
        adapters: (_get, base) => ({ [key]: { [type]: wrap((base[key] as BaseAdapters['timers'])[type] ?? expect.fail()) } }),
      });
    /** Each call of the result is one attempt, and resolves with its error, if any. */
    const start = (module: ServiceModule) => {
      const get = wireService(module, readEnvironment({}, module.settings), {} as PostgresUnitOfWork, {} as EventBus);
      const handle = module.adapters(get)[key][type] ?? expect.fail();
      return () => handle(event).then(nothing, (error: unknown) => error);
    };

    it('fails only the attempts that return without calling the original, for good, and names both remedies', async () => {
      const callsOriginal = [true, false, true];
      const attempt = start(
        extend(service, (original) => async (received) => {
          const isCalled = callsOriginal.shift();
          await nothing();
          if (isCalled) await original({ ...received });
        }),
      );
      const [first, second, third] = await Promise.all([attempt(), attempt(), attempt()]);
      expect([first, third]).to.deep.equal([undefined, undefined]);
      expect(second).to.include({ permanent: true });
      expect(String(second)).to.include(`base.${key}['${type}']`).and.include(`replaces: ['${type}']`);
    });

    it('keeps the error of an attempt that throws', async () => {
      const outage = new Error('The printer is off');
      expect(await start(extend(service, () => () => Promise.reject(outage)))()).to.equal(outage);
    });

    it('may skip the original only if that same extension lists the type in replaces', async () => {
      const replaced = extend(service, () => nothing, [type]);
      const forgetful = extend(service, () => nothing);
      expect(await start(extend(replaced, (original) => original))()).to.equal(undefined);
      expect(await start(extend(replaced, () => nothing))()).to.include({ permanent: true });
      expect(await start(extend(forgetful, (original) => original, [type]))()).to.include({ permanent: true });
    });
  });
