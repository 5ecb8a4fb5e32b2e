import { randomUUID } from 'node:crypto';
import type { Returned } from '../../core/ports.js';

/** Long enough for a heartbeat to list the message, and for the console to read that list. */
const keepMs = 60_000;
const maxKept = 5_000;

/**
 * The messages that a consumer has just given back to RabbitMQ, as retries, dead letters or for a redelivery. RabbitMQ can only count them, so without this list the
 * console could not tell them from lost events.
 */
export class ReturnedMessages {
  /** By message id, oldest first, and by the clock of `performance.now()`. */
  private readonly returnedAt = new Map<string, number>();
  private listId = randomUUID();

  add(messageId: unknown): void {
    if (typeof messageId !== 'string') return;
    this.returnedAt.delete(messageId);
    this.returnedAt.set(messageId, performance.now());
    const [oldest] = this.returnedAt;
    if (!oldest || this.returnedAt.size <= maxKept) return;
    const [id, at] = oldest;
    this.returnedAt.delete(id);
    if (isRecent(at)) this.listId = randomUUID();
  }

  list(): Returned {
    return { listId: this.listId, ids: [...this.returnedAt].filter(([, at]) => isRecent(at)).map(([id]) => id) };
  }
}

const isRecent = (at: number): boolean => performance.now() - at < keepMs;
