import { randomUUID } from 'node:crypto';
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Stripe } from 'stripe';
import { type Announce, type Answer, type Form, invalid, metadataOf, refused, type StripeObjects } from './stripe-objects.js';
import { invalidParameter } from './stripe-requests.js';

type Session = Pick<
  Stripe.Checkout.Session,
  'id' | 'object' | 'url' | 'status' | 'payment_status' | 'amount_total' | 'currency' | 'metadata' | 'created' | 'expires_at'
> & { readonly payment_intent: string | null };

/** Checkout sessions in memory, and their pages. */
export class StripeSessions {
  /** What each session was created with. */
  readonly forms = new Map<string, Form>();
  /** For a test that moves the shop's clock, because a session must expire within a day. */
  clockAheadMs = 0;
  /** Whether the account uses Managed Payments unless a request turns that off, as some new accounts do. */
  isManagedByDefault = false;
  private readonly sessions = new Map<string, Session>();

  constructor(
    private readonly objects: StripeObjects,
    private readonly announce: Announce,
  ) {}

  create(form: Form, origin: URL): Answer {
    const created = Math.floor((Date.now() + this.clockAheadMs) / 1_000);
    const expiresAt = Number(form['expires_at']);
    const amount = Number(form['line_items[0][price_data][unit_amount]']) * Number(form['line_items[0][quantity]']);
    if (form['mode'] !== 'payment' || !form['success_url'] || !amount) return invalid('parameter_missing');
    if (!(expiresAt >= created + 1_800 && expiresAt <= created + 86_400)) return invalidParameter('expires_at');
    // Managed Payments chooses the methods itself, and needs a tax code, which the fake does not know.
    if ((form['managed_payments[enabled]'] ?? String(this.isManagedByDefault)) === 'true') return invalidParameter();
    if (amount < 50) return invalid('amount_too_small');
    if (offeredMethods(form).length === 0) return invalidParameter('allowed_payment_method_types');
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

  retrieve(id: string, expand: string | null = null): Answer {
    const session = this.sessions.get(id);
    if (!session) return invalid('resource_missing', 404);
    const intent = expand === 'payment_intent' && this.objects.intents.get(session.payment_intent ?? '');
    return { status: 200, body: { ...session, ...(intent && { payment_intent: intent }) } };
  }

  since(time: number): readonly Session[] {
    return [...this.sessions.values()].filter(({ created }) => created >= time);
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
    const intent = this.createIntent(id, change);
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

  /** Completes a session with a direct debit, which is under way until `endDebit`. */
  startDebit(id: string): void {
    if (!offeredMethods(this.forms.get(id)).includes('sepa_debit')) throw new Error(`The session ${id} offers no debit`);
    this.objects.changeDebit(this.createIntent(id), 'processing');
    this.change(id, 'checkout.session.completed', { status: 'complete', url: null });
  }

  /** Completes a session with a payment slip, which is unpaid until `endDebit`. Returns the address of the slip. */
  issueSlip(id: string): string {
    const url = `https://slips.example/${id}`;
    this.objects.changeDebit(this.createIntent(id), 'requires_action', {
      type: 'multibanco_display_details',
      multibanco_display_details: { entity: '12345', reference: '123456789', expires_at: null, hosted_voucher_url: url },
    });
    this.change(id, 'checkout.session.completed', { status: 'complete', url: null });
    return url;
  }

  /** Ends the debit on the last page of an order. A failure changes nothing in the session itself. */
  endDebit(orderId: string, outcome: 'succeeded' | 'failed'): void {
    const session = this.of(orderId).at(-1);
    if (!session?.payment_intent) throw new Error(`Order ${orderId} has no debit`);
    const isPaid = outcome === 'succeeded';
    this.objects.changeDebit(session.payment_intent, isPaid ? 'succeeded' : 'requires_payment_method');
    this.change(session.id, `checkout.session.async_payment_${outcome}`, { payment_status: isPaid ? 'paid' : 'unpaid' });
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
    const fields = new URLSearchParams(sent);
    if (fields.has('iban')) this.startDebit(id);
    if (fields.has('iban') || (method === 'POST' && this.pay(id, {}, fields.get('number') ?? '')))
      return void response.writeHead(303, { Location: this.forms.get(id)?.['success_url'] }).end();
    const amount = `${(Number(session.amount_total) / 100).toFixed(2)} ${session.currency?.toUpperCase()}`;
    const forms: Form = {
      card: `<form method="post"><label>Card number <input name="number"></label><button>Pay ${amount}</button></form>`,
      sepa_debit: `<form method="post"><label>IBAN <input name="iban"></label><button>Debit ${amount}</button></form>`,
    };
    response.end(
      offeredMethods(this.forms.get(id))
        .map((name) => forms[name])
        .join(''),
    );
  }

  /** A session gets its intent when the customer tries to pay. */
  private createIntent(id: string, change: Partial<Session> = {}): string {
    const { amount_total: amount, currency } = { ...this.sessions.get(id), ...change };
    const forIntent = Object.entries(this.forms.get(id) ?? {})
      .filter(([name]) => name.startsWith('payment_intent_data['))
      .map(([name, value]) => [name.replace(/^payment_intent_data\[(\w+)\]/, '$1'), value] as const);
    const intent = idOf(
      this.objects.createIntent({ amount: String(amount), currency: currency ?? '', ...Object.fromEntries(forIntent) }),
    );
    Object.assign(this.sessions.get(id) ?? {}, { payment_intent: intent });
    return intent;
  }
}

const currenciesByMethod: Readonly<Record<string, readonly string[]>> = {
  ideal: ['eur'],
  sepa_debit: ['eur'],
  paypal: ['eur', 'gbp', 'usd', 'chf', 'czk', 'dkk', 'nok', 'pln', 'sek', 'aud', 'cad', 'hkd', 'nzd', 'sgd'],
};

/** The allowed methods that suit the currency. */
const offeredMethods = (form: Form = {}): readonly string[] => {
  const currency = form['line_items[0][price_data][currency]'] ?? '';
  return Object.entries(form)
    .flatMap(([name, method]) => (name.startsWith('allowed_payment_method_types[') ? method : []))
    .filter((method) => method === 'card' || currenciesByMethod[method]?.includes(currency));
};

const idOf = ({ body }: Answer): string => ('id' in body ? String(body.id) : '');
