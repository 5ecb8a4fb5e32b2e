import { randomUUID } from 'node:crypto';
import { stripeOperations } from '@ordermill/contracts/internal';
import { Stripe } from 'stripe';
import type { Announce } from './stripe-objects.js';

export const webhookSecret = 'whsec_fake';

export const deliveries = ['in order', 'doubled', 'swapped'] as const;

/** Stripe's events. They wait until a test delivers them, so they can be as late as it likes. */
export class StripeWebhooks {
  shopUrl = '';
  private readonly waiting: string[] = [];
  readonly events: Pick<Stripe.Event, 'id' | 'type' | 'created'>[] = [];

  readonly announce: Announce = (type, object) => {
    const event = { id: `evt_${randomUUID()}`, object: 'event', type, created: Math.floor(Date.now() / 1_000), data: { object } };
    this.events.push(event);
    this.waiting.push(JSON.stringify(event));
  };

  /** Lists events, whether or not they were delivered. */
  list(query: URLSearchParams): StripeWebhooks['events'] {
    const types = new Set([...query].flatMap(([name, value]) => (name.startsWith('types[') ? value : [])));
    return this.events.filter(({ type, created }) => types.has(type) && created >= Number(query.get('created[gte]')));
  }

  /** Rejects unless the shop accepts each event. Doubled events arrive all at once. */
  async deliver(how: (typeof deliveries)[number] = 'in order'): Promise<void> {
    const events = this.waiting.splice(0);
    if (how === 'doubled') await Promise.all([...events, ...events].map((event) => this.send(event)));
    else for (const event of how === 'swapped' ? events.toReversed() : events) await this.send(event);
  }

  lose(): void {
    this.waiting.length = 0;
  }

  private async send(payload: string): Promise<void> {
    const signature = Stripe.webhooks.generateTestHeaderString({ payload, secret: webhookSecret });
    const answer = await fetch(this.shopUrl + stripeOperations.receiveStripeEvent.path, {
      method: 'POST',
      headers: { 'Content-Type': 'application/json', 'Stripe-Signature': signature },
      body: payload,
    });
    const text = await answer.text();
    if (!answer.ok) throw new Error(`The webhook answered ${text} to ${payload}`);
  }
}
