import { orderModule, OrderPolicy } from '@ordermill/order-core';
import { extendService } from '@ordermill/service-kit';
import { ShopOrderPolicy } from './shop-order-policy.js';

export const orders = extendService(orderModule, {
  wire: ({ provide }) => provide(OrderPolicy, ShopOrderPolicy),
});
