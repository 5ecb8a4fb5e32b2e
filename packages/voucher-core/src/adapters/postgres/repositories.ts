import { EventSourcedRepository, type PostgresUnitOfWork, type Projected } from '@ordermill/eventing/event-sourcing';
import type {
  KnownOrders,
  RedemptionRepository,
  TermsRepository,
  VoucherRepository,
} from '../../application/ports/repositories.js';
import { evolveRedemption, type RedemptionEvent, type RedemptionState } from '../../domain/redemption.js';
import { evolveTerms, noTerms, type Terms, type TermsEvent } from '../../domain/terms.js';
import { evolve, type VoucherEvent, type VoucherState } from '../../domain/voucher.js';
import { timersAfter } from './follow-up-timers.js';
import { toRow, type VoucherRow, voucherView } from './voucher-queries.js';

export const voucherStreams: Projected<VoucherState, VoucherEvent, VoucherRow> = {
  category: 'voucher',
  initial: undefined,
  evolve,
  view: voucherView,
  toRow,
  timers: timersAfter,
};

export class PostgresVoucherRepository
  extends EventSourcedRepository<VoucherState, VoucherEvent, VoucherRow>
  implements VoucherRepository
{
  constructor(unitOfWork: PostgresUnitOfWork) {
    super(unitOfWork, voucherStreams);
  }
}

export class PostgresRedemptionRepository
  extends EventSourcedRepository<RedemptionState, RedemptionEvent, never>
  implements RedemptionRepository
{
  constructor(unitOfWork: PostgresUnitOfWork) {
    super(unitOfWork, { category: 'redemption', initial: undefined, evolve: evolveRedemption });
  }
}

export class PostgresTermsRepository extends EventSourcedRepository<Terms, TermsEvent, never> implements TermsRepository {
  constructor(unitOfWork: PostgresUnitOfWork) {
    super(unitOfWork, { category: 'terms', initial: noTerms, evolve: evolveTerms });
  }
}

const insertKnownOrders = (ids: string): string =>
  `insert into known_orders (id) select jsonb_array_elements_text(${ids}::jsonb) order by 1 on conflict do nothing`;

export class PostgresKnownOrders implements KnownOrders {
  constructor(private readonly unitOfWork: PostgresUnitOfWork) {}

  /** The insert is part of the statement that marks the event as handled, so it needs no round trip of its own. */
  add(orderId: string): Promise<void> {
    return this.unitOfWork.run(async (transaction) => transaction.write(insertKnownOrders, [orderId]));
  }

  async has(id: string): Promise<boolean> {
    const rows = await this.unitOfWork.database.query({ text: 'select id from known_orders where id = $1', values: [id] });
    return rows.length > 0;
  }
}
