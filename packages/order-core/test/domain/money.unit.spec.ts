import { catalog, type LineQuantity } from '@ordermill/contracts';
import { DomainError, formatMoney } from '@ordermill/kernel';
import { propertyRuns } from '@ordermill/testbed/unit';
import { expect } from 'chai';
import fc from 'fast-check';
import { sumOf } from '../../src/domain/shares.js';
import { type PlacedOrder, placedOrder, type Step } from './placed-order.js';

/** Prices in minor units. Small ones make ties and remainders common, and large ones exceed what the product of two numbers holds exactly. */
const prices = fc.oneof(fc.nat(9), fc.nat(5_000), fc.nat(2_000_000));
const fraction = fc.oneof(fc.constantFrom(0, 1), fc.double({ min: 0, max: 1, noNaN: true }));

const kinds = ['goods', 'shipping', 'fee'] as const;

const grossOf = (lines: readonly { readonly kind: string; readonly gross: number }[], wanted: string): number =>
  sumOf(lines.filter(({ kind }) => kind === wanted).map(({ gross }) => gross));

const baskets = fc
  .record({
    currency: fc.constantFrom('EUR', 'JPY', 'KWD', 'CLF'),
    lines: fc.array(
      fc.record({
        price: prices,
        quantity: fc.integer({ min: 1, max: 7 }),
        kind: fc.constantFrom('goods', 'goods', 'goods', 'shipping', 'fee'),
      }),
      { minLength: 1, maxLength: 6 },
    ),
    // Up to one and a half times the lines of their kind, so that some have an excess.
    offShipping: fraction,
    offFees: fraction,
    coupon: fraction,
    voucher: fraction,
  })
  .map(({ currency, lines, offShipping, offFees, coupon, voucher }) => {
    const scale = currency === 'CLF' ? 9_973 : 1;
    const priced = lines.map(({ price, ...line }) => ({ ...line, price: price * scale, gross: price * scale * line.quantity }));
    const gross = sumOf(priced.map((line) => line.gross));
    const shipping = Math.min(Math.floor(grossOf(priced, 'shipping') * offShipping * 1.5), Math.floor(gross * 0.9));
    const fee = Math.min(Math.floor(grossOf(priced, 'fee') * offFees * 1.5), Math.floor((gross - shipping) * 0.9));
    const rest = gross - shipping - fee;
    const ofCoupon = Math.floor(rest * coupon * 0.9);
    const ofVoucher = Math.floor((rest - ofCoupon) * voucher);
    return {
      currency,
      lines: priced,
      discounts: { goods: ofCoupon, shipping, fee },
      ofVoucher,
      charge: rest - ofCoupon - ofVoucher,
    };
  });

type Basket = typeof baskets extends fc.Arbitrary<infer Value> ? Value : never;

const minorOf = (amount: string | null | undefined): number => Number(amount?.replace('.', '') ?? 0);

const paidOrder = ({ currency, lines, discounts, ofVoucher, charge }: Basket): PlacedOrder => {
  const money = (minor: number): string => formatMoney({ minor, currency });
  const items = lines.map(({ price, quantity, kind }) => ({ name: 'x', price: money(price), quantity, kind }));
  const negative = kinds
    .filter((kind) => discounts[kind] > 0)
    .map((kind) => ({ name: 'discount', price: `-${money(discounts[kind])}`, quantity: 1, kind }));
  const order = placedOrder({ currency, items: [...items, ...negative] }, money(ofVoucher));
  order.pay(money(charge));
  return order;
};

const pieces = fc.uniqueArray(fc.record({ line: fc.nat(5), quantity: fc.integer({ min: 1, max: 2 }) }), {
  minLength: 1,
  maxLength: 2,
  selector: ({ line }) => line,
});
const number = fc.integer({ min: 1, max: 3 });
const some = fc.option(pieces, { nil: undefined, freq: 3 });

const stepsWith = (refund: fc.Arbitrary<number | undefined>): fc.Arbitrary<Step[]> =>
  fc.array(
    fc.oneof(
      {
        weight: 4,
        arbitrary: fc.record({ type: fc.constant('cancel-items'), lines: pieces, refund, isPaid: fc.constant(true) }),
      },
      { weight: 4, arbitrary: fc.record({ type: fc.constant('send-parcel'), lines: some }) },
      { weight: 4, arbitrary: fc.record({ type: fc.constant('open-return'), lines: pieces, reason: fc.constant(null) }) },
      {
        weight: 4,
        arbitrary: fc.record({
          type: fc.constant('receive-return'),
          number,
          lines: fc.oneof(some, fc.constant(undefined)),
          refund,
          isPaid: fc.constant(true),
        }),
      },
      { weight: 3, arbitrary: fc.record({ type: fc.constantFrom('deliver-parcel', 'cancel-return'), number }) },
      { weight: 1, arbitrary: fc.record({ type: fc.constantFrom('send', 'deliver') }) },
    ),
    { maxLength: 30, size: 'max' },
  );

/** Takes a step if the order allows it. Its lines wrap around, so that most of them exist. */
const attempt = (order: PlacedOrder, step: Step): void => {
  const { length } = order.answer().items;
  const wrapped =
    'lines' in step && step.lines
      ? { ...step, lines: step.lines.map(({ line, quantity }) => ({ line: line % length, quantity })) }
      : step;
  try {
    order.take(wrapped);
  } catch (error) {
    if (!(error instanceof DomainError)) throw error;
  }
};

const refundsOf = ({ events }: PlacedOrder) =>
  events.flatMap(({ type, data }) => (type === 'order.items-cancelled' || type === 'order.return-received' ? [data] : []));

const expectConsistent = (order: PlacedOrder, { charge }: Basket): void => {
  const { items, status, fulfilment, parcels } = order.answer();
  for (const [index, { kind, quantity, sent = 0, cancelled = 0, returned = 0 }] of items.entries()) {
    expect(sent + cancelled).to.be.at.most(quantity);
    expect(returned).to.be.at.most(kind === 'goods' ? sent : 0);
    expect(
      sumOf(parcels.flatMap(({ lines }) => lines.filter(({ line }) => line === index).map((each) => each.quantity))),
    ).to.equal(sent);
  }
  const hasUnsent = items.some(({ kind, quantity, sent = 0, cancelled = 0 }) => kind === 'goods' && sent + cancelled < quantity);
  const whenSent = hasUnsent ? 'partial' : 'complete';
  expect(fulfilment).to.equal(parcels.length > 0 ? whenSent : 'none');
  expect(status === 'delivered').to.equal(fulfilment === 'complete' && parcels.every((parcel) => parcel.status === 'delivered'));
  const refunds = refundsOf(order);
  const kept = Math.max(0, charge - sumOf(refunds.map(({ refund }) => minorOf(refund))));
  if (refunds.length > 0) expect(minorOf(refunds.at(-1)?.kept)).to.equal(kept);
};

const partOf = (total: number, weight: number, whole: number): number => (whole === 0 ? 0 : total * (weight / whole));

describe('The money of any order', () => {
  it('is spread over its lines in proportion, and adds up to the charge', () => {
    const property = fc.property(baskets, (basket) => {
      const net = paidOrder(basket)
        .answer()
        .items.map(({ netAmount }) => minorOf(netAmount));
      expect(sumOf(net)).to.equal(basket.charge);
      const { lines, discounts, charge } = basket;
      const goods = grossOf(lines, 'goods');
      const leftOf = (kind: 'shipping' | 'fee'): number => Math.max(0, grossOf(lines, kind) - discounts[kind]);
      const others = leftOf('shipping') + leftOf('fee');
      const ofGoods = Math.max(0, charge - others);
      const ofOthers = charge - ofGoods;
      for (const [index, { gross, kind }] of lines.entries()) {
        const exact =
          kind === 'goods'
            ? partOf(ofGoods, gross, goods)
            : partOf(ofOthers, partOf(leftOf(kind), gross, grossOf(lines, kind)), others);
        // Each rounding moves a share by less than one minor unit. Postage and fees are rounded twice if two discounts reach them.
        const roundings = kind !== 'goods' && discounts[kind] > 0 && ofOthers < others ? 2 : 1;
        expect(Math.abs((net[index] ?? 0) - exact)).to.be.below(roundings);
      }
    });
    fc.assert(property, { seed: 44, numRuns: propertyRuns(300) });
  });

  it('leaves goods their full price if the only discounts fit on postage and fees', () => {
    const property = fc.property(baskets, ({ currency, lines, discounts }) => {
      const shipping = Math.min(discounts.shipping, grossOf(lines, 'shipping'));
      const fee = Math.min(discounts.fee, grossOf(lines, 'fee'));
      const charge = sumOf(lines.map(({ gross }) => gross)) - shipping - fee;
      const { items } = paidOrder({ currency, lines, discounts: { goods: 0, shipping, fee }, ofVoucher: 0, charge }).answer();
      const paidForGoods = items.filter(({ kind }) => kind === 'goods').map(({ netAmount }) => minorOf(netAmount));
      expect(paidForGoods).to.deep.equal(lines.filter(({ kind }) => kind === 'goods').map(({ gross }) => gross));
    });
    fc.assert(property, { seed: 44, numRuns: propertyRuns(100) });
  });

  it('keeps counts, status, net amounts and `kept` consistent after every step', () => {
    const seen = new Set<string>();
    const property = fc.property(baskets, stepsWith(fc.option(fc.nat(3_000), { nil: undefined, freq: 2 })), (basket, steps) => {
      const order = paidOrder(basket);
      const netAmounts = () => order.answer().items.map(({ netAmount }) => netAmount);
      const atFirst = netAmounts();
      for (const step of steps) {
        attempt(order, step);
        expectConsistent(order, basket);
      }
      expect(netAmounts()).to.deep.equal(atFirst);
      for (const { type, data } of order.events) {
        seen.add(type);
        expect(catalog[type].data.parse(data)).to.deep.equal(data);
      }
      for (const once of ['order.sent', 'order.delivered'])
        expect(order.events.filter(({ type }) => type === once).length).to.be.below(2);
    });
    fc.assert(property, { seed: 44, numRuns: 100 });
    expect([...seen].filter((type) => /parcel|return|items/.test(type))).to.have.length(6);
  });

  it('goes back exactly when all pieces are cancelled or returned with the default refund', () => {
    const property = fc.property(baskets, stepsWith(fc.constant(undefined)), (basket, steps) => {
      const order = paidOrder(basket);
      for (const step of steps) attempt(order, step);
      fc.pre(order.answer().status !== 'cancelled' && basket.lines.some(({ kind }) => kind === 'goods'));
      attempt(order, { type: 'send-parcel' });
      for (const each of order.answer().returns) attempt(order, { type: 'cancel-return', number: each.number });
      const rest: LineQuantity[] = order
        .answer()
        .items.flatMap(({ sent = 0, returned = 0 }, line) =>
          Array.from({ length: sent - returned }, () => ({ line, quantity: 1 })),
        );
      for (const piece of rest) {
        order.take({ type: 'open-return', lines: [piece], reason: null });
        order.take({ type: 'receive-return', number: order.answer().returns.length, isPaid: true });
      }

      // Postage and fees come back only for the pieces that were cancelled.
      const owed = order
        .answer()
        .items.map(({ kind, quantity, cancelled = 0, netAmount }) =>
          kind === 'goods' || cancelled === quantity ? minorOf(netAmount) : Math.floor(minorOf(netAmount) / quantity) * cancelled,
        );
      const refunds = refundsOf(order);
      expect(sumOf(refunds.map(({ refund }) => minorOf(refund)))).to.equal(sumOf(owed));
      expect(minorOf(refunds.at(-1)?.kept)).to.equal(basket.charge - sumOf(owed));
      expect(refunds.map(({ noGoodsLeft }) => noGoodsLeft).indexOf(true)).to.equal(refunds.length - 1);
    });
    fc.assert(property, { seed: 44, numRuns: propertyRuns(150) });
  });
});
