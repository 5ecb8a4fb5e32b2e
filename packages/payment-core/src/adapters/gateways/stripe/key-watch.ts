import type { Database } from '@ordermill/eventing/event-sourcing';
import type { Clock } from '@ordermill/kernel';
import type { Background } from '@ordermill/service-kit';
import type { Stripe } from 'stripe';

// An unchanged status is stored again after this time, because another instance may have stored the opposite status since.
const storeAgainAfterMs = 10_000;

/**
 * Stores which requests Stripe refuses because of our key, so that operators see it without the log. Status 401 refuses the key for all requests, and 403
 * for one kind. An accepted request ends every 401, and the 403 of its own kind.
 */
export class StripeKeyWatch {
  private readonly stored = new Map<string, { readonly status: number; readonly at: number }>();
  private storing: Promise<unknown> = Promise.resolve();

  constructor(
    private readonly stripe: { on(event: 'response', listener: (response: Stripe.ResponseEvent) => void): void },
    private readonly database: Database,
    private readonly clock: Clock,
  ) {}

  start(onError: (error: unknown) => void): void {
    this.stripe.on('response', (response) => {
      this.storing = this.storing.then(() => this.store(response)).catch(onError);
    });
  }

  async drain(): Promise<void> {
    await this.storing;
  }

  private async store({ method, path, status }: Stripe.ResponseEvent): Promise<void> {
    const isRefused = status === 401 || status === 403;
    if (!isRefused && status !== 200) return;
    const request = `${method === 'GET' ? 'read' : 'write'} ${/^\/v1\/(\w+)/.exec(path)?.[1] ?? 'objects'}`;
    const at = this.clock.now().getTime();
    const last = this.stored.get(request);
    if (last?.status === status && at - last.at < storeAgainAfterMs) return;
    await this.database.query(
      isRefused
        ? {
            text: `insert into gateway_refusals (request, status) values ($1, $2)
                   on conflict (request) do update set status = excluded.status, refused_at = now()`,
            values: [request, status],
          }
        : { text: 'delete from gateway_refusals where request = $1 or status = 401', values: [request] },
    );
    // A refusal outdates what was stored about accepted requests, and the other way round.
    for (const [other, known] of this.stored) {
      const wasRefused = known.status !== 200;
      if (wasRefused !== isRefused) this.stored.delete(other);
    }
    this.stored.set(request, { status, at });
  }
}

/** For a shop that has left Stripe, where no accepted request will end the stored refusals. */
export const forgetKeyRefusals = (database: Database): Background => {
  let deleting: Promise<unknown> | undefined;
  return {
    start: (onError) => {
      deleting = database.query({ text: 'delete from gateway_refusals' }).catch(onError);
    },
    drain: async () => {
      await deleting;
    },
  };
};
