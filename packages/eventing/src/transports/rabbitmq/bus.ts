import { setMaxListeners } from 'node:events';
import { setImmediate } from 'node:timers/promises';
import type { ConnectionOptions as TlsOptions } from 'node:tls';
import type { ChannelModel } from 'amqplib';
import { pausedFor, withDeadline } from '../../core/background.js';
import { encodeEvent } from '../../core/codec.js';
import type { CloudEvent } from '../../core/event.js';
import {
  type ConsumerQueue,
  EventBus,
  type Problem,
  RefusedEvent,
  type Receiver,
  type Subscription,
  forcedHeader,
} from '../../core/ports.js';
import { toText } from '../../core/thrown.js';
import { inPublishSpan } from '../../core/tracing.js';
import { messageOf } from './connect.js';
import { Connection, RenewableChannel, type Session, withRenewable } from './connection.js';
import { RabbitMqReceiver } from './receiver.js';
import { Declaration, untilRouted } from './declaration.js';
import { type EncodedMessage, encodeWith, withoutData } from './encode.js';
import { markAsCopied, propertiesOf, propertiesOfReplay } from './messages.js';
import { type Publication, Publisher } from './publisher.js';
import { recoveryMs } from './recovery.js';
import { hasReplyCode, replyCodes, type Topology } from './topology.js';

export interface RabbitMqOptions {
  /** `amqp://` or `amqps://`, one for each node of a cluster. */
  readonly urls: readonly string[];
  readonly topology: Topology;
  /** Shown in the broker's list of connections, default `ordermill`. */
  readonly name?: string;
  /** The maximum number of unconfirmed publications, default 1,000. */
  readonly window?: number;
  /** Node's TLS options, for `amqps://`. */
  readonly tls?: TlsOptions | undefined;
  /** Returns the message for an event that is published, or undefined for a CloudEvent. */
  readonly encode?: ((event: CloudEvent) => EncodedMessage | undefined) | undefined;
  /** Called with a published event, without its data, that has reached no queue. `publish` resolves. Must not throw. */
  readonly onUnrouted?: ((event: CloudEvent) => void) | undefined;
  /** The bus does not connect until this resolves. Must not reject. */
  readonly connectAfter?: Promise<unknown> | undefined;
  /** Runs first on each connection. If it rejects, the bus connects again. */
  readonly onConnect?: ((model: ChannelModel) => Promise<void>) | undefined;
  /** Called with every error. The bus recovers. */
  readonly onError?: (error: unknown) => void;
}

/** How long a missing write permission is reported as a problem. The relay retries within this time. */
const forbiddenMs = 15_000;
const firstAttemptMs = 3_000;

/**
 * The bus on RabbitMQ. It reconnects in the background until it is closed. An outage of the broker delays events but loses none. Publishing and
 * consuming use separate connections, because a broker that is short of memory stops reading from connections that publish.
 */
export class RabbitMqEventBus extends EventBus {
  private readonly declaration: Declaration;
  private readonly publishing: Connection;
  private readonly publisher: Publisher;
  private readonly consumers = new Set<RabbitMqReceiver>();
  private consuming: Connection | undefined;
  private readonly closing = new AbortController();
  /** The channel on which waiting messages are counted. */
  private counting: RenewableChannel | undefined;
  /** The errors that kept the last check from restoring the topology. */
  private undeclared: readonly string[] = [];
  /** When RabbitMQ last refused the account the right to write to the exchange. */
  private forbiddenAt = -Infinity;

  /** Throws TypeError when a URL is not valid. */
  constructor(private readonly options: RabbitMqOptions) {
    super();
    setMaxListeners(0, this.closing.signal); // during an outage, the count of each consumer waits for the connection
    this.declaration = new Declaration(options.topology, this.onError);
    this.publishing = this.connect('publisher', (model) => this.declaration.declare(model));
    this.publisher = new Publisher({
      connection: this.publishing,
      window: this.window,
      isPaused: () => this.declaration.recovery.problem !== undefined,
      concernsAll: (error) => this.concernsExchange(error),
      onError: (error) => {
        const { recovery, exchange } = this.declaration;
        if (hasReplyCode(error, replyCodes.notFound)) recovery.missed(exchange);
        if (hasReplyCode(error, replyCodes.accessRefused)) this.forbiddenAt = performance.now();
        this.onError(error);
      },
    });
    void this.keepDeclared();
  }

  override get connected(): boolean {
    return this.publishing.current !== undefined;
  }

  override get window(): number {
    return this.options.window ?? 1_000;
  }

  override problems(): readonly Problem[] {
    const failure = this.publishing.failure ?? this.consuming?.failure;
    const blocked = 'RabbitMQ is short of memory or disk space, and accepts no events until that ends';
    const forbidden = `No event can be published: give the account write permission for the exchange "${this.declaration.exchange}"`;
    return [
      failure === undefined ? [] : { code: 'broker_disconnected', message: failure },
      this.publishing.blocked ? { code: 'broker_blocked', message: blocked } : [],
      performance.now() - this.forbiddenAt < forbiddenMs ? { code: 'exchange_forbidden', message: forbidden } : [],
      this.declaration.recovery.problem ?? [],
      [...this.undeclared, ...this.declaration.refusals].map((message) => ({ code: 'topology_incomplete', message })),
    ].flat();
  }

  /**
   * Waits for a connection and for room in the window. Rejects with RefusedEvent when the broker or `encode` refuses the event, or an earlier pending
   * event of its subject. Rejects with another error when the confirm is lost.
   */
  override publish(event: CloudEvent, _again?: boolean, copiedTo: readonly string[] = []): Promise<void> {
    const attributes = withoutData(event);
    const publication = this.publicationOf(event, attributes);
    if (copiedTo.length > 0) markAsCopied(publication.options, copiedTo);
    return inPublishSpan(attributes, publication, () => this.publisher.publish(publication));
  }

  override async send(service: string, event: CloudEvent, _again?: boolean, isForced = false): Promise<void> {
    const { queue } = this.declaration.namesOf(service);
    const options = { ...propertiesOf(event), mandatory: true, ...(isForced && { headers: { [forcedHeader]: true } }) };
    await this.publisher.publish({ exchange: '', routingKey: queue, body: encodeEvent(event), options, subject: event.subject });
  }

  /** Counts messages that are ready for delivery. Waits for a connection. */
  override async waiting(service: string): Promise<number> {
    return (await this.consumersOf(service)).waiting;
  }

  /** Counts the ready messages and the consumers of a service's queue. Waits for a connection. Rejects when there is no queue. */
  override async consumersOf(service: string): Promise<{ readonly waiting: number; readonly consumers: number }> {
    const { queue } = this.declaration.namesOf(service);
    // Prefer the consuming connection, because RabbitMQ does not read from connections that publish while it is short of memory.
    const { model } = await (this.consuming ?? this.publishing).open(this.closing.signal);
    if (this.counting?.model !== model) this.counting = new RenewableChannel(model);
    const { messageCount, consumerCount } = await this.counting.run((channel) => channel.checkQueue(queue));
    return { waiting: messageCount, consumers: consumerCount };
  }

  /** The patterns are unknown, because AMQP cannot list bindings, and a consumer can have more than the topology lists for it. */
  override async findQueue(service: string): Promise<ConsumerQueue | undefined> {
    const { queue } = this.declaration.namesOf(service);
    const send: ConsumerQueue['send'] = ({ body, envelope }, subject) =>
      this.publisher.publish({
        exchange: '',
        routingKey: queue,
        body: Buffer.from(body),
        options: propertiesOfReplay(envelope),
        // New events of the subject do not wait for these, and do not fail with them.
        subject: `${queue}\0${subject}`,
      });
    try {
      return { waiting: await this.waiting(service), patterns: undefined, send };
    } catch (error) {
      if (hasReplyCode(error, replyCodes.notFound)) return undefined;
      throw error;
    }
  }

  override async subscribe(subscription: Subscription): Promise<Receiver> {
    const { service } = subscription;
    this.declaration.addSubscription(subscription);
    const { publishing, declaration, publisher, onError } = this;
    // Such a bus has only just begun to connect. Without this wait, a service would count as started before its queue is bound.
    if (this.options.connectAfter) await withDeadline(publishing.attempted, firstAttemptMs, () => undefined);
    const session = publishing.current;
    if (session) {
      await declaration.declareService(session.model, service).catch(onError);
      await untilRouted(session.model);
    }
    if (this.closing.signal.aborted) throw new Error('the bus is closed');
    this.consuming ??= this.connect('consumer', openChannel);
    const connection = this.consuming;
    const consumer = new RabbitMqReceiver(subscription, { connection, publisher, declaration, onError });
    this.consumers.add(consumer);
    return consumer;
  }

  override async close(): Promise<void> {
    this.closing.abort();
    await Promise.all([...this.consumers].map((consumer) => consumer.drain()));
    await this.publisher.close();
    await Promise.all([this.publishing.close(), this.consuming?.close()]);
  }

  override destroy(): void {
    this.publishing.destroy();
    this.consuming?.destroy();
  }

  private readonly onError = (error: unknown): void => this.options.onError?.(error);

  private publicationOf(event: CloudEvent, attributes: CloudEvent): Publication {
    const { exchange } = this.declaration;
    const { encode, onUnrouted: report } = this.options;
    const { type: routingKey, subject } = event;
    const json = encodeEvent(event);
    const onUnrouted = report && (() => report({ ...attributes, data: (JSON.parse(json.toString()) as CloudEvent).data }));
    const options = propertiesOf(event);
    options.mandatory = report !== undefined;
    try {
      const encoded = encodeWith(encode, event);
      if (encoded === undefined) return { exchange, routingKey, body: json, options, subject, onUnrouted };
      delete options.contentType;
      if (encoded.exchange) this.declaration.checkRoute(event.type, encoded.exchange, encoded.routingKey ?? routingKey);
      return {
        exchange: encoded.exchange ?? exchange,
        routingKey: encoded.routingKey ?? routingKey,
        body: encoded.body,
        options: { ...options, ...encoded.properties, mandatory: options.mandatory },
        subject,
        onUnrouted,
      };
    } catch (error) {
      const fault = new RefusedEvent(`encode failed: ${toText(error)}`, { cause: error });
      return { exchange, routingKey, body: Buffer.alloc(0), options, subject, fault };
    }
  }

  /**
   * Whether RabbitMQ says that the namespace's exchange is missing, or that the account may not write to it. Only its text names
   * the exchange.
   */
  private concernsExchange({ message }: Error): boolean {
    return ['no', 'access to'].some((words) => message.includes(`${words} exchange '${this.declaration.exchange}'`));
  }

  /** Checks the exchange and the bindings until the bus is closed. Never rejects. */
  private async keepDeclared(): Promise<void> {
    const { signal } = this.closing;
    const { recovery } = this.declaration;
    let known: { readonly session: Session; readonly since: number } | undefined;
    for (;;) {
      const pause = recovery.problem ? recoveryMs.checkWhileWaiting : recoveryMs.check;
      await pausedFor(pause, signal);
      if (signal.aborted) return;
      const session = this.unblockedSession;
      if (!session) continue;
      if (known?.session !== session) known = { session, since: performance.now() };
      await this.restore(session, performance.now() - known.since > recoveryMs.spread);
    }
  }

  /** Prefers the consuming connection, because RabbitMQ does not read from connections that publish while it is short of memory. */
  private get unblockedSession(): Session | undefined {
    return this.consuming?.current ?? this.publishing.current;
  }

  private async restore(session: Session, isSettled: boolean): Promise<void> {
    const errors = await this.declaration.restore(session.model, { isSettled }).catch((error: unknown) => [error]);
    this.publisher.pump();
    // A lost connection is reported separately, so let its `close` event arrive, and drop the errors if the session has ended.
    await setImmediate();
    if (session !== this.unblockedSession || this.closing.signal.aborted) return;
    for (const error of errors) if (!this.undeclared.includes(messageOf(error))) this.onError(error);
    this.undeclared = errors.map(messageOf);
  }

  private connect(role: string, setUp: (model: ChannelModel) => Promise<void>): Connection {
    const { urls, tls, name = 'ordermill', connectAfter, onConnect } = this.options;
    const prepare = async (model: ChannelModel): Promise<void> => {
      await onConnect?.(model);
      await setUp(model);
    };
    return new Connection({ urls, tls, name: `${name} ${role}`, connectAfter, prepare, onError: this.onError });
  }
}

const openChannel = (model: ChannelModel): Promise<void> =>
  withRenewable(model, (channel) => channel.run(() => Promise.resolve()));
