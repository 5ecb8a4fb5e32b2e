import { DomainError } from '@ordermill/kernel';
import { adjust } from '../domain/stock.js';
import type { Adjustment, StockRepository, Timers } from './ports.js';

const thirtyDaysMs = 30 * 24 * 60 * 60 * 1000;

/** Records a delivery or a loss. An adjustment that is repeated within 30 days counts once. */
export class AdjustStock {
  constructor(
    private readonly stock: StockRepository,
    private readonly timers: Timers,
  ) {}

  /** Resolves with the number of pieces that are available now. */
  async execute(adjustment: Adjustment): Promise<number> {
    const { id, sku, quantity } = adjustment;
    await this.stock.addSku(sku);
    const levels = await this.stock.lock([sku]);
    const before = levels.get(sku) ?? 0;
    const earlier = await this.stock.findAdjustment(id);
    if (earlier?.quantity === quantity) return before;
    if (earlier) throw new DomainError('unprocessable', 'idempotency_key_reused', 'The key was used for another quantity.');
    const available = adjust(before, quantity);
    await this.stock.save(new Map([[sku, available]]));
    await this.stock.saveAdjustment(adjustment);
    await this.timers.expireAdjustment(id, thirtyDaysMs);
    return available;
  }
}
