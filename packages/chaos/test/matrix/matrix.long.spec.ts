import { setTimeout as sleep } from 'node:timers/promises';
import { skipWithoutRabbitmq } from '@ordermill/testbed';
import { expect } from 'chai';
import type { Moment } from './breakpoints.js';
import { type Cell, cells, nameOf } from './cells.js';
import { type Store, stores } from './stores.js';
import { type MatrixSystem, startMatrixSystem } from './system.js';

const amount = 207;
const longestRecoveryMs = 120_000;
const breakpointTimeoutMs = 120_000;

const matrixOf = (store: Store): void => {
  let system: MatrixSystem;
  let stop = (): Promise<void> => Promise.resolve();
  const accepted: string[] = [];
  /** Orders of failed cells. Later cells ignore them. */
  const failed: string[] = [];

  before(async function () {
    skipWithoutRabbitmq(this);
    system = await startMatrixSystem(store);
    ({ stop } = system);
  });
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
    const found = await system.check(accepted, failed, longestRecoveryMs);
    const last = accepted.at(-1);
    if (found.length > 0 && last !== undefined) failed.push(last);
    expect(found).to.deep.equal([]);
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
    expect(await system.standalone.end('SIGTERM')).to.equal(0);
    await expectNothingLost();
  });

  it('would find missing and unexpected effects', async () => {
    const id = accepted.at(-1) ?? '';
    for (const [service, sql] of Object.entries(store.damage.statements)) await system.change(service, sql, [id]);
    const found = await system.check(accepted, failed, 0);
    // A published event counts once for each repeat.
    const distinct = new Map(found.map((finding) => [JSON.stringify(finding), finding]));
    expect([...distinct.values()].map(({ kind, about }) => `${kind} ${about}`)).to.have.members(
      store.damage.findings.map((kind) => `${kind} ${id}`),
    );
  });
};

describe('The crash matrix', () => {
  for (const store of stores) describe(`of ${store.name}`, () => matrixOf(store));
});
