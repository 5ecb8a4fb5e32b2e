import { operations } from '@ordermill/contracts';
import {
  approvalEventsOf,
  deriveErasureRules,
  erasedResponses,
  listMarkedFields,
  notPersonal,
  personal,
} from '@ordermill/contracts/internal';
import { orderModule } from '@ordermill/order-core';
import { paymentModule } from '@ordermill/payment-core';
import { voucherModule } from '@ordermill/voucher-core';
import { expect } from 'chai';
import { z } from 'zod';
import { erasureRules } from '../src/shop/erasure-sql.js';

const events = [orderModule, paymentModule, voucherModule]
  .flatMap(({ catalog }) => Object.values(catalog))
  .map(({ type, data }) => [type, data as z.ZodType] as const);

// The services store the responses to POST requests. That of `appendEvent` is the event of another producer, which has no schema.
const responses = Object.entries(operations)
  .filter(([id, { method, tag }]) => method === 'post' && tag !== 'Operations' && tag !== 'Session' && id !== 'appendEvent')
  .flatMap(([id, operation]) =>
    Object.values(operation.responses).flatMap(({ body }) => {
      const type = Object.keys(erasedResponses).find((name) => erasedResponses[name] === body);
      return body ? [[type ?? id, body] as const] : [];
    }),
  );

const stored = new Map([...events, ['%.order-rejected', approvalEventsOf('%').rejected.data], ...responses]);

const fields = [...stored].flatMap(([type, schema]) =>
  listMarkedFields(schema)
    .filter(({ isCovered }) => !isCovered)
    .map((field) => ({ ...field, type, label: `${type}: ${field.path.join('.')}` })),
);

const ruleFor = ({ type, path }: (typeof fields)[number]) =>
  [...(erasureRules.byType[type] ?? []), ...erasureRules.everywhere].find(({ name }) => name === path.at(-1));

const labelsOf = (found: typeof fields): readonly string[] => found.map(({ label }) => label);

describe('The marks of personal data', () => {
  it('are on every text field of an event or a stored response', () => {
    expect(labelsOf(fields)).to.include.members(['payment.attempted: label.email', 'order response: items.[].name']);
    expect(labelsOf(fields.filter(({ mark }) => !mark)), 'Wrap these in personal() or notPersonal()').to.deep.equal([]);
  });

  it('agree with what erasure does, although it finds fields by their names', () => {
    const wrong = fields.filter((field) => {
      const { mark, holds } = field;
      const rule = ruleFor(field);
      if (mark?.kind !== 'personal') return rule !== undefined;
      const { erasedAs = 'erased' } = mark;
      return rule?.holds !== holds || rule.erasedAs !== (holds === 'object' ? null : erasedAs);
    });
    expect(labelsOf(wrong), 'Rename these, or mark the other field of that name with onlyHere').to.deep.equal([]);
  });

  it('are only in responses that erasure looks for', () => {
    const known = new Set([...events.map(([type]) => type), '%.order-rejected', ...Object.keys(erasedResponses)]);
    const missed = fields.filter(({ type, mark }) => mark?.kind === 'personal' && !known.has(type));
    expect(labelsOf(missed), 'Add these responses to erasedResponses, and erase them in their core').to.deep.equal([]);
  });

  it('cover the names that 0.4.0 erased in any data, also for the archive, which knows no internal events', () => {
    const texts = {
      'description|name|email|phone|company|note|returnUrl|trackingNumber|trackingUrl': 'erased',
      brand: 'unknown',
      lastFour: '',
    };
    const objects = 'customer|shippingAddress|metadata|shipment';
    const released = [
      ...Object.entries(texts).flatMap(([names, erasedAs]) =>
        names.split('|').map((name) => ({ name, holds: 'text', erasedAs })),
      ),
      ...objects.split('|').map((name) => ({ name, holds: 'object', erasedAs: null })),
    ];
    expect(erasureRules.everywhere).to.include.deep.members(released);
    expect(deriveErasureRules().everywhere).to.have.deep.members(erasureRules.everywhere);
  });

  it('are missed wherever a schema can hold a text', () => {
    const schema = z.object({
      id: notPersonal(z.string()).min(1).nullable(),
      count: z.int(),
      gifts: z.array(z.object({ message: z.string().nullish() })),
      labels: z.record(z.string(), z.number()),
      either: z.union([z.number(), z.string()]),
      open: z.looseObject({}),
      trimmed: z.preprocess(String, z.string()),
    });
    const unmarked = listMarkedFields(schema).filter(({ mark }) => !mark);
    expect(unmarked.map(({ path }) => path.join('.'))).to.deep.equal([
      'gifts.[].message',
      'labels',
      'either',
      'open.*',
      'trimmed',
    ]);
  });

  it('are refused where erasure could not follow them', () => {
    for (const tags of [personal(z.array(z.string())), z.array(personal(z.string())), personal(z.number())])
      expect(() => deriveErasureRules({ 'order.tagged': z.object({ tags }) })).to.throw('of order.tagged cannot be erased');
  });
});
