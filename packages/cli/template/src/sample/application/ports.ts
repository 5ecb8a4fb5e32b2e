export abstract class DeliveryRepository {
  /** Does nothing if the order is stored already. */
  abstract save(orderId: string, userId: string): Promise<void>;
  abstract listOrders(userId: string): Promise<readonly string[]>;
  abstract deleteAll(userId: string): Promise<void>;
}
