import type { ServiceDatabase } from '@ordermill/console/internal';
import { archiveService } from '@ordermill/contracts/internal';
import { exportEvents } from '@ordermill/event-store-core/operations';
import { exportOrders } from '@ordermill/order-core/operations';
import { withRefundNotes } from '@ordermill/payment-core/operations';
import type { z } from 'zod';
import { askServices, findAddedServices } from './added-services.js';
import { databaseOf, listUncovered, readOrders, views, withoutMissing } from './user-data.js';

/** Everything that the services store about a user. */
export const exportUser = async (userId: string, databases: readonly ServiceDatabase[]) => {
  const rowsOf = async (service: 'payment' | 'voucher') => {
    const { rows: text, response } = views[service];
    const rows = await databaseOf(databases, service).query<Record<string, unknown>>({ text, values: [userId] });
    // Empty columns, missing columns and fields within them get the defaults of the API.
    const valueOf = (field: z.ZodType, stored: unknown): unknown => {
      const parsed = field.safeParse(stored ?? null);
      return parsed.success ? parsed.data : (stored ?? undefined);
    };
    const fields = Object.entries<z.ZodType>(response.shape);
    return rows.map((row) => Object.fromEntries(fields.map(([name, field]) => [name, valueOf(field, row[snakeCase(name)])])));
  };
  const [ofOrders, ofPayments] = [databaseOf(databases, 'order'), databaseOf(databases, 'payment')];
  const [{ orders, notes }, payments, vouchers] = await Promise.all([
    exportOrders(ofOrders, userId),
    rowsOf('payment').then((rows) => withRefundNotes(ofPayments, rows)),
    rowsOf('voucher'),
  ]);
  const { ids, orderIds } = await readOrders(userId, databases);
  const events = await exportEvents(databaseOf(databases, archiveService), ids);
  const ofShop = { userId, orders, notes, payments, vouchers, events };
  const { answering, uncovered } = await findAddedServices(await withoutMissing(databases));
  const results = await askServices(answering, { export: { userId, orderIds } });
  // A service can be named "notes".
  const ofServices = results.map(
    ([service, result]) => [Object.hasOwn(ofShop, service) ? `${service}Service` : service, result] as const,
  );
  return { ...ofShop, ...Object.fromEntries(ofServices), ...listUncovered(uncovered) };
};

const snakeCase = (name: string): string => name.replaceAll(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`);
