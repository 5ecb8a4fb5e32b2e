import { expect } from 'chai';
import fc from 'fast-check';
import { Comparison } from '../../src/lost-events/comparison.js';
import { explainDoubts } from '../../src/lost-events/findings.js';
import { isLost, nothingMissing } from '../../src/lost-events/missing-events.js';
import { SimulatedConsumer, type SimulatedEvent, tickMs } from './simulated-consumer.js';

const intervalMs = 20_000;
const minuteMs = 60_000;

/** A simulated system, and a console that checks it with the real code. */
class Run {
  record = nothingMissing;
  writes = 0;
  /** The steady traffic. Every fourth event fails this often, and every seventh commits this late. */
  publishesEveryMs = Infinity;
  failures = 0;
  commitAfterMs = 0;
  consoleDownUntil = 0;
  /** A script with the service's code starts this often, and stops cleanly after `runsMs`. */
  script = { everyMs: Infinity, runsMs: 0 };
  private runningScript: { instance: SimulatedConsumer['instances'][number]; endsAt: number } | undefined;
  /** The check may wait while the console, RabbitMQ or the consumer is stopped, so its five minutes count from then. */
  lastBreakAt = 0;
  readonly system: SimulatedConsumer;
  /** When the consumer first finished an event that follows a lost one. */
  private readonly overtakenAt = new Map<SimulatedEvent, number>();

  constructor(
    prefetch: number,
    private readonly afterCheck: (run: Run) => void = () => undefined,
  ) {
    this.system = new SimulatedConsumer(prefetch);
    this.system.start();
  }

  get reported(): readonly string[] {
    return this.record.entries.filter(isLost).map(({ position }) => position);
  }

  /** The events that were lost before any delivery, and overtaken more than five minutes ago. */
  get overdue(): readonly string[] {
    const isOverdue = (at: number): boolean => this.system.now - Math.max(at, this.lastBreakAt) > 5 * minuteMs;
    return [...this.overtakenAt].filter(([, at]) => isOverdue(at)).map(([{ position }]) => position);
  }

  async wait(ms: number): Promise<void> {
    const { system } = this;
    for (let waited = 0; waited < ms; waited += tickMs) {
      if (system.now % this.publishesEveryMs === 0) this.publishOne();
      this.runScript();
      system.tick();
      const canCheck = system.now >= Math.max(this.consoleDownUntil, system.brokerDownUntil);
      if (!canCheck || system.isPaused || system.running.length === 0) this.lastBreakAt = system.now;
      for (const event of system.lost) {
        const isOvertaken = event.deliveries === 0 && Number(event.position) < system.furthest;
        if (isOvertaken && !this.overtakenAt.has(event)) this.overtakenAt.set(event, system.now);
      }
      if (canCheck && system.now % intervalMs === 0) await this.check();
    }
  }

  /** Ends all faults, and waits until every retry was due and judged. */
  async settle(): Promise<void> {
    const { system } = this;
    for (const instance of system.running) system.end(instance, 'stop');
    Object.assign(system, { isPaused: false, handlerMs: 0 });
    system.start();
    this.publishesEveryMs = Infinity;
    this.script.everyMs = Infinity;
    await this.wait(35 * minuteMs);
  }

  private runScript(): void {
    const { system, script } = this;
    if (this.runningScript && system.now >= this.runningScript.endsAt) {
      system.end(this.runningScript.instance, 'stop');
      this.runningScript = undefined;
    }
    if (!this.runningScript && system.now % script.everyMs === 0)
      this.runningScript = { instance: system.start(), endsAt: system.now + script.runsMs };
  }

  private publishOne(): void {
    const { length } = this.system.log;
    this.system.publish(1, {
      failures: length % 4 === 0 ? this.failures : 0,
      commitAfterMs: length % 7 === 0 ? this.commitAfterMs : 0,
    });
  }

  private async check(): Promise<void> {
    const record = await new Comparison(this.system.view(), this.record, intervalMs).run();
    if (record !== this.record) this.writes += 1;
    this.record = record;
    this.afterCheck(this);
  }
}

type Step = (run: Run) => unknown;

/** Draws steps that show their name and value when a history fails. */
const step = <Value>(name: string, values: readonly Value[], act: (run: Run, value: Value) => unknown): fc.Arbitrary<Step> =>
  fc
    .constantFrom(...values)
    .map((value) => Object.assign((run: Run) => act(run, value), { toString: () => `${name}(${String(value)})` }));

const traffic = step('publish every', [5_000, 10_000, 60_000, Infinity], (run, ms) => (run.publishesEveryMs = ms));
const speed = step('handler takes', [0, 5_000, 10_000, 30_000, 400_000], ({ system }, ms) => (system.handlerMs = ms));
const failures = step('some events fail', [0, 1, 2, 3], (run, times) => (run.failures = times));
const waiting = step('wait', [0, 5_000, 15_000, 45_000, 150_000, 400_000], (run, ms) => run.wait(ms));

/** With one instance, these keep the order of the log, apart from recorded retries. */
const orderlySteps = [
  traffic,
  speed,
  failures,
  step('publish', [3, 25, 60], ({ system }, count) => system.publish(count)),
  step('deploy', ['stop', 'kill'] as const, ({ system }, how) => {
    for (const instance of system.running) system.end(instance, how);
    system.start();
  }),
  step('pause', [true, false], ({ system }, isPaused) => (isPaused ? system.pause() : (system.isPaused = false))),
  step('stop the console', [60_000, 600_000], (run, ms) => (run.consoleDownUntil = run.system.now + ms)),
  step('redrive', [0], ({ system }) => system.redrive()),
];

const harmlessFaults = [
  step('some events commit late', [0, 30_000, 300_000], (run, ms) => (run.commitAfterMs = ms)),
  step('commit behind later events', [25], ({ system }, count) => {
    system.publish(1, { commitAfterMs: 2 * tickMs });
    system.publish(count);
  }),
  step('add an instance', [0], ({ system }) => system.start()),
  step(
    'end an instance',
    ['stop', 'kill'] as const,
    ({ system }, how) => system.running[0] && system.end(system.running[0], how),
  ),
  step('run a script every', [20_000, 60_000, 180_000, Infinity], (run, ms) => (run.script.everyMs = ms)),
  step('a script runs for', [5_000, 15_000, 60_000], (run, ms) => (run.script.runsMs = ms)),
  step('restart RabbitMQ', [5_000, 400_000], ({ system }, ms) => system.restartBroker(ms)),
  step('fail the writes', [30_000, 300_000], ({ system }, ms) => (system.writesFailUntil = system.now + ms)),
  // An instance of 0.8.0 that no console has seen is a stated limit.
  step('add an instance of 0.8.0', [0], async (run) => {
    run.consoleDownUntil = 0;
    await run.wait(Math.max(0, run.system.brokerDownUntil - run.system.now));
    run.system.start(true);
    await run.wait(intervalMs + tickMs);
  }),
];

const losses = [
  step('unbind', [5_000, 30_000], ({ system }, ms) => {
    system.unboundUntil = system.now + ms;
    system.publish(3);
  }),
  step('stray consumer takes', [1, 1_000], ({ system }, count) => system.lose(system.queue.splice(0, count))),
  step('purge the retries', [0], ({ system }) => system.lose(system.retries.splice(0).map(({ event }) => event))),
  step('purge the dead letters', [0], ({ system }) => system.lose(system.deadLetters.splice(0))),
];

/** Each history begins with some traffic, and time passes after each of its steps. */
const drawHistory = (steps: readonly fc.Arbitrary<Step>[]): fc.Arbitrary<readonly Step[]> =>
  fc
    .tuple(traffic, speed, failures, fc.array(fc.tuple(fc.oneof(...steps), waiting), { maxLength: 20, size: 'max' }))
    .map((drawn) => drawn.flat(2));

const checkHistories = (steps: readonly fc.Arbitrary<Step>[], afterCheck: (run: Run) => void): Promise<void> => {
  const property = fc.asyncProperty(fc.constantFrom(1, 4, 30), drawHistory(steps), async (prefetch, history) => {
    const run = new Run(prefetch, afterCheck);
    await run.wait(intervalMs);
    for (const act of history) await act(run);
    await run.settle();
    expect(run.reported).to.have.members(run.system.lost.map(({ position }) => position));
    expect(explainDoubts(run.record)).to.deep.equal([]);

    const { writes } = run;
    await run.wait(5 * minuteMs);
    expect(run.writes, 'the writes of an idle system').to.equal(writes);
  });
  return fc.assert(property, { seed: 1, numRuns: 300 });
};

describe('The check for lost events, in simulated histories', () => {
  it('raises no false alarm, leaves no loss silent for five minutes, and ends with exactly the lost events', () =>
    checkHistories([...orderlySteps, ...harmlessFaults, ...losses], (run) => {
      const lost = new Set(run.system.lost.map(({ position }) => position));
      expect(
        run.reported.filter((position) => !lost.has(position)),
        'false alarms',
      ).to.deep.equal([]);

      const isWarned = explainDoubts(run.record).length > 0;
      const reported = new Set(run.reported);
      if (!isWarned)
        expect(
          run.overdue.filter((position) => !reported.has(position)),
          'silent losses',
        ).to.deep.equal([]);
    }));

  it('warns of no backlog that is handled in order, and of no recorded retry', () =>
    checkHistories(orderlySteps, (run) => {
      expect(run.reported).to.deep.equal([]);
      expect(explainDoubts(run.record)).to.deep.equal([]);
    }));

  it('reports a loss within five minutes after the consumer has passed it, although the backlog never ends', async () => {
    const run = new Run(4);
    const { system } = run;
    system.handlerMs = 5_000;
    system.publish(100);
    await run.wait(minuteMs);
    system.lose(system.queue.splice(-1));
    await run.wait(intervalMs);
    while (system.log[100]?.handledAt === undefined) {
      system.publish(1);
      await run.wait(5_000);
    }
    await run.wait(5 * minuteMs);
    expect(system.queue).to.not.deep.equal([]);
    expect(run.reported).to.deep.equal(['100']);
  });

  it('warns of a loss that a slow consumer had passed just before a deploy requeued its messages', async () => {
    const run = new Run(30);
    const { system } = run;
    system.handlerMs = 15_000;
    system.publish(20);
    system.tick();
    system.lose(system.running[0]?.held.splice(1, 1) ?? []);
    await run.wait(2 * intervalMs);
    system.publish(40);
    system.handlerMs = 10 * minuteMs;
    for (const instance of system.running) system.end(instance, 'stop');
    system.start();
    await run.wait(5 * minuteMs);
    expect(explainDoubts(run.record).join()).to.include('skipped 1 event');
  });

  it('leaves no loss silent for five minutes beside short-lived instances, and raises the alarm if they come rarely', () => {
    const seconds = (min: number, max: number) => fc.integer({ min: min / 5, max: max / 5 }).map((ticks) => ticks * tickMs);
    const script = fc.record({ everyMs: seconds(10, 400), runsMs: seconds(5, 150) });
    const trafficEveryMs = fc.constantFrom(Infinity, 5_000);
    const property = fc.asyncProperty(
      script,
      seconds(0, 400),
      trafficEveryMs,
      fc.boolean(),
      async (drawn, beforeMs, everyMs, isRetry) => {
        const run = Object.assign(new Run(4), { script: drawn });
        const { system } = run;
        await run.wait(intervalMs + beforeMs);
        if (!isRetry) system.unboundUntil = system.now + tickMs;
        system.publish(1, { failures: 1 });
        await run.wait(tickMs);
        system.lose(system.retries.splice(0).map(({ event }) => event));
        run.publishesEveryMs = everyMs;
        await run.wait((system.log[0]?.row?.dueAt ?? system.now) - system.now + 5 * minuteMs);

        if (drawn.everyMs >= 3 * minuteMs && !isRetry) expect(run.reported).to.deep.equal(['1']);
        else expect([...run.reported, ...explainDoubts(run.record)]).to.have.length(1);
      },
    );
    return fc.assert(property, { seed: 1, numRuns: 1_000 });
  });

  it('reads and stores as little beside 5,000 waiting events, retries and dead letters as beside 500', async () => {
    const measure = async (count: number) => {
      const run = new Run(4);
      const { system } = run;
      system.publish(count, { failures: 3 });
      await run.wait(20 * minuteMs);
      system.publish(count, { failures: 2 });
      await run.wait(minuteMs);
      system.handlerMs = 5_000;
      system.publish(count);
      await run.wait(minuteMs);
      system.rowsRead = 0;
      await run.wait(3 * minuteMs);
      return { rowsRead: system.rowsRead, entries: run.record.entries.filter(({ state }) => state !== 'dead letter').length };
    };
    expect(await measure(5_000)).to.deep.equal(await measure(500));
  });
});
