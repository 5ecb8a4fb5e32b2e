import type { EventOf } from '@ordermill/contracts';
import { DomainError } from '@ordermill/kernel';
import { basicsOf, expectNotErased, type Lines, type Order, type OrderEvent, type Origin, type Return } from './order.js';
import { expectItems, type Supply, take, tally, wasSent } from './pieces.js';
import { outcomeOf, type Refund } from './refunds.js';

// A return is opened for sent pieces, and closed when they arrive or do not come. It never changes the status of the order.

export interface NewReturn {
  readonly lines: Lines;
  readonly reason: string | null;
}

const toReturn: Supply = {
  kinds: ['goods'],
  countOf: ({ sent, returned, returning }) => sent - returned - returning,
  purpose: 'that can be returned',
};

export const openReturn = ({ at: time, actor, lines, reason }: Origin & NewReturn, order: Order): readonly OrderEvent[] => {
  expectItems(order);
  if (order.status === 'cancelled') throw notReturnable('The order is cancelled, so it takes no return.');
  if (!wasSent(order)) throw notReturnable('Nothing of the order has been sent. Cancel the items instead.');
  if (reason !== null) expectNotErased(order);
  const number = (order.returns?.length ?? 0) + 1;
  return [
    {
      type: 'order.return-opened',
      time,
      actor,
      data: { ...basicsOf(order), number, lines: take(lines, order, toReturn), reason },
    },
  ];
};

const notReturnable = (message: string): DomainError => new DomainError('conflict', 'order_not_returnable', message);

export interface Arrival extends Refund {
  readonly number: number;
  /** By default all pieces of the return. */
  readonly lines?: Lines | undefined;
}

export const receiveReturn = (command: Origin & Arrival, order: Order): readonly OrderEvent[] => {
  const { at: time, actor, number } = command;
  const found = returnOf(order, number);
  // A repeat is refused too, because it may name other pieces or another refund.
  expectOpen(found);
  const announced = tally(found.lines);
  const supply: Supply = { kinds: ['goods'], countOf: (_, index) => announced(index), purpose: 'in this return' };
  const lines = take(command.lines ?? found.lines, order, supply);
  return [
    {
      type: 'order.return-received',
      time,
      actor,
      data: { ...basicsOf(order), number, lines, ...outcomeOf(lines, command, order) },
    },
  ];
};

export const cancelReturn = (
  { at: time, actor, number }: Origin & { readonly number: number },
  order: Order,
): readonly OrderEvent[] => {
  const found = returnOf(order, number);
  if (found.status === 'cancelled') return [];
  expectOpen(found);
  return [{ type: 'order.return-cancelled', time, actor, data: { ...basicsOf(order), number, lines: found.lines } }];
};

const returnOf = ({ returns }: Order, number: number): Return => {
  const found = returns?.[number - 1];
  if (!found) throw new DomainError('not-found', 'return_not_found', `The order has no return ${number}.`);
  return found;
};

const expectOpen = ({ number, status }: Return): void => {
  if (status !== 'open') throw new DomainError('conflict', 'return_closed', `Return ${number} has already been ${status}.`);
};

export const afterReturnStep = (
  { type, time, data }: EventOf<'order.return-opened' | 'order.return-received' | 'order.return-cancelled'>,
  { returns = [] }: Order,
): Partial<Order> => {
  const { number, lines } = data;
  if (type === 'order.return-opened') {
    const opened: Return = {
      number,
      status: 'open',
      lines,
      received: [],
      reason: data.reason,
      refund: null,
      openedAt: time,
      closedAt: null,
    };
    return { returns: [...returns, opened] };
  }
  const closing: Partial<Return> =
    type === 'order.return-received' ? { status: 'received', received: lines, refund: data.refund } : { status: 'cancelled' };
  return { returns: returns.map((each) => (each.number === number ? { ...each, ...closing, closedAt: time } : each)) };
};
