import type { OperatedDatabase } from '@ordermill/service-kit/internal';
import { milestoneAfter, milestoneTypes } from '../../domain/evolve.js';
import type { Order } from '../../domain/order.js';

/** Adds the milestones to orders from the view. The view has no columns for them, so they are read from the log. */
export const withMilestones = async (database: OperatedDatabase, orders: readonly Order[]): Promise<readonly Order[]> => {
  // An order that was only created, or created and confirmed, has no milestones yet.
  const wanted = orders.filter(({ status, version }) => version > (status === 'confirmed' ? 2 : 1));
  if (wanted.length === 0) return orders;
  const rows = await database.query<{ id: string; type: string; time: Date; version: number }>({
    name: 'read-milestones',
    // `offset 0` makes PostgreSQL look up each stream. Events after the version of the row belong to a later read.
    text: `select wanted.id, event.* from unnest($1::text[], $2::integer[]) wanted (id, version) cross join lateral (
             select type, time, version from eventing.event_log
             where stream = 'order-' || wanted.id and version <= wanted.version and type = any($3) offset 0) event
           order by event.version`,
    values: [wanted.map(({ id }) => id), wanted.map(({ version }) => version), milestoneTypes],
  });
  const completed = new Map(orders.map((order) => [order.id, order]));
  for (const { id, type, time, version } of rows) {
    const order = completed.get(id);
    if (order) completed.set(id, { ...order, ...milestoneAfter(type, time.toISOString(), version) });
  }
  return [...completed.values()];
};
