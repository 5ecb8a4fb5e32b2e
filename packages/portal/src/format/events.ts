import type { EventType, HistoryEntry } from '@ordermill/contracts';
import { showMoney } from './money.js';
import { eventTitles, sentence } from './words.js';

type Event = Pick<HistoryEntry, 'type' | 'data'>;

/** Only admins get these entries of a history. */
export const isNote = ({ type }: Pick<Event, 'type'>): boolean => type === 'order.noted' || type === 'payment.refund-noted';

/** `isOnCredit`: no money has come for the order. An event type that this version does not know is shown by its name. */
export const eventTitle = ({ type, data = {} }: Pick<Event, 'type'> & Partial<Event>, isOnCredit = false): string => {
  const { policy } = (data['decision'] ?? {}) as { readonly policy?: unknown };
  if (type === 'payment.confirmed' && policy === 'credit-limit') return 'Approved on credit';
  if (type === 'payment.confirmed' && (policy === 'none' || policy === 'waived')) return 'Nothing to pay';
  if (type === 'payment.refunded' && isOnCredit) return 'Debt cancelled';
  if (type === 'payment.refunded' && data['reason'] === 'dispute_lost') return 'Payment charged back';
  return Object.hasOwn(eventTitles, type) ? eventTitles[type as EventType] : sentence(type.replaceAll('.', ' '));
};

const moneyTypes = new Set([
  'payment.confirmed',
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
  ['payment_refunded', 'Full refund started'],
]);

const explanation = (code: string): string => explanations.get(code) ?? sentence(code);

/** The amount, voucher code and reasons in an event. */
export const eventDetails = ({ type, data }: Event): readonly string[] => {
  const text = (name: string): string => (typeof data[name] === 'string' ? data[name] : '');
  const [amount, discount, currency] = [text('amount'), text('discount'), text('currency')];
  return [
    amount && currency && moneyTypes.has(type) ? showMoney(amount, currency) : '',
    discount && currency && type === 'order.discounted' ? `${showMoney(discount, currency)} off` : '',
    type === 'payment.refund-failed' ? '' : text('code'),
    explanation(text('reason')),
    explanation(text('detail')),
  ].filter(Boolean);
};
