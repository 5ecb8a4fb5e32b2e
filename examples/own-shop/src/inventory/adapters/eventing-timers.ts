import type { ShopEventing, TypeOrmUnitOfWork } from '@ordermill/service-kit';
import { z } from 'zod';
import type { Timers } from '../application/ports.js';

export const timerEvents = { 'inventory.adjustment-expired': z.object({}) };

/** Sets its timers in the current transaction. */
export class EventingTimers implements Timers {
  constructor(
    private readonly eventing: ShopEventing<typeof timerEvents>,
    private readonly unitOfWork: TypeOrmUnitOfWork,
  ) {}

  async expireAdjustment(id: string, inMs: number): Promise<void> {
    const timer = { key: `adjustment:${id}`, inMs, type: 'inventory.adjustment-expired', subject: id, data: {} } as const;
    await this.eventing.schedule(this.unitOfWork.manager, timer);
  }
}
