import { randomUUID } from 'node:crypto';
import { type Catalog, type CloudEvent, dataSchemaOf } from '@ordermill/eventing/event-sourcing';

const types = ['shop.opened', 'shop.closed', 'stock.moved', 'stock.item.counted', 'day.ended'] as const;
export type TestType = (typeof types)[number];

const numbered: Catalog[string]['data'] = {
  '~standard': {
    version: 1,
    vendor: 'ordermill',
    validate: (value) =>
      Number.isInteger((value as { readonly n?: unknown } | null)?.n)
        ? { value }
        : { issues: [{ message: 'must be an integer', path: ['n'] }] },
  },
};

export const testCatalog: Catalog = Object.fromEntries(
  types.map((type) => [type, { type, source: '/test', version: 1, data: numbered, upcasters: {}, consumers: [] }]),
);

export const testEvent = (type: TestType, subject: string, n: number): CloudEvent<{ readonly n: number }> => {
  const id = randomUUID();
  return {
    specversion: '1.0',
    id,
    source: '/test',
    type,
    subject,
    time: new Date().toISOString(),
    datacontenttype: 'application/json',
    dataschema: dataSchemaOf(type, 1),
    data: { n },
    correlationid: id,
    sequence: String(n),
  };
};

/** `count` events, distributed over the subjects and numbered from 0 within each subject. */
export const testEvents = (count: number, subjects: number): readonly CloudEvent[] =>
  Array.from({ length: count }, (_, index) =>
    testEvent('stock.moved', `subject-${index % subjects}`, Math.floor(index / subjects)),
  );
