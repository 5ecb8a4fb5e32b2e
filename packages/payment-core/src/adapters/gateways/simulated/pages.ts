import { simulatedPageOperations } from '@ordermill/contracts/internal';
import type { Database } from '@ordermill/eventing/event-sourcing';
import type { Clock } from '@ordermill/kernel';
import type { GatewayCheckout, PaymentPages } from '../../../application/ports/payment-gateway.js';
import type { Card } from '../../../domain/collecting/card.js';
import type { PageState } from '../../../domain/collecting/checkout.js';
import { declineCode, prefixFor } from './cards.js';

export interface SimulatedPage extends Pick<GatewayCheckout, 'orderId' | 'amount' | 'currency' | 'returnUrl'> {
  readonly pageId: string;
  readonly isOpen: boolean;
  /** The charge, once the page is paid. */
  readonly reference: string | null;
}

/** The payment pages of the simulated gateway. A page has the id of its checkout. */
export class SimulatedPages implements PaymentPages {
  constructor(
    private readonly database: Database,
    private readonly clock: Clock,
    /** Adds the simulated delays and failures. */
    private readonly call: (work: () => Promise<PageState>) => Promise<PageState>,
  ) {}

  open({ checkoutId, orderId, amount, currency, returnUrl, expiresAt }: GatewayCheckout): Promise<PageState> {
    return this.call(async () => {
      await this.database.query({
        text: `insert into simulated_checkouts (id, order_id, amount, currency, return_url, expires_at)
               values ($1, $2, $3, $4, $5, $6) on conflict do nothing`,
        values: [checkoutId, orderId, amount, currency, returnUrl, expiresAt],
      });
      return this.stateOf(checkoutId);
    });
  }

  read(pageId: string): Promise<PageState> {
    return this.call(() => this.stateOf(pageId));
  }

  close(pageId: string): Promise<PageState> {
    return this.call(async () => {
      await this.database.query({
        text: `update simulated_checkouts set expires_at = '-infinity' where id = $1`,
        values: [pageId],
      });
      return this.stateOf(pageId);
    });
  }

  async find(pageId: string): Promise<SimulatedPage | undefined> {
    const [page] = await this.database.query<SimulatedPage>({
      text: `select id as "pageId", order_id as "orderId", amount::text, currency, return_url as "returnUrl", reference,
               reference is null and expires_at > $2 as "isOpen"
             from simulated_checkouts where id = $1`,
      values: [pageId, this.clock.now()],
    });
    return page;
  }

  /** Charges the card if the page is still open. Resolves with the reason if the card is declined. */
  async pay(pageId: string, card: Card): Promise<string | undefined> {
    const code = declineCode(card.details(), this.clock.now());
    if (code !== undefined) return code;
    await this.database.query({
      text: `with paid as (
               update simulated_checkouts set reference = $2 || id where id = $1 and reference is null and expires_at > $3
               returning id, order_id, amount, currency, reference)
             insert into simulated_charges (attempt_id, order_id, amount, currency, reference) select * from paid`,
      values: [pageId, prefixFor(card.details()), this.clock.now()],
    });
    return undefined;
  }

  private async stateOf(pageId: string): Promise<PageState> {
    const page = await this.find(pageId);
    if (page?.reference)
      return { status: 'paid', capture: { reference: page.reference, amount: page.amount, currency: page.currency } };
    const url = simulatedPageOperations.showSimulatedPage.path.replace('{pageId}', pageId);
    return page?.isOpen ? { status: 'open', pageId, url } : { status: 'expired' };
  }
}
