import { createHash } from 'node:crypto';
import type { IdGenerator } from '@ordermill/kernel';
import type { RefundIds } from '../../application/ports/refunds.js';

/** A refund's id is its idempotency key at the gateway, so a caller who uses one key for several orders must not get one id for them. */
export class HashedRefundIds implements RefundIds {
  constructor(private readonly ids: IdGenerator) {}

  create(orderId: string, idempotencyKey: string | undefined): string {
    if (idempotencyKey === undefined) return this.ids.next();
    const hex = createHash('sha256').update(`${orderId} ${idempotencyKey}`).digest('hex');
    // A UUID of version 8 (RFC 9562). This must never change, or a call that is repeated after a deploy would refund again.
    return [hex.slice(0, 8), hex.slice(8, 12), `8${hex.slice(13, 16)}`, `8${hex.slice(17, 20)}`, hex.slice(20, 32)].join('-');
  }
}
