import { type AllVouchersQuery, type Page, voucherStatus, type VoucherTotal } from '@ordermill/contracts';
import { cleanVoucherCode, pseudonymPattern } from '@ordermill/contracts/internal';
import { type Database, readPage } from '@ordermill/eventing/event-sourcing';
import { currencyDecimals } from '@ordermill/kernel';
import type { VoucherReports } from '../../application/ports/voucher-reports.js';
import type { Voucher } from '../../domain/voucher.js';
import { toVouchers, voucherView } from './voucher-queries.js';

export class PostgresVoucherReports implements VoucherReports {
  constructor(private readonly database: Database) {}

  async list({ search, ...query }: AllVouchersQuery): Promise<Page<Voucher>> {
    const { rows, nextCursor } = await (search === undefined ? this.readAll(query) : this.search(search, query));
    return { data: await toVouchers(this.database, rows), nextCursor };
  }

  async totals(now: Date): Promise<readonly VoucherTotal[]> {
    const rows = await this.database.query<SumRow>({ text: sumsSql, values: [now] });
    return [...new Set(rows.map(({ currency }) => currency))].map((currency) => {
      const sumOf = (part: SumRow['part']): VoucherTotal['usable'] => {
        const row = rows.find((each) => each.currency === currency && each.part === part);
        return { count: row?.count ?? 0, amount: row?.amount ?? (0).toFixed(currencyDecimals.get(currency)) };
      };
      return {
        currency,
        ...sumOf(null),
        usable: sumOf('usable'),
        locked: sumOf('locked'),
        overdue: sumOf('overdue'),
        erased: sumOf('erased'),
      };
    });
  }

  /**
   * Merges the newest vouchers of each status, so that one index serves all lists. If there were an index by time alone, PostgreSQL could
   * choose it for a rare status too, and read every voucher.
   */
  private readAll({ status, ...query }: AllVouchersQuery) {
    const statuses = status === undefined ? voucherStatus.options : [status];
    return readPage(
      this.database,
      voucherView,
      'orderId',
      [],
      query,
      (parameter, page) => `
        select created_at, order_id from unnest(${parameter(statuses)}::text[]) as wanted (status)
        cross join lateral (select created_at, order_id from vouchers where vouchers.status = wanted.status and ${page}) newest
        where ${page}`,
    );
  }

  /** A customer's id can look like a code, so the text counts as a code only if a voucher has it. */
  private async search(text: string, { status, ...query }: AllVouchersQuery) {
    const code = cleanVoucherCode(text);
    const isCode = (await this.database.findRow(voucherView, { code })) !== null;
    const match = isCode ? (['code =', code] as const) : (['user_id =', text] as const);
    return readPage(this.database, voucherView, 'orderId', [match, ['status =', status]], query);
  }
}

interface SumRow {
  readonly currency: string;
  /** Null for the sum of all parts. */
  readonly part: 'usable' | 'locked' | 'overdue' | 'erased' | null;
  readonly count: number;
  readonly amount: string;
}

// `like` spares most rows the slower regular expression.
const sumsSql = `
  with parts as (
    select currency, count(*) as count, sum(amount) as amount,
           case when user_id like 'erased-%' and user_id ~ '${pseudonymPattern}' then 'erased'
                when expires_at <= $1 then 'overdue'
                when locked then 'locked'
                else 'usable' end as part
    from vouchers where status = 'issued' group by currency, part)
  select currency, part, sum(count)::integer as count, sum(amount) as amount
  from parts group by currency, rollup (part) order by currency`;
