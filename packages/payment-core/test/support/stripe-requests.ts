// The rules that hold for all of Stripe's API: which parameters it accepts, and how it pages lists.
import { type Answer, type Form, refused } from './stripe-objects.js';

const paging = ['limit', 'starting_after'];
const price = 'line_items[][price_data]';

/** Only the parameters that the fake knows. Before you add one, look it up in the types of Stripe's SDK. */
const knownParameters: Readonly<Record<string, readonly string[]>> = {
  'GET /v1/checkout/sessions': [...paging, 'created[gte]'],
  'GET /v1/checkout/sessions/ID': ['expand[]'],
  'GET /v1/disputes': [...paging, 'payment_intent'],
  'GET /v1/events': [...paging, 'created[gte]', 'types[]'],
  'GET /v1/payment_intents': [...paging, 'created[gte]'],
  'GET /v1/payment_intents/search': ['query'],
  'GET /v1/refunds': [...paging, 'payment_intent'],
  'POST /v1/checkout/sessions': [
    'adaptive_pricing[enabled]',
    'allowed_payment_method_types[]',
    'cancel_url',
    'client_reference_id',
    'customer_email',
    'expires_at',
    'line_items[][quantity]',
    `${price}[currency]`,
    `${price}[product_data][name]`,
    `${price}[unit_amount]`,
    'managed_payments[enabled]',
    'metadata[]',
    'mode',
    'payment_intent_data[description]',
    'payment_intent_data[metadata][]',
    'success_url',
  ],
  'POST /v1/payment_intents': ['allowed_payment_method_types[]', 'amount', 'currency', 'description', 'metadata[]'],
  'POST /v1/payment_intents/ID/confirm': ['error_on_requires_action', 'payment_method'],
  'POST /v1/payment_methods': ['card[cvc]', 'card[exp_month]', 'card[exp_year]', 'card[number]', 'type'],
  'POST /v1/refunds': ['amount', 'metadata[]', 'payment_intent'],
};

/** A part of https://docs.stripe.com/currencies. */
const currencies = new Set('aud bhd cad chf czk dkk eur gbp huf isk jpy kwd mga nok pln sek ugx usd'.split(' '));

/** Stripe checks the parameters before it carries out a request, and does not store such a refusal under the idempotency key. */
export const refuseParameters = (request: string, form: Form): Answer | undefined => {
  const route = request.replace(/(?<=\/(sessions|payment_intents)\/)(?!search$)[^/]+/, 'ID');
  for (const [param, value] of Object.entries(form)) {
    const name = param.replaceAll(/\[\d+\]|(?<=metadata\]?)\[\w+\]/g, '[]');
    if (!knownParameters[route]?.includes(name)) return invalidParameter(param, 'parameter_unknown');
    if (/\bcurrency\b/.test(name) && !currencies.has(value)) return invalidParameter(param);
    if (name === 'limit' && !(Number(value) >= 1 && Number(value) <= 100)) return invalidParameter(param);
  }
  return undefined;
};

export const invalidParameter = (param?: string, code?: string): Answer =>
  refused(400, 'invalid_request_error', '', '', { param, code });

/** One page of a list, newest first. */
export const listPage = (oldestFirst: readonly { readonly id: string }[], query: URLSearchParams): Answer => {
  const all = oldestFirst.toReversed();
  const start = all.findIndex(({ id }) => id === query.get('starting_after')) + 1;
  if (start === 0 && query.has('starting_after')) return invalidParameter('starting_after', 'resource_missing');
  const end = start + Number(query.get('limit') ?? 10);
  return { status: 200, body: { object: 'list', data: all.slice(start, end), has_more: end < all.length, url: '/v1' } };
};
