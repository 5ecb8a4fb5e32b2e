import type { EventType, HistoryEntry, LineQuantity, OrderResponse } from '@ordermill/contracts';
import { lessVoucher, refundText, showMoney } from './money.js';
import { piecesText } from './pieces.js';
import { manualRefund, reasonText } from './payments.js';
import { eventTitles, sentence } from './words.js';

type Event = Pick<HistoryEntry, 'type' | 'data'>;

export interface TimelineEntry {
  readonly title: string;
  readonly details: readonly string[];
}

/** Only admins get these entries of a history. */
export const isNote = ({ type }: Pick<Event, 'type'>): boolean => type === 'order.noted' || type === 'payment.refund-noted';

/**
 * Notes have a panel of their own. The first parcel publishes its steps for the whole order too: its `order.sent` would read as if everything
 * had left, and its `order.shipment-changed` would repeat the next entry.
 */
export const isInTimeline = (event: HistoryEntry, _index: number, history: readonly HistoryEntry[]): boolean => {
  if (event.type === 'order.shipment-changed')
    return !history.some(({ type, time }) => type === 'order.parcel-tracking-changed' && time === event.time);
  // The end of the dispute tells what the bank took. These two events count it only up to what was left of the payment.
  if (event.type.startsWith('payment.') && event.data['reason'] === 'dispute_lost') return false;
  if (event.type === 'payment.reconfirmed') return false;
  return !isNote(event) && event.data['inParcels'] !== true;
};

/** `isOnCredit`: no money has come for the order. An event type that this version does not know is shown by its name. */
export const eventTitle = ({ type, data = {} }: Pick<Event, 'type'> & Partial<Event>, isOnCredit = false): string => {
  const { policy } = (data['decision'] ?? {}) as { readonly policy?: unknown };
  if (type === 'payment.confirmed' && policy === 'credit-limit') return 'Approved on credit';
  if (type === 'payment.confirmed' && data['repayment'] === true) return 'Paid again';
  const isAllWaived = policy === 'waived' || (data['waived'] !== undefined && data['waived'] === data['amount']);
  if (type === 'payment.confirmed' && (policy === 'none' || isAllWaived)) return 'Nothing to pay';
  if (type === 'payment.refund-failed' && data['discarded'] === true) return 'Refund discarded';
  if (type === 'payment.disputed' && data['answered'] === true) return 'Dispute answered';
  if (type === 'payment.refund-failed' && data['code'] === manualRefund) return 'Refund opened';
  if (type === 'payment.refunded' && isOnCredit && data['surplus'] !== true) return 'Debt cancelled';
  if (type === 'payment.dispute-closed' && data['outcome'] === 'lost') return 'Payment charged back';
  const approval = approvalTitle({ type, data });
  if (approval) return approval;
  if (!Object.hasOwn(eventTitles, type)) return sentence(type.replaceAll('.', ' '));
  const title = eventTitles[type as EventType];
  return typeof data['number'] === 'number' ? title.replace(/^Parcel|^Return/, `$& ${data['number']}`) : title;
};

const answerType = /^([^.]+)\.order-(approved|rejected)$/;

const approvalTitle = ({ type, data: { approver } }: Event): string | undefined => {
  const [, service, verdict = ''] = answerType.exec(type) ?? [];
  if (service) return `${sentence(verdict)} by the ${service} check`;
  if (typeof approver !== 'string') return undefined;
  if (type === 'order.held') return `${sentence(approver)} check started`;
  return type === 'order.released' ? `${sentence(approver)} check ended` : undefined;
};

const moneyTypes = new Set([
  'payment.confirmed',
  'payment.confirmation-withdrawn',
  'payment.declined',
  'payment.disputed',
  'payment.refunded',
  'payment.refund-failed',
  'voucher.issued',
  'voucher.redeemed',
]);

const explanations: ReadonlyMap<string, string> = new Map([
  ['unknown', 'No such voucher'],
  ['admin', 'By the shop'],
  // The order is cancelled before the money has left.
  ['payment_refunded', 'After a full refund or a chargeback'],
]);

const explanation = (code: string): string => explanations.get(code) ?? reasonText(code);

type OrderParts = Pick<OrderResponse, 'items' | 'cancellations' | 'returns'>;

/** The event has the refund that was asked for, and the order has the one that is really paid. */
const findRefund = ({ type, data }: Event, { cancellations = [], returns = [] }: OrderParts): string | null | undefined => {
  const parts = type === 'order.items-cancelled' ? cancellations : returns;
  return parts.find(({ number }) => number === data['number'])?.refund;
};

/** An erased event has no customer. */
const customerDetails = ({ customer, billingAddress }: Event['data']): readonly string[] => {
  const { name, email } = (customer ?? {}) as { readonly name?: unknown; readonly email?: unknown };
  const contact = [name, email].filter((value) => typeof value === 'string');
  if (!customer || billingAddress === undefined) return contact;
  return [...contact, billingAddress ? 'New billing address' : 'Billing address removed'];
};

/** The pieces, amount, voucher code and reasons in an event. */
export const eventDetails = ({ type, data }: Event, order: OrderParts = { items: [] }): readonly string[] => {
  const text = (name: string): string => (typeof data[name] === 'string' ? data[name] : '');
  const [amount, discount, currency] = [text('amount'), text('discount'), text('currency')];
  // The reason of a rejection is free text, and not a code.
  if (answerType.test(type)) return [text('reason')].filter(Boolean);
  if (type === 'order.cancelled' && text('reason') === 'rejected') return ['Rejected', text('detail')].filter(Boolean);
  if (type === 'order.held' && text('approver')) return [];
  if (type === 'order.held' && data['untilPaid'] === true) return ['Until it is paid'];
  if (type === 'payment.dispute-closed' && text('outcome') === 'lost')
    return [showMoney(lessVoucher(amount, text('returned') || '0', currency), currency)];
  if (type === 'order.customer-changed') return customerDetails(data);
  // Other producers may publish events about an order, with data of any shape.
  if (Object.hasOwn(eventTitles, type) && Array.isArray(data['lines']))
    return [
      piecesText(order, data['lines'] as readonly LineQuantity[]),
      text('reason'),
      text('refund') && refundText(findRefund({ type, data }, order) ?? text('refund'), currency),
    ].filter(Boolean);
  // A corrected invoice is paid with less than its amount.
  const waived = type === 'payment.confirmed' ? text('waived') : '';
  const moved = waived && waived !== amount ? lessVoucher(amount, waived, currency) : amount;
  return [
    moved && currency && moneyTypes.has(type) ? showMoney(moved, currency) : '',
    discount && currency && type === 'order.discounted' ? `${showMoney(discount, currency)} off` : '',
    type === 'payment.refund-failed' ? '' : text('code'),
    explanation(text('reason')),
    explanation(text('detail')),
  ].filter(Boolean);
};
