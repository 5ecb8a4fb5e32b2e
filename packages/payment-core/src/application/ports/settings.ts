import type { ShopSettings } from '@ordermill/contracts';
import type { PaymentPolicy } from '../../domain/collecting/policy.js';
import type { WaiverLimits } from '../../domain/collecting/waiver.js';
import type { CreditLimit } from '../../domain/credit.js';

export abstract class PaymentSettings {
  /**
   * Decides orders with the payment mode `auto`. A function looks only at the order, a credit limit at the user's debt. With `card`, these orders
   * wait for a card, as manual orders do.
   */
  abstract readonly policy: PaymentPolicy | CreditLimit | 'card';
  /** For random decisions. */
  abstract readonly seed: string;
  /** Milliseconds until an unpaid payment expires. */
  abstract readonly expiry: number;
  /** How long an order waits for a payment that its provider is processing. */
  abstract readonly processingMs: number;
  /** Replaces the default limit of a waiver in the currencies that it names. */
  abstract readonly waiverLimits?: WaiverLimits;
}

export abstract class PaymentHttpSettings {
  abstract readonly cardEntry: ShopSettings['cardEntry'];
  /** The origin of the portal. */
  abstract readonly publicUrl: string | undefined;
  /** Whether the host of a request stands in for a missing `publicUrl`. */
  abstract readonly trustsHost: boolean;
}
