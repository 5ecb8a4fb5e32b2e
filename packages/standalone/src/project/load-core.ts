// `npm run derive` writes this file from the services in packages/contracts.
import type { ServiceName } from '@ordermill/contracts';
import type { ServiceModule } from '@ordermill/service-kit';

/** Imports one core without the others. */
export const loadCore = async (name: ServiceName): Promise<ServiceModule> => {
  switch (name) {
    case 'order':
      return (await import('@ordermill/order-core')).orderModule;
    case 'payment':
      return (await import('@ordermill/payment-core')).paymentModule;
    case 'voucher':
      return (await import('@ordermill/voucher-core')).voucherModule;
    case 'event-store':
      return (await import('@ordermill/event-store-core')).eventStoreModule;
  }
};
