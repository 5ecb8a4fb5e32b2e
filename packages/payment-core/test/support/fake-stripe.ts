import { EventEmitter, once } from 'node:events';
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { createServer as createTlsServer, type ServerOptions } from 'node:https';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { type Answer, type Form, invalid, refused, StripeObjects } from './stripe-objects.js';
import { listPage, refuseParameters } from './stripe-requests.js';
import { StripeSessions } from './stripe-sessions.js';
import { StripeWebhooks } from './stripe-webhooks.js';

interface Fault {
  /** Matches method and path. */
  readonly request: RegExp;
  /** Before or after the request is carried out. */
  readonly when: 'before' | 'after';
  /** Closes the connection, sends no answer until `resume`, answers 500, or answers 402. */
  readonly how: 'disconnect' | 'hang' | 'error' | 'decline';
  times: number;
}

const faultAnswers: Partial<Record<Fault['how'], Answer>> = {
  error: refused(500, 'api_error', ''),
  decline: refused(402, 'card_error', 'processing_error'),
};

export const secretKey = 'sk_test_fake';

/** A local HTTP server with the part of Stripe's API that our adapter needs. */
export class FakeStripe {
  readonly webhooks = new StripeWebhooks();
  readonly objects = new StripeObjects(this.webhooks.announce);
  readonly sessions = new StripeSessions(this.objects, this.webhooks.announce);
  /** The idempotency keys of all requests for refunds. */
  readonly refundKeys = new Set<string>();
  /** Requests that the key may not make: all with 401, as after it was revoked, or some with 403. */
  refusesKey: { readonly request: RegExp; readonly status: 401 | 403 } | undefined;
  /** Requests that get the status 429 this many more times. Stripe refuses them before it looks at their idempotency key. */
  isBusy: { readonly request: RegExp; readonly code: 'rate_limit' | 'lock_timeout'; times: number } | undefined;
  /** Each as `METHOD URL`, with the version of the API that it asked for. */
  readonly requests: { readonly request: string; readonly version: unknown }[] = [];
  private readonly runningKeys = new Set<unknown>();
  private readonly answers = new Map<string, { readonly request: string; readonly answer: Answer }>();
  private readonly faults: Fault[] = [];
  private readonly hanging = new EventEmitter().setMaxListeners(0);
  private readonly server: Server;

  private constructor(private readonly tls: ServerOptions | undefined) {
    this.server = tls ? createTlsServer(tls) : createServer();
    this.server.on('request', (request, response) => void this.serve(request, response));
  }

  static async listen(tls?: ServerOptions): Promise<FakeStripe> {
    const stripe = new FakeStripe(tls);
    stripe.server.listen(0, '127.0.0.1');
    await once(stripe.server, 'listening');
    return stripe;
  }

  get url(): URL {
    return new URL(`${this.tls ? 'https' : 'http'}://127.0.0.1:${(this.server.address() as AddressInfo).port}`);
  }

  /** Stripe's library repeats a request once when its connection is closed, so the fault must happen twice. */
  failNext(request: RegExp, when: Fault['when'], how: Fault['how']): void {
    this.faults.push({ request, when, how, times: how === 'disconnect' ? 2 : 1 });
  }

  /** Lets the next such request hang, and resolves when it does. */
  async hangNext(request: RegExp, when: Fault['when']): Promise<void> {
    this.failNext(request, when, 'hang');
    await once(this.hanging, 'began');
  }

  /** Resolves when a request is refused because another with its key is running. */
  async keyConflict(): Promise<void> {
    await once(this.hanging, 'conflict');
  }

  /** Resolves when a hanging request has been carried out. */
  async resume(): Promise<void> {
    const done = once(this.hanging, 'done');
    this.hanging.emit('resume');
    await done;
  }

  forgetKeys(): void {
    this.answers.clear();
  }

  async close(): Promise<void> {
    this.hanging.emit('resume');
    this.server.closeAllConnections();
    this.server.close();
    await once(this.server, 'close');
  }

  private async serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const sent = await text(request);
    if (request.url?.startsWith('/pay/')) return this.sessions.servePage(request, sent, response);
    const fault = this.faults.find(
      ({ request: failing, times }) => times > 0 && failing.test(`${request.method} ${request.url}`),
    );
    if (fault) fault.times -= 1;
    const isConnected = async (when: Fault['when']): Promise<boolean> => {
      if (fault?.when !== when) return true;
      if (fault.how === 'error' || fault.how === 'decline') return true;
      if (fault.how === 'hang') await this.hang(request);
      else request.socket.destroy();
      return fault.how === 'hang';
    };
    if (!(await isConnected('before'))) return;
    const isKnown = this.answers.has(String(request.headers['idempotency-key']));
    const { status, body } = this.answer(request, sent, fault);
    if (!(await isConnected('after'))) return;
    const headers = {
      'Content-Type': 'application/json',
      'Request-Id': 'req_1',
      ...(isKnown && { 'Idempotent-Replayed': 'true' }),
    };
    response.writeHead(status, headers);
    response.end(JSON.stringify(body));
    if (fault?.how === 'hang') this.hanging.emit('done');
  }

  private async hang({ url, headers }: IncomingMessage): Promise<void> {
    // Other requests hang on the network, where they hold no key.
    if (url === '/v1/checkout/sessions') this.runningKeys.add(headers['idempotency-key']);
    const resumed = once(this.hanging, 'resume');
    this.hanging.emit('began');
    await resumed;
    this.runningKeys.clear();
  }

  private answer({ method, url = '', headers }: IncomingMessage, sent: string, fault: Fault | undefined): Answer {
    this.requests.push({ request: `${method} ${url}`, version: headers['stripe-version'] });
    if (this.isBusy?.times && this.isBusy.request.test(`${method} ${url}`)) {
      this.isBusy.times -= 1;
      return invalid(this.isBusy.code, 429);
    }
    if (headers.authorization !== `Bearer ${secretKey}`) return invalid('api_key_expired', 401);
    if (this.refusesKey?.request.test(`${method} ${url}`)) return invalid('', this.refusesKey.status);
    if (!headers['stripe-version']) return invalid('parameter_missing');
    const { pathname, searchParams } = new URL(url, 'http://stripe');
    const form = Object.fromEntries(method === 'GET' ? searchParams : new URLSearchParams(sent));
    const refusal = refuseParameters(`${method} ${pathname}`, form);
    if (refusal) return refusal;
    if (method === 'GET') return this.read(pathname, searchParams);
    const key = String(headers['idempotency-key']);
    const request = `${pathname}?${sent}`;
    if (pathname === '/v1/refunds') this.refundKeys.add(key);
    if (this.runningKeys.has(key)) {
      this.hanging.emit('conflict');
      return refused(409, 'idempotency_error', 'idempotency_key_in_use');
    }
    const known = this.answers.get(key);
    if (known && known.request !== request) return refused(400, 'idempotency_error', '');
    if (known) return known.answer;
    const write = (): Answer => this.write(pathname, form);
    const failure = fault && faultAnswers[fault.how];
    if (failure && fault.when === 'after') write();
    const answer = failure ?? write();
    this.answers.set(key, { request, answer });
    return answer;
  }

  private read(path: string, query: URLSearchParams): Answer {
    if (path === '/v1/payment_intents/search') return listPage(this.objects.search(query.get('query') ?? ''), query);
    if (path === '/v1/payment_intents') return listPage([...this.objects.intents.values()], query);
    if (path === '/v1/refunds') return listPage(this.objects.refundsOf(query.get('payment_intent') ?? ''), query);
    if (path === '/v1/events') return listPage(this.webhooks.list(query), query);
    if (path === '/v1/disputes') return listPage(this.objects.disputesOf(query.get('payment_intent') ?? ''), query);
    if (path === '/v1/checkout/sessions') return listPage(this.sessions.since(Number(query.get('created[gte]'))), query);
    if (path.startsWith('/v1/checkout/sessions/'))
      return this.sessions.retrieve(path.replace('/v1/checkout/sessions/', ''), query.get('expand[0]'));
    return this.objects.intent(path.replace('/v1/payment_intents/', ''));
  }

  private write(path: string, form: Form): Answer {
    const [, , resource, id = '', action = ''] = path.replace('/checkout/', '/').split('/');
    switch (`${resource}/${action}`) {
      case 'payment_intents/':
        return this.objects.createIntent(form);
      case 'payment_intents/confirm':
        return this.objects.confirm(id, form);
      case 'payment_intents/cancel':
        return this.objects.cancel(id);
      case 'payment_methods/':
        return this.objects.createMethod(form);
      case 'refunds/':
        return this.objects.createRefund(form);
      case 'sessions/':
        return this.sessions.create(form, this.url);
      case 'sessions/expire':
        return this.sessions.expire(id);
      default:
        return invalid('resource_missing', 404);
    }
  }
}
