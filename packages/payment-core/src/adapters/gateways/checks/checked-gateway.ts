import { withDeadline } from '@ordermill/service-kit/internal';
import type { z } from 'zod';
import {
  type GatewayCharge,
  type GatewayRefund,
  gatewayUnavailable,
  PaymentGateway,
  type PaymentPages,
  type RefundOutcome,
} from '../../../application/ports/payment-gateway.js';
import type { ChargeOutcome } from '../../../domain/collecting/attempts.js';
import type { Card } from '../../../domain/collecting/card.js';
import type { Capture } from '../../../domain/payment.js';
import type { GatewayReport } from '../../../domain/reports/report.js';
import { chargeOutcome, flag, knownPage, openedPage, refundOutcome, reportIn } from './answer-schemas.js';

/** Shorter than the 30 seconds that the API gateway waits for this service, so that a customer gets the more useful error. */
export const defaultTimeoutMs = 20_000;

/** The calls of all providers share 50 slots for each type of timer, so a provider that hangs must leave most of them free. */
const maxCallsAfterTimeout = 10;

interface CheckOptions {
  /** Names the gateway in messages. */
  readonly name?: string;
  readonly timeoutMs?: number | undefined;
  /** Turns the description of an invalid or missing answer into the error that the call rejects with. */
  readonly toError?: (problem: string) => Error;
}

/**
 * Gives each call of a gateway a deadline, and validates its answer before the use cases record it, because a stored event cannot be corrected.
 * An invalid answer does not say whether money has moved, so it counts as no answer, and the gateway is asked again.
 */
export class CheckedGateway extends PaymentGateway {
  declare readonly pages?: PaymentPages;
  declare readonly report?: (capture: Capture) => Promise<GatewayReport>;
  private callsInFlight = 0;
  /** Whether no call has been answered since the last timeout. */
  private isHanging = false;

  constructor(
    private readonly gateway: PaymentGateway,
    private readonly options: CheckOptions = {},
  ) {
    super();
    const { pages } = gateway;
    if (pages)
      this.pages = {
        open: (checkout) => this.call('pages.open', openedPage, () => pages.open(checkout)),
        read: (pageId) => this.call('pages.read', knownPage, () => pages.read(pageId)),
        close: (pageId) => this.call('pages.close', knownPage, () => pages.close(pageId)),
      };
    if (gateway.report)
      this.report = (capture) => this.call('report', reportIn(capture.currency), () => gateway.report?.(capture));
  }

  override charge(charge: GatewayCharge, card: Card): Promise<ChargeOutcome> {
    return this.call('charge', chargeOutcome, () => this.gateway.charge(charge, card));
  }

  override resolve(charge: GatewayCharge): Promise<ChargeOutcome> {
    return this.call('resolve', chargeOutcome, () => this.gateway.resolve(charge));
  }

  override refund(refund: GatewayRefund): Promise<RefundOutcome> {
    return this.call('refund', refundOutcome, () => this.gateway.refund(refund));
  }

  override supportsAmount(charge: Pick<GatewayCharge, 'amount' | 'currency'>): boolean {
    return this.check('supportsAmount', flag, this.gateway.supportsAmount(charge));
  }

  private async call<Answer>(method: string, schema: z.ZodType<Answer>, send: () => unknown): Promise<Answer> {
    const { timeoutMs = defaultTimeoutMs } = this.options;
    if (this.isHanging && this.callsInFlight >= maxCallsAfterTimeout)
      this.fail(method, 'was not called, because earlier calls hang');
    const giveUp = (): never => {
      this.isHanging = true;
      return this.fail(method, `did not answer within ${timeoutMs} ms`);
    };
    this.callsInFlight += 1;
    try {
      const answer = await withDeadline(Promise.resolve(send()), timeoutMs, giveUp);
      this.isHanging = false;
      return this.check(method, schema, answer);
    } finally {
      this.callsInFlight -= 1;
    }
  }

  /** The problem names fields but never their values, because it is logged and an answer may repeat card data. */
  private check<Answer>(method: string, schema: z.ZodType<Answer>, answer: unknown): Answer {
    const result = schema.safeParse(answer);
    if (result.success) return result.data;
    const problems = result.error.issues.map(({ path, message }) => `${path.join('.') || 'the answer'} ${message}`);
    return this.fail(method, `gave an invalid answer: ${problems.join('; ')}`);
  }

  private fail(method: string, problem: string): never {
    const { name = 'PaymentGateway', toError = gatewayUnavailable } = this.options;
    throw toError(`${name}.${method}() ${problem}.`);
  }
}
