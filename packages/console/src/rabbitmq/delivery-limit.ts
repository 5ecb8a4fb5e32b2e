import { RenewableChannel } from '@ordermill/eventing/internal';
import { DomainError } from '@ordermill/kernel';
import type { ChannelModel, ConsumeMessage } from 'amqplib';
import { replyCodes, unlessReply } from './connection.js';
import { sendCopies } from './copies.js';
import { differencesOfQueue } from './differences.js';
import { renewedCopy } from './letter.js';

/** `change`: a redrive or discard. `background`: a look that no operator has asked for. */
export type Purpose = 'look' | 'change' | 'background';

const limits = { ofRabbitMq4: 20, ofEventing: 1_000_000_000, minReadable: 6 };
const pauseMs = 60_000;
const copiesAtOnce = 1_000;

/**
 * Keeps reads from deleting dead letters. Each read is a delivery, and a quorum queue deletes a message that was delivered more often than
 * its limit. Queues that eventing has created have no such limit, but from RabbitMQ 4 on, other queues have one by default.
 *
 * It is not enough to stop reading near the limit. A restarted console learns a message's count only by receiving it once more, so a few
 * restarts would still lose it. Instead, a message that has reached half of the limit is replaced by a copy, whose count starts at zero.
 */
export class DeliveryLimit {
  private limit = Infinity;
  /** False if the account lacks the configure right. `limit` is then only RabbitMQ's default, and the queue may have none. */
  private isKnown = false;
  private pausedUntil = 0;
  private cannotRenew = false;

  constructor(
    private readonly urls: readonly string[],
    readonly queue: string,
  ) {}

  /** Finds the limit of a queue that exists. Throws `dead_letters_limited` when its messages must not be delivered now. */
  async check(model: ChannelModel, purpose: Purpose): Promise<void> {
    await this.readLimit(model);
    this.expectReadable(purpose);
  }

  isNear({ properties }: ConsumeMessage): boolean {
    return Number(properties.headers?.['x-delivery-count'] ?? 0) >= this.limit / 2;
  }

  /** Sends copies to the end of the queue. Resolves with the messages whose copies are stored; the caller removes them. */
  async renew(messages: readonly ConsumeMessage[]): Promise<readonly ConsumeMessage[]> {
    const renewed: ConsumeMessage[] = [];
    for (let from = 0; from < messages.length && !this.cannotRenew; from += copiesAtOnce) {
      const copies = messages.slice(from, from + copiesAtOnce).map((message) => ({ message, ...renewedCopy(message) }));
      try {
        await sendCopies(this.urls, this.queue, copies, ({ message }) => renewed.push(message));
      } catch {
        this.cannotRenew = true; // the next `check` reports it
      }
    }
    if (renewed.length > 0 && this.isKnown) this.pausedUntil = Date.now() + pauseMs;
    return renewed;
  }

  private async readLimit(model: ChannelModel): Promise<void> {
    const channel = new RenewableChannel(model);
    const wanted = { 'x-queue-type': 'quorum', 'x-delivery-limit': limits.ofEventing };
    const differences = await differencesOfQueue(channel, this.queue, wanted).catch(unlessReply(replyCodes.accessRefused));
    await channel.close();
    const byDefault = Number.parseInt(model.connection.serverProperties.version) >= 4 ? limits.ofRabbitMq4 : Infinity;
    const other = differences?.find(({ argument }) => argument === 'x-delivery-limit');
    this.isKnown = differences !== undefined;
    const hasLimitOfEventing = this.isKnown && !other;
    const limit = Number(other?.current ?? byDefault);
    // A negative limit turns it off.
    this.limit = hasLimitOfEventing || limit < 0 ? Infinity : limit;
  }

  private expectReadable(purpose: Purpose): void {
    if (purpose === 'background' && !(this.isKnown && this.limit === Infinity)) throw this.stopped('Nothing is lost.');
    if (this.limit === Infinity) return;
    if (this.limit < limits.minReadable) throw this.stopped('Move its messages with a shovel.');
    if (this.cannotRenew)
      throw this.stopped(
        'Its messages could not be replaced by copies. Check that RabbitMQ accepts messages from this account, and restart the console.',
      );
    if (purpose === 'look' && Date.now() < this.pausedUntil)
      throw this.stopped('Nothing is lost. You can redrive or discard now, and read again in a minute.');
  }

  private stopped(advice: string): DomainError {
    return new DomainError(
      'conflict',
      'dead_letters_limited',
      `Stopped reading ${this.queue}: each read counts as a delivery, and RabbitMQ deletes messages at the delivery limit of ${this.limit}. ${advice} ` +
        `To remove the limit, create the queue again with the argument x-delivery-limit = ${limits.ofEventing}.`,
    );
  }
}
