import { expect } from 'chai';
import sinon from 'sinon';
import { Lease } from '../../src/queue/lease.js';
import type { Job } from '../../src/queue/table.js';

describe('The lease of a reader', () => {
  let clock: sinon.SinonFakeTimers;
  let lease: Lease;
  let inFlight: Set<Job>;
  let onLapse: sinon.SinonSpy;
  beforeEach(() => {
    clock = sinon.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] });
    inFlight = new Set();
    onLapse = sinon.fake();
    lease = new Lease(9_000, inFlight, onLapse);
  });
  afterEach(() => clock.restore());

  const claim = (id: string, sentAt = performance.now()) => {
    const message = { body: Buffer.alloc(0), failedDeliveries: 0, redelivered: false };
    const job: Job = { key: id, id, claim: 'claim', due: 0, rounds: 0, message };
    inFlight.add(job);
    lease.claimed([job], sentAt);
    const lapse = new AbortController();
    const held = job.message?.claim;
    if (held) held.attempt = { noteLapse: (reason) => lapse.abort(reason), lockedTimerKeys: new Set(['own']) };
    return held && lapse.signal;
  };
  /** Returns the keys of the jobs that should be renewed again soon. */
  const renew = (sentAt: number, lockedKeys: readonly string[] = []): readonly string[] => {
    const jobs = [...inFlight];
    return lease.renewed(jobs, new Set(jobs.filter(({ key }) => lockedKeys.includes(key))), sentAt).map(({ key }) => key);
  };

  it('counts from when the claim was sent, not from its answer', () => {
    clock.tick(2_000);
    const signal = claim('a', 0);
    clock.tick(6_999);
    expect(signal?.aborted).to.equal(false);
    clock.tick(1);
    expect(signal?.aborted).to.equal(true);
    expect(onLapse.callCount).to.equal(1);
  });

  it('lasts from the latest renewal that was sent, in whichever order the answers arrive', () => {
    const signal = claim('a');
    clock.tick(7_000);
    renew(6_000);
    renew(3_000);
    claim('b');
    clock.tick(7_999);
    expect(signal?.aborted).to.equal(false);
    clock.tick(1);
    expect(signal?.aborted).to.equal(true);
  });

  it('gives later claims their full time, and reports nothing without jobs', () => {
    claim('a');
    inFlight.clear();
    clock.tick(10_000);
    renew(500);
    const signal = claim('b');
    clock.tick(8_999);
    expect(signal?.aborted).to.equal(false);
    expect(onLapse.callCount).to.equal(0);
  });

  it('lets only the claim of a locked row lapse, unless the lock ends in time or is held by its own handler', () => {
    const signals = ['locked', 'freed', 'own', 'other'].map((key) => claim(key));
    clock.tick(8_000);
    expect(renew(6_000, ['locked', 'freed', 'own'])).to.deep.equal(['locked', 'freed']);
    expect(renew(8_000, ['locked', 'own'])).to.deep.equal(['locked']);
    clock.tick(1_000);
    expect(signals.map((signal) => signal?.aborted)).to.deep.equal([true, false, false, false]);
    expect([...inFlight].map(({ message }) => message?.claim?.expiresAt)).to.deep.equal([9_000, 17_000, 9_000, 17_000]);
    expect(onLapse.callCount).to.equal(0);
    clock.tick(8_000);
    expect(signals[2]?.aborted, 'during an outage').to.equal(true);
  });

  it('lets a job finish whose claim has lapsed three times', () => {
    const lapses = Array.from({ length: 4 }, () => {
      const signal = claim('a');
      clock.tick(9_000);
      inFlight.clear();
      return signal?.aborted === true;
    });
    expect(lapses).to.deep.equal([true, true, true, false]);
    expect(claim('b')).to.be.instanceOf(AbortSignal);
  });
});
