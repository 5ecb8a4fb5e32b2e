import { uuidParam } from '@ordermill/contracts/internal';
import { invalidField } from '@ordermill/kernel';
import type { Payment } from '../domain/payment.js';
import type { NamedPage, PayOnPage } from './collecting/pay-on-page.js';
import type { ResolveAttempt } from './collecting/resolve-attempt.js';
import type { PaymentRepository, UnitOfWork } from './ports/repositories.js';
import type { CarryOutRefunds } from './refunds/carry-out-refunds.js';

/** Take these ids from the provider's verified data, never from a request alone: the money on `page` is credited to `orderId`. */
export interface SyncPaymentInput {
  readonly orderId: string;
  /** The name of the provider that has called the webhook, by default the main one. A `page` of another provider is refused. */
  readonly provider?: string | undefined;
  /** The page to read, by default the order's current page. Naming it also finds money that arrived after the page was closed. */
  readonly page?: { readonly checkoutId: string; readonly pageId: string } | undefined;
  /** A direct card charge that has ended at the provider. Without it, a charge whose answer was lost is resolved after 15 seconds. */
  readonly attemptId?: string | undefined;
}

/**
 * Reads a payment's state from the gateway and records it. It is all that a provider's webhook has to call, and is safe to repeat.
 *
 * @example
 * const { id, metadata } = verifiedEvent(body, signature);
 * const payment = await syncPayment.execute({ orderId: metadata.orderId, page: { checkoutId: metadata.checkoutId, pageId: id } });
 * if (!payment) log.error({ id }, 'the provider has a payment for an unknown order');
 */
export class SyncPayment {
  constructor(
    private readonly payments: PaymentRepository,
    private readonly resolveAttempt: ResolveAttempt,
    private readonly payOnPage: PayOnPage,
    private readonly refunds: CarryOutRefunds,
    private readonly unitOfWork: UnitOfWork,
  ) {}

  /** Resolves with undefined for an unknown order. Rejects with the gateway's error if the gateway does not answer. */
  async execute(input: SyncPaymentInput): Promise<Payment | undefined> {
    // Other programs may use the same account at the provider, with order ids of any form.
    const orderId = uuidParam.safeParse(input.orderId).data;
    if (orderId === undefined) return undefined;

    // One transaction, so that an order is not sent if its payment is found together with a refund or a dispute.
    return this.unitOfWork.run(async () => {
      if (!(await this.payments.read(orderId))) return undefined;
      if (input.attemptId !== undefined) await this.resolveAttempt.execute({ orderId, attemptId: input.attemptId });
      await this.payOnPage.follow(orderId, input.page && parsePage(input.page), input.provider);
      return this.refunds.reconcile(orderId, this.payOnPage.chargesOf(input.provider));
    });
  }
}

/** The checkout's id may become the id of a refund, so it must be as unique as our own ids are. */
const parsePage = ({ checkoutId, pageId }: NamedPage): NamedPage => {
  const ourId = uuidParam.safeParse(checkoutId).data;
  if (ourId === undefined) throw invalidField('page.checkoutId', 'must be the checkoutId that pages.open() was given');
  if (typeof pageId !== 'string' || pageId === '')
    throw invalidField('page.pageId', 'must be the pageId that pages.open() returned');
  return { checkoutId: ourId, pageId };
};
