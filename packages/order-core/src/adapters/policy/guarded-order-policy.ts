import { inspect } from 'node:util';
import type { ShippingAddress } from '@ordermill/contracts';
import { DomainError, isError, type Warnings } from '@ordermill/kernel';
import { withDeadline } from '@ordermill/service-kit/internal';
import type { OrderPolicy, OrderToCheck, OrderToShip, PolicyCaller } from '../../application/ports/order-policy.js';

const timeoutMs = 10_000;

/**
 * Calls the bound `OrderPolicy`, so that it can only accept or refuse. If it does anything else, nothing is stored, and the request can be
 * repeated. You need this class only for a subclass of `PlaceOrder` or `ManageOrder`.
 */
export class GuardedOrderPolicy implements PolicyCaller {
  constructor(
    // A plain object may have only one of the methods.
    private readonly policy: Partial<OrderPolicy>,
    private readonly warnings: Warnings,
  ) {}

  askAboutOrder(order: OrderToCheck): Promise<void> {
    return this.ask('checkOrder', () => this.policy.checkOrder?.(frozenCopyOf(order)));
  }

  askAboutAddress(address: ShippingAddress, order: OrderToShip): Promise<void> {
    return this.ask('checkAddress', () => this.policy.checkAddress?.(frozenCopyOf(address), frozenCopyOf(order)));
  }

  private async ask(method: keyof OrderPolicy, call: () => unknown): Promise<void> {
    try {
      const answer = await withDeadline(Promise.resolve(call()), timeoutMs, () => {
        throw new Error(`it did not answer within ${timeoutMs / 1_000} seconds`);
      });
      // These look like a refusal, so they must not count as an acceptance.
      if (answer === false || isError(answer))
        throw new Error(`it returned ${String(answer)}. To refuse, throw a DomainError instead`);
    } catch (error) {
      if (error instanceof DomainError) throw error;
      this.warnings.warn(`OrderPolicy.${method} failed, so the request was refused: ${inspect(error)}`);
      const message = "The shop's rules could not be checked. Try again in a moment.";
      throw new DomainError('unavailable', 'service_unavailable', message, { cause: error });
    }
  }
}

/** A policy that tries to correct a price then fails. If its change were only ignored, the order would be accepted at the wrong price. */
const frozenCopyOf = <Value>(value: Value): Value => {
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return Object.freeze(value.map(frozenCopyOf)) as Value;
  const entries = Object.entries(value).map(([name, member]) => [name, frozenCopyOf<unknown>(member)]);
  return Object.freeze(Object.fromEntries(entries)) as Value;
};
