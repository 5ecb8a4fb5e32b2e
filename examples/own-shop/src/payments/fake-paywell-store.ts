import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import type { PaywellActivity, PaywellPayment } from './paywell-api.js';

export interface FakePayment extends PaywellPayment {
  readonly returnUrl: string;
  readonly expiresAt: string;
  /** The amounts that have gone back. */
  readonly refunds: string[];
  /** A test opens a chargeback by adding it here. */
  readonly activity: PaywellActivity;
}

/** What the fake of Paywell remembers. With a file, it survives a restart. */
export class FakePaywellStore {
  /** By id. */
  readonly payments: Map<string, FakePayment>;
  /** By idempotency key. */
  readonly answers: Map<string, { readonly id: string }>;
  /** The port in the addresses of the payment pages. */
  port: number;

  constructor(private readonly file?: string) {
    const saved = file && existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : {};
    this.payments = new Map(saved.payments);
    this.answers = new Map(saved.answers);
    this.port = saved.port ?? 0;
  }

  /** Is synchronous, so that no request sees an unsaved change. The file is replaced in one step, so a kill cannot leave half of it. */
  save(): void {
    if (!this.file) return;
    const draft = `${this.file}.${process.pid}`;
    mkdirSync(dirname(this.file), { recursive: true });
    writeFileSync(draft, JSON.stringify({ port: this.port, payments: [...this.payments], answers: [...this.answers] }), {
      flush: true,
    });
    renameSync(draft, this.file);
  }
}
