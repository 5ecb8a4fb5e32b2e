import { EventEmitter, once } from 'node:events';
import { type ConfirmChannel, IllegalOperationError, type Message, type Options } from 'amqplib';
import { keepRunning, withDeadline } from '../../core/background.js';
import { RefusedEvent } from '../../core/ports.js';
import { isError } from '../../core/realms.js';
import { closeChannel, type Connection, type Session } from './connection.js';
import { RiskyMessages } from './risky-messages.js';

export interface Publication {
  readonly exchange: string;
  readonly routingKey: string;
  readonly body: Buffer;
  readonly options: Options.Publish;
  /** Publications of one subject are sent one at a time. When one fails, those that wait for it fail too. */
  readonly subject?: string;
  /** Called when a mandatory publication has reached no queue. Without it, such a publication fails with Unroutable. */
  readonly onUnrouted?: (() => void) | undefined;
  /** The publication fails with this error when its turn comes. */
  readonly fault?: RefusedEvent;
}

interface Pending {
  readonly publication: Publication;
  readonly resolve: () => void;
  readonly reject: (error: Error) => void;
  /** Whether the broker has returned the message because it reached no queue. */
  returned: boolean;
}

export interface PublisherOptions {
  readonly connection: Pick<Connection, 'blocked' | 'onUnblocked' | 'open' | 'reconnect'>;
  /** The maximum number of unconfirmed publications. */
  readonly window: number;
  /** Nothing is sent while this is true. Call `pump` afterwards. */
  readonly isPaused?: () => boolean;
  /** Whether an error that has closed the channel is not the fault of one publication. */
  readonly concernsAll?: (error: Error) => boolean;
  readonly onError: (error: unknown) => void;
}

const flushTimeoutMs = 5_000;
// Heartbeats show only that the connected node works. A channel can still wait for ever for a queue on another node.
const msBetweenChecks = 30_000;
// If the node of a quorum queue's leader is lost, a channel of RabbitMQ 3.10 can refuse all messages for this queue until the node is back. A new
// channel accepts them:
// https://github.com/rabbitmq/rabbitmq-server/blob/v3.10.8/deps/rabbit/src/rabbit_fifo_client.erl
const msBetweenRenewals = 1_000;

/** A mandatory publication reached no queue. */
export class Unroutable extends Error {
  override readonly name = 'Unroutable';
}

/** Publishes with confirms, many at a time. Waits while there is no connection, while the window is full, and while the broker blocks. */
export class Publisher {
  private readonly stopping = new AbortController();
  private readonly running: Promise<void>;
  private readonly unconfirmed = new Set<Pending>();
  /** Publications that wait for the confirm of an earlier one, by subject. If the broker refuses the earlier one, they must not be sent. */
  private readonly followers = new Map<string, Pending[]>();
  private readonly events = new EventEmitter().setMaxListeners(0);
  private readonly waiting: Pending[] = [];
  private readonly risky = new RiskyMessages();
  /** The risky message that is unconfirmed. Nothing else is sent meanwhile. */
  private alone: Pending | undefined;
  private channel: ConfirmChannel | undefined;
  private writable = false;
  private closing = false;
  private renewedAt = -Infinity;
  /** Replaces the current channel. */
  private renew: () => void = () => undefined;

  constructor(private readonly options: PublisherOptions) {
    options.connection.onUnblocked(() => this.pump());
    this.running = keepRunning(() => this.run(), { signal: this.stopping.signal, onError: options.onError });
  }

  /**
   * Resolves when the broker has confirmed. Rejects with RefusedEvent when the broker refuses this publication, or an earlier one of its subject.
   * Rejects with another error when the confirm can no longer arrive, or when `signal` aborts before the publication was sent.
   */
  publish(publication: Publication, signal?: AbortSignal): Promise<void> {
    return new Promise((resolve, reject) => {
      if (this.closing) return reject(closedError());
      if (signal?.aborted) return reject(withdrawnError());
      const pending = { publication, resolve, reject, returned: false };
      const { subject } = publication;
      const followers = subject === undefined ? undefined : this.followers.get(subject);
      if (followers) return void followers.push(pending);
      if (subject !== undefined) this.followers.set(subject, []);
      this.waiting.push(pending);
      this.pump();
      signal?.addEventListener('abort', () => this.withdraw(pending));
    });
  }

  /** Rejects publications that were not sent yet, and waits up to 5 seconds for pending confirms. */
  async close(): Promise<void> {
    this.closing = true;
    for (const { reject } of [...this.waiting.splice(0), ...[...this.followers.values()].flat()]) reject(closedError());
    this.followers.clear();
    await this.idle();
    this.stopping.abort();
    this.renew();
    await this.running;
  }

  /** Sends as many waiting publications as it may. */
  pump(): void {
    const { connection, window, isPaused } = this.options;
    if (connection.blocked || isPaused?.()) return;
    while (this.channel && this.writable && !this.alone && this.unconfirmed.size < window) {
      const next = this.waiting[0];
      if (!next) return;
      if (this.risky.has(next.publication)) {
        if (this.unconfirmed.size > 0) return;
        this.alone = next;
      }
      this.waiting.shift();
      this.send(this.channel, next);
    }
  }

  private async run(): Promise<void> {
    const session = await this.options.connection.open(this.stopping.signal);
    let reopens = true;
    while (reopens && !this.stopping.signal.aborted) reopens = await this.serve(session);
  }

  /** Publishes on one channel until it is lost. Resolves with true when a new channel should be opened at once. */
  private async serve({ model }: Session): Promise<boolean> {
    const channel = await model.createConfirmChannel();
    // The channel's `error` listener and `renew` set this while the promise below is pending.
    let reopens = false;
    channel.on('drain', () => {
      this.writable = true;
      this.pump();
    });
    channel.on('return', (message) => this.markReturned(message));
    channel.on('error', (error) => {
      const isReplaced = this.channel !== channel && this.channel !== undefined;
      if (isReplaced) return;
      this.channel = undefined;
      reopens = !this.options.concernsAll?.(error);
      if (reopens) this.findRefused(error);
      else this.options.onError(error);
    });
    // RabbitMQ closes the whole connection for a message that it cannot read. Only such an error has a number as its code.
    const onClosed = (error: Error): void => {
      if (this.channel !== channel || !('code' in error) || typeof error.code !== 'number') return;
      this.channel = undefined;
      this.findRefused(error);
    };
    model.on('error', onClosed);
    const watch = this.watchConfirms();
    await new Promise<void>((resolve) => {
      this.renew = () => {
        reopens = true;
        this.channel = undefined;
        resolve();
      };
      // A lost connection closes its channels.
      channel.on('close', () => {
        if (this.channel === channel) this.channel = undefined;
        resolve();
      });
      if (this.stopping.signal.aborted) return resolve();
      this.channel = channel;
      this.writable = true;
      this.pump();
    });
    clearInterval(watch);
    model.off('error', onClosed);
    if (!this.stopping.signal.aborted) await this.idle();
    for (const pending of this.unconfirmed) this.settle(pending, new Error('no answer in time'));
    await closeChannel(channel);
    return reopens;
  }

  /**
   * Replaces the connection when the same publication is unconfirmed at two checks. A new channel would not help if a partition has cut
   * the connected node off from its cluster.
   */
  private watchConfirms(): NodeJS.Timeout {
    const { connection } = this.options;
    const reason = `RabbitMQ did not confirm a publication within ${msBetweenChecks / 1_000} seconds. Check the nodes of its cluster`;
    let oldest: Pending | undefined;
    return setInterval(() => {
      if (oldest && !connection.blocked && this.unconfirmed.has(oldest)) connection.reconnect(new Error(reason));
      // A blocked connection confirms nothing, so that time does not count.
      [oldest] = connection.blocked ? [] : this.unconfirmed;
    }, msBetweenChecks).unref();
  }

  /**
   * The broker has closed the channel or the connection because of an unconfirmed publication. If there is only one, it fails.
   * Otherwise all are sent again one at a time, to find the culprit.
   */
  private findRefused(reason: Error): void {
    const lost = [...this.unconfirmed];
    for (const pending of lost) this.forget(pending);
    const [first] = lost;
    if (first && lost.length === 1) {
      this.risky.refused(first.publication, reason);
      this.fail(first, new RefusedEvent(`RabbitMQ refused the message: ${reason.message}`, { cause: reason }));
    } else if (this.closing) {
      for (const pending of lost) this.fail(pending, closedError());
    } else {
      for (const { publication } of lost) this.risky.add(publication);
      this.waiting.unshift(...lost.map((pending) => ({ ...pending, returned: false })));
    }
  }

  /** Resolves when no confirm is pending, at the latest after 5 seconds. */
  private async idle(): Promise<void> {
    if (this.unconfirmed.size > 0) await withDeadline(once(this.events, 'idle'), flushTimeoutMs, () => undefined);
  }

  private send(channel: ConfirmChannel, pending: Pending): void {
    const { exchange, routingKey, body, options, fault } = pending.publication;
    if (fault) return this.refuse(pending, fault);
    this.unconfirmed.add(pending);
    try {
      this.writable = channel.publish(exchange, routingKey, body, options, (error: unknown) => this.settle(pending, error));
    } catch (error) {
      if (!(error instanceof IllegalOperationError))
        return this.refuse(pending, new RefusedEvent(`AMQP cannot carry the message: ${String(error)}`, { cause: error }));
      // The channel is closing. That fails its publications.
      this.renew();
    }
  }

  /** Fails asynchronously, because later publications of the subject, which the caller is about to add, must fail too. */
  private refuse(pending: Pending, error: RefusedEvent): void {
    this.forget(pending);
    setImmediate(() => this.fail(pending, error));
  }

  private settle(pending: Pending, failure: unknown): void {
    if (!this.unconfirmed.has(pending)) return;
    const { publication, returned } = pending;
    if (this.alone === pending && !failure) this.risky.accepted(publication);
    this.forget(pending);
    if (isNack(failure)) this.failNacked(pending);
    else if (failure) this.fail(pending, new Error('RabbitMQ did not confirm the publication', { cause: failure }));
    else if (returned && !publication.onUnrouted)
      this.fail(pending, new Unroutable(`RabbitMQ has no queue "${publication.routingKey}"`));
    else {
      if (returned) publication.onUnrouted?.();
      pending.resolve();
      this.release(publication.subject);
      this.pump();
    }
  }

  private failNacked(pending: Pending): void {
    const { routingKey } = pending.publication;
    this.fail(pending, new RefusedEvent(`RabbitMQ refused the message: a queue for "${routingKey}" is full or not available`));
    if (performance.now() - this.renewedAt < msBetweenRenewals) return;
    this.renewedAt = performance.now();
    this.renew();
  }

  private forget(pending: Pending): void {
    this.unconfirmed.delete(pending);
    if (this.alone === pending) this.alone = undefined;
    if (this.unconfirmed.size === 0) this.events.emit('idle');
  }

  /** Sends the next publication of a subject. */
  private release(subject: string | undefined): void {
    if (subject === undefined) return;
    const next = this.followers.get(subject)?.shift();
    if (next) this.waiting.push(next);
    else this.followers.delete(subject);
  }

  private fail({ publication: { subject }, reject }: Pending, error: Error): void {
    reject(error);
    if (subject !== undefined) {
      const Failure = error instanceof RefusedEvent ? RefusedEvent : Error;
      for (const follower of this.followers.get(subject) ?? [])
        follower.reject(new Failure('an earlier publication of the same subject failed', { cause: error }));
      this.followers.delete(subject);
    }
    // Pump later, because a closing channel rejects every publication before it emits `close`.
    queueMicrotask(() => this.pump());
  }

  /** The broker returns an unroutable message before it confirms it. */
  private markReturned({ fields, content }: Message): void {
    for (const pending of this.unconfirmed) {
      const { options, exchange, routingKey, body } = pending.publication;
      if (pending.returned || !options.mandatory || routingKey !== fields.routingKey || exchange !== fields.exchange) continue;
      pending.returned = body.equals(content);
      if (pending.returned) return;
    }
  }

  private withdraw(pending: Pending): void {
    const index = this.waiting.indexOf(pending);
    if (index < 0) return;
    this.waiting.splice(index, 1);
    pending.reject(withdrawnError());
  }
}

/** amqplib has no other sign for a negative confirm. */
const isNack = (failure: unknown): boolean => isError(failure) && failure.message === 'message nacked';

const closedError = (): Error => new Error('the bus is closed');
const withdrawnError = (): Error => new Error('the publication was withdrawn');
