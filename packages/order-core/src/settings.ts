import { shopSettings } from '@ordermill/service-kit';
import { approvalSettings, millisecondsSetting } from '@ordermill/service-kit/internal';
import { z } from 'zod';

export const orderSettings = z.object({
  DISPATCH_DELAY_MS: millisecondsSetting(1_000),
  DELIVERY_DELAY_MS: millisecondsSetting(2_000),
  ORDER_PLACEMENT: shopSettings.shape.ORDER_PLACEMENT,
  FULFILMENT: shopSettings.shape.FULFILMENT,
  ORDER_APPROVALS: approvalSettings.shape.ORDER_APPROVALS,
});
