import type { ShopSettings } from '@ordermill/contracts';

/** Who places orders, and who sends and delivers them. */
export abstract class ShopRules {
  abstract readonly placement: ShopSettings['orderPlacement'];
  abstract readonly fulfilment: ShopSettings['fulfilment'];
}

/** The services that must approve each new order before it is sent. */
export abstract class Approvers {
  abstract readonly names: readonly string[];
}

/** Milliseconds from confirmed to sent, and from sent to delivered. */
export abstract class FulfilmentDelays {
  abstract readonly dispatch: number;
  abstract readonly delivery: number;
}
