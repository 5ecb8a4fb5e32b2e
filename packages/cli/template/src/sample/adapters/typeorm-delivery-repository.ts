import type { TypeOrmUnitOfWork } from '@ordermill/service-kit';
import type { DeliveryRepository } from '../application/ports.js';
import { Delivery } from './entities.js';

export class TypeOrmDeliveryRepository implements DeliveryRepository {
  constructor(private readonly unitOfWork: TypeOrmUnitOfWork) {}

  async save(orderId: string, userId: string): Promise<void> {
    await this.unitOfWork.manager.upsert(Delivery, { orderId, userId }, ['orderId']);
  }

  async listOrders(userId: string): Promise<readonly string[]> {
    const deliveries = await this.unitOfWork.manager.findBy(Delivery, { userId });
    return deliveries.map(({ orderId }) => orderId);
  }

  async deleteAll(userId: string): Promise<void> {
    await this.unitOfWork.manager.delete(Delivery, { userId });
  }
}
