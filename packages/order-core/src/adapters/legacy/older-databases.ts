// The operators' tools also use the database of an earlier release, which has other tables and columns.
import type { OperatedDatabase } from '@ordermill/service-kit';

export const hasKeys = async (database: OperatedDatabase): Promise<boolean> =>
  (await database.columnsOf('order_keys')).length > 0;

/** SQL for a row of `orders`. `to_jsonb` also works before the migration that adds `returns`. */
export const hasOpenReturn = `to_jsonb(orders) @> '{"returns": [{"status": "open"}]}'`;

/** Nothing reads these columns of `orders`, but releases up to 0.4.0 have written personal data to them. */
export const formerPersonalColumns: readonly string[] = ['search_reference', 'search_email', 'search_name'];

/** The statements that advance the optimistic lock of `OrderKeys`, so that a replica discards the search keys that it is about to write. */
export const takeTurnOfKeys = async (database: OperatedDatabase): Promise<string[]> => {
  const columns = await database.columnsOf('order_keys_turn');
  const counters = ['turn', 'complete_turn', 'complete_turn_v2'].filter((name) => columns.includes(name));
  if (counters.length === 0) return [];
  return [`update order_keys_turn set ${counters.map((name) => `${name} = ${name} + 1`).join(', ')}`];
};
