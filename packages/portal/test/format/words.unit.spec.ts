import { orderNumberOf } from '@ordermill/contracts';
import { isPseudonym } from '@ordermill/contracts/internal';
import { expect } from 'chai';
import { eventDetails, eventTitle } from '../../src/format/events.js';
import { cancelReason, isErased, notCancellable, orderName, orderTitle, sentence, voucherBadge } from '../../src/format/words.js';
import { useLanguage } from '../support/language.js';

const id = '01a1fcaa-8b52-7417-a60b-52b7150fb667';

// The portal cannot import these two rules, because the contracts would add zod to what browsers load.
describe("The portal's copy of a rule of the contracts", () => {
  it('gives an order the same number', () => expect(orderName({ id })).to.equal(`#${orderNumberOf(id)}`));

  it('recognises the same ids as erased', () => {
    for (const userId of [`erased-${id}`, `erased-${id}0`, `not-erased-${id}`, `erased-${id.toUpperCase()}`, 'erased-1', id])
      expect(isErased(userId), userId).to.equal(isPseudonym(userId));
  });
});

describe('The badge of a voucher', () => {
  it('does not call the voucher of an erased customer ready', () => {
    const erased = { status: 'issued', locked: false, userId: `erased-${id}` } as const;
    expect(voucherBadge(erased).text).to.equal('Unusable');
    expect(voucherBadge({ ...erased, locked: true }).text).to.equal('Unusable');
    expect(voucherBadge({ ...erased, status: 'redeemed' }).text).to.equal('Used');
    expect(voucherBadge({ ...erased, userId: 'erased-is-my-name' }).text).to.equal('Ready');
  });
});

describe('The words for an order', () => {
  it('use its description as title, else its items, else its number', () => {
    expect(orderTitle({ id, description: ' Coffee ', items: [] })).to.equal('Coffee');
    expect(orderTitle({ id, description: '', items: [{ name: 'Cup', price: '1.00', quantity: 1 }] })).to.equal('Cup');
    expect(orderTitle({ id, description: '', items: [] })).to.equal('Order #150FB667');
  });

  it('explain why it was cancelled, also for unknown reasons', () => {
    expect(cancelReason('payment_declined', true)).to.equal('The payment was declined.');
    expect(cancelReason('out_of_stock', true)).to.equal('Out of stock.');
    expect(cancelReason('cancelled_by_user', true)).to.equal('You cancelled it.');
    expect(cancelReason('cancelled_by_user', false)).to.equal('The customer cancelled it.');
    expect(sentence('')).to.equal('');
  });

  it('explain why it cannot be cancelled', () => {
    expect(notCancellable({ status: 'sent' })).to.equal(null);
    expect(notCancellable({ status: 'sent', fulfilment: 'partial' })).to.match(/Cancel the items that are left/);
    expect(notCancellable({ status: 'delivered' })).to.match(/delivered/);
    expect(notCancellable({ status: 'cancelled' })).to.match(/already/);
  });
});

describe('The words for an event', () => {
  useLanguage('en-GB');

  it('name its type, also if the type is unknown', () => {
    expect(eventTitle({ type: 'payment.confirmed' })).to.equal('Payment received');
    expect(eventTitle({ type: 'parcel.left_depot' })).to.equal('Parcel left depot');
  });

  it('list its amount, voucher code and reasons', () => {
    const data = { reason: 'voucher_rejected', detail: 'expired', code: 'AB-1' };
    expect(eventDetails({ type: 'order.cancelled', data })).to.deep.equal(['AB-1', 'Voucher rejected', 'Expired']);
    const unknown = { reason: 'unknown', code: 'AB-1' };
    expect(eventDetails({ type: 'voucher.rejected', data: unknown })).to.deep.equal(['AB-1', 'No such voucher']);
    const [money] = eventDetails({ type: 'payment.refunded', data: { amount: '5.00', currency: 'EUR' } });
    expect(money).to.match(/5.00/);
  });

  it('name the pieces of a return, and keep its reason as it was typed', () => {
    const order = { items: [{ name: 'Cup', price: '1.00', quantity: 3 }] };
    const data = { number: 2, lines: [{ line: 0, quantity: 2 }], reason: 'e-mail_said so', amount: '3.00', currency: 'EUR' };
    expect(eventTitle({ type: 'order.return-opened', data })).to.equal('Return 2 opened');
    expect(eventDetails({ type: 'order.return-opened', data }, order)).to.deep.equal(['2 × Cup', 'e-mail_said so']);
    expect(eventDetails({ type: 'parcel.weighed', data: { lines: [null] } }, order)).to.deep.equal([]);
  });

  it('leave out values that are not text', () => {
    expect(eventDetails({ type: 'order.sent', data: { reason: null, detail: 7 } })).to.deep.equal([]);
  });
});
