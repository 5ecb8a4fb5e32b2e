import type { DeadLetterSummaryResponse, Page } from '@ordermill/contracts/library';
import { apiOf, customerOf } from './customer.js';
import { theShop } from './shop.js';
import { queryService } from './shop-database.js';

const wronglyPaid = {
  userId: 'demo',
  amount: '300.00',
  currency: 'EUR',
  decision: { policy: 'cash', reason: 'paid at the till', seed: null },
  attemptId: null,
  reference: null,
};

export const addressOf = ({ id }: DeadLetterSummaryResponse): string => `/ops/dead-letters/${id.replace('.', '/')}`;

const lettersPath = (orderId: string): string => `/api/ops/dead-letters?subject=${orderId}`;

export const lettersOf = async (orderId: string): Promise<readonly DeadLetterSummaryResponse[]> => {
  const { call } = apiOf((await theShop()).url, 'thisisanadmintoken');
  return (await call<Page<DeadLetterSummaryResponse>>(lettersPath(orderId))).data;
};

/** An order of 310.00 that is said to be paid with 300.00, which it refuses: a dead letter. */
export const poison = async (description: string) => {
  const shop = await theShop();
  const customer = customerOf(shop.url);
  const order = await customer.place({ amount: '310.00', description, paymentMode: 'manual' });
  await customer.paymentOf(order.id);
  await queryService(
    'payment',
    `insert into eventing.event_log (service, stream, version, id, type, schema_version, subject, time, data, metadata, internal)
     select service, stream, version + 1, gen_random_uuid(), 'payment.confirmed', 2, subject, now(), $2, metadata - 'causationid', false
     from eventing.event_log where stream = $1 order by version desc limit 1`,
    [`payment-${order.id}`, wronglyPaid],
  );
  const { waitForItem } = apiOf(shop.url, 'thisisanadmintoken');
  const letter = await waitForItem<DeadLetterSummaryResponse>(lettersPath(order.id), () => true);
  return { order, letter };
};
