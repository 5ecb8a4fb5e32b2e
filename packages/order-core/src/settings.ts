import { approvalSettings, millisecondsSetting, shopSettings } from '@ordermill/service-kit';
import { z } from 'zod';
import type { ShopRules } from './domain/rules.js';

export interface OrderSettings {
  DISPATCH_DELAY_MS: number;
  DELIVERY_DELAY_MS: number;
  ORDER_PLACEMENT?: ShopRules['placement'];
  FULFILMENT?: ShopRules['fulfilment'];
  ORDER_APPROVALS?: readonly string[];
}

export const orderSettings = z.object({
  DISPATCH_DELAY_MS: millisecondsSetting(1_000),
  DELIVERY_DELAY_MS: millisecondsSetting(2_000),
  ORDER_PLACEMENT: shopSettings.shape.ORDER_PLACEMENT,
  FULFILMENT: shopSettings.shape.FULFILMENT,
  ORDER_APPROVALS: approvalSettings.shape.ORDER_APPROVALS,
});
