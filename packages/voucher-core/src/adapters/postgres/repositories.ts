import type { Page, VoucherListQuery } from '@ordermill/contracts';
import {
  type Database,
  defineInternalEvents,
  EventSourcedRepository,
  type PostgresUnitOfWork,
  type Projected,
  readPage,
  type TimerChange,
  toViewRow,
  type ViewRow,
  viewTimes,
} from '@ordermill/eventing/event-sourcing';
import { EntitySchema } from 'typeorm';
import {
  type KnownOrders,
  type RedemptionRepository,
  type TermsRepository,
  VoucherQueries,
  type VoucherRepository,
} from '../../application/ports/repositories.js';
import { evolveRedemption, type RedemptionEvent, type RedemptionState } from '../../domain/redemption.js';
import { evolveTerms, noTerms, type Terms, type TermsEvent } from '../../domain/terms.js';
import { evolve, type Voucher, type VoucherEvent, type VoucherState } from '../../domain/voucher.js';
import { internalEventData } from './internal-events.js';
import { isGrantedSql, usedBySql } from './operations.js';

type VoucherRow = Omit<ViewRow<Voucher>, 'expiresAt' | 'isGranted'> & { readonly expiresAt: Date };

const voucherView = new EntitySchema<VoucherRow>({
  name: 'voucher',
  tableName: 'vouchers',
  columns: {
    orderId: { type: 'uuid', name: 'order_id', primary: true },
    code: { type: 'text', unique: true },
    userId: { type: 'text', name: 'user_id' },
    amount: { type: 'numeric' },
    currency: { type: 'text' },
    status: { type: 'text' },
    locked: { type: 'boolean' },
    expiresAt: { type: 'timestamptz', name: 'expires_at' },
    createdAt: { type: 'timestamptz', name: 'created_at' },
    updatedAt: { type: 'timestamptz', name: 'updated_at' },
    version: { type: 'integer' },
  },
});

export const voucherStreams: Projected<VoucherState, VoucherEvent, VoucherRow> = {
  category: 'voucher',
  initial: undefined,
  evolve,
  view: voucherView,
  toRow: (voucher) =>
    typeof voucher === 'object' ? { ...toViewRow(voucher), expiresAt: new Date(voucher.expiresAt) } : undefined,
};

export class PostgresVoucherRepository
  extends EventSourcedRepository<VoucherState, VoucherEvent, VoucherRow>
  implements VoucherRepository
{
  constructor(unitOfWork: PostgresUnitOfWork) {
    super(unitOfWork, { ...voucherStreams, timers: timersAfter });
  }
}

const timersAfter = (event: VoucherEvent, orderId: string): readonly TimerChange[] => {
  const key = `expiry-${orderId}`;
  if (event.type === 'voucher.issued' || event.type === 'voucher.returned')
    return [{ set: { key, type: 'voucher.expiry-due', subject: orderId, due: new Date(event.data.expiresAt) } }];
  return event.type === 'voucher.revoked' || event.type === 'voucher.reserved' ? [{ cancel: key }] : [];
};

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

export class PostgresVoucherQueries extends VoucherQueries {
  constructor(private readonly database: Database) {
    super();
  }

  override async findByCode(code: string): Promise<Voucher | undefined> {
    const row = await this.database.findRow(voucherView, { code });
    return row ? (await this.toVouchers([row]))[0] : undefined;
  }

  override async list(userId: string, { status, ...query }: VoucherListQuery): Promise<Page<Voucher>> {
    const where = [
      ['user_id =', userId],
      ['status =', status],
    ] as const;
    const { rows, nextCursor } = await readPage(this.database, voucherView, 'orderId', where, query);
    return { data: await this.toVouchers(rows), nextCursor };
  }

  private async toVouchers(rows: readonly VoucherRow[]): Promise<Voucher[]> {
    if (rows.length === 0) return [];
    const granted = await this.database.query<{ code: string }>({
      text: `select code from vouchers where code = any($1) and ${isGrantedSql}`,
      values: [rows.map(({ code }) => code)],
    });
    const codes = new Set(granted.map(({ code }) => code));
    return rows.map((row) => (codes.has(row.code) ? { ...fromRow(row), isGranted: true } : fromRow(row)));
  }
}

export class PostgresVoucherUses {
  constructor(private readonly database: Database) {}

  /** The order that uses each redeemed voucher, by code. */
  async of(vouchers: readonly Voucher[]): Promise<ReadonlyMap<string, string | null>> {
    const codes = vouchers.flatMap(({ code, status }) => (status === 'redeemed' ? code : []));
    if (codes.length === 0) return new Map();
    const rows = await this.database.query<{ code: string; usedBy: string | null }>({
      text: `select code, ${usedBySql} as "usedBy" from vouchers where code = any($1)`,
      values: [codes],
    });
    return new Map(rows.map(({ code, usedBy }) => [code, usedBy]));
  }
}

const fromRow = (row: VoucherRow): Voucher => ({ ...row, ...viewTimes(row), expiresAt: row.expiresAt.toISOString() });

export const internalEvents = defineInternalEvents('/voucher', internalEventData);
