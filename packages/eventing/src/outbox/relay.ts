import { setTimeout as sleep } from 'node:timers/promises';
import { keepRunning, pausedFor } from '../core/background.js';
import { messageOf } from '../core/database-client.js';
import { type EventBus, isConnected, type Problem } from '../core/ports.js';
import { explainMissingSchema } from '../postgres/schema-errors.js';
import type { Parameter } from '../postgres/sql.js';
import { readMark } from './log-mark.js';
import { LogPublisher } from './log-publisher.js';
import { LogSignal } from './log-signal.js';
import { countUnread, type LogPage, type ServiceLog } from './log.js';
import { readStoredRelay } from './relay-checkpoint.js';
import { Lease, LeaseLost, leaseMs, newLeaderName } from './relay-lease.js';
import { type Backlog, readRelayStatus } from './relay-status.js';
import type { TableBus } from './table-bus.js';

export interface RelayOptions {
  readonly log: ServiceLog;
  /** Undefined when all queues are in the database. */
  readonly bus: EventBus | undefined;
  /** Fills the queues in the database. */
  readonly tables?: TableBus | undefined;
  /** Asked before taking the lease, and with each page before it is published. With false, the events wait for another process. */
  readonly mayPublish?: (page?: LogPage) => Promise<boolean>;
  /** SQL for the text `beside` of each page, which tells whether the subscriptions have changed. Default: that of `tables`. */
  readonly revision?: ((parameter: Parameter) => string) | undefined;
  /** Called when this process begins to publish. */
  readonly onLead?: () => void;
  /** Called with every failure. The relay continues. */
  readonly onError?: (error: unknown) => void;
}

const always = (): Promise<boolean> => Promise.resolve(true);

const milliseconds = { leadRetry: 1_000, standBack: 2_000, poll: 50, drain: leaseMs + 250, stalled: 30_000 };

/**
 * Publishes the log of one service in order. One process leads: it holds a lease, which another process takes over when it runs out. Only a
 * process that reaches the broker leads. A leader that lost its lease without noticing can only repeat events that its successor publishes too.
 */
export class Relay {
  /** The id under which this relay takes the lease. */
  readonly id = newLeaderName();
  private readonly signal = new LogSignal();
  private running: Promise<void> | undefined;
  private readonly stopping = new AbortController();
  private deadline = Infinity;
  private isLeader = false;
  /** Whether publishing under a lease has ended after the relay was asked to stop. */
  private hasFinished = false;
  /** After a failed publication, this relay leaves the lease to the others for a moment, because their RabbitMQ node may work. */
  private standsBackUntil = -Infinity;
  private progressAt = Infinity;
  /** The last error since `progressAt`. */
  private lastError: unknown;

  constructor(private readonly options: RelayOptions) {
    options.log.onCommit((written) => {
      if (this.isLeader && written.events.some(({ internal }) => !internal)) this.signal.notifyOf(written);
    });
  }

  /** Whether this process publishes. */
  get leads(): boolean {
    return this.isLeader;
  }

  /** Another process has committed events. */
  wake(): void {
    if (this.isLeader) this.signal.notify();
  }

  start(): void {
    const { onError } = this;
    if (!this.running) this.onProgress();
    this.running ??= keepRunning(() => this.serve().catch(explainMissingSchema), { signal: this.stopping.signal, onError })
      .then(() => this.finish())
      .catch(onError);
  }

  /**
   * Stops once the events committed so far have been published, by this process or by the leader. Gives up after about 5 seconds,
   * or if the broker cannot be reached. Writes the checkpoint and releases the lease.
   */
  async drain(): Promise<void> {
    this.deadline = Math.min(this.deadline, performance.now() + milliseconds.drain);
    this.stopping.abort();
    this.signal.notify();
    await this.running;
  }

  /** `isLeader` says whether this process publishes. */
  async status(): Promise<Backlog & { readonly isLeader: boolean }> {
    const { database, service } = this.options.log;
    return { ...(await readRelayStatus(database, service)), isLeader: this.isLeader };
  }

  /** Reports `stalled` if this relay has made no progress for 30 seconds, unless a problem of the bus already explains why. */
  problems(): readonly Problem[] {
    const { bus, log } = this.options;
    const ms = performance.now() - this.progressAt;
    if (ms < milliseconds.stalled || this.stopping.signal.aborted) return [];
    if (bus?.problems?.().some(({ code }) => code !== 'topology_incomplete')) return [];
    const why =
      this.lastError === undefined
        ? 'It is waiting for the database or the broker to respond.'
        : `Last error: ${messageOf(this.lastError)}`;
    const message = `Publishing for ${log.service} has made no progress for ${Math.round(ms / 1_000)} seconds. ${why}`;
    return [{ code: 'stalled', message }];
  }

  private async serve(): Promise<void> {
    const { signal } = this.stopping;
    while (!signal.aborted) {
      if (!isConnected(this.options.bus) || performance.now() < this.standsBackUntil) await pausedFor(milliseconds.poll, signal);
      else if (await this.lead()) return;
      else await pausedFor(milliseconds.leadRetry, signal);
    }
  }

  /** The leader may stop before it has read this process's events, so this relay waits until they are published, and takes over if it can. */
  private async finish(): Promise<void> {
    const { log, mayPublish = always } = this.options;
    const { database, service } = log;
    let newest: bigint | undefined;
    while (!this.hasFinished && isConnected(this.options.bus) && this.timeLeft() > 0) {
      newest ??= BigInt((await readMark(database)).newest);
      const { checkpoint } = await readStoredRelay(database, service);
      const { first } = await countUnread(database, service, checkpoint);
      if (first === undefined || first > newest || !(await mayPublish())) return;
      if (!(await this.lead())) await sleep(milliseconds.poll);
    }
  }

  /** Publishes while one lease lasts, and then resolves with true. Resolves with false if it got no lease or may not publish. */
  private async lead(): Promise<boolean> {
    const { log, bus, tables, mayPublish = always, revision = tables?.revision } = this.options;
    const lease = (await mayPublish()) && (await Lease.take(log, this.id));
    if (!lease) {
      this.onProgress();
      return false;
    }
    this.isLeader = true;
    this.options.onLead?.();
    let isLost = false;
    const { signal, timeLeft, onProgress, onError } = this;
    const publisher = new LogPublisher({ lease, bus, tables, signal, mayPublish, revision, timeLeft, onProgress, onError });
    try {
      await publisher.run();
    } catch (error) {
      if (publisher.hasFailed) this.standsBackUntil = performance.now() + milliseconds.standBack;
      isLost = error instanceof LeaseLost;
      if (!isLost) throw error;
    } finally {
      this.isLeader = false;
      this.hasFinished = this.stopping.signal.aborted && !isLost;
    }
    return true;
  }

  private readonly timeLeft = (): number => this.deadline - performance.now();

  private readonly onProgress = (): void => {
    this.progressAt = performance.now();
    this.lastError = undefined;
  };

  private readonly onError = (error: unknown): void => {
    this.lastError = error;
    this.options.onError?.(error);
  };
}
