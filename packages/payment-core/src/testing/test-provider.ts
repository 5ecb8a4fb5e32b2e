import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { inspect, isDeepStrictEqual } from 'node:util';
import { orderNumberOf } from '@ordermill/contracts';
import { DomainError, formatMoney, parseMoney } from '@ordermill/kernel';
import { CheckedGateway } from '../adapters/gateways/checks/checked-gateway.js';
import type {
  GatewayCharge,
  GatewayCheckout,
  GatewayRefund,
  PaymentGateway,
  PaymentPages,
} from '../application/ports/payment-gateway.js';
import { Card, type CardInput } from '../domain/collecting/card.js';
import type { PageState } from '../domain/collecting/checkout.js';
import type { Capture } from '../domain/payment.js';

type Awaitable<Value> = Value | Promise<Value>;

/** Your gateway, and what the suite may do and see at the provider behind it. Each optional member adds checks. */
export interface GatewaySuiteOptions {
  /** Called for each request. Return a new instance, because another replica may repeat the request. */
  readonly createGateway: () => PaymentGateway;
  /** The amounts that the provider has taken for an order, such as `['20.00']`. Ask the provider, not your gateway. */
  readonly chargesOf: (orderId: string) => Awaitable<readonly string[]>;
  /** The amounts of a charge's refunds at the provider, without those that failed. */
  readonly refundsOf: (reference: string) => Awaitable<readonly string[]>;
  /**
   * Required if customers pay on a page. Does only what a customer does: if the merchant must capture the money, leave that to your
   * gateway. It is also called for a closed page, and must then resolve too.
   */
  readonly payOnPage?: (page: { readonly pageId: string; readonly url: string }) => Awaitable<unknown>;
  /** As `payOnPage`, but the provider declines the payment or its capture. */
  readonly declineOnPage?: (page: { readonly pageId: string; readonly url: string }) => Awaitable<unknown>;
  /** A method that takes days, such as a direct debit. `start` does what the customer does, and `end` what the bank does later. */
  readonly slowPayment?: {
    readonly start: (page: { readonly pageId: string; readonly url: string }) => Awaitable<unknown>;
    readonly end: (pageId: string, outcome: 'paid' | 'failed') => Awaitable<unknown>;
  };
  /** Instead of `payOnPage`, if `pages.open` itself starts a debit under a stored mandate. Does what the bank does days later. */
  readonly endDebit?: (pageId: string, outcome: 'paid' | 'failed') => Awaitable<unknown>;
  /** Required with `charge`. */
  readonly cards?: { readonly accepted: CardInput; readonly declined: CardInput };
  /** Required with `report`. Refunds an amount at the provider, without your gateway. */
  readonly refundInDashboard?: (capture: Capture, amount: string) => Awaitable<unknown>;
  /** Opens a chargeback for the whole charge. */
  readonly openDispute?: (capture: Capture) => Awaitable<unknown>;
  /** With `openDispute`. Submits the merchant's answer to that chargeback. */
  readonly answerDispute?: (capture: Capture) => Awaitable<unknown>;
  /** With `openDispute`. Ends that chargeback as lost, except for `returned`, which goes back to the merchant. */
  readonly winPartOfDispute?: (capture: Capture, returned: string) => Awaitable<unknown>;
  /** The provider accepts the next refund but holds it, because the merchant's balance is too low. */
  readonly holdNextRefund?: () => Awaitable<unknown>;
  /** The provider does not answer the next request that opens a page, charges or refunds: before or after it carries the request out. */
  readonly failNext?: (when: 'before' | 'after') => Awaitable<unknown>;
  /** While `isFailing` is true, a proxy in front of the provider answers every request with an error page of its own, such as a 404 in HTML. */
  readonly failAtProxy?: (isFailing: boolean) => Awaitable<unknown>;
  /** The provider refuses the next refund. */
  readonly refuseNextRefund?: () => Awaitable<unknown>;
  /** The provider forgets its idempotency keys, as real providers do after some hours. */
  readonly forgetKeys?: () => Awaitable<unknown>;
  /** Default EUR. The suite charges 2,000 of its minor units. */
  readonly currency?: string;
}

export interface GatewayCheck {
  readonly title: string;
  /** Rejects if the gateway fails the check. Run one check at a time. */
  readonly run: () => Promise<void>;
}

export const check = (title: string, run: () => Promise<void>): GatewayCheck => ({ title, run });

export type OpenPage = Extract<PageState, { status: 'open' }>;

class InvalidAnswer extends Error {}

/** The requests and assertions that the checks share. */
export class TestProvider {
  readonly currency: string;
  /** What each order costs. */
  readonly price: string;

  constructor(readonly options: GatewaySuiteOptions) {
    this.currency = options.currency ?? 'EUR';
    this.price = this.amount(2_000);
  }

  amount(minor: number): string {
    return formatMoney({ minor, currency: this.currency });
  }

  /** The gateway as the payment service sees it, except that an invalid answer fails the check. */
  gateway(): PaymentGateway {
    return new CheckedGateway(this.options.createGateway(), { toError: (message) => new InvalidAnswer(message) });
  }

  pages(): PaymentPages {
    return this.gateway().pages ?? assert.fail('The suite was given payOnPage or endDebit, but the gateway has no pages.');
  }

  newCharge(orderId: string = randomUUID()): GatewayCharge {
    const { price: amount, currency } = this;
    const label = { orderNumber: orderNumberOf(orderId) };
    return { attemptId: randomUUID(), orderId, amount, currency, startedAt: new Date().toISOString(), label };
  }

  newCheckout(orderId: string = randomUUID()): GatewayCheckout {
    const now = Date.now();
    return {
      checkoutId: randomUUID(),
      orderId,
      amount: this.price,
      currency: this.currency,
      returnUrl: `https://example.com/orders/${orderId}`,
      startedAt: new Date(now).toISOString(),
      expiresAt: new Date(now - (now % 1_000) + 3_600_000).toISOString(),
      label: { orderNumber: orderNumberOf(orderId) },
    };
  }

  newRefund({ orderId, reference }: PaidOrder, minor: number): GatewayRefund {
    return { orderId, refundId: randomUUID(), refusals: 0, reference, amount: this.amount(minor), currency: this.currency };
  }

  async openPage(checkout: GatewayCheckout): Promise<OpenPage> {
    return expectStatus(await this.pages().open(checkout), 'open', 'pages.open()');
  }

  /** Resolves with the `pageId` of a debit that needs no customer. */
  async startDebit(checkout: GatewayCheckout): Promise<string> {
    return expectDebit(await this.pages().open(checkout));
  }

  /** Pays an order, by card if the gateway takes cards. */
  async payOrder(orderId: string = randomUUID()): Promise<PaidOrder> {
    const { cards } = this.options;
    if (cards) {
      const outcome = await this.gateway().charge(this.newCharge(orderId), new Card(cards.accepted));
      const { reference } = expectStatus(outcome, 'captured', 'charge()');
      return { orderId, reference, amount: this.price, currency: this.currency };
    }
    const pageId = await this.payCheckout(this.newCheckout(orderId));
    const { capture } = expectStatus(await this.pages().read(pageId), 'paid', 'pages.read() after the payment');
    return { orderId, ...capture };
  }

  async expectCharges(orderId: string, expected: readonly string[]): Promise<void> {
    this.expectAmounts(await this.options.chargesOf(orderId), expected, 'The charges at the provider');
  }

  async expectRefunds(reference: string, expected: readonly string[]): Promise<void> {
    this.expectAmounts(await this.options.refundsOf(reference), expected, 'The refunds at the provider');
  }

  /** Compares amounts as the payment service reads them, and in any order. */
  expectAmounts(actual: readonly string[], expected: readonly string[], what: string): void {
    const normalized = actual.map((amount) => formatMoney(parseMoney(amount, this.currency)));
    expectEqual(normalized.toSorted(), expected.toSorted(), what);
  }

  private async payCheckout(checkout: GatewayCheckout): Promise<string> {
    const { payOnPage, endDebit } = this.options;
    if (endDebit) {
      const pageId = await this.startDebit(checkout);
      await endDebit(pageId, 'paid');
      return pageId;
    }
    const page = await this.openPage(checkout);
    await payOnPage?.(page);
    return page.pageId;
  }
}

export interface PaidOrder extends Capture {
  readonly orderId: string;
}

export const expectEqual = (actual: unknown, expected: unknown, what: string): void => {
  if (isDeepStrictEqual(actual, expected)) return;
  // Copies may still be equal, because under Jest the arrays and objects from `fetch` have the prototypes of another realm.
  assert.deepEqual(
    structuredClone(actual),
    structuredClone(expected),
    `${what} must be ${inspect(expected)}, not ${inspect(actual)}.`,
  );
};

export const expectStatus = <Answer extends { readonly status: string }, Status extends Answer['status']>(
  answer: Answer,
  status: Status,
  call: string,
): Extract<Answer, { status: Status }> => {
  assert.ok(answer.status === status, `${call} must resolve with the status ${status}, not with ${inspect(answer)}.`);
  return answer as Extract<Answer, { status: Status }>;
};

export const expectDebit = (opened: PageState): string =>
  expectStatus(opened, 'processing', 'pages.open()').pageId ??
  assert.fail('pages.open() must give the status processing a pageId, or it is repeated and may debit the customer again.');

const isUnavailable = (error: unknown): boolean => error instanceof DomainError && error.kind === 'unavailable';

/** Resolves with undefined if the gateway says that it does not know the outcome. */
export const unlessUnavailable = async <Answer>(request: Promise<Answer>): Promise<Answer | undefined> => {
  try {
    return await request;
  } catch (error) {
    if (isUnavailable(error)) return undefined;
    if (error instanceof InvalidAnswer) throw error;
    throw new Error(`Without an answer, the gateway must reject with gatewayUnavailable(), not with ${String(error)}`, {
      cause: error,
    });
  }
};

/** Sends a request five times at once. A provider may turn some of them away while it works on the first. */
export const sendConcurrently = async <Answer>(send: () => Promise<Answer>): Promise<readonly Answer[]> => {
  const answers = await Promise.all(Array.from({ length: 5 }, () => unlessUnavailable(send())));
  return answers.filter((answer) => answer !== undefined);
};
