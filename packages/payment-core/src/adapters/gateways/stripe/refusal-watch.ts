import type { Database } from '@ordermill/eventing/event-sourcing';
import type { Clock, Warnings } from '@ordermill/kernel';
import type { Background } from '@ordermill/service-kit';
import type { Stripe } from 'stripe';

// An unchanged status is stored again after this time, because another instance may have stored the opposite status since.
const storeAgainAfterMs = 10_000;

export type RefusedPages = Pick<StripeRefusalWatch, 'recordRefusedPage'>;

/**
 * Stores which requests Stripe refuses, so that operators see it without the log. Status 401 refuses the key for all requests, 403 refuses it for one
 * kind, and 400 stands for a refused payment page. An accepted request ends every 401, and the refusal of its own kind.
 */
export class StripeRefusalWatch {
  private readonly stored = new Map<string, { readonly status: number; readonly at: number }>();
  private storing: Promise<unknown> = Promise.resolve();
  private onError: ((error: unknown) => void) | undefined;

  constructor(
    private readonly stripe: { on(event: 'response', listener: (response: Stripe.ResponseEvent) => void): void },
    private readonly database: Database,
    private readonly clock: Clock,
    private readonly warnings: Warnings,
  ) {}

  start(onError: (error: unknown) => void): void {
    this.onError = onError;
    this.stripe.on('response', ({ method, path, status }) => {
      // Closing a page does not show that Stripe would open one.
      const isAccepted = status === 200 && !path.endsWith('/expire');
      const request = `${method === 'GET' ? 'read' : 'write'} ${/^\/v1\/(\w+)/.exec(path)?.[1] ?? 'objects'}`;
      if (isAccepted || status === 401 || status === 403) this.enqueue(request, status);
    });
  }

  recordRefusedPage(reason: string): void {
    this.warnings.warn(`Stripe refused to open a payment page (${reason}). Look up the request in Stripe's dashboard.`);
    this.enqueue('write checkout', 400);
  }

  async drain(): Promise<void> {
    await this.storing;
  }

  private enqueue(request: string, status: number): void {
    if (this.onError) this.storing = this.storing.then(() => this.store(request, status)).catch(this.onError);
  }

  private async store(request: string, status: number): Promise<void> {
    const isRefused = status !== 200;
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
export const forgetRefusals = (database: Database): Background => {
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
