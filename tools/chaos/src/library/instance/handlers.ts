import { setTimeout as sleep } from 'node:timers/promises';
// The third 0.1.0 lacks some exports, which a named import would not survive.
import * as library from '@ordermill/eventing';
import type { Client } from './clients.js';
import type { Journal } from './journal.js';
import {
  type Behaviour,
  defaultConsumer,
  type EventData,
  handlersFor,
  keyOfRun,
  type NextEvent,
  type PlannedConsumer,
  type PlannedHandler,
  runEachSeconds,
  sequenceConsumer,
  type Settings,
} from './settings.js';

export interface Service {
  readonly settings: Settings;
  readonly eventing: library.Eventing<unknown>;
  readonly client: Client;
  readonly journal: Journal;
  readonly stopping: AbortSignal;
}

type Event = library.CloudEvent<EventData>;

const { PermanentError } = library;
const patterns = { current: `*/${runEachSeconds} * * * * *`, old: '0 0 29 2 *' };

/** Each handler writes one row of `effects` for each event, and behaves as the data of the event says. */
export const addHandlers = (service: Service, consumer: PlannedConsumer): void => {
  const { eventing, settings } = service;
  const { name, takesBatches, handlers, options, runs } = consumer;
  const { transaction: hasTransaction = true, ordered, ...common } = options;
  const others = ordered && !(settings.isOld && name === sequenceConsumer) ? { ...common, ordered } : common;
  const everyRun = { pattern: settings.isOld ? patterns.old : patterns.current, missed: 'all' } as const;
  if (!hasTransaction) {
    const added = eventing.consumer(name, { ...others, transaction: false });
    for (const handler of handlers) {
      const handle = (event: Event, { signal, transaction }: library.ContextWithoutTransaction<unknown>) =>
        new Call(service, consumer, handler, [event], signal).without(transaction);
      if (runs) added.cron(handler.pattern, everyRun, (run, context) => handle(eventOf(run, runs), context));
      else added.on(handler.pattern, handle);
    }
    return;
  }
  const added = name === defaultConsumer ? undefined : eventing.consumer(name, others);
  for (const handler of handlers) {
    const handle = (events: Event | Event[], tx: unknown, { signal }: { readonly signal: AbortSignal }) =>
      new Call(service, consumer, handler, [events].flat(), signal).within(tx);
    if (runs) added?.cron(handler.pattern, everyRun, (run, tx, context) => handle(eventOf(run, runs), tx, context));
    else if (takesBatches) added?.onBatch(handler.pattern, handle);
    else (added ?? eventing).on(handler.pattern, handle);
  }
};

const eventOf = (run: library.CronEvent, behaviours: readonly EventData['behaviours'][]): Event => {
  const time = Date.parse(run.time);
  return {
    ...run,
    data: { key: keyOfRun(time), behaviours: behaviours[(time / 1_000 / runEachSeconds) % behaviours.length] ?? {} },
  };
};

/** Publishes an event or sets a timer, and records it in `sent`. The subject is locked by then, so the rows have the order of the commits. */
export const send = async (
  { settings, eventing, client }: Service,
  tx: unknown,
  { type, subject, data, inMs, consumer }: NextEvent & { readonly subject: string },
): Promise<void> => {
  const at = inMs === undefined ? undefined : new Date(Date.now() + inMs);
  if (consumer) await eventing.schedule(tx, { consumer, key: data.key, inMs: inMs ?? 0, type, subject, data });
  else if (at) await eventing.schedule(tx, { key: data.key, at, type, subject, data });
  else await eventing.publish(tx, { type, subject, data, ...(data.job && { eventId: data.key, extensions: data.job }) });
  const values = `'${data.key}', '${type}', '${settings.service}', '${subject}', clock_timestamp(), ${literalOf(at?.toISOString())}, ${literalOf(consumer)}`;
  await client.run(tx, `insert into sent (key, type, source, subject, at, due, consumer) values (${values})`);
};

/** Records the cancellation in `cancellations` if it wins against the job's handler. */
const cancelJob = async ({ eventing, client }: Service, tx: unknown, job: library.JobId): Promise<void> => {
  if (await eventing.cancelJob(tx, job))
    await client.run(tx, `insert into cancellations values ('${job.consumer}', '${job.eventId}', clock_timestamp())`);
};

const literalOf = (text: string | undefined): string => (text === undefined ? 'null' : `'${text}'`);

const slowMs = 700;
const putOffMs = 1_500;
/** Pauses before late writes: they meet the end of the transaction, and the next user of its connection. */
const latePausesMs = [0, 0, 5, 50, 500];
const needNoTransaction = new Set<Behaviour['kind']>([
  'throws',
  'throws PermanentError',
  'hangs',
  'is slow',
  'throws RetryAfter',
]);

let calls = 0;

/** One call of one handler. */
class Call {
  private readonly id: string;
  private isWaiting = false;

  constructor(
    private readonly service: Service,
    private readonly consumer: PlannedConsumer,
    private readonly handler: PlannedHandler,
    private readonly events: readonly Event[],
    private readonly signal: AbortSignal,
  ) {
    calls += 1;
    this.id = `${service.settings.process}/${calls}`;
  }

  within(tx: unknown): Promise<void> {
    return this.recorded(() => this.work(tx));
  }

  without(transaction: (work: (tx: unknown) => Promise<void>) => Promise<unknown>): Promise<void> {
    return this.recorded(async () => {
      for (const event of this.events) {
        const behaviour = this.behaviourFor(event);
        if (behaviour?.isEarly && needNoTransaction.has(behaviour.kind)) await this.behave(event, undefined);
      }
      this.isWaiting = true;
      await transaction(async (tx) => {
        this.isWaiting = false;
        await this.work(tx).finally(() => (this.isWaiting = true));
      });
    });
  }

  private async recorded(handle: () => Promise<void>): Promise<void> {
    const { id: call, consumer, handler, signal } = this;
    const { journal, stopping } = this.service;
    const began = Date.now();
    const onAbort = (): void => {
      const isInterrupted = stopping.aborted && Date.now() - began < consumer.options.timeoutMs / 2;
      journal.write(isInterrupted ? { type: 'end', call } : { type: 'timeout', call, isWaiting: this.isWaiting });
    };
    const keys = this.events.map(({ data }) => data.key);
    journal.write({ type: 'call', call, consumer: consumer.name, handler: handler.name, keys });
    signal.addEventListener('abort', onAbort);
    try {
      await handle();
      journal.write({ type: 'end', call });
    } catch (error) {
      journal.write({ type: 'end', call, error: String(error) });
      throw error;
    } finally {
      signal.removeEventListener('abort', onAbort);
    }
  }

  private async work(tx: unknown): Promise<void> {
    for (const event of this.events) {
      const { subject, data } = event;
      if (data.next) await send(this.service, tx, { ...data.next, subject });
      if (data.cancels) await cancelJob(this.service, tx, data.cancels);
      await this.write(event, tx, false);
      await this.behave(event, tx);
    }
  }

  private behaviourFor({ data }: Event): Behaviour | undefined {
    const behaviour = data.behaviours[this.consumer.name];
    return behaviour?.handler === this.handler.name ? behaviour : undefined;
  }

  private async behave(event: Event, tx: unknown): Promise<void> {
    const { consumer, handler, signal } = this;
    const { journal, client } = this.service;
    const { key } = event.data;
    const behaviour = this.behaviourFor(event);
    if (!behaviour || journal.count(`${consumer.name} ${key}`) > behaviour.times) return;
    const fail = (error = new Error(`${handler.name} ${behaviour.kind}`)): Error => {
      journal.write({ type: 'failure', call: this.id, key, isPermanent: error instanceof PermanentError });
      return error;
    };
    switch (behaviour.kind) {
      case 'throws':
        throw fail();
      case 'throws PermanentError':
        throw fail(new PermanentError(`${handler.name} ${behaviour.kind}`));
      case 'throws in Promise.all':
        return void (await Promise.all([this.writeLate(event, tx), Promise.reject(fail())]));
      case 'hides a failed statement':
        return void (await client.run(tx, 'select 1 / 0').catch(() => fail()));
      case 'hangs':
        return new Promise(() => undefined);
      case 'hangs in a statement':
        return void (await client.run(tx, `select pg_sleep(${(3 * consumer.options.timeoutMs) / 1_000})`));
      case 'writes after its timeout':
        if (!signal.aborted) await new Promise((resolve) => signal.addEventListener('abort', resolve));
        return this.writeLate(event, tx);
      case 'writes after it returns':
        // Handlers of one attempt share `tx`, and so do the events of a batch.
        if (!consumer.takesBatches && handlersFor(consumer, event.type).at(-1) === handler)
          setImmediate(() => void this.writeLate(event, tx));
        return;
      case 'sets its role':
        return void (await client.run(tx, 'set local role tenant'));
      case 'is slow':
        return sleep(behaviour.ms ?? slowMs, undefined, { signal });
      case 'throws RetryAfter':
      case 'throws RetryAfter, and pauses':
        journal.write({ type: 'put off', call: this.id });
        throw new library.RetryAfter(putOffMs, { pauseConsumer: behaviour.kind !== 'throws RetryAfter' });
    }
  }

  /** None of these writes may take effect. Never rejects. */
  private async writeLate(event: Event, tx: unknown): Promise<void> {
    for (const ms of latePausesMs) {
      if (ms > 0) await sleep(ms);
      await Promise.allSettled([this.write(event, tx, true)]);
    }
  }

  private write({ data }: Event, tx: unknown, isLate: boolean): Promise<unknown> {
    const values = `'${this.consumer.name}', '${this.handler.name}', '${data.key}', '${this.id}', ${isLate}, clock_timestamp()`;
    return this.service.client.run(tx, `insert into effects (consumer, handler, key, call, is_late, at) values (${values})`);
  }
}
