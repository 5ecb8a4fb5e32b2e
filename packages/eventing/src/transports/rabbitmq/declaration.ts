import { setTimeout as sleep } from 'node:timers/promises';
import type { Channel, ChannelModel } from 'amqplib';
import type { Subscription } from '../../core/ports.js';
import { matchesTopic } from '../../core/topics.js';
import { messageOf } from './connect.js';
import { type RenewableChannel, withRenewable } from './connection.js';
import { Recovery } from './recovery.js';
import {
  hasReplyCode,
  isRefusal,
  namesOf,
  type QueueDefinition,
  queuesOf,
  replyCodes,
  retryDelaysOf,
  type Topology,
  UnorderedQueue,
} from './topology.js';

type Subscribed = Pick<Subscription, 'service' | 'patterns' | 'retryDelays' | 'ordered' | 'exchange'>;

/** What was learned on one connection. */
interface Findings {
  readonly reported: Set<string>;
  /** Steps that the account may not take. They are not repeated, because each refusal is an error in the broker's log. */
  readonly forbidden: Set<string>;
}

/**
 * Declares the exchange, queues and bindings. An existing queue with other arguments is used as it is, and reported once for each connection. An
 * existing exchange of another type is an error. What the account may not declare is expected to exist. A binding that the broker calls invalid
 * stops nothing else: it stays in `refusals` until a later attempt succeeds.
 */
export class Declaration {
  readonly exchange: string;
  readonly namespace: string;
  readonly recovery: Recovery;
  private readonly subscriptions: Subscribed[] = [];
  private readonly addedDelays = new Set<number>();
  /** Services that `checkRoute` has reported. */
  private readonly bypassed = new Set<string>();
  /** The explanation for each binding that the broker refused on the last attempt. */
  private readonly refusedBindings = new Map<string, string>();
  private readonly findings = new WeakMap<ChannelModel, Findings>();

  constructor(
    private readonly topology: Topology,
    private readonly onError: (error: unknown) => void,
  ) {
    this.namespace = topology.namespace;
    this.exchange = namesOf(topology.namespace, '').exchange;
    this.recovery = new Recovery(onError);
  }

  get refusals(): readonly string[] {
    return [...this.refusedBindings.values()];
  }

  namesOf(service: string) {
    return namesOf(this.namespace, service);
  }

  addSubscription(subscription: Subscribed): void {
    this.subscriptions.push(subscription);
  }

  /** Adds a retry queue to all services. */
  addDelay(delay: number): void {
    this.addedDelays.add(delay);
  }

  /**
   * Reports, once per service, that its patterns match an event but are bound to a different exchange than the event goes to. The queue is not
   * bound there automatically, because it would also receive other publishers' messages, in formats that it may not understand.
   */
  checkRoute(type: string, exchange: string, routingKey: string): void {
    for (const service of Object.keys(this.topology.services)) {
      const listed = this.listed(service);
      if (listed.exchange === exchange || this.bypassed.has(service)) continue;
      if (!listed.patterns.some((pattern) => matchesTopic(pattern, routingKey) || matchesTopic(pattern, type))) continue;
      this.bypassed.add(service);
      this.onError(
        new Error(
          `subscribers: ${service} is listed for the exchange "${listed.exchange}", but ${type} goes to "${exchange}". These events do ` +
            `not wait for it if it has never run. If it should receive them from that exchange, list it as { patterns, exchange: '${exchange}' }`,
        ),
      );
    }
  }

  /** Declares all that must exist before an event is published. Resolves when the broker routes by it. */
  async declare(model: ChannelModel): Promise<void> {
    await withRenewable(model, async (channel) => {
      const hasExchange = await this.declareExchange(channel);
      // If the marker is gone, `findExchange` tells `recovery` of the loss.
      if (this.recovery.hasSeen(this.marker)) await this.findExchange(channel, this.marker);
      // `addSubscription` may be called during the awaits, so repeat until a pass ends without a new subscription.
      for (let declared = -1; declared !== this.subscriptions.length;) {
        declared = this.subscriptions.length;
        for (const service of this.services) {
          await this.declareQueues(channel, service);
          if (hasExchange) await this.bind(channel, service);
          await this.bindToOtherExchanges(channel, service, [this.listed(service)]).catch(this.onError);
        }
      }
    });
    await untilRouted(model);
  }

  /** Declares all that a consumer needs. Rejects with UnorderedQueue when its subscription is ordered and its queue is not. */
  declareService(model: ChannelModel, service: string): Promise<void> {
    return withRenewable(model, async (channel) => {
      const hasExchange = await this.declareExchange(channel);
      const unordered = await this.declareQueues(channel, service);
      if (unordered) throw unordered;
      if (hasExchange) await this.bind(channel, service);
      await this.bindToOtherExchanges(channel, service);
    });
  }

  /**
   * Restores what was deleted: RabbitMQ does not tell a consumer that its bindings are gone. Resolves with the errors. `isSettled`
   * means that the connection has been open long enough to create the `marker`.
   */
  restore(model: ChannelModel, { isSettled }: { readonly isSettled: boolean }): Promise<readonly unknown[]> {
    return withRenewable(model, async (channel) => {
      const errors: unknown[] = [];
      const collect = (error: unknown): void => void errors.push(error);
      if (await this.declareExchange(channel)) {
        for (const service of this.services) await this.bindOrDeclare(channel, service).catch(collect);
        if (errors.length === 0) this.recovery.restored();
      }
      for (const service of this.services) await this.bindToOtherExchanges(channel, service).catch(collect);
      if (isSettled && !this.recovery.hasSeen(this.marker)) await this.createExchange(channel, this.marker, 'fanout');
      return errors;
    });
  }

  /**
   * The name of an exchange that carries no messages. If it disappears, the broker is new. The exchange for events cannot show
   * that, because a starting process or an administrator may already have created it again. The marker is therefore created only
   * on a connection that has been open for a while.
   */
  private get marker(): string {
    return `${this.exchange}.marker`;
  }

  private get services(): ReadonlySet<string> {
    return new Set([...Object.keys(this.topology.services), ...this.subscriptions.map(({ service }) => service)]);
  }

  /** What the topology says of a service. */
  private listed(service: string): Subscribed & { readonly exchange: string } {
    const { services, exchanges = {} } = this.topology;
    const exchange = Object.hasOwn(exchanges, service) ? exchanges[service] : undefined;
    return { service, patterns: patternsIn(services, service), exchange: exchange ?? this.exchange };
  }

  private subscriptionsOf(service: string): readonly Subscribed[] {
    return this.subscriptions.filter((subscription) => subscription.service === service);
  }

  /**
   * If the exchange was lost, this leaves it missing for a while and resolves with false, so that other processes notice the
   * loss. See `Recovery`.
   */
  private async declareExchange(channel: RenewableChannel): Promise<boolean> {
    const { exchange, recovery } = this;
    const mayBeLost = recovery.hasSeen(exchange) || recovery.isSpreading;
    // `isSpreading` is read again, because `findExchange` starts the recovery when it misses the exchange.
    if (mayBeLost && !(await this.findExchange(channel, exchange)) && recovery.isSpreading) return false;
    if ((await this.createExchange(channel, exchange, 'topic')) || (await this.findExchange(channel, exchange))) return true;
    throw new Error(`the exchange "${exchange}" does not exist. Create it, or give the account configure permission for it`);
  }

  private async createExchange(channel: RenewableChannel, name: string, type: string): Promise<boolean> {
    const isCreated = await this.ifAllowed(channel, `exchange ${name}`, (open) => open.assertExchange(name, type));
    if (isCreated) this.recovery.found(name);
    return isCreated;
  }

  /**
   * Resolves with whether the exchange exists, and tells `recovery`. If the account may not ask, the exchange is assumed to exist:
   * some versions of RabbitMQ 4 need the configure right for a passive declaration.
   */
  private async findExchange(channel: RenewableChannel, name: string): Promise<boolean> {
    try {
      await this.ifAllowed(channel, `check ${name}`, (open) => open.checkExchange(name));
      this.recovery.found(name);
      return true;
    } catch (error) {
      if (!hasReplyCode(error, replyCodes.notFound)) throw error;
      this.recovery.missed(name);
      return false;
    }
  }

  private async declareQueues(channel: RenewableChannel, service: string): Promise<UnorderedQueue | undefined> {
    const needsOrder = this.subscriptionsOf(service).some(({ ordered }) => ordered);
    const ordered = needsOrder || (this.topology.ordered?.includes(service) ?? false);
    for (const queue of queuesOf(this.namespace, service, this.delaysOf(service, ordered), { ordered })) {
      const difference = await this.declareQueue(channel, queue);
      if (difference === undefined) continue;
      // RabbitMQ names only the first difference, so any difference may hide a missing single active consumer.
      if (needsOrder && queue.role === 'events') return new UnorderedQueue(queue.name, difference);
      this.reportOnce(channel, `queue "${queue.name}" exists with different arguments and is used as it is: ${difference}`);
    }
    return undefined;
  }

  /** The delays that need a retry queue. An ordered consumer has none of its own, because its retries wait in its database. */
  private delaysOf(service: string, ordered: boolean): ReadonlySet<number> {
    const usual = retryDelaysOf(this.topology, service);
    const own = this.subscriptionsOf(service).map(({ retryDelays = usual }) => retryDelays);
    return new Set(ordered ? this.addedDelays : [...(own.length > 0 ? own.flat() : usual), ...this.addedDelays]);
  }

  /** Creates a missing queue. Resolves with the broker's explanation when the queue exists with other arguments. */
  private async declareQueue(channel: RenewableChannel, queue: QueueDefinition): Promise<string | undefined> {
    try {
      const options = { durable: true, arguments: queue.arguments };
      await this.ifAllowed(channel, `queue ${queue.name}`, (open) => open.assertQueue(queue.name, options));
      return undefined;
    } catch (error) {
      const isOther = hasReplyCode(error, replyCodes.preconditionFailed);
      const difference = isOther ? /inequivalent arg .*/s.exec(String(error))?.[0] : undefined;
      if (difference === undefined) throw error;
      return difference;
    }
  }

  private async bindOrDeclare(channel: RenewableChannel, service: string): Promise<void> {
    try {
      await this.bind(channel, service);
    } catch {
      await this.declareQueues(channel, service);
      await this.bind(channel, service);
    }
  }

  private async bind(channel: RenewableChannel, service: string): Promise<void> {
    const { exchange, topology } = this;
    const { queue } = this.namesOf(service);
    const own = [this.listed(service), ...this.subscriptionsOf(service)].filter((one) => (one.exchange ?? exchange) === exchange);
    const patterns = new Set(own.flatMap((one) => one.patterns));
    for (const pattern of patterns) await this.bindPattern(channel, queue, exchange, pattern);
    // Only the service itself knows whether it has subscribed to a former pattern again.
    if (this.subscriptionsOf(service).length === 0) return;
    const former = patternsIn(topology.formerServices ?? {}, service);
    for (const pattern of former.filter((one) => !patterns.has(one)))
      await this.ifAllowed(channel, `unbind ${queue} ${pattern}`, (open) => open.unbindQueue(queue, exchange, pattern));
  }

  private async bindToOtherExchanges(
    channel: RenewableChannel,
    service: string,
    bindings: readonly Subscribed[] = [this.listed(service), ...this.subscriptionsOf(service)],
  ): Promise<void> {
    const { queue } = this.namesOf(service);
    for (const { exchange = this.exchange, patterns } of bindings)
      if (exchange !== this.exchange) for (const pattern of patterns) await this.bindPattern(channel, queue, exchange, pattern);
  }

  private async bindPattern(channel: RenewableChannel, queue: string, exchange: string, pattern: string): Promise<void> {
    const step = `bind the queue "${queue}" to "${pattern}" of the exchange "${exchange}"`;
    try {
      const isAllowed = await this.ifAllowed(channel, step, (open) => open.bindQueue(queue, exchange, pattern));
      this.refusedBindings.delete(step);
      if (!isAllowed) this.reportOnce(channel, `the account may not ${step}. These events arrive only if this binding exists`);
    } catch (error) {
      if (!isRefusal(error)) throw error;
      if (!hasReplyCode(error, replyCodes.notFound)) return this.recordRefusal(step, error);
      const advice = String(error).includes('no exchange')
        ? 'the exchange does not exist. Create it, or correct its name'
        : 'the queue is not available. If the account lacks configure permission, an administrator must create it';
      throw new Error(`cannot ${step}: ${advice}`, { cause: error });
    }
  }

  private recordRefusal(step: string, cause: unknown): void {
    const message =
      `RabbitMQ refuses to ${step}. Unless this binding already exists, the queue misses these events. Change the pattern, ` +
      `and then republish the missed events. RabbitMQ says: ${messageOf(cause)}`;
    const isNew = !this.refusedBindings.has(step);
    this.refusedBindings.set(step, message);
    if (isNew) this.onError(new Error(message, { cause }));
  }

  /** Resolves with false when the account lacks the right for this step. */
  private async ifAllowed(channel: RenewableChannel, step: string, work: (open: Channel) => Promise<unknown>): Promise<boolean> {
    const { forbidden } = this.findingsOf(channel);
    if (forbidden.has(step)) return false;
    try {
      await channel.run(work);
      return true;
    } catch (error) {
      if (!hasReplyCode(error, replyCodes.accessRefused)) throw error;
      forbidden.add(step);
      return false;
    }
  }

  private reportOnce(channel: RenewableChannel, message: string): void {
    const { reported } = this.findingsOf(channel);
    if (!reported.has(message)) this.onError(new Error(message));
    reported.add(message);
  }

  private findingsOf({ model }: RenewableChannel): Findings {
    const findings = this.findings.get(model) ?? { reported: new Set(), forbidden: new Set() };
    this.findings.set(model, findings);
    return findings;
  }
}

const patternsIn = (services: Topology['services'], service: string): readonly string[] =>
  Object.hasOwn(services, service) ? (services[service] ?? []) : [];

/**
 * Resolves when the broker routes by every binding that it has confirmed on the connection. From version 3.13 on, RabbitMQ confirms
 * a binding shortly before it routes by it. Events that are published in between are lost:
 * https://github.com/rabbitmq/rabbitmq-server/blob/v4.0.5/deps/rabbit/src/rabbit_db_binding.erl
 */
export const untilRouted = async ({ connection }: ChannelModel): Promise<void> => {
  const [major = 0, minor = 0] = connection.serverProperties.version.split('.').map(Number);
  if (major > 3 || (major === 3 && minor >= 13)) await sleep(500);
};
