export interface RefundNote {
  readonly refundId: string;
  readonly note: string;
  /** The admin or service that wrote it. */
  readonly notedBy: string;
}

export abstract class RefundNotes {
  /** Stores the note in the current transaction. */
  abstract add(orderId: string, note: RefundNote): Promise<void>;
}

export abstract class RefundIds {
  /** The same order and key always give the same id, and no other order has it. Without a key, the id is new. */
  abstract create(orderId: string, idempotencyKey: string | undefined): string;
}
