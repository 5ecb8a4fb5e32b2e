// A refund as the rules see it: its kind, its state, and the steps between states. `stored-refunds.ts` derives it from the stored payment.
import type { ChargeId } from '../payment.js';

/** Money that goes back to the customer, in whatever way. */
export interface Refund {
  readonly id: string;
  readonly kind: RefundKind;
  readonly state: RefundState;
  readonly amount: string;
  /** The charge whose money goes back. */
  readonly charge: ChargeId & { readonly currency: string };
  /** Whether that charge is a surplus, and not the money that paid the order. */
  readonly isOfSurplus: boolean;
  /**
   * The id under which we request the refund from the gateway. Undefined if we know the refund only from the gateway's report, because
   * a request would then make a second refund.
   */
  readonly requestId: string | undefined;
  /** How often the gateway has refused it. The count is part of the idempotency key, so a refused refund can be requested again. */
  readonly refusals: number;
  /** Why it has stopped. */
  readonly failureCode: string | undefined;
  /** Why the gateway holds it while it is pending. */
  readonly pendingReason: string | null;
  /** The reason that its events give. */
  readonly reason: string;
  /** Which cancellation or return of the order a refund for items belongs to. */
  readonly number: number | undefined;
  readonly createdAt: string;
}

export type RefundKind =
  | 'by-admin'
  | 'order-cancelled'
  | 'items' // For cancelled or returned items.
  | 'surplus' // Of a second or wrong charge.
  | 'manual-surplus' // Of a transfer that was not due. The gateway knows nothing of that money.
  | 'made-at-gateway' // For example, in the provider's dashboard.
  | 'dispute-loss'; // What the bank took in a lost dispute. It has the id of the dispute.

const pending = [
  'requested', // We send it to the gateway, and follow it there.
  'waiting-for-dispute', // As `requested`, but nothing is sent while a chargeback is open. The gateway may have it already.
  'reported', // We have not requested it, so we only follow it.
] as const;

const repeatable = [
  'refused-for-dispute', // The gateway refused it because of a dispute. It resumes without an admin.
  'stopped-by-loss', // A lost dispute may have paid for the same thing.
  'uncertain', // We do not know its outcome, so the gateway may still pay it.
  'stopped', // For any other reason.
] as const;

/** These refunds are cases for an admin. A refund is paid by hand if the gateway never had the money. */
const stopped = [...repeatable, 'to-pay-by-hand'] as const;

export type RefundState = (typeof pending)[number] | (typeof stopped)[number] | 'paid' | 'paid-elsewhere';

type RefundStep = 'pay' | 'resume' | 'fail' | 'stop' | 'retry' | 'confirm' | 'discard';

interface Transition {
  readonly from: readonly RefundState[];
  readonly to: readonly (RefundState | 'removed')[];
}

export const transitions: Record<RefundStep, Transition> = {
  // The gateway is the truth, so what it says overrules a stop. A bank can also reject a refund that was paid.
  pay: { from: [...pending, ...stopped], to: ['paid'] },
  resume: { from: [...pending, ...stopped], to: pending },
  fail: { from: [...pending, ...stopped, 'paid'], to: repeatable },
  // We stop a refund if other money has gone back first, and may have paid for the same thing.
  stop: { from: ['requested', 'waiting-for-dispute', 'refused-for-dispute'], to: ['stopped', 'stopped-by-loss'] },
  // An admin repeats a stopped refund, records it as paid, or removes it.
  retry: { from: repeatable, to: ['requested', 'waiting-for-dispute'] },
  confirm: { from: stopped, to: ['paid-elsewhere'] },
  discard: { from: stopped, to: ['removed'] },
};

export const allows = ({ state }: Refund, step: RefundStep): boolean => transitions[step].from.includes(state);

export const isPending = ({ state }: Refund): boolean => pending.some((each) => each === state);

export const isStopped = ({ state }: Refund): boolean => stopped.some((each) => each === state);

export const isPaid = ({ state }: Refund): boolean => state === 'paid' || state === 'paid-elsewhere';

export const mayBePaidByGateway = (refund: Refund): boolean => isPending(refund) || refund.state === 'uncertain';

/** Whether we have asked for a refund, whatever its state is now. */
export const hasRequest = ({ requestId }: Refund): boolean => requestId !== undefined;

/** Whether refunds of this kind begin at the gateway, and so have the gateway's ids. */
export const beginsAtGateway = (kind: RefundKind): boolean => kind === 'made-at-gateway' || kind === 'dispute-loss';

/** The failure codes that have a meaning for the rules. Any other code is the gateway's own. */
export const failures = {
  disputed: 'charge_disputed',
  chargedBack: 'charged_back',
  /** Other money went back first, so only a part of this refund is left. */
  reduced: 'amount_reduced',
  /** The gateway cannot say what became of our request. */
  unknown: 'outcome_unknown',
  /** The refund left the gateway's report before it was paid. Some gateways delete a refund that is cancelled. */
  notReported: 'not_reported',
  /** The shop no longer has the provider that took the money. */
  providerGone: 'provider_gone',
} as const;
