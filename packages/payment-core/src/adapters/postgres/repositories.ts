import { EventSourcedRepository, type PostgresUnitOfWork, type Projected, toViewRow } from '@ordermill/eventing/event-sourcing';
import type { CreditRepository, PaymentRepository } from '../../application/ports/repositories.js';
import { announceFailures } from '../../domain/collecting/failures.js';
import { undecidedSinceOf } from '../../domain/collecting/processing.js';
import { imbalanceOf } from '../../domain/balance/unbalanced-case.js';
import { type Credit, type CreditEvent, evolveCredit } from '../../domain/credit.js';
import type { PaymentEvent } from '../../domain/events.js';
import { evolve } from '../../domain/evolve.js';
import type { PaymentState } from '../../domain/payment.js';
import { timersAfter } from './follow-up-timers.js';
import { failureCategory } from './internal-events.js';
import { type PaymentRow, paymentView } from './payment-queries.js';

export const paymentStreams: Projected<PaymentState, PaymentEvent, PaymentRow> = {
  category: 'payment',
  initial: undefined,
  evolve,
  view: paymentView,
  toRow: (payment) =>
    payment && {
      ...toViewRow(payment),
      processingSince: toDate(payment.processingSince),
      processingVersion: payment.processingSince ? payment.version : null,
      undecidedSince: toDate(undecidedSinceOf(payment)),
      imbalance: imbalanceOf(payment) ?? null,
    },
};

const toDate = (time: string | undefined): Date | null => (time === undefined ? null : new Date(time));

export class PostgresPaymentRepository
  extends EventSourcedRepository<PaymentState, PaymentEvent, PaymentRow>
  implements PaymentRepository
{
  constructor(private readonly transactions: PostgresUnitOfWork) {
    super(transactions, { ...paymentStreams, timers: timersAfter });
  }

  /** A decided payment is never taken from the cache. An erasure rewrites its events without a new version, so the commit would not notice. */
  override change(orderId: string, decide: (payment: PaymentState) => readonly PaymentEvent[]): Promise<PaymentState> {
    return this.transactions.run(async (transaction) => {
      const stream = await this.transactions.stream(transaction, `${paymentStreams.category}-${orderId}`);
      if (stream.events.some(({ type }) => decisions.has(type))) await this.transactions.refresh(stream);
      let newEvents: readonly PaymentEvent[] = [];
      const payment = await super.change(orderId, (state) => {
        newEvents = decide(state);
        return newEvents;
      });
      const failures = payment ? announceFailures(payment, newEvents) : [];
      if (failures.length > 0) {
        const failureStream = await this.transactions.stream(transaction, `${failureCategory}-${orderId}`);
        this.transactions.append(transaction, failureStream, orderId, failures);
      }
      return payment;
    });
  }

  inOwnTransaction<Result>(work: () => Promise<Result>): Promise<Result> {
    return this.transactions.inOwnTransaction(() => this.transactions.run(work));
  }

  isInHandler(): boolean {
    return this.transactions.isInHandler();
  }
}

const decisions: ReadonlySet<string> = new Set(['payment.confirmed', 'payment.declined', 'payment.voided']);

export class PostgresCreditRepository extends EventSourcedRepository<Credit, CreditEvent, never> implements CreditRepository {
  constructor(unitOfWork: PostgresUnitOfWork) {
    super(unitOfWork, { category: 'credit', initial: undefined, evolve: evolveCredit, summary: 'carriedOver' });
  }
}
