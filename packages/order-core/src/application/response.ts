import type { OrderProgress, OrderResponse } from '@ordermill/contracts';
import { formatMoney } from '@ordermill/kernel';
import { holdReasonOf, isHeldUntilPaid, isOnHold, pendingApprovalsOf } from '../domain/holds.js';
import type { Order } from '../domain/order.js';
import type { PaymentSummary } from '../domain/payment-summary.js';
import { fulfilmentOf, parcelsOf } from '../domain/pieces.js';
import { signedPriceOf } from '../domain/pricing.js';
import { allocateRefunds, pricedLinesOf } from '../domain/refunds.js';

/** `hasNote` is null for callers who may not know. */
export const toResponse = (
  order: Order,
  payment: PaymentSummary | undefined,
  hasNote: boolean | null = null,
): Required<Omit<OrderResponse, 'heldUntilPaid'>> & Pick<OrderResponse, 'heldUntilPaid'> & OrderProgress => {
  const hasParts = Boolean(order.cancellations?.length) || Boolean(order.returns?.length);
  const { cancellations, returns, owed } = hasParts
    ? allocateRefunds(order, payment)
    : { cancellations: [], returns: [], owed: 0 };
  return {
    id: order.id,
    userId: order.userId,
    amount: order.amount,
    currency: order.currency,
    description: order.description,
    items: pricedLinesOf(order).map(({ item, kind, sent, cancelled, returned, netMinor }) => ({
      name: item.name,
      price: signedPriceOf(item),
      quantity: item.quantity,
      sku: item.sku ?? null,
      metadata: item.metadata ?? null,
      kind,
      sent,
      cancelled,
      returned,
      netAmount: formatMoney({ minor: netMinor, currency: order.currency }),
    })),
    status: order.status,
    cancelReason: order.cancelReason,
    paymentMode: order.paymentMode,
    voucherCode: order.voucherCode,
    discount: order.discount,
    customer: order.customer ?? null,
    shippingAddress: order.shippingAddress ? { company: null, phone: null, ...order.shippingAddress } : null,
    billingAddress: order.billingAddress ? { company: null, phone: null, ...order.billingAddress } : null,
    reference: order.reference ?? null,
    metadata: order.metadata ?? null,
    shipment: order.shipment ?? null,
    onHold: isOnHold(order),
    holdReason: holdReasonOf(order),
    ...(isHeldUntilPaid(order) && { heldUntilPaid: true }),
    pendingApprovals: pendingApprovalsOf(order),
    payment: payment
      ? {
          status: payment.status,
          refunded: payment.refunded,
          ...(owed > 0 && { owedForItems: formatMoney({ minor: owed, currency: order.currency }) }),
          ...(payment.onCredit && { onCredit: true }),
          ...(payment.disputed && { disputed: true }),
          ...(payment.ledger && { ledger: payment.ledger }),
          ...(payment.repaid && { repaid: payment.repaid }),
          ...(payment.withdrawn && { withdrawn: true }),
        }
      : null,
    fulfilment: fulfilmentOf(order),
    parcels: parcelsOf(order).map(({ number, lines, shipment, sentAt, deliveredAt }) => ({
      number,
      status: deliveredAt === null ? 'sent' : 'delivered',
      lines: [...lines],
      carrier: shipment?.carrier ?? null,
      trackingNumber: shipment?.trackingNumber ?? null,
      trackingUrl: shipment?.trackingUrl ?? null,
      sentAt,
      deliveredAt,
    })),
    cancellations,
    returns,
    addressVersion: order.addressVersion ?? 1,
    itemsVersion: order.itemsVersion ?? 1,
    hasNote,
    createdAt: order.createdAt,
    updatedAt: order.updatedAt,
    version: order.version,
  };
};
