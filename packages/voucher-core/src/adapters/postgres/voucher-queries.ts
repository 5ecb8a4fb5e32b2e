import type { Page, VoucherListQuery } from '@ordermill/contracts';
import { type Database, readPage, toViewRow, type ViewRow, viewTimes } from '@ordermill/eventing/event-sourcing';
import { EntitySchema } from 'typeorm';
import {
  type VoucherAudit,
  type VoucherAuditEntry,
  VoucherQueries,
  type VoucherUses,
} from '../../application/ports/repositories.js';
import { exists, type Voucher, type VoucherState } from '../../domain/voucher.js';
import { isGrantedSql, usedBySql } from './operations.js';

export type VoucherRow = Omit<ViewRow<Voucher>, 'expiresAt' | 'isGranted'> & { readonly expiresAt: Date };

export const voucherView = new EntitySchema<VoucherRow>({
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

export const toRow = (voucher: VoucherState): VoucherRow | undefined =>
  exists(voucher) ? { ...toViewRow(voucher), expiresAt: new Date(voucher.expiresAt) } : undefined;

const fromRow = (row: VoucherRow): Voucher => ({ ...row, ...viewTimes(row), expiresAt: row.expiresAt.toISOString() });

export class PostgresVoucherQueries extends VoucherQueries {
  constructor(private readonly database: Database) {
    super();
  }

  override async findByCode(code: string): Promise<Voucher | undefined> {
    const row = await this.database.findRow(voucherView, { code });
    return row ? (await toVouchers(this.database, [row]))[0] : undefined;
  }

  override async list(userId: string, { status, ...query }: VoucherListQuery): Promise<Page<Voucher>> {
    const where = [
      ['user_id =', userId],
      ['status =', status],
    ] as const;
    const { rows, nextCursor } = await readPage(this.database, voucherView, 'orderId', where, query);
    return { data: await toVouchers(this.database, rows), nextCursor };
  }
}

/** Adds `isGranted`, which only the log records. */
export const toVouchers = async (database: Database, rows: readonly VoucherRow[]): Promise<Voucher[]> => {
  if (rows.length === 0) return [];
  const granted = await database.query<{ code: string }>({
    text: `select code from vouchers where code = any($1) and ${isGrantedSql}`,
    values: [rows.map(({ code }) => code)],
  });
  const codes = new Set(granted.map(({ code }) => code));
  return rows.map((row) => (codes.has(row.code) ? { ...fromRow(row), isGranted: true } : fromRow(row)));
};

export class PostgresVoucherAudit implements VoucherAudit {
  constructor(private readonly database: Database) {}

  /** A voucher that a team's code has granted has the actor `voucher`, which is the service and not an admin. */
  async of(vouchers: readonly Voucher[]): Promise<ReadonlyMap<string, VoucherAuditEntry>> {
    const streams = vouchers.filter(({ isGranted }) => isGranted).map(({ orderId }) => `voucher-${orderId}`);
    if (streams.length === 0) return new Map();
    const events = await this.database.query<{ code: string; type: string; actor: string; time: Date }>({
      text: `select data ->> 'code' as code, type, metadata ->> 'actor' as actor, time from eventing.event_log
             where stream = any($1) and type in ('voucher.issued', 'voucher.revoked') and metadata ->> 'actor' <> 'voucher'`,
      values: [streams],
    });
    const actions = new Map<string, VoucherAuditEntry>();
    for (const { code, type, actor, time } of events) {
      const action = type === 'voucher.issued' ? { grantedBy: actor } : { revokedBy: actor, revokedAt: time.toISOString() };
      actions.set(code, { ...actions.get(code), ...action });
    }
    return actions;
  }
}

export class PostgresVoucherUses implements VoucherUses {
  constructor(private readonly database: Database) {}

  async of(vouchers: readonly Voucher[]): Promise<ReadonlyMap<string, string | null>> {
    const codes = vouchers.filter(({ status }) => status === 'redeemed').map(({ code }) => code);
    if (codes.length === 0) return new Map();
    const rows = await this.database.query<{ code: string; usedBy: string | null }>({
      text: `select code, ${usedBySql} as "usedBy" from vouchers where code = any($1)`,
      values: [codes],
    });
    return new Map(rows.map(({ code, usedBy }) => [code, usedBy]));
  }
}
