interface Sent {
  readonly exchange: string;
  readonly routingKey: string;
  readonly body: Uint8Array;
}

const maxRoutes = 1_000;

const routeOf = ({ exchange, routingKey }: Sent): string => `${exchange}\n${routingKey}`;

/**
 * RabbitMQ refuses a message that is too large or forbidden by closing the channel, and an unreadable message by closing the
 * connection. All unconfirmed messages then lose their confirms. Risky messages are therefore sent one at a time: first the messages of a
 * closed channel, until the culprit is found, and then all messages that resemble it.
 */
export class RiskyMessages {
  private lost = new WeakSet<Sent>();
  private readonly routes = new Set<string>();
  private refusedBytes = Infinity;

  has(message: Sent): boolean {
    if (message.body.length >= this.refusedBytes) return true;
    return this.lost.has(message) || (this.routes.size > 0 && this.routes.has(routeOf(message)));
  }

  /** Call it for each message that was unconfirmed when the channel closed. */
  add(message: Sent): void {
    this.lost.add(message);
  }

  /** Call it when a message is known to be the culprit. From then on, messages of its size or with its route are risky. */
  refused(message: Sent, reason: Error): void {
    this.lost = new WeakSet();
    if (reason.message.includes('message size')) this.refusedBytes = Math.min(this.refusedBytes, message.body.length);
    else if (this.routes.size < maxRoutes) this.routes.add(routeOf(message));
  }

  accepted(message: Sent): void {
    this.routes.delete(routeOf(message));
    if (message.body.length >= this.refusedBytes) this.refusedBytes = Infinity;
  }
}
