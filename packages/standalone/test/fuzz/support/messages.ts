import { catalog, type EventType } from '@ordermill/contracts';
import { topologyOf } from '@ordermill/service-kit/internal';
import type { Options } from 'amqplib';
import fc from 'fast-check';
import { mutatedBytes, mutatedFields, nested, oddText, oddValue } from './values.js';

const time = '2026-01-02T03:04:05.678Z';
const charge = { userId: 'mallory', amount: '207.00', currency: 'EUR' };
const decision = { policy: 'always', reason: 'because', seed: null };

const part = { ...charge, number: 1, lines: [{ line: 0, quantity: 1 }] };
const refundedPart = { ...part, refund: '1.00', kept: '0.00', noGoodsLeft: true };

const dataOf: Readonly<Record<EventType, object>> = {
  'order.created': {
    ...charge,
    description: 'test',
    items: [{ name: 'a', price: '1.00', quantity: 1 }],
    paymentMode: 'auto',
    discount: '0.00',
  },
  'order.discounted': { ...charge, description: 'test', paymentMode: 'auto', voucherCode: 'AAAA-BBBB-CCCC', discount: '5.00' },
  'order.confirmed': charge,
  'order.sent': { ...charge, discount: '0.00' },
  'order.held': { ...charge, disputeId: 'du_1' },
  'order.released': { ...charge, disputeId: 'du_1' },
  'order.shipment-changed': { ...charge, shipment: { carrier: 'Post', trackingNumber: null, trackingUrl: null } },
  'order.delivered': charge,
  'order.address-changed': charge,
  'order.customer-changed': charge,
  'order.cancelled': { ...charge, discount: '0.00', reason: 'whim' },
  'order.items-cancelled': refundedPart,
  'order.parcel-sent': part,
  'order.parcel-tracking-changed': part,
  'order.parcel-delivered': part,
  'order.return-opened': { ...part, reason: null },
  'order.return-received': refundedPart,
  'order.found-unpaid': charge,
  'order.return-cancelled': part,
  'payment.requested': { ...charge, paymentMode: 'auto', expiresAt: null },
  'payment.confirmed': { ...charge, decision },
  'payment.confirmation-withdrawn': { ...charge, reference: 'transfer 7' },
  'payment.reconfirmed': charge,
  'payment.processing-failed': { ...charge, providerReason: null, expiresAt: null },
  'payment.declined': { ...charge, decision },
  'payment.refunded': { ...charge, refundId: 'r1', reason: 'whim' },
  'payment.refund-failed': { ...charge, refundId: 'r1', code: 'declined', reason: 'whim' },
  'payment.reversed': { ...charge, reason: 'requested' },
  'payment.disputed': { ...charge, disputeId: 'du_1', reason: 'fraudulent' },
  'payment.dispute-closed': { ...charge, disputeId: 'du_1', outcome: 'won', reversed: false },
  'payment.voided': { ...charge, reason: 'whim' },
  'voucher.issued': { ...charge, code: 'AAAA-BBBB-CCCC', expiresAt: time },
  'voucher.redeemed': { ...charge, code: 'AAAA-BBBB-CCCC' },
  'voucher.rejected': { code: 'AAAA-BBBB-CCCC', userId: 'mallory', reason: 'unknown' },
  'voucher.released': { ...charge, code: 'AAAA-BBBB-CCCC', reason: 'whim' },
  'voucher.revoked': { ...charge, code: 'AAAA-BBBB-CCCC', reason: 'whim' },
  'voucher.expired': { ...charge, code: 'AAAA-BBBB-CCCC' },
};

const eventTypes = Object.keys(dataOf) as readonly EventType[];

/** A valid CloudEvent about an unknown order. */
const eventOf = (type: EventType) =>
  fc.record({ id: fc.uuid(), subject: fc.uuid() }).map(({ id, subject }) => ({
    specversion: '1.0',
    id,
    source: `/${type.split('.')[0]}`,
    type,
    subject,
    time,
    datacontenttype: 'application/json',
    dataschema: `https://ordermill.dev/schemas/${type}/v1`,
    data: dataOf[type],
    correlationid: id,
    sequence: '1',
  }));

const wrongPayments = [
  { amount: '206.99' },
  { amount: '0.00' },
  { amount: '20700' },
  { amount: '207.001' },
  { amount: '999999999999999.9999' },
  { currency: 'USD' },
  { currency: 'JPY' },
  { currency: 'XXX' },
];

/** A payment of one of these orders, of 207.00 EUR each, with a wrong amount or currency. */
const wrongPayment = (victims: readonly string[]) =>
  fc
    .tuple(eventOf('payment.confirmed'), fc.constantFrom(...victims), fc.constantFrom(...wrongPayments))
    .map(([event, subject, wrong]) => ({ ...event, subject, data: { ...event.data, ...wrong } }));

export interface FuzzMessage {
  readonly exchange: string;
  readonly routingKey: string;
  readonly body: Buffer;
  readonly options: Options.Publish;
  /** The reason of the dead letter, if it is certain. */
  readonly reason?: string;
}

const { services } = topologyOf(catalog);

/** The services that receive a message. */
export const receiversOf = ({ exchange, routingKey }: FuzzMessage): readonly string[] =>
  Object.keys(services).filter((service) =>
    exchange === '' ? routingKey === `ordermill.${service}` : services[service]?.some((key) => key === '#' || key === routingKey),
  );

type Content = Pick<FuzzMessage, 'body' | 'reason'> & { readonly type?: string };

const bytesOf = (value: unknown): Buffer => Buffer.from(JSON.stringify(value));
const anyType = fc.constantFrom(...eventTypes);
const anyEvent = anyType.chain(eventOf);
const content =
  (reason?: string) =>
  (value: unknown): Content => ({ body: bytesOf(value), ...(reason === undefined ? {} : { reason }) });

const mebibyte = 1024 * 1024;
const deep = fc.constantFrom(10, 1_000, 100_000).map(nested);
const unknownType = fc.oneof(
  fc.constantFrom('stock.frobbed', '__proto__', 'constructor', 'ORDER.CREATED', '#', 'stock.*'),
  fc.string({ minLength: 1, maxLength: 20 }).map((text) => `x.${text}`),
);
const unlessMutated = ({ type, ...event }: Readonly<Record<string, unknown>>) => ({ ...event, type });

const contents = (victims: readonly string[]): fc.Arbitrary<Content> =>
  fc.oneof(
    { weight: 100, arbitrary: anyEvent.map((event) => ({ body: bytesOf(event), type: event.type })) },
    { weight: 100, arbitrary: wrongPayment(victims).map((event) => ({ body: bytesOf(event), type: event.type })) },
    { weight: 200, arbitrary: mutatedFields(anyEvent.map(unlessMutated)).map(content()) },
    {
      weight: 200,
      arbitrary: anyEvent.chain((event) =>
        mutatedFields(fc.constant({ ...event.data })).map((data) => ({ body: bytesOf({ ...event, data }), type: event.type })),
      ),
    },
    { weight: 100, arbitrary: mutatedBytes(anyEvent.map(bytesOf)).map((body) => ({ body })) },
    {
      weight: 80,
      arbitrary: fc
        .tuple(anyEvent, unknownType)
        .map(([event, type]) => ({ ...event, type }))
        .map(content('unknown_type')),
    },
    { weight: 80, arbitrary: fc.oneof(oddValue, fc.array(oddValue, { maxLength: 4 })).map(content('invalid')) },
    {
      weight: 60,
      arbitrary: fc
        .uint8Array({ maxLength: 300 })
        .map((bytes) => ({ body: Buffer.concat([Buffer.from([0xff]), bytes]), reason: 'unparseable' })),
    },
    {
      weight: 20,
      arbitrary: fc
        .constantFrom('', '\0', '{', '[1,', '{"specversion":"1.0"', '\uFEFF{}x')
        .map((text) => ({ body: Buffer.from(text), reason: 'unparseable' })),
    },
    { weight: 20, arbitrary: deep.map((text) => ({ body: Buffer.from(text), reason: 'invalid' })) },
    {
      weight: 10,
      arbitrary: fc.tuple(anyEvent, deep).map(([event, text]) => ({
        body: Buffer.from(JSON.stringify({ ...event, data: 0 }).replace('"data":0', `"data":${text}`)),
        reason: 'invalid',
      })),
    },
    {
      weight: 2,
      arbitrary: fc
        .integer({ min: 2 * mebibyte + 1, max: 4 * mebibyte })
        .map((length) => ({ body: Buffer.alloc(length, 0x20), reason: 'too_large' })),
    },
  );

const death = {
  count: 1_000_000,
  reason: 'expired',
  queue: 'ordermill.order',
  exchange: 'ordermill.events',
  'routing-keys': ['x'],
};
const header = fc.oneof(
  fc.tuple(fc.constant('x-ordermill-rounds'), fc.constantFrom(-1, 0, 3, 1_000_000_000, 1.5, '7', true, {})),
  fc.tuple(
    fc.constantFrom(
      'x-ordermill-exchange',
      'x-ordermill-routing-key',
      'x-ordermill-origin',
      'x-ordermill-reason',
      'x-ordermill-tries',
    ),
    fc.oneof(oddText, fc.constantFrom(7, true, {}, [1])),
  ),
  fc.tuple(
    fc.constantFrom('x-death', 'x-first-death-queue', 'x-delivery-count', 'x-acquired-count', 'x-retry'),
    fc.constantFrom([death], [], {}, 'x', -1, 1_000_000),
  ),
  fc.tuple(
    fc
      .string({ unit: 'grapheme-ascii', minLength: 1, maxLength: 20 })
      .filter((name) => name.toUpperCase() !== 'CC' && name.toUpperCase() !== 'BCC'),
    oddText,
  ),
);

const maxCharacters = 60; // of at most 4 bytes, in 255
const short = oddText.map((text) => Buffer.from(Array.from(text).slice(0, maxCharacters).join('')).toString());

// Unknown types are parked at once: they have waited long enough for a newer replica.
const waitedLongEnough = ['x-ordermill-first-failed-at', '2026-01-01T00:00:00Z'] as const;

const properties: fc.Arbitrary<Options.Publish> = fc.record(
  {
    contentType: fc.oneof(fc.constantFrom('application/cloudevents+json', 'text/plain', 'application/octet-stream'), short),
    contentEncoding: fc.constantFrom('gzip', 'utf-16', 'base64'),
    headers: fc.array(header, { maxLength: 4 }).map((entries) => Object.fromEntries([...entries, waitedLongEnough])),
    messageId: short,
    type: short,
    correlationId: short,
    appId: short,
    replyTo: short,
    timestamp: fc.constantFrom(0, 1, 2 ** 31, 2 ** 40, 2 ** 52),
    priority: fc.integer({ min: 0, max: 255 }),
    expiration: fc.constantFrom('0', '1', '1000', '4294967295'),
    persistent: fc.boolean(),
  },
  { requiredKeys: ['headers'] },
);

const target = ({ type }: Content): fc.Arbitrary<Pick<FuzzMessage, 'exchange' | 'routingKey'>> => {
  const key = fc.oneof(
    { weight: 8, arbitrary: fc.constant(type ?? 'payment.confirmed') },
    { weight: 2, arbitrary: anyType },
    { weight: 1, arbitrary: short },
  );
  return fc.oneof(
    { weight: 3, arbitrary: key.map((routingKey) => ({ exchange: 'ordermill.events', routingKey })) },
    {
      weight: 1,
      arbitrary: fc
        .constantFrom(...Object.keys(services))
        .map((service) => ({ exchange: '', routingKey: `ordermill.${service}` })),
    },
  );
};

/** Any messages, some of them repeated. */
export const messages = (victims: readonly string[]): fc.Arbitrary<readonly FuzzMessage[]> =>
  contents(victims)
    .chain((what) => fc.tuple(fc.constant(what), target(what), properties))
    .chain(([{ body, reason }, to, options]) =>
      fc
        .constantFrom(1, 1, 1, 1, 1, 3)
        .map((times) =>
          Array.from({ length: times }, () => ({ ...to, body, options, ...(reason === undefined ? {} : { reason }) })),
        ),
    );
