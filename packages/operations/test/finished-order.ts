import { eventStoreModule } from '@ordermill/event-store-core';
import { openTestDatabase, testServerUrl } from '@ordermill/testbed/eventing';
import { orderModule } from '@ordermill/order-core';
import { paymentModule } from '@ordermill/payment-core';
import { voucherModule } from '@ordermill/voucher-core';

/** The databases of the shop's own services. A voucher is enough for the erasure to find a finished order. */
export const shopWithOrderOf = async (userId: string, orderId: string): Promise<Readonly<Record<string, string>>> => {
  const urls: Record<string, string> = {};
  for (const module of [orderModule, paymentModule, voucherModule, eventStoreModule]) {
    const { name, database } = await openTestDatabase(module);
    if (module === voucherModule)
      await database.query({
        text: `insert into vouchers (order_id, code, user_id, amount, currency, status, locked, expires_at, created_at, updated_at, version)
               values ($1, 'AAAA-AAAA-AAAA', $2, 5, 'EUR', 'issued', false, now(), now(), now(), 1)`,
        values: [orderId, userId],
      });
    await database.close();
    urls[module.name] = new URL(name, testServerUrl()).href;
  }
  return urls;
};
