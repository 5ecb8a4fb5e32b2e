import { setTimeout as sleep } from 'node:timers/promises';
import { Arrivals, type DeadLetter, InMemoryInbox, testCatalog } from '@ordermill/testbed/eventing';
import type { CloudEvent } from '../../../src/core/event.js';
import type { EventBus, Outcome, Processor, Receiver, RetryPolicy } from '../../../src/core/ports.js';
import { createProcessor } from '../../../src/engine/processor.js';

/** An empty bus for one test. */
export interface BusUnderTest {
  readonly bus: EventBus;
  /** Delivers unchecked bytes to a service. */
  readonly inject: (service: string, body: Uint8Array) => Promise<void>;
  /** Resolves when a service has `count` dead letters. */
  readonly parked: (service: string, count: number) => Promise<readonly DeadLetter[]>;
  /** Errors that the bus has reported. */
  readonly errors: Arrivals<unknown>;
  readonly close: () => Promise<void>;
}

/** Faults of a broker. */
export interface BrokerUnderTest {
  /** Closes all connections of the buses under test. They can reconnect at once. */
  readonly cut: () => void;
  /** Kills the broker and restarts it with its data. */
  readonly restart: () => Promise<void>;
}

export interface BusHarness {
  /** `services` has the patterns of each service. `retryDelays` are in milliseconds. */
  open(services: Readonly<Record<string, readonly string[]>>, retryDelays: readonly number[]): Promise<BusUnderTest>;
  /** `none` for a bus without a broker: skips the tests of lost connections. */
  readonly broker: BrokerUnderTest | 'none';
}

/** Opens a bus that is closed after the test. */
export type OpenBus = (services: Readonly<Record<string, readonly string[]>>) => Promise<BusUnderTest>;

export interface ServiceOptions {
  readonly service?: string;
  readonly patterns?: readonly string[];
  /** Handles events of every type. Default: succeeds. */
  readonly handle?: (event: CloudEvent) => Promise<unknown> | undefined;
  readonly policy?: RetryPolicy;
  readonly batchSize?: number;
}

export interface TestService {
  readonly consumer: Receiver;
  readonly handled: Arrivals<CloudEvent>;
  /** Every run of the handler; `at` is its start in milliseconds. */
  readonly tries: Arrivals<{ readonly event: CloudEvent; readonly at: number }>;
  readonly failures: Arrivals<Extract<Outcome, { failure: unknown }>>;
  readonly batches: Arrivals<number>;
  /** The most batches that were handled at the same time. */
  readonly concurrency: () => number;
}

export const testPolicy: RetryPolicy = { immediateTries: 2, delays: [50, 150], jitter: 0.2 };

/** A service on the bus under test, with its own inbox. */
export const serve = async (bus: EventBus, options: ServiceOptions = {}): Promise<TestService> => {
  const { service = 'one', patterns = ['#'], handle = () => undefined, policy = testPolicy, batchSize = 10 } = options;
  const inbox = new InMemoryInbox();
  const tries: TestService['tries'] = new Arrivals();
  const failures: TestService['failures'] = new Arrivals();
  const batches = new Arrivals<number>();
  const inFlight = { now: 0, max: 0 };

  const run = async (event: CloudEvent): Promise<void> => {
    tries.add({ event, at: performance.now() });
    await handle(event);
  };
  const processor = createProcessor({
    catalog: testCatalog,
    handle: run,
    inbox,
    policy,
    onFailure: (outcome) => failures.add(outcome),
  });
  const process: Processor = async (messages, signal) => {
    batches.add(messages.length);
    inFlight.now += 1;
    inFlight.max = Math.max(inFlight.max, inFlight.now);
    const outcomes = await processor(messages, signal);
    inFlight.now -= 1;
    return outcomes;
  };
  const consumer = await bus.subscribe({ service, patterns, process, batchSize });
  return { consumer, handled: inbox.handled, tries, failures, batches, concurrency: () => inFlight.max };
};

/** Blocks callers until it is opened. */
export class Gate {
  readonly arrivals = new Arrivals<undefined>();
  private release: () => void = () => undefined;
  private readonly opened = new Promise<void>((resolve) => (this.release = resolve));

  open(): void {
    this.release();
  }

  async pass(): Promise<void> {
    this.arrivals.add(undefined);
    await this.opened;
  }
}

const pauseMs = 20;

/** Publishes in order and repeats each event until it is confirmed, as the relay does. */
export const publishSurely = async (bus: EventBus, events: readonly CloudEvent[]): Promise<void> => {
  await Promise.all(
    events.map(async (event) => {
      while (
        !(await bus.publish(event).then(
          () => true,
          () => false,
        ))
      )
        await sleep(pauseMs);
    }),
  );
};
