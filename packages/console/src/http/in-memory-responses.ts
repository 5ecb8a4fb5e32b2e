import type { StoredResponse, IdempotentResult, RepeatableRequest } from '@ordermill/eventing/event-sourcing';

const keptMs = 86_400_000;

interface Stored {
  readonly fingerprint: string;
  readonly response: Promise<StoredResponse>;
  readonly at: number;
}

/** Responses to requests with an Idempotency-Key, for 24 hours or until the process ends. Services keep theirs in their databases. */
export class InMemoryResponses {
  private readonly responses = new Map<string, Stored>();

  /** Runs `work` once for a request. A repeated request waits for the first one and gets its response. */
  async once({ id, fingerprint }: RepeatableRequest, work: () => Promise<StoredResponse>): Promise<IdempotentResult> {
    this.deleteOld();
    const stored = this.responses.get(id);
    if (stored)
      return stored.fingerprint === fingerprint ? { type: 'replayed', response: await stored.response } : { type: 'reused' };
    const response = work();
    this.responses.set(id, { fingerprint, response, at: Date.now() });
    try {
      return { type: 'new', response: await response };
    } catch (error) {
      this.responses.delete(id);
      throw error;
    }
  }

  /** A Map keeps the order of insertion, so the oldest responses come first. */
  private deleteOld(): void {
    for (const [id, { at }] of this.responses) {
      if (Date.now() - at < keptMs) return;
      this.responses.delete(id);
    }
  }
}
