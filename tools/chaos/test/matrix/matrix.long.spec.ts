import { setTimeout as sleep } from 'node:timers/promises';
import { type PrivateRabbitmq, skipWithoutRabbitmq, startRabbitmq, stopTestPostgres, until } from '@ordermill/testbed';
import { expect } from 'chai';
import { startQuickPostgres } from '../support/postgres.js';
import { type Case, itSideBySide } from '../support/side-by-side.js';
import type { Moment } from './breakpoints.js';
import { type Cell, cells, nameOf } from './cells.js';
import { chainedCommits } from './chained-commits.js';
import { type MatrixPart, type Store, stores } from './stores.js';
import { type MatrixSystem, startMatrixSystem } from './system.js';

const amount = 207;
const breakpointTimeoutMs = 120_000;

const matrixOf = (store: Store): MatrixPart => {
  let system: MatrixSystem;
  const accepted: string[] = [];
  /** Orders of failed cells. Later cells ignore them. */
  const failed: string[] = [];

  const inject = async (fault: Cell['fault'], moment: Moment): Promise<void> => {
    const { standalone, proxies } = system;
    if (moment === 'before') await standalone.pause();
    if (fault === 'database') proxies.database.cut();
    else if (fault !== 'kill') proxies.broker.cut();
    else {
      await standalone.end('SIGKILL');
      for (const proxy of Object.values(proxies)) proxy.cut();
    }
  };
  const expectNothingLost = async (): Promise<void> => {
    try {
      await until(
        () => system.check(accepted, failed),
        (found) => found.length === 0,
        { goal: 'nothing is lost or repeated', pauseMs: 200 },
      );
    } catch (error) {
      failed.push(...accepted.slice(-1));
      throw error;
    }
  };
  const completeOrder = async (): Promise<string> => {
    const id =
      (await system.standalone.place({ amount, description: 'test without a fault' })) ?? expect.fail('The order was refused.');
    accepted.push(id);
    await expectNothingLost();
    return id;
  };

  const survive = async (cell: Cell): Promise<void> => {
    const { step, fault, breakpoints, committed } = cell;
    const { standalone, failingAmount, failAgain, ordersWith } = system;
    const order = { amount: step.retried ? failingAmount : amount, description: `test ${nameOf(cell)}` };
    if (step.retried) await failAgain();
    const injected = system.breakpoints.wait(breakpoints(store), (moment) => inject(fault, moment));
    const placing = standalone.place(order);
    const isInjected = await Promise.race([injected.then(() => true), sleep(breakpointTimeoutMs, false, { ref: false })]);
    if (isInjected && fault === 'kill') await standalone.start();
    const placed = await placing;
    const found = await ordersWith(order.description);
    if (!isInjected) {
      accepted.push(...found);
      expect.fail('The breakpoint was not reached. Check that the words in stores.ts still match the statements.');
    }
    expect(found).to.have.length(placed !== undefined || committed ? 1 : 0);
    accepted.push(found[0] ?? (await standalone.place(order)) ?? 'refused after the fault');
    await expectNothingLost();
  };

  const leaveNoWork = async (): Promise<void> => {
    await completeOrder();
    expect(await system.standalone.end('SIGTERM')).to.equal(0);
    await expectNothingLost();
  };

  const findDamage = async (): Promise<void> => {
    const id = await completeOrder();
    await system.standalone.end('SIGTERM');
    for (const [service, sql] of Object.entries(store.damage.statements)) await system.change(service, sql, [id]);
    const found = await system.check(accepted, failed);
    failed.push(id);
    // A published event counts once for each repeat.
    const distinct = new Map(found.map((finding) => [JSON.stringify(finding), finding]));
    expect([...distinct.values()].map(({ kind, about }) => `${kind} ${about}`)).to.have.members(
      store.damage.findings.map((kind) => `${kind} ${id}`),
    );
  };

  const defineCase = (title: string, test: () => Promise<void>): Case => ({
    title: `of ${store.name} ${title}`,
    run: async () => {
      await system.standalone.start();
      await test().finally(() => system.breakpoints.clear());
    },
  });
  return {
    start: async (servers) => {
      system = await startMatrixSystem(store, servers);
      return system;
    },
    cases: [
      ...cells.map((cell) => defineCase(nameOf(cell), () => survive(cell))),
      defineCase('leaves no work that is done later or when the process ends', leaveNoWork),
      defineCase('would find missing and unexpected effects', findDamage),
    ],
  };
};

after(stopTestPostgres);

describe('The crash matrix', () => {
  const parts = [...stores.map(matrixOf), chainedCommits()];
  const systems: { readonly stop: () => Promise<void> }[] = [];
  let broker: PrivateRabbitmq | undefined;

  before(async function () {
    skipWithoutRabbitmq(this);
    broker = await startRabbitmq();
    // The parts use the same names for databases, but not for queues.
    for (const { start } of parts) systems.push(await start({ database: await startQuickPostgres(), broker }));
  });
  after(async () => {
    await Promise.all(systems.map(({ stop }) => stop()));
    await broker?.kill();
  });

  // Each part runs one case at a time, beside one case of every other part.
  const rounds = Math.max(...parts.map(({ cases }) => cases.length));
  for (let round = 0; round < rounds; round += 1) itSideBySide(parts.flatMap(({ cases }) => cases[round] ?? []));
});
