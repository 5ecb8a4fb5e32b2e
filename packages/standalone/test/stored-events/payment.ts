import type { StoredEvents } from './version.js';

const payment = { userId: 'ada', amount: '9.99', currency: 'EUR' };
const decision = { policy: 'random', reason: 'the coin fell on heads', seed: 's' };
const card = { policy: 'card', reason: 'the card was charged', seed: null };
const owed = { orderId: '00000000-0000-4000-8000-000000000001', amount: '9.99', currency: 'EUR' };

export const paymentEvents: StoredEvents = {
  'payment.requested': [{ stored: { ...payment, paymentMode: 'manual', expiresAt: '2026-01-02T03:04:05.678Z' } }],
  'payment.confirmed': [
    { stored: { ...payment, decision }, reads: { ...payment, decision, attemptId: null, reference: null } },
    { stored: { ...payment, decision: card, attemptId: 'a1', reference: 'ch_1' } },
  ],
  'payment.confirmation-withdrawn': [{ stored: { ...payment, reference: 'transfer 7' } }],
  'payment.reconfirmed': [{ stored: payment }],
  'payment.processing-failed': [{ stored: { ...payment, providerReason: 'insufficient_funds', expiresAt: null } }],
  'payment.declined': [{ stored: { ...payment, decision } }],
  'payment.refunded': [{ stored: { ...payment, refundId: 'r1', reason: 'order_cancelled' } }],
  'payment.reversed': [{ stored: { ...payment, reason: 'requested' } }],
  'payment.disputed': [{ stored: { ...payment, disputeId: 'du_1', reason: 'fraudulent' } }],
  'payment.dispute-closed': [{ stored: { ...payment, disputeId: 'du_1', outcome: 'lost', reversed: true } }],
  'payment.voided': [{ stored: { ...payment, reason: 'payment_expired' } }],
  'payment.attempted': [{ stored: { attemptId: 'a1', card: { brand: 'visa', lastFour: '4242' } } }],
  'payment.attempt-failed': [{ stored: { attemptId: 'a1', code: 'card_declined' } }],
  'payment.refund-requested': [{ stored: { refundId: 'r1', amount: '9.99', reason: 'order_cancelled' } }],
  'payment.refund-pending': [{ stored: { refundId: 'r1' } }],
  'payment.refund-failed': [{ stored: { refundId: 'r1', code: 'processing_error' } }],
  'payment.refund-resized': [{ stored: { refundId: 'r1', amount: '4.99' } }],
  'payment.refund-paid-elsewhere': [{ stored: { refundId: 'r1', reference: 'transfer 7' } }],
  'payment.refund-claimed': [{ stored: { reason: 'items_returned', number: 1, amount: '4.99' } }],
  'payment.case-opened': [{ stored: { caseId: 'sent_unpaid' } }],
  'payment.case-closed': [{ stored: { disputeId: 'du_1' } }],
  'payment.checkout-requested': [
    { stored: { checkoutId: 'c1', returnUrl: 'https://shop.example/', expiresAt: '2026-01-02T03:04:05.000Z' } },
  ],
  'payment.checkout-opened': [{ stored: { pageId: 'cs_1', url: 'https://pay.example/cs_1' } }],
  'payment.checkout-closed': [{ stored: { checkoutId: 'c1', reason: 'paid' } }],
  'payment.surplus-received': [{ stored: { attemptId: 'c1', reference: 'pi_2', amount: '9.99', currency: 'EUR' } }],
  'payment.email-changed': [{ stored: { email: 'ada@example.org', orderVersion: 2 } }],
  'payment.surplus-withdrawn': [{ stored: { refundId: 'r1', reference: 'transfer 7', amount: '9.99', currency: 'EUR' } }],
  'credit.used': [{ stored: owed }],
  'credit.freed': [{ stored: owed }],
};
