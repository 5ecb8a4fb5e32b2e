import { expect } from 'chai';
import { evolve } from '../../src/domain/evolve.js';
import type { OrderState } from '../../src/domain/order.js';
import { created } from '../../src/domain/placement.js';
import type { PriceInput } from '../../src/domain/pricing.js';
import { pricedLinesOf } from '../../src/domain/refunds.js';
import { at, type PlacedOrder, placedOrder, type Step } from './placed-order.js';

type Item = NonNullable<PriceInput['items']>[number];

const item = (price: string, quantity = 1, kind?: Item['kind']): Item => ({ name: 'x', price, quantity, ...(kind && { kind }) });
const lines = (...pairs: readonly (readonly [line: number, quantity: number])[]) =>
  pairs.map(([line, quantity]) => ({ line, quantity }));

/** Three mugs, a teapot and postage. After a coupon, the mugs cost 26.00 and the teapot 17.33. */
const basket = [item('10.00', 3), item('20.00'), item('4.90', 1, 'shipping'), item('-6.67')];

const withFreePostage = [item('30.00'), item('70.00'), item('4.90', 1, 'shipping'), item('-4.90', 1, 'shipping')];

const paidOrder = (items: readonly Item[] = basket, ...steps: readonly Step[]): PlacedOrder => {
  const order = placedOrder({ currency: 'EUR', ...(items.length > 0 ? { items } : { amount: 5 }) });
  order.pay(order.answer().amount);
  for (const step of steps) order.take(step);
  return order;
};
const after = (...steps: readonly Step[]): PlacedOrder => paidOrder(basket, ...steps);

const cancel = (pieces: ReturnType<typeof lines>, more: object = {}): Step => ({
  type: 'cancel-items',
  lines: pieces,
  isPaid: true,
  ...more,
});
const parcel = (pieces?: ReturnType<typeof lines>): Step => ({ type: 'send-parcel', lines: pieces });
const arrive = (number: number): Step => ({ type: 'deliver-parcel', number });
const open = (pieces: ReturnType<typeof lines>): Step => ({ type: 'open-return', lines: pieces, reason: null });
const receive = (number: number, more: object = {}): Step => ({ type: 'receive-return', number, isPaid: true, ...more });
const send: Step = { type: 'send' };
const cancelOrder: Step = { type: 'cancel', reason: 'cancelled_by_admin' };
const oneMug = lines([0, 1]);

const typesOf = (order: PlacedOrder, step: Step): string =>
  order
    .take(step)
    .map(({ type }) => type.slice('order.'.length))
    .join(' ');
const dataOf = (order: PlacedOrder, step: Step): unknown => order.take(step)[0]?.data;

describe('An order that cost nothing', () => {
  it('takes no refund above zero, for cancelled or returned pieces', () => {
    const order = paidOrder([item('0', 3)]);
    for (const pieces of [oneMug, lines([0, 3])])
      expect(() => order.take(cancel(pieces, { refund: '0.01' }))).to.throw('The order was free, so nothing can be refunded');
    for (const step of [cancel(oneMug, { refund: '0.00' }), send, open(oneMug)]) order.take(step);
    expect(() => order.take(receive(1, { refund: 30 }))).to.throw(/^The order was free.* Leave out refund\.$/);
    expect(dataOf(order, receive(1))).to.include({ refund: '0.00' });
  });

  it('says so if a voucher paid for it', () => {
    const order = placedOrder({ currency: 'EUR', items: [item('2.50', 2)] }, '5.00');
    order.pay('0.00');
    expect(() => order.take(cancel(oneMug, { refund: '2.50' }))).to.throw('A voucher paid the whole order');
  });
});

describe('The net amounts of an order', () => {
  for (const [what, [currency, items, voucher, expected]] of Object.entries<[string, Item[], string, string[]]>({
    'spread a coupon over the goods only': ['EUR', basket, '0', ['26.00', '17.33', '4.90', '0.00']],
    'give a tied cent to the lower index': ['EUR', [item('1'), item('1'), item('1')], '0.02', ['0.99', '0.99', '1.00']],
    'give a cent to the largest remainder': ['EUR', [item('1'), item('2'), item('4')], '0.03', ['1.00', '1.99', '3.98']],
    'round coupon and voucher together': ['JPY', [item('10'), item('10'), item('-1')], '1', ['9', '9', '0']],
    'put on other lines what goods cannot absorb': [
      'EUR',
      [item('3'), item('4', 1, 'shipping'), item('2', 1, 'fee')],
      '6',
      ['0.00', '2.00', '1.00'],
    ],
    'put free postage on the postage': ['EUR', withFreePostage, '0', ['30.00', '70.00', '0.00', '0.00']],
    'put the excess of a discount on postage on the goods, and not on fees': [
      'EUR',
      [item('10'), item('4', 1, 'shipping'), item('2', 1, 'fee'), item('-2.50', 2, 'shipping')],
      '0',
      ['9.00', '0.00', '2.00', '0.00'],
    ],
    'put a voucher on what a discount leaves of postage and fees': [
      'EUR',
      [item('1'), item('4', 1, 'shipping'), item('2', 1, 'fee'), item('-1', 1, 'fee'), item('-2', 1, 'shipping')],
      '2.50',
      ['0.00', '1.00', '0.50', '0.00', '0.00'],
    ],
    'put a negative fee on the goods if there is no other fee': [
      'KWD',
      [item('1'), item('-0.001', 1, 'fee')],
      '0',
      ['0.999', '0.000'],
    ],
    'are exact for the largest amounts': ['EUR', [item('49999999.99'), item('50000000.00')], '99999999.98', ['0.00', '0.01']],
  }))
    it(what, () => {
      expect(
        placedOrder({ currency, items }, voucher)
          .answer()
          .items.map(({ netAmount }) => netAmount),
      ).to.deep.equal(expected);
    });

  it('refund all goods in full after free postage', () => {
    const order = paidOrder(withFreePostage, send, open(lines([0, 1], [1, 1])));
    expect(dataOf(order, receive(1))).to.include({ refund: '100.00', kept: '0.00' });
    expect(order.answer().items.map(({ kind }) => kind)).to.deep.equal(['goods', 'goods', 'shipping', 'discount']);
  });

  it('stay as they were for an order of 0.3.0, which stored its discounts without a kind', () => {
    const items = [
      { name: 'mug', price: '30.00', quantity: 1 },
      { name: 'teapot', price: '70.00', quantity: 1 },
      { name: 'postage', price: '4.90', quantity: 1, kind: 'shipping' as const },
      { name: 'free postage', price: '4.90', quantity: 1, isDiscount: true },
    ];
    const terms = { userId: 'ada', amount: '100.00', currency: 'EUR', description: '', discount: '0.00', voucherCode: null };
    const order = created(
      { type: 'order.created', time: at, actor: 'ada', data: { ...terms, paymentMode: 'auto', items } },
      'o1',
    );
    expect(pricedLinesOf(order).map(({ netMinor }) => netMinor)).to.deep.equal([2_853, 6_657, 490, 0]);
  });
});

describe('Cancelling items', () => {
  it('refunds equal parts, and the rest with the piece that empties the line', () => {
    const order = after();
    for (const [refund, kept] of [
      ['8.66', '39.57'],
      ['8.66', '30.91'],
      ['8.68', '22.23'],
    ])
      expect(dataOf(order, cancel(oneMug))).to.deep.include({ lines: oneMug, refund, kept, noGoodsLeft: false });
    expect(order.answer()).to.nested.include({
      status: 'confirmed',
      'items[0].quantity': 3,
      'items[0].cancelled': 3,
      itemsVersion: 6,
    });
    order.take(send);
    expect(order.answer().parcels.map((each) => each.lines)).to.deep.equal([lines([1, 1])]);
  });

  for (const [when, money] of [
    ['the order is unpaid', { isPaid: false }],
    ['a chargeback has returned the money', { isCovered: true }],
  ] as const)
    it(`does not count pieces as kept that go without a refund because ${when}, also in later steps`, () => {
      const order = after();
      expect(dataOf(order, cancel(oneMug, { refund: 0, ...money }))).to.include({ refund: '0.00', kept: '39.57' });
      order.take(send);
      for (const _ of [1, 2]) order.take({ type: 'open-return', lines: oneMug, reason: null });
      expect(dataOf(order, receive(1, { refund: 0, ...money }))).to.include({ refund: '0.00', kept: '30.91' });
      expect(dataOf(order, receive(2))).to.include({ refund: '8.68', kept: '22.23' });
    });

  it('remembers unpaid pieces after an event of 0.5.0, whose `kept` ignores them', () => {
    const { events } = after(cancel(oneMug, { refund: 0, isPaid: false }), cancel(oneMug, { refund: 8 }));
    const mixed = events.map((event) =>
      event.type === 'order.items-cancelled' && event.data.number === 2
        ? { ...event, data: { ...event.data, kept: '40.23' } }
        : event,
    );
    expect(mixed.reduce<OrderState>((order, event) => evolve(order, event, 'o1'), undefined)).to.include({ kept: '31.57' });
  });

  it('takes the refund that an admin names, and can remove postage', () => {
    expect(dataOf(after(), cancel(oneMug, { refund: 0 }))).to.include({ refund: '0.00', kept: '48.23' });
    expect(dataOf(after(), cancel(oneMug, { refund: '48.23' }))).to.include({ refund: '48.23', kept: '0.00' });
    expect(dataOf(after(), cancel(lines([2, 1])))).to.include({ refund: '4.90' });
  });

  it('cancels the whole order when no goods would remain', () => {
    const order = after(cancel(lines([1, 1])));
    expect(typesOf(order, cancel(lines([0, 3])))).to.equal('cancelled');
    expect(order.answer()).to.include({ cancelReason: 'cancelled_by_admin', fulfilment: 'none' });
    expect(order.answer().items.map(({ cancelled }) => cancelled)).to.deep.equal([3, 1, 1, 0]);
  });

  it('keeps an order without goods until its last line goes', () => {
    const order = paidOrder([item('5', 1, 'fee'), item('7', 1, 'fee')]);
    expect(dataOf(order, cancel(lines([0, 1])))).to.include({ refund: '5.00', noGoodsLeft: false });
    expect(typesOf(order, cancel(lines([1, 1])))).to.equal('cancelled');
  });
});

describe('Parcels', () => {
  const shipment = { carrier: 'Post', trackingNumber: 'PX1', trackingUrl: null };

  it('send the order with the first one, and deliver it with the last', () => {
    const order = after();
    expect(typesOf(order, { type: 'send-parcel', lines: oneMug, shipment })).to.equal('sent parcel-sent');
    expect(order.answer()).to.deep.include({ status: 'sent', fulfilment: 'partial', shipment });
    expect(typesOf(order, arrive(1))).to.equal('parcel-delivered');
    expect(typesOf(order, arrive(1))).to.equal('');
    expect(dataOf(order, parcel())).to.deep.include({ number: 2, lines: lines([0, 2], [1, 1]) });
    expect(order.answer()).to.deep.include({ status: 'sent', fulfilment: 'complete', shipment });
    expect(typesOf(order, arrive(2))).to.equal('parcel-delivered delivered');
  });

  it('are all delivered by `deliver`, and the first takes a new shipment', () => {
    const order = after(parcel(oneMug), parcel(oneMug), parcel(), arrive(2));
    expect(typesOf(order, { type: 'deliver', shipment })).to.equal(
      'shipment-changed parcel-delivered parcel-delivered delivered',
    );
    expect(order.answer().parcels.map(({ status, carrier }) => `${status} ${carrier}`)).to.deep.equal([
      'delivered Post',
      'delivered null',
      'delivered null',
    ]);
  });

  const tracked = (trackingNumber: string) => ({
    ...shipment,
    trackingNumber,
    trackingUrl: `https://post.example.org/${trackingNumber}`,
  });
  const inTwoParcels = (first = tracked('T1')): PlacedOrder =>
    after({ type: 'send-parcel', lines: oneMug, shipment: first }, { type: 'send-parcel', shipment: tracked('T2') });
  const numbersOf = (order: PlacedOrder) => order.answer().parcels.map(({ trackingNumber }) => trackingNumber);

  for (const type of ['send', 'deliver'] as const) {
    it(`keep their numbers when \`${type}\` names a later parcel, however it is written`, () => {
      for (const given of [tracked('T2'), tracked('t - 2'), { ...tracked('T2'), trackingNumber: null }]) {
        const order = inTwoParcels();
        expect(typesOf(order, { type, shipment: given })).to.not.contain('changed');
        expect(numbersOf(order)).to.deep.equal(['T1', 'T2']);
      }
    });

    it(`keep their numbers when \`${type}\` names a later parcel by the number that it had before a correction`, () => {
      const order = inTwoParcels();
      order.take({ type: 'change-tracking', number: 2, shipment: tracked('T9') });
      order.take({ type, shipment: tracked('T2') });
      expect(numbersOf(order)).to.deep.equal(['T1', 'T9']);
    });

    it(`keep their carrier and link when \`${type}\` leaves them out`, () => {
      const none = { carrier: null, trackingNumber: null, trackingUrl: null };
      for (const given of [
        { trackingNumber: 'T1' },
        { trackingNumber: 't-1' },
        { carrier: 'Post' },
        { trackingUrl: tracked('T1').trackingUrl },
      ])
        for (const order of [inTwoParcels(), after({ type: 'send', shipment: tracked('T1') })]) {
          expect(typesOf(order, { type, shipment: { ...none, ...given } })).to.not.contain('changed');
          expect(order.answer().shipment).to.deep.equal(tracked('T1'));
        }
      const withoutNumber = after({ type: 'send', shipment: { ...none, carrier: 'Post' } });
      withoutNumber.take({ type, shipment: { ...none, trackingNumber: 'T1' } });
      expect(withoutNumber.answer().shipment).to.deep.equal({ ...tracked('T1'), trackingUrl: null });
      const corrected = inTwoParcels();
      corrected.take({ type: 'change-tracking', number: 1, shipment: tracked('T8') });
      corrected.take({ type, shipment: { ...none, trackingNumber: 'T1' } });
      expect(corrected.answer().shipment).to.deep.equal(tracked('T8'));
      corrected.take({ type: 'deliver', shipment: { ...none, trackingNumber: 'unknown' } });
      expect(corrected.answer()).to.deep.include({ status: 'delivered', shipment: tracked('T8') });
    });

    it(`let \`${type}\` correct the first parcel, also if all parcels share their number`, () => {
      const order = inTwoParcels();
      order.take({ type, shipment: tracked('T3') });
      expect(numbersOf(order)).to.deep.equal(['T3', 'T2']);
      const shared = inTwoParcels(tracked('T2'));
      shared.take({ type, shipment: { ...tracked('T2'), carrier: 'Courier' } });
      expect(shared.answer().parcels.map(({ carrier }) => carrier)).to.deep.equal(['Courier', 'Post']);
    });
  }

  it('take new tracking data one by one, and the first also changes the shipment of the order', () => {
    const order = inTwoParcels();
    const correctSecond: Step = { type: 'change-tracking', number: 2, shipment: tracked('T9') };
    expect(dataOf(order, correctSecond)).to.deep.include({ number: 2, lines: lines([0, 2], [1, 1]), shipment: tracked('T9') });
    expect(typesOf(order, correctSecond)).to.equal('');
    expect(order.answer().shipment).to.deep.equal(tracked('T1'));
    const correctFirst: Step = { type: 'change-tracking', number: 1, shipment: tracked('T8') };
    expect(typesOf(order, correctFirst)).to.equal('shipment-changed parcel-tracking-changed');
    expect(numbersOf(order)).to.deep.equal(['T8', 'T9']);
    expect(order.answer().shipment).to.deep.equal(tracked('T8'));
    expect(numbersOf(after(send, correctFirst))).to.deep.equal(['T8']);
    expect(() => after(send, correctSecond)).to.throw('The order has no parcel 2.');
    expect(() => after(correctFirst)).to.throw('The order has no parcel 1.');
  });

  it('lose tracking data that was entered by mistake', () => {
    const order = inTwoParcels();
    const none = { carrier: null, trackingNumber: null, trackingUrl: null };
    for (const number of [1, 2]) order.take({ type: 'change-tracking', number, shipment: none });
    expect(numbersOf(order)).to.deep.equal([null, null]);
    expect(typesOf(after(send), { type: 'change-tracking', number: 1, shipment: none })).to.equal('');
  });

  it('show an order that was sent as a whole as one parcel, and publish nothing new for it', () => {
    const order = after();
    expect(dataOf(order, send)).to.have.all.keys('userId', 'amount', 'currency', 'discount');
    expect(typesOf(order, { type: 'deliver', shipment })).to.equal('shipment-changed delivered');
    expect(order.answer().parcels).to.deep.equal([
      { number: 1, status: 'delivered', lines: lines([0, 3], [1, 1]), ...shipment, sentAt: at, deliveredAt: at },
    ]);
    expect(typesOf(after(send), arrive(1))).to.equal('parcel-delivered delivered');
    expect(paidOrder([item('5', 1, 'fee')], send).answer()).to.include({ fulfilment: 'complete' });
  });

  it('leave a partly sent order alone when a timer fires', () => {
    for (const type of ['send', 'deliver'] as const) expect(typesOf(after(parcel(oneMug)), { type })).to.equal('');
  });

  it('deliver the order when the rest is cancelled', () => {
    const rest = cancel(lines([0, 2], [1, 1]));
    expect(typesOf(after(parcel(oneMug), arrive(1)), rest)).to.equal('items-cancelled delivered');
    expect(after(parcel(oneMug), rest).answer()).to.include({ status: 'sent', fulfilment: 'complete' });
  });

  it('lose the pieces that are left after a full refund, once and without more money', () => {
    const order = after(parcel(oneMug));
    const refunded: Step = { type: 'cancel-unsent', reason: 'payment_refunded' };
    expect(dataOf(order, refunded)).to.deep.include({ lines: lines([0, 2], [1, 1]), refund: '0.00', covered: '34.65' });
    expect(typesOf(order, refunded)).to.equal('');
  });

  it('can be held and readdressed until the last piece has left', () => {
    const shippingAddress = {
      name: 'Ada',
      line1: '2 Mill Lane',
      line2: null,
      city: 'Leeds',
      region: null,
      postalCode: null,
      country: 'GB',
    };
    const dispute = (type: 'hold' | 'release', paymentVersion: number): Step => ({ type, disputeId: 'du_1', paymentVersion });
    const order = after(parcel(oneMug), { type: 'change-address', shippingAddress }, dispute('hold', 3));
    expect(order.answer()).to.include({ holdReason: 'dispute', itemsVersion: 5, addressVersion: 6 });
    order.take(dispute('release', 4));
    order.take(parcel());
    expect(typesOf(order, dispute('hold', 5))).to.equal('');
    expect(() => order.take({ type: 'change-address', shippingAddress })).to.throw('can no longer be changed');
  });
});

describe('Returns', () => {
  it('refund the pieces that arrive, and free the others', () => {
    const order = after(send, open(lines([1, 1], [0, 3])));
    expect(dataOf(order, receive(1, { lines: oneMug }))).to.deep.include({
      number: 1,
      lines: oneMug,
      refund: '8.66',
      noGoodsLeft: false,
    });
    order.take(open(oneMug));
    expect(typesOf(order, { type: 'cancel-return', number: 2 })).to.equal('return-cancelled');
    expect(typesOf(order, { type: 'cancel-return', number: 2 })).to.equal('');
    order.take(open(lines([0, 2], [1, 1])));
    expect(dataOf(order, receive(3))).to.include({ refund: '34.67', kept: '4.90', noGoodsLeft: true });
    expect(order.answer()).to.nested.include({ status: 'sent', 'items[0].sent': 3, 'items[0].returned': 3 });
    expect(order.answer().returns.map(({ status }) => status)).to.deep.equal(['received', 'cancelled', 'received']);
  });

  it('are closed when the order is cancelled, which keeps its parcel', () => {
    const order = after(send, open(oneMug));
    expect(typesOf(order, cancelOrder)).to.equal('return-cancelled cancelled');
    expect(order.answer()).to.nested.include({ fulfilment: 'complete', 'items[0].sent': 3, 'items[0].cancelled': 0 });
  });
});

describe('A step on a part of an order', () => {
  const unpaid = () => placedOrder({ currency: 'EUR', items: basket });
  const refusals: Readonly<Record<string, Readonly<Record<string, readonly [() => PlacedOrder, Step]>>>> = {
    quantity_exceeded: {
      'cancelling sent pieces': [() => after(parcel(oneMug)), cancel(lines([0, 3]))],
      'cancelling a discount': [after, cancel(lines([3, 1]))],
      'sending cancelled pieces': [() => after(cancel(oneMug)), parcel(lines([0, 3]))],
      'sending postage': [after, parcel(lines([2, 1]))],
      'an unknown line': [after, parcel(lines([4, 1]))],
      'returning unsent pieces': [() => after(parcel(oneMug)), open(lines([0, 2]))],
      'returning pieces of an open return': [() => after(send, open(oneMug)), open(lines([0, 3]))],
      'receiving pieces that were not announced': [() => after(send, open(oneMug)), receive(1, { lines: lines([1, 1]) })],
    },
    no_items: {
      'cancelling a part of an amount': [() => paidOrder([]), cancel(oneMug)],
      'a parcel of an amount': [() => paidOrder([]), parcel()],
      'a return of an amount': [() => paidOrder([], send), open(oneMug)],
      'a parcel without goods': [() => paidOrder([item('5', 1, 'fee')]), parcel()],
    },
    order_not_changeable: {
      'cancelling items before the payment': [unpaid, cancel(oneMug)],
      'cancelling postage after the last parcel': [() => after(parcel()), cancel(lines([2, 1]))],
    },
    order_not_sendable: {
      'a parcel before the payment': [unpaid, parcel()],
      'a parcel after the last': [() => after(send), parcel()],
      'a second parcel of a held order': [() => after(parcel(oneMug), { type: 'hold-by-admin' }), parcel()],
    },
    order_not_returnable: {
      'a return before sending': [after, open(oneMug)],
      'a return of a cancelled order': [() => after(send, cancelOrder), open(oneMug)],
    },
    order_not_deliverable: { 'a parcel of a cancelled order': [() => after(send, cancelOrder), arrive(1)] },
    partly_sent: { 'cancelling a partly sent order': [() => after(parcel(oneMug)), cancelOrder] },
    refund_not_allowed: { 'a refund with the last goods': [after, cancel(lines([0, 3], [1, 1]), { refund: 0 })] },
    payment_not_captured: { 'a refund of an open invoice': [() => after(send, open(oneMug)), receive(1, { isPaid: false })] },
    invalid_request: {
      'a part of a cent': [after, cancel(oneMug, { refund: '1.001' })],
      'a refund above any amount': [after, cancel(oneMug, { refund: '100000000' })],
    },
    return_closed: {
      'receiving twice': [() => after(send, open(oneMug), receive(1)), receive(1)],
      'cancelling a received return': [() => after(send, open(oneMug), receive(1)), { type: 'cancel-return', number: 1 }],
    },
    parcel_not_found: { 'an unknown parcel': [() => after(send), arrive(2)] },
    return_not_found: { 'an unknown return': [() => after(send), receive(1)] },
  };
  for (const [code, cases] of Object.entries(refusals))
    for (const [what, [orderOf, step]] of Object.entries(cases))
      it(`is refused with ${code}: ${what}`, () => {
        const order = orderOf();
        expect(() => order.take(step))
          .to.throw()
          .with.property('code', code);
      });
});
