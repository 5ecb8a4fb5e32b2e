import type { TypeOrmUnitOfWork } from '@ordermill/service-kit';
import type { OrderVerdicts } from '../application/ports.js';

/** Publishes the verdict in the current transaction, so it commits together with the reservation or not at all. */
export class PublishedOrderVerdicts implements OrderVerdicts {
  constructor(private readonly unitOfWork: TypeOrmUnitOfWork) {}

  approve(orderId: string): Promise<void> {
    return this.unitOfWork.publish({ type: 'inventory.order-approved', subject: orderId, data: {} });
  }

  reject(orderId: string, reason: string): Promise<void> {
    return this.unitOfWork.publish({ type: 'inventory.order-rejected', subject: orderId, data: { reason } });
  }
}
