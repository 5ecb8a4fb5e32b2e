// `npm run derive` writes this file from the services in packages/contracts.
import type { ServiceName } from '@ordermill/contracts';
import type { ServiceModule } from '@ordermill/service-kit';
import { orderModule } from '@ordermill/order-core';
import { paymentModule } from '@ordermill/payment-core';
import { voucherModule } from '@ordermill/voucher-core';
import { eventStoreModule } from '@ordermill/event-store-core';

export const modules: Readonly<Record<ServiceName, ServiceModule>> = {
  order: orderModule,
  payment: paymentModule,
  voucher: voucherModule,
  'event-store': eventStoreModule,
};
