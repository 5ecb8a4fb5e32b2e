import type { GrantedVoucherResponse, OrderResponse } from '@ordermill/contracts';
import { type DeadLetterSummaryResponse, orderNumberOf, type Page } from '@ordermill/contracts/library';
import { dayMs } from '@ordermill/service-kit';
import type { DemoCalendar } from './calendar.js';
import { type Actors, SampleOrder } from './sample-order.js';

// The orders of the demo. An admin can finish every one of them in the portal.

const mug = { name: 'Mug', sku: 'MUG-1', price: '30.00' };
const teapot = { name: 'Teapot', sku: 'POT-1', price: '70.00' };
const tea = { name: 'Green tea, 100 g', sku: 'TEA-100', price: '8.50' };
const strainer = { name: 'Tea strainer', sku: 'STR-1', price: '12.00' };
const postage = { name: 'Postage', price: '4.90', kind: 'shipping' };
const freePostage = { name: 'Free postage', price: '-4.90', kind: 'shipping' };

interface Buyer {
  readonly customer: { readonly id: string; readonly name: string; readonly email: string };
  readonly shippingAddress: object;
}

const buildCustomer = (id: string, firstName: string, address: object): Buyer => {
  const name = `${firstName} Example`;
  return { customer: { id, name, email: `${firstName.toLowerCase()}@example.org` }, shippingAddress: { name, ...address } };
};

/** This customer has the id of the account `demo`, so that account shows the customer's side. */
const ada = buildCustomer('demo', 'Ada', { line1: '1 Mill Lane', postalCode: 'LS1 1AA', city: 'Leeds', country: 'GB' });
const ben = buildCustomer('storefront:2', 'Ben', { line1: 'Mühlenweg 2', postalCode: '04109', city: 'Leipzig', country: 'DE' });
const cleo = buildCustomer('storefront:3', 'Cleo', {
  line1: '3 rue du Moulin',
  postalCode: '69001',
  city: 'Lyon',
  country: 'FR',
});
const dan = buildCustomer('storefront:4', 'Dan', { line1: 'Molenstraat 4', postalCode: '9000', city: 'Gent', country: 'BE' });

/** The simulated gateway refuses the first refund to this card. */
const cardThatRefusesRefund = '4000000000005126';

const weekMs = 7 * dayMs;

interface Sample {
  /** The lists of the portal show it, so it names the state that the order illustrates. */
  readonly description: string;
  readonly daysAgo: number;
  readonly buyer: Buyer;
  readonly items: readonly object[];
  /** The value of a voucher that the shop gives to the buyer, and that the order uses. */
  readonly voucher?: string;
  readonly advance: (order: SampleOrder, actors: Actors) => Promise<unknown>;
}

const payAndDeliver = async (order: SampleOrder): Promise<void> => {
  await order.payByCard();
  await order.sendParcel();
  await order.deliver();
};

const grantVoucher = (
  { admin }: Actors,
  { customer }: Buyer,
  amount: string,
  expiresAt?: Date,
): Promise<GrantedVoucherResponse> => admin.post('/api/vouchers', { userId: customer.id, amount, expiresAt });

const situations: readonly Sample[] = [
  {
    description: 'Delivered, and earned a voucher',
    daysAgo: 28,
    buyer: ada,
    items: [teapot, { ...mug, quantity: 2 }],
    advance: payAndDeliver,
  },
  {
    description: 'Paid in part with a voucher',
    daysAgo: 24,
    buyer: cleo,
    items: [mug, tea, postage],
    voucher: '10.00',
    advance: payAndDeliver,
  },
  {
    description: 'Came late, and the voucher for that has expired',
    daysAgo: 17,
    buyer: dan,
    items: [strainer, postage],
    advance: async (order, actors) => {
      await payAndDeliver(order);
      await grantVoucher(actors, dan, '3.00', new Date(Date.parse(order.placed.createdAt) + weekMs));
    },
  },
  {
    description: 'The mug came back and was refunded',
    daysAgo: 21,
    buyer: ben,
    items: [mug, teapot, postage, freePostage],
    advance: async (order) => {
      await payAndDeliver(order);
      await order.openReturn(0, 'The colour is not what I expected.');
      await order.changeOrder('returns/1/receive');
      await order.waitForRefund('succeeded');
    },
  },
  {
    description: 'The teapot is on its way back',
    daysAgo: 12,
    buyer: ada,
    items: [teapot, tea, postage],
    advance: async (order) => {
      await payAndDeliver(order);
      await order.openReturn(0, 'The lid does not fit.');
    },
  },
  {
    description: 'Its voucher waits as a dead letter',
    daysAgo: 11,
    buyer: ada,
    items: [{ ...teapot, quantity: 2 }],
    advance: (order, { voucherHandler }) => {
      voucherHandler.failingOrders.add(order.placed.id);
      return payAndDeliver(order);
    },
  },
  {
    description: 'Refunded, and then charged back too',
    daysAgo: 9,
    buyer: dan,
    items: [mug, postage],
    advance: async (order) => {
      await payAndDeliver(order);
      await order.changePayment('refunds', { amount: mug.price, note: 'The mug arrived broken.' });
      await order.waitForRefund('succeeded');
      await order.dispute({ status: 'lost', reason: 'product_unacceptable', withdrawn: true });
    },
  },
  {
    description: 'The bank asks about the payment',
    daysAgo: 6,
    buyer: cleo,
    items: [{ ...tea, quantity: 2 }, postage],
    advance: async (order) => {
      await payAndDeliver(order);
      const dueBy = new Date(Date.now() + weekMs).toISOString();
      await order.dispute({ status: 'open', reason: 'unrecognized', refundable: true, dueBy });
      await order.waitForOrder(({ payment }) => payment?.disputed === true);
    },
  },
  {
    description: 'The parcel was lost',
    daysAgo: 3,
    buyer: ben,
    items: [strainer, postage],
    advance: async (order, actors) => {
      const { admin } = actors;
      await order.payByCard();
      await order.sendParcel();
      const replacement = await admin.post<OrderResponse>('/api/orders', {
        ...ben,
        description: 'Free replacement for a lost parcel',
        items: [{ ...strainer, price: '0' }],
        paymentMode: 'manual',
        reference: `Replaces #${orderNumberOf(order.placed.id)}`,
        metadata: { replaces: order.placed.id },
      });
      await admin.waitFor<OrderResponse>(`/api/orders/${replacement.id}`, ({ status }) => status === 'confirmed');
      // The first voucher of apology has a mistyped value.
      const { code } = await grantVoucher(actors, ben, '80.00');
      await admin.post(`/api/vouchers/${code}/revoke`);
      await grantVoucher(actors, ben, '8.00');
    },
  },
  {
    description: 'On its way in two parcels',
    daysAgo: 2,
    buyer: ada,
    items: [mug, teapot, postage],
    advance: async (order) => {
      await order.payByCard();
      await order.sendParcel([{ line: 0, quantity: 1 }]);
      await order.sendParcel();
    },
  },
  {
    description: 'Cancelled, and the refund to the card failed',
    daysAgo: 2,
    buyer: cleo,
    items: [teapot, postage],
    advance: async (order) => {
      await order.payByCard(cardThatRefusesRefund);
      await order.cancel();
      await order.waitForRefund('failed');
    },
  },
  {
    description: 'Paid by transfer, and then cancelled',
    daysAgo: 1,
    buyer: dan,
    items: [{ ...mug, quantity: 2 }, postage],
    advance: async (order) => {
      await order.payByTransfer();
      await order.cancel();
      await order.waitForRefund('failed');
    },
  },
  {
    description: 'The transfer arrived twice',
    daysAgo: 1,
    buyer: cleo,
    items: [mug, strainer, postage],
    advance: async (order) => {
      await order.payByTransfer();
      await order.changePayment('surplus', {
        reference: `Second transfer ${order.placed.reference}`,
        amount: order.placed.amount,
      });
      await order.sendParcel();
    },
  },
  {
    description: 'A part of the payment was charged back',
    daysAgo: 0,
    buyer: ben,
    items: [teapot, strainer, postage],
    advance: async (order) => {
      await order.payByCard();
      await order.dispute({ status: 'lost', reason: 'general', amount: strainer.price, withdrawn: true });
      await order.waitForOrder(({ holdReason }) => holdReason === 'dispute_lost');
    },
  },
  {
    description: 'Held until the address is checked',
    daysAgo: 0,
    buyer: dan,
    items: [{ ...tea, quantity: 4 }, postage],
    advance: async (order) => {
      await order.payByCard();
      await order.changeOrder('hold', { note: 'The customer may have moved. Ask before sending.' });
    },
  },
  {
    description: 'The teapot is still to be sent',
    daysAgo: 0,
    buyer: cleo,
    items: [{ ...mug, quantity: 2 }, teapot, postage, freePostage],
    advance: async (order) => {
      await order.payByCard();
      await order.sendParcel([{ line: 0, quantity: 2 }]);
    },
  },
  {
    description: 'The strainer was sold out',
    daysAgo: 0,
    buyer: ada,
    items: [{ ...tea, quantity: 3 }, strainer, postage],
    advance: async (order) => {
      await order.payByCard();
      await order.changeOrder('cancellations', { lines: [{ line: 1, quantity: 1 }], note: 'Sold out.' });
      await order.waitForRefund('succeeded');
    },
  },
  { description: 'Paid by card', daysAgo: 0, buyer: ben, items: [mug, tea, postage], advance: (order) => order.payByCard() },
  {
    description: 'Waiting for a transfer',
    daysAgo: 0,
    buyer: ada,
    items: [teapot, postage],
    advance: (order) => order.waitForPayment(),
  },
];

const buyers = [ben, cleo, dan];
const baskets = [
  [mug, tea, postage],
  [teapot, strainer, postage],
  [{ ...tea, quantity: 3 }, postage],
  [teapot, { ...mug, quantity: 2 }, tea],
  [{ ...mug, quantity: 2 }, postage],
];

/** Orders in which nothing went wrong. They fill the chart of the last 30 days. */
const ordinaryOrders = [29, 27, 26, 25, 23, 22, 20, 19, 18, 16, 15, 14, 13, 10, 8, 7, 5, 4].map((daysAgo, index): Sample => ({
  description: 'Paid and delivered',
  daysAgo,
  buyer: buyers[index % buyers.length] ?? ben,
  items: baskets[index % baskets.length] ?? [],
  advance: payAndDeliver,
}));

const oldestFirst = [...situations, ...ordinaryOrders].toSorted((a, b) => b.daysAgo - a.daysAgo);

/** Places the sample orders through the API, day by day, and resolves when each has reached its state. */
export const addSamples = async (actors: Actors, calendar: DemoCalendar): Promise<void> => {
  const { admin, voucherHandler } = actors;
  // RabbitMQ still has the dead letters of an earlier demo whose folder was deleted.
  await admin.post('/api/ops/dead-letters/discard', { failedBefore: new Date().toISOString() });

  for (const daysAgo of new Set(oldestFirst.map((sample) => sample.daysAgo))) {
    calendar.daysAgo = daysAgo;
    await addDay(
      oldestFirst.filter((sample) => sample.daysAgo === daysAgo),
      actors,
    );
  }
  calendar.daysAgo = 0;

  for (const orderId of voucherHandler.failingOrders)
    await admin.waitFor<Page<DeadLetterSummaryResponse>>(
      `/api/ops/dead-letters?subject=${orderId}`,
      ({ data }) => data.length > 0,
    );
  voucherHandler.failingOrders.clear();
};

const addDay = async (samples: readonly Sample[], actors: Actors): Promise<void> => {
  const placed: { readonly order: OrderResponse; readonly advance: Sample['advance'] }[] = [];
  for (const sample of samples) {
    const { description, buyer, items, voucher, advance } = sample;
    const voucherCode = voucher && (await grantVoucher(actors, buyer, voucher)).code;
    const body = {
      ...buyer,
      description,
      items,
      voucherCode,
      paymentMode: 'manual',
      reference: `WEB-${1001 + oldestFirst.indexOf(sample)}`,
    };
    placed.push({ order: await actors.storefront.post('/api/orders', body), advance });
  }
  await Promise.all(placed.map(({ order, advance }) => advance(new SampleOrder(actors, order), actors)));
};
