import { expect } from 'chai';
import { z } from 'zod';
import { type CloudEvent, dataSchemaOf } from '../../src/core/event.js';
import { EventTypes } from '../../src/core/event-types.js';
import { InvalidValue } from '../../src/index.js';

const data = z.object({ cents: z.int() });
const eventOf = (type: string, dataschema: string): CloudEvent => ({ type, dataschema, data: { cents: 1 } }) as CloudEvent;

describe('EventTypes', () => {
  it('upcasts once for each attempt, even if the upcaster changes its argument', async () => {
    const toCents = (old: { cents: number }) => Object.assign(old, { cents: old.cents * 100 });
    const types = new EventTypes({ paid: { data, version: 2, upcasters: { 1: toCents } } });
    const event = eventOf('paid', dataSchemaOf('paid', 1));
    await types.read(event, 'acme');
    expect((await types.read(event, 'acme')).data).to.deep.equal({ cents: 100 });
  });

  it('takes a plain schema for version 1, except for the shop and for other producers', async () => {
    const types = new EventTypes({ 'order.created': data });
    const read = (dataschema: string, namespace: string): Promise<unknown> =>
      types.read(eventOf('order.created', dataschema), namespace).then(
        () => 'read',
        (error: unknown) => (error as { reason: string }).reason,
      );
    expect(await read(dataSchemaOf('order.created', 2), 'acme')).to.equal('unknown_type');
    expect(await read(dataSchemaOf('order.created', 2), 'ordermill')).to.equal('read');
    expect(await read('https://example.org/order/v2', 'acme')).to.equal('read');
  });

  it('refuses a version that is not a whole number, and an upcaster that is not a function', () => {
    expect(() => new EventTypes({ paid: { data, version: 0, upcasters: {} } })).to.throw(InvalidValue, 'events.paid.version');
    expect(() => new EventTypes({ paid: { data, version: 2, upcasters: { 1: 'x' as never } } })).to.throw('paid.upcasters.1');
  });
});
