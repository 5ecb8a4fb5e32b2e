import type { PaymentEvent } from '../../src/domain/events.js';

export const stated = { time: '2026-01-02T03:04:05.678Z', actor: 'payment' };

export const charge = { userId: 'ada', amount: '20.00', currency: 'EUR' };

export const requested = (expiresAt: string | null): PaymentEvent => ({
  type: 'payment.requested',
  ...stated,
  data: { ...charge, paymentMode: 'manual', expiresAt },
});

export const confirmed = (policy: string, attemptId: string | null, reference: string | null): PaymentEvent => ({
  type: 'payment.confirmed',
  ...stated,
  data: { ...charge, decision: { policy, reason: 'it is right', seed: null }, attemptId, reference },
});
