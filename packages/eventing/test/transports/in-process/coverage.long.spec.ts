import { Worker } from 'node:worker_threads';
import { eventually, until } from '@ordermill/testbed';
import { expect } from 'chai';
import fc from 'fast-check';
import type { EventingStatus } from '../../../src/index.js';
import type { Command, Handlers } from '../../support/memory-worker.js';
import { Services, writeEffect } from '../../support/services.js';

const openProcess = (url: string) => {
  const worker = new Worker(new URL('../../support/memory-worker.js', import.meta.url), { workerData: url });
  const waiting: ((result: EventingStatus) => void)[] = [];
  worker.on('message', ({ id, result }: { id: number; result: EventingStatus }) => waiting[id]?.(result));
  const send = (command: Command) =>
    new Promise<EventingStatus>((resolve) => worker.postMessage({ id: waiting.push(resolve) - 1, command }, []));
  return { send, end: () => worker.terminate() };
};

describe('Processes with queues in memory', () => {
  let services: Services;
  let processes: ReturnType<typeof openProcess>[];
  before(async function () {
    services = await Services.create(this);
    processes = [0, 1, 2].map(() => openProcess(services.url));
  });
  after(async () => {
    await Promise.all(processes.map(({ end }) => end()));
    await services.close();
  });

  /** Each test has its own namespace, and its publisher has the same name. */
  const openSystem = (namespace: string) => {
    const send = (slot: number, command: Command) => processes[slot]?.send(command);
    const publisher = services.open({ service: namespace, namespace, broker: 'postgres' });
    return {
      start: (slot: number, handlers: Handlers) => send(slot, { namespace, type: 'start', handlers }),
      stop: (slot: number) => send(slot, { namespace, type: 'stop' }),
      status: (slot: number) => send(slot, { namespace, type: 'status' }),
      publish: (type: string, subject: string) =>
        services.database.transaction((tx) => publisher.publish(tx, { type, subject, data: {} })),
    };
  };
  const untilHandled = (effects: readonly string[]) =>
    eventually(async () => expect(await services.effects()).to.include.members(effects));

  it('pass each event to every live subscription, or let it wait and say why', async () => {
    const types = ['thing.made', 'thing.sold'];
    const patterns = fc.subarray(types);
    const step = fc.record({ slot: fc.nat(2), own: patterns, neighbour: patterns, stops: fc.nat(3).map((n) => n === 0) });
    const histories = fc.sample(fc.array(step, { minLength: 5, maxLength: 7 }), { seed: 12, numRuns: 10 });
    let waits = 0;

    const run = async (history: (typeof histories)[number], index: number) => {
      const [name, neighbour] = [`drawn${index}`, `neighbour${index}`];
      const system = openSystem(name);
      /** The subscriptions of each live process, as `TYPE in SERVICE`. */
      const live = new Map<number, readonly string[]>();
      let waiting: string[] = [];
      const check = async () => {
        const wanted = [...new Set([...live.values()].flat())];
        if (live.size === 0) return;
        if ([...live.values()].some((own) => own.length === wanted.length)) {
          const effectsOf = (prefix: string) => wanted.map((subscription) => `${prefix} ${subscription}`);
          await untilHandled(waiting.flatMap(effectsOf));
          const [slot = 0] = live.keys();
          await until(async () => (await system.status(slot))?.pending === 0);
          waiting = [];
          return;
        }
        waits += 1;
        for (const slot of live.keys()) {
          const status = await system.status(slot);
          expect(status).to.include({ ready: true, pending: waiting.length * types.length });
          expect(status?.problems.map(({ code }) => code)).to.include('handler_missing');
        }
      };
      for (const [position, { slot, own, neighbour: others, stops }] of history.entries()) {
        if (live.delete(slot)) await system.stop(slot);
        await check();
        if (!stops) {
          await system.start(slot, { [name]: own, [neighbour]: others });
          live.set(slot, [...own.map((type) => `${type} in ${name}`), ...others.map((type) => `${type} in ${neighbour}`)]);
        }
        if (live.size === 0) continue;
        waiting.push(`${name}/${position}`);
        for (const type of types) await system.publish(type, `${name}/${position} ${type}`);
        await check();
      }
      await Promise.all([...live.keys()].map(async (slot) => system.stop(slot)));
    };
    await Promise.all(histories.map(run));
    expect(waits).to.be.above(0);
  });

  it('wait for a service of another process only if it handles their events, and name the handler and the remedy', async () => {
    const system = openSystem('apart');
    await system.start(0, { apart: ['thing.made'] });
    await system.start(1, { mail: ['thing.sold'] });
    await system.publish('thing.made', 'made');
    await untilHandled(['made in apart']);

    await system.publish('thing.sold', 'sold');
    await eventually(async () =>
      expect((await system.status(0))?.problems[0]?.message).to.match(/thing\.sold in mail.*broker: 'postgres'/),
    );
    await system.start(2, { apart: ['thing.*'], mail: ['thing.sold'] });
    await untilHandled(['sold in mail']);
    await Promise.all([0, 1, 2].map(async (slot) => system.stop(slot)));
  });

  it("keep their subscriptions when the publisher changes to broker: 'postgres' before a subscriber starts", async () => {
    const system = openSystem('moving');
    await system.start(0, { moving: [], follower: ['thing.made'] });
    await system.stop(0);
    const open = (service: string) => services.open({ service, namespace: 'moving', broker: undefined });
    const publisher = open('moving');
    await services.publish(publisher, ['backlog']);
    await publisher.start();
    await until(async () => (await publisher.status()).pending === 0);
    await open('follower').on('thing.made', writeEffect).start();
    await untilHandled(['backlog']);
  });
});
