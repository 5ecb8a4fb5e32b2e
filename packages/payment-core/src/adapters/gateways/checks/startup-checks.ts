// What the start of the service checks in a gateway that a team has bound.
import type { ShopSettings } from '@ordermill/contracts';
import { PaymentGateway } from '../../../application/ports/payment-gateway.js';

/** Is bound with PAYMENT_GATEWAY=custom, until an extension binds its gateway. */
export class MissingGateway extends PaymentGateway {
  override refund(): never {
    throw new TypeError('No PaymentGateway is bound');
  }
}

/** `subject` begins the sentence that describes the problem. */
export const findMissingMethod = (subject: string, gateway: PaymentGateway): string | undefined => {
  const { pages } = gateway;
  const missing = (['charge', 'resolve', 'refund', 'supportsAmount'] as const).filter(
    (name) => typeof gateway[name] !== 'function',
  );
  if (missing.length > 0)
    return `${subject} lacks ${missing.join(', ')}. Write it as a class that extends PaymentGateway and implements refund().`;
  const missingInPages = (['open', 'read', 'close'] as const).filter((name) => pages && typeof pages[name] !== 'function');
  if (missingInPages.length > 0) return `${subject} lacks ${missingInPages.map((name) => `pages.${name}`).join(', ')}.`;
  if (chargesCards(gateway) && gateway.resolve === PaymentGateway.prototype.resolve)
    return `${subject} implements charge() but not resolve(). Implement resolve(), or a charge whose answer is lost would count as declined.`;
  return undefined;
};

/** The problem if the main gateway cannot take cards in the way that CARD_ENTRY says. */
export const findCardEntryProblem = (gateway: PaymentGateway, cardEntry: ShopSettings['cardEntry']): string | undefined => {
  if (!chargesCards(gateway) && !gateway.pages)
    return 'Your PaymentGateway cannot take payments. Implement pages, or charge() and resolve().';
  if (cardEntry === 'direct' && !chargesCards(gateway))
    return 'CARD_ENTRY must be hosted, because your PaymentGateway has payment pages but does not implement charge().';
  if (cardEntry === 'hosted' && !gateway.pages) return 'CARD_ENTRY must be direct, because your PaymentGateway has no pages.';
  return undefined;
};

const chargesCards = (gateway: PaymentGateway): boolean => gateway.charge !== PaymentGateway.prototype.charge;
