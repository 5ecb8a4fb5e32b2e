import { eventStoreModule } from '@ordermill/event-store-core';
import { orderModule } from '@ordermill/order-core';
import { paymentModule } from '@ordermill/payment-core';
import type { ServiceModule, TypeOrmService } from '@ordermill/service-kit';
import { voucherModule } from '@ordermill/voucher-core';
import { webhookService } from '@ordermill/webhook';

type Module = ServiceModule | TypeOrmService;

const builtIn = [orderModule, paymentModule, voucherModule, eventStoreModule, webhookService];

/** All services of the shop, by name. As in `runStandalone`, one of your own replaces the built-in service of its name, or is added. */
export const withBuiltIn = (own: readonly Module[]): ReadonlyMap<string, Module> =>
  new Map([...builtIn, ...own].map((module) => [module.name, module]));
