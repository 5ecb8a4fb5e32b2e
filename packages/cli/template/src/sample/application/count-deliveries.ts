import type { DeliveryRepository } from './ports.js';

export class CountDeliveries {
  constructor(private readonly deliveries: DeliveryRepository) {}

  add(orderId: string, userId: string): Promise<void> {
    return this.deliveries.save(orderId, userId);
  }

  async countFor(userId: string): Promise<number> {
    return (await this.deliveries.listOrders(userId)).length;
  }
}
