import type { OrderResponse, Shipment } from '@ordermill/contracts';
import { IdempotentAction, isUnknown } from '../../api/request.js';
import { isPartlySent, orderName } from '../../format/words.js';
import { hasOtherRefund, isNothingPaid } from './refund-suggestion.js';
import { compact, readSlipCode, searchTextOf, whyOutdated } from './slip-code.js';
import { messageOf, recipientOf } from './words.js';

export interface ScanPorts {
  readonly search: (text: string) => Promise<readonly OrderResponse[]>;
  /** Sends the pieces that are left, unless the order has changed since it was read. */
  readonly send: (order: OrderResponse, shipment: Partial<Shipment>, idempotencyKey: string) => Promise<void>;
  readonly report: (result: ScanResult) => void;
  /** Called with the order that now waits for its label, if any. */
  readonly onWaiting: (order: OrderResponse | undefined) => void;
}

export interface ScanResult {
  readonly isSent: boolean;
  /** The order is sent, or may be, but somebody should check it before the parcel leaves. */
  readonly needsCheck?: boolean;
  readonly text: string;
}

export interface ScanSettings {
  /** Whether the carrier's label is scanned after each slip. */
  readonly withLabels: boolean;
  readonly carrier: string;
}

/**
 * Sends the orders whose slips are scanned. A scanner does not wait for answers, so scans are handled one after the other. After any
 * failure no order waits: the next label cannot become the tracking number of an earlier order.
 */
export class ScanSession {
  private waiting: OrderResponse | undefined;
  private queue = Promise.resolve();
  /** The requests whose outcome is unknown, by order id. The next scan of such an order repeats its request. */
  readonly unanswered = new Map<string, () => Promise<void>>();

  constructor(private readonly ports: ScanPorts) {}

  /** Never rejects: each failure is reported. */
  scan(typed: string, settings: ScanSettings): Promise<void> {
    // Labels in GS1 codes contain control characters.
    const code = typed.replaceAll(/[\p{Cc}\p{Cf}]/gu, '').trim();
    return code === '' ? this.queue : this.enqueue((waiting) => this.handle(code, waiting, settings));
  }

  sendWithoutLabel({ carrier }: ScanSettings): Promise<void> {
    return this.enqueue(async (waiting) => waiting && this.send(waiting, { carrier }));
  }

  /** Leaves the waiting order unsent. */
  skipOrder(): Promise<void> {
    return this.enqueue(() => Promise.resolve());
  }

  private enqueue(step: (waiting: OrderResponse | undefined) => Promise<void>): Promise<void> {
    this.queue = this.queue.then(async () => {
      const { waiting } = this;
      this.waiting = undefined;
      await step(waiting);
      this.ports.onWaiting(this.waiting);
    });
    return this.queue;
  }

  private async handle(code: string, waiting: OrderResponse | undefined, { withLabels, carrier }: ScanSettings): Promise<void> {
    const found = await this.search(code).catch((error: unknown) => {
      this.refuse(`${code} was not checked, and ${waiting ? orderName(waiting) : 'its order'} was not sent. ${messageOf(error)}`);
    });
    if (!found) return;
    const [order, other] = found.filter((each) => isSlipOf(each, code));
    if (order) {
      if (waiting && waiting.id !== order.id) this.refuse(`${titleOf(waiting)} was not sent: its label was not scanned.`);
      if (other) return this.refuse(`Several orders have the number ${code}. Choose the order in the list, and mark it as sent.`);
      const repeat = this.unanswered.get(order.id);
      if (repeat && order.status !== 'cancelled') return repeat();
      const obstacle = obstacleOf(order) ?? whyOutdated(order, readSlipCode(code)?.version);
      if (obstacle !== undefined) return this.refuse(`${titleOf(order)} ${obstacle}`);
      if (!withLabels) return this.send(order, {});
      this.waiting = order;
      return;
    }
    const labelled = found.find(({ shipment, parcels = [] }) =>
      [shipment, ...parcels].some((each) => compact(each?.trackingNumber ?? '') === compact(code)),
    );
    const unsent = waiting ? ` ${titleOf(waiting)} was not sent.` : '';
    if (labelled) return this.refuse(`The label ${code} belongs to ${titleOf(labelled)} already.${unsent}`);
    // A code that starts with # is a slip even if no order matches, so it is never a tracking number.
    if (waiting && !code.startsWith('#')) return this.send(waiting, { carrier, trackingNumber: code });
    const advice = withLabels ? 'Scan the slip first, then the label.' : 'To record labels, choose “Slip, then label”.';
    this.refuse(`No order has the number ${code}. ${advice}${unsent}`);
  }

  /** A label or a reference may look like the code of a slip. */
  private async search(code: string): Promise<readonly OrderResponse[]> {
    const found = await this.ports.search(searchTextOf(code));
    return searchTextOf(code) === code || found.some((order) => isSlipOf(order, code)) ? found : this.ports.search(code);
  }

  private async send(order: OrderResponse, shipment: Partial<Shipment>): Promise<void> {
    const tracking = shipment.trackingNumber ? `, with tracking number ${shipment.trackingNumber}` : '';
    const warning = refundWarning(order);
    const action = new IdempotentAction<void>();
    const run = (): Promise<void> => action.run((key) => this.ports.send(order, shipment, key));
    const attempt = async (): Promise<void> => {
      this.unanswered.delete(order.id);
      try {
        // A packer does not look at the screen, so a lost answer is asked for again at once.
        await run().catch((error: unknown) => (isUnknown(error) ? run() : Promise.reject(error as Error)));
        this.ports.report({ isSent: true, needsCheck: warning !== '', text: `${titleOf(order)} is sent${tracking}.${warning}` });
      } catch (error) {
        if (!isUnknown(error)) return this.refuse(`${titleOf(order)} is not marked as sent. ${messageOf(error)}`);
        this.unanswered.set(order.id, attempt);
        const text = `It is not known whether ${titleOf(order)} is marked as sent. Scan its slip again to find out. ${error.message}`;
        this.ports.report({ isSent: false, needsCheck: true, text });
      }
    };
    await attempt();
  }

  private refuse(text: string): void {
    this.ports.report({ isSent: false, text });
  }
}

const refundWarning = (order: OrderResponse): string => {
  if (isNothingPaid(order)) return ' Nothing is paid for it. Ask an admin before the parcel leaves.';
  return hasOtherRefund(order) ? ' It has a refund. Before the parcel leaves, check that it holds no refunded pieces.' : '';
};

export const titleOf = (order: OrderResponse): string => `${orderName(order)} for ${recipientOf(order)}`;

/** Slips that the storefront prints have its reference. */
const isSlipOf = (order: OrderResponse, code: string): boolean =>
  compact(orderName(order)) === readSlipCode(code)?.number ||
  [orderName(order), order.id, order.reference].some((name) => name && compact(name) === compact(code));

const obstacleOf = (order: OrderResponse): string | undefined => {
  const { status, onHold } = order;
  if (status === 'cancelled') return 'is cancelled. Do not send it.';
  if (status === 'created') return 'is not paid. Do not send it.';
  if (status !== 'confirmed' && !isPartlySent(order)) return 'was sent before. Check that you have not packed it twice.';
  return onHold ? 'is on hold. Do not send it.' : undefined;
};
