import { EventEmitter, once } from 'node:events';
import { expect } from 'chai';
import { allFaultKinds, type FaultKind, faultKinds, type PlannedFault, runFaults, scheduleFaults } from '../src/faults.js';
import { createRandom } from '../src/random.js';

const plan = (seed: number, kinds: readonly FaultKind[] = allFaultKinds) =>
  scheduleFaults(createRandom(seed), { kinds, durationMs: 195_000, spacingMs: 5_000 });

describe('The schedule of faults', () => {
  it('depends only on the seed', () => {
    expect(plan(7)).to.deep.equal(plan(7));
    expect(plan(7)).not.to.deep.equal(plan(8));
  });

  it('has every kind in each round, and a pause between two rounds', () => {
    const faults = plan(7);
    for (const round of [0, 1, 2]) {
      const inRound = faults.slice(round * allFaultKinds.length, (round + 1) * allFaultKinds.length);
      expect(inRound.map(({ kind }) => kind)).to.have.members(allFaultKinds);
      expect(inRound[0]?.at).to.be.within(round * 65_000, round * 65_000 + 5_000);
    }
    for (const [index, { at }] of faults.entries()) expect(at).to.be.greaterThan(faults[index - 1]?.at ?? 0);
    expect(faults.at(-1)?.at).to.be.lessThan(195_000);
  });

  it('respects the longest duration of each kind', () => {
    for (const { kind, lasting } of plan(9))
      expect(lasting).to.be.within(faultKinds[kind].lasts[0], Math.min(faultKinds[kind].lasts[1], 10_000));
  });

  it('has only the requested kinds', () => {
    expect(new Set(plan(7, ['cut']).map(({ kind }) => kind))).to.deep.equal(new Set(['cut']));
    expect(plan(7, [])).to.deep.equal([]);
  });
});

const planned = (server: 'broker' | 'database', lasting: number): PlannedFault => ({
  kind: 'cut',
  at: 0,
  lasting,
  service: 'order',
  server,
  replica: 0,
  delayMs: 0,
});

describe('Faults', () => {
  const { signal } = new AbortController();
  const options = (happened: string[], fail?: string) => ({
    faultOf: ({ server }: PlannedFault) => ({
      target: server,
      begin: () => {
        happened.push(`${server} begins`);
        return server === fail ? Promise.reject(new Error('no answer')) : Promise.resolve();
      },
      end: () => Promise.resolve(happened.push(`${server} ends`)),
    }),
    onEnd: () => undefined,
    restMs: 1,
    signal,
  });

  it('of one target follow each other, while those of other targets overlap', async () => {
    const happened: string[] = [];
    const usual = options(happened);
    const ends = new EventEmitter();
    const databaseEnded = once(ends, 'database');
    const past = await runFaults([planned('broker', 30), planned('broker', 1), planned('database', 1)], {
      ...usual,
      onEnd: ({ target }) => void ends.emit(target),
      // The broker's fault waits for the database's, because a busy machine can reorder their timers.
      faultOf: (each) => {
        const fault = usual.faultOf(each);
        return each.server === 'broker' ? { ...fault, end: () => databaseEnded.then(fault.end) } : fault;
      },
    });
    expect(happened).to.deep.equal([
      'broker begins',
      'database begins',
      'database ends',
      'broker ends',
      'broker begins',
      'broker ends',
    ]);
    expect(past.map(({ target }) => target)).to.deep.equal(['database', 'broker', 'broker']);
    for (const { beganAt, endedAt } of past) expect(endedAt).to.be.at.least(beganAt);
  });

  it('reject when one of them fails, after the others have ended', async () => {
    const happened: string[] = [];
    const failure = await runFaults([planned('broker', 20), planned('database', 1)], options(happened, 'database')).then(
      () => undefined,
      (error: unknown) => error,
    );
    expect(failure).to.be.an('error').with.property('message', 'no answer');
    expect(happened.at(-1)).to.equal('broker ends');
  });
});
