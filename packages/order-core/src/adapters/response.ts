import type { OrderResponse } from '@ordermill/contracts';
import { holdReasonOf, isOnHold, type Order } from '../domain/order.js';
import type { PaymentSummary } from '../domain/payment.js';
import { signedPriceOf } from '../domain/pricing.js';

export const toResponse = (order: Order, payment: PaymentSummary | undefined): Required<OrderResponse> => ({
  id: order.id,
  userId: order.userId,
  amount: order.amount,
  currency: order.currency,
  description: order.description,
  items: order.items.map((item) => ({
    name: item.name,
    price: signedPriceOf(item),
    quantity: item.quantity,
    sku: item.sku ?? null,
  })),
  status: order.status,
  cancelReason: order.cancelReason,
  paymentMode: order.paymentMode,
  voucherCode: order.voucherCode,
  discount: order.discount,
  customer: order.customer ?? null,
  shippingAddress: order.shippingAddress ? { company: null, phone: null, ...order.shippingAddress } : null,
  reference: order.reference ?? null,
  metadata: order.metadata ?? null,
  shipment: order.shipment ?? null,
  onHold: isOnHold(order),
  holdReason: holdReasonOf(order),
  payment: payment ? { status: payment.status, refunded: payment.refunded, ...(payment.onCredit && { onCredit: true }) } : null,
  createdAt: order.createdAt,
  updatedAt: order.updatedAt,
  version: order.version,
});
