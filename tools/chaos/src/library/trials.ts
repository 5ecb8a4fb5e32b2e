import { setTimeout as sleep } from 'node:timers/promises';
import { consumerInstances, oldInstance, type PastFault, type PlannedTrial, settingsFollowMs, trialMs } from './faults.js';
import { type Behaviour, type PlannedConsumer, type PlannedEvent, sequenceConsumer } from './instance/settings.js';
import type { LibrarySystem } from './system.js';

/** The concurrency of the consumers that get the load of trials. */
export const slots = 2;
const common = { concurrency: slots, retry: { attempts: 1, delays: [500, 500, 2_000, 2_000] }, timeoutMs: 300_000 };

/** An `export` holds only its slot. An `invoice` also holds the library's locks, because it has a transaction. */
export const trialConsumers: readonly PlannedConsumer[] = [
  { name: 'export', options: { ...common, transaction: false as const } },
  { name: 'invoice', options: common },
  { name: sequenceConsumer, options: { ...common, ordered: true as const } },
].map((consumer) => ({ ...consumer, takesBatches: false, handlers: [{ name: 'work', pattern: `${consumer.name}.requested` }] }));

interface TrialOptions {
  /** Unique within the run. */
  readonly name: string;
  readonly version: number;
  readonly addLoad: (events: readonly PlannedEvent[]) => void;
  readonly record: (fault: Omit<PastFault, 'began' | 'ended'>, work: () => Promise<unknown>) => Promise<void>;
  readonly signal: AbortSignal;
}

const milliseconds = { exportJob: 40_000, invoiceJob: 6_000, beforeFreeze: 3_000, oldInstance: 4_000, observed: 15_000 };

/** Runs a situation that needs load of its own, or a long time without other faults. */
export const runTrial = async (
  system: LibrarySystem,
  { kind, instances, signal: ending }: PlannedTrial,
  options: TrialOptions,
): Promise<void> => {
  const { name, version, addLoad, record, signal } = options;
  const wait = (ms: number): Promise<void> => sleep(ms, undefined, { signal });
  switch (kind) {
    case 'slow jobs':
      // One job for each slot.
      addLoad(jobsFor('export', name, slots * consumerInstances.length, milliseconds.exportJob));
      return record({ kind, instances: [], detail: 'one for each slot' }, () => wait(trialMs[kind]));
    case 'lost workers': {
      // Enough to fill the slots and the prefetch of every instance.
      addLoad(jobsFor('invoice', name, 2 * slots * consumerInstances.length, milliseconds.invoiceJob));
      await wait(milliseconds.beforeFreeze);
      let second = 0;
      const load = setInterval(() => addLoad(jobsFor('invoice', `${name}.${(second += 1)}`, 1, 0)), 1_000);
      const freeze = (instance: string) =>
        system.instance(instance).freeze(() => wait(trialMs[kind] - milliseconds.beforeFreeze));
      return record({ kind: 'frozen', instances }, () => Promise.all(instances.map(freeze))).finally(() => clearInterval(load));
    }
    case 'old instance': {
      const old = system.instance(oldInstance);
      await record({ kind, instances: [oldInstance], detail: `ended with ${ending}` }, async () => {
        const { transport } = system.instance(consumerInstances[0]);
        await old.restart('SIGKILL', { version, transport, mayBeRefused: true });
        await wait(milliseconds.oldInstance);
        await old.stop(ending);
      });
      // A restart of another instance would store the right settings again, and so hide the fault.
      await wait(settingsFollowMs);
      addLoad(['a', 'b', 'c'].flatMap((subject) => sequenceFor(`${name}.${subject}`)));
      return wait(milliseconds.observed);
    }
  }
};

const eventFor = (consumer: string, subject: string, key: string, behaviour?: Pick<Behaviour, 'kind' | 'ms'>): PlannedEvent => ({
  type: `${consumer}.requested`,
  subject,
  data: { key, behaviours: behaviour ? { [consumer]: { ...behaviour, handler: 'work', times: 1, isEarly: true } } : {} },
});

/** Jobs whose first call takes `ms`. */
const jobsFor = (consumer: 'export' | 'invoice', name: string, count: number, ms: number): readonly PlannedEvent[] =>
  Array.from({ length: count }, (_, index) => `${consumer}-${name}.${index}`).map((key) =>
    eventFor(consumer, key, key, { kind: 'is slow', ms }),
  );

/** The first event fails once, so the second overtakes it unless the consumer is ordered. */
const sequenceFor = (subject: string): readonly PlannedEvent[] => [
  eventFor(sequenceConsumer, subject, `step-${subject}1`, { kind: 'throws' }),
  eventFor(sequenceConsumer, subject, `step-${subject}2`),
];
