import { setTimeout as sleep } from 'node:timers/promises';
import { type PrivateRabbitmq, skipWithoutRabbitmq, startRabbitmq, until } from '@ordermill/testbed';
import { expect } from 'chai';
import { type QuickPostgres, startQuickPostgres } from '../support/postgres.js';
import type { Moment } from './breakpoints.js';
import { type Cell, cells, nameOf } from './cells.js';
import { describeChainedCommits } from './chained-commits.js';
import { type MatrixServers, type Store, stores } from './stores.js';
import { type MatrixSystem, startMatrixSystem } from './system.js';

const amount = 207;
const breakpointTimeoutMs = 120_000;

let database: QuickPostgres | undefined;
let broker: PrivateRabbitmq | undefined;

const startServers = async (test: Mocha.Context): Promise<MatrixServers> => {
  skipWithoutRabbitmq(test);
  database ??= await startQuickPostgres();
  broker ??= await startRabbitmq();
  // The stores use the same names for databases, but not for queues.
  await database.empty();
  return { database, broker };
};

const matrixOf = (store: Store): void => {
  let system: MatrixSystem;
  let stop = (): Promise<void> => Promise.resolve();
  const accepted: string[] = [];
  /** Orders of failed cells. Later cells ignore them. */
  const failed: string[] = [];

  before(async function () {
    system = await startMatrixSystem(store, await startServers(this));
    ({ stop } = system);
  });
  beforeEach(() => system.standalone.start());
  afterEach(() => system.breakpoints.clear());
  after(() => stop());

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

  for (const cell of cells) {
    const { step, fault, breakpoints, committed } = cell;
    it(nameOf(cell), async () => {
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
    });
  }

  it('leaves no work that is done later or when the process ends', async () => {
    await completeOrder();
    expect(await system.standalone.end('SIGTERM')).to.equal(0);
    await expectNothingLost();
  });

  it('would find missing and unexpected effects', async () => {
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
  });
};

describe('The crash matrix', () => {
  after(() => Promise.all([database?.stop(), broker?.kill()]));

  for (const store of stores) describe(`of ${store.name}`, () => matrixOf(store));
  describe('of chained commits', () => describeChainedCommits(startServers));
});
