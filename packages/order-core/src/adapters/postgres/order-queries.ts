import { type OrderListQuery, orderStatus, type Page } from '@ordermill/contracts';
import { type Database, readPage } from '@ordermill/eventing/event-sourcing';
import { OrderQueries } from '../../application/ports/repositories.js';
import type { Order } from '../../domain/order.js';
import { withMilestones } from './milestones.js';
import { fromRow, hasFulfilment, type OrderRow, orderView, selectOrder } from './order-view.js';
import { candidatesOf, needsKeys } from './search/candidates.js';
import { candidatesWithOpenReturn } from './search/open-returns.js';
import type { OrderKeys } from './search/order-keys.js';

export class PostgresOrderQueries extends OrderQueries {
  constructor(
    private readonly database: Database,
    private readonly keys: Pick<OrderKeys, 'catchUp'>,
  ) {
    super();
  }

  override async find(orderId: string): Promise<Order | undefined> {
    const [row] = await this.database.query<OrderRow>({ name: 'find-order', text: selectOrder, values: [orderId] });
    return row ? (await withMilestones(this.database, [fromRow(row)]))[0] : undefined;
  }

  override async list(userId: string | undefined, query: OrderListQuery): Promise<Page<Order>> {
    if (needsKeys(query)) await this.keys.catchUp();
    const { rows, nextCursor } = await this.readRows({ ...query, userId });
    return { data: await withMilestones(this.database, rows.map(fromRow)), nextCursor };
  }

  private readRows(query: OrderListQuery): Promise<{ readonly rows: readonly OrderRow[]; readonly nextCursor: string | null }> {
    if (query.returns === 'open') return readPage(this.database, orderView, 'id', [], query, candidatesWithOpenReturn(query));
    if (needsKeys(query)) return readPage(this.database, orderView, 'id', [], query, candidatesOf(query));
    const { userId, status, fulfilment } = query;
    const where = [
      ['user_id =', userId],
      // Statements are planned without the values of their parameters, so only a literal lets PostgreSQL see that a status is rare.
      ...(status ? [(): string => `status = '${orderStatus.parse(status)}'`] : []),
      ['right(id::text, 8) =', query.number],
      ...(fulfilment ? [(): string => hasFulfilment[fulfilment]] : []),
    ] as const;
    return readPage(this.database, orderView, 'id', where, query);
  }
}
