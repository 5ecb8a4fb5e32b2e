import { checkoutBody, type CheckoutResponse } from '@ordermill/contracts';
import { orderIdParam, text } from '@ordermill/contracts/internal';
import { parseCall } from '@ordermill/kernel';
import type { PayOnPage } from './pay-on-page.js';

export interface StartCheckoutInput {
  readonly orderId: string;
  /** Who asks, for the record. This checks no owner, so in a customer's route, first find the order with `ReadOrders.forCustomer`. */
  readonly requestedBy: string;
  /** Where the customer goes afterwards, paid or not. Any address is accepted, so never take it from a customer's request unchecked. */
  readonly returnUrl: string;
  /**
   * The name of an offered provider. By default, an open page is kept, and a new page uses the first provider. A name that is not
   * offered is refused with 400.
   */
  readonly provider?: string | undefined;
}

const checkoutInput = checkoutBody.required({ returnUrl: true }).extend({ orderId: orderIdParam, requestedBy: text(255).min(1) });

/**
 * Returns the payment page of any customer's order, as the route does for the storefront. It is safe to repeat, and rejects with
 * `already_paid` once the order is paid. It commits by itself, so it does not see the uncommitted changes of a calling handler.
 */
export class StartCheckout {
  constructor(
    private readonly payOnPage: PayOnPage,
    private readonly settings: { readonly publicUrl: string | undefined },
  ) {}

  async execute(input: StartCheckoutInput): Promise<CheckoutResponse> {
    const { requestedBy, ...request } = parseCall(checkoutInput, input);
    const page = await this.payOnPage.start({ ...request, userId: requestedBy, isStorefront: true });
    // The simulated gateway names only a path.
    return { ...page, url: new URL(page.url, this.settings.publicUrl ?? request.returnUrl).href };
  }
}
