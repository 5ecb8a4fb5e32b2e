import type { ReplayResponse, RequestExample } from '@ordermill/contracts';
import { exampleIds } from '@ordermill/contracts/internal';
import { until } from '@ordermill/testbed';
import type { Client } from '../../support/client.js';
import { withDatabase } from '../../support/histories.js';

type Thing = Exclude<keyof typeof exampleIds, `unknown${string}`>;

interface ExampleDataOptions {
  readonly client: Client;
  readonly admin: Client;
  readonly databaseUrl: string;
}

const bodyOf = async <Body>(asked: Promise<Response>): Promise<Body> => (await (await asked).json()) as Body;

/** Creates the orders, vouchers and so on that the examples of requests name. Needs a system with manual fulfilment. */
export const exampleDataIn = ({ client, admin, databaseUrl }: ExampleDataOptions) => {
  const paymentOf = (id: string) =>
    until(
      () => client.call(`/api/payments/${id}`),
      ({ ok }) => ok,
    );
  const post = (path: string, body: object = {}) => admin.call(path, { method: 'POST', body: JSON.stringify(body) });
  const confirmed = async (price: object = { amount: 207 }): Promise<string> => {
    const { id } = await client.place({ ...price, description: 'test' });
    await client.reaching(id, new Set(['confirmed']));
    return id;
  };
  const delivered = async (): Promise<string> => {
    const id = await confirmed();
    await post(`/api/orders/${id}/send`);
    await post(`/api/orders/${id}/deliver`);
    return id;
  };
  const inPayments = (text: string) => withDatabase(databaseUrl, 'payment', (database) => database.query(text));

  let stoppedRefund = '';
  const make: Readonly<Record<Thing, () => Promise<string>>> = {
    openOrder: async () => {
      const { id } = await client.place({ amount: 207, paymentMode: 'manual' });
      await paymentOf(id);
      return id;
    },
    confirmedOrder: confirmed,
    deliveredOrder: delivered,
    orderWithItems: () => confirmed({ items: [{ name: 'mug', price: '12.00', quantity: 3 }] }),
    partlySentOrder: async () => {
      const id = await make.orderWithItems();
      await post(`/api/orders/${id}/parcels`, { lines: [{ line: 0, quantity: 2 }] });
      await post(`/api/orders/${id}/returns`, { lines: [{ line: 0, quantity: 1 }] });
      return id;
    },
    orderWithStoppedRefund: async () => {
      const id = await make.openOrder();
      const creditCardDetails = { number: '4000000000005126', cvt: '123', expiry: '12/99' };
      await client.call(`/api/payments/pay/${id}`, { method: 'POST', body: JSON.stringify({ creditCardDetails }) });
      await admin.call(`/api/payments/${id}/refunds`, { method: 'POST', body: JSON.stringify({ amount: 7 }) });
      const payment = await until(
        () => client.payment(id),
        ({ refunds }) => refunds[0]?.status === 'failed',
      );
      stoppedRefund = payment.refunds[0]?.id ?? '';
      return id;
    },
    stoppedRefund: () => Promise.resolve(stoppedRefund),
    voucherCode: async () => {
      const id = await delivered();
      const [voucher] = await until(
        () => client.vouchersOf(id),
        ({ length }) => length > 0,
      );
      return voucher?.code ?? '';
    },
    grantedVoucherCode: async () =>
      (await bodyOf<{ readonly code: string }>(post('/api/vouchers', { userId: 'ada', amount: '10.00' }))).code,
    replay: async () => {
      const body = JSON.stringify({ service: 'voucher', subject: exampleIds.unknownOrder });
      return (await bodyOf<ReplayResponse>(admin.call('/api/events/replays', { method: 'POST', body }))).id;
    },
    deadLetter: async () => {
      const list = () =>
        bodyOf<{ readonly data: readonly { readonly id: string; readonly subject: string }[] }>(
          admin.call('/api/ops/dead-letters?service=payment'),
        );
      await inPayments(`
        create function refuse() returns trigger language plpgsql as $$ begin raise exception using errcode = '22021'; end $$;
        create trigger bug before insert on eventing.event_log for each row
          when (new.service = 'payment') execute function refuse()`);
      const order = await client.place({ amount: 50, description: 'test' });
      const { data } = await until(list, (page) => page.data.some(({ subject }) => subject === order.id));
      await inPayments('drop function refuse cascade');
      return data.find(({ subject }) => subject === order.id)?.id ?? '';
    },
  };

  /** Returns the example with the ids of new data. */
  return async (example: RequestExample): Promise<RequestExample> => {
    let text = JSON.stringify(example);
    for (const [thing, create] of Object.entries(make)) {
      const id = exampleIds[thing as Thing];
      if (text.includes(id)) text = text.replaceAll(id, await create());
    }
    return JSON.parse(text) as RequestExample;
  };
};
