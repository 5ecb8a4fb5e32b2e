import { randomUUID } from 'node:crypto';
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Stripe } from 'stripe';
import {
  type Announce,
  type Answer,
  type Form,
  invalid,
  list,
  metadataOf,
  refused,
  type StripeObjects,
} from './stripe-objects.js';

type Session = Pick<
  Stripe.Checkout.Session,
  | 'id'
  | 'object'
  | 'url'
  | 'status'
  | 'payment_status'
  | 'payment_intent'
  | 'amount_total'
  | 'currency'
  | 'metadata'
  | 'created'
  | 'expires_at'
>;

/** Checkout sessions in memory, and their pages. */
export class StripeSessions {
  /** What each session was created with. */
  readonly forms = new Map<string, Form>();
  private readonly sessions = new Map<string, Session>();

  constructor(
    private readonly objects: StripeObjects,
    private readonly announce: Announce,
  ) {}

  create(form: Form, origin: URL): Answer {
    const created = Math.floor(Date.now() / 1_000);
    const expiresAt = Number(form['expires_at']);
    const amount = Number(form['line_items[0][price_data][unit_amount]']) * Number(form['line_items[0][quantity]']);
    if (form['mode'] !== 'payment' || !form['success_url'] || !amount) return invalid('parameter_missing');
    if (!(expiresAt >= created + 1_800 && expiresAt <= created + 86_400)) return invalid('parameter_invalid_integer');
    if (amount < 50) return invalid('amount_too_small');
    if (form['customer_email']?.endsWith('.invalid'))
      return refused(400, 'invalid_request_error', 'email_invalid', '', { param: 'customer_email' });
    const id = `cs_${randomUUID()}`;
    this.forms.set(id, form);
    this.sessions.set(id, {
      id,
      object: 'checkout.session',
      url: new URL(`/pay/${id}`, origin).href,
      status: 'open',
      payment_status: 'unpaid',
      payment_intent: null,
      amount_total: amount,
      currency: form['line_items[0][price_data][currency]'] ?? null,
      metadata: metadataOf(form),
      created,
      expires_at: expiresAt,
    });
    return this.retrieve(id);
  }

  retrieve(id: string): Answer {
    const session = this.sessions.get(id);
    return session ? { status: 200, body: { ...session } } : invalid('resource_missing', 404);
  }

  since(time: number): Answer {
    return list([...this.sessions.values()].filter(({ created }) => created >= time));
  }

  expire(id: string): Answer {
    if (this.sessions.get(id)?.status !== 'open') return invalid('');
    this.change(id, 'checkout.session.expired', { status: 'expired', url: null });
    return this.retrieve(id);
  }

  forget(id: string): void {
    this.sessions.delete(id);
  }

  of(orderId: string): readonly Session[] {
    return [...this.sessions.values()].filter(({ metadata }) => metadata?.['orderId'] === orderId);
  }

  /** Charges a card, whatever the status of the session is. Returns false if the card is declined. */
  pay(id: string, change: Partial<Session> = {}, number = '4242424242424242'): boolean {
    const { amount_total: amount, currency } = { ...this.sessions.get(id), ...change };
    const forIntent = Object.entries(this.forms.get(id) ?? {})
      .filter(([name]) => name.startsWith('payment_intent_data['))
      .map(([name, value]) => [name.replace(/^payment_intent_data\[(\w+)\]/, '$1'), value] as const);
    const intent = idOf(
      this.objects.createIntent({ amount: String(amount), currency: currency ?? '', ...Object.fromEntries(forIntent) }),
    );
    const method = idOf(this.objects.createMethod({ 'card[number]': number }));
    if (this.objects.confirm(intent, { payment_method: method }).status !== 200) return false;
    this.change(id, 'checkout.session.completed', {
      status: 'complete',
      payment_status: 'paid',
      payment_intent: intent,
      url: null,
      ...change,
    });
    return true;
  }

  change(id: string, event: Stripe.Event.Type, change: Partial<Session>): void {
    const session = this.sessions.get(id);
    if (!session) throw new Error(`There is no session ${id}`);
    this.announce(event, Object.assign(session, change));
  }

  servePage({ method, url = '' }: IncomingMessage, sent: string, response: ServerResponse): void {
    const id = url.replace('/pay/', '');
    const session = this.sessions.get(id);
    response.setHeader('Content-Type', 'text/html');
    if (session?.status !== 'open') return void response.end('This page has expired.');
    if (method === 'POST' && this.pay(id, {}, new URLSearchParams(sent).get('number') ?? ''))
      return void response.writeHead(303, { Location: this.forms.get(id)?.['success_url'] }).end();
    const amount = `${(Number(session.amount_total) / 100).toFixed(2)} ${session.currency?.toUpperCase()}`;
    response.end(`<form method="post"><label>Card number <input name="number"></label><button>Pay ${amount}</button></form>`);
  }
}

const idOf = ({ body }: Answer): string => ('id' in body ? String(body.id) : '');
