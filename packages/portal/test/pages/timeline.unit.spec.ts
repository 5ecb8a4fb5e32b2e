import type { HistoryEntry } from '@ordermill/contracts';
import { expect } from 'chai';
import { eventDetails, eventTitle, isInTimeline } from '../../src/format/events.js';
import { describeForStaff } from '../../src/pages/shop/timeline.js';
import { useLanguage } from '../support/language.js';

const eventOf = (type: string, actor: string | null, data: HistoryEntry['data'] = {}): HistoryEntry => ({
  id: type,
  type,
  source: `/${type.split('.')[0]}`,
  time: '2026-11-21T10:00:00Z',
  version: 1,
  actor,
  causationId: null,
  data,
});

const context = {
  order: { userId: 'ada' },
  refunds: [{ id: 'r1', requestedBy: 'admin' }],
  reader: { id: 'f81d4fae', name: 'Ben Sample' },
};

const lineOf = (event: HistoryEntry): string => {
  const entry = { title: eventTitle(event), details: eventDetails(event) };
  const { title, details } = describeForStaff(entry, event, context);
  return [title, ...details].join(' · ');
};

describe('The timeline for staff', () => {
  useLanguage('en-GB');

  it('says who acted, unless a service did', () => {
    const actors = ['packer', 'key:scanner', 'ada', 'f81d4fae', 'order', null];
    expect(actors.map((actor) => lineOf(eventOf('order.sent', actor)))).to.deep.equal([
      'Order sent · By packer',
      'Order sent · By the API key scanner',
      'Order sent · By the customer',
      'Order sent · By Ben Sample',
      'Order sent',
      'Order sent',
    ]);
    expect(lineOf(eventOf('order.cancelled', 'admin', { reason: 'cancelled_by_admin' }))).to.equal('Order cancelled · By admin');
  });

  it('names the admin who asked for a refund that the payment gateway paid', () => {
    const refunded = eventOf('payment.refunded', 'payment', { refundId: 'r1', reason: 'requested' });
    expect(lineOf(refunded)).to.equal('Payment refunded · By admin');
  });

  it('says how a dispute ended', () => {
    const closed = (outcome: string, more = {}): string =>
      lineOf(eventOf('payment.dispute-closed', 'payment', { outcome, amount: '30.00', currency: 'EUR', ...more }));
    expect(closed('won')).to.match(/^Dispute won · \D*30.00/);
    expect(closed('lost')).to.match(/^Dispute lost · \D*30.00/);
    expect(closed('lost', { returned: '12.00' })).to.match(/^Dispute partly won · \D*12.00\D* of \D*30.00/);
  });

  it('has one entry for the corrected tracking of the first parcel', () => {
    const forOrder = eventOf('order.shipment-changed', 'order');
    const history = [forOrder, eventOf('order.parcel-tracking-changed', 'order', { number: 1 })];
    expect(history.filter(isInTimeline).map(lineOf)).to.deep.equal(['Parcel 1 tracking updated']);
    expect([forOrder].filter(isInTimeline).map(lineOf)).to.deep.equal(['Tracking updated']);
  });
});

describe('The timeline for everyone', () => {
  useLanguage('en-GB');

  it('has the refund that is paid, not the one that was asked for', () => {
    const part = { number: 1, lines: [], createdAt: '' };
    const event = eventOf('order.items-cancelled', 'admin', { ...part, refund: '3000.00', currency: 'EUR' });
    const detailsWith = (refund: string): string =>
      eventDetails(event, { items: [], cancellations: [{ ...part, refund }] }).join();
    expect(detailsWith('100.00')).to.match(/^Refund of \D*100.00/);
    expect(detailsWith('0.00')).to.equal('No refund');
  });
});
