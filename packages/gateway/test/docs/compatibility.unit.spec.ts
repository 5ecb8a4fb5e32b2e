import { lastRelease, readRecord } from '@ordermill/testbed';
import { expect } from 'chai';
import { asyncApi } from '../../src/docs/asyncapi.js';
import { openApi } from '../../src/docs/openapi.js';
import { asyncApiBreaks, openApiBreaks } from './breaking-changes.js';

const released = (name: string): unknown => JSON.parse(readRecord(lastRelease, name));
const http = openApi();
const events = asyncApi();

describe('Current API', () => {
  it(`is compatible with HTTP clients of ${lastRelease}`, () => {
    expect(openApiBreaks(released('openapi.json'), http)).to.deep.equal([]);
  });

  it(`is compatible with consumers of ${lastRelease}`, () => {
    expect(asyncApiBreaks(released('asyncapi.json'), events)).to.deep.equal([]);
  });
});

const orders = ['paths', '/api/orders'];
const placeOrder = ['components', 'schemas', 'PlaceOrder'];
const orderSchema = ['components', 'schemas', 'Order'];
const created = ['components', 'schemas', 'order.created', 'properties'];

describe('HTTP API compatibility', () => {
  const breaks = (...edits: readonly Edit[]) => openApiBreaks(http, edited(http, edits));

  const breaking: readonly (readonly [string, Edit])[] = [
    ['a path is removed', [orders, undefined]],
    ['a method is removed', [[...orders, 'get'], undefined]],
    ['a parameter is removed', [[...orders, 'get', 'parameters'], []]],
    ['a parameter accepts fewer values', [[...orders, 'get', 'parameters', '4', 'schema', 'enum'], ['created']]],
    ['a parameter has a lower maximum', [[...orders, 'get', 'parameters', '0', 'schema', 'maximum'], 50]],
    ['a parameter becomes required', [[...orders, 'get', 'parameters', '1', 'required'], true]],
    ['a field of a request is removed', [[...placeOrder, 'properties', 'description'], undefined]],
    ['a field of a request becomes required', [[...placeOrder, 'required'], ['amount']]],
    ['a field of a request has another type', [[...placeOrder, 'properties', 'description', 'type'], 'number']],
    ['a field of a request has fewer alternatives', [[...placeOrder, 'properties', 'amount', 'anyOf', '1'], { type: 'boolean' }]],
    ['a text of a request must be shorter', [[...placeOrder, 'properties', 'description', 'maxLength'], 100]],
    ['a text of a request must match a pattern', [[...placeOrder, 'properties', 'description', 'pattern'], '^a']],
    ['a field of a request accepts fewer values', [[...placeOrder, 'properties', 'paymentMode', 'enum'], ['auto']]],
    ['a field of a response is removed', [[...orderSchema, 'properties', 'discount'], undefined]],
    ['a field of a response becomes optional', [[...orderSchema, 'required'], ['id']]],
    [
      'a field of a response can be null',
      [
        [...orderSchema, 'properties', 'amount', 'type'],
        ['string', 'null'],
      ],
    ],
    ['a field of a response has another type', [[...orderSchema, 'properties', 'version', 'type'], 'string']],
    [
      'an item of a list has another type',
      [[...orderSchema, 'properties', 'items', 'items', 'properties', 'quantity', 'type'], 'string'],
    ],
    ['a successful status is removed', [[...orders, 'post', 'responses', '201'], undefined]],
    ['a header of a response is removed', [[...orders, 'post', 'responses', '201', 'headers', 'Location'], undefined]],
    ['a token becomes necessary', [['paths', '/health/live', 'get', 'security'], [{ bearer: [] }]]],
  ];
  for (const [what, edit] of breaking)
    it(`breaks if ${what}`, () => {
      expect(breaks(edit)).to.not.deep.equal([]);
    });

  const harmless: readonly (readonly [string, Edit])[] = [
    ['nothing changes', [['info', 'title'], 'Ordermill']],
    ['a path is added', [['paths', '/api/parcels'], { get: { security: [], responses: {} } }]],
    ['an optional parameter is added', [[...orders, 'post', 'parameters', '1'], { name: 'dryRun', in: 'query' }]],
    ['an optional field is added to a request', [[...placeOrder, 'properties', 'gift'], { type: 'boolean' }]],
    [
      'a field of a request accepts more values',
      [
        [...placeOrder, 'properties', 'paymentMode', 'enum'],
        ['auto', 'manual', 'later'],
      ],
    ],
    ['a text of a request can be longer', [[...placeOrder, 'properties', 'description', 'maxLength'], 1000]],
    ['a field is added to a response', [[...orderSchema, 'properties', 'gift'], { type: 'boolean' }]],
    ['a description changes', [[...orderSchema, 'properties', 'amount', 'description'], 'other']],
  ];
  for (const [what, edit] of harmless)
    it(`does not break if ${what}`, () => {
      expect(breaks(edit)).to.deep.equal([]);
    });
});

describe('Event compatibility', () => {
  const breaks = (...edits: readonly Edit[]) => asyncApiBreaks(events, edited(events, edits));
  const moreData: Edit = [[...created, 'data', 'properties', 'gift'], { type: 'boolean' }];
  const otherData: readonly (readonly Edit[])[] = [
    [moreData, [[...created, 'data', 'required', '8'], 'gift']],
    [[[...created, 'data', 'properties', 'description'], undefined]],
    [[[...created, 'data', 'properties', 'shippingAddress', 'anyOf', '0', 'properties', 'city'], undefined]],
    [[[...created, 'data', 'properties', 'shippingAddress', 'anyOf', '2'], { type: 'string' }]],
    [[[...created, 'data', 'properties', 'paymentMode', 'enum', '2'], 'later']],
    [[[...created, 'data', 'properties', 'items', 'items', 'properties', 'quantity', 'type'], 'string']],
  ];
  const versionOf = (version: number): Edit => [
    [...created, 'dataschema', 'const'],
    `https://ordermill.dev/schemas/order.created/v${version}`,
  ];

  it('breaks if a type is removed, data change without a new version, or the envelope changes', () => {
    expect(breaks([['channels', 'order.created'], undefined])).to.deep.equal(['order.created: removed']);
    for (const edits of otherData) expect(breaks(...edits)).to.deep.equal(['order.created: data changed without a new version']);
    expect(breaks(versionOf(1))).to.deep.equal(['order.created: older version']);
    expect(breaks([[...created, 'sequence'], undefined])).to.deep.equal(['order.created: sequence: removed']);
  });

  it('does not break if a type or an optional field is added, or data change with a new version', () => {
    expect(breaks([['channels', 'order.held'], {}])).to.deep.equal([]);
    expect(breaks(moreData)).to.deep.equal([]);
    for (const edits of otherData) expect(breaks(...edits, versionOf(3))).to.deep.equal([]);
  });
});

/** Sets the value at a path of keys, or removes it if it is undefined. */
type Edit = readonly [path: readonly string[], value: unknown];

type Tree = Record<string, unknown>;

const isTree = (value: unknown): value is Tree => typeof value === 'object' && value !== null;

const edited = (document: object, edits: readonly Edit[]): unknown => {
  const copy = structuredClone(document) as Tree;
  for (const [path, value] of edits) {
    let at = copy;
    for (const key of path.slice(0, -1)) {
      const next = at[key];
      if (!isTree(next)) throw new RangeError(`${path.join('/')}: no ${key}`);
      at = next;
    }
    const last = path.at(-1) ?? '';
    if (value === undefined) delete at[last];
    else at[last] = value;
  }
  return copy;
};
